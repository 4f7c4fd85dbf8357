//! Edits of rendered manifests: from a list, or of a random field.

use std::fmt;

use rqchart::Manifest;
use rqchart_core::internal::diagnostic::pointer_keys;
use rqchart_tests::simulated::acts::Random;
use serde_json::{Value, json};

use super::{fields, yaml};

/// Edits that people make: an object, a JSON pointer, and the new value as YAML. `POD` and `MAIN` stand for the pod's spec and
/// rqlite's container.
const LISTED: &[(&str, &str, &str)] = &[
    // Harmless.
    ("StatefulSet/rqdb", "/metadata/labels/team", "shop"),
    ("StatefulSet/rqdb", "/spec/template/metadata/labels/team", "shop"),
    ("StatefulSet/rqdb", "/spec/template/metadata/annotations/note", "a"),
    ("StatefulSet/rqdb", "/spec/revisionHistoryLimit", "3"),
    ("StatefulSet/rqdb", "POD/tolerations", "[{operator: Exists}]"),
    ("StatefulSet/rqdb", "MAIN/resources/limits/memory", "2Gi"),
    ("StatefulSet/rqdb", "MAIN/args/-", "-raft-log-level=INFO"),
    ("StatefulSet/rqdb", "MAIN/livenessProbe/failureThreshold", "6"),
    ("Service/rqdb-client", "/metadata/annotations", "{note: a}"),
    ("Service/rqdb-client", "/spec/sessionAffinity", "ClientIP"),
    ("ConfigMap/rqdb-scripts", "/metadata/labels/team", "shop"),
    // Harmful, at least for some releases.
    ("StatefulSet/rqdb", "/spec/replicas", "1"),
    ("StatefulSet/rqdb", "/spec/replicas", "5"),
    ("StatefulSet/rqdb", "/spec/ordinals", "{start: 1}"),
    ("StatefulSet/rqdb", "POD/nodeSelector", "{example.com/pool: missing}"),
    ("StatefulSet/rqdb", "POD/serviceAccountName", "missing"),
    ("StatefulSet/rqdb", "POD/securityContext/runAsUser", "5000"),
    ("StatefulSet/rqdb", "MAIN/args/-", "-no-such-flag"),
    ("StatefulSet/rqdb", "MAIN/resources", "{limits: {memory: 8Mi, cpu: 50m}}"),
    ("StatefulSet/rqdb", "MAIN/volumeMounts/0/subPath", "other"),
    ("StatefulSet/rqdb", "MAIN/volumeMounts/0/readOnly", "true"),
    ("StatefulSet/rqdb", "MAIN/ports/0/containerPort", "4003"),
    ("StatefulSet/rqdb", "MAIN/readinessProbe", "null"),
    ("Service/rqdb-client", "/spec/selector/tier", "database"),
    ("Service/rqdb-client", "/spec/ports/0/targetPort", "raft"),
    ("Service/rqdb-client", "/spec/ports/0/port", "80"),
    ("Service/rqdb-headless", "/spec/selector/tier", "database"),
    ("Service/rqdb-headless", "/spec/publishNotReadyAddresses", "false"),
    ("NetworkPolicy/rqdb", "/spec/ingress/1", "null"),
    ("ConfigMap/rqdb-scripts", "/data/ready.sh", "exit 1"),
    ("ConfigMap/rqdb-scripts", "/data/start.sh", "null"),
];

/// A new value for one field of one object.
#[derive(Debug, Clone, PartialEq)]
pub struct Edit {
    /// `KIND/NAME`
    object: String,
    /// The last key `-` appends to a list.
    pointer: String,
    /// Null removes the field.
    value: Value,
}

pub fn listed(random: &mut Random) -> Edit {
    let (object, pointer, value) = *random.choose(LISTED);
    let pointer = pointer.replace("MAIN", "POD/containers/0").replace("POD", "/spec/template/spec");
    Edit { object: object.to_owned(), pointer, value: yaml(value) }
}

/// Removes any field, or gives it a similar value. Objects keep their identity, and Secrets keep the client's password.
pub fn random(random: &mut Random, manifests: &[Manifest]) -> Edit {
    const IDENTITY: [&str; 6] = ["", "/apiVersion", "/kind", "/metadata", "/metadata/name", "/metadata/namespace"];
    let manifests = manifests.iter().filter(|manifest| manifest.kind != "Secret");
    let all = manifests.flat_map(|manifest| fields(&manifest.object).into_iter().map(move |field| (manifest, field)));
    let all: Vec<_> = all.filter(|(_, (pointer, _))| !IDENTITY.contains(&pointer.as_str())).collect();
    let (manifest, (pointer, old)) = random.choose(&all);
    let value = match old {
        _ if random.below(4) == 0 => Value::Null,
        Value::Bool(old) => json!(!old),
        Value::Number(old) => json!(random.choose(&[0, 1, old.as_i64().unwrap_or_default() + 1])),
        Value::String(old) if !old.contains('\n') => json!(format!("{old}x")),
        _ => Value::Null,
    };
    Edit { object: format!("{}/{}", manifest.kind, manifest.name), pointer: pointer.clone(), value }
}

impl Edit {
    /// Makes the edit, if its object and the parent of its field exist.
    pub fn apply(&self, manifests: &mut [Manifest]) {
        let manifest = manifests.iter_mut().find(|it| format!("{}/{}", it.kind, it.name) == self.object);
        let (parent, _) = self.pointer.rsplit_once('/').unwrap();
        let key = pointer_keys(&self.pointer).last().unwrap();
        match (manifest.and_then(|manifest| manifest.object.pointer_mut(parent)), self.value.clone()) {
            (Some(Value::Object(map)), Value::Null) => _ = map.shift_remove(&key),
            (Some(Value::Object(map)), value) => _ = map.insert(key, value),
            (Some(Value::Array(list)), value) if key == "-" => list.push(value),
            (Some(Value::Array(list)), Value::Null) => _ = list.remove(key.parse().unwrap()),
            (Some(Value::Array(list)), value) => list[key.parse::<usize>().unwrap()] = value,
            _ => {}
        }
    }
}

impl fmt::Display for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}={}", self.object, self.pointer, self.value)
    }
}
