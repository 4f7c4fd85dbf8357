//! The settings that differ between two texts of values, each with its old and new value.

use std::collections::BTreeSet;

use rqchart::internal::secret_paths;
use rqchart_core::internal::schema::Reference;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::changes::{DiffRequest, all_values};

/// A setting with another value than before.
#[derive(Serialize, JsonSchema)]
pub(super) struct ChangedSetting {
    /// JSON pointer to the setting.
    setting: String,
    /// The old value, or its default. Null if it has neither. Secrets are hidden.
    from: Option<String>,
    /// The same for the new value.
    to: Option<String>,
}

/// Returns the changed settings. `None` if a text can't be read.
pub(super) fn changed_settings(request: &DiffRequest) -> Option<Vec<ChangedSetting>> {
    let (old, new) = (all_values(&request.release, &request.from)?, all_values(&request.release, &request.to)?);
    let version = Value::from(&*request.release.renderer().ok()?.chart().info().app_version);
    let (mut paths, mut secrets) = (BTreeSet::new(), Vec::new());
    for side in [&old, &new] {
        add_leaves(side, "", &mut paths);
        secrets.extend(secret_paths(side));
    }
    let changed = paths.into_iter().filter_map(|setting| {
        let [from, to] = [&old, &new].map(|side| {
            // Null means "not set", and the schema doesn't know the chart's version of rqlite.
            let value = value_or_default(side, &setting).filter(|value| !value.is_null());
            value.or((setting == "/image/tag").then_some(&version))
        });
        if from == to {
            return None;
        }
        let is_secret = secrets.iter().any(|secret| format!("{setting}/").starts_with(&format!("{secret}/")));
        let (from, to) = (from.map(|value| describe(value, is_secret)), to.map(|value| describe(value, is_secret)));
        Some(ChangedSetting { setting, from, to })
    });
    Some(changed.collect())
}

/// Adds the JSON pointers to all values that contain no others.
fn add_leaves(value: &Value, path: &str, paths: &mut BTreeSet<String>) {
    match value {
        Value::Object(map) if !map.is_empty() => {
            for (key, child) in map {
                add_leaves(child, &format!("{path}/{}", key.replace('~', "~0").replace('/', "~1")), paths);
            }
        }
        Value::Array(items) if !items.is_empty() => {
            for (index, child) in items.iter().enumerate() {
                add_leaves(child, &format!("{path}/{index}"), paths);
            }
        }
        _ => paths.extend((!path.is_empty()).then(|| path.to_owned())),
    }
}

/// A null or a list replaces all defaults below it.
fn value_or_default<'a>(values: &'a Value, path: &str) -> Option<&'a Value> {
    let defaults = Reference::built_in().defaults();
    let mut parents = path.match_indices('/').map(|(end, _)| &path[..end]);
    let has_default = parents.all(|parent| values.pointer(parent).is_none_or(Value::is_object));
    values.pointer(path).or_else(|| defaults.pointer(path).filter(|_| has_default))
}

fn describe(value: &Value, is_secret: bool) -> String {
    match value {
        _ if is_secret => "(hidden)".to_owned(),
        Value::String(text) if !text.is_empty() => text.clone(),
        // Their entries are listed separately, and may be secrets.
        Value::Object(map) if !map.is_empty() => "{…}".to_owned(),
        Value::Array(items) if !items.is_empty() => "[…]".to_owned(),
        other => other.to_string(),
    }
}
