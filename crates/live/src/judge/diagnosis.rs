//! Decides what to do about damaged data. `status`, `recover`, `restore` and `backup` all ask it.
//!
//! `trust` finds the pods whose rows count, `sources` ranks the places that rows can be saved from, and `checks` says what must
//! still be read. **`remedy::choose` has the rule.** `words` describes the result.

mod checks;
mod remedy;
mod sources;
mod trust;
mod words;

use crate::error::{Error, Result};
use crate::judge::spare::check_rebuild;
use crate::observe::copies::{Copies, SeenCopy};
use crate::observe::observation::{Observation, SeenPod};
use trust::Trust;

pub(crate) use checks::Check;
pub(crate) use remedy::{InPlace, Remedy};
pub(crate) use sources::{Source, SourceKind};

#[derive(Debug)]
pub(crate) struct Diagnosis<'a> {
    pub(crate) seen: &'a Observation,
    pub(crate) copies: &'a Copies,
    trust: Trust<'a>,
    pub(crate) remedy: Remedy<'a>,
}

/// Returns the diagnosis. It is only certain when it has no [next check](Diagnosis::next_check).
pub(crate) fn diagnose<'a>(seen: &'a Observation, copies: &'a Copies) -> Diagnosis<'a> {
    let diagnosis = Diagnosis { seen, copies, trust: Trust::new(seen, copies), remedy: Remedy::None };
    Diagnosis { remedy: remedy::choose(&diagnosis), ..diagnosis }
}

