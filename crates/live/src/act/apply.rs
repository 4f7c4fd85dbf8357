//! Installs or changes a release: gathers the facts for [`change::decide`], runs the preflight checks, and then the steps.

mod actions;
mod application;
mod backup_stores;
mod clients;
mod conditions;
mod current_values;
mod database_state;
mod facts;
mod final_wait;
mod first_backup;
mod foreign_fields;
mod given_up_restore;
mod interruption;
mod leftovers;
mod lingering_fields;
mod policy;
mod preflight;
mod removed_fields;
mod resume;
mod revert;
mod rollback;
mod run;
mod statistics;
mod stranded_pods;
mod takeover;

use std::future::ready;
use std::sync::atomic::{AtomicBool, Ordering};

use futures_util::FutureExt as _;
use k8s_openapi::api::core::v1::Namespace;
use serde_json::json;

use crate::act::let_go::returned_objects;
use crate::connect::activity::{Holder, only_waiting};
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::{ErrorKind, ReleaseState, Result, permitted};
use crate::judge::change::{self, ApplyOptions, Change, Desired, Obstacle};
use crate::observe::revision::Revision;
use crate::observe::revision::application::ApplicationRecord;
use crate::observe::revision::versions::Readiness;
use run::Run;

pub use backup_stores::StoreCheck;
pub use current_values::CurrentValues;

pub(crate) use conditions::service_answers;

/// The start of a plan without the lock.
pub(super) struct Planning {
    pub(super) stage: Cluster,
    /// The run that has the lock, and only waits for the application.
    waiting_run: Option<Holder>,
}

impl Planning {
    pub(super) async fn plan_and_check(self, desired: &Desired, options: &ApplyOptions) -> Result<Change> {
        let mut change = self.stage.plan_change(desired, options).await?;
        change.describe_rollback().inspect(|sentence| self.stage.options.step(sentence));
        if change.owner.is_none() {
            Box::pin(self.stage.run_preflight_checks(&mut change)).await?; // a large future
        }
        let warning = |holder| format!("another run waits for the application: {holder}. This rollback stops it");
        change.warnings.extend(self.waiting_run.as_ref().map(warning));
        change.waiting_run = self.waiting_run;
        Ok(change)
    }
}

impl Cluster {
    /// Plans a change, and runs the preflight checks. Changes nothing.
    ///
    /// # Errors
    /// If the release can't be read, another run is changing it, or an interrupted one must be finished first,
    /// which [`deploy`](Self::deploy) does.
    #[doc(alias = "preflight", alias = "dry run")]
    pub async fn prepare_apply(&self, desired: &Desired, options: &ApplyOptions) -> Result<Change> {
        let prepare = async {
            Obstacle::check_ids(&options.allow)?;
            self.begin_planning(desired).await?.plan_and_check(desired, options).await
        };
        prepare.boxed().await.map_err(|error| error.with_state(ReleaseState::Unchanged))
    }

    /// Reads what a plan without the lock needs. Fails if another run is at work, unless a rollback may stop it.
    pub(super) async fn begin_planning(&self, desired: &Desired) -> Result<Planning> {
        let lock = self.lock(&desired.release);
        let stage = self.stage();
        let history = stage.own_history(&desired.release).map(Result::unwrap_or_default);
        let (stage, is_free) = tokio::join!(Box::pin(stage.read_ahead(desired, history)), lock.is_free());
        stage.revision_secrets(&desired.release).await?; // its errors explain more than those of the Lease
        if is_free? {
            return Ok(Planning { stage, waiting_run: None });
        }
        let waiting_run = match desired.intent.rollback_to() {
            Some(_) => lock.check_for_rollback().await?,
            None => lock.check().await.map(|()| None)?,
        };
        let stage = Box::pin(self.without_stage().read_ahead(desired, ready(Vec::new()))).await;
        Ok(Planning { stage, waiting_run })
    }

    /// Runs the steps of a change, and returns the revision that the release has then. All its pods are Ready members, unless
    /// [`ApplyOptions::accept_stranded_pods`] is set.
    ///
    /// If this is interrupted, [`unfinished`](Self::unfinished) and [`finish`](Self::finish) go on. [`deploy`](Self::deploy) makes all of these
    /// calls for you.
    ///
    /// # Errors
    /// If the change has an owner or an obstacle, or the release has changed since it was planned. If a step fails, the release
    /// returns to its last working state where that is safe; the message says whether it did.
    pub(crate) async fn apply(&self, change: &Change) -> Result<Revision> {
        let has_begun = AtomicBool::new(false);
        let result = self.lock_and_apply(change, &has_begun).boxed().await;
        let state = if has_begun.into_inner() { ReleaseState::Unfinished } else { ReleaseState::Unchanged };
        result.map_err(|error| error.with_state(state))
    }

    /// A lost lock drops the work, so `has_begun` must outlive it.
    async fn lock_and_apply(&self, change: &Change, has_begun: &AtomicBool) -> Result<Revision> {
        change.check_allowed()?;
        let may_lack_namespace = change.options.create_namespace && change.history.is_empty();
        if may_lack_namespace && self.api.get::<Namespace>(self.namespace()).await?.is_none() {
            let namespace =
                json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": self.namespace() } });
            match self.api.create::<Namespace>(&namespace).await {
                Err(error) if error.kind() != ErrorKind::Conflict => return Err(error),
                _ => {}
            }
        }
        let lock = self.lock(&change.desired.release);
        if let Some(holder) = &change.waiting_run {
            lock.ask_to_stop(holder).await?;
        }
        lock.hold(self.apply_locked(change, has_begun)).await
    }

