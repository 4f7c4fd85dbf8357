//! The volumes of the database.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::pod::object;
use super::{AbsolutePath, Annotations, ClassName, DnsLabel, DnsName, Kind, LabelSelector, Labels, Object, Quantity};

/// The volumes of the database, one for each pod.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Storage {
    /// Size of each volume. Use eight times the size of the database, for its snapshots, the Raft log and repairs. To resize the volumes of a running cluster, use `rqchart apply`.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "storage", "effect": "immutable", "unit": "bytes" }))]
    pub size: Quantity,
    /// The StorageClass. null means the cluster's default. An empty text binds to PersistentVolumes without a class.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "storage", "effect": "immutable" }))]
    pub storage_class_name: Option<ClassName>,
    /// How nodes may mount a volume.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "immutable" }))]
    #[schemars(length(min = 1))]
    #[serde(deserialize_with = "non_empty")]
    pub access_modes: Vec<AccessMode>,
    /// What happens to the volumes of deleted pods.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "storage", "effect": "data" }))]
    pub retention: Retention,
    /// Keeps the database in the pod (emptyDir) instead of a volume. If a pod is deleted, its copy of the data is lost.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "storage", "effect": "immutable" }))]
    pub ephemeral: bool,
    /// Labels of the PersistentVolumeClaims.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "immutable" }))]
    pub labels: Labels,
    /// Annotations of the PersistentVolumeClaims.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "immutable" }))]
    pub annotations: Annotations,
    /// The VolumeAttributesClass, for example for the speed of the volumes. The volumes' provisioner must support it.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "immutable" }))]
    pub volume_attributes_class_name: Option<DnsName>,
    /// Which existing PersistentVolumes can be used, by their labels. null means any.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "immutable" }))]
    pub selector: Option<LabelSelector>,
    /// Fills new volumes with existing data, such as a VolumeSnapshot. All volumes start with the same data, including those of replicas that you add later. The members' addresses are part of it, so it must come from a release with the same name and namespace. To fill another cluster, load a backup instead.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "data" }))]
    pub data_source_ref: Option<DataSource>,
    /// Renders PersistentVolumes on the node's own disk, one for each pod, for clusters that can't create volumes by themselves.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "none" }))]
    pub local_volumes: Option<LocalVolumes>,
}

impl Default for Storage {
    fn default() -> Self {
        Self {
            size: Quantity::known("10Gi"),
            storage_class_name: None,
            access_modes: vec![AccessMode::ReadWriteOnce],
            retention: Retention::default(),
            ephemeral: false,
            labels: Labels::new(),
            annotations: Annotations::new(),
            volume_attributes_class_name: None,
            selector: None,
            data_source_ref: None,
            local_volumes: None,
        }
    }
}

pub(super) fn non_empty<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Vec<AccessMode>, D::Error> {
    let modes = Vec::deserialize(deserializer)?;
    if modes.is_empty() { Err(serde::de::Error::invalid_length(0, &"at least one access mode")) } else { Ok(modes) }
}

/// How nodes may mount a volume.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum AccessMode {
    /// One node at a time.
    #[default]
    ReadWriteOnce,
    /// One pod at a time.
    ReadWriteOncePod,
    /// Many nodes at a time.
    ReadWriteMany,
}

/// What happens to the volumes of deleted pods.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Retention {
    /// When the StatefulSet is deleted.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "storage", "effect": "data" }))]
    pub when_deleted: RetentionPolicy,
    /// When the pod is deleted by scaling in.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "storage", "effect": "data" }))]
    pub when_scaled: RetentionPolicy,
}

/// What happens to a volume.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum RetentionPolicy {
    /// It is kept, and a new pod with the same number uses it again.
    #[default]
    Retain,
    /// It is deleted with its data.
    Delete,
}

/// PersistentVolumes on the node's own disk (hostPath): for minikube and the like, not for production.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct LocalVolumes {
    /// The start of the volumes' names. A number from 0 follows.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "none" }))]
    pub name_prefix: DnsLabel,
    /// The start of the volumes' paths on the node, such as /var/lib/rqlite/pv. A number from 0 follows. It is required.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "none" }))]
    pub path_prefix: Option<AbsolutePath>,
    /// The node of each volume, by its label kubernetes.io/hostname. Without them, a pod that moves to another node finds an empty folder.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "storage", "effect": "none" }))]
    pub nodes: Vec<DnsName>,
}

impl Default for LocalVolumes {
    fn default() -> Self {
        Self { name_prefix: DnsLabel::known("pv"), path_prefix: None, nodes: Vec::new() }
    }
}

/// An object in the same namespace that a new volume is filled from.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct DataSource {
    /// Its API group, such as `snapshot.storage.k8s.io`. None for a PersistentVolumeClaim.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api_group: Option<DnsName>,
    /// Its kind, such as `VolumeSnapshot`.
    pub kind: Kind,
    /// Its name.
    pub name: DnsName,
}

/// An extra volume for each pod.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[doc(alias = "PVC")]
#[non_exhaustive]
pub struct ClaimTemplate {
    /// The volume's name within the pod, and the start of the names of its PersistentVolumeClaims (PVCs).
    pub name: DnsLabel,
    /// Labels of the PVCs.
    #[serde(default)]
    pub labels: Labels,
    /// Annotations of the PVCs.
    #[serde(default)]
    pub annotations: Annotations,
    /// The `spec` of a Kubernetes PersistentVolumeClaim.
    #[serde(deserialize_with = "object")]
    pub spec: Object,
}
