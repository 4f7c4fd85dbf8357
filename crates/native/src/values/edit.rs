//! Edits the text of a values file, one setting at a time.
//!
//! An edit sets or removes one value and leaves all other text as it is: comments, order, quotes, indentation, line breaks.
//! New text is indented like the text around it. The result means exactly what was asked for, or the edit is refused.
//!
//! ```text
//! # Ours                                # Ours
//! replicas: 3 # for now                 replicas: 5 # for now        set /replicas to 5
//! storage:                              storage:
//!     size: 1Gi                             size: 1Gi
//!                                           storageClass: fast       set /storage/storageClass to "fast"
//! labels: {team: a, tier: b}            labels: {tier: b}            remove /labels/team
//! ```
//!
//! An edit has these steps:
//!
//! 1. Read the text, and make the change on the parsed values ([`change`]). The edited text must mean the same.
//! 2. If the new value is a mapping or list, split the change into smaller ones, so that equal parts keep their text.
//! 3. For each change, find the byte ranges of the values ([`tree`]) and replace some of them ([`editor`]).
//! 4. Read the new text and compare it with step 1. If it means something else, try again in another way, and refuse the
//!    edit if none is left. This happens, for example, if an alias repeats the edited value elsewhere.

mod as_written;
mod change;
pub(crate) mod comments;
mod editor;
mod format;
mod move_entry;
mod outline;
mod refusal;
mod tree;

use rqchart_core::internal::diagnostic::{Code, dotted};
use serde_json::{Map, Value};

use super::{Merged, file};
use crate::encoding::without_mark;
pub use as_written::{copy_then, nest};
use change::{Change, keys};
use editor::Editor;
#[cfg(feature = "package")]
pub(crate) use editor::remove_all::{remove_all, remove_comments};
pub use move_entry::move_then;
pub(crate) use outline::{Outline, clear, keep};
pub use refusal::Refusal;
use tree::Tree;

/// Sets the value at a JSON pointer, or removes it if `value` is `None`.
///
/// - If a mapping replaces a mapping, or a list a list, only the parts that differ change.
/// - Missing parents are added: mappings, or a list where the pointer has `0`. Text or a number on the way is replaced.
/// - The index after the last one appends to a list.
/// - Removing a value also removes mappings that become empty, except for list elements. Lists stay, because an empty list
///   replaces defaults.
/// - Comments that have their own lines always stay.
///
/// # Errors
///
/// If the text can't be read or has several documents, if an index is larger than the length of its list, or if no small
/// change has the wanted effect: the value is part of an alias, comes from a merge key, or is repeated by an alias elsewhere.
///
/// # Example
///
/// ```
/// # use rqchart::values::edit;
/// # use serde_json::json;
/// let text = "# Ours\nreplicas: 3 # for now\nstorage:\n    size: 10Gi\n";
/// let text = edit(text, "/replicas", Some(&json!(5)))?;
/// assert_eq!(text, "# Ours\nreplicas: 5 # for now\nstorage:\n    size: 10Gi\n");
/// let text = edit(&text, "/storage/storageClass", Some(&json!("fast")))?;
/// assert_eq!(text, "# Ours\nreplicas: 5 # for now\nstorage:\n    size: 10Gi\n    storageClass: fast\n");
/// let text = edit(&edit(&text, "/storage/storageClass", None)?, "/storage/size", None)?;
/// assert_eq!(text, "# Ours\nreplicas: 5 # for now\n");
/// # Ok::<(), rqchart::values::Refusal>(())
/// ```
pub fn edit(text: &str, path: &str, value: Option<&Value>) -> Result<String, Refusal> {
    edit_then("", text, path, value, |text, _| text.to_owned())
}

