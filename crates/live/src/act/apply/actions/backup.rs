//! Backs the data up before a change, and loads it afterwards.

use std::path::{Path, PathBuf};

use rqchart_core::internal::{REPAIR_COPIES, volume_size_with};
use rqchart_core::plan::Action;

use crate::act::apply::run::Run;
use crate::act::clients::Position;
use crate::act::final_backup::{clients_are_writing, clients_have_written};
use crate::connect::gate::Reason;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::observe::backup_file::Source;
use crate::observe::content::Content;

impl Run<'_> {
    pub(super) async fn back_up(&mut self, set: &str, allows_writes: bool) -> Result<()> {
        let release = self.release_of(set).await?;
        let file = self.new_file(&release, "before-apply")?;
        let content = if allows_writes {
            release.back_up_committed_rows(&file).await?
        } else {
            self.back_up_for_load(release, set, &file).await?
        };
        self.cluster.options.step(&format!("Saved {} rows in {}", content.rows(), file.display()));
        self.journal.backup = Some(file);
        Ok(())
    }

    async fn back_up_for_load(&mut self, release: Release, set: &str, file: &Path) -> Result<Content> {
        // After a move, the clients that a person hasn't stopped would go on writing to the old cluster.
        let is_move = self.load_target().is_none_or(|target| target != set);
        if !(if is_move { release.becomes_quiet().await? } else { release.keep_clients_away().await? }) {
            return Err(clients_are_writing());
        }
        if is_move && self.journal.loads_backup() {
            release.close_services().await?;
        }
        let (content, position) = Box::pin(release.back_up_for_load(file)).await?;
        self.journal.backup_index = Some(position.last_index);
        self.backed_up = Some((release, position));
        Ok(content)
    }

    /// Runs before each step that changes the cluster. From the first one after the backup on, the database may be empty.
    pub(in crate::act::apply) async fn leave_backed_up_state(&mut self) -> Result<()> {
        let Some((release, position)) = self.backed_up.clone() else { return Ok(()) };
        if self.journal.unloaded_backup().is_some() {
            // A person may have taken long for a step between.
            release.check_no_writes(&position).await?;
        }
        self.backed_up = None;
        if self.closure() == Some(Reason::AwaitingData) && self.load_target() == Some(&release.voters().name) {
            self.cluster.gate(self.release).set_reason(Reason::AwaitingData).await?;
        }
        Ok(())
    }

    pub(super) async fn load(&mut self, set: &str) -> Result<()> {
        let release = self.release_of(set).await?;
        let restore = release.prepare_load(Source::File(self.backup()?)).await?;
        let mut loaded = None;
        if !self.journal.skips_load {
            let last_check = async {
                let position = Box::pin(self.check_no_newer_rows(set)).await?;
                position.ok_or_else(|| Error::failed(format!("no pod of {set} answers")))
            };
            loaded = Some(Box::pin(release.load_backup(&restore, last_check)).await?);
            self.journal.skips_load = true;
            self.save_revision().await?;
        }
        release.finish_load(&restore, loaded).await?;
        // Later steps may check the Services.
        self.cluster.gate(self.release).open().await
    }

    /// Clients may have written since a run was interrupted. Its remaining steps could delete those rows before the load sees them.
    pub(in crate::act::apply) async fn check_backup_is_current(&mut self) -> Result<()> {
        let source = self.journal.remaining().find_map(|action| match action {
            Action::Load { backup, .. } => Some(backup.name.clone()),
            _ => None,
        });
        match source.filter(|_| self.journal.unloaded_backup().is_some() && !self.journal.keeps_data) {
            Some(set) => self.check_no_newer_rows(&set).await.map(drop),
            None => Ok(()),
        }
    }

    /// The load checks its own cluster, as late as it can.
    pub(super) async fn check_before_load(&mut self, set: &str) -> Result<()> {
        if self.journal.skips_load || self.load_target().is_some_and(|target| target == set) {
            return Ok(());
        }
        self.check_no_newer_rows(set).await.map(drop)
    }

    /// Fails if clients have changed a database since the backup, and saves it. Returns `None` if no pod has data.
    async fn check_no_newer_rows(&mut self, set: &str) -> Result<Option<Position>> {
        // It was checked when it was saved, perhaps with an extension that the release has lost since.
        let backup = Content::read(self.backup()?, "the backup", true).await?;
        let has_same_log = self.journal.keeps_data || self.load_target().is_some_and(|target| target != set);
        let index = self.journal.backup_index.filter(|_| has_same_log);
        let newest = self.cluster.options.retry(|| async {
            let Some(release) = self.cluster.release_of(set).await? else { return Ok(None) };
            let file = self.new_file(&release, "newer")?;
            Ok(release.compare_with_backup(&backup, index, &file).await?.map(|since| (since, file)))
        });
        match newest.await? {
            Some((since, file)) if since.is_newer => Err(self.refuse_load(set, file)),
            newest => Ok(newest.map(|(since, _)| since.position)),
        }
    }

    /// Returns the error about newer data in a file. The journal decides what the end of the run advises.
    fn refuse_load(&mut self, set: &str, file: PathBuf) -> Error {
        let error = clients_have_written(&file);
        if self.journal.keeps_data {
            self.journal.skips_load = true;
            let rows = self.cluster.commands(self.release).status_rows();
            return error.and(&format!(
                "The database keeps that data. But the change can have dropped rows, or left the pods with different ones. \
                 This compares them, and names the repair: {rows}"
            ));
        }
        if self.load_target().is_some_and(|target| target != set) {
            self.journal.backup = Some(file); // it has all rows of the old cluster
        }
        error.and("Stop the clients that have reached it, as through the headless Service")
    }

    fn load_target(&self) -> Option<&String> {
        self.journal.actions().find_map(|action| match action {
            Action::Load { cluster, .. } => Some(&cluster.set.name),
            _ => None,
        })
    }

    pub(in crate::act::apply) fn new_file(&self, release: &Release, subject: &str) -> Result<PathBuf> {
        let file = release.name_for_saved(&self.options.backup_folder, &format!("{}-{subject}", self.release));
        std::path::absolute(&file).map_err(|error| Error::file("write", &file, error))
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
