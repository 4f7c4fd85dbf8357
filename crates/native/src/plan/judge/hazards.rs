//! Finds changes that Kubernetes accepts, but that break what the pods rely on.
//!
//! Some come from values. The others need kustomize, an edited chart or an editor.

use std::cell::LazyCell;
use std::collections::HashSet;

use rqchart_core::internal::plan::{Fate, Hazard};

use crate::Manifest;
use crate::objects::views::{ObjectExt as _, StatefulSetView};
use crate::objects::{Identity, by_identity, needed_objects};
use crate::plan::compare::Changes;
use crate::plan::compare::fields::Changed;
use crate::plan::read::Sides;
use crate::plan::read::pods::{Pods, Sqlite, publishes};
use crate::releases::parts::is_kept;

/// Returns the hazards of each changed object.
pub(super) fn find(changes: &Changes<'_>) -> Vec<Vec<Hazard>> {
    let [old, new] = changes.sides.objects();
    let used = LazyCell::new(|| &used_objects(new) | &used_below_partitions(changes.sides));
    let (old, new) = (by_identity(old), by_identity(new));
    // The Services, or else the StatefulSets, whose change takes the DNS names from pods.
    let mut unpublished = HashSet::new();
    for (id, old_set) in old.iter().filter(|(_, set)| is_ours(set)) {
        if let Some((set, service)) = new.get(id).zip(headless_service(old_set))
            && let Some((before, after)) = old.get(&service).zip(new.get(&service))
            && publishes(before, old_set)
            && !publishes(after, set)
        {
            unpublished.insert(if publishes(after, old_set) { *id } else { service });
        }
    }
    let hazards = |Changed { manifest, change, .. }: &Changed<'_>| {
        let id = manifest.identity(None);
        let mut hazards = match old.get(&id).filter(|old| is_ours(old)) {
            _ if change.change == Fate::Removed && is_kept(manifest, || change.role()) => vec![Hazard::Kept],
            _ if change.change == Fate::Removed => Vec::from_iter(used.contains(&id).then_some(Hazard::StillUsed)),
            Some(old) => compare_sets(old.as_set(), manifest.as_set()),
            None => Vec::new(),
        };
        hazards.extend(unpublished.contains(&id).then_some(Hazard::Addresses));
        hazards
    };
    changes.objects.iter().map(hazards).collect()
}

/// Returns whether an object is a StatefulSet of this chart.
fn is_ours(manifest: &Manifest) -> bool {
    manifest.is_kind("StatefulSet") && manifest.as_set().rqlite_container().runs_start_script()
}

/// Returns the objects that pods need.
fn used_objects(objects: &[Manifest]) -> HashSet<Identity<'_>> {
    let mut used = HashSet::new();
    for workload in objects {
        let Some(pod) = workload.pod_template() else { continue };
        for (kind, name) in needed_objects(pod) {
            used.insert(workload.identity(None).neighbor(kind, name));
        }
        used.extend(headless_service(workload));
    }
    used
}

/// Returns the objects that the pods below a partition need. These pods keep their old template.
fn used_below_partitions<'a>(sides: &'a Sides<'_>) -> HashSet<Identity<'a>> {
    let old = by_identity(&sides.old.objects);
    let mut used = HashSet::new();
    for set in sides.new.objects.iter().filter(|object| object.is_kind("StatefulSet")) {
        let Some(partition @ 1..) = set.as_set().partition() else { continue };
        let pods = sides.cluster.pods(set).into_iter().flat_map(|pods| pods.range(..partition)).map(|(_, pod)| *pod);
        let needed = pods.chain(old.get(&set.identity(None)).copied()).flat_map(|it| needed_objects(it.pod()));
        used.extend(needed.map(|(kind, name)| set.identity(None).neighbor(kind, name)));
    }
    used
}

fn headless_service(set: &Manifest) -> Option<Identity<'_>> {
    set.as_set().service_name().map(|name| set.identity(None).neighbor("Service", name))
}

fn compare_sets(old: StatefulSetView<'_>, new: StatefulSetView<'_>) -> Vec<Hazard> {
    let (before, after) = (Pods::read(old), Pods::read(new));
    let overrides_script = after.reserved_arguments.iter().any(|it| !before.reserved_arguments.contains(it));
    // Existing files belong to the old user, unless the kubelet makes them writable for the pod's group.
    let keeps_modes = after.fs_group.is_null() || after.checks_only_root && after.fs_group == before.fs_group;
    let has_claims = old.data_claim_template().and(new.data_claim_template()).is_some();
    // Only a Secret that the chart renders has a checksum.
    let has_own_secret = new.template().annotation("rqchart/auth-checksum").is_none();
    let cdc_logs_in = [old, new].map(|set| set.rqlite_container().flag("cdc-as").is_some());
    let hazards = [
        (Hazard::PodNames, before.naming != after.naming),
        (Hazard::DataMount, before.database_mounts != after.database_mounts),
        (Hazard::StartScript, !new.rqlite_container().runs_start_script() || overrides_script),
        (Hazard::OtherUser, before.user != after.user && has_claims && keeps_modes),
        (Hazard::ParallelRestarts, after.restart_together),
        (Hazard::ReadyTooEarly, !after.wait_for_cluster),
        (Hazard::CdcPermission, has_own_secret && cdc_logs_in == [false, true]),
    ];
    present(hazards).chain(compare_sqlite(&before.sqlite, &after.sqlite)).collect()
}

pub(super) fn compare_sqlite(old: &Sqlite, new: &Sqlite) -> impl Iterator<Item = Hazard> + use<> {
    let has_more = |one: &Sqlite, other: &Sqlite| one.extensions.iter().any(|path| !other.extensions.contains(path));
    present([
        (Hazard::ForeignKeys, old.foreign_keys != new.foreign_keys),
        (Hazard::ExtensionRemoved, has_more(old, new)),
        (Hazard::ExtensionAdded, has_more(new, old)),
    ])
}

fn present<const N: usize>(hazards: [(Hazard, bool); N]) -> impl Iterator<Item = Hazard> {
    hazards.into_iter().filter_map(|(hazard, is_present)| is_present.then_some(hazard))
}
