//! Findings about the user's input: what is wrong, where, and what to write instead.
//!
//! A stage that finds a mistake adds a [`Finding`] and continues, so that one run reports all mistakes.

mod code;
mod codes;
mod finding;
mod findings;
pub(crate) mod hide;
mod notes;
mod pointer;
mod report;
mod words;

use std::fmt;

use serde::Serialize;

pub use codes::Code;
pub use finding::{Correction, Finding, Rule};
pub use findings::Findings;

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::code::{Example, Input};
    pub use super::findings::MAX_FINDINGS;
    pub use super::notes::Blocker;
    pub use super::pointer::{dotted, is_within, pointer, pointer_keys};
    pub use super::words::{closest, printable, printable_lines};
}
pub(crate) use internal::*;
pub(crate) use report::Report;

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
