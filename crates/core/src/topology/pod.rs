//! The pod template of a StatefulSet.

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::json;

use super::container::{SCRIPTS, image_reference};
use super::limits::LARGE_STACKS;
use super::paths::lies_in;
use super::shared::SharedParts;
use super::{Mount, Probes, Scheduling, SideCar, extensions, hooks, otlp};
use crate::settings::{
    Container, ContainerSecurity, DnsConfig, DnsPolicy, EnvFrom, EnvName, EnvVar, HostAlias, Lifecycle, NamedObject,
    PodSecurity, PullPolicy, ReadinessGate, Resources, TerminationMessagePolicy, Values, VolumeMount,
};

/// Where the database's volume is mounted. The image declares this path as a volume. rqlited gets a folder in it, because
/// the root of a volume may contain `lost+found`.
const DATA_PATH: &str = "/rqlite/file";

/// A pod template. All pods of a set have the same.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Pod {
    /// The full reference of rqlite's image.
    pub image: String,
    /// When nodes pull the image.
    pub pull_policy: PullPolicy,
    /// The Secrets with credentials for the image's registry.
    pub pull_secrets: Vec<String>,
    /// The folder with the chart's scripts.
    #[serde(skip)]
    pub scripts_path: &'static str,
    /// The chart's volumes, except the database's.
    #[serde(skip)] // templates get volumes and mounts in lists of their own
    pub mounts: Vec<Mount>,
    /// Where the database's volume is mounted.
    pub data_path: &'static str,
    /// CPU and memory of the rqlite container.
    pub resources: Resources,
    /// The probes of the rqlite container.
    pub probes: Probes,
    /// How long a pod may take to stop, in seconds.
    pub termination_grace_period_seconds: i64,
    /// The security contexts.
    pub security: Security,
    /// Whether pods get a token for the Kubernetes API.
    pub automount_token: bool,
    /// Whether a ServiceAccount is rendered.
    #[serde(skip)]
    pub create_service_account: bool,
    /// The annotations of the ServiceAccount.
    #[serde(skip)] // part of its metadata
    pub service_account_annotations: BTreeMap<String, String>,
    /// On which nodes pods run.
    pub scheduling: Scheduling,
    /// Fields that the pods of the chart's jobs have, too.
    pub surroundings: Surroundings,
    /// Whether containers see each other's processes.
    pub share_process_namespace: bool,
    /// Conditions that other controllers must set before a pod is Ready.
    pub readiness_gates: Vec<ReadinessGate>,
    /// More fields of the rqlite container.
    pub conduct: Conduct,
    /// The environment variables of the rqlite container: those of the chart, then those of `extraEnv`.
    pub env: Vec<EnvVar>,
    /// How many of these variables are the chart's.
    #[serde(skip)]
    pub own_env: usize,
    /// The volumes of `extraVolumes`.
    pub volumes: Vec<NamedObject>,
    /// The mounts of `extraVolumeMounts`.
    pub volume_mounts: Vec<VolumeMount>,
    /// The chart's sidecar containers.
    #[serde(skip)] // templates get all containers in one list
    pub side_cars: Vec<SideCar>,
    /// The volumes that only these sidecars mount.
    #[serde(skip)] // templates get all volumes in one list
    pub side_volumes: Vec<Mount>,
    /// The containers of `extraContainers`.
    #[serde(skip)] // templates get all containers in one list
    pub containers: Vec<Container>,
    /// The containers of `extraInitContainers`.
    pub init_containers: Vec<Container>,
}

/// The security contexts of a pod.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Security {
    /// The security context of the pod.
    pub pod: PodSecurity,
    /// The security context of the rqlite container.
    pub container: ContainerSecurity,
}

/// Fields of a pod's `spec` that the database's pods and the chart's jobs have in common, with Kubernetes' names.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Surroundings {
    /// The scheduler.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scheduler_name: Option<String>,
    /// The RuntimeClass.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub runtime_class_name: Option<String>,
    /// Entries for `/etc/hosts`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub host_aliases: Vec<HostAlias>,
    /// How pods resolve DNS names; `None` means with the cluster's DNS.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dns_policy: Option<DnsPolicy>,
    /// More settings of the pods' resolver.
    #[serde(skip_serializing_if = "DnsConfig::is_empty")]
    pub dns_config: DnsConfig,
    /// `Some(false)` puts pods into a user namespace of their own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host_users: Option<bool>,
}

impl Surroundings {
    fn resolve(values: &Values) -> Self {
        Self {
            scheduler_name: values.scheduler_name.as_ref().map(ToString::to_string),
            runtime_class_name: values.runtime_class_name.as_ref().map(ToString::to_string),
            host_aliases: values.host_aliases.clone(),
            dns_policy: Some(values.dns_policy).filter(|policy| *policy != DnsPolicy::default()),
            dns_config: values.dns_config.clone(),
            host_users: (!values.host_users).then_some(false),
        }
    }
}

