//! What it means that the new release lacks a field or an object of the old one.

use crate::import::loss::Harm::{self, Data, Little, Operation};
use crate::import::remainder::Meanings;

const PLACES: &str = "the new pods can run on other nodes. See antiAffinity and affinity";

#[rustfmt::skip]
pub(super) const FIELDS: &Meanings = &[
    ("workload spec volumeClaimTemplates", Data, "the files of this volume aren't copied. See extraVolumeClaimTemplates"),
    ("workload spec replicas", Operation, "the chart refuses this number"),
    ("workload spec updateStrategy", Operation, "the new pods are updated one after the other. See updateStrategy"),
    ("workload metadata labels", Data, "backups and other tools that select by it miss the new release. See labels"),
    ("workload metadata annotations", Operation, "tools that read it miss the new release. See annotations"),
    ("pod metadata labels", Data, "backups, policies and monitors that select by it miss the new pods. Change them, or add it to podLabels when the old Services are gone"),
    ("pod spec containers", Data, "if this sidecar makes backups, they stop. See extraContainers"),
    ("pod spec initContainers", Operation, "see extraInitContainers"),
    ("pod spec volumes", Operation, "see extraVolumes"),
    ("pod spec affinity|nodeName", Operation, PLACES),
    ("pod spec serviceAccountName", Operation, "the new pods have their own ServiceAccount, without its RBAC permissions. See serviceAccount"),
    ("pod spec hostNetwork", Operation, "clients can't reach the new pods at the address of their node"),
    ("pod spec securityContext", Little, "the new pods have their own user. See podSecurityContext"),
    ("pod spec terminationGracePeriodSeconds", Little, "rqlited may need the chart's longer time for its last snapshot"),
    ("container volumeMounts", Operation, "see extraVolumeMounts"),
    ("container env", Operation, "the chart's scripts don't read it"),
    ("container securityContext", Little, "see securityContext"),
    ("container startupProbe|livenessProbe|readinessProbe", Little, "the chart has its own probes"),
    ("container lifecycle", Little, "the chart pauses before a pod stops. See lifecycle"),
    ("volume", Data, "the new release doesn't store its data there. Check storage"),
    ("claim metadata", Data, "backups that select by it miss the new volumes. See storage.labels"),
    ("claim spec volumeName|selector", Operation, "the new PVCs need a StorageClass that provisions volumes"),
    ("claim spec dataSource|dataSourceRef", Little, "the new volumes start empty, and get the rows of the old cluster"),
    ("service spec ports", Operation, "the new Service has the port 4001. See services.client"),
    ("service metadata labels", Operation, "monitors that select by it miss the new Service. See services.client.labels"),
    ("service", Operation, "add it to services when the clients move"),
];

pub(super) fn object(kind: &str) -> (Harm, &'static str) {
    match kind {
        "CronJob" | "Schedule" | "RecurringJob" => {
            (Data, "if it makes backups, it misses the new release. See backup.scheduled")
        }
        "NetworkPolicy" => (Data, "it may not protect the new pods. See networkPolicy"),
        "PersistentVolumeClaim" | "PersistentVolume" => (Data, "its files aren't copied"),
        "HorizontalPodAutoscaler" => {
            (Operation, "the new release has a fixed number of pods. Only readers can scale: see readers.autoscaling")
        }
        "Ingress" | "HTTPRoute" | "TLSRoute" | "TCPRoute" => {
            (Operation, "only one release can have its host names. Set ingress or gateway when the clients move")
        }
        "ServiceMonitor" | "PodMonitor" => (Operation, "it doesn't scrape the new pods. See metrics"),
        "PodDisruptionBudget" => (Little, "the new release has its own. See podDisruptionBudget"),
        "ConfigMap" | "Secret" | "ServiceAccount" => (Little, "it stays with the old release"),
        _ => (Operation, "it stays with the old release"),
    }
}
