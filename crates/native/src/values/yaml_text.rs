//! What the reader of manifests needs from the reader of values: types of scalars, and findings with a line.

use rqchart_core::diagnostic::{Code, Finding, Location};
use serde_json::{Number, Value};

use super::scalar;
use super::source::{Source, SourceSpan, saturating_u32};

/// Reads a plain scalar as kubectl does. `None` for a number that JSON cannot hold.
pub(crate) fn kubectl_value(text: &str) -> Option<Value> {
    let value = scalar::read_as_kubectl(text)?;
    Some(value.as_number().and_then(whole).map_or(value, Value::from))
}

/// Returns the integer that a fraction such as `5.0` stands for. Kubernetes' encoder writes it so.
pub(crate) fn whole(number: &Number) -> Option<i64> {
    let fraction = number.as_f64().filter(|fraction| number.is_f64() && fraction.fract() == 0.0)?;
    format!("{fraction:.0}").parse().ok()
}

/// A file with manifests, to locate findings in it.
pub(crate) struct ManifestFile<'a>(Source<'a>);

impl<'a> ManifestFile<'a> {
    pub(crate) fn new(name: &str, text: &'a str) -> Self {
        Self(Source::new(name.to_owned(), text))
    }

    /// Returns the location of a whole line, from 1.
    pub(crate) fn line(&self, line: usize) -> Location {
        self.0.location(SourceSpan { source: 0, line: saturating_u32(line), column: 1, length: u32::MAX })
    }

    /// Returns the location of one character. Both numbers count from 1.
    pub(crate) fn character(&self, line: usize, column: usize) -> Location {
        self.0.location(SourceSpan { source: 0, line: saturating_u32(line), column: saturating_u32(column), length: 1 })
    }

    pub(crate) fn finding(&self, line: usize, message: String) -> Box<Finding> {
        Box::new(Finding::error(Code::InvalidManifest, "", message).with_location(self.line(line)))
    }
}

/// Returns a finding about a line of manifests. Its location has no source yet.
pub(crate) fn finding_in_line(text: &str, line: usize, message: String) -> Box<Finding> {
    ManifestFile::new("", text).finding(line, message)
}
