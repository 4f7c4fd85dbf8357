//! Checks that every rendered object has only fields that its Kubernetes type or CRD knows.

use std::collections::BTreeSet;
use std::process::Command;

use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use k8s_openapi::api::batch::v1::{CronJob, Job};
use k8s_openapi::api::core::v1::{ConfigMap, PersistentVolume, PersistentVolumeClaim, Secret, Service, ServiceAccount};
use k8s_openapi::api::networking::v1::{Ingress, NetworkPolicy};
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::api::rbac::v1::ClusterRole;
use rqchart::Manifest;
use rqchart::internal::objects;
use rqchart_core::internal::kinds;
use rqchart_core::internal::topology::OPTIONAL_APIS;
use rqchart_tests::programs;
use rqchart_tests::skip::or_skip;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::cert_manager::Certificate;
use crate::gateway_api::{HttpRoute, TlsRoute};
use crate::golden;
use crate::prometheus_operator::{PodMonitor, PrometheusRule};

/// Reads an object as its Kubernetes type and writes it again.
fn round_trip(manifest: &Manifest) -> Result<Value, String> {
    fn through<T: DeserializeOwned + Serialize>(manifest: &Manifest) -> Result<Value, String> {
        let typed: T = manifest.deserialize().map_err(|error| error.to_string())?;
        serde_json::to_value(typed).map_err(|error| error.to_string())
    }
    match (manifest.text("/apiVersion").unwrap_or_default(), manifest.kind.as_str()) {
        ("apps/v1", "Deployment") => through::<Deployment>(manifest),
        ("apps/v1", "StatefulSet") => through::<StatefulSet>(manifest),
        ("autoscaling/v2", "HorizontalPodAutoscaler") => through::<HorizontalPodAutoscaler>(manifest),
        ("batch/v1", "Job") => through::<Job>(manifest),
        ("batch/v1", "CronJob") => through::<CronJob>(manifest),
        ("cert-manager.io/v1", "Certificate") => through::<Certificate>(manifest),
        ("gateway.networking.k8s.io/v1", "HTTPRoute") => through::<HttpRoute>(manifest),
        ("gateway.networking.k8s.io/v1", "TLSRoute") => through::<TlsRoute>(manifest),
        ("monitoring.coreos.com/v1", "PodMonitor") => through::<PodMonitor>(manifest),
        ("monitoring.coreos.com/v1", "PrometheusRule") => through::<PrometheusRule>(manifest),
        ("networking.k8s.io/v1", "Ingress") => through::<Ingress>(manifest),
        ("networking.k8s.io/v1", "NetworkPolicy") => through::<NetworkPolicy>(manifest),
        ("policy/v1", "PodDisruptionBudget") => through::<PodDisruptionBudget>(manifest),
        ("rbac.authorization.k8s.io/v1", "ClusterRole") => through::<ClusterRole>(manifest),
        ("v1", "ConfigMap") => through::<ConfigMap>(manifest),
        ("v1", "PersistentVolume") => through::<PersistentVolume>(manifest),
        ("v1", "PersistentVolumeClaim") => through::<PersistentVolumeClaim>(manifest),
        ("v1", "Secret") => through::<Secret>(manifest),
        ("v1", "Service") => through::<Service>(manifest),
        ("v1", "ServiceAccount") => through::<ServiceAccount>(manifest),
        (version, kind) => Err(format!("no type is known for {kind} of {version}")),
    }
}

/// Returns what an object's Kubernetes type refuses or doesn't know.
pub(crate) fn mismatches(manifest: &Manifest) -> Vec<String> {
    round_trip(manifest).map_or_else(|error| vec![error], |copy| lost(&manifest.object, &copy, ""))
}

/// Returns the paths at which a copy lacks something or differs.
fn lost(value: &Value, copy: &Value, at: &str) -> Vec<String> {
    match (value, copy) {
        (Value::Object(map), Value::Object(copy)) => {
            let inner = |(key, value): (&String, &Value)| lost(value, &copy[key], &format!("{at}.{key}"));
            let gone = map.iter().filter(|(key, _)| !copy.contains_key(*key)).map(|(key, _)| format!("{at}.{key}"));
            gone.chain(map.iter().filter(|(key, _)| copy.contains_key(*key)).flat_map(inner)).collect()
        }
        (Value::Array(list), Value::Array(copy)) if list.len() == copy.len() => {
            list.iter().zip(copy).enumerate().flat_map(|(i, (v, c))| lost(v, c, &format!("{at}[{i}]"))).collect()
        }
        _ if value == copy => vec![],
        _ => vec![format!("{at}: {value} became {copy}")],
    }
}

#[test]
fn objects_have_no_unknown_fields() {
    let mut kinds = BTreeSet::new();
    for case in golden::cases() {
        for manifest in objects::parse(&case.render().documents).unwrap() {
            let name = format!("{}: {}", case.name, manifest.kind);
            assert_eq!(mismatches(&manifest), Vec::<String>::new(), "{name} {}", manifest.name);
            kinds.insert((manifest.text("/apiVersion").unwrap().to_owned(), manifest.kind));
        }
    }
    assert_eq!(kinds.len(), 20, "the cases render only {kinds:?}");
    // Kinds that Kubernetes doesn't have itself are in the table that `--api-versions` is compared with.
    let (built_in, foreign): (Vec<_>, Vec<_>) = kinds.into_iter().partition(|(_, kind)| kinds::find(kind).is_some());
    let listed = OPTIONAL_APIS.iter().map(|api| (api.api_version.to_owned(), api.kind.to_owned()));
    assert_eq!(foreign, listed.collect::<Vec<_>>());
    // The ClusterRole comes from extraObjects, and the Job only binds a claim.
    let in_chart: BTreeSet<_> = kinds::all().filter(|kind| kind.in_chart).map(|kind| kind.name).collect();
    let rendered: BTreeSet<_> =
        built_in.iter().map(|(_, kind)| kind.as_str()).filter(|kind| !["ClusterRole", "Job"].contains(kind)).collect();
    assert_eq!(rendered, in_chart);
}

#[test]
fn an_unknown_field_is_found_at_any_depth() {
    let object = json!({
        "apiVersion": "v1", "kind": "Service", "metadata": { "name": "x", "lables": {} },
        "spec": { "ports": [{ "port": 1, "targetProt": "http" }] },
    });
    let copy = serde_json::from_value::<Service>(object.clone()).and_then(serde_json::to_value).unwrap();
    assert_eq!(lost(&object, &copy, ""), [".metadata.lables", ".spec.ports[0].targetProt"]);
}

#[test]
fn rqlited_accepts_all_rendered_flags() {
    let Some(rqlited) = or_skip(programs::find("RQLITED", "rqlited")) else { return };
    let version = Command::new(&rqlited).arg("-version").output().unwrap();
    assert!(version.status.success());
    let rendered = golden::case("everything_is_set").render();
    let topology = rendered.topology.unwrap();
    // rqlited parses all flags before it prints its version.
    for argument in &topology.voters.arguments {
        let output = Command::new(&rqlited).args([&argument.text, "-version"]).output().unwrap();
        assert!(output.status.success(), "{}: {}", argument.text, String::from_utf8_lossy(&output.stderr));
        assert_eq!(output.stdout, version.stdout, "{}", argument.text);
    }
    let unknown = Command::new(&rqlited).args(["-raft-timeout=1s", "-version"]).output().unwrap();
    assert!(!unknown.status.success(), "rqlited must refuse unknown flags");
}
