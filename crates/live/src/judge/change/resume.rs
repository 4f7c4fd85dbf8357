//! Decides whether an interrupted run must be finished, and what is left of it.

use rqchart::internal::parts::ApplicationChange;
use rqchart::plan::differences;
use rqchart_core::plan::{Action, Condition, Step};

use super::application::awaited;
use super::backups::first_backup;
use super::desired::Desired;
use super::facts::Data;
use super::options::ApplyOptions;
use crate::connect::commands::Commands;
use crate::connect::kubernetes::{manifest, runs_rqlite};
use crate::error::{Error, Result};
use crate::observe::revision::{FirstBackup, Journal, Revision, RevisionStatus, Task};

/// An interrupted run that must be finished before another change.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Unfinished {
    /// The number of its revision.
    pub revision: u32,
    /// The steps that are left.
    pub steps: Vec<String>,
    /// Whether it has the desired values and manifests, so that nothing else is to do after it.
    pub is_desired: bool,
    pub(crate) release: String,
}

impl Unfinished {
    pub(crate) fn find(history: &[Revision], desired: &Desired) -> Option<Self> {
        let last = history.last().filter(|last| last.status == RevisionStatus::Unfinished)?;
        let journal = last.journal.as_ref()?;
        let is_desired = desired.is_stored_in(last);
        let namespace = last.objects().into_iter().find(runs_rqlite).and_then(|set| set.namespace);
        let mut steps: Vec<_> =
            journal.steps.iter().skip(journal.done).map(|step| describe(step, last, namespace.as_deref())).collect();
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
        Action::Apply { .. } => revision.objects().into_iter().map(|it| (it.kind, it.name, it.namespace)).collect(),
        Action::Delete { objects, .. } => objects.iter().cloned().map(|it| (it.kind, it.name, it.namespace)).collect(),
        _ => Vec::new(),
    };
    let elsewhere = |(kind, name, other): (String, String, Option<String>)| {
        Some(format!("{kind}/{name} in {}", other.filter(|it| Some(&**it) != namespace)?))
    };
    let names: Vec<_> = step.actions.iter().flat_map(objects).filter_map(elsewhere).collect();
    if names.is_empty() { step.text.clone() } else { format!("{} (also {})", step.text, names.join(", ")) }
}

/// Whether a new plan sees all that is left to do. So other values can correct a run that waits for a broken pod.
fn can_be_abandoned(journal: &Journal) -> bool {
    let is_visible = |action: &Action| match action {
        Action::Patch { objects, .. } => objects.iter().all(|object| object.kind == "StatefulSet"), // a partition
        Action::Delete { .. } | Action::RemoveMembers { .. } => true,
        other => !other.changes_cluster(),
    };
    // A new plan has the application's steps again. But it doesn't know of a hook that runs.
    let remaining =
        || journal.steps.iter().take(journal.database_steps()).skip(journal.done).flat_map(|it| &it.actions);
    let is_applied = !remaining().any(|action| matches!(action, Action::Apply { .. } | Action::Scale { .. }));
    let is_at_hook = journal.is_at_application() && matches!(journal.remaining().next(), Some(Action::RunHook { .. }));
    is_applied
        && remaining().all(is_visible)
        && !is_at_hook
        && journal.unfinished_first_backup().is_none_or(|it| !it.is_loaded)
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
            Error::refused(it.to_string()).and(&allow)
        })?;
    Ok(())
}

/// Returns the revision as it is after a restore, if it has waited for a backup. The restore has seen that all pods work.
pub(crate) fn end_wait(mut revision: Revision) -> Option<Revision> {
    let journal = revision.journal.as_mut()?;
    journal.first_backup.take_if(|it| !it.is_done)?;
    if revision.status == RevisionStatus::Unfinished
        && !journal.goes_back
        && journal.application_from.is_none()
        && !journal.remaining().any(Action::changes_cluster)
    {
        (revision.status, revision.journal) = (RevisionStatus::Succeeded, None);
    }
    Some(revision)
}

/// Adds a step for the workloads that the options want to wait for, if the interrupted run had other options.
pub(crate) fn add_wait(revision: &mut Revision, options: &ApplyOptions) {
    let (objects, _) = revision.objects_and_hooks();
    let is_ordinary =
        |journal: &&mut Journal| !journal.goes_back && (!journal.repairs || journal.application_from.is_some());
    let Some(journal) = revision.journal.as_mut().filter(is_ordinary) else { return };
    let previous: Vec<_> = journal.previous.iter().cloned().map(manifest).collect();
    let mut workloads = awaited(&objects, &[], &differences(&previous, &objects), options);
    for action in journal.actions() {
        if let Action::Wait { condition: Condition::WorkloadsReady { workloads: known, .. }, .. } = action {
            workloads.retain(|workload| !known.contains(workload));
        }
    }
    if !workloads.is_empty() {
        journal.application_from.get_or_insert(journal.steps.len());
        journal.steps.push(Task::from(&Step::wait_for_workloads(workloads)));
    }
    journal.is_atomic |= options.atomic && journal.application_from.is_some();
}

/// Adds the backup before the hooks, if the interrupted run had other options. Returns a warning if it is too late for that.
pub(crate) fn add_backup(revision: &mut Revision, options: &ApplyOptions) -> Option<&'static str> {
    if !options.back_up_before_hooks {
        return None;
    }
    let (objects, hooks) = revision.objects_and_hooks();
    let journal = revision.journal.as_mut().filter(|it| !it.goes_back)?;
    let (first_hook, operation) =
        journal.steps.iter().enumerate().find_map(|(index, step)| match &step.actions[..] {
            [Action::RunHook { event, .. }] => Some((index, event.split_once('-')?.1)),
            _ => None,
        })?;
    let backup = ApplicationChange { old: &objects, new: &objects, hooks: &hooks }.hook_steps(operation).backup()?;
    let before_hooks = journal.steps.iter().take(first_hook).skip(journal.database_steps());
    let has_backup = before_hooks.flat_map(|step| &step.actions).any(|action| matches!(action, Action::BackUp { .. }));
    if operation == "install" || has_backup {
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
    use rqchart::plan::plan_direct;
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
