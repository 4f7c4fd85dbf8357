//! Rules about Services.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::ops::RangeInclusive;

use super::{ip_range, kubernetes};
use crate::diagnostic::{Blocker, Code, Finding, Report};
use crate::settings::{
    Ip, IpFamily, IpFamilyPolicy, Port, ServiceType, SessionAffinity, TrafficDistribution, TrafficPolicy,
};
use crate::topology::{Families, Service, Topology, placeholder};

const CLIENT: &str = "/services/client";
const READERS: &str = "/readers/service";
const PER_POD: &str = "/services/perPod";

/// Returns the Services with the JSON pointers of their settings. Those for single pods share their settings, so only the
/// first one is included.
pub(super) fn services(topology: &Topology) -> impl Iterator<Item = (&Service, &'static str)> {
    let per_pod = topology.services.per_pod.first().map(|per_pod| (&per_pod.service, PER_POD));
    client_services(topology).chain(per_pod)
}

fn client_services(topology: &Topology) -> impl Iterator<Item = (&Service, &'static str)> {
    let readers = topology.services.readers.iter().map(|service| (service, READERS));
    topology.services.client.iter().map(|service| (service, CLIENT)).chain(readers)
}

/// The node ports of a Kubernetes cluster, unless its API server has another `--service-node-port-range`.
const NODE_PORTS: RangeInclusive<i64> = 30000..=32767;

pub(super) fn node_ports(topology: &Topology, findings: &mut Vec<Finding>) {
    for (service, group) in services(topology) {
        let Some(first) = service.node_port else { continue };
        let (setting, count) = match group {
            PER_POD => ("firstNodePort", i64::from(topology.cluster.replicas)),
            _ => ("nodePort", 1),
        };
        let (path, last) = (format!("{group}/{setting}"), first + count - 1);
        if service.spec.kind == ServiceType::ClusterIP {
            let message = "a Service of type ClusterIP has no node port";
            findings.error(Code::UnusedValue, path, message).hint("set type to NodePort or LoadBalancer");
        } else if last > 65535 {
            let message = format!("the last pod would have the port {last}; 65535 is the highest");
            findings.error(Code::OutOfRange, path, message);
        } else {
            findings.extend(outside_node_ports(first, last, path));
        }
    }
    for (service, group) in client_services(topology) {
        if let Some(port) = service.spec.health_check_node_port.map(Port::get) {
            findings.extend(outside_node_ports(port, port, format!("{group}/healthCheckNodePort")));
        }
    }
}

fn outside_node_ports(first: i64, last: i64, path: String) -> Option<Finding> {
    let port = [first, last].into_iter().find(|port| !NODE_PORTS.contains(port))?;
    let (min, max) = (NODE_PORTS.start(), NODE_PORTS.end());
    let message = format!("{port} is not in Kubernetes' default range of node ports, {min} to {max}");
    Some(Finding::warning(Code::OutOfRange, path, message).blocking(Blocker::Probable))
}

pub(super) fn same_address(topology: &Topology, findings: &mut Vec<Finding>) {
    let mut names: BTreeMap<&str, &str> = BTreeMap::new();
    for (service, group) in client_services(topology) {
        let Some(address) = service.spec.cluster_ip.as_ref().map(Ip::as_str) else { continue };
        if let Some(other) = names.insert(address, &service.name) {
            let message = format!("the Service {other} has the address {address}, too");
            findings.error(Code::NameClash, format!("{group}/clusterIP"), message);
        }
    }
}

pub(super) fn same_node_port(topology: &Topology, findings: &mut Vec<Finding>) {
    let per_pod = topology.services.per_pod.iter().map(|per_pod| &per_pod.service);
    let mut names: BTreeMap<i64, &str> =
        per_pod.filter_map(|service| Some((service.node_port?, service.name.as_str()))).collect();
    for (service, group) in client_services(topology) {
        let health_check = service.spec.health_check_node_port.map(Port::get);
        for (port, setting) in [(service.node_port, "nodePort"), (health_check, "healthCheckNodePort")] {
            let Some(port) = port else { continue };
            if let Some(other) = names.insert(port, &service.name) {
                let message = format!("the Service {other} has the node port {port}, too");
                findings.error(Code::NameClash, format!("{group}/{setting}"), message);
            }
        }
    }
}

pub(super) fn traffic_policy(topology: &Topology, findings: &mut Vec<Finding>) {
    for (Service { spec, .. }, group) in services(topology) {
        let is_internal = spec.kind == ServiceType::ClusterIP && spec.external_ips.is_empty();
        if spec.external_traffic_policy.is_some() && is_internal {
            let message = "Kubernetes rejects this for a Service of type ClusterIP";
            let hint = "set type to NodePort or LoadBalancer";
            findings.error(Code::UnusedValue, format!("{group}/externalTrafficPolicy"), message).hint(hint);
        }
    }
}

pub(super) fn load_balancer(topology: &Topology, findings: &mut Vec<Finding>) {
    for (Service { spec, .. }, group) in services(topology) {
        for (setting, is_set) in [
            ("loadBalancerClass", spec.load_balancer_class.is_some()),
            ("loadBalancerSourceRanges", !spec.load_balancer_source_ranges.is_empty()),
            ("allocateLoadBalancerNodePorts", spec.allocate_load_balancer_node_ports.is_some()),
        ] {
            if is_set && spec.kind != ServiceType::LoadBalancer {
                let message = "this needs a Service of type LoadBalancer";
                let hint = "set type to LoadBalancer";
                findings.error(Code::UnusedValue, format!("{group}/{setting}"), message).hint(hint);
            }
        }
    }
}

