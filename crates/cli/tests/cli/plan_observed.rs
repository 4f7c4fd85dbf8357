//! `rqchart plan --from-cluster` with pods, claims and storage classes.

use serde_json::{Value, json};

use crate::plan::with_kubectl;
use crate::workdir::Workdir;

const PLAN: &str = "rqchart plan --from-cluster values.yaml -r rqdb -n db -o json";

fn write_list(workdir: &Workdir, file: &str, items: &[Value]) {
    workdir.write(file, json!({ "apiVersion": "v1", "kind": "List", "items": items }).to_string());
}

fn object(kind: &str, name: &str, mut rest: Value) -> Value {
    rest["apiVersion"] = "v1".into();
    rest["kind"] = kind.into();
    rest["metadata"] = json!({ "name": name, "uid": "1" });
    rest
}

/// Writes a stand-in for a cluster with a release of which so many pods are Ready. `first` comes before its answers.
fn with_release(workdir: &Workdir, ready: usize, first: &str) -> String {
    let mut list: Value =
        workdir.run("rqchart template rqdb -n db -o json").success().parse().expect("the program prints a list");
    for object in list["items"].as_array_mut().expect("the program prints a list") {
        object["metadata"]["uid"] = "1".into();
        object["status"] = json!({ "replicas": 3, "readyReplicas": ready });
    }
    workdir.write("list.json", list.to_string());
    let pod = |ordinal| {
        let conditions = json!([{ "type": "Ready", "status": if ordinal < ready { "True" } else { "False" } }]);
        object("Pod", &format!("rqdb-{ordinal}"), json!({ "status": { "phase": "Pending", "conditions": conditions } }))
    };
    write_list(workdir, "pods.json", &[0, 1, 2].map(pod));
    write_list(workdir, "classes.json", &[object("StorageClass", "slow", json!({}))]);
    let answers =
        "case $2 in *statefulsets*) cat list.json ;; pods) cat pods.json ;; storageclasses) cat classes.json ;; esac";
    with_kubectl(workdir, &format!("{first}\n{answers}"))
}

/// Checks the exit code of a plan, and that its output has all of these texts.
fn assert_plan(workdir: &Workdir, command: &str, code: u8, texts: &[&str]) {
    let run = workdir.run(&format!("{command}; echo code $?")).to_string();
    assert!(run.contains(&format!("code {code}\n")) && texts.iter().all(|text| run.contains(text)), "{run}");
}

#[test]
fn pods_count_although_no_object_differs() {
    let workdir = Workdir::with_values("{}\n");
    for (ready, code, text) in [(3, 0, r#""consequences": []"#), (2, 3, "rqdb-2 (Pending)"), (1, 4, "no-quorum")] {
        let path = with_release(&workdir, ready, "");
        assert_plan(&workdir, &format!("{path}{PLAN}"), code, &[text, r#""objects": []"#]);
    }
    let asked = workdir.read("asked");
    assert!(
        asked.lines().filter(|line| line.contains("statefulsets")).all(|line| line.contains("--show-managed-fields"))
    );
}

#[test]
fn pods_and_classes_that_may_not_be_read_are_warnings_also_with_strict() {
    let workdir = Workdir::with_values("{}\n");
    let refusal = r#"case $2 in pods | storageclasses) echo "Error from server (Forbidden): $2 is forbidden" >&2; exit 1 ;; esac"#;
    let warnings =
        ["can't say which pods aren't Ready: pods is forbidden", "StorageClasses: storageclasses is forbidden"];
    let path = with_release(&workdir, 3, refusal);
    assert_plan(&workdir, &format!("{path}{PLAN} --strict"), 0, &warnings);
    assert_plan(&workdir, &format!("{path}{PLAN} --set storage.storageClassName=fast"), 3, &warnings);
    let path = with_release(&workdir, 2, refusal);
    assert_plan(&workdir, &format!("{path}{PLAN}"), 3, &["only 2 of 3 pods are Ready"]);
}

#[test]
fn claims_without_the_label_are_read_by_name() {
    let workdir = Workdir::with_values("{}\n");
    let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } });
    let claim = object("PersistentVolumeClaim", "data-rqdb-2", json!({ "spec": spec, "status": {} }));
    write_list(&workdir, "claims.json", &[claim]);
    let path = with_release(&workdir, 3, r#"case "$*" in *claims/data-rqdb-2*) cat claims.json ;; esac"#);
    assert_plan(&workdir, &format!("{path}{PLAN}"), 4, &["data-rqdb-2 (1Gi)", "claims must grow", r#""objects": []"#]);
}

#[test]
fn a_cluster_without_classes_needs_volumes() {
    let workdir = Workdir::with_values("{}\n");
    write_list(&workdir, "classes.json", &[]);
    write_list(
        &workdir,
        "volumes.json",
        &[object("PersistentVolume", "a", json!({ "spec": { "storageClassName": "local" } }))],
    );
    let path = with_kubectl(
        &workdir,
        "case $2 in storageclasses) cat classes.json ;; persistentvolumes) cat volumes.json ;; esac",
    );
    assert_plan(&workdir, &format!("{path}{PLAN}"), 4, &["the cluster has no default", "in the cluster: none"]);
    assert_plan(&workdir, &format!("{path}{PLAN} --set storage.storageClassName=local"), 0, &["first-install"]);
}

#[test]
fn saved_objects_without_managed_fields_get_a_warning() {
    let workdir = Workdir::with_values("{}\n");
    with_release(&workdir, 3, "");
    assert_plan(
        &workdir,
        "rqchart plan list.json values.yaml",
        0,
        &["StatefulSet/rqdb in list.json has no managedFields"],
    );
}
