//! Plans the application's part of a change: first the database, then the hooks, then the application.
//!
//! If hooks run before the application, the change is planned as two: one without the objects that wait, and one with only those.

use rqchart_core::internal::{ApplicationSteps, PlannedHook, PlannedHooks};
use rqchart_core::plan::{Fate, ObjectChange, ObjectRef, Plan, SetRole};

use super::read::ownership::is_same;
use super::{differences, state};
use crate::Manifest;
use crate::objects::hook::Hook;
use crate::objects::uses;
use crate::releases::parts::Parts;
use crate::releases::roles::is_workload;
use crate::releases::running::is_database;

/// The kinds whose change reaches the running application. New objects of these kinds don't, and a hook may need them.
const USED_BY_WORKLOADS: [&str; 9] = [
    "ConfigMap",
    "Secret",
    "Service",
    "Ingress",
    "HTTPRoute",
    "GRPCRoute",
    "TLSRoute",
    "TCPRoute",
    "HorizontalPodAutoscaler",
];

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
    /// Returns the steps of the hooks for an operation, such as `upgrade`.
    pub fn hook_steps(self, operation: &str) -> ApplicationSteps {
        let [before, after] = ["pre", "post"].map(|time| {
            let event = format!("{time}-{operation}");
            let planned = |hook: Hook<'_>| PlannedHook {
                object: hook.0.reference(),
                runs: hook.runs(),
                needs_clean_up: hook.has_policy("hook-succeeded") || hook.time_to_live().is_some(),
                note: String::new(),
            };
            PlannedHooks { hooks: Hook::of_event(self.hooks, &event).into_iter().map(planned).collect(), event }
        });
        let voters = state(self.new).sets.into_iter().find(|set| matches!(set.role, SetRole::Voters { .. }));
        let database = voters.map(|set| (set, crate::connect::service(self.new).map(str::to_owned)));
        ApplicationSteps { database, before, after, ..ApplicationSteps::default() }
    }

    /// Moves the objects that wait for the first hooks from the plan into `steps`. Returns them.
    pub fn hold_back(
        self,
        plan: &mut Plan,
        steps: &mut ApplicationSteps,
        planner: &dyn Fn(&[Manifest], &[Manifest]) -> Plan,
    ) -> Vec<ObjectRef> {
        let hooks = Hook::of_event(self.hooks, &steps.before.event);
        let held = if hooks.is_empty() { Vec::new() } else { self.waiting_objects(&plan.objects, &hooks) };
        if held.is_empty() {
            return held;
        }
        let is_held = |object: &Manifest| held.iter().any(|it| object.is_named_by(it));
        let [(old_held, old_rest), (new_held, new_rest)]: [(Vec<_>, Vec<_>); 2] =
            [self.old, self.new].map(|side| side.iter().cloned().partition(is_held));
        for (planned, hook) in steps.before.hooks.iter_mut().zip(&hooks) {
            let is_changed = |old: &&Manifest| uses(hook.0, old) && self.new.iter().any(|new| is_same(new, old));
            planned.note.extend(
                old_held.iter().filter(is_changed).map(|old| {
                    format!(". It gets the old {}, because the application uses that, too", old.reference())
                }),
            );
        }
        *plan = planner(&old_rest, &new_rest);
        plan.leave_out(&held);
        // The application's volumes need what the cluster says about storage.
        let mut storage = old_rest;
        storage.retain(|it| {
            (it.kind == "StorageClass" || it.kind.starts_with("PersistentVolume") && !it.has_rqlite_label())
                && !new_rest.iter().any(|new| is_same(new, it))
        });
        // Beside a database that is new, no change has an effect on it.
        let is_install = !self.old.iter().any(is_database);
        let applied: Vec<_> = if is_install {
            Parts::read(&new_rest).application.into_iter().cloned().collect()
        } else {
            new_rest.clone()
        };
        let mut later = planner(&[applied.as_slice(), &old_held, &storage].concat(), &[applied, new_held].concat());
        later.leave_out(&new_rest.iter().map(Manifest::reference).collect::<Vec<_>>());
        steps.held = Some(later);
        held
    }

    /// Returns the changed objects of the application that the old application would notice.
    fn waiting_objects(self, changes: &[ObjectChange], hooks: &[Hook<'_>]) -> Vec<ObjectRef> {
        let [old, new] = [self.old, self.new].map(Parts::read);
        let is_only_for_hooks = |object: &Manifest| {
            hooks.iter().any(|hook| uses(hook.0, object)) && !old.application.iter().any(|it| uses(it, object))
        };
        let waits = |change: &ObjectChange| {
            let side = if change.change == Fate::Removed { &old } else { &new };
            let object = find(&side.application, change)?;
            let waits = match change.change {
                Fate::Removed => true,
                Fate::Added => is_workload(object),
                Fate::Changed | Fate::Replaced => {
                    is_workload(object) || USED_BY_WORKLOADS.contains(&&*object.kind) && !is_only_for_hooks(object)
                }
            };
            waits.then(|| object.reference())
        };
        changes.iter().filter_map(waits).collect()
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
    let reference = ObjectRef::new(&change.kind, change.namespace.as_deref(), &change.name);
    objects.iter().copied().find(|object| object.is_named_by(&reference))
}
