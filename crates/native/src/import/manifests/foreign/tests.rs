use rqchart_core::internal::topology::flag_name;
use serde_json::{Value, json};

use crate::import::manifests::{Imported, convert, select};
use crate::import::{irrelevant, tests as fields};
use crate::objects::{self, Manifest};
use crate::sample::{sample, sample_size};
use crate::values;

const HAND_WRITTEN: &str = include_str!("hand-written.yaml");
const SET: &str = "/spec";
const POD: &str = "/spec/template/spec";
const CONTAINER: &str = "/spec/template/spec/containers/0";

fn yaml(text: &str) -> Value {
    values::file("text", text.as_bytes()).into_values()
}

fn parsed(text: &str) -> Vec<Manifest> {
    objects::parse_text("old.yaml", text).unwrap()
}

fn default_version() -> String {
    crate::Chart::embedded().info().app_version.clone()
}

/// Imports a small cluster. `fields` replace those at a JSON pointer of its StatefulSet, and `others` are more objects.
fn import(pointer: &str, fields: &str, others: &str) -> Imported {
    let version = default_version();
    let mut objects = parsed(&format!(
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: store, namespace: shop}}\nspec:\n  selector: {{matchLabels: {{app: a}}}}\n  \
         template: {{metadata: {{labels: {{app: a}}}}, spec: {{containers: [{{name: db, image: 'rqlite/rqlite:{version}', \
         volumeMounts: [{{name: logs, mountPath: /rqlite}}, {{name: rows, mountPath: /rqlite/file/}}]}}]}}}}\n  volumeClaimTemplates:\n  \
         - {{metadata: {{name: logs}}, spec: {{resources: {{requests: {{storage: 1Gi}}}}}}}}\n  \
         - {{metadata: {{name: rows}}, spec: {{resources: {{requests: {{storage: 8Gi}}}}}}}}\n---\n{others}"
    ));
    let Value::Object(fields) = yaml(fields) else { panic!("{fields}") };
    objects[0].object.pointer_mut(pointer).unwrap().as_object_mut().unwrap().extend(fields);
    convert(&objects, None).unwrap()
}

#[test]
fn settings_are_carried_over() {
    let autoscaler = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a}, \
                      spec: {scaleTargetRef: {kind: StatefulSet, name: store}, minReplicas: 5, maxReplicas: 7}}";
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: rows-store-0, namespace: shop, uid: a, \
                 labels: {app: a, recurring-job.longhorn.io/source: enabled}}, spec: {resources: {requests: {storage: 30Gi}}}}";
    let labels = "{labels: {app: a, tier: b, backup.example/daily: c, backup.example/service: d}}";
    let service = "{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {backup.example/service: d}}}";
    let velero = "{annotations: {backup.velero.io/backup-volumes: rows, pre.hook.backup.velero.io/container: db}}";
    let renamed = json!({ "backup.velero.io/backup-volumes": "data", "pre.hook.backup.velero.io/container": "rqlite" });
    for (pointer, fields, others, setting, expected) in [
        (SET, "{}", "", "/storage", json!({ "size": "8Gi" })),
        (CONTAINER, "{env: [{name: DATA_DIR, value: /rqlite/files}]}", "", "/storage/size", json!("1Gi")),
        (
            SET,
            "{}",
            claim,
            "/storage",
            json!({ "size": "30Gi", "labels": { "recurring-job.longhorn.io/source": "enabled" } }),
        ),
        (SET, "{}", autoscaler, "/replicas", json!(5)),
        (SET, "{updateStrategy: {type: OnDelete}}", "", "/updateStrategy/type", json!("OnDelete")),
        (SET, "{podManagementPolicy: Parallel}", "", "/formation", json!("parallel")),
        (CONTAINER, "{args: [-raft-reap-node-timeout=72h]}", "", "/membership/grace", json!("72h")),
        (CONTAINER, "{args: [-raft-timeout, 900ms]}", "", "/rqlite/raft/heartbeatTimeout", json!("900ms")),
        (CONTAINER, "{args: [-fk, -auth, /a.json]}", "", "/auth/existingSecret", json!("rqdb-users")),
        (CONTAINER, "{}", "", "/resources/limits", json!({ "memory": null, "ephemeral-storage": null })),
        ("/spec/template/metadata", labels, service, "/podLabels", json!({ "backup.example/daily": "c" })),
        ("/spec/template/metadata", velero, "", "/podAnnotations", renamed),
    ] {
        let text = import(pointer, fields, others).text();
        assert_eq!(yaml(&text).pointer(setting), Some(&expected), "{fields} {others}\n{text}");
    }
}

