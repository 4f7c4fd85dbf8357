//! The defaults of a chart, and how they differ from those of another version.

use rqchart_core::internal::diagnostic::{is_within, pointer};
use rqchart_core::internal::schema::Reference;
use rqchart_core::internal::{CUSTOM, add_schema_defaults};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::Chart;
use crate::values::{self, Layer, secrets};

/// All that gives a value which the user doesn't set. Exported sites and browsers store this for earlier versions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChartDefaults {
    /// The chart's `values.yaml`.
    values: Value,
    /// The defaults in its `custom.schema.json`, as a schema. Absent if they weren't stored: they then count as unchanged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    schema: Option<Value>,
    /// Its version of rqlite. Absent if it wasn't stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    rqlite: Option<String>,
}

/// A value that differs between two versions of a chart, although the user's values are the same.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ChangedDefault {
    /// JSON pointer to the value.
    path: String,
    /// Null if it is new.
    from: Value,
    /// Null if it was removed.
    to: Value,
    /// Whether it looks like a secret, or contains one.
    is_secret: bool,
}

impl ChartDefaults {
    /// Reads the defaults of a chart.
    pub fn read(chart: &Chart) -> Self {
        let schema = chart.custom_schema().ok().flatten().map_or_else(|| Map::new().into(), |it| it.only_defaults());
        Self { values: chart.own_defaults(), schema: Some(schema), rqlite: Some(chart.info().app_version.clone()) }
    }

    /// Returns the defaults that differ from those of an earlier version, unless the user's values replace them.
    pub fn changes_since(&self, earlier: &Self, own: &Value) -> Vec<ChangedDefault> {
        let sides = [earlier.complete(own, self), self.complete(own, self)];
        let mut changes = Vec::new();
        compare("", sides.each_ref(), Some(own), &mut changes);
        for secret in sides.iter().flat_map(|side| secrets::find(side, Reference::built_in())) {
            for change in &mut changes {
                change.is_secret |= is_within(&change.path, &secret) || is_within(&secret, &change.path);
            }
        }
        changes
    }

    /// Returns the user's values over the defaults. `fallback` has the parts that weren't stored.
    fn complete(&self, own: &Value, fallback: &Self) -> Value {
        let texts = [&self.values, own].map(|it| if it.is_object() { it.to_string() } else { "{}".to_owned() });
        let mut all = values::merge(&texts.each_ref().map(|text| Layer::SetJson(text))).into_values();
        if let (Some(all), Some(schema)) = (all.as_object_mut(), self.schema.as_ref().or(fallback.schema.as_ref())) {
            add_schema_defaults(all.entry(CUSTOM).or_insert_with(|| Map::new().into()), schema);
        }
        if let (Some(all), Some(version)) = (all.as_object_mut(), self.rqlite.as_ref().or(fallback.rqlite.as_ref()))
            && let Value::Object(image) = all.entry("image").or_insert_with(|| Map::new().into())
        {
            image.entry("tag").or_insert_with(|| version.as_str().into());
        }
        all
    }
}

/// Adds the differences at a path. `own` is the user's value there.
fn compare(path: &str, [old, new]: [&Value; 2], own: Option<&Value>, changes: &mut Vec<ChangedDefault>) {
    let is_mapping = [old, new].iter().all(|it| it.is_object() || it.is_null());
    match own {
        _ if old == new => {}
        // The schema can have defaults for the fields of entries.
        Some(Value::Array(entries)) => {
            for (index, entry) in entries.iter().enumerate() {
                compare(&format!("{path}/{index}"), [&old[index], &new[index]], Some(entry), changes);
            }
        }
        None | Some(Value::Object(_)) if is_mapping => {
            let keys = [new, old].map(|it| it.as_object().into_iter().flat_map(Map::keys));
            let [new_keys, old_keys] = keys;
            for key in new_keys.chain(old_keys.filter(|key| new.get(key).is_none())) {
                compare(&pointer(path, key), [&old[key], &new[key]], own.and_then(|it| it.get(key)), changes);
            }
        }
        Some(_) => {}
        None => {
            // A setting of the database has rqchart's default, unless the chart has one.
            let built_in = Reference::built_in().defaults().pointer(path);
            let [from, to] = [old, new].map(|it| built_in.filter(|_| it.is_null()).unwrap_or(it).clone());
            if from != to {
                changes.push(ChangedDefault { path: path.to_owned(), from, to, is_secret: false });
            }
        }
    }
}
