//! All places of a schema, with unusual values for each.

use serde_json::{Map, Value, json};

use super::{alternatives, max_length, resolve_ref, types};

/// A place in a document that the schema describes.
pub(crate) struct Place<'a> {
    schema: &'a Value,
    /// The way from the top level: a key with the other required keys of its object, or `None` for an entry of a list.
    steps: Vec<Option<(String, Map<String, Value>)>>,
}

/// Returns all places of the schema, including the top level.
pub(crate) fn places(root: &Value) -> Vec<Place<'_>> {
    let mut places = Vec::new();
    collect(Place { schema: root, steps: Vec::new() }, root, &mut places);
    places
}

fn collect<'a>(place: Place<'a>, root: &'a Value, places: &mut Vec<Place<'a>>) {
    let schema = resolve_ref(place.schema, root);
    let inner = |schema: &'a Value, step| {
        let steps = place.steps.iter().cloned().chain(step).collect();
        Place { schema, steps }
    };
    for branch in alternatives(schema).into_iter().flatten().filter(|branch| branch.get("const").is_none()) {
        collect(inner(branch, None), root, places);
    }
    for (key, value) in schema["properties"].as_object().into_iter().flatten() {
        collect(inner(value, Some(Some((key.clone(), required(schema))))), root, places);
    }
    for (_, value) in schema["patternProperties"].as_object().into_iter().flatten() {
        collect(inner(value, Some(Some(("example.com/team".to_owned(), Map::new())))), root, places);
    }
    if let Some(items) = schema.get("items") {
        collect(inner(items, Some(None)), root, places);
    }
    places.push(Place { schema, ..place });
}

/// Returns the required keys of an object with their examples.
fn required(schema: &Value) -> Map<String, Value> {
    let keys = schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str);
    keys.map(|key| (key.to_owned(), schema["properties"][key]["examples"][0].clone())).collect()
}

impl Place<'_> {
    /// Returns the smallest valid document with `value` at this place.
    pub(crate) fn document(&self, value: Value) -> Value {
        self.steps.iter().rev().fold(value, |value, step| match step {
            None => json!([value]),
            Some((key, other_keys)) => {
                let mut object = other_keys.clone();
                object.insert(key.clone(), value);
                Value::Object(object)
            }
        })
    }

    /// Returns values of all types, numbers near the limits, and texts that are similar to the example.
    pub(crate) fn unusual_values(&self) -> Vec<Value> {
        let mut values = vec![
            json!(null),
            json!(true),
            json!(0),
            json!(-1),
            json!(-0.0),
            json!(1.0),
            json!(1.5),
            json!(1e19),
            json!(9_223_372_036_854_775_808_f64),
            json!(u64::MAX),
            json!(i64::MIN),
            json!(1e300),
            json!(""),
            json!("true"),
            json!("3"),
            json!([]),
            json!([null]),
            json!([[]]),
            json!({}),
            json!({ "": null }),
            json!({ "name": "x" }),
            json!([{ "name": "x" }]),
        ];
        values.extend(self.limits().flat_map(near));
        values.extend(self.words().flat_map(|word| {
            let upper = word.to_uppercase();
            [json!(word), json!(upper), json!({ word: null }), json!({ word: {} }), json!([word])]
        }));
        if let Some(example) = self.schema["examples"][0].as_str() {
            values.extend(similar_texts(example, max_length(self.schema)).into_iter().map(Value::from));
        }
        if types(self.schema).contains(&"object") {
            values.extend(self.objects());
        }
        values
    }

    fn limits(&self) -> impl Iterator<Item = i64> {
        ["minimum", "maximum"].iter().filter_map(|keyword| self.schema[keyword].as_i64())
    }

    fn words(&self) -> impl Iterator<Item = &str> {
        alternatives(self.schema).into_iter().flatten().filter_map(|branch| branch["const"].as_str())
    }

    /// Returns objects with a key that may be unknown, and objects in which a required key is missing.
    fn objects(&self) -> Vec<Value> {
        let required = required(self.schema);
        let with = |key: &str| {
            let mut object = required.clone();
            object.insert(key.to_owned(), json!("x"));
            Value::Object(object)
        };
        let mut objects: Vec<_> = keys().iter().map(|key| with(key)).collect();
        for missing in required.keys() {
            let mut object = required.clone();
            object.shift_remove(missing);
            objects.push(Value::Object(object));
        }
        objects.push(required.values().cloned().collect());
        objects
    }
}

#[expect(clippy::cast_precision_loss, reason = "no limit is beyond 2^53")]
fn near(limit: i64) -> [Value; 6] {
    let float = limit as f64;
    [json!(limit - 1), json!(limit), json!(limit + 1), json!(float), json!(float + 1.0), json!(float + 0.5)]
}

/// Returns keys of labels and settings, valid and invalid.
pub(crate) fn keys() -> Vec<String> {
    let repeated = |part: &str, max: usize| [max, max + 1].map(|length| part.repeat(length));
    let prefixes = repeated("p", 253).into_iter().chain(["p".repeat(400)]).map(|prefix| format!("{prefix}/a"));
    let names = repeated("k", 63).into_iter().chain(["replicas", "global", "a..b/c", "a-.b/c"].map(str::to_owned));
    similar_texts("a.example/b", 317).into_iter().chain(prefixes).chain(names).collect()
}

/// Returns the example and texts that differ from it a little.
pub(crate) fn similar_texts(example: &str, max: usize) -> Vec<String> {
    let mut texts =
        vec![example.to_owned(), example.to_uppercase(), example.repeat(2), format!("{example}{example}\n")];
    for c in "\n\r\t\0 -._/:=@~+%,09aZé\u{2028}\u{1f600}".chars() {
        let (first, last) = example.split_at(example.len() / 2);
        texts.extend([format!("{c}"), format!("{c}{example}"), format!("{example}{c}"), format!("{first}{c}{last}")]);
    }
    for length in [max - 1, max, max + 1] {
        texts.extend([example.repeat(length)[..length].to_owned(), "a".repeat(length), "1".repeat(length)]);
        texts.push(format!("{example}{}", "a".repeat(length.saturating_sub(example.len()))));
    }
    texts
}
