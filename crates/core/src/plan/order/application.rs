//! The steps that follow those of the database: hooks, the application's manifests, the wait for its workloads, and more hooks.

use std::cmp::Reverse;

use super::late_deletions;
use crate::plan::model::role::ObjectRole;
use crate::plan::{
    Action, Concern, Condition, Consequence, ConsequenceKind, Fate, KubeContext, ObjectRef, Plan, Set, Step,
};

/// A Helm hook that a change runs.
#[derive(Debug, Clone)]
pub struct PlannedHook {
    /// Its kind and name.
    pub object: ObjectRef,
    /// Whether it is a Job or a pod, so that its step waits for its end.
    pub runs: bool,
    /// Whether something happens to it after all hooks of its event.
    pub needs_clean_up: bool,
    /// A sentence for its consequence, or nothing.
    pub note: String,
}

/// The hooks of one event, in their order.
#[derive(Debug, Clone, Default)]
pub struct PlannedHooks {
    /// The name of the event, such as `pre-upgrade`.
    pub event: String,
    /// The first one runs first.
    pub hooks: Vec<PlannedHook>,
}

/// What a change does after the steps of the database.
#[derive(Debug, Clone, Default)]
pub struct ApplicationSteps {
    /// The voters, and the name of the Service for their clients.
    pub database: Option<(Set, Option<String>)>,
    /// Whether a backup is saved before the hooks.
    pub backs_up: bool,
    /// The hooks that run before the application changes.
    pub before: PlannedHooks,
    /// The plan for the objects that wait for the database and these hooks.
    pub held: Option<Plan>,
    /// The ordinary Jobs that have failed, and run again. That plan takes them for new.
    pub failed_jobs: Vec<ObjectRef>,
    /// The workloads that must become ready.
    pub awaited: Vec<ObjectRef>,
    /// The removed workloads that serve until then.
    pub renamed: Vec<ObjectRef>,
    /// The hooks that run after that.
    pub after: Vec<PlannedHooks>,
    /// What the objects of these hooks do when they replace earlier ones.
    pub concerns: Vec<Concern>,
}

impl ApplicationSteps {
    /// Adds them to a plan. Returns how many of its last steps they are.
    pub fn add_to(mut self, plan: &mut Plan) -> usize {
        self.add_consequences(plan);
        let mut steps = self.preparation();
        let mut deletions = Vec::new();
        if self.held.as_ref().is_some_and(|held| !held.steps.is_empty()) || !self.awaited.is_empty() {
            // The application may use a Secret of the database, too.
            let shared = plan.objects.iter().filter(|it| it.role != Some(ObjectRole::DatabasePart));
            deletions = late_deletions::take(&mut plan.steps, shared, &[]);
        }
        let mut changes = Vec::new();
        let mut sets = Vec::new();
        if let Some(mut held) = self.held.take() {
            steps.extend(take_checks(&mut held, plan));
            sets = take_rollouts(&mut held);
            sets.retain(|set| !self.awaited.contains(set));
            changes.extend(self.failed_jobs.iter().map(|job| replace_failed_job(&mut held, job)));
            changes.extend(merge(held, plan));
        }
        if !(self.awaited.is_empty() && sets.is_empty()) {
            deletions.extend(late_deletions::take(&mut changes, &plan.objects, &self.renamed));
        }
        let mut deletion = late_deletions::as_step(deletions);

        steps.extend(self.before.steps());
        steps.extend(changes);
        if !self.awaited.is_empty() {
            steps.push(Step::wait_for_workloads(self.awaited));
        }
        if sets.is_empty() {
            steps.extend(deletion.take());
        }
        steps.extend(self.after.iter().flat_map(PlannedHooks::steps));
        // The pods of a StatefulSet may wait for the last hook.
        if !sets.is_empty() {
            steps.push(Step::wait_for_workloads(sets));
        }
        steps.extend(deletion);

        plan.consequences.sort_by_key(|it| Reverse((it.verdict, it.id.is_lost_protection())));
        let count = steps.len();
        plan.steps.append(&mut steps);
        count
    }

    /// Returns the hooks of each event, in their order.
    pub fn events(&self) -> impl Iterator<Item = &PlannedHooks> {
        [&self.before].into_iter().chain(&self.after).filter(|event| !event.hooks.is_empty())
    }

    /// Adds the consequences of the hooks to a plan.
    pub fn add_consequences(&self, plan: &mut Plan) {
        plan.consequences.extend(self.consequences());
        for consequence in self.concerns.iter().map(Concern::consequence) {
            plan.verdict = plan.verdict.max(consequence.verdict);
            let position = plan.consequences.iter().take_while(|it| it.verdict >= consequence.verdict).count();
            plan.consequences.insert(position, consequence);
        }
    }

    /// Returns a consequence for each hook that runs a pod.
    fn consequences(&self) -> Vec<Consequence> {
        let (id, mut found) = (ConsequenceKind::HookRuns, Vec::new());
        for PlannedHooks { event, hooks } in self.events() {
            for PlannedHook { object, note, .. } in hooks.iter().filter(|hook| hook.runs) {
                let message = format!("it runs as a {event} hook{note}");
                found.push(Consequence { id, verdict: id.verdict(), object: Some(object.to_string()), message });
            }
        }
        found
    }

    fn preparation(&self) -> Vec<Step> {
        let (mut steps, Some((voters, service))) = (Vec::new(), &self.database) else { return Vec::new() };
        if let Some(name) = service.as_ref().filter(|_| !self.before.hooks.is_empty()) {
            let service = voters.object().neighbor("Service", name.clone());
            let text = format!("Wait until {service} answers");
            steps.push(step(text, Condition::Answers { cluster: voters.endpoint(), service }.wait()));
        }
        steps.extend(self.backup().filter(|_| self.backs_up));
        steps
    }

