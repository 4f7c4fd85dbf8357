//! Patches for rendered objects, and extra objects.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use super::{Annotations, DnsLabel, GroupVersion, JsonPointer, Kind, Labels, Object, ObjectName};

/// A change to rendered objects. Set either `merge` or `json`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Patch {
    /// The kind of the objects, such as `StatefulSet`.
    pub kind: Kind,
    /// The name of the object to change. Without it, all objects of this kind are changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<ObjectName>,
    /// A strategic merge patch, as in kubectl: mappings are merged, null removes a key, lists are replaced. But lists that Kubernetes merges by a key (containers, volumes and env by name, volumeMounts by mountPath, ports by number) are merged by it; new entries come last (kubectl puts them first). `$patch: delete` removes an entry or a mapping, `$patch: replace` replaces it as a whole.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub merge: Option<Object>,
    /// The operations of a JSON patch (RFC 6902), in their order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub json: Option<Vec<JsonOperation>>,
}

/// One operation of a JSON patch.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct JsonOperation {
    /// The operation.
    pub op: JsonOp,
    /// The target, such as `/spec/template/spec/containers/0/args/-`. In a key, write `/` as `~1` and `~` as `~0`.
    pub path: JsonPointer,
    /// For move and copy: the source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<JsonPointer>,
    /// For add, replace and test: the value. It can be null.
    #[serde(default, deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub value: Option<Value>,
}

/// An operation of a JSON patch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum JsonOp {
    /// Adds a value, inserts it into a list, or replaces an existing one.
    Add,
    /// Removes a value.
    Remove,
    /// Replaces a value.
    Replace,
    /// Moves a value to another place.
    Move,
    /// Copies a value to another place.
    Copy,
    /// Fails the patch if the value is a different one.
    Test,
}

/// An extra Kubernetes object. Kubernetes checks its fields.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ExtraObject {
    /// Its API group and version, such as `networking.k8s.io/v1`.
    pub api_version: GroupVersion,
    /// Its kind.
    pub kind: Kind,
    /// Its name, labels and other metadata.
    pub metadata: ExtraMetadata,
    /// Its other fields.
    #[serde(flatten)]
    pub fields: Object,
}

/// The metadata of an extra Kubernetes object.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ExtraMetadata {
    /// Its name.
    pub name: ObjectName,
    /// Its namespace. By default the release's, or none for kinds that are known to have none (`ClusterRole`, `StorageClass`, `ClusterIssuer` and others). Write null for any other kind without a namespace.
    #[serde(default, deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub namespace: Option<Option<DnsLabel>>,
    /// Its labels. They take precedence over the release's labels.
    #[serde(default, deserialize_with = "empty_if_null")]
    #[schemars(with = "Option<Labels>")]
    pub labels: Labels,
    /// Its annotations. They take precedence over the release's annotations.
    #[serde(default, deserialize_with = "empty_if_null")]
    #[schemars(with = "Option<Annotations>")]
    pub annotations: Annotations,
    /// Other metadata.
    #[serde(flatten)]
    pub fields: Object,
}

/// Reads a value that is present, so that null differs from a missing key.
fn present<'de, T: Deserialize<'de>, D: Deserializer<'de>>(deserializer: D) -> Result<Option<T>, D::Error> {
    T::deserialize(deserializer).map(Some)
}

/// Kubernetes takes a key without entries for an empty mapping.
fn empty_if_null<'de, T: Deserialize<'de> + Default, D: Deserializer<'de>>(deserializer: D) -> Result<T, D::Error> {
    Option::deserialize(deserializer).map(Option::unwrap_or_default)
}
