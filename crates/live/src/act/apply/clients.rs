//! Says when a change keeps clients away, and lets them in again.

use rqchart::Manifest;
use rqchart_core::plan::{Action, ConsequenceKind, Plan};

use super::ApplyOptions;
use super::run::Run;
use crate::connect::cluster::Cluster;
use crate::connect::gate::Reason;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::Result;

impl Cluster {
    /// Runs a change. If it loads no backup, it first lets in the clients that an interrupted run has locked out.
    pub(super) async fn with_clients<T>(
        &self,
        (release, options): (&str, &ApplyOptions),
        loads_backup: bool,
        work: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let gate = self.gate(release);
        if options.keep_clients_away {
            work.await
        } else if loads_backup {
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
        let may_be_empty = self.options.keep_clients_away || awaits_load && !self.journal.keeps_data;
        may_be_empty.then_some(Reason::AwaitingData).or(awaits_load.then_some(Reason::ReplacingData))
    }

    /// Returns the StatefulSets that run rqlite, before and after the change.
    pub(super) fn databases(&self) -> Vec<Manifest> {
        self.all_manifests().into_iter().filter(runs_rqlite).collect()
    }

    /// Closes the Services again for a run that was interrupted before its load.
    pub(super) async fn close_services_again(&self) -> Result<()> {
        if self.journal.unloaded_backup().is_some() {
            let (guard, gate) = (self.guard().await?, self.cluster.gate(self.release));
            gate.close(&guard, &self.databases(), Reason::ReplacingData).await?;
        }
        Ok(())
    }
}

/// Whether a plan loads its backup into pods that still have their data. It then only makes them equal.
pub(super) fn keeps_data(plan: &Plan) -> bool {
    let is_in_place =
        |action: &Action| matches!(action, Action::Load { cluster, backup, .. } if cluster.set == *backup);
    plan.steps.iter().flat_map(|step| &step.actions).any(is_in_place)
        && plan.consequences.iter().all(|consequence| consequence.id != ConsequenceKind::DataLost)
}

/// Returns the warning about Services that an interrupted run has left closed.
pub(super) fn warning(reason: Reason, restore: &str) -> String {
    match reason {
        Reason::ReplacingData => "an interrupted run has locked the clients out. This lets them in again".to_owned(),
        Reason::AwaitingData => format!(
            "an interrupted run has locked the clients out, and hasn't loaded its backup. This lets them into a database that may \
             be empty. To load a backup first, run that command again, or: {restore}"
        ),
    }
}

#[cfg(test)]
mod tests {
    use rqchart::plan::plan_direct;
    use rqchart::{Target, render};
    use rqchart_core::release::KubeVersion;

    #[test]
    fn only_a_load_into_the_same_disks_keeps_the_data() {
        let single = "{replicas: 1, storage: {ephemeral: true}}";
        for (old, new, expected) in [
            ("", "rqlite: {foreignKeys: true}", true),
            (single, "{replicas: 1, storage: {ephemeral: true}, rqlite: {foreignKeys: true}}", false),
            ("replicas: 1", single, false),
            ("", "fullnameOverride: other", false),
            ("", "revision: a", false),
        ] {
            let [before, after] = [old, new].map(|values| render(values, &Target::default()).unwrap().objects());
            assert_eq!(super::keeps_data(&plan_direct(&before, &after, KubeVersion::DEFAULT)), expected, "{new}");
        }
    }
}
