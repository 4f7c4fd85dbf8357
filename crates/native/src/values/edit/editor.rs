//! Makes one [`Change`](super::change::Change) of a text.
//!
//! The editor looks the setting up in the [`Tree`] and collects replacements of byte ranges. Comments stay, except for one on
//! the same line as a removed entry. The examples below show a text before and after, with ⏎ for a line break.

mod remove;
#[cfg(feature = "package")]
pub(super) mod remove_all;
mod written;

use std::ops::Range;

use rqchart_core::internal::diagnostic::dotted;
use rqchart_yaml::writer::has_children;
use serde_json::Value;

use super::change::{nested, path};
use super::format::{Format, inline, inline_entry};
use super::refusal::Refusal;
use super::tree::{Collection, Entry, Node, NodeKind, Slot, Tree};

pub(super) struct Editor<'t> {
    tree: &'t Tree<'t>,
    format: Format,
    /// Whether comments between deleted lines lose their extra indentation. Below a literal block (`|`), an indented comment
    /// would become part of its text.
    outdents_comments: bool,
    /// Byte ranges and their new text, in any order.
    replacements: Vec<(Range<usize>, String)>,
}

/// Where an old value is written. It decides what is deleted with the value, and where a comment may be.
enum Layout {
    /// On the line of its key or dash, such as `a: 1` or `a: {b: 1}`. Text may continue on the next lines.
    Inline,
    /// `a: |`, and the text on the lines below. The range is that of the header: `|`, `>-` or `|2`.
    BlockScalar(Range<usize>),
    /// On lines of its own.
    Lines,
}

impl<'t> Editor<'t> {
    pub(super) fn new(tree: &'t Tree<'t>, outdents_comments: bool) -> Self {
        Self { tree, format: Format::detect(tree), outdents_comments, replacements: Vec::new() }
    }

    pub(super) fn finish(mut self) -> String {
        let old = self.tree.text;
        self.replacements.sort_by_key(|(range, _)| (range.start, range.end));
        let (mut text, mut copied) = (String::with_capacity(old.len()), 0);
        for (range, new) in self.replacements {
            // Ranges may overlap, such as a deleted line and a part of it.
            text.push_str(old.get(copied..range.start).unwrap_or_default());
            text.push_str(&new);
            copied = copied.max(range.end);
        }
        text.push_str(&old[copied..]);
        // If the old text had no line break at its end, the new one gets none, even when the last line was removed.
        if text.ends_with('\n') && !(old.is_empty() || old.ends_with('\n')) {
            text.truncate(text.len() - if text.ends_with("\r\n") { 2 } else { 1 });
        }
        text
    }

    fn replace_range(&mut self, range: Range<usize>, text: impl Into<String>) {
        self.replacements.push((range, text.into()));
    }

    fn insert(&mut self, offset: usize, text: impl Into<String>) {
        self.replace_range(offset..offset, text);
    }

    fn delete(&mut self, range: Range<usize>) {
        self.replace_range(range, "");
    }

    /// Sets a value. Adds what is missing on the way to it.
    pub(super) fn set(&mut self, keys: &[String], value: &Value) -> Result<(), Refusal> {
        let Some(root) = &self.tree.root else {
            self.append(&nested(keys, value));
            return Ok(());
        };
        let (mut slot, mut missing) = (Slot::root(root), keys);
        while let [key, rest @ ..] = missing {
            check_alias(slot, &keys[..keys.len() - missing.len()])?;
            let Some(child) = slot.child(key) else { break };
            (slot, missing) = (child, rest);
        }
        match (slot.value.collection(), missing) {
            (Some(collection), [key, rest @ ..]) if !collection.entries.is_empty() => {
                self.add_entry(slot.value, collection, key, &nested(rest, value));
            }
            _ => self.replace_value(slot, &nested(missing, value)),
        }
        Ok(())
    }

    /// Writes values into a text that has none, after its comments.
    fn append(&mut self, values: &Value) {
        let (old, line_break) = (self.tree.text, self.format.line_break);
        let lines = self.format.lines(values, 0);
        let is_new_line = old.is_empty() || old.ends_with('\n');
        let new = if is_new_line { format!("{lines}{line_break}") } else { format!("{line_break}{lines}") };
        self.insert(old.len(), new);
    }

    /// Adds an entry after the last one: `a: 1` → `a: 1⏎b: 2`, `{a: 1}` → `{a: 1, b: 2}`.
    fn add_entry(&mut self, node: &Node, collection: &Collection, key: &str, value: &Value) {
        let (Some(first), Some(last)) = (collection.entries.first(), collection.entries.last()) else { return };
        let (tree, key) = (self.tree, collection.is_mapping.then_some(key));
        if !collection.is_flow {
            let column = tree.column(first.start);
            let entry = self.format.entry(key, value, column);
            return self.insert(tree.line(node.end).end, self.format.new_line(column) + &entry);
        }
        let space = if tree.is_first_in_line(last.start) {
            let indentation = &tree.text[tree.line(last.start).start..last.start];
            format!("{}{indentation}", self.format.line_break)
        } else {
            " ".to_owned()
        };
        let entry = inline_entry(key, value, self.is_json(first));
        self.insert(last.value.end, format!(",{space}{entry}"));
    }

    /// Whether an entry in brackets begins with a double quote, as in JSON. New text is quoted then, too.
    fn is_json(&self, entry: &Entry) -> bool {
        self.tree.text[entry.start..].starts_with('"')
    }

