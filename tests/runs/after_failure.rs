//! What the next command does after the application has failed. `sequences` checks the general rules.

use rqchart::internal::plan;
use rqchart_tests::sample::sample;
use serde_json::{Value, json};

use crate::application::with_application;
use crate::person::{Person, desired, in_namespace};
use crate::server::Server;
use crate::workloads::{objects, ordinary_job};

async fn with_failing(server: &Server, person: &Person, job: &'static str, line: &str) -> String {
    server.workloads.lock().unwrap().failing = Some(job);
    let error = person.fails(line, "has failed").await;
    server.remove_faults();
    server.take_events();
    error
}

async fn leave_migration_running(server: &Server, person: &Person) {
    server.workloads.lock().unwrap().endless = Some("migrate");
    person.fails("apply --app 2", "is unfinished").await;
    server.take_events();
}

/// Returns the flag for a version of a hook with another name and event.
fn hook(name: &str, event: &str, version: &str) -> String {
    let mut job = objects(version).swap_remove(2);
    job["metadata"] = json!({ "name": name, "annotations": { "helm.sh/hook": event } });
    format!("--object {job}")
}

fn secret(name: &str, value: &str, annotations: &Value) -> String {
    let metadata = json!({ "name": name, "annotations": annotations });
    format!(
        "--object {}",
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": { "key": value } })
    )
}

#[test]
fn an_applied_install_is_upgraded_and_keeps_its_last_hooks() {
    let line = |version| {
        let hooks = [("create", "pre-install"), ("alter", "pre-upgrade"), ("welcome", "post-install")];
        format!("apply --app {version} {}", hooks.map(|(name, event)| hook(name, event, version)).join(" "))
    };
    for (version, events) in
        sample([("1", "notify 1, welcome 1"), ("2", "alter 2, migrate 2, web 2, welcome 2, notify 2")])
    {
        in_namespace(async |server, person| {
            with_failing(server, person, "welcome", &line("1")).await;
            person.ok(&line(version)).await;
            assert_eq!(server.events(), events);
        });
    }
}

#[test]
fn a_repeated_rollback_undoes_a_migration_once() {
    in_namespace(async |server, person| {
        person.ok(&format!("apply --app 1 {}", hook("report", "post-rollback", "1"))).await;
        person.ok("apply --app 2").await;
        with_failing(server, person, "report", "rollback").await;
        person.ok("rollback").await;
        assert_eq!(server.events(), "report 1");
    });
}

#[test]
fn reused_values_have_the_new_database_and_the_applied_application() {
    for (job, version) in sample([("migrate", "1"), ("notify", "2")]) {
        for setting in sample(["replicas=3", "revision=a", "networkPolicy.enabled=false"]) {
            with_application(async |server, person| {
                with_failing(
                    server,
                    person,
                    job,
                    &format!("apply --app 2 --set {setting} --allow network-policy-removed"),
                )
                .await;
                let values = Box::pin(person.cluster.current_values("rqdb")).await.unwrap().values;
                let reused = rqchart::render(values, &rqchart::Target::new("rqdb", "default")).unwrap().objects();
                let expected = desired(&format!("--app {version} --set {setting}"));
                let changes = plan::differences(&reused, &[expected.objects(), expected.hooks()].concat());
                assert!(changes.is_empty(), "{job} {setting}: {changes:?}");
            });
        }
    }
}

#[test]
fn a_repair_waits_for_no_hook_and_a_restore_names_it() {
    with_application(async |server, person| {
        leave_migration_running(server, person).await;
        server.delete("services/rqdb-client");
        assert_eq!(Box::pin(person.cluster.current_values("rqdb")).await.unwrap().origin, "revision 1");
        person.ok("apply --app 1").await;
        person.take_warnings();
        person.ok("restore --from FILE").await;
        assert!(person.take_warnings().contains("kubectl delete job migrate"));
        person.fails("apply --app 3", "kubectl delete job migrate").await;
        assert_eq!(server.events(), "");
    });
}

#[test]
fn the_same_command_repairs_the_database_and_repeats_no_hook() {
    with_application(async |server, person| {
        leave_migration_running(server, person).await;
        server.delete("services/rqdb-client");
        server.remove_faults();
        person.ok("apply --app 2").await;
        assert_eq!(server.events(), "web 2, notify 2");
    });
}

#[test]
fn only_the_flag_runs_the_migration_after_a_restore() {
    with_application(async |server, person| {
        person.ok("restore --from FILE").await;
        person.ok("apply --app 1").await;
        assert_eq!(server.events(), "");
        let command = person.cluster.release(None).await.unwrap().migration_command().await.unwrap();
        assert_eq!(command.unwrap(), "rqchart apply rqdb -n default --reuse-values --run-hooks");
        with_failing(server, person, "migrate", "apply --app 1 --run-hooks").await;
        person.ok("apply --app 1").await;
        assert_eq!(server.events(), "migrate 1, notify 1");
    });
}

#[test]
fn an_unchanged_workload_fails_the_wait_and_causes_no_revert() {
    with_application(async |server, person| {
        person.ok("apply --app broken").await;
        person.fails("apply --app broken --atomic", "Deployment/web isn't ready").await;
        assert_eq!(person.cluster.history("rqdb").await.unwrap().len(), 2);
        person.fails("apply --app broken --atomic --set replicas=5", "The new manifests stay").await;
        assert_eq!(server.get("statefulsets", "rqdb").unwrap()["spec"]["replicas"], 5);
    });
}

#[test]
fn a_failed_job_runs_again_and_counts() {
    with_application(async |server, person| {
        let line =
            |version| format!("apply --app {version} --no-hooks --atomic --wait-for-jobs {}", ordinary_job(version));
        person.ok(&line("1")).await;
        with_failing(server, person, "seed", &line("2")).await;
        server.workloads.lock().unwrap().failing = Some("seed");
        person.fails(&line("2"), "last working state").await;
        assert_eq!(server.events(), "web 2, seed 2, web 1");
    });
}

#[test]
fn the_old_chart_puts_the_object_of_a_hook_back() {
    let line = |value| {
        format!("apply --app 1 {}", secret("config", value, &json!({ "helm.sh/hook": "pre-install,pre-upgrade" })))
    };
    in_namespace(async |server, person| {
        let value = || server.get("secrets", "config").unwrap()["data"].clone();
        person.ok(&line("good")).await;
        let good = value();
        with_failing(server, person, "migrate", &line("bad")).await;
        person.ok(&line("good")).await;
        assert_eq!(value(), good);
    });
}

#[test]
fn a_log_shows_no_secret() {
    in_namespace(async |server, person| {
        let line = format!("apply --app 1 {}", secret("login", "http://shop:orders@db", &json!({})));
        let error = with_failing(server, person, "migrate", &line).await;
        assert!(error.contains("no such table: ***"), "{error}");
    });
}

#[test]
fn an_install_saves_the_data_of_kept_volumes_before_its_hooks() {
    in_namespace(async |server, person| {
        for has_data in [false, true] {
            let error = with_failing(server, person, "migrate", "apply --app 1 --backup-dir").await;
            assert_eq!(error.contains("rqchart restore"), has_data, "{error}");
            person.ok("delete").await;
        }
    });
}
