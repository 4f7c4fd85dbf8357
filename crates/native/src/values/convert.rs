//! Conversions into [`Merged`], for callers with a single source of values.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::settings::Values;
use serde_json::Value;

use super::node::MAX_DEPTH;
use super::{Layer, Merged, file, merge};

/// The text of a values file, which findings call `values.yaml`. [`file()`] takes another name.
impl<'a> From<&'a str> for Merged<'a> {
    fn from(text: &'a str) -> Self {
        file("values.yaml", text.as_bytes())
    }
}

impl<'a> From<&'a String> for Merged<'a> {
    fn from(text: &'a String) -> Self {
        text.as_str().into()
    }
}

/// Merges the layers, as [`merge()`] does.
impl<'a> From<&[Layer<'a>]> for Merged<'a> {
    fn from(layers: &[Layer<'a>]) -> Self {
        merge(layers)
    }
}

impl<'a, const N: usize> From<&[Layer<'a>; N]> for Merged<'a> {
    fn from(layers: &[Layer<'a>; N]) -> Self {
        merge(layers)
    }
}

/// Findings about JSON have a path, and no location.
impl From<Value> for Merged<'_> {
    fn from(values: Value) -> Self {
        let none = merge(&[]);
        if is_within(&values, MAX_DEPTH) {
            return Self { values, ..none };
        }
        let message = format!("the values are nested more than {MAX_DEPTH} levels deep");
        Self { findings: vec![Finding::error(Code::YamlLimit, "", message)], ..none }
    }
}

/// Whether JSON has at most so many levels. More could overflow the stack.
fn is_within(value: &Value, levels: usize) -> bool {
    match value {
        Value::Object(map) => levels > 0 && map.values().all(|value| is_within(value, levels - 1)),
        Value::Array(list) => levels > 0 && list.iter().all(|value| is_within(value, levels - 1)),
        _ => true,
    }
}

/// Findings about typed values have a path, and no location.
impl From<&Values> for Merged<'_> {
    fn from(values: &Values) -> Self {
        values.to_json().into()
    }
}
