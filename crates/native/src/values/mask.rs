//! Hides secrets in the lines that findings show.

use rqchart_core::diagnostic::Location;

use super::source::{Source, SourceSpan};

/// Replaces secret values by asterisks.
#[derive(Debug)]
pub(crate) struct SecretMask<'a> {
    sources: &'a [Source<'a>],
    spans: Vec<SourceSpan>,
}

impl<'a> SecretMask<'a> {
    pub(super) fn new(sources: &'a [Source<'a>], spans: Vec<SourceSpan>) -> Self {
        Self { sources, spans }
    }

    /// Masks the secrets in the line of a location. Its columns stay the same.
    pub(crate) fn apply(&self, location: &mut Location) {
        for span in &self.spans {
            let start = span.column as usize;
            let secret = start..start.saturating_add(span.length as usize);
            let is_shown = span.line as usize == location.line
                && secret.end > location.text_start
                && secret.start < location.text_start + location.text.len();
            if !is_shown || self.sources.get(span.source as usize).is_none_or(|source| source.name != location.source) {
                continue;
            }
            let mask = |(index, character)| {
                if secret.contains(&(location.text_start + index)) { '*' } else { character }
            };
            location.text = location.text.chars().enumerate().map(mask).collect();
        }
    }
}
