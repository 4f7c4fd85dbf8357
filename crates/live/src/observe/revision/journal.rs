//! The steps of a run or a deletion, and its progress.

use std::path::PathBuf;

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart_core::plan::{Action, ObjectRef, Step};
use serde_json::Value;

use super::application::HookRecord;
use super::kind::{Revert, RunKind, RunPhase};
use crate::connect::kubernetes::manifest;

/// The state of a run: all that it needs to go on, also in another process.
#[derive(Debug, Clone, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub(crate) struct Journal {
    pub(crate) steps: Vec<Task>,
    /// How many of them are done.
    pub(crate) done: usize,
    /// The UIDs of the StatefulSets, pods and claims when the next step began. Those with another one have been replaced by it.
    pub(crate) before: Option<Vec<String>>,
    pub(crate) kind: RunKind,
    /// The last working state. Empty if there is none.
    pub(crate) previous: Vec<Value>,
    /// The metadata and pod templates of StatefulSets that are replaced while their pods stay as they are.
    pub(crate) kept: Vec<Value>,
    /// The backup that a step has taken.
    pub(crate) backup: Option<PathBuf>,
    /// The leader's last log index at that backup, if a step loads it.
    pub(crate) backup_index: Option<u64>,
    /// Whether the pods still have their data at that load. Otherwise the database may be empty until then.
    pub(crate) keeps_data: bool,
    /// Whether the backup must not be loaded any more: it has been, or the database has newer data.
    pub(crate) skips_load: bool,
    /// The revision that a rollback returns to.
    pub(crate) rollback_to: Option<u32>,
    /// Whether that rollback is for the application alone.
    pub(crate) rolls_back_application: bool,
    /// The objects that going back has skipped, so that they don't hold the workloads back.
    pub(crate) left_out: Vec<LeftOut>,
    /// The numbers of pods that replaced workloads get again, because an autoscaler has set them.
    pub(crate) replicas: Vec<(ObjectRef, u32)>,
    /// Why the application may not serve after it has gone back, each with a command.
    pub(crate) reminders: Vec<String>,
    /// The backup to load after the steps. Until it is loaded, each later revision inherits it.
    pub(crate) first_backup: Option<FirstBackup>,
    /// The index of the first step of the application. Those steps follow the first backup, and don't undo the database's.
    pub(crate) application_from: Option<usize>,
    /// Whether a failure after the first hooks reverts the change.
    pub(crate) is_atomic: bool,
    /// The temporary Deployments that its steps or those before a revert start.
    pub(crate) temporary: Vec<Value>,
    /// Whether it has yet to take its objects from another tool. That comes before the first step.
    pub(crate) takes_over: bool,
}

/// An object that hasn't gone back.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct LeftOut {
    pub(crate) object: ObjectRef,
    /// It follows "because", and says what to do.
    pub(crate) reason: String,
}

/// How far a deletion has come with its hooks.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct DeletionProgress {
    /// When this attempt began. It tells its hooks from those of earlier ones.
    pub(crate) time: Timestamp,
    /// How many hooks have succeeded, first those of `pre-delete`.
    pub(crate) done: usize,
}

impl DeletionProgress {
    /// See [`Revision::hook_run_id`](super::Revision::hook_run_id).
    pub(crate) fn hook_run_id(&self, event: &str) -> String {
        format!("{event} at {}", self.time)
    }
}

/// The scheduled backup that a new release starts from.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct FirstBackup {
    /// Its exact name. The newest backup may be one of the empty database by now.
    pub(crate) name: String,
    /// Whether only the comparison with each node is left.
    pub(crate) is_loaded: bool,
    /// Whether clients were let in. Only the steps of the application are left then, which may change the data.
    pub(crate) is_done: bool,
}

impl FirstBackup {
    pub(crate) fn step_text(&self) -> String {
        format!("Load the backup {}, compare each node with it, and let clients in", self.name)
    }
}

/// A step of a plan, without its shell commands.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Task {
    pub(crate) text: String,
    pub(crate) actions: Vec<Action>,
}

impl From<&Step> for Task {
    fn from(step: &Step) -> Self {
        Self { text: step.text.clone(), actions: step.actions.clone() }
    }
}

impl Journal {
    pub(crate) fn actions(&self) -> impl Iterator<Item = &Action> {
        self.steps.iter().flat_map(|step| &step.actions)
    }

    /// Whether it is a rollback or a revert.
    pub(crate) fn goes_back(&self) -> bool {
        self.kind.is_revert() || self.rollback_to.is_some()
    }

    pub(crate) fn has_left_out(&self, object: &Manifest) -> bool {
        self.left_out.iter().any(|it| object.is_named_by(&it.object))
    }

    /// Returns the actions of the steps that aren't done.
    pub(crate) fn remaining(&self) -> impl Iterator<Item = &Action> {
        self.steps.iter().skip(self.done).flat_map(|step| &step.actions)
    }

