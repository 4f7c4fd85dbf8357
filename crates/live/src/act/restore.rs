//! Replaces the data of a running cluster by a backup.

mod compare;
mod damaged;
pub(super) mod newest;
mod single;
pub(super) mod source;

use std::path::Path;
use std::time::Duration;

use rqchart_core::internal::largest_load;

use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::room;
use crate::observe::content::Content;
use crate::observe::gather::{Depth, LiveObservation};
use crate::observe::observation::Observation;
use source::Checked;

pub use source::Source;

/// How long a load is tried again. That is enough for an election.
const LOAD_RETRIES: Duration = Duration::from_secs(30);

/// A checked backup, and what restoring it does. Nothing has changed yet.
#[derive(Debug)]
#[non_exhaustive]
pub struct Restore {
    /// What messages call the backup.
    pub name: String,
    /// What it contains.
    pub content: Content,
    /// The size of the database that it replaces.
    pub replaced_bytes: u64,
    /// Whether the cluster is scaled to one pod meanwhile, because the backup is too large for the Raft log.
    pub scales_in: bool,
    /// Whether the only pod starts without data first, because rqlited can't open what it has.
    pub starts_empty: bool,
    file: Checked,
    /// The hash of the pages that were checked.
    pages: u128,
}

impl Release {
    /// Checks a backup, and whether the cluster can take it. Changes nothing.
    ///
    /// # Errors
    /// If the backup is empty, cut off, damaged or no SQLite file, if the cluster has no leader or too little disk space, or if
    /// its users lack a permission.
    pub async fn prepare_restore(&self, source: Source<'_>) -> Result<Restore> {
        self.check_not_stopped().await?;
        let wanted = match source {
            Source::File(path) => {
                source::check_journal(path)?;
                let name = path.display().to_string();
                let checked = source::check(Checked::Given(path.to_owned()), &name, &self.options).await;
                let (file, content) = checked.map_err(|bad| bad.into_error(&name))?;
                return self.prepare_checked(name, file, content).await;
            }
            Source::Scheduled(name) => Some(name),
            Source::LatestScheduled => None,
        };
        let cron_job = self.required_cron_job().await?;
        let (name, file, content) = Box::pin(newest::fetch(&self.jobs(), &cron_job, wanted)).await?;
        self.prepare_checked(name, file, content).await
    }

    pub(super) async fn prepare_checked(&self, name: String, file: Checked, content: Content) -> Result<Restore> {
        let (pages, current) = tokio::try_join!(compare::hash_pages(file.path()), self.observe_before_restore())?;
        if current.seen.only_pod_if_damaged().is_some() {
            return Ok(Restore { name, content, replaced_bytes: 0, scales_in: false, starts_empty: true, file, pages });
        }
        let (leader, state) = current.leader()?;
        let scales_in = needs_scale_in(&current.seen, content.bytes);
        for permission in ["backup", "load"].into_iter().chain(scales_in.then_some("remove")) {
            leader.access.login(permission)?;
        }
        room::check_restore(&current.seen, content.bytes, scales_in || current.seen.pods.len() == 1)?;
        Ok(Restore { name, content, replaced_bytes: state.database_bytes, scales_in, starts_empty: false, file, pages })
    }

    async fn observe_before_restore(&self) -> Result<LiveObservation> {
        // An interrupted restore can leave the cluster in an election.
        let attempt = || async {
            let current = self.observe_at(Depth::AllDisks).await?.reached()?;
            if current.seen.only_pod_if_damaged().is_none() {
                current.leader()?;
            }
            Ok(current)
        };
        self.options.retry_while_busy(Duration::from_secs(15), attempt).await
    }

