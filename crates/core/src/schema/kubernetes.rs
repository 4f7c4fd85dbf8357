//! Checks the parts of the values that are passed to Kubernetes unchanged, such as containers and volumes.
//!
//! In: valid values as JSON. Out: warnings. They aren't errors, because a newer Kubernetes may have fields that are unknown
//! here. `kubernetes.json` of `rqchart-schema` has the schemas, taken from Kubernetes 1.37 and the Prometheus Operator 0.92. They are limited to what
//! people write into values: deeper fields aren't checked.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::mistakes::{self, Mistake, Problem};
use super::validator::KUBERNETES;
use super::{findings, objects};
use crate::diagnostic::{Blocker, Code, Correction, Finding, Severity, closest};
use crate::kinds;

/// The settings to check, as JSON pointers, with the names of their schemas in `kubernetes.json`.
pub(super) const PARTS: &[(&str, &str)] = &[
    ("/affinity", "Affinity"),
    ("/startupProbe/handler", "Probe"),
    ("/livenessProbe/handler", "Probe"),
    ("/readinessProbe/handler", "Probe"),
    ("/lifecycle/postStart", "Handler"),
    ("/lifecycle/preStop", "Handler"),
    ("/readers/affinity", "Affinity"),
    ("/readers/autoscaling/behavior", "Behavior"),
    ("/readers/autoscaling/metrics", "Metrics"),
    ("/metrics/podMonitor/relabelings", "Relabelings"),
    ("/metrics/podMonitor/metricRelabelings", "Relabelings"),
    ("/metrics/alerts/extraRules", "Rules"),
    ("/extraEnv", "Env"),
    ("/extraVolumes", "Volumes"),
    ("/extraVolumeClaimTemplates", "ClaimTemplates"),
    ("/extraContainers", "Containers"),
    ("/extraInitContainers", "Containers"),
];

/// The parts of pods to check, in the same way.
const POD_PARTS: &[(&str, &str)] = &[
    ("/spec/affinity", "Affinity"),
    ("/spec/containers", "Containers"),
    ("/spec/initContainers", "Containers"),
    ("/spec/volumes", "Volumes"),
];

/// Warns about fields that Kubernetes would refuse, in containers, volumes, an affinity and similar settings.
///
/// ```
/// # use rqchart_core::internal::schema;
/// let values = serde_json::json!({ "extraContainers": [{ "name": "proxy", "image": "envoy", "arg": [] }] });
/// let findings = schema::check_parts(&values);
/// assert_eq!(findings[0].path, "/extraContainers/0/arg");
/// assert_eq!(findings[0].hint.as_deref(), Some(r#"did you mean "args"?"#));
/// ```
pub fn check_parts(values: &Value) -> Vec<Finding> {
    PARTS.iter().flat_map(|(path, form)| lint_part(values, path, form)).collect()
}

/// Warns about the fields of a finished Kubernetes object that the API server would refuse. Paths lead to fields of the object.
///
/// ```
/// # use rqchart_core::internal::schema;
/// let container = serde_json::json!({ "name": "proxy", "image": "envoy", "arg": [] });
/// let deployment = serde_json::json!({ "spec": { "template": { "spec": { "containers": [container] } } } });
/// let findings = schema::lint_object("Deployment", &deployment);
/// assert_eq!(findings[0].path, "/spec/template/spec/containers/0/arg");
/// ```
pub fn lint_object(kind: &str, object: &Value) -> Vec<Finding> {
    let mut found = lint_parts_of(kind, object);
    let known: BTreeSet<_> = found.iter().map(|it| it.path.clone()).collect();
    found.extend(objects::check(kind, object).into_iter().filter(|it| !known.contains(&it.path)));
    found
}

/// Warns only about the parts that [`check_parts`] knows, such as containers.
pub fn lint_parts_of(kind: &str, object: &Value) -> Vec<Finding> {
    let pod = kinds::find(kind).and_then(|kind| kind.pod_template);
    let pod_parts =
        pod.into_iter().flat_map(|pod| POD_PARTS.iter().map(move |(path, form)| (format!("{pod}{path}"), *form)));
    let claims = object.pointer("/spec/volumeClaimTemplates").and_then(Value::as_array).map_or(0, Vec::len);
    let claims = (0..claims).map(|index| (format!("/spec/volumeClaimTemplates/{index}/spec"), "ClaimSpec"));
    let scaling = [("/spec/behavior", "Behavior"), ("/spec/metrics", "Metrics")].into_iter();
    let scaling = scaling.filter(|_| kind == "HorizontalPodAutoscaler").map(|(path, form)| (path.to_owned(), form));
    let parts = pod_parts.chain(claims).chain(scaling);
    // The API server takes such a field for a missing one.
    let is_unset = |it: &Finding| {
        let is_empty = |value: &Value| value.is_null() || value == "" || value == 0 && it.path.ends_with("/hostPort");
        object.pointer(&it.path).is_some_and(is_empty)
    };
    parts.flat_map(|(path, form)| lint_part(object, &path, form)).filter(|it| !is_unset(it)).collect()
}

