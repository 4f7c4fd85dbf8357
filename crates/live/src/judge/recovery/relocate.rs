//! Decides whether a pod can leave its node, whether its disk goes along, and where it must not land.

use super::rebuild::{refill, with_source};
use super::{Action, Blocker, Move, Recovery, proposal};
use crate::error::{Error, Result};
use crate::judge::diagnosis::Diagnosis;
use crate::judge::placement::{self, best_move, crowding};
use crate::judge::spare::{check_node_works, check_rebuild, check_spare, wanted_pod};
use crate::observe::observation::{Observation, SeenPod};

/// The observation must know the nodes and the volumes.
pub(crate) fn plan_move(seen: &Observation, name: &str) -> Result<Move> {
    let pod = wanted_pod(seen, name)?;
    check_node_works(seen, pod)?;
    let places = placement::places_with_new_disk(seen, pod);
    let Some(with_new_disk) = best_move(seen, pod, &places) else {
        return Err(Error::refused(format!("no other node can run {name}: add one first")));
    };
    // A disk that can move is replaced only if that is the way to spread the voters, and not for a drain.
    let must_leave = seen.home_of(pod).is_none_or(|home| !home.is_usable());
    let with_own_disk = best_move(seen, pod, &placement::places(seen, pod))
        .filter(|best| seen.set_of(pod).has_claims && !pod.is_losing_disk() && (must_leave || *best <= with_new_disk));
    let (voters, spare) = placement::voters(seen);
    if with_own_disk.is_none() && pod.may_vote && spare == 0 {
        let command = seen.commands.rqchart("apply", "--reuse-values --set replicas=3");
        return Err(Error::refused(format!(
            "the disk of {name} can't move, and only three voters can spare one. First: {command}"
        )));
    }
    if with_own_disk.is_none() {
        check_rebuild(seen, name)?;
    } else if spare > 0 || seen.check_joined(|_| true).is_err() {
        check_spare(seen, name)?;
    }
    let best = with_own_disk.unwrap_or(with_new_disk);
    let occupied = seen
        .kube_nodes
        .iter()
        .filter(|node| !node.is_down() && voters.iter().chain([&pod]).any(|voter| voter.home() == Some(&node.name)));
    let blockers = occupied.filter_map(|node| {
        let there = crowding(seen, pod, node);
        let is_avoided = pod.home() == Some(&node.name) || there > best;
        let covers_zone = there.fills_zone && !best.fills_zone;
        (covers_zone || is_avoided && pod.allowed_nodes.contains(&node.name)).then(|| Blocker {
            pod: name.to_owned(),
            node: node.name.clone(),
            covers_zone,
        })
    });
    let from = pod.home().map(str::to_owned);
    Ok(Move { pod: name.to_owned(), from, keeps_disk: with_own_disk.is_some(), blockers: blockers.collect() })
}

/// `diagnosis` must be there if the disk is replaced.
pub(crate) fn propose_move(seen: &Observation, plan: Move, diagnosis: Option<&Diagnosis<'_>>) -> Result<Recovery> {
    let name = &plan.pod;
    let from = plan.from.as_ref().map_or_default(|it| format!(" from {it}"));
    let mut summary = format!("{name} moves{from} to another node.");
    let risk = if placement::voters(seen).1 == 0 {
        "Writes stop until it runs again."
    } else {
        "Until it has caught up, the cluster can lose one voter fewer."
    };
    let risks = Vec::from_iter(seen.pod(name).filter(|pod| pod.may_vote).map(|_| risk.to_owned()));
    let Some(diagnosis) = diagnosis else {
        if seen.leader().is_some_and(|(leader, state)| leader.name == *name && state.voters().count() > 1) {
            summary.push_str(" It hands the leadership over first.");
        }
        summary.push_str(" It keeps its disk.");
        return Ok(proposal(seen, summary, risks, Action::Move(plan, None)));
    };
    let refill = refill(diagnosis, name)?;
    if diagnosis.differs(name) && seen.pod(name).is_some_and(SeenPod::has_data) {
        let command = seen.commands.rebuild(name);
        return Err(Error::refused(format!(
            "{name} is damaged, or has other rows than the majority. This saves them first: {command}"
        )));
    }
    let source = refill.source.clone();
    summary.push_str(&format!(" Its disk can't go there, so that is DELETED, and it gets all rows from {source}."));
    Ok(with_source(diagnosis, &source, proposal(seen, summary, risks, Action::Move(plan, Some(refill)))))
}
