//! Reads the annotations of Helm's hooks, as Helm does.

use rqchart_core::internal::kinds;

use super::views::ObjectExt as _;
use crate::Manifest;

pub(crate) const EVENTS: &str = "helm.sh/hook";
pub(crate) const WEIGHT: &str = "helm.sh/hook-weight";
pub(crate) const POLICIES: &str = "helm.sh/hook-delete-policy";

pub(crate) const KNOWN_EVENTS: [&str; 10] = [
    "pre-install",
    "post-install",
    "pre-upgrade",
    "post-upgrade",
    "pre-rollback",
    "post-rollback",
    "pre-delete",
    "post-delete",
    "test",
    "test-success",
];
pub(crate) const KNOWN_POLICIES: [&str; 3] = ["before-hook-creation", "hook-succeeded", "hook-failed"];

/// An object with the annotations of a hook. [`Parts`](crate::internal::parts::Parts) says whether it is one.
#[derive(Debug, Clone, Copy)]
pub struct Hook<'a>(pub &'a Manifest);

impl<'a> Hook<'a> {
    /// Returns the hooks of an event in the order in which they run: by weight, name and kind.
    pub fn of_event(hooks: &'a [Manifest], event: &str) -> Vec<Self> {
        let mut found: Vec<_> = hooks.iter().map(Self).filter(|hook| hook.has_event(event)).collect();
        found.sort_by_key(|hook| (hook.weight().unwrap_or(0), &hook.0.name, kinds::install_rank(&hook.0.kind)));
        found
    }

    /// Helm skips a hook altogether if one of its events is unknown.
    pub fn has_event(self, event: &str) -> bool {
        self.words(EVENTS).any(|it| it == event) && self.words(EVENTS).all(|it| KNOWN_EVENTS.contains(&&*it))
    }

    /// Whether it has a deletion policy. Without any, it has `before-hook-creation`.
    pub fn has_policy(self, policy: &str) -> bool {
        self.words(POLICIES).any(|it| it == policy)
            || self.0.annotation(POLICIES).is_none() && policy == KNOWN_POLICIES[0]
    }

    /// Whether it is a Job or a pod. All other hooks are done as soon as they exist.
    pub fn runs(self) -> bool {
        matches!((self.0.api_group(), &*self.0.kind), ("batch", "Job") | ("", "Pod"))
    }

    /// Returns for how many seconds a Job stays after its end.
    pub fn time_to_live(self) -> Option<u64> {
        self.0.spec()["ttlSecondsAfterFinished"].as_u64().filter(|_| self.runs())
    }

    /// Returns `None` unless the annotation is a whole number.
    pub(crate) fn weight(self) -> Option<i64> {
        self.0.annotation(WEIGHT)?.parse().ok()
    }

    /// Returns the entries of an annotation with a list.
    pub(crate) fn words(self, annotation: &str) -> impl Iterator<Item = String> + use<'a> {
        self.0.annotation(annotation).into_iter().flat_map(|list| list.split(',')).map(|it| it.trim().to_lowercase())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::objects::manifest;

    #[test]
    fn hooks_are_ordered_by_weight_name_and_kind() {
        let hooks = [
            ("Job", "b", "pre-install", "10"),
            ("Job", "c", " Pre-Install , pre-upgrade", "9"),
            ("Job", "a", "pre-install", "soon"),
            ("Secret", "a", "pre-install", "0"),
            ("Job", "z", "pre-install", "-1"),
            ("Job", "other", "post-install", "0"),
            ("Job", "misspelt", "pre-install,pre-update", "0"),
        ]
        .map(|(kind, name, events, weight)| {
            let metadata = json!({ "name": name, "annotations": { EVENTS: events, WEIGHT: weight } });
            manifest("", json!({ "apiVersion": "v1", "kind": kind, "metadata": metadata })).unwrap()
        });
        let order = Hook::of_event(&hooks, "pre-install").into_iter().map(|hook| hook.0.reference().to_string());
        assert_eq!(order.collect::<Vec<_>>(), ["Job/z", "Secret/a", "Job/a", "Job/c", "Job/b"]);
    }
}