/// More fields of the rqlite container, with Kubernetes' names.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Conduct {
    /// ConfigMaps and Secrets whose keys become environment variables.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub env_from: Vec<EnvFrom>,
    /// The handlers that run after the container's start and before its end.
    #[serde(skip_serializing_if = "Lifecycle::is_empty")]
    pub lifecycle: Lifecycle,
    /// Whether one of the handlers comes from the values.
    #[serde(skip)]
    has_foreign_hooks: bool,
    /// Where Kubernetes reads the message of a stopped container; `None` means from its message file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub termination_message_policy: Option<TerminationMessagePolicy>,
}

impl Conduct {
    fn resolve(values: &Values) -> Self {
        Self {
            env_from: values.extra_env_from.clone(),
            lifecycle: hooks::resolve(values),
            has_foreign_hooks: !values.lifecycle.is_empty(),
            termination_message_policy: Some(values.termination_message_policy)
                .filter(|policy| *policy != TerminationMessagePolicy::default()),
        }
    }
}

impl Pod {
    pub(super) fn resolve(values: &Values, parts: SharedParts<'_>) -> Self {
        let SharedParts { release, metadata, access, exporter, backup, .. } = parts;
        let image = &values.image;
        let tag = image.tag(&release.chart.app_version);
        let backup_env = backup.into_iter().flat_map(|backup| backup.environment.iter().cloned());
        let own_env: Vec<_> = backup_env.chain(stacks_variable(values)).collect();
        Self {
            image: image_reference(&image.registry, &image.repository, tag, image.digest.as_ref()),
            pull_policy: image.pull_policy,
            pull_secrets: image.pull_secrets.iter().map(ToString::to_string).collect(),
            scripts_path: SCRIPTS,
            mounts: mounts(values, parts),
            data_path: DATA_PATH,
            probes: Probes::resolve(values, access),
            scheduling: Scheduling::resolve(values),
            surroundings: Surroundings::resolve(values),
            share_process_namespace: values.share_process_namespace,
            readiness_gates: values.readiness_gates.clone(),
            resources: values.resources.clone(),
            termination_grace_period_seconds: values.termination_grace_period_seconds.get(),
            security: Security { pod: values.pod_security_context.clone(), container: values.security_context.clone() },
            automount_token: values.service_account.automount_token,
            create_service_account: values.service_account.create,
            service_account_annotations: metadata.annotations_with(&values.service_account.annotations),
            conduct: Conduct::resolve(values),
            own_env: own_env.len(),
            env: [own_env, values.extra_env.clone()].concat(),
            volumes: values.extra_volumes.clone(),
            volume_mounts: values.extra_volume_mounts.clone(),
            side_cars: exporter.iter().map(|exporter| exporter.container.clone()).collect(),
            side_volumes: exporter.iter().map(|exporter| exporter.volume.clone()).collect(),
            containers: values.extra_containers.clone(),
            init_containers: values.extra_init_containers.clone(),
        }
    }

    /// Returns the environment variables of `extraEnv`.
    pub fn extra_env(&self) -> &[EnvVar] {
        self.env.get(self.own_env..).unwrap_or_default()
    }

    /// Returns the mount of `extraVolumeMounts` that contains a file. Of nested mounts it is the innermost.
    pub fn extra_mount_with(&self, path: &str) -> Option<&VolumeMount> {
        let contains = |mount: &&VolumeMount| lies_in(path, mount.mount_path.as_str());
        self.volume_mounts.iter().filter(contains).max_by_key(|mount| mount.mount_path.as_str().len())
    }

    /// Whether the template contains raw Kubernetes objects from values, which rqchart's schema doesn't check.
    pub(super) fn has_foreign_parts(&self) -> bool {
        let probes = [&self.probes.startup, &self.probes.liveness, &self.probes.readiness];
        self.scheduling.affinity.is_some()
            || self.conduct.has_foreign_hooks
            || !(self.volumes.is_empty() && self.containers.is_empty() && self.init_containers.is_empty())
            || self.extra_env().iter().any(|variable| variable.value_from.is_some())
            || probes.into_iter().flatten().any(|probe| probe.is_foreign)
    }
}

/// Returns the variable for large stacks, unless `extraEnv` sets it.
fn stacks_variable(values: &Values) -> Option<EnvVar> {
    let (name, value) = LARGE_STACKS;
    let is_set = values.extra_env.iter().any(|variable| variable.name.as_str() == name);
    (!is_set).then(|| EnvVar { name: EnvName::known(name), value: Some(value.to_owned()), value_from: None })
}

/// Returns the chart's volumes in the order in which they are rendered.
fn mounts(values: &Values, parts: SharedParts<'_>) -> Vec<Mount> {
    let scripts = Mount::read_only("scripts", SCRIPTS, json!({ "configMap": { "name": parts.names.scripts } }));
    let tmp = Mount { read_only: false, ..Mount::read_only("tmp", "/tmp", json!({ "emptyDir": {} })) };
    let backup = parts.backup.into_iter().flat_map(|backup| &backup.mounts);
    let cdc = parts.cdc.into_iter().flat_map(|cdc| &cdc.mounts);
    [scripts, tmp]
        .into_iter()
        .chain(parts.access.mounts.iter().chain(backup).chain(cdc).cloned())
        .chain(extensions::mounts(values))
        .chain(otlp::mounts(values))
        .chain(super::init_sql::mount(values))
        .collect()
}
