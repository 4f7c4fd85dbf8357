//! Judges network policies by the connections that they allow.

use rqchart_core::internal::opt_outs::OPEN_TO_ALL;
use rqchart_core::internal::topology::HTTP_PORT;
use rqchart_core::plan::ConsequenceKind::{Exposed, LockedOut, NetworkPolicyRemoved};
use serde_json::Value;

use super::{Effect, Field, harmless_if, unprotected};
use crate::Manifest;
use crate::objects::views::{ContainerView, ObjectExt as _, PodView, item_set};
use crate::plan::read::network::{Grant, grants};

/// Returns the grants that only the old rules have, and those that only the new ones have.
fn changed_grants<'a>(field: &Field<'a>, peers: &str) -> [Vec<Grant<'a>>; 2] {
    let [old, new] = field.values().map(|rules| grants(rules, peers));
    [(&old, &new), (&new, &old)]
        .map(|(own, other)| own.values().copied().filter(|grant| !grant.is_covered_by(other)).collect())
}

fn unlimited(message: &str) -> Effect {
    Effect::Loss(NetworkPolicyRemoved, message.to_owned())
}

pub(super) fn removed(_: &Field<'_>) -> Effect {
    unlimited("without this network policy, other pods may reach Raft's port, which has no passwords")
}

/// Named clients may get the HTTP port, nodes may get Raft's, and sidecars their own. Any other change may cut somebody off.
pub(super) fn ingress(field: &Field<'_>) -> Effect {
    let [removed, added] = changed_grants(field, "from");
    let (old, new) = (&field.scope.old, &field.scope.new);
    let added: Vec<_> =
        added.into_iter().filter(|it| it.other_port().is_none() && !it.is_for_nodes(field.manifest, new)).collect();
    let is_for_raft = |grant: &Grant<'_>| grant.port() != Some(HTTP_PORT.into());
    if added.iter().any(|grant| is_for_raft(grant) && grant.is_for_everybody()) {
        return unlimited("everybody may reach Raft's port, which has no passwords");
    }
    if added.iter().any(|grant| grant.is_for_everybody()) {
        return all_clients(field);
    }
    if added.iter().any(is_for_raft) {
        return unprotected("more peers may reach Raft's port, which has no passwords");
    }
    if added.iter().any(|grant| !grant.names_pods()) {
        return Effect::Loss(Exposed, "the database accepts connections from more addresses".to_owned());
    }
    if removed.iter().any(|grant| grant.is_for_all_clients()) && admits_only_namespace(field.values()[1]) {
        let message = format!(
            "pods of other namespaces, and clients outside of the cluster, can no longer connect. To admit some of them, list all \
             clients in networkPolicy.clients. To admit everybody as before, add this to the values: {}",
            OPEN_TO_ALL.line()
        );
        return Effect::Loss(LockedOut, message);
    }
    let containers = field.selected_sets().into_iter().map(PodView::template_of).flat_map(PodView::all_containers);
    let ports: Vec<_> = containers.flat_map(ContainerView::port_numbers).collect();
    harmless_if(removed.iter().all(|grant| {
        let is_closed = grant.other_port().is_some_and(|port| !ports.contains(&port));
        is_closed || grant.is_for_nodes(field.manifest, old) && !grant.is_for_nodes(field.manifest, new)
    }))
}

/// Passwords replace the limit to the namespace. The policy changes at once, but the pods ask for them only after their restart.
fn all_clients(field: &Field<'_>) -> Effect {
    let has_users = |set: &Manifest| set.as_set().template().has_users();
    let gets_users =
        |set: &Manifest| has_users(set) && field.old_object(&set.kind, &set.name).is_some_and(|old| !has_users(old));
    if !admits_only_namespace(field.values()[0]) || !field.selected_sets().into_iter().any(gets_users) {
        return unlimited(
            "the network policy no longer limits the clients: the database accepts connections from everybody",
        );
    }
    let message = "the database accepts connections from more addresses. rqchart apply waits with that until all pods ask for a \
                   password. With another tool, set auth.openTo to namespace for this change";
    Effect::Loss(Exposed, message.to_owned())
}

/// Whether some rules open the HTTP port to the whole namespace, and to nobody outside of it.
fn admits_only_namespace(rules: &Value) -> bool {
    let mut clients = grants(rules, "from");
    clients.retain(|_, grant| grant.port() == Some(HTTP_PORT.into()));
    clients.values().all(|grant| grant.is_inside_namespace()) && clients.values().any(|grant| grant.is_for_namespace())
}

pub(super) fn egress(field: &Field<'_>) -> Effect {
    let [removed, added] = changed_grants(field, "to");
    if added.iter().any(|grant| grant.is_for_all()) {
        return unlimited("the pods may connect to every address");
    }
    harmless_if(removed.is_empty())
}

pub(super) fn directions(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(item_set);
    if new.is_empty() || old.is_subset(&new) {
        return harmless_if(old == new);
    }
    unlimited("it no longer limits the connections in one direction")
}
