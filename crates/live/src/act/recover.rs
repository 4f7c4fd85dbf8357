//! Repairs a cluster that can't repair itself: one without a quorum, a node that is damaged or has other rows, or a pod on the wrong
//! Kubernetes node.

mod blockers;
mod foreign_keys;
mod in_place;
mod leadership;
mod lost;
mod rebuild;
mod relocate;
mod start;
mod survivor;
mod uploads;

use std::path::Path;
use std::time::Duration;

use futures_util::FutureExt as _;
use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::internal::views::ObjectExt as _;
use serde_json::json;

use crate::connect::release::Release;
use crate::error::{Error, ErrorKind, Result, answered};
use crate::judge::change::ids::SNAPSHOT_NOT_CHECKED;
use crate::judge::comparison::Comparison;
use crate::judge::diagnosis::InPlace;
use crate::judge::recovery::{self, Action, Recovery};
use crate::judge::{outage, spare};
use crate::observe::gather::LiveObservation;
use crate::observe::observation::{DIFFERS_AGAIN, Observation, RECOVERING, SeenPod};

/// How long pods that are starting, or an election, are waited for before a decision.
const SETTLING: Duration = Duration::from_secs(20);

impl Release {
    /// Proposes how a cluster without a quorum gets one again, or to start the pods that wait behind one that is down.
    /// `survivor` chooses among pods whose logs are equally new. If a member can't get its rows from the leader, it proposes
    /// another leader. For damaged data, it proposes the repair that needs no new disk, if the diagnosis has one.
    ///
    /// # Errors
    /// If no pod waits and there is a leader, if the quorum can return by itself, or if a pod that doesn't answer may have newer rows.
    /// Also if the new leader's disk has no room for it.
    pub async fn prepare_recovery(&self, survivor: Option<&str>) -> Result<Recovery> {
        self.check_not_stopped().await?;
        let decide = || async {
            let current = self.observe_in_detail().await?;
            let proposal = recovery::propose(&current.seen, survivor);
            let starts_pods = matches!(proposal, Ok(Recovery { action: Action::Start(_), .. }));
            let member = recovery::needs_other_leader(&current.seen).filter(|_| survivor.is_none() && !starts_pods);
            match member.map(|pod| pod.name.clone()) {
                Some(member) => Box::pin(self.propose_other_leader(current, &member)).await,
                None if survivor.is_none() => self.consider_damage(current, proposal).boxed().await,
                None => proposal,
            }
        };
        // An interrupted recovery has restarted a pod, which can take long.
        let set = self.api.get::<StatefulSet>(&self.voters().name).await?;
        let is_resumed = set.is_some_and(|set| set.annotation(RECOVERING).is_some());
        let limit = if is_resumed { self.options.timeout } else { SETTLING };
        let advice = format!("No recovery ends a write. This says what does: {}", self.commands().status());
        let proposal = self.options.retry_for(limit, decide).await;
        let mut recovery = proposal.map_err(|error| if error.is_busy() { error.and(&advice) } else { error })?;
        if let Action::Survive { survivor, leader } = &recovery.action {
            self.check_room_for_recovery(survivor, leader).await?;
            recovery.notes.extend(Box::pin(self.warn_of_shared_upload()).await?);
        }
        Ok(recovery)
    }

    /// Examines the disks if damage may be the reason for a refusal, and before one pod gives its rows to all.
    async fn consider_damage(&self, current: LiveObservation, usual: Result<Recovery>) -> Result<Recovery> {
        let needs_examination = match (&usual, current.leader()) {
            // The new disk of an unfinished rebuild may wait for a snapshot that the leader can't send.
            (Ok(Recovery { action: Action::Finish, .. }), _) => {
                current.seen.pods.iter().any(|pod| current.seen.is_behind(pod))
            }
            (Ok(recovery), _) => matches!(recovery.action, Action::Survive { .. }),
            (Err(_), Ok((leader, _))) => {
                leader.access.login("backup").is_ok() && current.seen.sets[0].recovering.is_none()
            }
            (Err(_), Err(_)) => current.seen.pods.iter().any(SeenPod::cannot_open_data),
        };
        if !needs_examination {
            return usual;
        }
        recovery::follow_diagnosis(&self.examine(current).await?.diagnosis(), usual)
    }

