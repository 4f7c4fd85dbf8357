//! Replaces the disk of one pod.

use std::path::Path;

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;

use crate::connect::release::Release;
use crate::error::{Result, answered, permitted};
use crate::judge::recovery::Refill;
use crate::judge::spare;
use crate::observe::folder::Folder;
use crate::observe::observation::SeenPod;

impl Release {
    pub(super) async fn rebuild(&self, name: &str, refill: &Refill, save_as: &Path) -> Result<()> {
        // First, so that a damaged leader stops answering clients, and its saved data has its last writes.
        let leader = self.prepare_refill(name, refill).await?;
        self.save_replaced_disk(name, refill, save_as).await?;
        let current = self.observe().await?;
        if current.seen.pod(name).is_some_and(SeenPod::has_data) {
            self.options.step(&format!("Saving the database of {name} in {}", save_as.display()));
            if let Err(error) = answered(self.save_unchecked(&current, name, save_as).await)? {
                self.options.step(&format!("  That file isn't written: {}", error.reason()));
            }
        }
        let seen = self.observe_in_detail().await?.seen;
        spare::check_rebuild(&seen, name)?;
        seen.check_leader_is(leader)?;
        let old = seen.pod(name).expect("it was checked");
        self.options.step(&format!("Deleting {name} and its disk"));
        // The claim stays until its pod is gone.
        if let Some(claim) = &old.claim {
            self.guard()
                .await?
                .delete::<PersistentVolumeClaim>(&claim.name, &claim.uid, DeleteParams::background())
                .await?;
        }
        self.note_repair(Some(name)).await?;
        self.replace_pod(name).await
    }

    /// Saves a disk, unless an intact quorum has all its rows, and no earlier data was set aside on it.
    pub(super) async fn save_replaced_disk(&self, name: &str, refill: &Refill, save_as: &Path) -> Result<()> {
        let current = self.observe_in_detail().await?;
        if refill.is_redundant
            && let Ok(node) = current.node(name)
            && permitted(Folder::beside(node).set_aside_folders().await)?.unwrap_or_default().is_empty()
        {
            return Ok(());
        }
        self.save_disks(&current, &[name.to_owned()], save_as).await
    }
}
