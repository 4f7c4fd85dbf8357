//! Label selectors and node selectors. As in Kubernetes, an invalid requirement matches nothing.

use serde_json::Value;

use super::{Labels, ObjectExt, entries, items};

/// A label selector, with `matchLabels` and `matchExpressions`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Selector<'a>(pub &'a Value);

impl<'a> Selector<'a> {
    pub fn match_labels(self) -> &'a Labels {
        entries(&self.0["matchLabels"])
    }

    /// An empty selector matches all objects. A missing one matches none, but a NetworkPolicy takes it for an empty one.
    pub fn matches(self, labels: &Labels) -> bool {
        // Only node selectors compare numbers.
        let is_met = |it: &Value| it["operator"] != "Gt" && it["operator"] != "Lt" && meets(it, |key| labels.get(key));
        self.0.is_object() && has_labels(labels, self.match_labels()) && items(&self.0["matchExpressions"]).all(is_met)
    }
}

/// The required node affinity of a pod or a PersistentVolume, with `nodeSelectorTerms`.
#[derive(Debug, Clone, Copy)]
pub struct NodeSelector<'a>(pub &'a Value);

impl NodeSelector<'_> {
    /// A missing selector matches all nodes. Otherwise one term must match, and an empty term doesn't.
    pub fn matches<'n>(self, node: impl ObjectExt<'n>) -> bool {
        let is_match = |term: &Value| {
            let (mut labels, mut fields) = (items(&term["matchExpressions"]), items(&term["matchFields"]));
            labels.len() + fields.len() > 0
                && labels.all(|it| meets(it, |key| node.labels().get(key)))
                && fields.all(|it| meets(it, |key| node.metadata().get("name").filter(|_| key == "metadata.name")))
        };
        self.0.is_null() || items(&self.0["nodeSelectorTerms"]).any(is_match)
    }
}

/// Returns whether `labels` contain all of `required`, such as the selector of a Service.
pub fn has_labels(labels: &Labels, required: &Labels) -> bool {
    required.iter().all(|(key, value)| labels.get(key) == Some(value))
}

fn meets<'v>(requirement: &Value, lookup: impl Fn(&str) -> Option<&'v Value>) -> bool {
    let label = lookup(requirement["key"].as_str().unwrap_or_default());
    let number = |value: &Value| value.as_str()?.parse::<i64>().ok();
    let numbers = |limit: &Value| label.and_then(number).zip(number(limit));
    match (requirement["operator"].as_str(), items(&requirement["values"]).as_slice()) {
        (Some("In"), values) => label.is_some_and(|label| values.contains(label)),
        (Some("NotIn"), values @ [_, ..]) => label.is_none_or(|label| !values.contains(label)),
        (Some("Exists"), []) => label.is_some(),
        (Some("DoesNotExist"), []) => label.is_none(),
        (Some("Gt"), [limit]) => numbers(limit).is_some_and(|(label, limit)| label > limit),
        (Some("Lt"), [limit]) => numbers(limit).is_some_and(|(label, limit)| label < limit),
        _ => false,
    }
}
