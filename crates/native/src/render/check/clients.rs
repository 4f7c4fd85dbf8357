//! Checks that the network policies let a release's own application reach its database.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::topology::{HTTP_PORT, Topology};
use serde_json::{Value, json};

use super::checker::{Checker, ObjectFinding};
use super::policies::{has_peer, has_port};
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, PodView};
use crate::objects::{has_host, used_objects};
use crate::releases::roles::ObjectRole;
use crate::releases::running::is_database;

/// The labels of `chart.selector`.
const SELECTOR: [&str; 3] = ["app.kubernetes.io/component", "app.kubernetes.io/instance", "app.kubernetes.io/name"];

impl Checker<'_> {
    pub(super) fn check_own_clients(&mut self, manifests: &[Manifest], topology: &Topology) {
        let Some(policy) = topology.network_policy.as_ref().filter(|policy| !policy.clients.is_empty()) else { return };
        let Some(voters) = manifests.iter().find(|it| is_database(it)) else { return };
        let mut pods: Vec<_> = self
            .roles()
            .filter(|role| !role.is_database())
            .into_iter()
            .filter(|it| it.pod_template().is_some())
            .collect();
        let is_admitted = |pod: &&Manifest| {
            let is_near = |peer: &Value| {
                peer["ipBlock"].is_null()
                    && (pod.namespace == voters.namespace || peer["namespaceSelector"].is_object())
            };
            let admits = |rule: &Value| {
                let peers = rule["from"].as_array().filter(|peers| !peers.is_empty());
                peers.is_none_or(|peers| {
                    peers.iter().any(|peer| is_near(peer) && has_peer(&json!({ "from": [peer] }), "/from", pod))
                })
            };
            self.allows(voters, "Ingress", |rule| has_port(rule, (HTTP_PORT, "http")) && admits(rule))
        };
        let needs_database = |pod: &&Manifest| self.names_database(voters, pod);
        // Otherwise the address may be anywhere, so each pod of the chart counts until one is admitted.
        if policy.is_for_namespace || pods.iter().any(needs_database) || pods.iter().any(is_admitted) {
            pods.retain(needs_database);
        } else {
            pods.retain(|pod| !pod.is_extra());
        }
        pods.retain(|pod| !is_admitted(pod));
        for pod in pods {
            let mut labels = PodView::template_of(pod).labels().clone();
            if SELECTOR.iter().all(|key| labels.contains_key(*key)) {
                labels.retain(|key, _| SELECTOR.contains(&&**key));
            }
            let mut entry = json!({ "podSelector": { "matchLabels": labels } });
            if pod.namespace != voters.namespace {
                entry["namespaceSelector"] = json!({ "matchLabels": { "kubernetes.io/metadata.name": pod.namespace } });
            }
            let hint = if labels.is_empty() {
                "give its pods a label, and add an entry that selects it".to_owned()
            } else {
                format!("add this entry: {entry}")
            };
            let message = format!("the pods of {} {} can't reach the database", pod.kind, pod.name);
            let warning = Finding::warning(Code::BlockedPort, "/networkPolicy/clients", message).with_hint(hint);
            self.findings.push(ObjectFinding::complete(warning));
        }
    }

    /// Whether a workload or its configuration has the database's address, or the Secret with its users.
    fn names_database(&self, voters: &Manifest, workload: &Manifest) -> bool {
        let (used, users) = (used_objects(workload.pod()), voters.as_set().template().users_volume().secret_name());
        let configs = used.iter().filter_map(|(kind, name)| self.find(workload, kind, name));
        let has_address = |service: &str| configs.chain([workload]).any(|it| has_host(it, service));
        users.is_some_and(|name| used.contains(&("Secret", name)))
            || self.roles().find(ObjectRole::ClientService).is_some_and(|service| has_address(&service.name))
    }
}
