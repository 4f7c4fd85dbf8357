//! Turns jsonschema's errors about a chart's own values into findings. Any of these values may be a password, so none is quoted.

use jsonschema::ValidationError;
use jsonschema::error::ValidationErrorKind as Kind;
use serde_json::Value;

use super::CUSTOM;
use crate::diagnostic::{Code, Correction, Finding, closest, dotted, pointer};
use crate::schema::findings::{properties, type_in_words, types};

/// Returns the findings for an error. `root` is the whole schema, without references.
pub(super) fn explain(error: &ValidationError<'_>, root: &Value) -> Vec<Finding> {
    let path = format!("/{CUSTOM}{}", error.instance_path().as_str());
    let schema = schema_of(error, root);
    let value = &**error.instance();
    let finding = |code, message: String| Finding::error(code, &path, message);
    let out_of_range =
        |rule: String| finding(Code::OutOfRange, "the number is out of range".to_owned()).with_hint(rule);
    let found = match error.kind() {
        Kind::AdditionalProperties { unexpected } | Kind::UnevaluatedProperties { unexpected } => {
            return unexpected.iter().map(|key| unknown_key(&path, key, schema)).collect();
        }
        Kind::Required { property } => {
            let field = pointer(&path, property.as_str().unwrap_or_default());
            let hint = format!("set {}", dotted(&field));
            let mut missing = finding(Code::MissingKey, format!("the key {property} is missing")).with_hint(hint);
            missing.notes_mut().field = Some(field);
            missing
        }
        Kind::Type { .. } => wrong_type(&path, value, &types(schema)),
        Kind::Enum { .. } | Kind::Constant { .. } => not_allowed(&path, value, &allowed_values(error)),
        Kind::AnyOf { context } | Kind::OneOfNotValid { context } if !context.is_empty() => {
            return explain_alternatives(error, context, root);
        }
        Kind::Minimum { limit } => out_of_range(format!("write {limit} or more")),
        Kind::Maximum { limit } => out_of_range(format!("write {limit} or less")),
        Kind::ExclusiveMinimum { limit } => out_of_range(format!("write more than {limit}")),
        Kind::ExclusiveMaximum { limit } => out_of_range(format!("write less than {limit}")),
        _ => finding(Code::InvalidValue, error.masked_with("this value").to_string()),
    };
    if found.hint.is_some() {
        return vec![found];
    }
    vec![found.with_hint(match schema["examples"].get(0) {
        Some(example) => format!("write it like {example}"),
        None => format!("`rqchart explain {} --chart CHART` describes it", dotted(&path)),
    })]
}

/// Returns the schema that has the keyword of an error.
fn schema_of<'s>(error: &ValidationError<'_>, root: &'s Value) -> &'s Value {
    let parent = error.schema_path().as_str().rsplit_once('/').map_or("", |(schema, _)| schema);
    root.pointer(parent).unwrap_or(&Value::Null)
}

/// Explains a value that fits no alternative by the mistakes of the nearest one.
fn explain_alternatives(
    error: &ValidationError<'_>,
    alternatives: &[Vec<ValidationError<'_>>],
    root: &Value,
) -> Vec<Finding> {
    let place = error.instance_path().as_str();
    let is_other_type =
        |it: &ValidationError<'_>| matches!(it.kind(), Kind::Type { .. }) && it.instance_path().as_str() == place;
    let candidates: Vec<_> = alternatives.iter().filter(|errors| !errors.iter().any(is_other_type)).collect();
    let Some(nearest) = candidates.iter().min_by_key(|errors| distance(errors)) else {
        let refused = alternatives.iter().flatten().filter(|it| is_other_type(it));
        let mut names: Vec<_> = refused.flat_map(|it| types(schema_of(it, root))).collect();
        names.dedup();
        return vec![wrong_type(&format!("/{CUSTOM}{place}"), error.instance(), &names)];
    };
    let explain_one = |error: &ValidationError<'_>| {
        if allowed_values(error).is_empty() {
            return explain(error, root);
        }
        // The other alternatives can allow more words in the same place.
        let place = error.instance_path().as_str();
        let same_place = candidates.iter().copied().flatten().filter(|it| it.instance_path().as_str() == place);
        let mut options: Vec<_> = same_place.flat_map(allowed_values).collect();
        options.dedup();
        vec![not_allowed(&format!("/{CUSTOM}{place}"), error.instance(), &options)]
    };
    nearest.iter().flat_map(explain_one).collect()
}

/// Says how far a value is from an alternative. A field with a fixed word, such as `type: s3`, counts most, and then the keys.
fn distance(errors: &[ValidationError<'_>]) -> [usize; 3] {
    let other_words = errors.iter().filter(|error| allowed_values(error).len() == 1).count();
    let other_keys = errors.iter().map(|error| match error.kind() {
        Kind::AdditionalProperties { unexpected } => unexpected.len(),
        Kind::Required { .. } => 1,
        _ => 0,
    });
    [other_words, other_keys.sum(), errors.len()]
}

/// Returns the values of a failed `enum` or `const`.
fn allowed_values<'e>(error: &'e ValidationError<'_>) -> Vec<&'e Value> {
    match error.kind() {
        Kind::Enum { options } => options.as_array().into_iter().flatten().collect(),
        Kind::Constant { expected_value } => vec![expected_value],
        _ => Vec::new(),
    }
}

fn not_allowed(path: &str, value: &Value, options: &[&Value]) -> Finding {
    let all: Vec<_> = options.iter().map(ToString::to_string).collect();
    let finding = Finding::error(Code::InvalidValue, path, "this value is not allowed");
    match value.as_str().and_then(|word| closest(word, options.iter().filter_map(|option| option.as_str()))) {
        Some(similar) => finding.with_correction(Correction::Value(similar.into())),
        None if all.len() == 1 => finding.with_hint(format!("write {}", all[0])),
        None => finding.with_hint(format!("write one of {}", all.join(", "))),
    }
}

fn unknown_key(path: &str, key: &str, schema: &Value) -> Finding {
    let message = format!("the chart has no value {key:?} here");
    let finding = Finding::error(Code::UnknownKey, pointer(path, key), message);
    let known = properties(schema);
    match closest(key, known.iter().copied()) {
        Some(similar) => finding.with_correction(Correction::Key(similar.to_owned())),
        None if known.is_empty() => finding.with_hint("remove it"),
        None => finding.with_hint(format!("the values here are {}", known.join(", "))),
    }
}

fn wrong_type(path: &str, value: &Value, types: &[&str]) -> Finding {
    let expected: Vec<_> = types.iter().map(|name| type_in_words(name)).collect();
    let (got, hint) = match value {
        Value::Null => ("null", None),
        Value::Bool(_) => ("a boolean", types.contains(&"string").then_some("put it in quotes, or use --set-string")),
        Value::Number(_) => ("a number", types.contains(&"string").then_some("put it in quotes, or use --set-string")),
        Value::String(text) => {
            let is_quoted = text.parse::<Value>().is_ok_and(|it| it.is_number() || it.is_boolean());
            ("text", is_quoted.then_some("write it without quotes, or use --set-json"))
        }
        Value::Array(_) => ("a list", None),
        Value::Object(_) => ("a mapping", types.contains(&"array").then_some("begin each entry with `- `")),
    };
    let finding = Finding::error(Code::WrongType, path, format!("expected {}, got {got}", expected.join(" or ")));
    Finding { hint: hint.map(str::to_owned), ..finding }
}
