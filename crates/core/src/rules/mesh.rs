//! Rules about service meshes. Their proxies talk to each other at ports of their own.

use std::collections::BTreeMap;

use super::policy::{blocked_egress, is_open};
use crate::diagnostic::{Code, Finding, Report};
use crate::topology::Topology;

/// A way in which a mesh delivers connections.
struct Tunnel {
    who: &'static str,
    port: i64,
    /// Whether labels and annotations of a pod ask for it.
    is_used: fn(&BTreeMap<String, String>, &BTreeMap<String, String>) -> bool,
}

const TUNNELS: [Tunnel; 2] = [
    Tunnel {
        who: "Istio's ambient mode",
        port: 15008,
        is_used: |labels, _| labels.get("istio.io/dataplane-mode").is_some_and(|mode| mode == "ambient"),
    },
    Tunnel {
        who: "Linkerd, for opaque ports,",
        port: 4143,
        is_used: |_, annotations| {
            let is_injected = annotations.get("linkerd.io/inject").is_some_and(|inject| inject != "disabled");
            is_injected && annotations.contains_key("config.linkerd.io/opaque-ports")
        },
    },
];

/// A NetworkPolicy sees the port of the mesh, not that of rqlite.
pub(super) fn ports(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(policy) = &topology.network_policy else { return };
    for set in topology.sets() {
        for Tunnel { who, port, .. } in TUNNELS.iter().filter(|it| (it.is_used)(&set.pod_labels, &set.pod_annotations))
        {
            if !policy.ingress.iter().any(|rule| is_open(&rule.ports, *port)) {
                let message = format!("{who} delivers connections at port {port}, which the network policy blocks");
                let hint = format!(
                    "add {{ports: [{{port: {port}}}]}} to networkPolicy.ingress; it also opens Raft's port to the whole mesh, so limit that in the mesh: rqchart explain blocked-port"
                );
                findings.warning(Code::BlockedPort, "/networkPolicy/ingress", message).hint(hint);
            }
            findings.extend(blocked_egress(topology, "/networkPolicy/egress/rules", [Some(*port)]));
        }
    }
}
