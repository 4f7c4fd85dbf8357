//! The hooks and the workloads of an application beside its database.

use std::sync::{Arc, Mutex};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart_live::ProblemKind;
use rqchart_tests::sample::sample;
use serde_json::{Value, json};

use crate::person::{Person, block_on, desired, folder, in_namespace, namespace};
use crate::recording::{pack, unpack};
use crate::server::{CLAIMS, Server};
use crate::workloads::LOG;

/// Runs a test with version 1 of the application.
pub fn with_application(test: impl AsyncFnOnce(&Server, &Person)) {
    in_namespace(async |server, person| {
        person.ok("apply --app 1").await;
        assert_eq!(server.take_events(), "migrate 1, web 1, notify 1");
        test(server, person).await;
    });
}

fn settings(server: &Server) -> String {
    server.get("configmaps", "web").unwrap()["data"]["version"].as_str().unwrap().to_owned()
}

#[test]
fn each_hook_runs_at_its_event() {
    with_application(async |server, person| {
        for (line, events) in [
            ("apply --app 1", ""),
            ("apply --app 1 --set revision=a", ""),
            ("apply --app 2", "migrate 2, web 2, notify 2"),
            ("rollback", "undo 1, web 1"),
            ("apply --app 3 --no-hooks", "web 3"),
            ("apply --app 3", "migrate 3, notify 3"),
            ("apply --app 4 --set paused=true", "web 4"),
            ("apply --app 4", "migrate 4, notify 4"),
            ("delete", "export 4, forget 4"),
        ] {
            person.ok(line).await;
            assert_eq!(server.take_events(), events, "{line}");
        }
        assert!(server.list("jobs").is_empty() && server.list("secrets").is_empty());
    });
}

#[test]
fn a_failed_hook_leaves_the_application_alone() {
    with_application(async |server, person| {
        server.workloads.lock().unwrap().failing = Some("migrate");
        let line = "apply --app 2 --set replicas=5 --atomic";
        let error = person.fails(line, "The application goes on as it was").await;
        assert!(error.contains("Job/migrate has failed") && error.contains(LOG), "{error}");
        assert_eq!((&*server.take_events(), &*settings(server)), ("migrate 2", "1"));
        assert_eq!(server.get("statefulsets", "rqdb").unwrap()["spec"]["replicas"], 5);
        let problems = person.problems().await;
        assert!(problems.iter().any(|it| it.id == ProblemKind::ApplicationFailing), "{problems:?}");
        assert!(problems.iter().all(|it| !it.is_error), "{problems:?}");

        server.workloads.lock().unwrap().failing = None;
        person.ok(line).await;
        assert_eq!((&*server.take_events(), &*settings(server)), ("migrate 2, web 2, notify 2", "2"));
    });
}

#[test]
fn an_install_lasts_until_its_hooks_have_succeeded() {
    in_namespace(async |server, person| {
        server.workloads.lock().unwrap().failing = Some("migrate");
        person.fails("apply --app 1", "the application wasn't installed").await;
        assert_eq!(server.take_events(), "migrate 1");
        let change = Box::pin(person.cluster.prepare_apply(&desired("--app 2"), &person.options(""))).await.unwrap();
        assert!(change.plan.steps.iter().any(|it| it.text == "Run the pre-install hook Job/migrate"), "{change:?}");
    });
}

#[test]
fn a_hook_that_still_runs_is_neither_stopped_nor_repeated() {
    with_application(async |server, person| {
        server.workloads.lock().unwrap().endless = Some("migrate");
        for line in ["apply --app 2", "apply --app 2", "apply --app 3", "rollback"] {
            person.fails(line, "kubectl delete job migrate -n default").await;
        }
        server.workloads.lock().unwrap().endless = None;
        person.ok("apply --app 3").await;
        assert_eq!(server.events(), "migrate 2, migrate 3, web 3, notify 3");
    });
}

