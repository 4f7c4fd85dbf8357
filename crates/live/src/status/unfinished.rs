//! Tells of a change that hasn't ended.

use k8s_openapi::api::core::v1::Secret;

use super::{Problem, ProblemKind};
use crate::release::Release;
use crate::revision::{LABEL, RevisionStatus, newest};

impl Release {
    /// The Role for `status` can't list Secrets, so a failure to read the revisions is no problem.
    pub(super) async fn unfinished_revision(&self) -> Option<Problem> {
        let secrets = self.api.list::<Secret>(&format!("{LABEL}={}", self.name())).await.ok()?;
        let revision = newest(&secrets).filter(|revision| revision.status == RevisionStatus::Unfinished)?;
        let message =
            format!("revision {} ({}) is still running, or was interrupted", revision.number, revision.description);
        let next = "if it was interrupted, run the same command again".to_owned();
        Some(Problem::warning(ProblemKind::UnfinishedRevision, message, next))
    }
}