    async fn apply_locked(&self, change: &Change, has_begun: &AtomicBool) -> Result<Revision> {
        let options = &change.options;
        // This stage begins under the lock, so it has no answer from the first plan.
        let stage = self.stage();
        let last = Vec::from_iter(change.history.last().cloned());
        let gate = stage.gate(&change.desired.release);
        let (_, is_open) = tokio::join!(Box::pin(stage.read_ahead(&change.desired, ready(last))), gate.is_unused());
        let now = change.confirm(stage.plan_change(&change.desired, options).await?)?;
        drop(stage);
        has_begun.store(true, Ordering::Relaxed);
        let run = Box::pin(self.run_change(&now));
        let revision = match now.loads_backup() {
            false if is_open => run.await?,
            loads_backup => self.with_clients(&now.desired.release, loads_backup, run).await?,
        };
        self.end_given_up_restore(&now).boxed().await.map(|()| revision)
    }

    async fn run_change(&self, change: &Change) -> Result<Revision> {
        let Change { desired, options, history, found, .. } = change;
        if let Some(copy) = options.first_copy.as_ref().filter(|_| change.awaited_backup().is_none()) {
            // First, because the job can run as soon as it is installed, also if this is interrupted.
            Box::pin(self.protect_backups(&desired.release, copy)).await?;
        }
        self.create_secrets(&change.new_secrets).boxed().await?;
        self.let_go(&desired.release, &returned_objects(found, history)).boxed().await?;
        self.delete_leftovers(&desired.release, change).await?;
        self.mark_objects(found, &found.objects.iter().chain(&found.claims).collect::<Vec<_>>()).await?;
        if change.kind.needs_healthy_cluster() {
            self.remove_notes(found).await?;
        }
        if let Some(last) = change.same_revision() {
            return self
                .keep_revision(change, last.clone())
                .boxed()
                .await
                .map_err(|it| it.with_state(ReleaseState::Unchanged));
        }
        if let Some(inherited) = &change.inherited {
            self.save_revision(&desired.release, inherited).await?;
        }
        let earlier = history.iter().chain(&change.inherited).cloned().collect();
        let mut run = Run::new(self, &desired.release, options, change.revision(), earlier);
        run.unchanged_database = change.unchanged_database();
        run.start().await
    }

    /// Ends a run that has nothing to change. It can still wait for the application, and record that it is ready.
    async fn keep_revision(&self, change: &Change, mut revision: Revision) -> Result<Revision> {
        let desired = &change.desired;
        let mut record =
            ApplicationRecord { versions: change.application.record.versions.clone(), ..revision.application.clone() };
        let mut awaited = desired.objects.clone();
        awaited.retain(|object| change.application.awaited.iter().any(|it| object.is_named_by(it)));
        if !awaited.is_empty() {
            only_waiting(self.wait_for_workloads(&awaited, &desired.objects)).await?;
            record.note_readiness(true);
        }
        let has_worked =
            |record: &ApplicationRecord| record.versions.get(&record.applied.checksum).readiness == Readiness::WasReady;
        if has_worked(&record) && !has_worked(&revision.application) {
            revision.application = record;
            permitted(self.save_revision(&desired.release, &revision).await)?;
        }
        if change.kind.leaves_database() {
            revision
                .stranded_pods
                .extend(Box::pin(self.database_trouble(&desired.objects, change.unchanged_database())).await);
        }
        Ok(Revision { reminders: change.application.reminders.clone(), ..revision })
    }

    /// Call this on a stage.
    async fn plan_change(&self, desired: &Desired, options: &ApplyOptions) -> Result<Change> {
        let mut change = Box::pin(self.decide_change(desired, options)).await?;
        let keeps_database = change.kind.leaves_database() || change.plan.steps.is_empty();
        if keeps_database && let Some(set) = change.found.objects.iter().find(|it| runs_rqlite(it)) {
            change.unchanged_database = self.release_of(&set.name).await?;
        }
        Ok(change)
    }

    async fn decide_change(&self, desired: &Desired, options: &ApplyOptions) -> Result<Change> {
        let history = self.own_history(&desired.release).await?;
        change::check_request(desired, self.namespace(), &history)?;
        let desired = &desired.clone().with_kept_sizes(&history).without_idle_changes(&history);
        let whole = change::decide(desired, options, Box::pin(self.gather_facts(desired, options, history)).await?)?;
        let Some(older) = &whole.with_older_pods() else { return Ok(whole) };
        let facts = Box::pin(self.gather_facts(older, options, whole.history.clone())).await?;
        let mut repair = change::decide(older, options, facts)?;
        repair.warnings.push(change::older_pods::WARNING.to_owned());
        Ok(if repair.kind.works_during_outage() { repair } else { whole })
    }
}

/// Turns a missing RBAC permission into a warning, for checks that a change can do without.
fn optional<T>(subject: &str, result: Result<T>, warnings: &mut Vec<String>) -> Result<Option<T>> {
    match result {
        Err(error) if error.is_missing_permission() => {
            warnings.push(format!("{subject} weren't checked: {error}"));
            Ok(None)
        }
        result => result.map(Some),
    }
}
