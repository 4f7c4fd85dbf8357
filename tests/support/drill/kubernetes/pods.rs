//! Watches the pods of one namespace, so that their state can be read at any time without a request.

use std::collections::BTreeMap;
use std::io::BufRead as _;
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle, sleep};
use std::time::Duration;

use serde_json::Value;

use crate::drill::cluster::{Failure, Outcome, Pod};

use super::api::Api;

/// How long a watch lasts before it is started again. This is shorter than the limit for silence.
const WATCH_SECONDS: u32 = 60;

/// A pod of the StatefulSet.
#[derive(Debug, Clone)]
pub(super) struct Replica {
    pub(super) name: String,
    pub(super) pod: Pod,
    /// Its node, once it is scheduled.
    pub(super) node: Option<String>,
    /// The ids of its containers, or of those that ran last.
    pub(super) containers: Vec<String>,
    /// Whether a drill keeps it from being scheduled.
    pub(super) is_held: bool,
}

type Table = Arc<Mutex<BTreeMap<String, Replica>>>;

/// A thread that watches the pods until the proxy ends.
#[derive(Debug)]
pub(super) struct PodWatch {
    table: Table,
    thread: Option<JoinHandle<()>>,
}

impl PodWatch {
    /// Starts to watch. `on_change` gets each pod of the namespace whenever it changes.
    pub(super) fn start(api: Api, namespace: &str, on_change: impl Fn(&Value) + Send + 'static) -> Self {
        let table = Table::default();
        let follower =
            Follower { api, path: format!("/api/v1/namespaces/{namespace}/pods"), table: Arc::clone(&table) };
        let thread = thread::spawn(move || {
            // A watch may end at any time. When the list fails, the proxy has ended.
            while let Ok(version) = follower.list_with_retries(&on_change) {
                let _ = follower.watch(&version, &on_change);
            }
        });
        Self { table, thread: Some(thread) }
    }

    /// Returns the pods of all StatefulSets, by ordinal.
    pub(super) fn replicas(&self) -> Vec<Replica> {
        let table = self.table.lock().expect("no thread panics while it holds the lock");
        let mut replicas: Vec<_> = table.values().cloned().collect();
        replicas.sort_by_key(|replica| replica.pod.ordinal);
        replicas
    }

    /// Waits until the thread has ended. The proxy must have ended before.
    pub(super) fn join(&mut self) {
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

struct Follower {
    api: Api,
    path: String,
    table: Table,
}

impl Follower {
    /// Lists all pods. Tries again for a second, because the API server may be slow.
    fn list_with_retries(&self, on_change: &impl Fn(&Value)) -> Outcome<String> {
        let mut result = self.list(on_change);
        for _ in 0..5 {
            if result.is_ok() {
                break;
            }
            sleep(Duration::from_millis(200));
            result = self.list(on_change);
        }
        result
    }

    /// Lists all pods. Returns the version from which a watch has to start.
    fn list(&self, on_change: &impl Fn(&Value)) -> Outcome<String> {
        let list = self.api.get(&self.path)?;
        let items = list["items"].as_array().ok_or_else(|| Failure::new("a list without items"))?;
        items.iter().for_each(on_change);
        let replicas = items.iter().filter_map(read).map(|replica| (replica.name.clone(), replica)).collect();
        *self.table.lock().expect("no thread panics while it holds the lock") = replicas;
        Ok(list["metadata"]["resourceVersion"].as_str().unwrap_or_default().to_owned())
    }

    fn watch(&self, version: &str, on_change: &impl Fn(&Value)) -> Outcome {
        let path = format!("{}?watch=1&resourceVersion={version}&timeoutSeconds={WATCH_SECONDS}", self.path);
        for line in self.api.stream(&path)?.lines() {
            let event: Value = serde_json::from_str(&line?)?;
            let object = &event["object"];
            match event["type"].as_str() {
                Some("ADDED" | "MODIFIED") => {
                    on_change(object);
                    if let Some(replica) = read(object) {
                        self.table
                            .lock()
                            .expect("no thread panics while it holds the lock")
                            .insert(replica.name.clone(), replica);
                    }
                }
                Some("DELETED") => {
                    let name = object["metadata"]["name"].as_str().unwrap_or_default();
                    self.table.lock().expect("no thread panics while it holds the lock").remove(name);
                }
                // For example, the version is too old.
                _ => return Err(Failure::new(event)),
            }
        }
        Ok(())
    }
}

/// Reads a pod. Returns `None` if no StatefulSet owns it.
fn read(object: &Value) -> Option<Replica> {
    let (metadata, status) = (&object["metadata"], &object["status"]);
    metadata["ownerReferences"].as_array()?.iter().find(|owner| owner["kind"] == "StatefulSet")?;
    let name = metadata["name"].as_str()?;
    let containers = || status["containerStatuses"].as_array().into_iter().flatten();
    let terminating = metadata.get("deletionTimestamp").is_some();
    let conditions = status["conditions"].as_array();
    let restarts = containers().filter_map(|container| container["restartCount"].as_u64()).sum::<u64>();
    Some(Replica {
        name: name.to_owned(),
        pod: Pod {
            ordinal: name.rsplit('-').next()?.parse().ok()?,
            uid: metadata["uid"].as_str()?.to_owned(),
            address: status["podIP"].as_str().and_then(|address| address.parse().ok()),
            running: containers().any(|container| container["state"].get("running").is_some()),
            ready: !terminating && conditions.into_iter().flatten().any(is_ready),
            terminating,
            restarts: u32::try_from(restarts).unwrap_or(u32::MAX),
        },
        node: object["spec"]["nodeName"].as_str().map(str::to_owned),
        containers: containers().filter_map(|c| c["containerID"].as_str()).map(str::to_owned).collect(),
        is_held: object["status"]["conditions"].to_string().contains(super::scheduling::HELD),
    })
}

fn is_ready(condition: &Value) -> bool {
    condition["type"] == "Ready" && condition["status"] == "True"
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn object() -> Value {
        json!({
            "metadata": { "name": "rqdb-1", "uid": "u", "ownerReferences": [{ "kind": "StatefulSet" }] },
            "spec": {},
            "status": {
                "podIP": "10.0.0.1",
                "conditions": [{ "type": "Ready", "status": "True" }],
                "containerStatuses": [{ "containerID": "c", "restartCount": 2, "state": { "running": {} } }]
            }
        })
    }

    #[test]
    fn a_replica_is_read() {
        let replica = read(&object()).unwrap();
        assert_eq!((replica.pod.ordinal, replica.pod.restarts, replica.pod.ready), (1, 2, true));
        assert!(replica.pod.running && !replica.is_held);
    }

    #[test]
    fn a_pod_that_is_being_deleted_is_not_ready() {
        let mut object = object();
        object["metadata"]["deletionTimestamp"] = json!("2026-01-01T00:00:00Z");
        let pod = read(&object).unwrap().pod;
        assert!(pod.terminating && !pod.ready);
    }

    #[test]
    fn pods_without_a_statefulset_are_ignored() {
        let mut object = object();
        object["metadata"]["ownerReferences"][0]["kind"] = json!("ReplicaSet");
        assert!(read(&object).is_none());
    }
}
