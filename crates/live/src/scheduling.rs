//! Tells on which nodes the scheduler could put a pod. The resources that other pods use aren't counted.

use rqchart::Manifest;
use rqchart_core::settings::Quantity;
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::kubernetes::items;

pub(crate) const HOSTNAME: &str = "kubernetes.io/hostname";
pub(crate) const ZONE: &str = "topology.kubernetes.io/zone";
pub(crate) const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";

/// Whether a node has a condition, such as `Ready`.
pub(crate) fn has_condition(node: &Manifest, name: &str) -> bool {
    items(&node.object["status"]["conditions"]).any(|it| it["type"] == name && it["status"] == "True")
}

/// Returns why a node can't run a pod.
pub(crate) fn misfit(pod: &Value, manifest: &Manifest) -> Option<String> {
    let node = &manifest.object;
    let labels = &node["metadata"]["labels"];
    if let Some((key, value)) = entries(&pod["nodeSelector"]).find(|(key, value)| labels[key] != **value) {
        return Some(format!("the label {key}={} of nodeSelector is missing", value.as_str().unwrap_or_default()));
    }
    if !selects(&pod["affinity"]["nodeAffinity"][REQUIRED], manifest) {
        return Some("the required nodeAffinity doesn't match".to_owned());
    }
    let is_tolerated = |taint: &Value| {
        taint["effect"] == "PreferNoSchedule" || items(&pod["tolerations"]).any(|it| tolerates(it, taint))
    };
    if let Some(taint) = items(&node["spec"]["taints"]).find(|taint| !is_tolerated(taint)) {
        return Some(format!("the taint {} isn't tolerated", taint["key"].as_str().unwrap_or_default()));
    }
    let amount = |value: &Value| {
        Quantity::new(value.as_str().map_or_else(|| value.to_string(), str::to_owned)).map(|it| it.millis())
    };
    ["cpu", "memory"].into_iter().find_map(|resource| {
        let request = |container: &Value| {
            ["requests", "limits"].iter().find_map(|kind| amount(&container["resources"][kind][resource]))
        };
        let (requested, has) =
            (items(&pod["containers"]).filter_map(request).sum::<u128>(), &node["status"]["allocatable"][resource]);
        let has = Quantity::deserialize(has).ok().filter(|has| has.millis() < requested)?;
        Some(format!("the pod requests more {resource} than the node's {has}"))
    })
}

/// Whether a pod on a node can use a PersistentVolume.
pub(crate) fn reaches(node: &Manifest, volume: &Manifest) -> bool {
    selects(&volume.object["spec"]["nodeAffinity"]["required"], node)
}

/// Returns the labels of nodes in which all pods of a template must differ.
pub(crate) fn exclusive_keys(template: &Value) -> impl Iterator<Item = &str> {
    let is_about_itself = |term: &&Value| {
        term["labelSelector"].is_object() && matches(&term["labelSelector"], &template["metadata"]["labels"])
    };
    let terms = items(&template["spec"]["affinity"]["podAntiAffinity"][REQUIRED]);
    terms.filter(is_about_itself).filter_map(|term| term["topologyKey"].as_str())
}

/// Whether a node matches a node selector. Null matches all nodes.
fn selects(selector: &Value, node: &Manifest) -> bool {
    let (terms, labels) = (&selector["nodeSelectorTerms"], &node.object["metadata"]["labels"]);
    let fields = json!({ "metadata.name": node.name });
    !terms.is_array()
        || items(terms).any(|term| matches(term, labels) && items(&term["matchFields"]).all(|it| holds(it, &fields)))
}

fn entries(map: &Value) -> impl Iterator<Item = (&String, &Value)> {
    map.as_object().into_iter().flatten()
}

/// Whether labels match a label selector, or a term of a node selector.
fn matches(selector: &Value, labels: &Value) -> bool {
    entries(&selector["matchLabels"]).all(|(key, value)| labels[key] == *value)
        && items(&selector["matchExpressions"]).all(|it| holds(it, labels))
}

fn holds(expression: &Value, labels: &Value) -> bool {
    let label = &labels[expression["key"].as_str().unwrap_or_default()];
    let number = |value: &Value| value.as_str()?.parse::<i64>().ok();
    let numbers = number(label).zip(number(&expression["values"][0]));
    match expression["operator"].as_str().unwrap_or_default() {
        "In" => items(&expression["values"]).any(|value| value == label),
        "NotIn" => items(&expression["values"]).all(|value| value != label),
        "Exists" => !label.is_null(),
        "DoesNotExist" => label.is_null(),
        "Gt" => numbers.is_some_and(|(label, limit)| label > limit),
        "Lt" => numbers.is_some_and(|(label, limit)| label < limit),
        _ => true,
    }
}

fn tolerates(toleration: &Value, taint: &Value) -> bool {
    let text = |value: &'_ Value, key: &str| value[key].as_str().unwrap_or_default().to_owned();
    let is_any_or_same = |key: &str| text(toleration, key).is_empty() || text(toleration, key) == text(taint, key);
    let compares = matches!(text(toleration, "operator").as_str(), "" | "Equal");
    is_any_or_same("key")
        && is_any_or_same("effect")
        && (!compares || text(toleration, "value") == text(taint, "value"))
}
