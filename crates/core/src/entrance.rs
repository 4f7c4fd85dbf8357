//! Recognizes the objects through which clients outside of Kubernetes connect.

use serde_json::Value;

/// Kinds that lead to a Service from the outside, besides those with `Route` in their names: Contour's, Istio's, Emissary's and NGINX's.
const ENTRANCES: [&str; 6] = ["Ingress", "HTTPProxy", "VirtualService", "Mapping", "VirtualServer", "TransportServer"];

/// Whether an object lets clients outside of Kubernetes connect: an Ingress, a route or an external Service.
pub fn is_entrance(object: &Value) -> bool {
    match object["kind"].as_str().unwrap_or_default() {
        "Service" => is_external(&object["spec"]),
        kind => kind.contains("Route") || ENTRANCES.contains(&kind),
    }
}

/// Whether the spec of a Service has a type or an address for clients outside.
pub(crate) fn is_external(spec: &Value) -> bool {
    ["LoadBalancer", "NodePort"].iter().any(|kind| spec["type"] == *kind) || !spec["externalIPs"][0].is_null()
}