#[test]
fn only_atomic_reverts_a_workload() {
    for (flag, text, events) in sample([
        ("--wait", "To go back: rqchart rollback", "migrate broken, web broken"),
        ("--atomic", "What its hooks have done stays", "migrate broken, web broken, web 1"),
    ]) {
        with_application(async |server, person| {
            let error = person.fails(&format!("apply --app broken {flag}"), text).await;
            assert!(error.contains("web-1-a: container app: ImagePullBackOff"), "{error}");
            assert_eq!(server.events(), events);
            assert_eq!(settings(server), events.rsplit(' ').next().unwrap());
        });
    }
}

#[test]
fn a_resumed_run_waits_if_only_its_second_command_asks_for_that() {
    for (flag, version) in sample([("--wait", "broken"), ("--atomic", "1")]) {
        with_application(async |server, person| {
            server.workloads.lock().unwrap().endless = Some("migrate");
            person.fails("apply --app broken", "is unfinished").await;
            server.workloads.lock().unwrap().endless = None;
            person.fails(&format!("apply --app broken {flag}"), "Deployment/web isn't ready").await;
            assert_eq!(settings(server), version);
        });
    }
}

#[test]
fn a_second_wait_fails_as_the_first_one() {
    with_application(async |_, person| {
        person.fails("apply --app broken --wait", "Deployment/web isn't ready").await;
        person.fails("apply --app broken --wait", "Deployment/web isn't ready").await;
    });
}

#[test]
fn status_warns_of_a_workload_that_cannot_start() {
    with_application(async |_, person| {
        person.ok("apply --app broken").await;
        let problem = person.problems().await.into_iter().find(|it| it.id == ProblemKind::ApplicationFailing).unwrap();
        assert!(!problem.is_error && problem.message.contains("web-1-a"), "{problem:?}");
    });
}

#[test]
fn a_backup_comes_before_the_hooks_if_it_is_asked_for() {
    with_application(async |server, person| {
        server.workloads.lock().unwrap().failing = Some("migrate");
        let error = person.fails("apply --app 2 --backup-dir", "rqchart restore rqdb -n default --from ").await;
        assert!(server.pods.lock().unwrap().loads.is_empty(), "{error}");
        for line in ["apply --app 2 --backup-dir", "apply --app 2"] {
            assert_eq!(person.fails(line, "has failed").await.lines().last(), error.lines().last(), "{line}");
        }
        person.ok("apply --app 1").await;
        assert!(!person.fails("apply --app 2", "has failed").await.contains("restore"));
    });
}

#[test]
fn a_resumed_run_saves_one_backup_or_says_that_it_is_too_late() {
    const UPGRADE: &str = "apply --app 2 --set revision=a";
    for (first_flag, has_hook_run, expected) in sample([
        ("", false, [1, 0]),
        ("--backup-dir", false, [1, 0]),
        ("", true, [0, 1]),
        ("--backup-dir", true, [0, 0]),
    ]) {
        let (server, folder, killed) = (namespace(1), folder(&[]), Arc::new(Mutex::new(None)));
        let output = Arc::new(Mutex::new(String::new()));
        block_on(async {
            Person::new(&server, &folder, |_| {}).ok("apply --app 1").await;
            let (original, state, steps) = (Arc::clone(&server), Arc::clone(&killed), Arc::clone(&output));
            let kill = move |step: &str| {
                if step.ends_with("client answers") && !has_hook_run || original.events().contains("migrate 2") {
                    state.lock().unwrap().get_or_insert_with(|| original.fork());
                }
            };
            Person::new(&server, &folder, kill).ok(&format!("{UPGRADE} {first_flag}")).await;
            let killed = killed.lock().unwrap().take().unwrap();
            let person = Person::new(&killed, &folder, move |step| steps.lock().unwrap().push_str(step));
            person.ok(&format!("{UPGRADE} --backup-dir")).await;
        });
        let output = output.lock().unwrap();
        assert_eq!(["Saved ", "no backup is saved"].map(|text| output.matches(text).count()), expected, "{output}");
        assert!(output.find("Saved ") < output.find("Run the pre-upgrade hook"), "{output}");
    }
}

