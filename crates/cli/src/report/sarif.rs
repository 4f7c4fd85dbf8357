//! `-o sarif`: SARIF 2.1.0, for code scanning.
//!
//! The format is <https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html>. GitHub accepts a part of it, and needs a
//! location and a rule with a help text for each result.

use std::collections::BTreeSet;

use rqchart_core::diagnostic::Code;
use rqchart_core::internal::manual::MANUAL;
use serde_json::{Value, json};

use super::checked::{Annotation, Checked, Repository, annotations};
use super::json::indented;

/// GitHub refuses files with more results.
const MAX_RESULTS: usize = 25_000;

pub(crate) fn report(checked: &[Checked], repository: &Repository) -> String {
    let mut annotations = annotations(checked, repository);
    let count = annotations.len();
    annotations.sort_by_key(|annotation| !annotation.finding.is_error());
    annotations.truncate(MAX_RESULTS);
    let codes: BTreeSet<Code> = annotations.iter().map(|annotation| annotation.finding.code).collect();
    let mut run = json!({
        "tool": { "driver": {
            "name": "rqchart",
            "informationUri": env!("CARGO_PKG_REPOSITORY"),
            "semanticVersion": env!("CARGO_PKG_VERSION"),
            "rules": codes.into_iter().map(rule).collect::<Vec<_>>(),
        } },
        "columnKind": "unicodeCodePoints",
        "results": annotations.iter().map(result).collect::<Vec<_>>(),
    });
    if let Some(more @ 1..) = count.checked_sub(MAX_RESULTS) {
        let message = format!("{more} more findings are left out; those of errors come first");
        let notification = json!({ "level": "warning", "message": { "text": message } });
        run["invocations"] = json!([{ "executionSuccessful": true, "toolExecutionNotifications": [notification] }]);
    }
    let schema = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";
    indented(&json!({ "$schema": schema, "version": "2.1.0", "runs": [run] }))
}

fn rule(code: Code) -> Value {
    let page = format!("{MANUAL}/codes.md#{code}");
    json!({
        "id": code.name(),
        "shortDescription": { "text": code.name().replace('-', " ") },
        "fullDescription": { "text": code.cause() },
        "help": { "text": format!("{}\n\n{}", code.cause(), code.fix()) },
        "helpUri": page,
    })
}

fn result(annotation: &Annotation<'_>) -> Value {
    let Annotation { finding, path, location, message, fingerprint } = annotation;
    let mut result = json!({
        "ruleId": finding.code.name(),
        "level": finding.severity,
        "message": { "text": message },
        "partialFingerprints": { "rqchart/v1": fingerprint },
    });
    if let Some(rule) = finding.rule {
        result["properties"] = json!({ "rule": rule.id });
    }
    if let Some(path) = path {
        let region = match location {
            None => json!({ "startLine": 1 }),
            Some(at) => json!({
                "startLine": at.line,
                "startColumn": at.column,
                "endColumn": at.column + at.length.max(1),
            }),
        };
        let file = json!({ "uri": uri(path) });
        result["locations"] = json!([{ "physicalLocation": { "artifactLocation": file, "region": region } }]);
    }
    result
}

/// Returns a path as a URI (RFC 3986): other characters than letters, digits and a few marks are escaped.
fn uri(path: &str) -> String {
    let escape = |byte: u8| match byte {
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' | b'/' => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    path.bytes().map(escape).collect()
}
