//! Rules about the network policy.

use serde_json::{Value, json};

use super::ip_range;
use crate::diagnostic::{Code, Finding, Report};
use crate::settings::{LabelSelector, NetworkPeer, NetworkPort, Port, Protocol};
use crate::topology::{NetworkPolicy, Topology};

const CLIENTS: &str = "/networkPolicy/clients";
const SCRAPERS: &str = "/metrics/exporter/scrapers";
const INGRESS: &str = "/networkPolicy/ingress";
const EGRESS: &str = "/networkPolicy/egress/rules";

/// Returns all peers of the policy, with their JSON pointers.
fn peers(policy: &NetworkPolicy) -> Vec<(&NetworkPeer, String)> {
    let clients = policy.clients.iter().enumerate().map(|(i, peer)| (peer, format!("{CLIENTS}/{i}")));
    let scrapers = policy.scrapers.iter().enumerate().map(|(i, peer)| (peer, format!("{SCRAPERS}/{i}")));
    let sources = policy.ingress.iter().enumerate().map(|(i, rule)| (&rule.from, format!("{INGRESS}/{i}/from")));
    let targets = policy.egress.iter().enumerate().map(|(i, rule)| (&rule.to, format!("{EGRESS}/{i}/to")));
    let in_rules = sources
        .chain(targets)
        .flat_map(|(peers, path)| peers.iter().enumerate().map(move |(i, peer)| (peer, format!("{path}/{i}"))));
    clients.chain(scrapers).chain(in_rules).collect()
}

pub(super) fn peer_kinds(topology: &Topology, findings: &mut Vec<Finding>) {
    for (peer, path) in topology.network_policy.iter().flat_map(peers) {
        let has_selector = peer.pod_selector.is_some() || peer.namespace_selector.is_some();
        let message = match (has_selector, peer.ip_block.is_some()) {
            (false, false) => "Kubernetes rejects an empty peer",
            (true, true) => "ipBlock can't be combined with selectors",
            (true, false) | (false, true) => continue,
        };
        findings.error(Code::InvalidValue, path, message).hint("set podSelector and namespaceSelector, or ipBlock");
    }
}

pub(super) fn label_conditions(topology: &Topology, findings: &mut Vec<Finding>) {
    for (peer, path) in topology.network_policy.iter().flat_map(peers) {
        for (name, selector) in [("podSelector", &peer.pod_selector), ("namespaceSelector", &peer.namespace_selector)] {
            if let Some(selector) = selector {
                conditions(selector, &format!("{path}/{name}/matchExpressions"), findings);
            }
        }
    }
}

/// Finds label conditions that the API server rejects.
pub(super) fn conditions(selector: &LabelSelector, path: &str, findings: &mut Vec<Finding>) {
    for (i, condition) in selector.match_expressions.iter().enumerate() {
        let path = format!("{path}/{i}/values");
        let operator = condition.operator;
        findings.push(match (operator.takes_values(), condition.values.is_empty()) {
            (true, true) => Finding::error(Code::MissingKey, path, format!("{operator:?} needs values")),
            (false, false) => Finding::error(Code::UnusedValue, path, format!("{operator:?} takes no values")),
            (true, false) | (false, true) => continue,
        });
    }
}

pub(super) fn ip_blocks(topology: &Topology, findings: &mut Vec<Finding>) {
    let peers = topology.network_policy.iter().flat_map(peers);
    for (block, path) in peers.filter_map(|(peer, path)| Some((peer.ip_block.as_ref()?, path))) {
        for (i, exception) in block.except.iter().enumerate() {
            if !ip_range::is_inside(exception, &block.cidr) {
                let message = format!("{exception} is not a smaller range inside {}", block.cidr);
                findings.error(Code::InvalidValue, format!("{path}/ipBlock/except/{i}"), message);
            }
        }
        ip_range::first_address(&block.cidr, format!("{path}/ipBlock/cidr"), findings);
        for (i, exception) in block.except.iter().enumerate() {
            ip_range::first_address(exception, format!("{path}/ipBlock/except/{i}"), findings);
        }
    }
}

