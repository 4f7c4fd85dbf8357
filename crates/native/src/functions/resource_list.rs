//! Reads and writes the `ResourceList` of a KRM function. Items that stay keep their text, with all comments.

use std::ops::Range;

use rqchart_yaml::manifest_parser::{self, Event, Scalar, Start};
use rqchart_yaml::writer;
use serde_json::{Value, json};

use crate::objects::documents;
use crate::objects::views::items;
use crate::values::{Outline, keep};

/// An object of the list.
#[derive(Debug)]
pub(super) struct Item {
    /// The object, as kubectl reads it.
    pub object: Value,
    /// A YAML document with the object.
    pub text: String,
}

/// An item of the list that is written.
#[derive(Debug)]
pub(super) enum NewItem {
    /// The item with this index in the old list.
    Kept(usize),
    /// A YAML document.
    Added(String),
}

/// A list of objects, for a function.
#[derive(Debug)]
pub(super) struct ResourceList<'t> {
    text: &'t str,
    value: Value,
    /// Where the items are written. `None` if the list is JSON, or has parts in brackets.
    lines: Option<ItemLines>,
    pub items: Vec<Item>,
    /// `functionConfig`.
    pub config: Option<Item>,
}

/// The lines of each item. Comments before an item belong to it.
#[derive(Debug)]
struct ItemLines {
    items: Vec<Range<usize>>,
    /// The lines of all items. If there are none, the place where they belong.
    all: Range<usize>,
    /// The spaces before the dashes.
    indent: usize,
}

impl<'t> ResourceList<'t> {
    /// Reads a list. `None` if the text is anything else.
    pub(super) fn read(text: &'t str) -> Option<Self> {
        let mut values = documents::read(text);
        let (Some(Ok((value, _))), true) = (values.pop(), values.is_empty()) else { return None };
        let is_list = ["ResourceList", "List"].iter().any(|kind| value["kind"] == *kind);
        if !is_list || !(value["items"].is_array() || value["items"].is_null()) {
            return None;
        }
        let root = Outline::of(text, &[]).ok().flatten().filter(|root| !root.is_flow);
        let entries = Outline::of(text, &["items"]).ok().flatten();
        let item_text = |object: &Value, range: Option<Range<usize>>| match range {
            Some(range) => item_text(text, &range),
            None => writer::document(object),
        };
        let config = Some(&value["functionConfig"]).filter(|config| config.is_object()).map(|config| Item {
            object: config.clone(),
            text: item_text(config, root.as_ref().and_then(|root| root.value("functionConfig"))),
        });
        let ranges: Vec<_> =
            entries.iter().flat_map(|entries| &entries.entries).map(|entry| entry.value.clone()).collect();
        let objects = items(&value["items"]);
        let items = objects.enumerate().map(|(index, object)| Item {
            object: object.clone(),
            text: item_text(object, ranges.get(index).filter(|_| root.is_some()).cloned()),
        });
        let items = items.collect();
        let lines = root.and_then(|root| ItemLines::find(text, &root, entries.as_ref()));
        Some(Self { text, value, lines, items, config })
    }

    /// Writes the list with other items, and with `results` if there are any.
    pub(super) fn write(&self, items: &[NewItem], results: Vec<Value>) -> String {
        // A `List` has no results.
        let results = if self.value["kind"] == "List" { Vec::new() } else { results };
        let is_kept = |index: usize| items.iter().any(|item| matches!(item, NewItem::Kept(kept) if *kept == index));
        // An alias in another item may refer to an anchor in a removed one. JSON has the value instead.
        let loses_anchor = self.items.iter().enumerate().any(|(index, item)| !is_kept(index) && has_anchor(&item.text));
        let Some(lines) = self.lines.as_ref().filter(|_| !loses_anchor) else {
            return self.write_json(items, results);
        };
        let mut text = with_line_break(&self.text[..lines.all.start]);
        for item in items {
            match item {
                NewItem::Kept(index) => text.push_str(&with_line_break(&self.text[lines.items[*index].clone()])),
                NewItem::Added(document) => push_item(&mut text, document, lines.indent),
            }
        }
        if items.is_empty() {
            text.push_str("  []\n");
        }
        text.push_str(&self.text[lines.all.end..]);
        if results.is_empty() {
            return text;
        }
        text = with_line_break(&text) + &writer::document(&json!({ "results": results }));
        // Nothing can follow a list that is indented or ends with `...`.
        let is_readable = matches!(documents::read(&text).as_slice(), [Ok(_)]);
        if is_readable { text } else { self.write_json(items, results) }
    }

    fn write_json(&self, items: &[NewItem], results: Vec<Value>) -> String {
        let mut list = self.value.clone();
        let object = |item: &NewItem| match item {
            NewItem::Kept(index) => self.items[*index].object.clone(),
            NewItem::Added(document) => {
                documents::read(document).into_iter().flatten().next().map_or_default(|(object, _)| object)
            }
        };
        list["items"] = items.iter().map(object).collect();
        if !results.is_empty() {
            list["results"] = results.into();
        }
        format!("{list:#}\n")
    }
}

impl ItemLines {
    fn find(text: &str, root: &Outline, entries: Option<&Outline>) -> Option<Self> {
        let next_line = |offset: usize| text[offset..].find('\n').map_or(text.len(), |length| offset + length + 1);
        let Some(entries) = entries.filter(|entries| !entries.entries.is_empty()) else {
            // `items: []` or `items:`
            let empty = root.value("items")?;
            return Some(Self { items: Vec::new(), all: empty.start..next_line(empty.end), indent: 0 });
        };
        let first = entries.entries.first().filter(|_| !entries.is_flow)?.start;
        let start = text[..first].rfind('\n').map_or(0, |line_break| line_break + 1);
        let mut item_start = start;
        let items = entries.entries.iter().map(|entry| {
            let end = next_line(entry.value.end);
            std::mem::replace(&mut item_start, end)..end
        });
        let items: Vec<_> = items.collect();
        Some(Self { items, all: start..item_start, indent: first - start })
    }
}

/// Returns the text of a value as a document, with its lines and columns from the line where it begins.
fn item_text(text: &str, range: &Range<usize>) -> String {
    let start = text[..range.start].rfind('\n').map_or(0, |line_break| line_break + 1);
    keep(&text[start..range.end], &(range.start - start..range.end - start))
}

fn has_anchor(text: &str) -> bool {
    manifest_parser::events(text).flatten().any(|(event, _)| match event {
        Event::Scalar(Scalar { anchor, .. }) | Event::Start(Start { anchor, .. }) => anchor.is_some(),
        _ => false,
    })
}

fn with_line_break(text: &str) -> String {
    if text.is_empty() || text.ends_with('\n') { text.to_owned() } else { format!("{text}\n") }
}

/// Adds a document as a list element.
fn push_item(text: &mut String, document: &str, indent: usize) {
    for (index, line) in document.lines().enumerate() {
        if !line.is_empty() {
            text.extend(std::iter::repeat_n(' ', indent));
            text.push_str(if index == 0 { "- " } else { "  " });
            text.push_str(line);
        }
        text.push('\n');
    }
}
