//! Finds the trusted pods, whose rows a repair may give to the others.
//!
//! Damaged databases have no vote, because a damaged leader passes its damage on. Among the others, a majority of all voters
//! decides. Fewer are trusted only if each other pod that runs is damaged, and has no table with more rows.

use crate::observe::copies::{Copies, SeenCopy};
use crate::observe::observation::{Observation, SeenPod};

#[derive(Debug, Default)]
pub(super) struct Trust<'a> {
    /// The best pod that was compared and isn't damaged.
    pub(super) reference: Option<&'a str>,
    /// The pods that agree with it, and aren't damaged. Empty unless they are trusted.
    pub(super) pods: Vec<&'a str>,
    /// Whether they are a majority of the voters.
    pub(super) is_majority: bool,
}

impl<'a> Trust<'a> {
    pub(super) fn new(seen: &Observation, copies: &'a Copies) -> Self {
        let Some((leader, state)) = seen.leader() else { return Self::default() };
        let groups = &copies.groups;
        let is_ahead = |copy: &SeenCopy| seen.pod(&copy.pod).is_some_and(|pod| pod.is_ahead_of_leader);
        let is_candidate =
            |copy: &&SeenCopy| groups.contains(&copy.pod) && !copy.database.is_damaged() && !is_ahead(copy);
        let candidates = || copies.pods.iter().filter(is_candidate);
        let agreeing = |pod: &str| {
            let pods = candidates().map(|copy| copy.pod.as_str());
            pods.filter(|other| groups.agree(pod, other)).collect::<Vec<_>>()
        };
        let voters = |pods: &[&str]| pods.iter().filter(|pod| votes(seen, pod)).count();
        let weight = |SeenCopy { pod, database, .. }: &&SeenCopy| {
            let agreeing = agreeing(pod);
            let equal: Vec<_> = agreeing.iter().copied().filter(|other| groups.are_equal(pod, other)).collect();
            (database.is_intact(), voters(&agreeing), voters(&equal), equal.len(), *pod == leader.name)
        };
        let Some(best) = candidates().rev().max_by_key(weight) else { return Self::default() };
        let (reference, agreeing) = (best.pod.as_str(), agreeing(&best.pod));

        let raises_no_doubt = |pod: &SeenPod| {
            let is_damaged = copies.get(&pod.name).is_some_and(|copy| copy.database.is_damaged());
            let has_more = groups.gap(&pod.name, reference).is_some_and(|gap| gap.has_more);
            agreeing.contains(&pod.name.as_str()) || is_damaged && !has_more
        };
        let mut running =
            seen.pods.iter().filter(|pod| pod.is_wanted && pod.has_data() && !pod.cannot_store_snapshot());
        let is_majority = voters(&agreeing) >= state.majority();
        if best.database.is_intact() && (is_majority || running.all(raises_no_doubt)) {
            Self { reference: Some(reference), pods: agreeing, is_majority }
        } else {
            Self { reference: Some(reference), ..Self::default() }
        }
    }
}

/// Whether the leader lists a pod as a voter.
pub(super) fn votes(seen: &Observation, pod: &str) -> bool {
    seen.leader().and_then(|(_, leader)| leader.member(pod)).is_some_and(|member| member.votes)
}
