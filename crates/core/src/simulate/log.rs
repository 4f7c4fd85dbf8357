//! Raft logs: which entries each has, not what is in them.
//!
//! Consecutive entries of one term are one [`Entries`], so a log stays short however many rows are written.

use super::pods::Pods;

/// The members of a cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Members {
    pub(super) voters: Pods,
    pub(super) non_voters: Pods,
}

impl Members {
    pub(super) fn all(self) -> Pods {
        self.voters | self.non_voters
    }

    pub(super) fn contains(self, pod: usize) -> bool {
        self.all().contains(pod)
    }

    pub(super) fn is_empty(self) -> bool {
        self.all().is_empty()
    }

    /// How many voters must agree.
    pub(super) fn majority(self) -> u32 {
        crate::quorum::majority(self.voters.len())
    }

    pub(super) fn without(self, pod: usize) -> Self {
        let pod = Pods::one(pod);
        Self { voters: self.voters - pod, non_voters: self.non_voters - pod }
    }

    pub(super) fn with(self, pod: usize, votes: bool) -> Self {
        let mut members = self.without(pod);
        let side = if votes { &mut members.voters } else { &mut members.non_voters };
        *side |= Pods::one(pod);
        members
    }
}

/// Consecutive entries of one term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Entries {
    /// The cluster that wrote them, counted from 0. A second cluster has the same terms and indexes as the first, but other
    /// entries.
    pub(super) cluster: u8,
    pub(super) term: u32,
    /// The index of the first entry.
    pub(super) first: u64,
    /// The index of the last entry.
    pub(super) last: u64,
}

impl Entries {
    pub(super) fn count(&self) -> u64 {
        self.last - self.first + 1
    }
}

/// A log, and the members that its entries define.
#[derive(Debug, Clone, Default)]
pub(super) struct Log {
    entries: Vec<Entries>,
    /// The index of each entry that changed the members, with the members from then on.
    member_changes: Vec<(u64, Members)>,
}

impl Log {
    /// The log of a new cluster.
    pub(super) fn bootstrapped(cluster: u8, members: Members) -> Self {
        Self { entries: vec![Entries { cluster, term: 1, first: 1, last: 1 }], member_changes: vec![(1, members)] }
    }

    pub(super) fn last_index(&self) -> u64 {
        self.entries.last().map_or(0, |entries| entries.last)
    }

    /// Term and index of the last entry. A voter elects only candidates that have at least its own.
    pub(super) fn position(&self) -> (u32, u64) {
        self.entries.last().map_or((0, 0), |entries| (entries.term, entries.last))
    }

    /// The cluster that the log belongs to; `None` if it is empty.
    pub(super) fn cluster(&self) -> Option<u8> {
        self.entries.first().map(|entries| entries.cluster)
    }

    pub(super) fn members(&self) -> Members {
        self.member_changes.last().map_or_else(Members::default, |(_, members)| *members)
    }

    /// Adds so many entries and returns them.
    pub(super) fn append(&mut self, term: u32, count: u64) -> Entries {
        let (cluster, first) = (self.cluster().unwrap_or_default(), self.last_index() + 1);
        let added = Entries { cluster, term, first, last: first + count - 1 };
        match self.entries.last_mut() {
            Some(entries) if entries.term == term => entries.last = added.last,
            _ => self.entries.push(added),
        }
        added
    }

    /// Adds an entry that changes the members.
    pub(super) fn change_members(&mut self, term: u32, members: Members) {
        let entry = self.append(term, 1);
        self.member_changes.push((entry.last, members));
    }

    /// Loses up to so many entries at the end: those that were still on their way. Keeps changes of members, and at least one
    /// entry of the last term.
    pub(super) fn lose_last(&mut self, count: u64) {
        let kept = self.member_changes.last().map_or(0, |(index, _)| *index);
        if let Some(entries) = self.entries.last_mut() {
            entries.last = entries.last.saturating_sub(count).max(entries.first).max(kept);
        }
    }

    /// Returns how many of these entries the log lacks.
    pub(super) fn lacks(&self, wanted: &[Entries]) -> u64 {
        wanted.iter().map(|wanted| wanted.count() - self.has(wanted)).sum()
    }

    fn has(&self, wanted: &Entries) -> u64 {
        let same_term = |own: &&Entries| own.cluster == wanted.cluster && own.term == wanted.term;
        let shared = |own: &Entries| (own.last.min(wanted.last) + 1).saturating_sub(own.first.max(wanted.first));
        self.entries.iter().filter(same_term).map(shared).sum()
    }
}

/// Adds entries to the acknowledged ones.
pub(super) fn acknowledge(acknowledged: &mut Vec<Entries>, new: Entries) {
    match acknowledged.last_mut() {
        Some(last) if (last.cluster, last.term, last.last + 1) == (new.cluster, new.term, new.first) => {
            last.last = new.last;
        }
        _ => acknowledged.push(new),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(voters: usize) -> Members {
        Members { voters: Pods::below(voters), non_voters: Pods::NONE }
    }

    #[test]
    fn entries_of_another_cluster_are_other_entries() {
        let (mut ours, mut theirs) = (Log::bootstrapped(0, members(1)), Log::bootstrapped(1, members(1)));
        let row = ours.append(2, 10);
        theirs.append(2, 10);
        assert_eq!((ours.lacks(&[row]), theirs.lacks(&[row])), (0, 10));
    }

    #[test]
    fn the_last_rows_can_be_lost_but_changes_of_members_cannot() {
        let mut log = Log::bootstrapped(0, members(1));
        log.append(2, 5);
        log.change_members(2, members(2));
        log.append(2, 1);
        log.lose_last(4);
        assert_eq!((log.last_index(), log.members().voters), (7, Pods::below(2)));
    }

    #[test]
    fn acknowledged_rows_are_counted_once() {
        let mut log = Log::bootstrapped(0, members(1));
        let mut acknowledged = Vec::new();
        for _ in 0..3 {
            acknowledge(&mut acknowledged, log.append(2, 4));
        }
        assert_eq!(acknowledged.len(), 1);
        log.lose_last(2);
        assert_eq!(log.lacks(&acknowledged), 2);
    }
}
