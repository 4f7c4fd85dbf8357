//! Values → YAML text that looks like the text around it.

use rqchart_yaml::writer;
use serde_json::Value;

use super::tree::{Collection, Node, Tree};

/// How a text is indented, and what ends its lines.
#[derive(Debug, Clone, Copy)]
pub(super) struct Format {
    /// The indentation of a mapping below its key.
    mapping_indent: usize,
    /// The indentation of a list below its key.
    list_indent: usize,
    pub line_break: &'static str,
}

impl Format {
    /// Returns the format of a text, as its first nested mapping and its first list show it.
    pub(super) fn detect(tree: &Tree<'_>) -> Self {
        let (mut mapping_indent, mut list_indent) = (None, None);
        if let Some(root) = &tree.root {
            detect_indents(tree, root, &mut mapping_indent, &mut list_indent);
        }
        let mapping_indent = mapping_indent.unwrap_or(2);
        let line_break = if tree.text.contains("\r\n") { "\r\n" } else { "\n" };
        Self { mapping_indent, list_indent: list_indent.unwrap_or(mapping_indent), line_break }
    }

    /// Returns the indentation of a collection below its key.
    pub(super) fn indent(self, collection: &Collection) -> usize {
        if collection.is_mapping { self.mapping_indent } else { self.list_indent }
    }

    /// Writes an entry of a collection whose entries begin in a column: `key: value`, or `- value`.
    ///
    /// Like the other functions, it doesn't indent the first line, nor end the last one.
    pub(super) fn entry(self, key: Option<&str>, value: &Value, column: usize) -> String {
        match key {
            Some(key) if writer::has_children(value) => {
                format!("{}:{}", writer::string(key), self.below(value, column))
            }
            Some(key) => format!("{}: {}", writer::string(key), self.beside(true, value, column)),
            None => format!("- {}", self.beside(false, value, column)),
        }
    }

    /// Writes a value that begins on the line of its key or dash, which is in a column.
    pub(super) fn beside(self, is_after_key: bool, value: &Value, column: usize) -> String {
        self.lines(value, column + if is_after_key { self.mapping_indent } else { 2 })
    }

    /// Writes a mapping or list on the lines below its key, which is in a column. Begins with a line break.
    pub(super) fn below(self, value: &Value, column: usize) -> String {
        let column = column + if value.is_array() { self.list_indent } else { self.mapping_indent };
        format!("{}{}", self.new_line(column), self.lines(value, column))
    }

    /// Writes a value whose lines begin in a column.
    pub(super) fn lines(self, value: &Value, column: usize) -> String {
        let entries: Vec<_> = match value {
            Value::Object(map) if !map.is_empty() => {
                map.iter().map(|(key, value)| self.entry(Some(key), value, column)).collect()
            }
            Value::Array(items) if !items.is_empty() => {
                items.iter().map(|item| self.entry(None, item, column)).collect()
            }
            scalar => {
                let block = scalar.as_str().and_then(|text| writer::typed_block(text, column));
                return block.unwrap_or_else(|| writer::scalar(scalar, column)).replace('\n', self.line_break);
            }
        };
        entries.join(&self.new_line(column))
    }

    /// Returns a line break and the indentation to a column.
    pub(super) fn new_line(self, column: usize) -> String {
        format!("{}{}", self.line_break, " ".repeat(column))
    }
}

/// Finds how far the first mapping and the first list below a key are indented.
fn detect_indents(tree: &Tree<'_>, node: &Node, mapping: &mut Option<usize>, list: &mut Option<usize>) {
    let Some(parent) = node.collection().filter(|parent| !parent.is_flow) else { return };
    for entry in &parent.entries {
        if let Some(child) = entry.value.collection().filter(|child| parent.is_mapping && !child.is_flow)
            && let Some(first) = child.entries.first()
        {
            let indent = tree.column(first.start).checked_sub(tree.column(entry.start)).filter(|indent| *indent <= 8);
            if child.is_mapping {
                *mapping = mapping.or(indent.filter(|indent| *indent > 0));
            } else {
                *list = list.or(indent);
            }
        }
        detect_indents(tree, &entry.value, mapping, list);
    }
}

/// Writes a value on one line, for text in brackets. In JSON all text is quoted.
pub(super) fn inline(value: &Value, is_json: bool) -> String {
    match value {
        Value::Object(map) => {
            let pairs: Vec<_> = map.iter().map(|(key, value)| inline_entry(Some(key), value, is_json)).collect();
            format!("{{{}}}", pairs.join(", "))
        }
        Value::Array(items) => {
            format!("[{}]", items.iter().map(|item| inline(item, is_json)).collect::<Vec<_>>().join(", "))
        }
        Value::String(text) => inline_text(text, is_json),
        scalar => writer::scalar(scalar, 0),
    }
}

/// Writes an entry on one line: `key: value`, or a list element.
pub(super) fn inline_entry(key: Option<&str>, value: &Value, is_json: bool) -> String {
    match key {
        Some(key) => format!("{}: {}", inline_text(key, is_json), inline(value, is_json)),
        None => inline(value, is_json),
    }
}

fn inline_text(text: &str, is_json: bool) -> String {
    if is_json { writer::quoted(text) } else { writer::string(text) }
}
