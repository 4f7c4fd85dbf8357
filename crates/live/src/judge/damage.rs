//! Tells whether an object can still do its job. The planner finds its differences; this says which of them matter.

use rqchart::Manifest;
use rqchart::internal::has_port;
use rqchart::internal::views::{ContainerView, ObjectExt, entries, items};
use rqchart_core::internal::ChangedField;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::topology::{HTTP_PORT, RAFT_PORT};
use rqchart_core::plan::{FieldChange, ObjectChange};
use serde_json::Value;

use crate::connect::rqlite::Mounted;
use crate::observe::release_objects::requirements_of;

/// The kinds that decide where traffic goes, or which pods are protected, watched or scaled.
const ROUTING_KINDS: [&str; 8] = [
    "Service",
    "NetworkPolicy",
    "PodDisruptionBudget",
    "PodMonitor",
    "HorizontalPodAutoscaler",
    "Ingress",
    "HTTPRoute",
    "TLSRoute",
];

/// Whether a difference between a live object and its manifest keeps the object from its job. What others have added doesn't.
pub(crate) fn is_vital(object: &ObjectChange, change: &FieldChange) -> bool {
    let is_lost = match change.field() {
        ChangedField::Selector { is_removed } | ChangedField::Route { is_removed } => !is_removed,
        ChangedField::PortNumber { .. } => true,
        _ => false,
    };
    is_lost && ROUTING_KINDS.contains(&object.known_kind())
}

/// Returns the keys of a Secret or ConfigMap that have a value.
fn keys(object: &Manifest) -> impl Iterator<Item = &String> {
    let all = ["data", "stringData", "binaryData"].into_iter().flat_map(|field| entries(&object.object[field]));
    all.filter(|(_, value)| *value != "").map(|(key, _)| key)
}

/// Returns the keys that a manifest has, and its live object lacks.
pub(crate) fn lost_keys(live: &Manifest, manifest: &Manifest) -> Vec<String> {
    keys(manifest).filter(|key| keys(live).all(|other| other != *key)).cloned().collect()
}

/// Returns the keys that the pods of some StatefulSets need, and a Secret or ConfigMap lacks.
pub(crate) fn needed_keys(live: &Manifest, sets: &[Manifest]) -> Vec<String> {
    let is_this = |kind: &str, name: &str| live.is_kind(kind) && name == live.name;
    let required = requirements_of(sets).into_iter().filter(|it| is_this(&it.kind, &it.name));
    let mut needed: Vec<_> = required.flat_map(|it| it.keys).collect();
    for set in sets.iter().map(ObjectExt::as_set) {
        let container = set.rqlite_container();
        let files = Mounted::new(set.template(), container.name());
        let probes = entries(container.json()).values().flat_map(|probe| items(&probe["exec"]["command"]));
        let words = container.command().chain(container.args()).chain(probes.filter_map(Value::as_str));
        let origins = words.flat_map(|word| word.split(['=', ',', ' '])).filter_map(|path| files.origin(path));
        needed.extend(origins.filter(|(kind, name, _)| is_this(kind, name)).map(|(.., key)| key.to_owned()));
    }
    if sets.iter().any(|set| rqchart::internal::plan::scripts_of(set).is_some_and(|name| is_this("ConfigMap", name))) {
        let lines = entries(&live.object["data"]).values().filter_map(Value::as_str).flat_map(str::lines);
        let sourced = lines.filter_map(|line| line.strip_prefix(". \"")?.strip_suffix('"')?.rsplit('/').next());
        needed.extend(sourced.map(str::to_owned));
    }
    needed.retain(|key| live.object["data"][key].is_null() && live.object["binaryData"][key].is_null());
    needed.sort();
    needed.dedup();
    needed
}

/// Returns the labels in the selector of a Service that no pod of the release has, with the fewest for any StatefulSet.
pub(crate) fn stray_labels<'a>(service: &'a Manifest, sets: &[Manifest], pods: &[Manifest]) -> Vec<&'a String> {
    let candidates = sets.iter().map(|set| set.as_set().template().labels()).chain(pods.iter().map(ObjectExt::labels));
    let stray = candidates.map(|labels| {
        // Kubernetes adds the name to each pod.
        let selector = entries(&service.spec()["selector"]).iter().filter(|(key, _)| !key.ends_with("/pod-name"));
        selector.filter(|(key, value)| labels.get(*key) != Some(value)).map(|(key, _)| key).collect::<Vec<_>>()
    });
    stray.min_by_key(Vec::len).unwrap_or_default()
}

/// Returns why a Service doesn't lead to the pods.
pub(crate) fn dead_end(service: &Manifest, sets: &[Manifest], pods: &[Manifest]) -> Option<String> {
    if entries(&service.spec()["selector"]).is_empty() || !stray_labels(service, sets, pods).is_empty() {
        return Some("has a selector that matches no pod of the release".to_owned());
    }
    if sets.iter().any(|set| set.as_set().service_name() == Some(&service.name)) {
        return (service.spec()["publishNotReadyAddresses"] != true)
            .then(|| "lacks publishNotReadyAddresses".to_owned());
    }
    let templates = sets.iter().map(|set| set.as_set().template()).chain(pods.iter().map(ObjectExt::as_pod));
    let open: Vec<_> = templates.flat_map(|pod| pod.all_containers().flat_map(ContainerView::ports)).collect();
    let is_open = |target: &Value| {
        open.iter().any(|port| port["name"] != "raft" && [&port["name"], &port["containerPort"]].contains(&target))
    };
    let leads_there = items(&service.spec()["ports"]).any(|port| is_open(&port["targetPort"]));
    (!leads_there).then(|| "has no targetPort that the pods serve".to_owned())
}

/// Whether a NetworkPolicy admits nobody to one of rqlited's ports.
pub(crate) fn closes_port(policy: &Manifest) -> bool {
    let admits = |port| items(&policy.spec()["ingress"]).any(|rule| has_port(rule, port));
    policy.is_kind("NetworkPolicy") && ![(HTTP_PORT, "http"), (RAFT_PORT, "raft")].into_iter().all(admits)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn a_policy_is_read_as_kubernetes_reads_it() {
        for (ports, is_closed) in [
            (json!([{ "port": "http" }, { "port": 4002 }]), false),
            (json!([{ "port": 4000, "endPort": 4002 }]), false),
            (json!([{ "protocol": "TCP" }]), false),
            (json!([]), false),
            (json!([{ "port": 8000, "endPort": 9000 }]), true),
            (json!([{ "port": 4001 }, { "port": 4002, "protocol": "UDP" }]), true),
        ] {
            let policy = manifest(json!({ "kind": "NetworkPolicy", "spec": { "ingress": [{ "ports": ports }] } }));
            assert_eq!(closes_port(&policy), is_closed, "{ports}");
        }
    }
}
