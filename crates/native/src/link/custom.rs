//! Decides which of a chart's own values a link has. Free text can be a password under any name, so its author or its user must allow it.

use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::{is_within, pointer, pointer_keys};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use crate::Chart;
use crate::chart::ChartSchemaExt as _;
use crate::values::secrets::{Search, are_secret, contains_secret, is_secret_name};

/// One of a chart's own values that may be private: a text, a list of texts, or a number such as a PIN.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OwnText {
    /// JSON pointer to the value.
    path: String,
    /// JSON pointer to the outermost list of mappings that contains it. Such a list replaces the chart's list as a whole.
    list: Option<String>,
    privacy: Privacy,
    /// Whether the chart has the same value there.
    is_default: bool,
}

/// Whether a link may have a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
enum Privacy {
    /// Its schema has `"writeOnly": false`.
    Public,
    /// Only if the user chooses it.
    Unknown,
    /// Never.
    Secret,
}

/// A value, and what the chart says about it.
#[derive(Clone, Copy)]
struct Place<'a> {
    value: &'a Value,
    schema: &'a Value,
    default: &'a Value,
    path: &'a str,
    list: Option<&'a str>,
}

/// Removes the texts that a link must not have. Returns all texts, and the JSON pointers of the removed values that the chart doesn't supply.
///
/// The link has the `chosen` texts. Without a choice, it has the public ones.
pub(super) fn remove_private(
    values: &mut Value,
    chart: &Chart,
    chosen: Option<&[String]>,
) -> (Vec<OwnText>, Vec<String>) {
    let (schema, defaults) = (chart.own_schema().unwrap_or_default(), chart.own_defaults());
    let (mut texts, path) = (Vec::new(), pointer("", CUSTOM));
    let root = Place { value: &values[CUSTOM], schema: &schema, default: &defaults[CUSTOM], path: &path, list: None };
    find(root, &mut texts);
    let is_included = |text: &OwnText| match chosen {
        Some(chosen) => text.privacy != Privacy::Secret && chosen.contains(&text.path),
        None => text.privacy == Privacy::Public,
    };
    let mut omitted = Vec::new();
    for group in texts.chunk_by(|one, next| one.list.is_some() && one.list == next.list) {
        let is_list_kept = if chosen.is_some() { group.iter().any(is_included) } else { group.iter().all(is_included) };
        if let Some(list) = group[0].list.as_ref().filter(|_| !is_list_kept) {
            let is_default = remove(values, list, false).as_ref() == defaults.pointer(list);
            omitted.extend((!is_default).then(|| list.clone()));
            continue;
        }
        for text in group.iter().filter(|text| !is_included(text)) {
            let has_default_place = text.list.is_none() && defaults.pointer(&text.path).is_some();
            remove(values, &text.path, chosen.is_some() && !has_default_place && !text.is_default);
            omitted.extend((!text.is_default || text.list.is_some()).then(|| text.path.clone()));
        }
    }
    if chosen.is_some() {
        remove_last_gaps(values, "", &omitted);
    }
    (texts, omitted)
}

/// Removes a key of a mapping. A gap is a null in its place, because a template may write the keys in their order.
fn remove(values: &mut Value, path: &str, leaves_gap: bool) -> Option<Value> {
    let (parent, key) = (&path[..path.rfind('/')?], pointer_keys(path).last()?);
    let map = values.pointer_mut(parent)?.as_object_mut()?;
    if leaves_gap { map.insert(key, Value::Null) } else { map.shift_remove(&key) }
}

/// Removes the gaps that no other key follows.
fn remove_last_gaps(value: &mut Value, path: &str, omitted: &[String]) {
    if !omitted.iter().any(|gap| is_within(gap, path)) {
        return;
    }
    if let Value::Array(items) = value {
        for (index, item) in items.iter_mut().enumerate() {
            remove_last_gaps(item, &format!("{path}/{index}"), omitted);
        }
    } else if let Value::Object(map) = value {
        while let Some(key) = map.keys().next_back().filter(|key| omitted.contains(&pointer(path, key))).cloned() {
            map.shift_remove(&key);
        }
        for (key, child) in map {
            remove_last_gaps(child, &pointer(path, key), omitted);
        }
    }
}

fn find(place: Place<'_>, found: &mut Vec<OwnText>) {
    let Place { value, schema, default, path, list } = place;
    let mut find_below = |value, schema: &Value, default, key: &str, list| {
        // The mark of a mapping or a list covers its content.
        let schema = if is_marked(place.schema) { place.schema } else { schema };
        find(Place { value, schema, default, path: &pointer(path, key), list }, found);
    };
    match value {
        Value::Object(map) => {
            for (key, value) in map {
                find_below(value, field_schema(schema, key), &default[key], key, list);
            }
        }
        Value::Array(items) if items.iter().all(Value::is_object) => {
            for (index, item) in items.iter().enumerate() {
                find_below(item, &schema["items"], &default[index], &index.to_string(), list.or(Some(path)));
            }
        }
        _ => found.extend(privacy(value, schema, path).map(|privacy| OwnText {
            path: path.to_owned(),
            list: list.map(str::to_owned),
            privacy,
            is_default: value == if default.is_null() { &schema["default"] } else { default },
        })),
    }
}

fn field_schema<'a>(schema: &'a Value, key: &str) -> &'a Value {
    schema["properties"].get(key).unwrap_or(&schema["additionalProperties"])
}

fn is_marked(schema: &Value) -> bool {
    schema["writeOnly"] == true || schema["format"] == "password"
}

/// Returns the privacy of a value as a whole. `None` if it can't be a secret, such as a boolean or a choice of an `enum`.
fn privacy(value: &Value, schema: &Value, path: &str) -> Option<Privacy> {
    let choices = ["oneOf", "anyOf"].iter().filter_map(|keyword| schema[keyword].as_array()).flatten();
    let mut options = choices.map(|it| &it["const"]).chain(schema["enum"].as_array().into_iter().flatten());
    let is_public = schema["writeOnly"] == false;
    let found = match value {
        Value::Null | Value::Bool(_) => return None,
        Value::Array(items) if items.is_empty() => return None,
        _ if is_marked(schema) => Privacy::Secret,
        _ if options.any(|option| option == value) => return None,
        Value::String(text) if text.is_empty() => return None,
        Value::String(text) if contains_secret(text) => Privacy::Secret,
        Value::String(_) => Privacy::Unknown,
        Value::Number(_) => {
            let is_secret = path.rsplit('/').next().is_some_and(|key| is_secret_name(key) || key == "pin");
            return (is_secret && !is_public).then_some(Privacy::Secret);
        }
        Value::Array(items) if are_secret(Search::Wide, items).contains(&true) => Privacy::Secret,
        Value::Array(items) => items.iter().filter_map(|item| privacy(item, &schema["items"], path)).max()?,
        Value::Object(map) => map.iter().filter_map(|(key, it)| privacy(it, field_schema(schema, key), key)).max()?,
    };
    Some(if is_public && found == Privacy::Unknown { Privacy::Public } else { found })
}
