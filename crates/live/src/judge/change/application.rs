//! Decides the second part of a run: the hooks, the manifests of the application, and the wait for its workloads.

mod events;
pub(crate) mod failure;
pub(crate) mod others;
pub(crate) mod readiness;
pub(super) mod reminders;

use std::path::PathBuf;

use rqchart::Manifest;
use rqchart::internal::parts::{Hook, Parts, PasswordChange};
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::ApplicationSteps;
use rqchart_core::internal::kinds::install_rank;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::{Fate, ObjectChange, ObjectRef, Plan};

use super::Request;
use super::differences::change_of;
use super::options::ApplyOptions;
use crate::connect::kubernetes::ordinal;
use crate::judge::workloads::has_readiness;
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::revision::application::{ApplicationRecord, Applied, Event, HookRecord};
use crate::observe::revision::application_chart::main_chart;
use crate::observe::revision::{Revision, RevisionStatus};
use events::Events;

/// What the application needs, before it is known whether the run is a repair.
pub(super) struct ApplicationPart<'a> {
    request: &'a Request<'a>,
    applied: Applied,
    /// The checksum of the desired application.
    checksum: String,
    events: Events,
    /// The changes of all objects.
    changes: Vec<ObjectChange>,
    /// The objects that wait for this part.
    pub(super) held: Vec<ObjectRef>,
}

/// The second part as a run gets it.
#[derive(Default)]
pub(crate) struct ApplicationRun {
    /// How many of the plan's last steps it has.
    pub(super) steps: usize,
    pub(crate) record: ApplicationRecord,
    /// The workloads to wait for if the plan has no steps. That alone needs no confirmation and no revision.
    pub(crate) awaited: Vec<ObjectRef>,
    /// The temporary Deployments that its steps start.
    pub(super) temporary: Vec<Manifest>,
    /// See [`Journal::replicas`](crate::observe::revision::Journal::replicas).
    pub(super) replicas: Vec<(ObjectRef, u32)>,
    /// See [`Journal::reminders`](crate::observe::revision::Journal::reminders).
    pub(crate) reminders: Vec<String>,
}

impl<'a> ApplicationPart<'a> {
    /// `whole` is the plan for all objects.
    pub(super) fn find(request: &'a Request<'a>, whole: &Plan) -> Self {
        let checksum = request.desired.application_checksum();
        let applied = events::applied_version(request, whole, &checksum);
        let is_changed = checksum != applied.checksum;
        let events = events::find(request, &applied, is_changed);
        let only_puts_back = !is_changed && events.now.is_empty() && request.only_puts_back(whole);
        // In a pause, the application stops together with the database.
        let held = if request.desired.is_paused() || only_puts_back {
            Vec::new()
        } else {
            let first = events.now.iter().find(|event| event.is_before_application());
            request.sides().waiting_objects(&whole.objects, first.map_or("", |event| event.name()))
        };
        Self { request, applied, checksum, events, changes: whole.objects.clone(), held }
    }

    /// Adds its steps after those of the database.
    pub(super) fn add_to(self, plan: &mut Plan, mends_database: bool, warnings: &mut Vec<String>) -> ApplicationRun {
        let Request { desired, facts, .. } = self.request;
        let is_mere_repair = mends_database && self.checksum == self.applied.checksum && !desired.intent.forces_hooks();
        let mut next = Applied { revision: Some(self.request.number()), ..self.applied.clone() };
        let mut steps = ApplicationSteps::default();
        if desired.is_paused() {
            warnings.extend(self.pause_warning());
            if desired.intent.forces_hooks() && !next.needs_install() {
                next.due.extend(&self.events.now);
            }
        } else if is_mere_repair {
            warnings.extend(self.repair_warning());
        } else {
            warnings.extend(self.rollback_warnings());
            next.checksum.clone_from(&self.checksum);
            next.due.clone_from(&self.events.later);
            steps = self.steps();
        }
        let sides = self.request.sides();
        let live_hooks: Vec<_> = facts.hook_objects.iter().filter_map(|(_, live)| live.clone()).collect();
        steps.concerns = sides.replaced_secrets(&steps, &live_hooks);
        sides.plan_application(&self.held, &mut steps, &|old, new, scope| self.request.planner.plan(old, new, scope));
        let mut temporary = Vec::new();
        if let Some(held) = &mut steps.held {
            self.request.planner.leave_database(held);
            temporary = sides.replace_without_gap(held);
            steps.renamed = sides.renamed_workloads(held, &steps.awaited);
        }
        let has_changes = steps.held.iter().chain([&*plan]).any(|plan| !plan.steps.is_empty());
        let only_waits = !has_changes && steps.events().next().is_none();
        let awaited = if only_waits { std::mem::take(&mut steps.awaited) } else { Vec::new() };
        let steps = steps.add_to(plan);
        if !desired.hooks.is_empty() {
            let old = self.request.present_application().map(|revision| revision.objects_and_hooks().1);
            plan.objects.extend(sides.hook_changes(&old.unwrap_or_default()));
        }
        let replicas = autoscaled_counts(plan, &facts.found, &facts.planned);
        let mut reminders = Vec::new();
        if desired.intent.is_rollback() {
            reminders = reminders::find(plan, &facts.found, &facts.planned, &facts.commands);
        }
        ApplicationRun { steps, record: self.record(plan, next), awaited, temporary, replicas, reminders }
    }

