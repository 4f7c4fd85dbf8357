//! Converts jsonschema's errors to one mistake for each wrong value.
//!
//! jsonschema reports each keyword that fails, and each alternative of a setting that may be null. A user made one mistake.

use std::collections::BTreeMap;

use jsonschema::ValidationError;
use jsonschema::error::ValidationErrorKind as Kind;
use serde_json::Value;

use super::validator::Validator;
use crate::diagnostic::{MAX_FINDINGS, pointer};

/// A value that breaks its schema.
pub(super) struct Mistake<'a> {
    /// JSON pointer to the value.
    pub(super) path: String,
    pub(super) value: &'a Value,
    /// The schema that the value breaks. For an unknown key, that of its mapping.
    pub(super) schema: &'static Value,
    /// The document that the schema's references point into.
    pub(super) root: &'static Value,
    pub(super) problem: Problem,
}

/// How a value breaks its schema. If it has several problems, only the first in this order is reported.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Problem {
    /// Its mapping has no such key.
    UnknownKey(String),
    Type,
    /// It isn't one of the allowed words.
    Word,
    /// The number is below the minimum or above the maximum.
    Range,
    /// The text doesn't match the pattern or is too long.
    Form,
    /// The list has fewer entries than this.
    TooFew(u64),
    /// The mapping lacks this key. Each missing key is reported.
    MissingKey(String),
}

/// The problems of each value, by its JSON pointer, each with its schema.
type Problems = BTreeMap<String, Vec<(Problem, &'static Value)>>;

/// Returns the mistakes in the order of the values. Stops when it has more than [`MAX_FINDINGS`].
pub(super) fn find(validator: Validator, json: &Value) -> Vec<Mistake<'_>> {
    if validator.is_valid(json) {
        return Vec::new();
    }
    let (root, mut problems) = ((validator.schema)(), Problems::new());
    let beginning = validator.beginning_with_enough_errors(json);
    for error in validator.errors(beginning.as_ref().unwrap_or(json)) {
        add(&error, root, &mut problems);
    }
    let mut mistakes = Vec::new();
    put_in_order(json, "", root, &mut problems, &mut mistakes);
    mistakes
}

fn add(error: &ValidationError<'_>, root: &'static Value, problems: &mut Problems) {
    let (path, schema) = (error.instance_path().as_str(), schema_of(error, root));
    let mut push = |path: String, problem| problems.entry(path).or_default().push((problem, schema));
    let mut unknown = |key: &str| push(pointer(path, key), Problem::UnknownKey(key.to_owned()));
    let problem = match error.kind() {
        Kind::AdditionalProperties { unexpected } => return unexpected.iter().for_each(|key| unknown(key)),
        Kind::PropertyNames { error } => return unknown(error.instance().as_str().unwrap_or_default()),
        Kind::AnyOf { context } | Kind::OneOfNotValid { context } if allowed_words(schema, root).is_empty() => {
            return intended(context, root).iter().for_each(|error| add(error, root, problems));
        }
        Kind::AnyOf { .. } | Kind::OneOfNotValid { .. } | Kind::Constant { .. } => Problem::Word,
        Kind::Type { .. } => Problem::Type,
        Kind::Minimum { .. } | Kind::Maximum { .. } => Problem::Range,
        Kind::MinItems { limit } => Problem::TooFew(*limit),
        Kind::Required { property } => Problem::MissingKey(property.as_str().unwrap_or_default().to_owned()),
        _ => Problem::Form,
    };
    push(path.to_owned(), problem);
}

/// Returns the schema with the keyword that failed. A further pattern, of a text or of keys, counts for the schema around it.
fn schema_of(error: &ValidationError<'_>, root: &'static Value) -> &'static Value {
    let path = error.schema_path().as_str().rsplit_once('/').map_or("", |(schema, _)| schema);
    let path = ["/allOf/0", "/propertyNames"].iter().find_map(|end| path.strip_suffix(end)).unwrap_or(path);
    root.pointer(path).unwrap_or(&Value::Null)
}

/// Returns the errors of the alternative that the user probably meant: not null, and with the deepest error.
fn intended<'e>(alternatives: &'e [Vec<ValidationError<'e>>], root: &'static Value) -> &'e [ValidationError<'e>] {
    let is_null = |errors: &&Vec<_>| errors.iter().all(|error| schema_of(error, root)["type"] == "null");
    let depth = |errors: &&Vec<ValidationError<'_>>| errors.iter().map(|it| it.instance_path().as_str().len()).max();
    alternatives.iter().filter(|errors| !is_null(errors)).max_by_key(depth).map_or(&[], Vec::as_slice)
}

/// Returns the words that a schema allows. Empty if it has no fixed set of words.
pub(super) fn allowed_words<'s>(schema: &'s Value, root: &'s Value) -> Vec<&'s str> {
    let target = schema["$ref"].as_str().and_then(|at| root.pointer(at.trim_start_matches('#')));
    let schema = target.unwrap_or(schema);
    let alternatives = ["oneOf", "anyOf"].into_iter().filter_map(|keyword| schema[keyword].as_array()).flatten();
    schema["const"].as_str().into_iter().chain(alternatives.flat_map(|schema| allowed_words(schema, root))).collect()
}

/// Moves the problems of a value and of all values in it to `mistakes`. Missing keys come after the keys that are there.
fn put_in_order<'a>(
    value: &'a Value,
    path: &str,
    root: &'static Value,
    problems: &mut Problems,
    mistakes: &mut Vec<Mistake<'a>>,
) {
    if problems.is_empty() || mistakes.len() > MAX_FINDINGS {
        return;
    }
    let mistake = |(problem, schema)| Mistake { path: path.to_owned(), value, schema, root, problem };
    let own = problems.remove(path).unwrap_or_default().into_iter();
    let (missing, wrong): (Vec<_>, Vec<_>) = own.partition(|(problem, _)| matches!(problem, Problem::MissingKey(_)));
    if let Some(first) = wrong.into_iter().min_by(|(one, _), (other, _)| one.cmp(other)) {
        return mistakes.push(mistake(first));
    }
    for (index, entry) in value.as_array().into_iter().flatten().enumerate() {
        put_in_order(entry, &format!("{path}/{index}"), root, problems, mistakes);
    }
    for (key, field) in value.as_object().into_iter().flatten() {
        put_in_order(field, &pointer(path, key), root, problems, mistakes);
    }
    mistakes.extend(missing.into_iter().map(mistake));
}
