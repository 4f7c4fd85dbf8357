//! Checks whole objects of the kinds that applications use, as the API server would.
//!
//! It walks an object along a table of types, and `rules` has the conditions that types don't express. No message shows a value,
//! because that may be a secret. It can show the key of a list's entry.

mod lists;
mod rules;
mod types;

use serde_json::{Map, Value};

use crate::diagnostic::{Blocker, Code, Finding, MAX_FINDINGS, closest, pointer};
use crate::release::KubeVersion;
use types::{Field, Type};

/// The version of Kubernetes that the table of types describes.
const TABLE_VERSION: KubeVersion = KubeVersion { major: 1, minor: 37 };

/// Types, and their fields that the table lacks although an older supported Kubernetes has them.
const REMOVED_FIELDS: [(&str, &str); 4] = [
    ("NetworkPolicy", "status"),
    ("PodResourceClaim", "source"),
    ("PodSpec", "workloadRef"),
    ("VolumeResourceRequirements", "claims"),
];

/// How an object is sent to the API server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Request {
    /// With server-side apply, to this version of Kubernetes.
    Apply(KubeVersion),
    /// As a new object. The server then drops unknown fields, and accepts repeated entries.
    Create,
}

/// Which requests are certain to fail for a mistake.
#[derive(Clone, Copy)]
enum Refusal {
    /// None: the rules only follow the server's validation.
    Uncertain,
    Always,
    ByApply,
    /// Server-side apply, unless its Kubernetes is newer than the table.
    UnknownField,
    /// None: an older Kubernetes has the field.
    RemovedField,
}

/// Returns an error for each field for which the API server certainly refuses a request. Paths lead to fields of the object.
pub fn refused_fields(kind: &str, object: &Value, request: Request) -> Vec<Finding> {
    let is_refused = |refusal: Refusal| match (refusal, request) {
        (Refusal::Always, _) | (Refusal::ByApply, Request::Apply(_)) => true,
        (Refusal::UnknownField, Request::Apply(version)) => version <= TABLE_VERSION,
        _ => false,
    };
    let refused = walk(kind, object).0.into_iter().filter(|(_, refusal)| is_refused(*refusal));
    refused
        .map(|(it, _)| Finding { hint: it.hint, ..Finding::error(Code::InvalidManifest, it.path, it.message) })
        .collect()
}

/// Returns the warnings about an object. There are none for other kinds.
pub(super) fn check(kind: &str, object: &Value) -> Vec<Finding> {
    walk(kind, object).0.into_iter().map(|(finding, _)| finding).collect()
}

fn walk(kind: &str, object: &Value) -> Found {
    let (mut found, version) = (Found::default(), object["apiVersion"].as_str().unwrap_or_default());
    let Some((known, expected)) = Type::find(kind).and_then(|it| Some((it, it.api_version?))) else { return found };
    if version == expected {
        found.object(known, object, "");
        rules::check_name(kind, &object["metadata"]["name"], &mut found);
    } else if !version.is_empty() && is_built_in(version) && version != "autoscaling/v1" {
        found.add("/apiVersion", format!("Kubernetes has no {kind} in this version"), format!("write {expected}"));
    }
    found
}

/// Whether no extension can have an API version. Calico has a NetworkPolicy, and Knative a Service.
fn is_built_in(version: &str) -> bool {
    version.split_once('/').is_none_or(|(group, _)| {
        !group.contains('.') || ["networking.k8s.io", "rbac.authorization.k8s.io"].contains(&group)
    })
}

#[derive(Default)]
struct Found(Vec<(Finding, Refusal)>);

impl Found {
    fn add(&mut self, path: &str, message: impl Into<String>, hint: impl Into<String>) {
        self.refuse(Refusal::Uncertain, path, message, hint);
    }

    /// An empty hint is none.
    fn refuse(&mut self, refusal: Refusal, path: &str, message: impl Into<String>, hint: impl Into<String>) {
        if self.0.len() < MAX_FINDINGS {
            let hint = Some(hint.into()).filter(|hint| !hint.is_empty());
            let is_other_version = matches!(refusal, Refusal::UnknownField | Refusal::RemovedField);
            let blocker = if is_other_version { Blocker::Probable } else { Blocker::Certain };
            let warning = Finding::warning(Code::KubernetesField, path, message).blocking(blocker);
            self.0.push((Finding { hint, ..warning }, refusal));
        }
    }

