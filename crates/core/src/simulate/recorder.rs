//! Records what happens in a simulation.

use super::pods::Pods;
use super::scenario::Action;
use crate::quorum::majority;

/// Something that happens to a pod, or to several.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum EventKind {
    /// A step of the scenario.
    ScenarioStep(Action),
    /// The end of a step that lasts.
    StepEnded(Action),
    Created,
    Deleted,
    Evicted,
    StuckTerminating,
    Started {
        empty: bool,
    },
    Ready,
    Unready,
    RestartedByProbe,
    DiskLost,
    /// The pod's disk is empty, so it was removed from the members to join again.
    RemovedToJoin,
    Recovered,
    RecoveryRefused,
    /// rqlited exited because it was started to join, but is the only member of its own cluster.
    RefusedToJoin,
    Joined {
        votes: bool,
    },
    GaveUpJoining,
    Left,
    Bootstrapped {
        /// A pod that already had data of another cluster.
        beside: Option<usize>,
    },
    Elected {
        term: u32,
        /// How many acknowledged rows the leader lacks.
        lacking: u64,
        /// A voter with an empty disk that elected a leader without all rows.
        empty_voter: Option<usize>,
    },
    SteppedDown,
    /// Removed from the members, because it was unreachable for too long.
    Reaped,
    /// Removed from the members, because its ordinal is beyond the replicas.
    Pruned,
}

impl EventKind {
    pub(super) fn in_words(self, name: &dyn Fn(usize) -> String) -> String {
        let text = match self {
            Self::ScenarioStep(action) => action.name(),
            Self::StepEnded(action) => return format!("{} ends", action.name()),
            Self::Created => "created",
            Self::Deleted => "terminating",
            Self::Evicted => "evicted",
            Self::StuckTerminating => "stuck in Terminating: its node never confirms that it has stopped",
            Self::Started { empty: true } => "starts without data",
            Self::Started { empty: false } => "starts with its data",
            Self::Ready => "Ready",
            Self::Unready => "not Ready",
            Self::RestartedByProbe => "restarted, because its liveness probe failed",
            Self::DiskLost => "its volume is lost",
            Self::RemovedToJoin => "removed from the members, so that it can join with an empty disk",
            Self::Recovered => "becomes the only member (membership.recovery)",
            Self::RecoveryRefused => "recovery refused: a pod knows a leader, or this one has no data",
            Self::RefusedToJoin => "exits: rqlited can't join another cluster as the only member of its own",
            Self::Joined { votes: true } => "joins as a voter",
            Self::Joined { votes: false } => "joins as a non-voter",
            Self::GaveUpJoining => "exits: it could not join the cluster",
            Self::Left => "removes itself from the members before it stops",
            Self::Bootstrapped { beside: None } => "starts a new cluster",
            Self::Bootstrapped { beside: Some(other) } => {
                return format!("starts a second cluster, although {} has data", name(other));
            }
            Self::Elected { term, lacking: 0, .. } => return format!("becomes the leader in term {term}"),
            Self::Elected { term, lacking, .. } => {
                return format!("becomes the leader in term {term}, but lacks {lacking} acknowledged rows");
            }
            Self::SteppedDown => "is no longer the leader",
            Self::Reaped => "removed from the members: unreachable for too long",
            Self::Pruned => "removed from the members: beyond the replicas",
        };
        text.to_owned()
    }

    /// Whether a verdict may be caused by it.
    fn explains_verdicts(self) -> bool {
        matches!(self, Self::Bootstrapped { beside: Some(_) } | Self::Elected { lacking: 1.., .. } | Self::Recovered)
    }
}

/// The state of the cluster at a moment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Snapshot {
    pub(super) leader: Option<usize>,
    pub(super) term: u32,
    pub(super) quorum: bool,
    pub(super) writes: bool,
    pub(super) reads: bool,
    pub(super) pods: Pods,
    pub(super) answering: Pods,
    pub(super) ready: Pods,
}

