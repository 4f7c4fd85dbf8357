//! A release beside a twin, with the Secret of another release, and with overwritten labels.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart_live::ProblemKind;
use serde_json::{Value, json};

use crate::person::{Person, desired, in_namespace};
use crate::server::Server;

async fn find(person: &Person, id: ProblemKind) -> Option<rqchart_live::Problem> {
    person.problems().await.into_iter().find(|it| it.id == id)
}

/// Creates a copy of an object, renamed as kustomize does it. Labels and variables stay.
fn copy(server: &Server, resource: &str, name: &str) {
    let text = server.get(resource, name).unwrap().to_string().replace("rqdb-scripts", "rqdb-scripts-twin");
    let mut twin: Value = text.parse().unwrap();
    twin["metadata"]["name"] = format!("{name}-twin").into();
    server.create(resource, twin);
}

#[test]
fn a_twin_is_reported_but_readers_are_not() {
    in_namespace(async |server, person| {
        person.ok("apply").await;
        let readers = desired("--set readers.replicas=1").objects().to_vec();
        let readers = readers.into_iter().find(|it| it.kind == "StatefulSet" && it.name != "rqdb").unwrap();
        server.create("statefulsets", readers.object);
        assert_eq!(find(person, ProblemKind::ServiceShared).await, None);

        copy(server, "statefulsets", "rqdb");
        copy(server, "cronjobs", "rqdb-backup");
        let shared = find(person, ProblemKind::ServiceShared).await.unwrap();
        assert!(shared.is_error && shared.message.contains("StatefulSet/rqdb-twin, match"), "{shared:?}");
        assert!(shared.message.contains("Service/rqdb-client"), "{shared:?}");
        let names = find(person, ProblemKind::BackupNamesShared).await.unwrap();
        assert!(names.message.starts_with("CronJob/rqdb-backup and CronJob/rqdb-backup-twin"), "{names:?}");
    });
}

#[test]
fn an_address_of_another_release_is_named() {
    in_namespace(async |server, person| {
        let flags = "--set auth.existingSecret=users";
        let users = r#"[{"username": "admin", "password": "a", "perms": ["all"]}]"#;
        let keys = ["users.json", "probe-password", "member-password", "backup-password"];
        let data: Value = keys.into_iter().map(|key| (key, BASE64_STANDARD.encode(users))).collect();
        server.create(
            "secrets",
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "users" }, "data": data }),
        );
        person.ok(&format!("apply {flags}")).await;
        let other =
            rqchart::render("services: {client: {name: sql}}", &rqchart::Target::new("other", "default")).unwrap();
        server.create("services", other.objects().into_iter().find(|it| it.name == "sql").unwrap().object);
        server.create(
            "services",
            json!({ "metadata": { "name": "proxy-client" }, "spec": { "selector": { "app": "proxy" } } }),
        );
        for (address, is_foreign) in [
            ("http://rqdb-client.default.svc:4001", false),
            ("https://rqdb-client.default.svc.cluster.local/", false),
            ("http://rqdb-client:4001", false),
            ("https://db.example.com", false),
            ("http://proxy.other.svc", false),
            ("http://rqdb-client.production.svc:4001", true),
            ("http://app:hidden@rqdb-client.production:4001\n", true),
            ("http://shop-client:4001", true),
            ("http://sql.production.svc:80", true),
            ("http://rqdb-0.rqdb-headless.production.svc:4001", true),
            ("http://sql", true),
            ("http://proxy-client:4001", false),
        ] {
            server.patch("secrets/users", json!({ "data": { "address": BASE64_STANDARD.encode(address) } }));
            let change = Box::pin(person.cluster.prepare_apply(&desired(flags), &person.options(""))).await.unwrap();
            let warning = change.warnings.iter().find(|it| it.contains("another release"));
            let problem = find(person, ProblemKind::ForeignAddress).await;
            assert_eq!((warning.is_some(), problem.is_some()), (is_foreign, is_foreign), "{address}");
            assert!(warning.is_none_or(|it| it.contains("rqdb-client.default.svc:4001") && !it.contains("hidden")));
        }
    });
}

#[test]
fn a_release_with_another_managed_by_is_deleted_whole() {
    in_namespace(async |server, person| {
        for mut object in desired("").objects().iter().map(|it| it.object.clone()) {
            object["metadata"]["labels"]["app.kubernetes.io/managed-by"] = json!("kustomize-v5.7.1");
            let resource = format!("{}s", object["kind"].as_str().unwrap().to_lowercase()).replace("ys", "ies");
            server.create(&resource, object);
        }
        let labels = json!({ "app.kubernetes.io/name": "rqlite", "app.kubernetes.io/instance": "rqdb" });
        server.create("services", json!({ "metadata": { "name": "mine", "labels": labels } }));
        let deletion = Box::pin(person.cluster.prepare_delete("rqdb", true)).await.unwrap();
        assert_eq!(deletion.kept, ["Service/mine"]);
        assert!(deletion.shared[0].starts_with("Service/mine stays, because it has only some"), "{deletion:?}");
        person.ok("delete --delete-volumes").await;
        let kinds =
            ["services", "cronjobs", "configmaps", "serviceaccounts", "poddisruptionbudgets", "networkpolicies"];
        assert_eq!(kinds.map(|it| server.list(it).len()), [1, 0, 0, 0, 0, 0]);
    });
}
