//! Runs the operations of `rqchart-live` without a cluster: `cargo test --workspace --test runs [FILTER]`.
//!
//! The API server is in memory, the pods are mocks, and the clock jumps over each wait.

mod access;
mod after_failure;
mod application;
mod decisions;
mod disks;
mod first_backup;
mod going_back;
mod helm;
mod incidents;
mod interrupted;
mod library;
mod losses;
mod names;
mod neighbours;
mod person;
mod prerendered;
mod recording;
mod released;
mod requests;
mod sequences;
mod server;
mod snippets;
mod workloads;
