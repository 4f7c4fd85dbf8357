//! The schema of a chart's own values, which are below the key `custom`.
//!
//! This is the only schema that jsonschema compiles at run time.

mod findings;
mod references;

use std::sync::OnceLock;

use jsonschema::{PatternOptions, Validator};
use serde_json::{Map, Value};

use super::findings::types;
use crate::diagnostic::{Finding, MAX_FINDINGS, pointer_keys};

/// The key of a chart's own values.
pub const CUSTOM: &str = "custom";

/// The longest text of a schema.
const MAX_BYTES: usize = 256 << 10;

/// A JSON Schema for the values below [`CUSTOM`].
#[derive(Debug)]
pub struct CustomSchema {
    /// The schema without references.
    schema: Value,
    /// It is compiled with the first values, because that can take long and the caller limits their time.
    validator: OnceLock<Result<Validator, String>>,
}

impl CustomSchema {
    /// Reads a schema. This is quick for any text.
    ///
    /// # Errors
    ///
    /// The reason, if it is too large, isn't a JSON object, or refers to anything but its own parts.
    pub fn parse(text: &str) -> Result<Self, String> {
        if text.len() > MAX_BYTES {
            return Err(format!("it is larger than {} KiB", MAX_BYTES >> 10));
        }
        let root: Value = serde_json::from_str(text).map_err(|error| format!("it is not JSON: {error}"))?;
        if !root.is_object() {
            return Err(r#"it must be an object, such as {"type": "object", "properties": {}}"#.to_owned());
        }
        Ok(Self { schema: references::resolve(&root)?, validator: OnceLock::new() })
    }

    /// Returns the values with the schema's defaults, and a finding for each mistake. No finding quotes a value.
    ///
    /// # Errors
    ///
    /// The reason, if the schema is invalid.
    pub fn read(&self, mut values: Value) -> Result<(Value, Vec<Finding>), String> {
        let compile = || {
            // This engine needs linear time for any pattern.
            let options = jsonschema::options().offline().with_pattern_options(PatternOptions::regex());
            options.build(&self.schema).map_err(|error| match error.instance_path().as_str() {
                "" => format!("it is not a valid schema: {error}"),
                place => format!("it is not a valid schema at {place}: {error}"),
            })
        };
        let validator = self.validator.get_or_init(compile).as_ref().map_err(Clone::clone)?;
        if values.is_null() {
            values = Map::new().into();
        }
        complete(&mut values, &self.schema);
        let errors = validator.iter_errors(&values).flat_map(|error| findings::explain(&error, &self.schema));
        let findings = errors.take(MAX_FINDINGS + 1).map(Finding::without_values).collect();
        Ok((values, findings))
    }

    /// Whether the values can have a field, given as the keys below [`CUSTOM`].
    pub fn allows<'k>(&self, keys: impl IntoIterator<Item = &'k str>) -> bool {
        let mut schema = &self.schema;
        for key in keys {
            match schema["properties"].get(key) {
                Some(field) => schema = field,
                None => return schema["additionalProperties"] != false || schema.get("patternProperties").is_some(),
            }
        }
        true
    }

    /// Returns the paths of all values that it describes, with dots, such as `custom.image.tag`. `*` is any entry.
    pub fn paths(&self) -> Vec<String> {
        let mut paths = Vec::new();
        add_paths(&self.schema, CUSTOM, &mut paths);
        paths
    }

    /// Whether a null at a JSON pointer is kept, or removes a default of the schema.
    pub fn gives_null_a_meaning(&self, pointer: &str) -> bool {
        let field = self.field(pointer);
        allows_null(field) || field.get("default").is_some()
    }

    /// Whether the keyword `type` allows text at a JSON pointer.
    pub fn allows_text(&self, pointer: &str) -> bool {
        let types = types(self.field(pointer));
        types.is_empty() || types.contains(&"string")
    }

    /// Returns the keys that it names for the mapping at a JSON pointer, and whether it refuses all others. `*` is any entry.
    pub fn keys(&self, pointer: &str) -> (Vec<&str>, bool) {
        let field = self.field(pointer);
        let keys = field["properties"].as_object().into_iter().flat_map(Map::keys).map(String::as_str).collect();
        (keys, field["additionalProperties"] == false && field.get("patternProperties").is_none())
    }

    /// Returns an empty list or mapping, if the default or the type at a JSON pointer is one.
    pub fn empty_collection(&self, pointer: &str) -> Option<Value> {
        let field = self.field(pointer);
        let is = |kind: &str| types(field).contains(&kind);
        match &field["default"] {
            default if default.is_array() || is("array") => Some(Value::Array(Vec::new())),
            default if default.is_object() || is("object") => Some(Map::new().into()),
            _ => None,
        }
    }

