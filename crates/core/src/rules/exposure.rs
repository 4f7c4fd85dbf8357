//! Rules about the ways from outside of Kubernetes into the database.

use serde_json::{Value, json};

use super::routes::rendered_routes;
use super::services::services;
use crate::diagnostic::{Code, Finding, Report};
use crate::entrance::{is_entrance, is_external};
use crate::opt_outs::OPEN_TO_ALL;
use crate::settings::ServiceType;
use crate::topology::{Service, Topology};

pub(super) fn without_password(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.access.forbids_entrances() {
        findings.extend(entrances(topology).into_iter().map(|(path, entrance)| open_entrance(path, &entrance)));
    }
}

/// With passwords, `openTo: namespace` still keeps out the clients that an entrance is for.
pub(super) fn blocked(topology: &Topology, findings: &mut Vec<Finding>) {
    let is_limited = topology.network_policy.as_ref().is_some_and(|policy| policy.is_for_namespace);
    if is_limited
        && !topology.access.is_open()
        && let Some((_, entrance)) = entrances(topology).first()
    {
        let message = format!("the network policy admits only the namespace, so it blocks the clients of {entrance}");
        let hint = "remove it, because the database has passwords. Or list the clients in networkPolicy.clients";
        findings.warning(Code::BlockedPort, "/auth/openTo", message).hint(hint);
    }
}

/// Returns the error about a way from the outside into a database without a password.
pub fn open_entrance(path: String, entrance: &str) -> Finding {
    let message = format!("{entrance} lets anyone who can reach it into the database, without a password");
    Finding::error(Code::OpenAccess, path, message)
        .with_hint(OPEN_TO_ALL.hint("require a password, as with auth.generate"))
}

/// Returns the setting and a description of each way in.
fn entrances(topology: &Topology) -> Vec<(String, String)> {
    let service = |(service, group): (&Service, &str)| match service.spec.kind {
        ServiceType::ClusterIP if service.spec.external_ips.is_empty() => None,
        ServiceType::ClusterIP => Some((format!("{group}/externalIPs"), "an external IP address".to_owned())),
        kind => Some((format!("{group}/type"), format!("a Service of type {kind:?}"))),
    };
    let route = |(kind, setting): (&str, &str)| (setting.trim_end_matches("/parentRefs").to_owned(), kind.to_owned());
    let routes = rendered_routes(topology).map(route);
    services(topology).filter_map(service).chain(routes).chain(in_objects(topology)).collect()
}

fn in_objects(topology: &Topology) -> impl Iterator<Item = (String, String)> {
    let objects = topology.extra_objects.iter().enumerate().filter(|(_, object)| exposes_database(object, topology));
    let objects =
        objects.map(|(index, object)| (format!("/extraObjects/{index}"), object["kind"].as_str().unwrap_or_default()));
    let patches = topology.patches.iter().enumerate().filter(|(_, patch)| {
        let operations =
            patch.json.iter().flatten().filter_map(|operation| {
                Some(json!({ operation.path.as_str().strip_prefix("/spec/")?: operation.value }))
            });
        let merged = patch.merge.iter().filter_map(|merge| merge.get("spec").cloned());
        patch.kind.as_str() == "Service" && operations.chain(merged).any(|spec| is_external(&spec))
    });
    let all = objects.chain(patches.map(|(index, _)| (format!("/patches/{index}"), "patch")));
    all.map(|(path, kind)| (path, format!("this {kind}")))
}

/// Whether an object lets clients outside of Kubernetes connect to the database.
pub fn exposes_database(object: &Value, topology: &Topology) -> bool {
    if !is_entrance(object) {
        return false;
    }
    let spec = &object["spec"];
    if object["kind"] == "Service" {
        let Some(selector) = spec["selector"].as_object().filter(|selector| !selector.is_empty()) else { return false };
        let selects = |set: &crate::topology::PodSet| {
            let is_pod =
                |key: &str, value: &Value| key.ends_with("/pod-name") && set.members.iter().any(|it| *value == it.pod);
            selector
                .iter()
                .all(|(key, value)| set.pod_labels.get(key).is_some_and(|label| value == label) || is_pod(key, value))
        };
        return topology.sets().any(selects);
    }
    let clients = services(topology).map(|(service, _)| service.name.as_str());
    let names: Vec<_> = clients.chain(topology.sets().map(|set| set.headless.name.as_str())).collect();
    // The `host` of an Ingress or of OpenShift's Route is a public name.
    let keys: &[_] =
        if object["kind"] == "Ingress" || object["kind"] == "Route" { &["name"] } else { &["name", "host", "service"] };
    names_service(spec, keys, &names)
}

/// Whether a field with one of some keys names one of some Services, also as `NAME.NAMESPACE` or `NAME:PORT`.
fn names_service(value: &Value, keys: &[&str], names: &[&str]) -> bool {
    let is_name = |text: &str| text.split(['.', ':']).next().is_some_and(|name| names.contains(&name));
    match value {
        // The Gateway of a route may have the same name as a Service.
        Value::Object(map) => map.iter().filter(|(key, _)| *key != "parentRefs").any(|(key, inner)| {
            keys.contains(&key.as_str()) && inner.as_str().is_some_and(is_name) || names_service(inner, keys, names)
        }),
        Value::Array(list) => list.iter().any(|inner| names_service(inner, keys, names)),
        _ => false,
    }
}
