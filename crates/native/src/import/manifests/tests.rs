use serde_json::json;

use super::*;
use crate::plan::LAST_APPLIED;
use crate::{objects, render, values};

fn rendered(values: &str) -> Vec<Manifest> {
    render(values, &Target::new("rqdb", "db")).unwrap().objects()
}

fn imported(text: &str) -> Imported {
    convert(&objects::parse_text("old", text).unwrap(), None).unwrap()
}

#[test]
fn values_come_back_as_they_were_written() {
    for text in [
        "{}",
        "{replicas: 5, resources: {limits: {memory: null}}, antiAffinity: {host: hard}, livenessProbe: null}",
        "{rqlite: {foreignKeys: true, database: {allowAutoVacuum: true}, raft: {snapshotWalSize: 8Mi}}, extraArgs: [-auto-vacuum-int=1h]}",
        "{extraEnv: [{name: RQCHART_THREAD_STACKS, value: small}]}",
        "{extraEnv: [{name: MINE, value: a}, {name: RQCHART_THREAD_STACKS, value: large}]}",
        "{readers: {replicas: 2, storage: {size: 1Gi}}, tls: {node: {issuer: {name: ca, extraDnsNames: [a.example]}}}}",
        "{backup: {automatic: {s3: {bucket: shop, path: a.gz, region: eu, credentialsSecret: {name: keys}}}}}",
    ] {
        let imported = convert(&rendered(text), None).unwrap();
        assert_eq!(&imported.values, values::file("f", text.as_bytes()).values());
        assert_eq!(imported.differences, [""; 0]);
    }
}

#[test]
fn passwords_stay_in_their_secret_and_no_pod_restarts() {
    let old = rendered(
        "auth: {users: [{username: a, password: hunter2, permissions: [all]}], probePassword: hunter3, memberPassword: hunter4}",
    );
    let imported = convert(&old, None).unwrap();
    assert!(!imported.text().contains("hunter") && imported.text().contains("Secret/rqdb-auth"), "{}", imported.text());
    let new = rendered(&imported.text());
    assert_eq!(new, old.into_iter().filter(|object| object.kind != "Secret").collect::<Vec<_>>());
}

#[test]
fn settings_that_a_pause_hides_are_noted() {
    let values = "backup: {scheduled: {schedule: '0 2 * * *', suspend: true}}\n\
        metrics: {exporter: {enabled: true}, alerts: {enabled: true, thresholds: {restarts: 9}}}";
    let running = convert(&rendered(values), None).unwrap();
    assert!(running.notes.is_empty() && running.values["backup"]["scheduled"]["suspend"] == true, "{running:?}");
    let notes = convert(&rendered(&format!("{values}\npaused: true")), None).unwrap().notes;
    assert!(notes[0].contains("backup.scheduled.suspend") && notes[1].contains("metrics.alerts"), "{notes:?}");
}

#[test]
fn a_server_adds_nothing_to_the_values() {
    let mut objects = rendered("{replicas: 5, readinessProbe: {periodSeconds: 10}}");
    for Manifest { kind, object, .. } in &mut objects {
        object["metadata"]["annotations"][LAST_APPLIED] = object.to_string().into();
        object["metadata"]["uid"] = "1".into();
        if kind == "Service" && object["spec"]["clusterIP"].is_null() {
            (object["spec"]["clusterIP"], object["spec"]["ipFamilies"]) = (json!("10.0.0.1"), json!(["IPv4"]));
        } else if kind == "StatefulSet" {
            object["spec"]["revisionHistoryLimit"] = 10.into();
            object["spec"]["template"]["spec"]["schedulerName"] = "default-scheduler".into();
        }
    }
    let application = "{apiVersion: v1, kind: ConfigMap, metadata: {name: app, namespace: db, uid: a, labels: {app.kubernetes.io/instance: rqdb}}}";
    objects.extend(objects::parse_text("app", application).unwrap());
    let imported = convert(&objects, None).unwrap();
    assert_eq!(imported.values, json!({ "replicas": 5, "readinessProbe": { "periodSeconds": 10 } }));
    assert_eq!(imported.differences, ["ConfigMap/app isn't rendered"]);
}

#[test]
fn edits_become_patches_or_are_listed() {
    let text = render("", &Target::new("rqdb", "db")).unwrap().to_string();
    let edited = imported(&text.replace("enableServiceLinks: false", "enableServiceLinks: true"));
    assert_eq!((&edited.values["patches"][0]["json"][0]["value"], edited.differences.len()), (&json!(true), 0));
    let edited = imported(&text.replace("set -eu", "set -u"));
    assert!(
        edited.differences.iter().any(|line| line.contains("start.sh")) && edited.values["patches"].is_null(),
        "{edited:?}"
    );
}

#[test]
fn an_annotation_of_the_stateful_set_needs_no_patch_for_other_objects() {
    let mut objects = rendered("annotations: { all: a }");
    objects
        .iter_mut()
        .filter(|it| it.kind == "StatefulSet")
        .for_each(|it| it.object["metadata"]["annotations"]["one"] = "b".into());
    let mut values = convert(&objects, None).unwrap().values;
    assert_eq!((&values["annotations"], values["patches"].as_array().unwrap().len()), (&json!({ "all": "a" }), 1));
    values["replicas"] = 1.into();
    render(&values.to_string(), &Target::new("rqdb", "db")).unwrap();
}

#[test]
fn one_of_several_releases_must_be_named() {
    let both = [rendered(""), render("replicas: 5", &Target::new("other", "db")).unwrap().objects()].concat();
    assert!(convert(&both, None).unwrap_err().to_string().contains("rqdb, other"));
    assert_eq!(convert(&both, Some("other")).unwrap().values, json!({ "replicas": 5 }));
    assert!(convert(&[], None).unwrap_err().to_string().contains("no StatefulSet or Deployment"));
}
