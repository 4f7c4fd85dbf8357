//! Finds the settings behind each rendered line, and the lines behind each setting.
//!
//! In: values. Out: for every line the settings that it depends on.
//!
//! Nothing is traced through the stages. Each setting gets another valid value, everything is rendered again, and the lines that
//! differ then depend on it. So the result is right for any topology and template. `diff` works in the same way.

use std::collections::BTreeSet;

use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::{is_within, pointer};
use rqchart_core::internal::schema::{Reference, Setting};
use rqchart_core::release::Release;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};

use crate::diff::{Match, lines, pair, with_setting};
use crate::{Document, Error, Renderer};

/// How many other values are tried for each setting.
const MAX_TRIES: usize = 2;
/// With more settings than this, each list and each free mapping counts as one setting.
const MAX_SETTINGS: usize = 1_000;

/// The settings behind each line of a release.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Origins {
    /// JSON pointers to the settings that any line depends on.
    pub settings: Vec<String>,
    /// The documents, in the order in which they are rendered.
    pub documents: Vec<DocumentOrigins>,
}

/// The settings behind each line of a document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct DocumentOrigins {
    /// The template that renders it, such as `templates/statefulset.yaml`.
    pub template: String,
    /// The object's kind.
    pub kind: String,
    /// The object's name.
    pub name: String,
    /// For each line the indices of its settings in the list of all settings. The setting with the fewest lines comes first.
    pub lines: Vec<Vec<usize>>,
}

impl Origins {
    /// Returns the lines that depend on a setting or a part of it, as indices of the document and the line.
    pub fn lines_of(&self, setting: &str) -> Vec<(usize, usize)> {
        let parts: Vec<_> = (0..self.settings.len()).filter(|at| is_within(&self.settings[*at], setting)).collect();
        let lines = self.documents.iter().enumerate().flat_map(|(document, origins)| {
            origins.lines.iter().enumerate().map(move |(line, settings)| ((document, line), settings))
        });
        let found = lines.filter(|(_, settings)| settings.iter().any(|setting| parts.contains(setting)));
        found.map(|(place, _)| place).collect()
    }
}

/// Finds the settings behind each line. Returns `None` if the values are invalid.
///
/// This renders the release several hundred times.
///
/// # Errors
///
/// As for [`Input::run`](crate::Input::run).
pub fn origins(renderer: &Renderer, values: &Value, release: &Release) -> Result<Option<Origins>, Error> {
    let Some(resolved) = renderer.resolve_if_valid(values, release)? else { return Ok(None) };
    let (reference, (topology, custom)) = (Reference::built_in(), &resolved);
    let mut values = reference.filled(values);
    if !custom.is_null() {
        values[CUSTOM] = custom.clone(); // with the defaults of its schema
    }
    let documents = renderer.render_topology(topology, custom, &values)?;

    let mut found: Vec<(String, LineSet)> = extra_objects(&documents);
    for Variations { path, alternatives } in settings(reference, &values) {
        let renderings = alternatives.iter().filter_map(|alternative| {
            let values = with_setting(&values, &path, alternative.as_ref());
            let other = renderer.resolve_if_valid(&values, release).ok()??;
            Some(if other == resolved { None } else { renderer.render_topology(&other.0, &other.1, &values).ok() })
        });
        let changed: LineSet =
            renderings.take(MAX_TRIES).flatten().flat_map(|others| changed_lines(&documents, &others)).collect();
        if !changed.is_empty() {
            found.push((path, changed));
        }
    }
    Ok(Some(by_line(&documents, found)))
}

/// Lines, as indices of the document and the line.
type LineSet = BTreeSet<(usize, usize)>;

/// Returns the lines of objects from `extraObjects`: all of them depend on their entry.
fn extra_objects(documents: &[Document]) -> Vec<(String, LineSet)> {
    let extra = documents.iter().enumerate().filter(|(_, document)| document.path.starts_with("/extraObjects/"));
    extra.map(|(at, document)| (document.path.clone(), all_lines(at, document).collect())).collect()
}

fn all_lines(index: usize, document: &Document) -> impl Iterator<Item = (usize, usize)> {
    (0..document.text.lines().count()).map(move |line| (index, line))
}

