//! Finds every place where JSON breaks the schema.
//!
//! This is a small validator: it only knows the keywords that our schemas use ([`KEYWORDS`]). One test compares that list with
//! the schemas, and `tests/schema_and_serde.rs` compares the results with those of a complete validator.

use std::collections::BTreeMap;
use std::sync::{Mutex, OnceLock, PoisonError};

use regex_lite::Regex;
use serde_json::{Map, Value};

use crate::diagnostic::{MAX_FINDINGS, pointer};

/// The keywords that are checked.
#[cfg(test)]
const KEYWORDS: &[&str] = &[
    "$ref",
    "additionalProperties",
    "allOf",
    "anyOf",
    "const",
    "items",
    "maxLength",
    "maximum",
    "minItems",
    "minimum",
    "oneOf",
    "pattern",
    "patternProperties",
    "properties",
    "propertyNames",
    "required",
    "type",
];

/// A value that breaks a keyword of its schema.
pub(super) struct Violation<'a> {
    /// JSON pointer to the value.
    pub(super) path: String,
    pub(super) value: &'a Value,
    /// The schema that contains the keyword.
    pub(super) schema: &'static Value,
    /// The document that the schema's references point into.
    pub(super) root: &'static Value,
    pub(super) problem: Problem<'a>,
}

/// How a value breaks its schema.
pub(super) enum Problem<'a> {
    /// It has none of these types.
    Type(Vec<&'static str>),
    UnknownKey(&'a str),
    MissingKey(&'static str),
    /// It isn't this constant.
    Constant(&'static Value),
    /// The number is below the minimum or above the maximum.
    Range,
    /// The text doesn't match the pattern or is too long.
    Form,
    /// The list has fewer entries than this.
    TooFew(u64),
    /// It matches none of the alternatives. The lists say why, one for each alternative.
    Alternatives(Vec<Vec<Violation<'a>>>),
}

/// Finds the violations of a schema, in the order of the values. Stops when it has more than [`MAX_FINDINGS`].
///
/// `root` is the document that the schema's references point into. `path` is the JSON pointer to the value.
pub(super) fn all<'a>(
    value: &'a Value,
    schema: &'static Value,
    root: &'static Value,
    path: &str,
) -> Vec<Violation<'a>> {
    let mut validator = Validator { root, found: Vec::new() };
    validator.check(value, schema, path);
    validator.found
}

/// Whether a text matches a pattern of the schema.
pub(super) fn matches(pattern: &'static str, text: &str) -> bool {
    static COMPILED: OnceLock<Mutex<BTreeMap<&'static str, Regex>>> = OnceLock::new();
    let mut compiled = COMPILED.get_or_init(Mutex::default).lock().unwrap_or_else(PoisonError::into_inner);
    compiled
        .entry(pattern)
        .or_insert_with(|| Regex::new(pattern).expect("a test compiles every pattern"))
        .is_match(text)
}

struct Validator<'a> {
    root: &'static Value,
    found: Vec<Violation<'a>>,
}

impl<'a> Validator<'a> {
    fn is_full(&self) -> bool {
        self.found.len() > MAX_FINDINGS
    }

    fn add(&mut self, problem: Problem<'a>, value: &'a Value, schema: &'static Value, path: &str) {
        self.found.push(Violation { path: path.to_owned(), value, schema, root: self.root, problem });
    }

    fn check(&mut self, value: &'a Value, schema: &'static Value, path: &str) {
        if let Some(reference) = schema.get("$ref").and_then(Value::as_str) {
            let target = self.root.pointer(reference.trim_start_matches('#')).expect("a test follows every reference");
            self.check(value, target, path);
        }
        if let Some(types) = schema.get("type") {
            let types: Vec<&str> = match types {
                Value::Array(types) => types.iter().filter_map(Value::as_str).collect(),
                single => single.as_str().into_iter().collect(),
            };
            if !types.iter().any(|name| has_type(value, name)) {
                self.add(Problem::Type(types), value, schema, path);
                return; // the other keywords only apply to the right type
            }
        }
        if let Some(constant) = schema.get("const").filter(|constant| *constant != value) {
            self.add(Problem::Constant(constant), value, schema, path);
        }
        match value {
            Value::String(text) if !has_form(text, schema) => self.add(Problem::Form, value, schema, path),
            Value::Number(number) if !is_in_range(number, schema) => self.add(Problem::Range, value, schema, path),
            Value::Array(entries) => self.check_list(value, entries, schema, path),
            Value::Object(map) => self.check_mapping(value, map, schema, path),
            _ => {}
        }
        self.check_alternatives(value, schema, path);
    }

    fn check_list(&mut self, value: &'a Value, entries: &'a [Value], schema: &'static Value, path: &str) {
        let min = schema.get("minItems").and_then(Value::as_u64).unwrap_or_default();
        if (entries.len() as u64) < min {
            self.add(Problem::TooFew(min), value, schema, path);
        }
        if let Some(entry_schema) = schema.get("items") {
            for (index, entry) in entries.iter().enumerate() {
                if self.is_full() {
                    return;
                }
                self.check(entry, entry_schema, &format!("{path}/{index}"));
            }
        }
    }

    fn check_mapping(&mut self, value: &'a Value, map: &'a Map<String, Value>, schema: &'static Value, path: &str) {
        let object = |keyword| schema.get(keyword).and_then(Value::as_object);
        let (properties, patterns) = (object("properties"), object("patternProperties"));
        let is_closed = schema.get("additionalProperties") == Some(&Value::Bool(false));
        let key_schema = schema.get("propertyNames");
        for (key, field) in map {
            if self.is_full() {
                return;
            }
            let is_valid_key = key_schema.is_none_or(|schema| has_form(key, schema));
            let matching = patterns.into_iter().flatten().filter(|(pattern, _)| is_valid_key && matches(pattern, key));
            let named = properties.and_then(|properties| properties.get(key));
            let schemas: Vec<_> = named.into_iter().chain(matching.map(|(_, schema)| schema)).collect();
            if schemas.is_empty() && is_closed {
                self.add(Problem::UnknownKey(key), value, schema, path);
            }
            for field_schema in schemas {
                self.check(field, field_schema, &pointer(path, key));
            }
        }
        for key in schema.get("required").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str) {
            if !map.contains_key(key) {
                self.add(Problem::MissingKey(key), value, schema, path);
            }
        }
    }

    fn check_alternatives(&mut self, value: &'a Value, schema: &'static Value, path: &str) {
        for keyword in ["anyOf", "oneOf"] {
            let Some(alternatives) = schema.get(keyword).and_then(Value::as_array) else { continue };
            let violations: Vec<_> =
                alternatives.iter().map(|alternative| all(value, alternative, self.root, path)).collect();
            if !violations.iter().any(Vec::is_empty) {
                self.add(Problem::Alternatives(violations), value, schema, path);
            }
        }
    }
}

