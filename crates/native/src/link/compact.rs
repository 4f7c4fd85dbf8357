//! The values in a link: without defaults, in a fixed order.

use rqchart_core::internal::schema::{self, Reference, Setting};
use serde_json::{Map, Value};

/// Removes the values that equal their defaults. Returns all values if that would change their meaning.
pub(super) fn without_defaults(values: Value, reference: &Reference) -> Value {
    let mut short = values.clone();
    remove_defaults(reference.root(), &mut short);
    if schema::read_if_valid(&short) == schema::read_if_valid(&values) { short } else { values }
}

fn remove_defaults(setting: Setting<'_>, values: &mut Value) {
    let Value::Object(map) = values else { return };
    map.retain(|key, value| {
        let Some(child) = setting.child(key) else { return true };
        let default = child.default();
        if value == default {
            return false;
        }
        remove_defaults(child, value);
        // If a group is null by default, an empty one enables it, so it must stay.
        !(default.is_object() && value.as_object().is_some_and(Map::is_empty))
    });
}

/// Sorts the keys of all mappings as the schema does. Unknown keys come last.
pub(super) fn in_schema_order(setting: Option<Setting<'_>>, value: &Value) -> Value {
    let child = |key: &str| setting.and_then(|setting| setting.child(key));
    match value {
        Value::Object(map) => {
            let names: Vec<_> = setting.iter().flat_map(Setting::properties).map(|(name, _)| name).collect();
            let known = names.iter().filter_map(|name| map.get_key_value(*name));
            let unknown = map.iter().filter(|(key, _)| !names.contains(&key.as_str()));
            let entries = known.chain(unknown).map(|(key, value)| (key.clone(), in_schema_order(child(key), value)));
            Value::Object(entries.collect())
        }
        Value::Array(items) => {
            items.iter().enumerate().map(|(index, item)| in_schema_order(child(&index.to_string()), item)).collect()
        }
        scalar => scalar.clone(),
    }
}
