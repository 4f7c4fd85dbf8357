//! Loads the scheduled backup that a new release starts from. It is the last step of the database.

use super::run::Run;
use crate::error::{Error, Result};
use crate::observe::backup_file::Source;
use crate::observe::revision::FirstBackup;

impl Run<'_> {
    pub(super) async fn load_first_backup(&mut self) -> Result<()> {
        let Some(backup) = self.journal.unfinished_first_backup().cloned() else { return Ok(()) };
        self.announce(self.journal.done + 1, &backup.step_text());
        self.save_revision().await?;
        self.close_services_again().await?;
        let release = self.cluster.options.retry(|| self.cluster.release(Some(self.release))).await?;
        let restore = match self.options.first_copy.clone() {
            Some(copy) => release.prepare_checked(copy.name, copy.file, copy.content).await?,
            None => release.prepare_restore(Source::Scheduled(&backup.name)).await?,
        };
        let mut loaded = None;
        if !backup.is_loaded {
            let file = self.new_file(&release, "before-restore")?;
            loaded = Some(release.load_backup(&restore, release.save_writes(None, &restore.content, &file)).await?);
            self.journal.first_backup = Some(FirstBackup { is_loaded: true, ..backup });
            self.save_revision().await?;
        }
        release.finish_load(&restore, loaded).await?;
        self.revision.stranded_pods.clear();
        release.warn_of_early_backups().await;
        // Before the revision ends, so that the same command can still open the Services.
        release.gate().open().await?;
        self.journal.first_backup.iter_mut().for_each(|backup| backup.is_done = true);
        Ok(())
    }

    pub(super) fn with_awaited_backup(&self, error: Error) -> Error {
        let Some(name) = self.journal.awaited_backup() else { return error };
        let list = self.cluster.commands(self.release).rqchart("backup", "--list");
        error.and(&format!(
            "The release waits for the backup {name}, and the next apply loads it. To load another one, name it in --from-copy: {list}"
        ))
    }
}
