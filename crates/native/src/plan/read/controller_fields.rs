//! Fields that a manifest leaves empty, so that the API server or a controller fills them.
//!
//! Their live values are no difference. They must not be applied either: server-side apply would replace the controller's value
//! with the empty one, until the controller notices that.

use serde_json::Value;

use crate::Manifest;

/// When a field is left to the controller.
#[derive(Clone, Copy)]
enum Condition {
    /// It is null, 0, an empty text or an empty list.
    Empty,
    /// It is null. An empty text has a meaning of its own.
    Null,
    /// It is empty, or the encoded line break that charts write because older CRDs needed a value.
    NoCertificate,
    /// The object has this other field. The controller then overwrites any value.
    Beside(&'static str),
}

/// Kinds, and the paths of their fields. `*` stands for each entry of a list.
const FIELDS: &[(&str, &str, Condition)] = &[
    ("ClusterRole", "rules", Condition::Beside("aggregationRule")),
    ("MutatingWebhookConfiguration", "webhooks.*.clientConfig.caBundle", Condition::NoCertificate),
    ("ValidatingWebhookConfiguration", "webhooks.*.clientConfig.caBundle", Condition::NoCertificate),
    ("CustomResourceDefinition", "spec.conversion.webhook.clientConfig.caBundle", Condition::NoCertificate),
    ("APIService", "spec.caBundle", Condition::NoCertificate),
    ("Service", "spec.clusterIP", Condition::Empty),
    ("Service", "spec.healthCheckNodePort", Condition::Empty),
    ("Service", "spec.ports.*.nodePort", Condition::Empty),
    ("ServiceAccount", "secrets", Condition::Empty),
    ("ServiceAccount", "imagePullSecrets", Condition::Empty), // OpenShift adds one
    ("PersistentVolumeClaim", "spec.volumeName", Condition::Empty),
    ("PersistentVolumeClaim", "spec.storageClassName", Condition::Null),
];

/// Removes the fields that an object leaves to a controller, such as the rules of an aggregated `ClusterRole`.
///
/// `object` is the JSON of `manifest`, a changed copy of it, or a part of it.
pub fn without_controller_fields(manifest: &Manifest, mut object: Value) -> Value {
    for (_, path, condition) in FIELDS.iter().filter(|(kind, ..)| manifest.is_kind(kind)) {
        let is_left = |value: &Value| match condition {
            Condition::Empty => is_empty(value),
            Condition::Null => value.is_null(),
            Condition::NoCertificate => is_empty(value) || value == "Cg==",
            Condition::Beside(field) => !manifest.object[field].is_null(),
        };
        remove(&mut object, path, &is_left);
    }
    object
}

fn is_empty(value: &Value) -> bool {
    value.is_null() || value == "" || value == 0 || value.as_array().is_some_and(Vec::is_empty)
}

fn remove(value: &mut Value, path: &str, is_left: &dyn Fn(&Value) -> bool) {
    match (value, path.split_once('.')) {
        (Value::Array(entries), Some(("*", rest))) => entries.iter_mut().for_each(|entry| remove(entry, rest, is_left)),
        (Value::Object(map), Some((key, rest))) => {
            if let Some(inner) = map.get_mut(key) {
                remove(inner, rest, is_left);
            }
        }
        (Value::Object(map), None) if map.get(path).is_some_and(is_left) => _ = map.shift_remove(path),
        _ => {}
    }
}
