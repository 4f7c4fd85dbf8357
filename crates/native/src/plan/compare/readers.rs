//! Compares the StatefulSet of the voters with that of new readers.

use serde_json::Value;

use crate::objects::pattern::matches;
use crate::objects::views::{ObjectExt, StatefulSetView, entries, item_set, items};

/// Returns whether two mappings are the same, apart from the keys that match a pattern.
fn are_same([first, second]: [&Value; 2], except: &str) -> bool {
    entries(first).keys().chain(entries(second).keys()).all(|key| matches(except, key) || first[key] == second[key])
}

/// Returns whether the voters have each entry of a list of the readers, apart from the one with a name.
fn are_known([voters, readers]: [&Value; 2], key: &str, except: &Value) -> bool {
    let known = item_set(&voters[key]);
    items(&readers[key]).all(|entry| known.contains(&entry.to_string()) || entry.get("name") == Some(except))
}

/// Resources and the placement on nodes may differ.
pub(crate) fn has_same_pods(sets: [StatefulSetView<'_>; 2]) -> bool {
    let (pods, containers) = (sets.map(|set| set.template().spec()), sets.map(|set| set.rqlite_container().json()));
    are_same(pods, "affinity|topologySpreadConstraints|containers|volumes")
        && are_known(pods, "containers", &containers[1]["name"])
        && are_known(pods, "volumes", &"data".into())
        && are_same(containers, "args|env|resources|volumeMounts|startupProbe|readinessProbe")
        && ["args", "env", "volumeMounts"].iter().all(|key| are_known(containers, key, &Value::Null))
}

/// Claims with a selector need volumes that somebody has made for them.
pub(crate) fn has_same_claims(sets: [StatefulSetView<'_>; 2]) -> bool {
    let claims = sets.map(|set| set.claim_templates().next().map_or(&Value::Null, ObjectExt::spec));
    claims[1].is_null() || are_same(claims, "resources") && claims[1]["selector"].is_null()
}
