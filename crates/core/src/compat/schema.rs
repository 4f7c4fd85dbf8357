//! Functions of [`crate::schema`] that rqchart itself doesn't use.

use schemars::Schema;
use schemars::transform::{RecursiveTransform, Transform};
use serde_json::Value;

use crate::diagnostic::Diagnostic;
use crate::schema::{parse, parse_if_valid};

/// The same as [`parse`], for the types of [`crate::values`].
#[doc(hidden)]
#[deprecated(note = "use `schema::parse`")]
pub fn validate(json: &Value) -> Result<crate::values::Values, Vec<Diagnostic>> {
    parse(json).map(Into::into)
}

/// The same as [`parse_if_valid`], for the types of [`crate::values`].
#[doc(hidden)]
#[deprecated(note = "use `schema::parse_if_valid`")]
pub fn accepted(json: &Value) -> Option<crate::values::Values> {
    parse_if_valid(json).map(Into::into)
}

/// Removes the texts that only help people: descriptions, units and links. The result accepts the same values and still says
/// what effect a change has, but it is less than half as large.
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
