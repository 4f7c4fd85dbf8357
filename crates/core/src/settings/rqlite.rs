//! Settings of rqlited, each with its command line flag.
//!
//! null leaves the flag out, so rqlited's own default applies, except for `autoOptimizeInterval`. The texts name the defaults of 10.2.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{AbsolutePath, Duration, Extension, HeaderValue, Int, Quantity};

/// Settings of rqlited.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Rqlite {
    /// Makes SQLite enforce foreign keys. Existing rows aren't checked.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "rqlite", "effect": "data", "flag": "-fk", "docs": "https://rqlite.io/docs/guides/config/" }))]
    pub foreign_keys: bool,
    /// SQLite extensions that every node loads. If a table needs an extension that a node lacks, the node can't apply writes to it. `sqliteai-vector` has the Elastic License 2.0, which isn't open source.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "data", "flag": "-extensions-path", "since": "8.27.0", "docs": "https://rqlite.io/docs/guides/extensions/" }))]
    pub extensions: Vec<Extension>,
    /// Settings of SQLite.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll" }))]
    pub database: Database,
    /// Timeouts and snapshots of Raft, the protocol that replicates the data.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll" }))]
    pub raft: Raft,
    /// Queued writes (`/db/execute?queue`). Clients don't wait for them, and what is in the queue is lost when its node stops.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll" }))]
    pub write_queue: WriteQueue,
    /// The HTTP API.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll" }))]
    pub http: Http,
    /// Traffic between nodes.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll" }))]
    pub cluster: ClusterTraffic,
    /// Profiles of the running process, to investigate problems in rqlited.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll" }))]
    pub profiles: Profiles,
}

/// Settings of SQLite.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Database {
    /// How many reads a node serves at once. 0 means no limit, null means 256.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-db-max-ro-conns", "unit": "connections", "since": "10.0.3" }))]
    pub max_read_only_connections: Option<Int<0, 1_000_000>>,
    /// How often each node returns unused space to the disk (VACUUM). It can renumber rowids, so several pods need allowAutoVacuum. Writes wait meanwhile, and the disk needs room for two more copies of the database. null or 0s means never.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-auto-vacuum-int", "unit": "duration", "since": "8.17.0", "docs": "https://rqlite.io/docs/guides/performance/" }))]
    pub auto_vacuum_interval: Option<Duration>,
    /// Accepts autoVacuumInterval with several pods. That is safe only if each table has an INTEGER PRIMARY KEY, or is WITHOUT ROWID.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "none" }))]
    pub allow_auto_vacuum: bool,
    /// How often each node updates SQLite's statistics for queries (PRAGMA optimize). Nodes do that at different times, so a write without ORDER BY can give them different rows. null or 0s means never.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-auto-optimize-int", "unit": "duration", "since": "8.30.0", "docs": "https://rqlite.io/docs/guides/performance/" }))]
    pub auto_optimize_interval: Option<Duration>,
}

