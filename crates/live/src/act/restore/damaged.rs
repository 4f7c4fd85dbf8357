//! Lets the only pod of a release start empty if rqlited can't open its data, so that a backup can be loaded.

use std::path::Path;

use futures_util::FutureExt as _;

use super::Restore;
use crate::connect::gate::Reason;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::room;
use crate::observe::content::Content;

impl Release {
    /// Returns what was saved beside the archive. There is no such file if the volume has no database.
    pub(super) async fn start_empty(&self, restore: &Restore, save_as: &Path) -> Result<Content> {
        let mut current = self.observe_before_restore().await?;
        let name = current.seen.only_pod_if_damaged().ok_or_else(Error::cluster_changed)?.name.clone();
        let measure = self.with_folder(&current, &name, |folder| async move {
            self.disk(folder.container(), self.options.timeout).await
        });
        current.seen.pods[0].disk = measure.boxed().await?;
        room::check_restore(&current.seen, restore.content.bytes, true)?;
        self.save_disks(&current, std::slice::from_ref(&name), save_as).await?;
        let saved = self.save_beside_archives(save_as).await?;
        // Without this, `status` would call the empty database healthy after an interruption.
        self.record_load(&current.seen).await?;
        self.gate().set_reason(Reason::AwaitingData).await?;
        self.set_data_aside(&current, &name).boxed().await?;
        self.options.step(&format!("Restarting {name} without data"));
        self.replace_pod(&name).await?;
        self.wait_for_all_pods().await.map(|_| saved)
    }
}
