//! Plans the application's part of a change: first the database, then the hooks, then the application.
//!
//! A change is planned as two: one without the objects that wait, and one with only those.

mod handover;
pub(crate) mod passwords;
mod restrictions;
mod waiting;

use rqchart_core::internal::plan::{Concern, Fate, ObjectChange, ObjectRef, Plan, SetRole};
use rqchart_core::internal::{ApplicationSteps, PlannedHook, PlannedHooks};

use super::judge::generated_secrets;
use super::read::ownership::is_same;
use super::{Scope, differences, state};
use crate::Manifest;
use crate::objects::hook::Hook;
use crate::objects::uses;
use crate::objects::views::{ObjectExt as _, PodView, entries, has_labels};
use crate::releases::parts::Parts;

use crate::releases::running::is_database;

/// Plans the change from old to new objects.
type Planner<'a> = &'a dyn Fn(&[Manifest], &[Manifest], Scope) -> Plan;

/// The two sides of a change without their hooks, and the new hooks.
#[derive(Debug, Clone, Copy)]
pub struct ApplicationChange<'a> {
    /// The objects before the change.
    pub old: &'a [Manifest],
    /// The objects after it.
    pub new: &'a [Manifest],
    /// The hooks of all events.
    pub hooks: &'a [Manifest],
}

