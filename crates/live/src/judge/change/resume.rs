//! Decides whether an interrupted run must be finished, and what is left of it.

use rqchart::Manifest;
use rqchart::internal::parts::ApplicationChange;
use rqchart::internal::plan::differences;
use rqchart_core::plan::{Action, Condition, Fate, ObjectRef, Step};

use super::application::awaited;
use super::backups::first_backup;
use super::desired::Desired;
use super::facts::Data;
use super::options::ApplyOptions;
use crate::connect::commands::Commands;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::{Error, Result};
use crate::observe::revision::application::HookRecord;
use crate::observe::revision::{FirstBackup, Journal, Revision, RevisionStatus, Task};

/// An interrupted run that must be finished before another change.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Unfinished {
    /// The number of its revision.
    pub revision: u32,
    /// The steps that are left. Unless it [is desired](Self::is_desired), these are only the database's.
    pub steps: Vec<String>,
    /// Whether it has the desired values and manifests, so that nothing else is to do after it.
    pub is_desired: bool,
    pub(crate) release: String,
}

impl Unfinished {
    pub(crate) fn find(history: &[Revision], desired: &Desired) -> Option<Self> {
        let last = history.last().filter(|last| last.status == RevisionStatus::Unfinished)?;
        let journal = last.journal.as_ref()?;
        // A rollback or `--run-hooks` can ask for the same manifests, but with other hooks.
        let is_other_command =
            desired.intent.is_rollback() && journal.rollback_to.is_none() && !desired.hooks.is_empty()
                || desired.intent.forces_hooks() && !last.application.forces_hooks;
        // The revert after an interruption is no result of the command.
        let is_desired = desired.is_stored_in(last) && !is_other_command && last.application.interrupted.is_none();
        let end = if is_desired { journal.steps.len() } else { journal.database_steps() };
        let namespace = last.objects().into_iter().find(runs_rqlite).and_then(|set| set.namespace);
        let mut steps: Vec<_> = journal
            .steps
            .iter()
            .take(end)
            .skip(journal.done)
            .map(|step| describe(step, last, namespace.as_deref()))
            .collect();
        let load = journal.database_steps().saturating_sub(journal.done).min(steps.len());
        steps.splice(load..load, journal.unfinished_first_backup().map(FirstBackup::step_text));
        (is_desired || !can_be_abandoned(journal)).then(|| Self {
            revision: last.number,
            steps,
            is_desired,
            release: desired.release.clone(),
        })
    }
}

/// Returns the text of a step, with the objects in other namespaces that it applies or deletes.
fn describe(step: &Task, revision: &Revision, namespace: Option<&str>) -> String {
    let objects = |action: &Action| match action {
        Action::Apply { .. } => revision.objects().iter().map(Manifest::reference).collect(),
        Action::Delete { objects, .. } => objects.clone(),
        _ => Vec::new(),
    };
    let elsewhere = |object: ObjectRef| {
        Some(format!("{object} in {}", object.namespace.as_deref().filter(|it| Some(*it) != namespace)?))
    };
    let names: Vec<_> = step.actions.iter().flat_map(objects).filter_map(elsewhere).collect();
    if names.is_empty() { step.text.clone() } else { format!("{} (also {})", step.text, names.join(", ")) }
}

/// Whether a new plan sees all that is left to do. So other values can correct a run that waits for a broken pod.
fn can_be_abandoned(journal: &Journal) -> bool {
    let is_visible = |action: &Action| match action {
        Action::Patch { objects, .. } => objects.iter().all(|object| object.is_kind("StatefulSet")), // a partition
        Action::Delete { .. } | Action::RemoveMembers { .. } => true,
        other => !other.changes_cluster(),
    };
    // The next run ends the application's part.
    let remaining =
        || journal.steps.iter().take(journal.database_steps()).skip(journal.done).flat_map(|it| &it.actions);
    let is_applied = !remaining().any(|action| matches!(action, Action::Apply { .. } | Action::Scale { .. }));

    is_applied && remaining().all(is_visible) && journal.unfinished_first_backup().is_none_or(|it| !it.is_loaded)
}

/// Whether somebody has changed or deleted an object of the database since a revision has applied it.
pub(crate) fn database_differs(live: &[Manifest], revision: &Revision) -> bool {
    differences(live, &revision.objects_and_hooks().0)
        .iter()
        .any(|it| it.change != Fate::Removed && !it.is_application())
}

/// Gives an interrupted run the first backup that it loads now, by the same rules as for a new run.
pub(crate) fn decide(
    revision: &mut Revision,
    data: Option<Data>,
    options: &ApplyOptions,
    commands: &Commands,
) -> Result<()> {
    let objects = revision.objects();
    let is_open = |journal: &&mut Journal| journal.first_backup.as_ref().is_none_or(|it| !it.is_loaded);
    let Some(journal) = revision.journal.as_mut().filter(is_open) else { return Ok(()) };
    journal.first_backup =
        first_backup((journal.awaited_backup(), data), &objects, options, commands).map_err(|it| {
            let allow = format!("To go on without it, leave out --from-copy, and add --allow {}", it.id);
            Error::refused(it.to_string()).with_obstacles(vec![it]).and(&allow)
        })?;
    Ok(())
}

