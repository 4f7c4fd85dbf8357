//! The test cases. Each ends with the check that every node has all acknowledged rows.

use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use kube::api::DeleteParams;
use rqchart::internal::connect;
use rqchart::internal::parts::Parts;
use rqchart::internal::views::ObjectExt;

use super::application::Application;
use super::writer::{Writer, check_rows};
use super::{CaseOutcome, Trial};
use crate::act::apply::service_answers;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{of_kind, ordinal};
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::change::{ApplyOptions, Desired, Obstacle};
use crate::judge::quorum::check_pods;
use crate::judge::workloads::can_be_awaited;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::Observation;

/// How long a node may take for the last acknowledged row.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(15);
const ON_DEMAND: &str = "If nodes are made on demand, add --allow no-node";

#[derive(Clone, Copy)]
pub(super) enum Case {
    Install,
    Replication,
    Service,
    Application,
    FollowerFails,
    LeaderFails,
    ScaleOut,
    NonVoter,
    ScaleIn,
}

pub(super) const CASES: [(Case, &str); 9] = [
    (Case::Install, "pods start in order, and PVCs are bound"),
    (Case::Replication, "a row is on every replica"),
    (Case::Service, "the Service answers"),
    (Case::Application, "the application starts"),
    (Case::FollowerFails, "a follower fails"),
    (Case::LeaderFails, "the leader fails"),
    (Case::ScaleOut, "scale out to 5 voters"),
    (Case::NonVoter, "the sixth replica doesn't vote"),
    (Case::ScaleIn, "scale in to 3 voters"),
];

pub(super) struct Cases<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) trial: &'a Trial,
    pub(super) writer: &'a Writer,
}

impl Cases<'_> {
    pub(super) fn has(&self, case: Case) -> bool {
        !matches!((case, &self.trial.application), (Case::Application, Application::None))
    }

    pub(super) async fn run(&self, case: Case) -> Result<CaseOutcome> {
        let [three, five, six] = &self.trial.sizes;
        let skipped = |reason: &str| Ok(CaseOutcome::Skipped(reason.to_owned()));
        let mut options = ApplyOptions::default();
        options.allow.clone_from(&self.trial.allow);
        match case {
            Case::Install => {
                let change = self.cluster.prepare_apply(three, &options).await?;
                let lacks_nodes = change.obstacles.iter().any(Obstacle::is_lack_of_nodes);
                let result = self.cluster.apply(&change).await;
                result.map_err(|error| if lacks_nodes { error.and(ON_DEMAND) } else { error })?;
                return self.check_start(three).await.map(|()| CaseOutcome::Passed);
            }
            Case::Replication => {}
            Case::Service => {
                let Some(service) = connect::service(&three.objects) else {
                    return skipped("the chart has none");
                };
                let release = self.release().await?;
                service_answers(self.cluster, release.container_of(&format!("{}-0", release.voters().name)), service)
                    .await?;
            }
            Case::Application => {
                if let Application::LeftOut(reason) = &self.trial.application {
                    return skipped(&format!("the application isn't tested, because {reason}"));
                }
                let workloads = Parts::read(&three.objects).application.into_iter().filter(|it| can_be_awaited(it));
                self.cluster.wait_for_workloads(&workloads.cloned().collect::<Vec<_>>(), &three.objects).await?;
            }
            Case::FollowerFails => self.fail(false).await?,
            Case::LeaderFails => self.fail(true).await?,
            Case::ScaleOut | Case::NonVoter => {
                let (desired, others) = if matches!(case, Case::ScaleOut) { (five, 0) } else { (six, 1) };
                let change = self.cluster.prepare_apply(desired, &options).await?;
                if let Some(obstacle) =
                    change.obstacles.first().filter(|_| change.obstacles.iter().all(Obstacle::is_lack_of_nodes))
                {
                    return skipped(&format!("{}. {ON_DEMAND}", obstacle.message));
                }
                self.cluster.apply(&change).await?;
                check_members(&self.settled().await?.seen, 5, others)?;
            }
            Case::ScaleIn => {
                let change = self.cluster.prepare_apply(three, &options).await?;
                if change.plan.objects.is_empty() {
                    return skipped("there was no scale-out");
                }
                self.cluster.apply(&change).await?;
                check_members(&self.settled().await?.seen, 3, 0)?;
            }
        }
        self.check_rows().await.map(|()| CaseOutcome::Passed)
    }

    async fn release(&self) -> Result<Release> {
        self.cluster.release(Some(&self.trial.release)).await
    }

    /// Waits until all pods are members that have caught up.
    async fn settled(&self) -> Result<LiveObservation> {
        let release = self.release().await?;
        let check = || async {
            let current = release.observe_settled().await?;
            check_pods(&current.seen, |_| true).map(|()| current)
        };
        self.cluster.options.retry(check).await
    }

    async fn check_start(&self, desired: &Desired) -> Result<()> {
        check_members(&self.settled().await?.seen, 3, 0)?;
        let mut found = self.cluster.inventory(&self.trial.release, &desired.objects, &[]).await?;
        if let Some(claim) = found.claims.iter().find(|claim| claim.phase() != Some("Bound")) {
            return Err(Error::failed(format!("the PVC {} isn't bound", claim.name)));
        }
        let release = self.release().await?;
        let voters = release.voters();
        if found.claims.len() < 3 * voters.claims.len() {
            return Err(Error::failed(format!("there are only {} PVCs", found.claims.len())));
        }
        found.pods.sort_by_key(|pod| ordinal(&voters.name, &pod.name));
        let created = found.pods.iter().map(ObjectExt::creation_timestamp);
        if of_kind(&found.objects, "StatefulSet").iter().all(|set| set.as_set().is_ordered()) && !created.is_sorted() {
            return Err(Error::failed("the pods weren't created in the order of their ordinals"));
        }
        Ok(())
    }

    /// Deletes a pod with a grace period too short for a handover, and waits until rows are written again.
    async fn fail(&self, leader: bool) -> Result<()> {
        let current = self.settled().await?;
        let name =
            &current.seen.states().find(|(_, state)| state.is_leader == leader).expect("there are three voters").0.name;
        let pod = self.release().await?.guard().await?.require::<Pod>(name).await?;
        pod.delete(DeleteParams::background().grace_period(1)).await?;
        self.cluster.options.retry(|| pod.check_gone()).await?;
        self.wait_for_a_write().await
    }

    async fn wait_for_a_write(&self) -> Result<()> {
        let rows = self.writer.acknowledged().len();
        self.cluster.options.retry(|| async { self.writer.check_more_than(rows) }).await
    }

    async fn check_rows(&self) -> Result<()> {
        let current = self.settled().await?;
        self.wait_for_a_write().await?;
        let expected = self.writer.acknowledged();
        for pod in &current.seen.pods {
            let node = current.node(&pod.name)?;
            self.cluster.options.retry_for(CATCH_UP_TIMEOUT, || check_rows(node, &expected)).await?;
        }
        Ok(())
    }
}

fn check_members(seen: &Observation, voters: usize, others: usize) -> Result<()> {
    let (all, voting) = seen.leader().map_or((0, 0), |(_, leader)| (leader.members.len(), leader.voters().count()));
    if (voting, all - voting) == (voters, others) {
        return Ok(());
    }
    let found = format!("{voting} voters and {} non-voters", all - voting);
    Err(Error::failed(format!("the cluster has {found}, and not {voters} and {others}")))
}
