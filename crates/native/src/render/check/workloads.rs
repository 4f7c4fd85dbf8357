//! The objects that have pods, and which of them a label selector matches.

use std::sync::OnceLock;

use serde_json::{Map, Value};

use super::index::Index;
use crate::objects::{Manifest, list, text};

pub(crate) type Labels = Map<String, Value>;

/// Labels that the StatefulSet controller adds to each pod. They are not in the pod template.
pub(crate) const ADDED_TO_PODS: [&str; 2] = ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"];

/// The objects that have a pod template.
#[derive(Default)]
pub(crate) struct Workloads<'a> {
    all: Vec<&'a Manifest>,
    /// By key and value of each label of their pods.
    by_label: Index<'a>,
    /// Disruption budgets, by kind and name of each workload that they select.
    pub(super) budgets: Index<'a>,
    /// Network policies, in the same way.
    pub(super) policies: Index<'a>,
}

impl<'a> Workloads<'a> {
    pub(super) fn new(manifests: &'a [Manifest]) -> Self {
        let mut workloads = Self::default();
        for workload in manifests.iter().filter(|manifest| manifest.pod_template().is_some()) {
            workloads.add(workload);
        }
        for policy in manifests.iter().filter(|manifest| is_policy(manifest)) {
            for workload in workloads.selected_by(policy, "/spec/podSelector") {
                workloads.policies.add(&workload.kind, &workload.name, policy);
            }
        }
        for budget in manifests.iter().filter(|manifest| manifest.kind == "PodDisruptionBudget") {
            for workload in workloads.selected_by(budget, "/spec/selector") {
                workloads.budgets.add(&workload.kind, &workload.name, budget);
            }
        }
        workloads
    }

    pub(crate) fn add(&mut self, workload: &'a Manifest) {
        self.all.push(workload);
        for (key, value) in pod_labels(workload) {
            self.by_label.add(key, value.as_str().unwrap_or_default(), workload);
        }
    }

    /// Returns the workloads that have the rarest of some labels.
    pub(crate) fn candidates(&self, labels: &Labels) -> &[&'a Manifest] {
        let lists = labels.iter().map(|(key, value)| self.by_label.get(key, value.as_str().unwrap_or_default()));
        lists.min_by_key(|list| list.len()).unwrap_or(&self.all)
    }

    /// Returns the workloads whose pods match the label selector at a JSON pointer.
    pub(super) fn selected_by(&self, manifest: &Manifest, pointer: &str) -> Vec<&'a Manifest> {
        manifest.object.pointer(pointer).into_iter().flat_map(|selector| self.matching(selector)).collect()
    }

    /// Returns the workloads whose pods match a label selector.
    pub(crate) fn matching(&self, selector: &Value) -> impl Iterator<Item = &'a Manifest> {
        let candidates = self.candidates(map(selector, "/matchLabels")).iter().copied();
        candidates.filter(|workload| matches(selector, pod_labels(workload)))
    }
}

/// Calico has a kind of the same name, with other fields.
fn is_policy(manifest: &Manifest) -> bool {
    manifest.kind == "NetworkPolicy" && manifest.api_group() == "networking.k8s.io"
}

pub(crate) fn pod_labels(workload: &Manifest) -> &Labels {
    map(workload.pod_template().unwrap_or(&Value::Null), "/metadata/labels")
}

/// Returns whether a label selector matches pods with these labels. An empty selector matches all pods.
pub(crate) fn matches(selector: &Value, labels: &Labels) -> bool {
    let is_met = |requirement: &Value| {
        let key = text(requirement, "/key").unwrap_or_default();
        let has_value = || list(requirement, "/values").any(|value| labels.get(key) == Some(value));
        match text(requirement, "/operator") {
            Some("In") => has_value(),
            Some("NotIn") => !has_value(),
            Some("Exists") => labels.contains_key(key),
            Some("DoesNotExist") => !labels.contains_key(key),
            _ => false,
        }
    };
    selector["matchLabels"].as_object().is_none_or(|required| has_labels(labels, required))
        && list(selector, "/matchExpressions").all(is_met)
}

/// Returns whether `labels` contain all of `required`.
pub(crate) fn has_labels(labels: &Labels, required: &Labels) -> bool {
    required.iter().all(|(key, value)| labels.get(key) == Some(value))
}

/// Returns the mapping at a JSON pointer; empty if there is none.
pub(crate) fn map<'v>(value: &'v Value, pointer: &str) -> &'v Labels {
    static EMPTY: OnceLock<Labels> = OnceLock::new();
    value.pointer(pointer).and_then(Value::as_object).unwrap_or_else(|| EMPTY.get_or_init(Labels::new))
}

/// Returns the containers and init containers of a pod.
pub(crate) fn containers(pod: &Value) -> impl Iterator<Item = &Value> {
    list(pod, "/spec/containers").chain(list(pod, "/spec/initContainers"))
}
