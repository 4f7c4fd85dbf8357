//! Decides whose copy of the database is right, and what to do next. `status`, `recover`, `restore` and `backup` all ask it.
//!
//! `ranking` finds the right copies, `remedy` chooses the repair, and `words` describes both.

mod ranking;
mod remedy;
mod words;

use std::cmp::Reverse;

use crate::error::{Error, Result};
use crate::judge::spare::check_rebuild;
use crate::observe::copies::{Copies, SeenCopy};
use crate::observe::observation::{Observation, SeenPod};
use crate::observe::stored_snapshot::Snapshot;
use ranking::Ranking;
use remedy::Choice;

pub(crate) use remedy::Remedy;

#[derive(Debug)]
pub(crate) struct Diagnosis<'a> {
    pub(crate) seen: &'a Observation,
    pub(crate) copies: &'a Copies,
    ranking: Ranking<'a>,
    pub(crate) remedy: Remedy<'a>,
}

/// A place from which the rows can be saved, with its pod.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin<'a> {
    Database(&'a str),
    Snapshot(&'a str),
    /// The database file of a pod that doesn't start. Only a download shows whether it is intact.
    Volume(&'a str),
}

impl<'a> Origin<'a> {
    pub(crate) fn pod(self) -> &'a str {
        let (Self::Database(pod) | Self::Snapshot(pod) | Self::Volume(pod)) = self;
        pod
    }
}

/// Returns the diagnosis. A stored snapshot that wasn't checked counts as fit to be sent, so the caller must check the one that
/// [`Diagnosis::unchecked_snapshot`] names, and ask again.
pub(crate) fn diagnose<'a>(seen: &'a Observation, copies: &'a Copies) -> Diagnosis<'a> {
    let diagnosis = Diagnosis { seen, copies, ranking: Ranking::new(seen, copies), remedy: Remedy::None };
    Diagnosis { remedy: remedy::choose(&diagnosis), ..diagnosis }
}

impl<'a> Diagnosis<'a> {
    /// Returns the pod that the others are compared with.
    pub(crate) fn reference(&self) -> Option<&'a str> {
        self.ranking.reference
    }

    pub(crate) fn knows_right_rows(&self) -> bool {
        !self.ranking.right.is_empty()
    }

    /// Whether only `restore --start-over` leads out.
    pub(crate) fn needs_new_disks(&self) -> bool {
        self.remedy == Remedy::Decide(Choice::StartOver)
    }

    /// Whether a pod is known to have the right rows, and no damage in its database.
    pub(crate) fn is_right(&self, pod: &str) -> bool {
        self.ranking.right.contains(&pod)
    }

    /// Whether a damaged pod has more rows than the intact ones.
    pub(crate) fn is_contested(&self, pod: &str) -> bool {
        self.ranking.contested.contains(&pod)
    }

    /// Whether a pod is damaged in any way, or isn't equal to the [reference](Self::reference).
    pub(crate) fn differs(&self, pod: &str) -> bool {
        let has_gap = self.reference().is_some_and(|reference| self.copies.groups.gap(pod, reference).is_some());
        has_gap || self.copies.get(pod).is_some_and(is_damaged)
    }

    /// Whether SQLite finds no damage in a pod, but its rows disagree with those of the [reference](Self::reference).
    pub(crate) fn is_outvoted(&self, pod: &str) -> bool {
        let groups = &self.copies.groups;
        let disagrees = groups.contains(pod) && self.reference().is_some_and(|reference| !groups.agree(pod, reference));
        disagrees && self.copies.get(pod).is_some_and(|copy| !copy.database.is_damaged())
    }

    pub(crate) fn has_damage(&self) -> bool {
        self.copies.pods.iter().any(is_damaged)
    }

    /// Returns the pods that need a new disk, in the order of their repair.
    ///
    /// A pod that can't start is first, because the quorum needs it for the other repairs. Then comes the leader, because clients
    /// read its rows. A pod whose database is right comes last, because it is a spare copy until then.
    pub(crate) fn wrong(&self) -> Vec<&'a str> {
        let wrong = self.copies.pods.iter().filter(|copy| is_damaged(copy) || self.is_outvoted(&copy.pod));
        let mut wrong: Vec<_> = wrong.map(|copy| copy.pod.as_str()).collect();
        wrong.sort_by_key(|pod| (self.has_data(pod), self.is_right(pod), !self.leads(pod)));
        wrong
    }

    /// Returns the voters that can fill a new disk, the best first. That is the leader, unless a member refuses its snapshot.
    pub(crate) fn sources(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        let is_fit = |copy: &&SeenCopy| copy.database.is_intact() && copy.snapshot.may_be_sent();
        let fit = self.copies.pods.iter().filter(is_fit).map(|copy| copy.pod.as_str());
        let mut sources: Vec<_> = fit.filter(|pod| self.is_right(pod) && ranking::votes(self.seen, pod)).collect();
        sources.retain(|pod| self.seen.can_stand_in(pod) && !(self.leads(pod) && self.seen.stuck_member().is_some()));
        sources.sort_by_key(|pod| !self.leads(pod));
        sources.into_iter()
    }

    /// Returns the pod whose rows may replace those of all pods. `None` stands for the leader.
    pub(crate) fn pod_to_copy(&self) -> Result<Option<&'a str>> {
        if !self.wrong().iter().any(|pod| self.has_data(pod)) {
            return Ok(None);
        }
        match self.origins().first() {
            Some(Origin::Database(pod)) if self.is_right(pod) && self.ranking.contested.is_empty() => {
                Ok(Some(*pod).filter(|pod| !self.leads(pod)))
            }
            _ => Err(self
                .explain(Error::refused("no pod is known to have the right rows, so no backup may replace them all"))),
        }
    }

    pub(crate) fn source_without(&self, pod: &str) -> Option<&'a str> {
        self.sources().find(|source| *source != pod)
    }

    /// Checks that the disk of a pod may be deleted. Returns the voter that must lead then, and fills the new one.
    pub(crate) fn check_deletion(&self, pod: &str) -> Result<&'a str> {
        check_rebuild(self.seen, pod)?;
        let others = self.ranking.right.iter().filter(|other| **other != pod && ranking::votes(self.seen, other));
        let has_majority = self.seen.leader().is_some_and(|(_, leader)| others.count() >= leader.majority());
        if !self.knows_right_rows() || self.is_right(pod) && !has_majority {
            return Err(Error::refused(format!(
                "the other voters aren't known to be intact and to have its rows, so {pod} may be the one that is right. Its disk stays"
            )));
        }
        self.source_without(pod).ok_or_else(|| {
            Error::refused(format!("no other voter has an intact snapshot for a new disk, so the disk of {pod} stays"))
        })
    }

    /// Returns a pod whose stored snapshot must be checked before the remedy is certain. With `replaced`, that is the snapshot
    /// which the new disk of that pod would get.
    pub(crate) fn unchecked_snapshot(&self, replaced: Option<&str>) -> Option<&'a str> {
        let is_unchecked = |pod: &&str| self.copies.get(pod).is_some_and(|copy| copy.snapshot == Snapshot::Unchecked);
        let source = match self.remedy {
            Remedy::Rebuild(pod) => self.source_without(pod),
            Remedy::Lead => self.sources().next(),
            _ => None,
        };
        // If all databases are damaged, a snapshot may still be intact.
        let needs_rescue = self.origins().iter().all(|origin| matches!(origin, Origin::Volume(_)));
        let rescuers = self.running().map(|copy| copy.pod.as_str()).filter(|_| needs_rescue);
        replaced.and_then(|pod| self.source_without(pod)).into_iter().chain(source).chain(rescuers).find(is_unchecked)
    }

    /// Returns the places from which rows that aren't known to be damaged can be saved, the best first.
    pub(crate) fn origins(&self) -> Vec<Origin<'a>> {
        let mut running: Vec<_> = self.running().collect();
        running.sort_by_key(|SeenCopy { pod, database, .. }| {
            let log = self.seen.pod(pod).and_then(|pod| pod.state.as_ref()).map(|state| state.last_entry);
            (!self.is_right(pod), !database.is_intact(), !self.leads(pod), Reverse(log))
        });
        let databases = running.iter().filter(|copy| !copy.database.is_damaged());
        let snapshots = running.iter().filter(|copy| copy.database.is_damaged() && copy.snapshot.is_intact());
        let volumes = self.seen.pods.iter().filter(|pod| pod.is_wanted && pod.is_crash_looping());
        let databases = databases.map(|copy| Origin::Database(&copy.pod));
        let snapshots = snapshots.map(|copy| Origin::Snapshot(&copy.pod));
        databases.chain(snapshots).chain(volumes.map(|pod| Origin::Volume(&pod.name))).collect()
    }

    /// Returns the pods whose rows must be saved, too, before all are replaced: nothing proves that `saved` has them.
    /// Of pods with equal rows, it returns one. The leader comes first.
    pub(crate) fn unranked(&self, saved: Option<&'a str>) -> Vec<&'a str> {
        let is_unranked = |pod: &&str| !self.knows_right_rows() || self.is_contested(pod);
        let mut running: Vec<_> = self.running().map(|copy| copy.pod.as_str()).filter(is_unranked).collect();
        running.sort_by_key(|pod| !self.leads(pod));
        let mut pods = Vec::from_iter(saved);
        for pod in running {
            if !pods.iter().any(|other| *other == pod || self.copies.groups.are_equal(pod, other)) {
                pods.push(pod);
            }
        }
        pods.split_off(saved.iter().count())
    }

    /// Returns the copies of the pods that answer and have data.
    fn running(&self) -> impl Iterator<Item = &'a SeenCopy> {
        self.copies.pods.iter().filter(|copy| self.has_data(&copy.pod))
    }

    fn has_data(&self, pod: &str) -> bool {
        self.seen.pod(pod).is_some_and(SeenPod::has_data)
    }

    fn leads(&self, pod: &str) -> bool {
        self.seen.leader().is_some_and(|(leader, _)| leader.name == pod)
    }
}

fn is_damaged(copy: &SeenCopy) -> bool {
    copy.database.is_damaged() || copy.snapshot.damage().is_some()
}

#[cfg(test)]
pub(crate) mod examples;
#[cfg(test)]
mod tests;
