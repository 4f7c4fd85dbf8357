//! Downloads the database of a running node, without harming its stored snapshot.
//!
//! rqlited begins a plain download with a snapshot, which would store any damage of the database. So it is only asked for one if
//! the database is known to be intact. Otherwise it copies the database on its volume, and sends that copy.

use std::path::Path;
use std::time::Duration;

use futures_util::FutureExt as _;
use rqchart_core::internal::capacity::size_text;

use crate::connect::release::Release;
use crate::connect::rqlite::{Download, Encoding, Node, NodeState, SNAPSHOT_FAILED};
use crate::error::{Error, Result};
use crate::observe::folder::Folder;
use crate::observe::integrity::{Integrity, is_damage};
use crate::options::Progress;

const MEASURING: Duration = Duration::from_secs(10);
/// The room for what clients write during a copy.
const SPARE_BYTES: u64 = 16 << 20;

impl Release {
    /// Writes the database of a node into a file, without a check. The file has each write that `state` counts.
    ///
    /// With `must_lead`, the node refuses unless it is the leader.
    pub(crate) async fn download(&self, node: &Node, state: &NodeState, must_lead: bool, file: &Path) -> Result<()> {
        let takes_no_snapshot = state.wal_bytes == 0 && state.has_stored_all_writes();
        if (takes_no_snapshot || may_take_snapshot(node).boxed().await)
            && let Some(download) = self.begin_plain(node, state, must_lead).boxed().await?
        {
            return self.save_download(download, state, file).await;
        }
        self.download_copy(node, state, must_lead, file).boxed().await
    }

    /// Like [`download`](Self::download), and never causes a snapshot.
    pub(crate) async fn download_copy(
        &self,
        node: &Node,
        state: &NodeState,
        must_lead: bool,
        file: &Path,
    ) -> Result<()> {
        let needed = state.database_bytes.saturating_add(state.wal_bytes).saturating_add(SPARE_BYTES);
        let disk = self.disk(self.container_of(&node.pod), MEASURING).await.unwrap_or_default();
        // A full volume would stop rqlited.
        if disk.map_or(state.lacks_room_for_copy, |disk| disk.free_bytes < needed) {
            let advice =
                format!("A copy needs {} on the volume of {}. Enlarge the volumes", size_text(needed), node.pod);
            let read = download_files(node, file).await;
            return read.map_err(|error| if error.is_damage() { error } else { error.and(&advice) });
        }
        match node.connect().await?.back_up_by_copy(must_lead, node.link().first_encoding()).await {
            Ok(download) => self.save_download(download, state, file).await,
            Err(error) if is_damage(error.reason()) => Err(Error::damaged(error.reason().to_owned())),
            Err(error) => Err(error),
        }
    }

    /// Returns `None` if the node can't move all writes into its database file.
    async fn begin_plain<'n>(
        &self,
        node: &'n Node,
        state: &NodeState,
        must_lead: bool,
    ) -> Result<Option<Download<'n>>> {
        let download = match self.begin_in_best_encoding(node, state, must_lead).await {
            // A long read or an open transaction prevents the snapshot. A busy node only needs time.
            Err(error) if !error.is_busy() && error.to_string().contains(SNAPSHOT_FAILED) => return Ok(None),
            download => download?,
        };
        // rqlited sends an old file without an error if its WAL was deleted.
        let is_complete = state.has_stored_all_writes() || node.state().await?.snapshot_index >= state.write_index;
        Ok(is_complete.then_some(download))
    }

    async fn begin_in_best_encoding<'n>(
        &self,
        node: &'n Node,
        state: &NodeState,
        must_lead: bool,
    ) -> Result<Download<'n>> {
        let encoding = node.link().first_encoding();
        let mut first = node.connect().await?.back_up(must_lead, encoding).await?;
        if !first.needs_gzip(state.database_bytes).await? {
            return Ok(first);
        }
        drop(first);
        // The node is busy until it notices the end of the first download.
        let compressed = || async { node.connect().await?.back_up(must_lead, Encoding::Gzip).await };
        self.options.retry_while_busy(Duration::ZERO, compressed).await
    }

    async fn save_download(&self, download: Download<'_>, state: &NodeState, file: &Path) -> Result<()> {
        let total = |bytes: u64| bytes.max(state.database_bytes);
        download.save(file, |bytes| self.options.report(Progress::Copied { bytes, total: total(bytes) })).await
    }
}

/// Whether a node finds its database intact, and its pod has no sign of a change by another program.
pub(crate) async fn may_take_snapshot(node: &Node) -> bool {
    let folder = Folder::beside(node);
    let (integrity, differs) = tokio::join!(Integrity::ask(node), folder.differs_from_snapshot());
    integrity.is_intact() && !differs
}

/// Reads the database file and its WAL, which needs no room on the volume.
async fn download_files(node: &Node, file: &Path) -> Result<()> {
    let folder = Folder::beside(node);
    if let Some(name) = folder.deleted_files().await?.iter().find(|name| name.starts_with("db.")) {
        return Err(Error::damaged(format!("{name} of {} was deleted", node.pod)));
    }
    let snapshots = folder.list_snapshots().await?;
    let downloaded = folder.download_database_in("data", file).await;
    if folder.list_snapshots().await? != snapshots {
        return Err(Error::failed(format!("the database file of {} changes while it is read", node.pod)));
    }
    let name = |error: Error| Error::damaged(format!("the database of {} {}", node.pod, error.reason()));
    downloaded.map_err(|error| if error.is_damage() { name(error) } else { error })
}
