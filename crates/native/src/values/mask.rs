//! Hides secrets in the lines that findings show.

use std::ops::Range;

use rqchart_core::diagnostic::Location;

use super::source::{Source, SourceSpan};

/// Replaces secret values by asterisks.
#[derive(Debug)]
pub(crate) struct SecretMask<'a> {
    sources: &'a [Source<'a>],
    spans: Vec<SourceSpan>,
}

impl<'a> SecretMask<'a> {
    pub(super) fn new(sources: &'a [Source<'a>], mut spans: Vec<SourceSpan>) -> Self {
        spans.sort_by_key(|span| span.line);
        Self { sources, spans }
    }

    /// Masks the secrets in the line of a location. Its columns stay the same.
    pub(crate) fn apply(&self, location: &mut Location) {
        for secret in self.ranges(location) {
            let mask = |(index, character)| if secret.contains(&index) { '*' } else { character };
            location.text = location.text.chars().enumerate().map(mask).collect();
        }
    }

    /// Returns what it would mask.
    pub(crate) fn texts(&self, location: &Location) -> Vec<String> {
        let text = |range: Range<usize>| location.text.chars().take(range.end).skip(range.start).collect();
        self.ranges(location).into_iter().map(text).collect()
    }

    /// Returns the places of the secrets among the characters that a location shows.
    fn ranges(&self, at: &Location) -> Vec<Range<usize>> {
        let first = self.spans.partition_point(|span| (span.line as usize) < at.line);
        let in_line = self.spans[first..].iter().take_while(|span| span.line as usize == at.line);
        let range = |span: &SourceSpan| {
            let [start, end] =
                [0, span.length].map(|it| (span.column.saturating_add(it) as usize).saturating_sub(at.text_start));
            (end > 0 && start < at.text.len() && self.sources.get(span.source as usize)?.name == at.source)
                .then_some(start..end)
        };
        // An omitted value has the span of its key.
        let is_key = |range: &Range<usize>| at.text.chars().nth(range.end) == Some(':');
        in_line.filter_map(range).filter(|range| !is_key(range)).collect()
    }
}
