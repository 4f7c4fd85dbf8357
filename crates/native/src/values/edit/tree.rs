//! YAML text → the byte range of each key and value.
//!
//! The parser says where scalars are. The characters between them (`:`, `-`, `,` and brackets) are found by skipping spaces
//! and comments.

use std::ops::Range;
use std::vec::IntoIter;

use rqchart_yaml::scanner;
use saphyr_parser::{Event, ScalarStyle, Span};
use serde_json::Value;

use super::refusal::Refusal;
use crate::values::scalar;
use crate::values::text::quoted_length;

/// A value and its byte range.
#[derive(Debug)]
pub(super) struct Node {
    /// The first byte, including an anchor or tag. For an omitted value, the byte after its `:` or `-`.
    pub start: usize,
    /// The byte after the last one. It excludes line breaks at the end of a block scalar, unless they are part of its text.
    pub end: usize,
    pub kind: NodeKind,
}

#[derive(Debug)]
pub(super) enum NodeKind {
    Scalar,
    /// `key:` without a value.
    Omitted,
    Alias,
    Collection(Collection),
}

/// A mapping or a list.
#[derive(Debug)]
pub(super) struct Collection {
    pub is_mapping: bool,
    /// Whether it is in brackets, such as `{a: 1}` or `[1]`. Otherwise its entries have their own lines.
    pub is_flow: bool,
    pub entries: Vec<Entry>,
}

/// A key with its value, or a list element.
#[derive(Debug)]
pub(super) struct Entry {
    /// `None` for list elements, merge keys (`<<`) and keys that aren't text.
    pub key: Option<String>,
    /// The first byte of the key or dash; in `[…]`, of the value.
    pub start: usize,
    /// The byte after the `:` or dash; in `[…]`, the first of the value.
    pub value_start: usize,
    pub value: Node,
}

impl Node {
    pub(super) fn collection(&self) -> Option<&Collection> {
        match &self.kind {
            NodeKind::Collection(collection) => Some(collection),
            NodeKind::Scalar | NodeKind::Omitted | NodeKind::Alias => None,
        }
    }
}

impl Collection {
    /// Returns the index of the entry with a key, or of a list element. The last of duplicate keys wins.
    pub(super) fn find(&self, key: &str) -> Option<usize> {
        if self.is_mapping {
            self.entries.iter().rposition(|entry| entry.key.as_deref() == Some(key))
        } else {
            key.parse().ok().filter(|index| *index < self.entries.len())
        }
    }
}

/// A value of the tree, and the entry that it belongs to.
#[derive(Debug, Clone, Copy)]
pub(super) struct Slot<'n> {
    pub value: &'n Node,
    /// The collection that contains the value, and the index of its entry. `None` for the root.
    pub parent: Option<(&'n Collection, usize)>,
    /// Whether brackets surround the value at any level.
    pub is_in_flow: bool,
}

impl<'n> Slot<'n> {
    pub(super) fn root(value: &'n Node) -> Self {
        Self { value, parent: None, is_in_flow: false }
    }

    /// Returns the entry that has the value. `None` for the root.
    pub(super) fn entry(self) -> Option<&'n Entry> {
        self.parent.map(|(collection, index)| &collection.entries[index])
    }

    /// Returns the value at a key or index of this one.
    pub(super) fn child(self, key: &str) -> Option<Self> {
        let collection = self.value.collection()?;
        let index = collection.find(key)?;
        let value = &collection.entries[index].value;
        Some(Self { value, parent: Some((collection, index)), is_in_flow: self.is_in_flow || collection.is_flow })
    }
}

/// A text with the byte ranges of its values.
#[derive(Debug)]
pub(super) struct Tree<'t> {
    pub text: &'t str,
    /// `None` if the text has only comments.
    pub root: Option<Node>,
    /// The ranges of all scalars, in order. A `#` in them begins no comment.
    scalars: Vec<Range<usize>>,
}

