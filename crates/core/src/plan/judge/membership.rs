//! Rules about the number of pods, and about who is a member and votes.

use super::joining::join_problem;
use super::refused::replaces_disks;
use crate::plan::draft::{Draft, Method, Phase};
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::state::{Recovery, Set, SetRole};
use crate::quorum::tolerated_losses;

/// Another number of pods.
pub(super) fn scaling(draft: &mut Draft<'_>) {
    if draft.makes_new_cluster() {
        return;
    }
    for (old, new) in draft.common_sets() {
        match old.replicas.zip(new.replicas) {
            Some((from, to)) if to > from => scale_out(draft, old, new, (from, to)),
            Some((from, to)) if to < from => scale_in(draft, old, new, (from, to)),
            Some(_) | None => {}
        }
    }
    reader_pool(draft);
}

/// A reader pool that is created or deleted.
fn reader_pool(draft: &mut Draft<'_>) {
    let (old, new) = (draft.old, draft.new);
    let Some(voters) = old.voters().and(new.voters()) else { return };
    let is_readers = |set: &&Set| set.role == SetRole::Readers;
    for set in new.sets.iter().filter(is_readers).filter(|set| old.find(set).is_none()) {
        draft.add_for_set(ConsequenceKind::ScaleOut, set, "a reader pool joins the cluster, without votes".to_owned());
    }
    for set in old.sets.iter().filter(is_readers).filter(|set| new.find(set).is_none()) {
        let grace = set.grace_of(0);
        let members = match grace {
            Some((grace, _)) => format!("the leader removes its members after {grace}"),
            None => "membership.grace is null, so nobody removes its members".to_owned(),
        };
        let volumes = if set.claims.is_empty() || set.deletes_with_set { "" } else { ". Its volumes are kept" };
        draft.add_for_set(
            ConsequenceKind::ReadersGone,
            set,
            format!("the reader pool is deleted, and {members}{volumes}"),
        );
        if grace.is_none() {
            // membership.prune doesn't help: it ignores the reader pool.
            let message = "nobody removes the deleted readers from the members".to_owned();
            draft.add_for_set(ConsequenceKind::MembersStay, set, message);
        }
        // After the step that deletes them, or they would join again.
        let members: Vec<_> = (0..set.replicas.unwrap_or(0)).map(|ordinal| set.pod(ordinal)).collect();
        if !members.is_empty() {
            let text = "Remove the deleted readers from the members";
            draft.step(Phase::Deleted, text, vec![voters.remove_members(members)]);
        }
    }
}

fn scale_out(draft: &mut Draft<'_>, old: &Set, new: &Set, (from, to): (u32, u32)) {
    let votes = if new.is_rqlite() {
        let votes = (from..to).filter(|ordinal| new.votes(*ordinal)).count();
        format!("; {votes} of the new ones vote")
    } else {
        String::new()
    };
    draft.add_for_set(ConsequenceKind::ScaleOut, new, format!("from {from} to {to} pods{votes}"));
    if let Some((kind, why)) = join_problem(draft, old, new) {
        draft.add_for_set(kind, new, format!("{why}. Add the pods first, then apply the new manifests"));
        let actions = vec![old.scale(to), old.with_replicas(Some(to)).wait_until_ready()];
        let text = format!("Scale to {to} pods before you apply the new manifests");
        draft.step(Phase::ScaleOut, text, actions);
    }
}

