//! Each code of a finding is reported for its examples.

use std::collections::BTreeSet;

use rqchart_core::internal::diagnostic::{Code, Example, Input};
use serde_json::Value;

use crate::sample::sample;
use crate::workdir::Workdir;

/// Returns severity and code of each finding.
fn findings(input: Input) -> BTreeSet<(String, String)> {
    let (workdir, line) = match input {
        Input::Values(values) => (Workdir::with_values(values), "rqchart lint -f values.yaml"),
        Input::Command(line) => (Workdir::new(), line),
    };
    let run = workdir.run(&format!("{line} -o json"));
    let report: Value = serde_json::from_str(run.stdout()).unwrap_or_else(|error| panic!("{error}: {run}"));
    let text = |finding: &Value, key: &str| finding[key].as_str().unwrap_or_default().to_owned();
    let findings = report["diagnostics"].as_array().unwrap_or_else(|| panic!("no findings: {report}"));
    findings.iter().map(|finding| (text(finding, "severity"), text(finding, "code"))).collect()
}

#[test]
fn each_example_produces_its_code_and_no_other() {
    let mut wrong = Vec::new();
    for code in sample(Code::ALL) {
        for Example { severity, input } in code.examples() {
            let found = findings(*input);
            if found != BTreeSet::from([(severity.to_string(), code.to_string())]) {
                wrong.push(format!("{code}: not {severity}, but {found:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn each_severity_has_one_example() {
    for code in Code::ALL {
        let severities: BTreeSet<_> = code.examples().iter().map(|example| example.severity).collect();
        assert_eq!(severities.len(), code.examples().len(), "{code}");
    }
}
