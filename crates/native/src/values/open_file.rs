//! A values file that is being edited. After most keystrokes only one line is parsed again.
//!
//! This works for a line `key: scalar` whose meaning doesn't depend on other lines. After any other change the whole text is parsed.
//! The fuzz target `typing` compares both ways.

use std::ops::Range;

use rqchart_core::diagnostic::pointer;
use serde_json::Value;

use super::edit::split_mark;
use super::node::{self, Entry, Node, NodeKind};
use super::source::{Source, SourceSpan, saturating_u32};
use super::{Merged, Refusal, edit, edit_then, file};

/// Characters with which other lines may matter: anchors, tags, block scalars, flow collections, and line breaks.
const NEEDS_CONTEXT: [char; 11] = ['&', '!', '|', '>', ',', '[', ']', '{', '}', '\n', '\r'];

/// Remembers the last text of a file, and its values.
#[derive(Debug, Clone)]
pub struct OpenFile(Merged<'static>);

impl OpenFile {
    /// Opens an empty file. `name` is its name in findings.
    pub fn new(name: &str) -> Self {
        Self(file(name, b""))
    }

    /// Returns the same as [`file()`].
    pub fn read(&mut self, text: &str) -> &Merged<'static> {
        let (_, bare) = split_mark(text);
        if self.source().text != bare && self.read_changed_line(bare).is_none() {
            self.0 = file(&self.source().name, text.as_bytes()).into_owned();
        }
        &self.0
    }

    /// Changes a value as [`edit()`] does, but also beside syntax that it refuses. Reading the new text afterwards costs nothing.
    ///
    /// # Errors
    ///
    /// As for [`edit()`].
    pub fn edit(&mut self, text: &str, path: &str, value: Option<&Value>) -> Result<String, Refusal> {
        self.read(text);
        if let Some(new) = value.and_then(|value| self.edit_line(path, value)) {
            return Ok([split_mark(text).0, &new].concat());
        }
        let keep = |new: &str, merged: &Merged<'_>| (new.to_owned(), merged.clone().into_owned());
        let new;
        (new, self.0) = edit_then(&self.source().name, text, path, value, keep)?;
        Ok(new)
    }

    fn source(&self) -> &Source<'static> {
        &self.0.sources[0]
    }

    /// Edits only the line of a setting, and returns the new text. `None` if that isn't enough.
    fn edit_line(&mut self, path: &str, value: &Value) -> Option<String> {
        let found = Some(node::find(&self.0.root, path)).filter(|found| found.is_exact)?;
        let (text, range) = (&self.source().text, self.entry_range(found.key_span?)?);
        let entry = edit(&text[range.clone()], &path[path.rfind('/')?..], Some(value)).ok()?;
        let new = [&text[..range.start], &entry, &text[range.end..]].concat();
        self.read_line(found.key_span?.line, &new)?;
        (self.0.values.pointer(path) == Some(value)).then_some(new)
    }

    fn read_changed_line(&mut self, new: &str) -> Option<()> {
        let equal = self.source().text.bytes().zip(new.bytes()).take_while(|(old, new)| old == new).count();
        self.read_line(saturating_u32(self.source().line_number(equal)), new)
    }

    /// Takes over a text that differs only in the scalar on one line. Otherwise changes nothing and returns `None`.
    fn read_line(&mut self, line: u32, text: &str) -> Option<()> {
        // Aliases repeat an entry. Text that begins with a brace may be read as JSON.
        let [(path, entry)] = entries_on_line(&self.0.root, line).try_into().ok()?;
        if !self.0.diagnostics.is_empty() || !entry.node.overridden.is_empty() || text.starts_with('{') {
            return None;
        }
        let (old_text, range) = (&self.source().text, self.entry_range(entry.key_span)?);
        let new_entry = text.strip_prefix(&old_text[..range.start])?.strip_suffix(&old_text[range.end..])?;
        let (old, new) = (Line::read(&old_text[range], entry.key_span)?, Line::read(new_entry, entry.key_span)?);
        // A scalar that continues on the next line has another span.
        if old.span != entry.node.span || old.key != new.key {
            return None;
        }
        *self.0.values.pointer_mut(&path)? = new.value;
        node::find_mut(&mut self.0.root, &path)?.span = new.span;
        self.0.sources[0] = Source::new(self.source().name.clone(), text).into_owned();
        Some(())
    }

    /// Returns the bytes from a key to the end of its line. `None` if more than indentation and dashes are before the key.
    fn entry_range(&self, key: SourceSpan) -> Option<Range<usize>> {
        let line = self.source().line_range(key.line as usize);
        let start = line.end - self.source().text[line.clone()].trim_start_matches([' ', '-']).len();
        (start - line.start + 1 == key.column as usize).then_some(start..line.end)
    }
}

