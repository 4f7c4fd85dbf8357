//! Runs the steps of a revision, and records their progress in it.
//!
//! The revision is stored before the first change, and then before each step. Steps are idempotent, so a later run repeats the interrupted one.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use rqchart::Manifest;
use rqchart::internal::parts::{Hook, take_hooks};
use rqchart::internal::plan::scripts_of;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::{Action, ObjectRef};

use crate::act::clients::Position;
use crate::act::hooks::Patience;
use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::{manifest, runs_rqlite};
use crate::connect::release::Release;
use crate::error::{Error, ReleaseState, Result};
use crate::judge::change::ApplyOptions;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::Observation;
use crate::observe::revision::application::applied_application;
use crate::observe::revision::{Journal, Revision, RevisionStatus, last_success, last_working_database, surplus};
use crate::observe::schema;

pub(super) struct Run<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) release: &'a str,
    pub(super) options: &'a ApplyOptions,
    pub(super) revision: Revision,
    pub(super) journal: Journal,
    /// The cluster and its position at a backup that must have all rows, until a step changes the cluster.
    pub(super) backed_up: Option<(Release, Position)>,
    /// The revisions before this one.
    pub(super) earlier: Vec<Revision>,
    /// See [`Change::unchanged_database`](crate::Change::unchanged_database).
    pub(super) unchanged_database: Option<&'a Release>,
    is_stored: bool,
    /// Whether an earlier process has begun the run, so that its preflight checks are old.
    pub(super) is_resumed: bool,
    /// The workloads that the last step has waited for in vain.
    pub(super) unready: Vec<ObjectRef>,
}

impl<'a> Run<'a> {
    pub(super) fn new(
        cluster: &'a Cluster,
        release: &'a str,
        options: &'a ApplyOptions,
        mut revision: Revision,
        earlier: Vec<Revision>,
    ) -> Self {
        let journal = revision.journal.take().unwrap_or_default();
        Self {
            cluster,
            release,
            options,
            revision,
            journal,
            backed_up: None,
            earlier,
            unchanged_database: None,
            is_stored: false,
            is_resumed: false,
            unready: Vec::new(),
        }
    }

    /// Runs a new revision. The database doesn't change under the hook of an earlier one, unless it needs a repair.
    pub(super) async fn start(mut self) -> Result<Revision> {
        let patience = if self.journal.kind.is_repair() { Patience::None } else { Patience::UntilEnded };
        let ended = self.cluster.end_hooks(self.release, &mut self.earlier, patience).await;
        ended.map_err(|error| error.and("Nothing was changed").with_state(ReleaseState::Unchanged))?;
        Box::pin(self.take_over()).await?;
        self.finish_database().await?;
        Box::pin(self.finish_application()).await
    }

    /// Runs the remaining steps of the database in a stored revision.
    pub(super) async fn resume(&mut self) -> Result<()> {
        self.is_stored = true;
        self.is_resumed = true;
        Box::pin(self.take_over()).await?;
        self.close_services_again().await?;
        if let Err(error) = self.check_backup_is_current().await {
            return Err(self.end_after(error, RevisionStatus::Failed, "The remaining steps weren't run").await);
        }
        self.finish_database().await
    }

    /// Runs the first part. If that fails, the run has ended.
    async fn finish_database(&mut self) -> Result<()> {
        if self.journal.kind.is_revert() {
            return Err(Box::pin(self.resume_revert()).await);
        }
        if self.journal.phase().is_application() {
            return Ok(());
        }
        let holds_up_application = self.revision.application.is_upgrade() && !self.journal.kind.leaves_database();
        let result = match self.run_steps().await {
            Ok(()) if self.journal.kind.leaves_database() => Ok(()),
            Ok(()) => Box::pin(self.conclude()).await,
            Err(error) if self.is_stored => Err(Box::pin(self.revert_database(error)).await),
            Err(error) => Err(error.and("Nothing was changed").with_state(ReleaseState::Unchanged)),
        };
        match result {
            Err(error) if holds_up_application => Err(Box::pin(self.with_way_without_database(error)).await),
            result => result,
        }
    }

