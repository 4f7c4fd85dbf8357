//! Decides which hooks a run has, and which workloads of the application it waits for.

use rqchart::Manifest;
use rqchart::internal::parts::{ApplicationChange, Parts};
use rqchart_core::internal::ApplicationSteps;
use rqchart_core::plan::{Action, ConsequenceKind, Fate, ObjectChange, ObjectRef, Plan};
use rqchart_core::topology::checksum;

use super::desired::Desired;
use super::differences::change_of;
use super::options::ApplyOptions;
use crate::connect::kubernetes::runs_rqlite;
use crate::judge::workloads::can_be_awaited;
use crate::observe::inventory::is_same;
use crate::observe::revision::{PendingHooks, Revision, RevisionStatus, last_success};

/// The hooks that are due.
pub(super) struct DueHooks {
    /// `install`, `upgrade` or `rollback`.
    operation: &'static str,
    /// What the revision stores until they have succeeded.
    pending: PendingHooks,
}

impl DueHooks {
    /// `plan` is that of the whole change.
    pub(super) fn find(
        desired: &Desired,
        history: &[Revision],
        change: ApplicationChange<'_>,
        plan: &Plan,
    ) -> Option<Self> {
        if desired.hooks.is_empty() || desired.skips_hooks {
            return None;
        }
        let is_new = plan.consequences.iter().any(|it| it.id == ConsequenceKind::FirstInstall);
        let has_database = change.old.iter().any(runs_rqlite);
        let is_install = history.first().map_or(!has_database, |first| first.is_install);
        let pending = match last_hooks(history) {
            Some(last) if !is_new => last,
            _ if is_new || is_install => PendingHooks { is_install: true, ..PendingHooks::default() },
            // Another tool has applied the release.
            _ if change.changes_application(&plan.objects) => PendingHooks::default(),
            _ => return None,
        };
        let is_current =
            history.last().is_some_and(|it| it.status == RevisionStatus::Succeeded && desired.is_stored_in(it));
        let operation = match desired.rollback_to {
            _ if pending.is_install => "install",
            Some(_) if !is_current => "rollback",
            None if pending.last_checksum != application_checksum(&desired.objects, &desired.hooks) => "upgrade",
            _ => return None,
        };
        Some(Self { operation, pending })
    }

    /// Returns their steps. There are none in a pause, and with `no_hooks`.
    pub(super) fn steps(&self, change: ApplicationChange<'_>, options: &ApplyOptions) -> ApplicationSteps {
        if options.no_hooks || change.new.iter().any(Manifest::is_paused) {
            return ApplicationSteps::default();
        }
        let backs_up = options.back_up_before_hooks && !self.pending.is_install;
        ApplicationSteps { backs_up, ..change.hook_steps(self.operation) }
    }

    /// Returns a warning if a pause changes the application ahead of its hooks. Templates may scale it for the pause.
    pub(super) fn pause_warning(&self, change: ApplicationChange<'_>, plan: &Plan) -> Option<String> {
        if !change.new.iter().any(Manifest::is_paused) || change.hook_steps(self.operation).before.hooks.is_empty() {
            return None;
        }
        let is_scaled = |it: &ObjectChange| matches!(&it.fields[..], [field] if field.path == "spec.replicas");
        let others: Vec<_> = plan.objects.iter().filter(|it| !is_scaled(it)).cloned().collect();
        change.changes_application(&others).then(|| {
            "the application changes, but no hooks run during a pause. So it can reach the database before its migration. \
             If this is an upgrade, do it when you end the pause"
                .to_owned()
        })
    }

    /// Returns what the new revision stores. `are_left` says whether this run or a later one has hooks to run.
    pub(super) fn into_pending(self, are_left: bool, options: &ApplyOptions) -> Option<PendingHooks> {
        if options.no_hooks {
            return (self.operation != "rollback").then_some(self.pending.skipped());
        }
        are_left.then_some(self.pending)
    }
}

