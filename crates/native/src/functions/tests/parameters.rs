use rqchart_core::internal::schema::Reference;
use serde_json::json;

use super::super::parameters::{Parameter, announce, from_environment, values};

/// Reads parameters as Argo CD writes them.
fn read(parameters: serde_json::Value) -> serde_json::Value {
    values(&serde_json::from_value::<Vec<Parameter>>(parameters).unwrap())
}

#[test]
fn text_gets_the_type_of_its_setting() {
    for (name, text, expected) in [
        ("replicas", "5", json!(5)),
        ("replicas", "five", json!("five")),
        ("replicas", "null", json!(null)),
        ("metrics.exporter.enabled", "true", json!(true)),
        ("image.tag", "10", json!("10")),
        ("image.tag", "true", json!("true")),
        ("storage.size", "20Gi", json!("20Gi")),
        ("formation", "parallel", json!("parallel")),
        ("storage.storageClassName", "", json!("")),
        ("tolerations", r#"[{"key":"db"}]"#, json!([{ "key": "db" }])),
        ("unknown", "5", json!("5")),
        ("labels.team", "5", json!("5")),
        ("labels.team", "a: [b], {{ c }} $(d)", json!("a: [b], {{ c }} $(d)")),
    ] {
        let values = read(json!([{ "name": name, "string": text }]));
        assert_eq!(values.pointer(&format!("/{}", name.replace('.', "/"))), Some(&expected), "{name}={text}");
    }
    assert_eq!(read(json!([{ "name": "replicas", "string": "" }])), json!({}));
}

#[test]
fn lists_and_mappings_are_read() {
    let parameters = json!([
        { "name": "labels", "map": { "example.com/team": "1" } },
        { "name": "resources", "map": { "limits.memory": "2Gi" } },
        { "name": "storage", "map": { "ephemeral": "true" } },
        { "name": "extraArgs", "array": ["-a=1", "-b"] },
        { "name": "replicas", "string": "3" },
        { "name": "replicas", "string": "5" },
    ]);
    let expected = json!({
        "labels": { "example.com/team": "1" },
        "resources": { "limits": { "memory": "2Gi" } },
        "storage": { "ephemeral": true },
        "extraArgs": ["-a=1", "-b"],
        "replicas": 5,
    });
    assert_eq!(read(parameters), expected);
}

#[test]
fn variables_name_settings_in_capitals() {
    let variables = [("STORAGE_SIZE", "20Gi"), ("MAXVOTERS", "3"), ("FOO", "x")];
    let (parameters, findings) = from_environment(variables.map(|(name, text)| (name.to_owned(), text.to_owned())));
    assert_eq!(values(&parameters), json!({ "storage": { "size": "20Gi" }, "maxVoters": 3 }));
    assert_eq!(findings.len(), 1);
}

#[test]
fn announced_defaults_change_nothing_and_are_no_secrets() {
    let own = json!({ "replicas": 5, "auth": { "probePassword": "hidden" }, "metrics": { "alerts": { "labels": { "a": "b" } } } });
    let announced = announce(&own);
    assert!(!announced.to_string().contains("hidden") && !announced.to_string().contains("Password"));
    let reference = Reference::built_in();
    let filled = reference.filled(&own);
    for parameter in announced.as_array().unwrap() {
        let name = parameter["name"].as_str().unwrap();
        let pointer = format!("/{}", name.replace('.', "/"));
        let default = filled.pointer(&pointer).cloned().unwrap_or_default();
        let read = read(json!([parameter])).pointer(&pointer).cloned().unwrap_or_default();
        // Argo CD has no null.
        assert!(read == default || default.is_null() && read == "" || default == json!({}), "{name}: {read} {default}");
    }
}
