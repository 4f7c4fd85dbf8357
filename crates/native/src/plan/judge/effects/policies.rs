//! Judges network policies by the connections that they allow.

use std::collections::HashMap;

use rqchart_core::plan::ConsequenceKind::Exposed;
use rqchart_core::topology::{HTTP_PORT, RAFT_PORT};
use serde_json::{Value, json};

use super::pods::item_set;
use super::{Effect, Field, harmless_if, unprotected};
use crate::objects::views::{ContainerView, ObjectExt as _, PodView, Selector, entries, items};
use crate::plan::judge::scope::Side;

/// A peer and a port that a rule allows. Null stands for all.
#[derive(Clone, Copy)]
struct Grant<'a> {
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

    /// Returns whether it is for one port that rqlited doesn't use.
    fn is_for_other_port(self) -> bool {
        self.port["endPort"].is_null()
            && self.port["port"].is_u64()
            && !self.is_for(HTTP_PORT)
            && !self.is_for(RAFT_PORT)
    }

    fn is_for(self, port: u16) -> bool {
        self.port["endPort"].is_null() && self.port["port"] == port
    }

    /// Returns whether the peer is exactly the pods of a StatefulSet of a cluster.
    fn is_for_nodes(self, field: &Field<'_>, side: &Side<'_>) -> bool {
        let selector = &self.peer["podSelector"];
        entries(self.peer).len() == 1
            && side.selected(field.manifest, selector).iter().any(|set| set.spec()["selector"] == *selector)
    }

    /// Returns whether the peer is limited to pods or namespaces with certain labels.
    fn names_pods(self) -> bool {
        let has_labels = |key: &str| !Selector(&self.peer[key]).match_labels().is_empty();
        has_labels("podSelector") || has_labels("namespaceSelector")
    }
}

fn grants<'a>(rules: &'a Value, peers: &str) -> HashMap<String, Grant<'a>> {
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

/// Returns the grants that only the old rules have, and those that only the new ones have.
fn changed_grants<'a>(field: &Field<'a>, peers: &str) -> [Vec<Grant<'a>>; 2] {
    let [old, new] = field.values().map(|rules| grants(rules, peers));
    [(&old, &new), (&new, &old)].map(|(own, other)| {
        let is_covered = |Grant { peer, port }: Grant<'_>| {
            let wider = [(peer, port), (&Value::Null, port), (peer, &Value::Null), (&Value::Null, &Value::Null)];
            wider.into_iter().any(|(peer, port)| other.contains_key(&Grant { peer, port }.key()))
        };
        own.values().copied().filter(|grant| !is_covered(*grant)).collect()
    })
}

pub(super) fn removed(_: &Field<'_>) -> Effect {
    unprotected("without this network policy, other pods may reach Raft's port, which has no passwords")
}

/// Named clients may get the HTTP port, nodes may get Raft's, and sidecars their own. Any other change may cut somebody off.
pub(super) fn ingress(field: &Field<'_>) -> Effect {
    let [removed, added] = changed_grants(field, "from");
    let (old, new) = (&field.scope.old, &field.scope.new);
    let added: Vec<_> =
        added.into_iter().filter(|it| !it.is_for_other_port() && !it.is_for_nodes(field, new)).collect();
    if added.iter().any(|grant| !grant.is_for(HTTP_PORT)) {
        return unprotected("more peers may reach Raft's port, which has no passwords");
    }
    if added.iter().any(|grant| !grant.names_pods()) {
        return Effect::Loss(Exposed, "the database accepts connections from more addresses".to_owned());
    }
    let sets = new.selected(field.manifest, &field.manifest.spec()["podSelector"]);
    let containers = sets.into_iter().map(PodView::template_of).flat_map(PodView::all_containers);
    let ports: Vec<_> = containers.flat_map(ContainerView::ports).collect();
    harmless_if(removed.iter().all(|grant| {
        let is_closed = grant.is_for_other_port() && ports.iter().all(|it| it["containerPort"] != grant.port["port"]);
        is_closed || grant.is_for_nodes(field, old) && !grant.is_for_nodes(field, new)
    }))
}

pub(super) fn egress(field: &Field<'_>) -> Effect {
    let [removed, added] = changed_grants(field, "to");
    if added.iter().any(|grant| grant.peer.is_null() && grant.port.is_null()) {
        return unprotected("the pods may connect to every address");
    }
    harmless_if(removed.is_empty())
}

pub(super) fn directions(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(item_set);
    if new.is_empty() || old.is_subset(&new) {
        return harmless_if(old == new);
    }
    unprotected("it no longer limits the connections in one direction")
}
