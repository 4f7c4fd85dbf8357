//! The kinds of runs, and their phases.

use serde::{Deserialize, Serialize};

/// What a run does to the database.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Stored", into = "Stored")]
pub(crate) enum RunKind {
    /// It changes a healthy cluster, and keeps it healthy.
    #[default]
    Change,
    /// It changes only the application, whatever state the database is in.
    Application,
    /// The cluster may be broken, so the steps can't wait for it to be healthy.
    Repair(Repair),
    /// The steps lead back to the last working state.
    Revert(Revert),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Repair {
    /// The steps replace broken pods, and wait for all pods.
    Pods,
    /// The steps leave it to the end of the run to wait for the pods that can run.
    DuringOutage,
    /// The same, for pods that wait on volumes from another release. All of them can restart at once.
    MovedVolumes,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Revert {
    /// It undoes the whole run.
    Release,
    /// It undoes a repair during an outage.
    DuringOutage,
    /// It leaves the database as the run has made it.
    Application,
}

/// How far a run has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RunPhase {
    /// The steps of the database, or those of a revert. They are finished before another change.
    Database,
    /// The database is done, and the old application still runs with its objects.
    FirstHooks,
    /// The new application is applied and awaited, and its last hooks run.
    Rollout,
}

impl RunPhase {
    pub(crate) fn is_application(self) -> bool {
        self != Self::Database
    }
}

impl RunKind {
    pub(crate) fn needs_healthy_cluster(self) -> bool {
        self == Self::Change
    }

    pub(crate) fn is_repair(self) -> bool {
        matches!(self, Self::Repair(_))
    }

    /// Whether its steps neither change the database nor wait for it.
    pub(crate) fn leaves_database(self) -> bool {
        matches!(self, Self::Application | Self::Revert(Revert::Application))
    }

    pub(crate) fn works_during_outage(self) -> bool {
        matches!(self, Self::Repair(Repair::DuringOutage | Repair::MovedVolumes) | Self::Revert(Revert::DuringOutage))
    }

    pub(crate) fn has_moved_volumes(self) -> bool {
        self == Self::Repair(Repair::MovedVolumes)
    }

    pub(crate) fn is_revert(self) -> bool {
        matches!(self, Self::Revert(_))
    }

    pub(crate) fn reverts_only_application(self) -> bool {
        self == Self::Revert(Revert::Application)
    }
}

/// The kind as journals store it.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[expect(clippy::struct_excessive_bools, reason = "it is a released format")]
struct Stored {
    repairs: bool,
    goes_back: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    rescues: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    has_moved_volumes: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    keeps_database: bool,
}

impl From<Stored> for RunKind {
    fn from(stored: Stored) -> Self {
        match stored {
            Stored { goes_back: true, keeps_database: true, .. } => Self::Revert(Revert::Application),
            Stored { goes_back: true, rescues: true, .. } => Self::Revert(Revert::DuringOutage),
            Stored { goes_back: true, .. } => Self::Revert(Revert::Release),
            Stored { keeps_database: true, .. } => Self::Application,
            Stored { has_moved_volumes: true, .. } => Self::Repair(Repair::MovedVolumes),
            Stored { rescues: true, .. } => Self::Repair(Repair::DuringOutage),
            Stored { repairs: true, .. } => Self::Repair(Repair::Pods),
            Stored { .. } => Self::Change,
        }
    }
}

impl From<RunKind> for Stored {
    fn from(kind: RunKind) -> Self {
        Self {
            repairs: !kind.needs_healthy_cluster(),
            goes_back: kind.is_revert(),
            rescues: kind.works_during_outage(),
            has_moved_volumes: kind.has_moved_volumes(),
            keeps_database: kind.leaves_database(),
        }
    }
}
