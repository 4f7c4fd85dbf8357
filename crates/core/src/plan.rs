//! A [`Plan`]: the consequences of a change for the running cluster, and the steps that apply it without losing data.
//! `rqchart::plan::plan` makes one from the old and the new manifests.
//!
//! The [`PlanVerdict`] assumes that the new manifests are applied unchanged, with `kubectl apply` or an equivalent tool. The
//! steps are the safe way, if there is one.
//!
//! A step consists of typed [`Action`]s, and has them as shell commands too.

mod draft;
mod judge;
pub(crate) mod model;
pub(crate) mod order;
mod planner;
pub(crate) mod shell;
pub(crate) mod stored;
pub(crate) mod text;

use schemars::JsonSchema;
use serde::Serialize;

pub use judge::restarts::{Restart, Standing};
pub use model::action::{Action, Condition, DryRun};
pub use model::change::{Fate, FieldChange, ObjectChange};
pub use model::chart_change::ChartChange;
pub use model::consequence::{Consequence, ConsequenceKind, PlanVerdict};
pub use model::source::{Source, Sources};
pub use model::step::Step;
pub use model::target::{Endpoint, HelmRelease, Manifests, ObjectRef, Pods};

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::judge::sqlite::MISSING_EXTENSION;
    pub use super::judge::versions::LAST_OF_9;
    pub use super::model::change::Hazard;
    pub use super::model::chart_change::BUILT_IN_CHART;
    pub use super::model::concern::{Concern, Context, GitOps, Remedy};
    pub use super::model::identity::HasKind;
    pub use super::model::state::{Claim, Recovery, Set, SetRole, State, Strategy, Traffic, is_rqlite_image};
    pub use super::planner::plan;
    pub use super::shell::{KubeContext, quoted, script, script_for};
    pub use super::text::{consequences as consequences_for_reading, direct as direct_text, markdown, plain};
}
pub(crate) use internal::*;

/// The consequences of a change, and the steps that apply it.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
#[doc(alias("diff", "preview"))]
pub struct Plan {
    /// The most severe verdict of the consequences.
    pub verdict: PlanVerdict,
    /// The consequences, the most severe ones first. Lost protection comes before others with its verdict.
    pub consequences: Vec<Consequence>,
    /// The objects that differ, in the order of the new manifests. Objects that are no longer rendered come last.
    pub objects: Vec<ObjectChange>,
    /// The pods that restart, in order.
    pub restarts: Vec<Restart>,
    /// What to do, in an order in which no data is lost. Empty if nothing differs.
    pub steps: Vec<Step>,
    /// The charts, if they differ. A plan compares manifests, so only the caller can fill this in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub chart: Option<ChartChange>,
}
