//! What a node says about itself.

use std::time::Duration;

use k8s_openapi::jiff::{SignedDuration, Timestamp};
use rqchart::internal::views::items;
use rqchart_core::internal::{RaftLog, is_on_volume};
use serde_json::Value;

/// The parts of rqlited's `/status` that decisions need.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub(crate) struct NodeState {
    pub(crate) version: String,
    /// The Raft address that it has now.
    pub(crate) address: String,
    pub(crate) is_leader: bool,
    /// The leader that it knows.
    pub(crate) leader: Option<Member>,
    /// The members that it knows. A node without data knows none.
    pub(crate) members: Vec<Member>,
    /// The term and the index of its last log entry. Raft compares logs by them, in this order.
    pub(crate) last_entry: (u64, u64),
    pub(crate) commit_index: u64,
    /// The last entry that Raft has passed on, also if it only changed the members.
    pub(crate) applied_index: u64,
    /// The last entry that the database has finished.
    pub(crate) database_index: u64,
    /// The last entry that has changed the database.
    pub(crate) write_index: u64,
    /// Whether a client has sent `BEGIN`, and nobody has ended that transaction yet. A request that is still running doesn't count,
    /// because `/status` waits for it.
    pub(crate) open_transaction: bool,
    /// Whether its connection for writes enforces foreign keys now. A client's `PRAGMA` changes that.
    pub(crate) checks_foreign_keys: bool,
    pub(crate) snapshot_index: u64,
    pub(crate) snapshot_term: u64,
    /// For how long a backup has held the lock without which the node takes no snapshot.
    pub(crate) backup_time: Option<Duration>,
    pub(crate) database_bytes: u64,
    /// The free pages of the database, which a VACUUM drops.
    pub(crate) unused_bytes: u64,
    pub(crate) wal_bytes: u64,
    /// The path of the database in its pod. `None` unless the node also reports the size of its WAL.
    pub(crate) database_file: Option<String>,
    /// All files of rqlited.
    pub(crate) folder_bytes: u64,
    pub(crate) log: RaftLog,
    /// Whether `backup.automatic` writes to the database's own volume.
    pub(crate) uploads_to_volume: bool,
    /// Whether `backup.automatic` is on.
    pub(crate) uploads: bool,
    /// Whether `hold-uploads.sh` holds its uploads back.
    pub(crate) holds_uploads: bool,
    /// Whether `space.sh` has found no room for two copies of the database.
    pub(crate) lacks_room_for_copy: bool,
    /// The last upload of this process.
    pub(crate) last_upload: Option<Timestamp>,
    /// The `write_index` of that upload.
    pub(crate) uploaded_index: u64,
    pub(crate) upload_interval: SignedDuration,
}

/// How the uploads of `backup.automatic` have ended since rqlited has started.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct UploadCounts {
    pub(crate) failed: u64,
    /// Those that were skipped, because the store had this data from before the start.
    pub(crate) found_in_store: u64,
}

/// A member of the Raft cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Member {
    /// The name of its pod.
    pub(crate) id: String,
    pub(crate) address: String,
    pub(crate) votes: bool,
}

