//! Numbers that Tera writes as `1e-5`, which is text in YAML 1.1. Where such a number stands alone, it becomes `1.0e-5`.

use std::collections::BTreeSet;

use rqchart_yaml::writer;
use saphyr_parser::ScalarStyle;
use tera::Value;

use super::placeholders::Recording;
use super::slots;

/// Returns the form of a number for YAML, if that isn't Tera's.
pub(super) fn for_yaml(value: &Value) -> Option<String> {
    let number = serde_json::Number::from_f64(value.as_f64().filter(|_| value.is_f64())?)?;
    Some(writer::flow(&number.into())).filter(|text| text.contains('e') && *text != value.to_string())
}

/// Replaces the placeholders of these numbers. In a text they keep Tera's form, and the text keeps its quotes.
pub(super) fn fill(output: &str, recording: &Recording) -> String {
    let plain = slots::layout(output).slots.into_iter().filter(|slot| slot.style == ScalarStyle::Plain && !slot.is_key);
    let whole_scalars: BTreeSet<_> = plain.map(|slot| (slot.head.start, slot.head.end)).collect();
    recording.replace(output, &mut |bytes, written| {
        let number = for_yaml(&written.value)?;
        Some(if whole_scalars.contains(&(bytes.start, bytes.end)) { number } else { written.value.to_string() })
    })
}
