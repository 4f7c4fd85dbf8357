//! The JSON Schema of the values.

use std::sync::OnceLock;

use serde_json::Value;

/// The JSON Schema of the values, as text. `x-rqchart` annotations contain what forms and documentation need to know.
// `cargo xtask codegen` writes it with `generate`, because the validator is generated from this file.
pub const TEXT: &str = rqchart_schema::VALUES.text;

/// Returns the parsed [`TEXT`]. It is parsed only once.
pub fn document() -> &'static Value {
    static DOCUMENT: OnceLock<Value> = OnceLock::new();
    DOCUMENT.get_or_init(|| serde_json::from_str(TEXT).expect("it was written by a JSON serializer"))
}
