//! Functions of [`crate::schema`] that rqchart itself doesn't use.

use schemars::Schema;
use schemars::transform::{RecursiveTransform, Transform};
use serde_json::Value;

use super::findings::diagnostics;
use super::frozen::Frozen;
use crate::diagnostic::{Code, Diagnostic, pointer};
use crate::schema::{PartlyValid, check_parts, read, read_if_valid};
use crate::settings::{Values, latest};

/// The same as [`read`], for the frozen types of [`crate::settings`]. Settings that they have no field for are an error.
#[doc(hidden)]
#[deprecated(note = "use `schema::read`")]
pub fn parse(json: &Value) -> Result<Values, Vec<Diagnostic>> {
    without_loss(&read(json).map_err(diagnostics)?)
}

/// The same as [`read_if_valid`], for the frozen types of [`crate::settings`].
#[doc(hidden)]
#[deprecated(note = "use `schema::read_if_valid`")]
pub fn parse_if_valid(json: &Value) -> Option<Values> {
    without_loss(&read_if_valid(json)?).ok()
}

/// Freezes values, or returns a finding for each setting that this would drop.
fn without_loss(values: &latest::Values) -> Result<Values, Vec<Diagnostic>> {
    let frozen = Values::freeze(values.clone());
    let kept = frozen.clone().thaw();
    if kept == *values {
        return Ok(frozen);
    }
    let mut findings = Vec::new();
    find_lost(&values.to_json(), &kept.to_json(), "", &mut findings);
    Err(findings)
}

fn find_lost(all: &Value, kept: &Value, path: &str, findings: &mut Vec<Diagnostic>) {
    match all {
        _ if all == kept => {}
        Value::Object(all) if kept.is_object() => {
            all.iter().for_each(|(key, inner)| find_lost(inner, &kept[key], &pointer(path, key), findings));
        }
        _ => {
            let finding = Diagnostic::error(Code::UnknownKey, path, "`settings::Values` can't hold this setting");
            findings.push(finding.with_hint("use `schema::read`, which returns `settings::latest::Values`"));
        }
    }
}

/// The valid part of invalid values.
#[deprecated(note = "`rqchart::render` reports the findings about the valid part, too")]
#[derive(Debug, Clone)]
pub struct ValidPart {
    /// The values, with defaults in place of the mistakes.
    pub values: Values,
    part: PartlyValid,
}

impl ValidPart {
    /// Returns the valid part of values, or `None` if there is none.
    pub fn of(values: &Value) -> Option<Self> {
        let part = PartlyValid::new(values)?;
        Some(Self { values: without_loss(&part.values).ok()?, part })
    }

    /// Returns whether a finding about these values also holds for the original ones.
    pub fn supports(&self, finding: &Diagnostic) -> bool {
        self.part.supports(finding)
    }
}

/// Superseded by [`check_parts`], which also returns corrections.
pub fn lint(values: &Value) -> Vec<Diagnostic> {
    diagnostics(check_parts(values))
}

/// The same as [`parse`], for the types of [`crate::values`].
#[doc(hidden)]
#[deprecated(note = "use `schema::read`")]
pub fn validate(json: &Value) -> Result<crate::values::Values, Vec<Diagnostic>> {
    parse(json).map(Into::into)
}

/// The same as [`parse_if_valid`], for the types of [`crate::values`].
#[doc(hidden)]
#[deprecated(note = "use `schema::read_if_valid`")]
pub fn accepted(json: &Value) -> Option<crate::values::Values> {
    parse_if_valid(json).map(Into::into)
}

/// Removes the texts that only help people: descriptions, units and links. The result accepts the same values and still says
/// what effect a change has, but it is less than half as large.
#[doc(hidden)]
pub fn bare(schema: Value) -> Value {
    let mut schema = Schema::try_from(schema).expect("a schema is an object");
    RecursiveTransform(drop_descriptions).transform(&mut schema);
    schema.to_value()
}

fn drop_descriptions(schema: &mut Schema) {
    schema.remove("description");
    if let Some(annotations) = schema.get_mut("x-rqchart").and_then(Value::as_object_mut) {
        annotations.retain(|name, _| !["docs", "flag", "group", "level", "unit"].contains(&name.as_str()));
    }
}
