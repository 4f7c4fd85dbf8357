//! Reads the settings of pods and their disks from a StatefulSet.

use serde_json::{Value, json};

use super::draft::{Draft, Source, except, without};
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, ProbeView, StatefulSetView, items, list};

const SCHEDULING: &str = "nodeSelector tolerations priorityClassName topologySpreadConstraints";
const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED: &str = "preferredDuringSchedulingIgnoredDuringExecution";
/// The settings that readers can override.
const READER_SETTINGS: &str = "resources antiAffinity topologySpreadConstraints nodeSelector tolerations affinity priorityClassName updateStrategy \
                          podDisruptionBudget";

/// Reads what means the same in a StatefulSet of any chart. `claim` is the template for the database.
pub(super) fn read_common(draft: &mut Draft, set: &Manifest, claim: &Value) {
    let (pod, container) = (set.as_set().template().spec(), set.as_set().rqlite_container());
    draft.set_image("image", container);
    let secrets = list(pod, "/imagePullSecrets").map(|secret| secret["name"].clone());
    draft.set("image.pullSecrets", secrets.collect::<Value>());
    draft.set_whole("resources", &container.json()["resources"]);
    draft.copy("", pod, SCHEDULING);
    draft.copy("", pod, "schedulerName runtimeClassName hostAliases dnsPolicy dnsConfig hostUsers");
    draft.set("storage.ephemeral", claim.is_null());
    draft.set("storage.size", claim["spec"]["resources"]["requests"]["storage"].clone());
    draft.copy("storage", &claim["spec"], "storageClassName accessModes volumeAttributesClassName");
}

pub(super) fn read(draft: &mut Draft, source: Source<'_>) {
    read_set(draft, source, source.voters, "");
    let Some(set) = source.find("StatefulSet", "-readers") else { return };
    let mut readers = draft.clone();
    for key in READER_SETTINGS.split(' ').chain(["storage"]) {
        readers.0.as_object_mut().map(|map| map.shift_remove(key));
    }
    read_set(&mut readers, source, set, "-readers");
    draft.set("readers.replicas", set.spec()["replicas"].clone());
    for key in READER_SETTINGS.split(' ') {
        match readers.0.get(key) {
            Some(value) => draft.put(&format!("readers.{key}"), value.clone()),
            None if key == "nodeSelector" => draft.put("readers.nodeSelector", json!({})),
            None if key == "tolerations" => draft.put("readers.tolerations", json!([])),
            None => {}
        }
    }
    let storage = "size storageClassName retention ephemeral volumeAttributesClassName";
    draft.copy("readers.storage", &readers.0["storage"], storage);
    for key in ["podLabels", "podAnnotations"] {
        let own = without(&readers.0[key], &draft.0[key]);
        draft.set(&format!("readers.{key}"), own);
    }
    // Limits of readers can also be shares, so they are texts.
    for key in ["maxUnavailable", "minAvailable"] {
        if let Some(limit @ Value::Number(_)) = draft.0.pointer_mut(&format!("/readers/podDisruptionBudget/{key}")) {
            *limit = limit.to_string().into();
        }
    }
    if let Some(autoscaler) = source.find("HorizontalPodAutoscaler", "-readers") {
        read_autoscaler(draft, autoscaler.spec());
    }
}

fn read_set(draft: &mut Draft, source: Source<'_>, set: &Manifest, ending: &str) {
    let (view, spec) = (set.as_set(), set.spec());
    let (pod, metadata, container) =
        (view.template().spec(), view.template().metadata(), view.rqlite_container().json());
    let claim = view.claim_template("data").map_or(&Value::Null, |claim| claim.0);
    draft.set("topologySpreadConstraints", json!([]));
    read_common(draft, set, claim);
    read_storage(draft, view, claim);
    read_affinity(draft, &pod["affinity"], &spec["selector"]);
    draft.set("updateStrategy.type", spec["updateStrategy"]["type"].clone());
    draft.set("updateStrategy.partition", spec["updateStrategy"]["rollingUpdate"]["partition"].clone());
    draft.copy("", spec, "minReadySeconds revisionHistoryLimit");
    draft.copy("", pod, "terminationGracePeriodSeconds shareProcessNamespace readinessGates");
    draft.copy("", container, "terminationMessagePolicy");
    draft.set("extraEnvFrom", container["envFrom"].clone());
    draft.set_whole("podSecurityContext", &pod["securityContext"]);
    draft.set_whole("securityContext", &container["securityContext"]);
    let labels = without(&without(&metadata["labels"], &spec["selector"]["matchLabels"]), &draft.0["labels"]);
    draft.set("podLabels", except(&labels, |key| key == "rqchart/pods-of"));
    let is_generated = |key: &str| {
        key.starts_with("rqchart/") && key != "rqchart/auth-checksum" || key == "kubectl.kubernetes.io/restartedAt"
    };
    draft.set("podAnnotations", except(&metadata["annotations"], is_generated));
    draft.set("revision", metadata["annotations"]["rqchart/revision"].clone());
    read_hooks(draft, pod, container);
    match source.find("PodDisruptionBudget", ending) {
        Some(budget) => draft.set("podDisruptionBudget", budget.spec().clone()),
        None => draft.put("podDisruptionBudget", Value::Null),
    }
}

