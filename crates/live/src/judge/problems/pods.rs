//! The problems of single pods, and their causes.

use super::{Problem, ProblemKind, copies, crashes, disks, kube_nodes, memory, start};
use crate::judge::placement;
use crate::observe::observation::{Fault, Observation, Phase, SeenPod};

/// Returns the known causes of all pods that are down, in the order in which to repair them.
pub(super) fn causes(seen: &Observation) -> Vec<Problem> {
    let mut causes: Vec<_> = seen.pods.iter().filter_map(|pod| cause(seen, pod)).collect();
    // Repairs that give nothing up come first. But a pod can be moved only while the others run.
    causes.sort_by_key(|cause| match cause.id {
        ProblemKind::OutOfMemory | ProblemKind::StackOverflow | ProblemKind::RestoreFailed => -1,
        ProblemKind::PodPending => 0,
        ProblemKind::NodeSilent => 1,
        ProblemKind::DiskNearlyFull => 2,
        ProblemKind::NodeCordoned if cause.if_lost.is_none() => 2,
        ProblemKind::NodeDown => 3,
        ProblemKind::StartFailed => 5,
        _ => 4,
    });
    causes
}

fn cause(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    if placement::waits_for_its_turn(seen, pod) {
        // It would fail like the pod before it, if all have the same mistake.
        let shared = placement::awaited_pod(seen, pod).and_then(|awaited| start::cause(seen, awaited));
        if shared.is_some() && seen.states().next().is_none() {
            return shared;
        }
        return Some(Problem { next: seen.commands.rqchart("recover", ""), ..symptom(seen, pod) });
    }
    let is_killed = matches!(pod.fault, Some(Fault::OutOfMemory { .. }));
    kube_nodes::cause(seen, pod)
        .or_else(|| disks::cause(seen, pod))
        .or_else(|| memory::find(seen).filter(|problem| is_killed && problem.is_error))
        .or_else(|| crashes::cause(seen, pod))
        .or_else(|| start::cause(seen, pod))
        .or_else(|| copies::cannot_catch_up(seen, pod))
        .or_else(|| copies::ahead_of_leader(seen, pod))
}

pub(super) fn absence(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    // Without a leader, a pod that answers has no problem of its own.
    let is_fine = if seen.leader().is_some() {
        pod.unready.is_none() && seen.can_stand_in(&pod.name)
    } else {
        pod.state.is_some()
    };
    (!is_fine && pod.is_wanted && pod.leader_while_busy.is_none() && !pod.is_ready_without_login())
        .then(|| symptom(seen, pod).caused_by(cause(seen, pod).as_ref()))
}

fn symptom(seen: &Observation, pod: &SeenPod) -> Problem {
    use ProblemKind::{PodFailing, PodNotReady, PodPending};
    let (name, trouble) = (&pod.name, pod.trouble());
    let kubectl = |arguments: String| seen.commands.kubectl(&arguments);
    let wait_for = |pod: &str| kubectl(format!("wait pod/{pod} --for=condition=Ready --timeout=2m"));
    let (wait, log) = (wait_for(name), seen.log_command(name));
    let (id, state, next) = match (pod.phase, seen.dead_home_of(pod), placement::awaited_pod(seen, pod)) {
        (_, Some(node), _) => {
            let (id, state) = match pod.node {
                None => (PodPending, "waits for"),
                Some(_) if pod.is_terminating => (PodNotReady, "is stuck in Terminating on"),
                Some(_) => (PodNotReady, "is down with"),
            };
            let is_bound = pod.claims().any(|claim| claim.reach.local().is_some());
            let bond = if is_bound { ", and its volume binds it to that node" } else { "" };
            (id, format!("{state} {}{bond}", node.name), wait)
        }
        (_, _, Some(SeenPod { name: awaited, .. })) => {
            let state = format!("waits behind {awaited}: the ordered formation starts it only when that pod is Ready");
            (PodPending, state, wait_for(awaited))
        }
        _ if pod.is_stuck_terminating => {
            let state = "is stuck in Terminating: a finalizer or its kubelet holds it".to_owned();
            (PodNotReady, state, kubectl(format!("get pod {name} -o yaml")))
        }
        (Phase::Missing, ..) => {
            let state = "doesn't exist. If that lasts, Kubernetes can't create it".to_owned();
            (PodPending, state, kubectl(format!("rollout status statefulset/{} --timeout=2m", pod.set)))
        }
        (Phase::Pending, ..) => (PodPending, format!("hasn't started: {trouble}"), wait),
        (Phase::Failing, ..) if pod.restarts == 0 => (PodFailing, format!("doesn't run: {trouble}"), log),
        (Phase::Failing, ..) => (PodFailing, format!("is crash-looping: {trouble}"), log),
        (Phase::Running, ..) if seen.is_behind(pod) => {
            let recover = seen.commands.rqchart("recover", "");
            let next = format!(
                "wait for the transfer. If the leader's log shows that it fails, let another voter lead: {recover}"
            );
            (PodNotReady, "hasn't got the leader's rows yet".to_owned(), next)
        }
        (Phase::Running | Phase::Stopping, ..) => (PodNotReady, format!("isn't ready: {trouble}"), log),
    };
    let next = if pod.is_unschedulable {
        format!("add a node that can run {name}, or loosen its nodeSelector, affinity or requests")
    } else {
        next
    };
    Problem::error(id, format!("{name} {state}"), next)
}
