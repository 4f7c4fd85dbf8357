//! The steps that apply the new manifests with the method that the rules require.

use super::change::ObjectChange;
use super::consequence::ConsequenceKind;
use super::draft::{Draft, Method, Phase};
use super::joining::pods_before_apply;
use super::kubectl;
use super::state::{Set, SetRole, Strategy};

const GRACE: &str = "membership.grace=1h";

/// Adds the steps that every plan has: checks before the change, the change, and waiting for the result.
pub(super) fn add_steps(draft: &mut Draft<'_>) {
    if draft.makes_new_cluster() {
        return create_new_cluster(draft);
    }
    let changed = draft.common_sets().into_iter().filter(|(old, _)| draft.change_of(old).is_some());
    let commands: Vec<_> = changed.map(|(old, _)| kubectl::get(old)).collect();
    if !commands.is_empty() {
        draft.step(Phase::Check, "Check that all pods are Ready", commands);
    }
    if draft.method == Method::Apply {
        if is_major_upgrade(draft) {
            upgrade_with_new_manifests(draft);
        }
        draft.step(Phase::Apply, "Apply the new manifests", vec![draft.sources.new.apply()]);
    } else {
        if is_major_upgrade(draft) {
            upgrade_old_sets(draft);
        }
        replace_sets(draft);
    }
    wait_for_pods(draft);
}

fn is_major_upgrade(draft: &Draft<'_>) -> bool {
    draft.has(ConsequenceKind::MajorUpgrade) || draft.has(ConsequenceKind::UpgradeSkips)
}

/// Raises `membership.grace` for an upgrade after which removed members can't join again. Returns whether it did.
fn raise_grace(draft: &mut Draft<'_>, new: &Set) -> bool {
    let Some(old) = draft.old.voters().filter(|_| draft.has(ConsequenceKind::NoWayBack)) else { return false };
    // The old values have the old number of replicas.
    let settings = match (old.replicas, new.replicas) {
        (Some(from), Some(to)) if from != to => format!("{GRACE},replicas={to}"),
        _ => GRACE.to_owned(),
    };
    let existing = old.with_replicas(pods_before_apply(draft, old, new));
    let apply = draft.sources.old.apply_with(&settings);
    let commands = apply.map_or_else(Vec::new, |apply| {
        [apply].into_iter().chain(kubectl::remove_partition(old)).chain([kubectl::finish_update(&existing)]).collect()
    });
    let text =
        "Set membership.grace to 1h until the upgrade is complete: a member that is removed meanwhile can't join again";
    draft.step(Phase::ScaleOut, text, commands);
    true
}

/// A major upgrade that only needs `kubectl apply`: one pod is upgraded before the others.
fn upgrade_with_new_manifests(draft: &mut Draft<'_>) {
    let Some(set) = draft.new.voters() else { return };
    let raises_grace = raise_grace(draft, set);
    let last = set.replicas.unwrap_or(1).saturating_sub(1);
    let by_hand = set.strategy == Strategy::OnDelete;
    let mut settings: Vec<_> = raises_grace.then(|| GRACE.to_owned()).into_iter().collect();
    if !by_hand {
        settings.push(format!("updateStrategy.partition={last}"));
        // Existing readers are upgraded after the voters.
        let readers = draft.new.sets.iter().filter(|set| set.role == SetRole::Readers && draft.old.find(set).is_some());
        settings.extend(readers.filter_map(|set| Some(format!("readers.updateStrategy.partition={}", set.replicas?))));
    }
    if let Some(apply) = draft.sources.new.apply_with(&settings.join(",")).filter(|_| last > 1) {
        let delete = by_hand.then(|| kubectl::delete_pod(set, &set.pod(last)));
        let commands = [apply].into_iter().chain(delete).chain([kubectl::wait_until_ready(set)]).collect();
        upgrade_one_pod(draft, set, last, commands);
    }
    if let Some(apply) = draft.sources.new.apply_with(GRACE).filter(|_| raises_grace) {
        upgrade_other_pods(draft, vec![apply, kubectl::finish_update(set)]);
    }
}

/// A major upgrade that needs more than `kubectl apply`: only the version changes first.
fn upgrade_old_sets(draft: &mut Draft<'_>) {
    let Some((old, new)) = draft.old.voters().zip(draft.new.voters()) else { return };
    let existing = old.with_replicas(pods_before_apply(draft, old, new));
    raise_grace(draft, new);
    let last = existing.replicas.unwrap_or(1).saturating_sub(1);
    let set_image = kubectl::set_image(old, &new.image);
    let mut commands = match old.strategy {
        _ if last < 2 => kubectl::update_image(&existing, &new.image),
        Strategy::OnDelete => {
            let delete = kubectl::delete_pod(old, &old.pod(last));
            upgrade_one_pod(draft, old, last, vec![set_image, delete, kubectl::wait_until_ready(&existing)]);
            vec![kubectl::finish_update(&existing)]
        }
        Strategy::Rolling { .. } => {
            let partition = kubectl::set_partition(old, last);
            upgrade_one_pod(draft, old, last, vec![partition, set_image, kubectl::wait_until_ready(&existing)]);
            vec![kubectl::set_partition(old, 0), kubectl::finish_update(&existing)]
        }
    };
    let readers = draft.common_sets().into_iter().filter(|(old, _)| old.role == SetRole::Readers);
    commands.extend(readers.flat_map(|(old, new)| kubectl::update_image(old, &new.image)));
    upgrade_other_pods(draft, commands);
}

fn upgrade_one_pod(draft: &mut Draft<'_>, set: &Set, ordinal: u32, commands: Vec<String>) {
    let pod = set.pod(ordinal);
    let text = format!("Upgrade {pod} alone. Check its log, the members and your clients before you go on");
    draft.step(Phase::Upgrade, text, commands);
}