fn read_storage(draft: &mut Draft, set: StatefulSetView<'_>, claim: &Value) {
    let selector = &set.spec()["selector"]["matchLabels"];
    draft.set("storage.size", set.template().volume("data").size_limit().clone());
    draft.set("storage.retention", set.spec()["persistentVolumeClaimRetentionPolicy"].clone());
    draft.copy("storage", &claim["spec"], "selector dataSourceRef");
    draft.set("storage.labels", without(&claim["metadata"]["labels"], selector));
    draft.set("storage.annotations", claim["metadata"]["annotations"].clone());
    let other = |claim: &Value| {
        let metadata = &claim["metadata"];
        let (labels, annotations) =
            (without(&metadata["labels"], selector), except(&metadata["annotations"], |_| false));
        json!({ "name": metadata["name"], "labels": labels, "annotations": annotations, "spec": claim["spec"] })
    };
    let others = set.claim_templates().map(|other| other.0).filter(|other| *other != claim).map(other);
    draft.set("extraVolumeClaimTemplates", others.collect::<Value>());
}

/// Recognizes what `antiAffinity` renders. Anything else is the setting `affinity`.
fn read_affinity(draft: &mut Draft, affinity: &Value, selector: &Value) {
    let (mut strengths, mut terms) = (json!({}), json!({}));
    for (place, key, weight) in [("zone", "topology.kubernetes.io/zone", 100), ("host", "kubernetes.io/hostname", 50)] {
        let term = json!({ "topologyKey": key, "labelSelector": selector });
        let weighted = json!({ "weight": weight, "podAffinityTerm": term });
        strengths[place] = "none".into();
        for (strength, kind, entry) in [("hard", REQUIRED, term), ("soft", PREFERRED, weighted)] {
            if items(&affinity["podAntiAffinity"][kind]).any(|other| *other == entry) {
                strengths[place] = strength.into();
                terms[kind] = items(&terms[kind]).cloned().chain([entry]).collect();
            }
        }
    }
    if affinity.is_null() || *affinity == json!({ "podAntiAffinity": terms }) {
        draft.set("antiAffinity", strengths);
    } else {
        draft.set("affinity", affinity.clone());
    }
}

/// Sets the parts of a probe that differ from `base`, which was rendered without them. Readers have other defaults than voters.
pub(super) fn read_probe(draft: &mut Draft, source: Source<'_>, base: &[Manifest], name: &str) {
    let part = |set: &Manifest, name: &str, key: &str| match (&set.as_set().rqlite_container().json()[name], key) {
        (probe, "handler") => except(probe, |key| key.ends_with("Seconds") || key.ends_with("Threshold")),
        (probe, _) => probe[key].clone(),
    };
    let sets = base.iter().filter(|it| it.is_kind("StatefulSet"));
    let pairs: Vec<_> = sets
        .filter_map(|set| source.objects.iter().find(|it| it.kind == set.kind && it.name == set.name).zip(Some(set)))
        .collect();
    if source.container().json()[name].is_null() {
        return draft.put(name, Value::Null);
    }
    let has_older_scripts =
        source.find("ConfigMap", "-scripts").is_some_and(|scripts| scripts.object["data"]["linger.sh"].is_null());
    // As settings, the handler and the timeout of an older rqchart would stay for ever.
    let is_older_default = |sets: [&Manifest; 2]| {
        let [actual, base] = sets.map(|set| ProbeView(&set.as_set().rqlite_container().json()[name]));
        let has_usual_timeout = |needed| (Some(needed)..=base.timeout_seconds()).contains(&actual.timeout_seconds());
        has_older_scripts
            && actual.handler() != base.handler()
            && actual.needed_timeout(name).is_some_and(has_usual_timeout)
    };
    for key in ["handler", "initialDelaySeconds", "periodSeconds", "timeoutSeconds", "failureThreshold"] {
        let is_chosen = |&(actual, base): &(&Manifest, &Manifest)| {
            let is_older = matches!(key, "handler" | "timeoutSeconds") && is_older_default([actual, base]);
            part(actual, name, key) != part(base, name, key) && !is_older
        };
        if pairs.iter().any(is_chosen) {
            draft.set(&format!("{name}.{key}"), part(source.voters, name, key));
        }
    }
}

fn read_hooks(draft: &mut Draft, pod: &Value, container: &Value) {
    // The chart puts a pause before `preStop`, unless the grace period is too short for one.
    let mut hooks = except(&container["lifecycle"], |_| false);
    let has_pause = pod["terminationGracePeriodSeconds"].as_u64().is_none_or(|seconds| seconds >= 3);
    if let Some(Value::Array(command)) = hooks.pointer_mut("/preStop/exec/command").filter(|_| has_pause) {
        if command.get(2).and_then(Value::as_str).is_some_and(|script| script.ends_with(r#"; exec "$@""#))
            && command.len() >= 4
        {
            command.drain(..4);
        } else if command.len() == 2 && command[0] == "sleep" {
            hooks = except(&hooks, |key| key == "preStop");
        }
    }
    draft.set("lifecycle", hooks);
}

fn read_autoscaler(draft: &mut Draft, spec: &Value) {
    draft.copy("readers.autoscaling", spec, "minReplicas maxReplicas behavior");
    let mut metrics = list(spec, "/metrics").peekable();
    for (resource, setting) in
        [("cpu", "targetCPUUtilizationPercentage"), ("memory", "targetMemoryUtilizationPercentage")]
    {
        let is_share = |metric: &&Value| {
            let source = &metric["containerResource"];
            source["name"] == resource && source["container"] == "rqlite" && source["target"]["type"] == "Utilization"
        };
        let share =
            metrics.next_if(is_share).map(|metric| metric["containerResource"]["target"]["averageUtilization"].clone());
        draft.put(&format!("readers.autoscaling.{setting}"), share.unwrap_or_default());
    }
    draft.set("readers.autoscaling.metrics", metrics.cloned().collect::<Value>());
}
