//! The syntax of `--set` and its relatives: `a.b[0]=x,c={y,z}`.
//!
//! It is Helm's (package `pkg/strvals`), but text that Helm silently drops is an error here: an empty name, an index
//! without a value, a backslash at the end, text between two assignments.

use rqchart_core::internal::diagnostic::{Code, Finding, pointer};
use serde_json::Value;

use super::cursor::Cursor;
use super::findings::{Collector, ParseError};
use super::json;
use super::node::{MAX_DEPTH, Node, NodeKind};
use super::source::SourceSpan;
use super::text::abridge;

/// The highest list index, as in Helm.
const MAX_INDEX: usize = 65_536;
/// The most dots in a path, as in Helm.
const MAX_DOTS: usize = 30;

/// How a flag's values are written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ValueSyntax {
    /// `--set`: text, but whole numbers, booleans and null are recognised.
    Typed,
    /// `--set-string`, and the paths of `--set-file`: everything is text.
    Text,
    /// `--set-json`.
    Json,
    /// `--set-literal`: the rest of the argument is the value, without escapes.
    Literal,
}

/// A key or index on the way to a value.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct PathPart {
    pub key: PathKey,
    pub span: SourceSpan,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) enum PathKey {
    Name(String),
    Index(usize),
}

/// `path=value`.
#[derive(Debug)]
pub(super) struct Assignment {
    /// Never empty. The first part is a name.
    pub path: Vec<PathPart>,
    pub value: Node,
}

pub(super) fn path_pointer(path: &[PathPart]) -> String {
    path.iter().fold(String::new(), |parent, part| match &part.key {
        PathKey::Name(name) => pointer(&parent, name),
        PathKey::Index(index) => format!("{parent}/{index}"),
    })
}

/// Reads the assignments of one flag's argument.
#[derive(Debug)]
pub(super) struct Assignments<'a> {
    cursor: Cursor<'a>,
    syntax: ValueSyntax,
    /// Whether this isn't the first assignment.
    follows_another: bool,
}

/// Text up to a delimiter.
struct Token {
    /// The text without its escapes.
    text: String,
    span: SourceSpan,
    /// The delimiter; `None` at the end of the argument.
    delimiter: Option<char>,
}

impl<'a> Assignments<'a> {
    pub(super) fn new(cursor: Cursor<'a>, syntax: ValueSyntax) -> Self {
        Self { cursor, syntax, follows_another: false }
    }

    /// Reads the next assignment. `None` at the end of the argument.
    pub(super) fn next(&mut self, findings: &mut Collector) -> Option<Result<Assignment, ParseError>> {
        self.cursor.peek()?;
        Some(self.assignment(findings))
    }

    fn assignment(&mut self, findings: &mut Collector) -> Result<Assignment, ParseError> {
        let path = self.path()?;
        let value = match self.syntax {
            ValueSyntax::Json => self.json(&path, findings)?,
            ValueSyntax::Literal => self.literal(),
            ValueSyntax::Typed | ValueSyntax::Text if self.cursor.peek() == Some('{') => self.list(&path, findings)?,
            ValueSyntax::Typed | ValueSyntax::Text => {
                let token = self.token(",")?;
                self.scalar(token)
            }
        };
        self.follows_another = true;
        Ok(Assignment { path, value })
    }

    /// Reads a path and the `=` after it.
    fn path(&mut self) -> Result<Vec<PathPart>, ParseError> {
        let delimiters = if self.syntax == ValueSyntax::Literal { "=[." } else { "=[,." };
        let mut path = Vec::new();
        let mut dots = 0;
        loop {
            let Token { text: name, mut span, mut delimiter } = self.token(delimiters)?;
            if name.is_empty() {
                return Err(error(&path, "a name is missing here", span, "write NAME=VALUE"));
            }
            let shown = abridge(&name).into_owned();
            path.push(PathPart { key: PathKey::Name(name), span });
            while delimiter == Some('[') {
                (span, delimiter) = self.index(&mut path)?;
            }
            match delimiter {
                Some('=') => return Ok(path),
                Some('.') => dots += 1,
                _ => {
                    let or_comma = if self.follows_another { ", or `\\,` for a comma in the text before" } else { "" };
                    let hint = format!("write {shown}=VALUE{or_comma}");
                    return Err(error(&path, format!("`{shown}` has no value"), span, hint));
                }
            }
            if dots > MAX_DOTS {
                return Err(error(&path, format!("the path has more than {MAX_DOTS} dots"), span, USE_A_FILE));
            }
            check_length(&path, span)?;
        }
    }