impl<'a> Diagnosis<'a> {
    /// Returns the pod that the others are compared with.
    pub(crate) fn reference(&self) -> Option<&'a str> {
        self.trust.reference
    }

    /// Whether a pod has the rows that count, and no damage in its database.
    pub(crate) fn is_trusted(&self, pod: &str) -> bool {
        self.trust.pods.contains(&pod)
    }

    /// Whether the rows of a pod were compared, and are all in an intact quorum. Only such a disk may go without being saved.
    pub(crate) fn is_redundant(&self, pod: &str) -> bool {
        self.trust.is_majority && self.is_trusted(pod)
    }

    /// Whether SQLite finds no damage in a pod, but its rows disagree with those of the [reference](Self::reference).
    pub(crate) fn has_other_rows(&self, pod: &str) -> bool {
        let groups = &self.copies.groups;
        let disagrees = groups.contains(pod) && self.reference().is_some_and(|reference| !groups.agree(pod, reference));
        disagrees && self.copies.get(pod).is_some_and(|copy| !copy.database.is_damaged())
    }

    /// Whether a pod has a table with more rows than the [reference](Self::reference).
    pub(crate) fn has_more_rows(&self, pod: &str) -> bool {
        self.reference().and_then(|reference| self.copies.groups.gap(pod, reference)).is_some_and(|gap| gap.has_more)
    }

    /// Whether a pod needs a repair, or isn't equal to the [reference](Self::reference).
    pub(crate) fn differs(&self, pod: &str) -> bool {
        let has_gap = self.reference().is_some_and(|reference| self.copies.groups.gap(pod, reference).is_some());
        has_gap || self.pods_to_repair().contains(&pod)
    }

    pub(crate) fn has_damage(&self) -> bool {
        self.wanted().any(|(pod, copy)| copy.has_damage() || pod.cannot_open_data())
    }

    /// Whether only `restore --start-over` leads out.
    pub(crate) fn needs_new_disks(&self) -> bool {
        matches!(self.remedy, Remedy::StartOver)
    }

    /// Returns the pods that are damaged or have other rows, in the order of their repair.
    ///
    /// A pod that can't start is first, because the quorum needs it for the other repairs. Then comes the leader, because clients
    /// read its rows. A trusted pod comes last, because it is a spare copy until then.
    pub(crate) fn pods_to_repair(&self) -> Vec<&'a str> {
        let needs_repair = |(pod, copy): &(&SeenPod, &SeenCopy)| {
            copy.has_damage() || pod.needs_repair() || self.has_other_rows(&pod.name)
        };
        let mut pods: Vec<_> = self.wanted().filter(needs_repair).map(|(pod, _)| pod.name.as_str()).collect();
        pods.sort_by_key(|pod| (self.has_data(pod), self.is_trusted(pod), !self.leads(pod)));
        pods
    }

    /// Returns the voters that can fill a new disk, the best first. That is the leader, unless a member refuses its snapshot.
    /// A stored snapshot that wasn't checked counts as fit to be sent.
    pub(crate) fn donors(&self) -> Vec<&'a str> {
        let is_fit = |copy: &&SeenCopy| copy.database.is_intact() && copy.snapshot.may_be_sent();
        let fit = self.copies.pods.iter().filter(is_fit).map(|copy| copy.pod.as_str());
        let mut donors: Vec<_> = fit.filter(|pod| self.is_trusted(pod) && trust::votes(self.seen, pod)).collect();
        donors.retain(|pod| self.seen.can_stand_in(pod) && !(self.leads(pod) && self.seen.stuck_member().is_some()));
        donors.sort_by_key(|pod| !self.leads(pod));
        donors
    }

    pub(crate) fn donor_for(&self, pod: &str) -> Option<&'a str> {
        self.donors().into_iter().find(|donor| *donor != pod)
    }

    /// Returns the pod whose rows may replace those of all pods. `None` stands for the leader.
    pub(crate) fn pod_to_copy(&self) -> Result<Option<&'a str>> {
        if !self.pods_to_repair().iter().any(|pod| self.has_data(pod)) {
            return Ok(None);
        }
        match self.sources().first() {
            Some(Source { pod, .. }) if self.is_trusted(pod) && self.damaged_with_more_rows().is_none() => {
                Ok(Some(*pod).filter(|pod| !self.leads(pod)))
            }
            _ => Err(self
                .explain(Error::refused("no pod is known to have the right rows, so no backup may replace them all"))),
        }
    }

    /// Checks that the disk of a pod may be replaced. Returns the voter that must lead then, and fills the new one.
    pub(crate) fn check_deletion(&self, pod: &str) -> Result<&'a str> {
        check_rebuild(self.seen, pod)?;
        let others = self.trust.pods.iter().filter(|other| **other != pod && trust::votes(self.seen, other));
        let has_majority = self.seen.leader().is_some_and(|(_, leader)| others.count() >= leader.majority());
        if self.trust.pods.is_empty() || self.is_trusted(pod) && !has_majority {
            return Err(Error::refused(format!(
                "the other voters aren't known to be intact and to have its rows, so {pod} may be the one that is right. Its disk stays"
            )));
        }
        self.donor_for(pod).ok_or_else(|| {
            Error::refused(format!("no other voter has an intact snapshot for a new disk, so the disk of {pod} stays"))
        })
    }

    fn damaged_with_more_rows(&self) -> Option<&'a str> {
        let damaged = self.running().filter(|copy| copy.database.is_damaged());
        damaged.map(|copy| copy.pod.as_str()).find(|pod| self.has_more_rows(pod))
    }

    /// Returns the pods that should exist, with their disks.
    fn wanted(&self) -> impl Iterator<Item = (&'a SeenPod, &'a SeenCopy)> + use<'a> {
        let seen = self.seen;
        self.copies.pods.iter().filter_map(move |copy| Some((seen.pod(&copy.pod)?, copy)))
    }

    /// Returns the disks of the pods that answer and have data.
    fn running(&self) -> impl Iterator<Item = &'a SeenCopy> + use<'a> {
        self.wanted().filter(|(pod, _)| pod.has_data()).map(|(_, copy)| copy)
    }

    fn has_data(&self, pod: &str) -> bool {
        self.seen.pod(pod).is_some_and(SeenPod::has_data)
    }

    fn leads(&self, pod: &str) -> bool {
        self.seen.leader().is_some_and(|(leader, _)| leader.name == pod)
    }
}

#[cfg(test)]
pub(crate) mod examples;
#[cfg(test)]
mod tests;
