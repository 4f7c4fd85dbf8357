//! Repairs a cluster that can't repair itself: one without a quorum, a node whose rows differ, or a pod on the wrong machine.

mod blockers;
mod decide;
mod lost;
mod rebuild;
mod relocate;
mod start;
mod survivor;

use std::path::Path;
use std::time::Duration;

use k8s_openapi::api::apps::v1::StatefulSet;
use serde_json::json;

use crate::error::{Error, ErrorKind, Result};
use crate::observation::{Observation, RECOVERING, SeenPod};
use crate::observe::Look;
use crate::outage;
use crate::release::Release;
use crate::rows::Comparison;
use blockers::Blocker;

/// How long pods that are starting, or an election, are waited for before a decision.
const SETTLING: Duration = Duration::from_secs(20);

/// A proposed repair. Nothing has changed yet.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recovery {
    /// What each pod's disk has.
    pub disks: Vec<DiskState>,
    /// What is wrong and what the repair does, in sentences.
    pub summary: String,
    /// What may be lost, in sentences.
    pub risks: Vec<String>,
    /// What else is good to know, in sentences and commands.
    pub notes: Vec<String>,
    action: Action,
}

/// What the disk of a pod has.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct DiskState {
    /// The pod.
    pub pod: String,
    /// Whether it answers. If not, its data is unknown.
    pub answers: bool,
    /// The term and the index of its last log entry. `None` without data.
    pub last_entry: Option<(u64, u64)>,
    /// The size of its database, without its WAL.
    pub database_bytes: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Action {
    /// Make a pod the only member. If the survivor never votes, its data is copied to `leader` first.
    Survive {
        survivor: String,
        leader: String,
    },
    /// Replace the disk of a pod.
    Rebuild(String),
    /// Wait for the end of a repair that was interrupted.
    Finish,
    /// Create these pods, which wait for their turn.
    Start(Vec<String>),
    GiveUp(Loss),
    Move(Move),
}

/// Machines that won't return, and what is given up with them.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Loss {
    machines: Vec<String>,
    /// The name and the UID of each claim to delete.
    claims: Vec<(String, String)>,
    /// The pods that lose their database.
    emptied: Vec<String>,
    /// Whether the proposal has said that rows may be lost. Only then a survivor may be chosen.
    may_lose_rows: bool,
}

impl Loss {
    fn includes(&self, pod: &SeenPod) -> bool {
        self.machines.iter().any(|name| pod.home() == Some(name))
    }
}

/// The move of a pod off a machine that works.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Move {
    pod: String,
    from: Option<String>,
    keeps_disk: bool,
    blockers: Vec<Blocker>,
}

impl Release {
    /// Proposes how a cluster without a quorum gets one again, or to start the pods that wait behind one that is down.
    /// `survivor` chooses among pods whose logs are equally new.
    ///
    /// # Errors
    /// If no pod waits and there is a leader, if the quorum can return by itself, or if a pod that doesn't answer may have newer rows.
    pub async fn prepare_recovery(&self, survivor: Option<&str>) -> Result<Recovery> {
        self.check_not_stopped().await?;
        let decide = || async { decide::recovery(&self.look_closely().await?.seen, survivor) };
        // An interrupted recovery has restarted a pod, which can take long.
        let set = self.api.get::<StatefulSet>(&self.voters().name).await?;
        let is_resumed = set.is_some_and(|set| set.object["metadata"]["annotations"][RECOVERING].is_string());
        if is_resumed { self.options.retry(decide).await } else { self.options.retry_for(SETTLING, decide).await }
    }

    /// Proposes to replace the disk of a pod, so that it gets all rows from the others.
    ///
    /// # Errors
    /// Unless a majority of the voters is without it and has equal rows. Also if the pod works and has those rows.
    pub async fn prepare_rebuild(&self, pod: &str) -> Result<Recovery> {
        self.check_not_stopped().await?;
        let look = self.options.retry_for(SETTLING, || async {
            let look = self.look_closely().await?;
            decide::check_rebuild(&look.seen, pod).map(|()| look)
        });
        let look = look.await?;
        decide::rebuild(&look.seen, pod, &self.compare(&look).await?)
    }

    /// Proposes to give up Kubernetes nodes. The caller vouches that these machines are off, and won't return.
    ///
    /// # Errors
    /// If one of them is Ready or its pods still answer, or if a disk would be given up without bringing a quorum.
    pub async fn prepare_node_loss(&self, nodes: &[String]) -> Result<Recovery> {
        Ok(self.plan_loss(nodes).await?.1)
    }

