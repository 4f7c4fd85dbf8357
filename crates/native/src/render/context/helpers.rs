//! What templates see of helper pods: they run one of the chart's scripts beside the cluster, with rqlite's image.

use std::collections::BTreeMap;

use rqchart_core::internal::helper_mount;
use rqchart_core::internal::topology::{self, MEMBER_USER, Mount, Surroundings, Topology, VolumeMount};
use rqchart_core::settings::{
    self, ContainerSecurity, JobResources, Labels, NamedObject, PodSecurity, PullPolicy, Toleration,
};
use serde::Serialize;
use serde_json::{Value, json};

use super::sets::ChartOrUser;
use super::{StringMap, script_path};

#[derive(Debug, Serialize)]
pub(super) struct HelperPod<'a> {
    selector: StringMap,
    labels: StringMap,
    annotations: &'a StringMap,
    script: String,
    resources: ChartOrUser<Value, &'a JobResources>,
    image: &'a str,
    pull_policy: PullPolicy,
    surroundings: &'a Surroundings,
    spec: HelperPodSpec<'a>,
    security: &'a ContainerSecurity,
    volumes: Vec<ChartOrUser<Value, &'a NamedObject>>,
    volume_mounts: Vec<ChartOrUser<VolumeMount<'a>, &'a settings::VolumeMount>>,
}

/// Fields of the pod's spec, with Kubernetes' names. The template writes them all at once.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct HelperPodSpec<'a> {
    /// Makes the kubelet write the pod's full DNS name into /etc/hosts. The scripts take the cluster's domain from there.
    subdomain: &'a str,
    service_account_name: &'a str,
    automount_service_account_token: bool,
    enable_service_links: bool,
    security_context: &'a PodSecurity,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    image_pull_secrets: Vec<BTreeMap<&'static str, &'a str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    priority_class_name: Option<&'a str>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    node_selector: &'a Labels,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    tolerations: &'a [Toleration],
}

impl<'a> HelperPod<'a> {
    /// Returns the pod that removes members after a scale-in.
    pub(super) fn pruner(topology: &'a Topology) -> Self {
        let mounts = topology.voters.pod.mounts.iter().filter(|mount| !mount.only_nodes);
        // A `ResourceQuota` for CPU limits refuses pods without one, so if the database has a limit, all pods have one.
        let limits = match &topology.voters.pod.resources.limits.cpu {
            Some(_) => json!({ "cpu": "100m", "memory": "64Mi", "ephemeral-storage": "64Mi" }),
            None => json!({ "memory": "64Mi", "ephemeral-storage": "64Mi" }),
        };
        let requests = json!({ "cpu": "10m", "memory": "16Mi", "ephemeral-storage": "1Mi" });
        let resources = ChartOrUser::Chart(json!({ "requests": requests, "limits": limits }));
        let mut pod = Self::new(topology, "prune", resources, mounts.clone());
        pod.volumes =
            mounts.map(|mount| ChartOrUser::Chart(json!(helper_mount(mount, MEMBER_USER).volume()))).collect();
        pod
    }

    /// Returns the pod that takes scheduled backups, with the volumes that users add to it.
    pub(super) fn copier(topology: &'a Topology, job: &'a topology::Scheduled) -> Self {
        let mut pod = Self::new(topology, "backup", ChartOrUser::User(&job.resources), job.mounts.iter());
        let secret = job.uploader.iter().flat_map(|uploader| &uploader.secret);
        pod.volumes.extend(secret.map(|mount| ChartOrUser::Chart(json!(mount.volume()))));
        // Azure's webhook gives the ServiceAccount's identity only to pods with this label.
        let has_azure_identity =
            topology.voters.pod.service_account_annotations.contains_key("azure.workload.identity/client-id");
        let is_azure = |variable: &settings::EnvVar| {
            variable.name.as_str() == "RCLONE_CONFIG_STORE_TYPE"
                && variable.value.as_ref().is_some_and(|it| it.starts_with("azure"))
        };
        if has_azure_identity && job.uploader.iter().flat_map(|uploader| &uploader.env).any(is_azure) {
            pod.labels.entry("azure.workload.identity/use".to_owned()).or_insert_with(|| "true".to_owned());
        }
        pod.volumes.extend(job.extra_volumes.iter().map(ChartOrUser::User));
        pod.volume_mounts.extend(job.extra_mounts.iter().map(ChartOrUser::User));
        pod
    }

    /// Helpers are scheduled like the voters, and have no access to the Kubernetes API.
    fn new(
        topology: &'a Topology,
        component: &str,
        resources: ChartOrUser<Value, &'a JobResources>,
        mounts: impl Iterator<Item = &'a Mount> + Clone,
    ) -> Self {
        let pod = &topology.voters.pod;
        let (scheduling, security) = (&pod.scheduling, &pod.security);
        let mut labels = topology.voters.pod_labels.clone();
        labels.extend(topology.metadata.job_labels(component));
        let pull_secrets = pod.pull_secrets.iter().map(|name| BTreeMap::from([("name", name.as_str())]));
        Self {
            selector: topology.metadata.selector(component),
            labels,
            annotations: &topology.metadata.pod_annotations,
            resources,
            script: script_path(topology, &format!("{component}.sh")),
            image: &pod.image,
            pull_policy: pod.pull_policy,
            surroundings: &pod.surroundings,
            spec: HelperPodSpec {
                subdomain: &topology.voters.headless.name,
                service_account_name: &topology.names.service_account,
                automount_service_account_token: false,
                enable_service_links: false,
                security_context: &security.pod,
                image_pull_secrets: pull_secrets.collect(),
                priority_class_name: scheduling.priority_class_name.as_deref(),
                node_selector: &scheduling.node_selector,
                tolerations: &scheduling.tolerations,
            },
            security: &security.container,
            volumes: mounts.clone().map(|mount| ChartOrUser::Chart(json!(mount.volume()))).collect(),
            volume_mounts: mounts.map(|mount| ChartOrUser::Chart(mount.volume_mount())).collect(),
        }
    }
}
