//! Kinds of which only a few fields are read.

use rqchart_core::internal::plan::HasKind as _;

use super::{Labels, ObjectExt as _, Selector, entries, items};
use crate::Manifest;

impl Manifest {
    /// Returns `data` of a ConfigMap or a Secret.
    pub(crate) fn data(&self) -> &Labels {
        entries(&self.object["data"])
    }

    pub(crate) fn service_type(&self) -> &str {
        self.text("/spec/type").unwrap_or("ClusterIP")
    }

    pub(crate) fn has_external_ips(&self) -> bool {
        items(&self.spec()["externalIPs"]).next().is_some()
    }

    /// Returns the selector of a NetworkPolicy, a PodDisruptionBudget or a workload.
    pub(crate) fn pod_selector(&self) -> Selector<'_> {
        Selector(&self.spec()[if self.is_kind("NetworkPolicy") { "podSelector" } else { "selector" }])
    }

    /// Returns how many of some pods a PodDisruptionBudget lets a drain evict. `None` for a percentage.
    pub(crate) fn allowed_evictions(&self, pods: Option<u64>) -> Option<u64> {
        match (self.spec()["maxUnavailable"].as_u64(), self.spec()["minAvailable"].as_u64().zip(pods)) {
            (Some(away), None) => Some(away),
            (None, Some((needed, pods))) => Some(pods.saturating_sub(needed)),
            _ => None,
        }
    }

    /// Returns the name of the workload that an autoscaler scales.
    pub(crate) fn scale_target(&self) -> Option<&str> {
        self.text("/spec/scaleTargetRef/name")
    }

    /// Returns the kind of that workload. KEDA has a default for it.
    pub(crate) fn scale_target_kind(&self) -> &str {
        self.text("/spec/scaleTargetRef/kind").unwrap_or("Deployment")
    }

    /// Whether it is a Deployment whose update creates a pod before it deletes one.
    pub(crate) fn starts_new_pods_first(&self) -> bool {
        let strategy = &self.spec()["strategy"];
        let surge = &strategy["rollingUpdate"]["maxSurge"];
        self.is_kind("Deployment") && strategy["type"] != "Recreate" && *surge != 0 && *surge != "0%"
    }

    /// Whether it is a PersistentVolume whose disk is deleted with it.
    pub(crate) fn deletes_disk(&self) -> bool {
        self.is_kind("PersistentVolume") && self.spec()["persistentVolumeReclaimPolicy"] == "Delete"
    }

    /// Returns the hosts of an Ingress or a route of the Gateway API. `None` for other kinds.
    pub(crate) fn route_hosts(&self) -> Option<Vec<&str>> {
        let mut hosts: Vec<_> = match self.known_kind() {
            "Ingress" => items(&self.spec()["rules"]).map(|rule| rule["host"].as_str().unwrap_or("*")).collect(),
            "HTTPRoute" | "GRPCRoute" | "TLSRoute" => {
                items(&self.spec()["hostnames"]).filter_map(|it| it.as_str()).collect()
            }
            _ => return None,
        };
        hosts.dedup();
        Some(hosts)
    }

    pub(crate) fn cron_schedule(&self) -> Option<&str> {
        self.text("/spec/schedule")
    }

    /// Returns the folder of a PersistentVolume on its node.
    pub(crate) fn host_path(&self) -> Option<&str> {
        self.text("/spec/hostPath/path")
    }

    /// Returns the first node that the affinity of a PersistentVolume names.
    pub(crate) fn pinned_node(&self) -> Option<&str> {
        self.text("/spec/nodeAffinity/required/nodeSelectorTerms/0/matchExpressions/0/values/0")
    }

    pub(crate) fn has_claim_ref(&self) -> bool {
        !self.spec()["claimRef"].is_null()
    }

    pub(crate) fn allows_volume_expansion(&self) -> bool {
        self.object["allowVolumeExpansion"] == true
    }
}