    /// Adds how a rollback reaches the application, although the database has failed.
    pub(super) async fn with_way_without_database(&self, error: Error) -> Error {
        let has_data = self.journal.unloaded_backup().is_none() && self.journal.awaited_backup().is_none();
        let Some(number) = self.journal.rollback_to.filter(|_| has_data && !error.is_transport_error()) else {
            return error;
        };
        let (objects, hooks) = self.revision.objects_and_hooks();
        error.and(&self.cluster.way_without_database(self.release, number, &objects, &hooks).await)
    }

    /// Goes on after the steps of the database. Going back would help neither a volume that doesn't grow nor a pod that was down before.
    async fn conclude(&mut self) -> Result<()> {
        match self.final_wait().await {
            Ok(pods) => {
                self.revision.stranded_pods = pods;
                self.report_init_warnings().await;
                Box::pin(self.remove_differing_statistics()).await;
                match Box::pin(self.load_first_backup()).await {
                    Ok(()) => Ok(()),
                    // The load may have scaled the cluster in, and only this revision can go on from there.
                    Err(error) if self.journal.awaited_backup().is_some() => Err(self.leave_unfinished(error)),
                    Err(error) => Err(self.end_after(error, RevisionStatus::Failed, "The new manifests stay").await),
                }
            }
            Err(mut error) => {
                if let Some(set) = self.running_sets().first().filter(|_| !error.is_transport_error()) {
                    error = self.with_causes(&set.name, error).await;
                }
                let status = self.cluster.commands(self.release).rqchart("status", "");
                let result =
                    format!("The new manifests and the requested sizes stay. This says what to do next: {status}");
                Err(self.end_after(error, RevisionStatus::Failed, &result).await)
            }
        }
    }

    /// An install succeeds also if `initSql` has left no table. Only the log of pod 0 says so.
    async fn report_init_warnings(&self) {
        let Some(set) = self.running_sets().pop().filter(|_| self.journal.previous.is_empty()) else { return };
        // The schema can come from a Secret or a backup, which no rule sees.
        if let Ok(current) = async { self.release_of(&set.name).await?.observe().await }.await {
            for warning in schema::warnings(&schema::hazards(&current).await) {
                self.cluster.options.warn(&warning);
            }
        }
        let Some(log) = self.init_log(&set.name).await else { return };
        log.warnings().for_each(|warning| self.cluster.options.warn(warning));
    }

    /// Runs the remaining steps of the database. Then waits until all pods are members that have caught up, unless the end of the run
    /// waits itself.
    pub(super) async fn run_steps(&mut self) -> Result<()> {
        self.run_steps_until(self.journal.steps_before_final_wait()).await?;
        if !self.skips_checks_of_nodes() && self.journal.unfinished_first_backup().is_none() {
            let sets = self.running_sets();
            for set in &sets {
                let wait = Box::pin(self.wait_for_pods(&set.name, None, false));
                self.cluster.while_nodes_are_up(self.release, &sets, wait).await?;
            }
        }
        if !self.journal.kind.leaves_database() {
            Box::pin(self.admit_new_clients()).await?;
        }
        Ok(())
    }

    fn skips_checks_of_nodes(&self) -> bool {
        let kind = self.journal.kind;
        kind.leaves_database() || kind.works_during_outage() && !kind.is_revert()
    }

    /// Runs the remaining steps before the one with the index `end`.
    pub(super) async fn run_steps_until(&mut self, end: usize) -> Result<()> {
        let (cluster, release, sets) = (self.cluster, self.release, self.running_sets());
        while let Some(step) = self.journal.steps.get(self.journal.done).filter(|_| self.journal.done < end).cloned() {
            let is_of_application = self.journal.next_phase().is_application();
            let number = self.journal.done + 1 + usize::from(is_of_application && self.journal.first_backup.is_some());
            self.announce(number, &step.text);
            let changes_cluster = step.actions.iter().any(Action::changes_cluster);
            if changes_cluster {
                self.leave_backed_up_state().await?;
            }
            if self.journal.before.is_none() && (self.is_stored || changes_cluster || is_of_application) {
                let needs_uids = step.actions.iter().any(deletes_objects);
                let uids = if needs_uids { self.cluster.options.retry(|| self.uids()).await? } else { Vec::new() };
                self.journal.before = Some(uids);
                self.save_revision().await?;
            }
            for action in &step.actions {
                let needs_no_node = self.skips_checks_of_nodes()
                    || is_of_application
                    || matches!(action, Action::Confirm | Action::BackUp { .. } | Action::Load { .. });
                let work = Box::pin(self.act(action, &step.text));
                let result =
                    if needs_no_node { work.await } else { cluster.while_nodes_are_up(release, &sets, work).await };
                result.map_err(|error| error.after(&format!("step {number} failed")))?;
            }
            self.journal.end_step();
        }
        Ok(())
    }

