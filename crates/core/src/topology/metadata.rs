//! Labels and annotations of the release's objects.

use std::collections::BTreeMap;

use serde::Serialize;
use sha2::{Digest as _, Sha256};

use super::Names;
use crate::release::Release;
use crate::settings::{Annotations, Labels, QualifiedName, Values};

/// Labels or annotations as plain text.
type TextMap = BTreeMap<String, String>;

/// The labels and annotations that several objects share.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Metadata {
    /// Labels of every object.
    #[serde(skip)] // an object's metadata has them
    pub labels: BTreeMap<String, String>,
    /// Annotations of every object.
    #[serde(skip)] // an object's metadata has them
    pub annotations: BTreeMap<String, String>,
    /// The selector of the NetworkPolicy, which matches all pods of the release. It is one label of its own, because
    /// polaris takes a policy for the pod's own only if they share exactly one label.
    pub policy_selector: BTreeMap<String, String>,
    /// The labels that identify the release in every selector.
    #[serde(skip)] // part of the other maps
    identity: BTreeMap<String, String>,
    /// The annotations of pods, except those that restart the pods of the database.
    #[serde(skip)] // an object's metadata has them
    pub pod_annotations: BTreeMap<String, String>,
    /// The keys of the labels that users set, with the JSON pointer of the setting.
    #[serde(skip)]
    pub chosen: Vec<(&'static str, Vec<String>)>,
}

impl Metadata {
    pub(super) fn resolve(values: &Values, release: &Release, names: &Names) -> Self {
        let name = values.name_override.as_ref().map_or(release.chart.name.as_str(), |name| name.as_str());
        let identity =
            from_pairs(&[("app.kubernetes.io/name", name), ("app.kubernetes.io/instance", release.name.as_str())]);
        let version = label_value(&release.chart.app_version);
        let chart = label_value(&format!("{}-{}", release.chart.name, release.chart.version));
        let mut labels = to_text(&values.labels);
        labels.extend(identity.clone());
        labels.extend(from_pairs(&[
            ("app.kubernetes.io/version", &version),
            ("app.kubernetes.io/managed-by", "rqchart"),
            ("helm.sh/chart", &chart),
        ]));
        Self {
            labels,
            annotations: to_text(&values.annotations),
            policy_selector: from_pairs(&[("rqchart/pods-of", &names.fullname)]),
            identity,
            pod_annotations: pod_annotations(values),
            chosen: user_labels(values),
        }
    }

    /// Returns the labels of an object for which users can set more labels.
    pub(super) fn labels_with(&self, own: &Labels) -> BTreeMap<String, String> {
        merge(&self.labels, own)
    }

    /// Returns the annotations of an object for which users can set more annotations.
    pub(super) fn annotations_with(&self, own: &Annotations) -> BTreeMap<String, String> {
        merge(&self.annotations, own)
    }

    /// Returns the annotations of objects that Helm, Argo CD and Flux keep when they remove the release.
    pub fn kept_annotations(&self) -> BTreeMap<String, String> {
        let keep = [
            ("helm.sh/resource-policy", "keep"),
            (ARGO_CD_OPTIONS, ARGO_CD_KEEP),
            ("kustomize.toolkit.fluxcd.io/prune", "disabled"),
        ];
        extended(&self.annotations, from_pairs(&keep))
    }

    /// Returns the annotations of a `ConfigMap` whose text contains `${NAME}`. Flux would replace that by its own variables.
    pub fn verbatim_annotations(&self, own: &BTreeMap<String, String>) -> BTreeMap<String, String> {
        extended(&from_pairs(&[("kustomize.toolkit.fluxcd.io/substitute", "disabled")]), own.clone())
    }

    /// Returns the labels of a pod that runs one of the chart's jobs, such as `backup` or `prune`.
    pub fn job_labels(&self, component: &str) -> BTreeMap<String, String> {
        extended(&self.selector(component), self.policy_selector.clone())
    }

    /// Returns the labels that select the pods of a component.
    pub fn selector(&self, component: &str) -> BTreeMap<String, String> {
        extended(&self.identity, from_pairs(&[("app.kubernetes.io/component", component)]))
    }
}

