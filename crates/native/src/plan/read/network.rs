//! Reads the connections that NetworkPolicies and Ingresses allow.

use std::collections::{HashMap, HashSet};

use rqchart_core::internal::topology::{HTTP_PORT, RAFT_PORT};
use serde_json::{Value, json};

use crate::Manifest;
use crate::objects::views::{Selector, entries, items};
use crate::releases::scope::Side;

/// A peer and a port that a rule allows. Null stands for all.
#[derive(Clone, Copy)]
pub(crate) struct Grant<'a> {
    peer: &'a Value,
    port: &'a Value,
}

impl Grant<'_> {
    /// Returns a text that is the same for grants with the same meaning. An API server adds the protocol.
    fn key(self) -> String {
        let protocol = self.port["protocol"].as_str().or(self.port.is_object().then_some("TCP"));
        let peer = ["podSelector", "namespaceSelector", "ipBlock"].map(|key| self.peer.get(key));
        json!([peer, protocol, self.port["port"], self.port["endPort"]]).to_string()
    }

    /// Returns whether other grants allow at least the same.
    pub(crate) fn is_covered_by(self, others: &HashMap<String, Grant<'_>>) -> bool {
        let Self { peer, port } = self;
        let wider = [(peer, port), (&Value::Null, port), (peer, &Value::Null), (&Value::Null, &Value::Null)];
        wider.into_iter().any(|(peer, port)| others.contains_key(&Grant { peer, port }.key()))
    }

    pub(crate) fn is_for_all(self) -> bool {
        self.peer.is_null() && self.port.is_null()
    }

    /// Returns whether it opens its port to every peer.
    pub(crate) fn is_for_everybody(self) -> bool {
        self.peer.is_null()
    }

    /// Returns whether it opens the HTTP port to everybody.
    pub(crate) fn is_for_all_clients(self) -> bool {
        self.peer.is_null() && self.port() == Some(HTTP_PORT.into())
    }

    /// Returns whether the peer is some pods of the policy's namespace.
    pub(crate) fn is_inside_namespace(self) -> bool {
        entries(self.peer).len() == 1 && self.peer["podSelector"].is_object()
    }

    /// Returns whether the peer is all of them.
    pub(crate) fn is_for_namespace(self) -> bool {
        *self.peer == json!({ "podSelector": {} })
    }

    /// Returns its port, unless that is a name or a range.
    pub(crate) fn port(self) -> Option<u64> {
        self.port["port"].as_u64().filter(|_| self.port["endPort"].is_null())
    }

    /// Returns its port, if rqlited doesn't use it.
    pub(crate) fn other_port(self) -> Option<u64> {
        self.port().filter(|port| ![HTTP_PORT, RAFT_PORT].map(u64::from).contains(port))
    }

    /// Returns whether the peer is exactly the pods of a StatefulSet of a cluster.
    pub(crate) fn is_for_nodes(self, policy: &Manifest, side: &Side<'_>) -> bool {
        let selector = Selector(&self.peer["podSelector"]);
        entries(self.peer).len() == 1
            && side.selected(policy, selector).iter().any(|set| set.pod_selector() == selector)
    }

    /// Returns whether the peer is limited to pods or namespaces with certain labels.
    pub(crate) fn names_pods(self) -> bool {
        let has_labels = |key: &str| !Selector(&self.peer[key]).match_labels().is_empty();
        has_labels("podSelector") || has_labels("namespaceSelector")
    }
}

/// `peers` is `from` or `to`.
pub(crate) fn grants<'a>(rules: &'a Value, peers: &str) -> HashMap<String, Grant<'a>> {
    let all_or = |rule: &'a Value, key: &str| match rule[key].as_array() {
        Some(entries) if !entries.is_empty() => entries.as_slice(),
        _ => &[Value::Null],
    };
    let mut grants = HashMap::new();
    for rule in items(rules) {
        for peer in all_or(rule, peers) {
            grants.extend(all_or(rule, "ports").iter().map(|port| Grant { peer, port }).map(|it| (it.key(), it)));
        }
    }
    grants
}

pub(crate) fn ingress_hosts(rules: &Value) -> HashSet<String> {
    items(rules).map(|rule| rule["host"].to_string()).collect()
}