/// Timeouts and snapshots of Raft.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Raft {
    /// Which messages of Raft are logged. null means WARN.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-raft-log-level" }))]
    pub log_level: Option<RaftLogLevel>,
    /// How long a follower waits for the leader's heartbeat before it calls an election. A failover takes at least this long. Use more than the longest pause of network and disk, or leaders change without need. null means 1s.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-raft-heartbeat-timeout", "unit": "duration", "since": "10.0.0" }))]
    pub heartbeat_timeout: Option<Duration>,
    /// How long a candidate waits for votes. At least heartbeatTimeout. null means 1s.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-raft-election-timeout", "unit": "duration" }))]
    pub election_timeout: Option<Duration>,
    /// How long a leader that can't reach a majority keeps leading. At most heartbeatTimeout. null or 0s means 500ms.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-raft-leader-lease-timeout", "unit": "duration" }))]
    pub leader_lease_timeout: Option<Duration>,
    /// How soon followers learn that a write is committed if no other write follows. null means 50ms.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-raft-commit-timeout", "unit": "duration", "since": "10.0.0" }))]
    pub commit_timeout: Option<Duration>,
    /// How long the leader waits until a write is applied. A write that takes longer may still succeed. null means 10s.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-raft-apply-timeout", "unit": "duration" }))]
    pub apply_timeout: Option<Duration>,
    /// After how many entries of the log a snapshot is stored and the log is cut. Writes wait meanwhile, but a shorter log makes starts faster. null means 8192.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-raft-snap", "unit": "entries", "docs": "https://rqlite.io/docs/guides/performance/" }))]
    pub snapshot_threshold: Option<Int<1, 1_000_000_000>>,
    /// At which size of SQLite's write-ahead log (WAL) a snapshot is stored. 0 ignores the size, null means 4Mi.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-raft-snap-wal-size", "unit": "bytes", "since": "8.14.0", "docs": "https://rqlite.io/docs/guides/performance/" }))]
    pub snapshot_wal_size: Option<Quantity>,
    /// How often a node checks whether a snapshot is due. null means 10s.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-raft-snap-int", "unit": "duration" }))]
    pub snapshot_interval: Option<Duration>,
    /// Whether a leader hands over before it stops, which saves an election. null means yes.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-raft-shutdown-stepdown" }))]
    pub shutdown_stepdown: Option<bool>,
}

/// Which messages of Raft are logged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "UPPERCASE")]
#[non_exhaustive]
pub enum RaftLogLevel {
    /// Errors.
    Error,
    /// Errors and warnings.
    Warn,
    /// Errors, warnings and normal events.
    Info,
    /// Everything.
    Debug,
}

impl fmt::Display for RaftLogLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Error => "ERROR",
            Self::Warn => "WARN",
            Self::Info => "INFO",
            Self::Debug => "DEBUG",
        })
    }
}

/// Writes that clients don't wait for.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct WriteQueue {
    /// How many statements can wait. If the queue is full, clients wait. null means 1024.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-write-queue-capacity", "unit": "statements", "docs": "https://rqlite.io/docs/api/queued-writes/" }))]
    pub capacity: Option<Int<1, 1_000_000_000>>,
    /// How many statements become one entry of the Raft log. null means 128.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-write-queue-batch-size", "unit": "statements", "docs": "https://rqlite.io/docs/api/queued-writes/" }))]
    pub batch_size: Option<Int<1, 1_000_000_000>>,
    /// How long to wait for more statements before a batch is written that isn't full. null means 50ms.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-write-queue-timeout", "unit": "duration", "docs": "https://rqlite.io/docs/api/queued-writes/" }))]
    pub timeout: Option<Duration>,
    /// Makes each batch a transaction, so that one failing statement undoes the whole batch.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-write-queue-tx", "docs": "https://rqlite.io/docs/api/queued-writes/" }))]
    pub transactional: bool,
}

/// The HTTP API.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Http {
    /// The origin whose web pages may call the API (Access-Control-Allow-Origin). null means none.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "rqlite", "effect": "roll", "flag": "-http-allow-origin" }))]
    pub allow_origin: Option<HeaderValue>,
}

/// Traffic between nodes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ClusterTraffic {
    /// How long a node tries to connect to another one. null means 30s.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-cluster-connect-timeout", "unit": "duration" }))]
    pub connect_timeout: Option<Duration>,
    /// Compresses snapshots that are sent between nodes. All nodes must agree: while a change of this setting rolls through the pods, no node can get a snapshot from another.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-compress-snap-transport", "since": "10.0.0" }))]
    pub compress_snapshots: bool,
}

/// Profiles of the running process.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Profiles {
    /// A file for a CPU profile, written when rqlited stops. The container must be able to write to its folder, such as /tmp.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-cpu-profile" }))]
    pub cpu: Option<AbsolutePath>,
    /// A file for a memory profile, written when rqlited stops.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-mem-profile" }))]
    pub memory: Option<AbsolutePath>,
    /// A file for an execution trace. It grows as long as rqlited runs.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "rqlite", "effect": "roll", "flag": "-trace-profile", "since": "8.24.9" }))]
    pub trace: Option<AbsolutePath>,
}
