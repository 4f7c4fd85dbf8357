//! Recognizes the changes that need no healthy cluster: larger volumes, and more memory, larger stacks or the parallel formation during an outage.
//! Also a new pod template, while the pods wait on volumes from another release.
//!
//! Their steps neither check nor delete pods. `final_wait` then waits for the pods that can run.

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::{ChangedField, ClaimField, PodField};
use rqchart_core::plan::{Action, Condition, Consequence, ConsequenceKind, Fate, ObjectChange, Plan, PlanVerdict};
use serde_json::Value;

use super::differences::{BROKEN, change_of, final_step, is_harmless_drift};
use super::during_repair::{is_under_repair, keeps_annotations};
use super::more_memory::Cure;
use super::volume_sizes::small_volumes;
use crate::connect::kubernetes::{is_readers, of_kind, ordinal, runs_rqlite};
use crate::observe::inventory::Inventory;
use crate::observe::observation::REPLICAS_BEFORE_RESTORE;

/// The consequences that these changes can have, apart from safe ones.
const EXPECTED: [ConsequenceKind; 4] = [
    ConsequenceKind::VolumeExpansion,
    ConsequenceKind::ClaimsDiffer,
    ConsequenceKind::ImmutableField,
    ConsequenceKind::WritePause,
];

const PARALLEL: ChangedField = ChangedField::PodManagement { is_parallel: true };

/// Whether a plan is one of these repairs, and changes nothing else. `kept` is that of the journal.
pub(crate) fn is_possible(plan: &Plan, found: &Inventory, kept: &[Value], time: Timestamp) -> bool {
    let outage = Outage { plan, found, cures: find_cures(plan, found, time) };
    let is_repair =
        outage.enlarges_volumes() || !outage.cures.is_empty() || plan.objects.iter().any(|it| outage.ends_order(it));
    is_repair
        && found.owner.is_none()
        && plan.objects.iter().all(|object| outage.only_helps(object))
        && plan.consequences.iter().all(|consequence| outage.expects(consequence))
        && !outage.may_lose_disk()
        && !outage.forgets_repair(kept)
}

/// Returns what a plan gives to an rqlited that has exited for the lack of it, and keeps the cluster broken.
fn find_cures(plan: &Plan, found: &Inventory, time: Timestamp) -> Vec<Cure> {
    if !plan.consequences.iter().any(|it| BROKEN.contains(&it.id)) {
        return Vec::new();
    }
    let mut cures = Vec::new();
    for object in plan.objects.iter().filter(|object| live_set(found, object).is_some_and(runs_rqlite)) {
        let pods: Vec<_> = found.pods.iter().filter(|pod| ordinal(&object.name, &pod.name).is_some()).collect();
        for field in object.changed_fields() {
            if let Some((cure, container)) = Cure::find(&field)
                && pods.iter().any(|pod| cure.helps(container, pod, time))
            {
                cures.push(cure);
            }
        }
    }
    cures
}

fn live_set<'a>(found: &'a Inventory, object: &ObjectChange) -> Option<&'a Manifest> {
    of_kind(&found.objects, "StatefulSet").into_iter().find(|set| set.is_changed_by(object))
}

/// Whether the pods of a StatefulSet can restart without a quorum. Readers get their rows again.
fn survives_restart(set: &Manifest) -> bool {
    is_readers(set) || !set.as_set().is_ephemeral()
}

/// A plan for a cluster that may be broken.
struct Outage<'a> {
    plan: &'a Plan,
    found: &'a Inventory,
    cures: Vec<Cure>,
}