    /// Saves the present data in a new file, replaces it on all nodes, and compares each node with the backup. Returns what was saved.
    /// That has 0 bytes, and there is no file, if a pod that [starts empty](Restore::starts_empty) had no usable database.
    ///
    /// If this is interrupted, the cluster has either its old data or the backup, and a second run finishes the work.
    ///
    /// # Errors
    /// If another run is changing the release, a step fails, or a node ends up with other rows, as it does if clients write.
    pub async fn restore(&self, restore: &Restore, save_as: &Path) -> Result<Content> {
        let work = async {
            self.options.step(&format!("Saving the present data in {}", save_as.display()));
            let saved = if restore.starts_empty {
                self.start_empty(restore, save_as).await?
            } else {
                self.back_up(save_as).await?
            };
            match self.replace_data(restore).await {
                Err(error) if saved.bytes > 0 => {
                    Err(error.and(&format!("The earlier data is in {}", save_as.display())))
                }
                result => result.map(|()| saved),
            }
        };
        self.check_scripts().await?;
        self.lock().hold(work).await
    }

    pub(crate) async fn replace_data(&self, restore: &Restore) -> Result<()> {
        // After a failed load, a node may have the new rows without a snapshot of them. Pods that joined would get the old ones.
        let unfinished =
            |error: Error| error.and("Run this again, and don't scale the cluster out before it has succeeded");
        let may_have_loaded = self.options.retry_for(LOAD_RETRIES, || self.observe()).await?.seen.sets[0]
            .replicas_before_restore
            .is_some();
        if restore.scales_in
            && let Err(error) = self.leave_one_member().await
        {
            return if may_have_loaded { Err(unfinished(error)) } else { self.scale_back().await.and(Err(error)) };
        }
        self.options.retry_while_busy(LOAD_RETRIES, || self.load(restore)).await.map_err(unfinished)?;
        self.scale_back().await?;
        self.options.step("Waiting for all pods");
        self.check_nodes(&self.wait_for_all_pods().await?, restore).await
    }

    async fn load(&self, restore: &Restore) -> Result<()> {
        let current = self.observe().await?;
        let (leader, state) = current.leader()?;
        self.options.step(&format!("Loading {} into {}", restore.name, leader.pod));
        let is_alone = state.members.len() == 1 && current.seen.pods.len() == 1;
        if !is_alone && needs_scale_in(&current.seen, restore.content.bytes) {
            return Err(Error::refused(
                "somebody has scaled the cluster out meanwhile: pause Argo CD or Flux, and try again",
            ));
        }
        let path = if is_alone { "/boot" } else { "/db/load?redirect" };
        let result = leader.connect().await?.load(path, restore.file.path(), &self.options).await;
        if is_alone && result.as_ref().is_err_and(Error::is_busy) {
            // From a restart until the next write, `backup.automatic` copies the database at each interval. If a copy takes
            // longer than that, the snapshot at the end of a boot never gets its lock. The node has the backup's rows by now,
            // so the upload that follows this write has them, too. If the write fails, the next load repeats it.
            _ = leader.write_nothing().await;
        }
        result
    }
}

fn needs_scale_in(seen: &Observation, bytes: u64) -> bool {
    let memory = seen.pods.iter().filter_map(|pod| pod.memory_limit).min().unwrap_or(u64::MAX);
    let has_others = seen.pods.len() > 1 || seen.leader().is_some_and(|(_, leader)| leader.members.len() > 1);
    has_others && bytes > largest_load(memory)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn only_small_backups_pass_through_the_log() {
        assert!(!needs_scale_in(&healthy(3, 0), 16 << 20) && needs_scale_in(&healthy(3, 0), 17 << 20));
        assert!(needs_scale_in(&healthy(3, 1).with(&[3], |pod| pod.memory_limit = Some(128 << 20)), 5 << 20));
        assert!(!needs_scale_in(&healthy(1, 0), 1 << 30) && needs_scale_in(&healthy(1, 1), 1 << 30));
        // The other pod was removed by an interrupted restore, and would join during the upload.
        assert!(needs_scale_in(&healthy(2, 0).with_state(&[0], |state| state.members.truncate(1)), 1 << 30));
    }
}