    /// Returns how many steps come before those of the application.
    pub(crate) fn database_steps(&self) -> usize {
        self.application_from.unwrap_or(self.steps.len())
    }

    /// Returns how many steps come before the final wait. During an outage, a step without actions stands for it, and deletions can follow.
    pub(crate) fn steps_before_final_wait(&self) -> usize {
        let all = self.database_steps();
        let placeholder = self.steps.iter().take(all).rposition(|step| step.actions.is_empty());
        match placeholder {
            Some(index) if self.kind.works_during_outage() => index + 1,
            _ => all,
        }
    }

    /// Returns the phase that the run has reached. The steps of the application count once the first one has begun.
    pub(crate) fn phase(&self) -> RunPhase {
        let has_begun = self.done > self.database_steps() || self.before.is_some();
        if has_begun { self.next_phase() } else { RunPhase::Database }
    }

    /// Returns the phase of the next step.
    pub(crate) fn next_phase(&self) -> RunPhase {
        if self.application_from.is_none_or(|first| self.done < first) {
            RunPhase::Database
        } else if self.keeps_old_application() {
            RunPhase::FirstHooks
        } else {
            RunPhase::Rollout
        }
    }

    /// Whether the next step leaves the old application as it is.
    pub(super) fn keeps_old_application(&self) -> bool {
        let applies = |step: &Task| step.actions.iter().any(|action| matches!(action, Action::Apply { .. }));
        let first_apply = self.steps.iter().skip(self.database_steps()).position(applies);
        self.has_first_hooks() || first_apply.is_some_and(|index| self.done < self.database_steps() + index)
    }

    /// Whether hooks are left that run before the application.
    pub(crate) fn has_first_hooks(&self) -> bool {
        self.remaining().filter_map(HookRecord::new).any(|hook| hook.event.is_before_application())
    }

    pub(crate) fn previous(&self) -> Vec<Manifest> {
        self.previous.iter().cloned().map(manifest).collect()
    }

    pub(crate) fn temporary(&self) -> Vec<Manifest> {
        self.temporary.iter().cloned().map(manifest).collect()
    }

    /// Skips the deletions that the database has left for its stranded pods.
    pub(crate) fn end_database(&mut self) {
        self.done = self.done.max(self.database_steps());
    }

    /// Records that the database is done, although no step of the application may have begun.
    pub(crate) fn enter_application(&mut self) {
        self.before.get_or_insert_default();
    }

    /// Keeps only those of the remaining steps that change the objects of the application.
    pub(crate) fn skip_hooks_and_waits(&mut self) {
        self.keep_remaining(|action| {
            action.changes_cluster() && !matches!(action, Action::RunHook { .. } | Action::CleanUpHooks { .. })
        });
    }

    /// Removes the remaining steps that only wait. Those of a temporary Deployment stay, because it serves until they end.
    pub(crate) fn skip_waits(&mut self) {
        if !self.remaining().any(|action| matches!(action, Action::StartTemporary { .. })) {
            self.keep_remaining(Action::changes_cluster);
        }
    }

    fn keep_remaining(&mut self, is_needed: impl Fn(&Action) -> bool) {
        let remaining = self.steps.split_off(self.done);
        self.steps.extend(remaining.into_iter().filter(|step| step.actions.iter().any(&is_needed)));
    }

    pub(crate) fn end_step(&mut self) {
        self.done += 1;
        self.before = None;
    }

    /// Replaces the steps by those that lead back to some manifests.
    pub(crate) fn begin_revert(&mut self, kind: Revert, previous: Vec<Manifest>, steps: Vec<Task>) {
        self.kind = RunKind::Revert(kind);
        self.previous = previous.into_iter().map(|manifest| manifest.object).collect();
        self.steps = steps;
        self.done = 0;
        self.before = None;
        self.application_from = None;
        self.left_out.clear();
    }

    /// Returns the first backup, unless clients have it already.
    pub(crate) fn unfinished_first_backup(&self) -> Option<&FirstBackup> {
        self.first_backup.as_ref().filter(|it| !it.is_done)
    }

    /// Whether one of the steps that aren't done loads a backup.
    pub(crate) fn loads_backup(&self) -> bool {
        self.remaining().any(|action| matches!(action, Action::Load { .. }))
    }

    /// Returns the name of the scheduled backup that the release waits for.
    pub(crate) fn awaited_backup(&self) -> Option<&str> {
        self.first_backup.as_ref().filter(|it| !it.is_loaded).map(|it| it.name.as_str())
    }

    /// Returns the backup if a step has yet to load it. It may be the only copy of the data then.
    pub(crate) fn unloaded_backup(&self) -> Option<&PathBuf> {
        self.backup.as_ref().filter(|_| self.loads_backup() && !self.skips_load)
    }
}
