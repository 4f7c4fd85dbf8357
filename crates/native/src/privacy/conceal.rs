//! Removes the secrets from the text of a values file, and keeps its comments and its layout.

use std::collections::BTreeSet;

use rqchart_core::internal::diagnostic::{Code, pointer};
use rqchart_yaml::writer;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::comments::LineReader;
use crate::Chart;
use crate::findings::is_readable;
use crate::values::{self, Merged};

/// The text of a values file without its secrets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Concealed {
    /// The text, with the comments that have no secret.
    pub text: String,
    /// The same as JSON.
    pub values: Value,
    /// The secrets that were removed, as JSON pointers. In a list, later entries have moved up.
    pub omitted: Vec<String>,
}

/// Removes the secrets from a text, except for the defaults of `chart`. Returns `None` if the text can't be parsed.
pub fn conceal(text: &str, chart: Option<&Chart>) -> Option<Concealed> {
    let merged = values::file("", text.as_bytes());
    if !is_readable(&merged) {
        return None;
    }
    let found = super::find(merged.values(), chart).into_iter();
    let mut omitted: Vec<_> = found.filter(|it| it.is_secret && !it.is_default).map(|it| it.path).collect();
    if text.contains('&') && text.contains('*') {
        add_copies(merged.values(), &mut omitted);
    }
    let mut reader = LineReader::default();
    let has_secret_line = text.lines().any(|line| reader.has_secret(line));
    if omitted.is_empty() && !has_secret_line {
        return Some(Concealed { text: text.to_owned(), values: merged.into_values(), omitted });
    }
    let removed = omitted.iter().map(String::as_str).collect();
    let mut values = merged.values().clone();
    super::remove(&mut values, "", &removed, &BTreeSet::new());
    let text = edit(text, &merged, &removed)
        .filter(|edited| {
            let after = values::file("", edited.as_bytes());
            is_readable(&after) && *after.values() == values
        })
        .unwrap_or_else(|| writer::document(&values));
    Some(Concealed { text, values, omitted })
}

/// Returns the text without some values, and without the comments that have secrets. `None` if that isn't enough.
fn edit(text: &str, merged: &Merged<'_>, removed: &BTreeSet<&str>) -> Option<String> {
    // The values don't have what a later key has replaced.
    if merged.findings().iter().any(|finding| finding.code == Code::DuplicateKey) {
        return None;
    }
    let mut reader = LineReader::default();
    let text = values::remove_comments(text, |line| reader.has_secret(line)).ok()?;
    values::remove_all(&text, removed).ok()
}

/// Adds the texts that equal a secret, because an alias may have repeated them.
fn add_copies(values: &Value, omitted: &mut Vec<String>) {
    let (mut secrets, mut others) = (Vec::new(), Vec::new());
    collect_texts(values, "", &omitted.iter().map(String::as_str).collect(), &mut others);
    for secret in omitted.iter().filter_map(|path| values.pointer(path)) {
        collect_texts(secret, "", &BTreeSet::new(), &mut secrets);
    }
    let secrets: BTreeSet<_> = secrets.into_iter().map(|(_, text)| text).filter(|text| !text.is_empty()).collect();
    omitted.extend(others.into_iter().filter(|(_, text)| secrets.contains(text)).map(|(path, _)| path));
}

fn collect_texts<'a>(value: &'a Value, path: &str, skipped: &BTreeSet<&str>, found: &mut Vec<(String, &'a str)>) {
    match value {
        _ if skipped.contains(path) => {}
        Value::String(text) => found.push((path.to_owned(), text)),
        Value::Object(map) => map.iter().for_each(|(key, it)| collect_texts(it, &pointer(path, key), skipped, found)),
        Value::Array(items) => {
            items.iter().enumerate().for_each(|(at, it)| collect_texts(it, &format!("{path}/{at}"), skipped, found));
        }
        _ => {}
    }
}
