//! Brings lost rows back from a backup, while clients go on.
//!
//! All decisions are made on this machine, with the backup and a download of the running database:
//!
//! 1. `diff` finds the missing and changed rows of a table, and `scope` the tables that a selection affects.
//! 2. `candidates` reads how those rows refer to each other, and `choice` decides which return, and in which order.
//! 3. `writer` runs their `statements` and the `frame` on the download. `side_effects` and `full_text` check the result.
//! 4. `script` cuts the statements into transactions, and `send` runs them on the cluster.
//!
//! Clients write meanwhile. So each statement fails or does nothing if the database isn't as it expects.

mod candidates;
mod choice;
mod comparison;
mod diff;
mod failure;
mod frame;
mod full_text;
mod journal;
mod literal;
mod plan;
mod rehearsal;
mod report;
mod schema;
mod scope;
mod script;
mod selection;
mod send;
mod side_effects;
mod statements;
mod triggers;
mod workspace;
mod writer;

use std::path::{Path, PathBuf};

use futures_util::FutureExt as _;
use tempfile::TempDir;

use crate::act::sql::{SqlEndpoint, SqlInput, largest_request};
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::observe::backup_file::{self, Fetched, Source};
use crate::observe::scheduled::newest;
use crate::options::Options;
use plan::Rules;
use workspace::Workspace;

pub use comparison::{BackupComparison, TableComparison};
pub use report::{LeftOutRows, RowRestore, TableRestore};
pub use selection::RowSelection;
pub use send::{RestoredRows, send_rows};

/// A pod needs this much free room anyway, so smaller writes aren't worth a measurement.
const SMALL_WRITE: u64 = 1 << 20;

/// The two SQLite files that are compared. Both paths are absolute.
#[derive(Debug, Clone)]
pub struct RowFiles {
    /// What messages call the backup.
    pub name: String,
    /// The backup. It isn't changed.
    pub backup: PathBuf,
    /// A download of the running database. Planning leaves other files beside it, and spoils it for another plan.
    pub present: PathBuf,
}

/// The files of a comparison. The temporary ones are deleted when this is dropped, also while a blocking task reads them.
struct Downloads {
    files: RowFiles,
    _backup: Fetched,
    _folder: TempDir,
}

impl RowFiles {
    /// Counts what differs in each table.
    ///
    /// # Errors
    /// If a file can't be read.
    pub async fn compare(self) -> Result<BackupComparison> {
        let compare = move || Ok(comparison::compare(&Workspace::open(&self.backup, &self.present)?, &self.name));
        tokio::task::spawn_blocking(compare).await.expect("it returns its errors")
    }

    /// Plans a restore for a cluster, and rehearses it.
    ///
    /// # Errors
    /// As for [`Release::prepare_row_restore`].
    pub async fn plan(
        self,
        selection: &RowSelection,
        cluster: &impl SqlEndpoint,
        options: &Options,
    ) -> Result<RowRestore> {
        let rules = Rules {
            checks_foreign_keys: cluster.checks_foreign_keys(),
            largest_transaction: largest_request(cluster),
            options: options.clone(),
        };
        let selection = selection.clone();
        let plan = move || plan::plan(&self.name, &self.backup, &self.present, &selection, &rules);
        Ok(tokio::task::spawn_blocking(plan).await.expect("it returns its errors")?)
    }
}

impl Release {
    /// Compares a backup with the running database, and counts the missing, changed and newer rows of each table. Changes nothing.
    ///
    /// It downloads the running database into the temporary folder.
    ///
    /// # Errors
    /// If the backup is missing or damaged, or as for [`back_up`](Self::back_up).
    pub async fn compare_backup(&self, source: Source<'_>) -> Result<BackupComparison> {
        let downloads = self.download_both(source).boxed().await?;
        downloads.files.clone().compare().await
    }

