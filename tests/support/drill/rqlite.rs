//! Requests to one rqlite node: its members, Raft state, version and rows, as this node reports them. Nothing is retried.

use std::collections::BTreeSet;
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde_json::{Value, json};

use super::cluster::{Cluster, Failure, Outcome, SetRole};
use super::http::{Request, Response};
use crate::bulk;

/// The drills' table.
pub const TABLE: &str = "drill";

/// The limit for one answer.
const TIMEOUT: Duration = Duration::from_secs(3);
/// The limit for a request that writes many pages.
const LONG_TIMEOUT: Duration = Duration::from_secs(30);

/// A member of the cluster, as `/nodes` shows it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Member {
    /// The node id.
    pub id: String,
    /// Whether it votes.
    pub voter: bool,
    /// Whether it is the leader, according to the node that answered.
    pub leader: bool,
}

impl Member {
    /// Returns the pod of this member, by its id.
    pub fn pod(&self) -> Option<(SetRole, u32)> {
        let (set, ordinal) = self.id.rsplit_once('-')?;
        let role = if set.ends_with("-readers") { SetRole::Readers } else { SetRole::Voters };
        Some((role, ordinal.parse().ok()?))
    }
}

/// The Raft state that a node reports about itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RaftState {
    /// Whether it is the leader.
    pub leads: bool,
    /// Its term.
    pub term: u64,
    /// The number of voters in its latest configuration. 0 if it has no data.
    pub voters: usize,
    /// Whether it is in that configuration itself.
    pub member: bool,
}

/// Returns the members that this node knows.
///
/// # Errors
/// When it doesn't answer, or the answer has another form.
pub fn members(cluster: &dyn Cluster, ordinal: u32) -> Outcome<Vec<Member>> {
    let answer = get(cluster, ordinal, "/nodes?nonvoters&ver=2&timeout=1s")?;
    let nodes = answer["nodes"].as_array().ok_or_else(|| Failure::new(format!("no members in {answer}")))?;
    let read = |node: &Value| Member {
        id: node["id"].as_str().unwrap_or_default().to_owned(),
        voter: node["voter"] == true,
        leader: node["leader"] == true,
    };
    let mut members: Vec<_> = nodes.iter().map(read).collect();
    members.sort();
    Ok(members)
}

/// Returns this node's Raft state.
///
/// # Errors
/// When it doesn't answer, or the answer has another form.
pub fn raft_state(cluster: &dyn Cluster, ordinal: u32) -> Outcome<RaftState> {
    let raft = get(cluster, ordinal, "/status?key=store.raft")?;
    let configuration = raft["latest_configuration"].as_str().unwrap_or_default();
    let me = get(cluster, ordinal, "/status?key=store.node_id")?;
    let id = format!("ID:{} ", me.as_str().unwrap_or_default());
    Ok(RaftState {
        leads: raft["state"] == "Leader",
        term: raft["term"].as_u64().unwrap_or_default(),
        voters: configuration.matches("Suffrage:Voter").count(),
        member: configuration.contains(&id),
    })
}

/// Returns the ids of all rows in this node's own database (`level=none`: without asking the leader).
///
/// # Errors
/// When it does not answer, or has no such table.
pub fn row_ids(cluster: &dyn Cluster, ordinal: u32) -> Outcome<BTreeSet<u64>> {
    let rows = query(cluster, ordinal, "level=none", &format!("SELECT id FROM {TABLE}"))?;
    Ok(rows.iter().filter_map(|row| row[0].as_u64()).collect())
}

/// Returns the rows of a query. `options` are those of the URL, such as `level=strong`.
///
/// # Errors
/// When the node doesn't answer or refuses.
pub fn query(cluster: &dyn Cluster, ordinal: u32, options: &str, statement: &str) -> Outcome<Vec<Value>> {
    match post(cluster, ordinal, &format!("/db/query?{options}"), &json!([statement]), TIMEOUT)?[0]["values"].take() {
        Value::Array(rows) => Ok(rows),
        _ => Ok(Vec::new()),
    }
}

/// Executes statements (rqlite's JSON) through this node. `Ok` means that they were acknowledged.
///
/// # Errors
/// When it doesn't answer or a statement failed. The write may still have happened.
pub fn execute(cluster: &dyn Cluster, ordinal: u32, statements: &Value) -> Outcome {
    write(cluster, ordinal, statements).map(drop)
}

/// The same as [`execute`], but returns the list of results.
///
/// # Errors
/// See [`execute`].
pub fn write(cluster: &dyn Cluster, ordinal: u32, statements: &Value) -> Outcome<Value> {
    post(cluster, ordinal, "/db/execute?timeout=2s", statements, TIMEOUT)
}

