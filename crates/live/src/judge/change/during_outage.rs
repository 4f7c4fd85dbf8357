//! Recognizes the changes that need no healthy cluster: larger volumes, and more memory, larger stacks or the parallel formation during an outage.
//! Also a new pod template, while the pods wait on volumes from another release.
//!
//! Their steps neither check nor delete pods. `final_wait` then waits for the pods that can run.

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt;
use rqchart_core::plan::{Action, Condition, ConsequenceKind, Fate, FieldChange, ObjectChange, Plan, PlanVerdict};

use super::differences::{BROKEN, change_of, final_step, is_harmless_drift};
use super::during_repair::{is_under_repair, keeps_annotations};
use super::more_memory::helps_pods;
use super::volume_sizes::small_volumes;
use crate::connect::kubernetes::{is_readers, of_kind};
use crate::observe::inventory::Inventory;
use crate::observe::observation::REPLICAS_BEFORE_RESTORE;

/// The consequences that these changes can have, apart from safe ones.
const EXPECTED: [ConsequenceKind; 4] = [
    ConsequenceKind::VolumeExpansion,
    ConsequenceKind::ClaimsDiffer,
    ConsequenceKind::ImmutableField,
    ConsequenceKind::WritePause,
];

pub(crate) fn is_possible(plan: &Plan, found: &Inventory, kept: &[serde_json::Value], time: Timestamp) -> bool {
    let sets = of_kind(&found.objects, "StatefulSet");
    let has = |kind| plan.consequences.iter().any(|it| it.id == kind);
    let forgets_repair = |set: &&Manifest| {
        let is_replaced = change_of(&plan.objects, set) == Some(Fate::Replaced);
        is_under_repair(set) && (!plan.restarts.is_empty() || is_replaced && !keeps_annotations(set, kept))
    };
    let is_scaled_by_restore = |object: &ObjectChange, field: &FieldChange| {
        let before =
            sets.iter().find(|set| set.name == object.name).and_then(|set| set.annotation(REPLICAS_BEFORE_RESTORE));
        field.path == "spec.replicas" && before.is_some() && field.to.as_deref() == before
    };
    // The formation restarts pods. So they must keep their data, and have no quorum that a restart could cost.
    let ends_order = |object: &ObjectChange| {
        let keeps_data = |set: &&Manifest| !set.as_set().template().volume("data").exists();
        has(ConsequenceKind::NoQuorum)
            && sets.iter().filter(|set| set.name == object.name).all(keeps_data)
            && object.fields.iter().any(is_parallel)
    };
    let raises_memory = |field: &FieldChange| BROKEN.into_iter().any(has) && helps_pods(field, &found.pods, time);
    let lacks_memory = plan.objects.iter().flat_map(|object| &object.fields).any(raises_memory);
    let adds_memory = |object: &ObjectChange| {
        let may_restart = |set: &&Manifest| is_readers(set) || !set.as_set().template().volume("data").exists();
        sets.iter().filter(|set| set.name == object.name).all(may_restart) && object.fields.iter().any(raises_memory)
    };
    let only_helps = |object: &ObjectChange| {
        let helps = |field: &FieldChange| {
            let is_size =
                field.path.starts_with("spec.volumeClaimTemplates") && field.path.ends_with(".requests.storage");
            let is_formation = is_parallel(field) || field.path.contains(".readinessProbe");
            // `kubectl scale` leaves the PodDisruptionBudget as it was. An alert contains the size of the volumes.
            let follows = matches!(object.kind.as_str(), "PodDisruptionBudget" | "PrometheusRule");
            is_size
                || follows
                || is_scaled_by_restore(object, field)
                || raises_memory(field) && adds_memory(object)
                || is_formation && ends_order(object)
                || is_harmless_drift(object, field)
        };
        matches!(object.change, Fate::Changed | Fate::Replaced) && object.fields.iter().all(helps)
    };
    let is_expected = |kind| {
        BROKEN.contains(&kind) || EXPECTED.contains(&kind) || lacks_memory && kind == ConsequenceKind::RestartByHand
    };
    let grows =
        has(ConsequenceKind::VolumeExpansion) || sets.iter().any(|set| !small_volumes(set, &found.claims).is_empty());
    let may_lose_disk = !plan.restarts.is_empty() && found.claims.iter().any(ObjectExt::is_terminating);
    (grows || plan.objects.iter().any(|object| ends_order(object) || adds_memory(object)))
        && plan.objects.iter().all(only_helps)
        && plan.consequences.iter().all(|it| it.verdict == PlanVerdict::Safe || is_expected(it.id))
        && !(may_lose_disk || found.owner.is_some() || sets.iter().any(forgets_repair))
}

