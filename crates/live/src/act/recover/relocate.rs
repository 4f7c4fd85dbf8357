//! Moves a pod off a Kubernetes node that works.

use std::path::Path;

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;

use super::SETTLING;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::recovery::{self, Move, Refill};
use crate::observe::gather::LiveObservation;

impl Release {
    pub(super) async fn plan_move(&self, pod: &str) -> Result<(LiveObservation, Move)> {
        let plan = || async {
            let current = self.observe_in_detail().await?.with_places()?;
            recovery::plan_move(&current.seen, pod).map(|plan| (current, plan))
        };
        self.options.retry_for(SETTLING, plan).await
    }

    pub(super) async fn relocate(&self, plan: &Move, refill: Option<&Refill>, save_as: &Path) -> Result<()> {
        let name = &plan.pod;
        let leader = match refill {
            Some(refill) => Some(self.prepare_refill(name, refill).await?),
            None => self.hand_over(name).await.map(|()| None)?,
        };
        if let Some(refill) = refill {
            self.save_replaced_disk(name, refill, save_as).await?;
        }
        let (current, now) = self.plan_move(name).await?;
        if now != *plan {
            return Err(Error::cluster_changed());
        }
        leader.map(|leader| current.seen.check_leader_is(leader)).transpose()?;
        self.add_blockers(&current, &plan.blockers).await?;
        self.options.step(&format!("Deleting {name}{}", if plan.keeps_disk { "" } else { " and its disk" }));
        if let Some(claim) = current.seen.pod(name).and_then(|pod| pod.claim.as_ref()).filter(|_| !plan.keeps_disk) {
            self.guard()
                .await?
                .delete::<PersistentVolumeClaim>(&claim.name, &claim.uid, DeleteParams::background())
                .await?;
        }
        self.replace_pod(name).await?;
        let current = self.wait_for(|seen| seen.check_joined(|pod| pod.name == *name)).await?;
        let node = current.seen.pod(name).and_then(|pod| pod.node.clone()).unwrap_or_default();
        if plan.from.as_ref() == Some(&node) {
            return Err(Error::failed(format!("{name} runs on {node} again: cordon that node, and try again")));
        }
        self.options.step(&format!("{name} runs on {node}"));
        Ok(())
    }
}
