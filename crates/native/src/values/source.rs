//! The texts that values are read from, and spans of them.
//!
//! Every key and value keeps a [`SourceSpan`], which is small. A [`Location`] also has the text of its line, so it is made
//! only for findings.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::OnceLock;

use rqchart_core::diagnostic::Location;

use super::text::quoted_length;

/// The most characters of a line that a [`Location`] shows.
const MAX_EXCERPT: usize = 200;
/// How many characters before the span are shown of a longer line.
const EXCERPT_BEFORE_SPAN: usize = 80;

/// A part of one line of a source.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct SourceSpan {
    /// The index of the source.
    pub source: u32,
    /// The line, from 1.
    pub line: u32,
    /// The column in characters, from 1.
    pub column: u32,
    /// The length in characters. If the line is shorter, the span ends with the line.
    pub length: u32,
}

/// Converts a count for a [`SourceSpan`]. Counts that don't fit become `u32::MAX`.
pub(super) fn saturating_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// A file or flag with values.
#[derive(Debug, Clone)]
pub(super) struct Source<'a> {
    /// The file's name as the user wrote it, or a flag such as `--set #2`.
    pub name: String,
    /// The whole text, without a byte order mark.
    pub text: Cow<'a, str>,
    lines: OnceLock<LineIndex>,
}

impl<'a> Source<'a> {
    pub(super) fn new(name: String, text: impl Into<Cow<'a, str>>) -> Self {
        Self { name, text: text.into(), lines: OnceLock::new() }
    }

    pub(super) fn into_owned(self) -> Source<'static> {
        Source { name: self.name, text: self.text.into_owned().into(), lines: self.lines }
    }

    fn lines(&self) -> &LineIndex {
        self.lines.get_or_init(|| LineIndex::new(&self.text))
    }

    /// Returns the bytes of a line without its line break. Empty if there is no such line.
    pub(super) fn line_range(&self, number: usize) -> Range<usize> {
        let start_of = |index: usize| self.lines().starts.get(index).copied().unwrap_or(self.text.len());
        let start = start_of(number.saturating_sub(1));
        start..start + self.text[start..start_of(number)].trim_end_matches(['\r', '\n']).len()
    }

    pub(super) fn location(&self, span: SourceSpan) -> Location {
        let line = &self.text[self.line_range(span.line as usize)];
        // Many findings may be about one long line: in ASCII text its characters needn't be counted each time.
        excerpt(&self.name, line, self.lines().is_ascii || line.is_ascii(), span)
    }
}

/// Returns the location of a span, or `None` if it belongs to no source.
pub(super) fn locate(sources: &[Source<'_>], span: SourceSpan) -> Option<Location> {
    sources.get(span.source as usize).map(|source| source.location(span))
}

/// Finds a line by its number, without searching the text again.
#[derive(Debug, Clone)]
struct LineIndex {
    /// The offset of each line's first byte.
    starts: Vec<usize>,
    is_ascii: bool,
}

impl LineIndex {
    /// Finds the lines of a text as YAML does: they end in LF, CR LF or CR.
    fn new(text: &str) -> Self {
        let bytes = text.as_bytes();
        let ends = memchr::memchr2_iter(b'\n', b'\r', bytes)
            .filter(|&end| bytes[end] == b'\n' || bytes.get(end + 1) != Some(&b'\n'));
        let starts = std::iter::once(0).chain(ends.map(|end| end + 1)).collect();
        Self { starts, is_ascii: text.is_ascii() }
    }
}

/// Makes a location from a line. A long line is cut to a window around the span.
fn excerpt(source: &str, line: &str, is_ascii: bool, span: SourceSpan) -> Location {
    let column = span.column.max(1) as usize;
    let is_long = if is_ascii { line.len() > MAX_EXCERPT } else { line.chars().nth(MAX_EXCERPT).is_some() };
    let text_start = if is_long { column.saturating_sub(EXCERPT_BEFORE_SPAN).max(1) } else { 1 };
    let skipped = text_start - 1;
    let rest = if is_ascii {
        line.get(skipped..).unwrap_or_default()
    } else {
        line.char_indices().nth(skipped).map_or("", |(offset, _)| &line[offset..])
    };
    let mut text: Vec<char> = rest.chars().take(MAX_EXCERPT + 1).collect();
    if text.len() > MAX_EXCERPT {
        text.truncate(MAX_EXCERPT);
        text[MAX_EXCERPT - 1] = '…';
    }
    if skipped > 0 && !text.is_empty() {
        text[0] = '…';
    }
    let shown = text.get(column - text_start..).unwrap_or_default();
    let length = quoted_length(shown.iter().copied()).unwrap_or(usize::MAX).min(span.length as usize);
    Location {
        source: source.to_owned(),
        line: span.line as usize,
        column,
        length: length.clamp(1, shown.len().max(1)),
        text: text.into_iter().collect(),
        text_start,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn location(text: &str, line: u32, column: u32, length: u32) -> Location {
        Source::new("f".into(), text).location(SourceSpan { source: 0, line, column, length })
    }

    #[test]
    fn lines_end_as_yaml_says() {
        for text in ["a\nbc\nd", "a\r\nbc\r\nd", "a\rbc\rd"] {
            assert_eq!(location(text, 2, 1, 9), Location { length: 2, ..location("x\nbc", 2, 1, 2) }, "{text:?}");
            assert_eq!(location(text, 3, 1, 1).text, "d");
            assert_eq!(location(text, 4, 1, 1).text, "");
        }
    }

    #[test]
    fn long_lines_are_cut_around_the_span() {
        for filler in ["a", "ä"] {
            let line = format!("{}X{}", filler.repeat(9_999), filler.repeat(9_999));
            let found = location(&line, 1, 10_000, 1);
            assert_eq!(found.text.chars().nth(found.column - found.text_start), Some('X'));
            assert_eq!(found.text.chars().count(), MAX_EXCERPT);
            assert!(found.text.starts_with('…') && found.text.ends_with('…'));
            assert_eq!(location(&line, 1, 10_000, u32::MAX).length, MAX_EXCERPT - EXCERPT_BEFORE_SPAN);
            assert_eq!(location(&line, 1, 1, 1).text_start, 1);
        }
    }

    #[test]
    fn a_span_past_the_end_is_one_character_wide() {
        assert_eq!(location("ab", 1, 3, 7).length, 1);
        assert_eq!(location("", 1, 1, 0).length, 1);
    }
}
