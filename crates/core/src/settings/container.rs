//! The rqlite container and extra parts of its pod.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{DnsLabel, DnsName, EnvName, MountPath, Object};

/// An environment variable.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct EnvVar {
    /// Its name.
    pub name: EnvName,
    /// Its value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// Where the value comes from: `secretKeyRef`, `configMapKeyRef`, `fieldRef` or `resourceFieldRef`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value_from: Option<Object>,
}

/// Environment variables from all keys of a ConfigMap or a Secret.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct EnvFrom {
    /// A prefix for the names of the variables.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prefix: Option<EnvName>,
    /// A ConfigMap.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub config_map_ref: Option<EnvSource>,
    /// Or a Secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<EnvSource>,
}

/// A ConfigMap or a Secret.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct EnvSource {
    /// Its name.
    pub name: DnsName,
    /// Whether pods start if it doesn't exist.
    #[serde(default)]
    pub optional: bool,
}

/// Hooks that Kubernetes runs in the rqlite container: Kubernetes handlers (`exec`, `httpGet`, `sleep`, `tcpSocket`).
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Lifecycle {
    /// Runs when the container starts, possibly before rqlited. If it fails, the container restarts. The pod isn't Ready until it ends.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub post_start: Option<Object>,
    /// Runs before rqlited is asked to stop. rqlited first keeps serving for 3 s, until Services no longer send to it: a command runs after this pause, and other handlers replace it. It uses up part of terminationGracePeriodSeconds, and rqlited has only the rest for its snapshot.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pre_stop: Option<Object>,
}

impl Lifecycle {
    /// Whether no hook is set.
    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// What `kubectl describe` shows about a container that has exited.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum TerminationMessagePolicy {
    /// The content of /dev/termination-log. rqlited writes nothing there.
    #[default]
    File,
    /// The end of the container's log, if it failed.
    FallbackToLogsOnError,
}

/// An object with a name, such as a volume. Kubernetes checks its other fields.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct NamedObject {
    /// Its name within the pod.
    pub name: DnsLabel,
    /// Its other fields.
    #[serde(flatten)]
    pub fields: Object,
}

/// A container. Kubernetes checks its fields.
pub type Container = NamedObject;

/// Where the rqlite container mounts a volume.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct VolumeMount {
    /// The volume's name.
    pub name: DnsLabel,
    /// The path in the container.
    pub mount_path: MountPath,
    /// The part of the volume to mount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sub_path: Option<String>,
    /// The same with environment variables, such as `$(POD_NAME)`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sub_path_expr: Option<String>,
    /// Whether the container sees what the node mounts into the volume later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mount_propagation: Option<MountPropagation>,
    /// Whether the container can't write to it.
    #[serde(default)]
    pub read_only: bool,
}

/// Whether the container sees later mounts. `Bidirectional` isn't offered, because it needs a privileged container.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum MountPropagation {
    /// It doesn't.
    #[default]
    None,
    /// It does.
    HostToContainer,
}