impl PendingHooks {
    /// As in Helm, an install without its hooks is over, and the next change is an upgrade.
    pub(crate) fn skipped(self) -> Self {
        Self { is_install: false, ..self }
    }
}

/// Returns what is known about the last revision whose hooks ran.
fn last_hooks(history: &[Revision]) -> Option<PendingHooks> {
    let counts = |revision: &&Revision| match revision.status {
        RevisionStatus::Succeeded => true,
        RevisionStatus::Reverted => false,
        RevisionStatus::Unfinished | RevisionStatus::Failed => !revision.hooks.is_empty(),
    };
    let last = history.iter().rfind(counts)?;
    let (objects, hooks) = last.objects_and_hooks();
    let own = || PendingHooks { is_install: false, last_checksum: application_checksum(&objects, &hooks) };
    Some(last.pending_hooks.clone().unwrap_or_else(own))
}

/// The order of objects and of their keys doesn't count.
fn application_checksum(objects: &[Manifest], hooks: &[Manifest]) -> String {
    let text = |manifest: &Manifest| {
        let mut object = manifest.object.clone();
        object.sort_all_objects();
        object.to_string()
    };
    let mut texts: Vec<_> = Parts::read(objects).application.into_iter().chain(hooks).map(text).collect();
    texts.sort();
    checksum(texts.iter().map(String::as_str))
}

pub(super) fn has_hooks(steps: &ApplicationSteps) -> bool {
    !(steps.before.hooks.is_empty() && steps.after.hooks.is_empty())
}

/// Returns the workloads that a run waits for: those that it changes, and those that a failed run has changed.
pub(super) fn awaited(
    objects: &[Manifest],
    history: &[Revision],
    changes: &[ObjectChange],
    options: &ApplyOptions,
) -> Vec<ObjectRef> {
    if !(options.wait || options.wait_for_jobs || options.atomic) || objects.iter().any(Manifest::is_paused) {
        return Vec::new();
    }
    let has_failed =
        history.last().is_some_and(|it| matches!(it.status, RevisionStatus::Failed | RevisionStatus::Unfinished));
    let working = last_success(history).map(Revision::objects).unwrap_or_default();
    let is_new = |workload: &Manifest| has_failed && working.iter().all(|old| old.object != workload.object);
    let is_awaited = |workload: &&Manifest| {
        can_be_awaited(workload)
            && (workload.kind != "Job" || options.wait_for_jobs)
            && (change_of(changes, workload).is_some() || is_new(workload))
    };
    Parts::read(objects).application.into_iter().filter(is_awaited).map(Manifest::reference).collect()
}

/// Whether one of some changes is about a new object of the database.
pub(super) fn changes_database(changes: &[ObjectChange]) -> bool {
    changes.iter().any(|change| change.change != Fate::Removed && !change.is_application())
}

/// Returns the objects of the database from one state, with those of the application from another.
pub(crate) fn with_application_of(state: &[Manifest], other: &[Manifest]) -> Vec<Manifest> {
    let database = Parts::read(state).database;
    let mut application = Parts::read(other).application;
    application.retain(|object| database.iter().all(|it| !is_same(it, object)));
    let mut objects: Vec<_> = database.into_iter().chain(application).cloned().collect();
    objects.sort_by_key(|object| rqchart_core::kinds::install_rank(&object.kind));
    objects
}

/// Returns the warning of a run that leaves its hooks to the next one. `reason` follows "because".
pub(crate) fn waiting_warning(reason: &str, held: &[ObjectRef]) -> String {
    let names: Vec<_> = held.iter().map(ToString::to_string).collect();
    let objects = if names.is_empty() { String::new() } else { format!(", and changes {}", names.join(", ")) };
    format!("no hooks run, because {reason}. The next apply runs them{objects}")
}

pub(crate) fn is_hook(action: &Action) -> bool {
    is_hook_of(action, "")
}

/// Whether it runs a hook of an event with this prefix.
pub(crate) fn is_hook_of(action: &Action, prefix: &str) -> bool {
    matches!(action, Action::RunHook { event, .. } if event.starts_with(prefix))
}