impl<'t> Tree<'t> {
    /// Parses a text that [`values::file`](crate::values::file()) has read without a syntax error.
    pub(super) fn parse(text: &'t str) -> Result<Self, Refusal> {
        let mut reader = Reader::new(text)?;
        let mut roots = Vec::new();
        let mut offset = 0;
        while let Some((event, span)) = reader.events.next() {
            match event {
                Event::DocumentStart(true) => offset = reader.offset(span.end.index()).max(offset),
                Event::Scalar(..) | Event::SequenceStart(..) | Event::MappingStart(..) | Event::Alias(..) => {
                    let root = reader.node(event, span, offset)?;
                    offset = root.end;
                    if !matches!(root.kind, NodeKind::Omitted) {
                        roots.push(root);
                    }
                }
                _ => {}
            }
        }
        if roots.len() > 1 {
            return Err(Refusal::new("the file has several YAML documents: edit the text instead"));
        }
        Ok(Self { text, root: roots.pop(), scalars: reader.scalars })
    }

    /// Returns the value at some keys.
    pub(super) fn slot(&self, keys: &[String]) -> Option<Slot<'_>> {
        keys.iter().try_fold(Slot::root(self.root.as_ref()?), |slot, key| slot.child(key))
    }

    /// Returns the line of a byte, without its line break.
    pub(super) fn line(&self, offset: usize) -> Range<usize> {
        let start = self.text[..offset].rfind('\n').map_or(0, |line_break| line_break + 1);
        let end = self.text[offset..].find('\n').map_or(self.text.len(), |length| offset + length);
        let end = if self.text[start..end].ends_with('\r') { end - 1 } else { end };
        start..end.max(offset)
    }

    /// Returns the start of the next line, given the end of a line. After the last line this is the end of the text.
    pub(super) fn next_line(&self, line_end: usize) -> usize {
        let rest = &self.text[line_end..];
        line_end + if rest.starts_with("\r\n") { 2 } else { usize::from(rest.starts_with('\n')) }
    }

    /// Returns the lines from the one that starts at `start` to the last that starts before `end`.
    pub(super) fn lines(&self, start: usize, end: usize) -> impl Iterator<Item = Range<usize>> {
        let mut offset = start;
        std::iter::from_fn(move || {
            let line = (offset < end).then(|| self.line(offset))?;
            let next = self.next_line(line.end);
            offset = if next == line.end { end } else { next };
            Some(line)
        })
    }

    /// Whether only spaces are before a byte in its line.
    pub(super) fn is_first_in_line(&self, offset: usize) -> bool {
        self.text[self.line(offset).start..offset].trim_matches(' ').is_empty()
    }

    /// Returns the column of a byte, from 0.
    pub(super) fn column(&self, offset: usize) -> usize {
        self.text[self.line(offset).start..offset].chars().count()
    }

    /// Returns the start of the first comment in a range.
    pub(super) fn comment(&self, range: Range<usize>) -> Option<usize> {
        let is_in_scalar = |offset: usize| {
            let next = self.scalars.partition_point(|scalar| scalar.end <= offset);
            self.scalars.get(next).is_some_and(|scalar| scalar.start <= offset)
        };
        let follows_space = |offset: usize| offset == 0 || self.text[..offset].ends_with([' ', '\t', '\n', '\r']);
        let mut signs = self.text[range.clone()].match_indices('#').map(|(index, _)| range.start + index);
        signs.find(|&offset| follows_space(offset) && !is_in_scalar(offset))
    }

    /// Returns the start of the comment in a line that has nothing else.
    pub(super) fn comment_line(&self, line: Range<usize>) -> Option<usize> {
        self.comment(line).filter(|comment| self.is_first_in_line(*comment))
    }
}

struct Reader<'t> {
    text: &'t str,
    events: IntoIter<(Event<'t>, Span)>,
    /// The offset of each character. Empty for ASCII text, where they are equal.
    offsets: Vec<usize>,
    scalars: Vec<Range<usize>>,
}