    /// Returns the step that saves a backup before the hooks, if one of them runs a pod.
    pub fn backup(&self) -> Option<Step> {
        let (voters, _) = self.database.as_ref()?;
        let back_up = Action::BackUp { cluster: voters.endpoint(), allows_writes: true, closes_services: false };
        let runs = self.events().flat_map(|event| &event.hooks).any(|hook| hook.runs);
        runs.then(|| step("Back up the data before the hooks, and verify the backup".to_owned(), back_up))
    }
}

impl PlannedHooks {
    fn steps(&self) -> Vec<Step> {
        let event = &self.event;
        let run = |PlannedHook { object, runs, .. }: &PlannedHook| {
            let text = format!("{} the {event} hook {object}", if *runs { "Run" } else { "Create" });
            step(text, Action::RunHook { event: event.clone(), hook: object.clone() })
        };
        let clean_up =
            self.hooks.iter().any(|hook| hook.needs_clean_up).then(|| {
                step(format!("Clean up after the {event} hooks"), Action::CleanUpHooks { event: event.clone() })
            });
        self.hooks.iter().map(run).chain(clean_up).collect()
    }
}

/// Takes the steps before the first change out of the application's plan. Questions move to the start of the whole plan. Checks and
/// backups are returned, because they are about the database as it is after its steps.
fn take_checks(held: &mut Plan, plan: &mut Plan) -> Vec<Step> {
    let first_change = held.steps.iter().position(|step| step.actions.iter().any(Action::changes_cluster));
    let mut checks: Vec<_> = held.steps.drain(..first_change.unwrap_or(held.steps.len())).collect();
    checks.retain(|step| !plan.steps.iter().any(|other| repeats(step, other)));
    plan.steps.splice(..0, checks.extract_if(.., |step| step.actions.iter().all(needs_no_database)));
    checks
}

/// Whether a check, a backup or a question adds nothing to another one.
fn repeats(step: &Step, other: &Step) -> bool {
    use Condition::Accepted;
    match (&step.actions[..], &other.actions[..]) {
        // The database's plan tries all manifests, and its backup is the stricter one.
        ([Action::Check { condition: Accepted { .. } }], [Action::Check { condition: Accepted { .. } }])
        | ([Action::BackUp { .. }], [Action::BackUp { .. }]) => true,
        ([Action::Confirm | Action::Stop], _) => step == other,
        (actions, others) => actions == others,
    }
}

/// Takes the last wait for StatefulSets out of the application's plan, and returns these.
fn take_rollouts(held: &mut Plan) -> Vec<ObjectRef> {
    let awaited_set = |action: &Action| {
        let Action::Wait { condition } = action else { return None };
        let set = match condition {
            Condition::RolledOut { set } | Condition::Field { object: set, .. } => set,
            Condition::SetReady { pods } => &pods.set,
            _ => return None,
        };
        (set.is_kind("StatefulSet")).then(|| set.clone())
    };
    let is_wait = |step: &Step| !step.actions.is_empty() && step.actions.iter().all(|it| awaited_set(it).is_some());
    let Some(index) = held.steps.iter().rposition(is_wait) else { return Vec::new() };
    let mut sets: Vec<_> = held.steps.remove(index).actions.iter().filter_map(awaited_set).collect();
    sets.dedup();
    sets
}

/// Says in the application's plan why a Job runs, and returns the step that deletes its last run.
fn replace_failed_job(held: &mut Plan, job: &ObjectRef) -> Step {
    let name = job.to_string();
    for consequence in &mut held.consequences {
        if consequence.id == ConsequenceKind::JobRuns && consequence.object.as_ref() == Some(&name) {
            "it has failed, so it runs again".clone_into(&mut consequence.message);
        }
    }
    for change in held.objects.iter_mut().filter(|change| change.object() == *job) {
        change.change = Fate::Replaced;
    }
    step(format!("Delete {job}, which has failed"), Action::Delete { objects: vec![job.clone()] })
}

/// Adds the findings of the application's plan to the whole plan, and returns its steps.
fn merge(mut held: Plan, plan: &mut Plan) -> Vec<Step> {
    held.consequences.retain(|consequence| !plan.consequences.contains(consequence));
    plan.consequences.append(&mut held.consequences);
    plan.objects.append(&mut held.objects);
    plan.restarts.append(&mut held.restarts);
    plan.verdict = plan.verdict.max(held.verdict);
    held.steps
}

fn needs_no_database(action: &Action) -> bool {
    matches!(action, Action::Confirm | Action::Stop | Action::Check { condition: Condition::Accepted { .. }, .. })
}

pub(super) fn step(text: String, action: Action) -> Step {
    let mut step = Step::new(text, vec![action]);
    step.use_context(KubeContext::CURRENT);
    step
}

impl Step {
    /// Creates a step that waits for workloads of the application.
    #[doc(hidden)]
    pub fn wait_for_workloads(workloads: Vec<ObjectRef>) -> Self {
        let names: Vec<_> = workloads.iter().map(ToString::to_string).collect();
        step(format!("Wait for {}", names.join(", ")), Condition::WorkloadsReady { workloads }.wait())
    }
}

impl Plan {
    /// Keeps the steps that apply manifests from some objects.
    #[doc(hidden)]
    pub fn leave_out(&mut self, objects: &[ObjectRef]) {
        for step in &mut self.steps {
            for action in &mut step.actions {
                if let Action::Apply { except, .. } = action {
                    except.extend_from_slice(objects);
                }
            }
            step.use_context(KubeContext::CURRENT);
        }
    }
}
