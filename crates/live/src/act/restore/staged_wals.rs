//! Makes each node store its staged WALs before its database is replaced.
//!
//! Raft refuses a snapshot from a change of the members until the next write. rqlited then keeps the WAL of that snapshot for its next
//! one, also across a load. That snapshot would mix pages of the old database into the new one, for each pod that is filled from it.

use std::time::Duration;

use futures_util::future::join_all;

use super::load::RETRIES;
use crate::act::backup::state_after;
use crate::connect::release::Release;
use crate::connect::rqlite::{Encoding, Node};
use crate::error::{Result, answered};

/// rqlited takes no snapshot while its WAL is empty. This changes a page, but no row and no table.
const TOUCH: &str = "CREATE VIEW rqchart_snapshot AS SELECT 1; DROP VIEW rqchart_snapshot";

/// How long a follower may take to apply that write, or to end another snapshot.
const PATIENCE: Duration = Duration::from_secs(5);

impl Release {
    /// Returns how many entries it has added to the Raft log. A damaged or busy node doesn't stop the load that may repair it.
    pub(super) async fn store_staged_wals(&self) -> Result<u64> {
        let current = self.options.retry_for(RETRIES, || self.observe()).await?;
        // A new cluster must stay without a write, which would upload its empty database.
        if current.seen.states().all(|(_, state)| state.has_stored_all_writes()) {
            return Ok(0);
        }
        let write = async {
            let (leader, _) = current.leader()?;
            leader.load_sql(TOUCH).await?;
            leader.state().await
        };
        let Ok(state) = answered(write.await)? else { return Ok(0) };
        let nodes = current.seen.in_contact().filter_map(|(pod, _)| current.node(&pod.name).ok());
        let snapshots: Vec<_> = nodes.map(|node| self.take_snapshot(node, state.database_index)).collect();
        join_all(snapshots).await;
        Ok(1)
    }

    /// Lets a node take a snapshot as soon as it has applied a log index.
    pub(crate) async fn take_snapshot(&self, node: &Node, index: u64) -> Result<()> {
        let attempt = || async {
            state_after(node, index).await?;
            // A backup begins with a snapshot, and needs no other permission.
            node.connect().await?.back_up(false, Encoding::Plain).await.map(drop)
        };
        self.options.retry_for(PATIENCE, attempt).await
    }
}
