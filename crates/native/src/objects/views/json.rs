//! Reads JSON for which there is no view. A missing list or mapping counts as empty.

use std::collections::HashSet;
use std::sync::LazyLock;

use rqchart_core::settings::Quantity;
use serde::Deserialize as _;
use serde_json::{Map, Value};

pub type Labels = Map<String, Value>;

pub fn items(list: &Value) -> std::slice::Iter<'_, Value> {
    list.as_array().map_or(&[][..], Vec::as_slice).iter()
}

pub fn entries(map: &Value) -> &Map<String, Value> {
    static EMPTY: LazyLock<Labels> = LazyLock::new(Map::new);
    map.as_object().unwrap_or_else(|| &EMPTY)
}

/// Returns the item of a list that has this `name`, or null.
pub fn named<'a>(list: &'a Value, name: &str) -> &'a Value {
    items(list).find(|item| item["name"] == name).unwrap_or(&Value::Null)
}

/// Returns the items of the list at a JSON pointer.
pub fn list<'a>(value: &'a Value, pointer: &str) -> std::slice::Iter<'a, Value> {
    items(value.pointer(pointer).unwrap_or(&Value::Null))
}

/// Returns the mapping at a JSON pointer.
pub fn map<'a>(value: &'a Value, pointer: &str) -> &'a Map<String, Value> {
    entries(value.pointer(pointer).unwrap_or(&Value::Null))
}

/// Returns the string at a JSON pointer.
pub fn text<'a>(value: &'a Value, pointer: &str) -> Option<&'a str> {
    value.pointer(pointer)?.as_str()
}

/// Returns the part of a value that a key of `managedFields` names, such as `f:spec` or `k:{"name":"data"}`.
pub fn field_of<'a>(value: &'a Value, key: &str) -> Option<&'a Value> {
    match key.split_once(':') {
        Some(("f", name)) => value.get(name),
        Some(("k", keys)) => serde_json::from_str::<Map<String, Value>>(keys).ok().and_then(|keys| {
            // A manifest can leave out a key that has a default, such as a port's protocol.
            items(value).find(|entry| keys.iter().all(|(key, wanted)| entry.get(key).is_none_or(|it| it == wanted)))
        }),
        _ => None,
    }
}

/// Reads a quantity from a string or a number.
pub fn quantity(value: &Value) -> Option<Quantity> {
    Quantity::deserialize(value).ok()
}

/// Reads a quantity, in thousandths of a byte or core.
pub fn millis(value: &Value) -> Option<u128> {
    quantity(value).map(|quantity| quantity.millis())
}

pub(super) fn count(value: &Value) -> Option<u32> {
    value.as_u64()?.try_into().ok()
}

/// Returns the entries of a list as texts, to look them up.
pub(crate) fn item_set(list: &Value) -> HashSet<String> {
    items(list).map(Value::to_string).collect()
}
