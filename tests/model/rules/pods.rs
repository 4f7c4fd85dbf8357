//! Containers, probes, scheduling, DNS and patches.

use serde_json::{Value, json};

use super::{Case, users};

/// A probe that sends an HTTP request to rqlited.
fn http_probe(path: &str) -> Value {
    json!({ "handler": { "httpGet": { "path": path, "port": "http" } } })
}

/// The same with HTTPS.
fn https_probe() -> Value {
    json!({ "handler": { "httpGet": { "path": "/readyz?noleader", "port": "http", "scheme": "HTTPS" } } })
}

#[expect(clippy::too_many_lines, reason = "a table")]
pub(super) fn cases() -> Vec<Case> {
    vec![
        // Images
        (
            json!({ "image": { "repository": "docker.io/rqlite/rqlite" } }),
            vec!["error invalid-value /image/repository"],
        ),
        (
            json!({
                "image": { "registry": "mirror.example.com", "repository": "mirror.example.com/rqlite" },
                "metrics": { "exporter": { "enabled": true, "scrapers": [{ "podSelector": {} }], "image": { "registry": "docker.io", "repository": "quay.io/exporter" } } },
            }),
            vec!["error invalid-value /image/repository", "error invalid-value /metrics/exporter/image/repository"],
        ),
        (json!({ "image": { "registry": "mirror.example.com", "repository": "docker.io/rqlite/rqlite" } }), vec![]),
        // Amounts
        (
            json!({ "resources": { "requests": { "cpu": 500 }, "limits": { "cpu": "500000m" } } }),
            vec!["warning invalid-quantity /resources/requests/cpu", "warning invalid-quantity /resources/limits/cpu"],
        ),
        // Readiness gates
        (
            json!({ "readinessGates": [{ "conditionType": "example.com/balanced" }], "readers": { "replicas": 1 } }),
            vec!["warning contradiction /readinessGates"],
        ),
        (json!({ "readinessGates": [{ "conditionType": "example.com/balanced" }], "formation": "parallel" }), vec![]),
        // Containers
        (
            json!({
                "extraContainers": [
                    { "name": "a", "ports": [{ "containerPort": 4001, "protocol": "UDP" }, { "name": "raft", "containerPort": 9000 }] },
                    { "name": "b", "ports": [{ "name": "x", "containerPort": 9001 }, { "name": "y", "containerPort": 9001 }] },
                    { "name": "c", "ports": [{ "containerPort": 9001 }, { "name": "metrics", "containerPort": 9002 }] },
                ],
                "networkPolicy": { "enabled": false },
            }),
            vec!["warning name-clash /extraContainers/0", "error name-clash /extraContainers/2"],
        ),
        (
            json!({
                "metrics": { "exporter": { "enabled": true, "port": 4002 } },
                "networkPolicy": { "enabled": false },
                "extraContainers": [{ "name": "a", "ports": [{ "name": "metrics", "containerPort": 4001 }] }],
            }),
            vec![
                "error open-access /metrics/exporter/scrapers",
                "error name-clash /metrics/exporter/port",
                "error name-clash /extraContainers/0",
            ],
        ),
        (
            json!({ "extraInitContainers": [
                { "name": "side", "image": "b", "restartPolicy": "Always", "ports": [{ "name": "http", "containerPort": 8080 }] },
                { "name": "once", "image": "b", "ports": [{ "name": "http", "containerPort": 4001 }] },
            ] }),
            vec!["warning name-clash /extraInitContainers/0"],
        ),
        (
            json!({ "extraEnv": [{ "name": "A", "value": "1" }, { "name": "A", "value": "2" }] }),
            vec!["error reserved-name /extraEnv/1"],
        ),
        (
            json!({ "extraEnv": [{ "name": "A", "valueFrom": {} }, { "name": "B", "valueFrom": { "fieldRef": {}, "secretKeyRef": {} } }] }),
            vec!["error invalid-value /extraEnv/0/valueFrom", "error invalid-value /extraEnv/1/valueFrom"],
        ),
        (
            json!({ "readers": { "autoscaling": { "metrics": [{ "type": "ContainerResource" }] } } }),
            vec!["error missing-key /readers/autoscaling/metrics/0"],
        ),
        (
            json!({ "extraEnv": [{ "name": "A", "value": "", "valueFrom": {} }] }),
            vec!["error invalid-value /extraEnv/0"],
        ),
        (
            json!({ "extraVolumes": [{ "name": "data" }, { "name": "x" }, { "name": "x" }, { "name": "scripts" }, { "name": "tmp" }] }),
            vec![
                "error reserved-name /extraVolumes/0/name",
                "error reserved-name /extraVolumes/2/name",
                "error reserved-name /extraVolumes/3/name",
                "error reserved-name /extraVolumes/4/name",
            ],
        ),
        (
            json!({ "extraContainers": [{ "name": "rqlite" }, { "name": "x" }], "extraInitContainers": [{ "name": "x" }] }),
            vec!["error reserved-name /extraContainers/0/name", "error reserved-name /extraInitContainers/0/name"],
        ),
        (
            json!({ "extraVolumeMounts": [{ "name": "nowhere", "mountPath": "/x" }] }),
            vec!["error dangling-reference /extraVolumeMounts/0/name"],
        ),
        (
            json!({ "extraVolumeMounts": [{ "name": "data", "mountPath": "/tmp/" }, { "name": "tmp", "mountPath": "/x" }] }),
            vec!["error reserved-name /extraVolumeMounts/0/mountPath"],
        ),
        (
            json!({ "extraVolumeMounts": [
                { "name": "tmp", "mountPath": "/etc//rqlite/" }, { "name": "tmp", "mountPath": "/x", "subPath": "../y" },
                { "name": "tmp", "mountPath": "/etc/rqlite/./more" }, { "name": "tmp", "mountPath": "/etc/rqlite-more" },
                { "name": "tmp", "mountPath": "/tmp/more" }, { "name": "tmp", "mountPath": "/opt/../etc/rqlite" },
                { "name": "tmp", "mountPath": "/rqlite/file/data" },
            ] }),
            vec![
                "error reserved-name /extraVolumeMounts/0/mountPath",
                "error invalid-value /extraVolumeMounts/1/subPath",
                "error reserved-name /extraVolumeMounts/2/mountPath",
                "error reserved-name /extraVolumeMounts/5/mountPath",
                "error reserved-name /extraVolumeMounts/6/mountPath",
            ],
        ),
        (
            json!({ "extraEnvFrom": [{}, { "secretRef": { "name": "a" } }, { "secretRef": { "name": "a" }, "configMapRef": { "name": "b" } }] }),
            vec!["error invalid-value /extraEnvFrom/0", "error invalid-value /extraEnvFrom/2"],
        ),
        (
            json!({ "extraVolumeMounts": [{ "name": "tmp", "mountPath": "/a", "subPath": "b", "subPathExpr": "../c" }] }),
            vec!["error invalid-value /extraVolumeMounts/0/subPathExpr", "error invalid-value /extraVolumeMounts/0"],
        ),
        (
            json!({ "extraEnv": [{ "name": "RQCHART_BACKUP_ACCESS_KEY_ID", "value": "x" }],
                "backup": { "automatic": { "s3": { "bucket": "b", "path": "p", "credentialsSecret": { "name": "s" } } } } }),
            vec!["error reserved-name /extraEnv/0"],
        ),
        // Start, stop and updates
        (
            json!({ "terminationGracePeriodSeconds": 29 }),
            vec!["warning termination-too-short /terminationGracePeriodSeconds"],
        ),
        (
            json!({ "lifecycle": { "preStop": { "sleep": { "seconds": 61 } } } }),
            vec!["warning termination-too-short /lifecycle/preStop"],
        ),
        (json!({ "lifecycle": { "preStop": { "sleep": { "seconds": 60 } } } }), vec![]),
        (
            json!({ "lifecycle": { "postStart": { "sleep": { "seconds": 5 }, "exec": {} }, "preStop": { "exce": {} } } }),
            vec!["error invalid-value /lifecycle/postStart", "error invalid-value /lifecycle/preStop"],
        ),
        (
            json!({ "lifecycle": { "postStart": { "sleep": { "seconds": 100 } } }, "terminationGracePeriodSeconds": 90 }),
            vec!["error out-of-range /lifecycle/postStart"],
        ),
        (
            json!({ "updateStrategy": { "type": "OnDelete", "partition": 1 } }),
            vec!["error unused-value /updateStrategy/partition"],
        ),
        // Probes
        (json!({ "livenessProbe": { "handler": {} } }), vec!["error invalid-value /livenessProbe/handler"]),
        (
            json!({ "startupProbe": { "handler": { "tcpSocket": { "port": "http" }, "periodSeconds": 3 } } }),
            vec!["error invalid-value /startupProbe/handler"],
        ),
        (json!({ "readinessProbe": { "handler": { "tcpSocket": { "port": "http" } } } }), vec![]),
        (
            json!({ "storage": { "ephemeral": true }, "readinessProbe": null }),
            vec!["warning ephemeral-storage /storage/ephemeral", "warning ephemeral-storage /readinessProbe"],
        ),
        (
            json!({ "rqlite": { "database": { "maxReadOnlyConnections": 31 } } }),
            vec!["warning probe-fails /rqlite/database/maxReadOnlyConnections"],
        ),
        (json!({ "rqlite": { "database": { "maxReadOnlyConnections": 32 } } }), vec![]),
        (json!({ "rqlite": { "database": { "maxReadOnlyConnections": 0 } } }), vec![]),
        // The kubelet has no password and no certificate.
        (json!({ "startupProbe": http_probe("/readyz?noleader") }), vec!["warning probe-fails /startupProbe/handler"]),
        (json!({ "auth": users(&json!({})), "startupProbe": http_probe("/readyz?noleader") }), vec![]),
        (
            json!({ "auth": users(&json!({})), "readinessProbe": http_probe("/status") }),
            vec!["error probe-fails /readinessProbe/handler"],
        ),
        (
            json!({ "startupProbe": { "handler": { "httpGet": {
                "path": "/readyz", "port": 4001, "httpHeaders": [{ "name": "authorization", "value": "Basic eDp5" }],
            } } } }),
            vec![],
        ),
        (
            json!({ "auth": {}, "tls": { "client": { "secretName": "s" } }, "startupProbe": http_probe("/readyz?noleader") }),
            vec!["error probe-fails /startupProbe/handler"],
        ),
        (json!({ "auth": {}, "tls": { "client": { "secretName": "s" } }, "startupProbe": https_probe() }), vec![]),
        (
            json!({ "auth": {}, "tls": { "client": { "secretName": "s", "mutual": true } }, "startupProbe": https_probe() }),
            vec!["error probe-fails /startupProbe/handler"],
        ),
        (json!({ "auth": {}, "startupProbe": https_probe() }), vec!["error probe-fails /startupProbe/handler"]),
        (
            json!({ "auth": {}, "livenessProbe": http_probe("/readyz") }),
            vec!["warning probe-fails /livenessProbe/handler"],
        ),
        (json!({ "auth": {}, "livenessProbe": http_probe("/readyz?sync&noleader") }), vec![]),
        (json!({ "auth": {}, "readinessProbe": http_probe("/readyz") }), vec![]),
        (json!({ "livenessProbe": { "handler": { "httpGet": { "path": "/", "port": 9000 } } } }), vec![]),
        // Resources
        (
            json!({ "resources": {
                "requests": { "cpu": 2, "memory": "2Gi", "ephemeral-storage": "1G" },
                "limits": { "cpu": "1999m", "memory": "2G", "ephemeral-storage": "1Gi" },
            } }),
            vec!["error invalid-quantity /resources/limits/cpu", "error invalid-quantity /resources/limits/memory"],
        ),
        (
            json!({ "resources": { "limits": { "memory": 0 } } }),
            vec!["error invalid-quantity /resources/limits/memory"],
        ),
        (
            json!({ "readers": { "replicas": 1, "storage": { "ephemeral": true, "size": 10 } } }),
            vec!["error invalid-quantity /readers/storage/size"],
        ),
        (
            json!({ "resources": { "requests": { "cpu": "512Mi" }, "limits": { "memory": 512 } } }),
            vec!["error invalid-quantity /resources/requests/cpu", "error invalid-quantity /resources/limits/memory"],
        ),
        // Scheduling
        (
            json!({ "antiAffinity": { "host": "hard", "zone": "hard" } }),
            vec!["warning hard-anti-affinity /antiAffinity/zone", "warning hard-anti-affinity /antiAffinity/host"],
        ),
        (json!({ "antiAffinity": { "host": "hard" }, "affinity": {} }), vec![]),
        (json!({ "readers": { "replicas": 1, "antiAffinity": { "host": "hard", "zone": "hard" } } }), vec![]),
        (json!({ "tolerations": [{}] }), vec!["error invalid-value /tolerations/0/operator"]),
        (
            json!({ "tolerations": [{ "key": "a", "operator": "Exists", "value": "b", "tolerationSeconds": 3 }] }),
            vec!["error invalid-value /tolerations/0/value", "error invalid-value /tolerations/0/tolerationSeconds"],
        ),
        (json!({ "tolerations": [{ "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 3 }] }), vec![]),
        (
            json!({ "topologySpreadConstraints": [{ "topologyKey": "zone", "minDomains": 2 }, { "topologyKey": "zone" }] }),
            vec![
                "error unused-value /topologySpreadConstraints/0/minDomains",
                "error name-clash /topologySpreadConstraints/1/topologyKey",
            ],
        ),
        (
            json!({ "topologySpreadConstraints": [{ "topologyKey": "a", "matchLabelKeys": ["b", "app.kubernetes.io/name"] }] }),
            vec!["error reserved-name /topologySpreadConstraints/0/matchLabelKeys/1"],
        ),
        // DNS
        (json!({ "dnsPolicy": "None" }), vec!["error missing-key /dnsPolicy"]),
        (json!({ "dnsPolicy": "None", "dnsConfig": { "nameservers": ["10.0.0.10", "fd00::a"] } }), vec![]),
        (
            json!({ "dnsConfig": { "nameservers": ["1.1.1.1", "1.1.1.2", "1.1.1.3", "1.1.1.4"] } }),
            vec!["error out-of-range /dnsConfig/nameservers"],
        ),
        (
            json!({ "hostAliases": [{ "ip": "10.0.0.1", "hostnames": ["db.example.com", "rqdb-1"] }] }),
            vec!["error reserved-name /hostAliases/0/hostnames/1"],
        ),
        // Extra objects
        (
            json!({ "extraObjects": [
                { "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "My_Files" } },
                { "apiVersion": "v1", "kind": "Service", "metadata": { "name": "a.b" } },
                { "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "a.b" } },
                { "apiVersion": "example.com/v1", "kind": "Service", "metadata": { "name": "a.b" } },
                { "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": { "name": "db:Reader" } },
            ] }),
            vec![
                "error invalid-name /extraObjects/0/metadata/name",
                "error invalid-name /extraObjects/1/metadata/name",
            ],
        ),
        // Patches
        (json!({ "patches": [{ "kind": "Service" }] }), vec!["error missing-key /patches/0"]),
        (
            json!({ "patches": [{ "kind": "Service", "merge": {}, "json": [] }] }),
            vec!["error invalid-value /patches/0"],
        ),
        (
            json!({ "patches": [{ "kind": "Service", "json": [
                { "op": "add", "path": "/a", "value": null },
                { "op": "replace", "path": "/a" },
                { "op": "move", "path": "/a", "value": 1 },
                { "op": "remove", "path": "/a", "from": "/b" },
            ] }] }),
            vec![
                "error missing-key /patches/0/json/1",
                "error unused-value /patches/0/json/2/value",
                "error missing-key /patches/0/json/2",
                "error unused-value /patches/0/json/3/from",
            ],
        ),
        // The pause before the stop
        (
            json!({ "lifecycle": { "preStop": { "sleep": { "seconds": 2 } } } }),
            vec!["warning termination-too-short /lifecycle/preStop"],
        ),
        (
            json!({ "lifecycle": { "preStop": { "httpGet": { "port": 80 } } } }),
            vec!["warning termination-too-short /lifecycle/preStop"],
        ),
        (json!({ "lifecycle": { "preStop": { "sleep": { "seconds": 3 } } } }), vec![]),
        // Too little memory
        (
            json!({
                "resources": { "requests": { "memory": "8Mi" }, "limits": { "memory": "8Mi" } },
                "readers": { "replicas": 1, "resources": { "requests": { "memory": "8Mi" }, "limits": { "memory": "47Mi" } } },
                "backup": { "scheduled": { "schedule": "@daily", "resources": { "requests": { "memory": "8Mi" }, "limits": { "memory": "8Mi" } } } },
            }),
            vec![
                "warning invalid-quantity /resources/limits/memory",
                "warning invalid-quantity /readers/resources/limits/memory",
                "warning invalid-quantity /backup/scheduled/resources/limits/memory",
            ],
        ),
        (json!({ "resources": { "requests": { "memory": "48Mi" }, "limits": { "memory": "48Mi" } } }), vec![]),
        // Variables of the image's entrypoint
        (
            json!({ "extraEnv": [{ "name": "TZ", "value": "UTC" }, { "name": "ENABLE_FK", "value": "1" }, { "name": "NODE_ID", "value": "a" }] }),
            vec!["warning unused-value /extraEnv/1/name", "warning unused-value /extraEnv/2/name"],
        ),
        (
            json!({ "extraEnv": [{ "name": "DATA_DIR", "value": "/tmp" }, { "name": "TMPDIR", "value": "$(DATA_DIR)" }] }),
            vec![],
        ),
        // A strict spread
        (
            json!({ "topologySpreadConstraints": [{ "topologyKey": "zone", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule" }] }),
            vec!["warning hard-anti-affinity /topologySpreadConstraints/0/whenUnsatisfiable"],
        ),
        (
            json!({ "formation": "parallel", "topologySpreadConstraints": [{ "topologyKey": "zone", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule" }] }),
            vec![],
        ),
    ]
}
