//! Code that several test programs share. No crate outside `tests/` may depend on it.

pub mod advice;
pub mod api_server;
pub mod bulk;
pub mod cache;
pub mod drill;
pub mod listed;
pub mod manual;
pub mod programs;
pub mod proxy;
pub mod rendered;
pub mod rqlited;
pub mod sample;
pub mod simulated;
pub mod skip;
pub mod threads;
pub mod version;
pub mod workload;
pub mod writer;
