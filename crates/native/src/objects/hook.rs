//! Reads the annotations of Helm's hooks, as Helm does.

use rqchart_core::internal::kinds;
use serde_json::{Value, json};

use super::is_same;
use super::views::ObjectExt as _;
use crate::Manifest;

pub(crate) const EVENTS: &str = "helm.sh/hook";
pub(crate) const WEIGHT: &str = "helm.sh/hook-weight";
pub(crate) const POLICIES: &str = "helm.sh/hook-delete-policy";
const LOG_POLICIES: &str = "helm.sh/hook-output-log-policy";
/// The name of the `List` that a hook was an item of. It can be empty.
const LIST: &str = "rqchart/hook-list";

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
    ///
    /// Helm creates all items of a `List` before it waits for any. So they stay together, and their Jobs and pods come last.
    pub fn of_event(hooks: &'a [Manifest], event: &str) -> Vec<Self> {
        let mut found: Vec<_> = hooks.iter().map(Self).filter(|hook| hook.has_event(event)).collect();
        found.sort_by_key(|hook| {
            let (list, name) = (hook.0.annotation(LIST), hook.0.name.as_str());
            let place_in_list = list.map(|_| hook.runs());
            (hook.weight().unwrap_or(0), list.unwrap_or(name), place_in_list, kinds::install_rank(&hook.0.kind), name)
        });
        found
    }

    /// Helm skips a hook altogether if one of its events is unknown.
    pub fn has_event(self, event: &str) -> bool {
        self.words(EVENTS).any(|it| it == event) && self.words(EVENTS).all(|it| KNOWN_EVENTS.contains(&&*it))
    }

    /// Whether two hooks have an event in common.
    pub fn shares_event(self, other: Hook<'_>) -> bool {
        self.events().any(|event| other.events().any(|it| it == event))
    }

    /// Returns the events in its annotation, also unknown ones.
    pub(crate) fn events(self) -> impl Iterator<Item = String> + use<'a> {
        self.words(EVENTS)
    }

    /// Returns its version on the other side of a change, given an object there with its name. Hooks that share a name are told
    /// apart by their events.
    ///
    /// `None` if each object with that name is the version of another hook on its own side.
    pub(crate) fn counterpart<'o>(
        self,
        namesake: &'o Manifest,
        other_side: &'o [Manifest],
        own_side: &[Manifest],
    ) -> Option<&'o Manifest> {
        if self.events().next().is_none() || self.shares_event(Hook(namesake)) {
            return Some(namesake);
        }
        let is_pair = |own: &Manifest, other: &Manifest| is_same(own, other) && Hook(own).shares_event(Hook(other));
        let is_free = |other: &&Manifest| is_same(self.0, other) && !own_side.iter().any(|own| is_pair(own, other));
        other_side.iter().find(|other| is_pair(self.0, other)).or_else(|| other_side.iter().find(is_free))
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

/// Gives an item of a `List` the annotations of that list, if the list is a hook. Helm reads only those, and ignores the item's own.
pub(super) fn inherit(item: &mut Value, list: &Value) {
    let inherited = &list["metadata"]["annotations"];
    if !inherited[EVENTS].is_string() {
        return;
    }
    let Some(metadata) = item.get_mut("metadata").filter(|it| it.is_object()) else { return };
    if metadata["annotations"].is_null() {
        metadata["annotations"] = json!({});
    }
    let Some(annotations) = metadata["annotations"].as_object_mut() else { return };
    for key in [EVENTS, WEIGHT, POLICIES, LOG_POLICIES] {
        match inherited.get(key) {
            Some(value) => annotations.insert(key.to_owned(), value.clone()),
            None => annotations.shift_remove(key),
        };
    }
    annotations.insert(LIST.to_owned(), list["metadata"]["name"].as_str().unwrap_or_default().into());
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::objects::{manifest, parse_text};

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

    #[test]
    fn the_items_of_a_hook_are_hooks_and_its_jobs_come_last() {
        let text = "
apiVersion: v1
kind: List
metadata: {annotations: {helm.sh/hook: pre-upgrade, helm.sh/hook-weight: '2'}}
items:
  - {apiVersion: batch/v1, kind: Job, metadata: {name: a, annotations: {helm.sh/hook-delete-policy: hook-failed}}}
  - {apiVersion: example.com/v1, kind: Key, metadata: {name: z, annotations: {helm.sh/hook: test}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: b, annotations: {helm.sh/hook: pre-upgrade, helm.sh/hook-weight: '2'}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: c, annotations: {helm.sh/hook: pre-upgrade}}}";
        let objects = parse_text("", text).unwrap();
        let hooks = Hook::of_event(&objects, "pre-upgrade");
        assert_eq!(hooks.iter().map(|hook| &*hook.0.name).collect::<Vec<_>>(), ["c", "z", "a", "b"]);
        assert!(hooks.iter().all(|hook| hook.has_policy("before-hook-creation")));
    }
}