impl Outage<'_> {
    fn has(&self, kind: ConsequenceKind) -> bool {
        self.plan.consequences.iter().any(|it| it.id == kind)
    }

    fn sets(&self) -> impl Iterator<Item = &Manifest> {
        of_kind(&self.found.objects, "StatefulSet").into_iter()
    }

    /// Whether volumes grow, also if only an earlier run has asked for that.
    fn enlarges_volumes(&self) -> bool {
        self.has(ConsequenceKind::VolumeExpansion)
            || self.sets().any(|set| !small_volumes(set, &self.found.claims).is_empty())
    }

    /// Whether a StatefulSet gets the parallel formation. That restarts its pods, so they must keep their data, and have no quorum
    /// that a restart could cost.
    fn ends_order(&self, object: &ObjectChange) -> bool {
        self.has(ConsequenceKind::NoQuorum)
            && object.touches(|field| *field == PARALLEL)
            && live_set(self.found, object).is_none_or(|set| !set.as_set().is_ephemeral())
    }

    /// Whether an object stays, and each of its changes is a part of a repair.
    fn only_helps(&self, object: &ObjectChange) -> bool {
        // `kubectl scale` leaves the PodDisruptionBudget as it was. An alert contains the size of the volumes.
        let follows = matches!(object.known_kind(), "PodDisruptionBudget" | "PrometheusRule");
        matches!(object.change, Fate::Changed | Fate::Replaced)
            && (follows || object.touches_only(|field| self.helps(object, field)))
    }

    fn helps(&self, object: &ObjectChange, field: &ChangedField) -> bool {
        match field {
            ChangedField::ClaimTemplate { field: ClaimField::Size, .. } => true,
            ChangedField::Replicas { to: Some(count) } => self.replicas_before_restore(object) == Some(*count),
            ChangedField::PodManagement { .. } | ChangedField::Pod(PodField::FormationProbe) => self.ends_order(object),
            _ => self.is_part_of_cure(object, field) || is_harmless_drift(object, field),
        }
    }

    /// An unfinished restore has scaled the StatefulSet in, and the run leaves it so.
    fn replicas_before_restore(&self, object: &ObjectChange) -> Option<u32> {
        live_set(self.found, object)?.annotation(REPLICAS_BEFORE_RESTORE)?.parse().ok()
    }

    /// Other containers may get the same as the one that needs it, because one setting covers both the voters and the readers.
    fn is_part_of_cure(&self, object: &ObjectChange, field: &ChangedField) -> bool {
        Cure::find(field).is_some_and(|(cure, _)| self.cures.contains(&cure))
            && live_set(self.found, object).is_none_or(survives_restart)
    }

    fn expects(&self, consequence: &Consequence) -> bool {
        match consequence.id {
            _ if consequence.verdict == PlanVerdict::Safe => true,
            ConsequenceKind::RestartByHand => !self.cures.is_empty(),
            kind => BROKEN.contains(&kind) || EXPECTED.contains(&kind),
        }
    }

    /// A PVC that somebody has deleted goes with its pod.
    fn may_lose_disk(&self) -> bool {
        !self.plan.restarts.is_empty() && self.found.claims.iter().any(ObjectExt::is_terminating)
    }

    /// Whether an unfinished restore or recovery would lose its pods, or the annotations with its progress.
    fn forgets_repair(&self, kept: &[Value]) -> bool {
        self.sets().filter(|set| is_under_repair(set)).any(|set| {
            let is_replaced = change_of(&self.plan.objects, set) == Some(Fate::Replaced);
            !self.plan.restarts.is_empty() || is_replaced && !keeps_annotations(set, kept)
        })
    }
}

/// Whether a plan only restarts pods with their disks, and harms no data. That is safe for pods that have no leader and take no writes.
pub(super) fn only_restarts(plan: &Plan, found: &Inventory) -> bool {
    let sets = of_kind(&found.objects, "StatefulSet");
    let keeps_set = |object: &ObjectChange| {
        let only_restarts = object.touches_only(|field| field.is_in_pod() || field.is_metadata());
        !object.is_kind("StatefulSet") || object.change == Fate::Changed && only_restarts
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
        && sets.iter().copied().all(survives_restart)
        && !(found.claims.iter().any(ObjectExt::is_terminating) || sets.into_iter().any(is_under_repair))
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
        ) || matches!(action, Action::Delete { objects, .. } if objects.iter().all(|it| !it.is_kind("Pod")))
    };
    plan.steps.retain(|step| step.actions.iter().all(is_kept));
    plan.add_rollout(final_step(if has_moved_volumes {
        "Restart all pods. They wait for a recovery, so they have no quorum to lose"
    } else {
        "Restart crash-looping pods. Wait until the pods on working nodes are Ready, and their volumes have their size"
    }), &[]);
    for restart in &mut plan.restarts {
        restart.standing = None; // it assumes that all other pods are up
    }
}

#[cfg(test)]
mod tests {
    use rqchart::internal::plan::plan_direct;
    use rqchart::values::{Layer, merge};
    use rqchart::{Target, render};
    use rqchart_core::release::KubeVersion;
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;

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

