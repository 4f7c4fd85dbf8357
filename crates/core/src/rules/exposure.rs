//! Finds objects and patches of the user that open a cluster without users to the outside.

use serde_json::{Value, json};

use super::access::open_entrance;
use super::services::services;
use crate::diagnostic::Diagnostic;
use crate::topology::Topology;

/// Kinds that lead to a Service from the outside, besides those with `Route` in their names: Contour's, Istio's, Emissary's and NGINX's.
const ENTRANCES: [&str; 6] = ["Ingress", "HTTPProxy", "VirtualService", "Mapping", "VirtualServer", "TransportServer"];

pub(super) fn without_users(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    if topology.access.authenticates {
        return;
    }
    let objects = topology.extra_objects.iter().enumerate().filter(|(_, object)| opens(object, topology));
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

fn opens(object: &Value, topology: &Topology) -> bool {
    let (kind, spec) = (object["kind"].as_str().unwrap_or_default(), &object["spec"]);
    if kind == "Service" {
        let Some(selector) = spec["selector"].as_object().filter(|selector| !selector.is_empty()) else { return false };
        let selects = |set: &crate::topology::PodSet| {
            let is_pod =
                |key: &str, value: &Value| key.ends_with("/pod-name") && set.members.iter().any(|it| *value == it.pod);
            selector
                .iter()
                .all(|(key, value)| set.pod_labels.get(key).is_some_and(|label| value == label) || is_pod(key, value))
        };
        return is_external(spec) && topology.sets().any(selects);
    }
    let clients = services(topology).map(|(service, _)| service.name.as_str());
    let names: Vec<_> = clients.chain(topology.sets().map(|set| set.headless.name.as_str())).collect();
    (kind.contains("Route") || ENTRANCES.contains(&kind)) && names_service(spec, "", &names)
}

fn is_external(spec: &Value) -> bool {
    ["LoadBalancer", "NodePort"].iter().any(|kind| spec["type"] == *kind) || !spec["externalIPs"][0].is_null()
}

/// Whether a field names one of some Services, also as `NAME.NAMESPACE` or `NAME:PORT`.
fn names_service(value: &Value, key: &str, names: &[&str]) -> bool {
    match value {
        Value::Object(map) => map.iter().any(|(key, inner)| names_service(inner, key, names)),
        Value::Array(list) => list.iter().any(|inner| names_service(inner, key, names)),
        Value::String(text) => {
            ["name", "host", "service"].contains(&key)
                && text.split(['.', ':']).next().is_some_and(|name| names.contains(&name))
        }
        _ => false,
    }
}
