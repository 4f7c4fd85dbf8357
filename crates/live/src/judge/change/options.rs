//! The options of a change.

use std::path::PathBuf;
use std::sync::Arc;

use crate::observe::backup_file::FirstCopy;
use crate::options::Callback;

/// How to apply a change.
#[derive(Debug, Clone)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "each is an option of its own")]
pub struct ApplyOptions {
    /// The ids of [failed preflight checks](super::Obstacle) to accept.
    pub allow: Vec<String>,
    /// Whether to create the namespace if it is missing.
    pub create_namespace: bool,
    /// Whether to remove the marks of an [owner](crate::Owner) that no longer manages the release.
    pub take_over: bool,
    /// Whether larger volumes, or the parallel formation during an outage, succeed while pods can't run because of their nodes.
    /// The others must have a quorum. With it, a change of only the application succeeds whatever state the database is in.
    /// [`Revision::stranded_pods`](crate::Revision::stranded_pods) says what is wrong.
    pub accept_stranded_pods: bool,
    /// The folder for the backups that steps take. The default is the current one.
    pub backup_folder: PathBuf,
    /// Whether to save a backup there before the hooks, unless the database is new.
    pub back_up_before_hooks: bool,
    /// Whether to run no Helm hooks.
    pub no_hooks: bool,
    /// Whether to wait until all workloads of the application are ready, as Helm's `--wait` does.
    pub wait: bool,
    /// Whether to wait also until its Jobs have completed. It includes `wait`.
    pub wait_for_jobs: bool,
    /// Whether to revert the change if changed workloads or later hooks fail. It includes `wait`.
    pub atomic: bool,
    question: Callback<Question>,
    pub(crate) first_copy: Option<FirstCopy>,
}

type Question = dyn Fn(&str) -> bool + Send + Sync;

impl ApplyOptions {
    /// Sets a closure that gets the text of each manual step, and returns whether the step is done. It may block. The default says yes.
    #[must_use]
    pub fn with_confirm(self, question: impl Fn(&str) -> bool + Send + Sync + 'static) -> Self {
        Self { question: Callback(Arc::new(question)), ..self }
    }

    /// Sets the backup that the release starts from. The run that gets these options loads it before it lets clients in.
    #[must_use]
    #[doc(hidden)]
    pub fn with_first_copy(self, copy: FirstCopy) -> Self {
        Self { first_copy: Some(copy).filter(|copy| !copy.was_loaded), ..self }
    }

    pub(crate) fn allows(&self, id: &str) -> bool {
        self.allow.iter().any(|allowed| allowed == id)
    }

    pub(crate) fn ask(&self, text: &str) -> bool {
        (self.question.0)(text)
    }
}

impl Default for ApplyOptions {
    fn default() -> Self {
        Self {
            allow: Vec::new(),
            create_namespace: false,
            take_over: false,
            accept_stranded_pods: false,
            backup_folder: PathBuf::from("."),
            back_up_before_hooks: false,
            no_hooks: false,
            wait: false,
            wait_for_jobs: false,
            atomic: false,
            question: Callback(Arc::new(|_| true)),
            first_copy: None,
        }
    }
}
