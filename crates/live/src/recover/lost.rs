//! Takes the pods off machines that won't return.

use std::path::Path;
use std::time::Duration;

use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use kube::api::DeleteParams;

use super::blockers::Blocker;
use super::{Action, Loss, Recovery, changed, decide};
use crate::error::{Error, Result};
use crate::observe::Look;
use crate::outage;
use crate::release::Release;

/// Kubernetes notices a silent node after 50 seconds.
const NOTICING: Duration = Duration::from_secs(75);

impl Release {
    pub(super) async fn plan_loss(&self, machines: &[String]) -> Result<(Look, Recovery)> {
        let plan = || async {
            let look = self.look_closely().await?;
            // A pod on a dead node outlasts a pause, and can still be given up.
            if !look.seen.pods.iter().any(|pod| pod.has_lost_its_kubelet) {
                look.seen.check_not_stopped()?;
            }
            // A node is also NotReady if only its kubelet has failed.
            let reachable = match outage::newest(&look.seen) {
                Some((witness, _)) => look.node(&witness.name)?.reachable_members().await?,
                None => Vec::new(),
            };
            decide::give_up(&look.seen, machines, &reachable).map(|recovery| (look, recovery))
        };
        self.options.retry_for(NOTICING, plan).await
    }

    pub(super) async fn give_up(&self, loss: &Loss, save_as: &Path) -> Result<()> {
        self.save_before_repair(save_as).await?;
        let (look, now) = self.plan_loss(&loss.machines).await?;
        if now.action != Action::GiveUp(loss.clone()) {
            return Err(changed());
        }
        self.delete_lost_pods(&look, loss).await?;
        let survival = self.options.retry(|| async {
            let look = self.look_closely().await?;
            self.start_waiting_pods(&look).await?;
            let old = look.seen.pods.iter().find(|pod| loss.includes(pod));
            old.map_or(Ok(()), |pod| Err(Error::failed(format!("{} or its claim is still being deleted", pod.name))))?;
            if look.seen.leader().is_some() || !loss.may_lose_rows {
                return Ok(None);
            }
            match decide::recovery(&decide::without_disks(&look.seen, &loss.emptied), None)?.action {
                Action::Survive { survivor, leader } => Ok(Some((survivor, leader))),
                _ => Err(Error::failed("pods are starting")),
            }
        });
        match survival.await? {
            Some((survivor, leader)) => self.survive(&survivor, &leader).await,
            None => Ok(()),
        }
    }

    /// Deletes all of them before any wait, so that the six minutes for each attached disk pass together.
    async fn delete_lost_pods(&self, look: &Look, loss: &Loss) -> Result<()> {
        let lost: Vec<_> = look.seen.pods.iter().filter(|pod| loss.includes(pod)).collect();
        // A pod that tolerates every taint could be scheduled there again.
        let mut blockers = Vec::new();
        for pod in look.seen.pods.iter().filter(|pod| loss.includes(pod) || pod.node.is_none()) {
            let open =
                loss.machines.iter().filter(|name| !look.seen.knows_machines || pod.allowed_machines.contains(*name));
            blockers.extend(open.map(|name| Blocker {
                pod: pod.name.clone(),
                machine: name.clone(),
                covers_zone: false,
            }));
        }
        self.add_blockers(look, &blockers).await?;
        for (name, uid) in &loss.claims {
            self.options.step(&format!("Deleting the claim {name}"));
            self.api.all::<PersistentVolumeClaim>().delete_by_uid(name, uid, DeleteParams::background()).await?;
        }
        for pod in lost {
            self.options.step(&format!("Deleting {} by force", pod.name));
            self.api
                .all::<Pod>()
                .delete_by_uid(&pod.name, &pod.uid, DeleteParams::background().grace_period(0))
                .await?;
        }
        Ok(())
    }
}
