//! Keys such as `resources:`, whose entries are all commented out. They are null, and so removed from the values.
//!
//! Where a template can't do without such a key, it gets an empty list or mapping. Conditions and `default` still find none.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rqchart_core::internal::CUSTOM;
use serde_json::Value;

use crate::Chart;

#[derive(Clone)]
pub(super) struct EmptyKeys {
    chart: Arc<Chart>,
    /// The dotted path of each null.
    paths: BTreeSet<String>,
    /// The results of [`Self::stand_in`]. Each needs the chart's values and its schema.
    known: BTreeMap<String, Option<tera::Value>>,
}

impl EmptyKeys {
    pub(super) fn new(chart: Arc<Chart>, values: &Value) -> Self {
        let mut paths = BTreeSet::new();
        collect(&values[CUSTOM], &mut vec![CUSTOM], &mut paths);
        Self { chart, paths, known: BTreeMap::new() }
    }

    /// Returns an empty list or mapping, if the values have null at a path, and its default is one.
    pub(super) fn stand_in(&mut self, path: &str) -> Option<tera::Value> {
        self.paths.get(path)?;
        let chart = &self.chart;
        self.known.entry(path.to_owned()).or_insert_with(|| empty_collection(chart, path)).clone()
    }
}

fn collect<'v>(value: &'v Value, keys: &mut Vec<&'v str>, paths: &mut BTreeSet<String>) {
    for (key, value) in value.as_object().into_iter().flatten() {
        keys.push(key);
        paths.extend(value.is_null().then(|| keys.join(".")));
        collect(value, keys, paths);
        keys.pop();
    }
}

fn empty_collection(chart: &Chart, path: &str) -> Option<tera::Value> {
    let pointer = format!("/{}", path.replace('.', "/"));
    let empty = match chart.own_defaults().pointer(&pointer) {
        Some(Value::Array(_)) => Value::Array(Vec::new()),
        Some(Value::Object(_)) => Value::Object(serde_json::Map::new()),
        _ => chart.custom_schema().ok()??.empty_collection(&pointer)?,
    };
    Some(tera::Value::from_serializable(&empty))
}
