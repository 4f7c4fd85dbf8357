//! Takes the backup that a change loads afterwards, and finds out whether clients have written since.

use std::path::Path;

use futures_util::FutureExt as _;

use super::clients::Position;
use crate::connect::release::Release;
use crate::connect::rqlite::NodeState;
use crate::error::{Error, Result};
use crate::judge::outage;
use crate::observe::content::Content;
use crate::observe::observation::{Phase, SeenPod};

/// A database, compared with an earlier backup.
pub(super) struct Since {
    pub(super) position: Position,
    /// Whether clients have changed it. It was saved then.
    pub(super) is_newer: bool,
}

impl Release {
    /// Saves the right rows of a database whose clients are quiet. Returns them, and how far the Raft log has come.
    pub(super) async fn back_up_for_load(&self, file: &Path) -> Result<(Content, Position)> {
        let current = self.options.retry(|| async {
            let current = self.observe().await?;
            current.leader().map(|(leader, state)| (Position::new(leader, state), state.clone()))
        });
        let (position, state) = current.await?;
        self.check_no_transaction(&state)?;
        let content = self.back_up_right_rows(file).boxed().await?;
        if let Err(error) = self.check_no_writes(&position).await {
            _ = std::fs::remove_file(file);
            return Err(error);
        }
        Ok((content, position))
    }

    pub(super) async fn check_no_writes(&self, since: &Position) -> Result<()> {
        if since.is_unchanged_in(&self.position().await?) { Ok(()) } else { Err(clients_are_writing()) }
    }

    /// Compares the database with a backup, and saves it in a new file if clients have changed it. Returns `None` if no pod has data.
    ///
    /// `backup_index` is the backup's place in the Raft log, if the pods still have that log. Without a later write, the rows can
    /// differ all the same: a pod that applies its log with other settings gets other results.
    pub(super) async fn compare_with_backup(
        &self,
        backup: &Content,
        backup_index: Option<u64>,
        file: &Path,
    ) -> Result<Option<Since>> {
        let current = self.observe().await?;
        let is_silent = |pod: &&SeenPod| pod.phase == Phase::Running && pod.unready.is_none() && pod.state.is_none();
        if let Some(pod) = current.seen.pods.iter().find(is_silent) {
            return Err(Error::no_answer(&pod.name));
        }
        let Some((pod, state)) = current.seen.leader().or(outage::newest(&current.seen)) else { return Ok(None) };
        self.check_no_transaction(state)?;
        let node = current.node(&pod.name)?;
        let is_newer =
            Some(state.write_index) > backup_index && self.save_if_newer((node, state), backup, file).await?;
        Ok(Some(Since { position: Position::new(node, state), is_newer }))
    }

    /// No backup has the writes that have joined an open transaction.
    fn check_no_transaction(&self, state: &NodeState) -> Result<()> {
        if !state.open_transaction {
            return Ok(());
        }
        Err(Error::refused(format!(
            "a client's transaction is open, and this change would lose all writes since its BEGIN. This says how to end it: {}",
            self.commands().status()
        )))
    }
}

pub(super) fn clients_are_writing() -> Error {
    Error::refused("clients are writing, and this change would lose their rows. Stop them, and try again")
}

pub(super) fn clients_have_written(file: &Path) -> Error {
    Error::refused(format!(
        "clients have written since the backup, so it wasn't loaded. The newer data is in {}",
        file.display()
    ))
}
