//! Names, voters, members, readers and disruption budgets.

use serde_json::json;

use super::Case;

#[expect(clippy::too_many_lines, reason = "a table")]
pub(super) fn cases() -> Vec<Case> {
    let name = |length| "n".repeat(length);
    vec![
        // Names
        (json!({ "fullnameOverride": name(52) }), vec![]),
        (json!({ "fullnameOverride": name(53) }), vec!["error name-too-long /fullnameOverride"]),
        (
            json!({ "fullnameOverride": name(55) }),
            vec!["error name-too-long /fullnameOverride", "error name-too-long /services/headless/name"],
        ),
        (
            json!({ "fullnameOverride": name(62) }),
            vec![
                "error name-too-long /fullnameOverride",
                "error name-too-long /fullnameOverride",
                "error name-too-long /services/client/name",
                "error name-too-long /services/headless/name",
            ],
        ),
        (
            json!({ "services": { "client": { "name": "same" }, "headless": { "name": "same" } } }),
            vec!["error name-clash /services/headless/name"],
        ),
        (
            json!({ "services": { "client": { "name": "rqdb-1" }, "perPod": { "enabled": true } } }),
            vec!["error name-clash /services/perPod/enabled"],
        ),
        (json!({ "services": { "client": { "enabled": false, "name": "rqdb-headless" } } }), vec![]),
        (json!({ "fullnameOverride": "httpdb" }), vec!["error invalid-name /fullnameOverride"]),
        (
            json!({ "fullnameOverride": "https", "readers": { "replicas": 2 } }),
            vec!["error invalid-name /fullnameOverride"],
        ),
        (json!({ "fullnameOverride": "my-httpdb", "nameOverride": "httpdb" }), vec![]),
        (
            json!({ "labels": { "helm.sh/chart": "x" }, "podLabels": { "app.kubernetes.io/component": "x" } }),
            vec![
                "error reserved-name /labels/helm.sh~1chart",
                "error reserved-name /podLabels/app.kubernetes.io~1component",
            ],
        ),
        (
            json!({ "services": { "client": { "labels": { "app.kubernetes.io/name": "x" } } } }),
            vec!["error reserved-name /services/client/labels/app.kubernetes.io~1name"],
        ),
        (
            json!({ "readers": { "replicas": 2 }, "fullnameOverride": name(45) }),
            vec!["error name-too-long /fullnameOverride"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily" } }, "fullnameOverride": name(46) }),
            vec!["error name-too-long /fullnameOverride"],
        ),
        (json!({ "backup": { "scheduled": { "schedule": "@daily" } }, "fullnameOverride": name(45) }), vec![]),
        // Voters
        (json!({ "replicas": 1 }), vec!["warning single-voter /replicas"]),
        (json!({ "maxVoters": 1 }), vec!["warning single-voter /maxVoters"]),
        (json!({ "replicas": 4 }), vec!["warning even-voters /replicas"]),
        (json!({ "replicas": 5, "maxVoters": 4 }), vec!["warning even-voters /maxVoters"]),
        (json!({ "replicas": 8 }), vec![]),
        // Membership
        (json!({ "membership": { "grace": "0s" } }), vec!["error out-of-range /membership/grace"]),
        (json!({ "membership": { "grace": "59.999s" } }), vec!["warning grace-too-short /membership/grace"]),
        (json!({ "membership": { "grace": "1m" } }), vec![]),
        (json!({ "membership": { "grace": null } }), vec!["warning scale-in-manual /membership/grace"]),
        (json!({ "membership": { "grace": null, "prune": true } }), vec![]),
        (
            json!({ "membership": { "recovery": { "survivor": 2, "attempt": "a" } } }),
            vec!["warning recovery-asked /membership/recovery"],
        ),
        (
            json!({ "membership": { "recovery": { "survivor": 3, "attempt": "a" } } }),
            vec!["error out-of-range /membership/recovery/survivor"],
        ),
        (json!({ "membership": { "readerGrace": "0s" } }), vec!["error out-of-range /membership/readerGrace"]),
        (json!({ "membership": { "readerGrace": "20s" } }), vec!["warning grace-too-short /membership/readerGrace"]),
        (
            json!({ "membership": { "grace": null, "prune": true }, "readers": { "replicas": 2 } }),
            vec!["warning scale-in-manual /membership/readerGrace"],
        ),
        (
            json!({ "membership": { "grace": null, "readerGrace": "2m", "prune": true }, "readers": { "replicas": 2 } }),
            vec![],
        ),
        // Readers
        (json!({ "readers": { "replicas": 2, "storage": { "ephemeral": true } } }), vec![]),
        (json!({ "readers": { "storage": { "ephemeral": true } } }), vec!["warning unused-value /readers"]),
        (
            json!({ "readers": { "replicas": 1, "autoscaling": { "targetCPUUtilizationPercentage": 80 } } }),
            vec!["error contradiction /readers/replicas"],
        ),
        (
            json!({ "readers": { "autoscaling": { "minReplicas": 7 } } }),
            vec!["error out-of-range /readers/autoscaling/maxReplicas", "error missing-key /readers/autoscaling"],
        ),
        (json!({ "readers": { "autoscaling": { "metrics": [{ "type": "External", "external": {} }] } } }), vec![]),
        (
            json!({ "readers": {
                "autoscaling": { "targetCPUUtilizationPercentage": 80, "targetMemoryUtilizationPercentage": 80 },
                "resources": { "requests": { "cpu": null, "memory": 0 } },
            } }),
            vec![
                "error missing-key /readers/autoscaling/targetCPUUtilizationPercentage",
                "error missing-key /readers/autoscaling/targetMemoryUtilizationPercentage",
            ],
        ),
        (
            json!({ "readers": {
                "autoscaling": { "targetCPUUtilizationPercentage": 70 },
                "resources": { "requests": { "cpu": null }, "limits": { "cpu": 2 } },
            } }),
            vec![],
        ),
        // A mistake in a setting of all pods is reported once; one in an override of readers is reported there.
        (
            json!({ "readers": { "replicas": 2 }, "storage": { "size": 0 }, "tolerations": [{ "value": "x" }] }),
            vec!["error invalid-quantity /storage/size", "error invalid-value /tolerations/0/operator"],
        ),
        (
            json!({ "readers": {
                "replicas": 2,
                "storage": { "size": 0 },
                "tolerations": [{ "value": "x" }],
                "antiAffinity": { "host": "hard" },
                "topologySpreadConstraints": [{ "topologyKey": "zone", "minDomains": 2 }],
                "resources": { "limits": { "cpu": "1m" } },
                "updateStrategy": { "type": "OnDelete", "partition": 1 },
                "podLabels": { "rqchart/pods-of": "x" },
            } }),
            vec![
                "error reserved-name /readers/podLabels/rqchart~1pods-of",
                "error invalid-quantity /readers/storage/size",
                "error unused-value /readers/updateStrategy/partition",
                "warning hard-anti-affinity /readers/antiAffinity/host",
                "error invalid-value /readers/tolerations/0/operator",
                "error unused-value /readers/topologySpreadConstraints/0/minDomains",
                "error invalid-quantity /readers/resources/limits/cpu",
            ],
        ),
        (
            json!({ "readers": { "replicas": 2, "service": { "name": "rqdb-client", "nodePort": 30000 } } }),
            vec!["error name-clash /readers/service/name", "error unused-value /readers/service/nodePort"],
        ),
        (
            json!({
                "readers": { "replicas": 2, "service": { "type": "NodePort", "nodePort": 30000 } },
                "services": { "client": { "type": "NodePort", "nodePort": 30000 } },
            }),
            vec!["error name-clash /readers/service/nodePort"],
        ),
        (
            json!({ "readers": { "replicas": 2 }, "hostAliases": [{ "ip": "192.0.2.1", "hostnames": ["rqdb-readers-1"] }] }),
            vec!["error reserved-name /hostAliases/0/hostnames/0"],
        ),
        (
            json!({
                "services": { "client": { "clusterIP": "10.96.5.5" } },
                "readers": { "replicas": 2, "service": { "clusterIP": "10.96.5.5" } },
            }),
            vec!["error name-clash /readers/service/clusterIP"],
        ),
        // Disruption budgets
        (
            json!({ "podDisruptionBudget": { "maxUnavailable": 1, "minAvailable": 2 } }),
            vec!["error disruption-unsafe /podDisruptionBudget/minAvailable"],
        ),
        (
            json!({ "podDisruptionBudget": { "maxUnavailable": 2 } }),
            vec!["error disruption-unsafe /podDisruptionBudget/maxUnavailable"],
        ),
        (
            json!({ "podDisruptionBudget": { "minAvailable": 1 } }),
            vec!["error disruption-unsafe /podDisruptionBudget/minAvailable"],
        ),
        (json!({ "podDisruptionBudget": { "minAvailable": 2 } }), vec![]),
        (
            json!({ "podDisruptionBudget": { "minAvailable": 3 } }),
            vec!["warning drain-blocked /podDisruptionBudget/minAvailable"],
        ),
        (
            json!({ "replicas": 1, "podDisruptionBudget": { "minAvailable": 1 } }),
            vec!["warning single-voter /replicas", "warning drain-blocked /podDisruptionBudget/minAvailable"],
        ),
        // Two voters can't lose one, so the default budget blocks drains, too.
        (json!({ "replicas": 2, "podDisruptionBudget": { "minAvailable": 2 } }), vec!["warning even-voters /replicas"]),
        (
            json!({ "readers": { "replicas": 2, "podDisruptionBudget": { "minAvailable": 2 } } }),
            vec!["warning drain-blocked /readers/podDisruptionBudget/minAvailable"],
        ),
        (
            json!({ "readers": { "replicas": 2, "podDisruptionBudget": { "minAvailable": "100%" } } }),
            vec!["warning drain-blocked /readers/podDisruptionBudget/minAvailable"],
        ),
        (json!({ "readers": { "replicas": 2, "podDisruptionBudget": { "minAvailable": "50%" } } }), vec![]),
        (
            json!({ "readers": { "replicas": 2, "podDisruptionBudget": { "maxUnavailable": 1_u32 << 31 } } }),
            vec!["error out-of-range /readers/podDisruptionBudget/maxUnavailable"],
        ),
        (
            json!({ "readers": {
                "autoscaling": { "minReplicas": 2, "maxReplicas": 4, "targetCPUUtilizationPercentage": 80 },
                "podDisruptionBudget": { "minAvailable": 3 },
            } }),
            vec![],
        ),
        (
            json!({ "readers": {
                "autoscaling": { "minReplicas": 2, "maxReplicas": 4, "targetCPUUtilizationPercentage": 80 },
                "podDisruptionBudget": { "minAvailable": 4 },
            } }),
            vec!["warning drain-blocked /readers/podDisruptionBudget/minAvailable"],
        ),
        (json!({ "podDisruptionBudget": null }), vec![]),
        (
            json!({ "podDisruptionBudget": { "maxUnavailable": 0 } }),
            vec!["warning drain-blocked /podDisruptionBudget/maxUnavailable"],
        ),
        (
            json!({ "readers": { "replicas": 2, "podDisruptionBudget": { "maxUnavailable": "0%" } } }),
            vec!["warning drain-blocked /readers/podDisruptionBudget/maxUnavailable"],
        ),
        (
            json!({ "readers": { "replicas": 2, "podDisruptionBudget": { "minAvailable": "50%", "maxUnavailable": 1 } } }),
            vec!["error disruption-unsafe /readers/podDisruptionBudget/minAvailable"],
        ),
    ]
}
