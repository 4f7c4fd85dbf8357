//! Finds the fields of a live object that were applied last. The next apply removes those that the new object leaves out.
//!
//! `kubectl apply` keeps them in an annotation. Helm and a server-side apply don't, but the server lists the fields of each
//! writer in `metadata.managedFields`.

use std::collections::HashMap;

use serde_json::{Map, Value, json};

use super::defaults;
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, entries};

/// The annotation in which `kubectl apply` keeps the object that it last applied.
pub const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// Returns the parts of a live object that were applied, once for each tool that did. `new` is the object that replaces it.
pub(super) fn last_applied(live: &Manifest, new: &Manifest) -> Vec<Value> {
    let knows_defaults = defaults::are_known(live);
    // A controller may apply fields of its own, such as an annotation. They stay.
    let installers = appliers(live).filter(|entry| has_any(&new.object, &entry["fieldsV1"]));
    let owned = installers.map(|entry| {
        let mut fields = entry["fieldsV1"].clone();
        if let Some(fields) = fields.as_object_mut() {
            // The server keeps the texts of a Secret in `data`.
            if let Some(Value::Object(texts)) = fields.remove("f:stringData")
                && let Value::Object(data) = fields.entry("f:data").or_insert_with(|| Map::new().into())
            {
                data.extend(texts);
            }
            // Helm 3 updates objects, so it also owns the defaults that the server has filled in.
            if entry["operation"] != "Apply" && !knows_defaults {
                fields.retain(|key, _| key == "f:metadata");
            }
        }
        defaults::without(owned_part(&live.object, &fields, knows_defaults))
    });
    live.annotation(LAST_APPLIED).and_then(|text| serde_json::from_str(text).ok()).into_iter().chain(owned).collect()
}

/// Puts the empty values of a custom resource back that the server has dropped from its last apply, as a webhook can.
///
/// The applier then still owns the field. It doesn't if somebody has removed the field later.
pub(super) fn restore_dropped(object: &mut Value, live: &Manifest) {
    let Some(applied) = live.annotation(LAST_APPLIED).and_then(|text| text.parse::<Value>().ok()) else { return };
    let annotation = format!("f:{LAST_APPLIED}");
    let mut managers = live.managed_fields().map(|entry| &entry["fieldsV1"]);
    if let Some(fields) = managers.find(|fields| fields["f:metadata"]["f:annotations"][&annotation].is_object()) {
        restore_empty(object, &applied, fields);
    }
}

fn restore_empty(live: &mut Value, applied: &Value, fields: &Value) {
    match (live, applied) {
        (Value::Object(live), Value::Object(applied)) => {
            for (key, value) in applied {
                let owned = if is_whole(fields) { Some(fields) } else { fields.get(format!("f:{key}")) };
                let is_empty = *value == json!({}) || *value == json!([]);
                match (owned, live.get_mut(key)) {
                    (Some(fields), Some(live)) => restore_empty(live, value, fields),
                    (Some(_), None) if is_empty => _ = live.insert(key.clone(), value.clone()),
                    _ => {}
                }
            }
        }
        (Value::Array(live), Value::Array(applied)) if is_whole(fields) => {
            live.iter_mut().zip(applied).for_each(|(live, applied)| restore_empty(live, applied, fields));
        }
        _ => {}
    }
}

/// Returns the parts of a live object that anybody has set, once for each manager.
pub(super) fn managed_parts(live: &Manifest) -> impl Iterator<Item = Value> {
    let fields = live.managed_fields().map(|entry| &entry["fieldsV1"]);
    fields.filter(|fields| !is_whole(fields)).map(|fields| defaults::without(owned_part(&live.object, fields, true)))
}

/// Returns whether a live object shows that it was applied from a manifest.
pub(crate) fn was_applied(live: &Manifest) -> bool {
    live.annotation(LAST_APPLIED).is_some() || appliers(live).next().is_some()
}

/// Returns the entries of `managedFields` that belong to Helm or to a server-side apply.
fn appliers(live: &Manifest) -> impl Iterator<Item = &Value> {
    let is_helm =
        |entry: &Value| entry.pointer("/fieldsV1/f:metadata/f:annotations/f:meta.helm.sh~1release-name").is_some();
    live.managed_fields()
        .filter(move |entry| entry["subresource"].is_null() && (entry["operation"] == "Apply" || is_helm(entry)))
}

/// Returns whether a value has one of the fields. Lists aren't searched.
fn has_any(value: &Value, fields: &Value) -> bool {
    entries(fields).iter().any(|(key, inner)| {
        let value = key.strip_prefix("f:").and_then(|key| value.get(key));
        value.is_some_and(|value| is_whole(inner) || has_any(value, inner))
    })
}

/// Returns whether a writer owns a value as a whole, and not field by field.
fn is_whole(fields: &Value) -> bool {
    entries(fields).is_empty()
}