    /// Proposes to replace the disk of a pod, so that it gets all rows from the others.
    ///
    /// # Errors
    /// Unless the others keep their quorum without it, their rows outrank its own, and one of them has an intact database and an
    /// intact stored snapshot. Also if the pod works and has those rows.
    #[doc(hidden)]
    pub async fn prepare_rebuild(&self, pod: &str) -> Result<Recovery> {
        self.check_not_stopped().await?;
        let current = self.options.retry_for(SETTLING, || async {
            let current = self.observe_in_detail().await?;
            spare::check_rebuild(&current.seen, pod).map(|()| current)
        });
        let advice =
            format!("If a pod's database is damaged, this names the way out: {}", self.commands().status_rows());
        let current = current.await.map_err(|it| if it.kind() == ErrorKind::Refused { it.and(&advice) } else { it })?;
        let mut examination = self.examine_databases(current).await?;
        if recovery::is_rebuilt(&examination.diagnosis(), pod) {
            return Box::pin(self.prepare_recovery(None)).await;
        }
        if examination.diagnosis().is_trusted(pod) {
            self.check_snapshot_of(&mut examination, pod).await; // it may be the reason
        }
        self.finish_examination(&mut examination, Some(pod)).await;
        self.check_snapshot_risk(recovery::rebuild(&examination.diagnosis(), pod)?)
    }

    /// Proposes to give up Kubernetes nodes. The caller vouches that these machines are off, and won't return.
    ///
    /// # Errors
    /// If one of them is Ready or its pods still answer, or if a disk would be given up without bringing a quorum.
    #[doc(hidden)]
    pub async fn prepare_node_loss(&self, nodes: &[String]) -> Result<Recovery> {
        Ok(self.plan_loss(nodes).await?.1)
    }

    /// Proposes to move a pod off a Kubernetes node that works. A disk that can't go along is replaced.
    ///
    /// # Errors
    /// If no other node can run it, or the cluster can't spare it or its disk.
    #[doc(hidden)]
    pub async fn prepare_move(&self, pod: &str) -> Result<Recovery> {
        self.check_not_stopped().await?;
        let (current, plan) = self.plan_move(pod).await?;
        if plan.keeps_disk {
            return recovery::propose_move(&current.seen, plan, None);
        }
        let mut examination = self.examine_databases(current).await?;
        self.finish_examination(&mut examination, Some(pod)).await;
        self.check_snapshot_risk(recovery::propose_move(
            &examination.current.seen,
            plan,
            Some(&examination.diagnosis()),
        )?)
    }

    /// Refuses to delete a disk whose successor may get a snapshot that wasn't checked.
    fn check_snapshot_risk(&self, recovery: Recovery) -> Result<Recovery> {
        if let Some(risk) = &recovery.unchecked_snapshot {
            self.options.require_allowed(SNAPSHOT_NOT_CHECKED, risk)?;
        }
        Ok(recovery)
    }

    /// Makes a repair, waits until the pods are members, and checks and compares their rows. Pods that stay down for another
    /// reason, such as a dead node, are listed as not compared. If more pods need a repair, the result has the next one.
    ///
    /// A rebuild first saves the pod's database in a new file, if it answers, and also if it is damaged. Without a leader, the
    /// newest database is saved there. Each disk that the repair empties or changes is saved beside that file, as a tar archive.
    ///
    /// If this is interrupted, no data is lost, and a second run finishes the work.
    ///
    /// # Errors
    /// If another run is changing the release, the cluster has changed since the proposal, or a step fails. Also if the data
    /// can't be saved or the log can't be tried, unless [`Options::allow`](crate::Options::allow) has the id in the error.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(release: rqchart_live::Release) -> Result<(), rqchart_live::Error> {
    /// let recovery = release.prepare_recovery(None).await?;
    /// println!("{}", recovery.summary);
    /// if recovery.risks.is_empty() {
    ///     release.recover(&recovery, "before-recovery.sqlite".as_ref()).await?;
    /// }
    /// # Ok(())
    /// # }
    /// ```
    pub async fn recover(&self, recovery: &Recovery, save_as: &Path) -> Result<Comparison> {
        let work = async {
            self.remove_blockers().await?;
            let repaired = Box::pin(self.repair(recovery, save_as)).await;
            let removed = self.remove_blockers().await;
            repaired.and_then(|rows| removed.map(|()| rows))
        };
        self.check_scripts().await?;
        self.lock().hold(work).await
    }

