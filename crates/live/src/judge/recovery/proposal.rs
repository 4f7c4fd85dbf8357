//! A proposed repair, as plain data.

use crate::judge::diagnosis::InPlace;
use crate::observe::observation::{Observation, SeenPod};

/// A proposed repair. Nothing has changed yet.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recovery {
    /// What each pod's disk has.
    pub disks: Vec<DiskState>,
    /// What is wrong and what the repair does, in sentences.
    pub summary: String,
    /// What may be lost, in sentences.
    pub risks: Vec<String>,
    /// What else is good to know, in sentences and commands.
    pub notes: Vec<String>,
    pub(crate) action: Action,
    /// The pods whose stored snapshots were found damaged. They are checked again after the repair.
    pub(crate) suspects: Vec<String>,
    /// The one of its risks that is about a stored snapshot that wasn't checked.
    pub(crate) unchecked_snapshot: Option<String>,
}

/// What the disk of a pod has.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct DiskState {
    /// The pod.
    pub pod: String,
    /// Whether it answers. If not, its data is unknown.
    pub answers: bool,
    /// The term and the index of its last log entry. `None` without data.
    pub last_entry: Option<(u64, u64)>,
    /// The size of its database, without its WAL.
    pub database_bytes: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Action {
    /// Make a pod the only member. If the survivor never votes, its data is copied to `leader` first.
    Survive {
        survivor: String,
        leader: String,
    },
    /// Replace the disk of a pod.
    Rebuild(String, Refill),
    /// Let this voter lead, because a member can't get its rows from the leader.
    Lead(String),
    /// Repair the database of a pod with what its own disk has.
    Repair(InPlace, String),
    /// Bring back the pods that an unfinished restore has scaled away.
    GiveRestoreUp,
    /// Wait for the end of a repair that was interrupted.
    Finish,
    /// Create these pods, which wait for their turn.
    Start(Vec<String>),
    GiveUp(Loss),
    /// With a refill if the disk is replaced.
    Move(Move, Option<Refill>),
}

/// Where a new disk gets its rows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Refill {
    /// The voter that must lead. Its database and its stored snapshot were checked.
    pub(crate) source: String,
    /// The other voters that could win an election instead. `None` if the copy of one of them isn't known to be right.
    pub(crate) rivals: Option<Vec<String>>,
    /// Whether the rows of the old disk were compared, and are all in an intact quorum.
    pub(crate) is_redundant: bool,
}

/// Kubernetes nodes that won't return, and what is given up with them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Loss {
    pub(crate) nodes: Vec<String>,
    /// The name and the UID of each claim to delete.
    pub(crate) claims: Vec<(String, String)>,
    /// The pods that lose their database.
    pub(crate) emptied: Vec<String>,
    /// Whether the proposal has said that rows may be lost. Only then a survivor may be chosen.
    pub(crate) may_lose_rows: bool,
}

impl Loss {
    pub(crate) fn includes(&self, pod: &SeenPod) -> bool {
        self.nodes.iter().any(|name| pod.home() == Some(name))
    }
}

/// The move of a pod off a node that works.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Move {
    pub(crate) pod: String,
    pub(crate) from: Option<String>,
    pub(crate) keeps_disk: bool,
    pub(crate) blockers: Vec<Blocker>,
}

/// A pod that keeps the scheduler from putting another one on its node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Blocker {
    /// The pod to keep away.
    pub(crate) pod: String,
    pub(crate) node: String,
    pub(crate) covers_zone: bool,
}

pub(super) fn proposal(seen: &Observation, summary: String, risks: Vec<String>, action: Action) -> Recovery {
    let disk = |pod: &SeenPod| {
        let data = pod.state.as_ref().filter(|state| state.has_data());
        DiskState {
            pod: pod.name.clone(),
            answers: pod.state.is_some(),
            last_entry: data.map(|state| state.last_entry),
            database_bytes: data.map_or(0, |state| state.database_bytes),
        }
    };
    Recovery {
        disks: seen.pods.iter().map(disk).collect(),
        summary,
        risks,
        notes: Vec::new(),
        action,
        suspects: Vec::new(),
        unchecked_snapshot: None,
    }
}