/// Edits a text as [`edit()`] does, and passes the new text and its values to `then`.
///
/// The edit reads the new text anyway, so the caller needn't read it again. `name` is the file's name in findings.
///
/// # Errors
///
/// As for [`edit()`].
pub fn edit_then<R>(
    name: &str,
    text: &str,
    path: &str,
    value: Option<&Value>,
    then: impl FnOnce(&str, &Merged<'_>) -> R,
) -> Result<R, Refusal> {
    let (mark, bare) = split_mark(text);
    let keys = keys(path);
    let before = read(name, bare)?;
    let (old, finding_count) = (before.values(), before.findings().len());
    let expected = expected_values(old, &keys, value)?;
    if expected == *old {
        return Ok(then(text, &before));
    }
    let mut refusal = None;
    let mut attempts = vec![small_changes(old, path, &keys, value)];
    let whole_value = vec![Change { keys, value: value.cloned() }];
    if attempts[0] != whole_value {
        attempts.push(whole_value);
    }
    for (changes, outdents_comments) in attempts.iter().flat_map(|changes| [(changes, false), (changes, true)]) {
        match apply(bare, changes, outdents_comments) {
            Ok(new) => {
                if let Some(after) = read_expected(name, &new, &expected, finding_count) {
                    return Ok(then(&format!("{mark}{new}"), &after));
                }
            }
            Err(reason) => refusal = refusal.or(Some(reason)),
        }
    }
    Err(refusal.unwrap_or_else(|| {
        let setting = dotted(path);
        Refusal::new(format!(
            "{setting} cannot be edited on its own, for example because an alias repeats it: edit the text instead"
        ))
    }))
}

/// Sets a value in parsed values, as [`edit()`] does in a text. Does nothing if the path has an invalid index.
pub(crate) fn set_value(values: &mut Value, path: &str, value: &Value) {
    let _ = change::set(values, &keys(path), value);
}

/// Removes a value from parsed values, and the mappings that become empty.
pub(crate) fn remove_value(values: &mut Value, path: &str) {
    change::remove(values, &keys(path));
}

/// Splits a text into its byte order mark, which may be missing, and the rest.
pub(super) fn split_mark(text: &str) -> (&str, &str) {
    text.split_at(text.len() - without_mark(text).len())
}

/// Reads a text. Refuses one that can't be parsed.
fn read<'t>(name: &str, text: &'t str) -> Result<Merged<'t>, Refusal> {
    let merged = file(name, text.as_bytes());
    let unreadable = [Code::YamlSyntax, Code::YamlLimit, Code::NotAMapping, Code::InvalidUtf8];
    if let Some(finding) = merged.findings().iter().find(|finding| unreadable.contains(&finding.code)) {
        let line = finding.location.as_ref().map_or(1, |location| location.line);
        return Err(Refusal::new(format!("the text cannot be read: line {line}: {}", finding.message)));
    }
    Ok(merged)
}

/// Reads an edited text. `None` if its values aren't the expected ones, or it has more findings than before.
fn read_expected<'t>(name: &str, text: &'t str, expected: &Value, finding_count: usize) -> Option<Merged<'t>> {
    let is_expected = |merged: &Merged<'_>| merged.values() == expected && merged.findings().len() <= finding_count;
    read(name, text).ok().filter(is_expected)
}

fn expected_values(old: &Value, keys: &[String], value: Option<&Value>) -> Result<Value, Refusal> {
    let mut values = old.clone();
    match value {
        Some(value) => change::set(&mut values, keys, value)?,
        None if keys.is_empty() => values = Value::Object(Map::new()),
        None => _ = change::remove(&mut values, keys),
    }
    if values.is_object() { Ok(values) } else { Err(Refusal::new("the values must be a mapping")) }
}

/// Splits an edit into the smallest changes.
fn small_changes(old: &Value, path: &str, keys: &[String], value: Option<&Value>) -> Vec<Change> {
    let remove = |keys: Vec<String>| Change { keys, value: None };
    match value {
        Some(value) => change::diff(keys, old.pointer(path), value),
        None if keys.is_empty() => {
            old.as_object().into_iter().flat_map(Map::keys).map(|key| remove(vec![key.clone()])).collect()
        }
        None => vec![remove(keys.to_vec())],
    }
}

/// Makes changes one after the other. Each moves the text after it, so the text is parsed again for the next.
fn apply(text: &str, changes: &[Change], outdents_comments: bool) -> Result<String, Refusal> {
    let mut text = text.to_owned();
    for Change { keys, value } in changes {
        let tree = Tree::parse(&text)?;
        let mut editor = Editor::new(&tree, outdents_comments);
        match value {
            Some(value) => editor.set(keys, value)?,
            None => editor.remove(keys)?,
        }
        text = editor.finish();
    }
    Ok(text)
}

#[cfg(test)]
mod tests;
