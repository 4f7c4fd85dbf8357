//! The JSON Schemas of rqchart, and the validators that jsonschema generates from them.
//!
//! This is a part of `rqchart-core`: use that crate. The generated code is large, so it has a crate of its own, which is
//! compiled again only when a schema changes. It has no features.
//!
//! ```
//! assert!(!(rqchart_schema::VALUES.is_valid)(&serde_json::json!({ "replicas": 0 })));
//! ```

use jsonschema::ErrorIterator;
use serde_json::Value;

#[jsonschema::validator(path = "src/values.schema.json", methods = { validate = false, evaluate = false }, pattern_options = { engine = regex })]
struct ValuesValidator;

#[jsonschema::validator(path = "src/kubernetes.json", methods = { validate = false, evaluate = false }, pattern_options = { engine = regex })]
struct KubernetesValidator;

/// A schema and its validator.
#[derive(Debug)]
#[non_exhaustive]
pub struct Schema {
    /// The schema as JSON.
    pub text: &'static str,
    /// Returns whether a document is valid.
    pub is_valid: fn(&Value) -> bool,
    /// Returns the errors of a document.
    pub iter_errors: fn(&Value) -> ErrorIterator<'_>,
}

/// For the values of a release. `cargo xtask codegen` writes it.
pub static VALUES: Schema = Schema {
    text: include_str!("values.schema.json"),
    is_valid: ValuesValidator::is_valid,
    iter_errors: ValuesValidator::iter_errors,
};

/// For parts of Kubernetes objects. A document has the name of the part's type as its only key.
pub static KUBERNETES: Schema = Schema {
    text: include_str!("kubernetes.json"),
    is_valid: KubernetesValidator::is_valid,
    iter_errors: KubernetesValidator::iter_errors,
};
