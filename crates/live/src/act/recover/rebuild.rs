//! Replaces the disk of one pod.

use std::path::Path;

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;

use crate::connect::release::Release;
use crate::error::{ErrorKind, Result};
use crate::judge::recovery::Refill;
use crate::judge::spare;
use crate::observe::observation::SeenPod;

impl Release {
    pub(super) async fn rebuild(&self, name: &str, refill: &Refill, save_as: &Path) -> Result<()> {
        // First, so that a damaged leader stops answering clients, and its saved data has its last writes.
        let leader = self.prepare_refill(name, refill).await?;
        if self.observe().await?.seen.pod(name).is_some_and(SeenPod::has_data) {
            self.options.step(&format!("Saving the data of {name} in {}", save_as.display()));
            self.save_unchecked(name, save_as).await.map_err(|error| match error.kind() {
                ErrorKind::Forbidden => error,
                _ => error.and(&format!("To go on without a backup, delete the claim and the pod of {name} yourself")),
            })?;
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
}