/// Returns the list of results in a response, if all statements have succeeded. For a write, that is its acknowledgement.
pub fn results(response: Response) -> Outcome<Value> {
    let mut answer: Value = serde_json::from_str(&body(response)?)?;
    let results = answer["results"].as_array().ok_or_else(|| Failure::new(format!("no results in {answer}")))?;
    // A node without a leader answers 200, with an error and an empty list.
    if results.is_empty() || answer.get("error").is_some() || results.iter().any(|r| r.get("error").is_some()) {
        return Err(Failure::new(answer));
    }
    Ok(answer["results"].take())
}

/// Makes this node take a snapshot, and remove all entries but one from its log.
///
/// # Errors
/// When it doesn't answer, or has no new rows.
pub fn cut_log(cluster: &dyn Cluster, ordinal: u32) -> Outcome {
    send_text(cluster, ordinal, &Request::post("/snapshot?trailing_logs=1", "", LONG_TIMEOUT)).map(drop)
}

/// Makes this node the leader, unless it leads already.
///
/// # Errors
/// When it doesn't lead afterwards.
pub fn make_leader(cluster: &dyn Cluster, ordinal: u32) -> Outcome {
    let leads = |ordinal: &u32| raft_state(cluster, *ordinal).is_ok_and(|state| state.leads);
    // Only the leader can be asked: the node itself would refuse its own name.
    let leader = cluster.pods().into_iter().map(|pod| pod.ordinal).find(leads);
    if let Some(leader) = leader.filter(|leader| *leader != ordinal) {
        let body = json!({ "id": get(cluster, ordinal, "/status?key=store.node_id")? }).to_string();
        send_text(cluster, leader, &Request::post("/leader?wait", &body, TIMEOUT))?;
    }
    if leads(&ordinal) { Ok(()) } else { Err(Failure::new("it doesn't lead")) }
}

/// Adds the table `ballast` with so many rows, each of which fills a page of 4 KiB. The statements in the log stay short.
///
/// # Errors
/// When the node doesn't answer or refuses.
pub fn add_ballast(cluster: &dyn Cluster, ordinal: u32, rows: u32) -> Outcome {
    const BATCH: usize = 2000;
    let create = "CREATE TABLE ballast (id INTEGER PRIMARY KEY, total INTEGER NOT NULL DEFAULT 0, text TEXT)";
    execute(cluster, ordinal, &json!([create]))?;
    for first in (0..rows).step_by(BATCH) {
        let insert = format!(
            "WITH RECURSIVE n(id) AS (SELECT {first} UNION ALL SELECT id + 1 FROM n WHERE id + 1 < {rows} LIMIT {BATCH}) \
             INSERT INTO ballast(id, text) SELECT id, id || printf('%.3900c', char(97 + id % 26)) FROM n"
        );
        execute_long(cluster, ordinal, &insert)?;
    }
    Ok(())
}

/// Executes a statement that writes many pages.
pub fn execute_long(cluster: &dyn Cluster, ordinal: u32, statement: &str) -> Outcome {
    post(cluster, ordinal, "/db/execute", &json!([statement]), LONG_TIMEOUT).map(drop)
}

/// Checks the table of [`bulk`] in this node's own database.
pub fn check_bulk(cluster: &dyn Cluster, ordinal: u32) -> Outcome {
    bulk::check(|query| Ok(post(cluster, ordinal, "/db/query?level=none", &json!([query]), LONG_TIMEOUT)?[0].take()))
}

/// Returns the version of rqlite that this node runs, such as `10.2.7`.
///
/// # Errors
/// When it doesn't answer, or the answer has another form.
pub fn version(cluster: &dyn Cluster, ordinal: u32) -> Outcome<String> {
    let answer = get(cluster, ordinal, "/status?key=build.version")?;
    let version = answer.as_str().and_then(|version| version.strip_prefix('v'));
    version.map(str::to_owned).ok_or_else(|| Failure::new(format!("no version in {answer}")))
}

/// Returns the time of a pod's clock, in seconds since 1970.
///
/// # Errors
/// When the pod doesn't answer.
pub fn unix_time(cluster: &dyn Cluster, ordinal: u32) -> Outcome<i64> {
    let time: Time = serde_json::from_value(get(cluster, ordinal, "/status")?["node"]["current_time"].take())?;
    Ok(time.0.as_second())
}

fn get(cluster: &dyn Cluster, ordinal: u32, path: &str) -> Outcome<Value> {
    Ok(serde_json::from_str(&send_text(cluster, ordinal, &Request::get(path, TIMEOUT))?)?)
}

/// Sends statements, and returns their results.
fn post(cluster: &dyn Cluster, ordinal: u32, path: &str, statements: &Value, timeout: Duration) -> Outcome<Value> {
    results(cluster.http(ordinal, &Request::post(path, &statements.to_string(), timeout))?)
}

fn send_text(cluster: &dyn Cluster, ordinal: u32, request: &Request<'_>) -> Outcome<String> {
    body(cluster.http(ordinal, request)?)
}

pub(crate) fn body(response: Response) -> Outcome<String> {
    if response.status != 200 {
        return Err(Failure::new(format!("{}: {}", response.status, response.body.trim())));
    }
    Ok(response.body)
}
