//! Plans a change of a release: what it does to the running cluster, and the steps that lose nothing.
//!
//! [`plan()`] takes the old and the new objects: those of [`Manifests::objects`](crate::Manifests::objects), or of [`Manifest::parse`].
//! [`rqchart_core::plan`] has the parts of its result.

pub(crate) mod application;
mod compare;
mod comparison;
mod judge;
mod options;
mod order;
mod printed_hooks;
pub(crate) mod read;
mod stages;

/// Writes a plan as text: for a terminal, as Markdown for a pull request, and as a script.
pub mod text {
    #[doc(inline)]
    pub use rqchart_core::internal::plan::{markdown, plain, script};
}

use rqchart_core::release::KubeVersion;

use crate::Manifest;

#[doc(no_inline)]
pub use rqchart_core::plan::{ConsequenceKind, Plan, PlanVerdict, Source, Sources};

pub(crate) use read::{defaults::without as without_defaults, last_applied::was_applied, ownership};

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::comparison::{Comparison, Listing, Outcome};
    pub use super::options::{Options, Scope};
    pub use super::read::controller_fields::without_controller_fields;
    pub use super::read::missing::{MissingObject, MissingSet, missing_objects, missing_sets};
    pub use super::read::owners::{gitops, has_helm_mark, helm_release, is_of_owner};
    pub use super::read::readiness::unready_reason;
    pub use super::read::sets::read as state;
    pub use super::read::unlisted::unseen_fields;
    pub use super::read::{defaults::TOOL_MARKS, last_applied::LAST_APPLIED, left_claims};
    pub use super::stages::{as_applied, differences, has_regenerated_value, plan_direct, plan_with, without_server};
    pub use crate::releases::running::{
        END_OF_OUTPUT, RunningRelease, get_all_command, get_command, running_releases, scripts_of, unseen_kinds,
    };

    /// Finds the objects of a release in a cluster.
    pub mod inventory {
        pub use super::super::judge::cluster::{needs_classes, needs_volumes};
        pub use super::super::read::inventory::*;
        pub use super::super::read::normalize::{claim_prefixes, generated, split_ordinal};
        pub use crate::releases::running::is_database;
    }
}
pub(crate) use internal::*;

/// Plans the change from the old objects of a release to the new ones.
///
/// # Example
///
/// ```
/// use rqchart::plan::{self, ConsequenceKind, PlanVerdict, Sources};
/// use rqchart::{Target, render};
///
/// let old = render("", &Target::default())?.objects();
/// let new = render("storage: {size: 20Gi}", &Target::default())?.objects();
/// let plan = plan::plan(&old, &new, &Sources::default());
/// assert_eq!((plan.verdict, plan.consequences[0].id), (PlanVerdict::NeedsSteps, ConsequenceKind::VolumeExpansion));
/// assert!(plan.restarts.is_empty());
/// assert!(plan.to_string().starts_with(&format!("Verdict: {}", plan.verdict)));
///
/// let new = render("resources: {limits: {memory: 2Gi}}", &Target::default())?.objects();
/// let plan = plan::plan(&old, &new, &Sources::default());
/// let pods: Vec<_> = plan.restarts.iter().map(|restart| restart.pod.as_str()).collect();
/// assert_eq!(pods, ["rqlite-2", "rqlite-1", "rqlite-0"]);
/// # Ok::<(), rqchart::Findings>(())
/// ```
pub fn plan(old: &[Manifest], new: &[Manifest], sources: &Sources) -> Plan {
    plan_with(old, new, KubeVersion::DEFAULT, Options::default(), |_| sources.clone())
}

#[cfg(test)]
mod tests;
