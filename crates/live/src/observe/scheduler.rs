//! Tells on which nodes the scheduler could put a pod. The resources that other pods use aren't counted.

use std::collections::BTreeSet;

use rqchart::Manifest;
use rqchart::internal::views::{NodeSelector, ObjectExt as _, PodView, Selector, entries, items, quantity};
use serde_json::{Value, json};

pub(crate) const HOSTNAME: &str = "kubernetes.io/hostname";
pub(crate) const ZONE: &str = "topology.kubernetes.io/zone";
pub(crate) const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";

/// Whether a pod shows that its node isn't Ready. A kubelet changes both conditions, and the node controller only one.
pub(crate) fn has_lost_its_kubelet(pod: &Manifest) -> bool {
    pod.has_condition("ContainersReady") && !pod.has_condition("Ready") && !has_reason(pod, "ReadinessGatesNotReady")
}

/// Whether a condition of a pod has this reason.
pub(crate) fn has_reason(pod: &Manifest, reason: &str) -> bool {
    pod.conditions().any(|it| it["reason"] == reason)
}

/// Returns why a node can't run a pod.
pub(crate) fn misfit(pod: PodView<'_>, node: &Manifest) -> Option<String> {
    let mut required = entries(&pod.spec()["nodeSelector"]).iter();
    if let Some((key, value)) = required.find(|(key, value)| node.labels().get(*key) != Some(value)) {
        return Some(format!("the label {key}={} of nodeSelector is missing", value.as_str().unwrap_or_default()));
    }
    if !NodeSelector(&pod.spec()["affinity"]["nodeAffinity"][REQUIRED]).matches(node) {
        return Some("the required nodeAffinity doesn't match".to_owned());
    }
    let is_tolerated = |taint: &Value| {
        taint["effect"] == "PreferNoSchedule" || items(&pod.spec()["tolerations"]).any(|it| tolerates(it, taint))
    };
    if let Some(taint) = items(&node.spec()["taints"]).find(|taint| !is_tolerated(taint)) {
        return Some(format!("the taint {} isn't tolerated", taint["key"].as_str().unwrap_or_default()));
    }
    ["cpu", "memory"].into_iter().find_map(|resource| {
        let requested = pod.containers().filter_map(|it| it.request_millis(resource)).sum();
        let has = quantity(&node.status()["allocatable"][resource]).filter(|has| has.millis() < requested)?;
        Some(format!("the pod requests more {resource} than the node's {has}"))
    })
}

/// Whether a pod on a node can use a PersistentVolume.
pub(crate) fn reaches(node: &Manifest, volume: &Manifest) -> bool {
    NodeSelector(&volume.spec()["nodeAffinity"]["required"]).matches(node)
}

/// Returns the name or the label of the node that a local volume is a part of.
pub(crate) fn node_of(volume: &Manifest) -> Option<&str> {
    // Drivers for local disks have labels of their own, such as `topology.topolvm.io/node`.
    only_value(volume, &[HOSTNAME, "metadata.name", "/node", "/nodename", "/nodeid"])
}

pub(crate) fn zone_of(volume: &Manifest) -> Option<&str> {
    only_value(volume, &["/zone"])
}

/// Returns the value that a volume's affinity requires for a key with one of these endings, unless it allows several.
fn only_value<'a>(volume: &'a Manifest, endings: &[&str]) -> Option<&'a str> {
    let terms = &volume.spec()["nodeAffinity"]["required"]["nodeSelectorTerms"];
    let mut rules = items(&terms[0]["matchExpressions"]).chain(items(&terms[0]["matchFields"]));
    let is_key = |key: &str| endings.iter().any(|ending| key.ends_with(ending));
    let values = &rules.find(|rule| rule["operator"] == "In" && rule["key"].as_str().is_some_and(is_key))?["values"];
    values[0].as_str().filter(|_| values[1].is_null() && terms[1].is_null())
}

