//! Adapts the schema to editors with yaml-language-server. They see one file, and not the merged values.

use std::collections::BTreeSet;

use rqchart_core::internal::schema::{Dialect, generate};
use rqchart_core::internal::with_chart_key;
use serde_json::{Map, Value, json};

pub(super) fn schema() -> Value {
    let mut schema = generate(Dialect::Draft07);
    let mut in_lists = BTreeSet::new();
    find_types_in_lists(&schema, &schema, false, &mut in_lists);
    for (name, definition) in schema["definitions"].as_object_mut().into_iter().flatten() {
        let Some(definition) = definition.as_object_mut() else { continue };
        // A hover shows the innermost description, and that of the setting says more.
        definition.shift_remove("description");
        // Another file can have the other keys of a mapping. Lists replace each other.
        if !in_lists.contains(name) {
            definition.shift_remove("required");
        }
        list_words(definition);
    }
    explain_patterns(&mut schema);
    with_chart_key(schema)
}

fn find_types_in_lists(root: &Value, schema: &Value, is_in_list: bool, found: &mut BTreeSet<String>) {
    if let Some(name) = schema["$ref"].as_str().and_then(|target| target.rsplit('/').next())
        && is_in_list
        && found.insert(name.to_owned())
    {
        find_types_in_lists(root, &root["definitions"][name], true, found);
    }
    for (key, inner) in schema.as_object().into_iter().flatten() {
        find_types_in_lists(root, inner, is_in_list || key == "items", found);
    }
    for inner in schema.as_array().into_iter().flatten() {
        find_types_in_lists(root, inner, is_in_list, found);
    }
}

/// Writes a choice of words as an `enum`, so that a hover lists all of them.
fn list_words(definition: &mut Map<String, Value>) {
    let all = |key: &str| -> Option<Value> {
        definition.get("oneOf")?.as_array()?.iter().map(|word| word.get(key).cloned()).collect()
    };
    if let Some((words, descriptions)) = all("const").zip(all("description")) {
        definition.shift_remove("oneOf");
        definition.insert("type".to_owned(), json!("string"));
        definition.insert("enum".to_owned(), words);
        definition.insert("enumDescriptions".to_owned(), descriptions);
    }
}

fn explain_patterns(schema: &mut Value) {
    if schema["pattern"].is_string() {
        let message = match schema["x-form"].as_str() {
            Some(form) => format!("Write {form}, such as {}.", schema["examples"][0]),
            None => "Write a DNS name before the slash.".to_owned(), // the second pattern of qualified names
        };
        schema["patternErrorMessage"] = message.into();
    }
    match schema {
        Value::Object(map) => map.values_mut().for_each(explain_patterns),
        Value::Array(list) => list.iter_mut().for_each(explain_patterns),
        _ => {}
    }
}
