//! The kinds of Kubernetes objects that rqchart knows: the one table for rendering, checks, `plan` and `kubectl get`.
//!
//! Kinds that need a `CustomResourceDefinition` are in [`OPTIONAL_APIS`](crate::topology::OPTIONAL_APIS), with the settings that
//! render them.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ObjectKind {
    /// The name in manifests, such as `StatefulSet`.
    pub name: &'static str,
    /// The API group, such as `apps`. Empty for the core group, whose `apiVersion` is `v1`.
    pub group: &'static str,
    pub is_namespaced: bool,
    /// JSON pointer to the pod template, for kinds whose controller creates pods.
    pub pod_template: Option<&'static str>,
    /// Whether the chart's templates can render it. The Job that only binds a PVC doesn't count: nothing needs to read it.
    pub in_chart: bool,
    /// Fields that Kubernetes refuses to change on an object that exists, such as `spec`. Each stands for everything below it.
    pub fixed_fields: &'static [&'static str],
    /// Fields below those that can change.
    pub free_fields: &'static [&'static str],
}

/// The kinds that Helm installs in a fixed order, in that order. Fixed fields are those of the validation of updates in Kubernetes
/// 1.27 to 1.37 (`pkg/apis/*/validation`).
const ORDERED: &[ObjectKind] = &[
    cluster_scoped("scheduling.k8s.io", "PriorityClass").with_fixed(&["value", "preemptionPolicy"], &[]),
    cluster_scoped("", "Namespace"),
    namespaced("networking.k8s.io", "NetworkPolicy").in_chart(),
    namespaced("", "ResourceQuota"),
    namespaced("", "LimitRange"),
    namespaced("policy", "PodDisruptionBudget").in_chart(),
    namespaced("", "ServiceAccount").in_chart(),
    namespaced("", "Secret").with_fixed(&["type"], &[]).in_chart(),
    namespaced("", "ConfigMap").in_chart(),
    cluster_scoped("storage.k8s.io", "StorageClass")
        .with_fixed(&["provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"], &[]),
    cluster_scoped("", "PersistentVolume")
        .with_fixed(
            &["spec"],
            &[
                "spec.capacity",
                "spec.accessModes",
                "spec.persistentVolumeReclaimPolicy",
                "spec.storageClassName",
                "spec.mountOptions",
                "spec.claimRef",
                "spec.nodeAffinity",
                "spec.volumeAttributesClassName",
            ],
        )
        .in_chart(),
    namespaced("", "PersistentVolumeClaim")
        .with_fixed(&["spec"], &["spec.resources.requests.storage", "spec.volumeAttributesClassName"])
        .in_chart(),
    cluster_scoped("apiextensions.k8s.io", "CustomResourceDefinition"),
    cluster_scoped("rbac.authorization.k8s.io", "ClusterRole"),
    cluster_scoped("rbac.authorization.k8s.io", "ClusterRoleBinding").with_fixed(&["roleRef"], &[]),
    namespaced("rbac.authorization.k8s.io", "Role"),
    namespaced("rbac.authorization.k8s.io", "RoleBinding").with_fixed(&["roleRef"], &[]),
    namespaced("", "Service").in_chart(),
    namespaced("apps", "DaemonSet").with_fixed(&["spec.selector"], &[]).with_pods("/spec/template"),
    namespaced("", "Pod"),
    namespaced("apps", "ReplicaSet").with_fixed(&["spec.selector"], &[]).with_pods("/spec/template"),
    namespaced("apps", "Deployment").with_fixed(&["spec.selector"], &[]).with_pods("/spec/template").in_chart(),
    namespaced("autoscaling", "HorizontalPodAutoscaler").in_chart(),
    namespaced("apps", "StatefulSet")
        .with_fixed(
            &["spec"],
            &[
                "spec.replicas",
                "spec.ordinals",
                "spec.template",
                "spec.updateStrategy",
                "spec.revisionHistoryLimit",
                "spec.persistentVolumeClaimRetentionPolicy",
                "spec.minReadySeconds",
            ],
        )
        .with_pods("/spec/template")
        .in_chart(),
    namespaced("batch", "Job")
        .with_fixed(
            &[
                "spec.selector",
                "spec.template",
                "spec.completionMode",
                "spec.podFailurePolicy",
                "spec.successPolicy",
                "spec.managedBy",
                "spec.backoffLimitPerIndex",
            ],
            &[],
        )
        .with_pods("/spec/template"),
    namespaced("batch", "CronJob").with_pods("/spec/jobTemplate/spec/template").in_chart(),
    cluster_scoped("networking.k8s.io", "IngressClass").with_fixed(&["spec.controller"], &[]),
    namespaced("networking.k8s.io", "Ingress").in_chart(),
];

