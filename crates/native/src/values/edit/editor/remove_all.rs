//! Removes many values or comments in one pass over the text.

use std::collections::BTreeSet;

use rqchart_core::internal::diagnostic::pointer;
use serde_json::{Map, Value};

use super::Editor;
use crate::values::edit::refusal::Refusal;
use crate::values::edit::split_mark;
use crate::values::edit::tree::{Collection, Slot, Tree};

/// Removes the values at some JSON pointers. Their parents stay, also if they become empty.
///
/// It doesn't follow aliases, so the caller must check what the new text means.
pub(crate) fn remove_all(text: &str, paths: &BTreeSet<&str>) -> Result<String, Refusal> {
    let (mark, bare) = split_mark(text);
    let tree = Tree::parse(bare)?;
    let mut editor = Editor::new(&tree, true);
    if let Some(root) = &tree.root {
        editor.remove_below(Slot::root(root), "", paths)?;
    }
    Ok(format!("{mark}{}", editor.finish()))
}

/// Removes the comments that `is_removed` chooses. It gets each line in order, or only its comment if that follows a value.
pub(crate) fn remove_comments(text: &str, mut is_removed: impl FnMut(&str) -> bool) -> Result<String, Refusal> {
    let (mark, bare) = split_mark(text);
    let tree = Tree::parse(bare)?;
    let mut editor = Editor::new(&tree, false);
    for line in tree.lines(0, bare.len()) {
        match tree.comment(line.clone()) {
            None => _ = is_removed(&bare[line]),
            Some(start) if tree.is_first_in_line(start) => {
                if is_removed(&bare[line.clone()]) {
                    editor.delete(line.start..tree.next_line(line.end));
                }
            }
            Some(start) if is_removed(&bare[start..line.end]) => {
                editor.delete(bare[..start].trim_end().len()..line.end);
            }
            Some(_) => {}
        }
    }
    Ok(format!("{mark}{}", editor.finish()))
}

impl Editor<'_> {
    fn remove_below(&mut self, slot: Slot<'_>, path: &str, paths: &BTreeSet<&str>) -> Result<(), Refusal> {
        let Some(collection) = slot.value.collection() else { return Ok(()) };
        let mut removed = Vec::new();
        for (index, entry) in collection.entries.iter().enumerate() {
            let path = match &entry.key {
                Some(key) => pointer(path, key),
                // A mapping that is written after `<<` can have values that later keys replace.
                None if collection.is_mapping && entry.value.collection().is_some() => {
                    return Err(Refusal::new("a merge key (`<<`) has values of its own"));
                }
                None => format!("{path}/{index}"),
            };
            if paths.contains(&*path) {
                removed.push(index);
            } else {
                let is_in_flow = slot.is_in_flow || collection.is_flow;
                self.remove_below(
                    Slot { value: &entry.value, parent: Some((collection, index)), is_in_flow },
                    &path,
                    paths,
                )?;
            }
        }
        if removed.len() == collection.entries.len() && !removed.is_empty() {
            let empty = if collection.is_mapping { Value::Object(Map::new()) } else { Value::Array(Vec::new()) };
            self.replace_value(slot, &empty);
        } else {
            for run in removed.chunk_by(|one, next| one + 1 == *next) {
                self.remove_neighbours(collection, run);
            }
        }
        Ok(())
    }

    /// Removes entries that follow each other. The collection has other entries.
    fn remove_neighbours(&mut self, collection: &Collection, indexes: &[usize]) {
        let (entries, first, last) = (&collection.entries, indexes[0], indexes[indexes.len() - 1]);
        let start = entries[first].start;
        // In `- a: 1`, the next entry that stays moves up to the dash.
        let is_beside_dash = || indexes.len() > 1 && !self.tree.is_first_in_line(start);
        match entries.get(last + 1) {
            Some(next) if collection.is_flow || is_beside_dash() => self.delete(start..next.start),
            None if collection.is_flow => self.delete(entries[first - 1].value.end..entries[last].value.end),
            _ => indexes.iter().for_each(|index| self.remove_lines(collection, *index)),
        }
    }
}
