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
use crate::observe::content::Examined;
use crate::observe::integrity::Integrity;
use crate::observe::page_hash::PageHash;
use files::{Listing, StoredFile};

const SCRIPT: &str = include_str!("stored_snapshot/files.sh");
/// How long a check is repeated while the files change.
const RETRIES: Duration = Duration::from_secs(30);
static CRC32C: Crc<u32, Table<16>> = Crc::<u32, Table<16>>::new(&CRC_32_ISCSI);

/// What is known about the stored snapshot of a pod.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Snapshot {
    Unchecked,
    /// No check is possible, for this reason: the user may not run commands in pods, or rqlited is older than version 10.
    OutOfReach(String),
    Checked(Integrity),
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
}

impl Release {
    /// Downloads and checks the snapshot of a node. `database` is the state of its database.
    pub(crate) async fn check_snapshot(&self, node: &Node, database: &Integrity) -> Snapshot {
        self.options.step(&format!("Checking the stored snapshot of {}", node.pod));
        let checked = async { self.download_snapshot(node, database, temporary()?.path()).await };
        checked.await.unwrap_or_else(|error| {
            let reason = error.reason().to_owned();
            if error.is_missing_permission() {
                Snapshot::OutOfReach(reason)
            } else {
                Snapshot::Checked(Integrity::Unknown(reason))
            }
        })
    }

    /// Writes the database of a node's newest snapshot into a file, and returns its state.
    pub(crate) async fn download_snapshot(&self, node: &Node, database: &Integrity, file: &Path) -> Result<Snapshot> {
        self.options.retry_while_busy(RETRIES, || read(node, database, file)).await
    }
}

/// Whether a pod finds a reason to check its snapshot, without a download. It can miss damage, as in a stored WAL.
pub(crate) async fn is_suspect(node: &Node) -> bool {
    let output = node.api.run((&node.pod, &node.container), SCRIPT, &["compare"], node.api.connection.timeout).await;
    output.is_ok_and(|output| output.trim() == "differs")
}

async fn read(node: &Node, database: &Integrity, file: &Path) -> Result<Snapshot> {
    // A backup begins with a snapshot. While nobody reads the backup, the node takes no other one, so the files stay as they are.
    let backup = match node.connect().await?.back_up(false, Encoding::Plain).await {
        Err(error) if error.is_busy() => return Err(error),
        backup => backup.ok(),
    };
    let Some(listing) = list(node).await? else {
        return Ok(Snapshot::OutOfReach("this version of rqlite stores its snapshots in another way".to_owned()));
    };
    let checked = check(node, database, &listing, backup.is_some(), file).await;
    if listing.is_being_merged || list(node).await?.as_ref() != Some(&listing) {
        return Err(Error::failed(format!("the snapshots of {} change while they are read", node.pod)));
    }
    match checked {
        Err(error) if error.is_damage() => Ok(Snapshot::Checked(Integrity::Damaged(error.reason().to_owned()))),
        result => result.map(Snapshot::Checked),
    }
}

async fn list(node: &Node) -> Result<Option<Listing>> {
    let output = node.api.run((&node.pod, &node.container), SCRIPT, &["list"], node.api.connection.timeout).await?;
    Ok(Listing::parse(&output))
}

/// `is_fresh` says whether the node has just taken a snapshot, or had nothing new for one.
async fn check(node: &Node, database: &Integrity, listing: &Listing, is_fresh: bool, file: &Path) -> Result<Integrity> {
    let state = node.state().await?;
    if listing.is_empty() && state.snapshot_index == 0 {
        return Ok(replaced_by_log(database));
    }
    assemble(node, listing, file).await?;
    if listing.is_outdated {
        return Ok(replaced_by_log(database));
    }
    // Without its WAL, the database file is as it was at the last snapshot. It usually has the same pages.
    let is_comparable = is_fresh && !listing.has_staged_files;
    if PageHash::read_in_pod(node, &state).await.ok() == Some(PageHash::read_file(file).await?) {
        return Ok(database.clone());
    }
    let snapshot = Examined::read(file, "the snapshot").await?.judge(node.has_extensions, None);
    if !snapshot.is_intact() || !is_comparable && database.is_intact() {
        return Ok(snapshot.integrity);
    }
    let copy = temporary()?;
    download(node, "db.sqlite", copy.path()).await?;
    let rows = Examined::read(copy.path(), "the database").await?.content;
    Ok(if database.is_intact() && !snapshot.differences(&rows).is_empty() {
        Integrity::Damaged("has other rows than its pod's database, so one of them is damaged".to_owned())
    } else if !is_comparable || rows.has_more_than(&snapshot) {
        Integrity::Unknown("it may lack rows of the database".to_owned())
    } else {
        Integrity::Intact
    })
}

/// Returns the state of a snapshot whose rows don't matter, because the log has all of them. It is no copy of the database.
fn replaced_by_log(database: &Integrity) -> Integrity {
    if database.is_intact() { Integrity::Intact } else { Integrity::Unknown("it lacks rows of the log".to_owned()) }
}

/// Builds the database as a receiver does. The error says what is damaged.
async fn assemble(node: &Node, listing: &Listing, file: &Path) -> Result<()> {
    let parts = listing.parts().map_err(Error::damaged)?;
    let wal = temporary_wal(file)?;
    // rqlited also exits because of a file that it no longer needs.
    for superseded in parts.superseded {
        download_checked(node, superseded, file).await?;
    }
    download_checked(node, parts.database, file).await?;
    for part in parts.wals {
        download_checked(node, part, &wal).await?;
        let path = file.to_owned();
        let merge =
            move || rusqlite::Connection::open(path)?.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |_| Ok(()));
        let merged = tokio::task::spawn_blocking(merge).await.expect("it returns its errors");
        merged.map_err(|error| match error.sqlite_error_code() {
            Some(rusqlite::ErrorCode::DatabaseCorrupt | rusqlite::ErrorCode::NotADatabase) => {
                Error::damaged(format!("is damaged: {error}"))
            }
            _ => Error::cannot("merge a WAL", error),
        })?;
    }
    Ok(())
}

async fn download(node: &Node, from: &str, to: &Path) -> Result<()> {
    node.api.download((&node.pod, &node.container), SCRIPT, &["read", from], to).await
}

async fn download_checked(node: &Node, stored: &StoredFile, to: &Path) -> Result<()> {
    download(node, &stored.path, to).await?;
    let path = to.to_owned();
    let checksum = tokio::task::spawn_blocking(move || checksum(&path)).await.expect("it returns its errors");
    if stored.accepts(checksum.map_err(|error| Error::file("read", to, error))?) {
        return Ok(());
    }
    Err(Error::damaged(format!("is damaged: {} doesn't match its checksum", stored.path)))
}

fn checksum(path: &Path) -> std::io::Result<u32> {
    let (mut file, mut digest, mut buffer) = (std::fs::File::open(path)?, CRC32C.digest(), vec![0; 1 << 18]);
    while let count @ 1.. = file.read(&mut buffer)? {
        digest.update(&buffer[..count]);
    }
    Ok(digest.finalize())
}