/// Returns the labels of nodes in which all pods of a template must differ.
pub(crate) fn exclusive_keys(template: PodView<'_>) -> impl Iterator<Item = &str> {
    let is_about_itself = move |term: &&Value| Selector(&term["labelSelector"]).matches(template.labels());
    let terms = items(&template.spec()["affinity"]["podAntiAffinity"][REQUIRED]);
    terms.filter(is_about_itself).filter_map(|term| term["topologyKey"].as_str())
}

/// Returns the nodes that may get another pod of a template. `taken` has the node of each pod that it has already.
pub(crate) fn allowed_nodes<'a>(
    template: PodView<'_>,
    nodes: &'a [Manifest],
    taken: &[&Manifest],
) -> Vec<&'a Manifest> {
    let pods_in = |key: &str, value: &str| taken.iter().filter(|node| node.label(key) == Some(value)).count() as u64;
    let mut allowed: Vec<_> = nodes.iter().filter(|node| misfit(template, node).is_none()).collect();
    for key in exclusive_keys(template) {
        allowed.retain(|node| node.label(key).is_none_or(|value| pods_in(key, value) == 0));
    }
    let rules = items(&template.spec()["topologySpreadConstraints"]);
    for rule in rules.filter(|rule| rule["whenUnsatisfiable"] == "DoNotSchedule") {
        // By default a zone counts even if all its nodes are down.
        let (key, mut pod) = (rule["topologyKey"].as_str().unwrap_or_default(), template.json().clone());
        if rule["nodeTaintsPolicy"] != "Honor" {
            pod["spec"]["tolerations"] = json!([{ "operator": "Exists" }]);
        }
        let domains: BTreeSet<_> = nodes
            .iter()
            .filter(|node| misfit(PodView(&pod), node).is_none())
            .filter_map(|node| node.label(key))
            .collect();
        let fewest = domains.iter().map(|value| pods_in(key, value)).min();
        let fewest = fewest.filter(|_| rule["minDomains"].as_u64() <= Some(domains.len() as u64)).unwrap_or(0);
        let limit = fewest + rule["maxSkew"].as_u64().unwrap_or(1);
        allowed.retain(|node| node.label(key).is_some_and(|value| pods_in(key, value) < limit));
    }
    allowed
}

fn tolerates(toleration: &Value, taint: &Value) -> bool {
    let text = |value: &'_ Value, key: &str| value[key].as_str().unwrap_or_default().to_owned();
    let is_any_or_same = |key: &str| text(toleration, key).is_empty() || text(toleration, key) == text(taint, key);
    let compares = matches!(text(toleration, "operator").as_str(), "" | "Equal");
    is_any_or_same("key")
        && is_any_or_same("effect")
        && (!compares || text(toleration, "value") == text(taint, "value"))
}

#[cfg(test)]
mod tests {
    use rqchart::{Target, render};

    use super::*;
    use crate::connect::kubernetes::{manifest, of_kind};

    #[test]
    fn a_dead_node_takes_no_pod_but_its_zone_counts() {
        let nodes = [("w", "a"), ("x", "a"), ("y", "b"), ("z", "c")].map(|(name, zone)| {
            let taints = if name == "z" { json!([{ "key": "node.kubernetes.io/unreachable", "effect": "NoSchedule" }]) } else { json!([]) };
            manifest(json!({ "metadata": { "name": name, "labels": { HOSTNAME: name, ZONE: zone } }, "spec": { "taints": taints } }))
        });
        let spread = format!(
            "topologySpreadConstraints: [{{topologyKey: {ZONE}, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}}]"
        );
        for (values, expected) in [
            ("", "wxy"),
            ("tolerations: [{operator: Exists}]", "wxyz"),
            ("antiAffinity: {host: hard}", "x"),
            (&spread, ""),
        ] {
            let objects = render(values, &Target::default()).unwrap().objects();
            let template = of_kind(&objects, "StatefulSet")[0].as_set().template();
            let allowed = allowed_nodes(template, &nodes, &[&nodes[0], &nodes[2]]);
            assert_eq!(allowed.iter().map(|node| node.name.as_str()).collect::<String>(), expected, "{values}");
        }
    }
}
