//! YAML text → values with their spans.
//!
//! The parser (`saphyr-parser`) reports events, and [`Builder`] makes nodes of them. Collections that are still open are on
//! a stack of at most [`MAX_DEPTH`], so deeply nested text can't overflow the call stack.

mod brackets;
mod characters;
mod file_mode;
mod syntax_error;
mod tag;

use std::collections::BTreeMap;

use rqchart_core::internal::diagnostic::{Code, Finding, pointer};
use rqchart_yaml::scanner;
use saphyr_parser::{Event, ScalarStyle, Span, Tag};
use serde_json::Value;

use super::cursor::Cursor;
use super::findings::{Collector, ParseError, too_many_values};
use super::json;
use super::node::{MAX_DEPTH, MAX_NODES, Mapping, Node, NodeKind};
use super::scalar;
use super::source::{SourceSpan, saturating_u32};
use super::text::abridge;

/// Reads the documents of a file. Each is a mapping. After a syntax error, returns those before it.
pub(super) fn read(source: u32, text: &str, findings: &mut Collector) -> Vec<Node> {
    let mut builder =
        Builder { source, findings, open: Vec::new(), anchors: BTreeMap::new(), node_count: 0, documents: Vec::new() };
    if let Err(error) = builder.read(text) {
        builder.findings.add_error(error);
    }
    builder.documents
}

struct Builder<'f> {
    source: u32,
    findings: &'f mut Collector,
    /// The collections whose end is not read yet, outermost first.
    open: Vec<OpenCollection>,
    anchors: BTreeMap<usize, Anchored>,
    /// How many nodes were made, including those that aliases repeat.
    node_count: usize,
    documents: Vec<Node>,
}

struct OpenCollection {
    content: Content,
    span: SourceSpan,
    /// The collection's anchor; 0 if it has none.
    anchor: usize,
}

enum Content {
    List(Vec<Node>),
    Mapping(OpenMapping),
}

#[derive(Default)]
struct OpenMapping {
    mapping: Mapping,
    /// The key whose value comes next.
    key: Option<Key>,
    /// The mappings that merge keys (`<<`) add. Earlier ones win.
    merged: Vec<Mapping>,
}

enum Key {
    Name(String, SourceSpan),
    /// A plain `<<`.
    Merge(SourceSpan),
    /// A key that has a finding. Its value is read and dropped.
    Invalid(SourceSpan),
}

/// A node that aliases may repeat.
struct Anchored {
    node: Node,
    size: usize,
    depth: usize,
}