/// Returns the revision as it is after a restore, if it has waited for a backup. The restore has seen that all pods work.
pub(crate) fn end_wait(mut revision: Revision) -> Option<Revision> {
    let journal = revision.journal.as_mut()?;
    journal.first_backup.take_if(|it| !it.is_done)?;
    if revision.status == RevisionStatus::Unfinished
        && !journal.kind.is_revert()
        && journal.application_from.is_none()
        && !journal.remaining().any(Action::changes_cluster)
    {
        (revision.status, revision.journal) = (RevisionStatus::Succeeded, None);
        revision.application.switch();
    }
    Some(revision)
}

/// Adds a step for the workloads that the options want to wait for, if the interrupted run had other options.
pub(crate) fn add_wait(revision: &mut Revision, options: &ApplyOptions) {
    let (objects, _) = revision.objects_and_hooks();
    let is_ordinary = |journal: &&mut Journal| {
        !journal.kind.is_revert() && (!journal.kind.is_repair() || journal.application_from.is_some())
    };
    let Some(journal) = revision.journal.as_mut().filter(is_ordinary) else { return };
    let mut workloads: Vec<_> = awaited(&objects, options).into_iter().map(Manifest::reference).collect();
    for (index, step) in journal.steps.iter().enumerate() {
        if let [Action::Wait { condition: Condition::WorkloadsReady { workloads: known, .. }, .. }] = &step.actions[..]
        {
            // A Job stays complete, while other workloads can have failed since.
            workloads.retain(|workload| !known.contains(workload) || index < journal.done && !workload.is_kind("Job"));
        }
    }
    if !workloads.is_empty() {
        let is_last_hook =
            |step: &Task| step.actions.iter().filter_map(HookRecord::new).any(|it| !it.event.is_before_application());
        let last_hooks = journal.steps.iter().position(is_last_hook).filter(|index| *index > journal.done);
        journal.application_from.get_or_insert(journal.steps.len());
        journal
            .steps
            .insert(last_hooks.unwrap_or(journal.steps.len()), Task::from(&Step::wait_for_workloads(workloads)));
    }
    journal.is_atomic |= options.atomic && journal.application_from.is_some();
}

/// Adds the backup before the hooks, if the interrupted run had other options. Returns a warning if it is too late for that.
pub(crate) fn add_backup(revision: &mut Revision, options: &ApplyOptions) -> Option<&'static str> {
    if !options.back_up_before_hooks {
        return None;
    }
    let (objects, hooks) = revision.objects_and_hooks();
    let journal = revision.journal.as_mut().filter(|it| !it.kind.is_revert())?;
    let first_hook = journal.steps.iter().position(|step| matches!(step.actions[..], [Action::RunHook { .. }]))?;
    let events: Vec<_> = revision.application.hooks.iter().map(|hook| hook.event.name()).collect();
    let backup = ApplicationChange { old: &objects, new: &objects, hooks: &hooks }.hook_steps(&events).backup()?;
    let before_hooks = journal.steps.iter().take(first_hook).skip(journal.database_steps());
    let has_backup = before_hooks.flat_map(|step| &step.actions).any(|action| matches!(action, Action::BackUp { .. }));
    if has_backup {
        return None;
    }
    if journal.done >= first_hook {
        return Some("no backup is saved before the hooks, because the interrupted run has already reached them");
    }
    journal.steps.insert(first_hook, Task::from(&backup));
    None
}

#[cfg(test)]
mod tests {
    use rqchart::internal::plan::plan_direct;
    use rqchart::{Target, render};
    use rqchart_core::release::KubeVersion;

    use super::*;

    /// Returns the first step in which a run can be abandoned.
    fn first_exit(old: &str, new: &str) -> Option<String> {
        let [old, new] = [old, new].map(|values| render(values, &Target::default()).unwrap().objects());
        let steps: Vec<_> = plan_direct(&old, &new, KubeVersion::DEFAULT).steps.iter().map(Task::from).collect();
        let done = (0..steps.len())
            .find(|done| can_be_abandoned(&Journal { steps: steps.clone(), done: *done, ..Journal::default() }))?;
        Some(steps[done].text.clone())
    }

    #[test]
    fn only_a_run_whose_remaining_work_shows_in_a_plan_can_be_abandoned() {
        let waiting = Some("Wait until all pods are Ready".to_owned());
        assert_eq!(first_exit("", "revision: a"), waiting);
        assert_eq!(first_exit("", "tls: {node: {secretName: a}}"), waiting);
        assert_eq!(first_exit("replicas: 5", "replicas: 1"), waiting);
        assert_eq!(first_exit("", "rqlite: {foreignKeys: true}"), None);
        assert_eq!(first_exit("{replicas: 4, maxVoters: 3}", "replicas: 4"), None);
    }
}
