//! Decides whether a repair is needed and safe, and whose data it keeps.
//!
//! An error of the kind `Failed` is retryable, so the caller observes again for a while.

mod in_place;
mod lost;
mod proposal;
mod rebuild;
mod relocate;

use rqchart_core::internal::rqlited::{Bug, Version};

use crate::connect::rqlite::NodeState;
use crate::error::{Error, Result};
use crate::judge::outage::{self, Outage};
use crate::judge::placement;
use crate::observe::observation::{Fault, KubeNode, Observation, Phase, SeenPod};
use proposal::proposal;

pub use proposal::{DiskState, Recovery};

pub(crate) use in_place::follow_diagnosis;
pub(crate) use lost::{give_up, without_disks};
pub(crate) use proposal::{Action, Blocker, Loss, Move, Refill};
pub(crate) use rebuild::{is_rebuilt, needs_other_leader, other_leader, rebuild};
pub(crate) use relocate::{plan_move, propose_move};

const ROWS_LOST: &str =
    "Rows that only the lost disks had are gone. If you can bring one of those disks back, do that instead.";

pub(crate) fn propose(seen: &Observation, choice: Option<&str>) -> Result<Recovery> {
    let waiting = seen.pods.iter().filter(|pod| placement::waits_for_its_turn(seen, pod));
    let waiting: Vec<_> = waiting.map(|pod| pod.name.clone()).collect();
    match repair_members(seen, choice) {
        Err(_) if !waiting.is_empty() && seen.leaders().count() < 2 => {
            let summary = format!(
                "This starts {}, which the ordered formation holds back behind a pod that is down. No disk is given up.",
                waiting.join(", ")
            );
            Ok(proposal(seen, summary, Vec::new(), Action::Start(waiting)))
        }
        result => result,
    }
}

fn repair_members(seen: &Observation, choice: Option<&str>) -> Result<Recovery> {
    let status = seen.commands.status();
    if seen.leaders().count() > 1 {
        return Err(Error::failed(
            "there are several leaders (split brain). Only you can decide which one is right: rqchart explain two-clusters",
        ));
    }
    if let Some((leader, _)) = seen.leader() {
        return match &seen.sets[0].recovering {
            Some(pod) if seen.pod(pod).is_some_and(SeenPod::is_losing_disk) => {
                let command = seen.commands.rebuild(pod);
                Err(Error::refused(format!("a rebuild was interrupted. This finishes it: {command}")))
            }
            Some(pod) => {
                let summary = format!("The repair of {pod} was interrupted. This finishes it.");
                Ok(proposal(seen, summary, Vec::new(), Action::Finish))
            }
            None => Err(Error::refused(format!(
                "{} leads, so there is no quorum to recover. For other problems: {status}",
                leader.name
            ))),
        };
    }
    let (cause, mut risks) = match outage::explain(seen) {
        Outage::LostDisks(pods) => {
            (format!("The data of {}.", outage::describe_loss(seen, &pods)), vec![ROWS_LOST.to_owned()])
        }
        Outage::Moved(address) => {
            let risk = "Rows that were written after the volumes were copied are gone.";
            (format!("The volumes come from a cluster with a member at {address}."), vec![risk.to_owned()])
        }
        Outage::Down(pods) => return Err(silent(seen, &pods)),
        Outage::SilentLeader(pod) => return Err(Error::failed(format!("other pods still follow {pod}: {status}"))),
        Outage::ScaledIn(_) => {
            return Err(Error::refused(format!(
                "the deleted pods still have their data, so scale out again: {status}"
            )));
        }
        Outage::Stopped => return Err(seen.stopped_error()),
        Outage::Forming => {
            return Err(Error::failed("no pod has any data. When they have started a new cluster, restore a backup"));
        }
        Outage::NoElection => {
            return Err(Error::failed(format!("a majority has its data, and can elect a leader by itself: {status}")));
        }
    };
    let (survivor, state) = survivor(seen, choice)?;
    let unknown: Vec<_> = seen.pods.iter().filter(|pod| outage::is_silent(seen, &pod.name)).collect();
    let mut unknown_voters: Vec<_> = unknown.iter().filter(|pod| pod.may_vote).map(|pod| pod.name.clone()).collect();
    unknown_voters.extend(state.voters().map(|voter| voter.id.clone()).filter(|id| seen.kept_claims.contains(id)));
    // Each committed row is on one disk of any majority.
    let answering = seen.pods.iter().filter(|pod| pod.may_vote && pod.has_data()).count();
    if !unknown_voters.is_empty() && answering < state.majority() {
        return Err(silent(seen, &unknown_voters));
    }
    if state.open_transaction {
        return Err(ends_in_transaction(&survivor.name, &seen.commands.rescue()));
    }
    risks.extend(
        unknown.iter().map(|pod| format!("{} doesn't answer. Rows that only its disk has are left out.", pod.name)),
    );
    let broken = seen.pods.iter().filter(|pod| pod.cannot_open_data());
    risks
        .extend(broken.map(|pod| format!("{} starts empty. Rows that only it has are then in its archive.", pod.name)));
    risks.extend(survival_risks(seen));
    let name = &survivor.name;
    let (leader, plan) = if survivor.may_vote {
        (name, format!("{name} has the newest log. It becomes the only member"))
    } else {
        let empty = seen.states().find(|(pod, state)| pod.may_vote && !state.has_data()).map(|(pod, _)| &pod.name);
        let empty = empty
            .ok_or_else(|| Error::failed(format!("{name} has the newest log, but no voter with an empty disk runs")))?;
        let copied = format!("Its data is copied to {empty}, which becomes the only member");
        (empty, format!("{name} has the newest log, but never votes. {copied}"))
    };
    let action = Action::Survive { survivor: name.clone(), leader: leader.clone() };
    Ok(proposal(
        seen,
        format!("{cause} {plan}, and the other pods join it. No disk is deleted, and each is saved first."),
        risks,
        action,
    ))
}

