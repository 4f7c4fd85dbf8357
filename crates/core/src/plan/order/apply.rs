//! The steps that apply the new manifests with the method that the rules require.

use serde_json::json;

use super::{backup, gitops, preflight};
use crate::plan::draft::{Draft, Method, Phase};
use crate::plan::judge::joining::pods_before_apply;
use crate::plan::judge::upgrade;
use crate::plan::model::action::{Action, Condition};
use crate::plan::model::change::ObjectChange;
use crate::plan::model::state::{Set, Strategy};

/// Adds the steps that every plan has: preflight checks, the change, and waiting for the result.
pub(super) fn add_steps(draft: &mut Draft<'_>) {
    if draft.makes_new_cluster() {
        create_new_cluster(draft);
    } else {
        preflight::check_manifests(draft);
        preflight::check_pods(draft);
        upgrade::add_steps(draft);
        if draft.needs_apply() {
            apply(draft);
        }
        wait_for_pods(draft);
    }
    backup::add_steps(draft);
}

/// Applies the manifests. StatefulSets are replaced if they must be, while their pods run or while all are stopped.
fn apply(draft: &mut Draft<'_>) {
    let (stops, actual) = (draft.method == Method::StopPods, draft.actual);
    let (mut stop, mut actions, mut start) = (Vec::new(), Vec::new(), Vec::new());
    for (old, new) in draft.common_sets() {
        let is_replaced = draft.change_of(old).is_some_and(ObjectChange::is_refused);
        // For a pause, the new manifests stop the pods, unless their StatefulSet is replaced.
        let is_stopped = stops && old.is_rqlite() && actual.old.has_pods(old) && (actual.runs_after() || is_replaced);
        if is_replaced && old.deletes_with_set {
            keep_volumes(draft, old, "whenDeleted", "deletes the StatefulSet");
        }
        if is_stopped && old.deletes_when_scaled {
            keep_volumes(draft, old, "whenScaled", "stops its pods");
        }
        if is_stopped {
            stop.extend([old.scale(0), old.wait_for_count(0)]);
        }
        // An autoscaler leaves a StatefulSet without pods alone.
        if actual.new.find(new).is_some_and(|new| new.replicas.is_none()) && (is_stopped || !actual.old.has_pods(old)) {
            start.push(new.scale(1));
        }
        if is_replaced {
            actions.push(Action::OrphanPods { set: old.object() });
        }
    }
    if !(actions.is_empty() && stop.is_empty()) || draft.backup.target.is_some() {
        gitops::pause_if_unknown(draft);
    }
    if !stop.is_empty() {
        draft.step(Phase::Stop, "Stop all pods. Reads and writes fail until they are back", stop);
    }
    let text = match (actions.is_empty(), stops) {
        (true, _) if draft.context.is_application => "Apply the manifests of the application",
        (true, _) => "Apply the new manifests",
        (false, true) => "Delete the StatefulSet, and create it again",
        (false, false) => {
            "Delete the StatefulSet without its pods, and create it again at once. Don't drain a node now: until the StatefulSet \
             is back, nothing replaces a lost pod"
        }
    };
    let mut text = text.to_owned();
    for (set, last) in &draft.canaries {
        text.push_str(&format!(". A partition keeps it from the pods below {}", set.pod(*last)));
        // Before, so that no pod is missed; and after, because the manifests can replace it.
        let takes_partition = draft.old.find(set).is_some_and(|old| old.strategy != Strategy::OnDelete);
        actions.extend((draft.method == Method::Apply && takes_partition).then(|| set.set_partition(*last)));
        start.push(set.set_partition(*last));
    }
    if let Some(apply) = draft.apply(draft.new_manifests()) {
        draft.step(Phase::Apply, text, [actions, vec![apply], start].concat());
    } else {
        let text = format!("{text}. Helm owns the release, so run helm upgrade with a chart of the new manifests");
        draft.step(Phase::Apply, text, [actions, vec![Action::Confirm], start].concat());
    }
}

