//! The application can go back, whatever the database, a pipeline or another person does.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use rqchart_core::internal::plan::direct_text;
use rqchart_live::RevisionStatus::{Reverted, Succeeded};
use rqchart_tests::sample::sample;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::application::with_application;
use crate::person::{
    Failure, Person, advised_rollback, block_on, desired, during_wait, folder, in_namespace, namespace,
};
use crate::server::{CLAIMS, Server};
use crate::workloads::uploads;

fn size(server: &Server, claim: &str) -> Value {
    server.get(CLAIMS, claim).unwrap()["spec"]["resources"]["requests"]["storage"].clone()
}

fn database(server: &Server) -> Vec<Value> {
    let objects = ["statefulsets", "pods", CLAIMS].into_iter().flat_map(|resource| server.list(resource));
    objects.filter(|it| it["metadata"]["name"].as_str().unwrap().contains("rqdb")).map(|it| (*it).clone()).collect()
}

/// Runs a test with version 1 of the application, and two people.
fn with_two_people(test: impl AsyncFnOnce(&Server, [Person; 2])) {
    let (server, folder) = (namespace(1), folder(&[]));
    block_on(async {
        let people = [(); 2].map(|()| Person::new(&server, &folder, |_| {}));
        people[0].ok("apply --app 1").await;
        server.take_events();
        Box::pin(test(&server, people)).await;
    });
}

/// Runs a line, and interrupts its wait for the application. Returns what the CLI says then.
async fn interrupt(server: &Server, person: &Person, line: &str) -> String {
    tokio::select! {
        _ = Box::pin(person.run(line)) => panic!("{line} has ended"),
        () = during_wait(server) => {}
    }
    person.clean_up().await
}

#[test]
fn the_application_changes_with_its_hooks_while_a_quorum_is_left() {
    with_application(async |server, person| {
        server.keep_down(&["rqdb-0"]);
        let before = database(server);
        person.ok("apply --app 2 --wait --backup-dir").await;
        person.fails("apply --app broken --atomic", "back in its last working state").await;
        person.ok("rollback 1").await;
        assert_eq!(server.events(), "migrate 2, web 2, notify 2, migrate broken, web broken, web 2, undo 1, web 1");
        assert_eq!(database(server), before);
        let history = person.cluster.history("rqdb").await.unwrap();
        assert_eq!(history.iter().map(|it| it.status).collect::<Vec<_>>(), [Succeeded, Succeeded, Reverted, Succeeded]);
        assert!(
            history[3].stranded_pods[0].starts_with("rqdb-0 isn't a working member"),
            "{:?}",
            history[3].stranded_pods
        );
    });
}

#[test]
fn a_program_that_expects_a_healthy_database_is_still_refused() {
    with_application(async |server, person| {
        server.keep_down(&["rqdb-2"]);
        let options = rqchart_live::ApplyOptions::default();
        Box::pin(person.cluster.deploy(&desired("--app 2"), &options)).await.unwrap_err();
        assert_eq!(server.events(), "");
    });
}

#[test]
fn only_hooks_need_a_quorum_and_no_open_transaction() {
    for cause in sample(["no leader", "transaction"]) {
        with_application(async |server, person| {
            match cause {
                "no leader" => server.keep_down(&["rqdb-0", "rqdb-1", "rqdb-2"]),
                _ => server.pods.lock().unwrap().has_open_transaction = true,
            }
            let error = person.fails("apply --app 2", "add --no-hooks. The new version would then run before").await;
            assert!(error.contains(cause), "{error}");
            person.ok("apply --app 2 --no-hooks").await;
            let advice = advised_rollback(&person.fails("rollback", "[hooks-need-database]").await).unwrap();
            assert_eq!(advice, "rollback 1 --application --no-hooks");
            person.ok(&advice).await;
            assert_eq!(server.events(), "web 2, web 1");
        });
    }
}

#[test]
fn a_rollback_that_the_database_stops_names_the_way_for_the_application() {
    with_application(async |server, person| {
        person.ok("apply --app 2 --set revision=a").await;
        server.keep_down(&["rqdb-1"]);
        let before = database(server);
        let advice = advised_rollback(&person.fails("rollback", "only the application").await).unwrap();
        assert_eq!(advice, "rollback 1 --application");
        for _ in 0..2 {
            person.ok(&advice).await;
        }
        assert!(server.running().unwrap() == "1" && database(server) == before);

        server.keep_down(&[]);
        let values = Box::pin(person.cluster.current_values("rqdb")).await.unwrap().values;
        assert_eq!(values["revision"], "a");
        server.take_events();
        person.ok("apply --app 1 --set revision=a").await;
        assert_eq!(server.events(), "");
    });
}

