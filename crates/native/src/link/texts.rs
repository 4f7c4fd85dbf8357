//! Leaves the secrets out of a link, and the free texts that the user hasn't chosen.

use std::collections::BTreeSet;

use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::{is_within, pointer};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use crate::Chart;
use crate::privacy::{self, Private};

/// Free text that the user can choose for a link: a text, a list with texts, or the value of an unknown key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct FreeText {
    /// JSON pointer to the value.
    pub path: String,
    /// The value without the secrets in it.
    pub value: Value,
}

/// Removes the values that a link must not have.
///
/// Returns the texts that the user can choose, and the JSON pointers of the removed values that the chart doesn't supply.
pub(super) fn remove_private(
    values: &mut Value,
    chart: Option<&Chart>,
    chosen: &[String],
) -> (Vec<FreeText>, Vec<String>) {
    let found = privacy::find(values, chart);
    let chosen: BTreeSet<_> = chosen.iter().collect();
    let mut removed: Vec<&Private> = Vec::new();
    for private in &found {
        let is_gone = removed.last().is_some_and(|outer| is_within(&private.path, &outer.path));
        if !is_gone && (private.is_secret || private.is_default || !chosen.contains(&private.path)) {
            removed.push(private);
        }
    }
    let texts = offered_texts(values, &found);
    // A list replaces that of the chart, so the chart supplies nothing in it.
    let is_supplied = |private: &Private| {
        let mut parents = private.path.match_indices('/').map(|(end, _)| &private.path[..end]);
        private.is_default && !parents.any(|parent| values.pointer(parent).is_some_and(Value::is_array))
    };
    let omitted: Vec<_> = removed.iter().filter(|it| !is_supplied(it)).collect();
    let custom = pointer("", CUSTOM);
    // A chart's template may write the chosen texts and the omitted ones in their order.
    let is_in_custom = |path: &str| path != custom && is_within(path, &custom);
    let gaps = omitted.iter().filter(|it| !chosen.is_empty() && !it.has_default && is_in_custom(&it.path));
    let gaps = gaps.map(|it| &*it.path).collect();
    privacy::remove(values, "", &removed.iter().map(|it| &*it.path).collect(), &gaps);
    (texts, omitted.iter().map(|it| it.path.clone()).collect())
}

fn offered_texts(values: &Value, found: &[Private]) -> Vec<FreeText> {
    let secrets = found.iter().filter(|it| it.is_secret).map(|it| &*it.path).collect();
    let offer = |Private { path, .. }: &Private| {
        let mut value = values.pointer(path)?.clone();
        privacy::remove(&mut value, path, &secrets, &BTreeSet::new());
        Some(FreeText { path: path.clone(), value })
    };
    found.iter().filter(|it| !it.is_secret && !it.is_default).filter_map(offer).collect()
}
