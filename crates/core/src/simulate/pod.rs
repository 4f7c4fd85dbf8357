//! The state of a pod: its timers, what runs in it, and what its volume holds.

use super::log::{Log, Members};
use super::pods::Pods;

/// The time of a timer that is stopped.
pub(super) const NEVER: u64 = u64::MAX;

/// What happens to a pod after a delay, if its condition holds until then.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Timer {
    /// The container starts.
    Start,
    /// The container has stopped, after its pod was deleted.
    Stop,
    /// The start script starts rqlited.
    StartRqlited,
    /// rqlited joins the cluster.
    Join,
    /// rqlited gives up joining and exits.
    GiveUpJoining,
    /// rqlited creates a new cluster.
    Bootstrap,
    /// The node wins an election.
    Election,
    /// A leader without a quorum steps down.
    LeaseEnd,
    /// The node has received everything that the leader has.
    CatchUp,
    /// The pod's name appears in DNS.
    Dns,
    /// The pod becomes Ready.
    Ready,
    /// The pod is no longer Ready.
    Unready,
    /// The container restarts because of its liveness probe.
    Restart,
    /// The leader removes the member because it was unreachable for too long (`membership.grace`).
    Reap,
    /// The Deployment of `membership.prune` removes the member.
    Prune,
    /// Kubernetes deletes the pod, because its node is gone.
    Evict,
}

impl Timer {
    /// All timers. Of those that end at the same moment, the first one counts first.
    pub(super) const ALL: [Self; 16] = [
        Self::Start,
        Self::Stop,
        Self::StartRqlited,
        Self::Join,
        Self::GiveUpJoining,
        Self::Bootstrap,
        Self::Election,
        Self::LeaseEnd,
        Self::CatchUp,
        Self::Dns,
        Self::Ready,
        Self::Unready,
        Self::Restart,
        Self::Reap,
        Self::Prune,
        Self::Evict,
    ];
}

/// What runs in a pod.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Process {
    #[default]
    None,
    /// `start.sh`, which hasn't started rqlited yet. If the disk is empty, its placeholder answers requests.
    StartScript,
    Rqlited(StartMode),
}

/// The flags with which rqlited was started, which decide how it gets into a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StartMode {
    /// `-bootstrap-expect` with the number of seeds: creates a cluster when all seeds are up.
    Bootstrap,
    /// `-bootstrap-expect` with a number that is never reached: reports to the bootstrapping node, but never creates a
    /// cluster itself.
    Notify,
    /// `-join` alone.
    Join,
    /// Neither: with an empty disk it creates a cluster of its own.
    Alone,
}

/// What a volume holds.
#[derive(Debug, Clone, Default)]
pub(super) struct Disk {
    /// Whether rqlited has ever run with it.
    pub(super) used: bool,
    pub(super) term: u32,
    pub(super) log: Log,
    /// Whether its node becomes the only member at its next start (`peers.json`).
    pub(super) recovers: bool,
}

/// A pod that a StatefulSet has or could have.
#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each can be true or false whatever the others are")]
pub(super) struct Pod {
    pub(super) exists: bool,
    pub(super) terminating: bool,
    pub(super) terminating_since: u64,
    /// The revision of the pod template that it was created from.
    pub(super) revision: u32,
    pub(super) ready: bool,
    pub(super) ready_since: u64,
    /// The node that it runs on has power.
    pub(super) powered: bool,
    /// Kubernetes has deleted it, but no kubelet will confirm that. Controllers wait for it as for any pod that isn't Ready.
    pub(super) stuck_terminating: bool,
    /// The node that it runs on takes no new pods.
    pub(super) cordoned: bool,
    /// Its processes are suspended.
    pub(super) frozen: bool,
    /// The pods in the same part of the network after all cuts; empty if no cut concerns it. Pods with the same value reach
    /// each other.
    pub(super) network: Pods,
    /// Whether DNS knows its name.
    pub(super) in_dns: bool,
    pub(super) process: Process,
    pub(super) process_started: u64,
    /// How long its container waits before it starts.
    pub(super) start_delay: u64,
    /// How often its container has crashed.
    pub(super) crashes: u32,
    /// The non-voters that had data when they last answered its start script.
    pub(super) non_voters_with_data: Pods,
    /// Whether rqlited is trying to join.
    pub(super) joining: bool,
    pub(super) disk: Disk,
    /// The leader that it follows, or itself.
    pub(super) leader: Option<usize>,
    pub(super) leaderless_since: u64,
    /// Whether it has everything that its leader has, and receives what is new.
    pub(super) synced: bool,
    /// When each timer ends, or [`NEVER`].
    pub(super) timers: [u64; Timer::ALL.len()],
}

impl Pod {
    /// A pod that doesn't exist yet.
    pub(super) fn absent() -> Self {
        Self { powered: true, timers: [NEVER; Timer::ALL.len()], ..Self::default() }
    }

    /// The members that its log defines.
    pub(super) fn members(&self) -> Members {
        self.disk.log.members()
    }

    /// How rqlited was started, if it runs.
    pub(super) fn start_mode(&self) -> Option<StartMode> {
        match self.process {
            Process::Rqlited(mode) => Some(mode),
            Process::None | Process::StartScript => None,
        }
    }
}
