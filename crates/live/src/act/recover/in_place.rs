//! Repairs damaged data without a new disk.

use std::path::Path;

use futures_util::FutureExt as _;
use serde_json::json;

use crate::act::examine::Examination;
use crate::act::save_disks::reachable_disks;
use crate::connect::release::Release;
use crate::connect::rqlite::SqlBody;
use crate::error::{Error, Result};
use crate::judge::diagnosis::InPlace;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::{FAILED_REPAIRS, Observation, SeenPod};

impl Release {
    pub(super) async fn start_from_snapshot(&self, name: &str, save_as: &Path) -> Result<()> {
        let current = self.options.retry(|| self.observe_in_detail()).await?;
        let old = current.seen.pod(name).ok_or_else(Error::cluster_changed)?;
        self.save_disks(&current, &[name.to_owned()], save_as).await?;
        self.options.step(&format!("Starting {name} from its stored snapshot"));
        let task = if old.cannot_open_data() { "unmark" } else { "abort-and-unmark" };
        self.with_folder(&current, name, |folder| async move { folder.run(&[task]).await }).boxed().await?;
        if old.cannot_open_data() {
            return self.skip_back_off(&current.seen, name).await;
        }
        self.wait_for_restart(old).await
    }

    /// Deletes a crash-looping pod, so that it starts at once. One without a claim would lose its files, so it is only waited for.
    pub(super) async fn skip_back_off(&self, seen: &Observation, name: &str) -> Result<()> {
        let old = seen.pod(name).ok_or_else(Error::cluster_changed)?;
        if old.claim.is_some() { self.replace_pod(name).await } else { self.wait_for_restart(old).await }
    }

    /// A failure of the statement is only a warning, because the check after the repair then names another one.
    pub(super) async fn reindex(&self, save_as: &Path) -> Result<()> {
        let current = self.options.retry(|| self.observe_in_detail()).await?;
        let (leader, _) = current.leader()?;
        leader.access.login("execute")?;
        self.save_disks(&current, &reachable_disks(&current.seen), save_as).await?;
        self.options.step("Running REINDEX");
        // The connection for writes may still have pages from before the damage.
        let statements = ["PRAGMA shrink_memory", "REINDEX"].map(str::to_owned);
        let answer = leader
            .connect()
            .await?
            .post_sql("/db/execute", "execute", SqlBody::new(&statements), self.options.timeout)
            .await?;
        if let Some(error) = answer["error"].as_str() {
            return Err(Error::failed(format!("{} answers: {error}", leader.pod)));
        }
        if let Some(error) = answer["results"][1]["error"].as_str() {
            self.options.warn(&format!("REINDEX has failed on {}: {error}", leader.pod));
        }
        Ok(())
    }

    pub(super) async fn give_restore_up(&self, save_as: &Path) -> Result<()> {
        let current = self.options.retry(|| self.observe_in_detail()).await?;
        if current.seen.has_begun_load() {
            return Err(Error::cluster_changed());
        }
        // A pod that returns can get the snapshot of a damaged leader.
        let disks = [reachable_disks(&current.seen), current.seen.kept_claims.clone()].concat();
        self.save_disks(&current, &disks, save_as).await?;
        self.gate().open_after(self.scale_back().await).await
    }

    /// Notes on the StatefulSet that a repair hasn't helped a pod, so that `status` advises the next one. Without damage, all notes go.
    pub(super) async fn note_result(
        &self,
        examination: &mut Examination,
        tried: Option<(InPlace, &str)>,
    ) -> Result<()> {
        let diagnosis = examination.diagnosis();
        let mut failed = diagnosis.seen.sets[0].failed_repairs.clone();
        let is_still_damaged = |pod: &str| {
            let cannot_open = diagnosis.seen.pod(pod).is_some_and(SeenPod::cannot_open_data);
            cannot_open || diagnosis.copies.get(pod).is_some_and(|copy| copy.database.is_damaged())
        };
        failed.extend(tried.map(|(repair, pod)| repair.entry(pod)));
        failed.retain(|entry| entry.split_once('/').is_some_and(|(_, pod)| is_still_damaged(pod)));
        self.note_failed_repairs(&mut examination.current, failed.into_iter().collect()).await
    }

    pub(in crate::act) async fn note_failed_repairs(
        &self,
        current: &mut LiveObservation,
        failed: Vec<String>,
    ) -> Result<()> {
        let noted = &mut current.seen.sets[0].failed_repairs;
        if !noted.iter().eq(&failed) {
            let value = (!failed.is_empty()).then(|| failed.join(","));
            self.patch_set(&self.voters().name, &json!({ "metadata": { "annotations": { FAILED_REPAIRS: value } } }))
                .await?;
            *noted = failed.into_iter().collect();
        }
        Ok(())
    }
}