/// Other cluster-scoped kinds: Kubernetes' own, and those of extensions that often run beside a database.
const UNORDERED: &[ObjectKind] = &[
    cluster_scoped("admissionregistration.k8s.io", "MutatingAdmissionPolicy"),
    cluster_scoped("admissionregistration.k8s.io", "MutatingAdmissionPolicyBinding"),
    cluster_scoped("admissionregistration.k8s.io", "MutatingWebhookConfiguration"),
    cluster_scoped("admissionregistration.k8s.io", "ValidatingAdmissionPolicy"),
    cluster_scoped("admissionregistration.k8s.io", "ValidatingAdmissionPolicyBinding"),
    cluster_scoped("admissionregistration.k8s.io", "ValidatingWebhookConfiguration"),
    cluster_scoped("apiregistration.k8s.io", "APIService"),
    cluster_scoped("cert-manager.io", "ClusterIssuer"),
    cluster_scoped("certificates.k8s.io", "CertificateSigningRequest"),
    cluster_scoped("certificates.k8s.io", "ClusterTrustBundle"),
    cluster_scoped("external-secrets.io", "ClusterExternalSecret"),
    cluster_scoped("external-secrets.io", "ClusterSecretStore"),
    cluster_scoped("flowcontrol.apiserver.k8s.io", "FlowSchema"),
    cluster_scoped("flowcontrol.apiserver.k8s.io", "PriorityLevelConfiguration"),
    cluster_scoped("gateway.networking.k8s.io", "GatewayClass"),
    cluster_scoped("kyverno.io", "ClusterPolicy"),
    cluster_scoped("networking.k8s.io", "ServiceCIDR"),
    cluster_scoped("node.k8s.io", "RuntimeClass").with_fixed(&["handler"], &[]),
    cluster_scoped("resource.k8s.io", "DeviceClass"),
    cluster_scoped("snapshot.storage.k8s.io", "VolumeSnapshotClass"),
    cluster_scoped("snapshot.storage.k8s.io", "VolumeSnapshotContent"),
    cluster_scoped("storage.k8s.io", "CSIDriver"),
    cluster_scoped("storage.k8s.io", "VolumeAttributesClass"),
    cluster_scoped("", "Node"),
];

/// The API groups of Kubernetes itself that have a dot, without `.k8s.io`. That of a CustomResourceDefinition must have one.
const DOTTED_GROUPS: &[&str] = &[
    "admissionregistration",
    "apiextensions",
    "apiregistration",
    "authentication",
    "authorization",
    "certificates",
    "coordination",
    "discovery",
    "events",
    "flowcontrol.apiserver",
    "internal.apiserver",
    "lifecycle",
    "networking",
    "node",
    "rbac.authorization",
    "resource",
    "scheduling",
    "storage",
    "storagemigration",
];

/// Returns whether an API group comes from a CustomResourceDefinition.
pub fn is_custom_group(group: &str) -> bool {
    group.contains('.') && !group.strip_suffix(".k8s.io").is_some_and(|name| DOTTED_GROUPS.contains(&name))
}

const fn namespaced(group: &'static str, name: &'static str) -> ObjectKind {
    ObjectKind {
        name,
        group,
        is_namespaced: true,
        pod_template: None,
        in_chart: false,
        fixed_fields: &[],
        free_fields: &[],
    }
}

const fn cluster_scoped(group: &'static str, name: &'static str) -> ObjectKind {
    ObjectKind { is_namespaced: false, ..namespaced(group, name) }
}

impl ObjectKind {
    const fn in_chart(self) -> Self {
        Self { in_chart: true, ..self }
    }

    const fn with_pods(self, pod_template: &'static str) -> Self {
        Self { pod_template: Some(pod_template), ..self }
    }

    const fn with_fixed(self, fixed_fields: &'static [&'static str], free_fields: &'static [&'static str]) -> Self {
        Self { fixed_fields, free_fields, ..self }
    }

    /// Returns the plural name that `kubectl get` and the API's paths use, such as `networkpolicies`.
    pub fn resource(&self) -> String {
        let name = self.name.to_ascii_lowercase();
        match name.strip_suffix('y') {
            Some(stem) => format!("{stem}ies"),
            None if name.ends_with('s') => name + "es",
            None => name + "s",
        }
    }
}

/// Returns every known kind: first those that Helm installs in a fixed order, in that order.
pub fn all() -> impl Iterator<Item = &'static ObjectKind> {
    ORDERED.iter().chain(UNORDERED)
}

pub fn find(name: &str) -> Option<&'static ObjectKind> {
    all().find(|kind| kind.name == name)
}

/// Returns the position of a kind in the order in which Helm installs objects. Kinds without a fixed place come last.
pub fn install_rank(name: &str) -> usize {
    ORDERED.iter().position(|kind| kind.name == name).unwrap_or(ORDERED.len())
}

/// Returns whether objects of this kind belong to no namespace. Unknown kinds count as namespaced.
pub fn is_cluster_scoped(name: &str) -> bool {
    find(name).is_some_and(|kind| !kind.is_namespaced)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_is_listed_once() {
        let names: std::collections::BTreeSet<_> = all().map(|kind| kind.name).collect();
        assert_eq!(names.len(), all().count());
    }

    #[test]
    fn resources_are_the_plural_names_of_kinds() {
        let resource = |name| find(name).unwrap().resource();
        assert_eq!(resource("StatefulSet"), "statefulsets");
        assert_eq!(resource("NetworkPolicy"), "networkpolicies");
        assert_eq!(resource("Ingress"), "ingresses");
    }
}
