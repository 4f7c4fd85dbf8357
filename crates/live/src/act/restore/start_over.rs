//! Starts a new cluster in place of one that can't get past an entry of its Raft log, or whose disks are beyond repair.

use std::path::Path;
use std::time::Duration;

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use kube::api::DeleteParams;
use rqchart::internal::views::{DATA_VOLUME, ObjectExt as _};

use super::Restore;
use crate::act::examine::Examination;
use crate::connect::gate::Reason;
use crate::connect::kubernetes::manifest;
use crate::connect::release::Release;
use crate::connect::rqlite::Access;
use crate::error::{Error, Result};
use crate::observe::content::Content;
use crate::observe::gather::Depth;
use crate::observe::observation::Observation;

/// How long a leader is waited for. That is enough for an election.
const ELECTION: Duration = Duration::from_secs(15);

impl Release {
    /// Also returns whether the disks must go: no leader answers, or they are beyond repair. Fails if a new cluster couldn't start
    /// then, or nobody could load the backup into it.
    pub(super) async fn examine_for_start_over(&self) -> Result<(Examination, bool)> {
        _ = self.options.retry_for(ELECTION, || async { self.observe().await?.leader().map(drop) }).await;
        let examination = Box::pin(self.examine(self.observe_at(Depth::Causes).await?.reached()?)).await?;
        let current = &examination.current;
        if current.seen.leader().is_some() && !examination.diagnosis().needs_new_disks() {
            return Ok((examination, false));
        }
        check_disks_can_go(&current.seen)?;
        let pod = manifest(current.sets[0].as_set().template().json().clone());
        let secrets = self.secrets(&[&pod], ["auth"]).await?;
        let access = Access::without_tls(&self.files(&pod), &secrets, self.options.login.as_ref())?;
        for permission in ["backup", "load"] {
            access.login(permission)?;
        }
        Ok((examination, true))
    }

    /// Saves the newest data and all disks, deletes the disks, and waits for the new cluster. Returns what was saved in `save_as`.
    pub(super) async fn start_over(&self, restore: &Restore, save_as: &Path) -> Result<Content> {
        let current = self.observe_at(Depth::Causes).await?.reached()?;
        let seen = &current.seen;
        check_disks_can_go(seen)?;
        if seen.leader().is_some() && !restore.has_damage && seen.stuck_member().is_none() {
            return Err(Error::cluster_changed());
        }
        let disks = seen.pods.iter().map(|pod| &pod.name).chain(&seen.kept_claims);
        let disks: Vec<_> = disks.cloned().collect();
        self.save_disks(&current, &disks, save_as).await?;
        let newest = async {
            let copy = self.back_up_newest_pod(save_as).await?;
            copy.gaps.iter().for_each(|gap| self.options.step(&format!("  {gap}")));
            Ok(copy.content)
        };
        // An interrupted run may have begun to delete the disks.
        let has_rows =
            seen.pods.iter().any(|pod| pod.has_data() || pod.leader_while_busy.is_some() || pod.is_crash_looping());
        let saved = if has_rows {
            Box::pin(self.save_replaced(restore, save_as, newest))
                .await
                .map_err(|error| error.and("No disk was deleted"))?
        } else {
            Content::default()
        };
        // Without this, `status` would call the empty database healthy after an interruption.
        self.record_load(seen).await?;
        self.gate().set_reason(Reason::AwaitingData).await?;
        self.options.step("Deleting all pods and their disks");
        self.delete_disks(seen).await?;
        self.wait_for_all_pods().await.map(|_| saved)
    }

    /// A pod that is left would give its log to the others, so all stop at once.
    async fn delete_disks(&self, seen: &Observation) -> Result<()> {
        let guard = &self.guard().await?;
        // A claim stays until its pod is gone, and no new pod starts with it meanwhile.
        for claim in seen.pods.iter().filter_map(|pod| pod.claim.as_ref()) {
            let delete = || guard.delete::<PersistentVolumeClaim>(&claim.name, &claim.uid, DeleteParams::background());
            self.options.retry(delete).await?;
        }
        // A scale-out would bring their old log back.
        for pod in &seen.kept_claims {
            let name = format!("{DATA_VOLUME}-{pod}");
            if let Some(claim) = self.options.retry(|| guard.own::<PersistentVolumeClaim>(&name)).await? {
                self.options.retry(|| claim.delete(DeleteParams::background())).await?;
            }
        }
        let mut pods = Vec::new();
        for pod in &seen.pods {
            pods.extend(self.options.retry(|| guard.own::<Pod>(&pod.name)).await?);
        }
        // rqlited would wait for the end of its write.
        let at_once = || DeleteParams::background().grace_period(1);
        try_join_all(pods.iter().map(|pod| pod.delete(at_once())).collect::<Vec<_>>()).await?;
        for pod in &pods {
            self.options.retry(|| pod.check_gone()).await?;
        }
        Ok(())
    }
}

fn check_disks_can_go(seen: &Observation) -> Result<()> {
    let status = seen.commands.status();
    let mut claims = seen.pods.iter().filter_map(|pod| pod.claim.as_ref());
    let problem = if seen.leaders().count() > 1 {
        format!("there are several leaders, and only one could be saved: {status}")
    } else if let Some(pod) = seen.pods.iter().find(|pod| pod.has_lost_its_kubelet || pod.is_unreachable) {
        format!("the node of {} doesn't answer, so that pod can't be stopped: {status}", pod.name)
    } else if let Some(claim) = claims.find(|claim| !claim.is_provisioned) {
        format!("no provisioner would replace the volume of the PVC {}. Load the backup into a new release", claim.name)
    } else {
        return Ok(());
    };
    Err(Error::refused(problem))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn disks_stay_unless_all_can_be_replaced() {
        let stuck = || healthy(3, 0).without_leader();
        assert_eq!(check_disks_can_go(&stuck()), Ok(()));
        for (seen, cause) in [
            (healthy(3, 0).with_state(&[1], |state| state.is_leader = true), "several leaders"),
            (stuck().with(&[1], |pod| pod.has_lost_its_kubelet = true), "the node of a-1"),
            (stuck().with(&[2], |pod| pod.claim.as_mut().unwrap().is_provisioned = false), "PVC data-a-2"),
        ] {
            assert!(check_disks_can_go(&seen).unwrap_err().to_string().contains(cause), "{cause}");
        }
    }
}
