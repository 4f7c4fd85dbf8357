//! Finds the objects that a pod or another object refers to.

use rqchart_core::internal::plan::HasKind as _;
use serde_json::Value;

use super::views::{ObjectExt as _, PodView, entries, items};
use super::{Manifest, text};

/// Fields of pods that name another object: the field, the key of the name in it, and the kind.
const REFERENCES: &[(&str, &str, &str)] = &[
    ("configMap", "name", "ConfigMap"),
    ("configMapRef", "name", "ConfigMap"),
    ("configMapKeyRef", "name", "ConfigMap"),
    ("secret", "secretName", "Secret"), // in volumes
    ("secret", "name", "Secret"),       // in projected volumes
    ("secretRef", "name", "Secret"),
    ("secretKeyRef", "name", "Secret"),
    ("imagePullSecrets", "name", "Secret"),
    ("persistentVolumeClaim", "claimName", "PersistentVolumeClaim"),
];

/// Returns kind and name of each object that a pod template refers to, unless it is optional.
pub(crate) fn needed_objects(pod: &Value) -> Vec<(&'static str, &str)> {
    references(pod, false)
}

/// Returns kind and name of each object that a pod template refers to, also the optional ones.
pub fn used_objects(pod: &Value) -> Vec<(&'static str, &str)> {
    references(pod, true)
}

/// Returns the same as [`needed_objects`] for a part of a pod, such as a volume.
pub(crate) fn needed_by(part: &Value) -> Vec<(&'static str, &str)> {
    let mut references = Vec::new();
    collect_references("", part, false, &mut references);
    references
}

/// Whether the containers of a pod template get one key of a ConfigMap or Secret.
pub fn reads_key(pod: &Value, (kind, name): (&str, &str), key: &str) -> bool {
    let mut is_read = false;
    visit("", &pod["spec"], &mut |field, source| {
        let is_source = REFERENCES.iter().any(|known| (known.0, known.2) == (field, kind) && source[known.1] == name);
        let chosen: Vec<_> = items(&source["items"]).chain([source]).filter_map(|it| it["key"].as_str()).collect();
        is_read |= is_source && field != "imagePullSecrets" && (chosen.is_empty() || chosen.contains(&key));
    });
    is_read
}

fn references(pod: &Value, with_optional: bool) -> Vec<(&'static str, &str)> {
    let mut references = Vec::new();
    collect_references("", &pod["spec"], with_optional, &mut references);
    references.extend(PodView(pod).service_account().map(|name| ("ServiceAccount", name)));
    references.extend(text(pod, "/spec/subdomain").map(|name| ("Service", name)));
    references
}

/// Collects the kinds and names of all objects that a part of a pod refers to. `key` is the field that contains it.
fn collect_references<'v>(key: &str, value: &'v Value, with_optional: bool, found: &mut Vec<(&'static str, &'v str)>) {
    match value {
        Value::Array(list) => list.iter().for_each(|entry| collect_references(key, entry, with_optional, found)),
        Value::Object(fields) => {
            if with_optional || fields.get("optional") != Some(&Value::Bool(true)) {
                let known = REFERENCES.iter().filter(|(field, ..)| *field == key);
                found.extend(known.filter_map(|(_, name, kind)| Some((*kind, fields.get(*name)?.as_str()?))));
            }
            fields.iter().for_each(|(key, value)| collect_references(key, value, with_optional, found));
        }
        _ => {}
    }
}

/// Returns the names in the `spec` of an object that may be those of other objects, each with its kind if the field shows it.
pub(crate) fn named_objects(object: &Manifest) -> Vec<(Option<&str>, &str)> {
    let mut found = Vec::new();
    visit("", object.spec(), &mut |field, value| {
        let kind = value["kind"].as_str().or(match field {
            "service" | "services" | "backendRef" | "backendRefs" => Some("Service"),
            "parentRefs" => Some("Gateway"),
            "issuerRef" => Some("Issuer"),
            "scaleTargetRef" => Some("Deployment"), // KEDA's default
            "ports" | "port" | "groups" | "metric" | "resource" | "headers" => return,
            _ => None,
        });
        found.extend(value["name"].as_str().map(|name| (kind, name)));
        found.extend(value["secretName"].as_str().map(|name| (Some("Secret"), name)));
        found.extend(value["host"].as_str().map(|name| (Some("Service"), name)));
    });
    found
}

/// Calls a function for a value and all values in it, each with the key of the field that contains it.
pub(crate) fn visit<'v>(key: &'v str, value: &'v Value, call: &mut impl FnMut(&'v str, &'v Value)) {
    call(key, value);
    match value {
        Value::Array(list) => list.iter().for_each(|entry| visit(key, entry, call)),
        Value::Object(map) => map.iter().for_each(|(key, value)| visit(key, value, call)),
        _ => {}
    }
}

/// Whether the variables, arguments or files of an object have the name of a Service as a word. `mysql` and `init.sql` don't have `sql`.
pub(crate) fn has_host(object: &Manifest, service: &str) -> bool {
    let mut texts: Vec<_> =
        ["data", "stringData"].iter().flat_map(|field| entries(&object.object[field]).values()).collect();
    visit("", object.spec(), &mut |field, value| {
        texts.extend(matches!(field, "value" | "args" | "command").then_some(value));
    });
    let is_delimiter = |c: char| !(c.is_ascii_alphanumeric() || "-_.".contains(c));
    let mut words = texts.into_iter().filter_map(Value::as_str).flat_map(|text| text.split(is_delimiter));
    words.any(|word| word.trim_start_matches('-').split('.').next() == Some(service))
}

/// Returns the name of the Secret that a controller creates for an object.
pub(crate) fn created_secret(manifest: &Manifest) -> Option<&str> {
    match manifest.known_kind() {
        "Certificate" => manifest.text("/spec/secretName"),
        "ExternalSecret" => manifest.text("/spec/target/name").or(Some(&manifest.name)),
        "SealedSecret" => Some(&manifest.name),
        _ => None,
    }
}
