//! A release on a real cluster, with a client that writes to it. `changes/`, `incidents/`, `live/` and `steps/` share this.

pub mod checks;
pub mod client;
pub mod namespace;
pub mod program;
pub mod store;
