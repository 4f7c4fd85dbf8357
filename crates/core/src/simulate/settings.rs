//! The facts about a topology that the simulator needs.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::behaviour::Behaviour;
use super::pods::Pods;
use crate::picture::Picture;
use crate::settings::{EvictionPolicy, Formation, RetentionPolicy, Strategy};
use crate::topology::{Amount, Budget, PodSet, Probe, RaftTuning, Topology};

/// How many pods are simulated at most. The pods beyond have no vote, so they can't change the outcome.
pub const MAX_PODS: usize = 100;

/// The facts about a topology that the simulator needs. Times are in milliseconds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Settings {
    pub(super) behaviour: Behaviour,
    /// The voters' StatefulSet, and that of the reader pool if there is one.
    pub(super) sets: Vec<SetSettings>,
    /// Every pod that can exist, set by set. All other types refer to a pod by its index here.
    pub(super) pods: Vec<PodId>,
    /// The nodes of the picture, with their pods.
    pub(super) nodes: Vec<Place>,
    /// The zones of the picture, with their pods.
    pub(super) zones: Vec<Place>,
    /// How many pods create a new cluster together.
    pub(super) seeds: usize,
    /// How many pods vote.
    pub(super) voters: usize,
    /// The first ordinal that never votes.
    pub(super) max_voters: usize,
    pub(super) heartbeat: u64,
    pub(super) election: u64,
    pub(super) lease: u64,
    /// Whether a leader hands over before it stops.
    pub(super) steps_down: bool,
    /// `membership.grace`: how long a voter may be unreachable before the leader removes it.
    pub(super) grace: Option<u64>,
    /// The same for non-voters.
    pub(super) reader_grace: Option<u64>,
    /// `membership.prune`: whether a Deployment removes members beyond the replicas.
    pub(super) prunes: bool,
    /// How many entries a follower may lack before it receives the whole database instead.
    pub(super) snapshot_after: u64,
    /// How many pods of the topology are beyond [`MAX_PODS`].
    pub(super) left_out: usize,
}

/// The facts about one StatefulSet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "each is a setting of its own")]
pub(super) struct SetSettings {
    pub(super) name: String,
    /// The index of its first pod.
    pub(super) first: usize,
    /// How many pods it can have in a simulation.
    pub(super) room: usize,
    pub(super) replicas: usize,
    /// Whether it creates one pod after the other.
    pub(super) ordered: bool,
    /// Whether Kubernetes replaces the pods in an update.
    pub(super) rolling: bool,
    pub(super) partition: usize,
    /// `minReadySeconds`.
    pub(super) min_ready: u64,
    /// `terminationGracePeriodSeconds`.
    pub(super) stop_grace: u64,
    pub(super) budget: Option<DisruptionBudget>,
    /// Whether a pod loses its disk when it is deleted.
    pub(super) ephemeral: bool,
    /// Whether its volumes tie the pods to their nodes.
    pub(super) local: bool,
    /// Whether a scale-in deletes the volumes.
    pub(super) deletes_disks: bool,
    /// How long the liveness probe must fail before a container restarts; `None` without a probe.
    pub(super) restart_after: Option<u64>,
    /// The time between two checks of readiness.
    pub(super) ready_period: u64,
    /// How long the readiness probe must fail before a pod is no longer Ready.
    pub(super) unready_after: u64,
}

/// The identity of a pod.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct PodId {
    pub(super) name: String,
    /// The index of its StatefulSet.
    pub(super) set: usize,
    pub(super) ordinal: usize,
}

/// A node or a zone.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Place {
    pub(super) name: String,
    /// The indexes of the pods in it.
    pub(super) pods: Vec<usize>,
}

/// A PodDisruptionBudget.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct DisruptionBudget {
    /// Whether `count` is `maxUnavailable`, and not `minAvailable`.
    is_max_unavailable: bool,
    count: usize,
    /// Whether `count` is a percentage.
    is_percentage: bool,
    evicts_unready_pods: bool,
}

impl Settings {
    pub(super) fn of(topology: &Topology) -> Self {
        let (mut sets, mut pods, mut left_out) = (Vec::new(), Vec::new(), 0);
        for set in topology.sets() {
            let replicas = set.members.len();
            // Room for a scale-out, also of a small cluster.
            let min_room = if sets.is_empty() { 9 } else { 4 };
            let room = (replicas + 4).max(min_room).min(MAX_PODS.saturating_sub(pods.len()));
            left_out += replicas.saturating_sub(room);
            let index = sets.len();
            sets.push(SetSettings::of(set, pods.len(), room));
            let name = |ordinal| format!("{}-{ordinal}", set.name);
            pods.extend((0..room).map(|ordinal| PodId { name: name(ordinal), set: index, ordinal }));
        }
        let cluster = &topology.cluster;
        let raft = RaftTuning::of(&topology.voters.arguments);
        let (nodes, zones) = places(topology, &pods);
        Self {
            behaviour: Behaviour::of(topology),
            nodes,
            zones,
            sets,
            pods,
            seeds: cluster.seeds as usize,
            voters: cluster.voters as usize,
            max_voters: cluster.max_voters as usize,
            heartbeat: raft.heartbeat,
            election: raft.election,
            lease: raft.lease,
            steps_down: raft.steps_down_at_shutdown,
            grace: topology.grace_millis.filter(|grace| *grace > 0),
            reader_grace: topology.reader_grace_millis.or(topology.grace_millis).filter(|grace| *grace > 0),
            prunes: topology.prune,
            snapshot_after: raft.snapshot_threshold,
            left_out,
        }
    }

