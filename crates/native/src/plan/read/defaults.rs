//! The values that an API server or a deployment tool fills in where a manifest has none.

use rqchart_core::internal::kinds;
use rqchart_core::internal::plan::HasKind as _;
use serde_json::{Map, Value};

use crate::Manifest;
use crate::objects::image::Image;

/// Fields with a fixed default: the end of the parent's name, the field, and the value as JSON. The parent of a list's entries is
/// the list. The values are those of `pkg/apis/*/v*/defaults.go` in Kubernetes.
const FIXED: &[(&str, &str, &str)] = &[
    // Pods
    ("spec", "dnsPolicy", r#""ClusterFirst""#),
    ("spec", "restartPolicy", r#""Always""#),
    ("spec", "schedulerName", r#""default-scheduler""#),
    ("spec", "terminationGracePeriodSeconds", "30"),
    ("", "terminationMessagePath", r#""/dev/termination-log""#),
    ("", "terminationMessagePolicy", r#""File""#),
    ("ports", "protocol", r#""TCP""#),
    ("Probe", "timeoutSeconds", "1"),
    ("Probe", "periodSeconds", "10"),
    ("Probe", "successThreshold", "1"),
    ("Probe", "failureThreshold", "3"),
    ("httpGet", "scheme", r#""HTTP""#),
    ("httpGet", "path", r#""/""#),
    ("grpc", "service", r#""""#),
    ("fieldRef", "apiVersion", r#""v1""#),
    ("resourceFieldRef", "divisor", r#""0""#),
    ("fileKeyRef", "optional", "false"),
    ("", "defaultMode", "420"),
    ("serviceAccountToken", "expirationSeconds", "3600"),
    ("hostPath", "type", r#""""#),
    ("metadata", "creationTimestamp", "null"),
    // StatefulSets and Deployments
    ("spec", "replicas", "1"),
    ("spec", "revisionHistoryLimit", "10"),
    ("spec", "podManagementPolicy", r#""OrderedReady""#),
    ("spec", "progressDeadlineSeconds", "600"),
    ("updateStrategy", "type", r#""RollingUpdate""#),
    ("strategy", "type", r#""RollingUpdate""#),
    ("rollingUpdate", "partition", "0"),
    ("rollingUpdate", "maxUnavailable", "1"),
    ("rollingUpdate", "maxUnavailable", r#""25%""#),
    ("rollingUpdate", "maxSurge", r#""25%""#),
    ("RetentionPolicy", "whenDeleted", r#""Retain""#),
    ("RetentionPolicy", "whenScaled", r#""Retain""#),
    ("volumeClaimTemplates", "apiVersion", r#""v1""#),
    ("volumeClaimTemplates", "kind", r#""PersistentVolumeClaim""#),
    // CronJobs
    ("spec", "concurrencyPolicy", r#""Allow""#),
    ("spec", "suspend", "false"),
    ("spec", "successfulJobsHistoryLimit", "3"),
    ("spec", "failedJobsHistoryLimit", "1"),
    // Autoscalers
    ("spec", "minReplicas", "1"),
    ("", "selectPolicy", r#""Max""#),
    ("scaleUp", "stabilizationWindowSeconds", "0"),
    (
        "scaleUp",
        "policies",
        r#"[{"type":"Pods","value":4,"periodSeconds":15},{"type":"Percent","value":100,"periodSeconds":15}]"#,
    ),
    ("scaleDown", "policies", r#"[{"type":"Percent","value":100,"periodSeconds":15}]"#),
    // Services
    ("spec", "type", r#""ClusterIP""#),
    ("spec", "sessionAffinity", r#""None""#),
    ("clientIP", "timeoutSeconds", "10800"),
    ("spec", "internalTrafficPolicy", r#""Cluster""#),
    ("spec", "externalTrafficPolicy", r#""Cluster""#),
    ("spec", "allocateLoadBalancerNodePorts", "true"),
    // Claims, volumes and Secrets
    ("spec", "volumeMode", r#""Filesystem""#),
    ("spec", "persistentVolumeReclaimPolicy", r#""Retain""#),
    ("", "type", r#""Opaque""#),
    ("labels", "app.kubernetes.io/managed-by", r#""Helm""#),
];

/// The fields of a claim template that an API server fills in or drops, with the value as JSON.
const CLAIM_TEMPLATE: &[(&str, &str)] = &[
    ("apiVersion", r#""v1""#),
    ("kind", r#""PersistentVolumeClaim""#),
    ("spec.volumeMode", r#""Filesystem""#),
    ("spec.volumeName", r#""""#),
    ("status", r#"{"phase":"Pending"}"#),
    ("status.phase", r#""Pending""#),
];

/// Labels and annotations with which Helm, Flux and Argo CD mark the objects that they install.
pub const TOOL_MARKS: &[&str] = &[
    "meta.helm.sh/release-name",
    "meta.helm.sh/release-namespace",
    "helm.toolkit.fluxcd.io/name",
    "helm.toolkit.fluxcd.io/namespace",
    "kustomize.toolkit.fluxcd.io/name",
    "kustomize.toolkit.fluxcd.io/namespace",
    "argocd.argoproj.io/instance",
    "argocd.argoproj.io/tracking-id",
];

/// Returns whether this module has the defaults of an object's kind: the built-in kinds that the chart renders.
pub(super) fn are_known(object: &Manifest) -> bool {
    kinds::find(object.known_kind()).is_some_and(|kind| kind.in_chart && kind.group == object.api_group())
}

/// Returns whether a field of a claim template, such as `spec.volumeMode`, only spells out its default.
pub(in crate::plan) fn is_default_of_claim_template(field: &str, value: &Value) -> bool {
    CLAIM_TEMPLATE.iter().any(|(known, json)| *known == field && is_json(json, value))
}

fn is_json(json: &str, value: &Value) -> bool {
    serde_json::from_str::<Value>(json).is_ok_and(|parsed| parsed == *value)
}

/// Removes the fields that have their default value.
pub(crate) fn without(mut object: Value) -> Value {
    remove_defaults("", &mut object);
    object
}

/// Returns whether the value had nothing but defaults.
fn remove_defaults(name: &str, value: &mut Value) -> bool {
    match value {
        Value::Object(map) if !map.is_empty() => {
            let derived = derived_default(name, map);
            map.retain(|key, value| {
                let is_default = derived == Some(key.as_str()) || is_fixed_default(name, key, value);
                !(is_default || TOOL_MARKS.contains(&key.as_str()) || remove_defaults(key, value))
            });
            map.is_empty()
        }
        Value::Array(entries) => {
            for entry in entries {
                remove_defaults(name, entry);
            }
            false
        }
        _ => false,
    }
}

fn is_fixed_default(parent: &str, key: &str, value: &Value) -> bool {
    let mut defaults = FIXED.iter().filter(|(end, field, _)| *field == key && parent.ends_with(end));
    defaults.any(|(.., json)| is_json(json, value))
}

/// Returns the field of a mapping whose value is the default that follows from its other fields.
fn derived_default(name: &str, map: &Map<String, Value>) -> Option<&'static str> {
    let (field, default) = match name {
        "ports" => ("targetPort", map.get("port")?.clone()),
        "containers" | "initContainers" => ("imagePullPolicy", pull_policy(map.get("image")?.as_str()?).into()),
        "image" => ("pullPolicy", pull_policy(map.get("reference")?.as_str()?).into()),
        "spec" if map.contains_key("policyTypes") => {
            let types: &[&str] = if map.contains_key("egress") { &["Ingress", "Egress"] } else { &["Ingress"] };
            ("policyTypes", types.into())
        }
        "spec" => ("serviceAccount", map.get("serviceAccountName")?.clone()),
        _ => return None,
    };
    (map.get(field) == Some(&default)).then_some(field)
}

fn pull_policy(image: &str) -> &'static str {
    let Image { tag, digest, .. } = Image::parse(image);
    if tag == Some("latest") || tag.is_none() && digest.is_none() { "Always" } else { "IfNotPresent" }
}
