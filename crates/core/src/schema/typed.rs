//! Converts valid JSON to [`Values`].

use serde::Deserialize;
use serde_json::Value;

use super::validator;
use crate::settings::Values;

/// Converts JSON to values, without findings if it is invalid. This is faster for code that tries many values.
///
/// ```
/// # use rqchart_core::internal::schema;
/// assert!(schema::read_if_valid(&serde_json::json!({ "replicas": 5 })).is_some());
/// assert!(schema::read_if_valid(&serde_json::json!({ "replicas": 0 })).is_none());
/// ```
pub fn read_if_valid(json: &Value) -> Option<Values> {
    validator::VALUES.is_valid(json).then(|| Values::deserialize(&*without_global(json)).ok())?
}

/// Removes Helm's `global` values, which this chart ignores.
pub(super) fn without_global(json: &Value) -> std::borrow::Cow<'_, Value> {
    match json {
        Value::Object(map) if map.get("global").is_some_and(Value::is_object) => {
            let mut map = map.clone();
            map.shift_remove("global");
            std::borrow::Cow::Owned(Value::Object(map))
        }
        other => std::borrow::Cow::Borrowed(other),
    }
}
