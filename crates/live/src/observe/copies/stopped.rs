//! Checks the sources on a disk through its files, without asking its rqlited.

use super::SeenCopy;
use crate::connect::release::Release;
use crate::error::Result;
use crate::observe::backup_file::temporary;
use crate::observe::content::Examined;
use crate::observe::folder::Folder;
use crate::observe::integrity::Integrity;
use crate::observe::stored_snapshot::Compare;

impl Release {
    /// Checks all three sources of a pod that doesn't run.
    pub(crate) async fn read_disk(&self, folder: &Folder, copy: &mut SeenCopy) -> Result<()> {
        self.options.step(&format!("Checking the database file of {}", copy.pod));
        let file = temporary()?;
        match self.options.reconnect(|| folder.download_database(file.path())).await {
            Err(error) if error.is_damage() => copy.database = Integrity::Damaged(error.reason().to_owned()),
            Err(error) => return Err(error),
            Ok(_) => {
                let examined = Examined::read(file.path(), &format!("the database of {}", copy.pod)).await?;
                copy.add_download(file.path(), examined, self.has_extensions(), None).await;
            }
        }
        drop(file);
        copy.add_snapshot(self.check_snapshot(folder, Compare::Never).await);
        copy.log = Some(if copy.snapshot.damage().is_some() {
            Integrity::Unknown("rqlited can't read it without its snapshot".to_owned())
        } else {
            self.check_log_in(folder).await
        });
        Ok(())
    }

    pub(super) async fn check_log_in(&self, folder: &Folder) -> Integrity {
        self.options.step(&format!("Checking the Raft log of {}", folder.owner));
        let checked = self.options.reconnect(|| folder.check_log()).await;
        checked.unwrap_or_else(|error| Integrity::Unknown(error.reason().to_owned()))
    }
}
