//! Backs the data up before a change, and loads it afterwards.

use std::path::Path;
use std::time::Duration;

use rqchart_core::internal::{REPAIR_COPIES, volume_size_with};
use rqchart_core::plan::Action;

use crate::act::apply::run::Run;
use crate::act::restore::Source;
use crate::error::{Error, Result};
use crate::observe::content::Content;
use crate::observe::observation::{Phase, SeenPod};

/// For a backup that replaces the data, no client may write for this long after it.
const QUIET_PERIOD: Duration = Duration::from_secs(3);

impl Run<'_> {
    pub(super) async fn back_up(&mut self, set: &str, allows_writes: bool) -> Result<()> {
        let (options, release) = (&self.cluster.options, self.release_of(set).await?);
        let last_write = || options.retry(|| async { Ok(release.observe().await?.leader()?.1.write_index) });
        let file = release.name_for_saved(&self.options.backup_folder, &format!("{}-before-apply", self.release));
        let file = std::path::absolute(&file).map_err(|error| Error::file("write", &file, error))?;
        let before = last_write().await?;
        let content = release.back_up(&file).await?;
        if !allows_writes {
            tokio::time::sleep(QUIET_PERIOD).await;
            if last_write().await? != before {
                _ = std::fs::remove_file(&file);
                return Err(Error::refused(
                    "clients are writing, and this change would lose their rows. Stop them, and try again",
                ));
            }
        }
        options.step(&format!("Saved {} rows in {}", content.rows(), file.display()));
        self.journal.backup = Some(file);
        Ok(())
    }

    pub(super) async fn load(&self, set: &str) -> Result<()> {
        let release = self.release_of(set).await?;
        release.replace_data(&release.prepare_restore(Source::File(self.backup()?)).await?).await
    }

    /// Clients may have written since a run was interrupted. Its remaining steps would delete those rows.
    pub(in crate::act::apply) async fn check_backup_is_current(&self) -> Result<()> {
        let source = self.journal.remaining().find_map(|action| match action {
            Action::Load { backup, .. } => Some(backup.name.clone()),
            _ => None,
        });
        match source.filter(|_| self.journal.backup.is_some()) {
            Some(set) => self.check_no_newer_rows(&set).await,
            None => Ok(()),
        }
    }

    /// Fails if a table of some node has more rows than in the backup. The rows of `initSql` and `restore` don't count.
    pub(in crate::act::apply) async fn check_no_newer_rows(&self, set: &str) -> Result<()> {
        let backup = Content::read(self.backup()?, "the backup").await?;
        let newest = self.cluster.options.retry(|| async {
            let Some(release) = self.cluster.release_of(set).await? else { return Ok(None) };
            let current = release.observe().await?;
            let is_silent =
                |pod: &&SeenPod| pod.phase == Phase::Running && pod.unready.is_none() && pod.state.is_none();
            if let Some(pod) = current.seen.pods.iter().find(is_silent) {
                return Err(Error::no_answer(&pod.name));
            }
            let Some((pod, state)) = current.seen.leader().or(crate::judge::outage::newest(&current.seen)) else {
                return Ok(None);
            };
            let node = current.node(&pod.name)?;
            if release.has_only_initial_rows(node, state).await? == Some(true) {
                return Ok(None);
            }
            release.content_of(node, state).await.map(Some)
        });
        let tables = newest.await?.map(|content| content.tables).unwrap_or_default();
        match tables.iter().find(|(name, table)| table.rows > backup.tables.get(*name).map_or(0, |saved| saved.rows)) {
            Some((name, _)) => {
                Err(Error::refused(format!("clients have written rows that the backup lacks, into the table {name:?}")))
            }
            None => Ok(()),
        }
    }

    pub(in crate::act::apply) fn check_data_fits(&self, limit: u64) -> Result<()> {
        let file = self.backup()?;
        let size = std::fs::metadata(file).map_err(|error| Error::file("read", file, error))?.len();
        if size <= limit {
            return Ok(());
        }
        let megabytes = size.div_ceil(1_000_000);
        let needed = volume_size_with(size.saturating_mul(REPAIR_COPIES)).div_ceil(1_000_000);
        Err(Error::refused(format!("the database has {megabytes} MB, so it needs disks of at least {needed} MB")))
    }

    fn backup(&self) -> Result<&Path> {
        self.journal.backup.as_deref().ok_or_else(|| Error::refused("no step has taken a backup"))
    }
}
