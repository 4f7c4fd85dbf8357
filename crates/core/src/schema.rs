//! Validates values against their JSON Schema and converts them to [`Values`].
//!
//! In: the merged values as JSON. Out: [`Values`], or every finding about that JSON.

pub(crate) mod chart_key;
pub(crate) mod custom;
mod document;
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
mod typed;
mod valid_part;
mod validator;

use serde_json::Value;

use crate::diagnostic::{Code, Finding};
use crate::settings::Values;

pub use document::TEXT;
pub(crate) use setting::first_sentence;

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::document::document;
    pub use super::generate::{Dialect, generate};
    pub use super::groups::GROUPS;
    pub use super::kubernetes::{check_parts, lint_object, lint_parts_of};
    pub use super::kubernetes_versions::lint_version;
    pub use super::objects::{Request, refused_fields};
    pub use super::reference::Reference;
    pub use super::setting::{Effect, Setting};
    pub use super::typed::read_if_valid;
    pub use super::valid_part::PartlyValid;
}
pub(crate) use internal::*;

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

fn explain(json: &Value) -> Vec<Finding> {
    let mut findings = findings::all(json);
    if findings.is_empty() {
        // This is a bug, which the property test looks for. Even then, invalid values must not be rendered.
        let message = "these values are refused for an unknown reason";
        findings.push(Finding::error(Code::InvalidValue, "", message));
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