#[test]
fn the_application_waits_for_an_unfinished_restore() {
    with_application(async |server, person| {
        person.ok("apply --app 2").await;
        let metadata = json!({ "annotations": { "rqchart/closed-by": "restore" } });
        let spec = json!({ "selector": { "rqchart/closed": "awaiting-data" } });
        server.patch("services/rqdb-client", json!({ "metadata": metadata, "spec": spec }));
        person.fails("rollback 1 --application", "hasn't finished").await;
        assert!(server.running().unwrap() == "2" && server.closure().is_some());
    });
}

#[test]
fn a_rollback_of_the_application_keeps_all_sizes() {
    for replicas in sample([1, 3]) {
        in_namespace(async |server, person| {
            let line = |version, size| {
                format!("apply --app {version} --set replicas={replicas},storage.size={size} {}", uploads(size))
            };
            for (version, size) in [(1, "1Gi"), (2, "1Gi"), (2, "2Gi")] {
                person.ok(&line(version, size)).await;
            }
            let volumes = server.volumes();
            for _ in 0..2 {
                person.ok("rollback 1").await;
            }
            assert!(server.running().unwrap() == "1" && server.volumes() == volumes);
            assert_eq!([size(server, "data-rqdb-0"), size(server, "uploads")], ["2Gi", "2Gi"]);
            let history = person.cluster.history("rqdb").await.unwrap();
            assert_eq!(history.len(), 4);
            assert!(
                history[3]
                    .objects()
                    .iter()
                    .map(|it| &it.object)
                    .eq(desired(&line(1, "2Gi")).objects().iter().map(|it| &it.object))
            );
            assert!(!history[3].values.to_string().contains("1Gi"), "{}", history[3].values);
        });
    }
}

#[test]
fn a_revert_keeps_all_sizes_and_records_them() {
    for database in sample(["storage.size=1Gi", "storage.size=2Gi", "storage.size=2Gi,revision=a"]) {
        in_namespace(async |server, person| {
            person.ok(&format!("apply --app 1 --set storage.size=1Gi {}", uploads("1Gi"))).await;
            let line = format!("apply --app broken --atomic --set {database} {}", uploads("2Gi"));
            person.fails(&line, "The volumes keep their sizes, and revision 3 has these").await;
            assert!(server.running().unwrap() == "1" && size(server, "uploads") == "2Gi");
            let current = Box::pin(person.cluster.current_values("rqdb")).await.unwrap();
            assert_eq!(
                (&*current.origin, &current.values["storage"]["size"]),
                ("revision 3", &size(server, "data-rqdb-0"))
            );
            person.ok("rollback 1").await;
        });
    }
}

/// Returns a flag that is set as soon as no Deployment has a ready pod.
fn watch_for_gap(server: &Server) -> Arc<AtomicBool> {
    let has_gap = Arc::<AtomicBool>::default();
    let flag = Arc::clone(&has_gap);
    *server.observer.lock().unwrap() = Some(Box::new(move |server| {
        flag.fetch_or(server.list("deployments").iter().all(|it| it["status"]["readyReplicas"] != 1), Relaxed);
    }));
    has_gap
}

#[test]
fn a_new_selector_leaves_no_gap() {
    let service = |selector: Value| {
        let spec = json!({ "selector": selector, "ports": [{ "port": 80 }] });
        format!(
            "--object {}",
            json!({ "apiVersion": "v1", "kind": "Service", "metadata": { "name": "web" }, "spec": spec })
        )
    };
    let (old, new) = (service(json!({ "app": "shop" })), service(json!({ "tier": "web" })));
    in_namespace(async |server, person| {
        person.ok(&format!("apply --app 1 {old}")).await;
        let has_gap = watch_for_gap(server);
        let selector = || server.get("services", "web").unwrap()["spec"]["selector"].clone();
        for flag in ["", "--atomic"] {
            let line = format!("apply --app broken --no-hooks --new-selector {new} {flag}");
            person.fails(&line, "the old pods of Deployment/web go on").await;
            assert!(server.running().unwrap() == "1" && selector()["app"] == "shop");
        }
        server.take_events();
        person.ok(&format!("apply --app 2 --new-selector {new}")).await;
        assert_eq!(selector(), json!({ "tier": "web" }));
        person.ok("rollback 1").await;
        assert_eq!(server.events(), "migrate 2, web-next 2, web 2, notify 2, undo 1, web-next 1, web 1");
        assert!(server.list("deployments").len() == 1 && !has_gap.load(Relaxed));
    });
}

