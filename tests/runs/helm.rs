//! An application that has a life of its own: it comes after its database, or from Helm, and goes back.

use std::io::Write as _;
use std::sync::{Arc, Mutex};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use flate2::Compression;
use flate2::write::GzEncoder;
use rqchart::internal::views::{ObjectExt as _, ObjectView};
use rqchart_live::{Change, ProblemKind, Revision};
use rqchart_tests::sample::sample;
use serde_json::{Value, json};

use crate::person::{Person, block_on, desired, folder, in_namespace, namespace};
use crate::server::Server;
use crate::workloads;

const DELETE_RECORD: &str = "kubectl delete secret -l owner=helm,name=shop -n default";

/// Returns the flag for a Job that is a hook.
fn hook(name: &str, version: &str, events: &str) -> String {
    let mut job = workloads::objects(version).swap_remove(2);
    job["metadata"] = json!({ "name": name, "annotations": { "helm.sh/hook": events } });
    format!("--object {job}")
}

/// Returns a line that applies a version with a seed.
fn apply(version: &str, flags: &str) -> String {
    format!("apply --piped --app {version} {} {flags}", hook("seed", version, "post-install"))
}

fn helm_marks() -> Value {
    json!({ "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" })
}

fn config_map(name: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": name }, "data": { "a": "b" } })
}

/// Stores a revision of the release `shop` as Helm does.
fn store_record(server: &Server, number: u32, status: &str, objects: &[Value]) {
    let is_hook = |object: &&Value| ObjectView(object).annotation("helm.sh/hook").is_some();
    let (hooks, objects): (Vec<_>, Vec<_>) = objects.iter().partition(is_hook);
    let manifest: Vec<_> = objects.iter().map(|object| format!("---\n{object}\n")).collect();
    let hooks: Vec<_> = hooks.iter().map(|hook| json!({ "manifest": hook.to_string() })).collect();
    let mut packer = GzEncoder::new(Vec::new(), Compression::fast());
    packer.write_all(json!({ "manifest": manifest.concat(), "hooks": hooks }).to_string().as_bytes()).unwrap();
    let release = BASE64_STANDARD.encode(BASE64_STANDARD.encode(packer.finish().unwrap()));
    let labels = json!({ "owner": "helm", "name": "shop", "status": status, "version": number.to_string() });
    let metadata = json!({ "name": format!("sh.helm.release.v1.shop.v{number}"), "labels": labels });
    server.create("secrets", json!({ "metadata": metadata, "data": { "release": release } }));
}

/// Creates or changes the ordinary ones among some objects, as a tool with these annotations does.
fn deploy(server: &Server, objects: &[Value], marks: &Value) {
    for mut object in objects.iter().filter(|it| it["kind"] != "Job").cloned() {
        let resource = format!("{}s", object["kind"].as_str().unwrap().to_lowercase());
        let name = ObjectView(&object).name().to_owned();
        object["metadata"]["annotations"] = marks.clone();
        match server.get(&resource, &name) {
            Some(_) => server.patch(&format!("{resource}/{name}"), object),
            None => server.create(&resource, object),
        }
    }
    server.take_events();
}

/// Installs version 1, with more objects.
pub fn helm_install(server: &Server, more: &[Value]) {
    let objects = [workloads::objects("1").as_slice(), more].concat();
    deploy(server, &objects, &helm_marks());
    store_record(server, 1, "deployed", &objects);
}

async fn plan(person: &Person, line: &str) -> Change {
    Box::pin(person.cluster.prepare_apply(&desired(line), &person.options(line))).await.unwrap()
}

async fn record_advice(person: &Person) -> Vec<String> {
    let problems = person.problems().await.into_iter().filter(|it| it.id == ProblemKind::HelmRecordLeft);
    problems.map(|problem| problem.next).collect()
}

fn has_our_marks(server: &Server, resource: &str, name: &str) -> bool {
    server.get(resource, name).unwrap()["metadata"].to_string().contains("rqchart/")
}

#[test]
fn the_first_workload_is_the_install_of_the_application() {
    in_namespace(async |server, person| {
        person.ok("apply").await;
        assert!(plan(person, &apply("1", "")).await.describe_application().unwrap().contains("the install"));
        person.fails(&apply("1broken", "--atomic"), "last working state").await;
        server.take_events();
        for (line, events) in [
            (apply("1", ""), "migrate 1, web 1, notify 1, seed 1"),
            (apply("2", ""), "migrate 2, web 2, notify 2"),
            ("apply --allow dropped-manifests".to_owned(), ""),
            (apply("3", ""), "migrate 3, web 3, notify 3"),
        ] {
            person.ok(&line).await;
            assert_eq!(server.take_events(), events, "{line}");
        }
    });
}