    fn steps(&self) -> ApplicationSteps {
        let Request { desired, options, facts, starts_over, .. } = self.request;
        let is_job_with = |object: &Manifest, condition| {
            let is_kept = change_of(&self.changes, object) != Some(Fate::Replaced);
            object.is_kind("Job")
                && is_kept
                && facts.found.find(object).is_some_and(|live| live.has_condition(condition))
        };
        let mut failed_jobs = Parts::read(&facts.planned).application;
        failed_jobs.retain(|object| is_job_with(object, "Failed"));
        let mut awaited = awaited(&desired.objects, options);
        awaited.retain(|object| !is_job_with(object, "Complete"));
        let has_data = !self.applied.needs_install() || !starts_over && !facts.found.claims.is_empty();
        let events: Vec<_> = self.events.now.iter().map(|event| event.name()).collect();
        ApplicationSteps {
            backs_up: options.back_up_before_hooks && has_data,
            failed_jobs: failed_jobs.into_iter().map(Manifest::reference).collect(),
            awaited: awaited.into_iter().map(Manifest::reference).collect(),
            ..self.request.sides().hook_steps(&events)
        }
    }

    fn record(self, plan: &Plan, next: Applied) -> ApplicationRecord {
        let Request { desired, facts, .. } = self.request;
        let hooks = plan.steps.iter().flat_map(|step| &step.actions).filter_map(HookRecord::new).collect();
        let is_continued = |last: &&Revision| {
            let has_same_data = !facts.found.claims.is_empty() && !desired.intent.forces_hooks();
            let unfinished = last.is_at_application().then(|| last.application.wanted_checksum());
            has_same_data && unfinished.or(last.application.interrupted.as_deref()) == Some(&self.checksum)
        };
        ApplicationRecord {
            forces_hooks: desired.intent.forces_hooks(),
            leaves_database: self.request.planner.leaves_database(),
            continues: facts.history.last().filter(is_continued).map(|last| last.number),
            versions: readiness::versions(self.request, &self.applied, &self.checksum),
            kept_sizes: desired.kept_sizes_of_application(),
            main_chart: main_chart(&desired.objects).or_else(|| self.earlier_main_chart()),
            earlier_backup: facts.history.last().and_then(backup_before_failure),
            ..ApplicationRecord::begin(self.applied, next, hooks)
        }
    }

    /// Stored manifests don't have the names of their templates.
    fn earlier_main_chart(&self) -> Option<String> {
        let mut records = self.request.facts.history.iter().rev().map(|revision| &revision.application);
        records.find_map(|it| it.main_chart.as_ref().filter(|_| it.applied.checksum == self.checksum)).cloned()
    }

    /// Warns if a pause changes the application ahead of its hooks. Templates may scale it for the pause.
    fn pause_warning(&self) -> Option<String> {
        if self.request.desired.intent.forces_hooks() {
            return Some("no hooks run during a pause. They run when it ends".to_owned());
        }
        self.events.now.iter().find(|event| event.is_before_application())?;
        let others: Vec<_> = self.changes.iter().filter(|it| !it.is_only_scaled()).cloned().collect();
        self.request.sides().changes_application(&others).then(|| {
            "the application changes, but no hooks run during a pause. So it can reach the database before its migration. \
             If this is an upgrade, do it when you end the pause"
                .to_owned()
        })
    }

