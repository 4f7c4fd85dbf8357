//! Finds the revision that a rollback returns to.

use rqchart::Manifest;
use rqchart::internal::parts::Parts;
use rqchart::internal::views::ObjectExt as _;

use crate::connect::cluster::Cluster;
use crate::error::{Error, Result};
use crate::judge::change::Desired;
use crate::judge::change::resume::database_differs;
use crate::observe::inventory::{is_same, named};
use crate::observe::owner::Owner;
use crate::observe::revision::way_back::WayBack;
use crate::observe::revision::{
    Revision, applied_by, applied_revisions, last_success, last_working_database, rollback_target,
};

impl Cluster {
    /// Returns the state of an earlier revision, for a rollback. Without a number, that is the last success before the newest one,
    /// or the target of a rollback that hasn't succeeded yet.
    ///
    /// If the application has changed since, the state has the present sizes of volumes that have grown.
    ///
    /// # Errors
    /// If there is no such revision, or it was copied from another namespace.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(cluster: rqchart_live::Cluster) -> Result<(), rqchart_live::Error> {
    /// let earlier = cluster.earlier_state("rqdb", None).await?;
    /// cluster.deploy(&earlier, &rqchart_live::ApplyOptions::default()).await?;
    /// # Ok(())
    /// # }
    /// ```
    pub async fn earlier_state(&self, release: &str, number: Option<u32>) -> Result<Desired> {
        let history = self.own_history(release).await?;
        // Going back to a time without a database would delete it.
        if let Some(target) = choose(&history, number).filter(|revision| revision.lacks_database()) {
            return Box::pin(self.earlier_application(release, Some(target.number))).await;
        }
        let desired = self.stored_state(release, &history, number).await?;
        let undoes_application = desired.undoes_application(&history);
        if !undoes_application && !desired.undoes_failed_database(&history) {
            return Ok(desired);
        }
        let found = self.inventory(release, &applied_by(&history), &desired.objects).await?;
        // Like a revert, it replaces no disk of a database that doesn't start.
        if !undoes_application && found.pods.iter().all(|pod| pod.has_condition("Ready")) {
            return Ok(desired);
        }
        Ok(desired.with_sizes_of(&with_unfinished(found.objects, &history)))
    }

    /// Like [`earlier_state`](Self::earlier_state), but only for the application. A change to this state leaves the whole database as it
    /// is, also if that is broken.
    ///
    /// Without a number, it is the last version that has worked before the newest attempt to change the application.
    ///
    /// # Errors
    /// As for that function.
    pub async fn earlier_application(&self, release: &str, number: Option<u32>) -> Result<Desired> {
        let history = self.own_history(release).await?;
        let number = number.or_else(|| WayBack::read(&history).target().map(|target| target.number));
        let desired = self.stored_state(release, &history, number).await?;
        let found = self.inventory(release, &applied_by(&history), &desired.objects).await?;
        let mut live = found.objects.clone();
        let newest = applied_revisions(&history).next_back().map_or_default(Revision::objects);
        self.hide_fields_of_others(&mut live, &newest, self.version().await?).await?;
        let is_applied = |it: &&Revision| !it.lacks_database() && (it.will_resume() || !database_differs(&live, it));
        let database =
            applied_revisions(&history).rfind(is_applied).or(last_working_database(&history)).or(history.last());
        let desired = database.into_iter().fold(desired, Desired::with_database_of);
        // The sizes of the database are those of its revision.
        let application: Vec<_> = Parts::read(&found.objects).application.into_iter().cloned().collect();
        Ok(desired.with_sizes_of(&application))
    }

    async fn stored_state(&self, release: &str, history: &[Revision], number: Option<u32>) -> Result<Desired> {
        let Some(revision) = choose(history, number) else {
            let wanted =
                number.map_or_else(|| "earlier revision that has succeeded".to_owned(), |it| format!("revision {it}"));
            let list = self.commands(release).rqchart("history", "");
            return Err(Error::refused(format!("{release} has no {wanted}. This lists them: {list}")));
        };
        if let Some(origin) = &revision.copied_from {
            let (number, commands) = (revision.number, self.commands(release));
            let (get, apply) = (
                commands.rqchart("get values", &format!("--revision {number}")),
                commands.rqchart(
                    "apply",
                    if revision.has_own_chart() { "-f old.yaml --chart CHART" } else { "-f old.yaml" },
                ),
            );
            return Err(Error::refused(format!(
                "revision {number} was copied from the namespace {origin}, and its manifests are for that one. \
                 This applies its values here: {get} >old.yaml && {apply}"
            )));
        }
        let mut desired = Desired::for_rollback(release, revision);
        let left = revision.left_objects();
        let live = named(&self.api, &left).await?;
        // Those that exist belong to the other tool, unless an earlier rollback has created them.
        let is_needed = |object: &Manifest| live.iter().all(|it| !is_same(it, object) || Owner::of(it).is_none());
        desired.objects.extend(left.into_iter().filter(is_needed));
        Ok(desired)
    }
}

/// Adds the manifests of an interrupted run, which may still enlarge volumes.
fn with_unfinished(mut live: Vec<Manifest>, history: &[Revision]) -> Vec<Manifest> {
    if let Some(last) = history.last().filter(|last| last.will_resume()) {
        live.extend(Parts::read(&last.objects()).database.into_iter().cloned());
    }
    live
}

fn choose(history: &[Revision], number: Option<u32>) -> Option<&Revision> {
    let (_, earlier) = history.split_last()?;
    match number.or_else(|| rollback_target(history)) {
        Some(number) => history.iter().find(|revision| revision.number == number),
        None => last_success(earlier),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::revision::RevisionStatus::{Failed, Succeeded, Unfinished};
    use crate::observe::revision::{Journal, examples};

    #[test]
    fn a_rollback_never_chooses_a_failure_by_itself() {
        let chosen = |history: &[Revision], number| choose(history, number).map(|revision| revision.number);
        assert_eq!(chosen(&examples(&[Succeeded, Failed, Succeeded]), None), Some(1));
        assert_eq!(chosen(&examples(&[Succeeded, Succeeded, Failed]), None), Some(2));
        assert_eq!(chosen(&examples(&[Succeeded, Failed, Succeeded]), Some(2)), Some(2));
        assert_eq!([None, Some(2)].map(|number| chosen(&examples(&[Succeeded]), number)), [None, None]);
        let mut history = examples(&[Succeeded, Succeeded, Unfinished]);
        history[2].journal = Some(Journal { rollback_to: Some(1), ..Journal::default() });
        assert_eq!(chosen(&history, None), Some(1));
    }
}
