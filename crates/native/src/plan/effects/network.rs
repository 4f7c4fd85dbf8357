//! Judges Services and routes: who can reach the database from outside.

use rqchart_core::plan::ConsequenceKind::Exposed;
use serde_json::Value;

use super::pods::entries;
use super::{Effect, Field, harmless_if, unprotected};
use crate::objects::list;
use crate::render::check::workloads::map;

fn exposed(message: impl Into<String>) -> Effect {
    Effect::Loss(Exposed, message.into())
}

fn exposed_by_type(service: &Value) -> Option<Effect> {
    let kind = service["spec"]["type"].as_str().filter(|kind| matches!(*kind, "NodePort" | "LoadBalancer"))?;
    Some(exposed(format!("as a Service of the type {kind}, it makes the database reachable from outside the cluster")))
}

/// Annotations can publish any Service.
pub(super) fn new_service(field: &Field<'_>) -> Effect {
    let service = &field.manifest.object;
    if list(service, "/spec/externalIPs").next().is_some() {
        return exposed("its external addresses make the database reachable from outside the cluster");
    }
    let is_plain = map(service, "/metadata/annotations").keys().all(|key| super::metadata::is_inert(key))
        && field.scope.old.users(field.manifest).is_empty();
    exposed_by_type(service).unwrap_or(harmless_if(is_plain))
}

/// A Service that is no longer published loses its clients outside.
pub(super) fn service_type(field: &Field<'_>) -> Effect {
    match [field.old_text(), field.new_text()].map(|kind| kind.unwrap_or("ClusterIP")) {
        [old, new] if old == new => Effect::Harmless,
        ["LoadBalancer", _] => Effect::Unknown,
        _ => exposed_by_type(&field.manifest.object).unwrap_or(Effect::Unknown),
    }
}

pub(super) fn external_addresses(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(entries);
    if new.is_subset(&old) {
        harmless_if(old == new)
    } else {
        exposed("the database gets another address outside the cluster")
    }
}

pub(super) fn source_ranges(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(entries);
    if !old.is_empty() && (new.is_empty() || !new.is_subset(&old)) {
        return exposed("its load balancer accepts connections from addresses that it has refused so far");
    }
    harmless_if(old == new)
}

/// The annotations with which clouds keep a load balancer in a private network.
pub(super) fn internal_balancer(field: &Field<'_>) -> Effect {
    let is_internal = |value: Option<&str>| value.is_some_and(|it| it == "true" || it.eq_ignore_ascii_case("internal"));
    if is_internal(field.old_text()) && !is_internal(field.new_text()) {
        return exposed("its load balancer may become reachable from the internet");
    }
    Effect::Unknown
}

pub(super) fn new_route(_: &Field<'_>) -> Effect {
    exposed("it makes the database reachable from outside the cluster")
}

pub(super) fn more_hosts(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(|entries| {
        let hosts = list(entries, "").map(|entry| if field.key == "rules" { &entry["host"] } else { entry });
        hosts.map(Value::to_string).collect::<std::collections::HashSet<_>>()
    });
    if new.is_subset(&old) {
        Effect::Unknown
    } else {
        exposed("the database becomes reachable through another host or gateway")
    }
}

pub(super) fn ingress_tls(field: &Field<'_>) -> Effect {
    if field.new.is_none() { unprotected("connections from outside no longer use TLS") } else { Effect::Unknown }
}
