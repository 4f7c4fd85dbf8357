//! The chart that a revision was rendered with, unless that was the built-in one.

use std::collections::BTreeMap;

use rqchart::Chart;
use rqchart::internal::chart::embedded_files;
use rqchart_core::internal::diagnostic::{pointer, pointer_keys};
use serde_json::Value;

use crate::error::{Error, Result};

/// What a revision says about its chart.
#[derive(Clone, PartialEq)]
pub(crate) enum RevisionChart {
    Own(OwnChart),
    /// It has stored no chart. So it has the built-in one, or a chart of its own that only its objects give away.
    BuiltInOrUnknown,
}

impl RevisionChart {
    pub(crate) fn new(own: Option<OwnChart>) -> Self {
        own.map_or(Self::BuiltInOrUnknown, Self::Own)
    }

    pub(crate) fn own(&self) -> Option<&OwnChart> {
        match self {
            Self::Own(chart) => Some(chart),
            Self::BuiltInOrUnknown => None,
        }
    }
}

/// A chart other than the built-in one.
#[derive(Clone, PartialEq)]
pub(crate) struct OwnChart {
    pub(crate) name: String,
    pub(crate) version: String,
    /// The files that rendering reads, by their path. An extending chart has only those that differ from the built-in chart. A copy
    /// has all, because its scripts only work with each other, and the next rqchart may have other ones.
    pub(super) files: BTreeMap<String, String>,
    /// The JSON pointers of the revision's values that come from the chart's `values.yaml`, and not from the user.
    pub(crate) defaults: Vec<String>,
    /// The value of the key `chart` that names it. An address in a registry has the digest.
    pub(crate) source: Option<String>,
}

impl OwnChart {
    /// Returns `None` if the built-in chart renders the same. `given` are the values without those of the chart.
    pub(crate) fn new(chart: &Chart, values: &Value, given: &Value) -> Option<Self> {
        let is_needed = |(path, _): &(&str, &str)| !Chart::is_documentation(path);
        // The revision has the values anyway.
        let is_compared = |file: &(&str, &str)| is_needed(file) && file.0 != "values.yaml";
        let built_in: BTreeMap<_, _> = embedded_files().filter(is_compared).collect();
        if chart.files().filter(is_compared).eq(built_in) {
            return None;
        }
        let files = chart.files().filter(is_compared).chain(chart.own_values().map(|text| ("values.yaml", text)));
        let mut defaults = Vec::new();
        collect_missing(values, Some(given), "", &mut defaults);
        Some(Self {
            name: chart.info().name.clone(),
            version: chart.info().version.clone(),
            files: files.map(|(path, text)| (path.to_owned(), text.to_owned())).collect(),
            defaults,
            source: None,
        })
    }

    /// Returns the values of its revision without some of the chart's defaults. The test gets the JSON pointer of each.
    pub(crate) fn without_defaults(&self, values: &Value, is_left_out: impl Fn(&str) -> bool) -> Value {
        let mut values = values.clone();
        for path in self.defaults.iter().filter(|path| is_left_out(path)) {
            remove(&mut values, &pointer_keys(path).collect::<Vec<_>>());
        }
        values
    }

    /// Keeps only the defaults that are the same as `before`. A value that has changed is no longer the chart's choice.
    pub(crate) fn with_unchanged_defaults(mut self, values: &Value, before: &Value) -> Self {
        self.defaults.retain(|path| values.pointer(path) == before.pointer(path));
        self
    }

    pub(crate) fn has_same_files(&self, other: &Self) -> bool {
        self.files == other.files
    }

    /// Whether a revision with an earlier chart says all about this one. A pipeline can have another path in each run.
    pub(crate) fn is_recorded_by(&self, earlier: &Self) -> bool {
        let is_pulled = self.source.as_ref().is_some_and(|source| source.starts_with("oci://"));
        self.has_same_files(earlier)
            && self.defaults == earlier.defaults
            && (!is_pulled || self.source == earlier.source)
    }

    pub(crate) fn load(&self) -> Result<Chart> {
        Chart::from_files(self.files.clone()).map_err(|error| Error::cannot("read the chart of the revision", error))
    }
}

/// Writes `shop 1.0.0`.
impl std::fmt::Display for OwnChart {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", self.name, self.version)
    }
}

/// Removes a value, and the mappings that are empty without it.
fn remove(values: &mut Value, keys: &[String]) {
    let (Some(map), [key, rest @ ..]) = (values.as_object_mut(), keys) else { return };
    let Some(child) = map.get_mut(key) else { return };
    remove(child, rest);
    if rest.is_empty() || child.as_object().is_some_and(serde_json::Map::is_empty) {
        map.shift_remove(key);
    }
}

/// Collects the JSON pointers of the values that `given` doesn't set. A list counts as one value, as in a merge.
fn collect_missing(value: &Value, given: Option<&Value>, path: &str, found: &mut Vec<String>) {
    match value {
        Value::Object(map) if !map.is_empty() => {
            for (key, value) in map {
                collect_missing(value, given.and_then(|given| given.get(key)), &pointer(path, key), found);
            }
        }
        _ => found.extend(given.is_none().then(|| path.to_owned())),
    }
}

#[cfg(test)]
pub(crate) fn example(name: &str, values: &str) -> Chart {
    let description = format!("{{name: {name}, version: 1.0.0, extends: rqlite}}");
    let files = [("Chart.yaml", description.as_str()), ("values.yaml", values), ("README.md", "")];
    Chart::from_files(files.map(|(path, text)| (path.to_owned(), text.to_owned()))).unwrap()
}

#[cfg(test)]
mod tests {
    use rqchart_core::internal::Storable;
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_chart_that_renders_something_else_is_stored() {
        let stored = |chart: &Chart| OwnChart::new(chart, &json!({}), &json!({}));
        let copy = Chart::from_files(embedded_files().map(|(path, text)| (path.to_owned(), text.to_owned()))).unwrap();
        assert!(stored(&Chart::embedded()).is_none() && stored(&copy.clone().with_values("replicas: 5")).is_none());
        let newer = copy.with_versions(None, Some("10.3.0")).unwrap();
        let loaded = stored(&newer).unwrap().load().unwrap();
        assert!(
            loaded.info() == newer.info()
                && loaded.scripts().eq(newer.scripts())
                && loaded.templates().eq(newer.templates())
        );
    }

    /// Never change this text: clusters have stored such revisions.
    #[test]
    fn an_extending_chart_is_stored_with_its_own_files() {
        let values = json!({ "replicas": 5, "custom": { "a": [1], "b": 2 } });
        let stored = OwnChart::new(&example("shop", "a: b"), &values, &json!({ "custom": { "b": 2 } })).unwrap();
        let expected = r#"{"name":"shop","version":"1.0.0","files":{"Chart.yaml":"{name: shop, version: 1.0.0, extends: rqlite}","values.yaml":"a: b"},"defaults":["/replicas","/custom/a"]}"#;
        assert_eq!(serde_json::to_string(&stored.store()).unwrap(), expected);
        assert!(
            <OwnChart as Storable>::load(serde_json::from_str(expected).unwrap()).load().unwrap().extends_built_in()
        );
    }
}
