//! What templates see of the StatefulSets, and of the objects that belong to one of them.

use std::borrow::Cow;

use rqchart_core::internal::topology::{
    self, Autoscaler, Families, Mount, PerPodService, Pod, PodSet, PodVolume, Service, SideCar, Storage, Topology,
    VolumeMount,
};
use rqchart_core::settings::{Container, EvictionPolicy, Formation, UpdateStrategy};
use serde::Serialize;
use serde_json::Value;

use super::StringMap;
use super::affinity::affinity;
use super::metadata::{MetadataBuilder, ObjectMeta};

/// An entry of a list that has entries of the chart and entries that users add.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub(super) enum ChartOrUser<C, U> {
    Chart(C),
    User(U),
}

/// A StatefulSet with its headless Service.
#[derive(Debug, Serialize)]
pub(super) struct StatefulSet<'a> {
    headless: &'a topology::Headless,
    /// `None` if an autoscaler decides.
    replicas: Option<u32>,
    selector: &'a StringMap,
    pod_labels: &'a StringMap,
    pod_annotations: &'a StringMap,
    update_strategy: &'a UpdateStrategy,
    rollout: &'a topology::Rollout,
    pod: &'a Pod,
    storage: &'a Storage,
    meta: ObjectMeta<'a>,
    /// The metadata of the headless Service.
    service_meta: ObjectMeta<'a>,
    /// The IP families of the headless Service.
    families: &'a Families,
    pod_management_policy: &'static str,
    /// The arguments of rqlited.
    args: Vec<&'a str>,
    side_cars: Vec<ChartOrUser<&'a SideCar, &'a Container>>,
    affinity: Option<Value>,
    volumes: Vec<PodVolume<'a>>,
    volume_mounts: Vec<VolumeMount<'a>>,
}

impl<'a> StatefulSet<'a> {
    pub(super) fn new(set: &'a PodSet, topology: &Topology, metadata: &MetadataBuilder<'a>) -> Self {
        let PodSet { headless, pod, .. } = set;
        let generated = if set.name == topology.voters.name { topology.access.generated.as_slice() } else { &[] };
        let meta = metadata.plain(&set.name).with_generated_secrets(generated);
        let own_side_cars = pod.side_cars.iter().map(ChartOrUser::Chart);
        Self {
            headless,
            replicas: set.replicas,
            pod_labels: &set.pod_labels,
            pod_annotations: &set.pod_annotations,
            update_strategy: &set.update_strategy,
            rollout: &set.rollout,
            pod,
            storage: &set.storage,
            meta: if topology.paused { meta.paused() } else { meta },
            service_meta: metadata.build(&headless.name, &headless.labels, &headless.annotations),
            families: &headless.families,
            pod_management_policy: match set.formation {
                Formation::Ordered => "OrderedReady",
                Formation::Parallel => "Parallel",
            },
            args: set.arguments.iter().map(|argument| argument.text.as_str()).collect(),
            side_cars: own_side_cars.chain(pod.containers.iter().map(ChartOrUser::User)).collect(),
            affinity: affinity(&pod.scheduling, &set.selector),
            volumes: pod.mounts.iter().chain(&pod.side_volumes).map(Mount::volume).collect(),
            volume_mounts: pod.mounts.iter().map(Mount::volume_mount).collect(),
            selector: &set.selector,
        }
    }
}

#[derive(Debug, Serialize)]
pub(super) struct PodDisruptionBudget<'a> {
    meta: ObjectMeta<'a>,
    selector: &'a StringMap,
    limits: &'a [topology::Limit],
    unhealthy_pod_eviction_policy: EvictionPolicy,
}

impl<'a> PodDisruptionBudget<'a> {
    pub(super) fn new(set: &'a PodSet, metadata: &MetadataBuilder<'a>) -> Option<Self> {
        let topology::Budget { limits, unhealthy_pod_eviction_policy, .. } = set.budget.as_ref()?;
        Some(Self {
            meta: metadata.plain(&set.name),
            selector: &set.selector,
            limits,
            unhealthy_pod_eviction_policy: *unhealthy_pod_eviction_policy,
        })
    }
}

/// A Service for clients, in front of a StatefulSet or of one pod.
#[derive(Debug, Serialize)]
pub(super) struct ClientService<'a> {
    meta: ObjectMeta<'a>,
    selector: Cow<'a, StringMap>,
    service: &'a Service,
}

impl<'a> ClientService<'a> {
    pub(super) fn new(service: &'a Service, set: &'a PodSet, metadata: &MetadataBuilder<'a>) -> Self {
        Self { meta: metadata.service(service), selector: Cow::Borrowed(&set.selector), service }
    }

    pub(super) fn for_pod(service: &'a PerPodService, topology: &'a Topology, metadata: &MetadataBuilder<'a>) -> Self {
        let mut selector = topology.voters.selector.clone();
        selector.insert("statefulset.kubernetes.io/pod-name".to_owned(), service.pod.clone());
        Self { selector: Cow::Owned(selector), ..Self::new(&service.service, &topology.voters, metadata) }
    }
}

#[derive(Debug, Serialize)]
pub(super) struct HorizontalPodAutoscaler<'a> {
    meta: ObjectMeta<'a>,
    autoscaler: &'a Autoscaler,
}

impl<'a> HorizontalPodAutoscaler<'a> {
    pub(super) fn new(autoscaler: &'a Autoscaler, metadata: &MetadataBuilder<'a>) -> Self {
        Self { meta: metadata.plain(&autoscaler.target), autoscaler }
    }
}
