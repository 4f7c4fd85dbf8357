//! Tells why a cluster has no leader. `status` reports that, and `recover` acts on it.

use crate::connect::rqlite::NodeState;
use crate::observe::observation::{Observation, SeenPod};

/// Why no pod leads. Lists have the names of voters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Outage {
    /// The voters' StatefulSet asks for no pod.
    Stopped,
    /// No pod that answers has data, and all voters answer: they are starting a new cluster.
    Forming,
    /// A majority has its data and answers. They are electing a leader, or can't reach each other.
    NoElection,
    /// Pods follow this leader, which doesn't answer. It has just failed, or only the way to it has.
    SilentLeader(String),
    /// A majority may have its data, but these don't answer.
    Down(Vec<String>),
    /// The same, and a scale-in has deleted some of them. The cluster had so many voters.
    ScaledIn(usize),
    /// The data of these is lost, so no majority can ever have it.
    LostDisks(Vec<String>),
    /// The volumes know the members by addresses that the pods don't have. This is one of them.
    Moved(String),
}

/// Returns the pod with the newest log. It has every committed row that any of the others has. Among equals, a voter comes
/// first, and then the lowest ordinal.
pub(crate) fn newest(seen: &Observation) -> Option<(&SeenPod, &NodeState)> {
    let with_data = seen.states().filter(|(_, state)| state.has_data());
    with_data.min_by_key(|(pod, state)| (std::cmp::Reverse(state.last_entry), !pod.may_vote))
}

/// Returns whether a pod doesn't answer, although it may return with its data.
pub(crate) fn is_silent(seen: &Observation, pod: &str) -> bool {
    let is_kept = || seen.kept_claims.iter().any(|kept| kept == pod);
    seen.pod(pod).map_or_else(is_kept, |pod| pod.state.is_none() && pod.has_volume && !pod.cannot_open_data())
}

/// Completes "the data of" for the pods of [`Outage::LostDisks`].
pub(crate) fn describe_loss(seen: &Observation, pods: &[String]) -> String {
    let is_broken = pods.iter().any(|pod| seen.pod(pod).is_some_and(SeenPod::cannot_open_data));
    format!("{} {}", pods.join(", "), if is_broken { "is lost or can't be opened" } else { "is lost" })
}

/// The observation must have no leader.
pub(crate) fn explain(seen: &Observation) -> Outage {
    if seen.is_stopped() {
        return Outage::Stopped;
    }
    let Some((_, known)) = newest(seen) else {
        let down = seen.pods.iter().filter(|pod| pod.may_vote && pod.state.is_none());
        let down: Vec<_> = down.map(|pod| pod.name.clone()).collect();
        return if down.is_empty() { Outage::Forming } else { Outage::Down(down) };
    };
    if let Some(address) = old_address(seen, known) {
        return Outage::Moved(address.to_owned());
    }
    let mut followed =
        seen.states().filter_map(|(_, state)| seen.pod(&state.leader.as_ref().filter(|_| state.is_voter())?.id));
    if let Some(leader) = followed.find(|leader| leader.state.is_none()) {
        return Outage::SilentLeader(leader.name.clone());
    }
    // A pod on a disk from another release doesn't vote.
    let foreign_address = |id: &str| old_address(seen, seen.pod(id)?.state.as_ref()?);
    let can_vote = |id: &str| seen.pod(id).is_some_and(SeenPod::has_data) && foreign_address(id).is_none();
    let absent = known.voters().map(|voter| voter.id.clone()).filter(|id| !can_vote(id));
    let (silent, lost): (Vec<_>, Vec<_>) = absent.partition(|id| is_silent(seen, id));
    let voters = known.voters().count();
    if voters - lost.len() < known.majority() {
        let address = lost.iter().find_map(|id| foreign_address(id));
        address.map_or(Outage::LostDisks(lost), |address| Outage::Moved(address.to_owned()))
    } else if voters - lost.len() - silent.len() >= known.majority() {
        Outage::NoElection
    } else if silent.iter().any(|id| seen.pod(id).is_none_or(|pod| !pod.is_wanted)) {
        Outage::ScaledIn(voters)
    } else {
        Outage::Down(silent)
    }
}

/// Returns the address of a voter, if the pods that have data are elsewhere now, or have other names.
fn old_address<'a>(seen: &Observation, known: &'a NodeState) -> Option<&'a str> {
    let has_moved = |id: &str, address: &str| {
        let state = seen.pod(id).and_then(|pod| pod.state.as_ref());
        state.is_some_and(|state| state.has_data() && state.address != address)
    };
    let is_renamed = known.members.iter().all(|member| seen.pod(&member.id).is_none());
    known.voters().find(|voter| is_renamed || has_moved(&voter.id, &voter.address)).map(|voter| voter.address.as_str())
}

/// Returns why no waiting gives the pods a leader with the data on their claims, and the way out.
pub(crate) fn dead_end(seen: &Observation) -> Option<String> {
    let (_, known) = newest(seen).filter(|_| seen.leaders().next().is_none())?;
    let with_pods = known.voters().filter(|voter| seen.pod(&voter.id).is_some_and(|pod| pod.is_wanted)).count();
    let (cause, values) = match explain(seen) {
        Outage::Moved(address) => {
            (format!("know a member at {address}"), "the headless Service in that address".to_owned())
        }
        _ if with_pods < known.majority() => {
            let voters = known.voters().count();
            (format!("belong to a cluster with {voters} voters"), format!("{voters} replicas"))
        }
        _ => return None,
    };
    let delete = seen.commands.rqchart("delete", "");
    Some(format!(
        "The PVCs {cause}, so these pods can't elect a leader. The data is unchanged.\n\
         To get it back, run {delete}, which keeps the claims, and install again with {values}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn only_an_install_that_can_never_have_a_quorum_is_a_dead_end() {
        let with_pods = |count| {
            let mut seen = healthy(3, 0).without_leader();
            seen.pods.truncate(count);
            seen
        };
        assert_eq!([dead_end(&healthy(3, 0)), dead_end(&with_pods(3)), dead_end(&with_pods(2))], [None, None, None]);
        assert!(dead_end(&with_pods(1)).unwrap().contains("install again with 3 replicas"));
        let moved = with_pods(3).with_state(&[0, 1, 2], |state| state.address.insert_str(0, "other-"));
        assert!(dead_end(&moved).unwrap().contains("headless Service"));
    }
}
