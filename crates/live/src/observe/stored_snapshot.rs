//! Checks the snapshot that a node has stored. A new member gets that snapshot from the leader, and never the leader's database.
//!
//! rqlited 10 stores a full database, and a WAL for each later snapshot. Each file has a CRC-32C beside it. If one is wrong, rqlited
//! exits when it first uses its snapshots. After that first use it doesn't look again: the receiver refuses the file for ever, or
//! rqlited merges the WALs into it, and gives the damage a new checksum. So the rows are checked, too.

mod files;

use std::io::Read as _;
use std::path::Path;
use std::time::Duration;

use crc::{CRC_32_ISCSI, Crc, Table};

use crate::connect::release::Release;
use crate::connect::rqlite::{Encoding, Node};
use crate::error::{Error, Result};
use crate::observe::backup_file::{temporary, temporary_wal};
use crate::observe::content::{Content, Examined};
use crate::observe::folder::{Folder, merge_error};
use crate::observe::integrity::Integrity;
use crate::observe::page_hash::PageHash;
use files::{Listing, StoredFile};

/// How long a check is repeated while the files change.
const RETRIES: Duration = Duration::from_secs(30);
static CRC32C: Crc<u32, Table<16>> = Crc::<u32, Table<16>>::new(&CRC_32_ISCSI);

/// What is known about the stored snapshot of a pod.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Snapshot {
    Unchecked,
    /// No check is possible, for this reason: the user may not run commands in pods, or rqlited is older than version 10.
    OutOfReach(String),
    /// A pod without a snapshot counts as intact, because its Raft log has all writes.
    Checked(Integrity),
}

/// The result of a check.
pub(crate) struct SnapshotCheck {
    pub(crate) state: Snapshot,
    /// The number of its rows, if they were read, and it has a table.
    pub(crate) rows: Option<u64>,
    /// Whether the snapshot is intact, and another program has changed rows in the database file since.
    pub(crate) is_database_changed: bool,
}