#[test]
fn a_pause_warns_of_an_upgrade_without_its_migration() {
    with_application(async |_, person| {
        for (line, warns) in [
            ("--app 2 --set paused=true", true),
            ("--app 2 --set paused=true --no-hooks", false),
            ("--app 1 --set paused=true", false),
            ("--app 2", false),
        ] {
            let change = Box::pin(person.cluster.prepare_apply(&desired(line), &person.options(line))).await.unwrap();
            assert_eq!(change.warnings.concat().contains("before its migration"), warns, "{line}");
        }
    });
}

#[test]
fn a_backup_is_loaded_once_and_before_the_hooks() {
    in_namespace(async |server, person| {
        let line = "apply --app 1 --from-copy latest";
        server.workloads.lock().unwrap().failing = Some("migrate");
        person.fails(line, "The same command tries again").await;
        server.workloads.lock().unwrap().failing = None;
        person.ok(line).await;
        assert_eq!(server.events(), "migrate 1, migrate 1, web 1, notify 1");
        assert_eq!(server.pods.lock().unwrap().loads.len(), 1);
    });
}

#[test]
fn a_repair_runs_no_hooks() {
    with_application(async |server, person| {
        server.delete("services/rqdb-client");
        person.ok("apply --app 1").await;
        assert_eq!(server.events(), "");
    });
}

#[test]
fn a_deletion_without_a_database_names_no_hooks() {
    with_application(async |server, person| {
        let deletion = Box::pin(person.cluster.prepare_delete("rqdb", false)).await.unwrap();
        assert_eq!(deletion.hooks, ["Job/export (pre-delete)", "Job/forget (post-delete)"]);
        person.ok("apply --app 1 --set paused=true").await;
        person.fails("delete", "add --no-hooks").await;
        person.ok("delete --no-hooks").await;
        assert_eq!(server.events(), "");
        assert!(server.list("jobs").is_empty() && server.list("deployments").is_empty());
    });
}

#[test]
fn a_change_by_somebody_else_is_put_back() {
    with_application(async |server, person| {
        server.patch("deployments/web", json!({ "spec": { "replicas": 2 } }));
        Box::pin(person.cluster.current_values("rqdb")).await.unwrap();
        person.ok("apply --app 1").await;
        assert_eq!(server.get("deployments", "web").unwrap()["spec"]["replicas"], 1);
        assert!(!server.events().contains("migrate"));
    });
}

/// Returns the flag for one object with some annotations.
fn object(kind: &str, annotations: &Value) -> String {
    let mut object =
        json!({ "apiVersion": "v1", "kind": kind, "metadata": { "name": "files", "annotations": annotations } });
    if kind == "PersistentVolumeClaim" {
        object["spec"] = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } });
    }
    format!("--object {object}")
}

#[test]
fn no_policy_deletes_data() {
    let hook = json!({ "helm.sh/hook": "pre-install,pre-upgrade", "helm.sh/hook-delete-policy": "before-hook-creation,hook-succeeded" });
    for (kind, resource, first, stays) in sample([
        ("PersistentVolumeClaim", CLAIMS, &hook, true),
        ("ConfigMap", "configmaps", &json!({}), true),
        ("ConfigMap", "configmaps", &hook, false),
    ]) {
        in_namespace(async |server, person| {
            person.ok(&format!("apply --app 1 {}", object(kind, first))).await;
            let uid = || server.get(resource, "files").map(|it| it["metadata"]["uid"].clone());
            let before = uid();
            person.ok(&format!("apply --app 2 {}", object(kind, &hook))).await;
            assert_eq!((uid().is_some(), uid()), (stays, before), "{kind} {first}");
        });
    }
}

#[test]
fn a_kept_object_outlives_its_template_and_its_release() {
    in_namespace(async |server, person| {
        let kept = format!("apply {}", object("Secret", &json!({ "helm.sh/resource-policy": "keep" })));
        person.ok(&kept).await;
        let uid = || server.get("secrets", "files").unwrap()["metadata"]["uid"].clone();
        let first = uid();
        for line in ["apply", &kept, "delete --delete-volumes", &kept] {
            person.ok(line).await;
            assert_eq!(uid(), first, "{line}");
        }
    });
}

