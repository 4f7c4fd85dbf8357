//! Runs the second part of a run, when the database works and clients reach it. Each step moves the
//! [record of the application](crate::observe::revision::application) on.

use futures_util::FutureExt as _;
use rqchart::Manifest;
use rqchart::internal::parts::Hook;
use rqchart_core::plan::{Action, ObjectRef};

use super::run::Run;
use crate::act::hooks::Patience;
use crate::connect::activity::only_waiting;
use crate::error::{Error, Result};
use crate::judge::change::application::failure::Attempt;
use crate::judge::change::application::readiness::lasting_workloads;
use crate::judge::change::application::waiting_warning;
use crate::judge::change::during_repair::next_repair;
use crate::observe::revision::application::HookState;
use crate::observe::revision::{LeftOut, Revision, RevisionStatus, RunPhase};

impl Run<'_> {
    /// Runs the remaining steps, and ends the run.
    pub(super) async fn finish_application(mut self) -> Result<Revision> {
        if let Err(error) = Box::pin(self.run_and_observe_database()).await {
            return Err(Box::pin(self.fail_application(error)).await);
        }
        if let Some(error) = self.left_out() {
            let again = self.attempt().repetition(&self.cluster.commands(self.release));
            let result = format!("All other objects are rolled back. When that is resolved, {again}");
            return Err(self.end_after(self.with_reminders(error), RevisionStatus::Failed, &result).await);
        }
        self.end(RevisionStatus::Succeeded).await?;
        Ok(Revision { reminders: self.journal.reminders, ..self.revision })
    }

    /// Runs the remaining steps. If no step has waited for the database, this notes what is wrong with it at the end.
    async fn run_and_observe_database(&mut self) -> Result<()> {
        if !self.journal.kind.leaves_database() {
            return self.run_application().await;
        }
        let (cluster, objects) = (self.cluster, self.objects());
        let observation = Box::pin(cluster.database_trouble(&objects, self.unchanged_database));
        // Steps that wait for nothing end about as soon as the observation.
        let is_brief = self.journal.remaining().all(|it| matches!(it, Action::Check { .. } | Action::Apply { .. }));
        let trouble = if is_brief {
            tokio::try_join!(self.run_application(), observation.map(Ok))?.1
        } else {
            self.run_application().await?;
            observation.await
        };
        self.revision.stranded_pods.extend(trouble);
        Ok(())
    }

    /// Names the objects that going back has skipped.
    pub(super) fn left_out(&self) -> Option<Error> {
        let line = |LeftOut { object, reason }: &LeftOut| format!("{object} hasn't gone back, because {reason}");
        let lines: Vec<_> = self.journal.left_out.iter().map(line).collect();
        (!lines.is_empty()).then(|| Error::failed(lines.join("\n")))
    }

    pub(super) fn with_reminders(&self, error: Error) -> Error {
        self.journal.reminders.iter().fold(error, |error, reminder| error.and(reminder))
    }

    /// Ends the run without the remaining steps, because another state is desired.
    pub(super) async fn end_before_application(mut self) -> Result<Revision> {
        self.journal.end_database();
        let status = if self.journal.remaining().any(Action::changes_cluster) {
            self.revision.failure =
                Some("it was interrupted, and another command has ended it after the database".to_owned());
            self.journal.enter_application();
            RevisionStatus::Failed
        } else {
            self.revision.application.switch();
            RevisionStatus::Succeeded
        };
        self.end(status).await.map(|()| self.revision)
    }

    async fn run_application(&mut self) -> Result<()> {
        self.journal.end_database();
        if let Some(reason) = self.check_database().await? {
            if !self.revision.application.hooks.is_empty() {
                self.cluster.options.warn(&waiting_warning(reason));
            }
            if self.journal.has_first_hooks() {
                return Ok(());
            }
            self.journal.skip_hooks_and_waits();
        }
        if self.revision.application.is_upgrade() || !self.revision.application.hooks.is_empty() {
            self.cluster.end_hooks(self.release, &mut self.earlier, Patience::UntilEnded).await?;
        }
        while self.journal.done < self.journal.steps.len() {
            if self.journal.next_phase() == RunPhase::Rollout {
                self.revision.application.switch();
            }
            self.run_steps_until(self.journal.done + 1).await?;
        }
        self.revision.application.switch();
        Ok(())
    }

    /// Returns why no hook can run now. Fails if the run must bring another application then.
    async fn check_database(&self) -> Result<Option<&'static str>> {
        if self.journal.application_from.is_none() {
            return Ok(None);
        }
        let (record, kind) = (&self.revision.application, self.journal.kind);
        let mut problems = self.revision.stranded_pods.clone();
        if kind.is_repair()
            && let Some(set) = self.running_sets().first()
            && let Some(repair) = next_repair(&self.cluster.options.retry(|| self.observe(&set.name)).await?.seen)
        {
            if record.is_upgrade() {
                let error = Error::failed(format!("the application needs the database's data, but {repair}"));
                return Err(
                    error.and(&format!("This says what to do next: {}", self.cluster.commands(self.release).status()))
                );
            }
            problems.push(repair);
        }
        if !problems.is_empty() && !record.is_upgrade() {
            return Ok(Some("the database isn't healthy"));
        }
        // The preflight checks of a new run have asked, unless the database needed a repair.
        let starts_hook = record.has_due_jobs() && record.open_hook().is_none() && !self.options.no_hooks;
        if starts_hook
            && (self.is_resumed || kind.is_repair())
            && let Some(reason) = Box::pin(self.cluster.obstacle_for_hooks(&self.objects(), None)).await?
        {
            return Err(Error::failed(self.cluster.explain_hooks(self.release, self.journal.rollback_to, &reason)));
        }
        Ok(None)
    }

    pub(super) async fn run_hook(&mut self, event: &str, hook: &ObjectRef) -> Result<()> {
        let manifests = self.revision.hooks();
        let record = &self.revision.application;
        let found = record.position(event, hook).and_then(|index| Some((index, record.hooks[index].find(&manifests)?)));
        let (index, manifest) = found.ok_or_else(|| Error::refused(format!("the revision lacks the hook {hook}")))?;
        let state = if self.options.no_hooks {
            Box::pin(self.cluster.end_hook(self.release, &mut self.revision, Patience::UntilEnded)).await?;
            self.cluster.options.step("  Skipped");
            if self.revision.application.hooks[index].state == HookState::Succeeded {
                HookState::Succeeded
            } else {
                HookState::Skipped
            }
        } else if Hook(manifest).runs()
            && let Some(number) = self.earlier_success(event, hook)
        {
            self.cluster.options.step(&format!("  It has succeeded in revision {number}"));
            HookState::Succeeded
        } else {
            Box::pin(self.complete_hook(index, Hook(manifest))).await?;
            HookState::Succeeded
        };
        self.revision.application.set_hook(index, state);
        Ok(())
    }

    /// Returns the number of this revision or of the one that it continues, if a hook has succeeded there.
    fn earlier_success(&self, event: &str, hook: &ObjectRef) -> Option<u32> {
        let continued = self.earlier.iter().find(|it| Some(it.number) == self.revision.application.continues);
        let has_succeeded = |Revision { application, .. }: &&Revision| {
            application
                .position(event, hook)
                .is_some_and(|index| application.hooks[index].state == HookState::Succeeded)
        };
        continued.into_iter().chain([&self.revision]).find(has_succeeded).map(|revision| revision.number)
    }

    async fn complete_hook(&mut self, index: usize, hook: Hook<'_>) -> Result<()> {
        let record = self.revision.application.hooks[index].clone();
        let run = self.cluster.hook_run(self.release, &self.revision, record.event.name()).await?;
        if !hook.runs() {
            return run.start(hook).await;
        }
        if record.state != HookState::Started {
            self.save_hook(index, HookState::Starting).await?;
            run.start(hook).await?;
            self.save_hook(index, HookState::Started).await?;
        }
        run.wait(hook).await
    }

    async fn save_hook(&mut self, index: usize, state: HookState) -> Result<()> {
        self.revision.application.set_hook(index, state);
        self.save_revision().await
    }

    pub(super) async fn clean_up_hooks(&self, event: &str) -> Result<()> {
        self.cluster.hook_run(self.release, &self.revision, event).await?.clean_up(None).await
    }

    /// Waits first for the workloads whose failure counts against this run, so that another one hides none of them.
    pub(super) async fn wait_for_workloads(&mut self, workloads: &[ObjectRef]) -> Result<()> {
        let objects = self.objects();
        let own = if self.journal.kind.is_revert() { Vec::new() } else { self.attempt().own_workloads() };
        let is_among = |object: &Manifest, all: &[ObjectRef]| all.iter().any(|it| object.is_named_by(it));
        let awaited = objects.iter().filter(|it| is_among(it, workloads) && !self.journal.has_left_out(it)).cloned();
        let (own, others): (Vec<_>, Vec<_>) = awaited.partition(|object| is_among(object, &own));
        for group in [own, others].into_iter().filter(|group| !group.is_empty()) {
            if let Err(failure) = only_waiting(self.cluster.wait_for_workloads(&group, &objects)).await {
                if !failure.error.is_transport_error() {
                    self.revision.application.note_readiness(false);
                }
                self.unready = failure.workloads;
                return Err(*failure.error);
            }
        }
        if lasting_workloads(&objects).into_iter().all(|workload| is_among(workload, workloads)) {
            self.revision.application.note_readiness(true);
        }
        Ok(())
    }

    /// Returns the error to report, with the state that the release ends in.
    async fn fail_application(&mut self, mut error: Error) -> Error {
        if error.is_transport_error() {
            return self.leave_unfinished(error);
        }
        self.journal.enter_application();
        if self.revision.application.next.is_some()
            && let Some(advice) = self.password_advice()
        {
            error = error.and(&advice);
        }
        // A failed revision has no hook that could still change the data.
        match Box::pin(self.cluster.end_hook(self.release, &mut self.revision, Patience::WhileStarting)).await {
            Err(reason) => return self.leave_unfinished(error.and(&reason.to_string())),
            Ok(Some(HookState::Succeeded)) => return self.leave_unfinished(error.and("It has succeeded since")),
            Ok(Some(HookState::Removed)) => error = error.and("The hook is gone, so it can't start later"),
            Ok(_) => {}
        }
        if let Some(fallback) = self.attempt().revert_after(&self.unready) {
            return Box::pin(self.revert(error, fallback)).await;
        }
        let result = self.attempt().describe_failure(&self.cluster.commands(self.release));
        self.end_after(error, RevisionStatus::Failed, &result).await
    }

    pub(super) fn password_advice(&self) -> Option<String> {
        self.attempt().password_advice(&self.cluster.commands(self.release))
    }

    pub(super) fn attempt(&self) -> Attempt<'_> {
        Attempt { revision: &self.revision, journal: &self.journal, earlier: &self.earlier }
    }
}
