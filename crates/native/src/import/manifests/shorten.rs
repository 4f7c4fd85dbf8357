//! Removes the values that make no difference, so that the rest looks as if a person had written it.

use rqchart_core::internal::diagnostic::pointer;
use rqchart_core::internal::schema::Reference;
use serde_json::Value;

use super::draft::{Draft, remove};

/// Each try renders the release. What is left after so many stays.
const MAX_TRIES: usize = 600;
/// Lists whose entries don't depend on each other, and of which the chart adds some.
const SETS: [&str; 3] = ["/disabled", "/extraDnsNames", "/extraIpAddresses"];
/// Kubernetes' own objects stay whole.
const OPAQUE: [&str; 3] = ["/extraObjects", "/affinity", "/patches"];

/// Only a server adds fields to the entries of lists, so without `in_lists` those stay whole.
pub(super) fn shorten(draft: &mut Draft, in_lists: bool, is_same: impl Fn(&Draft) -> bool) {
    let is_set = |path: &str| SETS.iter().any(|set| path.ends_with(set));
    let mut shorter = draft.clone();
    remove_defaults(&mut shorter.0, Reference::built_in().defaults());
    if is_same(&shorter) {
        *draft = shorter;
    }
    let (mut open, mut tries) = (children(&draft.0, ""), 0..MAX_TRIES);
    // The last entry of a list comes first, so that the others keep their places.
    while let Some((path, _)) = open.pop().zip(tries.next()) {
        let mut shorter = draft.clone();
        let is_entry = path.rsplit_once('/').filter(|(parent, _)| draft.0.pointer(parent).is_some_and(Value::is_array));
        let may_go = is_entry.is_none_or(|(parent, _)| is_set(parent));
        if may_go && remove(&mut shorter.0, &path).is_some() && is_same(&shorter) {
            *draft = shorter;
        } else if !OPAQUE.iter().any(|opaque| path.ends_with(opaque)) {
            let value = draft.0.pointer(&path).filter(|value| in_lists || !value.is_array() || is_set(&path));
            open.extend(value.map_or_default(|value| children(value, &path)));
        }
    }
    // In the order of the chart's values.yaml.
    let order: Vec<_> = Reference::built_in().root().properties().map(|(name, _)| name).collect();
    if let Value::Object(map) = &mut draft.0 {
        let mut entries: Vec<_> = std::mem::take(map).into_iter().collect();
        entries.sort_by_key(|(key, _)| order.iter().position(|name| name == key));
        map.extend(entries);
    }
}

fn children(value: &Value, path: &str) -> Vec<String> {
    match value {
        Value::Object(map) => map.keys().map(|key| pointer(path, key)).collect(),
        Value::Array(list) => (0..list.len()).map(|index| format!("{path}/{index}")).collect(),
        _ => Vec::new(),
    }
}

fn remove_defaults(values: &mut Value, defaults: &Value) {
    if let Some((map, defaults)) = values.as_object_mut().zip(defaults.as_object()) {
        map.retain(|key, value| {
            let Some(default) = defaults.get(key) else { return true };
            remove_defaults(value, default);
            value != default && !(default.is_object() && value.as_object().is_some_and(serde_json::Map::is_empty))
        });
    }
}
