//! Finds the pods whose rows are right.
//!
//! Damaged copies have no vote, because a damaged leader passes its damage on. Among the others, a majority of all voters decides.
//! Fewer are right only if each other pod that runs is damaged, was compared at the same log index, and has no table with more rows.

use crate::observe::copies::{Copies, SeenCopy};
use crate::observe::observation::Observation;

#[derive(Debug, Default)]
pub(super) struct Ranking<'a> {
    /// The best pod that was compared and isn't damaged.
    pub(super) reference: Option<&'a str>,
    /// The pods that agree with it, and aren't damaged. Empty unless they are known to be right.
    pub(super) right: Vec<&'a str>,
    /// The damaged pods that have more rows than it.
    pub(super) contested: Vec<&'a str>,
}

impl<'a> Ranking<'a> {
    pub(super) fn new(seen: &Observation, copies: &'a Copies) -> Self {
        let Some((leader, state)) = seen.leader() else { return Self::default() };
        let groups = &copies.groups;
        let candidates = || copies.pods.iter().filter(|copy| groups.contains(&copy.pod) && !copy.database.is_damaged());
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

        let damaged = || copies.pods.iter().filter(|copy| copy.database.is_damaged()).map(|copy| copy.pod.as_str());
        let has_more = |pod: &&str| groups.gap(pod, reference).is_some_and(|gap| gap.has_more);
        let contested: Vec<_> = damaged().filter(has_more).collect();
        let is_outranked =
            |pod: &str| damaged().any(|it| it == pod) && groups.contains(pod) && !contested.contains(&pod);
        let mut running =
            seen.pods.iter().filter(|pod| pod.is_wanted && pod.has_data() && !pod.cannot_store_snapshot());
        let outranks_all = running.all(|pod| agreeing.contains(&pod.name.as_str()) || is_outranked(&pod.name));

        let is_decided = best.database.is_intact() && (voters(&agreeing) >= state.majority() || outranks_all);
        Self { reference: Some(reference), right: if is_decided { agreeing } else { Vec::new() }, contested }
    }
}

/// Whether the leader lists a pod as a voter.
pub(super) fn votes(seen: &Observation, pod: &str) -> bool {
    seen.leader().and_then(|(_, leader)| leader.member(pod)).is_some_and(|member| member.votes)
}
