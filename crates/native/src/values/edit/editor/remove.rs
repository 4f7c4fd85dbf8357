//! Removes entries of mappings and lists.

use rqchart_core::internal::diagnostic::dotted;
use serde_json::{Map, Value};

use super::{Editor, check_alias};
use crate::values::edit::change::path;
use crate::values::edit::refusal::Refusal;
use crate::values::edit::tree::{Collection, Node, Slot};

impl Editor<'_> {
    /// Removes a value with its key, and the mappings that become empty: `a: {b: 1}⏎c: 2` → `c: 2`.
    ///
    /// A list or list element stays as `[]` or `{}`: an empty list replaces defaults, and without the element the others
    /// would move.
    pub(in crate::values::edit) fn remove(&mut self, keys: &[String]) -> Result<(), Refusal> {
        let Some(root) = &self.tree.root else { return Ok(()) };
        let mut slots = vec![Slot::root(root)];
        for (depth, key) in keys.iter().enumerate() {
            check_alias(slots[depth], &keys[..depth])?;
            slots.push(slots[depth].child(key).ok_or_else(|| {
                Refusal::new(format!("{} comes from a merge key (`<<`): edit the merged mapping", dotted(&path(keys))))
            })?);
        }
        let is_mapping = |slot: Slot<'_>| slot.value.collection().is_some_and(|collection| collection.is_mapping);
        while let [.., outer, inner, _] = slots[..] {
            let has_one_entry = inner.value.collection().is_some_and(|collection| collection.entries.len() == 1);
            if !(has_one_entry && is_mapping(inner) && is_mapping(outer)) {
                break;
            }
            slots.pop();
        }
        let [.., container, Slot { parent: Some((collection, index)), .. }] = slots[..] else { return Ok(()) };
        let is_root = container.parent.is_none();
        if collection.entries.len() == 1 && !(collection.is_mapping && is_root) {
            let empty = if collection.is_mapping { Value::Object(Map::new()) } else { Value::Array(Vec::new()) };
            self.replace_value(container, &empty);
        } else if collection.is_flow {
            self.remove_from_brackets(container.value, collection, index);
        } else {
            self.remove_lines(collection, index);
        }
        Ok(())
    }

    /// Removes an entry that has its own lines: `a: 1⏎b: 2` → `b: 2`.
    pub(super) fn remove_lines(&mut self, collection: &Collection, index: usize) {
        let (tree, entry) = (self.tree, &collection.entries[index]);
        let end = tree.line(entry.value.end).end;
        if tree.is_first_in_line(entry.start) {
            return self.delete_lines(entry.start, end);
        }
        // The entry is beside a dash: `- a: 1`. The next one takes its place, unless a comment is between them.
        let next_line = tree.next_line(tree.line(entry.start).end);
        match collection.entries.get(index + 1) {
            Some(next) if !tree.lines(next_line, next.start).any(|line| tree.comment_line(line).is_some()) => {
                self.delete(entry.start..next.start);
            }
            _ => {
                let dash_end = tree.text[..entry.start].trim_end_matches(' ').len();
                self.delete(dash_end..entry.start);
                self.delete_lines(entry.start, end);
            }
        }
    }

    /// Removes an entry in brackets, with one comma: `{a: 1, b: 2}` → `{a: 1}`.
    fn remove_from_brackets(&mut self, node: &Node, collection: &Collection, index: usize) {
        let (tree, entry) = (self.tree, &collection.entries[index]);
        let previous = index.checked_sub(1).map(|previous| &collection.entries[previous]);
        // What separates the entry from its neighbour: spaces, the comma, perhaps comments.
        let separator = match (previous, collection.entries.get(index + 1)) {
            (_, Some(next)) => entry.value.end..next.start,
            (Some(previous), None) => previous.value.end..entry.start,
            (None, None) => return self.delete(entry.start..node.end - 1),
        };
        if tree.comment(separator.clone()).is_none() {
            return self.delete(entry.start.min(separator.start)..entry.value.end.max(separator.end));
        }
        let mut comma = separator.start;
        while !tree.text[comma..].starts_with(',') && comma < separator.end {
            let is_comment = tree.comment(comma..comma + 1).is_some();
            comma = if is_comment { tree.line(comma).end } else { comma + 1 };
        }
        self.delete(comma..comma + 1);
        self.delete(entry.start..entry.value.end);
    }
}
