//! Chooses the next step of a repair.

use super::{Diagnosis, Source, SourceKind};
use crate::judge::outage::{self, Outage};
use crate::judge::placement;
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
    /// Repair this pod with what its own disk has.
    Repair(InPlace, &'a str),
    /// Make this pod the only member, and let the others join it. Without a pod, start those that wait for their turn.
    Recover(Option<&'a str>),
    /// Bring back the pods that an unfinished restore has scaled away.
    GiveRestoreUp,
    /// Save the best source, and load it.
    Reload,
    /// Load a backup, because no source is intact.
    Restore,
    /// Load the best source or a backup into new disks, because a load doesn't repair a Raft log or a stored snapshot.
    StartOver,
    /// Diagnose again when this obstacle is gone.
    Wait(String),
    /// Save the best source. Then a person must decide.
    Decide(Choice),
}

/// A repair that needs no other disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum InPlace {
    /// rqlited builds the database again from its stored snapshot and its Raft log.
    StartFromSnapshot,
    Reindex,
}

impl InPlace {
    /// Returns its entry in the annotation with the failed repairs.
    pub(crate) fn entry(self, pod: &str) -> String {
        format!("{}/{pod}", if self == Self::Reindex { "reindex" } else { "restart" })
    }
}

/// What a person must decide.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Choice {
    /// Whether the intact source is right, although a damaged database has more rows.
    FewerRows,
    /// Which of the intact databases is right.
    NoMajority,
    /// Whether the majority is right, although a new disk has got other rows from the Raft log.
    DiffersAgain,
}

/// The rule of the diagnosis: the first step that is possible wins, and the earlier steps keep more rows.
pub(super) fn choose<'a>(diagnosis: &Diagnosis<'a>) -> Remedy<'a> {
    if diagnosis.pods_to_repair().is_empty() && diagnosis.seen.stuck_member().is_none() {
        return if has_doubt(diagnosis) { Remedy::Verify } else { Remedy::None };
    }
    // An intact majority has each acknowledged row.
    copy_from_trusted(diagnosis)
        .filter(|_| diagnosis.trust.is_majority)
        // So do the stored snapshot and the Raft log of a damaged pod.
        .or_else(|| start_from_snapshot(diagnosis))
        // Fewer intact pods will do, if no damaged one has more rows.
        .or_else(|| copy_from_trusted(diagnosis))
        // Without a quorum, the newest Raft log has most rows.
        .or_else(|| recover_from_survivor(diagnosis))
        .or_else(|| give_restore_up(diagnosis))
        // The remaining steps replace the rows of all pods, so nothing may be left to find out.
        .or_else(|| wait_or_ask(diagnosis))
        // REINDEX also hides a damaged row, so it needs the lack of an intact source.
        .or_else(|| reindex(diagnosis))
        // The best source is loaded. A backup comes last.
        .unwrap_or_else(|| replace_all(diagnosis))
}

/// Whether only a pod's own check can tell if its database is intact.
fn has_doubt(diagnosis: &Diagnosis<'_>) -> bool {
    diagnosis.running().any(|copy| copy.database.is_unknown() && copy.content.is_some())
}

fn copy_from_trusted<'a>(diagnosis: &Diagnosis<'a>) -> Option<Remedy<'a>> {
    let seen = diagnosis.seen;
    if diagnosis.damaged_with_more_rows().is_some() || differs_again(diagnosis) {
        return None;
    }
    let best_donor = *diagnosis.donors().first()?;
    if !diagnosis.leads(best_donor) && seen.pods.iter().any(|pod| seen.is_behind(pod)) {
        return Some(Remedy::Lead);
    }
    diagnosis.pods_to_repair().into_iter().find(|pod| diagnosis.check_deletion(pod).is_ok()).map(Remedy::Rebuild)
}

fn differs_again(diagnosis: &Diagnosis<'_>) -> bool {
    let is_different = |pod: &str| diagnosis.has_other_rows(pod);
    !diagnosis.trust.pods.is_empty() && diagnosis.seen.sets[0].differs_again.as_deref().is_some_and(is_different)
}

