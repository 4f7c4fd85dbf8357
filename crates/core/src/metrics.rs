//! The Prometheus metrics that the exporter provides.
//!
//! The exporter extracts them from rqlited's JSON. A test compares each one with a real rqlited 10.2.7. The exporter can't convert
//! units, so the values have rqlited's units, which are part of the names.

/// The endpoint of rqlited that a metric comes from. For each, the exporter has a module, which Prometheus scrapes separately.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    /// The current state of the node.
    Status,
    /// Counters since the node started.
    Vars,
}

impl Source {
    pub const ALL: [Self; 2] = [Self::Status, Self::Vars];

    /// Returns the name of the exporter's module.
    pub const fn module(self) -> &'static str {
        match self {
            Self::Status => "status",
            Self::Vars => "vars",
        }
    }

    /// Returns the URL path at rqlited.
    pub const fn path(self) -> &'static str {
        match self {
            Self::Status => "/status",
            Self::Vars => "/debug/vars",
        }
    }
}

/// The type of a metric in Prometheus.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Gauge,
    Counter,
}

impl Kind {
    /// Returns the exporter's name for it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Gauge => "gauge",
            Self::Counter => "counter",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Metric {
    /// The name in Prometheus.
    pub name: &'static str,
    /// A description, which Prometheus shows.
    pub help: &'static str,
    pub kind: Kind,
    pub source: Source,
    /// For a metric of several items: the JSONPath that selects them. `None` for a metric of the node.
    pub each: Option<&'static str>,
    /// The JSONPath of the value, or `1` if only the labels carry information.
    pub value: &'static str,
    /// The labels, each with the JSONPath of its value.
    pub labels: &'static [(&'static str, &'static str)],
}

const fn status(name: &'static str, value: &'static str, help: &'static str) -> Metric {
    Metric { name, help, kind: Kind::Gauge, source: Source::Status, each: None, value, labels: &[] }
}

const fn gauge(name: &'static str, value: &'static str, help: &'static str) -> Metric {
    Metric { source: Source::Vars, ..status(name, value, help) }
}

const fn counter(name: &'static str, value: &'static str, help: &'static str) -> Metric {
    Metric { kind: Kind::Counter, ..gauge(name, value, help) }
}

const fn labelled(metric: Metric, labels: &'static [(&'static str, &'static str)]) -> Metric {
    Metric { labels, ..metric }
}

/// Every metric, in the order of the documentation.
pub const METRICS: &[Metric] = &[
    labelled(status("rqlite_build_info", "1", "The version of rqlite."), &[("version", ".build.version")]),
    labelled(
        status("rqlite_raft_state", "1", "The node's role in Raft: Leader, Follower, Candidate or Shutdown."),
        &[("state", ".store.raft.state")],
    ),
    Metric {
        each: Some(".store.nodes[*]"),
        ..labelled(
            status("rqlite_raft_member", "1", "A member of the cluster, as this node sees it. Its id is a pod's name."),
            &[("id", ".id"), ("suffrage", ".suffrage")],
        )
    },
    status(
        "rqlite_ready",
        ".store.ready",
        "Whether the node knows a leader and has applied the log that existed when it started.",
    ),
    status("rqlite_raft_voter", ".store.raft.voter", "Whether the node has a vote."),
    status("rqlite_raft_term", ".store.raft.term", "The current term. Each election starts a new one."),
    status("rqlite_raft_peers", ".store.raft.num_peers", "The number of other voters that the node knows."),
    status(
        "rqlite_raft_commit_index",
        ".store.raft.commit_index",
        "The index of the last log entry that a quorum has stored.",
    ),
    status(
        "rqlite_raft_applied_index",
        ".store.raft.applied_index",
        "The index of the last log entry that this node has applied to its database.",
    ),
    status(
        "rqlite_raft_last_log_index",
        ".store.raft.last_log_index",
        "The index of the last entry in this node's log.",
    ),
    status(
        "rqlite_raft_last_snapshot_index",
        ".store.raft.last_snapshot_index",
        "The index of the last log entry that a snapshot contains.",
    ),
    status("rqlite_raft_pending_entries", ".store.raft.fsm_pending", "Log entries that wait to be applied."),
    status("rqlite_raft_log_bytes", ".store.raft.log_size", "The size of the Raft log's file."),
    status("rqlite_database_bytes", ".store.sqlite3.db_size", "The size of the SQLite database."),
    status(
        "rqlite_wal_bytes",
        ".store.sqlite3.wal_size",
        "The size of SQLite's write-ahead log. Each snapshot empties it.",
    ),
    status("rqlite_snapshots_bytes", ".store.snapshot_store.dir_size", "The size of the stored snapshots."),
    status("rqlite_data_bytes", ".store.dir_size", "The size of the whole data folder."),
    status(
        "rqlite_read_connections",
        ".store.sqlite3.conn_pool_stats.ro.in_use",
        "Connections to SQLite that are in use for reads.",
    ),
    status(
        "rqlite_read_connections_waited",
        ".store.sqlite3.conn_pool_stats.ro.wait_count",
        "Reads that had to wait for a connection, since the node started.",
    ),
    status("rqlite_goroutines", ".runtime.num_goroutine", "Goroutines of rqlited."),
    // Reads and writes
    counter("rqlite_http_executions_total", ".http.executions", "Write requests from clients."),
    counter("rqlite_http_queries_total", ".http.queries", "Read requests from clients."),
    counter("rqlite_http_requests_total", ".http.requests", "Requests from clients that can both read and write."),
    counter(
        "rqlite_http_auth_failures_total",
        ".http.auth_fail",
        "Requests that were refused because of missing or wrong credentials, or missing permissions.",
    ),
    counter(
        "rqlite_http_leader_not_found_total",
        ".http.leader_not_found",
        "Requests that failed because there was no leader.",
    ),
    counter(
        "rqlite_http_queued_executions_total",
        ".http.queued_executions",
        "Queued write requests, which don't wait for the result.",
    ),
    counter(
        "rqlite_http_queued_executions_failed_total",
        ".http.queued_executions_failed",
        "Batches of queued writes that failed.",
    ),
    counter("rqlite_queue_statements_total", ".queue.objects_rx", "Statements that were added to the write queue."),
    counter(
        "rqlite_queue_statements_sent_total",
        ".queue.objects_tx",
        "Statements that were taken from the write queue.",
    ),
    counter(
        "rqlite_database_executions_total",
        ".db.executions",
        "Statements that this node executed on its database.",
    ),
    counter("rqlite_database_execution_errors_total", ".db.execution_errors", "Executed statements that failed."),
    counter("rqlite_database_queries_total", ".db.queries", "Queries that this node ran on its database."),
    counter("rqlite_database_query_errors_total", ".db.query_errors", "Queries that failed."),
    gauge(
        "rqlite_raft_apply_duration_microseconds",
        ".store.fsm_apply_duration_us",
        "The time that it took to apply the last log entry.",
    ),
    counter(
        "rqlite_forwarded_executions_total",
        ".proxy.remote_executions",
        "Writes that this node forwarded to the leader.",
    ),
    counter("rqlite_forwarded_queries_total", ".proxy.remote_queries", "Reads that this node forwarded to the leader."),
    counter(
        "rqlite_forwarded_executions_failed_total",
        ".proxy.remote_executions_failed",
        "Forwarded writes that failed.",
    ),
    // The cluster
    counter(
        "rqlite_raft_leader_changes_total",
        ".store.leader_changes_observed",
        "Changes of the leader that the node noticed. Only counted while change data capture is on.",
    ),
    counter(
        "rqlite_raft_failed_heartbeats_total",
        ".store.failed_heartbeat_observed",
        "Heartbeats that a member didn't answer.",
    ),
    counter("rqlite_cluster_joins_total", ".store.num_joins", "Members that joined through this node."),
    counter(
        "rqlite_cluster_reaped_total",
        ".store.nodes_reaped_ok",
        "Unreachable members that this node removed while it was the leader.",
    ),
    counter(
        "rqlite_cluster_retries_total",
        ".cluster.num_client_retries",
        "Requests to other nodes that were repeated.",
    ),
    counter(
        "rqlite_cluster_read_timeouts_total",
        ".cluster.num_client_read_timeouts",
        "Requests to other nodes that got no answer in time.",
    ),
    // Snapshots
    counter("rqlite_snapshots_total", ".store.num_snapshots", "Snapshots that were taken."),
    counter("rqlite_snapshots_failed_total", ".store.num_snapshots_failed", "Snapshots that failed."),
    counter(
        "rqlite_snapshot_persists_failed_total",
        ".store.num_snapshot_persists_failed",
        "Snapshots that could not be stored.",
    ),
    gauge(
        "rqlite_snapshot_duration_milliseconds",
        ".store.snapshot_create_duration",
        "The time that the last snapshot took. Writes wait meanwhile.",
    ),
    counter("rqlite_checkpoint_errors_total", ".db.checkpoint_errors", "Failed attempts to empty the write-ahead log."),
    counter(
        "rqlite_restores_total",
        ".store.num_restores",
        "Snapshots that the node has restored, for example one from the leader.",
    ),
    counter("rqlite_restores_failed_total", ".store.num_restores_failed", "Snapshots that could not be restored."),
    // Backups
    counter("rqlite_backup_uploads_total", ".uploader.num_uploads_ok", "Automatic backups that were uploaded."),
    counter("rqlite_backup_uploads_failed_total", ".uploader.num_uploads_fail", "Automatic backups that failed."),
    counter(
        "rqlite_backup_uploads_unchanged_total",
        ".uploader.num_uploads_skipped",
        "Automatic backups that were skipped because nothing had changed.",
    ),
    counter(
        "rqlite_backup_uploads_same_total",
        ".uploader.num_uploads_skipped_id",
        "Automatic backups that were skipped because the store already had the same data.",
    ),
    gauge("rqlite_backup_upload_bytes", ".uploader.last_upload_bytes", "The size of the last automatic backup."),
    // Change data capture
    gauge("rqlite_cdc_queue_events", r".cdc\.service.fifo_size", "Batches of changes that wait to be sent."),
    counter("rqlite_cdc_sent_total", r".cdc\.service.num_events_tx_ok", "Batches of changes that were sent."),
    counter("rqlite_cdc_failures_total", r".cdc\.service.num_events_tx_failed", "Requests with changes that failed."),
    counter(
        "rqlite_cdc_dropped_total",
        r".cdc\.service.dropped_failed_to_send",
        "Batches of changes that were dropped after the last retry.",
    ),
    counter("rqlite_cdc_sent_bytes_total", r".cdc\.service.num_bytes_tx", "Bytes of changes that were sent."),
    // The process
    gauge(
        "rqlite_memory_bytes",
        ".memstats.Sys",
        "Memory that Go has obtained from the system. SQLite's is not included.",
    ),
    counter("rqlite_gc_cycles_total", ".memstats.NumGC", "Garbage collections since the process started."),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_follow_the_conventions_of_prometheus() {
        let mut seen = std::collections::BTreeSet::new();
        for metric in METRICS {
            assert!(seen.insert(metric.name), "{} is listed twice", metric.name);
            assert!(metric.name.starts_with("rqlite_"), "{}", metric.name);
            assert_eq!(metric.name.ends_with("_total"), metric.kind == Kind::Counter, "{}", metric.name);
            assert!(metric.help.ends_with('.'), "{}", metric.name);
        }
    }
}
