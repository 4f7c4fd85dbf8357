//! What people need beside the manifests: objects that must exist, users, and addresses.

pub mod connect;
pub mod requirements;
pub mod users;
