//! The problems of the pods' copies of the database. Without `--rows`, only exits and failed transfers show them.

use super::{Problem, ProblemKind};
use crate::judge::diagnosis::Diagnosis;
use crate::judge::spare::check_rebuild;
use crate::observe::observation::{Fault, Observation, SeenPod};

impl Problem {
    /// Returns `None` if all is well.
    pub(crate) fn from_diagnosis(diagnosis: &Diagnosis<'_>) -> Option<Self> {
        let (message, next) = diagnosis.message().zip(diagnosis.next())?;
        Some(if diagnosis.has_damage() {
            Self::error(ProblemKind::DataDamaged, message, next)
        } else if diagnosis.seen.stuck_member().is_some() {
            Self::error(ProblemKind::CannotCatchUp, message, next)
        } else if diagnosis.pods_to_repair().is_empty() {
            Self::warning(ProblemKind::NotChecked, message, next)
        } else {
            Self::error(ProblemKind::RowsDiffer, message, next)
        })
    }
}

/// Returns the problem of a pod that can't open its data.
pub(super) fn cannot_open(seen: &Observation, pod: &SeenPod, last_words: &str) -> Problem {
    let (name, commands) = (&pod.name, &seen.commands);
    // `recover` checks the other pods, and saves the disk before it deletes it.
    let next = if check_rebuild(seen, name).is_ok() { commands.rebuild(name) } else { commands.status_rows() };
    let message = format!("rqlited can't open the data of {name}, and exits at every start: {last_words}");
    Problem::error(ProblemKind::DataDamaged, message, next)
}

pub(super) fn ahead_of_leader(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let (leader, _) = seen.leader().filter(|_| pod.is_ahead_of_leader)?;
    let message = format!(
        "the snapshot of {} is beyond the log of {}, as after volumes have returned to an earlier state. So it has other rows, and \
         skips new writes",
        pod.name, leader.name
    );
    Some(Problem::error(ProblemKind::AheadOfLeader, message, seen.commands.status_rows()))
}

pub(super) fn damaged_snapshot(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    pod.fault.as_ref().filter(|fault| **fault == Fault::DamagedSnapshot)?;
    let message = format!(
        "the stored snapshot of {} is damaged. rqlited has exited, and will again when it next uses it",
        pod.name
    );
    Some(Problem::error(ProblemKind::DataDamaged, message, seen.commands.status_rows()))
}

pub(super) fn cannot_catch_up(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let (leader, _) = seen.leader().filter(|_| pod.cannot_store_snapshot())?;
    let message = format!(
        "{} can't store the snapshot that {} sends, which may be damaged. So it can't catch up, and can't stand in for another \
         voter. Let another voter lead",
        pod.name, leader.name
    );
    Some(Problem::error(ProblemKind::CannotCatchUp, message, seen.commands.rqchart("recover", "")))
}
