//! Tests that alerts, runbooks and the dashboard only use what exists.

use std::collections::BTreeSet;

use rqchart::Manifest;
use rqchart::internal::chart::embedded_file;
use rqchart::internal::import::manifests::convert;
use rqchart::internal::objects;
use rqchart_core::internal::metrics::METRICS;
use rqchart_core::internal::topology::ALERTS;
use rqchart_core::settings::AlertName;
use serde_json::{Value, json};

use crate::{release, render};

/// Returns the names of rqlite's metrics in a text.
fn metrics_in(text: &str) -> BTreeSet<&str> {
    let words = text.split(|c: char| !(c.is_ascii_alphanumeric() || c == '_'));
    words.filter(|word| word.starts_with("rqlite_")).collect()
}

/// Returns the names that the exporter doesn't have.
fn unknown(text: &str) -> Vec<&str> {
    let known = |word: &&str| METRICS.iter().any(|metric| metric.name == *word);
    metrics_in(text).into_iter().filter(|word| !known(word)).collect()
}

/// Returns the objects of a release to which all alerts apply.
fn with_all_features(disabled: &[AlertName]) -> Vec<Manifest> {
    let values = json!({
        "metrics": { "exporter": { "enabled": true }, "alerts": { "enabled": true, "disabled": disabled } },
        "cdc": { "endpoint": "http://example.com/" },
        "extraArgs": ["-auto-backup=/etc/backup.json"],
        "tls": { "node": { "issuer": { "name": "ca" } } },
    });
    objects::parse(&render(&values, &release("rqdb", "default")).documents).unwrap()
}

/// Returns all alerts.
fn rules() -> Vec<Value> {
    rules_in(&with_all_features(&[]))
}

fn rules_in(manifests: &[Manifest]) -> Vec<Value> {
    let rule = manifests.iter().find(|manifest| manifest.kind == "PrometheusRule").unwrap();
    rule.object.pointer("/spec/groups/0/rules").unwrap().as_array().unwrap().clone()
}

#[test]
fn alerts_use_metrics_of_the_exporter() {
    let rules = rules();
    assert_eq!(rules.len(), ALERTS.len());
    for rule in &rules {
        let expr = rule["expr"].as_str().unwrap();
        assert_eq!(unknown(expr), [""; 0], "{}", rule["alert"]);
        assert!(expr.contains(r#"namespace="default""#), "{}", rule["alert"]);
    }
}

#[test]
fn each_alert_is_disabled_by_its_own_name_only() {
    for name in ALERTS {
        let mut others = rules();
        others.retain(|rule| rule["alert"] != json!(name));
        assert_eq!(rules_in(&with_all_features(&[*name])), others, "{name:?}");
    }
}

#[test]
fn an_import_finds_the_disabled_alerts() {
    let disabled = [AlertName::RqliteCapacityLow, AlertName::RqliteCertificateExpiring];
    let imported = convert(&with_all_features(&disabled), None).unwrap();
    assert_eq!(imported.values["metrics"]["alerts"]["disabled"], json!(disabled));
}

#[test]
fn each_alert_has_a_runbook() {
    let page = include_str!("../../docs/operations.md");
    let headings: BTreeSet<_> =
        page.lines().filter_map(|line| line.strip_prefix("### ")).filter(|line| line.starts_with("Rqlite")).collect();
    let alerts = rules();
    let named: BTreeSet<_> = alerts.iter().map(|rule| rule["alert"].as_str().unwrap()).collect();
    assert_eq!(headings, named);
    for rule in &alerts {
        // GitHub's anchor of a heading is in lower case.
        let url = rule["annotations"]["runbook_url"].as_str().unwrap();
        let anchor = url.rsplit_once("/docs/operations.md#").unwrap().1;
        assert_eq!(anchor, rule["alert"].as_str().unwrap().to_lowercase());
    }
}

#[test]
fn alerts_depend_on_the_features_in_use() {
    let alerts = |values: Value| {
        let mut values = values;
        values["metrics"] =
            json!({ "exporter": { "enabled": true }, "alerts": { "enabled": true, "disabled": ["RqliteWalLarge"] } });
        let documents = render(&values, &release("rqdb", "default")).documents;
        let text = documents.into_iter().find(|document| document.text.contains("kind: PrometheusRule")).unwrap().text;
        ["RqliteNoLeader", "RqliteWalLarge", "RqliteBackupOld", "RqliteCdcBacklog"].map(|name| text.contains(name))
    };
    assert_eq!(alerts(json!({})), [true, false, false, false]);
    assert_eq!(alerts(json!({ "cdc": { "endpoint": "https://example.com" } })), [true, false, false, true]);
    assert_eq!(alerts(json!({ "extraArgs": ["-auto-backup=/tmp/x"] })), [true, false, true, false]);
}

#[test]
fn the_dashboard_uses_metrics_of_the_exporter() {
    let text = embedded_file("dashboards/rqlite.json").unwrap();
    let dashboard: Value = text.parse().unwrap();
    assert!(dashboard["schemaVersion"].is_u64() && dashboard.get("id").is_none(), "an id is assigned at import");
    assert!(metrics_in(text).len() > 25);
    assert_eq!(unknown(text), [""; 0]);
    let variables = dashboard.pointer("/templating/list").unwrap().as_array().unwrap();
    let names: Vec<_> = variables.iter().map(|variable| variable["name"].as_str().unwrap()).collect();
    assert_eq!(names, ["datasource", "namespace", "release"]);
    let mut ids = BTreeSet::new();
    for panel in dashboard["panels"].as_array().unwrap() {
        assert!(ids.insert(panel["id"].as_u64().unwrap()), "{}", panel["title"]);
        for target in panel["targets"].as_array().into_iter().flatten() {
            let expr = target["expr"].as_str().unwrap();
            let selectors = expr.matches(r#"namespace="$namespace",pod=~"$release-[0-9]+""#).count();
            assert!(selectors > 0 && selectors == expr.matches("rqlite_").count(), "{expr}");
        }
    }
}

#[test]
fn no_password_is_outside_of_secrets() {
    let values = json!({
        "auth": {
            "users": [{ "username": "app", "password": "pw-of-app", "permissions": ["all"] }],
            "probePassword": "pw-of-probe", "memberPassword": "pw-of-member",
        },
        "metrics": { "exporter": { "enabled": true } },
    });
    for document in render(&values, &release("rqdb", "default")).documents {
        assert!(document.text.contains("kind: Secret\n") || !document.text.contains("pw-of-"), "{}", document.template);
    }
}

#[test]
fn a_changed_configuration_of_the_exporter_restarts_pods() {
    let checksum = |more: Value| {
        let mut values = more;
        values["metrics"] = json!({ "exporter": { "enabled": true, "allowAnyScraper": true } });
        let documents = render(&values, &release("rqdb", "default")).documents;
        let text = documents.into_iter().find(|document| document.text.contains("kind: StatefulSet")).unwrap().text;
        text.lines().find(|line| line.contains("rqchart/metrics-checksum")).unwrap().to_owned()
    };
    let plain = checksum(json!({}));
    assert_eq!(plain, checksum(json!({ "replicas": 5 })));
    assert_ne!(plain, checksum(json!({ "auth": { "existingSecret": "users" } })));
}
