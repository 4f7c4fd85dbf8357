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

/// Returns a document of Helm with a workload. `fields` are added to its container.
fn workload(kind: &str, metadata: &str, fields: &str) -> String {
    let (version, selector, policy) = match kind {
        "Job" => ("batch/v1", "", "Never"),
        _ => ("apps/v1", "selector: {matchLabels: {app: web}}, ", "Always"),
    };
    let pod = format!("{{restartPolicy: {policy}, containers: [{{name: web, image: 'web:1', {fields}}}]}}");
    format!(
        "---\n# Source: shop/templates/web.yaml\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: web, {metadata}}}\n\
         spec: {{{selector}template: {{metadata: {{labels: {{app: web}}}}, spec: {pod}}}}}\n"
    )
}

fn job(events: &str, fields: &str) -> String {
    workload("Job", &format!("annotations: {{helm.sh/hook: '{events}'}}"), fields)
}

#[test]
fn a_layout_that_only_yaml_1_1_allows_is_read() {
    let workdir = Workdir::new();
    workdir.write(
        "app.yaml",
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {\n  a: \"it\\'s\"\n}\nimmutable:\ttrue",
    );
    assert_eq!(objects(&workdir, "-f app.yaml")[0]["data"]["a"], "it's");
}

#[test]
fn an_object_without_a_namespace_is_in_that_of_the_release() {
    let workdir = Workdir::new();
    let write = |namespace: &str| {
        let other = workload("StatefulSet", &format!("namespace: {namespace}"), "");
        workdir.write("app.yaml", other + &workload("StatefulSet", "", ""));
    };
    write("staging");
    let namespaces: Vec<_> =
        objects(&workdir, "-f app.yaml").iter().map(|it| it["metadata"]["namespace"].clone()).collect();
    assert_eq!(namespaces, ["staging", "prod"]);
    assert_eq!(workdir.run("rqchart lint app.yaml").code, 0);
    write("prod");
    assert!(
        workdir.run("rqchart template rqdb -n prod -f app.yaml").failure(1).contains("StatefulSet/web is in app.yaml")
    );
}

#[test]
fn hooks_of_different_events_may_share_a_name() {
    let workdir = Workdir::new();
    let install = job("pre-install", "workingDir: /seed");
    for other in [job("pre-upgrade,pre-install", ""), workload("Job", "", "")] {
        workdir.write("app.yaml", format!("{install}{other}"));
        assert!(workdir.run("rqchart template rqdb -f app.yaml").failure(1).contains("hooks of different events"));
    }
    workdir.write("app.yaml", install.clone() + &job("pre-upgrade", "workingDir: /one"));
    let run = workdir.run("rqchart template rqdb -f app.yaml");
    assert_eq!(run.stdout().matches("kind: Job").count(), 2, "{run}");
    assert!(run.to_string().contains("at once: Job/web. "), "{run}");
    assert_eq!(workdir.run("rqchart template rqdb -f app.yaml --output-dir out").code, 0);
    assert_eq!(workdir.read("out/rqlite/application/shop/templates/web.yaml").matches("kind: Job").count(), 2);

    workdir.write("swapped.yaml", job("pre-upgrade", "workingDir: /one") + &install);
    workdir.write("next.yaml", job("pre-upgrade", "workingDir: /two") + &install);
    let plan = |new: &str| {
        let render = format!("rqchart template rqdb -f app.yaml > old && rqchart template rqdb -f {new} > new");
        workdir.run(&format!("{render} && rqchart plan old new")).stdout().to_owned()
    };
    assert!(!plan("swapped.yaml").contains("Job/web"));
    let next = plan("next.yaml");
    assert!(next.contains("/two") && next.contains("[hook-runs]") && !next.contains("seed"), "{next}");
}

#[test]
fn what_server_side_apply_refuses_is_an_error_with_its_template() {
    let workdir = Workdir::new();
    let twice = "env: [{name: MODE, value: a}, {name: MODE, value: b}]";
    for (fields, message) in [
        (twice, r#"env[1]: env[0] has the name "MODE" too"#),
        ("arg: []", r#"has no field "arg""#),
        ("env: [{name: PORT, value: 80}]", "expected text, got a number"),
    ] {
        workdir.write("app.yaml", workload("Deployment", "", fields));
        for command in ["lint", "template"] {
            let run = workdir.run(&format!("rqchart {command} rqdb -f app.yaml"));
            let parts = ["error[invalid-manifest]", message, "(shop/templates/web.yaml)", "hint: "];
            assert!(parts.iter().all(|part| run.failure(1).contains(part)), "{run}");
            assert!(!run.failure(1).contains("kubernetes-field"), "{run}");
        }
    }
    // A Job that is a hook is created and not applied, and a test never reaches the cluster.
    for hook in [job("pre-install", twice), job("test", "args: [1]")] {
        workdir.write("app.yaml", hook);
        assert_eq!(workdir.run("rqchart template rqdb -f app.yaml").code, 0);
    }
}

#[test]
fn fields_that_a_controller_fills_are_no_difference() {
    let workdir = Workdir::new();
    let role = |rules: Value| json!({ "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "aggregationRule": {}, "rules": rules });
    let webhook = |bundle: &str| {
        let webhooks = json!([{ "name": "a", "clientConfig": { "caBundle": bundle } }]);
        json!({ "apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration", "webhooks": webhooks })
    };
    let service = |address: &str, port: Value| json!({ "apiVersion": "v1", "kind": "Service", "spec": { "clusterIP": address, "ports": [{ "port": 1, "nodePort": port }] } });
    for (mut live, mut applied, mut new, is_changed) in [
        (role(json!([{ "verbs": ["get"] }])), role(json!([])), role(json!([])), false),
        (webhook("Y2E="), webhook(""), webhook(""), false),
        (webhook("Y2E="), webhook("Cg=="), webhook("Cg=="), false),
        (webhook("Y2E="), webhook("Y2E="), webhook("bmV3"), true),
        (service("10.0.0.9", json!(30001)), service("", Value::Null), service("", Value::Null), false),
    ] {
        for object in [&mut applied, &mut new] {
            object["metadata"] = json!({ "name": "filled" });
        }
        let annotations = json!({ "kubectl.kubernetes.io/last-applied-configuration": applied.to_string() });
        live["metadata"] = json!({ "name": "filled", "uid": "1", "resourceVersion": "1", "annotations": annotations });
        workdir.write("live.json", live.to_string());
        workdir.write("new.json", new.to_string());
        let run = workdir.run("rqchart plan live.json new.json");
        assert!(run.stdout().contains("Verdict: "), "{run}");
        assert_eq!(run.stdout().contains("/filled"), is_changed, "{run}");
    }
}

#[test]
fn a_removed_claim_is_safe_only_if_each_tool_keeps_it() {
    const KEEP: &str = "helm.sh/resource-policy: keep";
    const ARGO: &str = "argocd.argoproj.io/sync-options: Prune=false";
    const FLUX: &str = "kustomize.toolkit.fluxcd.io";
    let workdir = Workdir::new();
    let database = workdir.run("rqchart template rqdb | tee new.yaml").success().to_owned();
    for (annotations, tools) in [
        ("helm.sh/hook: post-install".to_owned(), Some("Argo CD or Flux")),
        (format!("helm.sh/hook: post-install, {KEEP}"), Some("Flux")),
        (format!("helm.sh/hook: post-install, {KEEP}, {FLUX}/prune: Disabled"), None),
        (format!("helm.sh/resource-policy: 'keep ', {ARGO}, {FLUX}/prune: disabled"), Some("Helm")),
        (format!("{KEEP}, {FLUX}/reconcile: disabled"), Some("Argo CD")),
        (format!("{KEEP}, {ARGO}, {FLUX}/ssa: Ignore"), None),
    ] {
        let metadata = format!("{{name: media, namespace: default, annotations: {{{annotations}}}}}");
        workdir.write(
            "old.yaml",
            format!("{database}---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {metadata}\n"),
        );
        let run = workdir.run("rqchart plan old.yaml new.yaml");
        assert_eq!(run.stdout().contains("[volume-pruned]"), tools.is_some(), "{annotations}: {run}");
        assert!(tools.is_none_or(|tools| run.stdout().contains(&format!("sure that {tools} doesn't"))), "{run}");
    }
}
