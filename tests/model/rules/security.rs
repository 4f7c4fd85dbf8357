//! Users, certificates and security contexts.

use serde_json::json;

use super::{Case, users};

#[expect(clippy::too_many_lines, reason = "a table")]
pub(super) fn cases() -> Vec<Case> {
    vec![
        // Users and passwords
        (
            json!({ "auth": { "existingSecret": "a", "anonymous": ["ready"] } }),
            vec!["error contradiction /auth/anonymous"],
        ),
        (
            json!({ "auth": {
                "existingSecret": "users",
                "users": [{ "username": "*", "password": "x", "permissions": ["query"] }, { "username": "rqchart-probe", "password": "x", "permissions": ["all"] }],
            } }),
            vec![
                "error contradiction /auth/existingSecret",
                "error reserved-name /auth/users/0/username",
                "error reserved-name /auth/users/1/username",
            ],
        ),
        (
            json!({ "auth": { "probePassword": "x", "memberPassword": "x", "users": [
                { "username": "a", "password": format!("$2a$10${}", "x".repeat(53)), "permissions": ["all"] },
                { "username": "b", "password": "$2a$10$short", "permissions": ["all"] },
            ] } }),
            vec!["warning invalid-value /auth/users/0/password"],
        ),
        (json!({ "auth": { "probePassword": "x" } }), vec!["error unused-value /auth/probePassword"]),
        (
            json!({ "auth": { "anonymous": ["ready", "status", "query"], "probePassword": "x", "memberPassword": "x" } }),
            vec!["warning open-access /auth/anonymous"],
        ),
        (
            json!({ "auth": {}, "services": { "client": { "type": "LoadBalancer" }, "perPod": { "enabled": true, "type": "NodePort" } } }),
            vec!["error open-access /services/client/type", "error open-access /services/perPod/type"],
        ),
        (
            json!({ "auth": {}, "networkPolicy": { "enabled": false } }),
            vec!["warning open-access /networkPolicy/enabled"],
        ),
        (json!({ "auth": { "openTo": "all" }, "networkPolicy": { "enabled": false } }), vec![]),
        (
            json!({ "auth": { "generate": true, "openTo": "namespace" }, "gateway": { "httpRoute": { "parentRefs": [{ "name": "a" }] } } }),
            vec!["warning blocked-port /auth/openTo"],
        ),
        (json!({ "auth": { "generate": true, "existingSecret": "a" } }), vec!["error contradiction /auth/generate"]),
        (json!({ "auth": { "generate": true, "anonymous": ["ready"] } }), vec!["error contradiction /auth/anonymous"]),
        (
            json!({ "tls": { "node": { "generate": true, "secretName": "a", "serverName": "b" } } }),
            vec!["error contradiction /tls/node/secretName", "error contradiction /tls/node/serverName"],
        ),
        (
            json!({ "auth": {
                "users": [{ "username": "app", "password": "x", "permissions": [] }, { "username": "ada", "password": "x", "permissions": ["query"] }],
                "probePassword": "x", "memberPassword": "x",
            } }),
            vec!["warning missing-key /auth/users/0/permissions"],
        ),
        (
            json!({ "services": { "client": { "type": "LoadBalancer" } }, "auth": { "existingSecret": "users" } }),
            vec!["warning plain-passwords /services/client/type"],
        ),
        (
            json!({ "auth": users(&json!({})), "backup": { "scheduled": { "schedule": "@daily" } } }),
            vec!["error missing-key /auth/backupPassword"],
        ),
        (
            json!({ "auth": users(&json!({ "backupPassword": "b" })), "backup": { "scheduled": { "schedule": "@daily" } } }),
            vec![],
        ),
        (json!({ "auth": users(&json!({ "backupPassword": "b" })) }), vec!["error unused-value /auth/backupPassword"]),
        (
            json!({ "auth": { "existingSecret": "users", "backupPassword": "b" } }),
            vec!["error unused-value /auth/backupPassword"],
        ),
        // Certificates
        (
            json!({ "tls": {
                "client": { "issuer": { "name": "a", "duration": "59m", "renewBefore": "4m" } },
                "node": { "issuer": { "name": "a", "renewBefore": "2160h" } },
            } }),
            vec![
                "error out-of-range /tls/client/issuer/duration",
                "error out-of-range /tls/client/issuer/renewBefore",
                "error contradiction /tls/node/issuer/renewBefore",
            ],
        ),
        (json!({ "tls": { "client": { "issuer": { "name": "a", "duration": "1h", "renewBefore": "5m" } } } }), vec![]),
        (
            json!({ "tls": { "client": {}, "node": { "secretName": "a", "issuer": { "name": "b" }, "mutual": false, "commonName": "x" } } }),
            vec![
                "error missing-key /tls/client",
                "error contradiction /tls/node/issuer",
                "error unused-value /tls/node/commonName",
            ],
        ),
        // Security contexts
        (
            json!({ "podSecurityContext": { "fsGroup": null } }),
            vec!["warning volume-owner /podSecurityContext/fsGroup"],
        ),
        (
            json!({ "podSecurityContext": { "fsGroup": null }, "storage": { "ephemeral": true } }),
            vec!["warning ephemeral-storage /storage/ephemeral"],
        ),
        (
            json!({ "podSecurityContext": { "runAsUser": null } }),
            vec!["warning missing-key /podSecurityContext/runAsUser"],
        ),
        // This is what OpenShift needs.
        (json!({ "podSecurityContext": { "runAsUser": null, "runAsGroup": null, "fsGroup": null } }), vec![]),
        (json!({ "podSecurityContext": { "runAsUser": null }, "securityContext": { "runAsUser": 5 } }), vec![]),
        (
            json!({ "podSecurityContext": { "seccompProfile": { "type": "Localhost", "localhostProfile": "a/../b" } } }),
            vec!["error invalid-value /podSecurityContext/seccompProfile/localhostProfile"],
        ),
        (
            json!({ "securityContext": { "seccompProfile": { "type": "Localhost", "localhostProfile": "/a" } } }),
            vec!["error invalid-value /securityContext/seccompProfile/localhostProfile"],
        ),
        (
            json!({ "podSecurityContext": { "runAsUser": 0 } }),
            vec!["error invalid-value /podSecurityContext/runAsUser"],
        ),
        (json!({ "podSecurityContext": { "runAsUser": 0, "runAsNonRoot": false } }), vec![]),
        (
            json!({ "podSecurityContext": { "seccompProfile": { "type": "Localhost" } } }),
            vec!["error missing-key /podSecurityContext/seccompProfile/localhostProfile"],
        ),
        (
            json!({ "podSecurityContext": { "seccompProfile": { "localhostProfile": "a.json" } } }),
            vec!["error unused-value /podSecurityContext/seccompProfile/localhostProfile"],
        ),
        (
            json!({ "securityContext": { "capabilities": { "add": ["NET_ADMIN", "CAP_SYS_ADMIN"] } } }),
            vec!["error contradiction /securityContext/capabilities/add/1"],
        ),
        (
            json!({ "securityContext": { "allowPrivilegeEscalation": true, "capabilities": { "add": ["CAP_SYS_ADMIN"] } } }),
            vec![],
        ),
        (
            json!({ "securityContext": { "runAsUser": 0, "appArmorProfile": { "type": "Localhost" } } }),
            vec![
                "error invalid-value /securityContext/runAsUser",
                "error missing-key /securityContext/appArmorProfile/localhostProfile",
            ],
        ),
        (json!({ "securityContext": { "runAsUser": 0, "runAsNonRoot": false } }), vec![]),
        (
            json!({ "podSecurityContext": { "appArmorProfile": { "localhostProfile": "a" } }, "securityContext": { "seccompProfile": { "type": "Localhost" } } }),
            vec![
                "error missing-key /securityContext/seccompProfile/localhostProfile",
                "error unused-value /podSecurityContext/appArmorProfile/localhostProfile",
            ],
        ),
        (
            json!({ "podSecurityContext": { "sysctls": [
                { "name": "net.ipv4.tcp_rmem", "value": "1" }, { "name": "a.b", "value": "1" }, { "name": "net.ipv4.tcp_rmem", "value": "1" },
            ] } }),
            vec!["error name-clash /podSecurityContext/sysctls/2/name"],
        ),
        // Service accounts
        (json!({ "serviceAccount": { "name": "default" } }), vec!["error reserved-name /serviceAccount/name"]),
        (json!({ "serviceAccount": { "name": "default", "create": false }, "annotations": { "a": "b" } }), vec![]),
        (
            json!({ "serviceAccount": { "create": false, "annotations": { "a": "b" } } }),
            vec!["warning unused-value /serviceAccount/annotations"],
        ),
        // Extra containers as root
        (
            json!({ "extraInitContainers": [
                { "name": "a", "securityContext": { "runAsUser": 0, "runAsNonRoot": false } }, { "name": "b", "securityContext": { "runAsUser": 0 } },
            ] }),
            vec!["warning contradiction /extraInitContainers/1/securityContext"],
        ),
        (
            json!({ "podSecurityContext": { "runAsUser": 0 }, "securityContext": { "runAsUser": 5 }, "extraContainers": [{ "name": "a" }] }),
            vec!["warning contradiction /extraContainers/0/securityContext"],
        ),
        // IDs in a user namespace
        (
            json!({
                "hostUsers": false, "podSecurityContext": { "runAsUser": 65535, "fsGroup": 65536, "supplementalGroups": [1, 70000] },
                "securityContext": { "runAsGroup": 70000 }, "extraContainers": [{ "name": "a", "securityContext": { "runAsUser": 70000 } }],
            }),
            vec![
                "warning out-of-range /podSecurityContext/fsGroup",
                "warning out-of-range /podSecurityContext/supplementalGroups/1",
                "warning out-of-range /extraContainers/0/securityContext/runAsUser",
                "warning out-of-range /securityContext/runAsGroup",
            ],
        ),
        (json!({ "podSecurityContext": { "runAsUser": 70000 } }), vec![]),
        // Passwords that leave the cluster
        (
            json!({ "auth": { "existingSecret": "users" }, "services": { "client": { "externalIPs": ["192.0.2.1"] }, "perPod": { "enabled": true, "type": "NodePort" } } }),
            vec![
                "warning plain-passwords /services/client/externalIPs",
                "warning plain-passwords /services/perPod/type",
            ],
        ),
        (
            json!({ "auth": { "existingSecret": "users" }, "services": { "client": { "type": "LoadBalancer" } }, "tls": { "client": { "secretName": "a" } } }),
            vec![],
        ),
        (
            json!({ "auth": { "existingSecret": "users" }, "services": { "client": {
                "type": "LoadBalancer", "annotations": { "service.beta.kubernetes.io/aws-load-balancer-ssl-cert": "arn" },
            } } }),
            vec![],
        ),
    ]
}
