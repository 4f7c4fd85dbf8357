//! Takes the pods off Kubernetes nodes that won't return.

use std::path::Path;
use std::time::Duration;

use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use kube::api::DeleteParams;

use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::outage;
use crate::judge::recovery::{self, Action, Blocker, Loss, Recovery};
use crate::observe::gather::LiveObservation;

/// Kubernetes notices a silent node after 50 seconds.
const NOTICING: Duration = Duration::from_secs(75);

impl Release {
    pub(super) async fn plan_loss(&self, nodes: &[String]) -> Result<(LiveObservation, Recovery)> {
        let plan = || async {
            let current = self.observe_in_detail().await?;
            // A pod on a dead node outlasts a pause, and can still be given up.
            if !current.seen.pods.iter().any(|pod| pod.has_lost_its_kubelet) {
                current.seen.check_not_stopped()?;
            }
            // A node is also NotReady if only its kubelet has failed.
            let reachable = match outage::newest(&current.seen) {
                Some((witness, _)) => current.node(&witness.name)?.reachable_members().await?,
                None => Vec::new(),
            };
            recovery::give_up(&current.seen, nodes, &reachable).map(|recovery| (current, recovery))
        };
        self.options.retry_for(NOTICING, plan).await
    }

    pub(super) async fn give_up(&self, loss: &Loss, save_as: &Path) -> Result<()> {
        self.save_before_repair(save_as).await?;
        let (current, now) = self.plan_loss(&loss.nodes).await?;
        if now.action != Action::GiveUp(loss.clone()) {
            return Err(Error::cluster_changed());
        }
        self.delete_lost_pods(&current, loss).await?;
        let survival = self.options.retry(|| async {
            let current = self.observe_in_detail().await?;
            self.start_waiting_pods(&current).await?;
            let old = current.seen.pods.iter().find(|pod| loss.includes(pod));
            old.map_or(Ok(()), |pod| Err(Error::failed(format!("{} or its claim is still being deleted", pod.name))))?;
            if current.seen.leader().is_some() || !loss.may_lose_rows {
                return Ok(None);
            }
            match recovery::propose(&recovery::without_disks(&current.seen, &loss.emptied), None)?.action {
                Action::Survive { survivor, leader } => Ok(Some((survivor, leader))),
                _ => Err(Error::failed("pods are starting")),
            }
        });
        match survival.await? {
            Some((survivor, leader)) => {
                self.check_room_for_recovery(&survivor, &leader).await?;
                self.survive(&survivor, &leader, save_as).await
            }
            None => Ok(()),
        }
    }

    /// Deletes all of them before any wait, so that the six minutes for each attached disk pass together.
    async fn delete_lost_pods(&self, current: &LiveObservation, loss: &Loss) -> Result<()> {
        let lost: Vec<_> = current.seen.pods.iter().filter(|pod| loss.includes(pod)).collect();
        // A pod that tolerates every taint could be scheduled there again.
        let mut blockers = Vec::new();
        for pod in current.seen.pods.iter().filter(|pod| loss.includes(pod) || pod.node.is_none()) {
            let open =
                loss.nodes.iter().filter(|name| !current.seen.knows_kube_nodes || pod.allowed_nodes.contains(*name));
            blockers.extend(open.cloned().map(|node| Blocker { pod: pod.name.clone(), node, covers_zone: false }));
        }
        self.add_blockers(current, &blockers).await?;
        let guard = self.guard().await?;
        for (name, uid) in &loss.claims {
            self.options.step(&format!("Deleting the PVC {name}"));
            guard.delete::<PersistentVolumeClaim>(name, uid, DeleteParams::background()).await?;
        }
        for pod in lost {
            self.options.step(&format!("Deleting {} by force", pod.name));
            let by_force = DeleteParams::background().grace_period(0);
            guard.delete::<Pod>(&pod.name, &pod.uid, by_force).await?;
        }
        Ok(())
    }
}
