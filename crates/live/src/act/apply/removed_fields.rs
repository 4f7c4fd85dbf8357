//! Lets an apply remove the fields that the last manifest had and the new one lacks, as the plan says.
//!
//! The server keeps a field while another manager owns it. In a copied namespace, the tool that has created the objects owns all fields.
//!
//! A field that no manifest had stays, also inside a mapping that is removed. It goes with its entry of a list, or if the server refuses it
//! beside the new manifest, as it refuses the `timeoutSeconds` of a probe that has nothing to run.

use rqchart::Manifest;
use rqchart::internal::plan::LAST_APPLIED;
use rqchart::internal::views::{ObjectExt as _, entries, field_of, items};
use serde_json::{Map, Value, json};

use super::takeover::{add_fields, own_entry};
use crate::connect::kubernetes::{MANAGER, Objects};
use crate::connect::refusal::Refusal;
use crate::connect::sent_object::for_server;
use crate::error::{ErrorKind, Result, answered};

/// The keys that lead to a field, in the format `FieldsV1`.
type Path = Vec<String>;

/// The fields that others have set inside a mapping or list that the new manifest lacks.
struct Remainder {
    path: Path,
    value: Value,
}

/// Returns the patch that makes rqchart the only manager of the fields that must go. `None` if nobody else has one.
pub(super) async fn patch(objects: &Objects, live: &Manifest, new: &Manifest) -> Result<Option<Value>> {
    let Some(old) = live.annotation(LAST_APPLIED).and_then(|text| text.parse::<Value>().ok()) else { return Ok(None) };
    let mut removal = Removal::default();
    removal.patch(live, &old, &new.object);
    let remainders = std::mem::take(&mut removal.remainders);
    let sent = for_server(new);
    for Remainder { path, value } in remainders {
        let mut trial = sent.clone();
        insert(&mut trial, &path, value);
        if is_refused(objects, &trial).await? && !is_refused(objects, &sent).await? {
            removal.refused.push(path);
        }
    }
    Ok(removal.patch(live, &old, &new.object))
}

/// Whether [`patch`] may return one. This asks no server.
pub(super) fn may_need_patch(live: &Manifest, new: &Manifest) -> bool {
    let Some(old) = live.annotation(LAST_APPLIED).and_then(|text| text.parse::<Value>().ok()) else { return false };
    let mut removal = Removal::default();
    removal.patch(live, &old, &new.object).is_some() || !removal.remainders.is_empty()
}

/// Whether the server refuses an object by itself. It finds that the name is taken only in a valid one.
async fn is_refused(objects: &Objects, object: &Value) -> Result<bool> {
    let created = answered(objects.clone().dry_run().create(object).await)?;
    Ok(created.is_err_and(|error| error.kind() == ErrorKind::Refused && !Refusal::Taken.has_caused(&error)))
}

#[derive(Default)]
struct Removal {
    /// The mappings and lists that go with their remainders.
    refused: Vec<Path>,
    /// The remainders that stay.
    remainders: Vec<Remainder>,
}

/// One value in the object, in its last manifest and in the new one.
#[derive(Clone, Copy)]
struct Versions<'a> {
    live: &'a Value,
    old: &'a Value,
    /// `None` inside a value that is removed.
    new: Option<&'a Value>,
}

impl Removal {
    fn patch(&mut self, live: &Manifest, old: &Value, new: &Value) -> Option<Value> {
        let is_ours = |entry: &Value| entry["manager"] == MANAGER && entry["operation"] == "Apply";
        let (ours, mut entries): (Vec<_>, Vec<_>) = live.managed_fields().cloned().partition(is_ours);
        let versions = Versions { live: &live.object, old, new: Some(new) };
        let mut fields = json!({});
        // A manager that applies a field wants to keep it, and so does an autoscaler.
        for entry in entries.iter_mut().filter(|it| it["operation"] == "Update" && it["subresource"].is_null()) {
            add_fields(&mut fields, &self.take(&mut entry["fieldsV1"], &[], versions).into());
        }
        if fields == json!({}) {
            return None;
        }
        for entry in &ours {
            add_fields(&mut fields, &entry["fieldsV1"]);
        }
        entries.push(own_entry(&live.object, &fields));
        Some(json!({ "metadata": { "resourceVersion": live.resource_version(), "managedFields": entries } }))
    }

