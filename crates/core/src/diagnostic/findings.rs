//! Findings as an error that can be returned and printed.

use std::fmt;
use std::ops::Deref;

use serde::Serialize;

use super::{Finding, printable};

/// The most findings that are reported about invalid values. Explaining, locating and masking each takes time.
pub const MAX_FINDINGS: usize = 1000;

/// Everything that was found in some input. As an error, it contains at least one mistake, and can contain warnings.
///
/// It is a list of [`Finding`]s. Printed, it has one line for each, with file, line, column and what to write instead. `{:?}`
/// prints the same, because that is what `main` and `unwrap` show.
///
/// # Example
///
/// ```
/// use rqchart_core::diagnostic::{Code, Finding, Findings};
///
/// let findings = Findings::from(Finding::error(Code::OutOfRange, "/replicas", "0 is less than 1").with_hint("use 3"));
/// assert_eq!(findings.to_string(), "error[out-of-range]: replicas: 0 is less than 1 (use 3)");
/// assert_eq!(findings[0].path, "/replicas");
/// ```
#[derive(Clone, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Findings(Vec<Finding>);

impl Findings {
    /// Returns the findings as a slice.
    pub fn details(&self) -> &[Finding] {
        &self.0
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
    type Target = [Finding];

    fn deref(&self) -> &[Finding] {
        &self.0
    }
}

impl FromIterator<Finding> for Findings {
    fn from_iter<I: IntoIterator<Item = Finding>>(findings: I) -> Self {
        Self(findings.into_iter().collect())
    }
}

impl From<Vec<Finding>> for Findings {
    fn from(findings: Vec<Finding>) -> Self {
        Self(findings)
    }
}

impl From<Finding> for Findings {
    fn from(finding: Finding) -> Self {
        vec![finding].into()
    }
}

impl IntoIterator for Findings {
    type Item = Finding;
    type IntoIter = std::vec::IntoIter<Finding>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<'f> IntoIterator for &'f Findings {
    type Item = &'f Finding;
    type IntoIter = std::slice::Iter<'f, Finding>;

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
        let error = Finding::error(Code::UnknownKey, "/a\u{1b}", "x\ny").with_location(location);
        let findings = Findings::from(vec![error, Finding::warning(Code::EvenVoters, "", "z")]);
        let expected = "a\u{fffd}b.yaml:2:3: error[unknown-key]: a\u{fffd}: x\u{fffd}y\nwarning[even-voters]: z";
        assert_eq!((findings.to_string(), format!("{findings:?}")), (expected.to_owned(), expected.to_owned()));
    }
}