    pub(super) fn announce(&self, number: usize, step: &str) {
        let count = self.journal.steps.len() + usize::from(self.journal.first_backup.is_some());
        self.cluster.options.step(&format!("Step {number} of {count}: {step}"));
    }

    /// Returns the StatefulSets that run rqlite after the steps.
    pub(super) fn running_sets(&self) -> Vec<Manifest> {
        let mut sets = self.objects();
        sets.retain(|set| runs_rqlite(set) && set.as_set().replicas() > 0);
        sets
    }

    /// Returns the manifests that the steps lead to.
    pub(super) fn objects(&self) -> Vec<Manifest> {
        let mut objects = if self.journal.kind.is_revert() { self.journal.previous() } else { self.revision.objects() };
        // Applying the Job or the pod of a hook would run it outside of its event.
        let hooks = take_hooks(&mut objects);
        objects.extend(hooks.into_iter().filter(|hook| !Hook(hook).runs()));
        objects
    }

    /// Returns a guard for changing the StatefulSets, pods and PVCs that the steps name.
    pub(super) async fn guard(&self) -> Result<Guard> {
        let (applied, desired) = (self.all_manifests(), self.objects());
        self.cluster.options.retry(|| Guard::read(&self.cluster.api, self.release, &applied, &desired)).await
    }

    /// Returns a guard for applying manifests and for deleting objects. It also knows the neighbours, which takes more requests.
    pub(super) async fn guard_with_neighbours(&self) -> Result<Guard> {
        let (applied, desired) = (self.all_manifests(), self.objects());
        self.cluster.options.retry(|| self.cluster.guard(self.release, &applied, &desired)).await
    }

    /// Returns the manifests from before and after the change.
    pub(super) fn all_manifests(&self) -> Vec<Manifest> {
        let Journal { previous, temporary, .. } = &self.journal;
        previous.iter().chain(self.revision.applied()).chain(temporary).cloned().map(manifest).collect()
    }

    /// Whether an object was there when this step began. Otherwise an earlier attempt at the step has replaced it.
    pub(super) fn is_original(&self, object: &Manifest) -> bool {
        self.journal.before.as_ref().is_none_or(|before| before.iter().any(|known| known == object.uid()))
    }

    pub(super) async fn uids(&self) -> Result<Vec<String>> {
        let api = &self.cluster.api;
        let pods = api.all::<Pod>();
        let claims = api.all::<PersistentVolumeClaim>();
        let (mut sets, pods, claims) = tokio::try_join!(
            api.list::<StatefulSet>(""),
            pods.list_metadata("statefulset.kubernetes.io/pod-name"),
            claims.list_metadata("")
        )?;
        sets.retain(|set| scripts_of(set).is_some() || set.release() == Some(self.release));
        let is_related = |object: &&Manifest| sets.iter().any(|set| object.name.contains(&set.name));
        let related = pods.iter().chain(&claims).filter(is_related);
        Ok(sets.iter().chain(related).map(|object| object.uid().to_owned()).collect())
    }

    fn current_revision(&self) -> Revision {
        let journal = (self.revision.status != RevisionStatus::Succeeded).then(|| self.journal.clone());
        Revision { journal, ..self.revision.clone() }
    }

    pub(super) async fn save_revision(&mut self) -> Result<()> {
        self.cluster.save_revision(self.release, &self.current_revision()).await?;
        self.is_stored = true;
        let last_run = self.earlier.iter_mut().rfind(|revision| !revision.is_inherited());
        if let Some(replaced) = last_run.filter(|last| last.status == RevisionStatus::Unfinished) {
            replaced.status = RevisionStatus::Failed;
            replaced.failure =
                Some(format!("it was interrupted, and revision {} has replaced it", self.revision.number));
            self.cluster.save_revision(self.release, replaced).await?;
        }
        Ok(())
    }

