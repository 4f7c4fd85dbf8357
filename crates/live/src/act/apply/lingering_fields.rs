//! Finds the fields that a manifest no longer has, and that the API server keeps anyway.

use rqchart::Manifest;
use rqchart::internal::plan::LAST_APPLIED;
use rqchart::internal::views::{ObjectExt as _, entries, items, named};
use rqchart_core::internal::kinds;
use rqchart_core::internal::plan::HasKind as _;
use serde_json::Value;

use crate::connect::kubernetes::Objects;
use crate::error::{Result, answered};

/// The server copies each of these fields of a pod into the other, so an apply that leaves one out removes neither.
const ACCOUNT: [&str; 2] = ["serviceAccountName", "serviceAccount"];

/// The fields of an object's `spec` that its last manifest had, and its new one lacks.
#[derive(Default)]
pub(super) struct RemovedFields {
    /// The keys, or names of list entries, that lead to each, and its last value.
    fields: Vec<(Vec<String>, Value)>,
    /// The JSON pointer of a pod's `spec` that loses its ServiceAccount.
    pod_without_account: Option<String>,
}

pub(super) fn find(live: &Manifest, new: &Manifest) -> RemovedFields {
    let old: Value = live.annotation(LAST_APPLIED).and_then(|text| text.parse().ok()).unwrap_or_default();
    let mut fields = Vec::new();
    collect(&old["spec"], new.spec(), &mut vec!["spec".to_owned()], &mut fields);
    // The number of pods stays for an autoscaler.
    fields.retain(|(path, _)| *path != ["spec", "replicas"]);
    let pod = kinds::find(new.known_kind()).and_then(|kind| Some(format!("{}/spec", kind.pod_template?)));
    let has_account =
        |object: &Value, pod: &str| object.pointer(pod).is_some_and(|it| ACCOUNT.iter().any(|key| it[key].is_string()));
    let pod_without_account = pod.filter(|pod| has_account(&old, pod) && !has_account(&new.object, pod));
    RemovedFields { fields, pod_without_account }
}

fn collect(old: &Value, new: &Value, path: &mut Vec<String>, fields: &mut Vec<(Vec<String>, Value)>) {
    let named_entries = items(old).filter_map(|entry| Some((entry["name"].as_str()?, entry)));
    for (key, value) in entries(old).iter().map(|(key, value)| (key.as_str(), value)).chain(named_entries) {
        path.push(key.to_owned());
        match child(new, key) {
            Value::Null if !value.is_null() && !value.is_object() => fields.push((path.clone(), value.clone())),
            new => collect(value, new, path, fields),
        }
        path.pop();
    }
}

fn child<'a>(parent: &'a Value, key: &str) -> &'a Value {
    if parent.is_array() { named(parent, key) } else { &parent[key] }
}

fn has(object: &Value, (path, value): &(Vec<String>, Value)) -> bool {
    path.iter().fold(object, |parent, key| child(parent, key)) == value
}

impl RemovedFields {
    /// Returns an object whose apply also removes the aliases of removed fields.
    pub(super) fn clear_aliases(&self, sent: &Value) -> Value {
        let mut sent = sent.clone();
        if let Some(pod) = self.pod_without_account.as_ref().and_then(|pod| sent.pointer_mut(pod)?.as_object_mut()) {
            pod.extend(ACCOUNT.map(|key| (key.to_owned(), "".into())));
        }
        sent
    }

    /// Returns a warning if the applied object still has such a field, and a new object wouldn't get it as a default.
    pub(super) async fn check(&self, kind: &Objects, applied: &Manifest, sent: &Value) -> Result<Option<String>> {
        let mut left: Vec<_> = self.fields.iter().filter(|field| has(&applied.object, field)).collect();
        if left.is_empty() {
            return Ok(None);
        }
        let mut copy = sent.clone();
        copy["metadata"]["name"] = "rqchart-defaults".into();
        let Ok(fresh) = answered(kind.clone().dry_run().create(&copy).await)? else { return Ok(None) };
        left.retain(|field| !has(&fresh.object, field));
        let paths: Vec<_> = left.iter().map(|(path, _)| path.join(".")).collect();
        Ok((!paths.is_empty()).then(|| {
            let (name, paths) = (applied.reference(), paths.join(", "));
            format!("{name} still has {paths}, although its manifest doesn't. Kubernetes or another tool keeps that")
        }))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::connect::sent_object::for_server;

    fn deployment(pod: &Value) -> Manifest {
        let spec = json!({ "template": { "spec": pod } });
        manifest(json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "a" }, "spec": spec }))
    }

    #[test]
    fn an_account_is_cleared_only_if_the_manifest_has_lost_it() {
        let [with, other, without] =
            [json!({ "serviceAccountName": "a" }), json!({ "serviceAccount": "b" }), json!({})]
                .map(|pod| deployment(&pod));
        for (old, new, expected) in
            [(&with, &without, true), (&other, &without, true), (&with, &other, false), (&without, &without, false)]
        {
            let sent = find(&manifest(for_server(old)), new).clear_aliases(&new.object);
            let is_cleared = ACCOUNT.iter().all(|key| sent["spec"]["template"]["spec"][key] == "");
            assert_eq!(is_cleared, expected, "{old:?} to {new:?}");
        }
    }

    #[test]
    fn removed_fields_are_found_in_named_entries() {
        let old = deployment(&json!({ "containers": [{ "name": "a" }, { "name": "b", "image": "c", "tty": true }] }));
        let new = deployment(&json!({ "containers": [{ "name": "a" }, { "name": "b", "image": "d" }] }));
        let fields = find(&manifest(for_server(&old)), &new).fields;
        assert_eq!(fields.iter().map(|it| it.0.join(".")).collect::<Vec<_>>(), ["spec.template.spec.containers.b.tty"]);
        assert_eq!([&old, &new].map(|it| has(&it.object, &fields[0])), [true, false]);
    }
}
