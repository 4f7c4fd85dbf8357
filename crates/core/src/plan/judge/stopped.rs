//! Changes of a release without pods: one that is paused or scaled to zero, or of which only PVCs are left.
//!
//! Such a release still has its disks and its members. So the rules see it with the pods that it returns with, and plan the
//! change as one during which all pods are stopped. [`adapt`] then asks whether their steps can be made with the pods that exist.

use crate::plan::draft::{Backup, Draft, Phase};
use crate::plan::model::action::Action;
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::state::{Set, SetRole};

/// The phases whose steps act on the pods after the new manifests are applied, and mean nothing without them.
const WITH_NEW_PODS: [Phase; 6] =
    [Phase::Canary, Phase::Departed, Phase::Verify, Phase::Restart, Phase::Members, Phase::Deleted];

/// Fits the draft of the rules to the pods that exist. Returns whether the change can be made.
pub(crate) fn adapt(draft: &mut Draft<'_>) -> bool {
    let actual = draft.actual;
    if !actual.is_ever_stopped() {
        return true;
    }
    draft.remove_consequence(ConsequenceKind::RestartNeeded); // all pods start after the change
    if actual.has_lost_data() {
        draft.backup = Backup::default();
        draft.remove_consequence(ConsequenceKind::RowsDiverge);
    } else if !actual.runs_after() && draft.old.voters().is_some_and(|voters| !voters.has_claims()) {
        // The stop itself deletes the data, and there is nothing to load it into.
        draft.backup = Backup { source: draft.backup.source, ..Backup::default() };
    }
    if let Some((kind, reason)) = impossible(draft) {
        let advice = advice(draft);
        draft.add(kind, format!("{reason}: {advice}"));
        draft.remove_steps(|phase| phase > Phase::Refuse);
        draft.stop(&advice);
        return false;
    }
    if !actual.runs_before() && draft.backup.source.take().is_some() {
        let message = format!("this change calls for a backup, which only a running pod can give: {}", advice(draft));
        draft.add(ConsequenceKind::NoBackup, message);
        draft.confirm(Phase::Guard, "Make sure that you have a backup of all rows, because no step can take one");
    }
    if !actual.runs_after() {
        draft.remove_steps(|phase| WITH_NEW_PODS.contains(&phase));
    }
    true
}

/// Returns why the steps need pods that don't exist, if they do.
fn impossible(draft: &Draft<'_>) -> Option<(ConsequenceKind, &'static str)> {
    let (before, after) = (draft.actual.runs_before(), draft.actual.runs_after());
    let changes = |fact: fn(&Set) -> Option<u32>| draft.voters().is_some_and(|(old, new)| fact(old) != fact(new));
    let replaces_disks = draft.actions().any(|action| matches!(action, Action::ReplacePods { claim: Some(_), .. }));
    // The number of pods in the manifests is all that a later plan knows of the members.
    let resizes = !after && changes(|set| set.replicas) && !draft.actual.has_lost_data();
    if resizes || draft.has_steps(Phase::ScaleIn) || draft.has_steps(Phase::Members) {
        let reason = "replicas or maxVoters changes, but only running pods can change the members of the cluster";
        return Some((ConsequenceKind::ResizedWhilePaused, reason));
    }
    let reason = if draft.backup.target.is_some() || draft.makes_new_cluster() {
        "the rows must be backed up and loaded again, which needs running pods"
    } else if replaces_disks {
        "only running pods can copy the rows to new disks"
    } else if draft.is_major_upgrade() && !before {
        "an upgrade to another major version needs a backup and running pods"
    } else if !before && !after && changes(|set| Some(set.deletes_with_set.into())) {
        "Kubernetes gives a claim another retention policy only while its pod exists"
    } else {
        return None;
    };
    Some((ConsequenceKind::NeedsRunningPods, reason))
}

/// Returns how to make the change with running pods.
fn advice(draft: &Draft<'_>) -> String {
    match &draft.context.earlier_settings {
        Some(settings) => {
            format!("first install the release as it was ({settings}), or delete its claims to start without data")
        }
        None if draft.actual.runs_before() => "make this change without the pause first".to_owned(),
        None => "resume first, without this change".to_owned(),
    }
}

/// Reports the pods that stop for a pause, or return from one.
pub(super) fn stop_or_return(draft: &mut Draft<'_>) {
    let actual = draft.actual;
    if !actual.is_ever_stopped() || draft.makes_new_cluster() {
        return;
    }
    for (old, new) in draft.common_sets().into_iter().filter(|(old, _)| old.is_rqlite()) {
        match [actual.old, actual.new].map(|state| state.has_pods(old)) {
            [false, true] => {
                let message = match old.replicas.min(new.replicas) {
                    Some(1) => "1 pod starts again".to_owned(),
                    Some(pods) => format!("{pods} pods start again"),
                    None => "the pods start again".to_owned(),
                };
                let data = if old.voting() > 0 && actual.has_lost_data() { ", without data" } else { "" };
                draft.add_for_set(ConsequenceKind::ScaleOut, new, format!("{message}{data}"));
            }
            [true, false] => stop(draft, old, new),
            [false, false] if draft.changes_pods(old) => {
                let message = "no pod runs. The pods get the change when they start again".to_owned();
                draft.add_for_set(ConsequenceKind::ChangedWhilePaused, new, message);
            }
            _ => {}
        }
    }
}

/// Without pods, nobody removes members. So all of them are members again when the pods return.
fn stop<'a>(draft: &mut Draft<'a>, old: &'a Set, new: &Set) {
    if old.role == SetRole::Readers {
        draft.add_for_set(ConsequenceKind::ScaleIn, old, "the readers stop with the voters".to_owned());
    } else if old.has_claims() && (old.deletes_when_scaled || new.deletes_when_scaled) {
        draft.add_for_set(ConsequenceKind::DataLost, old, "all pods are deleted, and their disks with them".to_owned());
        draft.back_up(old);
    } else if old.has_claims() {
        let message = "all pods are deleted. Reads and writes fail until they are back. Their volumes are kept";
        draft.add_for_set(ConsequenceKind::WritePause, old, message.to_owned());
    }
}
