//! Findings of the readers, each with the span of text that it is about.

use rqchart_core::internal::diagnostic::{Code, Finding, MAX_FINDINGS};

use super::node::MAX_NODES;
use super::source::{Source, SourceSpan, locate};

/// Returns the finding that stands for those beyond [`MAX_FINDINGS`].
pub(crate) fn too_many_findings() -> Finding {
    let message = format!("there are more than {MAX_FINDINGS} findings, and the others aren't shown");
    Finding::error(Code::YamlLimit, "", message).with_hint("correct these first, or check that this is the right file")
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
    finding: Box<Finding>,
    span: SourceSpan,
}

impl ParseError {
    pub(super) fn new(code: Code, pointer: &str, message: impl Into<String>, span: SourceSpan) -> Self {
        Self { finding: Box::new(Finding::error(code, pointer, message)), span }
    }

    pub(super) fn with_hint(mut self, hint: impl Into<String>) -> Self {
        self.finding.hint = Some(hint.into());
        self
    }
}

/// Collects findings. They get their [`Location`](rqchart_core::diagnostic::Location) at the end, by [`Collector::locate`].
#[derive(Debug, Default)]
pub(super) struct Collector(Vec<(Finding, Option<SourceSpan>)>);

impl Collector {
    pub(super) fn add(&mut self, finding: Finding, span: SourceSpan) {
        match self.0.len() {
            ..MAX_FINDINGS => self.0.push((finding, Some(span))),
            MAX_FINDINGS => self.0.push((too_many_findings(), None)),
            _ => {}
        }
    }

    pub(super) fn add_error(&mut self, error: ParseError) {
        self.add(*error.finding, error.span);
    }

    pub(super) fn add_located(&mut self, finding: Finding) {
        self.0.push((finding, None));
    }

    /// Returns all findings, each with its location.
    pub(super) fn locate(self, sources: &[Source<'_>]) -> Vec<Finding> {
        let locate = |(finding, span): (Finding, Option<SourceSpan>)| match span.and_then(|span| locate(sources, span))
        {
            Some(location) => finding.with_location(location),
            None => finding,
        };
        self.0.into_iter().map(locate).collect()
    }
}