fn has_type(value: &Value, name: &str) -> bool {
    match (name, value) {
        ("integer", Value::Number(number)) => number.as_f64().is_some_and(|number| number.fract() == 0.0),
        ("null", Value::Null)
        | ("boolean", Value::Bool(_))
        | ("number", Value::Number(_))
        | ("string", Value::String(_))
        | ("array", Value::Array(_))
        | ("object", Value::Object(_)) => true,
        _ => false,
    }
}

fn has_form(text: &str, schema: &'static Value) -> bool {
    let max_length = schema.get("maxLength").and_then(Value::as_u64);
    let mut additional = schema.get("allOf").and_then(Value::as_array).into_iter().flatten();
    max_length.is_none_or(|max| text.chars().count() as u64 <= max)
        && schema.get("pattern").and_then(Value::as_str).is_none_or(|pattern| matches(pattern, text))
        && additional.all(|schema| has_form(text, schema))
}

fn is_in_range(number: &serde_json::Number, schema: &Value) -> bool {
    let limit = |keyword| schema.get(keyword).and_then(Value::as_f64);
    let number = number.as_f64().unwrap_or(f64::NAN);
    limit("minimum").is_none_or(|min| number >= min) && limit("maximum").is_none_or(|max| number <= max)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Calls `visit` with every schema in a document.
    fn visit_schemas(schema: &'static Value, visit: &mut impl FnMut(&'static Map<String, Value>)) {
        let Value::Object(map) = schema else { return };
        visit(map);
        for (keyword, value) in map {
            match (keyword.as_str(), value) {
                ("properties" | "patternProperties" | "$defs", Value::Object(named)) => {
                    for schema in named.values() {
                        visit_schemas(schema, visit);
                    }
                }
                ("anyOf" | "oneOf", Value::Array(branches)) => {
                    for schema in branches {
                        visit_schemas(schema, visit);
                    }
                }
                ("items" | "additionalProperties", schema) => visit_schemas(schema, visit),
                _ => {}
            }
        }
    }

    #[test]
    fn every_keyword_of_the_schemas_is_checked_or_an_annotation() {
        assert_checked(crate::schema::document(), crate::schema::document());
        let kubernetes = crate::schema::kubernetes::forms();
        for form in kubernetes.as_object().unwrap().values() {
            assert_checked(form, kubernetes);
        }
    }

    fn assert_checked(schema: &'static Value, root: &Value) {
        let annotations = [
            "$schema",
            "$id",
            "$defs",
            "title",
            "description",
            "default",
            "examples",
            "writeOnly",
            "x-form",
            "x-rqchart",
        ];
        visit_schemas(schema, &mut |schema| {
            for keyword in schema.keys() {
                assert!(KEYWORDS.contains(&keyword.as_str()) || annotations.contains(&keyword.as_str()), "{keyword}");
            }
            assert!(schema.get("additionalProperties").is_none_or(Value::is_boolean));
            // In `allOf` and `propertyNames`, only patterns are checked.
            let additional = schema.get("allOf").and_then(Value::as_array).into_iter().flatten();
            for form in additional.chain(schema.get("propertyNames")) {
                assert_eq!(form.as_object().unwrap().keys().collect::<Vec<_>>(), ["pattern"], "{form}");
            }
            if let Some(reference) = schema.get("$ref") {
                assert!(root.pointer(&reference.as_str().unwrap()[1..]).is_some(), "{reference}");
            }
        });
    }
}
