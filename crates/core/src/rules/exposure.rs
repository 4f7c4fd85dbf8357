//! Finds objects and patches of the user that open a cluster without users to the outside.

use serde_json::{Value, json};

use super::access::open_entrance;
use super::services::services;
use crate::diagnostic::Finding;
use crate::topology::Topology;

/// Kinds that lead to a Service from the outside, besides those with `Route` in their names: Contour's, Istio's, Emissary's and NGINX's.
const ENTRANCES: [&str; 6] = ["Ingress", "HTTPProxy", "VirtualService", "Mapping", "VirtualServer", "TransportServer"];

pub(super) fn without_users(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.access.authenticates {
        return;
    }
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
    for (path, kind) in objects.chain(patches.map(|(index, _)| (format!("/patches/{index}"), "patch"))) {
        findings.push(open_entrance(path, &format!("this {kind}")));
    }
}

/// Whether an object lets clients outside of Kubernetes connect: an Ingress, a route or an external Service.
pub fn is_entrance(object: &Value) -> bool {
    match object["kind"].as_str().unwrap_or_default() {
        "Service" => is_external(&object["spec"]),
        kind => kind.contains("Route") || ENTRANCES.contains(&kind),
    }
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

fn is_external(spec: &Value) -> bool {
    ["LoadBalancer", "NodePort"].iter().any(|kind| spec["type"] == *kind) || !spec["externalIPs"][0].is_null()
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