/// A line `key: scalar`.
struct Line {
    key: String,
    value: Value,
    /// The span of the value in the whole file.
    span: SourceSpan,
}

impl Line {
    /// Parses a line by itself. `None` if it has another form, a finding, or its key elsewhere.
    fn read(text: &str, key_span: SourceSpan) -> Option<Self> {
        if text.contains(NEEDS_CONTEXT) || !text.starts_with(char::is_alphanumeric) {
            return None;
        }
        let merged = file("", text.as_bytes());
        let [(key, entry)] = entries_on_line(&merged.root, 1).try_into().ok()?;
        let in_file =
            |span: SourceSpan| SourceSpan { line: key_span.line, column: span.column + key_span.column - 1, ..span };
        let (value, span) = (merged.values.pointer(&key)?.clone(), in_file(entry.node.span));
        (merged.diagnostics.is_empty() && in_file(entry.key_span) == key_span).then_some(Self { key, value, span })
    }
}

/// Returns the entries with a scalar whose key is on a line, each with its JSON pointer.
fn entries_on_line(node: &Node, line: u32) -> Vec<(String, &Entry)> {
    let mut found = Vec::new();
    match &node.kind {
        NodeKind::Mapping(mapping) => {
            for (key, entry) in mapping.entries() {
                if !matches!(entry.node.kind, NodeKind::Scalar(_)) {
                    let below = entries_on_line(&entry.node, line).into_iter();
                    found.extend(below.map(|(path, entry)| (pointer("", key) + &path, entry)));
                } else if entry.key_span.line == line {
                    found.push((pointer("", key), entry));
                }
            }
        }
        NodeKind::List(items) => {
            for (index, item) in items.iter().enumerate() {
                found.extend(
                    entries_on_line(item, line).into_iter().map(|(path, entry)| (format!("/{index}{path}"), entry)),
                );
            }
        }
        NodeKind::Scalar(_) | NodeKind::Gap => {}
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_line_is_parsed_only_if_other_lines_do_not_matter() {
        // `@` is replaced by `x` in the old text.
        for (text, typed, is_one_line) in [
            ("a:\n  b: @ # note\nc: 1\n", "xy", true),
            ("a:\r\n- b: @\r\n  c: 1\r\n", "\"é\"", true),
            ("a: @", "", true),
            ("a: 1 # @", "xy", true),
            ("a: @\n", "yes", false),
            ("a: @\n  more\n", "xy", false),
            ("a: @\n  # text\n", "|", false),
            ("a: |\n  b: @\n", "xy", false),
            ("a: &one\n  b: @\nc: *one\n", "xy", false),
            ("a: {\n  b: @\n  }\n", "x, c", false),
            ("a: 1\n@: 2\n", "a", false),
            ("a: @\n---\na: 2\n", "xy", false),
            ("a: @\n", "x\nb: 1", false),
        ] {
            let (mut open, new) = (OpenFile::new("f"), text.replace('@', typed));
            open.read(&text.replace('@', "x"));
            assert_eq!(open.clone().read_changed_line(&new).is_some(), is_one_line, "{new:?}");
            let (read, whole) = (open.read(&new), file("f", new.as_bytes()));
            assert_eq!((read.values(), read.diagnostics()), (whole.values(), whole.diagnostics()), "{new:?}");
            assert_eq!(format!("{:?}", read.root), format!("{:?}", whole.root), "{new:?}");
        }
    }

    #[test]
    fn a_scalar_is_edited_in_its_line() {
        let mut open = OpenFile::new("f");
        open.read("a:\n  - b/c: 1 # note\n");
        assert_eq!(open.edit_line("/a/0/b~1c", &"no".into()).unwrap(), "a:\n  - b/c: \"no\" # note\n");
    }
}
