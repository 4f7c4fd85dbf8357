//! `-o gitlab`: a Code Quality report for GitLab's merge requests.
//!
//! The format is <https://docs.gitlab.com/ci/testing/code_quality/#code-quality-report-format>. GitLab ignores everything after
//! an entry without a path or a line, so each has both.

use rqchart_core::diagnostic::Severity;
use serde_json::{Value, json};

use super::checked::{Annotation, Checked, Repository, annotations};
use super::json::indented;

pub(crate) fn report(checked: &[Checked], repository: &Repository) -> String {
    indented(&annotations(checked, repository).iter().map(entry).collect::<Vec<_>>())
}

fn entry(annotation: &Annotation<'_>) -> Value {
    let Annotation { finding, path, location, message, fingerprint } = annotation;
    json!({
        "check_name": finding.code.name(),
        "description": message,
        "severity": match finding.severity { Severity::Error => "major", Severity::Warning => "minor" },
        "fingerprint": fingerprint,
        "location": {
            "path": path.as_deref().unwrap_or("."), // the root, for values from flags
            "lines": { "begin": location.map_or(1, |location| location.line) },
        },
    })
}
