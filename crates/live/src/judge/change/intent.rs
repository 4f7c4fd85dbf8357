//! What a person or a program has asked for, apart from the manifests.

/// The command behind a desired state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Intent {
    /// Rendered manifests. With `forces_hooks`, the hooks of an upgrade run although the application hasn't changed.
    Apply {
        forces_hooks: bool,
    },
    Rollback(Rollback),
}

/// The manifests of an earlier revision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Rollback {
    /// The number of that revision.
    pub(crate) to: u32,
    pub(crate) part: Part,
    /// Whether the revision has hooks that run at their events. Inert ones don't count.
    pub(crate) runs_hooks: bool,
    /// Whether it goes back to another application, and so shrinks no volume.
    pub(crate) keeps_sizes: bool,
}

/// What goes back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Part {
    Release,
    /// The database stays as it is, whatever the manifests say.
    Application,
}

impl Intent {
    pub(crate) fn rollback(self) -> Option<Rollback> {
        match self {
            Self::Apply { .. } => None,
            Self::Rollback(rollback) => Some(rollback),
        }
    }

    pub(crate) fn rollback_to(self) -> Option<u32> {
        self.rollback().map(|rollback| rollback.to)
    }

    pub(crate) fn is_rollback(self) -> bool {
        self.rollback().is_some()
    }

    pub(crate) fn forces_hooks(self) -> bool {
        self == Self::Apply { forces_hooks: true }
    }

    pub(crate) fn is_only_for_application(self) -> bool {
        self.rollback().is_some_and(|rollback| rollback.part == Part::Application)
    }

    /// Changes the details of a rollback.
    pub(super) fn edit_rollback(&mut self, edit: impl FnOnce(&mut Rollback)) {
        if let Self::Rollback(rollback) = self {
            edit(rollback);
        }
    }
}
