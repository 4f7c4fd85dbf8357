//! The problems that come from Kubernetes nodes: why a pod can't run, and where the quorum has a single point of failure.

use super::{Problem, ProblemKind};
use crate::judge::placement::{self, best_move, crowding, places_with_new_disk};
use crate::observe::observation::{Fault, KubeNode, Observation, Reach, SeenPod};

/// Returns the problem outside of a pod that keeps it from running. Pods on one node get the same one.
pub(super) fn cause(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    if pod.state.is_some() {
        return None;
    }
    let (name, commands) = (&pod.name, &seen.commands);
    if let Some(node) = seen.dead_home_of(pod) {
        return Some(dead_node(seen, node));
    }
    if let Some(node) = pod.node.as_ref().filter(|_| pod.is_unreachable && pod.unready.is_none()) {
        let message = format!(
            "the API server can't reach the node {node}. If that has failed, Kubernetes marks it NotReady within a minute, \
             and Services send requests to its pods until then"
        );
        let problem = Problem::error(ProblemKind::NodeSilent, message, commands.kubectl(&format!("get node {node}")));
        return Some(problem.about(node));
    }
    if let Some(Fault::NotAttached(report)) = &pod.fault {
        let message = format!(
            "{name} waits for its disk, which may still be attached to another node. Kubernetes takes it from a dead node \
             after 6 minutes, or at once if that has the taint node.kubernetes.io/out-of-service. It reports: {report}"
        );
        let next = commands.kubectl(&format!("wait pod/{name} --for=condition=Ready --timeout=8m"));
        return Some(Problem::error(ProblemKind::VolumeNotAttached, message, next));
    }
    placement::is_stranded(seen, pod).then(|| unreachable_volume(seen, pod))?
}

fn dead_node(seen: &Observation, node: &KubeNode) -> Problem {
    let pods: Vec<_> =
        seen.pods.iter().filter(|pod| pod.home() == Some(&node.name)).map(|pod| pod.name.as_str()).collect();
    let message = format!("{}, and Kubernetes doesn't replace {} by itself", node.describe(), pods.join(", "));
    // Without a leader, a disk is given up only together with all others that are away.
    let dead = seen.pods.iter().filter_map(|pod| seen.dead_home_of(pod));
    let lost = dead.filter(|other| *other == node || seen.leader().is_none());
    let if_lost = Some(seen.commands.give_up(lost.map(|node| node.name.as_str())));
    let next = format!("start {} again, or reconnect it: no data is lost then", node.name);
    Problem { if_lost, ..Problem::error(ProblemKind::NodeDown, message, next).about(&node.name) }
}

/// The pod has no node. Returns a problem if its volume is the reason.
fn unreachable_volume(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let (name, commands, claim) = (&pod.name, &seen.commands, pod.claim.as_ref()?);
    let is_held = match &claim.reach {
        Reach::Unknown => pod.trouble().to_lowercase().replace("'s", "").contains("volume node affinity"),
        Reach::Local(_) => seen.home_of(pod).is_some_and(|node| !node.is_usable()),
        Reach::Network { .. } => !places_with_new_disk(seen, pod).is_empty(),
    };
    if !is_held {
        return None;
    }
    let is_closed = |node: &&KubeNode| !node.is_down() && !node.is_usable() && claim.reach.includes(&node.name);
    if let Some(node) = seen.kube_nodes.iter().find(is_closed) {
        let next = if node.is_cordoned {
            commands.kubectl(&format!("uncordon {}", node.name))
        } else {
            format!("free disk space, memory or process ids on {}", node.name)
        };
        let message = format!("{}, and the volume of {name} can't be used on another one", node.describe());
        let if_lost = seen.leader().map(|_| move_away(seen, pod));
        return Some(Problem { if_lost, ..Problem::error(closure(node), message, next).about(&node.name) });
    }
    let next = match &claim.reach {
        Reach::Network { zone: Some(zone), .. } => format!("bring back or add a node in the zone {zone}"),
        _ => format!("bring back or add a node that can use the volume {}", claim.volume.as_deref()?),
    };
    let if_lost = Some(match seen.leader() {
        Some(_) => commands.rebuild(name),
        None => commands.kubectl(&format!("delete pvc/{} pod/{name} --ignore-not-found", claim.name)),
    });
    let message = format!("no node that could run {name} can use its volume");
    Some(Problem { if_lost, ..Problem::error(ProblemKind::VolumeUnreachable, message, next) })
}

/// Warns about a pod that works on a node that it may have to leave.
pub(super) fn threat(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let node = seen.home_of(pod).filter(|node| pod.state.is_some() && !node.is_usable())?;
    let message = format!("{}, so {} may be evicted", node.describe(), pod.name);
    let next = if node.is_down() {
        format!("start the kubelet of {} again, or reconnect it", node.name)
    } else {
        move_away(seen, pod)
    };
    Some(Problem::warning(closure(node), message, next).about(&node.name))
}

fn closure(node: &KubeNode) -> ProblemKind {
    match node {
        _ if node.is_down() => ProblemKind::NodeDown,
        KubeNode { is_cordoned: true, .. } => ProblemKind::NodeCordoned,
        _ => ProblemKind::NodePressure,
    }
}

/// Returns the command that moves a pod, and what must be done before it.
pub(super) fn move_away(seen: &Observation, pod: &SeenPod) -> String {
    let command = seen.commands.rqchart("recover", &format!("--move {}", pod.name));
    let has_place = !seen.knows_kube_nodes || best_move(seen, pod, &places_with_new_disk(seen, pod)).is_some();
    if has_place { command } else { format!("add a node, and then: {command}") }
}

/// Warns about a node whose loss ends the quorum, or else about such a zone if the cluster has a better one.
pub(super) fn single_point(seen: &Observation) -> Option<Problem> {
    let (voters, spare) = placement::voters(seen);
    let find = |place: fn(&SeenPod) -> Option<&str>| {
        let name = placement::crowded(&voters, spare.max(1), place)?.pop()?;
        let pods: Vec<_> = voters.iter().filter(|pod| place(pod) == Some(&name)).collect();
        let pod = **pods.last()?;
        let best = best_move(seen, pod, &places_with_new_disk(seen, pod));
        let better = best.filter(|best| seen.home_of(pod).is_some_and(|home| *best < crowding(seen, pod, home)));
        let command = seen.commands.rqchart("recover", &format!("--move {}", pod.name));
        Some((format!("{} of {} voters are", pods.len(), voters.len()), name, better, command))
    };
    if let Some((voters, node, better, command)) = find(SeenPod::home) {
        let next = if better.is_some() || !seen.knows_kube_nodes {
            command
        } else {
            format!("add a node, and then: {command}")
        };
        let message = format!("{voters} on the node {node}, so writes stop when it fails");
        return Some(Problem::warning(ProblemKind::OneNode, message, next).about(&node));
    }
    let (voters, zone, better, command) = find(|pod| pod.zone.as_deref())?;
    let message = format!("{voters} in the zone {zone}, so writes stop when it fails");
    better.filter(|better| !better.fills_zone).map(|_| Problem::warning(ProblemKind::OneZone, message, command))
}
