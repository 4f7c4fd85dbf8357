//! Reads the reason in the body of a registry's error, as the OCI distribution specification defines it.

use rqchart_core::internal::diagnostic::printable;
use serde_json::Value;

const MAX_CHARACTERS: usize = 300;

/// Returns one short line. Other bodies give none, and neither does one that repeats a secret.
pub(super) fn read(body: &[u8], secrets: &[String]) -> Option<String> {
    let body: Value = serde_json::from_slice(body).ok()?;
    let error = body["errors"].get(0)?;
    let parts: Vec<_> = ["code", "message"].iter().filter_map(|key| error[key].as_str()).collect();
    let reason = parts.join(": ");
    if reason.is_empty() || secrets.iter().any(|secret| !secret.is_empty() && reason.contains(secret)) {
        return None;
    }
    let line = reason.split_whitespace().collect::<Vec<_>>().join(" ");
    Some(printable(&line.chars().take(MAX_CHARACTERS).collect::<String>()))
}
