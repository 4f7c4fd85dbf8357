//! Ends a run that a person has interrupted while it only waited for the application.

use super::run::Run;
use crate::connect::cluster::Cluster;
use crate::error::{Error, Result};
use crate::judge::change::ApplyOptions;
use crate::observe::revision::Revision;

impl Cluster {
    /// Ends a change that was dropped while it only waited for the application, as after Ctrl-C. Call [`unlock`](Self::unlock) afterwards.
    ///
    /// With [`atomic`](ApplyOptions::atomic), this applies the old application, and doesn't wait for it. The same change afterwards
    /// repeats no hook that has succeeded. Returns what has become of the application, or how to go back. Returns `None` and changes
    /// nothing after any other operation.
    ///
    /// # Errors
    /// If the lock is lost, or the revisions can't be read.
    #[doc(hidden)]
    pub async fn end_interrupted_wait(&self, release: &str) -> Result<Option<String>> {
        let work = async {
            let mut earlier = self.own_history(release).await?;
            let Some(revision) = earlier.pop().filter(Revision::is_at_application) else { return Ok(None) };
            let options = ApplyOptions::default();
            Ok(Box::pin(Run::new(self, release, &options, revision, earlier).end_interrupted_wait()).await)
        };
        Ok(Box::pin(self.lock(release).hold_after_wait(work)).await?.flatten())
    }
}

impl Run<'_> {
    async fn end_interrupted_wait(mut self) -> Option<String> {
        let Some(fallback) = self.attempt().revert_after(&[]) else {
            let commands = self.cluster.commands(self.release);
            let Some(way_back) = self.attempt().way_back(&commands) else {
                self.journal.rollback_to?;
                let again = self.attempt().repetition(&commands);
                return Some(format!("The old application is applied. To go on waiting for it, {again}"));
            };
            return Some(format!("The new application stays, and the same command goes on waiting for it. {way_back}"));
        };
        let error = Error::failed("it was interrupted while it waited for the application");
        self.revision.failure = Some(error.to_string());
        self.revision.application.interrupt();
        Some(Box::pin(self.revert_application(error, fallback)).await.to_string())
    }
}
