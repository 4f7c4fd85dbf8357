//! The result of a command that could run.

use rqchart_core::diagnostic::Finding;

/// The exit code of a command that could run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// Exit code 0.
    Fine,
    /// Exit code 1: the input has errors, or warnings with `--strict`.
    Findings,
    /// Exit code 3: the planned change needs steps.
    NeedsSteps,
    /// Exit code 4: the planned change is dangerous.
    Dangerous,
}

impl Verdict {
    /// Returns the verdict for findings. With `strict`, warnings count as errors.
    pub(crate) fn from_findings(findings: &[Finding], strict: bool) -> Self {
        if findings.iter().any(|finding| finding.fails(strict)) { Self::Findings } else { Self::Fine }
    }
}
