//! A reading position in a text, which knows its line and column.

use super::source::{SourceSpan, saturating_u32};

/// The text that is left to read, and the position where it starts.
#[derive(Debug, Clone)]
pub(super) struct Cursor<'a> {
    rest: &'a str,
    source: u32,
    line: u32,
    column: u32,
}

impl<'a> Cursor<'a> {
    pub(super) fn new(source: u32, text: &'a str) -> Self {
        Self { rest: text, source, line: 1, column: 1 }
    }

    /// Returns the text that is left to read.
    pub(super) fn rest(&self) -> &'a str {
        self.rest
    }

    pub(super) fn peek(&self) -> Option<char> {
        self.rest.chars().next()
    }

    /// Reads the next character.
    pub(super) fn bump(&mut self) -> Option<char> {
        let mut rest = self.rest.chars();
        let next = rest.next()?;
        self.rest = rest.as_str();
        if next == '\n' || next == '\r' && !self.rest.starts_with('\n') {
            (self.line, self.column) = (self.line + 1, 1);
        } else {
            self.column += 1;
        }
        Some(next)
    }

    pub(super) fn skip_whitespace(&mut self) {
        while self.peek().is_some_and(char::is_whitespace) {
            self.bump();
        }
    }

    /// Skips to a line of the rest, and to a byte of that line. Both count from 1.
    pub(super) fn skip_to(&mut self, line: usize, byte: usize) {
        let start: usize = self.rest.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum();
        self.skip_bytes(start + byte.saturating_sub(1));
    }

    /// Skips some bytes, or everything if there are fewer.
    pub(super) fn skip_bytes(&mut self, count: usize) {
        let remaining = self.rest.len().saturating_sub(count);
        while self.rest.len() > remaining {
            self.bump();
        }
    }

    /// Returns the span of the next characters.
    pub(super) fn span(&self, length: usize) -> SourceSpan {
        SourceSpan { source: self.source, line: self.line, column: self.column, length: saturating_u32(length) }
    }

    /// Returns the text between this position and a later one.
    pub(super) fn text_until(&self, later: &Self) -> &'a str {
        &self.rest[..self.rest.len() - later.rest.len()]
    }

    /// Returns the span between this position and a later one. It ends with the line.
    pub(super) fn span_until(&self, later: &Self) -> SourceSpan {
        let length = if self.line == later.line { later.column - self.column } else { u32::MAX };
        SourceSpan { length, ..self.span(0) }
    }
}
