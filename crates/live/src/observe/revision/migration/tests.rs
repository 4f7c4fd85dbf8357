//! Never change the stored texts here, or in the files beside this one: clusters have such revisions.

use serde_json::{Value, json};

use super::*;
use crate::observe::revision::application::HookState;
use crate::observe::revision::{RevisionStatus, secret};

/// Only the keys that each revision has.
const FEWEST_KEYS: &str = r#"{"number":2,"time":"2026-01-02T03:04:05Z","status":"unfinished","description":"change",
    "values":{"replicas":1},"objects":[{"apiVersion":"v1","kind":"Service","metadata":{"name":"a"}}],
    "journal":{"steps":[
        {"text":"Apply","actions":[{"action":"apply","manifests":{"isOld":false}},
            {"action":"wait","condition":{"is":"rolled-out","set":{"kind":"StatefulSet","name":"a"}}}]},
        {"text":"Load","actions":[{"action":"load","backup":{"kind":"StatefulSet","name":"a"},"isSingleNode":true,
            "cluster":{"set":{"kind":"StatefulSet","name":"a"},"pod":"a-0","container":"rqlite","hasScripts":true,"tls":false,
            "authenticates":false}}]}],
    "done":1,"before":["uid"],"repairs":false,"previous":[],"goesBack":false,"backup":"/a.sqlite"}}"#;

fn read(text: &str) -> Revision {
    migrate(serde_json::from_str(text).unwrap(), &[])
}

fn write(revision: &Revision) -> String {
    serde_json::to_string(&StoredRevision::new(revision)).unwrap()
}

/// Migrates [`FEWEST_KEYS`] after an edit. Checks that saving the result, and reading it again, changes nothing.
fn read_edited(edit: impl FnOnce(&mut Value)) -> Revision {
    let mut stored = FEWEST_KEYS.parse().unwrap();
    edit(&mut stored);
    let revision = read(&stored.to_string());
    assert!(read(&write(&revision)) == revision, "{stored}");
    revision
}

fn job(name: &str) -> Value {
    let annotations = json!({ "helm.sh/hook": "pre-upgrade" });
    json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": { "name": name, "annotations": annotations } })
}

#[test]
fn every_key_and_action_is_written_as_it_was_read() {
    let text = include_str!("every_key.json").replace('\n', "");
    let old = r#""values":{"replicas":1},"presets":["production"]"#;
    let new = r#""values":{"replicas":1,"auth":{"openTo":"all"}},"defaults":1,"presets":["three-nodes"]"#;
    assert_eq!(write(&read(&text)), text.replace(old, new));
}

#[test]
fn only_a_revision_from_before_the_safe_defaults_gets_more_values() {
    let values = json!({ "auth": { "existingSecret": "users" }, "tls": { "node": { "secretName": "tls" } } });
    assert_eq!(read_edited(|it| it["values"] = values.clone()).values["tls"]["node"]["mutual"], false);
    assert_eq!(read_edited(|it| (it["values"], it["defaults"]) = (values.clone(), 1.into())).values, values);
}

#[test]
fn local_volumes_keep_their_folders() {
    for (volumes, expected) in [(json!({}), "/tmp/pv"), (json!({ "pathPrefix": "/srv/pv" }), "/srv/pv")] {
        let revision = read_edited(|it| it["values"]["storage"] = json!({ "localVolumes": volumes }));
        assert_eq!(revision.values["storage"]["localVolumes"]["pathPrefix"], expected);
    }
}

#[test]
fn each_kind_of_run_is_read_by_its_keys() {
    for (keys, kind) in [
        ("", RunKind::Change),
        ("repairs keepsDatabase", RunKind::Application),
        ("repairs", RunKind::Repair(Repair::Pods)),
        ("repairs rescues", RunKind::Repair(Repair::DuringOutage)),
        ("repairs rescues hasMovedVolumes", RunKind::Repair(Repair::MovedVolumes)),
        ("repairs goesBack", RunKind::Revert(Revert::Release)),
        ("repairs goesBack rescues", RunKind::Revert(Revert::DuringOutage)),
        ("repairs goesBack keepsDatabase", RunKind::Revert(Revert::Application)),
    ] {
        let revision = read_edited(|it| keys.split_whitespace().for_each(|key| it["journal"][key] = true.into()));
        assert_eq!(revision.journal.unwrap().kind, kind);
    }
}

#[test]
fn missing_facts_are_unknown() {
    let revision = read_edited(|_| {});
    assert_eq!(revision.presets, Presets::Unknown);
    assert!(revision.chart == RevisionChart::BuiltInOrUnknown);
    assert_eq!((revision.status, revision.objects()[0].name.as_str()), (RevisionStatus::Unfinished, "a"));
    assert_eq!(revision.journal.unwrap().unloaded_backup().unwrap().as_os_str(), "/a.sqlite");
}

#[test]
fn the_description_gives_an_install_and_the_target_of_a_rollback() {
    assert!(read_edited(|it| it["description"] = "install".into()).is_install);
    assert_eq!(read_edited(|it| it["description"] = "rollback to 1".into()).rollback_to(), Some(1));
}

#[test]
fn a_hook_among_the_objects_was_applied_and_never_runs() {
    let revision = read_edited(|it| it["objects"].as_array_mut().unwrap().push(job("migrate")));
    let (objects, hooks) = revision.objects_and_hooks();
    assert_eq!([objects.len(), hooks.len(), revision.objects().len(), revision.hooks().len()], [1, 1, 2, 0]);
}

#[test]
fn a_started_hook_is_recorded() {
    let revision = read_edited(|it| {
        let action =
            json!({ "action": "run-hook", "event": "pre-upgrade", "hook": { "kind": "Job", "name": "migrate" } });
        it["hooks"] = json!([job("migrate")]);
        it["journal"]["steps"][1]["actions"] = json!([action]);
        it["journal"]["applicationFrom"] = 1.into();
        it["journal"]["hasStartedHook"] = true.into();
    });
    assert_eq!(revision.application.hooks[0].state, HookState::Started);
}

#[test]
fn a_deleted_custom_resource_gets_the_group_of_the_previous_state() {
    let cluster =
        |group| json!({ "apiVersion": format!("{group}/v1"), "kind": "Cluster", "metadata": { "name": "a" } });
    let revision = read_edited(|it| {
        it["objects"] = json!([cluster("new.example.com")]);
        it["journal"]["previous"] = json!([cluster("old.example.com")]);
        it["journal"]["steps"][1]["actions"] =
            json!([{ "action": "delete", "objects": [{ "kind": "Cluster", "name": "a" }] }]);
    });
    let journal = revision.journal.unwrap();
    let Some(Action::Delete { objects, .. }) = journal.remaining().next() else { panic!("{journal:?}") };
    assert_eq!(objects[0].group.as_deref(), Some("old.example.com"));
}

/// The first released `apply` was killed while it changed the replicas and the formation.
#[test]
fn a_secret_of_the_first_release_is_read() {
    let revision =
        migrate(secret::read(&manifest(include_str!("killed_apply.json").parse().unwrap()), &[]).unwrap(), &[]);
    assert_eq!((revision.number, revision.status), (2, RevisionStatus::Unfinished));
    assert_eq!(revision.values, json!({ "replicas": 1, "formation": "parallel", "auth": { "openTo": "all" } }));
    assert_eq!(revision.objects().len(), 6);
    let journal = revision.journal.unwrap();
    assert_eq!((journal.done, journal.steps.len(), journal.previous.len()), (2, 7, 7));
}
