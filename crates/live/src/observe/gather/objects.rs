//! Reads the facts about a StatefulSet, its pods and their claims from the objects.

use std::collections::BTreeSet;

use k8s_openapi::jiff::{SignedDuration, Timestamp};
use rqchart::Manifest;
use rqchart::internal::plan::unready_reason;
use rqchart::internal::views::{ClaimView, ContainerView, DATA_VOLUME, ObjectExt as _, millis};
use rqchart_core::internal::LARGE_STACKS;
use rqchart_core::internal::plan::{Set, SetRole};
use rqchart_core::internal::rqlited::is_true;
use serde_json::Value;

use crate::connect::kubernetes::ordinal;
use crate::observe::observation::{
    Claim, DIFFERS_AGAIN, FAILED_REPAIRS, Observation, Phase, RECOVERING, SeenPod, SeenSet, has_begun_load,
    replicas_before_restore,
};
use crate::observe::scheduler::{ZONE, has_lost_its_kubelet, has_reason};

/// The most pods of one StatefulSet that are looked for.
const MAX_PODS: u32 = 1000;
/// The claim template for the database.
/// How long after its grace period a kubelet may take to remove a pod.
const CLEANUP: SignedDuration = SignedDuration::from_secs(30);

pub(super) fn add_set(seen: &mut Observation, facts: &Set, set: &Manifest, pods: &[Manifest], claims: &[Manifest]) {
    let view = set.as_set();
    let (replicas, template) = (view.replicas(), view.data_claim_template());
    seen.sets.push(SeenSet {
        name: set.name.clone(),
        replicas,
        container: facts.container.clone(),
        extra_variables: extra_variables(view.rqlite_container()),
        read_connections: view.rqlite_container().flag("db-max-ro-conns").and_then(|count| count.parse().ok()),
        updates_all: view.is_rolling() && view.partition().unwrap_or(0) == 0,
        is_ordered: view.is_ordered(),
        has_claims: template.is_some(),
        is_paused: set.is_paused(),
        replicas_before_restore: replicas_before_restore(set),
        has_begun_load: has_begun_load(set),
        recovering: set.annotation(RECOVERING).map(str::to_owned),
        differs_again: set.annotation(DIFFERS_AGAIN).map(str::to_owned),
        failed_repairs: set.annotation(FAILED_REPAIRS).map_or_default(|it| it.split(',').map(str::to_owned).collect()),
    });
    let ordinal = |pod: &str| ordinal(&set.name, pod);
    let ordinals: BTreeSet<_> =
        (0..replicas.min(MAX_PODS)).chain(pods.iter().filter_map(|pod| ordinal(&pod.name))).collect();
    for ordinal in &ordinals {
        let name = format!("{}-{ordinal}", set.name);
        let pod = pods.iter().find(|pod| pod.name == name);
        let claim_from = |template: ClaimView<'_>| {
            let wanted = format!("{}-{name}", template.name());
            claims.iter().find(|claim| claim.name == wanted)
        };
        let claim = template.and_then(claim_from).zip(template);
        let others = view.claim_templates().filter(|other| other.name() != DATA_VOLUME);
        let size = match claim {
            Some((claim, _)) => &claim.status()["capacity"]["storage"],
            None => view.ephemeral_volume().size_limit(),
        };
        let missing = || SeenPod { unready: Some("missing".to_owned()), is_updated: true, ..SeenPod::default() };
        seen.pods.push(SeenPod {
            set: set.name.clone(),
            may_vote: matches!(facts.role, SetRole::Voters { max_voters } if *ordinal < max_voters),
            is_wanted: *ordinal < replicas,
            has_volume: if template.is_some() {
                claim.is_some_and(|(claim, _)| may_have_data(claim))
            } else {
                pod.is_some()
            },
            claim: claim.map(|(claim, template)| read_claim(claim, template)),
            other_claims: others.filter_map(|template| Some(read_claim(claim_from(template)?, template))).collect(),
            volume_bytes: bytes(size),
            has_never_started: pod.is_some_and(|pod| is_unused(pod, &facts.container, claim.map(|(claim, _)| claim))),
            name,
            ..pod.map_or_else(missing, |pod| read_pod(pod, set, &facts.container, seen.time))
        });
    }
    let owners =
        claims.iter().filter(|claim| may_have_data(claim)).filter_map(|claim| claim.name.strip_prefix("data-"));
    let kept = owners.filter(|pod| ordinal(pod).is_some_and(|ordinal| !ordinals.contains(&ordinal)));
    seen.kept_claims.extend(kept.map(str::to_owned));
}

/// The chart's own variables come first. They have the keys of stores, and turn large stacks on.
fn extra_variables(container: ContainerView<'_>) -> Vec<String> {
    let is_own = |name: &&str| {
        name.starts_with("RQCHART_BACKUP_")
            || name.starts_with("RQCHART_RESTORE_")
            || *name == LARGE_STACKS.0 && container.has_large_stacks()
    };
    container.env().filter_map(|variable| variable["name"].as_str()).skip_while(is_own).map(str::to_owned).collect()
}