    /// Replaces a value: `a: 1 # c` → `a: 2 # c`.
    fn replace_value(&mut self, slot: Slot<'_>, value: &Value) {
        let old = slot.value;
        let Some((parent, index)) = slot.parent else {
            return self.replace_range(old.start..old.end, self.format.lines(value, 0));
        };
        let entry = &parent.entries[index];
        if slot.is_in_flow {
            self.replace_inline(old, &inline(value, self.is_json(entry)));
        } else if parent.is_mapping && has_children(value) {
            self.replace_by_lines(entry, value);
        } else {
            self.replace_beside(entry, parent.is_mapping, value);
        }
    }

    /// Replaces the bytes of a value. An omitted value has none, so it needs a space: `a:` → `a: 1`.
    fn replace_inline(&mut self, old: &Node, new: &str) {
        let space = if old.start == old.end { " " } else { "" };
        self.replace_range(old.start..old.end, format!("{space}{new}"));
    }

    /// Replaces a value by a mapping or list on the lines below the key: `a: 1 # c` → `a: # c⏎  b: 1`.
    fn replace_by_lines(&mut self, entry: &Entry, value: &Value) {
        let layout = self.layout(entry);
        let line = self.tree.line(if matches!(layout, Layout::Lines) { entry.value_start } else { entry.value.end });
        self.insert(line.end, self.format.below(value, self.tree.column(entry.start)));
        self.delete_value(entry, &layout);
    }

    /// Replaces a value by one that begins on the line of its key or dash: `a:⏎  b: 1` → `a: 2`.
    fn replace_beside(&mut self, entry: &Entry, is_after_key: bool, value: &Value) {
        let (tree, old, layout) = (self.tree, &entry.value, self.layout(entry));
        let mut new = self.format.beside(is_after_key, value, tree.column(entry.start));
        if value.is_string() && new.starts_with('|') {
            if let Layout::BlockScalar(header) = layout {
                // `a: | # c` keeps its comment.
                let (new_header, lines) = new.split_at(if new.starts_with("|-") { 2 } else { 1 });
                self.replace_range(header, new_header);
                return self.replace_range(tree.line(old.start).end..old.end, lines);
            }
            // In `a: 1 # c` the comment would come after the new text, and become a part of it.
            let end = if matches!(layout, Layout::Lines) { entry.value_start } else { old.end };
            if tree.comment(end..tree.line(end).end).is_some() {
                new = inline(value, false);
            }
        }
        if matches!(layout, Layout::Inline) {
            self.replace_inline(old, &new);
        } else {
            self.insert(entry.value_start, format!(" {new}"));
            self.delete_value(entry, &layout);
        }
    }

    fn layout(&self, entry: &Entry) -> Layout {
        let (text, node) = (self.tree.text, &entry.value);
        let is_own_lines = match &node.kind {
            NodeKind::Collection(collection) => !collection.is_flow,
            NodeKind::Scalar | NodeKind::Omitted | NodeKind::Alias => {
                text[entry.value_start..node.start].contains('\n')
            }
        };
        let value = &text[node.start..node.end];
        if is_own_lines {
            Layout::Lines
        } else if matches!(node.kind, NodeKind::Scalar) && value.starts_with(['|', '>']) {
            let length = value.find([' ', '\t', '\r', '\n']).unwrap_or(value.len());
            Layout::BlockScalar(node.start..node.start + length)
        } else {
            Layout::Inline
        }
    }

    /// Deletes the value of an entry. Comments stay: those after the key, and those that have their own lines.
    fn delete_value(&mut self, entry: &Entry, layout: &Layout) {
        let (tree, start, old) = (self.tree, entry.value_start, &entry.value);
        match layout {
            Layout::Inline => self.delete(start..old.end),
            Layout::BlockScalar(header) => {
                self.delete(start..header.end);
                self.delete(tree.line(old.start).end.min(old.end)..old.end);
            }
            Layout::Lines if tree.text[start..old.start].contains('\n') => self.delete_lines(old.start, old.end),
            // `- a: 1` begins on the line of its dash.
            Layout::Lines => self.delete_lines(start, old.end),
        }
    }

    /// Deletes from one byte to the end of the line of another, except for comments that have their own lines.
    fn delete_lines(&mut self, start: usize, end: usize) {
        let tree = self.tree;
        let first = tree.line(start);
        let indentation = start - first.start;
        let mut next = first.start;
        if !tree.is_first_in_line(start) {
            next = tree.next_line(first.end);
            self.delete(start..first.end);
        }
        for line in tree.lines(next, end) {
            match tree.comment_line(line.clone()) {
                None => self.delete(line.start..tree.next_line(line.end)),
                Some(comment) if self.outdents_comments => {
                    let surplus = (comment - line.start).saturating_sub(indentation);
                    self.delete(line.start..line.start + surplus);
                }
                Some(_) => {}
            }
        }
    }
}

/// Returns a refusal if a value is an alias, because its text is elsewhere.
fn check_alias(slot: Slot<'_>, keys: &[String]) -> Result<(), Refusal> {
    if !matches!(slot.value.kind, NodeKind::Alias) {
        return Ok(());
    }
    let setting = dotted(&path(keys));
    Err(Refusal::new(format!("{setting} is a YAML alias (`*name`): edit the value that it repeats")))
}