fn start_from_snapshot<'a>(diagnosis: &Diagnosis<'a>) -> Option<Remedy<'a>> {
    let can_restart = |(pod, copy): &(&SeenPod, &SeenCopy)| {
        // The log of a pod that runs can't be checked while clients write.
        let has_log = match &copy.log {
            Some(log) if pod.has_data() => !log.is_damaged(),
            log => log.as_ref().is_some_and(Integrity::is_intact),
        };
        let needs_it = pod.cannot_open_data() || pod.has_data() && copy.database.is_damaged();
        needs_it && copy.snapshot.is_intact() && has_log
    };
    let pods = diagnosis.wanted().filter(can_restart).map(|(pod, _)| pod.name.as_str());
    let repair = InPlace::StartFromSnapshot;
    let untried = pods.filter(|pod| !has_failed(diagnosis, repair, pod));
    untried.min_by_key(|pod| (diagnosis.has_data(pod), !diagnosis.leads(pod))).map(|pod| Remedy::Repair(repair, pod))
}

fn has_failed(diagnosis: &Diagnosis<'_>, repair: InPlace, pod: &str) -> bool {
    diagnosis.seen.sets[0].failed_repairs.contains(&repair.entry(pod))
}

fn recover_from_survivor<'a>(diagnosis: &Diagnosis<'a>) -> Option<Remedy<'a>> {
    let seen = diagnosis.seen;
    if seen.leaders().next().is_some() {
        return None;
    }
    if seen.pods.iter().any(|pod| placement::waits_for_its_turn(seen, pod)) {
        return Some(Remedy::Recover(None));
    }
    let (_, newest) =
        outage::newest(seen).filter(|_| matches!(outage::explain(seen), Outage::LostDisks(_) | Outage::Moved(_)))?;
    let most_rows = diagnosis.sources().first().and_then(|source| source.rows);
    let can_survive = |(pod, copy): &(&SeenPod, &SeenCopy)| {
        let Some(state) = pod.state.as_ref().filter(|state| state.last_entry == newest.last_entry) else {
            return false;
        };
        // Nobody knows how many rows the rest of a log has.
        let may_have_most =
            state.applied_index < state.last_entry.1 || copy.rows().is_none_or(|own| Some(own) >= most_rows);
        may_have_most && !copy.has_damage()
    };
    let survivors = diagnosis.wanted().filter(can_survive);
    survivors.min_by_key(|(pod, _)| !pod.may_vote).map(|(pod, _)| Remedy::Recover(Some(&pod.name)))
}

fn give_restore_up<'a>(diagnosis: &Diagnosis<'a>) -> Option<Remedy<'a>> {
    let seen = diagnosis.seen;
    let can_be_given_up = seen.sets[0].replicas_before_restore.is_some() && !seen.has_begun_load();
    let sources = diagnosis.sources();
    let is_as_good = |source: &Source<'_>| source.kind == SourceKind::File && source.rows == sources[0].rows;
    let helps = sources.iter().any(|source| seen.pod(source.pod).is_none() && is_as_good(source));
    (can_be_given_up && helps).then_some(Remedy::GiveRestoreUp)
}

fn wait_or_ask<'a>(diagnosis: &Diagnosis<'a>) -> Option<Remedy<'a>> {
    let is_trusted = !diagnosis.trust.pods.is_empty();
    if !is_trusted && has_doubt(diagnosis) {
        return Some(Remedy::Verify);
    }
    if let Some(obstacle) = missing_fact(diagnosis) {
        return Some(Remedy::Wait(obstacle));
    }
    let choice = if diagnosis.damaged_with_more_rows().is_some() {
        Choice::FewerRows
    } else if differs_again(diagnosis) {
        Choice::DiffersAgain
    } else if !is_trusted && diagnosis.reference().is_some() {
        Choice::NoMajority
    } else {
        return passing_outage(diagnosis).map(Remedy::Wait);
    };
    Some(Remedy::Decide(choice))
}

