//! Moves an entry of a list to another index, or gives an entry of a mapping another key.
//!
//! The entry's own text moves with it, so comments, quotes and digits stay as they are.

use std::ops::Range;

use rqchart_core::internal::diagnostic::dotted;
use rqchart_yaml::writer;
use serde_json::Value;

use super::change::{keys, path as join};
use super::refusal::Refusal;
use super::tree::{Collection, Entry, Tree};
use super::{edit_then, read, read_expected, split_mark};
use crate::values::Merged;

/// Moves the entry `from` of a list or mapping to a JSON pointer in the same list or mapping.
///
/// Passes the new text to `then`, as [`edit_then()`] does.
///
/// # Errors
///
/// As for [`edit()`](super::edit()). Also if there is no entry `from`, or the new key exists already.
pub fn move_then<R>(
    name: &str,
    text: &str,
    path: &str,
    from: &str,
    then: impl FnOnce(&str, &Merged<'_>) -> R,
) -> Result<R, Refusal> {
    let (mark, bare) = split_mark(text);
    let mut parent = keys(path);
    let to = parent.pop().unwrap_or_default();
    let parent_path = join(&parent);
    let before = read(name, bare)?;
    let mut expected = before.values().clone();
    let collection = expected.pointer_mut(&parent_path).ok_or_else(|| no_entry(path))?;
    move_value(collection, from, &to, path)?;
    if let Some(new) = move_text(&Tree::parse(bare)?, &parent, from, &to)
        && let Some(after) = read_expected(name, &new, &expected, before.findings().len())
    {
        return Ok(then(&format!("{mark}{new}"), &after));
    }
    // The entry has no text here, for example because it comes from a merge key: the whole collection is written anew.
    edit_then(name, text, &parent_path, expected.pointer(&parent_path), then)
}

fn no_entry(path: &str) -> Refusal {
    Refusal::new(format!("there is no entry to move to {}", dotted(path)))
}

fn move_value(collection: &mut Value, from: &str, to: &str, path: &str) -> Result<(), Refusal> {
    match collection {
        Value::Object(map) if map.contains_key(to) => Err(Refusal::new(format!("{} exists already", dotted(path)))),
        Value::Object(map) if map.contains_key(from) => {
            let rename = |(key, value)| (if key == from { to.to_owned() } else { key }, value);
            *map = std::mem::take(map).into_iter().map(rename).collect();
            Ok(())
        }
        Value::Array(items) => {
            let (from, to) = indices(from, to, items.len()).ok_or_else(|| no_entry(path))?;
            let item = items.remove(from);
            items.insert(to, item);
            Ok(())
        }
        _ => Err(no_entry(path)),
    }
}

/// Parses two indices of a list.
fn indices(from: &str, to: &str, length: usize) -> Option<(usize, usize)> {
    let index = |text: &str| text.parse().ok().filter(|index| *index < length);
    index(from).zip(index(to))
}

/// Moves an entry's text. `None` if the text doesn't have the entry, or it shares its first line with another value.
fn move_text(tree: &Tree<'_>, parent: &[String], from: &str, to: &str) -> Option<String> {
    let collection = tree.slot(parent)?.value.collection()?;
    if collection.is_mapping {
        Some(rename_key(tree, &collection.entries[collection.find(from)?], to))
    } else {
        reorder(tree, collection, from, to)
    }
}

fn rename_key(tree: &Tree<'_>, entry: &Entry, name: &str) -> String {
    let text = tree.text;
    let key = text[entry.start..entry.value_start].trim_end_matches(':');
    let name = if key.starts_with('"') { writer::quoted(name) } else { writer::string(name) };
    // `? key` has its colon on the next line.
    let spaces = if key.starts_with('?') { "" } else { &key[key.trim_end_matches(' ').len()..] };
    format!("{}{name}{spaces}:{}", &text[..entry.start], &text[entry.value_start..])
}

fn reorder(tree: &Tree<'_>, list: &Collection, from: &str, to: &str) -> Option<String> {
    let text = tree.text;
    let (from, to) = indices(from, to, list.entries.len())?;
    let ranges: Vec<_> = list.entries.iter().map(|item| item_range(tree, item, list.is_flow)).collect::<Option<_>>()?;
    let mut order: Vec<_> = ranges.iter().collect();
    let moved = order.remove(from);
    order.insert(to, moved);
    // What is between the elements stays in its place: commas, empty lines.
    let mut new = text[..ranges[0].start].to_owned();
    for (index, range) in order.into_iter().enumerate() {
        new.push_str(&text[range.clone()]);
        let next = ranges.get(index + 1).map_or(text.len(), |next| next.start);
        new.push_str(text.get(ranges[index].end..next)?);
    }
    Some(new)
}

/// Returns the text of a list element: in brackets its value, otherwise its lines and the comments directly above them.
pub(super) fn item_range(tree: &Tree<'_>, item: &Entry, is_flow: bool) -> Option<Range<usize>> {
    if is_flow {
        return Some(item.start..item.value.end);
    }
    let mut start = tree.line(item.start).start;
    while let Some(above) = start.checked_sub(1).map(|end| tree.line(end)) {
        // A comment that is indented further belongs to the element above.
        let comment = tree.comment_line(above.clone());
        if comment.is_none_or(|comment| tree.column(comment) > tree.column(item.start)) {
            break;
        }
        start = above.start;
    }
    tree.is_first_in_line(item.start).then(|| start..tree.line(item.value.end).end)
}