/// Returns the lines that another rendering doesn't have.
fn changed_lines(documents: &[Document], others: &[Document]) -> Vec<(usize, usize)> {
    let mut changed = Vec::new();
    for ((at, document), partner) in documents.iter().enumerate().zip(pair(documents, others, Match::ByNameOrOrder)) {
        match partner.map(|other| &others[other]) {
            None => changed.extend(all_lines(at, document)),
            Some(other) if other.text == document.text => {}
            Some(other) => {
                let (old, new): (Vec<_>, Vec<_>) = (document.text.lines().collect(), other.text.lines().collect());
                let changes = lines::changes(&old, &new).into_iter();
                changed.extend(changes.flat_map(|change| change.old).map(|line| (at, line)));
            }
        }
    }
    changed
}

/// Turns the lines of each setting into the settings of each line.
fn by_line(documents: &[Document], mut found: Vec<(String, LineSet)>) -> Origins {
    let without_settings = |document: &Document| DocumentOrigins {
        template: document.template.clone(),
        kind: document.kind().to_owned(),
        name: document.name().to_owned(),
        lines: vec![Vec::new(); document.text.lines().count()],
    };
    let mut origins: Vec<_> = documents.iter().map(without_settings).collect();
    found.sort_by_key(|(_, lines)| lines.len());
    let mut settings = Vec::new();
    for (setting, (path, lines)) in found.into_iter().enumerate() {
        settings.push(path);
        for (document, line) in lines {
            origins[document].lines[line].push(setting);
        }
    }
    Origins { settings, documents: origins }
}

/// A setting and the values to try instead of its own.
struct Variations {
    /// JSON pointer to the setting.
    path: String,
    /// The likeliest to be valid come first. `None` removes the setting.
    alternatives: Vec<Option<Value>>,
}

/// Returns every setting with other values that it may accept.
fn settings(reference: &Reference, values: &Value) -> Vec<Variations> {
    let collect = |coarse: bool| {
        let mut found = Vec::new();
        collect_settings(Some(reference.root()), values, "", coarse, &mut found);
        found
    };
    let found = collect(false);
    if found.len() > MAX_SETTINGS { collect(true) } else { found }
}

/// Collects the settings below a value. With `coarse`, an entry of a list and a free mapping are one setting each.
fn collect_settings(
    setting: Option<Setting<'_>>,
    value: &Value,
    path: &str,
    coarse: bool,
    found: &mut Vec<Variations>,
) {
    match value {
        _ if path == "/extraObjects" => {}
        Value::Object(map) => {
            let known: Vec<_> = setting.iter().flat_map(Setting::properties).map(|(name, _)| name).collect();
            if known.is_empty() && coarse {
                found.push(Variations { path: path.to_owned(), alternatives: vec![Some(json!({}))] });
                return;
            }
            let others = map.keys().map(String::as_str).filter(|key| !known.contains(key));
            for key in known.iter().copied().chain(others) {
                let child = setting.and_then(|setting| setting.child(key));
                let value = map.get(key).unwrap_or(&Value::Null);
                collect_settings(child, value, &pointer(path, key), coarse, found);
            }
        }
        Value::Array(items) if !items.is_empty() && (path == "/patches" || coarse) => {
            let entry = |at| Variations { path: format!("{path}/{at}"), alternatives: vec![None] };
            found.extend((0..items.len()).map(entry));
        }
        Value::Array(items) if !items.is_empty() => {
            for (at, item) in items.iter().enumerate() {
                let key = at.to_string();
                let child = setting.and_then(|setting| setting.child(&key));
                collect_settings(child, item, &pointer(path, &key), coarse, found);
            }
        }
        leaf => {
            let mut others = similar_values(leaf);
            others.extend(setting.into_iter().flat_map(|setting| setting.alternatives()));
            others.retain(|other| other != leaf);
            let alternatives = others.into_iter().map(Some).chain([None]).collect();
            found.push(Variations { path: path.to_owned(), alternatives });
        }
    }
}

/// Returns values of the same type that are close to this one.
fn similar_values(value: &Value) -> Vec<Value> {
    match value {
        Value::Bool(value) => vec![json!(!value)],
        Value::Number(number) => match number.as_i64() {
            Some(number) => vec![json!(number.saturating_add(1)), json!(number.saturating_sub(1))],
            None => vec![json!(number.as_f64().unwrap_or_default() + 1.0)],
        },
        Value::String(text) => vec![json!(format!("{text}1")), json!(format!("1{text}"))],
        Value::Null | Value::Array(_) | Value::Object(_) => Vec::new(),
    }
}

#[cfg(test)]
mod tests;