impl<'t> Reader<'t> {
    fn new(text: &'t str) -> Result<Self, Refusal> {
        let events: Result<Vec<_>, _> = scanner::events(text).collect();
        let events = events.map_err(|error| Refusal::new(error.info()))?.into_iter();
        let offsets = if text.is_ascii() {
            Vec::new()
        } else {
            text.char_indices().map(|(offset, _)| offset).chain([text.len()]).collect()
        };
        Ok(Self { text, events, offsets, scalars: Vec::new() })
    }

    /// Returns the byte offset of a character.
    fn offset(&self, character: usize) -> usize {
        if self.offsets.is_empty() {
            character.min(self.text.len())
        } else {
            self.offsets[character.min(self.offsets.len() - 1)]
        }
    }

    /// Skips spaces, line breaks and comments.
    fn skip_blank(&self, mut offset: usize) -> usize {
        loop {
            let rest = &self.text[offset..];
            offset += rest.len() - rest.trim_start_matches([' ', '\t', '\n', '\r']).len();
            if !self.text[offset..].starts_with('#') {
                return offset;
            }
            offset += self.text[offset..].find(['\n', '\r']).unwrap_or(self.text.len() - offset);
        }
    }

    /// Skips blank text and the character that must follow it.
    fn skip(&self, offset: usize, character: char) -> Result<usize, Refusal> {
        let offset = self.skip_blank(offset);
        if self.text[offset..].starts_with(character) { Ok(offset + 1) } else { Err(self.unsupported(offset)) }
    }

    fn skip_anchor_and_tag(&self, mut offset: usize) -> usize {
        loop {
            offset = self.skip_blank(offset);
            let rest = &self.text[offset..];
            if !rest.starts_with(['&', '!']) {
                return offset;
            }
            offset += rest.find([' ', '\t', '\n', '\r']).unwrap_or(rest.len());
        }
    }

    /// Returns the refusal for valid but rare syntax, such as `[a: 1]` or a list as a key.
    fn unsupported(&self, offset: usize) -> Refusal {
        let line = self.text[..offset].matches('\n').count() + 1;
        Refusal::new(format!("line {line} has unusual YAML syntax: edit the text instead"))
    }

    fn next(&mut self) -> Result<(Event<'t>, Span), Refusal> {
        self.events.next().ok_or_else(|| Refusal::new("the text ends too early"))
    }

    /// Reads a value, given its first event. `offset` is the byte after what was read before.
    fn node(&mut self, event: Event<'t>, span: Span, offset: usize) -> Result<Node, Refusal> {
        let start = self.skip_blank(offset);
        match event {
            Event::Scalar(text, ScalarStyle::Plain, 0, None) if text.is_empty() => {
                Ok(Node { start: offset, end: offset, kind: NodeKind::Omitted })
            }
            Event::Scalar(_, ScalarStyle::Literal | ScalarStyle::Folded, ..) => {
                Ok(Node { start, end: self.block_scalar(start, span), kind: NodeKind::Scalar })
            }
            Event::Scalar(..) => {
                let end = self.scalar_end(span);
                self.scalars.push(start..end);
                Ok(Node { start, end, kind: NodeKind::Scalar })
            }
            Event::Alias(_) => Ok(Node { start, end: self.offset(span.end.index()), kind: NodeKind::Alias }),
            Event::MappingStart(..) => self.collection(start, true),
            Event::SequenceStart(..) => self.collection(start, false),
            _ => Err(self.unsupported(start)),
        }
    }

    /// Returns the end of a plain or quoted scalar.
    fn scalar_end(&self, span: Span) -> usize {
        let start = self.offset(span.start.index());
        let rest = self.text[start..].chars();
        match quoted_length(rest.clone()) {
            Some(length) => start + rest.take(length).map(char::len_utf8).sum::<usize>(),
            None => self.offset(span.end.index()),
        }
    }

