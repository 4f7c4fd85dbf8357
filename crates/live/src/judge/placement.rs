//! Tells where pods can run, which of them wait for others, and which Kubernetes nodes and zones the quorum depends on.

use std::collections::BTreeSet;

use crate::observe::observation::{Fault, KubeNode, Observation, Phase, SeenPod};

/// Returns the working nodes that could run a pod if its database got a new disk.
pub(crate) fn places_with_new_disk<'a>(seen: &'a Observation, pod: &SeenPod) -> Vec<&'a KubeNode> {
    let fits = |node: &&KubeNode| {
        !node.is_down()
            && pod.allowed_nodes.contains(&node.name)
            && pod.other_claims.iter().all(|claim| claim.reach.includes(&node.name))
    };
    seen.kube_nodes.iter().filter(fits).collect()
}

/// Returns the working nodes that could run a pod with its disk.
pub(crate) fn places<'a>(seen: &'a Observation, pod: &SeenPod) -> Vec<&'a KubeNode> {
    let mut places = places_with_new_disk(seen, pod);
    places.retain(|node| pod.claim.iter().all(|claim| claim.reach.includes(&node.name)));
    places
}

/// Whether a pod can't run until a node is repaired or added.
pub(crate) fn is_stranded(seen: &Observation, pod: &SeenPod) -> bool {
    match pod.node {
        Some(_) => seen.dead_home_of(pod).is_some(),
        None if seen.knows_kube_nodes => !pod.is_losing_disk() && places(seen, pod).is_empty(),
        None => pod.has_volume && pod.is_unschedulable,
    }
}

/// Whether a pod is down, and not just starting or stopping.
pub(crate) fn is_stuck(seen: &Observation, pod: &SeenPod) -> bool {
    // A pod can get over these by itself.
    let has_fault = !matches!(
        pod.fault,
        None | Some(
            Fault::OutOfMemory { .. }
                | Fault::StackOverflow
                | Fault::Deadlock { .. }
                | Fault::Transfer(_)
                | Fault::Blocked(_)
        )
    );
    let has_cause = pod.phase == Phase::Failing || pod.is_unschedulable || pod.is_stuck_terminating || has_fault;
    pod.state.is_none() && (has_cause || is_stranded(seen, pod))
}

/// Returns the pod that must be Ready before an ordered StatefulSet creates this pod, or its claim.
pub(crate) fn awaited_pod<'a>(seen: &'a Observation, pod: &SeenPod) -> Option<&'a SeenPod> {
    let set = seen.set_of(pod);
    let lacks_claim = set.has_claims && pod.claim.is_none() && pod.node.is_none();
    if !(set.is_ordered && pod.is_wanted && (pod.phase == Phase::Missing || pod.has_ended || lacks_claim)) {
        return None;
    }
    let earlier = seen.pods.iter().filter(|other| other.set == pod.set).take_while(|other| other.name != pod.name);
    // One that is stuck matters more than one that is starting.
    earlier.filter(|other| other.unready.is_some()).min_by_key(|other| !is_stuck(seen, other))
}

/// Whether a pod could run, but waits behind one that is stuck. Without data, it would be of no use until there is a leader.
pub(crate) fn waits_for_its_turn(seen: &Observation, pod: &SeenPod) -> bool {
    let is_useful = pod.has_volume && !pod.is_losing_disk() || seen.leader().is_some();
    is_useful && awaited_pod(seen, pod).is_some_and(|awaited| is_stuck(seen, awaited)) && !is_stranded(seen, pod)
}

/// Returns the nodes or zones that have more than `spare` of some pods. `None` if a pod's is unknown.
pub(crate) fn crowded(pods: &[&SeenPod], spare: usize, place: fn(&SeenPod) -> Option<&str>) -> Option<Vec<String>> {
    let places: Vec<_> = pods.iter().map(|pod| place(pod)).collect::<Option<_>>()?;
    let is_crowded = |place: &&&str| places.iter().filter(|other| other == place).count() > spare;
    Some(places.iter().filter(is_crowded).collect::<BTreeSet<_>>().into_iter().map(ToString::to_string).collect())
}

/// Returns the voters that the StatefulSet asks for, and how many of them a quorum can spare.
pub(crate) fn voters(seen: &Observation) -> (Vec<&SeenPod>, usize) {
    let voters: Vec<_> = seen.pods.iter().filter(|pod| pod.may_vote && pod.is_wanted).collect();
    let spare = voters.len().saturating_sub(1) / 2;
    (voters, spare)
}

/// How much a pod would share with the other voters on a node. Less is better.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Crowding {
    /// The other voters on the node.
    pub(crate) neighbours: usize,
    /// Whether the quorum would depend on its zone.
    pub(crate) fills_zone: bool,
}

pub(crate) fn crowding(seen: &Observation, pod: &SeenPod, node: &KubeNode) -> Crowding {
    let (mut others, spare) = voters(seen);
    others.retain(|other| pod.may_vote && other.name != pod.name);
    let in_zone = others.iter().filter(|other| node.zone.is_some() && other.zone == node.zone).count();
    let neighbours = others.iter().filter(|other| other.home() == Some(&node.name)).count();
    Crowding { neighbours, fills_zone: in_zone >= spare.max(1) }
}

/// Returns the least crowding among some nodes that a pod could move to.
pub(crate) fn best_move(seen: &Observation, pod: &SeenPod, places: &[&KubeNode]) -> Option<Crowding> {
    let others = places.iter().filter(|node| node.is_usable() && pod.home() != Some(&node.name));
    others.map(|node| crowding(seen, pod, node)).min()
}