fn scale_in<'a>(draft: &mut Draft<'a>, old: &'a Set, new: &Set, (from, to): (u32, u32)) {
    let change = format!("from {from} to {to} pods");
    let deletes_volumes = (old.deletes_when_scaled || new.deletes_when_scaled) && !old.claims.is_empty();
    if deletes_volumes && old.role != SetRole::Readers {
        let message = format!("{change}: the volumes of the deleted pods are deleted, too");
        draft.add_for_set(ConsequenceKind::ClaimsDeleted, old, message);
        draft.back_up(old);
    }
    let voters = old.voting();
    let remaining = to.min(voters);
    let (removed, tolerated) = (voters - remaining, tolerated_losses(voters));
    if removed > tolerated {
        let message = format!(
            "{change}: {removed} of {voters} voters are deleted at once, but the quorum can lose only {tolerated}. Then there is no \
             leader, and nobody can remove the deleted ones from the members"
        );
        draft.add_for_set(ConsequenceKind::ScaleInLosesQuorum, old, message);
        return scale_in_stages(draft, old, remaining);
    }
    let replaces_disks = draft.change_of(old).is_some_and(|change| replaces_disks(change, old, new));
    if removed > 0 && removed == tolerated && (draft.changes_pods(old) || replaces_disks) {
        let what = if replaces_disks { "get new disks" } else { "restart" };
        let message = format!(
            "{change}: the remaining pods {what} while the deleted ones still count as members. Only {} of {voters} voters are up \
             then, too few for a quorum",
            remaining - 1
        );
        draft.add_for_set(ConsequenceKind::ScaleInWithRestart, old, message);
        return scale_in_stages(draft, old, remaining);
    }
    let volumes = if deletes_volumes || old.claims.is_empty() { "" } else { ". Their volumes are kept" };
    members_after_scale_in(draft, old, new, (from, to), volumes);
}

/// A scale-in that the quorum survives. The deleted pods stay members until somebody removes them.
fn members_after_scale_in(draft: &mut Draft<'_>, old: &Set, new: &Set, (from, to): (u32, u32), volumes: &str) {
    let change = format!("from {from} to {to} pods");
    if let Some(voters) = draft.new.voters().filter(|_| old.is_rqlite()) {
        let action = voters.remove_members(pods(old, to, from));
        draft.step(
            Phase::Departed,
            "Remove the deleted pods from the members, without waiting for the leader",
            vec![action],
        );
    }
    let margin = margin_before_removal(old, to);
    if old.is_rqlite() && (to..from).any(|ordinal| old.grace_of(ordinal).is_none()) && !new.prunes {
        let message = format!(
            "{change}: membership.grace is null, so nobody removes the deleted ones from the members{margin}{volumes}"
        );
        return draft.add_for_set(ConsequenceKind::MembersStay, old, message);
    }
    let members = if !old.is_rqlite() {
        String::new()
    } else if new.prunes {
        "; the deleted ones are removed from the members within about ten seconds (membership.prune)".to_owned()
    } else {
        let mut times: Vec<_> = (to..from).filter_map(|ordinal| old.grace_of(ordinal)).collect();
        times.dedup();
        let times: Vec<_> = times.iter().map(|(grace, setting)| format!("after {grace} ({setting})")).collect();
        format!("; the leader removes the deleted ones from the members {}", times.join(" or "))
    };
    draft.add_for_set(ConsequenceKind::ScaleIn, old, format!("{change}{members}{margin}{volumes}"));
}

/// Says how many voters may fail while the deleted ones count for the quorum, if that is fewer than afterwards.
fn margin_before_removal(old: &Set, pods: u32) -> String {
    let voters = old.voting();
    let remaining = pods.min(voters);
    let margin = tolerated_losses(voters).saturating_sub(voters - remaining);
    if !old.is_rqlite() || margin >= tolerated_losses(remaining) {
        return String::new();
    }
    let who = if margin == 0 { "no voter".to_owned() } else { format!("only {margin} of the {remaining} voters") };
    format!(". Until they are removed, the cluster can lose {who}. The steps remove them at once")
}

/// The pods with these ordinals, the highest first.
fn pods(set: &Set, first: u32, end: u32) -> Vec<String> {
    (first..end).rev().map(|ordinal| set.pod(ordinal)).collect()
}

