//! The steps that follow those of the database: hooks, the application's manifests, the wait for its workloads, and more hooks.

use std::cmp::Reverse;

use super::apply::APPLY_TEXT;
use super::late_deletions;
use crate::plan::model::role::ObjectRole;
use crate::plan::{Action, Condition, Consequence, ConsequenceKind, KubeContext, ObjectRef, Plan, Set, Step};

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
    /// The plan for the objects that wait for these hooks.
    pub held: Option<Plan>,
    /// The workloads that must become ready.
    pub awaited: Vec<ObjectRef>,
    /// The hooks that run last.
    pub after: PlannedHooks,
}

impl ApplicationSteps {
    /// Adds them to a plan. Returns how many of its last steps they are.
    pub fn add_to(self, plan: &mut Plan) -> usize {
        plan.consequences.extend(self.consequences());
        let mut steps = self.preparation();
        let mut hooks = self.before.steps();
        let mut deletions = Vec::new();
        if self.held.is_some() || !self.awaited.is_empty() {
            // The application may use a Secret of the database, too.
            let shared = plan.objects.iter().filter(|it| it.role != Some(ObjectRole::DatabasePart));
            deletions = late_deletions::take(&mut plan.steps, shared);
        }
        if let Some(mut held) = self.held {
            let first_change = held.steps.iter().position(|step| step.actions.iter().any(Action::changes_cluster));
            let mut first: Vec<_> = held.steps.drain(..first_change.unwrap_or(held.steps.len())).collect();
            first.retain(|step| plan.steps.iter().all(|other| other.text != step.text));
            // Questions come before the first change. Checks and backups are about the database as it is after its steps.
            plan.steps.splice(..0, first.extract_if(.., |step| step.actions.iter().all(needs_no_database)));
            steps.append(&mut first);
            steps.append(&mut hooks);
            steps.extend(held.steps.into_iter().map(|step| Step {
                text: step.text.replace(APPLY_TEXT, "Apply the manifests of the application"),
                ..step
            }));
            plan.consequences.append(&mut held.consequences);
            plan.objects.append(&mut held.objects);
            plan.restarts.append(&mut held.restarts);
            plan.verdict = plan.verdict.max(held.verdict);
        }
        steps.append(&mut hooks);
        if !self.awaited.is_empty() {
            deletions.extend(late_deletions::take(&mut steps, &plan.objects));
            steps.push(Step::wait_for_workloads(self.awaited));
        }
        steps.extend(late_deletions::as_step(deletions));
        steps.extend(self.after.steps());
        plan.consequences.sort_by_key(|it| Reverse((it.verdict, it.id.is_lost_protection())));
        let count = steps.len();
        plan.steps.append(&mut steps);
        count
    }

    /// Returns a consequence for each hook that runs a pod.
    pub fn consequences(&self) -> Vec<Consequence> {
        let (id, mut found) = (ConsequenceKind::HookRuns, Vec::new());
        for PlannedHooks { event, hooks } in [&self.before, &self.after] {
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
        let back_up = Action::BackUp { cluster: voters.endpoint(), allows_writes: true };
        let runs = self.before.hooks.iter().chain(&self.after.hooks).any(|hook| hook.runs);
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

fn needs_no_database(action: &Action) -> bool {
    matches!(action, Action::Confirm | Action::Stop | Action::Check { condition: Condition::Accepted { .. }, .. })
}

fn step(text: String, action: Action) -> Step {
    let mut step = Step::new(text, vec![action]);
    step.use_context(KubeContext::CURRENT);
    step
}

impl Step {
    /// Creates a step that waits for workloads of the application.
    #[doc(hidden)] // for rqchart-live
    pub fn wait_for_workloads(workloads: Vec<ObjectRef>) -> Self {
        let names: Vec<_> = workloads.iter().map(ToString::to_string).collect();
        step(format!("Wait for {}", names.join(", ")), Condition::WorkloadsReady { workloads }.wait())
    }
}

impl Plan {
    /// Keeps the steps that apply manifests from some objects.
    #[doc(hidden)] // for rqchart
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
