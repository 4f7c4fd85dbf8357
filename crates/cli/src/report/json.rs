//! `-o json`: findings for programs.

use rqchart_core::diagnostic::{Finding, Severity};
use serde::Serialize;
use serde_json::{Value, json};

use super::checked::Checked;

/// Returns findings as JSON.
pub(crate) fn report(findings: &[Finding]) -> String {
    let count = |severity| findings.iter().filter(|finding| finding.severity == severity).count();
    let report = json!({
        "diagnostics": findings,
        "errors": count(Severity::Error),
        "warnings": count(Severity::Warning),
    });
    format!("{report:#}\n")
}

/// Returns the findings about several files as JSON. The form is that of [`report`], and each finding has the key `file`.
pub(crate) fn report_files(checked: &[Checked]) -> String {
    let findings = checked.iter().flat_map(|Checked { file, findings }| {
        findings.iter().map(move |finding| {
            let mut finding = json!(finding);
            finding["file"] = json!(file);
            finding
        })
    });
    let findings: Vec<Value> = findings.collect();
    let count = |severity: &str| findings.iter().filter(|finding| finding["severity"] == severity).count();
    let (errors, warnings) = (count("error"), count("warning"));
    indented(&json!({ "diagnostics": findings, "errors": errors, "warnings": warnings, "files": checked.len() }))
}

/// Returns data as indented JSON.
pub(crate) fn indented(data: &impl Serialize) -> String {
    let text = serde_json::to_string_pretty(data).expect("it is plain data");
    format!("{text}\n")
}
