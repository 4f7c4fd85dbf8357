//! Findings of the readers, each with the span of text that it is about.

use rqchart_core::diagnostic::{Code, Diagnostic, MAX_FINDINGS};

use super::node::MAX_NODES;
use super::source::{Source, SourceSpan, locate};

/// Returns the finding that stands for those beyond [`MAX_FINDINGS`].
pub(crate) fn too_many_findings() -> Diagnostic {
    let message = format!("there are more than {MAX_FINDINGS} findings, and the others aren't shown");
    Diagnostic::error(Code::YamlLimit, "", message)
        .with_hint("correct these first, or check that this is the right file")
}

/// Returns the error about a file with too many values.
pub(super) fn too_many_values(pointer: &str, span: SourceSpan) -> ParseError {
    let message = format!("the file has more than {MAX_NODES} values, including those that its aliases repeat");
    ParseError::new(Code::YamlLimit, pointer, message, span)
}

/// A mistake that ends the reading of its file or flag.
#[derive(Debug)]
pub(super) struct ParseError {
    // Boxed to keep every `Result` of the readers small.
    diagnostic: Box<Diagnostic>,
    span: SourceSpan,
}

impl ParseError {
    pub(super) fn new(code: Code, pointer: &str, message: impl Into<String>, span: SourceSpan) -> Self {
        Self { diagnostic: Box::new(Diagnostic::error(code, pointer, message)), span }
    }

    pub(super) fn with_hint(mut self, hint: impl Into<String>) -> Self {
        self.diagnostic.hint = Some(hint.into());
        self
    }

    /// Returns the finding with its location in a source.
    pub(super) fn locate(self, source: &Source<'_>) -> Box<Diagnostic> {
        let mut diagnostic = self.diagnostic;
        diagnostic.location = Some(source.location(self.span));
        diagnostic
    }
}

/// Collects findings. They get their [`Location`](rqchart_core::diagnostic::Location) at the end, by [`Findings::locate`].
#[derive(Debug, Default)]
pub(super) struct Findings(Vec<(Diagnostic, Option<SourceSpan>)>);

impl Findings {
    pub(super) fn add(&mut self, diagnostic: Diagnostic, span: SourceSpan) {
        match self.0.len() {
            ..MAX_FINDINGS => self.0.push((diagnostic, Some(span))),
            MAX_FINDINGS => self.0.push((too_many_findings(), None)),
            _ => {}
        }
    }

    pub(super) fn add_error(&mut self, error: ParseError) {
        self.add(*error.diagnostic, error.span);
    }

    pub(super) fn add_located(&mut self, diagnostic: Diagnostic) {
        self.0.push((diagnostic, None));
    }

    /// Returns all findings, each with its location.
    pub(super) fn locate(self, sources: &[Source<'_>]) -> Vec<Diagnostic> {
        let locate =
            |(diagnostic, span): (Diagnostic, Option<SourceSpan>)| match span.and_then(|span| locate(sources, span)) {
                Some(location) => diagnostic.with_location(location),
                None => diagnostic,
            };
        self.0.into_iter().map(locate).collect()
    }
}
