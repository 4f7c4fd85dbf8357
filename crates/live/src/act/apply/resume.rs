//! Finishes a run that was interrupted.

use rqchart_core::plan::Action;

use super::run::Run;
use super::{ApplyOptions, Desired};
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::{Error, Result};
use crate::observe::revision::{Journal, Revision, RevisionStatus, Task, secret_name};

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
    release: String,
}

impl Unfinished {
    pub(super) fn find(history: &[Revision], desired: &Desired) -> Option<Self> {
        let last = history.last().filter(|last| last.status == RevisionStatus::Unfinished)?;
        let journal = last.journal.as_ref()?;
        let is_desired =
            last.values == desired.values && last.objects.iter().eq(desired.objects.iter().map(|it| &it.object));
        let namespace = last.objects().into_iter().find(runs_rqlite).and_then(|set| set.namespace);
        let steps =
            journal.steps.iter().skip(journal.done).map(|step| describe(step, last, namespace.as_deref())).collect();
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
    let is_applied = !journal.remaining().any(|action| matches!(action, Action::Apply { .. } | Action::Scale { .. }));
    is_applied && journal.remaining().all(is_visible)
}

impl Cluster {
    /// Returns the interrupted run that must be finished before the release can get another state.
    ///
    /// # Errors
    /// If the revisions can't be read, or that run is still running.
    pub async fn unfinished(&self, desired: &Desired) -> Result<Option<Unfinished>> {
        let unfinished = Unfinished::find(&self.own_history(&desired.release).await?, desired);
        if unfinished.is_some() {
            self.lock(&desired.release).check().await?;
        }
        Ok(unfinished)
    }

    /// Runs the remaining steps of an interrupted run, with the manifests that its revision has stored.
    ///
    /// # Errors
    /// As for [`apply`](Self::apply). Also if it must load a backup that is neither at its old place nor in the folder for backups.
    pub async fn finish(&self, unfinished: &Unfinished, options: &ApplyOptions) -> Result<Revision> {
        let release = &unfinished.release;
        let work = async {
            let is_expected =
                |last: &Revision| last.number == unfinished.revision && last.status == RevisionStatus::Unfinished;
            let revision = self.own_history(release).await?.pop().filter(is_expected);
            let mut revision =
                revision.ok_or_else(|| Error::conflict("another run has finished it meanwhile. Try again"))?;
            if let Some(owner) = self.inventory(release, &revision.objects(), &[]).await?.owner {
                return Err(Error::refused(format!("{owner} manages this release now, so nothing was changed")));
            }
            let delete =
                self.commands(release).kubectl(&format!("delete secret {}", secret_name(release, revision.number)));
            if let Some(journal) = &mut revision.journal {
                let advice = format!("If it is lost, this gives the run up: {delete}");
                find_backup(journal, options).map_err(|error| error.and(&advice))?;
            }
            let loads_backup = revision.journal.as_ref().is_some_and(Journal::loads_backup);
            let run = Box::pin(Run::new(self, release, options, revision, None).resume());
            self.with_clients((release, options), loads_backup, run).await
        };
        self.lock(release).hold(work).await
    }
}

fn find_backup(journal: &mut Journal, options: &ApplyOptions) -> Result<()> {
    // The step also compares the nodes with a backup that it has loaded.
    let Some(missing) = journal.backup.as_ref().filter(|file| journal.loads_backup() && !file.is_file()) else {
        return Ok(());
    };
    let moved = options.backup_folder.join(missing.file_name().unwrap_or_default());
    if !moved.is_file() {
        let [missing, folder] = [missing, &options.backup_folder].map(|path| path.display());
        return Err(Error::refused(format!(
            "the interrupted run must load its backup {missing}. Copy that file into {folder}"
        )));
    }
    journal.backup = Some(std::path::absolute(&moved).unwrap_or(moved));
    Ok(())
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
