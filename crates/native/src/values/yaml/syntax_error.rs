//! Errors of the YAML parser, with hints.

use rqchart_core::diagnostic::Code;
use saphyr_parser::{ScanError, Span};

use super::source_span;
use crate::values::findings::ParseError;
use crate::values::node::MAX_DEPTH;
use crate::values::source::{SourceSpan, saturating_u32};

/// Parts of the parser's messages, and what to write instead.
const HINTS: [(&str, &str); 12] = [
    ("tab", "indent with spaces"),
    ("followed by a valid YAML whitespace", "write a space after the colon"),
    ("quoted scalar", "close the quote"),
    ("invalid indentation", "indent it more than the line that it belongs to"),
    ("mapping values are not allowed", "put text that contains `: ` in quotes, or indent it as the line above"),
    ("simple key", "write `key: value`"),
    ("parsing a flow", "close the bracket"),
    ("did not find expected key", "indent it as the line that it belongs to"),
    ("unexpected character", "put text that begins with it in quotes"),
    ("trailing content", "put all of it in quotes"),
    // Text such as `*.example.com` or `*/5 * * * *` looks like an alias.
    ("unknown anchor", ALIAS),
    ("anchor or alias", ALIAS),
];

const ALIAS: &str = "put text that begins with `*` or `&` in quotes";

/// Converts an error of the parser.
pub(super) fn convert(source: u32, text: &str, error: &ScanError) -> ParseError {
    let (marker, message) = (error.marker(), error.info());
    let span = source_span(source, Span::empty(*marker));
    if message == "recursion limit exceeded" {
        return too_deep(span);
    }
    let error = if message.starts_with("simple key expect") {
        // The parser notices the missing colon only in the next line.
        let line_count = marker.line() - usize::from(marker.col() == 0);
        let span = last_line(text, line_count, span);
        ParseError::new(Code::YamlSyntax, "", "this key has no `:`", span)
    } else {
        ParseError::new(Code::YamlSyntax, "", message, span)
    };
    match HINTS.iter().find(|(part, _)| message.contains(part)) {
        Some((_, hint)) => error.with_hint(*hint),
        None => error,
    }
}

/// Returns the span of the last line with text among the first lines, without its indentation.
fn last_line(text: &str, line_count: usize, span: SourceSpan) -> SourceSpan {
    let lines = text.lines().take(line_count).enumerate();
    let (index, line) = lines.filter(|(_, line)| !line.trim().is_empty()).last().unwrap_or_default();
    let indentation = line.len() - line.trim_start().len();
    SourceSpan {
        line: saturating_u32(index + 1),
        column: saturating_u32(indentation + 1),
        length: saturating_u32(line.trim().chars().count()),
        ..span
    }
}

pub(super) fn too_deep(span: SourceSpan) -> ParseError {
    ParseError::new(Code::YamlLimit, "", format!("the file is nested more than {MAX_DEPTH} levels deep"), span)
}
