//! Compares what two sets of values render, and names the settings behind each difference.
//!
//! In: two sets of values. Out: every object with its changed lines and the settings that change it, and what each changed
//! setting does to a running cluster.
//!
//! No table says which setting changes which object. Each changed setting is reverted alone and everything is rendered again:
//! the objects that differ then depend on it. [`origins`] finds the setting behind each line in the same way.

mod hunks;
pub(crate) mod lines;
pub mod origins;
mod pairs;

use rqchart_core::internal::diagnostic::{dotted, pointer};
use rqchart_core::internal::schema::{Effect, Reference};
use rqchart_core::release::Release;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use crate::{Document, Error, Renderer, values};

pub use hunks::{Hunk, Line, Tag, hunks};
pub(crate) use pairs::{Match, pair};

/// With more changed settings than this, they are not reverted one by one, and each object names all of them.
const MAX_SETTINGS: usize = 300;

/// The differences between two sets of values.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Difference {
    /// Every object of both sides: the new ones in their order, then the removed ones.
    pub documents: Vec<DocumentDifference>,
    /// Every changed setting. The one with the strongest effect comes first.
    pub effects: Vec<SettingEffect>,
}

/// An object of one or both sides.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DocumentDifference {
    /// The template that renders it, such as `templates/statefulset.yaml`.
    pub template: String,
    /// The object's kind.
    pub kind: String,
    /// The object's name.
    pub name: String,
    /// Whether the object is added, removed or changed.
    pub change: DocumentChange,
    /// What the change does to a running cluster.
    pub effect: Effect,
    /// JSON pointers to the settings that change the object.
    pub settings: Vec<String>,
    /// The changed lines, with a few lines around them.
    pub hunks: Vec<Hunk>,
}

/// How an object differs between the two sides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum DocumentChange {
    /// Only the new values render it.
    Added,
    /// Only the old values render it.
    Removed,
    /// Some of its lines differ.
    Changed,
    /// Both sides render the same text.
    Same,
}

/// What a changed setting does to a running cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SettingEffect {
    /// JSON pointer to the setting.
    pub setting: String,
    /// The effect.
    pub effect: Effect,
    /// The effect as a sentence.
    pub sentence: String,
}

/// Compares what two sets of values render. Returns `None` if one of them is invalid.
///
/// # Errors
///
/// As for [`Input::run`](crate::Input::run).
pub fn diff(renderer: &Renderer, from: &Value, to: &Value, release: &Release) -> Result<Option<Difference>, Error> {
    let render = |values: &Value| renderer.render_if_valid(values, release);
    let (Some(old), Some(new)) = (render(from)?, render(to)?) else { return Ok(None) };
    let mut documents = compare_documents(&old, &new);

    let reference = Reference::built_in();
    let (from, to) = (reference.filled(from), reference.filled(to));
    let mut settings = Vec::new();
    collect_changed(Some(&from), Some(&to), "", &mut settings);
    if settings.len() <= MAX_SETTINGS {
        for setting in &settings {
            let reverted = with_setting(&to, setting, from.pointer(setting));
            if let Ok(Some(others)) = render(&reverted) {
                add_setting(&mut documents, setting, &new, &others);
            }
        }
    }
    for document in documents.iter_mut().filter(|document| document.change != DocumentChange::Same) {
        if document.settings.is_empty() {
            document.settings.clone_from(&settings);
        }
        // Only a changed StatefulSet restarts pods or has immutable fields. Data can be lost with any object.
        let is_changed_set = document.kind == "StatefulSet" && document.change == DocumentChange::Changed;
        let effects = document.settings.iter().map(|setting| reference.effect(setting));
        let effects = effects.filter(|effect| is_changed_set || *effect == Effect::Data);
        document.effect = effects.max().unwrap_or(Effect::None);
    }
    let mut effects: Vec<_> = settings.into_iter().map(|setting| setting_effect(reference, setting)).collect();
    effects.sort_by_key(|effect| std::cmp::Reverse(effect.effect));
    Ok(Some(Difference { documents, effects }))
}

/// Returns the values with another value of one setting, or without it.
pub(crate) fn with_setting(values: &Value, path: &str, value: Option<&Value>) -> Value {
    let mut values = values.clone();
    match value {
        Some(value) => values::set_value(&mut values, path, value),
        None => values::remove_value(&mut values, path),
    }
    values
}

/// Collects JSON pointers to the settings that differ. A list counts as one setting.
fn collect_changed(old: Option<&Value>, new: Option<&Value>, path: &str, changed: &mut Vec<String>) {
    let is_unset = |value: Option<&Value>| {
        value.is_none_or(|value| value.is_null() || value.as_array().is_some_and(Vec::is_empty))
    };
    if old == new || is_unset(old) && is_unset(new) {
        return;
    }
    let (Some(Value::Object(a)), Some(Value::Object(b))) = (old, new) else {
        changed.push(path.to_owned());
        return;
    };
    for key in a.keys().chain(b.keys().filter(|key| !a.contains_key(*key))) {
        collect_changed(a.get(key), b.get(key), &pointer(path, key), changed);
    }
}

/// Compares every object: the new ones in their order, then the removed ones.
fn compare_documents(old: &[Document], new: &[Document]) -> Vec<DocumentDifference> {
    let partners = pair(new, old, Match::ByName);
    let changed = new.iter().zip(&partners).map(|(document, partner)| match partner {
        None => document_difference(document, DocumentChange::Added, "", &document.text),
        Some(at) if old[*at].text == document.text => document_difference(document, DocumentChange::Same, "", ""),
        Some(at) => document_difference(document, DocumentChange::Changed, &old[*at].text, &document.text),
    });
    let removed = old.iter().enumerate().filter(|(at, _)| !partners.contains(&Some(*at)));
    let removed =
        removed.map(|(_, document)| document_difference(document, DocumentChange::Removed, &document.text, ""));
    changed.chain(removed).collect()
}

fn document_difference(document: &Document, change: DocumentChange, old: &str, new: &str) -> DocumentDifference {
    DocumentDifference {
        template: document.template.clone(),
        kind: document.kind().to_owned(),
        name: document.name().to_owned(),
        change,
        effect: Effect::None,
        settings: Vec::new(),
        hunks: hunks(old, new),
    }
}

/// Adds a setting to the objects that it changes. `others` are the new documents with this setting reverted.
fn add_setting(differences: &mut [DocumentDifference], setting: &str, new: &[Document], others: &[Document]) {
    let add = |difference: &mut DocumentDifference| {
        if difference.change != DocumentChange::Same {
            difference.settings.push(setting.to_owned());
        }
    };
    let partners = pair(new, others, Match::ByName);
    let (present, removed) = differences.split_at_mut(new.len());
    for ((difference, document), partner) in present.iter_mut().zip(new).zip(&partners) {
        if partner.is_none_or(|at| others[at].text != document.text) {
            add(difference);
        }
    }
    // Objects that the setting removes are back when it is reverted.
    for (_, document) in others.iter().enumerate().filter(|(at, _)| !partners.contains(&Some(*at))) {
        let is_same = |known: &&mut DocumentDifference| known.kind == document.kind() && known.name == document.name();
        removed.iter_mut().find(is_same).into_iter().for_each(add);
    }
}

fn setting_effect(reference: &Reference, setting: String) -> SettingEffect {
    let effect = reference.effect(&setting);
    let name = dotted(&setting);
    let sentence = match effect {
        Effect::Immutable => format!("{name}: {}.", effect.in_words()),
        _ => format!("A change of {name} {}.", effect.in_words()),
    };
    SettingEffect { setting, effect, sentence }
}

#[cfg(test)]
mod tests;