#[test]
fn an_ordinary_job_is_announced_and_never_stopped() {
    let line = |version| {
        let mut job = crate::workloads::objects(version).swap_remove(2);
        job["metadata"]["annotations"] = json!({});
        job["spec"]["template"]["spec"]["containers"][0]["envFrom"] = json!([]);
        format!("apply --object {job}")
    };
    in_namespace(async |server, person| {
        server.workloads.lock().unwrap().endless = Some("migrate");
        person.ok(&line("1")).await;
        for line in [&*line("2"), "apply"] {
            person.fails(line, "kubectl delete job migrate -n default").await;
        }
        server.workloads.lock().unwrap().endless = None;
        person.ok(&line("2")).await;
        let earlier = person.cluster.earlier_state("rqdb", Some(1)).await.unwrap();
        let change = Box::pin(person.cluster.prepare_apply(&earlier, &person.options(""))).await.unwrap();
        assert!(change.plan.to_string().contains("[job-runs] Job/migrate"), "{}", change.plan);
        assert!(!server.events().contains('!'), "{}", server.events());
    });
}

/// Released versions have stored hooks as ordinary objects.
#[test]
fn a_released_revision_runs_no_hooks() {
    with_application(async |server, person| {
        let secret = server.get("secrets", "rqchart.rqdb.v1").unwrap();
        let packed = BASE64_STANDARD.decode(secret["data"]["revision.json.gz"].as_str().unwrap()).unwrap();
        let mut revision = unpack(&packed);
        let mut hooks = revision.as_object_mut().unwrap().shift_remove("hooks").unwrap();
        revision["objects"].as_array_mut().unwrap().append(hooks.as_array_mut().unwrap());
        let data = json!({ "revision.json.gz": BASE64_STANDARD.encode(pack(&revision)) });
        server.patch("secrets/rqchart.rqdb.v1", json!({ "data": data }));

        for (line, events) in
            [("apply --app 1", ""), ("apply --app 2", "migrate 2, web 2, notify 2"), ("rollback 1", "web 1")]
        {
            person.ok(line).await;
            assert_eq!(server.take_events(), events, "{line}");
        }
    });
}

#[test]
fn a_label_alone_deletes_nothing() {
    with_application(async |server, person| {
        let labels = &server.get("configmaps", "web").unwrap()["metadata"]["labels"];
        server.create(
            "secrets",
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "made", "labels": labels } }),
        );
        let change = Box::pin(person.cluster.prepare_apply(&desired("--app 2"), &person.options(""))).await.unwrap();
        let deletion = Box::pin(person.cluster.prepare_delete("rqdb", true)).await.unwrap();
        for sentences in [&change.warnings, &deletion.shared] {
            assert!(sentences.iter().any(|it| it.ends_with("kubectl delete secret made -n default")), "{sentences:?}");
        }
        person.ok("apply --app 2").await;
        person.fails("apply --app broken --atomic", "last working state").await;
        person.ok("delete --delete-volumes").await;
        assert!(server.get("secrets", "made").is_some() && server.get("configmaps", "web").is_none());
    });
}

#[test]
fn old_pods_keep_their_files_until_the_wait_has_succeeded() {
    for (flags, stays) in sample([("--wait", true), ("--wait --no-hooks", true), ("", false)]) {
        in_namespace(async |server, person| {
            person.ok(&format!("apply --app 1 {}", object("ConfigMap", &json!({})))).await;
            assert_eq!(Box::pin(person.run(&format!("apply --app broken {flags}"))).await.is_err(), stays);
            assert_eq!(server.get("configmaps", "files").is_some(), stays, "{flags}");
            person.ok("apply --app 2 --wait").await;
            assert!(server.get("configmaps", "files").is_none(), "{flags}");
        });
    }
}
