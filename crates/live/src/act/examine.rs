//! Checks the pods' copies of the database, until their diagnosis is certain.

use futures_util::FutureExt as _;
use futures_util::future::join_all;

use crate::connect::release::Release;
use crate::error::Result;
use crate::judge::comparison::Comparison;
use crate::judge::diagnosis::{Diagnosis, diagnose};
use crate::judge::problems::Problem;
use crate::observe::copies::Copies;
use crate::observe::gather::LiveObservation;
use crate::observe::statistics;
use crate::observe::stored_snapshot::{Snapshot, is_suspect};

/// An observation with the state of each copy.
pub(super) struct Examination {
    pub(super) current: LiveObservation,
    copies: Copies,
}

impl Examination {
    pub(super) fn diagnosis(&self) -> Diagnosis<'_> {
        diagnose(&self.current.seen, &self.copies)
    }
}

impl Release {
    /// Checks the database of each node, and compares their tables and rows, also while clients write.
    ///
    /// Each node runs SQLite's integrity check and takes a snapshot, and its pod hashes the database. If hashes differ, or without
    /// the RBAC permission `pods/exec` or rqlite's permission `query`, the nodes send backups. If a repair is needed, the stored
    /// snapshot that it relies on is downloaded, too. Two files at a time are in the folder for temporary files.
    ///
    /// # Errors
    /// If there is no leader, or no user may take backups. Damage is no error: see [`Comparison::problem`].
    pub(crate) async fn compare_rows(&self) -> Result<Comparison> {
        let current = self.observe_with_faults().boxed().await?;
        current.leader()?;
        let statistics = statistics::differ(&current).boxed().await == Ok(true);
        let statistics = statistics.then(|| Problem::statistics_differ(&current.seen));
        let mut comparison = Comparison::new(&self.examine(current).await?.diagnosis());
        comparison.statistics = statistics;
        Ok(comparison)
    }

    /// Checks each database, and the stored snapshots that the next step depends on.
    pub(super) async fn examine(&self, current: LiveObservation) -> Result<Examination> {
        let mut examination = self.examine_databases(current).await?;
        self.check_sources(&mut examination, None).await;
        Ok(examination)
    }

    /// Checks each database, and the stored snapshots that look wrong. The caller must [check the sources](Self::check_sources)
    /// before it relies on the step.
    pub(super) async fn examine_databases(&self, current: LiveObservation) -> Result<Examination> {
        // `boxed` hides the type. A program that checks whether its future is `Send` would exceed the compiler's recursion limit.
        let copies = self.read_copies(&current).boxed().await?;
        let intact = copies.pods.iter().filter(|copy| copy.database.is_intact());
        let nodes: Vec<_> = intact.filter_map(|copy| current.node(&copy.pod).ok().cloned()).collect();
        let suspects = join_all(nodes.iter().map(is_suspect).collect::<Vec<_>>()).await;
        let mut examination = Examination { current, copies };
        for (node, is_suspect) in nodes.iter().zip(suspects) {
            if is_suspect {
                self.check_snapshot_of(&mut examination, &node.pod).await;
            }
        }
        Ok(examination)
    }

    /// Checks the stored snapshots that the next step depends on, and that a new disk of the pod `replaced` would get.
    pub(super) async fn check_sources(&self, examination: &mut Examination, replaced: Option<&str>) {
        while let Some(pod) = examination.diagnosis().unchecked_snapshot(replaced).map(str::to_owned) {
            self.check_snapshot_of(examination, &pod).await;
        }
    }

    /// Does nothing if that snapshot was checked, or its pod doesn't answer.
    pub(super) async fn check_snapshot_of(&self, Examination { current, copies }: &mut Examination, pod: &str) {
        let copy = copies.pods.iter_mut().find(|copy| copy.pod == pod && copy.snapshot == Snapshot::Unchecked);
        if let Some((copy, node)) = copy.zip(current.node(pod).ok()) {
            copy.snapshot = self.check_snapshot(node, &copy.database).boxed().await;
        }
    }
}
