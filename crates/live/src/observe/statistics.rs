//! Compares the statistics from which SQLite's query planner chooses an index. With other ones, a write can give a pod other rows.

use std::time::Duration;

use futures_util::future::try_join_all;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use crate::connect::rqlite::Node;
use crate::error::{Error, Result};
use crate::observe::gather::LiveObservation;

/// The statements that remove the statistics. Without the second, the connection for writes would still use them.
pub(crate) const REMOVAL: &str = "DROP TABLE IF EXISTS sqlite_stat1; PRAGMA writable_schema = RESET";
/// In this time, a follower applies a client's `ANALYZE`.
const CATCHING_UP: Duration = Duration::from_secs(2);
const PATIENCE: Duration = Duration::from_secs(10);

/// Returns whether the pods that follow the leader have different statistics. Fails if no user may query them.
pub(crate) async fn differ(current: &LiveObservation) -> Result<bool> {
    let nodes: Vec<_> = current.seen.in_contact().filter_map(|(pod, _)| current.node(&pod.name).ok()).collect();
    let differ_now = || async {
        let all = try_join_all(nodes.iter().map(|node| read(node)).collect::<Vec<_>>()).await?;
        Ok::<_, Error>(all.iter().any(|own| *own != all[0]))
    };
    if nodes.len() < 2 || !differ_now().await? {
        return Ok(false);
    }
    sleep(CATCHING_UP).await;
    differ_now().await
}

/// Returns null if the node has none.
async fn read(node: &Node) -> Result<Value> {
    let rows = async {
        let mut connection = node.connect().await?;
        if connection.query("SELECT 1 FROM sqlite_master WHERE name = 'sqlite_stat1'").await?.is_null() {
            return Ok(Value::Null);
        }
        connection.query("SELECT tbl, idx, stat FROM sqlite_stat1 ORDER BY 1, 2").await
    };
    timeout(PATIENCE, rows).await.map_err(|_| Error::no_answer(&node.pod))?
}
