//! JSON text → values with their spans, for `--set-json`.

use rqchart_core::internal::diagnostic::{Code, Finding, pointer};
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Value};

use super::cursor::Cursor;
use super::findings::{Collector, ParseError, too_many_values};
use super::node::{MAX_DEPTH, MAX_NODES, Mapping, Node, NodeKind};
use super::scalar;
use super::source::SourceSpan;
use super::text::abridge;

pub(super) fn is_valid(text: &str) -> bool {
    let mut values = Deserializer::from_str(text).into_iter::<IgnoredAny>();
    values.next().is_some_and(|value| value.is_ok()) && values.next().is_none()
}

/// Reads one JSON value, and leaves the cursor after it. `pointer` says where the value belongs.
pub(super) fn read(cursor: &mut Cursor<'_>, findings: &mut Collector, pointer: String) -> Result<Node, ParseError> {
    // First a full parser checks the syntax, then `Reader` finds the spans.
    let mut values = Deserializer::from_str(cursor.rest()).into_iter::<IgnoredAny>();
    let message = match values.next() {
        Some(Ok(_)) => return Reader { cursor, findings, pointer, depth: 0, node_count: 0 }.value(),
        Some(Err(error)) => {
            cursor.skip_to(error.line(), error.column());
            error.to_string()
        }
        None => "expected a JSON value".to_owned(),
    };
    // serde_json appends the position, which the span already says.
    let message = message.split(" at line ").next().unwrap_or_default();
    Err(ParseError::new(Code::YamlSyntax, &pointer, message, cursor.span(1)))
}

/// Reads text that is known to be valid JSON.
struct Reader<'c, 'a> {
    cursor: &'c mut Cursor<'a>,
    findings: &'c mut Collector,
    pointer: String,
    depth: usize,
    node_count: usize,
}

impl Reader<'_, '_> {
    fn value(&mut self) -> Result<Node, ParseError> {
        self.cursor.skip_whitespace();
        let span = self.cursor.span(1);
        self.node_count += 1;
        if self.node_count > MAX_NODES {
            return Err(too_many_values(&self.pointer, span));
        }
        match self.cursor.peek() {
            Some(bracket @ ('{' | '[')) => {
                self.depth += 1;
                if self.depth > MAX_DEPTH {
                    let message = format!("the JSON value is nested more than {MAX_DEPTH} levels deep");
                    return Err(ParseError::new(Code::YamlLimit, &self.pointer, message, span));
                }
                self.cursor.bump();
                let kind = if bracket == '{' { self.object()? } else { self.array()? };
                self.depth -= 1;
                Ok(Node::new(kind, span))
            }
            Some('"') => {
                let (text, span) = self.string()?;
                Ok(Node::scalar(text, span))
            }
            _ => Ok(self.number_or_word()),
        }
    }

    fn object(&mut self) -> Result<NodeKind, ParseError> {
        let mut mapping = Mapping::default();
        while !self.skip_to_entry('}') {
            let (key, span) = self.string()?;
            self.node_count += 1;
            let parent = self.pointer.len();
            self.pointer = pointer(&self.pointer, &key);
            if mapping.get(&key).is_some() {
                let finding =
                    Finding::error(Code::DuplicateKey, &*self.pointer, format!("`{}` is set twice", abridge(&key)));
                self.findings.add(finding.with_hint("remove one of them"), span);
            }
            self.cursor.skip_whitespace();
            self.cursor.bump(); // the colon
            let node = self.value()?;
            mapping.insert(key, span, node);
            self.pointer.truncate(parent);
        }
        Ok(NodeKind::Mapping(mapping))
    }

    fn array(&mut self) -> Result<NodeKind, ParseError> {
        let mut items = Vec::new();
        while !self.skip_to_entry(']') {
            let parent = self.pointer.len();
            self.pointer = pointer(&self.pointer, &items.len().to_string());
            items.push(self.value()?);
            self.pointer.truncate(parent);
        }
        Ok(NodeKind::List(items))
    }

    /// Skips to the next entry of a collection. At its end, skips the closing bracket and returns true.
    fn skip_to_entry(&mut self, closing_bracket: char) -> bool {
        self.cursor.skip_whitespace();
        if self.cursor.peek() == Some(',') {
            self.cursor.bump();
            self.cursor.skip_whitespace();
        }
        // Valid JSON doesn't end here. Should it do so after all, the loops above must still stop.
        let is_end = self.cursor.peek().is_none_or(|next| next == closing_bracket);
        if is_end {
            self.cursor.bump();
        }
        is_end
    }

    fn string(&mut self) -> Result<(String, SourceSpan), ParseError> {
        let start = self.cursor.clone();
        self.cursor.bump();
        while let Some(next) = self.cursor.bump() {
            match next {
                '"' => break,
                '\\' => _ = self.cursor.bump(),
                _ => {}
            }
        }
        let text = start.text_until(self.cursor);
        let span = start.span_until(self.cursor);
        serde_json::from_str(text).map(|text| (text, span)).map_err(|_| {
            ParseError::new(Code::YamlSyntax, &self.pointer, "this text has an invalid escape (`\\u…`)", span)
        })
    }

    /// Reads a number, `true`, `false` or `null`.
    fn number_or_word(&mut self) -> Node {
        let start = self.cursor.clone();
        while self.cursor.peek().is_some_and(|next| next.is_ascii_alphanumeric() || "+-.".contains(next)) {
            self.cursor.bump();
        }
        let span = start.span_until(self.cursor);
        let text = start.text_until(self.cursor);
        let value = match text {
            "true" => Some(Value::Bool(true)),
            "false" => Some(Value::Bool(false)),
            "null" => Some(Value::Null),
            number if number.contains(['.', 'e', 'E']) => scalar::float(number),
            number => scalar::integer(number),
        };
        if value.is_none() {
            self.findings.add(scalar::too_large(text).with_path(&self.pointer), span);
        }
        Node::scalar(value.unwrap_or_default(), span)
    }
}
