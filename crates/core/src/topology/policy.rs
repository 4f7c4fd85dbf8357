//! The NetworkPolicy: who may connect to the pods, and where the pods may connect to.

use std::collections::BTreeMap;

use serde::Serialize;

use super::{Access, Metadata};
use crate::settings::{EgressRule, IngressRule, LabelSelector, NetworkPeer, NetworkPort, Port, Protocol, Values};

/// The NetworkPolicy for all pods of the release.
///
/// It needs no rule for probes, because a kubelet can always reach the pods of its node.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct NetworkPolicy {
    /// Who may use the HTTP API, besides the release's own pods; an empty list allows everyone.
    pub clients: Vec<NetworkPeer>,
    /// Whether `clients` is the release's namespace, because the values list no clients.
    #[serde(skip)]
    pub is_for_namespace: bool,
    /// The metrics exporter's port, if it is enabled.
    pub metrics_port: Option<i64>,
    /// Who may connect to the metrics exporter; an empty list allows everyone.
    pub scrapers: Vec<NetworkPeer>,
    /// More rules for incoming connections.
    pub ingress: Vec<IngressRule>,
    /// Whether pods may connect to any address.
    pub egress_to_all: bool,
    /// The ports of DNS servers.
    pub dns_ports: Vec<NetworkPort>,
    /// More rules for outgoing connections.
    pub egress: Vec<EgressRule>,
    /// All of its labels.
    #[serde(skip)] // part of its metadata
    pub labels: BTreeMap<String, String>,
}

impl NetworkPolicy {
    /// Returns `None` if the policy is disabled.
    pub(super) fn resolve(values: &Values, metadata: &Metadata, access: &Access) -> Option<Self> {
        let policy = &values.network_policy;
        let egress = &policy.egress;
        let exporter = &values.metrics.exporter;
        let dns_ports = |protocol| {
            let port = move |port: &Port| NetworkPort { protocol, port: Some(*port), end_port: None };
            egress.dns_ports.iter().map(port)
        };
        let is_for_namespace = policy.clients.is_empty() && access.is_for_namespace();
        let namespace = NetworkPeer { pod_selector: Some(LabelSelector::default()), ..NetworkPeer::default() };
        policy.enabled.then(|| Self {
            clients: if is_for_namespace { vec![namespace] } else { policy.clients.clone() },
            is_for_namespace,
            metrics_port: exporter.enabled.then(|| exporter.port.get()),
            scrapers: exporter.scrapers.clone(),
            ingress: policy.ingress.clone(),
            egress_to_all: egress.allow_all,
            dns_ports: dns_ports(Protocol::UDP).chain(dns_ports(Protocol::TCP)).collect(),
            egress: egress.rules.clone(),
            labels: metadata.labels_with(&policy.labels),
        })
    }
}
