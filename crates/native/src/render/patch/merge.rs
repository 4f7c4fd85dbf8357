//! Strategic merge patches: mappings are merged, null removes a key, and lists are replaced or merged by a key.
//!
//! Kubernetes defines the merge keys in its types. The few lists that have one are listed here, by field name.

use rqchart_core::internal::diagnostic::pointer;
use rqchart_core::settings::Object;
use serde_json::Value;

use super::PatchError;

/// Lists that are merged, with their merge keys. If there are several, the first that an entry has is used.
const MERGE_KEYS: &[(&str, &[&str])] = &[
    ("containers", &["name"]),
    ("env", &["name"]),
    ("ephemeralContainers", &["name"]),
    ("hostAliases", &["ip"]),
    ("imagePullSecrets", &["name"]),
    ("initContainers", &["name"]),
    ("ownerReferences", &["uid"]),
    ("ports", &["containerPort", "port"]),
    ("resourceClaims", &["name"]),
    ("schedulingGates", &["name"]),
    ("topologySpreadConstraints", &["topologyKey"]),
    ("volumeDevices", &["devicePath"]),
    ("volumeMounts", &["mountPath"]),
    ("volumes", &["name"]),
];

/// Directives that kubectl writes into the patches that it computes. People don't need them.
const UNSUPPORTED: &[&str] = &["$setElementOrder/", "$deleteFromPrimitiveList/", "$retainKeys"];

/// The value of `$patch` in a mapping.
#[derive(Clone, Copy, PartialEq)]
enum Directive {
    Merge,
    Replace,
    Delete,
}

/// Merges a patch into a mapping. `path` is the JSON pointer to the patch, for errors.
pub(super) fn merge(target: &mut Object, patch: &Object, path: &str) -> Result<(), PatchError> {
    match directive(patch, path)? {
        Directive::Merge => {}
        Directive::Replace => target.clear(),
        Directive::Delete => return Err(error(path, "a patch can't delete the whole object")),
    }
    for (key, value) in patch.iter().filter(|(key, _)| *key != "$patch") {
        let path = pointer(path, key);
        if UNSUPPORTED.iter().any(|directive| key.starts_with(directive)) {
            return Err(error(&path, format!("the directive {key:?} is not supported, only $patch is")));
        }
        match value {
            Value::Null => drop(target.shift_remove(key)),
            Value::Object(patch) if directive(patch, &path)? == Directive::Delete => drop(target.shift_remove(key)),
            Value::Object(patch) => merge(mapping_at(target, key), patch, &path)?,
            Value::Array(patch) => merge_list(target, key, patch, &path)?,
            Value::Bool(_) | Value::Number(_) | Value::String(_) => drop(target.insert(key.clone(), value.clone())),
        }
    }
    Ok(())
}

/// Returns the mapping at a key. Anything else there is replaced by an empty mapping.
fn mapping_at<'a>(target: &'a mut Object, key: &str) -> &'a mut Object {
    let value = target.entry(key).or_insert(Value::Null);
    if !value.is_object() {
        *value = Value::Object(Object::new());
    }
    value.as_object_mut().expect("it is a mapping now")
}

fn merge_list(target: &mut Object, field: &str, patch: &[Value], path: &str) -> Result<(), PatchError> {
    let is_replace = |entry: &Value| entry.as_object().is_some_and(|entry| is_only_directive(entry, "replace"));
    let entries: Vec<_> = patch.iter().enumerate().filter(|(_, entry)| !is_replace(entry)).collect();
    let keys = MERGE_KEYS.iter().find(|(known, _)| *known == field).map(|(_, keys)| *keys);
    let Some(keys) = keys.filter(|_| entries.len() == patch.len()) else {
        if let Some((index, _)) = entries.iter().find(|(_, entry)| entry.get("$patch").is_some()) {
            let message = "this list is replaced as a whole: write all entries that it should have";
            return Err(error(&format!("{path}/{index}"), message));
        }
        let entries = entries.into_iter().map(|(_, entry)| entry.clone()).collect();
        target.insert(field.to_owned(), entries);
        return Ok(());
    };
    let target = target.entry(field).or_insert(Value::Null);
    if !target.is_array() {
        *target = Value::Array(Vec::new());
    }
    let target = target.as_array_mut().expect("it is a list now");
    entries.into_iter().try_for_each(|(index, patch)| merge_entry(target, keys, patch, &format!("{path}/{index}")))
}

/// Merges an entry into the one with the same merge key, or adds it at the end if there is none.
///
/// kubectl would add it at the front. Here the rqlite container stays first, so that `kubectl logs` shows it and JSON patches
/// find it at index 0.
fn merge_entry(target: &mut Vec<Value>, keys: &[&str], patch: &Value, path: &str) -> Result<(), PatchError> {
    let key = keys.iter().find(|key| patch.get(**key).is_some_and(|value| !value.is_null()));
    let Some((patch, key)) = patch.as_object().zip(key) else {
        return Err(error(path, format!("this list is merged by {}, which this entry lacks", keys.join(" or "))));
    };
    let existing = target.iter().position(|entry| entry.get(key) == Some(&patch[*key]));
    match (directive(patch, path)?, existing) {
        (Directive::Delete, Some(index)) => drop(target.remove(index)),
        (Directive::Delete, None) => return Err(error(path, format!("there is no entry with {key} {}", patch[*key]))),
        (Directive::Merge | Directive::Replace, Some(index)) => {
            let mut entry = target[index].as_object().cloned().unwrap_or_default();
            merge(&mut entry, patch, path)?;
            target[index] = entry.into();
        }
        (Directive::Merge | Directive::Replace, None) => {
            let mut entry = Object::new();
            merge(&mut entry, patch, path)?;
            target.push(entry.into());
        }
    }
    Ok(())
}

/// Returns whether a mapping consists of `$patch: word` only.
fn is_only_directive(patch: &Object, word: &str) -> bool {
    patch.len() == 1 && patch.get("$patch").and_then(Value::as_str) == Some(word)
}

fn directive(patch: &Object, path: &str) -> Result<Directive, PatchError> {
    match patch.get("$patch").map(Value::as_str) {
        None | Some(Some("merge")) => Ok(Directive::Merge),
        Some(Some("replace")) => Ok(Directive::Replace),
        Some(Some("delete")) => Ok(Directive::Delete),
        Some(_) => Err(error(&pointer(path, "$patch"), "$patch must be merge, replace or delete")),
    }
}

fn error(path: &str, message: impl Into<String>) -> PatchError {
    PatchError { path: path.to_owned(), message: message.into() }
}
