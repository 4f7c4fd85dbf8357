//! `about.json`: what the page shows before its engine runs.

use std::fs;

use serde_json::Value;

/// Keywords of the schema that only the engine reads. The form does without them, so the download is smaller.
const ONLY_FOR_CHECKS: [&str; 2] = ["pattern", "x-form"];

/// Writes the file.
pub(crate) fn write(file: &str) -> Result<(), String> {
    let mut about: Value = rqchart_wasm::api::about().parse().expect("the engine answers with JSON");
    remove_checks(&mut about["schema"]);
    fs::write(file, about.to_string()).map_err(|error| format!("{file}: {error}"))
}

fn remove_checks(schema: &mut Value) {
    match schema {
        Value::Object(fields) => {
            // A setting with such a name has a schema as its value, not a string.
            fields.retain(|key, value| !(ONLY_FOR_CHECKS.contains(&key.as_str()) && value.is_string()));
            fields.values_mut().for_each(remove_checks);
        }
        Value::Array(schemas) => schemas.iter_mut().for_each(remove_checks),
        _ => {}
    }
}
