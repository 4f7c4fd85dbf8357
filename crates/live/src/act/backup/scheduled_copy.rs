//! Saves a backup of `backup.scheduled` in a file.

use std::path::Path;

use super::{keep, new_part};
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::observe::backup_file::Fetched;
use crate::observe::content::Content;
use crate::observe::scheduled::newest;

/// A scheduled backup that was saved in a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SavedCopy {
    /// Its name in the store.
    pub name: String,
    /// What it contains.
    pub content: Content,
}

impl Release {
    /// Downloads a backup of `backup.scheduled` into a new SQLite file, decrypted and checked. Only its owner may read the file.
    ///
    /// `copy` is as in [`Source::Scheduled`](crate::Source::Scheduled), and `None` means the newest backup. This starts a pod for a
    /// moment, and changes nothing. The database needn't run.
    ///
    /// # Errors
    /// If the file exists, or the backup is missing, damaged, or encrypted with another key.
    #[doc(hidden)]
    pub async fn save_scheduled_copy(&self, copy: Option<&str>, file: &Path) -> Result<SavedCopy> {
        let part = new_part(file)?;
        let cron_job = self.required_cron_job().await?;
        let Fetched { name, file: checked, content, held } =
            Box::pin(newest::fetch(&self.jobs(), &cron_job, copy)).await?;
        for warning in &held {
            self.options.warn(warning);
        }
        // The temporary file may be on another file system.
        tokio::fs::copy(checked.path(), part.path()).await.map_err(|error| Error::file("write", file, error))?;
        keep(part, file)?;
        Ok(SavedCopy { name, content })
    }
}