/// Whether a plan only restarts pods with their disks, and harms no data. That is safe for pods that have no leader and take no writes.
pub(super) fn only_restarts(plan: &Plan, found: &Inventory) -> bool {
    let sets = of_kind(&found.objects, "StatefulSet");
    let keeps_set = |object: &ObjectChange| {
        let is_of_pods = |it: &FieldChange| it.path.starts_with("spec.template") || it.path.starts_with("metadata");
        object.kind != "StatefulSet" || object.change == Fate::Changed && object.fields.iter().all(is_of_pods)
    };
    // The effect of another path for the uploads is unknown.
    let is_expected = |kind: ConsequenceKind| {
        BROKEN.contains(&kind) && !kind.may_lose_data()
            || kind.is_lost_protection()
            || [
                ConsequenceKind::RestartByHand,
                ConsequenceKind::WritePause,
                ConsequenceKind::UnknownEffect,
                ConsequenceKind::ClaimAbandoned,
            ]
            .contains(&kind)
    };
    !plan.objects.is_empty()
        && plan.objects.iter().all(keeps_set)
        && plan.consequences.iter().all(|it| it.verdict == PlanVerdict::Safe || is_expected(it.id))
        && sets.iter().all(|set| is_readers(set) || !set.as_set().template().volume("data").exists())
        && !(found.claims.iter().any(ObjectExt::is_terminating) || sets.into_iter().any(is_under_repair))
}

fn is_parallel(field: &FieldChange) -> bool {
    field.path == "spec.podManagementPolicy" && field.to.as_deref() == Some("Parallel")
}

/// Keeps only the steps that change PVCs and manifests.
pub(crate) fn shorten(plan: &mut Plan, has_moved_volumes: bool) {
    let is_kept = |action: &Action| {
        matches!(
            action,
            Action::Check { condition: Condition::Accepted { .. }, .. }
                | Action::Patch { .. }
                | Action::PatchClaims { .. }
                | Action::OrphanPods { .. }
                | Action::Apply { .. }
        ) || matches!(action, Action::Delete { objects, .. } if objects.iter().all(|it| it.kind != "Pod"))
    };
    plan.steps.retain(|step| step.actions.iter().all(is_kept));
    plan.add_rollout(final_step(if has_moved_volumes {
        "Restart all pods. They wait for a recovery, so they have no quorum to lose"
    } else {
        "Restart crash-looping pods. Wait until the pods on working nodes are Ready, and their volumes have their size"
    }));
    for restart in &mut plan.restarts {
        restart.standing = None; // it assumes that all other pods are up
    }
}

#[cfg(test)]
mod tests {
    use rqchart::plan::plan_direct;
    use rqchart::{Target, render};
    use rqchart_core::release::KubeVersion;
    use serde_json::json;

    use super::*;

    #[test]
    fn pods_on_moved_volumes_get_only_a_new_template() {
        let uploads = "backup: {automatic: {s3: {bucket: copies, path: a}}}";
        for (old, new, expected) in [
            (uploads, "", true),
            ("", uploads, true),
            ("", "revision: a", true),
            ("", "", false),
            ("", "replicas: 5", false),
            ("", "rqlite: {foreignKeys: true}", false),
            ("", "membership: {recovery: {survivor: 0, attempt: a}}", false),
            ("storage: {ephemeral: true}", "{storage: {ephemeral: true}, revision: a}", false),
        ] {
            let [old, wanted] = [old, new].map(|values| render(values, &Target::default()).unwrap().objects());
            let plan = plan_direct(&old, &wanted, KubeVersion::DEFAULT);
            assert_eq!(only_restarts(&plan, &Inventory::example(old, Vec::new())), expected, "{new}: {plan:#?}");
        }
    }

    #[test]
    fn only_more_space_and_the_end_of_the_order_need_no_healthy_cluster() {
        for (old, new, ready, expected) in [
            ("", "storage: {size: 20Gi}", 0, true),
            ("", "storage: {size: 20Gi}", 2, true),
            ("readers: {replicas: 3}", "{readers: {replicas: 3}, storage: {size: 20Gi}}", 0, true),
            (
                "metrics: {exporter: {enabled: true}, alerts: {enabled: true}}",
                "{metrics: {exporter: {enabled: true}, alerts: {enabled: true}}, storage: {size: 20Gi}}",
                0,
                true,
            ),
            ("", "formation: parallel", 0, true),
            ("", "{formation: parallel, storage: {size: 20Gi}}", 1, true),
            ("", "formation: parallel", 2, false),
            ("formation: parallel", "", 0, false),
            ("", "", 0, false),
            ("", "storage: {size: 5Gi}", 0, false),
            ("", "{storage: {size: 20Gi}, replicas: 5}", 0, false),
            ("", "{formation: parallel, revision: a}", 0, false),
            ("storage: {ephemeral: true}", "{storage: {ephemeral: true}, formation: parallel}", 0, false),
        ] {
            let [mut objects, wanted] = [old, new].map(|values| render(values, &Target::default()).unwrap().objects());
            for set in objects.iter_mut().filter(|object| object.kind == "StatefulSet") {
                set.object = crate::connect::sent_object::for_server(set);
                set.object["metadata"]["uid"] = "1".into();
                set.object["status"] = json!({ "replicas": 3, "readyReplicas": ready });
            }
            let mut plan = plan_direct(&objects, &wanted, KubeVersion::DEFAULT);
            let found = Inventory::example(objects, Vec::new());
            assert_eq!(is_possible(&plan, &found, &[], Timestamp::UNIX_EPOCH), expected, "{old} to {new}: {plan:#?}");
            shorten(&mut plan, false);
            let applies = plan.steps.iter().flat_map(|step| &step.actions).any(|it| matches!(it, Action::Apply { .. }));
            assert!(applies || !expected, "{new}");
        }
    }
}
