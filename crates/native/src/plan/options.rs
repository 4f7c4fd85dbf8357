//! The facts that a caller gives to the planner.

/// Facts that the objects don't show.
#[derive(Debug, Clone, Copy, Default)]
pub struct Options {
    /// See [`rqchart_core::internal::plan::Context::is_direct`].
    pub is_direct: bool,
    /// Whether the old objects include all StorageClasses of the cluster, which may have none.
    pub has_all_classes: bool,
    /// Whether the old objects were listed without the Secrets of the release.
    pub lacks_secrets: bool,
    /// What the plan is for.
    pub scope: Scope,
}

/// What a plan is for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Scope {
    /// A whole change, or its first part.
    #[default]
    Release,
    /// The objects that wait for the database and the first hooks.
    Application,
}
