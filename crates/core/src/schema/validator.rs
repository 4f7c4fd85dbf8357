//! The validators that jsonschema generates from our two schemas while this crate is compiled.
//!
//! One that is compiled at run time would take longer to start than all the rest of a command.

use std::ops::Range;
use std::sync::OnceLock;

use jsonschema::{ErrorIterator, ValidationError};
use serde_json::Value;

/// A schema and its validator.
#[derive(Clone, Copy)]
pub(super) struct Validator {
    /// Returns the parsed schema. Only findings need it.
    pub(super) schema: fn() -> &'static Value,
    generated: &'static rqchart_schema::Schema,
}

/// For the values of a release.
pub(super) const VALUES: Validator = Validator { schema: super::document, generated: &rqchart_schema::VALUES };

/// For parts of Kubernetes objects. Its input has the name of the part's type as the only key.
pub(super) const KUBERNETES: Validator =
    Validator { schema: kubernetes_schema, generated: &rqchart_schema::KUBERNETES };

/// Returns the parsed `kubernetes.json`.
fn kubernetes_schema() -> &'static Value {
    static DOCUMENT: OnceLock<Value> = OnceLock::new();
    DOCUMENT
        .get_or_init(|| serde_json::from_str(rqchart_schema::KUBERNETES.text).expect("the validator was made of it"))
}

/// How many values of a large document are validated at once.
const WINDOW: usize = 10_000;
/// With so many errors there are more than [`MAX_FINDINGS`](crate::diagnostic::MAX_FINDINGS) mistakes: one has at most four.
const ENOUGH_ERRORS: usize = 5_000;

impl Validator {
    pub(super) fn is_valid(self, json: &Value) -> bool {
        (self.generated.is_valid)(json)
    }

    /// Returns the errors of a document.
    pub(super) fn errors(self, json: &Value) -> ErrorIterator<'_> {
        (self.generated.iter_errors)(json)
    }

    /// Returns the beginning of a large document, if that has more mistakes than are ever reported.
    ///
    /// jsonschema collects all errors before it returns the first. A million wrong list entries would take gigabytes.
    pub(super) fn beginning_with_enough_errors(self, json: &Value) -> Option<Value> {
        let (size, mut errors) = (size(json), 0);
        let mut ends = (WINDOW..size).step_by(WINDOW);
        let end = ends.find(|end| {
            let window = excerpt(json, &(end - WINDOW..*end), &mut 0).unwrap_or_default();
            errors += self.errors(&window).map(|error| weight(&error)).sum::<usize>();
            errors > ENOUGH_ERRORS
        })?;
        excerpt(json, &(0..end), &mut 0)
    }
}

/// Counts the errors that an error stands for: those of its worst alternative, or its unknown keys.
fn weight(error: &ValidationError<'_>) -> usize {
    use jsonschema::error::ValidationErrorKind::{AdditionalProperties, AnyOf, OneOfNotValid};
    match error.kind() {
        AnyOf { context } | OneOfNotValid { context } => {
            context.iter().map(|errors| errors.iter().map(weight).sum()).max().unwrap_or(1)
        }
        AdditionalProperties { unexpected } => unexpected.len(),
        _ => 1,
    }
}

/// Counts the values of a document, with lists and mappings.
fn size(json: &Value) -> usize {
    1 + match json {
        Value::Array(entries) => entries.iter().map(size).sum(),
        Value::Object(map) => map.values().map(size).sum(),
        _ => 0,
    }
}

/// Copies the values whose numbers are in a range, with the lists and mappings that contain them. `next` is the number of `json`.
fn excerpt(json: &Value, range: &Range<usize>, next: &mut usize) -> Option<Value> {
    let start = *next;
    if start >= range.end {
        return None;
    }
    *next += 1;
    let mut copy = |inner| excerpt(inner, range, next);
    let copy = match json {
        Value::Array(entries) => entries.iter().filter_map(copy).collect(),
        Value::Object(map) => map.iter().filter_map(|(key, inner)| copy(inner).map(|it| (key.clone(), it))).collect(),
        _ if start < range.start => return None,
        scalar => scalar.clone(),
    };
    (*next > range.start).then_some(copy)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_excerpt_has_its_values_and_their_parents() {
        let json = json!({ "a": [2, 3], "b": { "c": 5, "d": [] }, "e": 7 });
        let part = |range| excerpt(&json, &range, &mut 0).unwrap();
        assert_eq!(part(0..size(&json)), json);
        assert_eq!(part(3..6), json!({ "a": [3], "b": { "c": 5 } }));
        assert_eq!(part(6..99), json!({ "b": { "d": [] }, "e": 7 }));
    }

    #[test]
    fn only_a_document_with_too_many_mistakes_is_cut() {
        let args = |valid: usize, wrong: usize| json!({ "extraArgs": ([vec![json!("-a"); valid], vec![json!(1); wrong]].concat()) });
        let cut = |json| VALUES.beginning_with_enough_errors(&json).map(|beginning| size(&beginning));
        assert_eq!(cut(args(3 * WINDOW, 10)), None);
        assert_eq!(cut(args(0, 5 * WINDOW)), Some(WINDOW));
        assert_eq!(cut(args(2 * WINDOW, 5 * WINDOW)), Some(3 * WINDOW));
    }
}
