//! Plans a change of a release: what it does to the running cluster, and the steps that lose nothing.
//!
//! In: the old and the new objects as [`Manifest`]s, rendered or read from a file or a cluster. Out: a [`Plan`].
//!
//! This module knows Kubernetes objects: `live` removes what an API server has added, `compare` finds the changed fields,
//! `immutable` knows which changes Kubernetes refuses, `hazards` which ones break the pods, `backups` which ones
//! overwrite a backup, `scope` which objects can reach a cluster, `effects` accounts for each of their differences, `lint`
//! finds new mistakes, `moves` what a cluster of another chart loses, `owners` who else manages it,
//! `inventory` what belongs to a release, `members` how many pods a stopped one returns with, `left_claims` what a deleted one has
//! left, `observed` judges the pods and PVCs in a cluster, [`state()`] reads what matters for the
//! cluster, and `releases` plans the change of each release. The consequences for a cluster are decided by [`rqchart_core::plan`].

mod applied;
mod backups;
mod compare;
mod defaults;
mod effects;
mod hazards;
mod immutable;
#[doc(hidden)] // for rqchart-live and the CLI
pub mod inventory;
#[doc(hidden)] // for rqchart-live and the CLI
pub mod left_claims;
mod lint;
mod live;
mod members;
mod missing;
mod moves;
mod observed;
mod owners;
mod pattern;
mod releases;
mod rollout;
mod running;
mod scope;
mod state;
pub mod text;

use rqchart_core::plan::Fate;
use rqchart_core::release::KubeVersion;

use crate::Manifest;
use crate::objects::release_namespace;

#[doc(hidden)]
pub use crate::compat::stream;
#[doc(no_inline)]
pub use rqchart_core::plan::{ConsequenceKind, Plan, PlanVerdict, Sources};

pub(crate) use {applied::was_applied, defaults::without as without_defaults, pattern::matches};

pub use missing::{MissingObject, MissingSet, missing_objects, missing_sets};
pub use owners::helm_release;
pub use running::{RunningRelease, get_command, running_releases};
pub use state::read as state;
#[doc(hidden)] // for rqchart-live and the CLI
pub use {
    applied::LAST_APPLIED,
    defaults::TOOL_MARKS,
    observed::unready_reason,
    owners::{gitops, has_helm_mark, is_of_owner},
    running::{END_OF_OUTPUT, get_all_command, scripts_of, unseen_kinds},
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
    live::normalize_old(live, &live::normalize_new(new, namespace), namespace)
}

/// Returns the objects that differ, without judging them.
#[doc(hidden)] // for rqchart-live
pub fn differences(old: &[Manifest], new: &[Manifest]) -> Vec<rqchart_core::plan::ObjectChange> {
    let (old, new) = (as_applied(old, new), live::normalize_new(new, release_namespace(new)));
    compare::changed_objects(&old, &new, KubeVersion::DEFAULT).into_iter().map(|changed| changed.change).collect()
}

/// Returns objects of a cluster without its metadata, its pods and claims, and the marks of deployment tools.
pub(crate) fn without_server(objects: &[Manifest]) -> Vec<Manifest> {
    let mut objects = live::normalize_new(objects, release_namespace(objects));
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
}

/// Plans a change as [`plan_for`] does, with options.
#[doc(hidden)] // for rqchart-live and the CLI
pub fn plan_with(
    old: &[Manifest],
    new: &[Manifest],
    version: KubeVersion,
    options: Options,
    sources: impl Fn(&[&Manifest]) -> Sources,
) -> Plan {
    let namespace = release_namespace(old).or(release_namespace(new));
    let stopped = rollout::stopped_updates(old, namespace);
    let owners = owners::Owners::new(old, namespace);
    let new = live::normalize_new(new, release_namespace(new).or(namespace));
    let (read, mut old) = (old, live::normalize_old(old, &new, namespace));
    live::reveal_lost_fields(read, &mut old, &new, version);
    let mut changes = compare::changed_objects(&old, &new, version);
    if !options.is_direct {
        // rqchart-live has read only what belongs to the release.
        let unowned = inventory::unowned_objects(read, &new, namespace);
        changes.retain(|it| it.change.change != Fate::Removed || !unowned.contains(&it.manifest.identity(None)));
    }
    for changed in &mut changes {
        changed.change.stopped_at = stopped.get(&changed.manifest.identity(None)).cloned();
    }
    hazards::mark(&old, &new, &mut changes);
    backups::mark(&old, &new, &mut changes);
    let mut concerns = observed::concerns(read, namespace, &old, &new, options.has_all_classes);
    concerns.extend(moves::concerns(&old, &new));
    let scope = scope::Scope::new(&old, &new, &changes);
    concerns.extend(lint::concerns(read, &new, &changes, &scope));
    concerns.extend(effects::concerns(&changes, &scope));
    concerns.extend(changes.iter().filter_map(|changed| Some((changed.manifest, owners.concern(changed)?))));
    let left = left_claims::LeftClaims::read(read, namespace, &new);
    let members = [&old, &new].map(|side| members::Members::read(side));
    let facts = releases::Facts { owners, members, left, is_direct: options.is_direct };
    releases::plan(&old, &new, changes, concerns, &facts, sources)
}

#[cfg(test)]
mod tests;
