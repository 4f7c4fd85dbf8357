//! Removes the statistics that pods have made for themselves, after a run has turned automatic optimizing off.

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;

use super::run::Run;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::Result;
use crate::judge::problems::Problem;
use crate::observe::gather::LiveObservation;
use crate::observe::statistics::{self, REMOVAL};

impl Run<'_> {
    /// Call it after the last restart, because a pod optimizes once more when it stops. The run succeeds also if this fails.
    pub(super) async fn remove_differing_statistics(&self) {
        let optimizes = |set: &Manifest| runs_rqlite(set) && set.as_set().rqlite_container().optimizes();
        let sets = self.running_sets();
        if !self.journal.previous().iter().any(optimizes) || sets.iter().any(optimizes) {
            return;
        }
        let Some(set) = sets.first() else { return };
        if let Err(error) = self.compare_and_remove(&set.name).await {
            let (reason, status) = (error.reason(), self.cluster.commands(self.release).status_rows());
            self.cluster
                .options
                .warn(&format!("the pods' statistics weren't compared: {reason}. This does it: {status}"));
        }
    }

    /// Fails only if the statistics can't be compared. If they can't be removed, a warning says how to do that.
    async fn compare_and_remove(&self, set: &str) -> Result<()> {
        let (options, current) = (&self.cluster.options, self.observe(set).await?);
        if !statistics::differ(&current).await? {
            return Ok(());
        }
        if !current.seen.states().any(|(pod, _)| pod.optimizes) && remove(&current).await.is_ok() {
            options.step("Removed the statistics of PRAGMA optimize, because the pods had different ones");
        } else {
            let Problem { message, next, .. } = Problem::statistics_differ(&current.seen);
            options.warn(&format!("{message}. Next: {next}"));
        }
        Ok(())
    }
}

async fn remove(current: &LiveObservation) -> Result<()> {
    current.leader()?.0.connect().await?.execute(REMOVAL).await
}