    /// Reads an index after its `[`. Returns its span, and the character after its `]`.
    fn index(&mut self, path: &mut Vec<PathPart>) -> Result<(SourceSpan, Option<char>), ParseError> {
        let Token { text, span, delimiter } = self.token("]")?;
        let invalid = |message: String| error(path, message, span, "write a number from 0, such as list[0]");
        if delimiter.is_none() {
            return Err(invalid("`[` is not closed".to_owned()));
        }
        if text.is_empty() {
            return Err(invalid("an index is missing here".to_owned()));
        }
        let index: i64 = text.parse().map_err(|_| invalid(format!("`{}` is not an index", abridge(&text))))?;
        let index = usize::try_from(index).map_err(|_| invalid(format!("the index {index} is negative")))?;
        if index > MAX_INDEX {
            return Err(error(path, format!("the index {index} is larger than {MAX_INDEX}"), span, USE_A_FILE));
        }
        check_length(path, span)?;
        path.push(PathPart { key: PathKey::Index(index), span });
        let next = self.cursor.span(1);
        match self.cursor.bump() {
            delimiter @ (Some('[' | '.' | '=') | None) => Ok((span, delimiter)),
            Some(other) => {
                let hint = "write list[0]=VALUE or list[0].name=VALUE";
                Err(error(path, format!("`{other}` cannot follow `]`"), next, hint))
            }
        }
    }

    /// Reads `{a,b}`, and the comma after it.
    fn list(&mut self, path: &[PathPart], findings: &mut Collector) -> Result<Node, ParseError> {
        let start = self.cursor.clone();
        self.cursor.bump();
        let mut items = Vec::new();
        loop {
            let token = self.token(",}")?;
            let delimiter = token.delimiter;
            items.push(self.scalar(token));
            match delimiter {
                Some('}') => break,
                Some(_) => {}
                None => return Err(error(path, "the list is not closed", start.span(1), "write {a,b}")),
            }
        }
        let span = start.span_until(&self.cursor);
        if start.text_until(&self.cursor) == "{}" {
            let message = "{} is a list of one empty text, as in Helm";
            let finding = Finding::warning(Code::SetSyntax, path_pointer(path), message);
            findings.add(finding.with_hint("write --set-json NAME=[] for an empty list"), span);
        }
        self.comma(path)?;
        Ok(Node::new(NodeKind::List(items), span))
    }

    /// Reads a JSON value, and the comma after it. A missing value is null.
    fn json(&mut self, path: &[PathPart], findings: &mut Collector) -> Result<Node, ParseError> {
        let span = self.cursor.span(1);
        self.cursor.skip_whitespace();
        if matches!(self.cursor.peek(), None | Some(',')) {
            self.cursor.bump();
            return Ok(Node::scalar(Value::Null, span));
        }
        let value = json::read(&mut self.cursor, findings, path_pointer(path))?;
        self.cursor.skip_whitespace();
        self.comma(path)?;
        Ok(value)
    }

    fn literal(&mut self) -> Node {
        let start = self.cursor.clone();
        while self.cursor.bump().is_some() {}
        Node::scalar(start.rest(), start.span_until(&self.cursor))
    }

    /// Reads the comma between two assignments, or the end of the argument.
    fn comma(&mut self, path: &[PathPart]) -> Result<(), ParseError> {
        let span = self.cursor.span(1);
        match self.cursor.bump() {
            None | Some(',') => Ok(()),
            Some(other) => {
                let message = format!("unexpected `{other}` after the value");
                Err(error(path, message, span, "write a comma between two assignments"))
            }
        }
    }

    /// Reads text up to one of the delimiters, and the delimiter.
    fn token(&mut self, delimiters: &str) -> Result<Token, ParseError> {
        let start = self.cursor.clone();
        let mut text = String::new();
        loop {
            let end = self.cursor.clone();
            let character = match self.cursor.bump() {
                Some('\\') if self.syntax != ValueSyntax::Literal => self.cursor.bump().ok_or_else(|| {
                    error(&[], "the last `\\` escapes nothing", end.span(1), "write `\\\\` for a backslash")
                })?,
                Some(other) if !delimiters.contains(other) => other,
                delimiter => return Ok(Token { text, span: start.span_until(&end), delimiter }),
            };
            text.push(character);
        }
    }

    fn scalar(&self, token: Token) -> Node {
        let value = if self.syntax == ValueSyntax::Typed { typed(token.text) } else { Value::from(token.text) };
        Node::scalar(value, token.span)
    }
}

/// Recognises booleans, null and whole numbers, as Helm does: `012`, `1.5` and `1e6` are text.
fn typed(text: String) -> Value {
    for (word, value) in [("true", Value::Bool(true)), ("false", Value::Bool(false)), ("null", Value::Null)] {
        if text.eq_ignore_ascii_case(word) {
            return value;
        }
    }
    let has_leading_zero = text != "0" && text.starts_with('0');
    text.parse::<i64>().ok().filter(|_| !has_leading_zero).map_or(Value::String(text), Value::from)
}

const USE_A_FILE: &str = "use a values file";

/// Returns an error if a path cannot take another part.
fn check_length(path: &[PathPart], span: SourceSpan) -> Result<(), ParseError> {
    if path.len() < MAX_DEPTH {
        return Ok(());
    }
    Err(error(path, format!("the path has more than {MAX_DEPTH} parts"), span, USE_A_FILE))
}

fn error(path: &[PathPart], message: impl Into<String>, span: SourceSpan, hint: impl Into<String>) -> ParseError {
    ParseError::new(Code::SetSyntax, &path_pointer(path), message, span).with_hint(hint)
}

#[cfg(test)]
mod tests;
