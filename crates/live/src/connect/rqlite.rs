//! Requests to the rqlited of one pod, through the API server.

mod access;
mod download;
mod http;
mod link;
mod state;
mod tls;

use std::time::Duration;

use hyper::Method;
use rqchart::internal::views::{PodView, items};
use rqchart_core::internal::topology::HTTP_PORT;
use serde_json::{Value, json};
use tokio::io::DuplexStream;
use tokio::time::{Instant, timeout};

use crate::connect::kubernetes::{Api, Tunnel};
use crate::error::{Cause, Error, Result};

pub(crate) use access::{Access, Mounted, UserEntry, parse_users};
pub(crate) use download::Download;
pub(crate) use http::{Connection, IdleConnection, SqlBody};
pub(crate) use link::{Encoding, Link};
#[cfg(test)]
pub(crate) use state::Member;
pub(crate) use state::{NodeState, UploadCounts};

/// A part of rqlited's message if it can't take the snapshot that a backup begins with.
pub(crate) const SNAPSHOT_FAILED: &str = "pre-backup snapshot failed";

/// An open port, and the time that the API server has taken for it.
type Port = ((DuplexStream, Tunnel), Duration);

/// Whether an rqlited in a pod loads extensions of SQLite.
pub(crate) fn loads_extensions(pod: PodView<'_>) -> bool {
    pod.all_containers().any(|container| container.flag("extensions-path").is_some_and(|paths| !paths.is_empty()))
}

/// The rqlited of a pod.
#[derive(Clone)]
pub(crate) struct Node {
    pub(crate) api: Api,
    pub(crate) pod: String,
    pub(crate) access: Access,
    pub(crate) container: String,
    /// Whether to connect from inside the container, because no port can be forwarded.
    pub(crate) is_relayed: bool,
    pub(crate) cpu_limit_millis: Option<u64>,
    /// Whether it loads extensions of SQLite.
    pub(crate) has_extensions: bool,
}