/// Returns a check that has failed, and whose result could lead to a better step.
fn missing_fact(diagnosis: &Diagnosis<'_>) -> Option<String> {
    let (has_leader, has_trusted) = (diagnosis.seen.leader().is_some(), !diagnosis.trust.pods.is_empty());
    let has_donor = !diagnosis.donors().is_empty();
    diagnosis.wanted().find_map(|(pod, copy)| {
        let name = &pod.name;
        let can_be_compared =
            has_leader && pod.has_data() && !pod.cannot_store_snapshot() && !copy.database.is_damaged();
        let is_unread = pod.cannot_open_data() && copy.content.is_none();
        match (&copy.not_compared, &copy.database, &copy.snapshot) {
            (Some(reason), ..) if can_be_compared && !has_trusted => Some(format!("{name} wasn't compared: {reason}")),
            (_, Integrity::Unknown(reason), _) if is_unread && !has_trusted => {
                Some(format!("the disk of {name} wasn't read: {reason}"))
            }
            (.., Snapshot::Checked(Integrity::Unknown(reason))) if pod.has_data() && !has_donor => {
                Some(format!("the stored snapshot of {name} wasn't checked: {reason}"))
            }
            _ => None,
        }
    })
}

/// Returns a pod that is down for another reason than its disk, or says that the disks still allow a quorum.
fn passing_outage(diagnosis: &Diagnosis<'_>) -> Option<String> {
    let seen = diagnosis.seen;
    let has_leader = seen.leader().is_some();
    let is_down =
        |pod: &SeenPod| if has_leader { !seen.can_stand_in(&pod.name) } else { outage::is_silent(seen, &pod.name) };
    if let Some((pod, _)) = diagnosis.wanted().find(|(pod, copy)| is_down(pod) && !is_beyond_load(pod, copy)) {
        return Some(format!("{} isn't a working member: {}", pod.name, pod.trouble()));
    }
    let has_voters =
        || matches!(outage::explain(seen), Outage::NoElection | Outage::SilentLeader(_) | Outage::ScaledIn(_));
    let may_get_leader = seen.leaders().count() > 1 || !has_leader && has_voters();
    may_get_leader.then(|| "the cluster doesn't have one leader".to_owned())
}

/// The snapshot of a damaged database usually has the same damage, and a load replaces it.
fn is_beyond_load(pod: &SeenPod, copy: &SeenCopy) -> bool {
    let has_bad_snapshot = copy.snapshot.damage().is_some() && !copy.database.is_damaged();
    pod.needs_repair() || pod.cannot_store_snapshot() || copy.has_damaged_log() || has_bad_snapshot
}

fn reindex<'a>(diagnosis: &Diagnosis<'a>) -> Option<Remedy<'a>> {
    diagnosis.seen.leader()?;
    let helps = |copy: &&SeenCopy| {
        copy.index_damage.mismatches.is_some() && !has_failed(diagnosis, InPlace::Reindex, &copy.pod)
    };
    let copy = diagnosis.running().filter(helps).max_by_key(|copy| (copy.rows(), diagnosis.leads(&copy.pod)))?;
    // An older source would cost rows that this one has.
    let is_better =
        |source: &Source<'_>| source.kind != SourceKind::Tables && source.rows.is_none_or(|it| Some(it) >= copy.rows());
    (!diagnosis.sources().iter().any(is_better)).then_some(Remedy::Repair(InPlace::Reindex, &copy.pod))
}

fn replace_all<'a>(diagnosis: &Diagnosis<'a>) -> Remedy<'a> {
    let seen = diagnosis.seen;
    let can_load = seen.leader().is_some() && !diagnosis.wanted().any(|(pod, copy)| is_beyond_load(pod, copy));
    if !can_load && seen.only_pod_if_damaged().is_none() {
        return Remedy::StartOver;
    }
    let most_rows = diagnosis.largest_database().and_then(SeenCopy::rows);
    match diagnosis.sources().first() {
        Some(Source { pod, rows, .. }) if !diagnosis.is_trusted(pod) && *rows < most_rows => {
            Remedy::Decide(Choice::FewerRows)
        }
        // Nobody knows how old the disk of a pod is that was scaled away.
        Some(Source { pod, .. }) if seen.pod(pod).is_none() => Remedy::Decide(Choice::FewerRows),
        Some(_) => Remedy::Reload,
        None => Remedy::Restore,
    }
}
