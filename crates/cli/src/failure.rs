//! Failures of the machine or the command line, unlike findings, which are about values.

use std::fmt;
use std::io;
use std::path::Path;

use rqchart::internal::files::{not_a_chart, without_os_code};
use rqchart_core::diagnostic::Finding;

/// The reason for exit code 2.
#[derive(Debug, Clone)]
pub(crate) struct Failure(String);

impl Failure {
    pub(crate) fn new(message: impl Into<String>) -> Self {
        Self(message.into())
    }

    /// Several problems, each on a line of its own.
    pub(crate) fn list(problems: &[String]) -> Self {
        Self::new(problems.join("\n       ")) // aligned behind the `error: ` of the first
    }

    /// A file that can't be read, written or created. `action` is the verb.
    pub(crate) fn io(action: &str, path: &Path, error: &io::Error) -> Self {
        Self::new(format!("cannot {action} {}: {}", path.display(), without_os_code(error)))
    }

    /// A folder or archive that isn't a chart.
    pub(crate) fn chart(path: &Path, error: &rqchart::Error) -> Self {
        not_a_chart(path, error).into()
    }

    /// Invalid arguments, found by the library.
    pub(crate) fn findings(findings: &[Finding]) -> Self {
        let text = |finding: &Finding| match &finding.hint {
            Some(hint) => format!("{}; {hint}", finding.message),
            None => finding.message.clone(),
        };
        Self::list(&findings.iter().map(text).collect::<Vec<_>>())
    }

    pub(crate) fn stdout(error: &io::Error) -> Self {
        Self::new(format!("cannot write to standard output: {}", without_os_code(error)))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl From<rqchart::Error> for Failure {
    fn from(error: rqchart::Error) -> Self {
        Self::new(error.to_string())
    }
}
