//! Finds changes that Kubernetes accepts, but that break what the pods rely on.
//!
//! Some come from values. The others need kustomize, an edited chart or an editor.

use std::cell::LazyCell;
use std::collections::HashSet;
use std::fmt;

use rqchart_core::plan::{Fate, Hazard};
use rqchart_core::rqlited::is_true;
use rqchart_core::rules::is_reserved_argument;
use rqchart_core::topology::{Probe, flag_name, lies_in};
use serde::{Deserialize, Serialize};

use super::compare::Changed;
use crate::Manifest;
use crate::objects::views::{ContainerView, ObjectExt as _, StatefulSetView, text};
use crate::objects::{Identity, by_identity, needed_objects};

/// The folder of the database in the pods, as in `env.sh`.
const DATABASE: &str = "/rqlite/file/data";

/// Adds the hazards to the changes between two states.
pub(super) fn mark(old: &[Manifest], new: &[Manifest], changes: &mut [Changed<'_>]) {
    let used = LazyCell::new(|| used_objects(new));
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
    for Changed { manifest, change, .. } in changes {
        let id = manifest.identity(None);
        if change.change == Fate::Removed {
            change.hazards.extend(used.contains(&id).then_some(Hazard::StillUsed));
        } else if let Some(old) = old.get(&id).filter(|old| is_ours(old)) {
            change.hazards = compare_sets(old.as_set(), manifest.as_set());
        }
        change.hazards.extend(unpublished.contains(&id).then_some(Hazard::Addresses));
    }
}

/// Returns whether an object is a StatefulSet of this chart.
fn is_ours(manifest: &Manifest) -> bool {
    manifest.kind == "StatefulSet" && manifest.as_set().rqlite_container().runs_start_script()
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

fn headless_service(set: &Manifest) -> Option<Identity<'_>> {
    set.as_set().service_name().map(|name| set.identity(None).neighbor("Service", name))
}

/// Returns whether a Service gives DNS names to the pods of a StatefulSet, also before they are Ready.
fn publishes(service: &Manifest, set: &Manifest) -> bool {
    let (spec, labels) = (service.spec(), &set.as_set().template().metadata()["labels"]);
    let selector = spec["selector"].as_object().filter(|selector| !selector.is_empty());
    spec["clusterIP"] == "None"
        && spec["publishNotReadyAddresses"] == true
        && selector.is_some_and(|selector| selector.iter().all(|(key, value)| labels[key] == *value))
}

fn compare_sets(old: StatefulSetView<'_>, new: StatefulSetView<'_>) -> Vec<Hazard> {
    let (before, after) = (old.rqlite_container(), new.rqlite_container());
    let overrides_script = after.args().any(|arg| belongs_to_script(arg) && before.args().all(|known| known != arg));
    // With hostNetwork, pods have the host name of their node.
    let naming = |set: StatefulSetView<'_>| (set.first_ordinal(), set.template().spec()["hostNetwork"] == true);
    let max_unavailable = &new.spec()["updateStrategy"]["rollingUpdate"]["maxUnavailable"];
    // Only a Secret that the chart renders has a checksum.
    let has_own_secret = new.template().annotation("rqchart/auth-checksum").is_none();
    let hazards = [
        (Hazard::PodNames, naming(old) != naming(new)),
        (Hazard::DataMount, database_mounts(before) != database_mounts(after)),
        (Hazard::StartScript, !after.runs_start_script() || overrides_script),
        (Hazard::OtherUser, loses_file_access(old, new)),
        (Hazard::ParallelRestarts, !max_unavailable.is_null() && *max_unavailable != 1),
        (Hazard::ReadyTooEarly, !after.json()["readinessProbe"].as_object().is_some_and(Probe::waits_for_cluster)),
        (Hazard::CdcPermission, has_own_secret && before.flag("cdc-as").is_none() && after.flag("cdc-as").is_some()),
    ];
    present(hazards).chain(Sqlite::read(before).hazards(&Sqlite::read(after))).collect()
}

fn present<const N: usize>(hazards: [(Hazard, bool); N]) -> impl Iterator<Item = Hazard> {
    hazards.into_iter().filter_map(|(hazard, is_present)| is_present.then_some(hazard))
}

/// Returns whether only the start script sets an argument. The other reserved ones have settings.
fn belongs_to_script(argument: &str) -> bool {
    let name = flag_name(argument);
    is_reserved_argument(argument) && name != "http-adv-addr" && !name.starts_with("raft-reap-")
}

/// Returns the mounts that contain the database or hide a part of it: their sources and paths, and whether they are read-only.
fn database_mounts(container: ContainerView<'_>) -> Vec<([&str; 4], bool)> {
    let overlaps = |path: &str| lies_in(DATABASE, path) || lies_in(path, DATABASE);
    let mounts = container.mounts().filter(|mount| text(mount, "/mountPath").is_some_and(overlaps));
    let fields = ["name", "mountPath", "subPath", "subPathExpr"];
    mounts.map(|mount| (fields.map(|key| mount[key].as_str().unwrap_or_default()), mount["readOnly"] == true)).collect()
}

/// Returns whether existing files belong to another user, and the kubelet doesn't make them writable for the pod's group.
fn loses_file_access(old: StatefulSetView<'_>, new: StatefulSetView<'_>) -> bool {
    let user = |set: StatefulSetView<'_>| {
        let levels = [set.rqlite_container().json(), set.template().spec()];
        levels.iter().find_map(|level| level["securityContext"]["runAsUser"].as_u64())
    };
    let has_claims = old.claim_template("data").and(new.claim_template("data")).is_some();
    let [before, after] = [old, new].map(|set| &set.template().spec()["securityContext"]);
    let skips_files = after["fsGroupChangePolicy"] == "OnRootMismatch" && after["fsGroup"] == before["fsGroup"];
    user(old) != user(new) && has_claims && (after["fsGroup"].is_null() || skips_files)
}

/// The settings of SQLite that decide what a statement does. They are stored in the notes on claims.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Sqlite {
    foreign_keys: bool,
    extensions: Vec<String>,
}

impl Sqlite {
    pub(super) fn read(container: ContainerView<'_>) -> Self {
        let foreign_keys = container.flag("fk").is_some_and(is_true);
        Self { foreign_keys, extensions: extensions(container).map(str::to_owned).collect() }
    }

    /// Returns the hazards of a change to other settings.
    pub(super) fn hazards(&self, new: &Self) -> impl Iterator<Item = Hazard> + use<> {
        let has_more = |one: &Self, other: &Self| one.extensions.iter().any(|path| !other.extensions.contains(path));
        present([
            (Hazard::ForeignKeys, self.foreign_keys != new.foreign_keys),
            (Hazard::ExtensionRemoved, has_more(self, new)),
            (Hazard::ExtensionAdded, has_more(new, self)),
        ])
    }
}

impl fmt::Display for Sqlite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "rqlite.foreignKeys {}", self.foreign_keys)?;
        self.extensions.iter().try_for_each(|path| write!(f, ", the extension {path}"))
    }
}

/// Returns the paths of the extensions, without the folders that the chart numbers in their order.
fn extensions(container: ContainerView<'_>) -> impl Iterator<Item = &str> {
    container.flag("extensions-path").unwrap_or_default().split_terminator(',').map(|path| {
        let numbered = path.strip_prefix("/etc/rqlite-extensions/").and_then(|rest| rest.split_once('/'));
        numbered.map_or(path, |(_, file)| file)
    })
}