fn upgrade_other_pods(draft: &mut Draft<'_>, commands: Vec<String>) {
    draft.step(Phase::Upgrade, "Upgrade the other pods", commands);
}

/// Replaces StatefulSets, while their pods run or while all are stopped.
fn replace_sets(draft: &mut Draft<'_>) {
    let stops = draft.method == Method::StopPods;
    let (mut stop, mut apply) = (Vec::new(), Vec::new());
    for (old, new) in draft.common_sets() {
        let is_replaced = draft.change_of(old).is_some_and(ObjectChange::is_refused);
        let is_stopped = stops && old.is_rqlite();
        if is_replaced && old.deletes_with_set {
            keep_volumes(draft, old, "whenDeleted", "deletes the StatefulSet");
        }
        if is_stopped && old.deletes_when_scaled {
            keep_volumes(draft, old, "whenScaled", "stops its pods");
        }
        if is_stopped {
            stop.extend([kubectl::scale(old, 0), kubectl::wait_until_stopped(old)]);
        }
        if is_replaced {
            apply.push(kubectl::orphan_pods(old));
        }
        if stops && new.replicas.is_none() && (is_replaced || is_stopped) {
            stop.push(format!("# {}: its autoscaler starts again when it is scaled to 1", old.name));
        }
    }
    if !(apply.is_empty() && stop.is_empty()) {
        let text = "If Argo CD or Flux manages the release, pause it until the last step is done, or it interferes: \
                    argocd app set NAME --sync-policy none, or flux suspend kustomization NAME";
        draft.step(Phase::Prepare, text, Vec::new());
    }
    if !stop.is_empty() {
        draft.step(Phase::Stop, "Stop all pods. Reads and writes fail until they are back", stop);
    }
    let text = match (apply.is_empty(), stops) {
        (true, _) => "Apply the new manifests",
        (false, true) => "Delete the StatefulSet, and create it again",
        (false, false) => {
            "Delete the StatefulSet without its pods, and create it again at once. Don't drain a node now: until the StatefulSet \
             is back, nothing replaces a lost pod"
        }
    };
    apply.push(draft.sources.new.apply());
    draft.step(Phase::Apply, text, apply);
}

fn keep_volumes(draft: &mut Draft<'_>, set: &Set, field: &str, reason: &str) {
    let patch = format!(r#"{{"spec":{{"persistentVolumeClaimRetentionPolicy":{{"{field}":"Retain"}}}}}}"#);
    let text = format!("Keep the volumes of {}, because a later step {reason}", set.name);
    draft.step(Phase::Prepare, text, vec![kubectl::patch(set, &patch)]);
}

/// Installs the new manifests as a second cluster, and copies the data.
fn create_new_cluster(draft: &mut Draft<'_>) {
    draft.remove_changes();
    let Some(new) = draft.new.voters() else { return };
    let Some(old) = draft.old.source() else {
        let text = "Install the new manifests as a release with another name, and load a backup into it";
        return draft.step(Phase::Apply, text, Vec::new());
    };
    draft.stop_writers();
    draft.back_up(old);
    if old.is_same(new) || old.shares_labels(new) {
        let text = "Install the new manifests as a release with another name, and load the backup into it. If it has backup.automatic, \
                    set another path, or it overwrites the old cluster's backup";
        draft.step(Phase::Apply, text, Vec::new());
    } else {
        let commands = vec![draft.sources.new.apply(), kubectl::wait_until_ready(new)];
        draft.step(Phase::Apply, "Install the new manifests beside the old cluster", commands);
        draft.restore(new);
    }
    draft.step(Phase::Members, "Compare the number of rows, and switch the clients to the new cluster", Vec::new());
    let text = "Delete the old release. Keep its claims until you are sure that you don't need the old data";
    draft.step(Phase::CleanUp, text, Vec::new());
}

/// Waits until all pods that start are Ready.
fn wait_for_pods(draft: &mut Draft<'_>) {
    let is_replaced = |set: &Set| draft.change_of(set).is_some_and(ObjectChange::is_refused);
    let starts_pods = |set: &&Set| match draft.old.find(set) {
        None => set.is_rqlite(),
        Some(old) => {
            let changes = set.replicas > old.replicas || draft.changes_pods(set) || is_replaced(set);
            set.strategy != Strategy::OnDelete && changes
        }
    };
    let (mut replace, mut commands) = (Vec::new(), Vec::new());
    for set in draft.new.sets.iter().filter(starts_pods) {
        if let Some(old) = draft.old.find(set).filter(|old| set.has_more_claims(old)) {
            replace.push(kubectl::replace_pods_upwards(set, pods_before_apply(draft, old, set)));
        }
        // A new StatefulSet has no earlier revision, so `rollout status` would return before the update begins.
        if let (true, Some(replicas), Strategy::Rolling { partition }) =
            (is_replaced(set) && draft.changes_pods(set), set.replicas, set.strategy)
        {
            // Kubernetes leaves out a status of 0.
            let updated = replicas.saturating_sub(partition);
            commands.extend((updated > 0).then(|| kubectl::wait_until_updated(set, updated)));
        }
        commands.push(kubectl::wait_until_ready(set));
    }
    if !replace.is_empty() {
        let text = "Delete the pods one after the other: Kubernetes can't add volumes to a pod that runs, and stops at the first one \
                    that lacks them";
        draft.step(Phase::Wait, text, replace);
    }
    if !commands.is_empty() {
        draft.step(Phase::Wait, "Wait until all pods are Ready", commands);
    }
}