/// rqlited fails at each start if it is to recover such a log. `way_out` is a command.
pub(crate) fn ends_in_transaction(pod: &str, way_out: &str) -> Error {
    Error::refused(format!(
        "the log of {pod} ends inside a client's transaction, which rqlited can't recover. That pod wasn't changed.\n\
         If you can bring a lost disk back, do that: a quorum can commit the transaction.\n\
         Otherwise start over with the committed rows. All writes since the BEGIN are lost: {way_out}"
    ))
}

fn survival_risks(seen: &Observation) -> impl Iterator<Item = String> {
    let unchecked = "This rqlite recovers without foreign keys. If a snapshot leaves log entries to apply, the recovery stops first.";
    let unchecked = seen.states().any(|(pod, state)| ignores_foreign_keys(pod, state)).then_some(unchecked);
    let unconfirmed = "The last writes that were never confirmed to a client may be applied.";
    [unconfirmed].into_iter().chain(unchecked).map(str::to_owned)
}

/// Whether a pod enforces foreign keys, but wouldn't while it applies its log in a recovery.
pub(crate) fn ignores_foreign_keys(pod: &SeenPod, state: &NodeState) -> bool {
    let bug = Bug::find(2782).expect("it is in the table");
    pod.checks_foreign_keys && Version::from_tag(&state.version).is_none_or(|version| bug.affects(version))
}

/// A pod with an older log must not lead: the others would join it, and keep rows that it doesn't have.
fn survivor<'a>(seen: &'a Observation, choice: Option<&str>) -> Result<(&'a SeenPod, &'a NodeState)> {
    let (newest, newest_state) = outage::newest(seen).expect("this outage has a pod with data");
    let Some(choice) = choice else { return Ok((newest, newest_state)) };
    match seen.states().find(|(pod, _)| pod.name == choice) {
        Some((pod, state)) if state.has_data() && state.last_entry == newest_state.last_entry => Ok((pod, state)),
        Some((_, state)) if state.has_data() => Err(Error::refused(format!(
            "{0} has a newer log than {choice}. Choose {0}, or its rows would stay only there",
            newest.name
        ))),
        _ => Err(Error::refused(format!("{choice} is no pod that answers and has data. {} is", newest.name))),
    }
}

