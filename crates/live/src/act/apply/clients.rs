//! Says when a change keeps clients away, and lets them in again.

use rqchart::Manifest;

use super::run::Run;
use crate::connect::cluster::Cluster;
use crate::connect::gate::Reason;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::Result;

impl Cluster {
    /// Runs a change. If it loads no backup, it first lets in the clients that an interrupted run has locked out.
    pub(super) async fn with_clients<T>(
        &self,
        release: &str,
        loads_backup: bool,
        work: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let gate = self.gate(release);
        if loads_backup {
            gate.open_after(work.await).await
        } else {
            gate.open().await?;
            work.await
        }
    }
}

impl Run<'_> {
    /// Returns why the Services for clients must be closed now.
    pub(super) fn closure(&self) -> Option<Reason> {
        let awaits_load = self.journal.unloaded_backup().is_some();
        let may_be_empty = self.journal.awaited_backup().is_some() || awaits_load && !self.journal.keeps_data;
        may_be_empty.then_some(Reason::AwaitingData).or(awaits_load.then_some(Reason::ReplacingData))
    }

    /// Returns the StatefulSets that run rqlite, before and after the change.
    pub(super) fn databases(&self) -> Vec<Manifest> {
        self.all_manifests().into_iter().filter(runs_rqlite).collect()
    }

    /// Closes the Services again for a run that was interrupted before its load.
    pub(super) async fn close_services_again(&self) -> Result<()> {
        let awaits_first = self.journal.awaited_backup().is_some();
        if self.journal.unloaded_backup().is_some()
            || awaits_first && !self.cluster.gate(self.release).awaits_data().await?
        {
            let (guard, gate) = (self.guard().await?, self.cluster.gate(self.release));
            let reason = if awaits_first { Reason::AwaitingData } else { Reason::ReplacingData };
            gate.close(&guard, &self.databases(), reason).await?;
        }
        Ok(())
    }
}
