//! Services, routes and the network policy.

use serde_json::json;

use super::Case;

#[expect(clippy::too_many_lines, reason = "a table")]
pub(super) fn cases() -> Vec<Case> {
    vec![
        // Services
        (
            json!({ "services": { "client": { "nodePort": 30001 } } }),
            vec!["error unused-value /services/client/nodePort"],
        ),
        (
            json!({ "services": { "perPod": { "enabled": true, "firstNodePort": 30001 } } }),
            vec!["error unused-value /services/perPod/firstNodePort"],
        ),
        (
            json!({ "services": { "perPod": { "enabled": true, "type": "NodePort", "firstNodePort": 65534 } } }),
            vec!["error out-of-range /services/perPod/firstNodePort"],
        ),
        (
            json!({ "services": { "perPod": { "enabled": true, "type": "NodePort", "firstNodePort": 65533 } } }),
            vec!["warning out-of-range /services/perPod/firstNodePort"],
        ),
        (
            json!({ "services": { "client": { "externalTrafficPolicy": "Local" } } }),
            vec!["error unused-value /services/client/externalTrafficPolicy"],
        ),
        (
            json!({ "services": { "perPod": { "enabled": true, "externalTrafficPolicy": "Local" } } }),
            vec!["error unused-value /services/perPod/externalTrafficPolicy"],
        ),
        (
            json!({ "services": {
                "client": { "type": "NodePort", "nodePort": 30002 },
                "perPod": { "enabled": true, "type": "NodePort", "firstNodePort": 30000 },
            } }),
            vec!["error name-clash /services/client/nodePort"],
        ),
        (
            json!({ "services": { "client": {
                "loadBalancerClass": "example.com/lb", "loadBalancerSourceRanges": ["10.0.0.0/8"],
                "allocateLoadBalancerNodePorts": false, "healthCheckNodePort": 30001,
                "sessionAffinityTimeoutSeconds": 60,
            } } }),
            vec![
                "error unused-value /services/client/loadBalancerClass",
                "error unused-value /services/client/loadBalancerSourceRanges",
                "error unused-value /services/client/allocateLoadBalancerNodePorts",
                "error unused-value /services/client/healthCheckNodePort",
                "error unused-value /services/client/sessionAffinityTimeoutSeconds",
            ],
        ),
        (
            json!({ "services": { "client": { "externalIPs": ["192.0.2.1"], "externalTrafficPolicy": "Local" } } }),
            vec![],
        ),
        (
            json!({ "services": { "client": {
                "type": "LoadBalancer", "externalTrafficPolicy": "Local", "nodePort": 30001, "healthCheckNodePort": 30001,
            } } }),
            vec!["error name-clash /services/client/healthCheckNodePort"],
        ),
        (
            json!({ "services": {
                "headless": { "ipFamilies": ["IPv6", "IPv6"] },
                "client": { "ipFamilies": ["IPv6", "IPv4"], "ipFamilyPolicy": "SingleStack", "clusterIP": "10.0.0.1" },
            } }),
            vec![
                "error name-clash /services/headless/ipFamilies",
                "error invalid-value /services/client/ipFamilies",
                "error invalid-value /services/client/clusterIP",
            ],
        ),
        (json!({ "services": { "client": { "ipFamilies": ["IPv6"], "clusterIP": "fd00::1" } } }), vec![]),
        (json!({ "services": { "perPod": { "annotations": { "a": "{pods}" } } } }), vec![]),
        (
            json!({ "services": { "perPod": { "enabled": true, "annotations": { "a/b": "{pod} {Ordinal}" } } } }),
            vec!["warning unknown-placeholder /services/perPod/annotations/a~1b"],
        ),
        (
            json!({ "services": { "perPod": { "advertise": "db.example.com:4001" } } }),
            vec!["error name-clash /services/perPod/advertise"],
        ),
        (
            json!({ "replicas": 1, "services": { "perPod": { "advertise": "db.example.com:4001" } } }),
            vec!["warning single-voter /replicas"],
        ),
        (json!({ "services": { "perPod": { "advertise": "db.example.com:6553{ordinal}" } } }), vec![]),
        (
            json!({ "services": { "perPod": { "advertise": "db:{ordinal}" } } }),
            vec!["error out-of-range /services/perPod/advertise"],
        ),
        (
            json!({ "replicas": 7, "services": { "perPod": { "advertise": "db.example.com:6553{ordinal}" } } }),
            vec!["error out-of-range /services/perPod/advertise"],
        ),
        (
            json!({ "services": { "perPod": { "advertise": "HTTP{ordinal}.example.com:4001" } } }),
            vec!["error invalid-value /services/perPod/advertise"],
        ),
        (
            json!({ "services": { "perPod": { "advertise": "0.0.0.{ordinal}:4001" } } }),
            vec!["error invalid-value /services/perPod/advertise"],
        ),
        (json!({ "services": { "perPod": { "advertise": "10.0.0.{ordinal}:4001" } } }), vec![]),
        (
            json!({ "services": { "client": { "externalIPs": [
                "192.0.2.1", "127.0.0.1", "169.254.0.1", "224.0.0.251", "0.0.0.0", "::1", "fe80::1", "ff02::1", "::", "::ffff:7f00:1", "ff05::1",
            ] } } }),
            vec![
                "error invalid-value /services/client/externalIPs/1",
                "error invalid-value /services/client/externalIPs/2",
                "error invalid-value /services/client/externalIPs/3",
                "error invalid-value /services/client/externalIPs/4",
                "error invalid-value /services/client/externalIPs/5",
                "error invalid-value /services/client/externalIPs/6",
                "error invalid-value /services/client/externalIPs/7",
                "error invalid-value /services/client/externalIPs/8",
                "error invalid-value /services/client/externalIPs/9",
            ],
        ),
        (
            json!({ "services": { "client": { "ipFamilies": ["IPv4", "IPv6"] } } }),
            vec!["error invalid-value /services/client/ipFamilies"],
        ),
        (
            json!({ "services": { "client": { "type": "NodePort", "nodePort": 8080 } } }),
            vec!["warning out-of-range /services/client/nodePort"],
        ),
        (
            json!({ "services": { "perPod": { "enabled": true, "type": "NodePort", "firstNodePort": 32766 } } }),
            vec!["warning out-of-range /services/perPod/firstNodePort"],
        ),
        (
            json!({ "services": { "client": { "type": "LoadBalancer", "loadBalancerSourceRanges": ["10.0.0.1/24", "10.0.0.0/8"] } } }),
            vec!["warning invalid-value /services/client/loadBalancerSourceRanges/0"],
        ),
        // Ingress and Gateway API
        (
            json!({
                "tls": { "client": { "secretName": "a", "mutual": true } },
                "ingress": { "hosts": [{ "host": "a.example" }], "tls": [{ "secretName": "b" }] },
                "gateway": {
                    "httpRoute": { "parentRefs": [{ "name": "g" }] },
                    "tlsRoute": { "parentRefs": [{ "name": "g" }], "hostnames": ["a.example"] },
                },
            }),
            vec!["warning contradiction /ingress/hosts", "warning contradiction /gateway/httpRoute/parentRefs"],
        ),
        (
            json!({
                "tls": { "client": { "secretName": "a", "mutual": true } },
                "ingress": {
                    "hosts": [{ "host": "a.example" }],
                    "annotations": { "nginx.ingress.kubernetes.io/proxy-ssl-secret": "default/a" },
                },
                "gateway": { "httpRoute": { "parentRefs": [{ "name": "g" }] } },
                "extraObjects": [{ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "BackendTLSPolicy", "metadata": { "name": "a" } }],
            }),
            vec![],
        ),
        (
            json!({
                "services": { "client": { "enabled": false } },
                "ingress": { "hosts": [{ "host": "a.example" }], "tls": [{ "secretName": "b" }] },
                "gateway": {
                    "httpRoute": { "parentRefs": [{ "name": "g" }] },
                    "tlsRoute": { "parentRefs": [{ "name": "g" }], "hostnames": ["a.example"] },
                },
            }),
            vec![
                "error dangling-reference /ingress/hosts",
                "error dangling-reference /gateway/httpRoute/parentRefs",
                "error dangling-reference /gateway/tlsRoute/parentRefs",
            ],
        ),
        (
            json!({ "ingress": {
                "hosts": [
                    { "host": "a.example", "paths": [{ "path": "/db" }, { "path": "/a//b" }] }, { "host": "a.example" },
                ],
                "tls": [{ "hosts": ["*.example", "a.example", "b.example", "*.a.example"] }],
            } }),
            vec![
                "error name-clash /ingress/hosts/1/host",
                "error unused-value /ingress/tls/0/hosts/2",
                "error unused-value /ingress/tls/0/hosts/3",
                "error invalid-value /ingress/hosts/0/paths/1/path",
            ],
        ),
        (
            json!({ "gateway": {
                "httpRoute": {
                    "parentRefs": [{ "name": "g" }], "hostnames": vec!["a.example"; 17], "paths": [{ "path": "/a/.." }],
                },
                "tlsRoute": { "parentRefs": [{ "name": "g" }] },
            } }),
            vec![
                "error invalid-value /gateway/httpRoute/paths/0/path",
                "error out-of-range /gateway/httpRoute/hostnames",
                "error missing-key /gateway/tlsRoute/hostnames",
            ],
        ),
        (
            json!({ "gateway": {
                "httpRoute": { "parentRefs": [
                    { "name": "g", "sectionName": "a" }, { "name": "g", "sectionName": "b" }, { "name": "g", "port": 443 },
                    { "name": "g", "kind": "ListenerSet" }, { "name": "g", "namespace": "x" },
                ] },
            } }),
            vec!["error name-clash /gateway/httpRoute/parentRefs/2"],
        ),
        (
            json!({
                "ingress": { "className": "nginx", "tls": [{ "secretName": "a" }] },
                "gateway": {
                    "httpRoute": { "hostnames": ["a.example"], "paths": [{ "path": "/a" }] },
                    "tlsRoute": { "hostnames": ["a.example"] },
                },
            }),
            vec![
                "error unused-value /ingress/className",
                "error unused-value /ingress/tls",
                "error unused-value /gateway/httpRoute/hostnames",
                "error unused-value /gateway/httpRoute/paths",
                "error unused-value /gateway/tlsRoute/hostnames",
            ],
        ),
        (
            json!({ "auth": { "existingSecret": "a" }, "ingress": { "hosts": [{ "host": "a.b" }] } }),
            vec!["warning plain-passwords /ingress/hosts"],
        ),
        (
            json!({
                "auth": { "existingSecret": "a" },
                "ingress": { "hosts": [{ "host": "a.b" }], "annotations": { "cloud.example.com/certificate": "c" } },
            }),
            vec![],
        ),
        (
            json!({
                "auth": { "existingSecret": "a" }, "tls": { "client": { "secretName": "c" } },
                "ingress": { "className": "traefik", "hosts": [{ "host": "a.b" }], "tls": [{ "secretName": "d" }] },
            }),
            vec!["warning contradiction /ingress/className"],
        ),
        (
            json!({
                "auth": { "existingSecret": "a" }, "tls": { "client": { "secretName": "c" } },
                "ingress": { "className": "traefik", "hosts": [{ "host": "a.b" }], "tls": [{ "secretName": "d" }] },
                "services": { "client": { "annotations": { "traefik.example.com/scheme": "https" } } },
            }),
            vec![],
        ),
        (
            json!({
                "auth": { "existingSecret": "a" }, "tls": { "client": { "secretName": "c" } },
                "ingress": { "className": "my-nginx", "hosts": [{ "host": "a.b" }], "tls": [{ "secretName": "d" }] },
            }),
            vec![],
        ),
        (
            json!({ "gateway": { "httpRoute": {
                "parentRefs": (0..33).map(|i| json!({ "name": format!("g{i}") })).collect::<Vec<_>>(),
                "paths": vec![json!({ "path": "/db" }); 65],
            } } }),
            vec!["error out-of-range /gateway/httpRoute/parentRefs", "error out-of-range /gateway/httpRoute/paths"],
        ),
        (
            json!({ "ingress": {
                "hosts": [{ "host": "*.example.com" }], "className": "traefik",
                "annotations": { "kubernetes.io/ingress.class": "nginx" },
                "tls": [{ "hosts": ["a.example.com"], "secretName": "cert" }],
            } }),
            vec!["error contradiction /ingress/className"],
        ),
        (
            json!({ "ingress": { "hosts": [{ "host": "a.example.com", "paths": [
                { "path": "/rqlite(/|$)(.*)//", "pathType": "ImplementationSpecific" }, { "path": "/a%2Fb" },
            ] }], "tls": [{ "hosts": ["a.example.com"], "secretName": "cert" }] } }),
            vec!["error invalid-value /ingress/hosts/0/paths/1/path"],
        ),
        // Network policy
        (
            json!({ "networkPolicy": {
                "labels": { "rqchart/pods-of": "x" },
                "clients": [{}, { "podSelector": {}, "ipBlock": { "cidr": "10.0.0.0/8" } }, { "namespaceSelector": {} }],
            } }),
            vec![
                "error reserved-name /networkPolicy/labels/rqchart~1pods-of",
                "error invalid-value /networkPolicy/clients/0",
                "error invalid-value /networkPolicy/clients/1",
            ],
        ),
        (
            json!({ "networkPolicy": { "ingress": [{ "from": [{
                "podSelector": { "matchExpressions": [{ "key": "a" }, { "key": "a", "operator": "NotIn", "values": ["b"] }] },
                "namespaceSelector": { "matchExpressions": [{ "key": "a", "operator": "Exists", "values": ["b"] }] },
            }], "ports": [{ "endPort": 1 }, { "port": 2, "endPort": 1 }, { "port": 2, "endPort": 2 }] }] } }),
            vec![
                "error missing-key /networkPolicy/ingress/0/from/0/podSelector/matchExpressions/0/values",
                "error unused-value /networkPolicy/ingress/0/from/0/namespaceSelector/matchExpressions/0/values",
                "error invalid-value /networkPolicy/ingress/0/ports/0/endPort",
                "error out-of-range /networkPolicy/ingress/0/ports/1/endPort",
            ],
        ),
        (
            json!({ "networkPolicy": { "egress": { "allowAll": false, "rules": [{ "to": [
                { "ipBlock": { "cidr": "0.0.0.0/0", "except": ["10.0.0.0/8", "::/1", "0.0.0.0/0"] } },
                { "ipBlock": { "cidr": "fd00::/8", "except": ["fd12::/16", "fe00::/16"] } },
                { "ipBlock": { "cidr": "10.0.0.0/8", "except": ["10.255.0.1/32", "11.0.0.0/9"] } },
            ] }] } } }),
            vec![
                "error invalid-value /networkPolicy/egress/rules/0/to/0/ipBlock/except/1",
                "error invalid-value /networkPolicy/egress/rules/0/to/0/ipBlock/except/2",
                "error invalid-value /networkPolicy/egress/rules/0/to/1/ipBlock/except/1",
                "error invalid-value /networkPolicy/egress/rules/0/to/2/ipBlock/except/1",
            ],
        ),
        (
            json!({
                "extraContainers": [{ "name": "x", "ports": [
                    { "containerPort": 9000 }, { "containerPort": 9001 }, { "containerPort": 9004 },
                ] }],
                "networkPolicy": { "ingress": [{ "ports": [{ "port": 9001, "endPort": 9003 }] }] },
            }),
            vec!["warning blocked-port /extraContainers/0", "warning blocked-port /extraContainers/0"],
        ),
        (
            json!({ "extraContainers": [{ "name": "x", "ports": [{ "containerPort": 9000 }] }],
                "networkPolicy": { "ingress": [{}] } }),
            vec![],
        ),
        (
            json!({ "extraContainers": [{ "name": "x", "ports": [{ "containerPort": 9000 }] }],
                "networkPolicy": { "enabled": false } }),
            vec![],
        ),
        (
            json!({
                "extraContainers": [{ "name": "a", "image": "b", "ports": [{ "containerPort": 9000 }] }],
                "networkPolicy": { "ingress": [{ "ports": [{ "protocol": "UDP", "port": 9000 }] }] },
            }),
            vec!["warning blocked-port /extraContainers/0"],
        ),
        (
            json!({
                "extraContainers": [{ "name": "a", "image": "b", "ports": [{ "containerPort": 9000, "protocol": "UDP" }] }],
                "networkPolicy": { "ingress": [{ "ports": [{ "protocol": "UDP", "port": 9000 }] }] },
            }),
            vec![],
        ),
        // Service meshes
        (
            json!({ "podLabels": { "istio.io/dataplane-mode": "ambient" }, "readers": { "replicas": 1 } }),
            vec!["warning blocked-port /networkPolicy/ingress"],
        ),
        (
            json!({ "podLabels": { "istio.io/dataplane-mode": "ambient" }, "networkPolicy": {
                "ingress": [{ "ports": [{ "port": 15008 }] }], "egress": { "allowAll": false, "rules": [{ "ports": [{ "port": 443 }] }] },
            } }),
            vec!["warning blocked-port /networkPolicy/egress/rules"],
        ),
        (
            json!({ "podAnnotations": { "linkerd.io/inject": "enabled", "config.linkerd.io/opaque-ports": "4001,4002" } }),
            vec!["warning blocked-port /networkPolicy/ingress"],
        ),
        (
            json!({
                "podLabels": { "istio.io/dataplane-mode": "none" },
                "podAnnotations": { "linkerd.io/inject": "disabled", "config.linkerd.io/opaque-ports": "4002" },
            }),
            vec![],
        ),
        (
            json!({ "podLabels": { "istio.io/dataplane-mode": "ambient" }, "networkPolicy": { "enabled": false } }),
            vec![],
        ),
        // Load balancers that ask for `/`
        (
            json!({ "ingress": { "className": "gce", "hosts": [{ "host": "db.example.com" }], "tls": [{ "secretName": "t" }] } }),
            vec!["warning probe-fails /ingress/className"],
        ),
        (
            json!({
                "ingress": { "className": "gce", "hosts": [{ "host": "db.example.com" }], "tls": [{ "secretName": "t" }] },
                "services": { "client": { "annotations": { "cloud.google.com/backend-config": "{\"default\": \"rqdb\"}" } } },
            }),
            vec![],
        ),
        (
            json!({ "ingress": { "hosts": [{ "host": "db.example.com" }], "annotations": { "kubernetes.io/ingress.class": "alb" } } }),
            vec!["warning probe-fails /ingress/className"],
        ),
        (
            json!({ "ingress": { "className": "alb", "hosts": [{ "host": "db.example.com" }], "annotations": { "alb.ingress.kubernetes.io/healthcheck-path": "/readyz" } } }),
            vec![],
        ),
        (
            json!({
                "services": { "client": { "type": "LoadBalancer", "appProtocol": "http" }, "perPod": { "enabled": true, "appProtocol": "http" } },
            }),
            vec!["warning probe-fails /services/client/appProtocol"],
        ),
        (
            json!({ "services": { "client": {
                "type": "LoadBalancer", "appProtocol": "http",
                "annotations": { "service.beta.kubernetes.io/azure-load-balancer-health-probe-request-path": "/readyz" },
            } } }),
            vec![],
        ),
        (
            json!({ "services": { "client": {
                "type": "LoadBalancer", "appProtocol": "http",
                "annotations": { "service.beta.kubernetes.io/aws-load-balancer-scheme": "internal" },
            } } }),
            vec![],
        ),
        (
            json!({ "networkPolicy": { "egress": { "rules": [{}] } } }),
            vec!["error unused-value /networkPolicy/egress/rules"],
        ),
        (
            json!({ "networkPolicy": { "egress": { "allowAll": false, "dnsPorts": [] } } }),
            vec!["error blocked-port /networkPolicy/egress/dnsPorts"],
        ),
        (
            json!({ "networkPolicy": { "egress": {
                "allowAll": false, "dnsPorts": [], "rules": [{ "ports": [{ "port": 443 }] }],
            } } }),
            vec!["error blocked-port /networkPolicy/egress/dnsPorts"],
        ),
        // A rule may open the port of the DNS server.
        (
            json!({ "networkPolicy": { "egress": { "allowAll": false, "dnsPorts": [], "rules": [
                { "to": [{ "namespaceSelector": {} }], "ports": [{ "port": 8053, "protocol": "UDP" }] },
            ] } } }),
            vec![],
        ),
        (json!({ "networkPolicy": { "egress": { "allowAll": false, "dnsPorts": [], "rules": [{}] } } }), vec![]),
        (json!({ "networkPolicy": { "egress": { "dnsPorts": [] } } }), vec![]),
        (
            json!({ "networkPolicy": { "clients": [{ "ipBlock": { "cidr": "2001:db8::/32", "except": ["2001:db8:1::1/48"] } }] } }),
            vec!["warning invalid-value /networkPolicy/clients/0/ipBlock/except/0"],
        ),
    ]
}
