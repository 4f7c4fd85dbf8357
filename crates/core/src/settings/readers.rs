//! A pool of read-only pods.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    Annotations, AntiAffinity, ClassName, ClientService, DnsName, EvictionPolicy, Int, Labels, Object, Quantity,
    Resources, Retention, Share, Toleration, TopologySpread, UpdateStrategy,
};

/// A second StatefulSet, whose pods hold all data and serve reads, but never vote.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Readers {
    /// Number of readers. 0 renders none, unless autoscaling is set. More readers don't slow down writes, but the leader sends every row to each of them.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "readers", "effect": "none", "unit": "pods", "docs": "https://rqlite.io/docs/clustering/read-only-nodes/" }))]
    pub replicas: Int<0, 999>,
    /// Lets Kubernetes choose the number of readers by their load (HorizontalPodAutoscaler). null turns this off. The cluster needs the metrics API (metrics-server). Leave `replicas` unset: the StatefulSet then has no fixed number, so applying the manifests again keeps the autoscaler's choice.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "none", "also": ["HPA", "HorizontalPodAutoscaler"] }))]
    pub autoscaling: Option<Autoscaling>,
    /// The volumes of the readers. What is null here is taken from `storage`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "immutable" }))]
    pub storage: ReaderStorage,
    /// CPU and memory of each reader's rqlite container. They replace `resources` as a whole; null means the same.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "readers", "effect": "roll" }))]
    pub resources: Option<Resources>,
    /// The client Service of the readers. It reaches those that are Ready.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "none" }))]
    pub service: ClientService,
    /// Limits how many readers can be evicted at once, for example by a node drain. null renders no PodDisruptionBudget.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "none" }))]
    pub pod_disruption_budget: Option<ReaderBudget>,
    /// Whether readers run on separate nodes and in separate zones. null means the same as `antiAffinity`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "roll" }))]
    pub anti_affinity: Option<AntiAffinity>,
    /// Spreads the readers evenly over zones or nodes, independently of the voters. null means the same as `topologySpreadConstraints`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "roll" }))]
    pub topology_spread_constraints: Option<Vec<TopologySpread>>,
    /// Labels that a node must have to run readers. null means the same as `nodeSelector`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "roll" }))]
    pub node_selector: Option<Labels>,
    /// Taints that the readers tolerate. null means the same as `tolerations`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "roll" }))]
    pub tolerations: Option<Vec<Toleration>>,
    /// A Kubernetes affinity. It replaces the one that antiAffinity generates. null means the same as `affinity`.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "readers", "effect": "roll" }))]
    pub affinity: Option<Object>,
    /// The PriorityClass of the readers. null means the same as `priorityClassName`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "roll" }))]
    pub priority_class_name: Option<DnsName>,
    /// How readers are replaced after a change that needs a restart.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "readers", "effect": "none" }))]
    pub update_strategy: UpdateStrategy,
    /// Extra labels for the readers, in addition to `podLabels`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "roll" }))]
    pub pod_labels: Labels,
    /// Extra annotations for the readers, in addition to `podAnnotations`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "roll" }))]
    pub pod_annotations: Annotations,
}

impl Default for Readers {
    fn default() -> Self {
        Self {
            replicas: Int::default(),
            autoscaling: None,
            storage: ReaderStorage::default(),
            resources: None,
            service: ClientService::default(),
            pod_disruption_budget: Some(ReaderBudget::default()),
            anti_affinity: None,
            topology_spread_constraints: None,
            node_selector: None,
            tolerations: None,
            affinity: None,
            priority_class_name: None,
            update_strategy: UpdateStrategy::default(),
            pod_labels: Labels::new(),
            pod_annotations: Annotations::new(),
        }
    }
}

impl Readers {
    /// Whether the release has readers.
    pub(crate) fn is_enabled(&self) -> bool {
        self.replicas.get() > 0 || self.autoscaling.is_some()
    }
}

