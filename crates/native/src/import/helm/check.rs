//! Finds mistakes in values of the official chart: unknown keys, wrong types, and templates.

use rqchart_core::internal::diagnostic::{Code, Finding, Severity, closest, dotted, pointer};
use serde_json::Value;

use super::keys::{self, KEYS, Key, Rule};
use crate::import::loss::{Harm, Loss};

/// Keys that charts of any kind may get. `helm get values` writes the second as a headline.
const IGNORED: [&str; 2] = ["global", "USER-SUPPLIED VALUES"];
const REMOVE: &str = "remove it; its values.yaml lists all keys";

/// Returns the mistakes. An unknown key is only a warning, because the official chart ignores it.
pub(super) fn check(values: &Value) -> Vec<Finding> {
    let mut findings = Vec::new();
    check_group(values, "", "", &mut findings);
    // Values without any known key are for another chart.
    if !values.as_object().is_some_and(|map| map.keys().any(|key| keys::has_key(key))) {
        for finding in &mut findings {
            finding.severity = Severity::Error;
        }
    }
    findings
}

/// Lists an unknown key without its value, which may be a password.
pub(super) fn ignored_key(finding: &Finding) -> Loss {
    let similar = finding.hint.as_ref().filter(|hint| *hint != REMOVE).map_or_default(|hint| format!("; {hint}"));
    Loss::new(Harm::Little, finding.dotted_path(), format!("the official chart ignores this key{similar}"))
}

/// Checks the keys below a path. `group` is the path in the table, where keys in `readonly` are at the top level.
fn check_group(values: &Value, path: &str, group: &str, findings: &mut Vec<Finding>) {
    let Some(map) = values.as_object() else {
        if !values.is_null() {
            findings.push(wrong_type(path, "a mapping", values));
        }
        return;
    };
    for (name, value) in map {
        let place = pointer(path, name);
        let known = if group.is_empty() { name.clone() } else { format!("{group}.{name}") };
        let is_group = KEYS.iter().any(|key| key.path.strip_prefix(&*known).is_some_and(|rest| rest.starts_with('.')));
        if let Some(key) = find(&place, &known) {
            check_value(key, value, &place, findings);
        } else if known == "readonly" && path.is_empty() {
            check_group(value, &place, "", findings);
        } else if is_group {
            check_group(value, &place, &known, findings);
        } else if !IGNORED.contains(&name.as_str()) {
            findings.push(unknown_key(&place, name, group));
        }
    }
}

/// Returns a key by its place in the values, or by its path in the table.
fn find(place: &str, known: &str) -> Option<&'static Key> {
    keys::find(place.trim_start_matches('/').replace('/', ".").as_str()).or_else(|| keys::find(known))
}

fn unknown_key(place: &str, name: &str, group: &str) -> Finding {
    let message = format!("the official chart has no key {name:?} here");
    let finding = Finding::warning(Code::UnknownKey, place, message);
    let below = |key: &'static Key| match group {
        "" => Some(key.path),
        _ => key.path.strip_prefix(group)?.strip_prefix('.'),
    };
    let names = KEYS.iter().filter_map(below).map(|rest| rest.split('.').next().unwrap_or(rest));
    match closest(name, names) {
        Some(similar) => finding.with_hint(format!("did you mean {similar:?}?")),
        None => finding.with_hint(REMOVE),
    }
}

fn check_value(key: &Key, value: &Value, place: &str, findings: &mut Vec<Finding>) {
    let default = key.default();
    if value.is_null() || value == default {
        return;
    }
    let (expected, is_right) = match default {
        Value::Bool(_) => ("true or false", value.is_boolean()),
        Value::Number(_) => ("a number", value.is_u64()),
        Value::String(_) => ("text", value.is_string()),
        Value::Array(_) => ("a list", value.is_array()),
        Value::Object(_) => ("a mapping", value.is_object()),
        Value::Null => ("a single value", !value.is_array() && !value.is_object()),
    };
    if !is_right {
        findings.push(wrong_type(place, expected, value));
    } else if !matches!(key.rule, Rule::LeftOut(..)) && !key.path.ends_with("nnotations") {
        find_templates(value, place, findings);
    }
}

fn wrong_type(place: &str, expected: &str, value: &Value) -> Finding {
    let found = match value {
        Value::Null => "nothing",
        Value::Bool(_) => "true or false",
        Value::Number(_) => "a number",
        Value::String(_) => "text",
        Value::Array(_) => "a list",
        Value::Object(_) => "a mapping",
    };
    Finding::error(Code::WrongType, place, format!("expected {expected}, got {found}"))
}

/// Reports texts that Helm would evaluate as templates.
fn find_templates(value: &Value, place: &str, findings: &mut Vec<Finding>) {
    match value {
        Value::String(text) if text.contains("{{") => {
            let finding = Finding::error(Code::InvalidValue, place, "this is a template, which only Helm can evaluate");
            findings.push(
                finding.with_hint(format!("write its result, which `helm get manifest` shows, for {}", dotted(place))),
            );
        }
        Value::Array(list) => {
            list.iter().enumerate().for_each(|(at, value)| find_templates(value, &format!("{place}/{at}"), findings));
        }
        // The selector of a spread constraint isn't converted.
        Value::Object(_) if place.ends_with("/labelSelector") && place.contains("/topologySpreadConstraints/") => {}
        Value::Object(map) => map.iter().for_each(|(key, value)| find_templates(value, &pointer(place, key), findings)),
        _ => {}
    }
}
