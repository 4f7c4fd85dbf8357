//! Nothing is lost because something was left out.

use std::collections::BTreeSet;

use rqchart::values::Layer;
use rqchart::{Application, Renderer, Target};
use rqchart_live::Desired;
use rqchart_tests::sample::{is_quick, sample};
use serde_json::{Value, json};

use crate::person::{Person, chart, in_namespace};
use crate::server::Server;
use crate::workloads;

fn everything() -> Value {
    let keys = json!({ "name": "keys" });
    json!({
        "auth": { "generate": true },
        "tls": { "node": { "generate": true } },
        "networkPolicy": { "clients": [{ "podSelector": { "matchLabels": { "app": "web" } } }] },
        "backup": {
            "automatic": { "s3": { "bucket": "uploads", "path": "rqdb", "region": "r", "credentialsSecret": keys } },
            "scheduled": {
                "schedule": "@daily",
                "s3": { "bucket": "copies", "region": "r", "credentialsSecret": keys },
                "encryption": { "secretName": "keys", "allowPlainUploads": true },
            },
        },
        "podLabels": { "team": "shop" },
    })
}

/// Returns `None` for invalid values.
fn desired(values: &Value, has_chart: bool, objects: &[Value]) -> Option<Desired> {
    let renderer = if has_chart { Renderer::new(chart()).unwrap() } else { Renderer::built_in() };
    let list = json!({ "apiVersion": "v1", "kind": "List", "items": objects }).to_string();
    let manifests = if objects.is_empty() { Application::default() } else { Application::new("<stdin>", &list) };
    let (values, target) = (values.to_string(), Target::new("rqdb", "default"));
    Desired::render_with(&renderer, &target, &[Layer::Set("replicas=1"), Layer::SetJson(&values)], &manifests).ok()
}

/// Returns the JSON pointers of all keys.
fn keys(values: &Value, prefix: &str) -> Vec<String> {
    let with_inner = |(key, value)| [vec![format!("{prefix}/{key}")], keys(value, &format!("{prefix}/{key}"))].concat();
    values.as_object().into_iter().flatten().flat_map(with_inner).collect()
}

fn without(mut values: Value, pointer: &str) -> Value {
    let (parent, key) = pointer.rsplit_once('/').unwrap();
    values.pointer_mut(parent).unwrap().as_object_mut().unwrap().remove(key);
    values
}

/// Reads the protections and the application from the objects, without the planner's help.
fn assert_whole(server: &Server, case: &str) {
    let text = |resource| server.list(resource).iter().map(ToString::to_string).collect::<String>();
    for flag in ["-auth=", "-node-cert=", "-node-verify-client", "-auto-backup="] {
        assert!(text("statefulsets").contains(flag), "without {case}, rqlited lacks {flag}");
    }
    assert!(text("cronjobs").contains("ENCRYPTION_KEY"), "without {case}, there are no encrypted backups");
    let policy = server.get("networkpolicies", "rqdb").unwrap_or_default();
    assert!(policy["spec"]["ingress"][0]["from"].is_array(), "without {case}, everybody gets in");
    assert!(server.get("configmaps", "page").is_some(), "without {case}, the chart is gone");
    assert_eq!(server.running().as_deref(), Some("1"), "without {case}");
}

async fn install(server: &Server, person: &Person) -> Desired {
    let data = json!({ "access-key-id": "YQ==", "secret-access-key": "Yg==", "key": "Yw==" });
    server.create("secrets", json!({ "metadata": { "name": "keys" }, "data": data }));
    let whole = desired(&everything(), true, &workloads::objects("1")).unwrap();
    Box::pin(person.cluster.deploy(&whole, &person.options(""))).await.unwrap();
    whole
}