    /// Proposes to move a pod off a Kubernetes node that works. A disk that can't go along is replaced.
    ///
    /// # Errors
    /// If no other node can run it, or the cluster can't spare it or its disk.
    pub async fn prepare_move(&self, pod: &str) -> Result<Recovery> {
        self.check_not_stopped().await?;
        let (look, plan) = self.plan_move(pod).await?;
        let rows = if plan.keeps_disk { None } else { Some(self.compare(&look).await?) };
        decide::propose_move(&look.seen, plan, rows.as_ref())
    }

    /// Makes a repair, waits until the pods are members, and compares their rows. Pods that stay down for another reason, such
    /// as a dead node, are listed as not compared.
    ///
    /// A rebuild first saves the pod's data in a new file, if it answers. Without a leader, the newest database is saved there.
    ///
    /// If this is interrupted, no data is lost, and a second run finishes the work.
    ///
    /// # Errors
    /// If another run is changing the release, the cluster has changed since the proposal, or a step fails.
    pub async fn recover(&self, recovery: &Recovery, save_as: &Path) -> Result<Comparison> {
        let work = async {
            self.remove_blockers().await?;
            let repaired = Box::pin(self.repair(&recovery.action, save_as)).await;
            let removed = self.remove_blockers().await;
            repaired.and_then(|rows| removed.map(|()| rows))
        };
        self.lock().hold(work).await
    }

    async fn repair(&self, action: &Action, save_as: &Path) -> Result<Comparison> {
        match action {
            Action::Survive { survivor, leader } => {
                self.save_before_repair(save_as).await?;
                // Kubernetes may have begun to start another pod since the proposal. That one must answer first.
                match self.prepare_recovery(Some(survivor)).await?.action {
                    now if now == *action => self.survive(survivor, leader).await?,
                    Action::Finish => {} // an interrupted run had just restarted the survivor
                    _ => return Err(changed()),
                }
            }
            Action::Rebuild(pod) => self.rebuild(pod, save_as).await?,
            Action::Start(_) => self.save_before_repair(save_as).await?,
            Action::GiveUp(loss) => self.give_up(loss, save_as).await?,
            Action::Move(plan) => self.relocate(plan).await?,
            Action::Finish => {}
        }
        self.restart_outsiders().await?;
        self.options.step("Waiting for all pods");
        let look = self.wait_for(|seen| decide::check_done(seen, action)).await?;
        look.leader().map_err(|error| error.after("this step is done, but it wasn't enough"))?;
        self.note_repair(None).await?;
        match self.compare(&look).await {
            // The repair needs no user who may take backups.
            Err(error) if error.kind() == ErrorKind::Forbidden => Ok(Comparison::impossible(&look.seen, &error)),
            result => result,
        }
    }

    /// Waits until a check passes, and meanwhile starts the pods that wait for their turn.
    async fn wait_for(&self, check: impl Fn(&Observation) -> Result<()>) -> Result<Look> {
        let attempt = || async {
            let look = self.look_closely().await?;
            match self.start_waiting_pods(&look).await {
                // The pod that they wait for may still come up.
                Err(error) if look.seen.sets[0].recovering.is_some() => Err(Error::failed(error.to_string())),
                started => started.and_then(|()| check(&look.seen)).map(|()| look),
            }
        };
        self.options.retry(attempt).await
    }

    /// Saves the newest database if there is no leader. A failure doesn't stop the repair, which leaves that disk in place.
    async fn save_before_repair(&self, file: &Path) -> Result<()> {
        let look = self.look().await?;
        let Some((pod, state)) = outage::newest(&look.seen).filter(|_| look.seen.leader().is_none()) else {
            return Ok(());
        };
        self.options.step(&format!("Saving the data of {} in {}", pod.name, file.display()));
        match self.save_follower(&look, pod, state, file).await {
            Ok(copy) => copy.gaps.iter().for_each(|gap| self.options.step(&format!("  {gap}"))),
            Err(error) => self.options.step(&format!("warning: no copy was saved: {error}")),
        }
        Ok(())
    }

    /// Notes on the StatefulSet which pod is being repaired, for `status` and for a second run.
    async fn note_repair(&self, pod: Option<&str>) -> Result<()> {
        let patch = json!({ "metadata": { "annotations": { RECOVERING: pod } } });
        self.api.patch::<StatefulSet>(&self.voters().name, patch).await
    }
}

fn changed() -> Error {
    Error::refused("the cluster has changed meanwhile: start again")
}