/// The annotation with Argo CD's options for one object.
const ARGO_CD_OPTIONS: &str = "argocd.argoproj.io/sync-options";
/// Argo CD deletes the object neither when it is no longer rendered nor with its Application.
const ARGO_CD_KEEP: &str = "Prune=false,Delete=false";

/// Returns the annotations of PVCs that belong to a StatefulSet.
///
/// By default, Argo CD recognizes its objects by the label `app.kubernetes.io/instance`, which these PVCs have, too. It
/// would delete them, because they are in no manifest.
pub(super) fn claim_annotations(own: &Annotations) -> TextMap {
    let keep = [(ARGO_CD_OPTIONS, ARGO_CD_KEEP), ("argocd.argoproj.io/compare-options", "IgnoreExtraneous")];
    merge(&from_pairs(&keep), own)
}

/// Returns the annotations of all pods.
pub(super) fn pod_annotations(values: &Values) -> TextMap {
    // By default, Kubernetes' cluster autoscaler removes no node with such a volume. Nobody needs the content of /tmp.
    let evictable = [("cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes", "tmp")];
    merge(&from_pairs(&evictable), &values.pod_annotations)
}

/// Lists the keys of the labels that users set, by setting.
fn user_labels(values: &Values) -> Vec<(&'static str, Vec<String>)> {
    let settings = [
        ("/labels", &values.labels),
        ("/podLabels", &values.pod_labels),
        ("/storage/labels", &values.storage.labels),
        ("/services/client/labels", &values.services.client.labels),
        ("/services/headless/labels", &values.services.headless.labels),
        ("/services/perPod/labels", &values.services.per_pod.labels),
        ("/readers/podLabels", &values.readers.pod_labels),
        ("/readers/service/labels", &values.readers.service.labels),
        ("/ingress/labels", &values.ingress.labels),
        ("/gateway/httpRoute/labels", &values.gateway.http_route.labels),
        ("/gateway/tlsRoute/labels", &values.gateway.tls_route.labels),
        ("/networkPolicy/labels", &values.network_policy.labels),
        ("/metrics/podMonitor/labels", &values.metrics.pod_monitor.labels),
        ("/metrics/alerts/labels", &values.metrics.alerts.labels),
        ("/metrics/dashboard/labels", &values.metrics.dashboard.labels),
    ];
    settings.map(|(setting, labels)| (setting, labels.keys().map(ToString::to_string).collect())).into()
}

/// Returns a hash of some texts. As an annotation of pods, it restarts them when one of the texts changes.
pub fn checksum<'a>(texts: impl IntoIterator<Item = &'a str>) -> String {
    let mut hash = Sha256::new();
    for text in texts {
        hash.update(text.as_bytes());
        hash.update([0]);
    }
    let digits = hash.finalize().into_iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}

/// Returns `base` with the entries of `overrides`, which win where both have the same key.
pub(super) fn merge<V: ToString>(base: &TextMap, overrides: &BTreeMap<QualifiedName, V>) -> TextMap {
    extended(base, to_text(overrides))
}

/// Converts labels or annotations from values to plain text.
pub(super) fn to_text<V: ToString>(map: &BTreeMap<QualifiedName, V>) -> TextMap {
    map.iter().map(|(key, value)| (key.as_str().to_owned(), value.to_string())).collect()
}

fn extended(base: &TextMap, mut overrides: TextMap) -> TextMap {
    let mut map = base.clone();
    map.append(&mut overrides); // `extend` would search the place of each key
    map
}

fn from_pairs(pairs: &[(&str, &str)]) -> TextMap {
    pairs.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
}

/// Converts a version to a label value: other characters, such as `+`, become `_`, and at most 63 characters are kept.
fn label_value(version: &str) -> String {
    let replace = |c: char| if c.is_ascii_alphanumeric() || "-_.".contains(c) { c } else { '_' };
    let value: String = version.chars().map(replace).take(63).collect();
    value.trim_matches(|c: char| !c.is_ascii_alphanumeric()).to_owned()
}