#[test]
fn each_next_command_removes_a_temporary_deployment() {
    for (flag, next) in sample([("--atomic", "history"), ("", "rollback"), ("", "apply --app 3"), ("", "delete")]) {
        with_application(async |server, person| {
            interrupt(server, person, &format!("apply --app broken --new-selector {flag}")).await;
            person.ok(next).await;
            assert_eq!(server.list("deployments").len(), usize::from(next != "delete"), "{next}");
        });
    }
}

#[test]
fn a_new_policy_waits_for_the_first_hooks() {
    for selector in sample([json!({ "matchLabels": { "app": "shop" } }), json!({})]) {
        with_application(async |server, person| {
            let policy = json!({
                "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": { "name": "deny" },
                "spec": { "podSelector": selector, "ingress": [{ "ports": [{ "port": 4001 }, { "port": 4002 }] }] },
            });
            let line = format!("apply --app 2 --object {policy}");
            server.workloads.lock().unwrap().failing = Some("migrate");
            person.fails(&line, "Job/migrate has failed").await;
            assert!(server.get("networkpolicies", "deny").is_none());
            server.remove_faults();
            person.ok(&line).await;
            assert!(server.get("networkpolicies", "deny").is_some());
        });
    }
}

#[test]
fn a_finalizer_of_a_removed_object_is_a_warning() {
    in_namespace(async |server, person| {
        let old = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "old" } });
        person.ok(&format!("apply --app 1 --object {old}")).await;
        server.patch("configmaps/old", json!({ "metadata": { "finalizers": ["example.com/slow"] } }));
        person.ok("apply --app 2 --atomic").await;
        assert!(person.take_warnings().contains("its finalizer example.com/slow"));
        assert_eq!(server.running().unwrap(), "2");
    });
}

#[test]
fn an_interrupted_atomic_wait_applies_the_old_application_at_once() {
    for (version, database) in sample([("broken", ""), ("2", "--set revision=a")]) {
        with_application(async |server, person| {
            let line = format!("apply --app {version} --atomic {database}");
            tokio::select! {
                _ = Box::pin(person.run(&line)) => panic!("it has ended"),
                () = during_wait(server) => {}
            }
            let (start, before) = (Instant::now(), self::database(server));
            assert!(person.clean_up().await.contains("The old application is applied again"));
            // The clock moves only while the run waits.
            assert!(start.elapsed().is_zero() && self::database(server) == before);
            assert_eq!(server.take_events(), format!("migrate {version}, web {version}, web 1"));
            _ = Box::pin(person.run(&line)).await;
            assert!(server.events().starts_with(&format!("web {version}")), "{}", server.events());
        });
    }
}

#[test]
fn an_interrupted_wait_without_atomic_names_the_rollback() {
    with_application(async |server, person| {
        let message = interrupt(server, person, "apply --app broken --wait").await;
        assert_eq!(server.running().unwrap(), "broken");
        person.ok(&advised_rollback(&message).unwrap()).await;
        assert_eq!(server.running().unwrap(), "1");
    });
}

#[test]
fn a_rollback_stops_a_run_that_only_waits() {
    for (first, line) in
        sample([("history", "apply --app broken --atomic"), ("apply --app broken", "apply --app broken --wait")])
    {
        with_two_people(async |server, [pipeline, engineer]| {
            pipeline.ok(first).await;
            let step_in = async {
                during_wait(server).await;
                engineer.fails("apply --app 3", "another run is changing rqdb").await;
                engineer.ok("rollback").await;
            };
            let (error, ()) = tokio::join!(pipeline.fails(line, "has stopped this run"), step_in);
            assert!(error.contains("has reverted nothing"), "{error}");
            assert!(server.events().ends_with("broken, undo 1, web 1"), "{}", server.events());
        });
    }
}

#[test]
fn a_run_in_another_step_keeps_its_lease() {
    with_two_people(async |server, [pipeline, engineer]| {
        pipeline.ok("apply --app 2").await;
        server.workloads.lock().unwrap().endless = Some("migrate");
        let step_in = async {
            sleep(Duration::from_secs(1)).await;
            let Failure(error) = Box::pin(engineer.run("rollback 1")).await.unwrap_err();
            server.remove_faults();
            error
        };
        let ((), error) = tokio::join!(pipeline.ok("apply --app 3"), step_in);
        for part in [&format!("process {}", std::process::id()), " since 2", "Run the pre-upgrade hook Job/migrate"] {
            assert!(error.contains(part), "{error}");
        }
    });
}

