//! The options of a change.

use std::path::PathBuf;
use std::sync::Arc;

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
    /// The others must have a quorum. [`Revision::stranded_pods`](crate::Revision::stranded_pods) names these pods.
    pub accept_stranded_pods: bool,
    /// Whether the Services for clients are created closed, and stay so until a [restore](crate::Release::restore) or another change
    /// opens them. Use it to [finish](crate::Cluster::finish) an install that has yet to load a backup.
    pub keep_clients_away: bool,
    /// The folder for the backups that steps take. The default is the current one.
    pub backup_folder: PathBuf,
    /// Is called for each manual step, and returns whether it is done. It may block. The default says yes.
    pub confirm: fn(&str) -> bool,
    question: Option<Callback<Question>>,
}

type Question = dyn Fn(&str) -> bool + Send + Sync;

impl ApplyOptions {
    /// Sets a closure that is asked instead of the function [`confirm`](Self::confirm).
    #[must_use]
    pub fn with_confirm(self, question: impl Fn(&str) -> bool + Send + Sync + 'static) -> Self {
        Self { question: Some(Callback(Arc::new(question))), ..self }
    }

    pub(super) fn ask(&self, text: &str) -> bool {
        self.question.as_ref().map_or_else(|| (self.confirm)(text), |Callback(question)| question(text))
    }
}

impl Default for ApplyOptions {
    fn default() -> Self {
        Self {
            allow: Vec::new(),
            create_namespace: false,
            take_over: false,
            accept_stranded_pods: false,
            keep_clients_away: false,
            backup_folder: PathBuf::from("."),
            confirm: |_| true,
            question: None,
        }
    }
}
