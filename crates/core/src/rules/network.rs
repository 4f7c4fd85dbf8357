//! Rules about how pods resolve names.

use std::collections::BTreeSet;

use crate::diagnostic::{Blocker, Code, Finding, Report};
use crate::settings::DnsPolicy;
use crate::topology::Topology;

/// Finds DNS settings that the API server rejects.
pub(super) fn dns(topology: &Topology, findings: &mut Vec<Finding>) {
    let surroundings = &topology.voters.pod.surroundings;
    let config = &surroundings.dns_config;
    if surroundings.dns_policy == Some(DnsPolicy::None) && config.nameservers.is_empty() {
        let message = "with this policy, pods have no DNS server";
        findings.error(Code::MissingKey, "/dnsPolicy", message).hint("set dnsConfig.nameservers");
    }
    for (key, count, max) in [("nameservers", config.nameservers.len(), 3), ("searches", config.searches.len(), 32)] {
        if count > max {
            let message = format!("there are {count} entries; {max} are allowed");
            findings.error(Code::OutOfRange, format!("/dnsConfig/{key}"), message);
        }
    }
}

/// A pod that connects to a wrong address instead of itself or another member is lost to the cluster.
pub(super) fn host_aliases(topology: &Topology, findings: &mut Vec<Finding>) {
    for (index, alias) in topology.voters.pod.surroundings.host_aliases.iter().enumerate() {
        for (number, name) in alias.hostnames.iter().enumerate() {
            let mut members = topology.sets().flat_map(|set| &set.members);
            if members.any(|member| member.address == name.as_str() || member.pod == name.as_str()) {
                let path = format!("/hostAliases/{index}/hostnames/{number}");
                let message = format!("{name} is a pod of this cluster, and its address changes");
                findings.error(Code::ReservedName, path, message).hint("remove it to use DNS");
            }
        }
    }
}

/// The address is the key of this list, and server-side apply refuses a key twice.
pub(super) fn same_alias(topology: &Topology, findings: &mut Vec<Finding>) {
    let mut addresses = BTreeSet::new();
    for (index, alias) in topology.voters.pod.surroundings.host_aliases.iter().enumerate() {
        if !addresses.insert(alias.ip.as_str()) {
            let message =
                format!("{} is listed twice, which rqchart apply, Flux and server-side apply refuse", alias.ip);
            let hint = "list all its hostnames in one entry";
            findings
                .warning(Code::NameClash, format!("/hostAliases/{index}/ip"), message)
                .blocks(Blocker::Probable)
                .hint(hint);
        }
    }
}
