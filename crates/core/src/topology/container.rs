//! Parts that the chart's containers have in common: images, volumes and mounts.

use std::borrow::Cow;

use serde::Serialize;
use serde_json::{Value, json};

use crate::settings::{Digest, EnvName, EnvVar, Quantity, Registry, Repository, S3Credentials, Values};

/// The folder with the chart's scripts in each pod.
pub(super) const SCRIPTS: &str = "/etc/rqlite";

/// A volume that the chart adds to pods, and where its containers mount it.
#[derive(Debug, Clone, PartialEq)]
pub struct Mount {
    /// The volume's name in the pod.
    pub name: Cow<'static, str>,
    /// The mount path.
    pub path: Cow<'static, str>,
    /// Whether containers can only read it.
    pub read_only: bool,
    /// Whether only the rqlite container mounts it, and not the pods of the chart's jobs.
    pub only_nodes: bool,
    /// The volume's source, as Kubernetes writes it: `{"secret": {"secretName": "users"}}`.
    pub source: Value,
}

/// The name of a volume and the path where it is mounted.
#[derive(Clone, Copy)]
pub(super) struct MountPoint {
    pub(super) volume: &'static str,
    pub(super) path: &'static str,
}

impl Mount {
    pub(super) fn read_only(
        name: impl Into<Cow<'static, str>>,
        path: impl Into<Cow<'static, str>>,
        source: Value,
    ) -> Self {
        Self { name: name.into(), path: path.into(), read_only: true, only_nodes: false, source }
    }

    /// Makes a read-only mount for the rqlite container alone.
    pub(super) fn for_rqlited(name: &'static str, path: &'static str, source: Value) -> Self {
        Self { only_nodes: true, ..Self::read_only(name, path, source) }
    }

    /// Returns the volume for a pod's `volumes`.
    pub fn volume(&self) -> PodVolume<'_> {
        PodVolume { name: &self.name, source: &self.source }
    }

    /// Returns the mount for a container's `volumeMounts`.
    pub fn volume_mount(&self) -> VolumeMount<'_> {
        VolumeMount { name: &self.name, mount_path: &self.path, read_only: self.read_only }
    }
}

/// An entry of a pod's `volumes`.
#[derive(Debug, Clone, Serialize)]
pub struct PodVolume<'a> {
    name: &'a str,
    #[serde(flatten)]
    source: &'a Value,
}

/// An entry of a container's `volumeMounts`.
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct VolumeMount<'a> {
    name: &'a str,
    mount_path: &'a str,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    read_only: bool,
}

/// Returns the CPU limit of a container beside the database: its own one, or `usual` if only the database has a limit.
///
/// A `ResourceQuota` for CPU limits refuses every pod that has a container without one.
pub(super) fn cpu_limit(
    values: &Values,
    own: Option<&Quantity>,
    request: Option<&Quantity>,
    usual: &Quantity,
) -> Option<Quantity> {
    // A limit below the request would be refused.
    let usual = request.filter(|request| request.millis() > usual.millis()).unwrap_or(usual);
    own.or(values.resources.limits.cpu.as_ref().map(|_| usual)).cloned()
}

/// Returns the source of a volume with all keys of a Secret.
pub(super) fn secret_source(secret: &str) -> Value {
    json!({ "secret": { "secretName": secret } })
}

/// Returns the full reference of an image.
pub(super) fn image_reference(
    registry: &Registry,
    repository: &Repository,
    tag: &str,
    digest: Option<&Digest>,
) -> String {
    // A rule reports a tag that has another digest.
    let digest = digest.filter(|_| !tag.contains('@')).map_or_else(String::new, |digest| format!("@{digest}"));
    format!("{registry}/{repository}:{tag}{digest}")
}

/// Returns variables with the ID of the access key and the secret access key.
pub(super) fn key_variables(names: [EnvName; 2], secret: &S3Credentials) -> [EnvVar; 2] {
    let [id, key] = names;
    [(id, &secret.access_key_id_key), (key, &secret.secret_access_key_key)]
        .map(|(name, key)| secret_variable(name, secret.name.as_str(), key.as_str()))
}

/// Returns a variable whose value is a key of a Secret.
pub(super) fn secret_variable(name: EnvName, secret: &str, key: &str) -> EnvVar {
    let source = json!({ "secretKeyRef": { "name": secret, "key": key } });
    EnvVar { name, value: None, value_from: source.as_object().cloned() }
}