fn read_pod(pod: &Manifest, set: &Manifest, container: &str, now: Timestamp) -> SeenPod {
    let view = pod.as_pod();
    let (rqlite, status) = (view.container(container), view.container_status(container));
    let phase = match status.waiting_reason() {
        _ if status.is_running() => Phase::Running,
        _ if pod.is_terminating() => Phase::Stopping,
        _ if status.is_terminated() => Phase::Failing,
        None | Some("ContainerCreating" | "PodInitializing") => Phase::Pending,
        Some(_) => Phase::Failing,
    };
    let deadline = pod.text("/metadata/deletionTimestamp").and_then(|time| time.parse::<Timestamp>().ok());
    SeenPod {
        phase,
        is_unschedulable: has_reason(pod, "Unschedulable"),
        is_terminating: deadline.is_some(),
        is_stuck_terminating: deadline.is_some_and(|deadline| now.duration_since(deadline) > CLEANUP),
        has_ended: matches!(pod.phase(), Some("Failed" | "Succeeded")),
        has_lost_its_kubelet: has_lost_its_kubelet(pod),
        unready: unready_reason(pod, container),
        is_updated: view.revision() == set.as_set().update_revision(),
        uid: pod.uid().to_owned(),
        restarts: status.restart_count(),
        node: view.node_name().map(str::to_owned),
        zone: pod.label(ZONE).map(str::to_owned),
        memory_limit: bytes(&rqlite.json()["resources"]["limits"]["memory"]),
        local_disk_limit: bytes(&rqlite.json()["resources"]["limits"]["ephemeral-storage"]),
        local_disk_request: bytes(&rqlite.json()["resources"]["requests"]["ephemeral-storage"]),
        has_large_stacks: rqlite.has_large_stacks(),
        has_other_first_container: view.containers().next().is_some_and(|first| first.name() != container),
        checks_foreign_keys: rqlite.flag("fk").is_some_and(is_true),
        optimizes: rqlite.optimizes(),
        ..SeenPod::default()
    }
}

/// Whether a container has never run, and no earlier one has had its volume.
fn is_unused(pod: &Manifest, container: &str, claim: Option<&Manifest>) -> bool {
    let status = pod.as_pod().container_status(container);
    let has_run = !status.is_waiting() || status.json()["containerID"].is_string() || status.restart_count() > 0;
    !has_run && claim.is_none_or(|claim| was_made_for(claim, pod))
}

/// Whether a claim was created together with its pod, and has got an empty volume.
pub(crate) fn was_made_for(claim: &Manifest, pod: &Manifest) -> bool {
    let created = |object: &Manifest| object.creation_timestamp()?.parse::<Timestamp>().ok().map(Timestamp::as_second);
    pod.as_pod().claim_names().any(|name| name == claim.name)
        && created(pod).zip(created(claim)).is_some_and(|(pod, claim)| pod - claim <= 1)
        && PROVISIONED.iter().any(|key| claim.annotation(key).is_some())
        && claim.spec()["dataSourceRef"].is_null()
}

/// Annotations of a claim whose volume is provisioned. The scheduler sets the second, and a quick provisioner doesn't wait for the first.
const PROVISIONED: [&str; 2] = ["volume.kubernetes.io/storage-provisioner", "volume.kubernetes.io/selected-node"];

fn read_claim(claim: &Manifest, template: ClaimView<'_>) -> Claim {
    let view = claim.as_claim();
    let size = view.capacity().or_else(|| view.requested_size());
    let sizes = size.zip(template.requested_size()).filter(|(size, wanted)| size.millis() < wanted.millis());
    Claim {
        name: claim.name.clone(),
        too_small: sizes.map(|(size, wanted)| (size.to_string(), wanted.to_string())),
        is_provisioned: PROVISIONED.iter().any(|key| claim.annotation(key).is_some()),
        is_deleted: claim.is_terminating(),
        uid: claim.uid().to_owned(),
        volume: view.volume_name().map(str::to_owned),
        class: view.storage_class().map(str::to_owned),
        ..Claim::default()
    }
}

/// A claim that is being restored from a snapshot or a volume may not be bound before its pod starts.
fn may_have_data(claim: &Manifest) -> bool {
    let sources = ["volumeName", "dataSource", "dataSourceRef", "selector"];
    claim.phase() != Some("Lost") && sources.iter().any(|field| !claim.spec()[field].is_null())
}

pub(crate) fn bytes(value: &Value) -> Option<u64> {
    (millis(value)? / 1000).try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rqchart::internal::objects;

    #[test]
    fn either_annotation_marks_a_provisioned_volume() {
        for (key, expected) in [("storage-provisioner", true), ("selected-node", true), ("other", false)] {
            let metadata = format!("{{name: a, annotations: {{volume.kubernetes.io/{key}: b}}}}");
            let text = format!("{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {metadata}}}");
            let claim = &objects::parse_text("claim", &text).unwrap()[0];
            assert_eq!(read_claim(claim, ClaimView(&Value::Null)).is_provisioned, expected, "{key}");
        }
    }

    #[test]
    fn only_a_new_or_lost_claim_is_known_to_have_no_data() {
        for (fields, expected) in [
            ("spec: {volumeName: a}, status: {phase: Bound}", true),
            ("spec: {dataSource: {kind: VolumeSnapshot, name: a}}, status: {phase: Pending}", true),
            ("spec: {}, status: {phase: Pending}", false),
            ("spec: {volumeName: a}, status: {phase: Lost}", false),
        ] {
            let text = format!("{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: a}}, {fields}}}");
            assert_eq!(may_have_data(&objects::parse_text("claim", &text).unwrap()[0]), expected, "{fields}");
        }
    }
}
