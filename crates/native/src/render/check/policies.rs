//! Checks that the network policies in finished manifests let the nodes of a cluster reach each other.

use rqchart_core::diagnostic::Code;
use rqchart_core::internal::topology::{HTTP_PORT, RAFT_PORT};
use serde_json::{Value, json};

use super::checker::Checker;
use super::outside::Outside;
use crate::objects::workloads::policy_selects;
use crate::objects::{Manifest, list, text};

/// The ports that nodes need of each other, with their names in the pods.
const PORTS: [(u16, &str); 2] = [(HTTP_PORT, "http"), (RAFT_PORT, "raft")];

impl Checker<'_> {
    /// Checks the connections between the pods of a release, if this is its voters' StatefulSet. The findings are warnings,
    /// because another policy in the cluster may allow the connections.
    pub(super) fn check_policies(&mut self, voters: &Manifest) {
        let Outside::Cluster(cluster) = &self.outside else { return };
        let Some(release) = cluster.releases.get(&voters.name) else { return };
        let readers = release.readers().and_then(|name| self.find(voters, "StatefulSet", &name));
        let pairs = readers.into_iter().flat_map(|readers| [(readers, voters), (voters, readers)]);
        for (from, to) in [(voters, voters)].into_iter().chain(pairs) {
            for port in PORTS {
                let is_open = self.allows(to, "Ingress", |rule| has_port(rule, port) && has_peer(rule, "/from", from))
                    && self.allows(from, "Egress", |rule| has_port(rule, port) && has_peer(rule, "/to", to));
                if !is_open {
                    let (from, (number, name)) = (&from.name, port);
                    let message = format!("no network policy lets the pods of {from} reach its port {number} ({name})");
                    self.warning(Code::BlockedPort, to, &message);
                }
            }
        }
        // A DNS server may have any port.
        let may_be_dns =
            |rule: &Value| is_unlimited(rule, "/ports") || list(rule, "/ports").any(|it| it["protocol"] == "UDP");
        for set in [voters].into_iter().chain(readers) {
            if !self.allows(set, "Egress", may_be_dns) {
                self.warning(Code::BlockedPort, set, "no network policy allows DNS, so its pods can't find each other");
            }
        }
    }

    /// Returns whether no policy limits the pods in a direction, or one of them has a matching rule.
    pub(super) fn allows(&self, set: &Manifest, direction: &str, is_match: impl Fn(&Value) -> bool) -> bool {
        let rules = format!("/spec/{}", direction.to_lowercase());
        let limits = |policy: &&Value| {
            if is_unlimited(policy, "/spec/policyTypes") {
                direction == "Ingress" || !is_unlimited(policy, &rules)
            } else {
                list(policy, "/spec/policyTypes").any(|it| it == direction)
            }
        };
        let policies = self.workloads.policies.get(&set.kind, &set.name).iter();
        let policies = policies.filter(|policy| self.share_namespace(policy, set)).map(|policy| &policy.object);
        let mut policies = policies.filter(limits).peekable();
        policies.peek().is_none() || policies.any(|policy| list(policy, &rules).any(&is_match))
    }
}

fn is_unlimited(value: &Value, pointer: &str) -> bool {
    list(value, pointer).next().is_none()
}

/// Returns whether a rule of a NetworkPolicy includes a TCP port, which has this number and this name in the pods.
pub fn has_port(rule: &Value, (number, name): (u16, &str)) -> bool {
    let includes = |port: &Value| match port["port"].as_u64() {
        Some(first) => (first..=port["endPort"].as_u64().unwrap_or(first)).contains(&number.into()),
        None => port["port"].is_null() || port["port"] == name,
    };
    let is_tcp = |port: &&Value| text(port, "/protocol").is_none_or(|protocol| protocol == "TCP");
    is_unlimited(rule, "/ports") || list(rule, "/ports").filter(is_tcp).any(includes)
}

/// Returns whether a rule may include the pods of a StatefulSet. Their addresses and most labels of their namespace are unknown.
pub(super) fn has_peer(rule: &Value, peers: &str, set: &Manifest) -> bool {
    let includes = |peer: &Value| {
        let namespace = peer.pointer("/namespaceSelector/matchLabels/kubernetes.io~1metadata.name");
        namespace.is_none_or(|name| set.namespace.is_none() || *name == json!(set.namespace))
            && policy_selects(&peer["podSelector"], set)
    };
    is_unlimited(rule, peers) || list(rule, peers).any(includes)
}
