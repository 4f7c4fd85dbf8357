//! Decides what follows when a step of the application has failed: a revert, or advice.

use rqchart::Manifest;
use rqchart::internal::parts::{Parts, PasswordChange, uses};
use rqchart::internal::plan::differences;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::{Action, ObjectChange, ObjectRef};

use super::with_application_of;
use crate::connect::commands::Commands;
use crate::judge::change::differences::change_of;
use crate::observe::inventory::is_same;
use crate::observe::revision::application::Applied;
use crate::observe::revision::way_back::WayBack;
use crate::observe::revision::{Journal, Revision, began_with_install, last_success};

/// The state that a revert leads to.
#[derive(Clone)]
pub(crate) struct Fallback {
    pub(crate) objects: Vec<Manifest>,
    pub(crate) application: Applied,
}

impl Fallback {
    /// Returns the same with the database of a run's manifests.
    pub(crate) fn with_database_of(self, objects: &[Manifest]) -> Self {
        Self { objects: with_application_of(objects, &self.objects), ..self }
    }
}

/// A run in its second part.
#[derive(Clone, Copy)]
pub(crate) struct Attempt<'a> {
    pub(crate) revision: &'a Revision,
    pub(crate) journal: &'a Journal,
    /// The revisions before it.
    pub(crate) earlier: &'a [Revision],
}

