//! The pods' volumes and their PersistentVolumeClaims (claims).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Member;
use super::metadata::{claim_annotations, merge};
use crate::settings::{
    AccessMode, ClaimTemplate, DataSource, LabelSelector, LocalVolumes, Quantity, Retention, Values,
};

/// The volumes of a pod set.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Storage {
    /// Whether the database is in an `emptyDir` volume instead of a PersistentVolume.
    pub ephemeral: bool,
    /// The size of each pod's database volume.
    pub size: Quantity,
    /// The StorageClass; `None` means the cluster's default.
    pub storage_class_name: Option<String>,
    /// How nodes may mount the volume.
    pub access_modes: Vec<AccessMode>,
    /// Whether Kubernetes keeps the volumes after a scale-in or after the StatefulSet is deleted.
    pub retention: Retention,
    /// The labels of the claims. They don't include the labels of all objects, because those contain versions and claim
    /// templates are immutable.
    pub labels: BTreeMap<String, String>,
    /// The annotations of the claims.
    pub annotations: BTreeMap<String, String>,
    /// More fields of the database's claim.
    pub claim: Claim,
    /// Whether the StatefulSet has any claim templates.
    pub has_claims: bool,
    /// The claim templates of `extraVolumeClaimTemplates`, as they are rendered.
    pub extra_claims: Vec<Value>,
    /// The PersistentVolumes that are rendered for the claims.
    #[serde(skip)] // templates get them with their metadata
    pub local_volumes: Vec<LocalVolume>,
}

/// Fields of a claim's `spec`, with Kubernetes' names.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Claim {
    /// The VolumeAttributesClass.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub volume_attributes_class_name: Option<String>,
    /// Which PersistentVolumes can be bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub selector: Option<LabelSelector>,
    /// The snapshot or claim that new volumes are filled from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub data_source_ref: Option<DataSource>,
}

/// A PersistentVolume in a folder of a node.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct LocalVolume {
    /// The PersistentVolume's name.
    pub name: String,
    /// The folder on the node.
    pub path: String,
    /// The host name of that node, if the volume is pinned.
    pub node: Option<String>,
}

impl Storage {
    pub(super) fn resolve(values: &Values, selector: &BTreeMap<String, String>, members: &[Member]) -> Self {
        let storage = values.storage.clone();
        let local = storage.local_volumes.filter(|_| !storage.ephemeral);
        let local_volume = |Member { ordinal, .. }: &Member| {
            let LocalVolumes { name_prefix, path_prefix, nodes } = local.as_ref()?;
            let (name, path) = (format!("{name_prefix}{ordinal}"), format!("{}{ordinal}", path_prefix.as_ref()?));
            Some(LocalVolume { name, path, node: nodes.get(*ordinal as usize).map(ToString::to_string) })
        };
        let extra_claims = &values.extra_volume_claim_templates;
        Self {
            local_volumes: members.iter().filter_map(local_volume).collect(),
            claim: Claim {
                volume_attributes_class_name: storage.volume_attributes_class_name.map(|name| name.to_string()),
                selector: storage.selector,
                data_source_ref: storage.data_source_ref,
            },
            has_claims: !(storage.ephemeral && extra_claims.is_empty()),
            extra_claims: extra_claims.iter().map(|claim| claim_template(claim, selector)).collect(),
            ephemeral: storage.ephemeral,
            size: storage.size,
            storage_class_name: storage.storage_class_name.map(|name| name.to_string()),
            access_modes: storage.access_modes,
            retention: storage.retention,
            labels: merge(selector, &storage.labels),
            annotations: claim_annotations(&storage.annotations),
        }
    }

    /// Returns the volumes of each pod: the database's, which has the given name, and those of additional claims.
    pub fn volumes<'a>(&'a self, database_volume: &'a str) -> impl Iterator<Item = Volume<'a>> {
        let database = Volume {
            name: database_volume,
            size: Some(self.size.clone()),
            storage_class_name: self.storage_class_name.as_deref(),
            is_claimed: !self.ephemeral,
        };
        // Users write these claims as raw Kubernetes objects, so any field may be missing or invalid.
        let text = |claim: &'a Value, pointer| claim.pointer(pointer).and_then(Value::as_str);
        let additional = self.extra_claims.iter().map(move |claim| Volume {
            name: text(claim, "/metadata/name").unwrap_or_default(),
            size: claim.pointer("/spec/resources/requests/storage").and_then(|size| Quantity::deserialize(size).ok()),
            storage_class_name: text(claim, "/spec/storageClassName"),
            is_claimed: true,
        });
        std::iter::once(database).chain(additional)
    }
}

/// A volume that each pod of a set has.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Volume<'a> {
    /// The volume's name in the pod. The names of its claims begin with it.
    pub name: &'a str,
    /// The size; `None` if a claim from values has none, or one that rqchart can't parse.
    pub size: Option<Quantity>,
    /// The StorageClass; `None` means the cluster's default.
    pub storage_class_name: Option<&'a str>,
    /// Whether it is a PersistentVolume, which remains when its pod is deleted.
    pub is_claimed: bool,
}

/// Returns a claim template for the StatefulSet, with the labels that select its pods.
fn claim_template(claim: &ClaimTemplate, selector: &BTreeMap<String, String>) -> Value {
    let (labels, annotations) = (merge(selector, &claim.labels), claim_annotations(&claim.annotations));
    let metadata = json!({ "name": claim.name, "labels": labels, "annotations": annotations });
    json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": claim.spec })
}
