//! The model of an rqlite cluster on Kubernetes: its settings, what follows from them, and what is wrong with them.
//!
//! Most programs need the crate [`rqchart`](https://docs.rs/rqchart), which reads YAML, renders manifests, and re-exports this
//! one. This crate does neither, and it uses no files, clock, environment or network.
//!
//! # Stages
//!
//! 1. [`schema::read`] converts JSON to [`settings::Values`], or returns a [`diagnostic::Finding`] for each mistake.
//! 2. [`topology::Topology::from_values`] derives the whole cluster from values and a [`release::Release`]: names, roles, addresses.
//! 3. [`rules::findings`] finds problems that involve several settings.
//!
//! ```
//! let values = rqchart_core::schema::read(&serde_json::json!({ "replicas": 5 })).unwrap();
//! assert_eq!((values.replicas.get(), values.storage.size.as_str()), (5, "10Gi"));
//! ```
//!
//! | to | use |
//! | --- | --- |
//! | draw the cluster, or describe it in words | [`picture::Picture`], [`summary::Summary`] |
//! | play failures | [`simulate`] |
//! | learn how large its database may grow | [`capacity`] |
//! | read the consequences and the steps of a change | [`plan`] |
//!
//! This crate turns on `preserve_order` of `serde_json` for your whole program.

#![deny(clippy::disallowed_methods)]
#![warn(missing_debug_implementations)]

pub mod capacity;
pub mod diagnostic;
mod entrance;
#[expect(missing_docs, reason = "it is internal")]
mod features;
mod html;
#[expect(missing_docs, reason = "it is internal")]
mod ids;
#[doc(hidden)]
pub mod internal;
#[expect(missing_docs, reason = "it is internal")]
mod kinds;
mod manual;
#[expect(missing_docs, reason = "it is internal")]
mod metrics;
mod opt_outs;
pub mod picture;
pub mod plan;
mod quorum;
mod rclone;
pub mod release;
mod rqlited;
pub mod rules;
mod schedule;
pub mod schema;
mod search;
pub mod settings;
pub mod simulate;
#[expect(missing_docs, reason = "it is internal")]
mod sql;
mod storable;
pub mod summary;
pub mod topology;
mod url;
