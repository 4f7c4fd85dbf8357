//! Decides how a release returns to its last working state after a step has failed.

use rqchart::Manifest;
use rqchart::internal::parts::{ApplicationChange, Parts};
use rqchart_core::plan::{Action, Condition, ConsequenceKind, ObjectChange, ObjectRef, Plan, Step};
use rqchart_core::release::KubeVersion;

use super::application::failure::is_affected;
use super::application::{autoscaled_counts, reminders};
use super::planner::Planner;
use crate::connect::commands::Commands;
use crate::connect::kubernetes::ordinal;
use crate::error::{Error, Result};
use crate::judge::workloads::has_readiness;
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::observation::Observation;
use crate::observe::revision::{Journal, Revert, Task};

/// What is known about a release before its revert.
pub(crate) struct RevertFacts {
    pub(crate) found: Inventory,
    /// As in [`Facts`](super::facts::Facts).
    pub(crate) storage: Option<Vec<Manifest>>,
    pub(crate) version: KubeVersion,
    pub(crate) commands: Commands,
}

/// Returns how a run's database is reverted, or why it can't be.
pub(crate) fn database_revert(journal: &Journal) -> Result<Revert> {
    if journal.previous.is_empty() {
        Err(Error::refused("it has no earlier state"))
    } else if journal.actions().any(|action| matches!(action, Action::Load { .. })) {
        Err(Error::refused("going back would replace its data again"))
    } else if journal.phase().is_application() && !journal.kind.needs_healthy_cluster() {
        Err(Error::refused("going back would undo a repair or a volume expansion"))
    } else if journal.kind.works_during_outage() {
        Ok(Revert::DuringOutage)
    } else {
        Ok(Revert::Release)
    }
}

/// The steps of a revert, and the temporary Deployments that they start.
pub(crate) struct RevertPlan {
    pub(crate) steps: Vec<Task>,
    pub(crate) temporary: Vec<Manifest>,
    /// See [`Journal::replicas`].
    pub(crate) replicas: Vec<(ObjectRef, u32)>,
    /// See [`Journal::reminders`].
    pub(crate) reminders: Vec<String>,
}

/// Returns the steps that lead from the live objects back to earlier ones. None of them runs a hook.
pub(crate) fn plan(
    mut facts: RevertFacts,
    kind: Revert,
    earlier: &[Manifest],
    journal: &Journal,
) -> Result<RevertPlan> {
    // An old Job would run again, and nobody has seen a plan that says so.
    let (jobs, earlier): (Vec<_>, Vec<_>) = earlier.iter().cloned().partition(|it| it.is_kind("Job"));
    facts.found.objects.retain(|live| jobs.iter().all(|job| !is_same(job, live)));
    let mut planner = Planner::new(&facts.found, &facts.found.claims, facts.storage.as_deref(), facts.version);
    if kind == Revert::Application {
        planner = planner.without_database(&facts.found, &earlier, true);
    }
    let mut plan = planner.plan_all(&earlier);
    plan.leave_out(&jobs.iter().map(Manifest::reference).collect::<Vec<_>>());
    planner.leave_database(&mut plan);
    let mut temporary = Vec::new();
    if journal.phase().is_application() {
        let sides = ApplicationChange { old: &planner.old, new: &earlier, hooks: &[] };
        temporary = sides.replace_without_gap(&mut plan);
        let awaited = changed_workloads(&earlier, &plan.objects);
        if !awaited.is_empty() {
            let renamed = sides.renamed_workloads(&plan, &awaited);
            plan.add_rollout(Step::wait_for_workloads(awaited), &renamed);
        }
    }
    check_safe(&plan)?;
    drop_precautions(&mut plan);
    Ok(RevertPlan {
        steps: plan.steps.iter().map(Task::from).collect(),
        temporary,
        replicas: autoscaled_counts(&plan, &facts.found, &earlier),
        reminders: reminders::find(&plan, &facts.found, &earlier, &facts.commands),
    })
}

