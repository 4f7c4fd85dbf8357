//! Which network traffic to and from the pods is allowed.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Cidr, LabelSelector, Labels, Port};

/// Which network traffic to and from the pods is allowed.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct NetworkPolicy {
    /// Renders the NetworkPolicy. Without it, everyone who can reach a pod's Raft port can join the cluster.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none" }))]
    pub enabled: bool,
    /// Who can reach rqlite's HTTP API, besides the pods themselves. Empty means everyone if the database has passwords, and otherwise those of auth.openTo. List your ingress controller too. Traffic through a node port often comes from the node's address.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none" }))]
    pub clients: Vec<NetworkPeer>,
    /// Extra rules for incoming traffic, such as to the ports of extraContainers or of a service mesh.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub ingress: Vec<IngressRule>,
    /// Rules for outgoing traffic.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub egress: Egress,
    /// Labels of the policy.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub labels: Labels,
}

impl Default for NetworkPolicy {
    fn default() -> Self {
        Self {
            enabled: true,
            clients: Vec::new(),
            ingress: Vec::new(),
            egress: Egress::default(),
            labels: Labels::new(),
        }
    }
}

/// Rules for outgoing traffic.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Egress {
    /// Allows all outgoing traffic. With false, the pods reach only each other, DNS and what `rules` allows: add the store for backups and whatever else rqlite or its sidecars call.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub allow_all: bool,
    /// The ports of the DNS server's pods, for UDP and TCP: 53 nearly everywhere, 5353 on OpenShift. With the wrong one, the pods can't find each other.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub dns_ports: Vec<Port>,
    /// Extra rules for outgoing traffic.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub rules: Vec<EgressRule>,
}

impl Default for Egress {
    fn default() -> Self {
        Self { allow_all: true, dns_ports: vec![Port::known::<53>(), Port::known::<5353>()], rules: Vec::new() }
    }
}

/// A rule for incoming traffic.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct IngressRule {
    /// Allowed sources. Empty means all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub from: Vec<NetworkPeer>,
    /// Allowed ports. Empty means all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<NetworkPort>,
}

/// A rule for outgoing traffic.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct EgressRule {
    /// Allowed destinations. Empty means all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub to: Vec<NetworkPeer>,
    /// Allowed ports. Empty means all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<NetworkPort>,
}

/// The other side of a connection: pods, or a range of addresses.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct NetworkPeer {
    /// Pods with these labels, in the release's namespace or in those that namespaceSelector selects.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod_selector: Option<LabelSelector>,
    /// Namespaces with these labels. `{}` means all. The label `kubernetes.io/metadata.name` has a namespace's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespace_selector: Option<LabelSelector>,
    /// A range of IP addresses outside of the cluster. Don't use it for pods, because their addresses change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ip_block: Option<IpBlock>,
}

/// A range of IP addresses.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct IpBlock {
    /// The range.
    pub cidr: Cidr,
    /// Smaller ranges in it to exclude.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<Cidr>,
}

/// Ports of one protocol.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct NetworkPort {
    /// The protocol.
    pub protocol: Protocol,
    /// The port. Without it, all ports.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub port: Option<Port>,
    /// The last port, for a range.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub end_port: Option<Port>,
}

/// A network protocol.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum Protocol {
    /// Used by rqlite.
    #[default]
    TCP,
    /// Used by DNS.
    UDP,
    /// Rarely used.
    SCTP,
}