    /// Reads a literal (`|`) or folded (`>`) scalar and returns its end.
    fn block_scalar(&mut self, start: usize, span: Span) -> usize {
        let (span_start, span_end) = (self.offset(span.start.index()), self.offset(span.end.index()));
        let header = self.skip_anchor_and_tag(start);
        let rest = &self.text[header..];
        let header_end = header + rest.find(['\n', '\r']).unwrap_or(rest.len());
        let keeps_line_breaks = rest.split([' ', '\n', '\r']).next().is_some_and(|signs| signs.contains('+'));
        let text = &self.text[..span_end.max(header_end)];
        let end = if keeps_line_breaks {
            let text = text.trim_end_matches(' ');
            text.strip_suffix('\n').map_or(text, |text| text.strip_suffix('\r').unwrap_or(text)).len()
        } else {
            text.trim_end_matches([' ', '\t', '\n', '\r']).len()
        };
        let end = end.max(header + 1);
        // Without the header, which may have a comment.
        self.scalars.push(span_start.max(header_end).min(end)..end);
        end
    }

    fn collection(&mut self, start: usize, is_mapping: bool) -> Result<Node, Refusal> {
        let (opening, closing) = if is_mapping { ('{', '}') } else { ('[', ']') };
        let mut offset = self.skip_anchor_and_tag(start);
        let is_flow = self.text[offset..].starts_with(opening);
        offset += usize::from(is_flow);
        let mut entries: Vec<Entry> = Vec::new();
        loop {
            let (event, span) = self.next()?;
            if matches!(event, Event::MappingEnd | Event::SequenceEnd) {
                break;
            }
            if is_flow && !entries.is_empty() {
                offset = self.skip(offset, ',')?;
            }
            let entry = match (is_mapping, is_flow) {
                (true, _) => self.pair(&event, span, offset)?,
                (false, true) => self.flow_item(event, span, offset)?,
                (false, false) => self.block_item(event, span, offset)?,
            };
            offset = entry.value.end;
            entries.push(entry);
        }
        if is_flow {
            let trailing_comma = self.skip(offset, ',').unwrap_or(offset);
            offset = self.skip(trailing_comma, closing)?;
        }
        let kind = NodeKind::Collection(Collection { is_mapping, is_flow, entries });
        Ok(Node { start, end: offset, kind })
    }

    /// Reads `key: value`.
    fn pair(&mut self, event: &Event<'t>, span: Span, offset: usize) -> Result<Entry, Refusal> {
        let start = self.skip_blank(offset);
        let key_end = self.scalar_end(span);
        let key = match event {
            Event::Scalar(text, ScalarStyle::Plain, _, None) if text == "<<" => None,
            Event::Scalar(text, ScalarStyle::Plain, _, None) => match scalar::read(text).0 {
                Value::String(key) => Some(key),
                Value::Number(number) if !number.is_f64() => Some(number.to_string()),
                _ => None,
            },
            Event::Scalar(text, ..) => Some(text.to_string()),
            _ => return Err(self.unsupported(start)),
        };
        self.scalars.push(start..key_end);
        let value_start = self.skip(key_end, ':')?;
        let (event, span) = self.next()?;
        Ok(Entry { key, start, value_start, value: self.node(event, span, value_start)? })
    }

    /// Reads `- value`.
    fn block_item(&mut self, event: Event<'t>, span: Span, offset: usize) -> Result<Entry, Refusal> {
        let value_start = self.skip(offset, '-')?;
        let value = self.node(event, span, value_start)?;
        Ok(Entry { key: None, start: value_start - 1, value_start, value })
    }

    /// Reads an element of `[…]`.
    fn flow_item(&mut self, event: Event<'t>, span: Span, offset: usize) -> Result<Entry, Refusal> {
        let value = self.node(event, span, offset)?;
        // `[a: 1]` has a mapping without brackets.
        if value.collection().is_some_and(|collection| !collection.is_flow) {
            return Err(self.unsupported(value.start));
        }
        Ok(Entry { key: None, start: value.start, value_start: value.start, value })
    }
}
