//! Manifests as `-f`: an application that another tool has rendered.

use serde_json::{Value, json};

use crate::workdir::Workdir;

const HELM: &str = "Pulled: registry.example.com/shop:1.0.0\nDigest: sha256:abc\n---
# Source: shop/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  labels:
data:
  mode: '0644'
---
# Source: shop/charts/cache/templates/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: web, labels: {app: web}}
---
# Source: shop/templates/empty.yaml
";

fn objects(workdir: &Workdir, flags: &str) -> Vec<Value> {
    let run = workdir.run(&format!("rqchart template rqdb -n prod -o json {flags}"));
    let list: Value = serde_json::from_str(run.success()).expect("JSON");
    let mut items = list["items"].as_array().expect("a list").clone();
    items.retain(|item| item["metadata"]["labels"]["rqchart/application-of"] == "rqdb");
    items
}

fn secret(value: &str, annotations: &Value) -> Value {
    let metadata = json!({ "name": "key", "annotations": annotations });
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": { "KEY": value } })
}

#[test]
fn objects_get_only_a_label_and_a_missing_namespace() {
    let workdir = Workdir::with_values("replicas: 5\n");
    for text in [HELM.to_owned(), format!("\u{feff}{}", HELM.replace('\n', "\r\n"))] {
        workdir.write("app.yaml", text);
        let found = objects(&workdir, "-f values.yaml -f - < app.yaml");
        let label = json!({ "rqchart/application-of": "rqdb" });
        assert_eq!(found[0]["metadata"], json!({ "name": "web", "labels": label, "namespace": "prod" }));
        assert_eq!((&found[0]["data"]["mode"], &found[1]["metadata"]["namespace"]), (&json!("0644"), &Value::Null));
        assert_eq!(found.len(), 2);
    }
}

#[test]
fn the_streams_and_lists_of_other_renderers_are_read() {
    let (workdir, object) = (Workdir::new(), secret("a", &Value::Null));
    let list = json!({ "apiVersion": "v1", "kind": "List", "items": [object] });
    for text in [format!("---\n{object:#}\n...\n"), object.to_string(), format!("{list:#}")] {
        workdir.write("app.json", &text);
        assert_eq!(objects(&workdir, "-f app.json").len(), 1, "{text}");
    }
}

#[test]
fn values_that_contain_objects_stay_values() {
    let workdir = Workdir::with_values(format!("replicas: 5\n---\nextraObjects: [{}]\n", secret("a", &json!({}))));
    assert_eq!(objects(&workdir, "-f values.yaml"), [Value::Null; 0]);
}

#[test]
fn mistakes_in_values_and_in_manifests_are_reported_together() {
    let workdir = Workdir::with_values("replica: 5\n");
    workdir.write("app.yaml", HELM.replace("kind: ClusterRole\n", ""));
    let run = workdir.run("rqchart template rqdb -f values.yaml -f app.yaml");
    let report = run.failure(1);
    assert!(report.contains("values.yaml:1:1: error[unknown-key]"), "{report}");
    assert!(report.contains("app.yaml:14:1"), "{report}");
    assert!(report.contains("kind is missing (shop/charts/cache/templates/role.yaml)"), "{report}");
}

#[test]
fn objects_that_cannot_be_a_part_of_the_release_get_their_way_out() {
    let workdir = Workdir::new();
    let service = "{apiVersion: v1, kind: Service, metadata: {name: rqdb-client}}";
    for (renderer, expected) in [
        ("echo '{apiVersion: rqchart.github.io/v1, kind: RqliteCluster, metadata: {name: a}}'", "move its spec"),
        ("rqchart template other", "turn rqlite off"),
        (&format!("echo '{service}'"), "fullnameOverride"),
    ] {
        let run = workdir.run(&format!("{renderer} | rqchart template rqdb -f -"));
        assert!(run.failure(1).contains(expected), "{run}");
    }
}

#[test]
fn a_renderer_without_the_namespace_gets_a_warning() {
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {containers: [{name: a, image: a}]}}";
    for (namespace, code) in [("prod", 1), ("default", 0)] {
        let run = Workdir::new().run(&format!("echo '{pod}' | rqchart template rqdb --strict -n {namespace} -f -"));
        assert_eq!((run.code, run.to_string().contains("helm template -n prod")), (code, code == 1), "{run}");
    }
}

#[test]
fn an_output_folder_loses_the_files_of_removed_templates() {
    let workdir = Workdir::new();
    let has_role = |text: &str| {
        workdir.write("app.yaml", text);
        workdir.run("rqchart template rqdb -f app.yaml --output-dir out").success();
        workdir.listing("out").contains("application/shop/charts/cache/templates/role.yaml")
    };
    assert!(has_role(HELM));
    assert!(!has_role(HELM.split("---\n# Source: shop/charts").next().unwrap()));
}

#[test]
fn a_plan_names_a_generated_value_that_is_replaced() {
    let workdir = Workdir::with_values("{}");
    let hook = |events| json!({ "helm.sh/hook": events });
    let generated = ["q7RkP2mXv9LbT4nWc8Zd", "Hs3VfY6jKe1NuA5gBt0x"];
    for (values, annotations, is_extra, expected) in [
        (generated, json!({}), false, Some("dangerous [generated-secret]")),
        (generated, hook("pre-install,pre-upgrade"), false, Some("dangerous [generated-secret]")),
        (generated, json!({}), true, Some("safe [secret-looks-generated]")),
        (generated, hook("pre-install"), false, None),
        (["level: info\nport: 80", "level: warn\nport: 80"], json!({}), false, None),
    ] {
        for (file, value) in ["old.yaml", "new.yaml"].into_iter().zip(values) {
            let object = secret(value, &annotations);
            workdir.write(file, if is_extra { json!({ "extraObjects": [object] }) } else { object }.to_string());
        }
        let run = workdir.run("rqchart plan values.yaml,old.yaml values.yaml,new.yaml");
        let plan = run.stdout();
        assert!(expected.map_or(!plan.contains("generated"), |line| plan.contains(line)), "{run}");
        assert!(plan.starts_with("Verdict") && !values.iter().any(|value| plan.contains(value)), "{run}");
    }
}
