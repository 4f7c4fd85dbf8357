//! Everything that is never generated, and why.

use rqchart::Manifest;
use rqchart_tests::version;
use serde_json::Value;

use super::fields;

/// Parts of the JSON pointers of settings that are left out, by reason.
const SETTINGS: [&[&str]; 5] = [
    // They name something outside the cluster, or open the database to it.
    &["/s3", "/remote", "/gcs", "/restore", "/otlp", "/cdc", "/ingress/", "/advertise", "/clusterIP"],
    // They can send DNS queries or connections to other hosts.
    &["/clusterDomain", "/dnsPolicy", "/nameservers", "/searches", "/hostAliases"],
    // They use the node, or depend on what it supports.
    &["/localVolumes", "/hostUsers", "/sysctls", "/capabilities/add", "/seLinux", "/appArmor", "/localhostProfile"],
    // They name something that doesn't exist, which a plan can't know: a class, a scheduler, a file in the image, a name in a certificate.
    &["/priorityClassName", "/runtimeClassName", "/schedulerName", "/existingClaim", "/extensions", "/commonName"],
    // The checks need this Service.
    &["/services/client/enabled"],
];

/// The kinds that need no CRD, belong to a namespace, and open nothing to the outside.
const KINDS: [&str; 14] = [
    "ConfigMap",
    "CronJob",
    "Deployment",
    "HorizontalPodAutoscaler",
    "Job",
    "NetworkPolicy",
    "PersistentVolumeClaim",
    "PodDisruptionBudget",
    "Role",
    "RoleBinding",
    "Secret",
    "Service",
    "ServiceAccount",
    "StatefulSet",
];

/// The images that the node must have besides the default one. None is pulled.
const IMAGES: [&str; 2] = ["docker.io/rqlite/rqlite:10.2.6", "localhost/busybox:1"];

pub fn is_setting(pointer: &str) -> bool {
    SETTINGS.iter().copied().flatten().any(|part| pointer.contains(part))
}

/// Returns the first object or field that must not be applied.
pub fn object(manifests: &[Manifest]) -> Option<String> {
    manifests.iter().find_map(|Manifest { kind, name, object, .. }| {
        // Without a Service, the pods' names aren't in the cluster's domain.
        if !KINDS.contains(&kind.as_str()) || kind == "StatefulSet" && object["spec"]["serviceName"].is_null() {
            return Some(format!("{kind}/{name}"));
        }
        let (pointer, _) = fields(object).into_iter().find(|(pointer, value)| is_field(pointer, value))?;
        Some(format!("{kind}/{name} {pointer}"))
    })
}

fn is_field(pointer: &str, value: &Value) -> bool {
    let text = value.as_str().unwrap_or_default();
    match pointer.rsplit('/').next().unwrap_or_default() {
        "hostPath" | "hostNetwork" | "hostPort" | "hostPID" | "hostIPC" | "privileged" => true,
        "host" | "externalIPs" | "dnsPolicy" => text != "ClusterFirst",
        "type" => ["NodePort", "LoadBalancer", "ExternalName", "Unconfined", "Localhost"].contains(&text),
        "image" => !IMAGES.contains(&text) && text != format!("docker.io/{}", version::image()),
        "imagePullPolicy" => text == "Always",
        // The cluster may have only one family of addresses.
        _ => ["IPv6", "RequireDualStack"].contains(&text),
    }
}