    /// The pods that exist after the installation.
    pub(super) fn installed_pods(&self) -> impl Iterator<Item = usize> + '_ {
        self.sets.iter().flat_map(|set| set.first..set.first + set.replicas)
    }

    /// Whether a pod is a voter when it is a member.
    pub(super) fn votes(&self, pod: usize) -> bool {
        self.pods[pod].set == 0 && self.pods[pod].ordinal < self.max_voters
    }

    /// All pods that vote when they are members.
    pub(super) fn may_vote(&self) -> Range<usize> {
        0..self.max_voters.min(self.sets[0].room)
    }

    /// The pods that a scenario means by the name of a pod, a StatefulSet, a node or a zone.
    pub(super) fn pods_named(&self, name: &str) -> Option<Pods> {
        if let Some(pod) = self.pods.iter().position(|pod| pod.name == name) {
            return Some(Pods::one(pod));
        }
        if let Some(set) = self.sets.iter().find(|set| set.name == name) {
            return Some(set.pods().collect());
        }
        let place = self.nodes.iter().chain(&self.zones).find(|place| place.name == name)?;
        Some(place.pods.iter().copied().collect())
    }

    /// The StatefulSet that a scenario scales with these names: the voters', unless all of them belong to the reader pool.
    pub(super) fn set_to_scale(&self, names: &[String]) -> usize {
        let belongs_to = |name: &String, set: usize| {
            *name == self.sets[set].name || self.pods.iter().any(|pod| pod.set == set && pod.name == *name)
        };
        let all_belong_to = |set: &usize| !names.is_empty() && names.iter().all(|name| belongs_to(name, *set));
        (1..self.sets.len()).find(all_belong_to).unwrap_or_default()
    }
}

impl SetSettings {
    fn of(set: &PodSet, first: usize, room: usize) -> Self {
        let millis = |seconds: i64| u64::try_from(seconds).unwrap_or_default() * 1000;
        let probes = &set.pod.probes;
        let fails_after = |probe: &Probe| millis(probe.period_seconds * probe.failure_threshold);
        let readiness = probes.readiness.as_ref();
        Self {
            name: set.name.clone(),
            first,
            room,
            replicas: set.members.len().min(room),
            ordered: set.formation == Formation::Ordered,
            rolling: set.update_strategy.kind == Strategy::RollingUpdate,
            partition: usize::try_from(set.update_strategy.partition.get()).unwrap_or_default(),
            min_ready: millis(set.rollout.min_ready_seconds.unwrap_or_default()),
            stop_grace: millis(set.pod.termination_grace_period_seconds),
            budget: set.budget.as_ref().and_then(DisruptionBudget::of),
            ephemeral: set.storage.ephemeral,
            local: !set.storage.local_volumes.is_empty(),
            deletes_disks: set.storage.retention.when_scaled == RetentionPolicy::Delete,
            restart_after: probes.liveness.as_ref().map(fails_after),
            ready_period: readiness.map_or(0, |probe| millis(probe.period_seconds)),
            unready_after: readiness.map_or(0, fails_after),
        }
    }

    pub(super) fn pods(&self) -> Range<usize> {
        self.first..self.first + self.room
    }

    /// How many of so many pods must stay Ready in an eviction.
    pub(super) fn min_available(&self, replicas: usize) -> usize {
        let Some(budget) = &self.budget else { return 0 };
        // Kubernetes rounds up both limits.
        let count = if budget.is_percentage { (budget.count * replicas).div_ceil(100) } else { budget.count };
        if budget.is_max_unavailable { replicas.saturating_sub(count) } else { count }
    }

    /// Whether pods that aren't Ready may always be evicted.
    pub(super) fn evicts_unready_pods(&self) -> bool {
        self.budget.as_ref().is_none_or(|budget| budget.evicts_unready_pods)
    }
}

impl DisruptionBudget {
    fn of(budget: &Budget) -> Option<Self> {
        let limit = budget.limits.first()?;
        let (count, is_percentage) = match &limit.pods {
            Amount::Pods(pods) => (usize::try_from(*pods).unwrap_or_default(), false),
            Amount::Share(share) => (share.trim_end_matches('%').parse().unwrap_or_default(), true),
        };
        Some(Self {
            is_max_unavailable: limit.field == "maxUnavailable",
            count,
            is_percentage,
            evicts_unready_pods: budget.unhealthy_pod_eviction_policy == EvictionPolicy::AlwaysAllow,
        })
    }
}

/// The nodes and zones of the picture, with their pods.
fn places(topology: &Topology, pods: &[PodId]) -> (Vec<Place>, Vec<Place>) {
    let (mut nodes, mut zones) = (Vec::new(), Vec::new());
    for drawn in Picture::of(topology).sets.iter().flat_map(|set| &set.pods) {
        if let Some(pod) = pods.iter().position(|pod| pod.name == drawn.name) {
            add_to_place(&mut nodes, &drawn.node, pod);
            add_to_place(&mut zones, &drawn.zone, pod);
        }
    }
    (nodes, zones)
}

fn add_to_place(places: &mut Vec<Place>, name: &str, pod: usize) {
    match places.iter_mut().find(|place| place.name == name) {
        Some(place) => place.pods.push(pod),
        None => places.push(Place { name: name.to_owned(), pods: vec![pod] }),
    }
}
