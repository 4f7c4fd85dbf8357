//! Checks of objects that select pods by labels: Services, disruption budgets, network policies.

use std::sync::OnceLock;

use rqchart_core::diagnostic::Code;
use serde_json::{Map, Value};

use super::pods::containers;
use super::{Checker, Index};
use crate::objects::{Manifest, list, text};

type Labels = Map<String, Value>;

/// Labels that the StatefulSet controller adds to each pod. They are not in the pod template.
const ADDED_TO_PODS: [&str; 2] = ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"];

/// The objects that have a pod template.
#[derive(Default)]
pub(super) struct Workloads<'a> {
    all: Vec<&'a Manifest>,
    /// By key and value of each label of their pods.
    by_label: Index<'a>,
    /// Disruption budgets, by kind and name of each workload that they select.
    budgets: Index<'a>,
}

impl<'a> Workloads<'a> {
    pub(super) fn new(manifests: &'a [Manifest]) -> Self {
        let mut workloads = Self::default();
        for workload in manifests.iter().filter(|manifest| manifest.pod_template().is_some()) {
            workloads.all.push(workload);
            for (key, value) in pod_labels(workload) {
                workloads.by_label.add(key, value.as_str().unwrap_or_default(), workload);
            }
        }
        for budget in manifests.iter().filter(|manifest| manifest.kind == "PodDisruptionBudget") {
            for workload in workloads.selected_by(budget, "/spec/selector") {
                workloads.budgets.add(&workload.kind, &workload.name, budget);
            }
        }
        workloads
    }

    /// Returns the workloads that have the rarest of some labels.
    fn candidates(&self, labels: &Labels) -> &[&'a Manifest] {
        let lists = labels.iter().map(|(key, value)| self.by_label.get(key, value.as_str().unwrap_or_default()));
        lists.min_by_key(|list| list.len()).unwrap_or(&self.all)
    }

    /// Returns the workloads whose pods match the label selector at a JSON pointer.
    fn selected_by(&self, manifest: &Manifest, pointer: &str) -> Vec<&'a Manifest> {
        let Some(selector) = manifest.object.pointer(pointer) else { return Vec::new() };
        let candidates = self.candidates(map(selector, "/matchLabels")).iter().copied();
        candidates.filter(|workload| matches(selector, pod_labels(workload))).collect()
    }
}

fn pod_labels(workload: &Manifest) -> &Labels {
    map(workload.pod_template().unwrap_or(&Value::Null), "/metadata/labels")
}

impl<'a> Checker<'a> {
    pub(super) fn check_service(&mut self, manifest: &Manifest) {
        let mut selector = map(&manifest.object, "/spec/selector").clone();
        if selector.is_empty() {
            return; // somebody else manages its endpoints
        }
        selector.retain(|key, _| !ADDED_TO_PODS.contains(&key.as_str()));
        let selected = self.workloads.candidates(&selector).iter().find(|it| has_labels(pod_labels(it), &selector));
        let Some(pod) = selected.and_then(|workload| workload.pod_template()) else {
            return self.error_unless_extra(Code::SelectorMismatch, manifest, "its selector matches no pods");
        };
        let ports = containers(pod).flat_map(|container| list(container, "/ports"));
        let ports: Vec<&str> = ports.filter_map(|port| text(port, "/name")).collect();
        for port in list(&manifest.object, "/spec/ports") {
            if let Some(target) = text(port, "/targetPort").filter(|target| !ports.contains(target)) {
                let message = format!("its pods have no port {target:?}");
                self.error_unless_extra(Code::DanglingReference, manifest, &message);
            }
        }
    }

    /// Returns the objects whose pods a selector matches. If there are none, adds a finding.
    pub(super) fn selected_by(&mut self, manifest: &Manifest, selector: &str) -> Vec<&'a Manifest> {
        let selected = self.workloads.selected_by(manifest, selector);
        if selected.is_empty() {
            self.error_unless_extra(Code::SelectorMismatch, manifest, "its selector matches no pods");
        }
        selected
    }

    /// Checks that no other budget selects the same pods. Kubernetes never evicts a pod with two budgets.
    pub(super) fn check_budget(&mut self, manifest: &Manifest) {
        for owner in self.selected_by(manifest, "/spec/selector") {
            let is_second_budget = |other: &&Manifest| {
                other.name != manifest.name
                    && other.namespace == manifest.namespace
                    && other.object["spec"].get("selector").is_some_and(|selector| matches(selector, pod_labels(owner)))
            };
            // If one of the two comes from extraObjects, only that one is reported.
            let other = self.workloads.budgets.get(&owner.kind, &owner.name).iter().copied().find(is_second_budget);
            if let Some(other) = other.filter(|other| manifest.is_extra() || !other.is_extra()) {
                let message = format!(
                    "selects the same pods as {} (those of the {} {}): Kubernetes evicts no pod that has two budgets, so \
                     draining a node blocks forever",
                    other.name, owner.kind, owner.name
                );
                self.error_unless_extra(Code::DrainBlocked, manifest, &message);
            }
        }
    }
}

/// Returns whether a label selector matches pods with these labels. An empty selector matches all pods.
fn matches(selector: &Value, labels: &Labels) -> bool {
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
pub(super) fn has_labels(labels: &Labels, required: &Labels) -> bool {
    required.iter().all(|(key, value)| labels.get(key) == Some(value))
}

/// Returns the mapping at a JSON pointer; empty if there is none.
pub(super) fn map<'v>(value: &'v Value, pointer: &str) -> &'v Labels {
    static EMPTY: OnceLock<Labels> = OnceLock::new();
    value.pointer(pointer).and_then(Value::as_object).unwrap_or_else(|| EMPTY.get_or_init(Labels::new))
}