/// Records what a verdict needs, and all events and states if [`Recorder::keeps_all`] is set.
#[derive(Debug, Clone, Default)]
pub(super) struct Recorder {
    pub(super) keeps_all: bool,
    /// All events: when, which pod, what.
    pub(super) events: Vec<(u64, Option<usize>, EventKind)>,
    /// The events that may explain a verdict.
    pub(super) causes: Vec<(usize, EventKind)>,
    /// The state after each change, with its time.
    pub(super) snapshots: Vec<(u64, Snapshot)>,
    /// The state before the first step.
    pub(super) before: Snapshot,
    last: Snapshot,
    /// Since when no write has been acknowledged.
    no_writes_since: Option<u64>,
    longest_outage: u64,
    /// The voters as the last leader knew them. Raft needs a majority of these, not of the pods that the scenario asks for. So
    /// after a scale-in, the deleted pods count until they are removed from the members; after a scale-out, new pods count
    /// when they have joined.
    voters: Pods,
    /// How many voters were Ready, and of how many, when the most were missing for a majority.
    pub(super) fewest_ready: Option<(u32, u32)>,
    /// Every leader with its cluster and term.
    leaders: Vec<(Option<u8>, u32, usize)>,
    /// Whether two pods were the leader in the same term. Voters must have lost their votes then.
    pub(super) two_leaders_in_term: bool,
    /// Whether a Ready pod was out of the clients' reach while the cluster took writes.
    pub(super) has_dead_endpoint: bool,
}

impl Recorder {
    pub(super) fn note(&mut self, at: u64, pod: Option<usize>, kind: EventKind) {
        if kind.explains_verdicts() {
            self.causes.extend(pod.map(|pod| (pod, kind)));
        }
        if self.keeps_all {
            self.events.push((at, pod, kind));
        }
    }

    pub(super) fn note_leader(&mut self, cluster: Option<u8>, term: u32, pod: usize) {
        let same_term = self.leaders.iter().filter(|(of, other, _)| (*of, *other) == (cluster, term));
        self.two_leaders_in_term |= same_term.into_iter().any(|(.., leader)| *leader != pod);
        self.leaders.push((cluster, term, pod));
    }

    /// Records the state after an event. `voters` are those that the leader knows, if there is one.
    pub(super) fn note_state(&mut self, at: u64, state: Snapshot, voters: Option<Pods>) {
        self.voters = voters.unwrap_or(self.voters);
        let ready = ((state.ready & self.voters).len(), self.voters.len());
        let missing = |(ready, voters): (u32, u32)| majority(voters).saturating_sub(ready);
        if !self.voters.is_empty() && missing(ready) > self.fewest_ready.map_or(0, missing) {
            self.fewest_ready = Some(ready);
        }
        if state.writes {
            self.longest_outage = self.longest_outage(at);
            self.no_writes_since = None;
        } else if self.no_writes_since.is_none() {
            self.no_writes_since = Some(at);
        }
        if self.keeps_all && self.snapshots.is_empty() {
            self.before = state;
        }
        if self.keeps_all && (state != self.last || self.snapshots.is_empty()) {
            match self.snapshots.last_mut() {
                Some((last, snapshot)) if *last == at => *snapshot = state,
                _ => self.snapshots.push((at, state)),
            }
        }
        self.last = state;
    }

    /// The longest time without an acknowledged write, up to now.
    pub(super) fn longest_outage(&self, now: u64) -> u64 {
        self.longest_outage.max(self.no_writes_since.map_or(0, |since| now - since))
    }

    /// Forgets what happened before the scenario.
    pub(super) fn clear(&mut self) {
        self.events.clear();
        self.snapshots.clear();
        self.causes.clear();
        self.no_writes_since = None;
        self.longest_outage = 0;
        self.fewest_ready = None;
    }
}