#[test]
fn an_application_that_runs_is_upgraded_and_can_go_back() {
    let argo_cd = json!({ "argocd.argoproj.io/tracking-id": "shop:apps/Deployment:default/web" });
    for (marks, has_record, has_database, origin) in sample([
        (helm_marks(), true, false, "revision 1 of the Helm release shop"),
        (helm_marks(), true, true, "revision 1 of the Helm release shop"),
        (helm_marks(), false, false, "the objects of the Helm release shop"),
        (argo_cd, false, true, "the objects of the Application shop of Argo CD"),
        (json!({}), false, false, "the objects that were running"),
    ]) {
        in_namespace(async |server, person| {
            if has_database {
                person.ok("apply").await;
            }
            deploy(server, &workloads::objects("1"), &marks);
            if has_record {
                store_record(server, 1, "deployed", &workloads::objects("1"));
            }
            let flag = if marks == json!({}) { "" } else { "--take-over" };
            assert_eq!(plan(person, &apply("2", "")).await.owner.is_some(), !flag.is_empty(), "{origin}");
            assert!(plan(person, &apply("2", flag)).await.describe_application().unwrap().contains(origin));

            person.fails(&apply("2broken", &format!("{flag} --atomic")), "last working state").await;
            assert_eq!(server.take_events(), "migrate 2broken, web 2broken, web 1", "{origin}");
            person.ok(&apply("3", "--wait")).await;
            assert_eq!(server.take_events(), "migrate 3, web 3, notify 3", "{origin}");
            let volumes = server.volumes();
            person.ok(if has_database { "rollback --application" } else { "rollback" }).await;
            assert_eq!(server.take_events(), if has_record { "undo 1, web 1" } else { "web 1" }, "{origin}");
            assert!(server.get("statefulsets", "rqdb").is_some() && server.volumes() == volumes, "{origin}");
        });
    }
}

#[test]
fn the_way_back_is_the_revision_that_helm_has_deployed() {
    in_namespace(async |server, person| {
        helm_install(server, &[]);
        deploy(server, &workloads::objects("2broken"), &helm_marks());
        store_record(server, 2, "pending-upgrade", &workloads::objects("2broken"));
        person.fails(&apply("3", "--take-over"), "[helm-pending]").await;
        server.patch("secrets/sh.helm.release.v1.shop.v2", json!({ "metadata": { "labels": { "status": "failed" } } }));
        person.fails(&apply("3broken", "--take-over --atomic"), "last working state").await;
        assert_eq!(server.running().as_deref(), Some("1"));
    });
}

#[test]
fn an_unchanged_application_gets_its_migration_in_a_take_over() {
    in_namespace(async |server, person| {
        helm_install(server, &[]);
        person.ok("apply --piped --app 1 --take-over").await;
        assert_eq!(server.take_events(), "migrate 1, notify 1");
        person.ok("apply --piped --app 1 --take-over").await;
        assert_eq!(server.take_events(), "");
    });
}

#[test]
fn a_take_over_deletes_nothing_and_the_record_stays_while_helm_uses_it() {
    in_namespace(async |server, person| {
        let mut rqlite = workloads::objects("1").swap_remove(1);
        rqlite["metadata"] = json!({ "name": "old-db" });
        rqlite["spec"]["template"]["spec"]["containers"][0]["image"] = "rqlite/rqlite:9.0.0".into();
        helm_install(server, &[config_map("old"), rqlite]);
        let warnings = plan(person, &apply("2", "--take-over")).await.warnings.join("\n");
        for expected in ["kubectl delete configmap old -n default", "rqchart restore rqdb -n default --from old.sqlite"]
        {
            assert!(warnings.contains(expected), "{warnings}");
        }
        assert!(!warnings.contains(DELETE_RECORD), "{warnings}");

        for line in [&apply("2", "--take-over"), &apply("3", ""), "rollback 1", &apply("4", "")] {
            person.ok(line).await;
            assert!(!has_our_marks(server, "configmaps", "old") && !has_our_marks(server, "deployments", "old-db"));
        }
        assert!(record_advice(person).await[0].starts_with("Keep the record"));
        server.delete("configmaps/old");
        server.delete("deployments/old-db");
        assert_eq!(record_advice(person).await, [DELETE_RECORD]);
        server.delete("secrets/sh.helm.release.v1.shop.v1");
        assert_eq!(record_advice(person).await, [""; 0]);

        person.ok("rollback --application 1").await;
        assert!(server.get("configmaps", "old").is_some(), "that version needs it");
        assert!(server.get("deployments", "old-db").is_none(), "it would be an empty database");
    });
}

