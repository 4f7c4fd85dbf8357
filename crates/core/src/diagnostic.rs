//! Findings about the user's input: what is wrong, where, and what to write instead.
//!
//! A stage that finds a mistake adds a [`Finding`] and continues, so that one run reports all mistakes.

mod code;
mod codes;
mod finding;
mod findings;
pub(crate) mod hide;
mod notes;
mod report;

use std::fmt;

use serde::Serialize;

pub use code::{Example, Input};
pub use codes::Code;
pub use finding::{Correction, Finding, FindingExt, Rule};
pub use findings::Findings;
pub(crate) use report::Report;

/// The most findings that are reported about invalid values. Explaining, locating and masking each takes time.
#[doc(hidden)] // for the other crates
pub const MAX_FINDINGS: usize = 1000;

/// How serious a finding is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// The values can be rendered, but probably not as intended, or they will cause trouble later.
    Warning,
    /// The values can't be rendered.
    Error,
}

impl fmt::Display for Severity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Warning => "warning",
            Self::Error => "error",
        })
    }
}

/// A place in the user's input.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Location {
    /// The file's name as the user gave it, `<stdin>`, or a flag such as `--set #2`.
    pub source: String,
    /// The line, from 1.
    pub line: usize,
    /// The column in characters, from 1.
    pub column: usize,
    /// How many characters to underline, at least 1.
    pub length: usize,
    /// The text of that line, without its line break. Of a line with more than 200 characters only the part around the
    /// column is kept, and `…` replaces the character at each cut.
    pub text: String,
    /// The column at which `text` starts: 1, or more if the line was cut. The caret belongs under character
    /// `column - text_start` of `text`, counted from 0.
    pub text_start: usize,
}

/// Writes the source, line and column: `values.yaml:3:5`.
impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}", self.source, self.line, self.column)
    }
}

/// Returns the candidate whose spelling is closest to a word, if one is close enough for a suggestion.
pub fn closest<'a>(word: &str, candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let similarity = |candidate: &str| strsim::jaro_winkler(&word.to_lowercase(), &candidate.to_lowercase());
    let (best, score) = candidates.map(|c| (c, similarity(c))).max_by(|a, b| a.1.total_cmp(&b.1))?;
    (score > 0.85).then_some(best) // lower scores give wrong suggestions, such as "size" for "sides"
}

/// Replaces control characters and those that change the writing direction, so that the text of a values file or a chart
/// can't control a terminal, add lines to a log or look like other text.
///
/// ```
/// # use rqchart_core::diagnostic::printable;
/// assert_eq!(printable("a\tb\nc\u{1b}[31m"), "a b\u{fffd}c\u{fffd}[31m");
/// ```
#[must_use]
pub fn printable(text: &str) -> String {
    let is_unsafe = |c: char| c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.chars()
        .map(|c| match c {
            '\t' => ' ',
            c if is_unsafe(c) => '\u{fffd}',
            c => c,
        })
        .collect()
}

/// Appends a key to a JSON pointer, escaped as RFC 6901 requires.
///
/// ```
/// # use rqchart_core::diagnostic::pointer;
/// assert_eq!(pointer("/labels", "a/b~c"), "/labels/a~1b~0c");
/// ```
#[must_use]
pub fn pointer(parent: &str, key: &str) -> String {
    format!("{parent}/{}", key.replace('~', "~0").replace('/', "~1"))
}

/// Splits a JSON pointer into its unescaped keys.
pub fn pointer_keys(pointer: &str) -> impl Iterator<Item = String> + '_ {
    pointer.split('/').skip(1).map(|key| key.replace("~1", "/").replace("~0", "~"))
}

/// Whether a JSON pointer names a group or something in it.
///
/// ```
/// # use rqchart_core::diagnostic::is_within;
/// assert!(is_within("/readers/replicas", "/readers") && is_within("/readers", "/readers"));
/// assert!(!is_within("/readersOnly", "/readers"));
/// ```
#[must_use]
pub fn is_within(pointer: &str, group: &str) -> bool {
    pointer.strip_prefix(group).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Converts a JSON pointer to the path that users write.
///
/// ```
/// # use rqchart_core::diagnostic::dotted;
/// assert_eq!(dotted("/tolerations/0/key"), "tolerations[0].key");
/// assert_eq!(dotted("/labels/example.com~1team"), r#"labels["example.com/team"]"#);
/// ```
#[must_use]
pub fn dotted(pointer: &str) -> String {
    let mut path = String::new();
    for key in pointer_keys(pointer) {
        if !key.is_empty() && key.bytes().all(|b| b.is_ascii_digit()) {
            path.extend(["[", &key, "]"]);
        } else if key.is_empty() || key.contains(['.', '/', ' ', '"', '[', '=']) {
            path.extend(["[", &format!("{key:?}"), "]"]);
        } else {
            if !path.is_empty() {
                path.push('.');
            }
            path.push_str(&key);
        }
    }
    path
}