#[test]
fn a_run_without_any_one_key_or_input_is_refused_or_loses_nothing() {
    in_namespace(async |server, person| {
        let (whole, application) = (install(server, person).await, workloads::objects("1"));
        let other_chart: Vec<Value> =
            serde_json::from_str(&json!(application).to_string().replace("web", "blog")).unwrap();
        let mut cases = vec![
            ("the chart".to_owned(), desired(&everything(), false, &application)),
            ("the manifests".to_owned(), desired(&everything(), true, &[])),
            ("its own manifests".to_owned(), desired(&everything(), true, &other_chart)),
            ("the values".to_owned(), desired(&json!({}), true, &application)),
        ];
        for key in keys(&everything(), "") {
            cases.push((key.clone(), desired(&without(everything(), &key), true, &application)));
        }
        let (mut ids, mut accepted) = (BTreeSet::new(), Vec::new());
        for (case, desired) in sample(cases.into_iter().filter_map(|(case, desired)| Some((case, desired?)))) {
            match Box::pin(person.cluster.deploy(&desired, &person.options(""))).await {
                Ok(_) => accepted.push(case.clone()),
                Err(error) => ids.extend(error.obstacles().iter().filter(|it| it.can_be_allowed).map(|it| it.id)),
            }
            assert_whole(server, &case);
            Box::pin(person.cluster.deploy(&whole, &person.options(""))).await.unwrap();
        }
        let expected = "application-replaced automatic-backups-removed backup-encryption-removed dropped-chart dropped-manifests \
                        network-policy-removed node-tls-removed scheduled-backups-removed users-removed";
        if !is_quick() {
            assert_eq!(Vec::from_iter(ids).join(" "), expected);
            assert!(accepted.contains(&"/podLabels".to_owned()), "{accepted:?}");
        }
    });
}

#[test]
fn everyday_changes_and_explicit_pauses_need_no_flag() {
    in_namespace(async |server, person| {
        let whole = install(server, person).await;
        for (pointer, key, value) in sample([
            ("/backup/scheduled", "keep", json!(1)),
            ("/backup/scheduled", "schedule", json!("@weekly")),
            ("/backup", "suspendAutomatic", json!(true)),
            ("", "paused", json!(true)),
        ]) {
            let mut values = everything();
            values.pointer_mut(pointer).unwrap()[key] = value;
            for desired in [&desired(&values, true, &workloads::objects("1")).unwrap(), &whole] {
                let result = Box::pin(person.cluster.deploy(desired, &person.options(""))).await;
                result.unwrap_or_else(|error| panic!("{key}: {error}"));
            }
        }
    });
}

#[test]
fn a_rollback_needs_consent_unless_it_undoes_a_failure() {
    in_namespace(async |server, person| {
        person.ok("apply").await;
        person.fails("apply --set auth.generate=true --app 1broken --wait", "web").await;
        person.ok("rollback").await;
        assert_eq!(server.list("deployments").len(), 0);

        person.ok("apply --set auth.generate=true --app 1").await;
        let refusal = person.fails("rollback", "[users-removed]").await;
        assert!(refusal.contains("[application-removed]"), "{refusal}");
        person.fails("rollback --allow users-removed", "[application-removed]").await;
        person.ok("rollback --allow users-removed --allow application-removed").await;
    });
}

#[test]
fn only_a_way_in_without_a_password_needs_consent() {
    in_namespace(async |_, person| {
        let (open, published) = ("apply --set auth.openTo=all", "services.client.type=NodePort");
        person.ok(open).await;
        person.fails(&format!("{open},{published}"), "[open-to-outside]").await;
        person.ok(&format!("{open},auth.generate=true")).await;
        person.ok(&format!("{open},auth.generate=true,{published}")).await;
    });
}

#[test]
fn only_a_first_install_is_refused_for_a_random_default() {
    in_namespace(async |_, person| {
        let with_default =
            |value: &str| format!("apply --set initSql.text=CREATE/**/TABLE/**/t(a/**/DEFAULT({value}))");
        person.fails(&with_default("random()"), "[random-values] initSql.text has the default of t.a").await;
        person.ok(&with_default("date()")).await;
        person.ok(&with_default("random()")).await;
    });
}
