//! What must hold after a change or an incident.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::Value;

use super::client::Client;
use super::namespace::{Namespace, text};
use crate::drill::kubernetes::program;
use crate::drill::{Failure, Outcome};
use crate::writer::Writer;

/// The limit for updating all pods. Only a change that fails waits that long.
pub const ROLLOUT: Duration = Duration::from_secs(360);
/// The limit for an election, or for a node to catch up.
pub const SETTLING: Duration = Duration::from_secs(60);
/// The label of the pods of other databases in a release's namespace.
pub const BYSTANDER: &str = "bystander";

/// Repeats a check until it passes. Returns its last failure when the time is up.
pub fn eventually<T>(limit: Duration, mut check: impl FnMut() -> Outcome<T>) -> Outcome<T> {
    let start = Instant::now();
    loop {
        match check() {
            Err(_) if start.elapsed() < limit => sleep(Duration::from_millis(1500)),
            result => return result,
        }
    }
}

pub fn require(holds: bool, otherwise: impl FnOnce() -> String) -> Outcome {
    if holds { Ok(()) } else { Err(Failure::new(otherwise())) }
}

/// Checks that each StatefulSet has its pods, that they are updated down to its partition, and that all pods are Ready.
pub fn pods_are_ready(namespace: &Namespace) -> Outcome {
    for set in namespace.list("statefulsets")? {
        let number = |pointer| set.pointer(pointer).and_then(Value::as_u64).unwrap_or_default();
        let (wanted, partition) = (number("/spec/replicas"), number("/spec/updateStrategy/rollingUpdate/partition"));
        let (pods, ready) = (number("/status/replicas"), number("/status/readyReplicas"));
        let updated = number("/status/updatedReplicas");
        let is_current = number("/status/observedGeneration") == number("/metadata/generation");
        require(is_current && pods == wanted && ready == wanted && updated + partition >= wanted, || {
            format!("{} needs {wanted} pods, and has {pods}: {ready} Ready, {updated} updated", set["metadata"]["name"])
        })?;
    }
    let pods = namespace.list("pods")?;
    pods.iter().filter(|pod| text(pod, "/metadata/ownerReferences/0/kind") != "Job").try_for_each(|pod| {
        let stays = pod["metadata"]["deletionTimestamp"].is_null();
        require(is_ready(pod) && stays, || format!("{} isn't Ready", pod["metadata"]["name"]))
    })
}

/// Whether a pod or a node is Ready.
pub fn is_ready(object: &Value) -> bool {
    let mut conditions = object["status"]["conditions"].as_array().into_iter().flatten();
    conditions.any(|condition| condition["type"] == "Ready" && condition["status"] == "True")
}

/// Checks that the Service takes several writes in a row, and that it and every node return the same rows, with all acknowledged ones.
pub fn database_is_whole(client: &Client<'_>, writer: &Writer) -> Outcome {
    let service = client.service()?;
    eventually(SETTLING, || (0..4).try_for_each(|_| client.insert(service, writer)))
        .map_err(|failure| failure.context("writing through the Service"))?;
    eventually(SETTLING, || has_all(&ids(&common_rows(client, |_| true)?), writer))
}

/// Checks that the Service and every Ready node return the same rows, with all acknowledged ones. It writes nothing.
pub fn rows_are_kept(client: &Client<'_>, writer: &Writer) -> Outcome {
    eventually(SETTLING, || has_all(&ids(&common_rows(client, is_ready)?), writer))
}

/// Returns the leader's rows, if each of the chosen nodes has the same ones.
pub fn common_rows(client: &Client<'_>, is_chosen: fn(&Value) -> bool) -> Outcome<Vec<Value>> {
    let rows = client.rows(client.service()?).map_err(|failure| failure.context("reading through the Service"))?;
    let mut pods = nodes(client.namespace)?;
    pods.retain(|pod| client.is_own(pod) && is_chosen(pod));
    require(!pods.is_empty(), || "there is no node to compare".to_owned())?;
    for pod in &pods {
        let name = text(pod, "/metadata/name");
        let own = client.own_rows(pod).map_err(|failure| failure.context(name))?;
        require(own == rows, || format!("{name} has {} rows that differ from the leader's {}", own.len(), rows.len()))?;
    }
    Ok(rows)
}

/// Checks that some running node has all acknowledged rows.
pub fn rows_are_on_a_node(clients: &[&Client<'_>], writer: &Writer) -> Outcome {
    let pods = nodes(clients[0].namespace)?;
    let mut answers = pods.iter().flat_map(|pod| clients.iter().filter_map(|client| client.own_rows(pod).ok()));
    require(answers.any(|rows| has_all(&ids(&rows), writer).is_ok()), || "no node has all acknowledged rows".to_owned())
}

/// Whether a SQLite file in a folder or below it has all acknowledged rows.
pub fn rows_are_in_a_backup(folder: &Path, table: &str, writer: &Writer) -> bool {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).any(|path| {
        if path.is_dir() {
            return rows_are_in_a_backup(&path, table, writer);
        }
        let query = ["sqlite3", "-readonly", &path.to_string_lossy(), &format!("SELECT id FROM {table}")];
        let output = program::run(&query, "", SETTLING).unwrap_or_default();
        has_all(&output.lines().filter_map(|id| id.parse().ok()).collect(), writer).is_ok()
    })
}

/// Returns the pods that run rqlite.
pub fn nodes(namespace: &Namespace) -> Outcome<Vec<Value>> {
    let mut pods = namespace.list("pods")?;
    pods.retain(|pod| pod["metadata"]["labels"]["statefulset.kubernetes.io/pod-name"].is_string());
    pods.retain(|pod| pod["metadata"]["labels"][BYSTANDER].is_null());
    Ok(pods)
}

pub fn ids(rows: &[Value]) -> BTreeSet<u64> {
    rows.iter().filter_map(|row| row[0].as_u64()).collect()
}

fn has_all(ids: &BTreeSet<u64>, writer: &Writer) -> Outcome {
    let acknowledged = writer.acknowledged();
    let missing = acknowledged.difference(ids).count();
    require(missing == 0, || format!("{missing} of {} acknowledged rows are missing", acknowledged.len()))?;
    require(writer.deleted().is_disjoint(ids), || "a row is back whose deletion was acknowledged".to_owned())
}
