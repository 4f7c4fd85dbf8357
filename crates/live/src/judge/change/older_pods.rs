//! Leaves out what a newer rqchart changes in the pod template. That needs a rolling restart, which must not block a repair during an outage.

use rqchart::Manifest;
use rqchart::internal::plan::as_applied;
use rqchart::internal::views::{ContainerView, ObjectExt as _, ProbeView, items};
use rqchart_core::internal::LARGE_STACKS;
use rqchart_core::internal::topology::AUTO_OPTIMIZE;
use serde_json::Value;

use super::{Change, Desired};
use crate::connect::kubernetes::runs_rqlite;
use crate::observe::inventory::is_same;
use crate::observe::revision::{Revision, last_working_database};

pub(crate) const WARNING: &str = "for this repair, the pods keep the probes and defaults of an older rqchart. Apply again when the cluster is healthy";

impl Change {
    /// Returns the desired state with the pods' present probes and defaults. `None` if they have the current ones, or don't matter.
    pub(crate) fn with_older_pods(&self) -> Option<Desired> {
        if self.owner.is_some() || self.kind.works_during_outage() || self.kind.leaves_database() {
            return None;
        }
        let mut desired = self.desired.clone();
        let mut present = as_applied(&self.found.objects, &desired.objects);
        // A StatefulSet may have been deleted.
        present.extend(last_working_database(&self.history).map_or_default(Revision::objects));
        keep_older_pods(&mut desired.objects, &desired.values, &present).then_some(desired)
    }
}

/// Gives the objects of some values the probes and defaults that the `present` ones have from an older rqchart. Returns whether any has.
pub(crate) fn keep_older_pods(objects: &mut [Manifest], values: &Value, present: &[Manifest]) -> bool {
    let asks_for_stacks = items(&values["extraEnv"]).any(|variable| variable["name"] == LARGE_STACKS.0);
    let mut is_older = false;
    for set in objects.iter_mut().filter(|object| runs_rqlite(object)) {
        let Some(old) = present.iter().find(|it| is_same(it, set)).map(|it| it.as_set().rqlite_container()) else {
            continue;
        };
        let older = older_container(set.as_set().rqlite_container(), old, asks_for_stacks);
        is_older |= older.map(|container| replace_container(set, container)).is_some();
    }
    is_older
}

/// Returns `None` unless `old` lacks a default of `new`.
fn older_container(new: ContainerView<'_>, old: ContainerView<'_>, asks_for_stacks: bool) -> Option<Value> {
    let mut container = new.json().clone();
    if old.flag(AUTO_OPTIMIZE).is_none() {
        remove_entry(&mut container, "args", |argument| *argument == format!("-{AUTO_OPTIMIZE}=0s"));
    }
    if !old.variable(LARGE_STACKS.0).exists() && !asks_for_stacks {
        remove_entry(&mut container, "env", |variable| variable["name"] == LARGE_STACKS.0);
    }
    if container == *new.json() {
        return None;
    }
    for probe in ["startupProbe", "livenessProbe", "readinessProbe"] {
        let (new, old) = (ProbeView(&new.json()[probe]), ProbeView(&old.json()[probe]));
        // With a startup probe of the values, the readiness probe waits for the log.
        let replaces_request = new.command().last() == Some(&"synced") && old.path_at("http").is_some();
        if new.runs_long() && old.0.is_object() || replaces_request {
            container[probe] = old.0.clone();
        }
    }
    Some(container)
}

/// Also removes a list that becomes empty.
fn remove_entry(container: &mut Value, list: &str, is_removed: impl Fn(&Value) -> bool) {
    let kept: Vec<_> = items(&container[list]).filter(|entry| !is_removed(entry)).cloned().collect();
    if let Some(fields) = container.as_object_mut() {
        _ = if kept.is_empty() { fields.shift_remove(list) } else { fields.insert(list.to_owned(), kept.into()) };
    }
}

fn replace_container(set: &mut Manifest, container: Value) {
    let containers = set.object.pointer_mut("/spec/template/spec/containers").and_then(Value::as_array_mut);
    if let Some(place) = containers.into_iter().flatten().find(|it| it["name"] == container["name"]) {
        *place = container;
    }
}
