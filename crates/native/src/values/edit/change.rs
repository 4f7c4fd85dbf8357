//! Changes of parsed values: what an edited text must mean, and the small steps that lead there.

use rqchart_core::internal::diagnostic::{dotted, pointer, pointer_keys};
use serde_json::{Map, Value};

use super::refusal::Refusal;

/// One value to set, or to remove if it is `None`.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Change {
    pub keys: Vec<String>,
    pub value: Option<Value>,
}

/// With more changes than this, the whole value is written anew.
const MAX_CHANGES: usize = 64;

/// Splits a JSON pointer into its keys.
pub(super) fn keys(path: &str) -> Vec<String> {
    pointer_keys(path).collect()
}

/// Joins keys to a JSON pointer.
pub(super) fn path(keys: &[String]) -> String {
    keys.iter().fold(String::new(), |path, key| pointer(&path, key))
}

/// Puts a value into new mappings, one for each key. The key `0` makes a list instead.
pub(super) fn nested(keys: &[String], value: &Value) -> Value {
    keys.iter().rev().fold(value.clone(), |value, key| match key.as_str() {
        "0" => Value::Array(vec![value]),
        _ => Value::Object([(key.clone(), value)].into_iter().collect()),
    })
}

/// Sets a value, and adds what is missing on the way to it.
pub(super) fn set(root: &mut Value, keys: &[String], value: &Value) -> Result<(), Refusal> {
    let mut node = root;
    for (depth, key) in keys.iter().enumerate() {
        let is_missing = match node {
            Value::Object(map) => !map.contains_key(key),
            Value::Array(items) => match key.parse::<usize>() {
                Ok(index) if index <= items.len() => index == items.len(),
                _ => {
                    let (list, length) = (dotted(&path(&keys[..depth])), items.len());
                    return Err(Refusal::new(format!("{list} is a list of length {length}: it has no index `{key}`")));
                }
            },
            // A setting below text or a number replaces it.
            scalar => {
                *scalar = nested(&keys[depth..], value);
                return Ok(());
            }
        };
        if is_missing {
            let new = nested(&keys[depth + 1..], value);
            match node {
                Value::Object(map) => _ = map.insert(key.clone(), new),
                Value::Array(items) => items.push(new),
                _ => {}
            }
            return Ok(());
        }
        node = match node {
            Value::Object(map) => &mut map[key.as_str()],
            list => &mut list[key.parse::<usize>().unwrap_or_default()],
        };
    }
    *node = value.clone();
    Ok(())
}

/// Removes a value, and the mappings that become empty. Returns whether the value existed.
pub(super) fn remove(root: &mut Value, keys: &[String]) -> bool {
    let Some((key, rest)) = keys.split_first() else { return false };
    match root {
        Value::Object(map) => {
            let Some(child) = map.get_mut(key) else { return false };
            let existed = rest.is_empty() || remove(child, rest);
            let is_empty = child.as_object().is_some_and(Map::is_empty);
            if existed && (rest.is_empty() || is_empty) {
                map.shift_remove(key);
            }
            existed
        }
        Value::Array(items) => {
            let Some(index) = key.parse::<usize>().ok().filter(|index| *index < items.len()) else { return false };
            if rest.is_empty() {
                items.remove(index);
                return true;
            }
            remove(&mut items[index], rest)
        }
        _ => false,
    }
}

/// Returns the changes from one value to another. They leave equal parts alone, so that these keep their text.
pub(super) fn diff(keys: &[String], old: Option<&Value>, new: &Value) -> Vec<Change> {
    let mut changes = Vec::new();
    collect(keys, old, new, &mut changes);
    if changes.len() > MAX_CHANGES { vec![Change { keys: keys.to_vec(), value: Some(new.clone()) }] } else { changes }
}

fn collect(keys: &[String], old: Option<&Value>, new: &Value, changes: &mut Vec<Change>) {
    let child = |key: &str| [keys, &[key.to_owned()]].concat();
    let remove = |key: &str| Change { keys: child(key), value: None };
    match (old, new) {
        (Some(old), new) if old == new => {}
        (Some(Value::Object(old)), Value::Object(new)) if !(old.is_empty() || new.is_empty()) => {
            for (key, value) in new {
                collect(&child(key), old.get(key), value, changes);
            }
            changes.extend(old.keys().filter(|key| !new.contains_key(*key)).map(|key| remove(key)));
        }
        (Some(Value::Array(old)), Value::Array(new)) if !(old.is_empty() || new.is_empty()) => {
            for (index, value) in new.iter().enumerate() {
                collect(&child(&index.to_string()), old.get(index), value, changes);
            }
            // Each removal moves the next element to this index. From the end, a comment that stays could become text of a literal
            // block (`|`), and disappear with it.
            changes.extend((new.len()..old.len()).map(|_| remove(&new.len().to_string())));
        }
        _ => changes.push(Change { keys: keys.to_vec(), value: Some(new.clone()) }),
    }
}