impl<'a> Attempt<'a> {
    fn history(self) -> WayBack<'a> {
        WayBack::read(self.earlier.iter().chain([self.revision]))
    }

    /// Returns the end of a sentence that says to repeat the command. Without its number, a rollback may choose another revision.
    pub(crate) fn repetition(self, commands: &Commands) -> String {
        match self.journal.rollback_to {
            Some(number) => {
                format!("run this again: {}", commands.rollback(number, self.journal.rolls_back_application))
            }
            None => "run the command again".to_owned(),
        }
    }

    /// Returns the state that a revert leads to. A failed install has none.
    fn fallback(self) -> Option<Fallback> {
        // A rollback that fails returns to where it came from, although it has given that version up.
        let working =
            self.history().last_working_before(self.revision.number).filter(|_| self.journal.rollback_to.is_none());
        let success = working.or(last_success(self.earlier));
        let has_never_worked = success.is_none() && began_with_install(self.earlier);
        // A take-over can install the database beside an application that has worked.
        let inherits = success.is_some_and(Revision::is_inherited);
        if self.journal.previous.is_empty() && !inherits || has_never_worked {
            return None;
        }
        let before = self.earlier.last().map_or_default(|last| last.application.applied.clone());
        let record = &self.revision.application;
        // A newer rqchart renders other scripts, so it continues an interrupted run in a revision of its own.
        let is_changed = before.checksum != record.wanted_checksum() || record.continues.is_some();
        // As in Helm, the application of a failed run is no state to go back to.
        let is_better = |it: &&Revision| {
            let is_other_version = is_changed && it.application.applied.checksum != before.checksum;
            // The live objects can be those of an upgrade that has failed in Helm.
            let is_taken_over = it.is_inherited() && before.revision == Some(it.number);
            it.copied_from.is_none() && (is_other_version || is_taken_over)
        };
        Some(match success.filter(is_better) {
            Some(success) => Fallback {
                objects: with_application_of(&self.journal.previous(), &success.objects_and_hooks().0),
                application: success.application.applied.clone(),
            },
            None => Fallback { objects: self.journal.previous(), application: before },
        })
    }

    /// Returns the workloads whose failure counts against this run: those that a revert would affect, and Jobs.
    pub(crate) fn own_workloads(self) -> Vec<ObjectRef> {
        let objects = self.revision.objects();
        let changes = self.fallback().map(|fallback| differences(&fallback.objects, &objects));
        own_workloads(&objects, changes.as_deref())
    }

    /// Returns the state to revert to, if a failure of the next step calls for that. `unready` are the workloads that it has waited for in vain.
    pub(crate) fn revert_after(self, unready: &[ObjectRef]) -> Option<Fallback> {
        if self.revision.application.next.is_some() {
            return None;
        }
        let fallback = self.fallback()?;
        let objects = self.revision.objects();
        let changes = differences(&fallback.objects, &objects);
        let own = own_workloads(&objects, Some(&changes));
        let culprits: Vec<_> = unready.iter().filter(|it| own.contains(it)).collect();
        let is_known_set = |it: &&ObjectRef| {
            let old = fallback.objects.iter().find(|old| old.is_named_by(it));
            it.is_kind("StatefulSet") && old.is_some_and(|old| change_of(&changes, old).is_some())
        };
        let is_new_version = fallback.application.checksum != self.revision.application.wanted_checksum();
        let helps = match culprits[..] {
            [] => unready.is_empty() && is_new_version,
            _ => is_new_version || culprits.iter().any(|it| !it.is_kind("Job")),
        };
        (helps && (self.journal.is_atomic || culprits.iter().any(is_known_set))).then_some(fallback)
    }

    /// Says what the release is like after a failure of the next step, and what to do.
    pub(crate) fn describe_failure(self, commands: &Commands) -> String {
        let record = &self.revision.application;
        let is_before = record.next.is_some();
        let state = match (is_before, record.applied.needs_install()) {
            (true, true) => "The database runs, and the application wasn't installed",
            (true, false) => "The application goes on as it was, and the database keeps its finished steps",
            (false, _) => "The new manifests stay",
        };
        let next = match self.way_back(commands) {
            _ if matches!(self.journal.remaining().next(), Some(Action::RunHook { .. })) => {
                let flag = if record.forces_hooks { "replace --run-hooks by" } else { "add" };
                let skip = format!("To go on without hooks, {flag} --no-hooks");
                match self.journal.rollback_to {
                    Some(_) => format!("{skip}. To try them again, {}", self.repetition(commands)),
                    None => format!("The same command tries again. {skip}"),
                }
            }
            Some(advice) if !is_before => advice,
            _ => format!("Correct the cause, and {}", self.repetition(commands)),
        };
        format!("{state}. {next}")
    }

    /// Returns the advice that brings the last good application back, unless that is the applied one.
    pub(crate) fn way_back(self, commands: &Commands) -> Option<String> {
        let (history, success) = (self.history(), last_success(self.earlier));
        let is_other = |it: &&Revision| {
            let is_applied = it.application.applied.checksum == self.revision.application.applied.checksum;
            let is_wanted = Some(it.number) == self.journal.rollback_to;
            it.copied_from.is_none() && !is_applied && !is_wanted && !history.record(it).is_given_up
        };
        let target = history.target().or(success).filter(is_other)?;
        // A plain rollback to an older revision would also undo the changes of the database since then.
        let skips_successes = success.is_some_and(|it| it.number > target.number);
        Some(format!("To go back: {}", commands.rollback(target.number, skips_successes)))
    }

    /// Returns the advice for old pods that have read a password which the database no longer accepts.
    pub(crate) fn password_advice(self, commands: &Commands) -> Option<String> {
        let applied = self.earlier.iter().find(|it| Some(it.number) == self.revision.application.applied.revision);
        let old = applied.map_or_else(|| self.journal.previous(), Revision::objects);
        let new = self.revision.objects();
        let passwords = PasswordChange::read(&old, &new);
        let is_outdated = |it: &&Manifest| new.iter().any(|new| is_same(new, it) && passwords.needs(it, new));
        let outdated: Vec<_> = old.iter().filter(is_outdated).collect();
        let mut users = Parts::read(&old).application;
        users.retain(|workload| outdated.iter().any(|object| uses(workload, object)));
        let restart = commands.restart(users.into_iter().map(|it| (it.kind.as_str(), it.name.as_str())))?;
        Some(format!("The database has a new password, and the old pods get it only at a restart: {restart}"))
    }
}

/// `changes` are those since the state that a revert leads to, if there is one.
fn own_workloads(objects: &[Manifest], changes: Option<&[ObjectChange]>) -> Vec<ObjectRef> {
    let is_own = |it: &&Manifest| it.is_kind("Job") || changes.is_none_or(|changes| is_affected(it, objects, changes));
    objects.iter().filter(is_own).map(Manifest::reference).collect()
}

/// Whether some changes reach a workload. Those of its ConfigMaps and Secrets count, because a tool such as Reloader restarts it.
pub(crate) fn is_affected(workload: &Manifest, objects: &[Manifest], changes: &[ObjectChange]) -> bool {
    let is_changed_file = |it: &Manifest| {
        matches!(it.known_kind(), "ConfigMap" | "Secret") && uses(workload, it) && change_of(changes, it).is_some()
    };
    change_of(changes, workload).is_some() || objects.iter().any(is_changed_file)
}