    /// Takes the fields that must go out of a set in the format `FieldsV1`, and returns them.
    fn take(&mut self, fields: &mut Value, path: &[String], parent: Versions<'_>) -> Map<String, Value> {
        let mut taken = Map::new();
        let Some(fields) = fields.as_object_mut() else { return taken };
        fields.retain(|key, inner| {
            let Some(old) = field_of(parent.old, key) else { return true };
            let live = field_of(parent.live, key).unwrap_or(&Value::Null);
            let versions = Versions { live, old, new: parent.new.and_then(|new| field_of(new, key)) };
            let path = [path, std::slice::from_ref(key)].concat();
            let is_removed = versions.new.is_none();
            if is_removed && (self.refused.contains(&path) || goes_as_a_whole(key, inner, versions)) {
                taken.insert(key.clone(), inner.take());
                return false;
            }
            let is_first_removed = is_removed && parent.new.is_some();
            if is_first_removed && self.remainders.iter().all(|known| known.path != path) {
                self.remainders.extend(remainder(live, old).map(|value| Remainder { path: path.clone(), value }));
            }
            let removed = self.take(inner, &path, versions);
            if removed.is_empty() {
                return true;
            }
            taken.insert(key.clone(), removed.into());
            *inner != json!({})
        });
        taken
    }
}

/// Whether a removed value goes with all that a manager has in it. `fields` are those of that manager.
fn goes_as_a_whole(key: &str, fields: &Value, Versions { live, old, .. }: Versions<'_>) -> bool {
    let is_entry = key.starts_with("k:");
    // A list such as `tolerations` has one owner for all entries. It stays if the manifest had none.
    let is_atomic = entries(fields).is_empty() && !is_empty(old);
    is_entry || is_atomic || remainder(live, old).is_none()
}

/// Returns the part of a live value that the last manifest didn't have.
fn remainder(live: &Value, old: &Value) -> Option<Value> {
    let rest = match live {
        _ if is_empty(old) => live.clone(),
        Value::Object(map) => {
            let rest = |(key, value): (&String, &Value)| Some((key.clone(), remainder(value, &old[key])?));
            Value::Object(map.iter().filter_map(rest).collect())
        }
        Value::Array(list) => {
            let is_old = |entry: &&Value| items(old).any(|old| has_fields(entry, old));
            list.iter().filter(|entry| !is_old(entry)).cloned().collect()
        }
        _ => Value::Null,
    };
    (!is_empty(&rest)).then_some(rest)
}

/// Whether a live entry of a list is one of a manifest, to which the server may have added defaults.
fn has_fields(live: &Value, old: &Value) -> bool {
    match old.as_object() {
        Some(_) if old["name"].is_string() => live["name"] == old["name"],
        Some(fields) => fields.iter().all(|(key, value)| has_fields(&live[key], value)),
        None => live == old,
    }
}

fn is_empty(value: &Value) -> bool {
    value.is_null() || *value == json!({}) || *value == json!([])
}

