//! Checks of objects that select pods by labels: Services, disruption budgets, network policies.

use rqchart_core::diagnostic::Code;
use rqchart_core::internal::topology::{HTTP_PORT, RAFT_PORT};
use serde_json::Value;

use super::checker::Checker;
use super::outside::Outside;
use crate::objects::Manifest;
use crate::objects::views::{ContainerView, Labels, ObjectExt as _, PodView, Selector, has_labels, list, map, text};
use crate::objects::workloads::{ADDED_TO_PODS, pod_labels};
use crate::releases::roles::ObjectRole;
use crate::releases::running::{is_database, scripts_of};

impl<'a> Checker<'a> {
    pub(super) fn check_service(&mut self, manifest: &Manifest) {
        let mut selector = map(&manifest.object, "/spec/selector").clone();
        if selector.is_empty() {
            // Somebody else manages the endpoints of other Services.
            if self.is_for_clients(manifest) {
                self.error_unless_extra(Code::SelectorMismatch, manifest, "it has no selector, so it gets no pods");
            }
            return;
        }
        if let Some([one, other]) = selected_databases(manifest, self.candidates(manifest, &selector)) {
            let message = format!(
                "selects the pods of two databases, the StatefulSets {} and {}, so some reads and writes go to the wrong one",
                one.name, other.name
            );
            self.error(Code::SelectorMismatch, manifest, &message);
            self.add_hint("render each with a release name of its own, or give each its own namespace: kustomize doesn't rename labels");
        }
        selector.retain(|key, _| !ADDED_TO_PODS.contains(&key.as_str()));
        let selected = self.candidates(manifest, &selector).filter(|it| has_labels(pod_labels(it), &selector));
        let pods: Vec<_> = selected.map(PodView::template_of).collect();
        let Some(&pod) = pods.first() else { return self.selects_nothing(manifest) };
        let ports = pods.iter().flat_map(|pod| pod.all_containers()).flat_map(ContainerView::ports);
        let ports: Vec<&str> = ports.filter_map(|port| text(port, "/name")).collect();
        for port in list(&manifest.object, "/spec/ports") {
            if let Some(target) = text(port, "/targetPort").filter(|target| !ports.contains(target)) {
                let message = format!("its pods have no port {target:?}");
                self.error_unless_extra(Code::DanglingReference, manifest, &message);
            } else if misses_http(port, pod) && self.is_http_port(manifest, port) {
                let message =
                    format!("its port {} doesn't lead to rqlite's HTTP port ({HTTP_PORT}, TCP)", port["port"]);
                self.error_unless_extra(Code::DanglingReference, manifest, &message);
                self.add_hint("write targetPort: http");
            }
        }
    }

    /// Returns the workloads in a Service's namespace that its selector may match.
    fn candidates(&self, service: &Manifest, selector: &Labels) -> impl Iterator<Item = &'a Manifest> {
        self.workloads.candidates(selector).iter().copied().filter(|workload| self.share_namespace(service, workload))
    }

    fn is_for_clients(&self, service: &Manifest) -> bool {
        self.roles().get(service) == Some(ObjectRole::ClientService) && service.service_type() != "ExternalName"
    }

    /// Whether a Service's port is meant for clients of rqlite.
    fn is_http_port(&self, service: &Manifest, port: &Value) -> bool {
        let is_only_port = list(&service.object, "/spec/ports").count() == 1;
        port["name"] == "http" || port["port"] == HTTP_PORT || is_only_port && self.is_for_clients(service)
    }

    /// Returns the objects whose pods a selector matches. If there are none, adds a finding.
    pub(super) fn selected_by(&mut self, manifest: &Manifest) -> Vec<&'a Manifest> {
        let mut selected = self.workloads.selected_by(manifest);
        selected.retain(|workload| self.share_namespace(manifest, workload));
        if selected.is_empty() {
            self.selects_nothing(manifest);
        }
        selected
    }

    fn selects_nothing(&mut self, manifest: &Manifest) {
        let may_be_unknown = self.workloads.has_others && !manifest.is_from_built_in_template();
        if !(may_be_unknown && matches!(self.outside, Outside::Release { .. }) || self.is_elsewhere(manifest)) {
            self.error_unless_extra(Code::SelectorMismatch, manifest, "its selector matches no pods");
        }
    }

    /// Checks that no other budget selects the same pods. Kubernetes never evicts a pod with two budgets.
    pub(super) fn check_budget(&mut self, manifest: &Manifest) {
        for owner in self.selected_by(manifest) {
            let is_second_budget = |other: &&Manifest| {
                other.name != manifest.name
                    && self.share_namespace(other, manifest)
                    && Selector(&other.spec()["selector"]).matches(pod_labels(owner))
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

/// Returns two StatefulSets of different databases, if a Service of the chart selects the pods of both. Readers belong to the database
/// of their voters.
pub fn selected_databases<'a>(
    service: &Manifest,
    sets: impl Iterator<Item = &'a Manifest>,
) -> Option<[&'a Manifest; 2]> {
    let selector = service.spec()["selector"].as_object().filter(|it| !it.is_empty())?;
    service.label("helm.sh/chart")?;
    let mut selected = sets.filter(|set| is_database(set) && has_labels(pod_labels(set), selector));
    let first = selected.next()?;
    Some([first, selected.find(|other| scripts_of(other) != scripts_of(first))?])
}

/// Returns whether a Service's port leads to a pod of rqlite, but not to its HTTP port. A sidecar may be a proxy for that.
fn misses_http(port: &Value, pod: PodView<'_>) -> bool {
    let (rqlite, others): (Vec<_>, Vec<_>) = pod.all_containers().partition(|it| it.runs_start_script());
    if rqlite.is_empty() {
        return false;
    }
    let target = port.get("targetPort").unwrap_or(&port["port"]);
    let named = rqlite.iter().flat_map(|container| container.ports()).find(|port| port["name"] == *target);
    let number = named.map_or(target, |port| &port["containerPort"]);
    let may_be_proxy = named.is_none() && *number != RAFT_PORT && !others.is_empty();
    text(port, "/protocol").is_some_and(|protocol| protocol != "TCP") || *number != HTTP_PORT && !may_be_proxy
}
