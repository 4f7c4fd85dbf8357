//! Lets an apply remove the fields that the last manifest had and the new one lacks, as the plan says.
//!
//! The server keeps a field while another manager owns it. In a copied namespace, the tool that has created the objects owns all fields.

use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, field_of};
use rqchart::plan::LAST_APPLIED;
use serde_json::{Map, Value, json};

use super::takeover::{add_fields, own_entry};
use crate::connect::kubernetes::MANAGER;

/// Returns the patch that makes rqchart the only manager of these fields. `None` if nobody else has one.
pub(super) fn patch(live: &Manifest, new: &Manifest) -> Option<Value> {
    let old: Value = live.annotation(LAST_APPLIED)?.parse().ok()?;
    let is_ours = |entry: &Value| entry["manager"] == MANAGER && entry["operation"] == "Apply";
    let (ours, mut entries): (Vec<_>, Vec<_>) = live.managed_fields().cloned().partition(is_ours);
    let mut fields = json!({});
    // A manager that applies a field wants to keep it, and so does an autoscaler.
    for entry in entries.iter_mut().filter(|entry| entry["operation"] == "Update" && entry["subresource"].is_null()) {
        add_fields(&mut fields, &take_removed(&mut entry["fieldsV1"], &old, &new.object).into());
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

/// Takes the fields that `old` has and `new` lacks out of a set in the format `FieldsV1`.
fn take_removed(fields: &mut Value, old: &Value, new: &Value) -> Map<String, Value> {
    let mut taken = Map::new();
    let Some(fields) = fields.as_object_mut() else { return taken };
    fields.retain(|key, inner| {
        let Some(old) = field_of(old, key) else { return true };
        let new = field_of(new, key);
        // Others add entries of their own to these. In other values, the rest are the server's defaults.
        let is_shared =
            ["f:labels", "f:annotations", "f:data"].contains(&&**key) || old.is_array() && *inner != json!({});
        if new.is_none() && !is_shared {
            taken.insert(key.clone(), inner.take());
            return false;
        }
        let removed = take_removed(inner, old, new.unwrap_or(&Value::Null));
        if removed.is_empty() {
            return true;
        }
        taken.insert(key.clone(), removed.into());
        *inner != json!({})
    });
    taken
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn only_removed_fields_change_their_manager() {
        let [backup, tmp, added] = ["backup", "tmp", "added"].map(|name| format!("k:{}", json!({ "name": name })));
        let old = json!({ "spec": { "replicas": 3, "volumes": [{ "name": "backup" }, { "name": "tmp" }] } });
        let new = json!({ "spec": { "volumes": [{ "name": "tmp" }] } });
        let volumes = |volumes: Value| json!({ "f:spec": { "f:volumes": volumes } });
        let copier =
            json!({ "operation": "Update", "fieldsV1": volumes(json!({ &backup: {}, &tmp: {}, &added: {} })) });
        let scaler =
            json!({ "operation": "Update", "subresource": "scale", "fieldsV1": { "f:spec": { "f:replicas": {} } } });
        let metadata = json!({ "annotations": { LAST_APPLIED: old.to_string() }, "managedFields": [copier, scaler] });
        let live = manifest(json!({ "metadata": metadata }));

        assert_eq!(patch(&live, &manifest(old)), None);
        let entries = &patch(&live, &manifest(new)).unwrap()["metadata"]["managedFields"];
        assert_eq!(entries[0]["fieldsV1"], volumes(json!({ tmp: {}, added: {} })));
        assert_eq!(entries[1], scaler);
        assert_eq!(entries[2]["fieldsV1"], volumes(json!({ backup: {} })));
    }
}
