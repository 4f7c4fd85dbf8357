//! Reaches the API server, rqlited and registries: credentials, requests, retries and the lock.
//!
//! `cluster` and `release` are the handles, to which the other floors add their methods.

pub(crate) mod activity;
mod cache;
mod client;
pub(crate) mod cluster;
pub(crate) mod commands;
mod connection;
mod credentials;
pub(crate) mod crypto;
mod databases;
mod dialer;
pub(crate) mod gate;
pub(crate) mod guard;
mod kubeconfig;
pub(crate) mod kubernetes;
pub(crate) mod lease;
pub(crate) mod pem;
mod proxy;
pub(crate) mod refusal;
pub(crate) mod registry;
pub(crate) mod release;
mod request_log;
mod retry;
mod retry_after;
pub(crate) mod rqlite;
pub(crate) mod sent_object;
pub(crate) mod sha256;
