//! Plans a change of a release: what it does to the running cluster, and the steps that lose nothing.
//!
//! In: the old and the new objects as [`Manifest`]s, rendered or read from a file or a cluster. Out: a [`Plan`].
//!
//! It has four stages: `read`, `compare`, `judge` and `order`. They know Kubernetes objects, and [`rqchart_core::plan`] knows the cluster.

pub(crate) mod application;
mod compare;
mod judge;
mod order;
mod printed_hooks;
pub(crate) mod read;

/// Writes a plan as text: for a terminal, as Markdown for a pull request, and as a script.
pub mod text {
    #[doc(no_inline)]
    pub use rqchart_core::plan::script;
    #[doc(hidden)] // for the CLI
    pub use rqchart_core::plan::text::direct;
    use rqchart_core::plan::{Plan, text};

    // These two aren't re-exports, because cargo-semver-checks doesn't follow those into another crate.

    /// Returns the plan as plain text.
    pub fn plain(plan: &Plan) -> String {
        text::plain(plan)
    }

    /// Returns the plan as Markdown.
    pub fn markdown(plan: &Plan) -> String {
        text::markdown(plan)
    }
}

#[doc(hidden)] // for rqchart-live and the CLI
pub mod inventory {
    pub use super::judge::cluster::{needs_classes, needs_volumes};
    pub use super::read::inventory::*;
    pub use super::read::normalize::{claim_prefixes, generated, split_ordinal};
    pub use crate::releases::running::is_database;
}

use rqchart_core::release::KubeVersion;

use crate::Manifest;
use crate::objects::release_namespace;
use crate::releases::{parts, roles};
use application::ApplicationChange;
use read::{defaults, normalize};

#[doc(no_inline)]
pub use rqchart_core::plan::{ConsequenceKind, Plan, PlanVerdict, Sources};

pub(crate) use read::{defaults::without as without_defaults, last_applied::was_applied, ownership};

pub use crate::releases::running::{RunningRelease, get_command, running_releases};
pub use read::missing::{MissingObject, MissingSet, missing_objects, missing_sets};
pub use read::owners::helm_release;
pub use read::sets::read as state;
#[doc(hidden)] // for rqchart-live and the CLI
pub use {
    crate::releases::running::{END_OF_OUTPUT, get_all_command, scripts_of, unseen_kinds},
    read::owners::{gitops, has_helm_mark, is_of_owner},
    read::readiness::unready_reason,
    read::{defaults::TOOL_MARKS, last_applied::LAST_APPLIED, left_claims},
};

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
    plan_for(old, new, KubeVersion::DEFAULT, |_| sources.clone())
}

/// Plans a change as [`plan()`] does, for a cluster with some version of Kubernetes.
///
/// The objects can belong to several releases. `sources` is called for each release with those new objects that differ, and
/// returns how they are applied.
pub fn plan_for(
    old: &[Manifest],
    new: &[Manifest],
    version: KubeVersion,
    sources: impl Fn(&[&Manifest]) -> Sources,
) -> Plan {
    plan_with(old, new, version, Options::default(), sources)
}

/// Plans a change whose steps `rqchart apply` runs: see [`Options::is_direct`].
#[doc(hidden)] // for rqchart-live
pub fn plan_direct(old: &[Manifest], new: &[Manifest], version: KubeVersion) -> Plan {
    plan_with(old, new, version, Options { is_direct: true, ..Options::default() }, |_| Sources::default())
}

/// Returns objects of a cluster as manifests, with those fields that were applied or that `new` sets. Applying them undoes `new`.
#[doc(hidden)] // for rqchart-live
pub fn as_applied(live: &[Manifest], new: &[Manifest]) -> Vec<Manifest> {
    let namespace = release_namespace(new);
    normalize::normalize_old(live, &normalize::normalize_new(new, namespace), namespace)
}

/// Returns the objects that differ, without judging them.
#[doc(hidden)] // for rqchart-live
pub fn differences(old: &[Manifest], new: &[Manifest]) -> Vec<rqchart_core::plan::ObjectChange> {
    let (old, new) = (as_applied(old, new), normalize::normalize_new(new, release_namespace(new)));
    compare::fields::changed_objects(&[&*old, &*new].map(roles::Roles::read), KubeVersion::DEFAULT)
        .into_iter()
        .map(|changed| changed.change)
        .collect()
}

/// Returns whether the new version of a Secret replaces a value that looks generated by another such value.
#[doc(hidden)] // for rqchart-live
pub fn has_regenerated_value(old: &Manifest, new: &Manifest) -> bool {
    !compare::generated::regenerated_keys(old, new).is_empty()
}

/// Returns objects of a cluster without its metadata, its pods and claims, and the marks of deployment tools.
pub(crate) fn without_server(objects: &[Manifest]) -> Vec<Manifest> {
    let mut objects = normalize::normalize_new(objects, release_namespace(objects));
    for metadata in objects.iter_mut().filter_map(|it| it.object.get_mut("metadata")?.as_object_mut()) {
        for map in metadata.values_mut().filter_map(serde_json::Value::as_object_mut) {
            map.retain(|key, _| !defaults::TOOL_MARKS.contains(&key.as_str()));
        }
    }
    objects
}

/// Facts that the objects don't show.
#[doc(hidden)] // for rqchart-live and the CLI
#[derive(Debug, Clone, Copy, Default)]
pub struct Options {
    /// See [`rqchart_core::plan::Context::is_direct`].
    pub is_direct: bool,
    /// Whether the old objects include all StorageClasses of the cluster, which may have none.
    pub has_all_classes: bool,
    /// What the plan is for.
    pub scope: Scope,
}

/// What a plan is for.
#[doc(hidden)] // for rqchart-live
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Scope {
    /// A whole change, or its first part.
    #[default]
    Release,
    /// The objects that wait for the database and the first hooks.
    Application,
}

/// Plans a change as [`plan_for`] does, with options. A direct plan leaves the hooks to the caller, who knows which have run.
#[doc(hidden)] // for rqchart-live and the CLI
pub fn plan_with(
    old: &[Manifest],
    new: &[Manifest],
    version: KubeVersion,
    options: Options,
    sources: impl Fn(&[&Manifest]) -> Sources,
) -> Plan {
    let planner = |old: &[Manifest], new: &[Manifest], scope, adapt: fn(Sources) -> Sources| {
        let mut sides = read::run(old, new, version, Options { scope, ..options });
        order::run(judge::run(compare::run(&mut sides)), |objects| adapt(sources(objects)))
    };
    if old.iter().chain(new).any(roles::has_hook_annotation) {
        let (mut old, mut new) = (old.to_vec(), new.to_vec());
        let hooks = parts::take_hooks(&mut new);
        let old_hooks = parts::take_old_hooks(&mut old, (&new, &hooks));
        if options.is_direct {
            return planner(&old, &new, options.scope, |it| it);
        } else if printed_hooks::is_one_release(&new, &hooks) {
            return printed_hooks::plan(
                ApplicationChange { old: &old, new: &new, hooks: &hooks },
                &old_hooks,
                &planner,
            );
        }
    }
    planner(old, new, options.scope, |it| it)
}

#[cfg(test)]
mod tests;
