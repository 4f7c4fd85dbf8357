//! The files of rqlited on a pod's volume, reached through commands in a container.

use std::path::Path;

use crate::connect::kubernetes::Api;
use crate::connect::rqlite::Node;
use crate::error::{Error, Result};
use crate::observe::backup_file::temporary_wal;
use crate::observe::content::has_local_cause;
use crate::observe::exits;
use crate::observe::integrity::Integrity;

const SCRIPT: &str = include_str!("folder.sh");

/// The volume of a pod's database.
#[derive(Clone)]
pub(crate) struct Folder {
    api: Api,
    /// The pod whose disk it is.
    pub(crate) owner: String,
    /// The pod that runs the commands.
    pod: String,
    container: String,
}

impl Folder {
    /// `at` has the names of a pod and of its container that mounts the volume.
    pub(crate) fn new(api: &Api, owner: &str, at: (&str, &str)) -> Self {
        Self { api: api.clone(), owner: owner.to_owned(), pod: at.0.to_owned(), container: at.1.to_owned() }
    }

    pub(crate) fn beside(node: &Node) -> Self {
        Self::new(&node.api, &node.pod, (&node.pod, &node.container))
    }

    /// Returns the names of the pod and of the container.
    pub(crate) fn container(&self) -> (&str, &str) {
        (&self.pod, &self.container)
    }

    /// Returns the list that `stored_snapshot` parses. It changes with each snapshot.
    pub(crate) async fn list_snapshots(&self) -> Result<String> {
        self.run(&["snapshots"]).await
    }

    /// Returns the names of the files that somebody has deleted while rqlited uses them.
    pub(crate) async fn deleted_files(&self) -> Result<Vec<String>> {
        self.lines("deleted").await
    }

    /// Whether the pod finds a reason to compare its database file with its stored snapshot. It can miss damage, as in a stored WAL.
    pub(crate) async fn differs_from_snapshot(&self) -> bool {
        self.run(&["compare"]).await.is_ok_and(|output| output == "differs")
    }

    /// Lets another rqlited open a copy of the Raft log. The stored snapshot must be intact.
    pub(crate) async fn check_log(&self) -> Result<Integrity> {
        let output = self.run(&["try-start"]).await?;
        let (result, log) = output.split_once('\n').unwrap_or((&output, ""));
        Ok(match result {
            "started" => Integrity::Intact,
            "no log" => Integrity::Damaged("is empty or missing".to_owned()),
            "no room" => Integrity::Unknown("the volume has no room for a copy".to_owned()),
            _ => {
                let last_words = exits::last_lines(log).pop().unwrap_or_default();
                if exits::has_failed_on_data(log) {
                    Integrity::Damaged(format!("can't be opened: {last_words}"))
                } else {
                    Integrity::Unknown(format!("a second rqlited doesn't start: {last_words}"))
                }
            }
        })
    }

    /// Downloads the database with its WAL as one file. Returns when it was last written.
    pub(crate) async fn download_database(&self, file: &Path) -> Result<String> {
        let folder = self.run(&["database"]).await?;
        if folder.is_empty() {
            return Err(Error::damaged("is missing".to_owned()));
        }
        let time = self.run(&["time", &folder]).await?;
        self.download_database_in(&folder, file).await.map(|()| time)
    }

    /// Downloads the database in a folder of the volume, with its WAL, as one file.
    ///
    /// The message of an error about damage completes a sentence that begins with the database.
    pub(crate) async fn download_database_in(&self, folder: &str, file: &Path) -> Result<()> {
        let wal = temporary_wal(file)?;
        self.download(&format!("{folder}/db.sqlite"), file).await?;
        self.download(&format!("{folder}/db.sqlite-wal"), &wal).await?;
        let path = file.to_owned();
        let merge = move || rusqlite::Connection::open(path)?.pragma_update(None, "journal_mode", "DELETE");
        let merged = tokio::task::spawn_blocking(merge).await.expect("it returns its errors");
        merged.map_err(merge_error)
    }

    /// Downloads a file by its path on the volume. One that doesn't exist is empty.
    pub(crate) async fn download(&self, path: &str, to: &Path) -> Result<()> {
        self.api.download(self.container(), SCRIPT, &["read", path], to).await
    }

    /// Writes all folders that may have rows into a tar archive. Returns `false` if there are none.
    pub(crate) async fn download_archive(&self, to: &Path) -> Result<bool> {
        let folders = self.lines("folders-with-rows").await?;
        if folders.is_empty() {
            return Ok(false);
        }
        // A snapshot changes the database file, so the archive would have parts of two versions.
        let snapshots = self.list_snapshots().await?;
        let packed = self.pack("pack", &folders, to).await;
        if self.list_snapshots().await? == snapshots {
            return packed.map(|()| true);
        }
        self.pack("pack-copy", &folders, to).await.map(|()| true)
    }

    async fn pack(&self, task: &str, folders: &[String], to: &Path) -> Result<()> {
        let mut arguments = vec![task];
        arguments.extend(folders.iter().map(String::as_str));
        self.api.download(self.container(), SCRIPT, &arguments, to).await
    }

    /// Returns the folders into which a repair or a script has moved earlier data.
    pub(crate) async fn set_aside_folders(&self) -> Result<Vec<String>> {
        self.lines("set-aside-folders").await
    }

    /// Runs a task of `folder.sh`, and returns its short output.
    pub(crate) async fn run(&self, arguments: &[&str]) -> Result<String> {
        Ok(self.api.run(self.container(), SCRIPT, arguments, self.api.connection.timeout).await?.trim().to_owned())
    }

    async fn lines(&self, task: &str) -> Result<Vec<String>> {
        Ok(self.run(&[task]).await?.lines().map(str::to_owned).collect())
    }
}

/// Returns the error for a WAL that SQLite couldn't move into its database.
pub(super) fn merge_error(error: rusqlite::Error) -> Error {
    if has_local_cause(&error) {
        Error::cannot("merge a WAL", error)
    } else {
        Error::damaged(format!("is damaged: {error}"))
    }
}