/// Returns the part of a value that `fields` lists in the format `FieldsV1`.
///
/// A value that is owned as a whole contains the server's defaults. So it becomes null unless they can be told apart.
fn owned_part(value: &Value, fields: &Value, knows_defaults: bool) -> Value {
    match value {
        Value::Object(_) | Value::Array(_) if is_whole(fields) && !knows_defaults => Value::Null,
        _ if is_whole(fields) => value.clone(),
        Value::Object(map) => {
            let owned = map.iter().filter_map(|(key, value)| {
                let inner = fields.get(format!("f:{key}"))?;
                // A manifest with `annotations: {}` doesn't own those of others.
                let is_shared = is_whole(inner) && matches!(key.as_str(), "labels" | "annotations");
                (!is_shared).then(|| (key.clone(), owned_part(value, inner, knows_defaults)))
            });
            Value::Object(owned.collect())
        }
        Value::Array(list) => owned_entries(list, fields, knows_defaults),
        _ => value.clone(),
    }
}

/// Returns the entries of a list that `fields` names by their keys, such as `k:{"name":"rqlite"}`.
fn owned_entries(list: &[Value], fields: &Value, knows_defaults: bool) -> Value {
    let parsed = |key: &str| serde_json::from_str::<Map<String, Value>>(key.strip_prefix("k:")?).ok();
    let keys: Vec<_> = entries(fields).iter().filter_map(|(key, inner)| Some((parsed(key)?, inner))).collect();
    let Some((first, _)) = keys.first() else { return list.into() };
    let identity = |entry: &Map<String, Value>| -> Vec<_> {
        first.keys().map(|name| entry.get(name).map(Value::to_string)).collect()
    };
    let by_identity: HashMap<_, _> = keys.iter().map(|(key, inner)| (identity(key), *inner)).collect();
    let owned = |entry: &Value| {
        let inner = by_identity.get(&identity(entry.as_object()?))?;
        Some(owned_part(entry, inner, knows_defaults))
    };
    list.iter().filter_map(owned).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::objects;
    use crate::plan::{Sources, plan};

    fn deployment(annotations: &Value, container: &Value) -> Value {
        json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": { "name": "a", "labels": { "l": "a" }, "annotations": annotations },
            "spec": { "template": { "spec": { "containers": [container] } } },
        })
    }

    /// Returns the paths that change if only the label, the image and the container's name are applied again.
    fn removed(operation: &str, annotations: &Value, container: &Value) -> Vec<String> {
        let mut live = deployment(
            &json!({ "ours": "a", "theirs": "b", "meta.helm.sh/release-name": "a" }),
            &json!({
                "name": "c", "image": "i:1", "imagePullPolicy": "IfNotPresent", "terminationMessagePolicy": "File",
                "args": ["-a"], "resources": { "limits": { "cpu": "1" } }, "workingDir": "/patched",
            }),
        );
        let fields = json!({
            "f:metadata": { "f:labels": { "f:l": {} }, "f:annotations": annotations },
            "f:spec": { "f:template": { "f:spec": { "f:containers": { r#"k:{"name":"c"}"#: container } } } },
        });
        live["metadata"]["uid"] = "1".into();
        live["metadata"]["managedFields"] = json!([
            { "operation": operation, "fieldsV1": fields },
            { "operation": "Apply", "fieldsV1": { "f:metadata": { "f:annotations": { "f:theirs": {} } } } },
        ]);
        let new = deployment(&json!({}), &json!({ "name": "c", "image": "i:1" }));
        let [old, new] = [live, new].map(|object| [objects::manifest("t", object).unwrap()]);
        let changes = plan(&old, &new, &Sources::default()).objects;
        changes.into_iter().flat_map(|object| object.fields).map(|field| field.path).collect()
    }

    #[test]
    fn fields_of_the_installer_are_removed_but_not_defaults_or_those_of_others() {
        let expected = [
            "metadata.annotations.ours",
            "spec.template.spec.containers[c].args",
            "spec.template.spec.containers[c].resources",
        ];
        let mut container =
            json!({ "f:name": {}, "f:image": {}, "f:args": {}, "f:resources": { "f:limits": { "f:cpu": {} } } });
        assert_eq!(removed("Apply", &json!({ "f:ours": {} }), &container), expected);
        // Helm 3 also owns defaults.
        (container["f:imagePullPolicy"], container["f:terminationMessagePolicy"]) = (json!({}), json!({}));
        assert_eq!(
            removed("Update", &json!({ "f:ours": {}, "f:meta.helm.sh/release-name": {} }), &container),
            expected
        );
        // No apply removes what `kubectl edit` has set.
        assert_eq!(removed("Update", &json!({ "f:ours": {} }), &container), [""; 0]);
    }
}