fn keep_volumes(draft: &mut Draft<'_>, set: &Set, field: &str, reason: &str) {
    let patch = json!({ "spec": { "persistentVolumeClaimRetentionPolicy": { field: "Retain" } } });
    let text = format!("Keep the volumes of {}, because a later step {reason}", set.name);
    draft.step(Phase::KeepVolumes, text, vec![set.patch(patch)]);
}

/// Installs the new manifests as a second cluster, and copies the data.
fn create_new_cluster(draft: &mut Draft<'_>) {
    draft.remove_changes();
    let Some(new) = draft.new.voters() else { return };
    let Some(old) = draft.old.source() else {
        let text = "Install the new manifests as a release with another name, and load a backup into it";
        return draft.step(Phase::Apply, text, vec![Action::Stop]);
    };
    draft.back_up(old);
    draft.backup.is_final = true;
    if old.is_same(new) || old.shares_labels(new) {
        let text = "Install the new manifests as a release with another name, and load the backup into it. If it has backup.automatic, \
                    set another path, or it overwrites the old cluster's backup";
        draft.step(Phase::Apply, text, vec![Action::Stop]);
    } else {
        preflight::check_manifests(draft);
        let apply = Action::Apply { manifests: draft.new_manifests(), helm: None, except: Vec::new() };
        draft.step(
            Phase::Apply,
            "Install the new manifests beside the old cluster",
            vec![apply, new.wait_until_ready()],
        );
        draft.restore(new);
    }
    draft.step(Phase::Reminder, "Switch the clients to the new cluster", Vec::new());
    let text = "Delete the old release. Keep its claims until you are sure that you don't need the old data";
    draft.step(Phase::Reminder, text, Vec::new());
}

/// Waits until all pods that start are Ready, and those that are deleted are gone.
fn wait_for_pods(draft: &mut Draft<'_>) {
    let (mut replace, mut actions) = (Vec::new(), Vec::new());
    for set in &draft.actual.new.sets {
        let Some(old) = draft.actual.old.find(set) else {
            actions.extend(set.is_rqlite().then(|| set.wait_until_ready()));
            continue;
        };
        let is_replaced = draft.change_of(set).is_some_and(ObjectChange::is_refused);
        let is_stopped = draft.method == Method::StopPods && old.is_rqlite();
        if [old, set].iter().all(|set| set.replicas == Some(0)) {
            continue;
        }
        if !(set.replicas != old.replicas || draft.changes_pods(set) || is_replaced || is_stopped) {
            continue;
        }
        if let Strategy::Rolling { partition } = set.strategy {
            if set.has_more_claims(old) && !is_stopped {
                replace.push(set.with_replicas(pods_before_apply(draft, old, set)).replace_pods_upwards());
            }
            // A new StatefulSet has no earlier revision, so it would count as rolled out before the update begins.
            if let (true, 0, Some(pods @ 1..)) = (is_replaced && draft.changes_pods(set), partition, set.replicas) {
                actions.push(Condition::field(set.object(), ".status.updatedReplicas", &pods).wait());
            }
        }
        actions.extend(set.replicas.filter(|to| *to > 0 && Some(*to) < old.replicas).map(|to| set.wait_for_count(to)));
        actions.push(set.wait_until_ready());
    }
    if !replace.is_empty() {
        let text = "Delete the pods one after the other: Kubernetes can't add volumes to a pod that runs, and stops at the first one \
                    that lacks them";
        draft.step(Phase::ByHand, text, replace);
    }
    if !actions.is_empty() {
        let are_stopped = draft.actual.new.sets.iter().all(|set| set.replicas == Some(0));
        let text = if are_stopped { "Wait until all pods have stopped" } else { "Wait until all pods are Ready" };
        draft.step(Phase::Wait, text, actions);
    }
}
