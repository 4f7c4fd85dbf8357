//! Judges network policies by the connections that they allow.

use rqchart_core::internal::opt_outs::OPEN_TO_ALL;
use rqchart_core::internal::topology::HTTP_PORT;
use rqchart_core::plan::ConsequenceKind::{Exposed, LockedOut};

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

pub(super) fn removed(_: &Field<'_>) -> Effect {
    unprotected("without this network policy, other pods may reach Raft's port, which has no passwords")
}

/// Named clients may get the HTTP port, nodes may get Raft's, and sidecars their own. Any other change may cut somebody off.
pub(super) fn ingress(field: &Field<'_>) -> Effect {
    let [removed, added] = changed_grants(field, "from");
    let (old, new) = (&field.scope.old, &field.scope.new);
    let added: Vec<_> =
        added.into_iter().filter(|it| it.other_port().is_none() && !it.is_for_nodes(field.manifest, new)).collect();
    if added.iter().any(|grant| grant.port() != Some(HTTP_PORT.into())) {
        return unprotected("more peers may reach Raft's port, which has no passwords");
    }
    if added.iter().any(|grant| !grant.names_pods()) {
        return Effect::Loss(Exposed, more_addresses(field).to_owned());
    }
    if removed.iter().any(|grant| grant.is_for_all_clients()) && admits_only_namespace(field) {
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

/// The policy changes at once, but the pods ask for passwords only after their restart.
fn more_addresses(field: &Field<'_>) -> &'static str {
    let has_users = |set: &Manifest| set.as_set().rqlite_container().flag("auth").is_some();
    let gets_users =
        |set: &Manifest| has_users(set) && field.old_object(&set.kind, &set.name).is_some_and(|old| !has_users(old));
    if field.selected_sets().into_iter().any(gets_users) {
        "the database accepts connections from more addresses. rqchart apply waits with that until all pods ask for a password. With \
         another tool, set auth.openTo to namespace for this change"
    } else {
        "the database accepts connections from more addresses"
    }
}

/// Whether the new rules open the HTTP port to the whole namespace, and to nobody outside of it.
fn admits_only_namespace(field: &Field<'_>) -> bool {
    let mut clients = grants(field.values()[1], "from");
    clients.retain(|_, grant| grant.port() == Some(HTTP_PORT.into()));
    clients.values().all(|grant| grant.is_inside_namespace()) && clients.values().any(|grant| grant.is_for_namespace())
}

pub(super) fn egress(field: &Field<'_>) -> Effect {
    let [removed, added] = changed_grants(field, "to");
    if added.iter().any(|grant| grant.is_for_all()) {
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
