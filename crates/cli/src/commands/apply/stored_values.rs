//! Compares the values of a run with those of the last revision, and finds those that it would drop by accident.

use rqchart::internal::chart::presets;
use rqchart::values;
use rqchart_live::internal::Presets;
use rqchart_live::{Cluster, RevisionStatus};
use serde_json::{Value, json};

use crate::input::sources::{Sources, example};
use crate::report;

/// The values of the last revision that wasn't reverted.
pub(super) struct StoredValues {
    number: u32,
    values: Value,
    presets: Presets,
}

impl StoredValues {
    pub(super) async fn read(cluster: &Cluster, name: &str) -> Option<Self> {
        let history = cluster.history(name).await.ok()?; // the plan reports this error
        let last = history.into_iter().rfind(|revision| revision.status != RevisionStatus::Reverted)?;
        Some(Self { number: last.number, presets: last.presets().clone(), values: last.given_values() })
    }

    /// Returns the presets of a run that reuses these values, and adds some.
    pub(super) fn presets_with(self, added: &[String]) -> Presets {
        let mut presets = match self.presets {
            Presets::Known(names) => names,
            Presets::Unknown if added.is_empty() => return Presets::Unknown,
            Presets::Unknown => Vec::new(),
        };
        let new: Vec<_> = added.iter().filter(|name| !presets.contains(name)).cloned().collect();
        presets.extend(new);
        Presets::Known(presets)
    }

    /// Returns why a run is refused, if it has no values file and leaves stored values out. With a file, it only warns.
    pub(super) fn check_dropped(&self, new: &Value, sources: &Sources<'_>) -> Option<String> {
        let message = self.describe_dropped(new, sources.has_file_with_content())?;
        if !sources.has_file() {
            return Some(message);
        }
        report::warning(&format!("{message}. To drop them without this warning, add --reset-values"));
        None
    }

    /// A values file is meant to be complete, so only the values of a preset count then.
    fn describe_dropped(&self, new: &Value, has_file: bool) -> Option<String> {
        let (number, mut keys) = (self.number, dropped_keys(&self.values, new, ""));
        let presets = self.dropped_presets(&keys);
        if has_file {
            keys.retain(|key| presets.iter().any(|(_, own)| own.contains(key)));
        }
        keys.first()?;
        let names: Vec<_> = presets.iter().map(|(name, _)| *name).collect();
        let advice = match names.first() {
            Some(first) if has_file => format!(
                "They come from --preset {}. To keep them, add the lines of rqchart show examples {first} to your values file, or \
                 add --reuse-values",
                names.join(" and ")
            ),
            _ => "To keep them, add --reuse-values".to_owned(),
        };
        Some(format!("these values of revision {number} fall back to their defaults: {}. {advice}", keys.join(", ")))
    }

    /// Returns each preset of the revision that has some of these keys, with all of its keys.
    fn dropped_presets(&self, dropped: &[String]) -> Vec<(&str, Vec<String>)> {
        let names: Vec<_> = match &self.presets {
            Presets::Known(names) => names.iter().map(String::as_str).collect(),
            Presets::Unknown => presets().map(|(name, _)| name).collect(),
        };
        let preset = |name| {
            let mut values = values::file("", example(name).ok()?.as_bytes()).into_values();
            // The plan says who is locked out without it, and an older revision has another value.
            values.get_mut("auth").and_then(Value::as_object_mut).and_then(|auth| auth.shift_remove("openTo"));
            values.as_object_mut()?.retain(|key, value| key != "auth" || *value != json!({}));
            let keys = dropped_keys(&values, &Value::Null, "");
            let count = keys.iter().filter(|key| dropped.contains(key)).count();
            // Without a record, it may be a file with the same values, of which somebody has deleted a line.
            let is_likely = self.presets != Presets::Unknown || count > 1 && is_within(&values, &self.values);
            (count > 0 && is_likely).then_some((name, keys))
        };
        names.into_iter().filter_map(preset).collect()
    }
}

/// Whether other values have all of these.
fn is_within(part: &Value, all: &Value) -> bool {
    part.as_object().map_or(part == all, |fields| fields.iter().all(|(key, value)| is_within(value, &all[key])))
}

/// Returns the paths that only the old values set.
fn dropped_keys(old: &Value, new: &Value, prefix: &str) -> Vec<String> {
    let dropped =
        |(key, old): (&String, &Value)| match (old.as_object().is_some_and(|map| !map.is_empty()), new.get(key)) {
            (true, None | Some(Value::Object(_))) => dropped_keys(old, &new[key], &format!("{prefix}{key}.")),
            (false, None) => vec![format!("{prefix}{key}")],
            (_, Some(_)) => Vec::new(),
        };
    old.as_object().into_iter().flatten().flat_map(dropped).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_keys_that_nobody_has_set_again_are_dropped() {
        let old = json!({ "auth": { "users": [1] }, "image": { "tag": "a", "registry": "b" }, "tls": { "a": 1 }, "pdb": null });
        let new = json!({ "image": { "tag": "c" }, "tls": null });
        assert_eq!(dropped_keys(&old, &new, ""), ["auth.users", "image.registry", "pdb"]);
    }

    #[test]
    fn a_file_is_warned_only_of_the_values_of_a_preset() {
        let mut stored = values::file("", example("three-nodes").unwrap().as_bytes()).into_values();
        let mut without_line = stored.clone();
        without_line.as_object_mut().unwrap().remove("formation");
        stored["revision"] = "a".into();
        let all = "formation, antiAffinity.host, nodeSelector.kubernetes.io/os. They come from --preset three-nodes.";
        for (presets, new, expected) in [
            (Presets::Known(vec!["three-nodes".to_owned()]), &json!({ "replicas": 5 }), Some(all)),
            (Presets::Known(vec!["three-nodes".to_owned()]), &without_line, Some(": formation. They come from")),
            (Presets::Known(Vec::new()), &json!({ "replicas": 5 }), None),
            (Presets::Unknown, &json!({ "replicas": 5 }), Some(all)),
            (Presets::Unknown, &without_line, None),
        ] {
            let warning = StoredValues { number: 1, values: stored.clone(), presets }.describe_dropped(new, true);
            assert_eq!(warning.is_some(), expected.is_some(), "{new}: {warning:?}");
            assert!(warning.zip(expected).is_none_or(|(warning, text)| warning.contains(text)), "{new}");
        }
    }
}
