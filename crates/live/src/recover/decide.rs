//! Decides whether a repair is needed and safe, and whose data it keeps.
//!
//! An error of the kind `Failed` can pass by itself, so the caller looks again for a while.

use super::{Action, DiskState, Recovery};
use crate::error::{Error, Result};
use crate::observation::{Observation, SeenPod};
use crate::outage::{self, Outage};
use crate::rows::Comparison;
use crate::rqlite::NodeState;

pub(super) fn recovery(seen: &Observation, choice: Option<&str>) -> Result<Recovery> {
    let status = seen.commands.rqchart("status", "");
    if seen.leaders().count() > 1 {
        return Err(Error::failed(
            "there are several leaders. Only you can decide which one is right: docs/operations.md#rqlitetwoleaders",
        ));
    }
    if let Some((leader, _)) = seen.leader() {
        let is_deleted =
            |name: &str| seen.pod(name).and_then(|pod| pod.claim.as_ref()).is_some_and(|claim| claim.is_deleted);
        return match &seen.sets[0].recovering {
            Some(pod) if is_deleted(pod) => {
                let command = seen.commands.rqchart("recover", &format!("--rebuild {pod}"));
                Err(Error::refused(format!("a rebuild was interrupted. This finishes it: {command}")))
            }
            Some(pod) => Ok(proposal(
                seen,
                format!("The repair of {pod} was interrupted. This finishes it."),
                Vec::new(),
                Action::Finish,
            )),
            None => Err(Error::refused(format!(
                "{} leads, so there is no quorum to recover. For other problems: {status}",
                leader.name
            ))),
        };
    }
    let (cause, mut risks) = match outage::explain(seen) {
        Outage::LostDisks(pods) => {
            let risk = "Rows that only the lost disks had are gone. If you can bring one of those disks back, do that instead.";
            (format!("The data of {} is lost.", pods.join(", ")), vec![risk.to_owned()])
        }
        Outage::Moved(address) => {
            let risk = "Rows that were written after the volumes were copied are gone.";
            (format!("The volumes come from a cluster with a member at {address}."), vec![risk.to_owned()])
        }
        Outage::Down(pods) => return Err(silent(seen, &pods)),
        Outage::ScaledIn(_) => {
            return Err(Error::refused(format!(
                "the deleted pods still have their data, so scale out again: {status}"
            )));
        }
        Outage::Stopped => return Err(Error::refused(format!("no pod runs: {status}"))),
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
    risks.extend(
        unknown.iter().map(|pod| format!("{} doesn't answer. Rows that only its disk has are left out.", pod.name)),
    );
    risks.push("The last writes that were never confirmed to a client may be applied.".to_owned());
    if survivor.checks_foreign_keys {
        risks.push(
            "rqlite before 10.3.3 recovers without foreign keys: run PRAGMA foreign_key_check afterwards.".to_owned(),
        );
    }
    let name = &survivor.name;
    let (leader, plan) = if survivor.may_vote {
        (name, format!("{name} has the newest log. It becomes the only member"))
    } else {
        let empty = seen.states().find(|(pod, state)| pod.may_vote && !state.has_data()).map(|(pod, _)| &pod.name);
        let empty = empty
            .ok_or_else(|| Error::failed(format!("{name} has the newest log, but no voter with an empty disk runs")))?;
        (
            empty,
            format!(
                "{name} has the newest log, but never votes. Its data is copied to {empty}, which becomes the only member"
            ),
        )
    };
    let action = Action::Survive { survivor: name.clone(), leader: leader.clone() };
    Ok(proposal(seen, format!("{cause} {plan}, and the other pods join it. No disk is deleted."), risks, action))
}

/// A pod with an older log must not lead: the others would join it, and keep rows that it doesn't have.
fn survivor<'a>(seen: &'a Observation, choice: Option<&str>) -> Result<(&'a SeenPod, &'a NodeState)> {
    let (newest, newest_state) = outage::newest(seen).expect("this outage has a pod with data");
    let Some(choice) = choice else { return Ok((newest, newest_state)) };
    match seen.states().find(|(pod, _)| pod.name == choice) {
        Some((pod, state)) if state.has_data() && state.last_entry == newest_state.last_entry => Ok((pod, state)),
        Some((_, state)) if state.has_data() => Err(Error::refused(format!(
            "{0} has a newer log than {choice}. To give up its rows, delete the claim and the pod of {0} first",
            newest.name
        ))),
        _ => Err(Error::refused(format!("{choice} is no pod that answers and has data. {} is", newest.name))),
    }
}