/// The volumes of the readers.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ReaderStorage {
    /// Size of each volume. null means the same as in `storage`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "immutable", "unit": "bytes" }))]
    pub size: Option<Quantity>,
    /// The StorageClass. null means the same as in `storage`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "immutable" }))]
    pub storage_class_name: Option<ClassName>,
    /// What happens to the volumes of deleted readers. null means the same as in `storage`. A reader that comes back to its old volume needs fewer rows from the leader.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "data" }))]
    pub retention: Option<Retention>,
    /// Keeps the databases in the pods (emptyDir) instead of volumes. No data is lost with such a reader, but each new one gets the whole database from the leader. null means the same as in `storage`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "immutable" }))]
    pub ephemeral: Option<bool>,
    /// The VolumeAttributesClass. null means the same as in `storage`.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "readers", "effect": "immutable" }))]
    pub volume_attributes_class_name: Option<DnsName>,
}

/// A HorizontalPodAutoscaler for the readers.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Autoscaling {
    /// Minimum number of readers.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "none", "unit": "pods" }))]
    pub min_replicas: Int<1, 999>,
    /// Maximum number of readers.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "none", "unit": "pods" }))]
    pub max_replicas: Int<1, 999>,
    /// Target for the average CPU usage of rqlite, in percent of its request. null ignores CPU.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "none", "unit": "%" }))]
    #[serde(rename = "targetCPUUtilizationPercentage")]
    pub target_cpu: Option<Int<1, 10_000>>,
    /// Target for the average memory usage of rqlite, in percent of its request. null ignores memory. A database's memory grows with its data and rarely shrinks.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "readers", "effect": "none", "unit": "%" }))]
    #[serde(rename = "targetMemoryUtilizationPercentage")]
    pub target_memory: Option<Int<1, 10_000>>,
    /// Extra metrics in the format of Kubernetes' HorizontalPodAutoscaler (autoscaling/v2).
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "readers", "effect": "none" }))]
    pub metrics: Vec<Metric>,
    /// How fast to scale: `behavior` of Kubernetes' HorizontalPodAutoscaler. null means Kubernetes' default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "readers", "effect": "none" }))]
    pub behavior: Option<Object>,
}

impl Default for Autoscaling {
    fn default() -> Self {
        Self {
            min_replicas: Int::known::<2>(),
            max_replicas: Int::known::<6>(),
            target_cpu: None,
            target_memory: None,
            metrics: Vec::new(),
            behavior: None,
        }
    }
}

/// A metric of Kubernetes' HorizontalPodAutoscaler.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Metric {
    /// The type of the metric.
    #[serde(rename = "type")]
    pub kind: MetricType,
    /// The other fields, as in Kubernetes.
    #[serde(flatten)]
    pub fields: Object,
}

/// The type of a metric.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum MetricType {
    /// A resource of one container in each reader.
    ContainerResource,
    /// A metric from outside of Kubernetes.
    External,
    /// A metric of one Kubernetes object.
    Object,
    /// A metric of the readers, on average.
    #[default]
    Pods,
    /// A resource of all containers in a reader together.
    Resource,
}

/// How many readers can be evicted at once, for example by a node drain.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ReaderBudget {
    /// How many readers may be unavailable, as a number or percentage. null, with minAvailable null too, means one.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "none" }))]
    pub max_unavailable: Option<Share>,
    /// How many readers must stay available, as a number or percentage. Use it instead of maxUnavailable.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "readers", "effect": "none" }))]
    pub min_available: Option<Share>,
    /// Whether readers that aren't Ready can be evicted at any time. No quorum depends on them.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "readers", "effect": "none" }))]
    pub unhealthy_pod_eviction_policy: EvictionPolicy,
}

impl Default for ReaderBudget {
    fn default() -> Self {
        Self { max_unavailable: None, min_available: None, unhealthy_pod_eviction_policy: EvictionPolicy::AlwaysAllow }
    }
}
