//! The files on a pod's volume, and the free room that each operation needs there.

/// A repair or a VACUUM writes two copies, beside the database and its snapshot.
pub const REPAIR_COPIES: u64 = 4;
/// Each leaves a snapshot of the database's size, and rqlited merges snapshots only when it has four.
pub(super) const PEAK_COPIES: u64 = REPAIR_COPIES + 2;
/// Room for the Raft log and the WAL until the next snapshot, and for the 4 MiB at which `space.sh` stops rqlited.
pub(crate) const RESERVE: u64 = 16 << 20;
/// The journal of XFS has at least this size.
const JOURNAL: u64 = 64 << 20;
/// With a lower `-raft-snap`, a follower needs a whole snapshot after the shortest pause.
const MIN_THRESHOLD: u64 = 256;
/// The default of `-raft-snap`.
const DEFAULT_THRESHOLD: u64 = 8192;

/// Advice makes room for a database of this many times the size.
pub const GROWTH: u64 = 2;

/// `lint` warns if the volumes hold this many times the database that backups allow. The page raises their settings then.
pub const BACKUP_TOLERANCE: u64 = 2;

/// Divides the copies of the database that a volume must hold among their uses.
pub const fn parts(copies: u64) -> [(&'static str, u64); 5] {
    let backups = copies.saturating_sub(PEAK_COPIES + 1);
    [("Database", 1), ("Snapshot", 1), ("Log", 1), ("Room for repairs", PEAK_COPIES - 2), ("Backups", backups)]
}

/// Returns the room for files on a volume. ext4 keeps 5% for root, and about 2% for inodes.
pub(crate) fn usable(size: u64) -> u64 {
    size - size / 14 - JOURNAL.min(size / 5)
}

/// Returns the size of a volume with some room for files.
pub fn size_with(room: u64) -> u64 {
    room.saturating_add(JOURNAL).div_ceil(13).saturating_mul(14)
}

/// Something that makes rqlited write copies of a database.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operation {
    /// A full snapshot. The one before stays until it is complete.
    Snapshot,
    /// A start with `peers.json`: rqlited builds the database again, and takes a snapshot of it.
    Recovery,
    /// A follower stores the leader's snapshot, and unpacks it. That is also how it gets a large backup.
    CatchUp,
    /// All used pages go into the WAL, and the next snapshot copies that.
    Vacuum,
    /// A backup passes through the Raft log, and becomes the database and a snapshot.
    Load,
    /// The only member gets a backup, and deletes its database before the snapshot.
    Boot {
        /// The size of the deleted database.
        replaced: u64,
    },
}

impl Operation {
    /// Returns the free room without which it fails, for the size of the resulting database.
    pub fn needs(self, database: u64) -> u64 {
        let two_copies = database.saturating_mul(REPAIR_COPIES - 2);
        match self {
            Self::Snapshot => database.saturating_add(RESERVE),
            Self::Recovery | Self::CatchUp | Self::Vacuum => two_copies.saturating_add(4 << 20),
            Self::Load => two_copies.saturating_add(database),
            Self::Boot { replaced } => two_copies.saturating_sub(replaced).max(database).saturating_add(4 << 20),
        }
    }
}

/// Returns the largest backup that can pass through the Raft log, for a memory limit. It is in each node's memory several times,
/// and must arrive within the time limit for a write.
pub fn largest_load(memory: u64) -> u64 {
    (memory / 32).min(16 << 20)
}

/// Returns the largest transaction for a memory limit. It is one entry of the Raft log: with 50 MB, the leader peaked at 465 MiB.
pub const fn largest_transaction(memory: u64) -> u64 {
    memory / 16
}

/// The Raft log of a node. rqlited limits it by entries, whatever their size.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RaftLog {
    /// The size of its file, which never shrinks.
    pub bytes: u64,
    /// The index of its last entry.
    pub last_index: u64,
    /// The value of `-raft-snap`.
    pub threshold: u64,
}

impl RaftLog {
    /// Returns a lower `-raft-snap` that keeps the log within a size if possible, and the size that the log then reaches.
    ///
    /// `None` if the threshold is below the default already: the file may be older than that, and say nothing about the entries.
    pub fn shortened(self, size: u64) -> Option<(u64, u64)> {
        if self.threshold < DEFAULT_THRESHOLD {
            return None;
        }
        // A snapshot leaves 1.25 times the threshold, and the next one is due after as many entries as the threshold.
        let entry = self.bytes / self.last_index.clamp(1, self.threshold.saturating_mul(5) / 4);
        let peak = |threshold: u64| entry.saturating_mul(threshold * 9 / 4);
        let mut threshold = DEFAULT_THRESHOLD / 2;
        while threshold > MIN_THRESHOLD && peak(threshold) > size {
            threshold /= 2;
        }
        // A few entries are an import, and say nothing about later writes.
        (self.last_index > MIN_THRESHOLD).then(|| (threshold, peak(threshold)))
    }
}