/// Compares a part with its schema. A part that is missing is fine.
fn lint_part(whole: &Value, path: &str, form: &str) -> Vec<Finding> {
    let Some(part) = whole.pointer(path).filter(|part| !part.is_null()) else { return Vec::new() };
    let named = json!({ form: part });
    let finding = |mistake: Mistake<'_>| {
        finding(&Mistake { path: [path, &mistake.path["/".len() + form.len()..]].concat(), ..mistake })
    };
    mistakes::find(KUBERNETES, &named).into_iter().map(finding).collect()
}

fn finding(mistake: &Mistake<'_>) -> Finding {
    let warning = |message| Finding::warning(Code::KubernetesField, &mistake.path, message);
    match &mistake.problem {
        Problem::UnknownKey(key) => {
            // A newer Kubernetes may have it.
            let finding = warning(format!("Kubernetes has no field {key:?} here")).blocking(Blocker::Probable);
            let fields = findings::properties(mistake.schema);
            match closest(key, fields.iter().copied()) {
                Some(similar) => finding.with_correction(Correction::Key(similar.to_owned())),
                None => finding.with_hint(format!("the fields here are {}", fields.join(", "))),
            }
        }
        Problem::MissingKey(key) => {
            warning(format!("Kubernetes needs the field {key:?} here")).blocking(Blocker::Certain)
        }
        _ => {
            let mut finding = findings::finding(mistake);
            (finding.code, finding.severity) = (Code::KubernetesField, Severity::Warning);
            finding.blocking(Blocker::Certain)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnostic::dotted;
    use crate::schema::Reference;

    #[test]
    fn every_form_is_there_and_belongs_to_a_setting() {
        for (path, form) in PARTS {
            assert!((KUBERNETES.schema)()["properties"].get(form).is_some(), "{form}");
            assert!(Reference::built_in().find(&dotted(path)).is_ok(), "{path}");
        }
    }

    #[test]
    fn refused_fields_are_reported_with_their_path() {
        let term = json!([{ "labelSelector": {} }]);
        let pods = json!({ "requiredDuringSchedulingIgnoredDuringExecution": term });
        let port = json!([{ "containerPort": "http" }]);
        let value = json!([{ "name": "N", "value": 1 }]);
        for (values, expected) in [
            (
                json!({ "affinity": { "podAffinty": {} } }),
                &["affinity.podAffinty: Kubernetes has no field \"podAffinty\" here (did you mean \"podAffinity\"?)"]
                    as &[_],
            ),
            (
                json!({ "metrics": {
                    "podMonitor": { "relabelings": [{ "source_labels": ["pod"], "action": "keep" }] },
                    "alerts": { "extraRules": [{ "alert": "Slow", "labels": { "team": "db" } }] },
                } }),
                &[
                    "metrics.podMonitor.relabelings[0].source_labels: Kubernetes has no field \"source_labels\" here (did you mean \"sourceLabels\"?)",
                    "metrics.alerts.extraRules[0]: Kubernetes needs the field \"expr\" here",
                ],
            ),
            (
                json!({ "affinity": { "podAntiAffinity": pods } }),
                &[
                    "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0]: Kubernetes needs the field \"topologyKey\" here",
                ],
            ),
            (
                json!({ "extraVolumes": [{ "name": "ca", "secret": { "name": "ca" } }] }),
                &[
                    "extraVolumes[0].secret.name: Kubernetes has no field \"name\" here (the fields here are secretName, items, defaultMode, defaultUser, optional)",
                    "extraVolumes[0].secret: Kubernetes needs the field \"secretName\" here",
                ],
            ),
            (
                json!({ "extraInitContainers": [{ "name": "a", "image": "b", "env": value, "ports": port }] }),
                &[
                    "extraInitContainers[0].env[0].value: expected text, got a number (put it in quotes)",
                    "extraInitContainers[0].ports[0].containerPort: expected a whole number, got the text \"http\"",
                ],
            ),
            (
                json!({ "readers": { "affinity": { "podAffinty": {} }, "autoscaling": { "metrics": [{ "type": "Pods", "pod": {} }] } } }),
                &[
                    "readers.affinity.podAffinty: Kubernetes has no field \"podAffinty\" here (did you mean \"podAffinity\"?)",
                    "readers.autoscaling.metrics[0].pod: Kubernetes has no field \"pod\" here (did you mean \"pods\"?)",
                ],
            ),
            (json!({ "affinity": null, "extraVolumes": [{ "name": "scratch", "emptyDir": {} }] }), &[]),
        ] {
            let findings: Vec<String> = check_parts(&values).iter().map(ToString::to_string).collect();
            let expected: Vec<_> = expected.iter().map(|text| format!("warning[kubernetes-field]: {text}")).collect();
            assert_eq!(findings, expected);
        }
    }
}
