//! Compares the database of each node with the backup that was loaded.

use futures_util::future::try_join_all;

use super::Restore;
use crate::act::backup::state_after;
use crate::connect::release::Release;
use crate::connect::rqlite::{Encoding, Node, NodeState};
use crate::error::{Error, Result};
use crate::judge::comparison::{Difference, NotCompared};
use crate::observe::backup_file::temporary;
use crate::observe::content::Content;
use crate::observe::gather::LiveObservation;
use crate::observe::page_hash::PageHash;

impl Release {
    /// `last_write` is the highest write index that the load explains, if that is known.
    pub(super) async fn check_nodes(
        &self,
        current: &LiveObservation,
        restore: &Restore,
        last_write: Option<u64>,
    ) -> Result<()> {
        let index = current.leader()?.1.database_index;
        let nodes: Vec<_> = current.seen.in_contact().map(|(pod, _)| current.node(&pod.name)).collect::<Result<_>>()?;
        let hashes: Vec<_> = nodes.iter().map(|node| self.hash_after(node, index)).collect();
        let hashes = try_join_all(hashes).await?;
        let mut wrong = Vec::new();
        for (node, hash) in nodes.into_iter().zip(hashes) {
            if hash.as_ref() == Some(&restore.pages) {
                continue;
            }
            self.options.step(&format!("  Downloading the database of {} to compare its rows", node.pod));
            let compare = || async { self.different_tables(node, &state_after(node, index).await?, restore).await };
            let tables = self.options.retry(compare).await?;
            if !tables.is_empty() && Some(self.position().await?.write_index) > last_write {
                return self.compare_with_each_other().await;
            }
            wrong.extend((!tables.is_empty()).then(|| format!("{} in {tables:?}", node.pod)));
        }
        self.check_none_differs("from the backup", &wrong)
    }

    /// See [`Restore::pods_to_download`].
    pub(super) async fn pods_to_download(&self, current: &LiveObservation) -> u64 {
        let has_run_commands = current.seen.pods.iter().any(|pod| pod.disk.is_some());
        let may_exec = |verb| self.api.is_allowed("", "pods/exec", verb);
        if has_run_commands || tokio::try_join!(may_exec("get"), may_exec("create")) == Ok((true, true)) {
            return 0;
        }
        current.seen.sets.iter().map(|set| u64::from(set.usual_replicas())).sum()
    }

    /// Waits until a node has applied a log index, and returns the hash of all its rows if its pod can tell it.
    async fn hash_after(&self, node: &Node, index: u64) -> Result<Option<PageHash>> {
        self.options.step(&format!("Comparing {} with the backup", node.pod));
        let state = self.options.retry(|| state_after(node, index)).await?;
        let hash = async {
            if state.wal_bytes > 0 {
                // A backup begins with a snapshot, which moves the WAL into the file.
                node.connect().await?.back_up(false, Encoding::Plain).await?;
            }
            PageHash::read_in_pod(node, &state).await
        };
        Ok(Box::pin(hash).await.ok())
    }

    /// The leader has loaded the backup, so pods that agree with it have it, too.
    async fn compare_with_each_other(&self) -> Result<()> {
        self.options.step("Clients have written since the load, so the pods are compared with each other");
        let rows = self.options.retry(|| async { self.compare_rows().await }).await?;
        for NotCompared { pod, reason } in &rows.not_compared {
            self.options.warn(&format!("{pod} wasn't compared: {reason}"));
        }
        // With a default such as `random()`, each write makes the pods differ.
        let is_explained =
            |it: &Difference| !it.tables.is_empty() && it.tables.iter().all(|table| table.cause.is_some());
        let unexplained = rows.different.into_iter().filter(|it| !is_explained(it));
        self.check_none_differs("from the others", &unexplained.map(|it| it.pod).collect::<Vec<_>>())
    }

    fn check_none_differs(&self, from: &str, pods: &[String]) -> Result<()> {
        if pods.is_empty() {
            return Ok(());
        }
        let rows = self.commands().status_rows();
        Err(Error::failed(format!("these pods differ {from}: {}", pods.join("; ")))
            .and(&format!("This names the repair: {rows}")))
    }

    /// A node usually has the same pages as the backup, which is already checked. Only other files are read row by row.
    async fn different_tables(&self, node: &Node, state: &NodeState, restore: &Restore) -> Result<Vec<String>> {
        let file = temporary()?;
        self.download(node, state, false, file.path()).await?;
        if PageHash::read_file(file.path()).await? == restore.pages {
            return Ok(Vec::new());
        }
        let content = Content::read(file.path(), &format!("the backup of {}", node.pod), node.has_extensions).await?;
        Ok(content.differences(&restore.content))
    }
}
