//! Tests of both imports, and their way to change each field of an input.

use serde_json::{Value, json};

use super::{Shape, helm, manifests};
use crate::{objects, values};

/// Returns a copy of a value for each field in it, with that field changed, and the keys that lead there. With `adds`, there is also
/// a copy for each mapping, with a new field. The key of a list's entry is its name or its text.
pub(super) fn changes(value: &Value, adds: bool) -> Vec<(Vec<String>, Value)> {
    let mut all = Vec::new();
    let mut add = |key: &str, part: &Value, replace: &dyn Fn(&mut Value, Value)| {
        for (keys, part) in changes(part, adds) {
            let mut changed = value.clone();
            replace(&mut changed, part);
            all.push(([vec![key.to_owned()], keys].concat(), changed));
        }
    };
    match value {
        Value::Object(map) => {
            map.iter().for_each(|(key, part)| add(key, part, &|whole, part| whole[key] = part));
            let mut larger = value.clone();
            larger["added"] = json!("a");
            all.extend(adds.then(|| (vec!["added".to_owned()], larger)));
        }
        Value::Array(list) => {
            for (index, entry) in list.iter().enumerate() {
                let name = [entry, &entry["name"], &entry["metadata"]["name"]].into_iter().find_map(Value::as_str);
                add(name.unwrap_or("-"), entry, &|whole, entry| whole[index] = entry);
            }
        }
        Value::Bool(is_on) => all.push((Vec::new(), json!(!is_on))),
        Value::Number(number) => all.push((Vec::new(), json!(number.as_u64().unwrap() + 2))),
        // A quantity or a duration stays valid.
        Value::String(text) => match text.find(|c: char| c.is_ascii_digit()) {
            Some(at) => all.push((Vec::new(), json!(format!("{}1{}", &text[..at], &text[at..])))),
            None => all.push((Vec::new(), json!(format!("{text}x")))),
        },
        Value::Null => {}
    }
    all
}

#[test]
fn both_imports_convert_flags_alike() {
    let flags = "[-fk, -raft-snap, '99', -raft-reap-node-timeout=72h, -auth=/a.json, -raft-log-level=info, -on-disk, -cdc-config=/b]";
    let values = format!("extraArgs: {flags}");
    let merged = values::file("values.yaml", values.as_bytes());
    let from_values = helm::convert(&merged, Some("rqdb")).unwrap();
    let set = format!(
        "{{apiVersion: apps/v1, kind: StatefulSet, metadata: {{name: a}}, spec: {{template: {{spec: {{containers: [{{image: rqlite/rqlite, args: {flags}}}]}}}}}}}}"
    );
    let from_set = manifests::convert(&objects::parse_text("old.yaml", &set).unwrap(), None).unwrap();
    let values = values::file("new.yaml", from_values.values("").as_bytes()).into_values();
    for setting in ["rqlite", "membership", "auth", "extraArgs"] {
        assert_eq!(values[setting], from_set.values[setting], "{setting}");
    }
    assert_eq!(values["rqlite"]["raft"]["snapshotThreshold"], 99);
    let about_flags = |lines: Vec<String>| lines.into_iter().filter(|line| line.starts_with('-')).collect::<Vec<_>>();
    assert_eq!(about_flags(from_values.differences()), about_flags(from_set.differences));
}

#[test]
fn other_kinds_of_files_are_named() {
    for (text, name, hint) in [
        ("releases:\n  - name: {{ .Name }}\n", "a helmfile", "helm get values"),
        ("resource \"helm_release\" \"a\" {\n  chart = \"rqlite\"\n}\n", "a Terraform file", "helm get values"),
        ("services:\n  db:\n    image: rqlite/rqlite\n", "a Compose file", "rqchart restore"),
        ("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n", "a kustomization", "kustomize build"),
        ("apiVersion: v2\nname: shop\nversion: 1.0.0\n", "the Chart.yaml", "helm template"),
        ("apiVersion: apps/v1\nkind: StatefulSet\n", "a StatefulSet", "import manifests"),
    ] {
        let findings = helm::convert(&values::file("old", text.as_bytes()), None).unwrap_err();
        assert!(
            matches!(&findings[..], [it] if it.message.contains(name) && it.hint.as_ref().unwrap().contains(hint)),
            "{findings:?}"
        );
    }
    assert!(Shape::from_text("replicaCount: many").is_some_and(Shape::is_for_helm));
    let error =
        |text: &str| manifests::convert(&objects::parse_text("old", text).unwrap(), None).unwrap_err().to_string();
    assert!(error("{apiVersion: a/v1, kind: HelmChart, metadata: {name: a}}").contains("use rqchart import helm"));
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{image: rqlite/rqlite}]}}";
    assert!(error(pod).contains("Pod/a has rqlite's image"));
}
