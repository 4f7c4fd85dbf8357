//! Takes objects over from `kubectl apply`, and from a tool that has left its marks behind.

use rqchart::Manifest;
use rqchart::internal::objects::ManifestExt as _;
use rqchart::internal::plan::{TOOL_MARKS, is_of_owner};
use rqchart::internal::views::{ObjectExt as _, ObjectView, entries};
use serde_json::{Value, json};

use crate::connect::guard::Guard;
use crate::connect::kubernetes::{MANAGER, Objects};
use crate::error::Result;
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::owner::Owner;

/// The field managers of `kubectl apply`, client-side and server-side.
const KUBECTL: [&str; 3] = ["kubectl-client-side-apply", "kubectl-last-applied", "kubectl"];

/// Takes an object over, if it exists and isn't ours yet.
pub(super) async fn take(guard: &Guard, objects: &Objects, name: &str) -> Result<()> {
    match guard.adopt(objects, name).await?.filter(|it| is_needed(&it.object)) {
        Some(live) => live.patch(&patch(&live.object.object)).await,
        None => Ok(()),
    }
}

pub(super) fn is_needed(live: &Manifest) -> bool {
    has_other_appliers(live) || Owner::of(live).is_some()
}

/// Makes an inventory look as it will after a takeover. The owner's objects other than the database are left out.
pub(super) fn forget_owner(found: &mut Inventory, desired: &[Manifest]) {
    found.owner = None;
    found
        .objects
        .retain(|live| live.is_from_chart() || live.has_rqlite_label() || desired.iter().any(|new| is_same(new, live)));
    for live in &mut found.objects {
        let mut patch = patch(&live.object);
        // Until the takeover, a dry run keeps these fields, as it keeps those of kubectl.
        let entries = &mut patch["metadata"]["managedFields"];
        entries.as_array_mut().and_then(|all| all.last_mut()).expect("it has ours")["manager"] = json!("kubectl");
        live.object["metadata"]["managedFields"] = entries.take();
        for field in ["/metadata/labels", "/metadata/annotations"] {
            if let Some(Value::Object(map)) = live.object.pointer_mut(field) {
                map.retain(|key, _| !TOOL_MARKS.contains(&key.as_str()));
            }
        }
    }
}

fn is_kubectl_apply(entry: &Value) -> bool {
    // `kubectl rollout undo` puts back the pod template of an earlier apply.
    let is_undo = entry["fieldsV1"]["f:spec"]["f:template"].is_object();
    entry["subresource"].is_null()
        && KUBECTL.iter().any(|name| entry["manager"] == *name)
        && (entry["manager"] != "kubectl" || entry["operation"] == "Apply" || is_undo)
}

pub(super) fn has_other_appliers(live: &Manifest) -> bool {
    live.managed_fields().any(|entry| is_kubectl_apply(entry) || is_of_owner(entry) && entry["manager"] != MANAGER)
}

/// Returns the patch that makes the fields of kubectl and of earlier owners ours, and removes their marks.
///
/// The server removes a field only if its last manager leaves it out.
fn patch(live: &Value) -> Value {
    let is_ours = |entry: &&Value| {
        is_kubectl_apply(entry) || is_of_owner(entry) || entry["manager"] == MANAGER && entry["operation"] == "Apply"
    };
    let (ours, mut entries): (Vec<_>, Vec<_>) = ObjectView(live).managed_fields().partition(is_ours);
    let mut fields = json!({});
    for entry in ours {
        add_fields(&mut fields, &entry["fieldsV1"]);
    }
    let entry = own_entry(live, &fields);
    entries.push(&entry);
    let marks: Value = TOOL_MARKS.iter().map(|mark| (*mark, Value::Null)).collect();
    let version = ObjectView(live).resource_version();
    json!({ "metadata": { "resourceVersion": version, "managedFields": entries, "labels": marks, "annotations": marks } })
}

/// Returns rqchart's entry of `managedFields`.
pub(super) fn own_entry(live: &Value, fields: &Value) -> Value {
    json!({ "manager": MANAGER, "operation": "Apply", "apiVersion": live["apiVersion"], "fieldsType": "FieldsV1", "fieldsV1": fields })
}

pub(super) fn add_fields(all: &mut Value, more: &Value) {
    for (key, inner) in entries(more) {
        if !all[key].is_object() {
            all[key] = json!({});
        }
        add_fields(&mut all[key], inner);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_template_of_kubectl_rollout_undo_is_taken_over_and_a_restart_is_not() {
        let entry = |manager| json!({ "manager": manager, "operation": "Update", "fieldsV1": { "f:spec": { "f:template": {} } } });
        assert!(is_kubectl_apply(&entry("kubectl")) && !is_kubectl_apply(&entry("kubectl-rollout")));
    }

    #[test]
    fn only_the_fields_of_kubectl_apply_are_taken_over() {
        let entry = |manager: &str, operation: &str, field: &str| json!({ "manager": manager, "operation": operation, "fieldsV1": { "f:spec": { field: {} } } });
        let entries = [
            entry("kubectl-client-side-apply", "Update", "f:a"),
            entry("kubectl-edit", "Update", "f:b"),
            entry(MANAGER, "Apply", "f:c"),
        ];
        let patch = patch(&json!({ "metadata": { "managedFields": entries } }));
        let [theirs, ours] = patch["metadata"]["managedFields"].as_array().unwrap().as_slice() else {
            panic!("{patch}")
        };
        assert_eq!((theirs, &ours["fieldsV1"]), (&entries[1], &json!({ "f:spec": { "f:a": {}, "f:c": {} } })));
    }
}
