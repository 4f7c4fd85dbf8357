//! Repairs a cluster that can't repair itself: one without a quorum, or a node whose rows differ.

mod decide;
mod rebuild;
mod survivor;

use std::path::Path;
use std::time::Duration;

use k8s_openapi::api::apps::v1::StatefulSet;
use serde_json::json;

use crate::error::{Error, ErrorKind, Result};
use crate::observation::RECOVERING;
use crate::release::Release;
use crate::rows::Comparison;

/// How long pods that are starting, or an election, are waited for before a decision.
const SETTLING: Duration = Duration::from_secs(20);

/// A proposed repair. Nothing has changed yet.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recovery {
    /// What each pod's disk has.
    pub disks: Vec<DiskState>,
    /// What is wrong and what the repair does, in sentences.
    pub summary: String,
    /// What may be lost, in sentences.
    pub risks: Vec<String>,
    action: Action,
}

/// What the disk of a pod has.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct DiskState {
    /// The pod.
    pub pod: String,
    /// Whether it answers. If not, its data is unknown.
    pub answers: bool,
    /// The term and the index of its last log entry. `None` without data.
    pub last_entry: Option<(u64, u64)>,
    /// The size of its database, without its WAL.
    pub database_bytes: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Action {
    /// Make a pod the only member. If the survivor never votes, its data is copied to `leader` first.
    Survive { survivor: String, leader: String },
    /// Replace the disk of a pod.
    Rebuild(String),
    /// Wait for the end of a repair that was interrupted.
    Finish,
}

impl Release {
    /// Proposes how a cluster without a quorum gets one again. `survivor` chooses among pods whose logs are equally new.
    ///
    /// # Errors
    /// If there is a leader, if the quorum can return without a loss, or if a pod that doesn't answer may have newer rows.
    pub async fn prepare_recovery(&self, survivor: Option<&str>) -> Result<Recovery> {
        let decide = || async { decide::recovery(&self.look().await?.seen, survivor) };
        // An interrupted recovery has restarted a pod, which can take long.
        let is_resumed = self.look().await?.seen.sets[0].recovering.is_some();
        if is_resumed { self.options.retry(decide).await } else { self.options.retry_for(SETTLING, decide).await }
    }

    /// Proposes to replace the disk of a pod, so that it gets all rows from the others.
    ///
    /// # Errors
    /// Unless a majority of the voters is without it and has equal rows. Also if the pod works and has those rows.
    pub async fn prepare_rebuild(&self, pod: &str) -> Result<Recovery> {
        let look = self.options.retry_for(SETTLING, || async {
            let look = self.look().await?;
            decide::check_rebuild(&look.seen, pod).map(|()| look)
        });
        let look = look.await?;
        decide::rebuild(&look.seen, pod, &self.compare(&look).await?)
    }

    /// Makes a repair, waits until all pods are members, and compares their rows. A rebuild first saves the pod's data in a new
    /// file, if it answers.
    ///
    /// If this is interrupted, no data is lost, and a second run finishes the work.
    ///
    /// # Errors
    /// If another run is changing the release, the cluster has changed since the proposal, or a step fails.
    pub async fn recover(&self, recovery: &Recovery, save_as: &Path) -> Result<Comparison> {
        self.lock().hold(self.repair(recovery, save_as)).await
    }

    async fn repair(&self, recovery: &Recovery, save_as: &Path) -> Result<Comparison> {
        match &recovery.action {
            Action::Survive { survivor, leader } => {
                // Kubernetes may have begun to start another pod since the proposal. That one must answer first.
                if self.prepare_recovery(Some(survivor)).await?.action != recovery.action {
                    return Err(Error::refused("the cluster has changed meanwhile: start again"));
                }
                self.note_repair(Some(leader)).await?;
                self.survive(survivor, leader).await?;
            }
            Action::Rebuild(pod) => self.rebuild(pod, save_as).await?,
            Action::Finish => {}
        }
        self.restart_outsiders().await?;
        self.options.step("Waiting for all pods");
        let look = self.wait_for_all_pods().await?;
        self.note_repair(None).await?;
        match self.compare(&look).await {
            // The repair needs no user who may take backups.
            Err(error) if error.kind() == ErrorKind::Forbidden => Ok(Comparison::impossible(&look.seen, &error)),
            result => result,
        }
    }

    /// Notes on the StatefulSet which pod is being repaired, for `status` and for a second run.
    async fn note_repair(&self, pod: Option<&str>) -> Result<()> {
        let patch = json!({ "metadata": { "annotations": { RECOVERING: pod } } });
        self.api.patch::<StatefulSet>(&self.voters().name, patch).await
    }
}