    /// Finds the selected rows that a backup has and the running database lacks, and tries their statements on a download. Changes nothing.
    ///
    /// What a foreign key has deleted or unlinked with these rows returns too. A row is [left out](RowRestore::left_out) if its parent
    /// stays missing. The same holds if its parent has changed, unless [`Options::allow`](crate::Options::allow) has `reused-keys`.
    ///
    /// # Errors
    /// As for [`compare_backup`](Self::compare_backup). Also if the selection has mistakes, a key is taken, a trigger would
    /// change these rows or newer ones, or a disk is too full. Changed columns and random triggers are [obstacles](Error::obstacles).
    pub async fn prepare_row_restore(&self, source: Source<'_>, selection: &RowSelection) -> Result<RowRestore> {
        let (downloads, endpoint) =
            tokio::join!(self.download_both(source).boxed(), self.sql_endpoint(SqlInput::Script).boxed());
        let downloads = downloads?;
        let restore = downloads.files.clone().plan(selection, &endpoint?, &self.options).await?;
        if restore.bytes > SMALL_WRITE {
            self.check_room_for_writes(restore.bytes).await?;
        }
        Ok(restore)
    }

    /// Brings the rows back, while clients go on. It overwrites no row, and only those values that the comparison has seen.
    ///
    /// That is one transaction if the pods' memory allows it. Otherwise parents come first, and [`Progress::Copied`](crate::Progress::Copied)
    /// follows each transaction. After an error or an interruption, prepare the same selection again, and restore that.
    ///
    /// # Errors
    /// If there is no leader, or a client has taken a key or changed the schema since the comparison. The message says what was written.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(release: rqchart_live::Release) -> Result<(), rqchart_live::Error> {
    /// use rqchart_live::{RowSelection, Source};
    ///
    /// let mut selection = RowSelection::table("orders");
    /// selection.condition = Some("customer = 7".to_owned());
    /// let restore = release.prepare_row_restore(Source::File("rqdb.sqlite".as_ref()), &selection).await?;
    /// println!("these triggers will run: {:?}", restore.triggers);
    /// println!("{} rows are back", release.restore_rows(&restore).await?.inserted);
    /// # Ok(())
    /// # }
    /// ```
    pub async fn restore_rows(&self, restore: &RowRestore) -> Result<RestoredRows> {
        if restore.transactions == 0 {
            return Ok(RestoredRows::default());
        }
        // The leader may have changed while a person has read the plan.
        let mut endpoint = self.sql_endpoint(SqlInput::Script).boxed().await?;
        self.options.step("Writing the rows");
        send_rows(&mut endpoint, restore, &self.options).boxed().await
    }

    async fn download_both(&self, source: Source<'_>) -> Result<Downloads> {
        let folder =
            TempDir::with_prefix("rqchart-").map_err(|error| Error::cannot("create a temporary folder", error))?;
        let absolute = |path: &Path| std::path::absolute(path).map_err(|error| Error::file("read", path, error));
        let present = absolute(&folder.path().join("present.sqlite"))?;
        let backup = match source {
            // A file is checked during the download.
            Source::File(path) => {
                let check = backup_file::check_given(path, self.has_extensions(), &self.options);
                tokio::try_join!(check, self.download_present(&present))?.0
            }
            Source::Scheduled(name) => self.fetch_before_download(Some(name), &present).await?,
            Source::LatestScheduled => self.fetch_before_download(None, &present).await?,
        };
        let files = RowFiles { name: backup.name.clone(), backup: absolute(backup.file.path())?, present };
        Ok(Downloads { files, _backup: backup, _folder: folder })
    }

    /// The pod for the store can take a while to start, and the download should be recent.
    async fn fetch_before_download(&self, wanted: Option<&str>, present: &Path) -> Result<Fetched> {
        let cron_job = self.required_cron_job().await?;
        let backup = newest::fetch(&self.jobs(), &cron_job, wanted).boxed().await?;
        self.options.check_held(&backup)?;
        self.download_present(present).await.map(|()| backup)
    }

    async fn download_present(&self, file: &Path) -> Result<()> {
        self.options.step("Downloading the running database");
        // Without the rows of an open transaction, they would count as missing.
        match self.back_up_or_diagnose(file).await?.gaps.first() {
            Some(gap) => Err(Error::refused(format!("the running database can't be compared. {gap}"))),
            None => Ok(()),
        }
    }
}
