//! The objects that have pods, and which of them a label selector matches.

use serde_json::Value;

use super::index::Index;
use crate::objects::Manifest;
use crate::objects::views::{Labels, ObjectExt as _, PodView, Selector};

/// Labels that the StatefulSet controller adds to each pod. They are not in the pod template.
pub(crate) const ADDED_TO_PODS: [&str; 2] = ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"];

/// The objects that have a pod template.
#[derive(Default)]
pub(crate) struct Workloads<'a> {
    all: Vec<&'a Manifest>,
    /// Whether there are also bare pods, or workloads of custom kinds.
    pub(crate) has_others: bool,
    /// By key and value of each label of their pods.
    by_label: Index<'a>,
    /// Disruption budgets, by kind and name of each workload that they select.
    pub(crate) budgets: Index<'a>,
    /// Network policies, in the same way.
    pub(crate) policies: Index<'a>,
}

impl<'a> Workloads<'a> {
    pub(crate) fn new(manifests: &'a [Manifest]) -> Self {
        let has_others =
            manifests.iter().any(|it| it.pod_template().is_none() && it.pod()["spec"]["containers"].is_array());
        let mut workloads = Self { has_others, ..Self::default() };
        for workload in manifests.iter().filter(|manifest| manifest.pod_template().is_some()) {
            workloads.add(workload);
        }
        for policy in manifests.iter().filter(|manifest| is_policy(manifest)) {
            for workload in workloads.selected_by(policy) {
                workloads.policies.add(&workload.kind, &workload.name, policy);
            }
        }
        for budget in manifests.iter().filter(|manifest| manifest.is_kind("PodDisruptionBudget")) {
            for workload in workloads.selected_by(budget) {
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

    /// Returns the workloads whose pods a NetworkPolicy or a PodDisruptionBudget selects.
    pub(crate) fn selected_by(&self, manifest: &Manifest) -> Vec<&'a Manifest> {
        match manifest.pod_selector().0 {
            Value::Null if !is_policy(manifest) => Vec::new(),
            selector => self.matching(selector).collect(),
        }
    }

    /// Returns the workloads whose pods match a label selector. Null matches all, as in a NetworkPolicy.
    pub(crate) fn matching(&self, selector: &Value) -> impl Iterator<Item = &'a Manifest> {
        let candidates = self.candidates(Selector(selector).match_labels()).iter().copied();
        candidates.filter(|workload| policy_selects(selector, workload))
    }
}

/// Calico has a kind of the same name, with other fields.
fn is_policy(manifest: &Manifest) -> bool {
    manifest.is_kind("NetworkPolicy") && manifest.api_group() == "networking.k8s.io"
}

pub(crate) fn pod_labels(workload: &Manifest) -> &Labels {
    PodView::template_of(workload).labels()
}

/// Returns whether a `podSelector` of a NetworkPolicy matches the pods of a workload. A missing one matches all pods.
pub(crate) fn policy_selects(selector: &Value, workload: &Manifest) -> bool {
    selector.is_null() || Selector(selector).matches(pod_labels(workload))
}
