//! Lets the only pod of a release start empty if rqlited can't open its data, so that a backup can be loaded.

use std::path::Path;

use super::Restore;
use crate::connect::gate::Reason;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::room;
use crate::observe::content::Content;

impl Release {
    /// Returns what was saved. There is no file if the volume has no database.
    pub(super) async fn start_empty(&self, restore: &Restore, save_as: &Path) -> Result<Content> {
        let mut current = self.observe_before_restore().await?;
        if current.seen.only_pod_if_damaged().is_none() {
            return Err(Error::cluster_changed());
        }
        let pod = &current.pods[0];
        let volume = self.open_volume(pod).await?;
        current.seen.pods[0].disk = self.disk(volume.container(), self.options.timeout).await?;
        room::check_restore(&current.seen, restore.content.bytes, true)?;
        let saved = self.save_volume_unchecked(&volume, save_as).await?.unwrap_or_default();
        // Without this, `status` would call the empty database healthy after an interruption.
        self.record_load(&current.seen).await?;
        self.gate().set_reason(Reason::AwaitingData).await?;
        let folder = volume.set_data_aside().await?;
        self.options
            .step(&format!("Restarting {} without data. Its old files are in {folder}: delete them later", pod.name));
        self.replace_pod(&pod.name).await?;
        self.wait_for_all_pods().await.map(|_| saved)
    }
}
