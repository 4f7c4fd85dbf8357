//! Tests of the rules: for values with a mistake, they compare the severity, code and setting of each finding.
//!
//! Each module has a table of such values. A new rule needs a case there.

mod backup;
mod cluster;
mod first_start;
mod later;
mod monitoring;
mod network;
mod pods;
mod remote;
mod rqlited;
mod security;
mod storage;

use std::collections::BTreeSet;

use rqchart_core::internal::diagnostic::dotted;
use rqchart_core::internal::diagnostic::{Code, Finding, pointer_keys};
use rqchart_core::internal::rules;
use rqchart_core::internal::schema::{self, Dialect};
use rqchart_core::release::{ApiVersions, KubeVersion, Release};
use rqchart_core::settings::ApiVersion;
use rqchart_core::topology::Topology;
use rqchart_tests::version;
use serde_json::{Value, json};

/// Values, and the findings about them: `"error name-clash /ingress/hosts/1/host"`.
type Case = (Value, Vec<&'static str>);

fn cases() -> Vec<Case> {
    let modules = [
        backup::cases(),
        cluster::cases(),
        first_start::cases(),
        later::cases(),
        monitoring::cases(),
        monitoring::cdc_cases(),
        network::cases(),
        pods::cases(),
        rqlited::cases(),
        remote::cases(),
        security::cases(),
        storage::cases(),
    ];
    modules.into_iter().flatten().chain([(json!({}), Vec::new())]).collect()
}

fn findings(values: &Value) -> Vec<Finding> {
    findings_for(KubeVersion::DEFAULT, values)
}

fn release() -> Release {
    Release::new("rqdb", "default", version::chart(), KubeVersion::DEFAULT).unwrap()
}

fn findings_for(kube_version: KubeVersion, values: &Value) -> Vec<Finding> {
    let mut release = release();
    release.kube_version = kube_version;
    let mut values = values.clone();
    // Without users, many cases would also get warnings about open access.
    let has_own_users = values.get("auth").is_some();
    values.as_object_mut().unwrap().entry("auth").or_insert_with(|| json!({ "existingSecret": "users" }));
    let values = schema::read(&values).unwrap_or_else(|findings| panic!("{values}: {findings:?}"));
    let mut findings = rules::findings(&Topology::from_values(values, &release));
    // With these users, each case with an external Service would get this warning.
    findings.retain(|it| has_own_users || it.code != Code::PlainPasswords || !it.path.contains("service"));
    findings
}

/// An S3 object.
fn bucket() -> Value {
    json!({ "bucket": "b", "path": "p" })
}

/// Settings of `auth` with passwords for the pods, and more settings.
fn users(settings: &Value) -> Value {
    let mut auth = json!({ "users": [], "anonymous": ["ready"], "probePassword": "p", "memberPassword": "m" });
    auth.as_object_mut().unwrap().extend(settings.as_object().unwrap().clone());
    auth
}

#[test]
fn each_mistake_is_reported_once_with_its_code_and_setting() {
    for (values, expected) in cases() {
        let found = findings(&values);
        for finding in &found {
            let has_example = finding.code.examples().iter().any(|example| example.severity == finding.severity);
            assert!(has_example, "{} has no example as {}", finding.code, finding.severity);
        }
        let found: Vec<_> =
            found.iter().map(|found| format!("{} {} {}", found.severity, found.code, found.path)).collect();
        assert_eq!(found, expected, "{values}");
    }
}

#[test]
fn a_traffic_distribution_needs_the_kubernetes_version_that_added_it() {
    let cases = [("PreferClose", 31), ("PreferSameZone", 34), ("PreferSameNode", 34)];
    for (distribution, minor) in cases {
        let values = json!({ "services": { "client": { "trafficDistribution": distribution } } });
        let codes = |minor| {
            let found = findings_for(KubeVersion { major: 1, minor }, &values);
            found.iter().map(|finding| finding.code).collect::<Vec<_>>()
        };
        assert_eq!(codes(minor), []);
        assert_eq!(codes(minor - 1), [Code::KubernetesTooOld]);
    }
}

#[test]
fn an_unsupported_field_is_an_error_and_one_behind_a_feature_gate_a_warning() {
    let sleep = |seconds| json!({ "sleep": { "seconds": seconds } });
    let profile = json!({ "type": "RuntimeDefault" });
    let cases = [
        (
            json!({ "podSecurityContext": { "appArmorProfile": profile } }),
            "/podSecurityContext/appArmorProfile",
            30,
            30,
        ),
        (json!({ "securityContext": { "appArmorProfile": profile } }), "/securityContext/appArmorProfile", 30, 30),
        (
            json!({ "podSecurityContext": { "supplementalGroupsPolicy": "Strict" } }),
            "/podSecurityContext/supplementalGroupsPolicy",
            31,
            33,
        ),
        (json!({ "hostUsers": false }), "/hostUsers", 27, 33),
        (
            json!({ "storage": { "volumeAttributesClassName": "fast" }, "readers": { "replicas": 2 } }),
            "/storage/volumeAttributesClassName",
            29,
            34,
        ),
        (
            json!({ "readers": { "replicas": 2, "storage": { "volumeAttributesClassName": "fast" } } }),
            "/readers/storage/volumeAttributesClassName",
            29,
            34,
        ),
        (json!({ "lifecycle": { "preStop": sleep(5) } }), "/lifecycle/preStop", 29, 30),
        (json!({ "lifecycle": { "postStart": sleep(5) } }), "/lifecycle/postStart", 29, 30),
        (
            json!({ "extraInitContainers": [{ "name": "a", "image": "a", "restartPolicy": "Always" }] }),
            "/extraInitContainers/0/restartPolicy",
            28,
            29,
        ),
    ];
    for (values, path, known, on) in cases {
        for minor in 27..=34 {
            let found = findings_for(KubeVersion { major: 1, minor }, &values);
            let found: Vec<_> = found.iter().map(ToString::to_string).collect();
            let severity = if minor < known { "error" } else { "warning" };
            match &found[..] {
                [] => assert!(minor >= on, "there is no finding about {path} in 1.{minor}"),
                [one] => {
                    let path = dotted(path);
                    assert!(
                        minor < on && one.starts_with(&format!("{severity}[kubernetes-too-old]: {path}: ")),
                        "{one}"
                    );
                }
                more => panic!("{more:?}"),
            }
        }
    }
    let codes = |minor| {
        let found = findings_for(KubeVersion { major: 1, minor }, &json!({ "lifecycle": { "postStart": sleep(0) } }));
        found.iter().map(rqchart_core::diagnostic::Finding::is_error).collect::<Vec<_>>()
    };
    assert_eq!([codes(31), codes(32), codes(33)], [vec![true], vec![false], vec![]]);
}

#[test]
fn missing_apis_are_reported_only_if_the_available_ones_are_known() {
    let values = schema::read(&json!({ "auth": { "existingSecret": "users" }, "gateway": {
        "httpRoute": { "parentRefs": [{ "name": "g" }] },
        "tlsRoute": { "parentRefs": [{ "name": "g" }], "hostnames": ["a.example"] },
    } }));
    let values = values.unwrap();
    let found = |available: &[&str]| {
        let available: ApiVersions = available.iter().map(|text| ApiVersion::new(*text).unwrap()).collect();
        let findings = rules::findings(&Topology::from_values(values.clone(), &release().with_api_versions(available)));
        findings.iter().map(|found| format!("{} {}", found.code, found.path)).collect::<Vec<_>>()
    };
    let (http, tls) = ("api-missing /gateway/httpRoute/parentRefs", "api-missing /gateway/tlsRoute/parentRefs");
    assert_eq!(found(&[]), [""; 0]);
    assert_eq!(found(&["gateway.networking.k8s.io/v1"]), [""; 0]);
    assert_eq!(found(&["apps/v1"]), [http, tls]);
    assert_eq!(found(&["gateway.networking.k8s.io/v1/HTTPRoute"]), [tls]);
}

#[test]
fn every_finding_names_a_setting_that_exists() {
    let schema = schema::generate(Dialect::Draft2020);
    for finding in cases().iter().flat_map(|(values, _)| findings(values)) {
        let setting = pointer_keys(&finding.path).try_fold(&schema, |at, key| inner(at, &key, &schema));
        assert!(setting.is_some(), "there is no setting {}", finding.path);
    }
}

/// Returns the schema of a key's value or of a list's entry.
fn inner<'a>(schema: &'a Value, key: &str, root: &'a Value) -> Option<&'a Value> {
    let named = schema.pointer("/properties").and_then(|properties| properties.get(key));
    let pattern = || schema.get("patternProperties")?.as_object()?.values().next();
    let entry = || schema.get("items").filter(|_| key.parse::<usize>().is_ok());
    // Containers are passed on with all their fields.
    let passed_on = || (schema["additionalProperties"] == true).then_some(schema);
    let inner = named.or_else(pattern).or_else(entry).or_else(passed_on)?;
    let reference = inner.get("$ref").or_else(|| inner.pointer("/anyOf/0/$ref")).and_then(Value::as_str);
    reference.map_or(Some(inner), |at| root.pointer(at.trim_start_matches('#')))
}

#[test]
fn every_rule_has_a_test_case() {
    let findings = cases().into_iter().flat_map(|(values, _)| findings(&values));
    let tested: BTreeSet<_> = findings.map(|finding| finding.rule.unwrap().id).collect();
    let untested: Vec<_> = rules::all().map(|rule| rule.id).filter(|id| !tested.contains(id)).collect();
    // These need another release or Kubernetes, or manifests. They have tests of their own.
    let elsewhere = [
        "traffic-distribution",
        "missing-apis",
        "openshift-ids",
        "empty-input",
        "unread-values",
        "unread-chart",
        "chart-reference",
        "global-values",
        "helm-template",
        "encrypted-values",
        "secret-placeholder",
        "invalid-image",
        "unusable-issuer",
        "old-chart",
        "outdated-scripts",
        "include-indent",
        "chart-dependencies",
        "ignored-chart-field",
        "unused-file",
        "unused-condition",
        "quotes-in-text",
        "missing-value",
        "unknown-name",
        "helm-meaning",
        "joined-value",
        "value-in-file",
        "invalid-file",
        "set-in-loop",
        "removed-defaults",
        "dropped-key",
        "lost-digits",
        "hook-annotation",
        "hook-in-other-tool",
        "shared-backups",
    ];
    assert_eq!(untested, elsewhere);
}

#[test]
fn openshift_refuses_ids_outside_of_its_ranges() {
    let paths = |security: Value, api: &str| {
        let values = schema::read(&json!({ "podSecurityContext": security })).unwrap();
        let release = release().with_api_versions(ApiVersion::new(api).into_iter().collect());
        let findings = rules::findings(&Topology::from_values(values, &release));
        findings.iter().map(|finding| finding.path.clone()).collect::<Vec<_>>()
    };
    let openshift = "security.openshift.io/v1/SecurityContextConstraints";
    assert_eq!(paths(json!({}), openshift), ["/podSecurityContext/runAsUser"]);
    assert_eq!(paths(json!({ "runAsUser": 1_000_800_000 }), openshift), ["/podSecurityContext/fsGroup"]);
    assert_eq!(paths(json!({ "runAsUser": null, "runAsGroup": null, "fsGroup": null }), openshift), [""; 0]);
    assert_eq!([paths(json!({}), "apps/v1"), paths(json!({}), "")], [[""; 0]; 2]);
}
