//! The problems of single pods, and their causes.

use super::{Problem, ProblemKind, disks, kube_nodes};
use crate::judge::placement;
use crate::observe::observation::{Observation, Phase, SeenPod};

/// Returns the known causes of all pods that are down, in the order in which to repair them.
pub(super) fn causes(seen: &Observation) -> Vec<Problem> {
    let mut causes: Vec<_> = seen.pods.iter().filter_map(|pod| cause(seen, pod)).collect();
    // Repairs that give nothing up come first. But a pod can be moved only while the others run.
    causes.sort_by_key(|cause| match cause.id {
        ProblemKind::PodPending => 0,
        ProblemKind::NodeSilent => 1,
        ProblemKind::DiskNearlyFull => 2,
        ProblemKind::NodeCordoned if cause.if_lost.is_none() => 2,
        ProblemKind::NodeDown => 3,
        _ => 4,
    });
    causes
}

fn cause(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    if placement::waits_for_its_turn(seen, pod) {
        return Some(Problem { next: seen.commands.rqchart("recover", ""), ..symptom(seen, pod) });
    }
    kube_nodes::cause(seen, pod).or_else(|| disks::cause(seen, pod))
}

pub(super) fn absence(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    // Without a leader, a pod that answers has no problem of its own.
    let is_fine = if seen.leader().is_some() {
        pod.unready.is_none() && seen.is_in_contact(&pod.name)
    } else {
        pod.state.is_some()
    };
    (!is_fine && pod.is_wanted && pod.leader_while_busy.is_none())
        .then(|| symptom(seen, pod).caused_by(cause(seen, pod).as_ref()))
}

fn symptom(seen: &Observation, pod: &SeenPod) -> Problem {
    use ProblemKind::{PodFailing, PodNotReady, PodPending};
    let (name, trouble) = (&pod.name, pod.trouble());
    let (describe, log) = (format!("describe pod {name}"), format!("logs {name}"));
    let (id, state, next) = match (pod.phase, seen.dead_home_of(pod), placement::awaited_pod(seen, pod)) {
        (_, Some(node), _) => {
            let (id, state) = match pod.node {
                None => (PodPending, "waits for"),
                Some(_) if pod.is_terminating => (PodNotReady, "is stuck in Terminating on"),
                Some(_) => (PodNotReady, "is down with"),
            };
            let is_bound = pod.claims().any(|claim| claim.reach.local().is_some());
            let bond = if is_bound { ", and its volume binds it to that node" } else { "" };
            (id, format!("{state} {}{bond}", node.name), describe)
        }
        (_, _, Some(SeenPod { name: awaited, .. })) => {
            let state = format!("waits behind {awaited}: the ordered formation starts it only when that pod is Ready");
            (PodPending, state, format!("describe pod {awaited}"))
        }
        _ if pod.is_stuck_terminating => {
            let state = "is stuck in Terminating: a finalizer or its kubelet holds it".to_owned();
            (PodNotReady, state, format!("get pod {name} -o yaml"))
        }
        (Phase::Missing, ..) => {
            let state = "doesn't exist. If that lasts, Kubernetes can't create it".to_owned();
            (PodPending, state, format!("describe statefulset {}", pod.set))
        }
        (Phase::Pending, ..) => (PodPending, format!("hasn't started: {trouble}"), describe),
        (Phase::Failing, ..) if pod.restarts == 0 => (PodFailing, format!("doesn't run: {trouble}"), describe),
        (Phase::Failing, ..) => (PodFailing, format!("is crash-looping: {trouble}"), log),
        (Phase::Running | Phase::Stopping, ..) => (PodNotReady, format!("isn't ready: {trouble}"), log),
    };
    let next = if pod.is_unschedulable && seen.knows_kube_nodes && placement::is_stranded(seen, pod) {
        format!("add a node that can run {name}, or loosen its nodeSelector, affinity or requests")
    } else {
        seen.commands.kubectl(&next)
    };
    Problem::error(id, format!("{name} {state}"), next)
}
