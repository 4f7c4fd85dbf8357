//! Findings as an error that can be returned and printed.

use std::fmt;
use std::ops::Deref;

use serde::Serialize;

use super::{Diagnostic, Finding, printable};

/// Everything that was found in some input. As an error, it contains at least one mistake, and can contain warnings.
///
/// It is a list of [`Diagnostic`]s. Printed, it has one line for each, with file, line, column and what to write instead. `{:?}`
/// prints the same, because that is what `main` and `unwrap` show. [`details`](Self::details) has their rules and corrections.
///
/// # Example
///
/// ```
/// use rqchart_core::diagnostic::{Code, Diagnostic, Findings};
///
/// let findings = Findings::from(Diagnostic::error(Code::OutOfRange, "/replicas", "0 is less than 1").with_hint("use 3"));
/// assert_eq!(findings.to_string(), "error[out-of-range]: replicas: 0 is less than 1 (use 3)");
/// assert_eq!(findings[0].path, "/replicas");
/// ```
#[derive(Clone, Default, Eq, Serialize)]
#[serde(transparent)]
pub struct Findings {
    /// The same findings as in `details`. `Deref` needs them as a slice of their own.
    diagnostics: Vec<Diagnostic>,
    #[serde(skip)]
    details: Vec<Finding>,
}

impl Findings {
    /// Returns the same findings in the same order, each with its [rule](Finding::rule) and [correction](Finding::correction) if it
    /// has one. `==` and `Serialize` of `Findings` ignore these.
    pub fn details(&self) -> &[Finding] {
        &self.details
    }
}

impl PartialEq for Findings {
    fn eq(&self, other: &Self) -> bool {
        self.diagnostics == other.diagnostics
    }
}

impl fmt::Display for Findings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, finding) in self.iter().enumerate() {
            let separator = if index == 0 { "" } else { "\n" };
            let place = finding.location.as_ref().map_or_else(String::new, |location| format!("{location}: "));
            write!(f, "{separator}{}", printable(&format!("{place}{finding}")))?;
        }
        Ok(())
    }
}

impl fmt::Debug for Findings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for Findings {}

impl Deref for Findings {
    type Target = [Diagnostic];

    fn deref(&self) -> &[Diagnostic] {
        &self.diagnostics
    }
}

impl FromIterator<Finding> for Findings {
    fn from_iter<I: IntoIterator<Item = Finding>>(findings: I) -> Self {
        let details: Vec<_> = findings.into_iter().collect();
        Self { diagnostics: details.iter().map(|finding| finding.diagnostic.clone()).collect(), details }
    }
}

impl From<Vec<Diagnostic>> for Findings {
    fn from(findings: Vec<Diagnostic>) -> Self {
        findings.into_iter().map(Finding::from).collect()
    }
}

impl From<Diagnostic> for Findings {
    fn from(finding: Diagnostic) -> Self {
        vec![finding].into()
    }
}

impl IntoIterator for Findings {
    type Item = Diagnostic;
    type IntoIter = std::vec::IntoIter<Diagnostic>;

    fn into_iter(self) -> Self::IntoIter {
        self.diagnostics.into_iter()
    }
}

impl<'f> IntoIterator for &'f Findings {
    type Item = &'f Diagnostic;
    type IntoIter = std::slice::Iter<'f, Diagnostic>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnostic::{Code, Location};

    #[test]
    fn each_finding_is_one_line_whatever_it_quotes() {
        let location = Location {
            source: "a\nb.yaml".to_owned(),
            line: 2,
            column: 3,
            length: 1,
            text: String::new(),
            text_start: 1,
        };
        let error = Diagnostic::error(Code::UnknownKey, "/a\u{1b}", "x\ny").with_location(location);
        let findings = Findings::from(vec![error, Diagnostic::warning(Code::EvenVoters, "", "z")]);
        let expected = "a\u{fffd}b.yaml:2:3: error[unknown-key]: a\u{fffd}: x\u{fffd}y\nwarning[even-voters]: z";
        assert_eq!((findings.to_string(), format!("{findings:?}")), (expected.to_owned(), expected.to_owned()));
    }
}
