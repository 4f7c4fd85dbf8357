//! The affinity of a StatefulSet's pods, with Kubernetes' field names.

use rqchart_core::internal::topology::Scheduling;
use serde_json::{Map, Value, json};

use super::StringMap;

/// Returns the affinity from values, or else the anti-affinity that keeps pods with these labels apart. `None` if they can run
/// anywhere.
pub(super) fn affinity(scheduling: &Scheduling, labels: &StringMap) -> Option<Value> {
    if let Some(affinity) = &scheduling.affinity {
        return Some(affinity.clone().into());
    }
    let term = |key: &str| json!({ "topologyKey": key, "labelSelector": { "matchLabels": labels } });
    let required: Vec<_> = scheduling.required.iter().map(|key| term(key)).collect();
    let places = scheduling.preferred.iter();
    let preferred = places.map(|it| json!({ "weight": it.weight, "podAffinityTerm": term(it.topology_key) })).collect();
    let mut terms = Map::new();
    for (strength, list) in [("required", required), ("preferred", preferred)] {
        if !list.is_empty() {
            terms.insert(format!("{strength}DuringSchedulingIgnoredDuringExecution"), list.into());
        }
    }
    (!terms.is_empty()).then(|| json!({ "podAntiAffinity": terms }))
}
