//! Writes typed values as JSON that gives the same values when it is read.

use serde_json::Value;

use super::Reference;
use crate::settings::Values;

impl Values {
    /// Returns the values as JSON, with all defaults.
    ///
    /// [`schema::read`](crate::schema::read) reads the same values from it. serde's `to_value` leaves out what has no
    /// value, as manifests need it. Read again, such a setting would have its default.
    ///
    /// ```
    /// use rqchart_core::{schema, settings::Values};
    ///
    /// let mut values = Values::default();
    /// values.resources.limits.memory = None;
    /// assert!(values.to_json()["resources"]["limits"]["memory"].is_null());
    /// assert_eq!(schema::read(&values.to_json()), Ok(values));
    /// ```
    pub fn to_json(&self) -> Value {
        let mut json = serde_json::to_value(self).expect("all keys are text");
        let with_defaults = Reference::built_in().filled(&json);
        unset_missing(&mut json, &with_defaults);
        json
    }
}

/// Adds each setting that `json` lacks, without a value.
fn unset_missing(json: &mut Value, with_defaults: &Value) {
    match (json, with_defaults) {
        (Value::Object(map), Value::Object(defaults)) => {
            for (key, default) in defaults {
                match map.get_mut(key) {
                    Some(value) => unset_missing(value, default),
                    None => _ = map.insert(key.clone(), without_value(default)),
                }
            }
        }
        (Value::Array(list), Value::Array(defaults)) => {
            list.iter_mut().zip(defaults).for_each(|(item, default)| unset_missing(item, default));
        }
        _ => {}
    }
}

/// Returns what removes a default: an empty list for a list, otherwise null.
fn without_value(default: &Value) -> Value {
    match default {
        Value::Array(_) => Value::Array(Vec::new()),
        Value::Object(map) if map.is_empty() => default.clone(),
        _ => Value::Null,
    }
}