pub(super) fn port_ranges(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(policy) = &topology.network_policy else { return };
    let ingress = policy.ingress.iter().enumerate().map(|(i, rule)| (&rule.ports, format!("{INGRESS}/{i}/ports")));
    let egress = policy.egress.iter().enumerate().map(|(i, rule)| (&rule.ports, format!("{EGRESS}/{i}/ports")));
    for (ports, path) in ingress.chain(egress) {
        for (i, NetworkPort { port, end_port, .. }) in ports.iter().enumerate() {
            let path = format!("{path}/{i}/endPort");
            match (port.map(Port::get), end_port.map(Port::get)) {
                (None, Some(_)) => {
                    findings.error(Code::InvalidValue, path, "endPort needs port, the first port");
                }
                (Some(first), Some(last)) if last < first => {
                    let message = format!("endPort {last} is less than port {first}");
                    findings.error(Code::OutOfRange, path, message);
                }
                _ => {}
            }
        }
    }
}

/// Warns about ports of extra containers that no rule opens.
pub(super) fn blocked_ports(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(policy) = &topology.network_policy else { return };
    for (i, container) in topology.voters.pod.containers.iter().enumerate() {
        for fields in container.fields.get("ports").and_then(Value::as_array).into_iter().flatten() {
            let Some(port) = fields["containerPort"].as_i64() else { continue };
            let protocol = fields["protocol"].as_str().unwrap_or("TCP");
            let includes = |open: &NetworkPort| json!(open.protocol) == protocol && includes(open, port);
            if !policy.ingress.iter().any(|rule| rule.ports.is_empty() || rule.ports.iter().any(includes)) {
                let message = format!("the network policy blocks port {port} of the container {}", container.name);
                let hint = "add the port to networkPolicy.ingress";
                findings.warning(Code::BlockedPort, format!("/extraContainers/{i}"), message).hint(hint);
            }
        }
    }
}

/// Whether a rule with these ports allows connections to a TCP port.
pub(super) fn is_open(ports: &[NetworkPort], port: i64) -> bool {
    ports.is_empty() || ports.iter().any(|open| open.protocol == Protocol::TCP && includes(open, port))
}

fn includes(open: &NetworkPort, port: i64) -> bool {
    let first = open.port.map(Port::get);
    first.is_none_or(|first| (first..=open.end_port.map_or(first, Port::get)).contains(&port))
}

/// Returns a warning if the policy blocks all connections of the pods to each of these TCP ports. `None` stands for an unknown
/// port.
///
/// Only ports are compared, because the addresses behind names are unknown.
pub(super) fn blocked_egress(
    topology: &Topology,
    setting: &str,
    ports: impl IntoIterator<Item = Option<i64>>,
) -> Option<Finding> {
    let policy = topology.network_policy.as_ref().filter(|policy| !policy.egress_to_all)?;
    let has_tcp = |ports: &[NetworkPort]| ports.is_empty() || ports.iter().any(|open| open.protocol == Protocol::TCP);
    let allows = |port: Option<i64>| {
        let mut rules = policy.egress.iter();
        rules.any(|rule| port.map_or_else(|| has_tcp(&rule.ports), |port| is_open(&rule.ports, port)))
    };
    if ports.into_iter().any(allows) {
        return None;
    }
    let message = "the network policy blocks connections from the pods to this address";
    let finding = Finding::warning(Code::BlockedPort, setting, message);
    Some(finding.with_hint("add a rule to networkPolicy.egress.rules"))
}

pub(super) fn unused_egress_rules(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.network_policy.iter().any(|policy| policy.egress_to_all && !policy.egress.is_empty()) {
        let message = "these rules have no effect, because allowAll is true";
        findings.error(Code::UnusedValue, EGRESS, message).hint("set networkPolicy.egress.allowAll to false");
    }
}

/// The pods need a DNS server. A rule may open its port, too: over UDP, and with any number.
pub(super) fn dns(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(policy) = topology.network_policy.as_ref().filter(|policy| !policy.egress_to_all) else { return };
    let may_be_dns =
        |ports: &Vec<NetworkPort>| ports.is_empty() || ports.iter().any(|port| port.protocol == Protocol::UDP);
    if policy.dns_ports.is_empty() && !policy.egress.iter().any(|rule| may_be_dns(&rule.ports)) {
        let message = "the network policy blocks DNS, so the pods can't find each other";
        let hint = "remove it, or add the port of the DNS server's pods";
        findings.error(Code::BlockedPort, "/networkPolicy/egress/dnsPorts", message).hint(hint);
    }
}
