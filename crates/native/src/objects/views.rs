//! Borrowed views of Kubernetes objects, with the defaults that Kubernetes applies.
//!
//! A view is a reference to JSON, so it keeps unknown fields, and `json()` reaches them. A view of null or of a broken object
//! is empty: it has no name, no labels and no containers.

#![allow(missing_docs, reason = "a method that is named after a field of Kubernetes returns that field")]

mod chart_parts;
mod claim;
mod container;
mod json;
mod object;
mod other_kinds;
mod pod;
mod probe;
mod resources;
mod selector;
mod stateful_set;
#[cfg(test)]
mod tests;
mod volume;

pub use chart_parts::{DATA_VOLUME, data_claim_name};
pub use container::{ContainerStatus, ContainerView, VariableView};
pub(crate) use json::item_set;
pub use json::{Labels, entries, field_of, items, list, map, millis, named, quantity, text};
pub use object::{ClaimView, ObjectExt, ObjectView, PodView, StatefulSetView};
pub use probe::ProbeView;
pub use resources::ResourcesView;
pub use selector::{NodeSelector, Selector, has_labels};
pub use volume::VolumeView;
