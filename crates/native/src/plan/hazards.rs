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
use serde_json::Value;

use super::compare::Changed;
use super::state::flag;
use crate::Manifest;
use crate::objects::{Identity, by_identity, list, needed_objects, rqlite_container, runs_start_script, text};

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
            change.hazards = compare_sets(&old.object, &manifest.object);
        }
        change.hazards.extend(unpublished.contains(&id).then_some(Hazard::Addresses));
    }
}

/// Returns whether an object is a StatefulSet of this chart.
fn is_ours(manifest: &Manifest) -> bool {
    manifest.kind == "StatefulSet" && runs_start_script(rqlite_container(&manifest.object))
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
    set.text("/spec/serviceName").map(|name| set.identity(None).neighbor("Service", name))
}

/// Returns whether a Service gives DNS names to the pods of a StatefulSet, also before they are Ready.
fn publishes(service: &Manifest, set: &Manifest) -> bool {
    let (spec, labels) = (&service.object["spec"], &set.object["spec"]["template"]["metadata"]["labels"]);
    let selector = spec["selector"].as_object().filter(|selector| !selector.is_empty());
    spec["clusterIP"] == "None"
        && spec["publishNotReadyAddresses"] == true
        && selector.is_some_and(|selector| selector.iter().all(|(key, value)| labels[key] == *value))
}

fn compare_sets(old: &Value, new: &Value) -> Vec<Hazard> {
    let (before, after) = (rqlite_container(old), rqlite_container(new));
    let mut reserved = list(after, "/args").filter(|arg| arg.as_str().is_some_and(belongs_to_script));
    let overrides_script = reserved.any(|arg| list(before, "/args").all(|known| known != arg));
    // Only a Secret that the chart renders has a checksum.
    let has_own_secret = new["spec"]["template"]["metadata"]["annotations"]["rqchart/auth-checksum"].is_null();
    let hazards = [
        (Hazard::PodNames, naming(old) != naming(new)),
        (Hazard::DataMount, database_mounts(before) != database_mounts(after)),
        (Hazard::StartScript, !runs_start_script(after) || overrides_script),
        (Hazard::OtherUser, loses_file_access(old, new)),
        (Hazard::ParallelRestarts, restarts_in_parallel(new)),
        (Hazard::ReadyTooEarly, !after["readinessProbe"].as_object().is_some_and(Probe::waits_for_cluster)),
        (Hazard::CdcPermission, has_own_secret && flag(before, "cdc-as").is_none() && flag(after, "cdc-as").is_some()),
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

fn pod_spec(set: &Value) -> &Value {
    &set["spec"]["template"]["spec"]
}

/// Returns the first ordinal, and whether pods have the host name of their node.
fn naming(set: &Value) -> (u64, bool) {
    (set["spec"]["ordinals"]["start"].as_u64().unwrap_or(0), pod_spec(set)["hostNetwork"] == true)
}

/// Returns the mounts that contain the database or hide a part of it: their sources and paths, and whether they are read-only.
fn database_mounts(container: &Value) -> Vec<([&str; 4], bool)> {
    let overlaps = |path: &str| lies_in(DATABASE, path) || lies_in(path, DATABASE);
    let mounts = list(container, "/volumeMounts").filter(|mount| text(mount, "/mountPath").is_some_and(overlaps));
    let fields = ["name", "mountPath", "subPath", "subPathExpr"];
    mounts.map(|mount| (fields.map(|key| mount[key].as_str().unwrap_or_default()), mount["readOnly"] == true)).collect()
}

/// Returns whether existing files belong to another user, and the kubelet doesn't make them writable for the pod's group.
fn loses_file_access(old: &Value, new: &Value) -> bool {
    let user =
        |set| [rqlite_container(set), pod_spec(set)].iter().find_map(|it| it["securityContext"]["runAsUser"].as_u64());
    let has_claims = |set| list(set, "/spec/volumeClaimTemplates").any(|claim| claim["metadata"]["name"] == "data");
    let [before, after] = [old, new].map(|set| &pod_spec(set)["securityContext"]);
    let skips_files = after["fsGroupChangePolicy"] == "OnRootMismatch" && after["fsGroup"] == before["fsGroup"];
    user(old) != user(new) && has_claims(old) && has_claims(new) && (after["fsGroup"].is_null() || skips_files)
}

fn restarts_in_parallel(set: &Value) -> bool {
    let count = &set["spec"]["updateStrategy"]["rollingUpdate"]["maxUnavailable"];
    !count.is_null() && *count != 1
}

/// The settings of SQLite that decide what a statement does. They are stored in the notes on claims.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Sqlite {
    foreign_keys: bool,
    extensions: Vec<String>,
}

impl Sqlite {
    pub(super) fn read(container: &Value) -> Self {
        let foreign_keys = flag(container, "fk").is_some_and(is_true);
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
fn extensions(container: &Value) -> impl Iterator<Item = &str> {
    flag(container, "extensions-path").unwrap_or_default().split_terminator(',').map(|path| {
        let numbered = path.strip_prefix("/etc/rqlite-extensions/").and_then(|rest| rest.split_once('/'));
        numbered.map_or(path, |(_, file)| file)
    })
}