    /// Returns the schema at a JSON pointer that begins with [`CUSTOM`], or null.
    fn field(&self, pointer: &str) -> &Value {
        pointer_keys(pointer).skip(1).fold(&self.schema, |schema, key| {
            schema["properties"].get(key).or(schema.get("items")).unwrap_or(&schema["additionalProperties"])
        })
    }

    /// Returns a schema with only its defaults.
    pub fn only_defaults(&self) -> Value {
        only_defaults(&self.schema).unwrap_or_else(|| Map::new().into())
    }

    /// Returns it as a part of the schema of all values. `defaults` are the chart's values below [`CUSTOM`].
    ///
    /// A key with a default isn't required. With `is_partial` none is, because another file may have it.
    pub fn with_defaults(&self, defaults: &Value, is_partial: bool) -> Value {
        let mut schema = self.schema.clone();
        if let Some(keywords) = schema.as_object_mut() {
            keywords.shift_remove("$schema");
        }
        add_defaults(&mut schema, Some(defaults).filter(|it| !it.is_null()), is_partial);
        schema
    }
}

/// Adds the defaults of missing keys. A null removes its key as in Helm, unless the schema allows null there.
pub fn complete(value: &mut Value, schema: &Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| complete(item, &schema["items"])),
        Value::Object(map) => {
            let fields = schema["properties"].as_object().into_iter().flatten();
            for (key, default) in fields.filter_map(|(key, field)| Some((key, field.get("default")?))) {
                map.entry(key).or_insert_with(|| default.clone());
            }
            map.retain(|key, value| {
                let field = schema["properties"].get(key).unwrap_or(&schema["additionalProperties"]);
                complete(value, field);
                !value.is_null() || allows_null(field)
            });
        }
        _ => {}
    }
}

/// Keeps the keywords in which [`complete`] finds defaults. `None` if there are none.
fn only_defaults(schema: &Value) -> Option<Value> {
    let kept = |(keyword, value): (&String, &Value)| {
        let value = match keyword.as_str() {
            "default" => value.clone(),
            "items" | "additionalProperties" => only_defaults(value)?,
            // A field without defaults stays, so that those of `additionalProperties` don't apply to it.
            "properties" => {
                let field = |(key, field): (&String, _)| (key.clone(), only_defaults(field).unwrap_or(true.into()));
                value.as_object()?.iter().map(field).collect()
            }
            _ => return None,
        };
        Some((keyword.clone(), value))
    };
    let keywords: Map<_, _> = schema.as_object()?.iter().filter_map(kept).collect();
    (!keywords.is_empty()).then(|| keywords.into())
}

fn add_paths(schema: &Value, path: &str, paths: &mut Vec<String>) {
    let fields = schema["properties"].as_object().into_iter().flatten().map(|(key, field)| (key.as_str(), field));
    let entries = ["items", "additionalProperties"].into_iter().filter_map(|keyword| Some(("*", schema.get(keyword)?)));
    for (key, field) in fields.chain(entries) {
        let path = format!("{path}.{key}");
        add_paths(field, &path, paths);
        paths.push(path);
    }
    for part in ["allOf", "anyOf", "oneOf"].into_iter().filter_map(|keyword| schema[keyword].as_array()).flatten() {
        add_paths(part, path, paths);
    }
}

fn allows_null(schema: &Value) -> bool {
    let list = |keyword: &str| schema[keyword].as_array().into_iter().flatten();
    types(schema).contains(&"null")
        || list("enum").any(Value::is_null)
        || list("anyOf").chain(list("oneOf")).any(allows_null)
}

fn add_defaults(schema: &mut Value, default: Option<&Value>, is_partial: bool) {
    let Some(keywords) = schema.as_object_mut() else { return };
    let mut optional = Vec::new();
    for (key, field) in keywords.get_mut("properties").and_then(Value::as_object_mut).into_iter().flatten() {
        add_defaults(field, default.and_then(|it| it.get(key)), is_partial);
        if field.get("default").is_some_and(|default| !default.is_null() || allows_null(field)) {
            optional.push(Value::from(key.as_str()));
        }
    }
    if let Some(Value::Array(required)) = keywords.get_mut("required") {
        required.retain(|key| !is_partial && !optional.contains(key));
    }
    if let Some(default) = default {
        keywords.insert("default".to_owned(), default.clone());
    }
}
