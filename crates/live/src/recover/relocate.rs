//! Moves a pod off a machine that works.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;

use super::{Move, SETTLING, changed, decide};
use crate::error::{Error, Result};
use crate::observation::Observation;
use crate::observe::Look;
use crate::release::Release;

impl Release {
    pub(super) async fn plan_move(&self, pod: &str) -> Result<(Look, Move)> {
        let plan = || async {
            let look = self.look_closely().await?.with_places()?;
            decide::plan_move(&look.seen, pod).map(|plan| (look, plan))
        };
        self.options.retry_for(SETTLING, plan).await
    }

    pub(super) async fn relocate(&self, plan: &Move) -> Result<()> {
        let name = &plan.pod;
        self.hand_over(name).await?;
        let (look, now) = self.plan_move(name).await?;
        if now != *plan {
            return Err(changed());
        }
        self.add_blockers(&look, &plan.blockers).await?;
        self.options.step(&format!("Deleting {name}{}", if plan.keeps_disk { "" } else { " and its disk" }));
        if let Some(claim) = look.seen.pod(name).and_then(|pod| pod.claim.as_ref()).filter(|_| !plan.keeps_disk) {
            self.api.delete::<PersistentVolumeClaim>(&claim.name).await?;
        }
        self.replace_pod(name).await?;
        let has_joined = |seen: &Observation| {
            seen.first_absent_among(|pod| pod.name == *name).map_or(Ok(()), |it| Err(Error::failed(it)))
        };
        let look = self.wait_for(has_joined).await?;
        let machine = look.seen.pod(name).and_then(|pod| pod.node.clone()).unwrap_or_default();
        if plan.from.as_ref() == Some(&machine) {
            return Err(Error::failed(format!("{name} runs on {machine} again: cordon that node, and try again")));
        }
        self.options.step(&format!("{name} runs on {machine}"));
        Ok(())
    }

    async fn hand_over(&self, pod: &str) -> Result<()> {
        let look = self.look().await?;
        let (leader, state) = look.leader()?;
        if leader.pod == pod && state.voters().count() > 1 {
            self.options.step(&format!("Handing over the leadership of {pod}"));
            // The pods' own users lack the permission for this.
            if let Err(error) = leader.step_down().await {
                self.options.step(&format!("  rqlited does that when it stops, because: {error}"));
            }
            // The others hear of the new leader a moment later.
            let followers = |look: &Look| look.seen.in_contact().count();
            let check = || async {
                if followers(&self.look().await?) < followers(&look) {
                    Err(Error::failed("the pods are electing a leader"))
                } else {
                    Ok(())
                }
            };
            self.options.retry_for(SETTLING, check).await?;
        }
        Ok(())
    }
}
