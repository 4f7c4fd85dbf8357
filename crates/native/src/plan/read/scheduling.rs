//! Reads which nodes a pod needs.

use std::collections::HashSet;

use serde_json::Value;

use crate::objects::views::{ObjectExt as _, PodView, entries, items};

/// Returns the tolerations with a time limit, as texts.
pub(crate) fn timed_tolerations(tolerations: &Value) -> HashSet<String> {
    items(tolerations).filter(|it| !it["tolerationSeconds"].is_null()).map(Value::to_string).collect()
}

/// Returns the topology spread constraints that can keep a pod Pending.
pub(crate) fn hard_constraints(constraints: &Value) -> impl Iterator<Item = &Value> {
    items(constraints).filter(|constraint| constraint["whenUnsatisfiable"] != "ScheduleAnyway")
}

pub(crate) fn fits_anywhere(pod: PodView<'_>) -> bool {
    entries(&pod.spec()["affinity"]).values().all(|it| entries(it).keys().all(|key| key.starts_with("preferred")))
        && hard_constraints(&pod.spec()["topologySpreadConstraints"]).next().is_none()
}