/// Sets a field whose parent exists.
fn insert(object: &mut Value, path: &[String], value: Value) {
    let Some((key, rest)) = path.split_first() else { return *object = value };
    let place = match (key.strip_prefix("f:"), &mut *object) {
        (Some(name), Value::Object(map)) => Some(map.entry(name).or_insert(Value::Null)),
        (Some(name), Value::Null) => Some(&mut object[name]),
        _ => {
            let entry = field_of(object, key).cloned();
            object.as_array_mut().into_iter().flatten().find(|it| Some(&**it) == entry.as_ref())
        }
    };
    if let Some(place) = place {
        insert(place, rest, value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::connect::kubernetes::tests::cluster;
    use crate::options::Options;

    /// Returns the fields of each manager after the patch. The server refuses a probe that has nothing to run.
    async fn managers(live: Value, others: &[Value], old: &Value, new: &Value) -> Option<Vec<Value>> {
        let server = cluster(Options::default(), |_, _, body| {
            let probe = &body["spec"]["containers"][0]["probe"];
            Some((if probe.is_object() && probe["exec"].is_null() { 422 } else { 200 }, body))
        });
        let metadata = json!({ "annotations": { LAST_APPLIED: old.to_string() }, "managedFields": others });
        let live = manifest(json!({ "metadata": metadata, "spec": live["spec"] }));
        let objects = server.api.all::<k8s_openapi::api::core::v1::Pod>();
        let patch = patch(&objects, &live, &manifest(new.clone())).await.unwrap()?;
        Some(items(&patch["metadata"]["managedFields"]).map(|entry| entry["fieldsV1"].clone()).collect())
    }

    fn update(fields: &Value) -> Value {
        json!({ "operation": "Update", "fieldsV1": fields })
    }

    #[tokio::test]
    async fn only_removed_fields_change_their_manager() {
        let [backup, tmp, added] = ["backup", "tmp", "added"].map(|name| format!("k:{}", json!({ "name": name })));
        let old = json!({ "spec": { "replicas": 3, "volumes": [{ "name": "backup" }, { "name": "tmp" }] } });
        let new = json!({ "spec": { "volumes": [{ "name": "tmp" }] } });
        let volumes = |volumes: Value| json!({ "f:spec": { "f:volumes": volumes } });
        let copier = update(&volumes(json!({ &backup: {}, &tmp: {}, &added: {} })));
        let replicas = json!({ "f:spec": { "f:replicas": {} } });
        let others = [copier, json!({ "operation": "Update", "subresource": "scale", "fieldsV1": replicas })];

        assert_eq!(managers(old.clone(), &others, &old, &old).await, None);
        let expected = [volumes(json!({ tmp: {}, added: {} })), replicas, volumes(json!({ backup: {} }))];
        assert_eq!(managers(old.clone(), &others, &old, &new).await.unwrap(), expected);
    }

    #[tokio::test]
    async fn a_field_that_no_manifest_had_stays_unless_the_server_refuses_it() {
        let pod = |key: &str, value: &Value| json!({ "spec": { "containers": [{ "name": "a", key: value }] } });
        let fields = |key: &str, inner: &Value| json!({ "f:spec": { "f:containers": { r#"k:{"name":"a"}"#: { format!("f:{key}"): inner } } } });
        let new = json!({ "spec": { "containers": [{ "name": "a" }] } });
        let limit = json!({ "f:limits": { ".": {}, "f:memory": {} } });
        let both = json!({ ".": {}, "f:exec": {}, "f:timeout": {} });
        for (key, old, live, owned, taken) in [
            ("resources", json!({}), json!({ "limits": { "memory": 1 } }), limit.clone(), None),
            ("resources", json!(null), json!({ "limits": { "memory": 1 } }), limit.clone(), None),
            (
                "resources",
                json!({ "limits": { "cpu": 1 } }),
                json!({ "limits": { "cpu": 1, "memory": 1 } }),
                limit.clone(),
                None,
            ),
            (
                "resources",
                json!({ "limits": { "memory": 1 } }),
                json!({ "limits": { "memory": 2 } }),
                limit.clone(),
                Some(limit),
            ),
            ("tolerations", json!([]), json!([{ "key": "a" }]), json!({}), None),
            ("tolerations", json!([{ "key": "a" }]), json!([{ "key": "b" }]), json!({}), Some(json!({}))),
            ("emptyDir", json!({}), json!({}), json!({}), Some(json!({}))),
            (
                "other",
                json!({ "exec": 1 }),
                json!({ "exec": 1, "timeout": 5 }),
                both.clone(),
                Some(json!({ "f:exec": {} })),
            ),
            ("probe", json!({ "exec": 1 }), json!({ "exec": 1, "timeout": 5 }), both.clone(), Some(both)),
        ] {
            let all = managers(pod(key, &live), &[update(&fields(key, &owned))], &pod(key, &old), &new).await;
            let ours = all.and_then(|mut all| all.pop());
            assert_eq!(ours, taken.map(|inner| fields(key, &inner)), "{key}: {old} has become {live}");
        }
    }
}
