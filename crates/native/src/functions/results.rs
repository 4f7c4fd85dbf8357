//! Findings as `results` of a KRM function.

use rqchart_core::diagnostic::Finding;
use serde_json::{Map, Value, json};

use crate::objects::views::{ObjectExt as _, ObjectView};

/// Returns a finding as an entry of `results`. `object` is the one that the finding is about.
pub(super) fn result(finding: &Finding, object: &Value) -> Value {
    let message = match &finding.hint {
        Some(hint) => format!("{} ({hint})", finding.message),
        None => finding.message.clone(),
    };
    let mut result = json!({
        "message": message,
        "severity": finding.severity,
        "resourceRef": fields(&[
            ("apiVersion", &object["apiVersion"]),
            ("kind", &object["kind"]),
            ("name", &object["metadata"]["name"]),
            ("namespace", &object["metadata"]["namespace"]),
        ]),
        "tags": { "code": finding.code },
    });
    if !finding.path.is_empty() {
        result["field"] = json!({ "path": finding.dotted_path() });
    }
    if let Some(path) = annotation(object, "path") {
        let index = annotation(object, "index").and_then(|index| index.parse().ok()).unwrap_or(0_u64);
        result["file"] = json!({ "path": path, "index": index });
    }
    result
}

/// Returns an annotation with which the tool says where an object was read.
pub(super) fn annotation<'v>(object: &'v Value, name: &str) -> Option<&'v str> {
    let prefixes = ["internal.config.kubernetes.io/", "config.kubernetes.io/"];
    prefixes.iter().find_map(|prefix| ObjectView(object).annotation(&format!("{prefix}{name}")))
}

/// Returns a mapping of the fields that are text.
fn fields(fields: &[(&str, &Value)]) -> Map<String, Value> {
    let known = fields.iter().filter(|(_, value)| value.is_string());
    known.map(|(key, value)| ((*key).to_owned(), (*value).clone())).collect()
}