impl NodeState {
    /// An error completes a sentence that begins with the pod's name.
    pub(crate) fn parse(answer: &[u8]) -> Result<Self, &'static str> {
        let status: Value = serde_json::from_slice(answer).map_err(|_| "doesn't answer as rqlited does")?;
        let (store, raft) = (&status["store"], &status["store"]["raft"]);
        if !raft.is_object() {
            return Err("is still opening its database");
        }
        let number = |value: &Value| value.as_u64().unwrap_or_default();
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let member = |node: &Value| Member {
            id: text(&node["id"]),
            address: text(&node["addr"]),
            votes: text(&node["suffrage"]).eq_ignore_ascii_case("voter"),
        };
        let mut members: Vec<_> = items(&store["nodes"]).map(member).collect();
        members.sort_by(|one, other| one.id.cmp(&other.id));
        let leader =
            Member { id: text(&store["leader"]["node_id"]), address: text(&store["leader"]["addr"]), votes: true };
        let last_upload = text(&status["auto_backups"]["last_upload_time"]).parse().ok();
        let entry =
            |kind: &str| (number(&raft[format!("last_{kind}_term")]), number(&raft[format!("last_{kind}_index")]));
        let (pages, destination) =
            (&store["sqlite3"]["mem_stats"], text(&status["auto_backups"]["upload_destination"]));
        let lock = &store["snapshot_cas"];
        // The pod's scripts leave empty files among the extensions.
        let has_sign = |sign: &str| items(&status["extensions"]["names"]).any(|name| name == sign);
        Ok(Self {
            version: text(&status["build"]["version"]).trim_start_matches('v').to_owned(),
            address: text(&store["addr"]),
            is_leader: raft["state"] == "Leader",
            leader: Some(leader).filter(|leader| !leader.id.is_empty()),
            members,
            last_entry: entry("log").max(entry("snapshot")),
            commit_index: number(&raft["commit_index"]),
            applied_index: number(&raft["applied_index"]),
            database_index: number(&store["fsm_index"]),
            write_index: number(&store["db_applied_index"]),
            open_transaction: store["sqlite3"]["transaction"]["rw"] == true,
            checks_foreign_keys: store["sqlite3"]["pragmas"]["rw"]["foreign_keys"] == "1",
            snapshot_index: entry("snapshot").1,
            snapshot_term: entry("snapshot").0,
            backup_time: (lock["owner"] == "backup").then(|| Duration::from_nanos(number(&lock["duration"]))),
            database_bytes: number(&store["sqlite3"]["db_size"]),
            wal_bytes: number(&store["sqlite3"]["wal_size"]),
            database_file: store["sqlite3"]["wal_size"]
                .as_u64()
                .and(store["sqlite3"]["path"].as_str())
                .map(str::to_owned),
            unused_bytes: number(&pages["freelist_count"]).saturating_mul(number(&pages["page_size"])),
            folder_bytes: number(&store["dir_size"]),
            log: RaftLog {
                bytes: number(&raft["log_size"]),
                last_index: entry("log").1,
                threshold: number(&store["snapshot_threshold"]),
            },
            uploads_to_volume: destination
                .strip_prefix("dir:")
                .and_then(|it| it.split(',').next())
                .is_some_and(is_on_volume),
            uploaded_index: text(&status["auto_backups"]["last_index"]).parse().unwrap_or_default(),
            upload_interval: text(&status["auto_backups"]["upload_interval"]).parse().unwrap_or_default(),
            uploads: status["auto_backups"].is_object(),
            holds_uploads: has_sign("rqchart-uploads-held"),
            lacks_room_for_copy: has_sign("rqchart-no-room-for-copy"),
            last_upload: last_upload.filter(|time| *time > Timestamp::UNIX_EPOCH), // Go's zero time is in the year 1
        })
    }

    pub(crate) fn has_data(&self) -> bool {
        !self.members.is_empty()
    }

    /// Whether its last snapshot has each write that it has applied.
    pub(crate) fn has_stored_all_writes(&self) -> bool {
        self.write_index <= self.snapshot_index
    }

    /// Whether it counts itself as a voter.
    pub(crate) fn is_voter(&self) -> bool {
        self.voters().any(|voter| voter.address == self.address)
    }

    pub(crate) fn member(&self, pod: &str) -> Option<&Member> {
        self.members.iter().find(|member| member.id == pod)
    }

    pub(crate) fn voters(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(|member| member.votes)
    }

    /// Returns how many voters are a majority.
    pub(crate) fn majority(&self) -> usize {
        rqchart_core::internal::quorum::majority(self.voters().fold(0, |count, _| count + 1)) as usize
    }
}