fn silent(seen: &Observation, pods: &[String]) -> Error {
    let reason = |name: &String| match seen.pod(name) {
        Some(pod) => {
            format!("{name} ({})", seen.dead_home_of(pod).map_or_else(|| pod.trouble().to_owned(), KubeNode::describe))
        }
        None => format!("{name} (scaled in)"),
    };
    let pods: Vec<_> = pods.iter().map(reason).collect();
    let error =
        Error::failed(format!("these voters don't answer, and their disks may have newer rows: {}", pods.join(", ")))
            .and(&format!("This says how to bring them back: {}", seen.commands.status()));
    let mut dead = seen.pods.iter().filter_map(|pod| Some(seen.dead_home_of(pod)?.name.as_str())).peekable();
    match dead.peek() {
        Some(_) => error.and(&format!("If the nodes that are down won't return: {}", seen.commands.give_up(dead))),
        None => error,
    }
}

/// Checks that a repair has done all that it can. Pods with a problem that it doesn't repair aren't waited for.
pub(crate) fn check_done(seen: &Observation, action: &Action) -> Result<()> {
    match action {
        Action::Repair(_, pod) => return check_settled(seen, |other| other.name == *pod),
        Action::GiveRestoreUp => return check_settled(seen, |_| true),
        _ => {}
    }
    let is_repaired = |pod: &SeenPod| seen.sets[0].recovering.as_ref() == Some(&pod.name);
    let is_needed = |pod: &SeenPod| match action {
        Action::Move(plan, _) => plan.pod == pod.name,
        Action::Start(_) | Action::GiveUp(_) => {
            let has_bad_disk = matches!(pod.fault, Some(Fault::FullDisk | Fault::CannotOpenData(_)));
            let is_other = matches!(action, Action::Start(pods) if !pods.contains(&pod.name));
            !(has_bad_disk || placement::is_stranded(seen, pod) || is_other && placement::is_stuck(seen, pod))
        }
        Action::Finish if pod.fault == Some(Fault::FullDisk) => false,
        Action::Finish | Action::Rebuild(..) | Action::Lead(_) if pod.needs_repair() && !is_repaired(pod) => false,
        _ => seen.dead_home_of(pod).is_none(),
    };
    if seen.leaders().count() == 0 {
        // These two can end without a quorum. `status` then tells the next step.
        let all_answer =
            seen.pods.iter().all(|pod| pod.state.is_some() || !pod.has_volume || !pod.is_wanted || !is_needed(pod));
        let is_final = all_answer
            && seen.pods.iter().any(|pod| pod.has_data() || !is_needed(pod))
            && matches!(outage::explain(seen), Outage::Down(_) | Outage::LostDisks(_));
        if is_final && matches!(action, Action::Start(_) | Action::GiveUp(_)) {
            return Ok(());
        }
    }
    seen.check_joined(|pod| pod.state.is_none() && is_needed(pod))?;
    seen.check_joined(is_needed)
}

/// Checks that some pods work, or have come as far as they can: they have failed again, or too many others have.
fn check_settled(seen: &Observation, is_changed: impl Fn(&SeenPod) -> bool) -> Result<()> {
    let lacks_quorum = seen.leaders().next().is_none()
        && seen.pods.iter().any(|pod| !is_changed(pod) && pod.state.is_none() || pod.cannot_open_data())
        && !matches!(outage::explain(seen), Outage::NoElection | Outage::SilentLeader(_));
    let has_failed = |pod: &SeenPod| pod.cannot_open_data() && pod.phase == Phase::Failing || pod.is_ahead_of_leader;
    seen.check_joined(|pod| is_changed(pod) && !has_failed(pod) && !(lacks_quorum && pod.state.is_some()))
}

#[cfg(test)]
mod tests;
