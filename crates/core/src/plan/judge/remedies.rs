//! The consequences and steps for the concerns of the caller.

use std::collections::HashSet;

use serde_json::{Value, json};

use super::joining::pods_before_apply;
use super::refused::{kept_disks, replaces_disks};
use crate::plan::draft::{Draft, Method, Phase};
use crate::plan::model::action::{Action, Condition};
use crate::plan::model::change::{Fate, ObjectChange};
use crate::plan::model::concern::{Concern, Remedy, intent_question};
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::role::ObjectRole;
use crate::plan::model::state::{DATABASE, Set, Strategy};
use crate::quorum::tolerated_losses;

/// Kinds whose change can't reach the pods of the database, so no restart would show a mistake.
const BESIDE_PODS: [&str; 10] = [
    "CronJob",
    "Deployment",
    "HTTPRoute",
    "HorizontalPodAutoscaler",
    "Ingress",
    "Job",
    "PodDisruptionBudget",
    "PodMonitor",
    "PrometheusRule",
    "TLSRoute",
];

const CHECK_CLIENTS: &str = "Check the log of the pods that have the change, and that your clients work";

pub(super) fn add(draft: &mut Draft<'_>) {
    let is_open = |concern: &&Concern| !concern.explained_by.iter().any(|kind| draft.has(*kind));
    let concerns: Vec<_> = draft.context.concerns.iter().filter(is_open).collect();
    for concern in &concerns {
        draft.add_about(concern.kind, Some(concern.object.clone()), concern.message.clone());
        match &concern.remedy {
            Remedy::KeepReplicas(workload) => {
                let text = format!("Keep the replicas of {workload} for its autoscaler");
                draft.step(Phase::Claims, text, vec![Action::ForgetReplicas { set: workload.clone() }]);
            }
            Remedy::CreateSecrets { set, names, command } => {
                draft.confirm(Phase::Guard, &format!("Create the generated Secrets, unless they exist: {command}"));
                let exists = |name: &String| {
                    Condition::field(set.neighbor("Secret", name.clone()), ".metadata.name", name).check()
                };
                draft.step(Phase::Guard, "Check that the generated Secrets exist", names.iter().map(exists).collect());
            }
            Remedy::Stop(action) => draft.stop(action),
            Remedy::Confirm(text) if draft.asks_about(concern.kind) => draft.confirm(Phase::Guard, text),
            Remedy::OnePodFirst if concern.kind.is_lost_protection() => {
                draft.confirm(Phase::Guard, &intent_question(&concern.object, &concern.message));
            }
            _ => {}
        }
    }
    if draft.makes_new_cluster() {
        return; // the old cluster doesn't change
    }
    for (old, new) in draft.common_sets() {
        repair(draft, old, new);
        for concern in concerns.iter().filter(|concern| concern.is_about(old)) {
            match &concern.remedy {
                Remedy::EnlargeClaims { claims, size } => enlarge_claims(draft, old, claims, size),
                Remedy::RemoveAnnotation { claims, key } => {
                    let patch = json!({ "metadata": { "annotations": { key: null } } });
                    let text = format!("Remove the annotation {key} from the claims, because later changes outdate it");
                    draft.step(Phase::CleanUp, text, vec![patch_claims(old, claims, patch)]);
                }
                Remedy::RemovePartition if draft.method == Method::Apply => {
                    let text = format!("Remove the partition of {}, which holds back its update", old.name);
                    draft.step(Phase::RollOut, text, vec![new.remove_partition(), new.wait_until_ready()]);
                }
                _ => {}
            }
        }
    }
    let unknown: Vec<_> = concerns.iter().filter(|concern| concern.remedy == Remedy::OnePodFirst).collect();
    if !unknown.is_empty() {
        let application: HashSet<_> =
            draft.objects.iter().filter(|it| it.is_application()).map(ObjectChange::reference).collect();
        let is_beside_pods = |object: &str| {
            application.contains(object) || object.split_once('/').is_some_and(|(kind, _)| BESIDE_PODS.contains(&kind))
        };
        let needs_backup = draft.actual.runs_before() || !unknown.iter().all(|concern| concern.leaves_disks_alone);
        canary(draft, unknown.iter().any(|concern| !is_beside_pods(&concern.object)), needs_backup);
    }
    if concerns.iter().any(|concern| concern.remedy == Remedy::RestartPods) {
        restart_pods(draft);
    }
}

fn enlarge_claims(draft: &mut Draft<'_>, set: &Set, claims: &[String], size: &str) {
    let patch = json!({ "spec": { "resources": { "requests": { "storage": size } } } });
    let text = format!("Enlarge the claims to the {size} of their template");
    draft.step(Phase::Prepare, text, vec![patch_claims(set, claims, patch)]);
}

fn patch_claims(set: &Set, claims: &[String], patch: Value) -> Action {
    Action::Patch { objects: claims.iter().map(|claim| set.claim_object(claim.clone())).collect(), patch }
}