/// Returns the ordinal after the last member of a StatefulSet. `None` without a leader.
pub(crate) fn members_end(seen: &Observation, set: &str) -> Option<u32> {
    let ordinals = seen.leader()?.1.members.iter().filter_map(|member| ordinal(set, &member.id));
    Some(ordinals.max().map_or(0, |last| last + 1))
}

/// Returns the workloads of the application that a revert changes.
fn changed_workloads(previous: &[Manifest], changes: &[ObjectChange]) -> Vec<ObjectRef> {
    let mut workloads = Parts::read(previous).application;
    workloads.retain(|workload| has_readiness(workload) && is_affected(workload, previous, changes));
    workloads.into_iter().map(Manifest::reference).collect()
}

/// Whether a rollback can take the steps of a revert. Otherwise its own plan has the obstacles that a person must decide on.
pub(super) fn can_undo(plan: &Plan) -> bool {
    let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
    check_safe(plan).is_ok() && !actions.any(|action| matches!(action, Action::Load { .. }))
}

/// Fails if going back needs a person's decision.
fn check_safe(plan: &Plan) -> Result<()> {
    let unsafe_because = |text: &str| Err(Error::refused(format!("going back isn't safe: {text}")));
    if let Some(loss) = plan.consequences.iter().find(|consequence| consequence.id.may_lose_data()) {
        return unsafe_because(&loss.message);
    }
    let mut before_changes = plan.steps.iter().take_while(|step| !step.actions.iter().any(Action::changes_cluster));
    if let Some(stop) = before_changes.find(|step| step.actions.contains(&Action::Stop)) {
        return unsafe_because(plan.consequences.first().map_or(&stop.text, |worst| &worst.message));
    }
    Ok(())
}

/// The earlier state has worked, so it needs no backup and no canary. Disks that work aren't replaced.
pub(super) fn drop_precautions(plan: &mut Plan) {
    let is_needed = |action: &Action| {
        !matches!(
            action,
            Action::Confirm
                | Action::Stop
                | Action::BackUp { .. }
                | Action::ReplacePods { claim: Some(_), .. }
                | Action::Wait { condition: Condition::Stable { .. }, .. }
        )
    };
    for step in &mut plan.steps {
        step.actions.retain(is_needed);
    }
    plan.steps.retain(|step| !step.actions.is_empty());
    plan.consequences.retain(|it| it.id != ConsequenceKind::NoBackup);
}

#[cfg(test)]
mod tests {
    use rqchart::internal::plan::plan_direct;
    use rqchart::{Target, render};

    use super::*;
    use crate::observe::observation::examples::healthy;

    fn back(failed: &str, previous: &str) -> Result<Vec<Action>> {
        let [old, new] = [failed, previous].map(|values| render(values, &Target::default()).unwrap().objects());
        let mut plan = plan_direct(&old, &new, KubeVersion::DEFAULT);
        check_safe(&plan)?;
        drop_precautions(&mut plan);
        Ok(plan.steps.into_iter().flat_map(|step| step.actions).collect())
    }

    #[test]
    fn a_revert_risks_no_data() {
        for (failed, previous) in [
            ("", "image: {tag: 9.4.5}"),
            ("", "storage: {ephemeral: true}"),
            ("rqlite: {foreignKeys: true}", ""),
            ("podSecurityContext: {runAsUser: 5000}", ""),
        ] {
            assert!(back(failed, previous).is_err(), "{failed} to {previous}");
        }
        for failed in ["storage: {size: 20Gi}", "{replicas: 1, storage: {storageClassName: a}}", "image: {tag: nope}"] {
            let actions = back(failed, if failed.contains("replicas") { "replicas: 1" } else { "" }).unwrap();
            assert!(actions.iter().any(|action| matches!(action, Action::Apply { .. })), "{failed}");
            assert!(
                !actions.iter().any(|action| matches!(action, Action::ReplacePods { .. } | Action::Stop)),
                "{failed}"
            );
        }
    }

    #[test]
    fn only_a_leader_knows_which_pods_have_joined() {
        assert_eq!(members_end(&healthy(3, 1).with_state(&[0], |state| _ = state.members.remove(2)), "a"), Some(2));
        assert_eq!(members_end(&healthy(3, 1).without_leader(), "a"), None);
    }
}
