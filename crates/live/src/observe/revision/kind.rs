//! The kinds of runs, and their phases.

/// What a run does to the database.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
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
