//! Generates the JSON Schema from the types.
//!
//! Only `cargo xtask codegen` calls this. All other programs use the generated files, so this code isn't part of them.

use schemars::generate::SchemaSettings;
use schemars::transform::RecursiveTransform;
use schemars::{Schema, SchemaGenerator};
use serde_json::Value;

use super::Setting;
use crate::diagnostic::pointer;
use crate::settings::{Form, QualifiedNameForm, Values};

/// The schema's identifier. It isn't a URL, so nothing tries to download it.
const ID: &str = "urn:rqchart:values";

/// The version of JSON Schema to write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    /// The current version. rqchart validates with it.
    Draft2020,
    /// The version that editors and Helm support best.
    Draft07,
}

/// Generates the schema of the values. [`super::TEXT`] contains the result for the current version.
pub fn generate(dialect: Dialect) -> Value {
    let settings = match dialect {
        Dialect::Draft2020 => SchemaSettings::draft2020_12(),
        Dialect::Draft07 => SchemaSettings::draft07(),
    };
    let settings = settings.with_transform(RecursiveTransform(drop_formats));
    let settings = settings.with_transform(RecursiveTransform(add_name_prefixes));
    let mut schema = SchemaGenerator::new(settings).into_root_schema_for::<Values>();
    schema.insert("$id".to_owned(), ID.into());
    schema.insert("title".to_owned(), "rqlite".into());
    if let Some(Value::Object(properties)) = schema.get_mut("properties") {
        let description = "Ignored, but accepted, because Helm adds it to the values of every chart.";
        properties.insert("global".to_owned(), serde_json::json!({ "type": "object", "description": description }));
    }
    let mut schema = schema.to_value();
    drop_repeated_defaults(&mut schema);
    schema
}

/// Removes formats such as `uint32`, which only mean something in Rust.
fn drop_formats(schema: &mut Schema) {
    schema.remove("format");
}

/// Removes the defaults of objects that follow from the defaults of their fields. Otherwise each level would repeat all defaults
/// below it. The default of an object that can be null stays, because without it the default would be null.
fn drop_repeated_defaults(schema: &mut Value) {
    let mut repeated = Vec::new();
    find_repeated_defaults(schema, schema, "", &mut repeated);
    for place in repeated {
        if let Some(field) = schema.pointer_mut(&place).and_then(Value::as_object_mut) {
            field.shift_remove("default");
        }
    }
}

fn find_repeated_defaults(root: &Value, schema: &Value, path: &str, found: &mut Vec<String>) {
    match schema {
        Value::Object(map) => {
            if let Some(default) = map.get("default").filter(|default| default.is_object()) {
                let mut without_default = schema.clone();
                without_default.as_object_mut().expect("matched above").shift_remove("default");
                let setting = Setting::new(root, &without_default, None);
                if setting.filled(None).is_some_and(|filled| Some(filled) == setting.filled(Some(default))) {
                    found.push(path.to_owned());
                }
            }
            map.iter().for_each(|(key, inner)| find_repeated_defaults(root, inner, &pointer(path, key), found));
        }
        Value::Array(list) => {
            for (index, inner) in list.iter().enumerate() {
                find_repeated_defaults(root, inner, &format!("{path}/{index}"), found);
            }
        }
        _ => {}
    }
}

/// Adds the second pattern of qualified names ([`Form::ALSO`]), both for keys and for texts.
fn add_name_prefixes(schema: &mut Schema) {
    let pattern = QualifiedNameForm::PATTERN;
    let prefix = serde_json::json!({ "pattern": QualifiedNameForm::ALSO });
    if schema.get("patternProperties").and_then(Value::as_object).is_some_and(|keys| keys.contains_key(pattern)) {
        schema.insert("propertyNames".to_owned(), prefix);
    } else if schema.get("pattern").is_some_and(|value| value == pattern) {
        schema.insert("allOf".to_owned(), serde_json::json!([prefix]));
    }
}
