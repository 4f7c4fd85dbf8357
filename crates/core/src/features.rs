//! The features of a release: the one description that the page and `apply` show, and from which tests combine them.

mod lines;
mod table;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use crate::capacity::{Capacity, size_text};
use crate::diagnostic::{dotted, pointer_keys};
use crate::topology::Topology;

pub use table::{FEATURES, WITHOUT_FEATURE};

/// Something that a release has or lacks, and that can interact with other features.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Feature {
    /// The id, such as `init-sql`.
    pub name: &'static str,
    /// Its settings, as JSON pointers. The most important one is first.
    pub settings: &'static [&'static str],
    /// Values have the feature if they have one of these: a pointer to a value that isn't null, false, 0 or empty, or `POINTER=TEXT`.
    /// Unlike a topology, these also tell it for values with errors.
    pub signs: &'static [&'static str],
    /// Values lack the feature if they have one of these.
    pub unless: &'static [&'static str],
    /// What must exist for it in the cluster or outside. Empty if nothing.
    pub needs: &'static str,
    /// Its name in the picture of a cluster. Empty if the picture shows it in another way, or not at all.
    pub label: &'static str,
    /// The feature without which its sample doesn't work.
    pub builds_on: Option<&'static str>,
    /// The settings that turn it on: a JSON pointer, and a sample value as JSON.
    #[serde(serialize_with = "as_map")]
    #[schemars(with = "BTreeMap<String, String>")]
    pub sample: &'static [(&'static str, &'static str)],
    #[serde(skip)]
    pub is_on: fn(&Topology) -> bool,
    /// Says what a release gets from it.
    #[serde(skip)]
    describe: fn(&Topology) -> Statement,
    /// Says what a release without it gets, if that is worth a line.
    #[serde(skip)]
    describe_absence: fn(&Topology) -> Option<Statement>,
}

fn as_map<S: Serializer>(pairs: &[(&str, &str)], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(pairs.iter().copied())
}

/// A sentence about a release, and whether production data shouldn't live with it.
struct Statement {
    text: String,
    is_risk: bool,
}

/// One line of what a release gets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "FeatureLine")]
pub struct Line {
    /// The id of the feature that it is about, or `capacity`.
    pub feature: &'static str,
    /// Whether the release has that feature.
    pub is_on: bool,
    /// One or two sentences, which need no knowledge of Raft or Kubernetes.
    pub text: String,
    /// Whether production data shouldn't live with it.
    pub is_risk: bool,
    /// The setting that decides it, as a JSON pointer.
    pub setting: &'static str,
}

/// Returns a line for each feature of a release, and for those whose absence matters. The last line is its capacity.
pub fn describe(topology: &Topology) -> Vec<Line> {
    let line = |feature: &Feature| {
        let is_on = (feature.is_on)(topology);
        let Statement { text, is_risk } =
            if is_on { (feature.describe)(topology) } else { (feature.describe_absence)(topology)? };
        Some(Line { feature: feature.name, is_on, text, is_risk, setting: feature.settings[0] })
    };
    FEATURES.iter().filter_map(line).chain(capacity(topology)).collect()
}

fn capacity(topology: &Topology) -> Option<Line> {
    let limit = Capacity::of(topology).lowest()?.clone();
    let (size, name) = (size_text(limit.database_bytes), dotted(&limit.setting));
    let text = format!("The database may grow to {size}, with room for repairs. For more, raise {name}.");
    Some(Line { feature: "capacity", is_on: false, text, is_risk: false, setting: limit.resource.setting() })
}

impl Feature {
    /// Returns it, after the feature that it builds on.
    pub fn with_base(&self) -> impl Iterator<Item = &Self> {
        FEATURES.iter().filter(|base| Some(base.name) == self.builds_on).chain([self])
    }

    /// Writes the sample into values, with that of the feature that it builds on.
    ///
    /// # Panics
    ///
    /// If the values have something other than a mapping on the way to one of its settings.
    pub fn add_sample(&self, values: &mut Value) {
        for (setting, value) in self.with_base().flat_map(|feature| feature.sample) {
            *pointer_keys(setting).fold(&mut *values, |place, key| &mut place[key]) =
                value.parse().expect("samples are JSON");
        }
    }
}

/// Returns values with the samples of some features.
pub fn sample_values<'a>(features: impl IntoIterator<Item = &'a Feature>) -> Value {
    let mut values = json!({});
    features.into_iter().for_each(|feature| feature.add_sample(&mut values));
    values
}

/// Returns each pair of features once.
pub fn pairs() -> impl Iterator<Item = [&'static Feature; 2]> {
    FEATURES
        .iter()
        .enumerate()
        .flat_map(|(index, first)| FEATURES[index + 1..].iter().map(move |second| [first, second]))
}
