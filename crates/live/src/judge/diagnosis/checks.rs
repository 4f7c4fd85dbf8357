//! Says what must still be read before a diagnosis is certain. Downloads are expensive, so each needs a reason.

use super::{Diagnosis, Remedy};
use crate::observe::copies::SeenCopy;
use crate::observe::observation::SeenPod;
use crate::observe::stored_snapshot::Snapshot;

/// What to read on the disk of a pod.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Check {
    /// Count the rows of a pod that runs.
    Rows,
    /// Check the stored snapshot of a pod that runs.
    Snapshot,
    /// Check the Raft log of a pod that runs.
    Log,
    /// Check all three sources of a pod that doesn't.
    Disk,
}

impl<'a> Diagnosis<'a> {
    /// Returns the next check and its pod. With `replaced`, that includes the snapshot which the new disk of that pod would get.
    pub(crate) fn next_check(&self, replaced: Option<&str>) -> Option<(Check, &'a str)> {
        let donor = match self.remedy {
            Remedy::Rebuild(pod) => self.donor_for(pod),
            Remedy::Lead => self.donors().first().copied(),
            Remedy::Recover(survivor) => survivor,
            _ => None,
        };
        let donors = [donor, replaced.and_then(|pod| self.donor_for(pod))];
        let check = |copy: &'a SeenCopy| {
            let is_donor = donors.contains(&Some(&copy.pod));
            Some((self.check_for(copy, is_donor)?, copy.pod.as_str()))
        };
        self.copies.pods.iter().find_map(check)
    }

    fn check_for(&self, copy: &SeenCopy, is_donor: bool) -> Option<Check> {
        let pod = self.seen.pod(&copy.pod);
        let needs_repair = !self.pods_to_repair().is_empty();
        // Without trusted pods, each disk may be the best one.
        let needs_all = needs_repair && self.trust.pods.is_empty();
        if !self.has_data(&copy.pod) {
            let has_disk = pod.is_none_or(|pod| pod.may_have_files() && pod.leader_while_busy.is_none());
            let is_needed = needs_all && has_disk || pod.is_some_and(SeenPod::cannot_open_data);
            return (is_needed && !copy.is_downloaded).then_some(Check::Disk);
        }
        let is_replaced = self.trust.is_majority && matches!(self.remedy, Remedy::Rebuild(_) | Remedy::Lead);
        let may_restart = copy.database.is_damaged() && !is_replaced;
        if copy.snapshot == Snapshot::Unchecked && (is_donor || may_restart) {
            Some(Check::Snapshot)
        } else if copy.log.is_none() && may_restart && copy.snapshot.is_intact() {
            Some(Check::Log)
        } else {
            (needs_all && !copy.is_downloaded).then_some(Check::Rows)
        }
    }
}