    /// Returns a release whose StatefulSets have `ready` Ready pods.
    fn running(values: &str, ready: u32) -> Vec<Manifest> {
        let mut objects = render(values, &Target::default()).unwrap().objects();
        for set in objects.iter_mut().filter(|object| object.kind == "StatefulSet") {
            set.object = crate::connect::sent_object::for_server(set);
            set.object["metadata"]["uid"] = "1".into();
            set.object["status"] = json!({ "replicas": 3, "readyReplicas": ready });
        }
        objects
    }

    #[test]
    fn only_the_container_that_has_exited_can_be_cured() {
        let base =
            "metrics: {exporter: {enabled: true}}\nreaders: {replicas: 3}\nbackup: {scheduled: {schedule: '@daily'}}
extraEnv: [{name: RQCHART_THREAD_STACKS, value: small}]";
        let memory = "resources: {limits: {memory: 8Gi}}";
        let stacks = |value: &str| format!("extraEnv: [{{name: RQCHART_THREAD_STACKS, value: {value}}}]");
        let killed = json!({ "reason": "OOMKilled", "exitCode": 137 });
        let crashed = json!({ "exitCode": 2 });
        for (change, exit, expected) in [
            (memory, &killed, true),
            (memory, &crashed, false),
            ("resources: {limits: {memory: 512Mi}}", &killed, false),
            (&format!("metrics: {{exporter: {{{memory}}}}}"), &killed, false),
            (&format!("readers: {{{memory}}}"), &killed, false),
            (&format!("backup: {{scheduled: {{{memory}}}}}"), &killed, false),
            (&format!("{memory}\nmetrics: {{exporter: {{{memory}}}}}"), &killed, true),
            (&format!("{memory}\nrevision: a"), &killed, false),
            (&stacks("large"), &crashed, true),
            (&stacks("large"), &killed, false),
            (&stacks("tiny"), &crashed, false),
        ] {
            let layers = [base, change].map(|text| Layer::File { name: "values.yaml", text: text.as_bytes() });
            let wanted = render(&merge(&layers).values().to_string(), &Target::default()).unwrap().objects();
            let mut found = Inventory::example(running(base, 0), Vec::new());
            // A service mesh has put its proxy first.
            let containers =
                json!([{ "name": "proxy" }, { "name": "rqlite", "command": ["sh", "/etc/rqlite/start.sh"] }]);
            let statuses = json!([{ "name": "proxy" }, { "name": "rqlite", "state": { "terminated": exit } }]);
            found.pods.push(manifest(json!({
                "metadata": { "name": "rqlite-0" },
                "spec": { "containers": containers },
                "status": { "containerStatuses": statuses },
            })));
            let plan = plan_direct(&found.objects, &wanted, KubeVersion::DEFAULT);
            assert!(!plan.objects.is_empty(), "{change}");
            assert_eq!(is_possible(&plan, &found, &[], Timestamp::UNIX_EPOCH), expected, "{change}: {plan:#?}");
        }
    }

    #[test]
    fn large_stacks_are_found_beside_other_variables() {
        let [old, new] = ["small", "large"].map(|size| {
            let values = format!("extraEnv: [{{name: A}}, {{name: RQCHART_THREAD_STACKS, value: {size}}}]");
            render(&values, &Target::default()).unwrap().objects()
        });
        let plan = plan_direct(&old, &new, KubeVersion::DEFAULT);
        let fields: Vec<_> = plan.objects.iter().flat_map(ObjectChange::changed_fields).collect();
        assert_eq!(fields.iter().map(Cure::find).collect::<Vec<_>>(), [Some((Cure::LargeStacks, "rqlite"))]);
        assert_eq!(plan.verdict, PlanVerdict::Safe);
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
            let objects = running(old, ready);
            let wanted = render(new, &Target::default()).unwrap().objects();
            let mut plan = plan_direct(&objects, &wanted, KubeVersion::DEFAULT);
            let found = Inventory::example(objects, Vec::new());
            assert_eq!(is_possible(&plan, &found, &[], Timestamp::UNIX_EPOCH), expected, "{old} to {new}: {plan:#?}");
            shorten(&mut plan, false);
            let applies = plan.steps.iter().flat_map(|step| &step.actions).any(|it| matches!(it, Action::Apply { .. }));
            assert!(applies || !expected, "{new}");
        }
    }
}