impl Builder<'_> {
    fn read(&mut self, text: &str) -> Result<(), ParseError> {
        characters::check(self.source, text, self.findings)?;
        // JSON has escapes that the YAML parser refuses, such as two halves of an emoji.
        if text.starts_with('{') && json::is_valid(text) {
            let document = json::read(&mut Cursor::new(self.source, text), self.findings, String::new())?;
            self.documents.push(document);
            return Ok(());
        }
        brackets::check(self.source, text)?;
        for event in scanner::events(text) {
            let (event, span) = event.map_err(|error| syntax_error::convert(self.source, text, &error))?;
            self.event(event, span)?;
        }
        Ok(())
    }

    fn event(&mut self, event: Event<'_>, span: Span) -> Result<(), ParseError> {
        match event {
            // An anchor is valid in its own document only. The parser doesn't check that.
            Event::DocumentStart(_) => self.anchors.clear(),
            Event::Scalar(text, style, anchor, tag) => {
                let span = self.scalar_span(&text, style, span, anchor > 0 || tag.is_some());
                self.count_nodes(1, span)?;
                if style == ScalarStyle::Plain && text == "<<" && tag.is_none() && self.expects_key() {
                    self.start_merge_key(span);
                    return Ok(());
                }
                let value = self.scalar(&text, style, tag.as_deref(), span);
                self.add_node(Node::scalar(value, span), anchor)?;
            }
            Event::SequenceStart(anchor, tag) => {
                self.start_collection(Content::List(Vec::new()), anchor, tag.as_deref(), "seq", span)?;
            }
            Event::MappingStart(anchor, tag) => {
                let content = Content::Mapping(OpenMapping::default());
                self.start_collection(content, anchor, tag.as_deref(), "map", span)?;
            }
            Event::SequenceEnd | Event::MappingEnd => self.end_collection()?,
            Event::Alias(anchor) => self.alias(anchor, source_span(self.source, span))?,
            Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentEnd => {}
        }
        Ok(())
    }

    /// Returns a scalar's span. For an omitted value this is the span of its key, as the parser's is that of the next token.
    fn scalar_span(&mut self, text: &str, style: ScalarStyle, span: Span, has_anchor_or_tag: bool) -> SourceSpan {
        let is_omitted = text.is_empty() && style == ScalarStyle::Plain && !has_anchor_or_tag;
        let key = self.open_mapping().and_then(|open| open.key.as_ref()).filter(|_| is_omitted).map(Key::span);
        key.unwrap_or_else(|| source_span(self.source, span))
    }

    fn scalar(&mut self, text: &str, style: ScalarStyle, tag: Option<&Tag>, span: SourceSpan) -> Value {
        let tag_name = match tag {
            None if style == ScalarStyle::Plain => None,
            None => return Value::from(text),
            Some(tag) => match tag::core_name(tag) {
                Some("str") => return Value::from(text),
                Some(name @ ("null" | "bool" | "int" | "float")) => Some(name),
                _ => {
                    self.report_tag(tag, span);
                    None
                }
            },
        };
        let (value, finding) = scalar::read(text);
        if let Some(finding) = finding {
            let path = self.pointer();
            if let Some(mode) = file_mode::read(text, &path) {
                return mode.into();
            }
            self.findings.add(finding.with_path(path), span);
            return value;
        }
        match (tag_name, value) {
            (Some("float"), Value::Number(number)) => scalar::float(&number.to_string()).unwrap_or_default(),
            (Some(name), value) if !tag::is_type(name, &value) => {
                let message = format!("`{}` is not of the type !!{name}", abridge(text));
                self.findings.add(Finding::error(Code::InvalidValue, self.pointer(), message), span);
                value
            }
            (_, value) => value,
        }
    }

    fn report_tag(&mut self, tag: &Tag, span: SourceSpan) {
        let name = tag::describe(tag);
        let message = format!("the tag `{}` is not supported", abridge(&name));
        let finding = Finding::error(Code::UnsupportedYaml, self.pointer(), message);
        self.findings.add(finding.with_hint("remove the tag"), span);
    }

    fn start_collection(
        &mut self,
        content: Content,
        anchor: usize,
        tag: Option<&Tag>,
        tag_name: &str,
        span: Span,
    ) -> Result<(), ParseError> {
        let span = source_span(self.source, span);
        self.count_nodes(1, span)?;
        self.check_depth(1, span)?;
        if let Some(tag) = tag.filter(|tag| tag::core_name(tag) != Some(tag_name)) {
            self.report_tag(tag, span);
        }
        self.open.push(OpenCollection { content, span, anchor });
        Ok(())
    }

    fn end_collection(&mut self) -> Result<(), ParseError> {
        let Some(OpenCollection { content, span, anchor }) = self.open.pop() else { return Ok(()) };
        let kind = match content {
            Content::List(items) => NodeKind::List(items),
            Content::Mapping(OpenMapping { mut mapping, merged, .. }) => {
                for (name, entry) in merged.into_iter().flat_map(Mapping::into_entries) {
                    if mapping.get(&name).is_none() {
                        mapping.insert(name, entry.key_span, entry.node);
                    }
                }
                NodeKind::Mapping(mapping)
            }
        };
        self.add_node(Node::new(kind, span), anchor)
    }

    /// Adds a copy of the node that an alias repeats.
    fn alias(&mut self, anchor: usize, span: SourceSpan) -> Result<(), ParseError> {
        let Some(Anchored { node, size, depth }) = self.anchors.get(&anchor) else {
            let message = "this alias refers to a value that contains it, or to another document";
            return Err(ParseError::new(Code::YamlSyntax, &self.pointer(), message, span));
        };
        let (size, depth) = (*size, *depth);
        let copy = (self.node_count + size <= MAX_NODES).then(|| node.clone());
        self.count_nodes(size, span)?;
        self.check_depth(depth, span)?;
        copy.map_or(Ok(()), |node| self.add_node(node, 0))
    }

    fn count_nodes(&mut self, count: usize, span: SourceSpan) -> Result<(), ParseError> {
        self.node_count = self.node_count.saturating_add(count);
        if self.node_count <= MAX_NODES {
            return Ok(());
        }
        Err(too_many_values(&self.pointer(), span))
    }

    /// Returns an error if a node of some depth would be nested too deep here.
    fn check_depth(&self, depth: usize, span: SourceSpan) -> Result<(), ParseError> {
        if self.open.len() + depth <= MAX_DEPTH { Ok(()) } else { Err(syntax_error::too_deep(span)) }
    }

    /// Adds a complete node: as a key, a value, a list element or a document.
    fn add_node(&mut self, node: Node, anchor: usize) -> Result<(), ParseError> {
        if anchor > 0 {
            let (size, depth) = node.size_and_depth();
            self.count_nodes(size, node.span)?;
            self.anchors.insert(anchor, Anchored { node: node.clone(), size, depth });
        }
        if self.expects_key() {
            let key = self.key(node);
            self.set_key(key);
            return Ok(());
        }
        let Some(collection) = self.open.last_mut() else {
            self.add_document(node);
            return Ok(());
        };
        match &mut collection.content {
            Content::List(items) => items.push(node),
            Content::Mapping(open) => match open.key.take() {
                Some(Key::Name(name, span)) => open.mapping.insert(name, span, node),
                Some(Key::Merge(span)) => self.add_merged(node, span),
                Some(Key::Invalid(_)) | None => {}
            },
        }
        Ok(())
    }

    fn add_document(&mut self, node: Node) {
        match node.kind {
            NodeKind::Mapping(_) => self.documents.push(node),
            NodeKind::Scalar(Value::Null) => {}
            NodeKind::Scalar(_) | NodeKind::List(_) | NodeKind::Gap => {
                let message = format!("the file holds {}, not a mapping", node.type_name());
                let finding = Finding::error(Code::NotAMapping, "", message);
                self.findings.add(finding.with_hint("write keys and values, such as `replicas: 3`"), node.span);
            }
        }
    }

    /// Returns the innermost open collection, if it is a mapping.
    fn open_mapping(&mut self) -> Option<&mut OpenMapping> {
        match &mut self.open.last_mut()?.content {
            Content::Mapping(open) => Some(open),
            Content::List(_) => None,
        }
    }

    fn expects_key(&mut self) -> bool {
        self.open_mapping().is_some_and(|open| open.key.is_none())
    }

    fn set_key(&mut self, key: Key) {
        if let Some(open) = self.open_mapping() {
            open.key = Some(key);
        }
    }

    /// Makes a key of a node. Whole numbers become text.
    fn key(&mut self, node: Node) -> Key {
        let name = match node.kind {
            NodeKind::Scalar(Value::String(name)) => name,
            NodeKind::Scalar(Value::Number(number)) if !number.is_f64() => number.to_string(),
            _ => {
                let message = format!("a key must be text, not {}", node.type_name());
                let finding = Finding::error(Code::UnsupportedYaml, self.pointer(), message);
                // `{{ .Release.Name }}`, as in a chart for Helm, is a mapping whose key is a mapping.
                let is_template = matches!(&node.kind, NodeKind::Mapping(_));
                let hint = if is_template {
                    "values are no templates: write the text itself"
                } else {
                    "put the key in quotes"
                };
                self.findings.add(finding.with_hint(hint), node.span);
                return Key::Invalid(node.span);
            }
        };
        let first = self.open_mapping().and_then(|open| open.mapping.get(&name)).map(|entry| entry.key_span);
        if let Some(first) = first {
            let message = format!("`{}` is set already in line {}", abridge(&name), first.line);
            let finding = Finding::error(Code::DuplicateKey, pointer(&self.pointer(), &name), message);
            self.findings.add(finding.with_hint("remove one of them"), node.span);
        }
        Key::Name(name, node.span)
    }

    fn start_merge_key(&mut self, span: SourceSpan) {
        if self.open_mapping().is_some_and(|open| !open.merged.is_empty()) {
            let finding = Finding::error(Code::DuplicateKey, self.pointer(), "this mapping has `<<` twice");
            self.findings.add(finding.with_hint("write `<<: [*one, *other]`"), span);
        }
        self.set_key(Key::Merge(span));
    }

    /// Keeps the value of a merge key for the end of its mapping: one mapping, or a list of them.
    fn add_merged(&mut self, node: Node, span: SourceSpan) {
        let nodes = match node.kind {
            NodeKind::List(items) => items,
            _ => vec![node],
        };
        for node in nodes {
            if let NodeKind::Mapping(mapping) = node.kind {
                self.add_merged_mapping(mapping, span);
            } else {
                let message = "`<<` needs a mapping or a list of mappings";
                let finding = Finding::error(Code::UnsupportedYaml, self.pointer(), message);
                self.findings.add(finding.with_hint("write `<<: *anchor`, or \"<<\" if it is a name"), span);
            }
        }
    }

    /// Keeps one mapping. A key that was set before `<<` is a finding: Helm takes its merged value, YAML its own.
    fn add_merged_mapping(&mut self, new: Mapping, span: SourceSpan) {
        let path = self.pointer();
        let Some(OpenCollection { content: Content::Mapping(open), .. }) = self.open.last_mut() else { return };
        for (name, _) in new.nodes().filter(|(name, _)| open.mapping.get(name).is_some()) {
            let message = format!("`{}` is set before `<<`, which sets it again", abridge(name));
            let finding = Finding::error(Code::DuplicateKey, pointer(&path, name), message);
            self.findings.add(finding.with_hint("write `<<` before the keys that override it"), span);
        }
        open.merged.push(new);
    }

    /// Returns the JSON pointer of the next value. Where a key comes next, that of its mapping.
    fn pointer(&self) -> String {
        self.open.iter().fold(String::new(), |parent, collection| match &collection.content {
            Content::List(items) => format!("{parent}/{}", items.len()),
            Content::Mapping(OpenMapping { key: Some(Key::Name(name, _)), .. }) => pointer(&parent, name),
            Content::Mapping(_) => parent,
        })
    }
}

impl Key {
    fn span(&self) -> SourceSpan {
        match self {
            Self::Name(_, span) | Self::Merge(span) | Self::Invalid(span) => *span,
        }
    }
}

/// Converts a span of the parser. One of several lines ends with its first line.
fn source_span(source: u32, span: Span) -> SourceSpan {
    let length = if span.start.line() == span.end.line() { span.len() } else { usize::MAX };
    SourceSpan {
        source,
        line: saturating_u32(span.start.line()),
        column: saturating_u32(span.start.col() + 1),
        length: saturating_u32(length),
    }
}

#[cfg(test)]
mod tests;
