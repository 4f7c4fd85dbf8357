//! What the reader of manifests needs from the reader of values: types of scalars, and findings with a line.

use rqchart_core::diagnostic::{Code, Finding, Location};
use saphyr_parser::ScanError;
use serde_json::{Number, Value};

use super::findings::ParseError;
use super::scalar;
use super::source::{Source, SourceSpan, saturating_u32};
use super::yaml::{brackets, syntax_error};

pub(crate) use super::yaml::tag::core_name as core_tag;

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

/// Returns the finding about text that the YAML parser refuses. Its location has no source yet.
pub(crate) fn syntax_finding(text: &str, error: &ScanError) -> Box<Finding> {
    locate(text, syntax_error::convert(0, text, error))
}

/// Returns a finding if a text has more entries in one pair of brackets than the YAML parser should get.
pub(crate) fn check_brackets(text: &str) -> Result<(), Box<Finding>> {
    brackets::check(0, text, brackets::Content::Manifests).map_err(|error| locate(text, error))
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

    pub(crate) fn finding(&self, line: usize, message: String) -> Box<Finding> {
        Box::new(Finding::error(Code::InvalidManifest, "", message).with_location(self.line(line)))
    }
}

/// Returns a finding about a line of manifests. Its location has no source yet.
pub(crate) fn finding_in_line(text: &str, line: usize, message: String) -> Box<Finding> {
    ManifestFile::new("", text).finding(line, message)
}

fn locate(text: &str, error: ParseError) -> Box<Finding> {
    error.locate(&Source::new(String::new(), text))
}