    pub(super) async fn end(&mut self, status: RevisionStatus) -> Result<()> {
        self.revision.status = status;
        let (cluster, release, earlier) = (self.cluster, self.release, &self.earlier);
        // These are needed until the end of this run is stored.
        let needed = [last_success(earlier), applied_application(earlier), last_working_database(earlier)];
        let is_needed = |number: &u32| needed.iter().flatten().any(|it| it.number == *number);
        let history = [earlier.as_slice(), &[self.current_revision()]].concat();
        let (later, now): (Vec<_>, Vec<_>) = surplus(&history).into_iter().partition(is_needed);
        // If pruning fails, the next run tries again.
        tokio::join!(self.save_revision(), cluster.prune_revisions(release, &now)).0?;
        _ = cluster.prune_revisions(release, &later).await;
        _ = cluster.prune_parts(release).await;
        Ok(())
    }

    /// Returns the error to report after a transport error. That is no fault of the change, so the next run goes on with it.
    pub(super) fn leave_unfinished(&self, error: Error) -> Error {
        let again = self.attempt().repetition(&self.cluster.commands(self.release));
        let error = error.and(&format!("Revision {} is unfinished: {again}", self.revision.number));
        let error = error.with_state(ReleaseState::Unfinished);
        match self.journal.unloaded_backup() {
            Some(file) => error.and(&format!("Keep {}: it may be the only copy of the data", file.display())),
            None => self.with_awaited_backup(error),
        }
    }

    /// Ends a run that has failed, and returns the error to report.
    pub(super) async fn end_after(&mut self, error: Error, status: RevisionStatus, result: &str) -> Error {
        if error.is_transport_error() {
            return self.leave_unfinished(error);
        }
        self.revision.failure = Some(error.to_string());
        let mut error = self.with_awaited_backup(error.and(result));
        if let Some(file) = self.journal.unloaded_backup() {
            error =
                error.and(&format!("The data from before the change is in {}, and may be only there", file.display()));
            error = error.and(&self.cluster.commands(self.release).load_advice(file));
        } else {
            error = self.with_backups(error);
        }
        match self.end(status).await {
            Ok(()) if status == RevisionStatus::Reverted => error.with_state(ReleaseState::Reverted),
            Ok(()) => error.with_state(ReleaseState::HalfChanged),
            Err(other) => error.and(&format!("The revision still counts as unfinished: {other}")),
        }
    }

    /// Names the backups from before this run and from before the failures that precede it.
    fn with_backups(&self, mut error: Error) -> Error {
        let record = &self.revision.application;
        if let Some(file) = &record.earlier_backup {
            error = error.and(&format!("A backup from before the first failed attempt is in {}", file.display()));
        }
        if let Some(file) = &self.journal.backup {
            let time = if record.earlier_backup.is_some() { "this attempt" } else { "the change" };
            error = error.and(&format!("A backup from before {time} is in {}", file.display()));
        }
        if record.has_run_hooks()
            && let Some(file) = record.earlier_backup.as_ref().or(self.journal.backup.as_ref())
        {
            let restore = self.cluster.commands(self.release).restore_file(file);
            error = error.and(&format!("This undoes the hooks, and all writes since its backup: {restore}"));
        }
        error
    }

    /// Returns the cluster that a StatefulSet belongs to, as it is now.
    pub(super) async fn release_of(&self, set: &str) -> Result<Release> {
        self.cluster.release_of(set).await?.ok_or_else(|| Error::failed(format!("StatefulSet/{set} is gone")))
    }

    pub(super) async fn observe(&self, set: &str) -> Result<LiveObservation> {
        self.release_of(set).await?.observe_settled().await
    }

    /// Waits until a check of the quorum passes.
    pub(super) async fn wait_until(&self, set: &str, check: impl Fn(&Observation) -> Result<()>) -> Result<()> {
        self.cluster.options.retry(|| async { check(&self.observe(set).await?.seen) }).await
    }
}

/// Whether an action must tell the objects that it deletes from their successors: see [`Run::is_original`].
fn deletes_objects(action: &Action) -> bool {
    matches!(
        action,
        Action::Delete { .. }
            | Action::DeleteClaims { .. }
            | Action::OrphanPods { .. }
            | Action::ReplacePod { .. }
            | Action::ReplacePods { .. }
    )
}
