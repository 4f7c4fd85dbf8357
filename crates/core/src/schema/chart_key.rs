//! The key with which a values file names its chart. It is no setting, so only the schemas for files have it.

use serde_json::{Value, json};

/// The key at the top of the values.
pub const CHART_KEY: &str = "chart";

/// Removes the key from values. The other keys keep their order.
pub fn remove_chart_key(values: &mut Value) {
    if let Some(values) = values.as_object_mut() {
        values.shift_remove(CHART_KEY);
    }
}

/// Adds the key to a schema of values.
pub fn with_chart_key(mut schema: Value) -> Value {
    schema["properties"][CHART_KEY] = json!({
        "description": "The chart of this release: a folder or an archive, relative to this file, or a version in a registry. \
                        Null chooses the built-in chart. `--chart` overrides it.",
        "type": ["string", "null"],
        "examples": ["oci://registry.example.com/charts/shop:1.1.0", "../charts/shop"],
    });
    schema
}
