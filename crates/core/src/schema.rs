//! Validates values against their JSON Schema and converts them to [`Values`].
//!
//! In: the merged values as JSON. Out: [`Values`], or every finding about that JSON.
//!
//! jsonschema validates the values, and then serde reads them. A property test makes sure that serde accepts all that the schema
//! accepts.

pub(crate) mod chart_key;
pub(crate) mod custom;
mod findings;
mod generate;
mod groups;
mod kubernetes;
mod kubernetes_versions;
mod misplaced;
mod mistakes;
mod objects;
mod reference;
mod setting;
mod to_json;
mod valid_part;
mod validator;

use std::sync::OnceLock;

use serde::Deserialize;
use serde_json::Value;

use crate::diagnostic::{Code, Finding};
use crate::settings::Values;

pub use generate::{Dialect, generate};
pub use groups::GROUPS;
pub use kubernetes::{check_parts, lint_object, lint_parts_of};
pub use kubernetes_versions::lint_version;
pub use reference::Reference;
pub(crate) use setting::first_sentence;
pub use setting::{Effect, Setting};
#[doc(hidden)] // for the renderer
pub use valid_part::PartlyValid;

/// The JSON Schema of the values, as text. `x-rqchart` annotations contain what forms and documentation need to know.
///
/// `cargo xtask codegen` writes it with [`generate`], because the validator is generated from this file.
pub const TEXT: &str = rqchart_schema::VALUES.text;

/// Returns the parsed [`TEXT`]. It is parsed only once.
pub fn document() -> &'static Value {
    static DOCUMENT: OnceLock<Value> = OnceLock::new();
    DOCUMENT.get_or_init(|| serde_json::from_str(TEXT).expect("it was written by a JSON serializer"))
}

/// Converts JSON to values.
///
/// # Errors
///
/// Returns a finding for every mistake, with the JSON pointer of the value. The search ends after more than 1,000 of them.
///
/// # Example
///
/// ```
/// use rqchart_core::schema;
/// let values = schema::read(&serde_json::json!({ "replicas": 5 })).unwrap();
/// assert_eq!(values.replicas.get(), 5);
///
/// let findings = schema::read(&serde_json::json!({ "replicsa": 5 })).unwrap_err();
/// assert_eq!(findings[0].hint.as_deref(), Some(r#"did you mean "replicas"?"#));
/// ```
pub fn read(json: &Value) -> Result<Values, Vec<Finding>> {
    read_if_valid(json).ok_or_else(|| explain(json))
}

/// Converts JSON to values, without findings if it is invalid. This is faster for code that tries many values.
///
/// ```
/// # use rqchart_core::schema;
/// assert!(schema::read_if_valid(&serde_json::json!({ "replicas": 5 })).is_some());
/// assert!(schema::read_if_valid(&serde_json::json!({ "replicas": 0 })).is_none());
/// ```
pub fn read_if_valid(json: &Value) -> Option<Values> {
    validator::VALUES.is_valid(json).then(|| Values::deserialize(&*without_global(json)).ok())?
}

/// Removes Helm's `global` values, which this chart ignores.
fn without_global(json: &Value) -> std::borrow::Cow<'_, Value> {
    match json {
        Value::Object(map) if map.get("global").is_some_and(Value::is_object) => {
            let mut map = map.clone();
            map.shift_remove("global");
            std::borrow::Cow::Owned(Value::Object(map))
        }
        other => std::borrow::Cow::Borrowed(other),
    }
}

fn explain(json: &Value) -> Vec<Finding> {
    let mut findings = findings::all(json);
    if findings.is_empty() {
        // This is a bug, which the property test looks for. Even then, invalid values must not be rendered.
        let message = "these values are refused for an unknown reason";
        findings.push(Finding::error(Code::InvalidValue, "", message).into());
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_text_is_up_to_date() {
        assert!(*document() == generate(Dialect::Draft2020), "run `cargo xtask codegen`"); // assert_eq would print both schemas
    }

    #[test]
    fn the_schema_has_the_defaults_of_the_types() {
        let schema = document();
        assert_eq!(schema["properties"]["replicas"]["default"], 3);
        assert_eq!(schema["$defs"]["Membership"]["properties"]["grace"]["default"], "5m");
        assert_eq!(read(&serde_json::json!({})).unwrap(), Values::default());
        let defaults = serde_json::to_value(Values::default()).unwrap();
        assert_eq!(*Reference::built_in().defaults(), defaults);
    }

    #[test]
    fn the_schema_only_refers_to_itself() {
        fn walk(value: &Value) {
            match value {
                Value::Object(map) => {
                    if let Some(Value::String(reference)) = map.get("$ref") {
                        assert!(reference.starts_with('#'), "{reference}");
                    }
                    map.values().for_each(walk);
                }
                Value::Array(list) => list.iter().for_each(walk),
                _ => {}
            }
        }
        walk(&generate(Dialect::Draft2020));
        walk(&generate(Dialect::Draft07));
    }
}
