//! `-o junit`: JUnit XML, which most CI systems show as test results.
//!
//! Each file is one test case, so that systems recognize it in the next run. It fails if the file has errors, or warnings with
//! `--strict`. The format has no schema of its own; this follows the one of Jenkins (`junit-10.xsd`).

use std::slice;

use rqchart_core::diagnostic::printable;

use super::checked::{Checked, unique};
use super::text::{self, Style};
use crate::verdict::Verdict;

/// Returns findings as JUnit XML.
pub(crate) fn report(checked: &[Checked], strict: bool) -> String {
    let has_failed = |checked: &&Checked| Verdict::from_findings(&checked.findings, strict) == Verdict::Findings;
    let (tests, failures) = (checked.len(), checked.iter().filter(has_failed).count());
    let counts = format!("tests=\"{tests}\" failures=\"{failures}\" errors=\"0\"");
    let cases: String = checked.iter().map(|checked| case(checked, has_failed(&checked))).collect();
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"rqchart\" {counts}>\n  \
         <testsuite name=\"rqchart lint\" {counts}>\n{cases}  </testsuite>\n</testsuites>\n"
    )
}

fn case(checked: &Checked, has_failed: bool) -> String {
    let name = escape(&printable(checked.file.as_deref().unwrap_or("values")));
    let start = format!("    <testcase classname=\"rqchart.lint\" name=\"{name}\"");
    let Some(first) = checked.findings.iter().find(|finding| finding.is_error()).or(checked.findings.first()) else {
        return format!("{start}/>\n");
    };
    let text = escape(&text::report(&unique(slice::from_ref(checked)), &Style::PLAIN));
    let result = if has_failed {
        format!("<failure type=\"{}\" message=\"{}\">{text}</failure>", first.code, escape(&printable(&first.message)))
    } else {
        format!("<system-out>{text}</system-out>")
    };
    format!("{start}>{result}</testcase>\n")
}

/// Escapes text for XML. It must be printable, because XML can't contain control characters.
fn escape(text: &str) -> String {
    let text = text.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}"); // these neither
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
