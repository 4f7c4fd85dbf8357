//! The model of an rqlite cluster on Kubernetes: its settings, what follows from them, and what is wrong with them.
//!
//! # Stages
//!
//! 1. [`schema::read`] converts JSON to [`settings::latest::Values`], or returns every finding about it.
//! 2. [`topology::Topology::from_values`] derives the whole cluster from values and a [`release::Release`]: names, roles, addresses.
//! 3. [`rules::findings`] finds problems that involve several settings.
//!
//! ```
//! let values = rqchart_core::schema::read(&serde_json::json!({ "replicas": 5 })).unwrap();
//! assert_eq!((values.replicas.get(), values.storage.size.as_str()), (5, "10Gi"));
//! ```
//!
//! From the cluster, [`picture::Picture`] and [`summary::Summary`] make a drawing and a text, [`simulate`] plays failures, and
//! [`plan`] compares two versions of its manifests. [`capacity`] says how large its database may grow.
//!
//! Most programs need the crate [`rqchart`](https://docs.rs/rqchart), which reads YAML, renders manifests, and re-exports this
//! one. This crate does neither, and it uses no files, clock, environment or network.
//!
//! # Features
//!
//! Its only feature, `descriptions`, has no effect. The crate turns on `preserve_order` of `serde_json` for your whole program.

#![deny(clippy::disallowed_methods)]
#![warn(missing_debug_implementations)]

pub mod capacity;
mod compat;
pub mod diagnostic;
#[doc(hidden)]
pub mod features;
mod html;
#[doc(hidden)] // tables for the CLI and the docs
pub mod ids;
#[doc(hidden)]
pub mod internal;
#[doc(hidden)]
pub mod kinds;
#[doc(hidden)]
pub mod manual;
#[doc(hidden)]
pub mod metrics;
pub mod picture;
pub mod plan;
pub mod quorum;
#[doc(hidden)] // for the other crates
pub mod rclone;
pub mod release;
pub mod rqlited;
pub mod rules;
mod schedule;
pub mod schema;
#[doc(hidden)]
pub mod search;
pub mod settings;
pub mod simulate;
#[doc(hidden)] // for the other crates
pub mod sql;
pub mod summary;
pub mod topology;
mod url;

#[doc(hidden)]
#[expect(deprecated)]
pub use compat::{topics, values};