impl ApplicationChange<'_> {
    /// Returns the steps of the hooks for some events, such as `pre-upgrade` and `post-upgrade`.
    pub fn hook_steps(self, events: &[&str]) -> ApplicationSteps {
        let (before, after): (Vec<&str>, Vec<&str>) = events.iter().partition(|event| event.starts_with("pre-"));
        let before = before.first().map_or_default(|event| self.planned_hooks(event, &[]));
        let after = (0..after.len()).map(|index| self.planned_hooks(after[index], &after[index + 1..])).collect();
        let voters = state(self.new).sets.into_iter().find(|set| matches!(set.role, SetRole::Voters { .. }));
        let database = voters.map(|set| (set, crate::connect::service(self.new).map(str::to_owned)));
        ApplicationSteps { database, before, after, ..ApplicationSteps::default() }
    }

    /// A Job that also has one of the `next` events runs only once, at that one.
    fn planned_hooks(self, event: &str, next: &[&str]) -> PlannedHooks {
        let mut hooks = Hook::of_event(self.hooks, event);
        hooks.retain(|hook| !(hook.runs() && next.iter().any(|event| hook.has_event(event))));
        let planned = |hook: Hook<'_>| PlannedHook {
            object: hook.0.reference(),
            runs: hook.runs(),
            needs_clean_up: hook.has_policy("hook-succeeded") || hook.time_to_live().is_some(),
            note: String::new(),
        };
        PlannedHooks { event: event.to_owned(), hooks: hooks.into_iter().map(planned).collect() }
    }

    /// Returns a concern for each Secret that loses a generated value, because it is a hook that the steps create again.
    pub fn replaced_secrets(self, steps: &ApplicationSteps, old_hooks: &[Manifest]) -> Vec<Concern> {
        let is_due = |hook: &&Manifest| {
            let own_events = steps.events().filter(|it| Hook(hook).has_event(&it.event));
            own_events.flat_map(|it| &it.hooks).any(|it| hook.is_named_by(&it.object))
        };
        let concern =
            |hook: &Manifest| generated_secrets::concern(old_hooks.iter().find(|old| is_same(old, hook))?, hook);
        let lasting = self.hooks.iter().filter(|hook| !Hook(hook).has_policy("hook-succeeded"));
        lasting.filter(is_due).filter_map(concern).collect()
    }

    /// Returns the held objects and the others, for the old and the new side.
    fn split(self, held: &[ObjectRef]) -> [(Vec<Manifest>, Vec<Manifest>); 2] {
        let is_held = |object: &Manifest| held.iter().any(|it| object.is_named_by(it));
        [self.old, self.new].map(|side| side.iter().cloned().partition(is_held))
    }

    /// Plans the change without the objects that wait.
    pub fn plan_database(self, held: &[ObjectRef], planner: Planner<'_>) -> Plan {
        let [(_, old), (mut users, new)] = self.split(held);
        // The plan must know who still needs an object that it would delete.
        let removed: Vec<_> = old
            .iter()
            .filter(|it| !it.kind.starts_with("PersistentVolume") && !new.iter().any(|new| is_same(new, it)))
            .collect();
        users.retain(|workload| removed.iter().any(|object| uses(workload, object)));
        let mut plan = planner(&[old, users.clone()].concat(), &[new, users].concat(), Scope::Release);
        plan.leave_out(held);
        plan
    }

    /// Adds the plan for the objects that wait to `steps`.
    pub fn plan_application(self, held: &[ObjectRef], steps: &mut ApplicationSteps, planner: Planner<'_>) {
        let held = [held, &steps.failed_jobs].concat();
        if held.is_empty() {
            return;
        }
        let [(mut old_held, old_rest), (new_held, new_rest)] = self.split(&held);
        old_held.retain(|object| steps.failed_jobs.iter().all(|job| !object.is_named_by(job)));
        let hooks = Hook::of_event(self.hooks, &steps.before.event);
        let reason = if steps.before.event == waiting::PRE_ROLLBACK {
            "it undoes that version"
        } else {
            "the application uses that, too"
        };
        for (planned, hook) in steps.before.hooks.iter_mut().zip(&hooks) {
            let is_changed = |old: &&Manifest| uses(hook.0, old) && self.new.iter().any(|new| is_same(new, old));
            planned.note.extend(
                old_held
                    .iter()
                    .filter(is_changed)
                    .map(|old| format!(". It gets the old {}, because {reason}", old.reference())),
            );
        }

        // The application's volumes need what the cluster says about storage.
        let mut storage = old_rest;
        storage.retain(|it| {
            (it.is_kind("StorageClass") || it.kind.starts_with("PersistentVolume") && !it.has_rqlite_label())
                && !new_rest.iter().any(|new| is_same(new, it))
        });
        // Beside a database that is new, no change has an effect on it.
        let is_install = !self.old.iter().any(is_database);
        let applied: Vec<_> = if is_install {
            Parts::read(&new_rest).application.into_iter().cloned().collect()
        } else {
            new_rest.clone()
        };
        let old = [applied.as_slice(), &old_held, &storage].concat();
        let mut later = planner(&old, &[applied, new_held].concat(), Scope::Application);
        later.leave_out(&new_rest.iter().map(Manifest::reference).collect::<Vec<_>>());
        steps.held = Some(later);
    }

    /// Whether one of some changes is about the application.
    pub fn changes_application(self, changes: &[ObjectChange]) -> bool {
        let [old, new] = [self.old, self.new].map(|side| Parts::read(side).application);
        // A volume that is no longer rendered stays, so it is among the changes each time.
        let counts = |it: &&ObjectChange| it.change != Fate::Removed || !it.kind.starts_with("PersistentVolume");
        changes.iter().filter(counts).any(|change| find(&new, change).or(find(&old, change)).is_some())
    }

    /// Returns how the hooks differ from earlier ones. Each run creates them anew, so Kubernetes refuses no change.
    pub fn hook_changes(self, old_hooks: &[Manifest]) -> Vec<ObjectChange> {
        let mut changes = differences(old_hooks, self.hooks);
        // The object of a removed hook stays, as in Helm.
        changes.retain(|change| change.change != Fate::Removed);
        for change in changes.iter_mut().filter(|change| change.change == Fate::Replaced) {
            change.change = Fate::Changed;
            change.fields.iter_mut().for_each(|field| field.refused = false);
        }
        changes
    }
}

fn find<'a>(objects: &[&'a Manifest], change: &ObjectChange) -> Option<&'a Manifest> {
    objects.iter().copied().find(|object| object.is_changed_by(change))
}

/// Whether an object is a Service that leads to the pods of a workload.
fn selects(service: &Manifest, workload: &Manifest) -> bool {
    let selector = entries(&service.spec()["selector"]);
    service.is_kind("Service") && !selector.is_empty() && has_labels(PodView(workload.pod()).labels(), selector)
}