#[test]
fn a_changed_config_map_makes_its_workload_a_reason_to_revert() {
    with_application(async |server, person| {
        let settings = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "web" }, "data": { "version": "bad" } });
        let mut objects = crate::workloads::objects("1");
        objects[0] = settings;
        let flags: Vec<_> = objects.iter().map(|object| format!("--object {object}")).collect();
        // As if Reloader had restarted it.
        server.patch("deployments/web", json!({ "status": { "readyReplicas": 0 } }));
        person.fails(&format!("apply --atomic {}", flags.join(" ")), "Deployment/web isn't ready").await;
        assert_eq!(server.get("configmaps", "web").unwrap()["data"]["version"], "1");
    });
}

#[test]
fn a_paused_rollout_stops_a_wait_and_not_a_rollback() {
    with_application(async |server, person| {
        person.ok("apply --app 2").await;
        server.patch("deployments/web", json!({ "spec": { "paused": true } }));
        server.take_events();
        person.fails("apply --app 3 --atomic", "kubectl rollout resume deployment/web -n default").await;
        person.ok("rollback --wait").await;
        assert_eq!(server.events(), "undo 1, web 1");
    });
}

#[test]
fn an_application_that_helm_has_installed_is_taken_over() {
    let settings = |version: &str| {
        let labels = json!({
            "app.kubernetes.io/name": "shop", "app.kubernetes.io/instance": "rqdb", "app.kubernetes.io/managed-by": "rqchart",
        });
        let metadata = json!({ "name": "web", "labels": labels });
        let object =
            json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": { "version": version } });
        format!("apply --object {object}")
    };
    in_namespace(async |server, person| {
        person.ok(&settings("1")).await;
        server.delete("secrets/rqchart.rqdb.v1");
        let annotations = json!({ "meta.helm.sh/release-name": "rqdb", "meta.helm.sh/release-namespace": "default" });
        let marks =
            json!({ "metadata": { "annotations": annotations, "labels": { "app.kubernetes.io/managed-by": "Helm" } } });
        for object in ["statefulsets/rqdb", "configmaps/web"] {
            server.patch(object, marks.clone());
        }
        person.fails(&settings("2"), "Helm manages this release").await;
        person.ok(&format!("{} --take-over", settings("2"))).await;
        assert_eq!(server.get("configmaps", "web").unwrap()["data"]["version"], "2");
    });
}

#[test]
fn a_secret_that_a_custom_resource_names_may_still_be_missing() {
    let mut web = crate::workloads::objects("1").swap_remove(1);
    web["spec"]["template"]["spec"]["containers"][0]["envFrom"] = json!([{ "secretRef": { "name": "token" } }]);
    for (target, is_refused) in [("token", false), ("other", true)] {
        let source = json!({
            "apiVersion": "external-secrets.io/v1", "kind": "ExternalSecret", "metadata": { "name": "vault" },
            "spec": { "target": { "name": target } },
        });
        in_namespace(async |_, person| {
            let desired = desired(&format!("--object {web} --object {source}"));
            let change = Box::pin(person.cluster.prepare_apply(&desired, &person.options(""))).await.unwrap();
            let is_warned = change.warnings.iter().any(|it| it.starts_with("unless ExternalSecret/vault creates it"));
            assert_eq!([change.obstacles.iter().any(|it| it.id == "missing-object"), !is_warned], [is_refused; 2]);
        });
    }
}

#[test]
fn a_plan_says_that_a_deployment_stops_if_its_pods_cannot_run_side_by_side() {
    with_application(async |_, person| {
        let mut objects = crate::workloads::objects("2");
        crate::workloads::change_selector(&mut objects);
        objects[1]["spec"]["strategy"] = json!({ "type": "Recreate" });
        let flags: Vec<_> = objects.iter().map(|object| format!("--object {object}")).collect();
        let change = Box::pin(person.cluster.prepare_apply(&desired(&flags.join(" ")), &person.options(""))).await;
        let plan = direct_text(&change.unwrap().plan).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(plan.contains("It stops until its new pods are ready") && !plan.contains("web-next"), "{plan}");
    });
}
