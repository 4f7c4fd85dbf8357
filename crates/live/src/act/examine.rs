//! Checks the disks of the pods, until their diagnosis is certain.

use futures_util::FutureExt as _;

use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::comparison::Comparison;
use crate::judge::diagnosis::{Check, Diagnosis, Remedy, diagnose};
use crate::judge::problems::Problem;
use crate::observe::copies::{Copies, SeenCopy};
use crate::observe::folder::Folder;
use crate::observe::gather::LiveObservation;
use crate::observe::integrity::Integrity;
use crate::observe::observation::Fault;
use crate::observe::statistics;
use crate::observe::stored_snapshot::{Compare, Snapshot};

/// An observation with the state of each disk.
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
    /// Checks the database of each node, and with a leader compares their tables and rows, also while clients write.
    ///
    /// Each node runs SQLite's integrity check. An intact one then takes a snapshot, and its pod hashes the database. If hashes differ,
    /// or without the RBAC permission `pods/exec` or rqlite's permission `query`, the nodes send backups. If a repair is needed, the
    /// sources that it relies on are downloaded, too. Two files at a time are in the folder for temporary files.
    ///
    /// # Errors
    /// If no user may take backups, or there is neither a leader nor a pod that has exited for its data. Damage is no error: see [`Comparison::problem`].
    #[doc(hidden)]
    pub async fn compare_rows(&self) -> Result<Comparison> {
        let current = self.observe_with_faults().boxed().await?;
        if !current
            .seen
            .pods
            .iter()
            .any(|pod| matches!(pod.fault, Some(Fault::CannotOpenData(_) | Fault::DamagedSnapshot)))
        {
            current.leader()?;
        }
        let statistics = statistics::differ(&current).boxed().await == Ok(true);
        let statistics = statistics.then(|| Problem::statistics_differ(&current.seen));
        let mut comparison = Comparison::new(&self.examine(current).await?.diagnosis());
        comparison.statistics = statistics;
        Ok(comparison)
    }

    /// Checks each database, and the other sources that the next step depends on.
    pub(super) async fn examine(&self, current: LiveObservation) -> Result<Examination> {
        let mut examination = self.examine_databases(current).await?;
        self.finish_examination(&mut examination, None).await;
        Ok(examination)
    }

    /// Checks the databases of the pods that run. The caller must [finish](Self::finish_examination) before it relies on the step.
    pub(super) async fn examine_databases(&self, current: LiveObservation) -> Result<Examination> {
        // `boxed` hides the type. A program that checks whether its future is `Send` would exceed the compiler's recursion limit.
        let copies = self.read_copies(&current).boxed().await?;
        Ok(Examination { current, copies })
    }

    /// Checks the sources that the next step depends on, and the snapshot that a new disk of the pod `replaced` would get.
    pub(super) async fn finish_examination(&self, examination: &mut Examination, replaced: Option<&str>) {
        while let Some((check, pod)) =
            examination.diagnosis().next_check(replaced).map(|(it, pod)| (it, pod.to_owned()))
        {
            self.run_check(examination, check, &pod).await;
        }
        if matches!(examination.diagnosis().remedy, Remedy::Restore | Remedy::StartOver) {
            examination.copies.last_backup = self.scheduled_backups().boxed().await.ok().and_then(|it| it.last_copy);
        }
    }

    /// Does nothing if that snapshot was checked, or its pod doesn't answer.
    pub(super) async fn check_snapshot_of(&self, examination: &mut Examination, pod: &str) {
        let is_unchecked = examination.copies.get(pod).is_some_and(|copy| copy.snapshot == Snapshot::Unchecked);
        if is_unchecked && examination.current.node_with_data(pod).is_some() {
            self.run_check(examination, Check::Snapshot, pod).await;
        }
    }

    /// Notes a result also if the check fails, so that the diagnosis doesn't ask for it again.
    async fn run_check(&self, Examination { current, copies }: &mut Examination, check: Check, pod: &str) {
        let copy = copies.get_mut(pod).expect("the diagnosis has the pods of these copies");
        let node = || current.node_with_data(pod).expect("these checks are for pods that have answered");
        match check {
            Check::Rows => self.count_rows(node(), copy).boxed().await,
            Check::Log => copy.log = Some(self.check_running_log(node()).boxed().await),
            Check::Snapshot => {
                let may_snapshot = copy.database.is_intact() && current.seen.leader().is_some();
                let compare = if may_snapshot { Compare::AfterSnapshot(node()) } else { Compare::Never };
                copy.add_snapshot(self.check_snapshot(&Folder::beside(node()), compare).boxed().await);
            }
            Check::Disk => {
                copy.is_downloaded = true;
                let unread = &mut *copy;
                let read =
                    self.with_folder(current, pod, |folder| async move { self.read_disk(&folder, unread).await });
                if let Err(error) = read.boxed().await {
                    note_failure(copy, &error);
                }
            }
        }
    }
}

fn note_failure(copy: &mut SeenCopy, error: &Error) {
    if copy.content.is_none() {
        copy.database = Integrity::Unknown(error.reason().to_owned());
    }
}