impl Node {
    pub(crate) async fn connect(&self) -> Result<Connection<'_>> {
        Connection::start(self, self.open().await?).await
    }

    pub(crate) fn link(&self) -> Link {
        Link::new(self.api.connection.round_trip().unwrap_or_default(), self.cpu_limit_millis)
    }

    async fn open(&self) -> Result<(DuplexStream, Tunnel)> {
        if self.is_relayed {
            Box::pin(self.api.relay((&self.pod, &self.container), HTTP_PORT)).await
        } else {
            Box::pin(self.api.forward(&self.pod, HTTP_PORT)).await
        }
    }

    pub(crate) async fn open_within(&self, limit: Duration) -> Result<Port> {
        let begin = Instant::now();
        Ok((timeout(limit, self.open()).await.map_err(|_| self.silent())??, begin.elapsed()))
    }

    /// A slow way to the pod also delays its answer, so the limit grows with the time that the API server has taken.
    pub(crate) async fn state_through(&self, (stream, delay): Port, limit: Duration) -> Result<NodeState> {
        let ask = async { Connection::start(self, stream).await?.state().await };
        timeout(limit + 5 * delay, ask).await.map_err(|_| self.silent())?
    }

    pub(crate) async fn state(&self) -> Result<NodeState> {
        self.connect().await?.state().await
    }

    async fn get_json(&self, path: &str) -> Result<Value> {
        let answer = self.connect().await?.ask(Method::GET, path, "status", String::new()).await?;
        serde_json::from_slice(&answer).map_err(|error| self.broken(error))
    }

    /// Returns what rqlited has counted since it has started.
    async fn counters(&self, group: &str) -> Result<Value> {
        let mut answer = self.get_json(&format!("/debug/vars?key={group}")).await?;
        Ok(answer.get_mut(group).map_or_default(Value::take))
    }

    /// Returns whether this process has loaded the backup of `restore`, and nothing has changed its database since.
    /// It loads that backup itself only if its start script passes `-auto-restore` to it.
    pub(crate) async fn has_only_restored_rows(&self) -> Result<bool> {
        let store = self.counters("store").await?;
        if store["num_auto_restores"] != 1 || ["num_loads", "num_boots", "num_restores"].iter().any(|it| store[it] != 0)
        {
            return Ok(false);
        }
        let database = self.counters("db").await?;
        Ok(database["executions"] == 0 && database["requests"] == 0)
    }

    pub(crate) async fn upload_counts(&self) -> Result<UploadCounts> {
        let answer = self.counters("uploader").await?;
        let count = |name: &str| answer[name].as_u64().unwrap_or_default();
        Ok(UploadCounts { failed: count("num_uploads_fail"), found_in_store: count("num_uploads_skipped_id") })
    }

    /// Returns how many snapshots it has failed to store since its start, such as those from the leader with a wrong checksum.
    pub(crate) async fn failed_snapshots(&self) -> Result<u64> {
        Ok(self.counters("snapshot").await?["sink_errors"].as_u64().unwrap_or_default())
    }

    /// Removes a member. That also succeeds if it is none.
    pub(crate) async fn remove(&self, member: &str) -> Result<()> {
        let body = json!({ "id": member }).to_string();
        self.connect().await?.ask(Method::DELETE, "/remove", "remove", body).await.map(drop)
    }

    /// Sends a statement that changes nothing, but counts as a write. It needs only the permission to load.
    pub(crate) async fn write_nothing(&self) -> Result<()> {
        self.load_sql("SELECT 1").await
    }

    /// Sends statements as one write, with the permission to load. It doesn't report their errors.
    pub(crate) async fn load_sql(&self, sql: &str) -> Result<()> {
        self.connect().await?.ask(Method::POST, "/db/load", "load", sql.to_owned()).await.map(drop)
    }

    /// Transfers the leadership to a certain voter, or to any other.
    pub(crate) async fn step_down(&self, successor: Option<&str>) -> Result<()> {
        let body = successor.map_or_default(|id| json!({ "id": id }).to_string());
        self.connect().await?.ask(Method::POST, "/leader?wait", "leader-ops", body).await.map(drop)
    }

    /// Returns the members that answer this node.
    pub(crate) async fn reachable_members(&self) -> Result<Vec<String>> {
        self.members_that_are("reachable").await
    }

    /// Returns the leader, if that answers this node. Unlike its state, this doesn't wait for a write.
    pub(crate) async fn leader(&self) -> Result<Option<String>> {
        Ok(self.members_that_are("leader").await?.pop())
    }

    async fn members_that_are(&self, field: &str) -> Result<Vec<String>> {
        let answer = self.get_json("/nodes?nonvoters&ver=2&timeout=1s").await?;
        let reachable = items(&answer["nodes"]).filter(|member| member["reachable"] == true && member[field] == true);
        Ok(reachable.filter_map(|member| member["id"].as_str().map(str::to_owned)).collect())
    }

    /// Adds an entry to the log that changes nothing. All nodes then count the same index as their last one.
    pub(crate) async fn align(&self) -> Result<()> {
        let path = "/db/query?level=strong&q=SELECT%201";
        self.connect().await?.ask(Method::GET, path, "query", String::new()).await.map(drop)
    }

    fn silent(&self) -> Error {
        Error::no_answer(&self.pod)
    }

    fn broken(&self, error: impl Into<Cause>) -> Error {
        Error::cannot(&format!("reach rqlited in {}", self.pod), error)
    }
}

impl Connection<'_> {
    pub(crate) async fn state(&mut self) -> Result<NodeState> {
        let answer = self.ask(Method::GET, "/status", "status", String::new()).await?;
        NodeState::parse(&answer).map_err(|reason| Error::failed(format!("{} {reason}", self.node.pod)))
    }

    /// Runs a statement that writes. `Ok` means that the cluster has acknowledged it.
    pub(crate) async fn execute(&mut self, statement: &str) -> Result<()> {
        self.sql("/db/execute?timeout=3s", "execute", statement).await.map(drop)
    }

    /// Returns the rows of a query, from the node's own database.
    pub(crate) async fn query(&mut self, statement: &str) -> Result<Value> {
        Ok(self.sql("/db/query?level=none", "query", statement).await?["values"].take())
    }

    /// Sends statements to an endpoint, and returns the whole answer.
    pub(crate) async fn statements(&mut self, path: &str, permission: &str, statements: &[&str]) -> Result<Value> {
        let answer = self.ask(Method::POST, path, permission, json!(statements).to_string()).await?;
        Ok(serde_json::from_slice(&answer).unwrap_or_default())
    }

    async fn sql(&mut self, path: &str, permission: &str, statement: &str) -> Result<Value> {
        // Errors also come with the status 200.
        let answer = self.statements(path, permission, &[statement]).await?;
        let result = &answer["results"][0];
        match answer["error"].as_str().or(result["error"].as_str()) {
            None if result.is_object() => Ok(result.clone()),
            error => Err(Error::failed(format!("{} answers: {}", self.node.pod, error.unwrap_or("no result")))),
        }
    }
}