#[test]
fn losses_have_their_value_and_meaning_and_no_secret() {
    let sidecar =
        "{initContainers: [{name: a, env: [{name: API_TOKEN, value: hunter2}], args: [\"a\\nhunter2\\nb\"]}]}";
    for (pointer, fields, expected) in [
        (SET, "{}", "The old cluster is StatefulSet/store in the namespace shop"),
        (POD, "{hostNetwork: true}", "pod.spec.hostNetwork = true: clients can't reach"),
        (POD, "{futureField: {a: 1}}", r#"pod.spec.futureField = {"a":1}"#),
        (POD, sidecar, r#"initContainers[] = {"name":"a","env":[{"name":"API_TOKEN"}],"args":["(3 lines)"]}"#),
        (
            CONTAINER,
            "{image: 'rqlite/rqlite:7.21.4'}",
            "7.21.4: the new release runs rqlite @VERSION@, a jump from major version 7 to 10",
        ),
        (CONTAINER, "{args: [-on-disk, -raft-snap=many]}", "-on-disk: rqlite @VERSION@ has no such flag"),
        (CONTAINER, "{args: [-on-disk, -raft-snap=many]}", "-raft-snap=many: the new pods can't take it"),
        (
            CONTAINER,
            "{args: [-raft-leader-lease-timeout=1h]}",
            "rqlite.raft.leaderLeaseTimeout = 1h: the chart refuses it",
        ),
        (
            CONTAINER,
            "{args: [-token=hunter2, \"-auto-backup=/a\\u0007\\nreplicas: 9\"]}",
            "the new release has no backups",
        ),
        (
            CONTAINER,
            "{command: [sh, -c, 'rqlited $MORE /rqlite/file']}",
            "isn't read completely: $MORE can have more flags",
        ),
        (CONTAINER, "{command: [rqlited, /elsewhere]}", "no volume is mounted at the data folder /elsewhere"),
    ] {
        let text = import(pointer, fields, "").text();
        let words = text.split_whitespace().filter(|word| *word != "#").collect::<Vec<_>>().join(" ");
        let expected = expected.replace("@VERSION@", &default_version());
        assert!(words.contains(&expected) && !text.contains("hunter2"), "{fields}\n{text}");
        assert_eq!(yaml(&text)["replicas"], 1, "{text}");
    }
}

#[test]
fn losses_that_can_hurt_the_data_come_first() {
    let imported =
        import(CONTAINER, "{readinessProbe: {periodSeconds: 7}, stdin: true, args: [-auto-backup=/a.json]}", "");
    let place = |part: &str| imported.differences.iter().position(|line| line.contains(part)).unwrap();
    assert!(place("-auto-backup") < place("stdin") && place("stdin") < place("readinessProbe"), "{imported:?}");
}

#[test]
fn a_deployment_is_imported_with_its_claim() {
    let deployment = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: store}, spec: {template: {spec: {
        containers: [{name: db, image: rqlite/rqlite, volumeMounts: [{name: a, mountPath: /rqlite/file}]}],
        volumes: [{name: a, persistentVolumeClaim: {claimName: rows}}]}}}}";
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: rows}, spec: {resources: {requests: {storage: 3Gi}}}}";
    let client = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: client}, spec: {template: {spec: {
        containers: [{name: a, image: rqlite/rqlite, command: [rqlite]}]}}}}";
    let objects = parsed(&[deployment, claim, client].join("\n---\n"));
    let imported = convert(&objects, None).unwrap();
    assert_eq!((&imported.values["replicas"], &imported.values["storage"]), (&json!(1), &json!({ "size": "3Gi" })));
    assert!(!imported.text().contains("PersistentVolumeClaim/rows"), "{}", imported.text());
    assert_eq!(select(&objects, "store"), objects[..2]);
    let alone = convert(&objects[..1], None).unwrap();
    assert!(alone.differences.iter().any(|line| line.contains("PersistentVolumeClaim/rows isn't among")), "{alone:?}");
}

/// Returns the place of a field as the table has it.
fn place<'a>(object: &Manifest, keys: &[&'a str]) -> Vec<&'a str> {
    let (root, rest): (&[&str], _) = match (object.kind.as_str(), keys) {
        ("Service", rest) => (&["service"], rest),
        (_, ["spec", "template", "spec", "containers", "db", "args", flag]) => {
            return vec!["flag", flag_name(flag)];
        }
        (_, ["spec", "template", "spec", "containers", "db", "volumeMounts", "rows", rest @ ..]) => (&["mount"], rest),
        (_, ["spec", "template", "spec", "containers", "db", rest @ ..]) => (&["container"], rest),
        (_, ["spec", "template", rest @ ..]) => (&["pod"], rest),
        (_, ["spec", "volumeClaimTemplates", "rows", rest @ ..]) => (&["claim"], rest),
        (_, rest) => (&["workload"], rest),
    };
    [root, rest].concat()
}

#[test]
fn each_field_changes_the_output_or_is_in_the_table() {
    let objects = parsed(HAND_WRITTEN);
    let output = |objects: &[Manifest]| convert(objects, None).map(|it| it.text()).map_err(|it| it.to_string());
    let (before, mut count, mut lost) = (output(&objects), 0, Vec::new());
    assert!(before.is_ok(), "{before:?}");
    for (index, object) in objects.iter().enumerate() {
        for (keys, changed) in sample(fields::changes(&object.object, true)) {
            let mut objects = objects.clone();
            objects[index] = objects::manifest("old.yaml", changed).unwrap();
            let place = place(object, &keys.iter().map(String::as_str).collect::<Vec<_>>());
            count += 1;
            if !irrelevant::contains(&place) && output(&objects) == before {
                lost.push(format!("{}: {place:?}", object.name));
            }
        }
    }
    assert!(count > sample_size(150) && lost.is_empty(), "of {count} fields, these are lost: {lost:#?}");
}
