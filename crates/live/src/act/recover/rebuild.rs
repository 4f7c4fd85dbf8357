//! Replaces the disk of one pod.

use std::path::Path;

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;

use crate::connect::release::Release;
use crate::error::{ErrorKind, Result};
use crate::judge::recovery;
use crate::observe::backup_file::temporary;
use crate::observe::content::Content;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::SeenPod;
use crate::observe::rows::Comparison;

impl Release {
    /// Fails unless the rows that replace the disk of a pod are intact. That downloads the database of another pod.
    pub(super) async fn check_source_of_rows(
        &self,
        current: &LiveObservation,
        name: &str,
        rows: &Comparison,
    ) -> Result<()> {
        let source = current.node(recovery::source_of_rows(&current.seen, name, rows)?)?;
        self.options.step(&format!("Checking the database of {}", source.pod));
        let check = || async {
            let file = temporary()?;
            self.download(source, &source.state().await?, false, file.path()).await?;
            Content::read(file.path(), &format!("the database of {}", source.pod)).await
        };
        match self.options.retry_while_busy(super::SETTLING, check).await {
            Err(error) if error.is_damage() => Err(recovery::others_are_damaged(&current.seen, name, error)),
            result => result.map(drop),
        }
    }

    pub(super) async fn rebuild(&self, name: &str, save_as: &Path) -> Result<()> {
        if self.observe().await?.seen.pod(name).is_some_and(SeenPod::has_data) {
            self.options.step(&format!("Saving the data of {name} in {}", save_as.display()));
            self.save_pod(name, save_as).await?;
        }
        let seen = self.observe_in_detail().await?.seen;
        recovery::check_rebuild(&seen, name)?;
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

    async fn save_pod(&self, name: &str, file: &Path) -> Result<()> {
        let saved = self.options.retry_for(super::SETTLING, || async {
            let current = self.observe().await?;
            let node = current.node(name)?;
            self.save(node, &node.state().await?, false, file).await
        });
        saved.await.map(drop).map_err(|error| match error.kind() {
            ErrorKind::Forbidden => error,
            _ => error.and(&format!("To go on without a backup, delete the claim and the pod of {name} yourself")),
        })
    }
}
