//! Values of the official Helm chart for rqlite, converted to values for rqchart.
//!
//! `check` finds mistakes. `keys` lists the chart's keys and converts each into a `draft`, with `pods`, `traffic`, `access` and
//! `backup` for those that mean something else here. `text` writes the result.

mod access;
mod backup;
mod check;
mod draft;
mod keys;
mod pods;
mod text;
mod traffic;

#[cfg(test)]
mod tests;

use rqchart_core::diagnostic::Diagnostic;
use rqchart_core::schema;
use serde_json::json;

use crate::findings::{hide_secrets, is_readable, locate_all};
use crate::values::Merged;

use draft::{Content, Draft};
pub use text::{Imported, PodPasswords};

/// Converts merged values of the official chart.
///
/// # Errors
///
/// All mistakes in the values, with their places.
///
/// # Example
///
/// ```
/// use rqchart::{import::helm, values};
///
/// let values = values::file("values.yaml", b"replicaCount: 3\npersistence: { size: 20Gi }\n");
/// let text = helm::convert(&values).unwrap().values("rqchart import helm values.yaml");
/// assert!(text.contains("replicas: 3\n") && text.contains("storage:\n  size: \"20Gi\"\n"), "{text}");
///
/// let values = values::file("values.yaml", b"replicaCuont: 3\n");
/// assert_eq!(helm::convert(&values).unwrap_err()[0].hint.as_deref(), Some("did you mean \"replicaCount\"?"));
/// ```
pub fn convert<'a>(merged: &'a Merged<'_>) -> Result<Imported<'a>, Vec<Diagnostic>> {
    let mut findings = if is_readable(merged) { check::check(merged.values()) } else { Vec::new() };
    let mut draft = Draft::new(merged.values(), keys::defaults());
    if findings.is_empty() {
        keys::convert(&mut draft, |_| true);
        findings = invalid_settings(&draft);
    }
    findings = locate_all(findings, merged);
    hide_secrets(&mut findings, merged);
    let mask = merged.mask(&check::secrets(merged.values()));
    findings
        .iter_mut()
        .flat_map(|finding| finding.location.iter_mut().chain(&mut finding.overrides))
        .for_each(|it| mask.apply(it));
    if findings.iter().any(Diagnostic::is_error) { Err(findings) } else { Ok(Imported(draft)) }
}

/// Returns what the schema refuses in the new values, with the paths of the old ones.
fn invalid_settings(draft: &Draft<'_>) -> Vec<Diagnostic> {
    let users = draft.secrets.iter().filter_map(|secret| match &secret.content {
        Content::Users(auth) => Some(json!({ "auth": auth })),
        Content::Texts(_) => None,
    });
    let settings = [&draft.new, &draft.later].into_iter().filter(|settings| !settings.is_empty());
    let all = settings.map(|settings| settings.clone().into()).chain(users);
    let findings = all.filter_map(|values| schema::parse(&values).err()).flatten();
    findings.map(|finding| Diagnostic { path: draft::origin(&draft.origins, &finding.path), ..finding }).collect()
}
