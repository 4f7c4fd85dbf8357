//! What is known about the disk of each pod: its database, its stored snapshot and its Raft log.

mod running;
mod stopped;

use std::path::Path;

use k8s_openapi::jiff::Timestamp;

use crate::observe::content::{Content, Examined, Finding, indexes};
use crate::observe::integrity::Integrity;
use crate::observe::observation::{Fault, Observation, SeenPod};
use crate::observe::rows::Groups;
use crate::observe::stored_snapshot::{Snapshot, SnapshotCheck};

/// What is known about the disks of all pods, as plain data.
#[derive(Debug, Clone, Default)]
pub(crate) struct Copies {
    /// One for each pod that should exist, and then one for each disk whose pod is scaled away.
    pub(crate) pods: Vec<SeenCopy>,
    /// The pods that were compared. Those with intact databases were compared at one log index.
    pub(crate) groups: Groups,
    /// When `backup.scheduled` has made its last backup. It is only read if no database is intact.
    pub(crate) last_backup: Option<Timestamp>,
}

/// The three sources of rows on the disk of a pod.
#[derive(Debug, Clone)]
pub(crate) struct SeenCopy {
    pub(crate) pod: String,
    /// The database with its WAL.
    pub(crate) database: Integrity,
    pub(crate) snapshot: Snapshot,
    /// `None` until it is checked.
    pub(crate) log: Option<Integrity>,
    /// Whether a download of the database was tried.
    pub(crate) is_downloaded: bool,
    /// The rows that could be read in that download.
    pub(crate) content: Option<Content>,
    pub(crate) snapshot_rows: Option<u64>,
    pub(crate) index_damage: IndexDamage,
    /// Why its rows weren't compared.
    pub(crate) not_compared: Option<String>,
}

/// What new indexes would do for a damaged database.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct IndexDamage {
    /// The first rows where table and index disagree, if that is the only damage. `REINDEX` repairs it.
    pub(crate) mismatches: Option<Vec<String>>,
    /// Whether a download is intact with new indexes, and has the same rows.
    pub(crate) is_repairable_here: bool,
}

impl SeenCopy {
    fn unchecked(pod: &str, reason: &str) -> Self {
        Self {
            pod: pod.to_owned(),
            database: Integrity::Unknown(reason.to_owned()),
            snapshot: Snapshot::Unchecked,
            log: None,
            is_downloaded: false,
            content: None,
            snapshot_rows: None,
            index_damage: IndexDamage::default(),
            not_compared: Some(reason.to_owned()),
        }
    }

    fn from_pod(pod: &SeenPod) -> Self {
        let mut copy = Self::unchecked(&pod.name, if pod.has_data() { "it wasn't checked" } else { pod.trouble() });
        copy.not_compared = Some(pod.trouble().to_owned());
        if pod.fault == Some(Fault::DamagedSnapshot) {
            copy.snapshot = Snapshot::Checked(Integrity::Damaged("has made rqlited exit".to_owned()));
        }
        copy
    }

    /// Returns how many rows of its database can be read, if it was downloaded.
    pub(crate) fn rows(&self) -> Option<u64> {
        self.content.as_ref().map(Content::rows)
    }

    pub(crate) fn has_damaged_log(&self) -> bool {
        self.log.as_ref().is_some_and(Integrity::is_damaged)
    }

    /// Whether one of its sources is damaged.
    pub(crate) fn has_damage(&self) -> bool {
        self.database.is_damaged() || self.snapshot.damage().is_some() || self.has_damaged_log()
    }

    pub(crate) fn add_snapshot(&mut self, check: SnapshotCheck) {
        (self.snapshot, self.snapshot_rows) = (check.state, check.rows);
        if check.is_database_changed {
            self.database = Integrity::Damaged("has rows that another program or its disk has changed".to_owned());
        }
    }

    /// Notes the result of a download, and may change that file. `in_pod` is the result of the node's own check.
    async fn add_download(
        &mut self,
        file: &Path,
        examined: Examined,
        has_extensions: bool,
        in_pod: Option<&Integrity>,
    ) {
        let Examined { content, finding } = examined;
        self.database = finding.judge(has_extensions, in_pod);
        if self.database.is_damaged() {
            if matches!(finding, Finding::Index(_) | Finding::Replaceable(_) | Finding::Collation(_)) {
                self.index_damage.mismatches = Some(indexes::list_mismatches(file).await);
            }
            // An extension can change the order of an index.
            self.index_damage.is_repairable_here =
                !has_extensions && content.is_whole() && indexes::rebuild(file, &content).await.is_some();
        }
        self.content = Some(content);
    }
}

impl Copies {
    /// Returns what is known without reading a database.
    pub(crate) fn unchecked(seen: &Observation) -> Self {
        let wanted = seen.pods.iter().filter(|pod| pod.is_wanted).map(SeenCopy::from_pod);
        let kept = seen.kept_claims.iter().map(|pod| SeenCopy::unchecked(pod, "it is scaled away"));
        Self { pods: wanted.chain(kept).collect(), ..Self::default() }
    }

    pub(crate) fn get(&self, pod: &str) -> Option<&SeenCopy> {
        self.pods.iter().find(|copy| copy.pod == pod)
    }

    pub(crate) fn get_mut(&mut self, pod: &str) -> Option<&mut SeenCopy> {
        self.pods.iter_mut().find(|copy| copy.pod == pod)
    }
}