/// How the stored snapshot is compared with the database file of a running pod.
#[derive(Clone, Copy)]
pub(crate) enum Compare<'a> {
    /// The database is damaged, or its pod doesn't run.
    Never,
    /// The node first takes a snapshot, so its database must be known to be intact.
    AfterSnapshot(&'a Node),
    /// SQLite finds the database intact, but it may have been changed.
    AsItIs(&'a Node),
}

impl Snapshot {
    /// Returns the evidence of damage.
    pub(crate) fn damage(&self) -> Option<&str> {
        match self {
            Self::Checked(Integrity::Damaged(evidence)) => Some(evidence),
            _ => None,
        }
    }

    pub(crate) fn is_intact(&self) -> bool {
        *self == Self::Checked(Integrity::Intact)
    }

    /// Whether no check has given a reason to avoid it.
    pub(crate) fn may_be_sent(&self) -> bool {
        self.is_intact() || !matches!(self, Self::Checked(_))
    }

    pub(crate) fn from_error(error: &Error) -> Self {
        let reason = error.reason().to_owned();
        if error.is_missing_permission() { Self::OutOfReach(reason) } else { Self::Checked(Integrity::Unknown(reason)) }
    }
}

impl From<Snapshot> for SnapshotCheck {
    fn from(state: Snapshot) -> Self {
        Self { state, rows: None, is_database_changed: false }
    }
}

impl From<Integrity> for SnapshotCheck {
    fn from(integrity: Integrity) -> Self {
        Snapshot::Checked(integrity).into()
    }
}

impl Release {
    /// Downloads and checks the snapshot in a folder.
    pub(crate) async fn check_snapshot(&self, folder: &Folder, compare: Compare<'_>) -> SnapshotCheck {
        self.options.step(&format!("Checking the stored snapshot of {}", folder.owner));
        let checked = async { self.download_snapshot(folder, compare, temporary()?.path()).await };
        Box::pin(checked).await.unwrap_or_else(|error| Snapshot::from_error(&error).into())
    }

    /// Writes the database of the newest snapshot into a file, and checks it.
    pub(crate) async fn download_snapshot(
        &self,
        folder: &Folder,
        compare: Compare<'_>,
        file: &Path,
    ) -> Result<SnapshotCheck> {
        self.options.retry_while_busy(RETRIES, || read(folder, compare, self.has_extensions(), file)).await
    }
}

async fn read(folder: &Folder, compare: Compare<'_>, has_extensions: bool, file: &Path) -> Result<SnapshotCheck> {
    // A backup begins with a snapshot. While nobody reads the backup, the node takes no other one, so the files stay as they are.
    let _backup = match compare {
        Compare::AfterSnapshot(node) => match node.connect().await?.back_up(false, Encoding::Plain).await {
            Err(error) if error.is_busy() => return Err(error),
            backup => backup.ok(),
        },
        _ => None,
    };
    let Some(listing) = Listing::parse(&folder.list_snapshots().await?) else {
        let reason = "the folder wsnapshots is missing, as before rqlite 10";
        return Ok(Snapshot::OutOfReach(reason.to_owned()).into());
    };
    let checked = check(folder, compare, has_extensions, &listing, file).await;
    let later = Listing::parse(&folder.list_snapshots().await?).unwrap_or_default();
    // Further snapshots change the database file, but not the stored ones. rqlited finishes a merge only while it runs.
    let is_stable = match compare {
        Compare::Never => later.extends(&listing),
        _ => later == listing,
    };
    if listing.is_being_merged || !is_stable {
        return Err(Error::failed(format!("the snapshots of {} change while they are read", folder.owner)));
    }
    match checked {
        Err(error) if error.is_damage() => Ok(Integrity::Damaged(error.reason().to_owned()).into()),
        result => result,
    }
}

async fn check(
    folder: &Folder,
    compare: Compare<'_>,
    has_extensions: bool,
    listing: &Listing,
    file: &Path,
) -> Result<SnapshotCheck> {
    let node = match compare {
        Compare::Never => None,
        Compare::AfterSnapshot(node) | Compare::AsItIs(node) => Some((node, node.state().await?)),
    };
    if listing.is_empty() && node.as_ref().is_none_or(|(_, state)| state.snapshot_index == 0) {
        return Ok(Integrity::Intact.into());
    }
    assemble(folder, listing, file).await?;
    if listing.is_outdated {
        return Ok(Integrity::Intact.into()); // the log has a load that replaces all its rows
    }
    // Without its WAL, the database file is as it was at the last snapshot. It usually has the same pages.
    if let Some((node, state)) = &node
        && PageHash::read_in_pod(node, state).await.ok() == Some(PageHash::read_file(file).await?)
    {
        return Ok(Integrity::Intact.into());
    }
    let snapshot = Examined::read(file, "the snapshot").await?.judge(has_extensions, None);
    let rows = (!snapshot.tables.is_empty()).then(|| snapshot.rows());
    let check = SnapshotCheck { rows, ..snapshot.integrity.clone().into() };
    if !snapshot.is_intact() || node.is_none() || listing.has_staged_files {
        return Ok(check);
    }
    compare_rows(folder, listing, &snapshot, check).await
}

/// Finds out which is damaged, if an intact snapshot and the database file have other rows.
async fn compare_rows(
    folder: &Folder,
    listing: &Listing,
    snapshot: &Content,
    check: SnapshotCheck,
) -> Result<SnapshotCheck> {
    let copy = temporary()?;
    folder.download("data/db.sqlite", copy.path()).await?;
    if snapshot.differences(&Examined::read(copy.path(), "the database").await?.content).is_empty() {
        return Ok(check);
    }
    let actual = checksum(copy.path()).await?;
    if listing.database_checksum.is_some_and(|noted| noted != actual) {
        return Ok(SnapshotCheck { is_database_changed: true, ..check });
    }
    Err(Error::damaged("has other rows than its pod's database, so one of them is damaged".to_owned()))
}

/// Builds the database as a receiver does. The error says what is damaged.
async fn assemble(folder: &Folder, listing: &Listing, file: &Path) -> Result<()> {
    let parts = listing.parts().map_err(Error::damaged)?;
    let wal = temporary_wal(file)?;
    // rqlited also exits because of a file that it no longer needs.
    for superseded in parts.superseded {
        download_checked(folder, superseded, file).await?;
    }
    download_checked(folder, parts.database, file).await?;
    for part in parts.wals {
        download_checked(folder, part, &wal).await?;
        let path = file.to_owned();
        let merge =
            move || rusqlite::Connection::open(path)?.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |_| Ok(()));
        tokio::task::spawn_blocking(merge).await.expect("it returns its errors").map_err(merge_error)?;
    }
    Ok(())
}

async fn download_checked(folder: &Folder, stored: &StoredFile, to: &Path) -> Result<()> {
    folder.download(&format!("data/{}", stored.path), to).await?;
    if stored.accepts(checksum(to).await?) {
        return Ok(());
    }
    Err(Error::damaged(format!("is damaged: {} doesn't match its checksum", stored.path)))
}

async fn checksum(path: &Path) -> Result<u32> {
    let owned = path.to_owned();
    let compute = move || -> std::io::Result<u32> {
        let (mut file, mut digest, mut buffer) = (std::fs::File::open(owned)?, CRC32C.digest(), vec![0; 1 << 18]);
        while let count @ 1.. = file.read(&mut buffer)? {
            digest.update(&buffer[..count]);
        }
        Ok(digest.finalize())
    };
    let computed = tokio::task::spawn_blocking(compute).await.expect("it returns its errors");
    computed.map_err(|error| Error::file("read", path, error))
}
