//! Lets the voter lead from which a new disk is to get its rows.

use super::SETTLING;
use crate::connect::release::Release;
use crate::error::{Error, ErrorKind, Result};
use crate::judge::recovery::{self, Recovery, Refill};
use crate::observe::folder::Folder;
use crate::observe::gather::LiveObservation;
use crate::observe::stored_snapshot::Compare;

impl Release {
    pub(super) async fn propose_other_leader(&self, current: LiveObservation, member: &str) -> Result<Recovery> {
        let leader = current.leader()?.0.pod.clone();
        let mut examination = self.examine_databases(current).await?;
        self.check_snapshot_of(&mut examination, &leader).await;
        self.finish_examination(&mut examination, Some(&leader)).await;
        recovery::other_leader(&examination.diagnosis(), member)
    }

    /// Makes sure that the new disk of a pod will get checked rows. Returns the pod that must still lead when the old one goes.
    pub(super) async fn prepare_refill<'a>(
        &self,
        pod: &'a str,
        Refill { source, rivals, .. }: &'a Refill,
    ) -> Result<&'a str> {
        let refusal = match self.transfer_leadership(source).await {
            Err(error) if error.kind() == ErrorKind::Forbidden => error.and(&format!("The disk of {pod} stays")),
            result => return result.map(|()| source.as_str()),
        };
        // A leader also steps down when it stops, but then any voter can follow it.
        let current = self.observe().await?;
        let leads = current.leader()?.0.pod == pod;
        let Some(rivals) = rivals.as_ref().filter(|_| leads) else { return Err(refusal) };
        for rival in rivals {
            let node = current.node(rival)?;
            if !self.check_snapshot(&Folder::beside(node), Compare::AfterSnapshot(node)).await.state.may_be_sent() {
                return Err(refusal.and(&format!("The stored snapshot of {rival} isn't intact, so it must not lead")));
            }
        }
        self.options.step("  No user may ask for that, but rqlited does it when it stops");
        Ok(pod)
    }

    /// Returns when a voter leads, and the others follow it.
    pub(super) async fn transfer_leadership(&self, to: &str) -> Result<()> {
        let before = self.options.retry_for(SETTLING, || self.observe_with_leader()).await?;
        let old = &before.leader()?.0.pod;
        if old == to {
            return Ok(());
        }
        self.options.step(&format!("Handing over the leadership of {old} to {to}"));
        let attempt = || async {
            let current = self.observe().await?;
            let (leader, _) = current.leader()?;
            if leader.pod != to {
                leader.step_down(Some(to)).await?;
            }
            // The others hear of the new leader a moment later.
            let is_over = leader.pod == to && current.seen.in_contact().count() >= before.seen.in_contact().count();
            if is_over { Ok(()) } else { Err(Error::failed(format!("the pods don't follow {to} yet"))) }
        };
        let advice = format!(
            "A new disk gets its rows from the leader, so {to} must lead. That needs the permission leader-ops"
        );
        let transfer = self.options.retry_for(SETTLING, attempt).await;
        transfer.map_err(|error| if error.kind() == ErrorKind::Forbidden { error.and(&advice) } else { error })
    }

    /// Lets any other voter lead before a pod stops with its disk.
    pub(super) async fn hand_over(&self, pod: &str) -> Result<()> {
        let current = self.observe().await?;
        let (leader, state) = current.leader()?;
        if leader.pod != pod || state.voters().count() < 2 {
            return Ok(());
        }
        self.options.step(&format!("Handing over the leadership of {pod}"));
        // The pods' own users lack the permission for this.
        if let Err(error) = leader.step_down(None).await {
            self.options.step(&format!("  rqlited does that when it stops, because: {error}"));
        }
        // The others hear of the new leader a moment later.
        let check = || async {
            let is_over = self.observe().await?.seen.in_contact().count() >= current.seen.in_contact().count();
            if is_over { Ok(()) } else { Err(Error::failed("the pods are electing a leader")) }
        };
        self.options.retry_for(SETTLING, check).await
    }

    async fn observe_with_leader(&self) -> Result<LiveObservation> {
        let current = self.observe().await?;
        current.leader()?;
        Ok(current)
    }
}