/// Replaces pods that aren't Ready. Kubernetes would wait for them, whatever the new manifests say.
fn repair(draft: &mut Draft<'_>, old: &Set, new: &Set) {
    let Some(broken) = draft.broken_pods(old).filter(|_| !draft.has(ConsequenceKind::Recovery)) else { return };
    let last = old.pod(old.replicas.unwrap_or(1).saturating_sub(1));
    let gets_new_disks = draft.change_of(old).is_some_and(|change| replaces_disks(change, old, new));
    let keeps_disks = old.has_claims() && new.has_claims();
    let has_quorum = !draft.has(ConsequenceKind::NoQuorum);
    // An update starts at the last pod. If another one is down, too, too few others may have the data.
    let may_lose_data = old.voting() > 0 && !keeps_disks && !(has_quorum && broken == [last]);
    if draft.objects.is_empty() || may_lose_data || gets_new_disks && !has_quorum {
        return draft.stop(&format!("repair the pods of {}, as rqchart status advises", old.name));
    }
    if draft.has(ConsequenceKind::PodsNotReady) || !has_quorum {
        draft.confirm(Phase::Guard, "Make sure that this change repairs the pods that aren't Ready");
    }
    if broken.is_empty() || draft.method == Method::StopPods {
        return;
    }
    // Without a partition, Kubernetes gives the old template to a pod that is deleted before its turn.
    let mut actions = Vec::from_iter(new.updates_all_pods().then(|| new.set_partition(0)));
    if gets_new_disks && broken.len() <= tolerated_losses(old.voting()) as usize {
        let kept = draft.change_of(old).map_or_default(|change| kept_disks(change, old, new));
        let differing = broken.iter().filter(|pod| kept.iter().all(|ordinal| old.pod(*ordinal) != **pod));
        let claims: Vec<_> = differing.map(|pod| old.claim_object(format!("{DATABASE}-{pod}"))).collect();
        actions.extend((!claims.is_empty()).then_some(Action::DeleteClaims { claims }));
    }
    actions.push(Action::Delete { objects: broken.iter().map(|pod| old.pod_object(pod.clone())).collect() });
    actions.push(new.wait_until_ready());
    actions.extend(new.updates_all_pods().then(|| new.remove_partition()));
    let text = format!("Delete {}. The new manifests reach a pod that isn't Ready only that way", broken.join(", "));
    draft.step(Phase::Repair, text, actions);
}

/// Adds a backup and a canary for a change with an unknown effect.
fn canary(draft: &mut Draft<'_>, reaches_pods: bool, needs_backup: bool) {
    let Some((old, new)) = draft.voters() else {
        return draft.confirm(Phase::Guard, "Check the changes whose effect rqchart can't tell");
    };
    // A backup needs a leader.
    if needs_backup && !draft.has(ConsequenceKind::NoQuorum) && !draft.has(ConsequenceKind::Recovery) {
        draft.back_up(old);
    }
    // Probes with a new password fail in the pods that a partition holds back, so Kubernetes restarts those.
    let breaks_probes = draft.changed_secret("probe-password").is_some();
    let keeps_running = draft.method < Method::StopPods && draft.broken_pods(old).is_none() && !breaks_probes;
    let mut updated = draft.common_sets();
    updated.retain(|(old, new)| new.is_rqlite() && draft.changes_pods(old));
    for (old, new) in &updated {
        let Some(last) = last_pod(draft, old, new) else { continue };
        let pod = new.pod(last);
        if keeps_running && last > 0 && new.updates_all_pods() && !new.has_more_claims(old) {
            draft.canaries.push((new, last));
            let text = format!("Wait for the canary {pod}, which gets the change first, and watch that it stays Ready");
            draft.step(Phase::Canary, text, vec![new.wait_until_ready(), stays_up(new, pod)]);
            draft.step(
                Phase::RollOut,
                format!("Let Kubernetes update the other pods of {}", new.name),
                vec![new.remove_partition()],
            );
        } else if !matches!(new.strategy, Strategy::Rolling { partition } if partition > last) {
            draft.step(Phase::Verify, format!("Watch that {pod} stays Ready"), vec![stays_up(new, pod)]);
        }
    }
    let can_restart = keeps_running && reaches_pods && updated.is_empty() && tolerated_losses(new.voting()) > 0;
    if let Some(pod) = last_pod(draft, old, new).filter(|_| can_restart).map(|last| new.pod(last)) {
        let text = format!("Restart {pod}, and watch that it stays Ready: some mistakes show only when a pod starts");
        draft.step(Phase::Verify, text, vec![new.replace_pod(pod.clone()), new.wait_for_pods(), stays_up(new, pod)]);
    }
    check_services(draft, new);
    draft.confirm(if draft.canaries.is_empty() { Phase::Verify } else { Phase::Canary }, CHECK_CLIENTS);
}

/// Sends requests through the Service for clients, if it has changed.
fn check_services(draft: &mut Draft<'_>, voters: &Set) {
    for object in
        draft.objects_with(ObjectRole::ClientService).into_iter().filter(|object| object.change != Fate::Removed)
    {
        let service = voters.object().neighbor("Service", object.name.clone());
        let answers = Condition::Answers { cluster: voters.endpoint(), service };
        draft.step(Phase::Verify, format!("Check that {} answers", object.reference()), vec![answers.wait()]);
    }
}

/// The highest ordinal that exists before and after the change.
fn last_pod(draft: &Draft<'_>, old: &Set, new: &Set) -> Option<u32> {
    pods_before_apply(draft, old, new)?.checked_sub(1)
}

fn stays_up(set: &Set, pod: String) -> Action {
    Condition::Stable { pod: set.pod_object(pod) }.wait()
}

/// Restarts the pods that don't restart by themselves.
fn restart_pods(draft: &mut Draft<'_>) {
    for (old, new) in draft.common_sets() {
        if !new.is_rqlite() || draft.changes_pods(old) || draft.method == Method::StopPods || new.replicas == Some(0) {
            continue;
        }
        if !new.has_claims() && new.voting() > 0 && tolerated_losses(new.voting()) == 0 {
            let text = "a restart deletes the data of these pods. Change `revision` together with this";
            return draft.stop(text);
        }
        draft.step(Phase::Restart, "Restart the pods one after the other", vec![new.replace_pods()]);
    }
}