#[test]
fn without_manifests_only_the_database_is_taken() {
    in_namespace(async |server, person| {
        person.ok("apply").await;
        server.patch("statefulsets/rqdb", json!({ "metadata": { "annotations": helm_marks() } }));
        let set = json!({ "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": { "name": "rqdb" } });
        store_record(server, 1, "deployed", std::slice::from_ref(&set));
        assert!(plan(person, "--take-over").await.warnings.iter().any(|warning| warning.ends_with(DELETE_RECORD)));

        server.delete("secrets/sh.helm.release.v1.shop.v1");
        deploy(server, &workloads::objects("1"), &helm_marks());
        store_record(server, 1, "deployed", &[workloads::objects("1"), vec![set]].concat());
        person.ok("apply --take-over").await;
        let advice = record_advice(person).await.concat();
        assert!(advice.ends_with("annotate statefulset/rqdb helm.sh/resource-policy=keep -n default"), "{advice}");
        person.ok("delete").await;
        assert!(server.running().is_some() && !has_our_marks(server, "deployments", "web"));
    });
}

#[test]
fn an_interrupted_take_over_keeps_its_way_back() {
    let (start, folder) = (namespace(1), folder(&[]));
    helm_install(&start, &[]);
    let states = Arc::new(Mutex::new(Vec::new()));
    let recorded = Arc::clone(&states);
    *start.observer.lock().unwrap() = Some(Box::new(move |server| recorded.lock().unwrap().push(server.to_json())));
    let line = apply("2", "--take-over");
    block_on(async { Person::new(&start, &folder, |_| {}).ok(&line).await });
    let states = std::mem::take(&mut *states.lock().unwrap());
    for state in sample(&states) {
        let server = Server::from_json(state.clone());
        block_on(async {
            let person = Person::new(&server, &folder, |_| {});
            person.ok(&line).await;
            assert_eq!(server.take_events(), "migrate 2, web 2, notify 2");
            person.ok("rollback --application").await;
            assert_eq!(server.take_events(), "undo 1, web 1");
        });
    }
}

#[test]
fn another_command_does_not_finish_a_take_over() {
    let (start, folder) = (namespace(1), folder(&[]));
    helm_install(&start, &[]);
    let state = Arc::new(Mutex::new(None));
    let recorded = Arc::clone(&state);
    *start.observer.lock().unwrap() = Some(Box::new(move |server| {
        if server.get("secrets", "rqchart.rqdb.v2").is_some() {
            recorded.lock().unwrap().get_or_insert_with(|| server.fork());
        }
    }));
    block_on(async { Person::new(&start, &folder, |_| {}).ok(&apply("2", "--take-over")).await });
    let server = state.lock().unwrap().take().unwrap();
    block_on(async { Person::new(&server, &folder, |_| {}).ok("apply").await });
    assert_eq!(server.get("deployments", "web").unwrap()["metadata"]["annotations"], helm_marks());
    assert_eq!((server.take_events(), server.database_of_clients().is_some()), (String::new(), true));
}

#[test]
fn a_take_over_and_its_way_back_work_with_a_pod_down() {
    in_namespace(async |server, person| {
        person.ok("apply").await;
        helm_install(server, &[]);
        server.keep_down(&["rqdb-2"]);
        person.ok(&apply("2", "--take-over --wait")).await;
        person.ok("rollback --application").await;
        assert_eq!(server.take_events(), "migrate 2, web 2, notify 2, undo 1, web 1");
    });
}

#[test]
fn an_application_goes_back_to_helm() {
    for (line, deletes_database) in [("apply", false), ("delete --delete-volumes", true)] {
        in_namespace(async |server, person| {
            person.ok(&apply("1", "")).await;
            helm_install(server, &[]);
            assert_eq!(record_advice(person).await, [""; 0]);
            for version in ["1", "2"] {
                let change = plan(person, &apply(version, "")).await;
                assert!(change.owner.is_some() && change.describe_other_tool().unwrap().contains("Deployment/web"));
            }
            person.ok(line).await;
            assert_eq!(server.get("statefulsets", "rqdb").is_none(), deletes_database);
            for (resource, name) in [("deployments", "web"), ("configmaps", "web"), ("jobs", "migrate")] {
                assert!(!has_our_marks(server, resource, name), "{line}: {resource}/{name}");
            }
            if !deletes_database {
                person.ok("delete --delete-volumes").await;
            }
            assert_eq!((server.take_events(), server.running()), (String::new(), Some("1".to_owned())), "{line}");
            assert!(server.get("jobs", "migrate").is_some(), "{line}");
        });
    }
}

#[test]
fn an_interrupted_upgrade_runs_no_hook_for_an_application_of_helm() {
    in_namespace(async |server, person| {
        person.ok(&apply("1", "")).await;
        server.workloads.lock().unwrap().endless = Some("migrate");
        person.fails(&apply("2", ""), "unfinished").await;
        server.remove_faults();
        helm_install(server, &[]);
        person.fails(&apply("2", ""), "Helm manages").await;
        assert_eq!((server.take_events(), server.running()), (String::new(), Some("1".to_owned())));
    });
}

