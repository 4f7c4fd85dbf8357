//! Stands in for the rqlited of each pod. It knows members, a quorum and the bytes of each database, but no SQL.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

#[derive(Debug, Default)]
pub struct MockCluster {
    pub members: BTreeSet<String>,
    /// The database of each pod that has one.
    pub disks: BTreeMap<String, Vec<u8>>,
    /// The path of requests, or the last argument of commands, that fail.
    pub failing: Option<&'static str>,
    /// Whether a pod has stopped that the quorum needed.
    pub has_lost_quorum: bool,
    running: BTreeSet<String>,
}

impl MockCluster {
    pub(super) fn start(&mut self, pod: &str) {
        self.running.insert(pod.to_owned());
        let first = || self.members.is_empty().then(|| self.disks.get(pod).cloned().unwrap_or_default());
        if let Some(database) = self.leader().map(|leader| self.disks[leader].clone()).or_else(first) {
            self.members.insert(pod.to_owned());
            self.disks.insert(pod.to_owned(), database);
        }
    }

    pub(super) fn stop(&mut self, pod: &str) {
        self.running.remove(pod);
        self.has_lost_quorum |= self.leader().is_none();
    }

    fn leader(&self) -> Option<&String> {
        let mut up = self.members.intersection(&self.running).filter(|pod| self.disks.contains_key(*pod));
        if up.clone().count() * 2 > self.members.len() { up.next() } else { None }
    }

    /// Runs a command of which only the last argument is known, and returns whether it has succeeded.
    pub(super) fn run(&mut self, pod: &str, argument: &str) -> bool {
        if self.failing == Some(argument) {
            return false;
        }
        if argument == "lead" {
            self.members.clear();
            [pod.to_owned()].into_iter().chain(self.running.clone()).for_each(|pod| self.start(&pod));
        }
        true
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
                let index = u8::from(disk.is_some());
                let raft = json!({
                    "state": if leader.is_some_and(|it| it == pod) { "Leader" } else { "Follower" }, "last_log_term": index,
                    "last_log_index": index, "last_snapshot_index": index, "commit_index": index, "applied_index": index,
                });
                json!({ "build": { "version": format!("v{}", crate::version::rqlite()) }, "store": {
                    "addr": address(pod), "raft": raft, "nodes": nodes, "fsm_index": index, "db_applied_index": index,
                    "leader": { "node_id": leader, "addr": leader.map(|it| address(it)) }, "sqlite3": { "db_size": disk.map(Vec::len) },
                } })
            }
            "/nodes" => json!({ "nodes": nodes }),
            "/db/backup" => return disk.cloned(),
            "/db/query" => json!({ "results": [{}] }),
            "/remove" if leader.is_some() => {
                self.members.remove(serde_json::from_slice::<Value>(body).ok()?["id"].as_str()?).into()
            }
            "/boot" if self.members.len() == 1 => self.disks.insert(pod.to_owned(), body.to_vec()).is_some().into(),
            _ => return None,
        };
        Some(answer.to_string().into_bytes())
    }
}
