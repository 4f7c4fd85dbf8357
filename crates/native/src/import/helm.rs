//! Values of the official Helm chart for rqlite, converted to values for rqchart.
//!
//! `wrapper` finds the values in their file, and `check` their mistakes. `keys` lists the chart's keys and converts each into a `draft`, with `pods`, `traffic`, `access` and
//! `backup` for those that mean something else here. `text` writes the result.

mod access;
mod backup;
mod check;
mod draft;
mod keys;
mod pods;
mod text;
mod traffic;
mod wrapper;

#[cfg(test)]
mod tests;

use rqchart_core::diagnostic::Finding;
use rqchart_core::schema;
use serde_json::json;

use super::loss::Harm;
use super::shapes::Shape;
use crate::findings::{hide_secrets, is_readable, locate_all};
use crate::values::Merged;

use draft::{Content, Draft};
pub use keys::has_key;
pub use text::{Imported, PodPasswords};

/// Converts merged values of the official chart.
///
/// The names of new Secrets begin with `release`; without it, with the name that a `HelmRelease` or an `Application` has, or with
/// `rqlite`.
///
/// # Errors
///
/// All mistakes in the values, with their places.
pub fn convert<'a>(merged: &'a Merged<'_>, release: Option<&str>) -> Result<Imported<'a>, Vec<Finding>> {
    convert_with(merged, Options { release, keeps_image: false })
}

/// The choices of a conversion.
#[derive(Debug, Clone, Copy)]
pub struct Options<'a> {
    /// The name of the new release, as for [`convert`].
    pub release: Option<&'a str>,
    /// Whether the database keeps the image of its chart. `image` may then be meant for the chart's application.
    pub keeps_image: bool,
}

/// Converts values as [`convert`] does, with more choices.
///
/// # Errors
///
/// As for [`convert`].
pub fn convert_with<'a>(merged: &'a Merged<'_>, options: Options<'_>) -> Result<Imported<'a>, Vec<Finding>> {
    let converted = convert_values(merged, options);
    if converted.as_ref().is_ok_and(|imported| imported.ignored_keys() == 0) {
        return converted;
    }
    // The mistakes of another kind of file would only mislead.
    let other_shape = |text: &str| Shape::from_text(text).filter(|shape| !shape.is_for_helm());
    let other = merged.texts().find_map(|(name, text)| Some((name, other_shape(text)?.error())));
    other.map_or(converted, |(name, mut finding)| {
        finding.message.insert_str(0, &format!("{name}: "));
        Err(vec![finding])
    })
}

fn convert_values<'a>(merged: &'a Merged<'_>, options: Options<'_>) -> Result<Imported<'a>, Vec<Finding>> {
    let Options { release, keeps_image } = options;
    let old = wrapper::unwrap(merged).map_err(|finding| {
        let mut findings = locate_all(vec![*finding], merged);
        // Such a line can be the start of a text with passwords.
        mask(&mut findings, merged, &["/spec".to_owned()]);
        findings
    })?;
    let mut findings = if is_readable(merged) { check::check(&old.values) } else { Vec::new() };
    let mut draft =
        Draft::new(old.values.clone(), keys::defaults(), release.or(old.release.as_deref()).unwrap_or("rqlite"));
    if !findings.iter().any(Finding::is_error) {
        (draft.losses, draft.namespace) = (old.losses.clone(), old.namespace.clone());
        draft.ignored_keys = findings.len();
        draft.losses.extend(findings.iter().map(check::ignored_key));
        if keeps_image && draft.user_value("image").is_some() {
            draft.leave_out(Harm::Operation, "image", "the database keeps the image of this chart");
        }
        keys::convert(&mut draft, |key| !(keeps_image && key.path.starts_with("image.")));
        access::keep_risks(&mut draft);
        keys::leave_out_unread(&mut draft, Harm::Little, "it belongs to a feature that is off or left out");
        findings.extend(invalid_settings(&draft));
    }
    findings = locate_all(findings.into_iter().map(|finding| old.locate(finding)).collect(), merged);
    hide_secrets(&mut findings, merged);
    mask(
        &mut findings,
        merged,
        &draft::secret_pointers(&old.values).iter().map(|path| old.place(path)).collect::<Vec<_>>(),
    );
    if findings.iter().any(Finding::is_error) { Err(findings) } else { Ok(Imported(draft)) }
}

/// Hides some values in the lines that findings quote.
fn mask(findings: &mut [Finding], merged: &Merged<'_>, pointers: &[String]) {
    let mask = merged.mask(pointers);
    findings
        .iter_mut()
        .flat_map(|finding| finding.location.iter_mut().chain(&mut finding.overrides))
        .for_each(|it| mask.apply(it));
}

/// Returns what the schema refuses in the new values, with the paths of the old ones.
fn invalid_settings(draft: &Draft<'_>) -> Vec<Finding> {
    let users = draft.secrets.iter().filter_map(|secret| match &secret.content {
        Content::Users(auth) => Some(json!({ "auth": access::with_plain_passwords(auth) })),
        Content::Texts(_) => None,
    });
    let settings = [&draft.new, &draft.later].into_iter().filter(|settings| !settings.is_empty());
    let all = settings.map(|settings| settings.clone().into()).chain(users);
    let findings = all.filter_map(|values| schema::read(&values).err()).flatten();
    findings
        .map(|finding| {
            let path = draft::origin(&draft.origins, &finding.path);
            finding.with_path(path)
        })
        .collect()
}
