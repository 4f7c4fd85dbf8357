//! Turns jsonschema's errors about a chart's own values into findings. Any of these values may be a password, so none is quoted.

use jsonschema::ValidationError;
use jsonschema::error::ValidationErrorKind as Kind;
use serde_json::Value;

use super::CUSTOM;
use crate::diagnostic::{Code, Correction, Diagnostic, Finding, closest, dotted, pointer};
use crate::schema::findings::{properties, type_in_words};

/// Returns the findings for an error. `root` is the whole schema, without references.
pub(super) fn explain(error: &ValidationError<'_>, root: &Value) -> Vec<Finding> {
    let path = format!("/{CUSTOM}{}", error.instance_path().as_str());
    let parent = error.schema_path().as_str().rsplit_once('/').map_or("", |(schema, _)| schema);
    let (schema, value) = (root.pointer(parent).unwrap_or(&Value::Null), &**error.instance());
    let finding = |code, message: String| Finding::from(Diagnostic::error(code, &path, message));
    let out_of_range =
        |rule: String| finding(Code::OutOfRange, "the number is out of range".to_owned()).with_hint(rule);
    let found = match error.kind() {
        Kind::AdditionalProperties { unexpected } | Kind::UnevaluatedProperties { unexpected } => {
            return unexpected.iter().map(|key| unknown_key(&path, key, schema)).collect();
        }
        Kind::Required { property } => {
            let key = dotted(&pointer(&path, property.as_str().unwrap_or_default()));
            finding(Code::MissingKey, format!("the key {property} is missing")).with_hint(format!("set {key}"))
        }
        Kind::Type { .. } => wrong_type(&path, value, schema),
        Kind::Enum { options } => {
            let options = options.as_array().map_or(&[][..], Vec::as_slice);
            let all: Vec<_> = options.iter().map(ToString::to_string).collect();
            let finding = finding(Code::InvalidValue, "this value is not allowed".to_owned());
            match value.as_str().and_then(|word| closest(word, options.iter().filter_map(Value::as_str))) {
                Some(similar) => finding.with_correction(Correction::Value(similar.into())),
                None => finding.with_hint(format!("write one of {}", all.join(", "))),
            }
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

fn unknown_key(path: &str, key: &str, schema: &Value) -> Finding {
    let message = format!("the chart has no value {key:?} here");
    let finding = Finding::from(Diagnostic::error(Code::UnknownKey, pointer(path, key), message));
    let known = properties(schema);
    match closest(key, known.iter().copied()) {
        Some(similar) => finding.with_correction(Correction::Key(similar.to_owned())),
        None if known.is_empty() => finding.with_hint("remove it"),
        None => finding.with_hint(format!("the values here are {}", known.join(", "))),
    }
}

fn wrong_type(path: &str, value: &Value, schema: &Value) -> Finding {
    let types = schema["type"].as_array().map_or(std::slice::from_ref(&schema["type"]), Vec::as_slice);
    let types: Vec<_> = types.iter().filter_map(Value::as_str).collect();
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
    let finding = Diagnostic::error(Code::WrongType, path, format!("expected {}, got {got}", expected.join(" or ")));
    Diagnostic { hint: hint.map(str::to_owned), ..finding }.into()
}
