//! Starts a new cluster in place of one that can't get past an entry of its Raft log, or whose disks are beyond repair.

use std::path::Path;
use std::time::Duration;

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use kube::api::DeleteParams;
use rqchart::internal::views::ObjectExt as _;

use super::Restore;
use crate::connect::gate::Reason;
use crate::connect::kubernetes::manifest;
use crate::connect::release::Release;
use crate::connect::rqlite::Access;
use crate::error::{Error, Result};
use crate::observe::content::Content;
use crate::observe::gather::{Depth, LiveObservation};
use crate::observe::observation::Observation;

/// How long a leader is waited for. That is enough for an election.
const ELECTION: Duration = Duration::from_secs(15);

impl Release {
    /// Returns `None` if a leader answers, and the disks can stay. Fails if a new cluster couldn't start, or nobody could load the
    /// backup into it.
    pub(super) async fn observe_if_stuck(&self) -> Result<Option<LiveObservation>> {
        _ = self.options.retry_for(ELECTION, || async { self.observe().await?.leader().map(drop) }).await;
        let mut current = self.observe_at(Depth::Causes).await?.reached()?;
        if current.seen.leader().is_some() {
            let examination = Box::pin(self.examine(current)).await?;
            if !examination.diagnosis().needs_new_disks() {
                return Ok(None);
            }
            current = examination.current;
        }
        check_disks_can_go(&current.seen)?;
        let pod = manifest(current.sets[0].as_set().template().json().clone());
        let secrets = self.secrets(&[&pod], ["auth"]).await?;
        let access = Access::without_tls(&self.files(&pod), &secrets, self.options.login.as_ref())?;
        for permission in ["backup", "load"] {
            access.login(permission)?;
        }
        Ok(Some(current))
    }

    /// Saves the newest data, deletes all disks, and waits for the new cluster. Returns what was saved.
    pub(super) async fn start_over(&self, restore: &Restore, save_as: &Path) -> Result<Content> {
        let seen = self.observe_if_stuck().await?.ok_or_else(Error::cluster_changed)?.seen;
        let newest = async {
            let copy = self.back_up_newest_pod(save_as).await?;
            copy.gaps.iter().for_each(|gap| self.options.step(&format!("  {gap}")));
            Ok(copy.content)
        };
        let saved = match self.save_replaced(restore, save_as, newest).await {
            Ok(content) => content,
            // An interrupted run has saved it, and has begun to delete the disks.
            Err(_) if seen.states().all(|(pod, _)| !pod.has_data()) && self.gate().awaits_data().await? => {
                Content::default()
            }
            Err(error) => return Err(error.and("No disk was deleted")),
        };
        // Without this, `status` would call the empty database healthy after an interruption.
        self.record_load(&seen).await?;
        self.gate().set_reason(Reason::AwaitingData).await?;
        self.options.step("Deleting all pods and their disks");
        self.delete_disks(&seen).await?;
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
    } else if let Some(pod) = seen.kept_claims.first() {
        let delete = seen.commands.kubectl(&format!("delete pvc data-{pod}"));
        format!("a scale-out would bring back the old log on the disk of {pod}. If you don't need it: {delete}")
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
            (healthy(3, 0).scaled_to_one(), "delete pvc data-a-1"),
        ] {
            assert!(check_disks_can_go(&seen).unwrap_err().to_string().contains(cause), "{cause}");
        }
    }
}
