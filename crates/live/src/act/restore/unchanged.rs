//! The backup and the load of a change that another tool makes. They have the checks of `apply`, but a file takes the place of its journal.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use futures_util::FutureExt as _;
use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::internal::plan::has_helm_mark;
use serde::{Deserialize, Serialize};

use super::{Source, name_for_newer};
use crate::act::backup::new_part;
use crate::act::clients::Position;
use crate::act::final_backup::{clients_are_writing, clients_have_written};
use crate::connect::gate::Reason;
use crate::connect::release::Release;
use crate::connect::rqlite::NodeState;
use crate::error::{Error, Result};
use crate::judge::outage;
use crate::observe::content::Content;
use crate::observe::observation::Observation;

/// A backup's place in the Raft log. It is stored beside the backup.
#[derive(Serialize, Deserialize)]
struct Record {
    term: u64,
    index: u64,
    write_index: u64,
    /// The UIDs of the PVCs, or of the pods that have none. Another cluster has other disks, and counts anew.
    disks: BTreeSet<String>,
}

impl Record {
    /// Whether a node has got this log from its peers, without a later write. Ephemeral pods pass it on in a rolling restart.
    fn is_passed_on_to(&self, node: &NodeState) -> bool {
        let has_last_write = self.write_index > 0 && (self.write_index..=self.index).contains(&node.write_index);
        // Each such restart has an election.
        self.disks.len() > 1 && node.last_entry.0 > self.term && has_last_write
    }

    fn path(backup: &Path) -> PathBuf {
        backup.with_added_extension("index")
    }

    async fn read(backup: &Path) -> Option<Self> {
        serde_json::from_slice(&tokio::fs::read(Self::path(backup)).await.ok()?).ok()
    }

    async fn write(&self, backup: &Path) -> Result<()> {
        let path = Self::path(backup);
        tokio::fs::write(&path, serde_json::json!(self).to_string())
            .await
            .map_err(|error| Error::file("write", &path, error))
    }
}

impl Release {
    /// Keeps the clients away, and saves the right rows in a new file. The Services stay closed until a restore has ended.
    ///
    /// # Errors
    /// If clients go on writing, or no pod is known to have the right rows. The Services are open then.
    #[doc(hidden)]
    pub async fn back_up_for_restore(&self, file: &Path) -> Result<Content> {
        new_part(file)?; // before any client is locked out
        let work = async {
            // `helm upgrade` would fail for a closed Service, or open it.
            let is_helm =
                has_helm_mark(&self.options.retry(|| self.api.require::<StatefulSet>(&self.voters().name)).await?);
            if !(if is_helm { self.becomes_quiet().await? } else { self.keep_clients_away().await? }) {
                return Err(clients_are_writing());
            }
            let disks = disks(&self.options.retry(|| self.observe_in_detail()).await?.seen);
            let (content, Position { term, last_index, write_index, .. }) = self.back_up_for_load(file).await?;
            Record { term, index: last_index, write_index, disks }.write(file).await?;
            // The next steps may empty the disks.
            self.gate().set_reason(Reason::AwaitingData).await.map(|()| content)
        };
        let work = async {
            match work.boxed().await {
                Ok(content) => Ok(content),
                failure => self.gate().open_after(failure).await,
            }
        };
        self.lock().hold(work).await
    }

    /// Fails if clients have changed the database since a backup, and saves it beside that file. It holds if no pod has data.
    #[doc(hidden)]
    pub async fn check_unchanged(&self, file: &Path) -> Result<()> {
        let backup = Content::read(file, &file.to_string_lossy(), true).await?;
        self.position_if_unchanged(&backup, self.backup_index(file).await?, file).await.map(drop)
    }

    /// Loads a backup into all pods, and lets the clients in.
    ///
    /// # Errors
    /// As for a restore. Also if clients have changed the database since that backup.
    #[doc(hidden)]
    pub async fn restore_if_unchanged(&self, file: &Path) -> Result<()> {
        let restore = self.prepare_load(Source::File(file)).await?;
        self.check_scripts().await?;
        let work = async {
            self.close_services().await?;
            let index = self.backup_index(file).await?;
            self.gate().set_reason(if index.is_some() { Reason::ReplacingData } else { Reason::AwaitingData }).await?;
            let last_check = async {
                let position = self.position_if_unchanged(&restore.content, index, file).await?;
                position.ok_or_else(|| Error::failed(format!("no pod of {} answers", self.name())))
            };
            let loaded = self.load_backup(&restore, last_check).boxed().await?;
            self.finish_load(&restore, Some(loaded)).await
        };
        self.lock().hold(async { self.gate().open_after(work.boxed().await).await }).await?;
        _ = std::fs::remove_file(Record::path(file));
        Ok(())
    }

    async fn position_if_unchanged(
        &self,
        backup: &Content,
        index: Option<u64>,
        file: &Path,
    ) -> Result<Option<Position>> {
        let newer = name_for_newer(file);
        match self.options.retry(|| self.compare_with_backup(backup, index, &newer)).await? {
            Some(since) if since.is_newer => {
                let [keep, undo] = [&newer, file].map(|file| self.commands().restore_file(file));
                // Only pods that have kept their disks have the earlier rows, too.
                let keep = index.map(|_| format!("To give that data to all pods, run: {keep}"));
                let advice = keep.into_iter().chain([format!("To undo the newer writes, run: {undo}")]);
                Err(advice.fold(clients_have_written(&newer), |error, sentence| error.and(&sentence)))
            }
            since => Ok(since.map(|since| since.position)),
        }
    }

    /// Returns a backup's place in the Raft log, if the pods still have that log.
    async fn backup_index(&self, file: &Path) -> Result<Option<u64>> {
        let seen = self.options.retry(|| self.observe_in_detail()).await?.seen;
        let newest = seen.leader().or(outage::newest(&seen)).filter(|(pod, _)| pod.claim.is_none());
        let has_log = |record: &Record| {
            !record.disks.is_disjoint(&disks(&seen)) || newest.is_some_and(|(_, node)| record.is_passed_on_to(node))
        };
        Ok(Record::read(file).await.filter(has_log).map(|record| record.index))
    }
}

fn disks(seen: &Observation) -> BTreeSet<String> {
    let pods = seen.pods.iter().filter(|pod| pod.may_vote);
    pods.map(|pod| pod.claim.as_ref().map_or(&pod.uid, |claim| &claim.uid).clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_cluster_is_not_taken_for_one_that_has_passed_its_log_on() {
        let disks = BTreeSet::from(["a", "b", "c"].map(str::to_owned));
        let record = Record { term: 2, index: 21, write_index: 20, disks };
        for (term, write_index, expected) in
            [(3, 20, true), (5, 21, true), (2, 20, false), (3, 0, false), (3, 19, false), (3, 22, false)]
        {
            let node = NodeState { last_entry: (term, 30), write_index, ..NodeState::default() };
            assert_eq!(record.is_passed_on_to(&node), expected, "term {term}, write {write_index}");
        }
    }
}
