//! What the scripts and probes of the pods do.

use serde::{Deserialize, Serialize};

use crate::topology::{PodSet, ProbeCheck, Topology};

/// What the scripts and probes of the pods do.
///
/// [`Behaviour::of`] is that of this chart. Change it to see what happens to clusters that are started or probed in other
/// ways.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Behaviour {
    /// How a cluster is created, and how its members restart.
    pub founding: Founding,
    /// What a pod with an empty disk does.
    pub empty_disks: EmptyDisks,
    /// When a pod of the voters' StatefulSet is Ready.
    pub readiness: Readiness,
    /// When a pod of the reader pool is Ready.
    pub reader_readiness: Readiness,
    /// Whether the liveness probe restarts a pod that runs without being a member, so that it joins again.
    pub rejoins: bool,
    /// Whether a node removes itself from the members whenever it stops (`-raft-cluster-remove-shutdown`).
    pub leaves_when_stopped: bool,
    /// How often a node tries to join before it exits (`-join-attempts`).
    pub join_attempts: u32,
    /// The time between two attempts to join, in milliseconds (`-join-interval`).
    pub join_interval_millis: u64,
    /// How long the container of a new pod takes to start, in milliseconds.
    pub start_millis: u64,
}

/// How a cluster is created, and how its members restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Founding {
    /// With `-bootstrap-expect`: ordinal 0 creates the cluster when all seeds are up. Seeds with data restart as members.
    Together,
    /// Ordinal 0 starts without `-join`, so it creates a cluster whenever its disk is empty. All others only join.
    FirstAlone,
    /// All pods start with `-join` alone. The cluster was created in some other way.
    JoinOnly,
}

/// What a pod with an empty disk does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum EmptyDisks {
    /// It keeps its Raft port closed until it may create a cluster, or has been removed from the members and can join anew.
    Wait,
    /// It starts in its old role and votes.
    Vote,
}

/// When a pod is Ready.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Readiness {
    /// `ready.sh`: when it has all data, or when later pods are needed for a quorum and must be created first.
    Script,
    /// `/readyz?sync`: when it has everything that the leader has committed.
    Synced,
    /// `/readyz`: when it knows a leader.
    Leader,
    /// `/readyz?noleader`: when it answers requests.
    Answers,
    /// Without a readiness probe: as soon as it runs.
    Running,
}

impl Behaviour {
    /// Returns what the rendered scripts and probes of a topology do.
    pub fn of(topology: &Topology) -> Self {
        let liveness = topology.voters.pod.probes.liveness.as_ref();
        Self {
            founding: Founding::Together,
            empty_disks: EmptyDisks::Wait,
            readiness: Readiness::of(&topology.voters),
            reader_readiness: topology.readers.as_ref().map_or(Readiness::Running, Readiness::of),
            rejoins: liveness.is_some_and(|probe| probe.check == ProbeCheck::AliveScript),
            leaves_when_stopped: false,
            join_attempts: 600,
            join_interval_millis: 1000,
            start_millis: 1500,
        }
    }
}

impl Readiness {
    fn of(set: &PodSet) -> Self {
        match set.pod.probes.readiness.as_ref().map(|probe| probe.check) {
            None => Self::Running,
            Some(ProbeCheck::ReadyScript) => Self::Script,
            Some(ProbeCheck::Synced) => Self::Synced,
            Some(ProbeCheck::KnowsLeader) => Self::Leader,
            Some(ProbeCheck::Answers | ProbeCheck::AliveScript) => Self::Answers,
        }
    }
}
