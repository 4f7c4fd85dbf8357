//! JSON patches (RFC 6902).

use rqchart_core::internal::diagnostic::pointer_keys;
use rqchart_core::settings::{JsonOp, JsonOperation};
use serde_json::Value;

use super::PatchError;

pub(super) fn apply(object: &mut Value, operations: &[JsonOperation]) -> Result<(), PatchError> {
    for (index, operation) in operations.iter().enumerate() {
        let name = format!("{:?}", operation.op).to_lowercase();
        apply_operation(object, operation)
            .map_err(|reason| PatchError { path: format!("/json/{index}"), message: format!("{name}: {reason}") })?;
    }
    Ok(())
}

fn apply_operation(object: &mut Value, operation: &JsonOperation) -> Result<(), String> {
    let path = operation.path.as_str();
    // A rule has refused operations without a `value` or `from` that they need.
    let value = || operation.value.clone().unwrap_or_default();
    let from = operation.from.as_ref().map_or("", |from| from.as_str());
    match operation.op {
        JsonOp::Add => add(object, path, value()),
        JsonOp::Remove => remove(object, path).map(drop),
        JsonOp::Replace => {
            let target = object.pointer_mut(path).ok_or_else(|| missing(path))?;
            *target = value();
            Ok(())
        }
        JsonOp::Move if path.strip_prefix(from).is_some_and(|rest| rest.starts_with('/')) => {
            Err(format!("{path} is inside {from}"))
        }
        JsonOp::Move => {
            let value = remove(object, from)?;
            add(object, path, value)
        }
        JsonOp::Copy => {
            let value = object.pointer(from).ok_or_else(|| missing(from))?.clone();
            add(object, path, value)
        }
        JsonOp::Test => match object.pointer(path) {
            None => Err(missing(path)),
            Some(actual) if is_equal(actual, &value()) => Ok(()),
            // The actual value is not shown, because it may be a password.
            Some(_) => Err(format!("{path} has another value")),
        },
    }
}

/// Compares as RFC 6902 demands: numbers are equal if their values are, such as 3 and 3.0.
fn is_equal(a: &Value, b: &Value) -> bool {
    match (a, b) {
        (Value::Number(a), Value::Number(b)) => a == b || (a.is_f64() || b.is_f64()) && a.as_f64() == b.as_f64(),
        (Value::Array(a), Value::Array(b)) => a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_equal(a, b)),
        (Value::Object(a), Value::Object(b)) => {
            a.len() == b.len() && a.iter().all(|(key, a)| b.get(key).is_some_and(|b| is_equal(a, b)))
        }
        _ => a == b,
    }
}

fn missing(path: &str) -> String {
    format!("{path} doesn't exist")
}

fn add(object: &mut Value, path: &str, value: Value) -> Result<(), String> {
    let (parent_path, key) = split_last(path);
    match object.pointer_mut(parent_path).ok_or_else(|| missing(parent_path))? {
        Value::Object(map) => drop(map.insert(key, value)),
        Value::Array(list) if key == "-" => list.push(value),
        Value::Array(list) => match list_index(&key) {
            Some(index) if index <= list.len() => list.insert(index, value),
            _ => return Err(format!("{path} is no position in the list, whose length is {}", list.len())),
        },
        _ => return Err(format!("{parent_path} is neither a mapping nor a list")),
    }
    Ok(())
}

fn remove(object: &mut Value, path: &str) -> Result<Value, String> {
    let (parent_path, key) = split_last(path);
    let removed = match object.pointer_mut(parent_path).ok_or_else(|| missing(parent_path))? {
        Value::Object(map) => map.shift_remove(&key),
        Value::Array(list) => list_index(&key).filter(|index| *index < list.len()).map(|index| list.remove(index)),
        _ => None,
    };
    removed.ok_or_else(|| missing(path))
}

/// Splits a JSON pointer into that of the parent and the last key, without its escapes.
fn split_last(path: &str) -> (&str, String) {
    let parent = path.rsplit_once('/').map_or("", |(parent, _)| parent);
    (parent, pointer_keys(path).last().unwrap_or_default())
}

/// Parses an index as RFC 6901 writes it: digits without leading zeros.
fn list_index(key: &str) -> Option<usize> {
    let is_canonical = key == "0" || !key.starts_with(['0', '+']);
    is_canonical.then(|| key.parse().ok()).flatten()
}
