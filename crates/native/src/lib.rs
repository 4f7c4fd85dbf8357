//! Renders and checks the Kubernetes manifests of an [rqlite](https://rqlite.io) cluster, and plans changes of them.
//!
//! Values go in, such as those of a Helm chart. Manifests come out, or everything that is wrong with the values:
//!
//! ```
//! use rqchart::{Findings, Target, render};
//!
//! fn main() -> Result<(), Findings> {
//!     let values = "
//! replicas: 5
//! storage:
//!   size: 20Gi
//! ";
//!     let manifests = render(values, &Target::new("rqdb", "databases"))?;
//!     for warning in &manifests.warnings {
//!         eprintln!("{warning}");
//!     }
//!     print!("{manifests}"); // YAML for `kubectl apply -f -`, the same as `rqchart template` prints
//!     Ok(())
//! }
//! ```
//!
//! [chart/README.md](https://github.com/rqchart/rqchart/blob/main/chart/README.md) lists all settings.
//!
//! # Findings
//!
//! [`Findings`] is the error of this crate: a list of all mistakes, each with a stable code, the setting, the place in the
//! text, and what to write instead. It prints one line for each:
//!
//! ```text
//! values.yaml:3:3: error[unknown-key]: storage.siz: there is no setting "siz" here (did you mean "size"?)
//! ```
//!
//! They come from the text itself, from the type of each setting, from rules about several settings, and from checks of the
//! manifests. [docs/codes.md](https://github.com/rqchart/rqchart/blob/main/docs/codes.md) explains every code.
//!
//! [`Findings::details`] has each [`Finding`] with its rule and its correction, for errors and for [warnings](Manifests::warnings):
//!
//! ```
//! use rqchart::rqchart_core::diagnostic::Correction;
//! use rqchart::{Target, render};
//!
//! let errors = render("replica: 3", &Target::default()).unwrap_err();
//! assert_eq!(errors.details()[0].correction, Some(Correction::Key("replicas".into())));
//!
//! let warnings = render("replicas: 4", &Target::default()).unwrap().warnings;
//! assert_eq!(warnings.details()[0].rule.map(|rule| rule.id), Some("voter-count"));
//! ```
//!
//! # More than one call
//!
//! | to | use |
//! | --- | --- |
//! | merge several files and `--set` flags | [`values::Layer`] |
//! | get the objects as JSON, or as types such as those of `k8s-openapi` | [`Manifests::objects`], [`Manifest::deserialize`] |
//! | learn what a change does to a running cluster | [`plan`]; [`Manifest::parse`] reads the objects of a cluster |
//! | render the `spec` of a custom resource | [`render`]; [`cluster`] for functions of kustomize and similar tools |
//! | change a setting in a file and keep its comments | [`values::edit()`] |
//! | check manifests that another tool has changed | [`check::check_files`] |
//! | add an application that Helm or kustomize has rendered | [`Application`] |
//! | render your own chart | [`Chart::load`] or [`Chart::from_files`], [`Renderer`], [`Rendered::into_manifests`] |
//! | render a values file that names its chart | [`Chart::load_for`] |
//! | run all checks of `rqchart lint` | [`Input::run`] |
//! | simulate failures, or set values as Rust structs | [`rqchart_core`] |
//!
//! Complete programs are in [examples/](https://github.com/rqchart/rqchart/tree/main/examples).
//!
//! Every function can be called from many threads at once. [`render`] prepares the built-in chart only once.
//!
//! # Features
//!
//! `load` adds [`Chart::load`] and [`Chart::load_for`], which read files. It is on by default, and turns on `package` to read archives.
//!
//! This crate turns on `preserve_order` of `serde_json` for your whole program: its maps keep their keys in the order of insertion.
//!
//! # Limits
//!
//! - It never applies manifests. Rendering uses no files, clock, environment, network or random numbers, so the same input gives the
//!   same bytes.
//! - It creates no passwords. Values contain them, or name Secrets that exist.
//! - No values make it panic. Those that would exhaust memory are an error, such as more than 100 levels or a million values.
//!   [docs/limits.md](https://github.com/rqchart/rqchart/blob/main/docs/limits.md) lists all limits.
//! - A template of your own chart can loop forever, and can't be interrupted.

#![deny(clippy::disallowed_methods)]
#![warn(missing_debug_implementations)]

mod application;
mod chart;
mod connect;
mod diff;
mod document;
mod encoding;
mod error;
mod export;
mod findings;
mod functions;
mod generated_secrets;
mod import;
mod input;
#[doc(hidden)]
pub mod internal;
#[cfg(feature = "package")]
mod link;
#[cfg(feature = "load")]
mod load;
mod manifests;
mod objects;
pub mod plan;
#[cfg(feature = "package")]
mod privacy;
mod releases;
mod render;
mod requirements;
#[cfg(test)]
#[path = "../../../tests/support/sample.rs"]
#[expect(unreachable_pub, reason = "the file also belongs to a library")]
mod sample;
mod target;
mod uploads;
mod users;
pub mod values;

pub use rqchart_core;
pub use rqchart_core::diagnostic::{Finding, Findings};

pub use application::Application;
pub use chart::Chart;
pub use document::Document;
pub use error::Error;
pub use input::Input;
pub use manifests::{Manifests, render};
pub use objects::Manifest;
pub use render::{Operation, Rendered, Renderer};
pub use target::Target;

/// Checks manifests that another tool has changed.
pub mod check {
    pub use crate::render::check::{Finished, check_files};
}

/// Renders objects of kind `RqliteCluster`, for kustomize and other tools that process manifests.
///
/// [docs/functions.md](https://github.com/rqchart/rqchart/blob/main/docs/functions.md) describes these objects.
pub mod cluster {
    pub use crate::functions::{Clusters, RenderedCluster};

    /// Replaces the objects in the `ResourceList` of a KRM function.
    pub mod function {
        pub use crate::functions::function::{Output, run};
    }

    /// Replaces the objects in a stream of manifests.
    pub mod stream {
        pub use crate::functions::stream::{Replaced, replace};
    }
}
