//! Rules about the address that each pod advertises to clients.

use std::net::IpAddr;

use super::names::is_like_a_url;
use crate::diagnostic::{Code, Finding, Report};
use crate::topology::{Argument, Topology, placeholder};

/// Checks the addresses of the first and the last pod.
pub(super) fn addresses(topology: &Topology, findings: &mut Vec<Finding>) {
    const PATH: &str = "/services/perPod/advertise";
    let argument = topology.voters.arguments.iter().find(|argument| argument.setting == PATH);
    let members = &topology.voters.members;
    let (Some(template), [first, ..], [.., last]) = (argument.and_then(Argument::value), &members[..], &members[..])
    else {
        return;
    };
    let addresses = [first, last].map(|member| placeholder::filled(template, member));
    if addresses[0] == addresses[1] && members.len() > 1 {
        let message = "all pods would have the same address";
        findings.error(Code::NameClash, PATH, message).hint("add {ordinal} or {pod} to it");
    }
    let has_port = |address: &str| address.rsplit_once(':').and_then(|(_, port)| port.parse().ok()) > Some(0_u16);
    if let Some(address) = addresses.iter().find(|address| !has_port(address)) {
        let message = format!("{address} has no valid port");
        findings.error(Code::OutOfRange, PATH, message).hint("use a port from 1 to 65535");
    }
    if let Some(address) = addresses.iter().find(|address| is_like_a_url(address)) {
        let message = format!("rqlited doesn't start, because it takes {address} for a URL: it begins with \"http\"");
        findings.error(Code::InvalidValue, PATH, message).hint("use another host name");
    }
    let is_unspecified = |address: &&String| {
        let host = address.rsplit_once(':').and_then(|(host, _)| host.parse::<IpAddr>().ok());
        host.is_some_and(|host| host.is_unspecified())
    };
    if let Some(address) = addresses.iter().find(is_unspecified) {
        let message = format!("rqlited doesn't start, because clients can't connect to {address}");
        findings.error(Code::InvalidValue, PATH, message).hint("use the address at which clients reach the pod");
    }
}
