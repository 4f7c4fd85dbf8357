//! Volumes and claims.

use serde_json::json;

use super::Case;

#[expect(clippy::too_many_lines, reason = "a table")]
pub(super) fn cases() -> Vec<Case> {
    vec![
        (
            json!({ "storage": { "accessModes": ["ReadWriteMany"] } }),
            vec!["warning invalid-value /storage/accessModes"],
        ),
        (
            json!({ "storage": { "accessModes": ["ReadWriteMany"], "ephemeral": true } }),
            vec!["warning ephemeral-storage /storage/ephemeral"],
        ),
        // Sizes
        (json!({ "storage": { "ephemeral": true } }), vec!["warning ephemeral-storage /storage/ephemeral"]),
        (json!({ "storage": { "size": 0 } }), vec!["error invalid-quantity /storage/size"]),
        (json!({ "storage": { "size": "1500m" } }), vec!["error invalid-quantity /storage/size"]),
        (json!({ "storage": { "size": "1.3Gi" } }), vec!["warning invalid-quantity /storage/size"]),
        (json!({ "storage": { "size": "1.5Gi" }, "resources": { "requests": { "cpu": "1500m" } } }), vec![]),
        (json!({ "storage": { "size": 10 } }), vec!["error invalid-quantity /storage/size"]),
        (
            json!({
                "resources": { "requests": { "memory": "1500m" }, "limits": { "ephemeral-storage": "1.3Gi" } },
                "readers": { "replicas": 2, "storage": { "size": "2000m" }, "resources": { "limits": { "memory": "0.7Gi" } } },
                "metrics": {
                    "exporter": { "resources": { "requests": { "memory": "5000.5" } } },
                    "alerts": { "thresholds": { "walSize": "1m" } },
                },
                "rqlite": { "raft": { "snapshotWalSize": "4096m" } },
                "backup": { "scheduled": {
                    "schedule": "@daily", "volume": { "size": "10000m" }, "resources": { "limits": { "memory": "0.3Gi" } },
                } },
            }),
            vec![
                "error invalid-quantity /readers/storage/size",
                "error invalid-quantity /resources/requests/memory",
                "warning invalid-quantity /resources/limits/ephemeral-storage",
                "warning invalid-quantity /readers/resources/limits/memory",
                "warning invalid-quantity /backup/scheduled/resources/limits/memory",
                "warning invalid-quantity /metrics/exporter/resources/requests/memory",
                "error invalid-quantity /backup/scheduled/volume/size",
                "error invalid-quantity /metrics/alerts/thresholds/walSize",
                "error invalid-quantity /rqlite/raft/snapshotWalSize",
            ],
        ),
        // Access modes and local volumes
        (
            json!({ "storage": { "accessModes": ["ReadWriteOncePod", "ReadWriteOnce"] } }),
            vec!["error invalid-value /storage/accessModes"],
        ),
        (
            json!({ "storage": { "storageClassName": "a", "localVolumes": { "pathPrefix": "/srv/../pv" } } }),
            vec!["error invalid-value /storage/localVolumes/pathPrefix", "warning volume-owner /storage/localVolumes"],
        ),
        (
            json!({ "storage": { "storageClassName": "a", "localVolumes": { "nodes": ["a", "b"] } } }),
            vec!["error missing-key /storage/localVolumes/pathPrefix", "error missing-key /storage/localVolumes/nodes"],
        ),
        (
            json!({ "storage": { "storageClassName": "a", "localVolumes": { "pathPrefix": "/srv/.." } } }),
            vec!["warning volume-owner /storage/localVolumes"],
        ),
        (
            json!({
                "storage": { "localVolumes": { "pathPrefix": "/srv/pv" }, "selector": { "matchLabels": { "a": "b" }, "matchExpressions": [
                    { "key": "a", "operator": "Exists" }, { "key": "c", "operator": "DoesNotExist" },
                ] } },
                "securityContext": { "runAsUser": 0, "runAsNonRoot": false },
            }),
            vec!["error missing-key /storage/storageClassName"],
        ),
        (
            json!({
                "storage": { "storageClassName": "a", "localVolumes": { "pathPrefix": "/srv/pv" }, "selector": { "matchExpressions": [
                    { "key": "a", "operator": "Exists" },
                ] } },
                "securityContext": { "runAsUser": 0, "runAsNonRoot": false },
            }),
            vec!["error contradiction /storage/selector/matchExpressions"],
        ),
        (
            json!({ "readers": { "replicas": 2 }, "storage": { "localVolumes": { "pathPrefix": "/srv/pv" }, "storageClassName": "a" } }),
            vec!["error contradiction /storage/localVolumes", "warning volume-owner /storage/localVolumes"],
        ),
        (
            json!({
                "readers": { "replicas": 2, "storage": { "ephemeral": true } },
                "storage": { "localVolumes": { "pathPrefix": "/srv/pv" }, "storageClassName": "a" },
                "podSecurityContext": { "runAsNonRoot": false, "runAsUser": 0 },
            }),
            vec![],
        ),
        // Snapshots, selectors and claims
        (
            json!({ "storage": { "dataSourceRef": { "apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": "s" } } }),
            vec!["warning copied-volumes /storage/dataSourceRef"],
        ),
        (
            json!({ "storage": { "ephemeral": true, "dataSourceRef": { "apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": "s" } } }),
            vec!["warning ephemeral-storage /storage/ephemeral", "error unused-value /storage/dataSourceRef"],
        ),
        (
            json!({ "storage": { "dataSourceRef": { "kind": "VolumeSnapshot", "name": "a" } } }),
            vec!["error missing-key /storage/dataSourceRef", "warning copied-volumes /storage/dataSourceRef"],
        ),
        (
            json!({ "storage": { "selector": { "matchExpressions": [
                { "key": "a", "operator": "In" }, { "key": "a", "operator": "Exists", "values": ["b"] },
                { "key": "a", "operator": "NotIn", "values": ["b"] }, { "key": "a", "operator": "DoesNotExist" },
            ] } } }),
            vec![
                "error missing-key /storage/selector/matchExpressions/0/values",
                "error unused-value /storage/selector/matchExpressions/1/values",
            ],
        ),
        (
            json!({
                "extraVolumeClaimTemplates": [{ "name": "dump", "spec": {} }, { "name": "data", "spec": {} }],
                "extraVolumeMounts": [{ "name": "dump", "mountPath": "/dump" }],
            }),
            vec!["error reserved-name /extraVolumeClaimTemplates/1/name"],
        ),
    ]
}
