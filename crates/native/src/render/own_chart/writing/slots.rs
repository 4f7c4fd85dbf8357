//! Finds the scalars of a document that have placeholders.

use std::ops::Range;

use rqchart_yaml::scanner;
use saphyr_parser::{Event, ScalarStyle};

use super::placeholders::START;
use crate::values::quoted_length;

/// A scalar with a placeholder.
pub(crate) struct Slot {
    /// Its content, as the parser has read it.
    pub(crate) text: String,
    pub(crate) style: ScalarStyle,
    pub(crate) is_key: bool,
    /// Whether it is inside of `[…]` or `{…}`.
    pub(crate) is_in_flow: bool,
    /// The key of the scalar, or of the list that has it. `None` outside of all collections.
    pub(crate) field: Option<String>,
    /// Its bytes, without an anchor or a tag. For a block, those of its indicator, such as `|-`.
    pub(super) head: Range<usize>,
    /// The end of its last line.
    pub(super) end: usize,
}

impl Slot {
    pub(crate) fn is_block(&self) -> bool {
        matches!(self.style, ScalarStyle::Literal | ScalarStyle::Folded)
    }
}

/// The places of a document's placeholders. All others are in comments.
#[derive(Default)]
pub(crate) struct Layout {
    pub(crate) slots: Vec<Slot>,
    /// The bytes of the anchors and tags.
    pub(super) properties: Vec<Range<usize>>,
    /// Whether the document is YAML. Otherwise the lists end at the syntax error.
    pub(crate) is_valid: bool,
}

pub(crate) fn layout(document: &str) -> Layout {
    let mut reader = Reader { document, ..Reader::default() };
    let mut offsets = Offsets { text: document, characters: 0, bytes: 0 };
    for event in scanner::events(document) {
        let Ok((event, span)) = event else { return reader.layout };
        reader.read(event, offsets.get(span.start.index())..offsets.get(span.end.index()));
    }
    Layout { is_valid: true, ..reader.layout }
}

/// Converts the parser's counts of characters to offsets. Each is near the one before.
struct Offsets<'d> {
    text: &'d str,
    characters: usize,
    bytes: usize,
}

impl Offsets<'_> {
    fn get(&mut self, characters: usize) -> usize {
        for c in self.text[self.bytes..].chars().take(characters.saturating_sub(self.characters)) {
            self.bytes += c.len_utf8();
            self.characters += 1;
        }
        for c in self.text[..self.bytes].chars().rev().take(self.characters.saturating_sub(characters)) {
            self.bytes -= c.len_utf8();
            self.characters -= 1;
        }
        self.bytes
    }
}

struct Collection {
    is_mapping: bool,
    is_flow: bool,
    /// Whether its latest node is a key.
    is_at_key: bool,
    field: String,
}

#[derive(Default)]
struct Reader<'d> {
    document: &'d str,
    layout: Layout,
    open: Vec<Collection>,
}

impl Reader<'_> {
    fn read(&mut self, event: Event<'_>, span: Range<usize>) {
        match event {
            Event::Scalar(text, style, ..) => self.read_scalar(&text, style, span),
            Event::MappingStart(..) => self.open_collection(true, span),
            Event::SequenceStart(..) => self.open_collection(false, span),
            Event::Alias(_) => _ = self.begin_node(),
            Event::MappingEnd | Event::SequenceEnd => _ = self.open.pop(),
            _ => {}
        }
    }

    /// Returns whether the next node is a key.
    fn begin_node(&mut self) -> bool {
        let Some(parent) = self.open.last_mut() else { return false };
        parent.is_at_key = parent.is_mapping && !parent.is_at_key;
        parent.is_at_key
    }

    fn is_in_flow(&self) -> bool {
        self.open.last().is_some_and(|parent| parent.is_flow)
    }

    fn field(&self) -> Option<String> {
        self.open.last().map(|parent| parent.field.clone())
    }

    fn open_collection(&mut self, is_mapping: bool, span: Range<usize>) {
        self.begin_node();
        let start = self.content_start(span.clone());
        let is_flow = self.is_in_flow() || self.document[start..span.end].starts_with(['[', '{']);
        self.open.push(Collection { is_mapping, is_flow, is_at_key: false, field: self.field().unwrap_or_default() });
    }

    fn read_scalar(&mut self, text: &str, style: ScalarStyle, span: Range<usize>) {
        let is_key = self.begin_node();
        let (head, end) = self.extent(style, span);
        // A value that went through `yaml` can have the same characters, but they are escaped in the document.
        if text.contains(START) && self.document[head.start..end].contains(START) {
            let is_in_flow = self.is_in_flow();
            self.layout.slots.push(Slot {
                text: text.to_owned(),
                style,
                is_key,
                is_in_flow,
                field: self.field(),
                head,
                end,
            });
        }
        if is_key && let Some(parent) = self.open.last_mut() {
            text.clone_into(&mut parent.field);
        }
    }

    /// Returns [`Slot::head`] and [`Slot::end`].
    ///
    /// The parser's spans include anchors, and the comment after a quote.
    fn extent(&mut self, style: ScalarStyle, span: Range<usize>) -> (Range<usize>, usize) {
        let is_block = matches!(style, ScalarStyle::Literal | ScalarStyle::Folded);
        let start = self.content_start(span.clone());
        let source = &self.document[start..span.end];
        let length = match style {
            ScalarStyle::Plain => source.len(),
            // Quotes and escapes are ASCII, so each byte can count as a character.
            ScalarStyle::DoubleQuoted | ScalarStyle::SingleQuoted => {
                quoted_length(source.bytes().map(char::from)).unwrap_or(source.len())
            }
            ScalarStyle::Literal | ScalarStyle::Folded => word_length(source),
        };
        let last_line_end = if is_block { source.rfind('\n') } else { None };
        (start..start + length, start + last_line_end.unwrap_or(length))
    }

    /// Skips whitespace, comments, anchors and tags.
    fn content_start(&mut self, span: Range<usize>) -> usize {
        let mut rest = &self.document[span.clone()];
        loop {
            rest = rest.trim_ascii_start();
            let start = span.end - rest.len();
            if rest.starts_with(['&', '!']) {
                self.layout.properties.push(start..start + word_length(rest));
                rest = &rest[word_length(rest)..];
            } else if rest.starts_with('#') {
                rest = rest.split_once('\n').map_or("", |(_, next)| next);
            } else {
                return start;
            }
        }
    }
}

fn word_length(text: &str) -> usize {
    text.find(|c: char| c.is_ascii_whitespace()).unwrap_or(text.len())
}
