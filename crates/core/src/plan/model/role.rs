//! The role of an object in its release.

/// What an object is for. `Roles::read` in the crate `rqchart` decides that, and all other code asks it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ObjectRole {
    /// The StatefulSet with the voters.
    Voters,
    /// The StatefulSet of the reader pool.
    Readers,
    /// A StatefulSet of rqlite's official chart.
    OtherDatabase,
    /// The ConfigMap with the pods' scripts.
    Scripts,
    /// Another ConfigMap or Secret that the chart renders for the database's pods.
    Configuration,
    /// The Service that applications connect to. A database has at most one.
    ClientService,
    /// Another Service of the database's pods: a headless one, that of the readers, or that of one pod.
    OtherService,
    /// The CronJob of `backup.scheduled`.
    BackupJob,
    /// The Job that binds the PVC for backups.
    Binder,
    /// The Deployment of `membership.prune`.
    Pruner,
    /// Any other object that the chart renders for the database, such as its NetworkPolicy.
    DatabasePart,
    /// An object of the user that the database's pods use, or that acts on them. It is never a hook.
    Dependency,
    /// A pod of the application, or an object that creates such pods.
    Workload,
    /// Any other object of the application.
    ApplicationPart,
    /// A Helm hook.
    Hook,
}

impl ObjectRole {
    /// Whether the object belongs to the application, and isn't a hook.
    pub fn is_application(self) -> bool {
        matches!(self, Self::Workload | Self::ApplicationPart)
    }

    /// Whether the object changes together with the database, before any hook.
    pub fn is_database(self) -> bool {
        !self.is_application() && self != Self::Hook
    }

    /// Whether the chart's built-in templates render the object.
    pub fn is_built_in(self) -> bool {
        self.is_database() && self != Self::Dependency
    }
}