#[test]
fn the_database_of_an_exported_chart_loses_only_the_marks_of_rqchart() {
    in_namespace(async |server, person| {
        person.ok("apply").await;
        let managers =
            json!([{ "manager": "rqchart", "operation": "Apply" }, { "manager": "helm", "operation": "Apply" }]);
        for object in desired("").objects() {
            let resource = rqchart_core::internal::kinds::find(&object.kind).unwrap().resource();
            let metadata = json!({ "annotations": helm_marks(), "managedFields": managers });
            server.patch(&format!("{resource}/{}", object.name), json!({ "metadata": metadata }));
        }
        let volumes = server.volumes();
        person.ok("delete --delete-volumes").await;
        assert_eq!(server.get("statefulsets", "rqdb").unwrap()["metadata"]["managedFields"], json!([managers[1]]));
        assert!(server.volumes() == volumes && server.database_of_clients().is_some());
        assert_eq!(person.cluster.history("rqdb").await.unwrap().len(), 0);
        person.fails("delete", "Helm manages this release").await;
    });
}

#[test]
fn hooks_of_different_events_share_a_name() {
    in_namespace(async |server, person| {
        let hooks = [hook("schema", "new", "pre-install"), hook("schema", "newer", "pre-upgrade")].join(" ");
        for (version, expected) in [("1", "schema new,"), ("2", "schema newer,")] {
            person.ok(&format!("apply --piped --app {version} {hooks}")).await;
            let events = server.take_events();
            assert!(events.contains(expected) && events.matches("schema").count() == 1, "{events}");
        }
    });
}

/// Returns the flags for ConfigMaps that take about so many KiB when they are compressed.
fn large_objects(version: &str, kibibytes: usize) -> String {
    let checksum = |number: usize| rqchart_core::internal::topology::checksum([version, &number.to_string()]);
    let object = |index: usize| {
        let mut object = config_map(&format!("data-{index}"));
        object["data"]["a"] = (0..2800).map(|line| checksum(index * 2800 + line)).collect::<String>().into();
        format!("--object {object}")
    };
    (0..kibibytes / 100).map(object).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_release_that_could_be_installed_can_be_changed() {
    in_namespace(async |server, person| {
        let line = |version: &str, flags: &str| {
            format!("apply --piped --app {version} {} {flags}", large_objects(version, 800))
        };
        let too_large = format!("apply --piped --app 1 {}", large_objects("1", 1000));
        assert!(plan(person, &too_large).await.obstacles[0].message.contains("896 KiB"));
        person.ok(&line("1", "")).await;
        let text = || format!("{:.64}", server.get("configmaps", "data-0").unwrap()["data"]["a"].as_str().unwrap());
        let first = text();
        assert!(person.run(&line("2broken", "--atomic")).await.is_err());
        assert_eq!(text(), first);
        person.ok(&line("1", "--set revision=b")).await;
        assert_eq!(person.cluster.history("rqdb").await.unwrap().len(), 3);
        let parts = || server.list("secrets").iter().filter(|it| it["data"]["piece"].is_string()).count();
        assert_eq!(parts(), 1, "only the revision that has failed keeps its journal");
        person.ok("delete").await;
        assert_eq!(parts(), 0);
    });
}

#[test]
fn a_revision_names_the_main_chart_of_its_application() {
    let object = |template: &str, name: &str, chart: &str, version: &str| {
        let mut object = config_map(name);
        object["metadata"]["labels"] = json!({ "helm.sh/chart": chart, "app.kubernetes.io/version": version });
        format!("---\n# Source: {template}\n{}", rqchart::internal::yaml_document(&object))
    };
    in_namespace(async |_, person| {
        for version in ["1", "2"] {
            let text = [
                object("shop/charts/cache/templates/a.yaml", "a", "cache-7.0.0", "7"),
                object("shop/templates/b.yaml", "b", &format!("shop-{version}.0.0"), version),
            ];
            let application = rqchart::Application::new("helm", &text.concat());
            let (renderer, target) = (rqchart::Renderer::built_in(), rqchart::Target::new("rqdb", "default"));
            let values = [rqchart::values::Layer::Set("auth.openTo=namespace")];
            let desired = rqchart_live::Desired::render_with(&renderer, &target, &values, &application).unwrap();
            Box::pin(person.cluster.deploy(&desired, &person.options(""))).await.unwrap();
        }
        person.ok("rollback").await;
        let describe =
            |it: &Revision| format!("{} {}", it.application_chart().unwrap(), it.application_version().unwrap());
        let charts: Vec<_> = person.cluster.history("rqdb").await.unwrap().iter().map(describe).collect();
        assert_eq!(charts, ["shop-1.0.0 1", "shop-2.0.0 2", "shop-1.0.0 1"]);
    });
}