fn silent(seen: &Observation, pods: &[String]) -> Error {
    let reason = |pod: &String| format!("{pod} ({})", seen.pod(pod).map_or("scaled in", SeenPod::trouble));
    let pods: Vec<_> = pods.iter().map(reason).collect();
    Error::failed(format!("these voters don't answer, and their disks may have newer rows: {}", pods.join(", ")))
        .and("Bring them back. If a disk is gone for good, delete its claim and its pod, and try again")
}

/// Checks what needs no comparison of rows.
pub(super) fn check_rebuild(seen: &Observation, name: &str) -> Result<()> {
    let pod = seen
        .pod(name)
        .filter(|pod| pod.is_wanted)
        .ok_or_else(|| Error::refused(format!("the release has no pod {name}")))?;
    let Some((_, leader)) = seen.leader() else {
        return Err(Error::failed(format!(
            "a rebuild needs one leader. This says more: {}",
            seen.commands.rqchart("status", "")
        )));
    };
    let others = leader.voters().filter(|voter| voter.id != name && seen.is_in_contact(&voter.id)).count();
    if others < leader.majority() {
        let needed = leader.majority();
        return Err(Error::refused(format!(
            "without {name}, {others} voters would be left, but a quorum needs {needed}"
        )));
    }
    match pod.claim.as_ref().filter(|claim| pod.has_volume && !claim.is_provisioned) {
        Some(claim) => Err(Error::refused(format!(
            "the volume of {} was made by hand, so a new claim would get none. Replace the volume, the claim and the pod yourself",
            claim.name
        ))),
        None => Ok(()),
    }
}

pub(super) fn rebuild(seen: &Observation, name: &str, rows: &Comparison) -> Result<Recovery> {
    let (pod, (_, leader)) = seen.pod(name).zip(seen.leader()).expect("check_rebuild has found both");
    let is_deleted = pod.claim.as_ref().is_some_and(|claim| claim.is_deleted);
    let agreeing = leader.voters().filter(|voter| voter.id != name && rows.equal.contains(&voter.id)).count();
    if agreeing < leader.majority() {
        let command = seen.commands.rqchart("status", "--rows");
        return Err(Error::refused(format!(
            "the other voters aren't known to have equal rows, so {name} may be the one that is right: {command}"
        )));
    }
    if seen.sets[0].recovering.as_deref() == Some(name)
        && !is_deleted
        && !rows.different.iter().any(|it| it.pod == name)
    {
        return recovery(seen, None);
    }
    if rows.equal.iter().any(|pod| pod == name) && !is_deleted {
        return Err(Error::refused(format!(
            "{name} works and has the same rows as the others: there is nothing to repair"
        )));
    }
    let summary =
        format!("The pod {name} and its disk are deleted. It gets all rows from the leader, like a new member.");
    let risk = match &pod.state {
        Some(state) if state.has_data() => {
            format!("Rows that only {name} has are gone from the cluster. Its data is saved in a file first.")
        }
        _ => format!("The data of {name} can't be saved first. A majority of the voters has all confirmed rows."),
    };
    Ok(proposal(seen, summary, vec![risk], Action::Rebuild(name.to_owned())))
}

fn proposal(seen: &Observation, summary: String, risks: Vec<String>, action: Action) -> Recovery {
    let disk = |pod: &SeenPod| {
        let data = pod.state.as_ref().filter(|state| state.has_data());
        DiskState {
            pod: pod.name.clone(),
            answers: pod.state.is_some(),
            last_entry: data.map(|state| state.last_entry),
            database_bytes: data.map_or(0, |state| state.database_bytes),
        }
    };
    Recovery { disks: seen.pods.iter().map(disk).collect(), summary, risks, action }
}

#[cfg(test)]
mod tests;
