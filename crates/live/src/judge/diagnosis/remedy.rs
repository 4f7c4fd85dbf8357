//! Chooses the next step of a repair.

use rqchart_core::internal::quorum::majority;

use super::{Diagnosis, Origin};
use crate::observe::copies::SeenCopy;
use crate::observe::integrity::Integrity;
use crate::observe::observation::SeenPod;
use crate::observe::stored_snapshot::Snapshot;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Remedy<'a> {
    /// Nothing is damaged, and the rows agree.
    None,
    /// Let the pods check their databases, because a downloaded one has a finding that an extension may explain.
    Verify,
    /// Replace the disk of this pod.
    Rebuild(&'a str),
    /// Let another voter lead.
    Lead,
    /// Save the best copy and load it, because no pod can be rebuilt from it.
    Reload,
    /// Load a backup, because no copy is intact.
    Restore,
    /// Diagnose again when this obstacle is gone.
    Wait(String),
    /// Save the best copy. Then a person must decide.
    Decide(Choice),
}

/// What a person must decide.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Choice {
    /// Whether the intact copy is right, although a damaged one has more rows.
    FewerRows,
    /// Which of the intact copies is right.
    NoMajority,
    /// Whether the majority is right, although a new disk has got other rows from the Raft log.
    DiffersAgain,
    /// Whether to delete all disks, because a load doesn't repair a Raft log or a stored snapshot.
    StartOver,
}

pub(super) fn choose<'a>(diagnosis: &Diagnosis<'a>) -> Remedy<'a> {
    let Diagnosis { seen, copies, ranking, .. } = diagnosis;
    if seen.leader().is_none() {
        return without_leader(diagnosis);
    }
    let is_in_doubt = |copy: &SeenCopy| copy.database.is_unknown() && copies.groups.contains(&copy.pod);
    let has_doubt = copies.pods.iter().any(is_in_doubt);
    if diagnosis.wrong().is_empty() && seen.stuck_member().is_none() {
        return if has_doubt { Remedy::Verify } else { Remedy::None };
    }
    if diagnosis.knows_right_rows() {
        return if ranking.contested.is_empty() { repair(diagnosis) } else { Remedy::Decide(Choice::FewerRows) };
    }
    if has_doubt {
        return Remedy::Verify;
    }
    if ranking.reference.is_none() {
        return without_intact_database(diagnosis);
    }
    let is_uncompared = |copy: &&SeenCopy| !copies.groups.contains(&copy.pod) && !is_stuck(diagnosis, &copy.pod);
    if let Some(copy) = diagnosis.running().find(is_uncompared) {
        return Remedy::Wait(format!(
            "{} wasn't compared: {}",
            copy.pod,
            copy.not_compared.as_deref().unwrap_or_default()
        ));
    }
    Remedy::Decide(if ranking.contested.is_empty() { Choice::NoMajority } else { Choice::FewerRows })
}

/// The right rows are known.
fn repair<'a>(diagnosis: &Diagnosis<'a>) -> Remedy<'a> {
    let (seen, wrong) = (diagnosis.seen, diagnosis.wrong());
    if seen.sets[0].differs_again.as_deref().is_some_and(|pod| diagnosis.is_outvoted(pod)) {
        return Remedy::Decide(Choice::DiffersAgain);
    }
    let has_source = diagnosis.sources().next().is_some();
    let leader_is_source = diagnosis.sources().any(|source| diagnosis.leads(source));
    if has_source && !leader_is_source && seen.pods.iter().any(|pod| seen.is_behind(pod)) {
        return Remedy::Lead;
    }
    if let Some(pod) = wrong.iter().find(|pod| diagnosis.check_deletion(pod).is_ok()) {
        return Remedy::Rebuild(pod);
    }
    let unread = diagnosis.copies.pods.iter().find_map(|copy| match &copy.snapshot {
        Snapshot::Checked(Integrity::Unknown(reason)) if !has_source => Some((&copy.pod, reason)),
        _ => None,
    });
    if let Some((pod, reason)) = unread {
        return Remedy::Wait(format!("the stored snapshot of {pod} wasn't checked: {reason}"));
    }
    replace_all(diagnosis, Remedy::Reload)
}

fn without_intact_database<'a>(diagnosis: &Diagnosis<'a>) -> Remedy<'a> {
    let has_fewer = |pod: &str| {
        let gap = |other: &SeenCopy| diagnosis.copies.groups.gap(pod, &other.pod);
        diagnosis.copies.pods.iter().filter_map(gap).any(|gap| gap.has_fewer)
    };
    let remedy = match diagnosis.origins().first() {
        Some(Origin::Database(pod)) => return Remedy::Wait(format!("{pod} wasn't compared")),
        // Writes can have failed on the damaged database from which that snapshot was taken.
        Some(Origin::Snapshot(pod)) if has_fewer(pod) => Remedy::Decide(Choice::FewerRows),
        Some(Origin::Snapshot(_)) => Remedy::Reload,
        _ => Remedy::Restore,
    };
    replace_all(diagnosis, remedy)
}

/// Returns a step that loads a file into all pods, if all can take it and work afterwards.
fn replace_all<'a>(diagnosis: &Diagnosis<'a>, remedy: Remedy<'a>) -> Remedy<'a> {
    let seen = diagnosis.seen;
    let is_beyond_load = |pod: &SeenPod| pod.cannot_open_data() || pod.cannot_store_snapshot();
    let wanted = || seen.pods.iter().filter(|pod| pod.is_wanted);
    if let Some(pod) = wanted().find(|pod| !seen.can_stand_in(&pod.name) && !is_beyond_load(pod)) {
        return Remedy::Wait(format!("{} isn't a working member: {}", pod.name, pod.trouble()));
    }
    // The snapshot of a damaged database usually has the same damage, and a load replaces it.
    let has_bad_snapshot = |copy: &SeenCopy| copy.snapshot.damage().is_some() && !copy.database.is_damaged();
    let needs_new_disks = wanted().any(is_beyond_load) || diagnosis.copies.pods.iter().any(has_bad_snapshot);
    if needs_new_disks { Remedy::Decide(Choice::StartOver) } else { remedy }
}

fn without_leader<'a>(diagnosis: &Diagnosis<'a>) -> Remedy<'a> {
    let seen = diagnosis.seen;
    if seen.only_pod_if_damaged().is_some() {
        return Remedy::Reload;
    }
    let voters = seen.pods.iter().filter(|pod| pod.is_wanted && pod.may_vote);
    let can_start = voters.clone().filter(|pod| !pod.cannot_open_data()).count();
    let voters = voters.count();
    if can_start < voters && can_start < majority(voters.try_into().unwrap_or(u32::MAX)) as usize {
        return Remedy::Decide(Choice::StartOver);
    }
    if diagnosis.has_damage() { Remedy::Wait("the cluster has no leader".to_owned()) } else { Remedy::None }
}

fn is_stuck(diagnosis: &Diagnosis<'_>, pod: &str) -> bool {
    diagnosis.seen.pod(pod).is_some_and(SeenPod::cannot_store_snapshot)
}