/// Adds steps that never delete more voters at once than the quorum can lose.
fn scale_in_stages(draft: &mut Draft<'_>, set: &Set, remaining: u32) {
    let mut voters = set.voting();
    // The first stage deletes the pods without a vote, too.
    let mut count = set.replicas.unwrap_or(voters);
    while voters > remaining {
        let next = remaining.max(voters - tolerated_losses(voters).max(1));
        let members = pods(set, next, count);
        let names = members.join(", ");
        let (scale, wait, remove) = (set.scale(next), set.wait_for_count(next), set.remove_members(members));
        let (text, mut actions) = if tolerated_losses(voters) == 0 {
            // One of two voters must be removed while both are up to agree on it.
            let text = format!("Remove {names} from the members, and scale to {next} at once, before it joins again");
            (text, vec![remove, scale, wait])
        } else {
            (format!("Scale to {next} pods, and remove {names} from the members"), vec![scale, wait, remove])
        };
        // The next stage needs all of these pods, and Argo CD or Flux must not have added the others again.
        actions.extend([set.with_replicas(Some(next)).wait_for_pods(), set.check_replicas(next)]);
        draft.step(Phase::ScaleIn, text, actions);
        (voters, count) = (next, next);
    }
}

/// A survivor in `membership.recovery`.
pub(super) fn recovery(draft: &mut Draft<'_>) {
    if draft.makes_new_cluster() {
        return; // its disks are empty, so there is nothing to recover
    }
    for (old, new) in draft.common_sets() {
        let recovery = new.recovery.as_ref().filter(|_| old.recovery != new.recovery);
        let Some(Recovery { survivor, attempt }) = recovery else { continue };
        let survivor = new.pod(*survivor);
        if draft.method < Method::StopPods {
            let message = format!(
                "recovery {attempt}: {survivor} becomes the only member if it starts while there is no leader. Rows that it lacks \
                 are lost then. While another pod knows a leader, nothing happens"
            );
            draft.add_for_set(ConsequenceKind::Recovery, old, message);
            if !old.has_claims() {
                draft.stop("deleting the survivor's pod would delete its data. Use rqchart recover, remove membership.recovery");
            } else if draft.changes_pods(old) {
                // An update would stop a second voter, so the survivor would find no leader also in a healthy cluster.
                draft.stop("apply membership.recovery without other changes of the pods");
            }
            let text = format!("Restart {survivor}, which becomes the only member if there is no leader");
            draft.step(Phase::Repair, text, vec![new.replace_pod(survivor), new.wait_for_pods()]);
            continue;
        }
        let message = format!(
            "recovery {attempt}: all voters stop, so there is no leader when {survivor} starts. It becomes the only member, and rows \
             that only the others have are lost"
        );
        draft.add_for_set(ConsequenceKind::RecoveryWhileStopped, old, message);
        draft.stop("remove membership.recovery from the new values, which a cluster with a leader doesn't need");
    }
}

/// Pods that get or lose their vote.
pub(super) fn votes(draft: &mut Draft<'_>) {
    if draft.makes_new_cluster() {
        return;
    }
    for (old, new) in draft.common_sets() {
        let common = old.replicas.unwrap_or(0).min(new.replicas.unwrap_or(0));
        let changed: Vec<_> = (0..common).filter(|ordinal| old.votes(*ordinal) != new.votes(*ordinal)).collect();
        if changed.is_empty() || !(old.is_rqlite() && new.is_rqlite()) {
            continue;
        }
        let pods: Vec<_> = changed.iter().map(|ordinal| old.pod(*ordinal)).collect();
        let change = if new.votes(changed[0]) { "get a vote" } else { "lose their vote" };
        let message = format!("{} {change}, but only when they join again", pods.join(", "));
        draft.add_for_set(ConsequenceKind::RoleChange, old, message);
        for pod in pods.iter().rev() {
            let actions =
                vec![new.remove_members(vec![pod.clone()]), new.replace_pod(pod.clone()), new.wait_for_pods()];
            let text = format!("Let {pod} join again: remove the member, restart its pod, and wait until it is Ready");
            draft.step(Phase::Members, text, actions);
        }
    }
}