pub(super) fn health_check(topology: &Topology, findings: &mut Vec<Finding>) {
    for (Service { spec, .. }, group) in services(topology) {
        let is_local = spec.external_traffic_policy == Some(TrafficPolicy::Local);
        if spec.health_check_node_port.is_some() && !(spec.kind == ServiceType::LoadBalancer && is_local) {
            let message = "this port is only used by load balancers with externalTrafficPolicy: Local";
            let hint = "set type to LoadBalancer and externalTrafficPolicy to Local";
            findings.error(Code::UnusedValue, format!("{group}/healthCheckNodePort"), message).hint(hint);
        }
    }
}

pub(super) fn session_affinity(topology: &Topology, findings: &mut Vec<Finding>) {
    for (Service { spec, .. }, group) in services(topology) {
        if spec.session_affinity_config.is_some() && spec.session_affinity == SessionAffinity::None {
            let path = format!("{group}/sessionAffinityTimeoutSeconds");
            let message = "this has no effect without session affinity";
            findings.error(Code::UnusedValue, path, message).hint("set sessionAffinity to ClientIP");
        }
    }
}

pub(super) fn ip_families(topology: &Topology, findings: &mut Vec<Finding>) {
    let headless = (&topology.voters.headless.families, "/services/headless");
    let others = services(topology).map(|(service, group)| (&service.spec.families, group));
    for (Families { ip_family_policy, ip_families }, group) in std::iter::once(headless).chain(others) {
        let path = format!("{group}/ipFamilies");
        if ip_families.iter().enumerate().any(|(i, family)| ip_families[..i].contains(family)) {
            findings.error(Code::NameClash, path, "an IP family is listed twice");
        } else if ip_families.len() > 1 && matches!(ip_family_policy, None | Some(IpFamilyPolicy::SingleStack)) {
            let hint = "set ipFamilyPolicy to PreferDualStack or RequireDualStack";
            findings.error(Code::InvalidValue, path, "two IP families need a dual-stack Service").hint(hint);
        }
    }
}

pub(super) fn cluster_ip(topology: &Topology, findings: &mut Vec<Finding>) {
    for (Service { spec, .. }, group) in services(topology) {
        let address = spec.cluster_ip.as_ref().and_then(|address| address.as_str().parse::<IpAddr>().ok());
        let family = address.map(|address| if address.is_ipv4() { IpFamily::IPv4 } else { IpFamily::IPv6 });
        if let Some((family, first)) = family.zip(spec.families.ip_families.first())
            && family != *first
        {
            let message = format!("this is an {family:?} address, but the first of ipFamilies is {first:?}");
            findings.error(Code::InvalidValue, format!("{group}/clusterIP"), message);
        }
    }
}

pub(super) fn source_ranges(topology: &Topology, findings: &mut Vec<Finding>) {
    for (Service { spec, .. }, group) in services(topology) {
        for (index, range) in spec.load_balancer_source_ranges.iter().enumerate() {
            ip_range::first_address(range, format!("{group}/loadBalancerSourceRanges/{index}"), findings);
        }
    }
}

/// Finds external IPs that the API server rejects, because they can't lead to a node.
pub(super) fn external_ips(topology: &Topology, findings: &mut Vec<Finding>) {
    for (Service { spec, .. }, group) in services(topology) {
        for (index, text) in spec.external_ips.iter().enumerate() {
            let address = text.as_str().parse::<IpAddr>().ok().map(|address| address.to_canonical());
            let Some(kind) = address.and_then(special_address) else { continue };
            let path = format!("{group}/externalIPs/{index}");
            let message = format!("{text} is {kind}");
            findings.error(Code::InvalidValue, path, message).hint("use an address that is routed to the nodes");
        }
    }
}

fn special_address(address: IpAddr) -> Option<&'static str> {
    let is_link_local = match address {
        IpAddr::V4(address) => address.is_link_local() || address.octets()[..3] == [224, 0, 0],
        IpAddr::V6(address) => address.is_unicast_link_local() || address.segments()[0] & 0xff0f == 0xff02,
    };
    if address.is_unspecified() {
        Some("the unspecified address")
    } else if address.is_loopback() {
        Some("a loopback address")
    } else if is_link_local {
        Some("a link-local address")
    } else {
        None
    }
}

pub(super) fn traffic_distribution(topology: &Topology, findings: &mut Vec<Finding>) {
    for (Service { spec, .. }, group) in services(topology) {
        let Some(distribution) = spec.traffic_distribution else { continue };
        let minor = match distribution {
            TrafficDistribution::PreferClose => 31,
            TrafficDistribution::PreferSameZone | TrafficDistribution::PreferSameNode => 34,
        };
        if topology.kube_version < kubernetes::minor_version(minor) {
            let path = format!("{group}/trafficDistribution");
            findings.push(kubernetes::too_old(topology, path, &format!("{distribution:?}"), minor));
        }
    }
}

pub(super) fn placeholders(topology: &Topology, findings: &mut Vec<Finding>) {
    for (path, text) in &topology.services.templates {
        for word in placeholder::unknown(text) {
            let message = format!("{word} is not a placeholder and is kept as text");
            let hint = format!("use {}", placeholder::PLACEHOLDERS.join(" or "));
            findings.warning(Code::UnknownPlaceholder, path, message).hint(hint);
        }
    }
}
