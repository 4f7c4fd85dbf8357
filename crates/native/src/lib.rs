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
//! [`Findings::details`] has the rule and the correction of each, for errors and for [warnings](Manifests::warnings):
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
//! | learn what a change does to a running cluster | [`plan`] |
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
//! `package` adds archives of charts and links, and `load` adds [`Chart::load`]. Both are on by default.
//! `descriptions` and `finished` have no effect.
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
pub mod chart;
pub mod cluster;
mod compat;
pub mod diff;
mod document;
mod encoding;
mod error;
pub mod export;
mod findings;
pub mod import;
mod install;
#[cfg(feature = "package")]
pub mod link;
#[cfg(feature = "load")]
mod load;
mod manifests;
pub mod objects;
pub mod plan;
mod releases;
mod render;
#[cfg(test)]
#[path = "../../../tests/support/sample.rs"]
#[expect(unreachable_pub, reason = "the file also belongs to a library")]
mod sample;
mod target;
pub mod values;

pub use rqchart_core;
pub use rqchart_core::diagnostic::{Diagnostic, Finding, Findings};

pub use application::Application;
#[doc(inline)]
pub use chart::Chart;
#[cfg(feature = "package")]
#[doc(inline)]
pub use chart::archive;
#[expect(deprecated)]
pub use compat::rendering::Rendering;
pub use document::Document;
pub use error::Error;
pub use input::Input;
pub use install::{requirements, users};
pub use manifests::{Manifests, render};
#[doc(inline)]
pub use objects::Manifest;
#[doc(hidden)] // for the program
pub use render::TemplateJob;
pub use render::{Operation, Rendered, Renderer, bundle, check};
pub use target::Target;

// For the other packages of this workspace, such as the program and the web page's engine.
#[doc(hidden)]
pub mod input;
#[doc(hidden)]
pub mod internal;
#[doc(hidden)]
pub mod uploads;
#[doc(hidden)]
pub use {diff::origins, install::connect, render::context};

#[doc(hidden)]
pub use compat::{modules::*, schedule};

/// Writes JSON as a YAML document, formatted like the rendered manifests. Ends with a line break.
pub fn yaml_document(object: &serde_json::Value) -> String {
    rqchart_yaml::writer::document(object)
}

/// Writes text as a YAML scalar: without quotes if every reader takes it for this text, otherwise in double quotes.
///
/// ```
/// assert_eq!(rqchart::yaml_string("rqlite"), "rqlite");
/// assert_eq!(rqchart::yaml_string("no"), r#""no""#);
/// ```
#[doc(hidden)]
pub fn yaml_string(text: &str) -> String {
    rqchart_yaml::writer::string(text)
}