    fn expected(&mut self, path: &str, expected: &str, value: &Value) {
        let got = match value {
            Value::Null => "nothing",
            Value::Bool(_) => "true or false",
            Value::Number(_) => "a number",
            Value::String(_) => "text",
            Value::Array(_) => "a list",
            Value::Object(_) => "a mapping",
        };
        let hint = match (expected, value) {
            ("text", Value::Number(_) | Value::Bool(_)) => "put it in quotes".to_owned(),
            ("a list", _) => "begin each entry with `- `, or write [] for none".to_owned(),
            ("a mapping", _) => "write keys and values, or {} for none".to_owned(),
            (_, Value::String(_)) => format!("write {expected}, without quotes"),
            _ => format!("write {expected}"),
        };
        // The server cuts off a whole number that is too large for its field.
        let is_too_large = expected.starts_with("a whole number") && (value.is_i64() || value.is_u64());
        let refusal = if is_too_large { Refusal::Uncertain } else { Refusal::Always };
        self.refuse(refusal, path, format!("expected {expected}, got {got}"), hint);
    }

    fn object(&mut self, known: Type, value: &Value, path: &str) {
        let Some(map) = value.as_object() else { return self.expected(path, "a mapping", value) };
        let before = self.0.len();
        for (key, value) in map {
            let path = pointer(path, key);
            match known.fields().find(|field| field.name == key) {
                Some(field) => self.field(known, field, value, &path),
                None if known.api_version.is_some() && matches!(&**key, "apiVersion" | "kind") => {}
                None => {
                    let names = || known.fields().map(|field| field.name);
                    let all = || format!("the fields here are {}", names().collect::<Vec<_>>().join(", "));
                    let hint = closest(key, names()).map_or_else(all, |similar| format!("did you mean {similar:?}?"));
                    let was_removed = REMOVED_FIELDS.contains(&(known.name, key));
                    let refusal = if was_removed { Refusal::RemovedField } else { Refusal::UnknownField };
                    self.refuse(refusal, &path, format!("Kubernetes has no field {key:?} here"), hint);
                }
            }
        }
        // A misspelled field has its warning already.
        let is_sound = self.0.len() == before;
        let is_missing = |field: &Field| {
            is_sound
                && rules::is_required(known.name, *field)
                && (value[field.name].is_null() || value[field.name] == "")
        };
        for field in known.fields().filter(is_missing) {
            self.add(path, format!("Kubernetes needs the field {:?} here", field.name), "");
        }
        if self.0.len() == before {
            rules::check_object(known.name, value, path, self);
        }
    }

    fn field(&mut self, parent: Type, field: Field, value: &Value, path: &str) {
        match value {
            Value::Null => {}
            Value::Object(map) if field.is_mapping => self.mapping(parent, field, map, path),
            _ if field.is_mapping => self.expected(path, "a mapping", value),
            Value::Array(list) if field.is_list => {
                for (index, entry) in list.iter().enumerate().filter(|(_, entry)| !entry.is_null()) {
                    self.single(parent, field, entry, &format!("{path}/{index}"));
                }
                lists::check(parent.name, field.name, list, path, self);
            }
            _ if field.is_list => self.expected(path, "a list", value),
            _ => self.single(parent, field, value, path),
        }
    }

    fn mapping(&mut self, parent: Type, field: Field, map: &Map<String, Value>, path: &str) {
        for (key, value) in map {
            let path = pointer(path, key);
            if let Some(expected) = rules::expected_key(field.name, key) {
                self.add(&path, "Kubernetes refuses this key", format!("write {expected}"));
            }
            self.field(parent, Field { is_mapping: false, ..field }, value, &path);
        }
    }

