//! Stands in for the rqlited of each pod. It knows members, a quorum and the bytes of each database, but no SQL.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

/// The last argument of the command that hashes a database.
pub const DATABASE_FILE: &str = "db.sqlite";

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MockCluster {
    pub members: BTreeSet<String>,
    /// The database of each pod that has one.
    pub disks: BTreeMap<String, Vec<u8>>,
    /// The database of a new cluster.
    pub first_database: Vec<u8>,
    /// The scheduled backups of the release `rqdb`, by name.
    pub store: BTreeMap<String, Vec<u8>>,
    /// The databases that were loaded so far.
    pub loads: Vec<Vec<u8>>,
    /// The path of requests, or the last argument of commands, that fail.
    #[serde(skip)]
    pub failing: Option<&'static str>,
    /// The pods that can't start.
    #[serde(skip)]
    pub down: BTreeSet<String>,
    /// Whether a client has left a transaction open.
    #[serde(skip)]
    pub has_open_transaction: bool,
    /// Whether a pod has stopped that the quorum needed.
    pub has_lost_quorum: bool,
    running: BTreeSet<String>,
    writes: u64,
}

impl MockCluster {
    pub(super) fn start(&mut self, pod: &str) {
        self.running.insert(pod.to_owned());
        let first = || self.members.is_empty().then(|| self.disks.get(pod).unwrap_or(&self.first_database).clone());
        if let Some(database) = self.database().cloned().or_else(first) {
            self.members.insert(pod.to_owned());
            self.disks.insert(pod.to_owned(), database);
        }
        // An empty pod has waited for a leader.
        if let Some(empty) = self.running.iter().find(|it| !self.disks.contains_key(*it) && self.leader().is_some()) {
            self.start(&empty.clone());
        }
    }

    pub fn stop(&mut self, pod: &str) {
        self.running.remove(pod);
        self.has_lost_quorum |= self.leader().is_none();
    }

    /// The members are forgotten with the last disk.
    pub fn delete_disk(&mut self, pod: &str) {
        self.disks.remove(pod);
        if self.disks.is_empty() {
            self.members.clear();
        }
    }

    /// Returns the leader's database.
    pub fn database(&self) -> Option<&Vec<u8>> {
        self.disks.get(self.leader()?)
    }

    /// Replaces the database of all members, as a write does.
    pub fn write(&mut self, database: &[u8]) {
        self.writes += 1;
        self.disks.extend(self.members.iter().map(|pod| (pod.clone(), database.to_vec())));
    }

    fn leader(&self) -> Option<&String> {
        let mut up = self.members.intersection(&self.running).filter(|pod| self.disks.contains_key(*pod));
        if up.clone().count() * 2 > self.members.len() { up.next() } else { None }
    }

    /// Runs a command of which only the last argument is known. Returns its output, or `None` if it fails.
    pub(super) fn run(&mut self, pod: &str, argument: &str) -> Option<Vec<u8>> {
        if self.failing == Some(argument) {
            return None;
        }
        if argument == DATABASE_FILE {
            let hash = Sha256::digest(self.disks.get(pod)?.get(100..)?);
            let digits: Vec<_> = hash.iter().map(|byte| format!("{byte:02x}")).collect();
            return Some(format!("{}  -\n", digits.concat()).into_bytes());
        }
        if argument == "list" {
            let backups = self.store.iter().map(|(name, bytes)| format!("{};{name}\n", bytes.len()));
            return Some(format!("rqdb\n{}", backups.collect::<Vec<_>>().concat()).into_bytes());
        }
        match argument {
            "folders-with-rows" => return Some(self.disks.get(pod).map_or_default(|_| b"data\n".to_vec())),
            "data" => return self.disks.get(pod).cloned(), // the archive of that folder
            _ => {}
        }
        if argument == "lead" {
            self.members.clear();
            [pod.to_owned()].into_iter().chain(self.running.clone()).for_each(|pod| self.start(&pod));
        }
        Some(self.store.get(argument).cloned().unwrap_or_default())
    }

    /// Returns the body of the answer to an HTTP request. `None` is a failure.
    pub(super) fn answer(&mut self, pod: &str, path: &str, body: &[u8]) -> Option<Vec<u8>> {
        let address = |pod: &str| format!("{pod}.rqdb-headless.default.svc.cluster.local:4002");
        let disk = self.disks.get(pod).filter(|_| self.members.contains(pod));
        let leader = self.leader().filter(|_| disk.is_some());
        let node = |id: &String| {
            let (reachable, leader) = (self.running.contains(id), Some(id) == leader);
            json!({ "id": id, "addr": address(id), "suffrage": "Voter", "reachable": reachable, "leader": leader })
        };
        let nodes: Vec<_> = self.members.iter().filter(|_| disk.is_some()).map(node).collect();
        let answer = match path {
            _ if self.failing == Some(path) || !self.running.contains(pod) => return None,
            "/status" => {
                let index = disk.map_or(0, |_| 1 + self.writes);
                let raft = json!({
                    "state": if leader.is_some_and(|it| it == pod) { "Leader" } else { "Follower" }, "last_log_term": index,
                    "last_log_index": index, "last_snapshot_index": index, "commit_index": index, "applied_index": index,
                });
                json!({ "build": { "version": format!("v{}", crate::version::rqlite()) }, "store": {
                    "addr": address(pod), "raft": raft, "nodes": nodes, "fsm_index": index, "db_applied_index": index,
                    "leader": { "node_id": leader, "addr": leader.map(|it| address(it)) },
                    "sqlite3": { "db_size": disk.map(Vec::len), "wal_size": 0, "path": DATABASE_FILE,
                        "transaction": { "rw": self.has_open_transaction } },
                } })
            }
            "/nodes" => json!({ "nodes": nodes }),
            "/db/backup" => return disk.cloned(),
            "/db/query" if String::from_utf8_lossy(body).contains("integrity_check") => {
                // The second page is the root of the first table, and no such page begins with 0.
                let finding = if disk?.get(4096) == Some(&0) { "Page 2: btreeInitPage() fails" } else { "ok" };
                json!({ "results": [{}, { "values": [[finding]] }] })
            }
            "/db/query" => json!({ "results": [{}] }),
            "/remove" if leader.is_some() => {
                self.members.remove(serde_json::from_slice::<Value>(body).ok()?["id"].as_str()?).into()
            }
            "/debug/vars" => json!({}),
            // SQL that changes nothing still counts as a write.
            "/db/load" if leader.is_some() && !body.starts_with(b"SQLite format") => {
                self.writes += 1;
                json!({ "results": [{}] })
            }
            "/boot" | "/db/load" if leader.is_some() && (path == "/db/load" || self.members.len() == 1) => {
                self.write(body);
                self.writes -= u64::from(path == "/boot"); // it bypasses the Raft log
                self.loads.push(body.to_vec());
                json!({ "results": [] })
            }
            _ => return None,
        };
        Some(answer.to_string().into_bytes())
    }
}