    fn repair_warning(&self) -> Option<String> {
        let has_due_hooks = self.events.now.iter().any(|event| !Event::ROLLBACK.contains(event));
        has_due_hooks.then(|| waiting_warning("this is a repair"))
    }

    /// As in Helm, a rollback doesn't bring back the objects that are hooks of an upgrade.
    fn rollback_warnings(&self) -> Vec<String> {
        if !self.request.desired.intent.is_rollback() {
            return Vec::new();
        }
        let apply = self.request.facts.commands.rqchart("apply", "--reuse-values");
        let mut hooks = events::changed_hook_objects(self.request);
        hooks.retain(|hook| self.events.now.iter().all(|event| !Hook(hook).has_event(event.name())));
        let warning = |hook: &Manifest| {
            let hook = hook.reference();
            format!(
                "{hook} isn't rolled back, because it is a hook. This runs the hooks of an upgrade afterwards: {apply}"
            )
        };
        hooks.into_iter().map(warning).collect()
    }
}

/// Returns the number of pods of each replaced workload whose manifest leaves that to an autoscaler.
pub(super) fn autoscaled_counts(plan: &Plan, found: &Inventory, new: &[Manifest]) -> Vec<(ObjectRef, u32)> {
    let count = |workload: &Manifest| {
        let is_replaced = change_of(&plan.objects, workload) == Some(Fate::Replaced);
        let is_scalable = matches!(workload.known_kind(), "Deployment" | "StatefulSet");
        let live = found.find(workload).filter(|_| is_replaced && is_scalable)?;
        workload.as_set().explicit_replicas().is_none().then(|| (workload.reference(), live.as_set().replicas()))
    };
    Parts::read(new).application.into_iter().filter_map(count).collect()
}

/// Returns the backup from before the hooks of a revision and of the failures before it, unless it has succeeded.
fn backup_before_failure(revision: &Revision) -> Option<PathBuf> {
    if revision.status == RevisionStatus::Succeeded {
        return None;
    }
    let record = &revision.application;
    let own = if record.has_run_hooks() { revision.journal.as_ref()?.backup.as_ref() } else { None };
    record.earlier_backup.as_ref().or(own).cloned()
}

/// Returns the workloads that the options want to be ready.
pub(super) fn awaited<'a>(objects: &'a [Manifest], options: &ApplyOptions) -> Vec<&'a Manifest> {
    if !(options.wait || options.wait_for_jobs || options.atomic) || objects.iter().any(Manifest::is_paused) {
        return Vec::new();
    }
    let mut workloads = Parts::read(objects).application;
    workloads.retain(|workload| has_readiness(workload) && (!workload.is_kind("Job") || options.wait_for_jobs));
    workloads
}

/// Returns the live objects and pods, without the health of the application's StatefulSets. A plan would take a broken one for a
/// broken database.
pub(super) fn without_health(found: &Inventory) -> Vec<Manifest> {
    let mut sets = Parts::read(&found.objects).application;
    sets.retain(|object| object.is_kind("StatefulSet"));
    let mut objects = found.objects.clone();
    for object in objects.iter_mut().filter(|object| sets.iter().any(|set| is_same(set, object))) {
        object.object["status"].take();
    }
    objects.extend(
        found.pods.iter().filter(|pod| sets.iter().all(|set| ordinal(&set.name, &pod.name).is_none())).cloned(),
    );
    objects
}

/// Returns the objects of the database from one state, with those of the application from another. Passwords follow the database.
pub(crate) fn with_application_of(state: &[Manifest], other: &[Manifest]) -> Vec<Manifest> {
    let passwords = PasswordChange::read(other, state);
    let mut objects = Parts::read(state).database;
    for object in Parts::read(other).application {
        if objects.iter().all(|it| !is_same(it, object)) {
            objects.push(state.iter().find(|it| is_same(it, object) && passwords.needs(object, it)).unwrap_or(object));
        }
    }
    objects.sort_by_key(|object| install_rank(&object.kind));
    objects.into_iter().cloned().collect()
}

/// Returns the warning of a run that leaves its hooks to the next one. `reason` follows "because".
pub(crate) fn waiting_warning(reason: &str) -> String {
    format!("no hooks run, because {reason}. The next apply runs them, and changes the objects that wait for them")
}
