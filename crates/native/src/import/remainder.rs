//! Finds the fields of an old object that the new one doesn't have, and that can matter.

use std::collections::HashSet;

use serde_json::{Map, Value};

use super::irrelevant;
use super::loss::{Harm, Loss};
use crate::objects::views::items;

/// Mappings whose fields are listed one by one, and lists whose entries are. Any other value is listed as a whole.
const SPLIT: [&str; 12] = [
    "metadata",
    "labels",
    "annotations",
    "spec",
    "source",
    "helm",
    "containers",
    "initContainers",
    "volumes",
    "volumeMounts",
    "volumeClaimTemplates",
    "env",
];
/// An entry without an equal one is compared field by field with so many entries of the new list.
const MAX_COMPARED: usize = 32;

/// The place of a field as in [`irrelevant`], and what its loss means. The first that matches counts.
pub(super) type Meanings = [(&'static str, Harm, &'static str)];

/// An old object, or a part of one.
pub(super) struct Part<'a> {
    /// The first word of its places in the tables.
    pub(super) root: &'a str,
    /// The text before the paths of its fields.
    pub(super) prefix: &'a str,
    pub(super) old: &'a Value,
}

impl Part<'_> {
    /// Returns a loss for each field that `new` doesn't have with the same value.
    pub(super) fn losses(&self, new: &Value, meanings: &Meanings) -> Vec<Loss> {
        let mut losses = Vec::new();
        for (key, value) in remainder(&[self.root], self.old, new).iter().filter_map(Value::as_object).flatten() {
            add(&[self.root, key], &format!("{}{key}", self.prefix), value, meanings, &mut losses);
        }
        losses
    }
}

fn remainder(place: &[&str], old: &Value, new: &Value) -> Option<Value> {
    if irrelevant::contains(place) {
        return None;
    }
    match old {
        Value::Object(map) if !map.is_empty() => {
            let field = |(key, value): (&String, _)| {
                Some((key.clone(), remainder(&[place, &[key]].concat(), value, &new[key])?))
            };
            Some(map.iter().filter_map(field).collect::<Map<_, _>>()).filter(|rest| !rest.is_empty()).map(Value::Object)
        }
        Value::Array(entries) if !entries.is_empty() => {
            let equal: HashSet<_> = items(new).map(Value::to_string).collect();
            let lost = |entry: &Value| {
                let place = [place, &[name(entry)]].concat();
                let is_kept = equal.contains(&entry.to_string())
                    || items(new).take(MAX_COMPARED).any(|other| remainder(&place, entry, other).is_none());
                if is_kept { None } else { remainder(&place, entry, &Value::Null) }
            };
            Some(entries.iter().filter_map(lost).collect::<Vec<_>>()).filter(|rest| !rest.is_empty()).map(Value::Array)
        }
        // A quantity can be a number or a text.
        Value::Number(number) if *new == number.to_string() => None,
        _ => (old != new).then(|| old.clone()),
    }
}

fn name(entry: &Value) -> &str {
    entry["name"].as_str().or(entry["metadata"]["name"].as_str()).unwrap_or("-")
}

fn add(place: &[&str], path: &str, value: &Value, meanings: &Meanings, losses: &mut Vec<Loss>) {
    let is_split = place.last().is_some_and(|key| SPLIT.contains(key));
    match value {
        Value::Null => {}
        Value::Object(map) if is_split || map.is_empty() => {
            for (key, value) in map {
                add(&[place, &[key]].concat(), &format!("{path}.{key}"), value, meanings, losses);
            }
        }
        Value::Array(entries) if is_split || entries.is_empty() => {
            for entry in entries {
                add(&[place, &[name(entry), ""]].concat(), &format!("{path}[]"), entry, meanings, losses);
            }
        }
        _ => {
            let known = meanings.iter().find(|(pattern, ..)| irrelevant::is_within(place, pattern));
            let (_, harm, meaning) = known.unwrap_or(&("", Harm::Operation, ""));
            losses.push(Loss::field(*harm, path, value, *meaning));
        }
    }
}
