//! Values that Kubernetes accepts, and that fail later.

use serde_json::{Value, json};

use super::Case;

/// Returns values without users, and with one extra object.
fn open_with(kind: &str, spec: &Value) -> Value {
    json!({ "auth": {}, "extraObjects": [{ "apiVersion": "example.com/v1", "kind": kind, "metadata": { "name": "a" }, "spec": spec }] })
}

pub(crate) fn cases() -> Vec<Case> {
    let open = || vec!["error open-access /extraObjects/0"];
    let alias = json!({ "ip": "10.0.0.1", "hostnames": ["a"] });
    let route = json!({ "to": { "kind": "Service", "name": "rqdb-client" } });
    let balancer =
        |instance: &str| json!({ "type": "LoadBalancer", "selector": { "app.kubernetes.io/instance": instance } });
    let mut with_users = open_with("Route", &route);
    with_users["auth"] = json!({ "existingSecret": "users" });
    let pre_stop = json!({ "op": "add", "path": "/spec/template/spec/containers/1/lifecycle/preStop", "value": {} });
    vec![
        (json!({ "tolerations": [{ "operator": "Exists" }] }), vec!["warning invalid-value /tolerations/0"]),
        (
            json!({ "tolerations": [{ "operator": "Exists", "effect": "NoSchedule" }, { "operator": "Exists", "key": "a" }] }),
            vec![],
        ),
        (json!({ "tolerations": [{ "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 60 }] }), vec![]),
        (
            json!({ "tolerations": [
                { "key": "node.kubernetes.io/unreachable", "operator": "Exists" },
                { "key": "node.kubernetes.io/unreachable", "effect": "NoExecute" },
                { "key": "node.kubernetes.io/unreachable", "effect": "NoExecute", "tolerationSeconds": 30 },
                { "key": "node.kubernetes.io/unreachable", "effect": "NoSchedule" },
            ] }),
            vec!["warning invalid-value /tolerations/0", "warning invalid-value /tolerations/1"],
        ),
        (json!({ "hostAliases": [alias, alias] }), vec!["warning name-clash /hostAliases/1/ip"]),
        (
            json!({ "patches": [{ "kind": "StatefulSet", "json": [pre_stop] }] }),
            vec!["warning termination-too-short /patches/0"],
        ),
        (open_with("Route", &route), open()),
        (
            open_with(
                "VirtualService",
                &json!({ "http": [{ "route": [{ "destination": { "host": "rqdb-client.default" } }] }] }),
            ),
            open(),
        ),
        (open_with("Service", &balancer("rqdb")), open()),
        (open_with("Service", &balancer("other")), vec![]),
        (open_with("IngressRoute", &json!({ "routes": [{ "services": [{ "name": "other" }] }] })), vec![]),
        (with_users, vec![]),
        (
            json!({ "metrics": { "otlp": { "endpoint": "collector:4317" } }, "image": { "tag": "10.3.0" }, "networkPolicy": { "egress": { "allowAll": false } } }),
            vec!["warning blocked-port /metrics/otlp/endpoint"],
        ),
        (
            json!({ "auth": {}, "patches": [{ "kind": "Service", "merge": { "spec": { "type": "NodePort" } } }] }),
            vec!["error open-access /patches/0"],
        ),
        (
            json!({ "tls": { "node": { "issuer": { "name": "a", "kind": "OwnIssuer" } } } }),
            vec!["error invalid-value /tls/node/issuer/kind"],
        ),
    ]
}