    async fn repair(&self, recovery: &Recovery, save_as: &Path) -> Result<Comparison> {
        let action = &recovery.action;
        match action {
            Action::Survive { survivor, leader } => {
                self.save_before_repair(save_as).await?;
                // Kubernetes may have begun to start another pod since the proposal. That one must answer first.
                match self.prepare_recovery(Some(survivor)).await?.action {
                    now if now == *action => self.survive(survivor, leader, save_as).await?,
                    Action::Finish => {} // an interrupted run had just restarted the survivor
                    _ => return Err(Error::cluster_changed()),
                }
            }
            Action::Rebuild(pod, refill) => self.rebuild(pod, refill, save_as).await?,
            Action::Lead(source) => self.transfer_leadership(source).await?,
            Action::Start(_) => self.save_before_repair(save_as).await?,
            Action::GiveUp(loss) => self.give_up(loss, save_as).await?,
            Action::Move(plan, refill) => self.relocate(plan, refill.as_ref(), save_as).await?,
            Action::Repair(InPlace::StartFromSnapshot, pod) => self.start_from_snapshot(pod, save_as).boxed().await?,
            Action::Repair(InPlace::Reindex, _) => self.reindex(save_as).boxed().await?,
            Action::GiveRestoreUp => self.give_restore_up(save_as).boxed().await?,
            Action::Finish => {}
        }
        self.restart_outsiders().await?;
        self.options.step("Waiting for all pods");
        let current = self.wait_for(|seen| recovery::check_done(seen, action)).await?;
        // The examination after these names the next step.
        if !matches!(action, Action::Repair(..) | Action::GiveRestoreUp) {
            current.leader().map_err(|error| error.after("this step is done, but it wasn't enough"))?;
        }
        if matches!(action, Action::Survive { .. } | Action::GiveUp(_) | Action::Finish) {
            Box::pin(self.report_foreign_keys(&current)).await;
        }
        self.note_repair(None).await?;
        Box::pin(self.compare_after(recovery, current)).await
    }

    /// `current` is from before the note of the repair was removed.
    async fn compare_after(&self, recovery: &Recovery, current: LiveObservation) -> Result<Comparison> {
        // The repair needs no user who may take backups.
        if let Some(Err(error)) = current.leader().ok().map(|(leader, _)| leader.access.login("backup")) {
            return Ok(Comparison::impossible(&current.seen, &error));
        }
        let may_have_rebuilt = !matches!(recovery.action, Action::Survive { .. } | Action::GiveUp(_));
        let rebuilt = current.seen.sets[0].recovering.clone().filter(|_| may_have_rebuilt);
        let mut examination = self.examine_databases(current).await?;
        for pod in &recovery.suspects {
            self.check_snapshot_of(&mut examination, pod).await;
        }
        let differs_again = rebuilt.filter(|pod| examination.diagnosis().has_other_rows(pod));
        self.note_second_difference(&mut examination.current.seen, differs_again).await?;
        let tried = match &recovery.action {
            Action::Repair(repair, pod) => Some((*repair, pod.as_str())),
            _ => None,
        };
        self.note_result(&mut examination, tried).await?;
        self.finish_examination(&mut examination, None).await;
        let diagnosis = examination.diagnosis();
        if let Some((leader, state)) = diagnosis.seen.leader()
            && state.uploads
            && diagnosis.is_trusted(&leader.name)
            && let Err(error) = answered(self.start_upload().boxed().await)?
        {
            self.options
                .warn(&format!("the repaired database is uploaded only after the next write: {}", error.reason()));
        }
        Ok(Comparison::new(&diagnosis))
    }

    /// Waits until a check passes, and meanwhile starts the pods that wait for their turn.
    async fn wait_for(&self, check: impl Fn(&Observation) -> Result<()>) -> Result<LiveObservation> {
        let attempt = || async {
            let current = self.observe_in_detail().await?;
            match self.start_waiting_pods(&current).await {
                // The pod that they wait for may still come up.
                Err(error) if current.seen.sets[0].recovering.is_some() => Err(Error::failed(error.to_string())),
                started => started.and_then(|()| check(&current.seen)).map(|()| current),
            }
        };
        self.options.retry(attempt).await
    }

    /// Saves the newest database if there is no leader. A failure is only a warning, because no disk changes without its archive.
    async fn save_before_repair(&self, file: &Path) -> Result<()> {
        let current = self.observe().await?;
        let Some((pod, state)) = outage::newest(&current.seen).filter(|_| current.seen.leader().is_none()) else {
            return Ok(());
        };
        self.options.step(&format!("Saving the data of {} in {}", pod.name, file.display()));
        match answered(self.save_follower(&current, pod, state, file).await)? {
            Ok(copy) => copy.gaps.iter().for_each(|gap| self.options.step(&format!("  {gap}"))),
            Err(error) => self.options.warn(&format!("that file isn't written: {}", error.reason())),
        }
        Ok(())
    }

    /// Notes on the StatefulSet that a rebuild hasn't helped a pod, so that `status` doesn't advise another. `None` removes the note.
    pub(super) async fn note_second_difference(&self, seen: &mut Observation, pod: Option<String>) -> Result<()> {
        if seen.sets[0].differs_again != pod {
            self.patch_set(&self.voters().name, &json!({ "metadata": { "annotations": { DIFFERS_AGAIN: pod } } }))
                .await?;
            seen.sets[0].differs_again = pod;
        }
        Ok(())
    }

    /// Notes on the StatefulSet which pod is being repaired, for `status` and for a second run.
    async fn note_repair(&self, pod: Option<&str>) -> Result<()> {
        let patch = json!({ "metadata": { "annotations": { RECOVERING: pod } } });
        self.patch_set(&self.voters().name, &patch).await
    }
}
