//! `-o junit`: JUnit XML, which most CI systems show as test results.
//!
//! Each file is one test case, so that systems recognize it in the next run. It fails if the file has errors, or warnings with
//! `--strict`. The format has no schema of its own; this follows the one of Jenkins (`junit-10.xsd`).

use std::slice;

use rqchart_core::internal::diagnostic::printable;
use rqchart_core::internal::escape_html;

use super::checked::{Checked, unique};
use super::text;
use super::text::Style;
use crate::verdict::Verdict;

pub(crate) fn report(checked: &[Checked], strict: bool) -> String {
    let has_failed = |checked: &&Checked| Verdict::from_findings(&checked.findings, strict) == Verdict::Findings;
    let (tests, failures) = (checked.len(), checked.iter().filter(has_failed).count());
    let counts = format!("tests=\"{tests}\" failures=\"{failures}\" errors=\"0\"");
    let cases: String = checked.iter().map(|checked| case(checked, has_failed(&checked))).collect();
    document("rqchart lint", &counts, &cases)
}

/// How a case of `rqchart test` has ended, with the reason.
#[cfg(feature = "live")]
pub(crate) enum Ending<'a> {
    Passed,
    Failed(&'a str),
    Skipped(&'a str),
}

/// Returns the cases of `rqchart test` as JUnit XML.
#[cfg(feature = "live")]
pub(crate) fn cases(cases: &[(&str, std::time::Duration, Ending<'_>)]) -> String {
    let case = |(name, time, ending): &(&str, std::time::Duration, Ending<'_>)| {
        let message = |reason: &str| escape(&printable(reason.lines().next().unwrap_or_default()));
        let result = match ending {
            Ending::Passed => String::new(),
            Ending::Failed(reason) => {
                format!(
                    "<failure message=\"{}\">{}</failure>",
                    message(reason),
                    escape(&super::printable_lines(reason))
                )
            }
            Ending::Skipped(reason) => format!("<skipped message=\"{}\"/>", message(reason)),
        };
        format!(
            "    <testcase classname=\"rqchart.test\" name=\"{}\" time=\"{:.3}\">{result}</testcase>\n",
            escape(name),
            time.as_secs_f64()
        )
    };
    let failures = cases.iter().filter(|(.., ending)| matches!(ending, Ending::Failed(_))).count();
    let counts = format!("tests=\"{}\" failures=\"{failures}\" errors=\"0\"", cases.len());
    document("rqchart test", &counts, &cases.iter().map(case).collect::<String>())
}

fn document(suite: &str, counts: &str, cases: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"rqchart\" {counts}>\n  \
         <testsuite name=\"{suite}\" {counts}>\n{cases}  </testsuite>\n</testsuites>\n"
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
        format!(
            "<failure type=\"{}\" message=\"{}\">{text}</failure>",
            first.code,
            escape(&printable(&first.masked().message))
        )
    } else {
        format!("<system-out>{text}</system-out>")
    };
    format!("{start}>{result}</testcase>\n")
}

/// Escapes text for XML. It must be printable, because XML can't contain control characters.
fn escape(text: &str) -> String {
    escape_html(&text.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}")) // these neither
}
