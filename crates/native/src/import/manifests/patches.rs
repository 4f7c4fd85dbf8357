//! Carries over the fields that no setting renders, as `patches`.

use rqchart_core::internal::diagnostic::{Findings, pointer};
use serde_json::{Value, json};

use super::draft::Draft;
use crate::{Manifest, Target, plan};

pub(super) fn add(draft: &mut Draft, read: &[Manifest], target: &Target) -> Result<(), Findings> {
    let rendered = draft.render(target)?.objects();
    let differences = plan::differences(read, &rendered);
    // With other scripts, the manifests are from another version or an edited chart. Patches would mix the two.
    if differences.iter().flat_map(|change| &change.fields).any(|field| field.path.ends_with(".sh]")) {
        return Ok(());
    }
    let (applied, mut patches) = (plan::as_applied(read, &rendered), Vec::new());
    for change in differences.iter().filter(|change| !change.fields.is_empty() && !change.is_kind("Secret")) {
        let [old, new] = [&rendered, &applied]
            .map(|objects| objects.iter().find(|it| it.kind == change.kind && it.name == change.name));
        let mut operations = Vec::new();
        old.zip(new).into_iter().for_each(|(old, new)| compare(&old.object, &new.object, "", &mut operations));
        patches.push(json!({ "kind": change.kind, "name": change.name, "json": operations }));
        let mut patched = draft.clone();
        patched.put("patches", patches.clone().into());
        // Some fields may not be patched.
        if patched.render(target).is_ok() {
            *draft = patched;
        } else {
            patches.pop();
        }
    }
    Ok(())
}

/// Adds the operations of a JSON Patch that make `new` of `old`.
fn compare(old: &Value, new: &Value, path: &str, operations: &mut Vec<Value>) {
    match (old, new) {
        _ if old == new => {}
        (Value::Object(old), Value::Object(new)) => {
            operations.extend(
                old.keys()
                    .filter(|key| !new.contains_key(*key))
                    .map(|key| json!({ "op": "remove", "path": pointer(path, key) })),
            );
            for (key, value) in new {
                match old.get(key) {
                    Some(before) => compare(before, value, &pointer(path, key), operations),
                    None => operations.push(json!({ "op": "add", "path": pointer(path, key), "value": value })),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            for (index, (old, new)) in old.iter().zip(new).enumerate() {
                compare(old, new, &format!("{path}/{index}"), operations);
            }
        }
        _ => operations.push(json!({ "op": "replace", "path": path, "value": new })),
    }
}
