//! `-o json`: findings for programs.

use rqchart_core::diagnostic::Finding;
use serde::Serialize;
use serde_json::{Value, json};

use super::checked::Checked;

pub(crate) fn report(findings: &[Finding]) -> String {
    indented(&with_counts(&findings.iter().map(|finding| json!(finding)).collect::<Vec<_>>()))
}

fn with_counts(findings: &[Value]) -> Value {
    let count = |severity: &str| findings.iter().filter(|finding| finding["severity"] == severity).count();
    json!({ "diagnostics": findings, "errors": count("error"), "warnings": count("warning") })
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
    let mut report = with_counts(&findings.collect::<Vec<_>>());
    report["files"] = checked.len().into();
    indented(&report)
}

pub(crate) fn indented(data: &impl Serialize) -> String {
    let text = serde_json::to_string_pretty(data).expect("it is plain data");
    format!("{text}\n")
}
