//! Puts text into another place as it is written. Only its indentation and its line breaks change.

use std::ops::Range;

use super::Editor;
use crate::values::edit::move_entry::item_range;
use crate::values::edit::tree::{Collection, Entry, Slot, Tree};

impl Editor<'_> {
    /// Replaces a value outside of brackets by a value of another tree: `a: 1 # c` → `a: # c⏎  b: 007`.
    pub(in crate::values::edit) fn copy(&mut self, to: Slot<'_>, source: &Tree<'_>, from: Slot<'_>) -> Option<()> {
        let (tree, entry) = (self.tree, to.entry()?);
        let new = self.value_text(source, from, tree.column(entry.start))?;
        let line = tree.line(entry.value.end);
        let comment = &tree.text[entry.value.end..line.end];
        // At the end of the new value, the comment could become a part of it.
        let (first, rest) = new.split_at(new.find(['\r', '\n']).unwrap_or(new.len()));
        let is_block_header = first.trim_start().starts_with(['|', '>']);
        let takes_comment = first.is_empty() || rest.is_empty() || is_block_header;
        if !takes_comment && !comment.trim().is_empty() {
            self.insert(line.start, format!("{}{}", comment.trim(), self.format.line_break));
        }
        self.replace_range(
            entry.value_start..line.end,
            [first, if takes_comment { comment } else { "" }, rest].concat(),
        );
        Some(())
    }

    /// Gives each entry in brackets a line of its own: `a: {b: 1, c: [2]}` → `a:⏎  b: 1⏎  c: [2]`.
    pub(in crate::values::edit) fn unfold(&mut self, slot: Slot<'_>) -> Option<()> {
        let (tree, node, collection) = (self.tree, slot.value, slot.value.collection()?);
        let column = slot.entry().map_or(0, |entry| tree.column(entry.start) + self.format.indent(collection));
        let bracket = node.start + tree.text[node.start..].find(['{', '['])?;
        let (mut lines, mut end) = (Vec::new(), bracket);
        for (index, entry) in collection.entries.iter().enumerate() {
            lines.extend(comments(tree, end..entry.start));
            let key = if collection.is_mapping { &tree.text[entry.start..entry.value_start] } else { "-" };
            let value = Slot { value: &entry.value, parent: Some((collection, index)), is_in_flow: true };
            lines.push(format!("{key}{}", self.value_text(tree, value, column)?));
            end = entry.value.end;
        }
        lines.extend(comments(tree, end..node.end));
        // An anchor stays where it is.
        let before = tree.text[..bracket].trim_end_matches(' ');
        let new_line = self.format.new_line(column);
        let start = if tree.is_first_in_line(bracket) { " ".repeat(column) } else { new_line.clone() };
        self.replace_range(before.len()..node.end, start + &lines.join(&new_line));
        Some(())
    }

    /// Moves entries of the root below one of its keys: `a: 1 # c` → `b:⏎  a: 1 # c`. Neither mapping may be in brackets.
    pub(in crate::values::edit) fn nest(&mut self, is_moved: impl Fn(&Entry) -> bool, below: &str) -> Option<()> {
        let (tree, line_break) = (self.tree, self.format.line_break);
        let root = tree.root.as_ref()?.collection()?;
        let root_column = tree.column(root.entries.first()?.start);
        let parent = root.find(below).map(|index| &root.entries[index]);
        let siblings = parent.and_then(|it| it.value.collection()).map_or(&[][..], |it| &it.entries);
        let column = siblings.first().map_or(root_column + self.format.indent(root), |it| tree.column(it.start));
        let (mut moved, mut end) = (String::new(), 0);
        for entry in root.entries.iter().filter(|it| is_moved(it)) {
            let lines = entry_lines(tree, entry)?;
            let empty_lines = tree.lines(lines.end, tree.text.len()).take_while(Range::is_empty);
            end = empty_lines.last().map_or(lines.end, |line| tree.next_line(line.end));
            for line in tree.text[lines.start..end].lines() {
                moved += &(shifted(line, root_column, column, 0) + line_break);
            }
            self.delete(lines.start..end);
        }
        let Some(parent) = parent else {
            let key = rqchart_yaml::writer::string(below);
            self.insert(end, format!("{}{key}:{line_break}{moved}", " ".repeat(root_column)));
            return Some(());
        };
        for replaced in siblings.iter().filter(|it| is_moved(it)) {
            self.delete(entry_lines(tree, replaced)?);
        }
        if siblings.is_empty() {
            self.delete(parent.value_start..parent.value.end);
        }
        let end = entry_lines(tree, parent)?.end;
        let has_line_break = tree.text[..end].ends_with('\n') || siblings.last().is_some_and(is_moved);
        self.insert(end, if has_line_break { moved } else { format!("{line_break}{moved}") });
        Some(())
    }

    /// Returns a value of some tree as the text after a colon, for a key in a column.
    fn value_text(&self, tree: &Tree<'_>, slot: Slot<'_>, column: usize) -> Option<String> {
        let (entry, node) = (slot.entry()?, slot.value);
        let end = if slot.is_in_flow { node.end } else { tree.line(node.end).end };
        let (text, from, to) = match node.collection().filter(|it| !it.is_flow) {
            Some(block @ Collection { entries, .. }) => {
                let first = entries.first()?.start;
                let text = if tree.is_first_in_line(first) {
                    tree.text[entry.value_start..end].to_owned()
                } else {
                    format!("\n{}{}", " ".repeat(tree.column(first)), &tree.text[first..end])
                };
                (text, tree.column(first), column + self.format.indent(block))
            }
            None if node.start == node.end || tree.comment(entry.value_start..node.start).is_some() => {
                (tree.text[entry.value_start..end].to_owned(), tree.column(entry.start), column)
            }
            None => (format!(" {}", &tree.text[node.start..end]), tree.column(entry.start), column),
        };
        // Within brackets, lines needn't be indented more than their key.
        let least = if slot.is_in_flow { column + 2 } else { 0 };
        let mut lines = text.split('\n').map(|line| line.trim_end_matches('\r'));
        let first = lines.next()?.to_owned();
        Some(lines.fold(first, |all, line| all + self.format.line_break + &shifted(line, from, to, least)))
    }
}

/// Moves a line by the distance between two columns, and indents it by at least `least`. An empty line stays empty.
fn shifted(line: &str, from: usize, to: usize, least: usize) -> String {
    let content = line.trim_start_matches(' ');
    let indent = (line.len() - content.len() + to).saturating_sub(from).max(least);
    if line.is_empty() { String::new() } else { " ".repeat(indent) + content }
}

/// Returns the comments in a range that has no values.
fn comments(tree: &Tree<'_>, mut range: Range<usize>) -> impl Iterator<Item = String> {
    std::iter::from_fn(move || {
        let start = tree.comment(range.clone())?;
        range.start = tree.line(start).end.min(range.end);
        Some(tree.text[start..range.start].to_owned())
    })
}

/// Returns the whole lines of an entry, with the comments directly above it and the indented ones directly below it.
fn entry_lines(tree: &Tree<'_>, entry: &Entry) -> Option<Range<usize>> {
    let Range { start, end } = item_range(tree, entry, false)?;
    let is_indented_comment = |line: &Range<usize>| {
        tree.comment_line(line.clone()).is_some_and(|comment| tree.column(comment) > tree.column(entry.start))
    };
    let last = tree.lines(tree.next_line(end), tree.text.len()).take_while(is_indented_comment).last();
    Some(start..tree.next_line(last.map_or(end, |line| line.end)))
}
