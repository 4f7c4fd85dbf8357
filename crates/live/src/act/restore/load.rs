//! Loads a checked backup into a running cluster.

use std::time::Duration;

use futures_util::FutureExt as _;
use rqchart_core::internal::largest_load;

use super::Restore;
use crate::act::clients::Position;
use crate::connect::gate::Reason;
use crate::connect::release::Release;
use crate::error::{Error, Result, permitted};
use crate::observe::observation::Observation;
use crate::observe::old_upload::Fate;

/// How long a load is tried again. That is enough for an election.
pub(super) const RETRIES: Duration = Duration::from_secs(30);

impl Release {
    /// Replaces the leader's database. Afterwards, the caller must call [`finish_load`](Self::finish_load) with the result.
    ///
    /// `last_check` runs as late as possible. It returns the position up to which no write is lost, or refuses the load.
    pub(crate) async fn load_backup(
        &self,
        restore: &Restore,
        last_check: impl Future<Output = Result<Position>>,
    ) -> Result<Position> {
        // After a failed load, a node may have the new rows without a snapshot of them. Pods that joined would get the old ones.
        let unfinished =
            |error: Error| error.and("Run this again, and don't scale the cluster out before it has succeeded");
        let may_have_loaded = self.options.retry_for(RETRIES, || self.observe()).await?.seen.has_begun_load();
        let prepare = async {
            if restore.scales_in {
                self.leave_one_member().await?;
            }
            let mut position = last_check.await?;
            position.last_index += self.store_staged_wals().boxed().await?;
            Ok(position)
        };
        let mut position = match Box::pin(prepare).await {
            Ok(position) => position,
            Err(error) if may_have_loaded => return Err(unfinished(error)),
            Err(error) => return self.scale_back().await.and(Err(error)),
        };
        let is_write = self.options.retry_while_busy(RETRIES, || self.load(restore)).await.map_err(unfinished)?;
        position.write_index = position.last_index + u64::from(is_write);
        Ok(position)
    }

    /// Brings all pods back, and compares them with the backup. `loaded` is the position if nobody else has written.
    pub(crate) async fn finish_load(&self, restore: &Restore, loaded: Option<Position>) -> Result<()> {
        let work = async {
            self.gate().set_reason(Reason::ReplacingData).await?;
            let limit = self.account_for_writes(loaded).boxed().await?;
            self.scale_back().await?;
            self.options.step("Waiting for all pods");
            if let Some(pod) = &restore.broken_pod {
                return Err(Error::failed(format!("{pod} can't take it, so it needs a repair")));
            }
            let mut current = self.wait_for_all_pods().await?;
            self.note_second_difference(&mut current.seen, None).await?;
            self.note_failed_repairs(&mut current, Vec::new()).await?;
            self.check_nodes(&current, restore, limit).await
        };
        let advice = format!("The backup is loaded. This shows what is left to do: {}", self.commands().status());
        Box::pin(work).await.map_err(|error| error.and(&advice))
    }

    /// Warns of other writes since the load, and starts the automatic upload. Returns the last write index that the restore explains.
    async fn account_for_writes(&self, loaded: Option<Position>) -> Result<Option<u64>> {
        let limit = loaded.map(|position| position.write_index);
        let now = self.position().await?;
        let has_other_writes = limit.is_some_and(|limit| now.write_index > limit);
        if has_other_writes {
            self.options.warn(
                "writes may have been lost. Somebody else has written during the load, and a write from just \
                 before it is neither in the database nor in a saved file",
            );
        }
        let has_written = self.options.retry_while_busy(RETRIES, || self.start_upload()).await?;
        Ok(if has_written && !has_other_writes { limit.map(|_| now.last_index + 1) } else { limit })
    }

    /// Sends a write, because `backup.automatic` uploads only after one, and `/boot` is none. Returns whether it has written.
    pub(in crate::act) async fn start_upload(&self) -> Result<bool> {
        let current = self.observe().await?;
        let (leader, state) = current.leader()?;
        // The first write of a new cluster overwrites the upload of its predecessor.
        let old_uploads = if state.write_index == 0 { self.old_uploads(&current.seen).await } else { Vec::new() };
        if let Some(upload) = old_uploads.iter().find(|upload| !matches!(upload.fate, Fate::Kept { .. })) {
            self.options.warn(&format!(
                "the backup isn't uploaded yet, because {} may be an earlier upload that wasn't kept. The first write \
                 overwrites it. See {}",
                upload.object,
                self.commands().status()
            ));
            return Ok(false);
        }
        leader.write_nothing().await.map(|()| true)
    }

    /// Returns whether the load counts as a write. That of a single node bypasses the Raft log.
    async fn load(&self, restore: &Restore) -> Result<bool> {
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
        // A load through the Raft log reaches all nodes or none, so it needs no record.
        let record = async {
            match is_alone {
                true if restore.scales_in => self.record_load(&current.seen).await,
                true => permitted(self.record_load(&current.seen).await).map(drop),
                false => Ok(()),
            }
        };
        let result = leader.connect().await?.load(path, restore.file.path(), &self.options, record.boxed()).await;
        if is_alone && result.as_ref().is_err_and(Error::is_busy) {
            // From a restart until the next write, `backup.automatic` copies the database at each interval. If a copy takes
            // longer than that, the snapshot at the end of a boot never gets its lock. The node has the backup's rows by now,
            // so the upload that follows this write has them, too. If the write fails, the next load repeats it.
            _ = leader.write_nothing().await;
        }
        result.map(|()| !is_alone)
    }
}

pub(super) fn needs_scale_in(seen: &Observation, bytes: u64) -> bool {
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
