//! Lists whose entries server-side apply tells apart by a key. It refuses two entries with the same key.

use std::collections::HashMap;

use serde_json::Value;

use super::{Found, Refusal};

/// A type, its list, and the fields that identify an entry. Without any, the entry is its own key.
///
/// They are the `x-kubernetes-list-map-keys` of the API. The checks of pods report containers, volumes and mounts, because no
/// kind of request can repeat those.
const KEYS: &[(&str, &str, &[&str])] = &[
    ("Container", "env", &["name"]),
    ("Container", "ports", &["containerPort", "protocol"]),
    ("Container", "volumeDevices", &["devicePath"]),
    ("ContainerRestartRuleOnExitCodes", "values", &[]),
    ("ObjectMeta", "finalizers", &[]),
    ("ObjectMeta", "ownerReferences", &["uid"]),
    ("PodFailurePolicyOnExitCodesRequirement", "values", &[]),
    ("PodSpec", "hostAliases", &["ip"]),
    ("PodSpec", "imagePullSecrets", &["name"]),
    ("PodSpec", "resourceClaims", &["name"]),
    ("PodSpec", "schedulingGates", &["name"]),
    ("PodSpec", "topologySpreadConstraints", &["topologyKey", "whenUnsatisfiable"]),
    ("ResourceRequirements", "claims", &["name"]),
    ("ServiceAccount", "secrets", &["name"]),
    ("ServiceSpec", "ports", &["port", "protocol"]),
];

pub(super) fn check(parent: &str, field: &str, list: &[Value], path: &str, found: &mut Found) {
    let Some((.., fields)) = KEYS.iter().find(|(known, name, _)| *known == parent && *name == field) else { return };
    let mut first_indexes = HashMap::new();
    for (index, entry) in list.iter().enumerate() {
        let path = format!("{path}/{index}");
        if entry.is_null() {
            found.refuse(Refusal::ByApply, &path, "server-side apply refuses an empty entry here", "remove the entry");
            continue;
        }
        let Some(key) = key(entry, fields) else { continue };
        let first = *first_indexes.entry(key.clone()).or_insert(index);
        if first != index {
            let message = format!("{field}[{first}] has {key} too, and server-side apply refuses that");
            let hint = match field {
                "env" => {
                    "remove one of them. A value such as extraEnv may repeat a variable that the chart sets itself"
                }
                "hostAliases" => "write one entry with all hostnames",
                _ => "remove one of them",
            };
            found.refuse(Refusal::ByApply, &path, message, hint);
        }
    }
}

/// Returns the key of an entry in words, such as `the name "PORT"`. `None` if a part of it is missing.
fn key(entry: &Value, fields: &[&str]) -> Option<String> {
    if fields.is_empty() {
        return Some(format!("the value {entry}"));
    }
    let part = |field: &&str| match entry.get(field) {
        Some(value) => Some(format!("the {field} {value}")),
        None => (*field == "protocol").then(|| "the protocol \"TCP\"".to_owned()),
    };
    Some(fields.iter().map(part).collect::<Option<Vec<_>>>()?.join(" and "))
}
