//! Test values generated from a JSON Schema: valid values, and unusual values for each part of the schema.

mod mutation;
mod place;

use proptest::prelude::*;
use serde_json::{Value, json};

pub(crate) use mutation::mutation;
pub(crate) use place::places;

/// Follows a `$ref`.
fn resolve_ref<'a>(schema: &'a Value, root: &'a Value) -> &'a Value {
    match schema.get("$ref").and_then(Value::as_str) {
        Some(at) => root.pointer(at.trim_start_matches('#')).expect("references stay within the schema"),
        None => schema,
    }
}

fn alternatives(schema: &Value) -> Option<&Vec<Value>> {
    ["oneOf", "anyOf"].iter().find_map(|keyword| schema.get(keyword)?.as_array())
}

fn types(schema: &Value) -> Vec<&str> {
    match &schema["type"] {
        Value::String(one) => vec![one],
        several => several.as_array().into_iter().flatten().filter_map(Value::as_str).collect(),
    }
}

fn allows_any_key(schema: &Value) -> bool {
    schema["additionalProperties"] != false
}

/// Generates values that the schema accepts.
pub(crate) fn valid(root: &Value) -> BoxedStrategy<Value> {
    values_for(root, root)
}

fn values_for(schema: &Value, root: &Value) -> BoxedStrategy<Value> {
    let schema = resolve_ref(schema, root);
    if let Some(word) = schema.get("const") {
        return Just(word.clone()).boxed();
    }
    if let Some(branches) = alternatives(schema) {
        let branches: Vec<_> = branches.iter().map(|branch| values_for(branch, root)).collect();
        return proptest::strategy::Union::new(branches).boxed();
    }
    if types(schema).is_empty() {
        return any_json().boxed();
    }
    let kinds = types(schema).into_iter().map(|kind| match kind {
        "null" => Just(Value::Null).boxed(),
        "boolean" => any::<bool>().prop_map(Value::from).boxed(),
        "integer" => number(schema),
        "number" => {
            prop_oneof![number(schema), (0.0..1e6).prop_map(Value::from), (0.0..1e-6).prop_map(Value::from)].boxed()
        }
        "string" => text(schema),
        "array" => {
            let min = schema["minItems"].as_u64().map_or(0, |min| usize::try_from(min).expect("a length fits"));
            prop::collection::vec(values_for(&schema["items"], root), min..min + 3).prop_map(Value::from).boxed()
        }
        "object" => object(schema, root),
        other => panic!("the generator doesn't support the type {other}"),
    });
    proptest::strategy::Union::new(kinds).boxed()
}

fn number(schema: &Value) -> BoxedStrategy<Value> {
    let limit = |keyword: &str| schema[keyword].as_i64().unwrap_or_else(|| panic!("an integer without {keyword}"));
    let (min, max) = (limit("minimum"), limit("maximum"));
    let whole = prop_oneof![Just(min), Just(max), min..=max];
    #[expect(clippy::cast_precision_loss, reason = "no limit is beyond 2^53")]
    (whole, any::<bool>()).prop_map(|(n, float)| if float { json!(n as f64) } else { json!(n) }).boxed()
}

fn text(schema: &Value) -> BoxedStrategy<Value> {
    match schema["examples"][0].as_str() {
        Some(example) => accepted_texts(schema, place::similar_texts(example, max_length(schema))),
        None => any_text().prop_map(Value::from).boxed(),
    }
}

/// The maximum length of a text, or a default for testing.
fn max_length(schema: &Value) -> usize {
    schema["maxLength"].as_u64().map_or(64, |max| usize::try_from(max).expect("a length fits"))
}

/// Generates one of the given texts, of those that the schema accepts.
fn accepted_texts(schema: &Value, texts: Vec<String>) -> BoxedStrategy<Value> {
    let all_of = schema.get("allOf").cloned().unwrap_or_else(|| json!([{}]));
    let text_schema = json!({ "pattern": schema["pattern"], "maxLength": max_length(schema), "allOf": all_of });
    let validator = jsonschema::validator_for(&text_schema).expect("the schema compiles");
    let texts: Vec<Value> = texts.into_iter().map(Value::from).filter(|text| validator.is_valid(text)).collect();
    prop::sample::select(texts).boxed()
}

fn object(schema: &Value, root: &Value) -> BoxedStrategy<Value> {
    let required = |key: &str| schema["required"].as_array().is_some_and(|keys| keys.contains(&key.into()));
    let known: Vec<_> = schema["properties"].as_object().into_iter().flatten().collect();
    let names: Vec<String> = known.iter().map(|(key, _)| (*key).clone()).collect();
    let values: Vec<_> = known
        .iter()
        .map(|(key, value)| match values_for(value, root) {
            value if required(key) => value.prop_map(Some).boxed(),
            value => prop::option::weighted(0.25, value).boxed(),
        })
        .collect();
    let additional = match schema["patternProperties"].as_object().and_then(|patterns| patterns.iter().next()) {
        Some((pattern, value)) => {
            let key_schema = schema.get("propertyNames").cloned().unwrap_or_else(|| json!({}));
            let key =
                accepted_texts(&json!({ "pattern": pattern, "maxLength": 317, "allOf": [key_schema] }), place::keys());
            let key = key.prop_map(|key| key.as_str().expect("a key is text").to_owned());
            prop::collection::btree_map(key, values_for(value, root), 0..3).boxed()
        }
        None if allows_any_key(schema) => prop::collection::btree_map(any_text(), any_json(), 0..3).boxed(),
        None => Just(std::collections::BTreeMap::new()).boxed(),
    };
    (values, additional)
        .prop_map(move |(values, additional)| {
            let known = names.iter().cloned().zip(values).filter_map(|(key, value)| Some((key, value?)));
            Value::Object(additional.into_iter().filter(|(key, _)| !names.contains(key)).chain(known).collect())
        })
        .boxed()
}

/// Generates any text. (`any::<String>()` would compile a regular expression each time.)
fn any_text() -> BoxedStrategy<String> {
    prop::collection::vec(any::<char>(), 0..8).prop_map(String::from_iter).boxed()
}

/// Generates any JSON value.
fn any_json() -> BoxedStrategy<Value> {
    let leaf = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        any::<i64>().prop_map(Value::from),
        any::<f64>().prop_map(Value::from),
        any_text().prop_map(Value::from),
    ];
    leaf.prop_recursive(2, 6, 3, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..3).prop_map(Value::from),
            prop::collection::btree_map(any_text(), inner, 0..3)
                .prop_map(|map| Value::Object(map.into_iter().collect())),
        ]
    })
    .boxed()
}
