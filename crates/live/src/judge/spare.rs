//! Decides whether the cluster can spare a pod, and whether that pod can get a new disk.

use crate::error::{Error, Result};
use crate::observe::observation::{Observation, SeenPod};

pub(crate) fn wanted_pod<'a>(seen: &'a Observation, name: &str) -> Result<&'a SeenPod> {
    seen.pod(name).filter(|pod| pod.is_wanted).ok_or_else(|| Error::refused(format!("the release has no pod {name}")))
}

/// Only its kubelet can end the deletion of a pod.
pub(crate) fn check_node_works(seen: &Observation, pod: &SeenPod) -> Result<()> {
    let Some(node) = pod.node.as_deref().filter(|_| pod.is_unreachable || seen.dead_home_of(pod).is_some()) else {
        return Ok(());
    };
    let command = seen.commands.give_up([node].into_iter());
    Err(Error::refused(format!(
        "{} can't be stopped, because its node {node} doesn't answer. If that won't return: {command}",
        pod.name
    )))
}

/// Checks that the cluster keeps its quorum without a pod.
pub(crate) fn check_spare(seen: &Observation, name: &str) -> Result<()> {
    let Some((_, leader)) = seen.leader() else {
        return Err(Error::failed(format!("this repair needs one leader. This says more: {}", seen.commands.status())));
    };
    let others = leader.voters().filter(|voter| voter.id != name && seen.can_stand_in(&voter.id)).count();
    let needed = leader.majority();
    let message = format!("without {name}, {others} voters would be left, but a quorum needs {needed}");
    if others < needed { Err(Error::refused(message)) } else { Ok(()) }
}

/// Checks that a pod can get a new disk. That needs no comparison of rows.
pub(crate) fn check_rebuild(seen: &Observation, name: &str) -> Result<()> {
    let pod = wanted_pod(seen, name)?;
    check_node_works(seen, pod)?;
    check_spare(seen, name)?;
    match pod.claim.as_ref().filter(|claim| pod.has_volume && !claim.is_provisioned) {
        Some(claim) => Err(Error::refused(format!(
            "the volume of {} was made by hand, so a new claim would get none. Replace the volume, the claim and the pod yourself",
            claim.name
        ))),
        None => Ok(()),
    }
}