    fn single(&mut self, parent: Type, field: Field, value: &Value, path: &str) {
        let is_small = value.as_i64().is_some_and(|number| i32::try_from(number).is_ok());
        let (fits, expected) = match field.kind {
            "any" => return,
            "" | "ByteString" => (value.is_string(), "text"),
            "bool" => (value.is_boolean(), "true or false"),
            "i32" => (is_small, "a whole number of 32 bits"),
            "i64" => (value.is_i64(), "a whole number"),
            "IntOrString" => (is_small || value.is_string(), "a whole number or text"),
            "Quantity" => (value.is_number() || value.is_string(), "a quantity"),
            name => return Type::find(name).into_iter().for_each(|known| self.object(known, value, path)),
        };
        if !fits {
            self.expected(path, expected, value);
        } else if let Some(expected) = rules::expected_value(parent.name, field, value) {
            self.add(path, "Kubernetes refuses this value", format!("write {expected}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn refused_fields_are_named_without_their_values() {
        let pod = json!({ "spec": { "containers": [{ "name": "a", "image": "b" }] } });
        for (version, kind, fields, expected) in [
            ("v1", "ConfigMap", json!({ "data": { "A": false, "b/c": "" } }), "data.A data.b/c"),
            ("v1", "Secret", json!({ "data": { "a": "hidden!", "b": "YQ==" } }), "data.a"),
            ("v1", "Secret", json!({ "metadata": { "name": "Bad_Name" } }), "metadata.name"),
            ("apps/v1", "Deployment", json!({ "spec": { "replica": 2, "template": pod } }), "spec.replica"),
            ("batch/v1", "Job", json!({ "spec": { "template": pod } }), "spec.template.spec"),
            ("batch/v1beta1", "CronJob", json!({}), "apiVersion"),
            ("serving.knative.dev/v1", "Service", json!({ "spec": { "template": pod } }), ""),
        ] {
            let mut object = json!({ "apiVersion": version, "kind": kind, "metadata": { "name": "a" } });
            object.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
            let found = check(kind, &object);
            assert_eq!(
                found.iter().map(|it| it.path[1..].replace('/', ".").replace("~1", "/")).collect::<Vec<_>>().join(" "),
                expected
            );
            assert!(!format!("{found:?}").contains("hidden"));
        }
    }

    #[test]
    fn the_table_has_the_version_that_the_checks_assume() {
        let KubeVersion { major, minor } = TABLE_VERSION;
        assert!(include_str!("objects/types.txt").contains(&format!("k8s-openapi's v{major}_{minor} ")));
    }

    /// The right results are those of Kubernetes 1.34.
    #[test]
    fn only_certain_refusals_are_errors() {
        let container =
            |field: &str, value: Value| json!({ "containers": [{ "name": "a", "image": "b", field: value }] });
        let (apply, newer) = (KubeVersion::DEFAULT, KubeVersion { major: 1, minor: TABLE_VERSION.minor + 1 });
        for (spec, expected) in [
            (container("env", json!([{ "name": "A" }, { "name": "A", "value": "b" }])), [true, true, false]),
            (container("env", json!([null])), [true, true, false]),
            (
                container("ports", json!([{ "containerPort": 53 }, { "containerPort": 53, "protocol": "TCP" }])),
                [true, true, false],
            ),
            (
                container("ports", json!([{ "containerPort": 53 }, { "containerPort": 53, "protocol": "UDP" }])),
                [false; 3],
            ),
            (json!({ "hostAliases": [{ "ip": "::1" }, { "ip": "::1" }] }), [true, true, false]),
            (json!({ "tolerations": [{ "key": "a" }, { "key": "a" }, null] }), [false; 3]),
            (json!({ "tolerations": {} }), [true; 3]),
            (container("args", json!([1])), [true; 3]),
            (container("arg", Value::Null), [true, false, false]),
            (json!({ "priority": 1_i64 << 40, "workloadRef": {}, "dnsPolicy": "Any" }), [false; 3]),
        ] {
            let pod = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "a" }, "spec": spec });
            let errors = [Request::Apply(apply), Request::Apply(newer), Request::Create]
                .map(|it| refused_fields("Pod", &pod, it));
            assert_eq!(errors.each_ref().map(|it| !it.is_empty()), expected, "{spec}");
            assert!(errors.iter().flatten().all(|error| error.is_error() && error.hint.is_some()), "{spec}");
        }
    }
}
