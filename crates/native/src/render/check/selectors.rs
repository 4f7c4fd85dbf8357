//! Checks of objects that select pods by labels: Services, disruption budgets, network policies.

use rqchart_core::diagnostic::Code;

use super::checker::Checker;
use super::workloads::{ADDED_TO_PODS, containers, has_labels, map, matches, pod_labels};
use crate::objects::{Manifest, list, text};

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
