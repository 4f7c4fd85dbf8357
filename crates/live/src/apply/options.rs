//! What a caller chooses for a change.

use std::path::PathBuf;

/// How to apply a change.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct ApplyOptions {
    /// The ids of [obstacles](super::Obstacle) to accept.
    pub allow: Vec<String>,
    /// Whether to create the namespace if it is missing.
    pub create_namespace: bool,
    /// Whether larger volumes, or the parallel formation during an outage, succeed while pods can't run because of their nodes.
    /// The others must have a quorum. [`Revision::stranded_pods`](crate::Revision::stranded_pods) names these pods.
    pub accept_stranded_pods: bool,
    /// The folder for the backups that steps take. The default is the current one.
    pub backup_folder: PathBuf,
    /// Is asked about steps that a person does, and returns whether they are done. It may block. The default says yes.
    pub confirm: fn(&str) -> bool,
}

impl Default for ApplyOptions {
    fn default() -> Self {
        Self {
            allow: Vec::new(),
            create_namespace: false,
            accept_stranded_pods: false,
            backup_folder: PathBuf::from("."),
            confirm: |_| true,
        }
    }
}
