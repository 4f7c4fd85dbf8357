//! Judges Services and routes: who can reach the database from outside.

use std::collections::HashSet;

use rqchart_core::plan::ConsequenceKind::{AccessChange, ClientTlsRemoved, Exposed, OpenToOutside};

use super::{Effect, Field, harmless_if};
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, item_set};
use crate::plan::read::network::ingress_hosts;
use crate::plan::read::users::{is_open, read_users};

fn exposed(field: &Field<'_>, message: &str) -> Effect {
    let is_open = |voters: &Manifest| {
        let pod = voters.as_set().template();
        let secret = pod.users_volume().secret_name().and_then(|name| field.new_object("Secret", name));
        !pod.has_users() || secret.and_then(read_users).is_some_and(|users| is_open(&users))
    };
    if field.scope.new.voters_near(field.manifest).into_iter().any(is_open) {
        return Effect::Loss(OpenToOutside, format!("{message}. The database asks for no password"));
    }
    Effect::Loss(Exposed, message.to_owned())
}

fn restricted(message: &str) -> Effect {
    Effect::Loss(AccessChange, message.to_owned())
}

fn exposed_by_type(field: &Field<'_>) -> Option<Effect> {
    let kind = Some(field.manifest.service_type()).filter(|kind| matches!(*kind, "NodePort" | "LoadBalancer"))?;
    Some(exposed(
        field,
        &format!("as a Service of the type {kind}, it makes the database reachable from outside the cluster"),
    ))
}

/// Annotations can publish any Service.
pub(super) fn new_service(field: &Field<'_>) -> Effect {
    let service = field.manifest;
    if service.has_external_ips() {
        return exposed(field, "its external addresses make the database reachable from outside the cluster");
    }
    let is_plain = service.annotations().keys().all(|key| super::metadata::is_inert(key))
        && field.scope.old.users(service).is_empty();
    exposed_by_type(field).unwrap_or(harmless_if(is_plain))
}

/// A Service that is no longer published loses its clients outside.
pub(super) fn service_type(field: &Field<'_>) -> Effect {
    match [field.old_text(), field.new_text()].map(|kind| kind.unwrap_or("ClusterIP")) {
        [old, new] if old == new => Effect::Harmless,
        ["LoadBalancer", _] => {
            restricted("its load balancer is deleted, so clients outside the cluster lose that address")
        }
        ["NodePort", "ClusterIP"] => restricted("its node port closes, so clients outside the cluster can't connect"),
        _ => exposed_by_type(field).unwrap_or(Effect::Unknown),
    }
}

pub(super) fn external_addresses(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(item_set);
    if new.is_subset(&old) {
        harmless_if(old == new)
    } else {
        exposed(field, "the database gets another address outside the cluster")
    }
}

pub(super) fn source_ranges(field: &Field<'_>) -> Effect {
    // A load balancer that comes or goes is reported for the type.
    let is_balancer = |service: &Manifest| service.service_type() == "LoadBalancer";
    if !is_balancer(field.manifest) || !field.old_manifest().is_some_and(is_balancer) {
        return Effect::Harmless;
    }
    other_addresses(field, "load balancer", field.values().map(item_set))
}

/// The annotation with which an Ingress controller limits the addresses of clients.
pub(super) fn allowed_addresses(field: &Field<'_>) -> Effect {
    let ranges =
        |text: Option<&str>| text.into_iter().flat_map(|text| text.split(',')).map(|it| it.trim().to_owned()).collect();
    other_addresses(field, "controller", [field.old_text(), field.new_text()].map(ranges))
}

/// An empty list allows all addresses.
fn other_addresses(field: &Field<'_>, gate: &str, [old, new]: [HashSet<String>; 2]) -> Effect {
    if old == new {
        Effect::Harmless
    } else if !old.is_empty() && (new.is_empty() || !new.is_subset(&old)) {
        exposed(field, &format!("its {gate} accepts connections from addresses that it has refused so far"))
    } else {
        restricted(&format!("its {gate} refuses connections from addresses that it has accepted so far"))
    }
}

/// The annotations with which clouds keep a load balancer in a private network.
pub(super) fn internal_balancer(field: &Field<'_>) -> Effect {
    let is_internal = |value: Option<&str>| value.is_some_and(|it| it == "true" || it.eq_ignore_ascii_case("internal"));
    if is_internal(field.old_text()) && !is_internal(field.new_text()) {
        return exposed(field, "its load balancer may become reachable from the internet");
    }
    Effect::Unknown
}

pub(super) fn new_route(field: &Field<'_>) -> Effect {
    let hosts = field.manifest.route_hosts().unwrap_or_default();
    let place = if hosts.is_empty() { String::new() } else { format!(", at {}", hosts.join(", ")) };
    exposed(field, &format!("it makes the database reachable from outside the cluster{place}"))
}

pub(super) fn route_ends(_: &Field<'_>) -> Effect {
    restricted("clients outside the cluster can no longer connect through it")
}

pub(super) fn more_hosts(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(if field.key == "rules" { ingress_hosts } else { item_set });
    if new.is_subset(&old) {
        Effect::Unknown
    } else {
        exposed(field, "the database becomes reachable through another host or gateway")
    }
}

pub(super) fn ingress_tls(field: &Field<'_>) -> Effect {
    match field.new {
        None => Effect::Loss(ClientTlsRemoved, "connections from outside no longer use TLS".to_owned()),
        Some(_) => restricted(
            "clients outside the cluster get other certificates. Their Secrets must exist, and fit the hosts",
        ),
    }
}
