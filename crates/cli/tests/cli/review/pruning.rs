//! A verdict counts what Argo CD, Flux and Helm delete.

use serde_json::{Value, json};

use super::{FILES, check, repository};
use crate::workdir::Workdir;

fn object(api: &str, kind: &str, annotations: &Value, spec: &Value) -> Value {
    json!({ "apiVersion": api, "kind": kind, "metadata": { "name": "web", "annotations": annotations }, "spec": spec })
}

fn claim(annotations: &Value) -> Value {
    let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } });
    object("v1", "PersistentVolumeClaim", annotations, &spec)
}

fn protection() -> Value {
    json!({
        "helm.sh/resource-policy": "keep",
        "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
        "kustomize.toolkit.fluxcd.io/prune": "disabled",
    })
}

fn workload(kind: &str, name: &str) -> Value {
    let pod = json!({ "metadata": { "labels": { "app": name } }, "spec": { "containers": [{ "name": "a", "image": "a:1" }] } });
    let spec = json!({ "selector": { "matchLabels": { "app": name } }, "template": pod });
    let mut workload = object("apps/v1", kind, &json!({}), &spec);
    workload["metadata"]["name"] = name.into();
    workload
}

/// Returns a repository whose change removes one object, and keeps others.
fn removing(removed: &Value, others: &[Value]) -> Workdir {
    let write = |objects: &[Value]| format!("echo '{}' > clusters/shop.yaml", json!({ "extraObjects": objects }));
    repository(&write(&[std::slice::from_ref(removed), others].concat()), &write(others))
}

#[test]
fn a_removed_volume_is_dangerous_unless_each_tool_keeps_it() {
    check(&removing(&claim(&protection()), &[]), FILES, 0, &["safe: clusters/shop.yaml"]);
    for (key, tool) in protection().as_object().unwrap().keys().map(|key| (key, &key[..4])) {
        let mut annotations = protection();
        annotations.as_object_mut().unwrap().remove(key);
        let review = check(&removing(&claim(&annotations), &[]), FILES, 4, &["dangerous: clusters/shop.yaml"]);
        let tool = [("helm", "Helm"), ("argo", "Argo CD"), ("kust", "Flux")].iter().find(|it| it.0 == tool).unwrap().1;
        assert!(review.contains(&format!("{tool} would delete it")) && review.contains(key.as_str()), "{review}");
    }
}

#[test]
fn adding_the_advised_annotations_is_safe() {
    let write =
        |annotations| format!("echo '{}' > clusters/shop.yaml", json!({ "extraObjects": [claim(&annotations)] }));
    check(&repository(&write(json!({})), &write(protection())), FILES, 0, &["safe: clusters/shop.yaml"]);
}

#[test]
fn a_removed_set_is_dangerous_if_it_deletes_its_claims() {
    for (policy, code, verdict) in [("Delete", 4, "dangerous"), ("Retain", 0, "safe")] {
        let mut set = workload("StatefulSet", "cache");
        set["spec"]["volumeClaimTemplates"] = json!([claim(&json!({}))]);
        set["spec"]["persistentVolumeClaimRetentionPolicy"] = json!({ "whenDeleted": policy });
        let workdir = removing(&set, &[workload("Deployment", "web")]);
        check(&workdir, FILES, code, &[&format!("{verdict}: clusters/shop.yaml")]);
    }
}

#[test]
fn the_last_workload_is_dangerous_and_an_unknown_resource_needs_steps() {
    let custom = |api, kind| object(api, kind, &json!({}), &json!({ "selector": {} }));
    for (removed, id) in [
        (custom("postgresql.cnpg.io/v1", "Cluster"), "resource-pruned"),
        (custom("monitoring.coreos.com/v1", "Prometheus"), "resource-pruned"),
    ] {
        let review = check(&removing(&removed, &[]), FILES, 3, &["needs steps: clusters/shop.yaml"]);
        assert!(review.contains(id), "{review}");
    }
    let review = check(&removing(&workload("Deployment", "web"), &[]), FILES, 4, &["dangerous: clusters/shop.yaml"]);
    assert!(review.contains("application-removed"), "{review}");
    let monitor = custom("monitoring.coreos.com/v1", "ServiceMonitor");
    check(&removing(&monitor, &[]), FILES, 0, &["safe: clusters/shop.yaml"]);
}

#[test]
fn a_lost_chart_is_dangerous_and_an_empty_key_gets_a_warning() {
    let setup = "rqchart create c --extend; echo 'chart: ../c' > clusters/shop.yaml";
    for (line, warns) in
        [("{}", false), ("chart:", true), ("chart: # ../c", true), ("chart: null", false), ("chart: ~", false)]
    {
        let workdir = repository(setup, &format!("echo '{line}' > clusters/shop.yaml"));
        assert!(check(&workdir, FILES, 4, &["dangerous: clusters/shop.yaml"]).contains("application-removed"));
        let run = workdir.run("rqchart lint clusters/shop.yaml");
        assert_eq!(run.to_string().contains("the key has no value"), warns, "{run}");
    }
    let review = check(&repository(setup, "true"), &format!("{FILES} --chart c"), 0, &[]);
    assert!(review.contains("`--chart` overrides the key"), "{review}");
}

#[test]
fn committed_output_shows_a_removed_or_replaced_application() {
    let manifest = |name| workload("Deployment", name).to_string();
    let render = |flags: &str| format!("rqchart template shop {flags} --output-dir deploy");
    let setup = format!(
        "echo '{}' >web.json; echo '{}' >blog.json; {}",
        manifest("web"),
        manifest("blog"),
        render("-f web.json")
    );
    for (flags, code, id) in [("", 4, "application-removed"), ("-f blog.json", 3, "application-replaced")] {
        let run = repository(&setup, &render(flags)).run("rqchart review HEAD deploy");
        assert!(run.code == code && run.stdout().contains(id), "{run}");
    }
}

#[test]
fn an_error_in_a_fleet_names_its_release() {
    let setup = r#"rqchart create c --extend; echo '{{ throw(message="no") }}' > c/templates/a.yaml.tera"#;
    let run = repository(setup, "echo 'chart: ../c' > clusters/shop.yaml").run("rqchart template --fleet clusters");
    assert!(run.code != 0 && run.to_string().contains("clusters/shop.yaml"), "{run}");
}

#[test]
fn lint_gives_the_annotations_as_a_note() {
    for (annotations, has_note) in [(json!({}), true), (protection(), false)] {
        let workdir = Workdir::new();
        workdir.write("db/shop.yaml", json!({ "extraObjects": [claim(&annotations)] }).to_string());
        for line in [
            "lint -f db/shop.yaml",
            "lint db/shop.yaml",
            "lint --fleet db",
            "template -f db/shop.yaml | rqchart lint -",
        ] {
            let run = workdir.run(&format!("rqchart {line} --strict"));
            assert_eq!((run.code, run.to_string().contains("prune: disabled")), (0, has_note), "{line}: {run}");
        }
    }
}
