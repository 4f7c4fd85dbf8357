//! A client that writes rows all the time, and remembers which were acknowledged.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use rqchart::internal::views::items;
use tokio::time::{sleep, timeout};

use crate::connect::cluster::Cluster;
use crate::connect::rqlite::Node;
use crate::error::{Error, Result};

/// `initSql` may have created other tables.
const TABLE: &str = "rqchart_test_rows";
const PAUSE: Duration = Duration::from_millis(100);
/// After this long without an answer, the next node is tried.
const TIMEOUT: Duration = Duration::from_secs(5);
/// This many rows go to one node before the next one has its turn.
const ROWS_PER_NODE: u64 = 20;

#[derive(Default)]
pub(super) struct Writer {
    log: Mutex<Log>,
}

#[derive(Default)]
struct Log {
    /// Each id is sent once, whatever the answer is.
    last_id: u64,
    acknowledged: BTreeSet<u64>,
    last_error: Option<Error>,
}

impl Writer {
    pub(super) async fn write(&self, cluster: &Cluster, release: &str) -> Infallible {
        loop {
            if let Err(error) = self.write_to_each_node(cluster, release).await {
                self.log().last_error = Some(error);
            }
            sleep(5 * PAUSE).await;
        }
    }

    async fn write_to_each_node(&self, cluster: &Cluster, release: &str) -> Result<()> {
        let current = cluster.release(Some(release)).await?.observe().await?;
        for pod in current.seen.in_contact().map(|(pod, _)| pod.name.clone()).collect::<Vec<_>>() {
            if let Err(error) = self.write_to(current.node(&pod)?).await {
                self.log().last_error = Some(error);
            }
        }
        current.leader().map(drop)
    }

    async fn write_to(&self, node: &Node) -> Result<()> {
        let silent = |_| Error::no_answer(&node.pod);
        let mut connection = timeout(TIMEOUT, node.connect()).await.map_err(silent)??;
        if self.log().acknowledged.is_empty() {
            let create = format!("CREATE TABLE IF NOT EXISTS {TABLE} (id INTEGER PRIMARY KEY)");
            timeout(TIMEOUT, connection.execute(&create)).await.map_err(silent)??;
        }
        for _ in 0..ROWS_PER_NODE {
            self.log().last_id += 1;
            let id = self.log().last_id;
            let insert = format!("INSERT INTO {TABLE} VALUES ({id})");
            timeout(TIMEOUT, connection.execute(&insert)).await.map_err(silent)??;
            self.log().acknowledged.insert(id);
            sleep(PAUSE).await;
        }
        Ok(())
    }

    pub(super) fn acknowledged(&self) -> BTreeSet<u64> {
        self.log().acknowledged.clone()
    }

    /// Fails unless more rows than these have been acknowledged.
    pub(super) fn check_more_than(&self, rows: usize) -> Result<()> {
        let log = self.log();
        if log.acknowledged.len() > rows {
            return Ok(());
        }
        Err(log.last_error.clone().unwrap_or_else(|| Error::failed("no answer")).after("no row can be written"))
    }

    fn log(&self) -> MutexGuard<'_, Log> {
        self.log.lock().expect("no holder panics")
    }
}

/// Fails unless the node's own database has all these rows.
pub(super) async fn check_rows(node: &Node, expected: &BTreeSet<u64>) -> Result<()> {
    let rows = node.connect().await?.query(&format!("SELECT id FROM {TABLE}")).await?;
    let ids: BTreeSet<_> = items(&rows).filter_map(|row| row[0].as_u64()).collect();
    match expected.difference(&ids).count() {
        0 => Ok(()),
        missing => Err(Error::failed(format!("{} lacks {missing} of {} acknowledged rows", node.pod, expected.len()))),
    }
}
