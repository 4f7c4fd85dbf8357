//! What is known about objects that are not among the manifests.

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::settings::Text;
use rqchart_core::topology::Topology;
use serde_json::Value;

use crate::objects::Manifest;
use crate::releases::rendered_release::RenderedRelease;

/// Objects that are not among the manifests.
pub(super) enum Outside<'a> {
    /// The manifests are all objects of a release. Others exist only if the settings name them.
    Release { topology: &'a Topology, names: ExternalNames<'a> },
    /// The manifests are finished, and every other object may be in the cluster.
    Cluster(TargetCluster<'a>),
}

/// The cluster that finished manifests are for. Nothing but these manifests is known about it.
pub(super) struct TargetCluster<'a> {
    /// The releases among the manifests, by the name that their voters' StatefulSet has here.
    pub(super) releases: BTreeMap<String, RenderedRelease<'a>>,
    /// The names that the voters' StatefulSets were rendered with, and whether kustomize has changed them.
    pub(super) rendered_names: BTreeSet<(String, bool)>,
    /// Objects that must exist already, such as `Secret/users`.
    pub(super) needed: BTreeSet<String>,
}

impl<'a> TargetCluster<'a> {
    pub(super) fn new(manifests: &'a [Manifest]) -> Self {
        let config_maps = manifests.iter().filter(|manifest| manifest.is_kind("ConfigMap"));
        let releases: BTreeMap<_, _> =
            config_maps.filter_map(RenderedRelease::find).map(|release| (release.voters(), release)).collect();
        let rendered_names = releases.values().map(|it| (it.env.set.to_owned(), !it.affixes.is_empty())).collect();
        Self { releases, rendered_names, needed: BTreeSet::new() }
    }
}

/// Names of objects that users refer to but don't render. They may exist in the cluster.
pub(super) struct ExternalNames<'a>(BTreeSet<&'a str>);

impl<'a> ExternalNames<'a> {
    pub(super) fn new(topology: &'a Topology) -> Self {
        let backup_claim = &topology.settings.backup.scheduled.volume.existing_claim;
        let mut names = Self(topology.access.existing_secrets().into_iter().collect());
        names.0.extend(backup_claim.iter().map(Text::as_str));
        topology.foreign_sources().into_iter().for_each(|source| names.collect("", source));
        topology.extra_objects.iter().for_each(|object| names.collect("", object));
        let volumes = topology.voters.pod.volumes.iter().map(|volume| &volume.fields);
        let merges = topology.patches.iter().filter_map(|patch| patch.merge.as_ref());
        for (key, value) in volumes.chain(merges).flatten() {
            names.collect(key, value);
        }
        for operation in topology.patches.iter().flat_map(|patch| patch.json.iter().flatten()) {
            let key = operation.path.as_str().rsplit('/').next().unwrap_or_default();
            operation.value.iter().for_each(|value| names.collect(key, value));
        }
        names
    }

    /// Adds all texts in a value.
    pub(super) fn with_texts(mut self, value: &'a Value) -> Self {
        match value {
            Value::Array(list) => list.iter().fold(self, Self::with_texts),
            Value::Object(map) => map.values().fold(self, Self::with_texts),
            other => {
                self.0.extend(other.as_str());
                self
            }
        }
    }

    /// Collects the strings of all fields that are called `name` or end with `Name`.
    fn collect(&mut self, key: &str, value: &'a Value) {
        match value {
            Value::String(name) if key == "name" || key.ends_with("Name") => {
                self.0.insert(name);
            }
            Value::Array(list) => list.iter().for_each(|value| self.collect(key, value)),
            Value::Object(map) => map.iter().for_each(|(key, value)| self.collect(key, value)),
            _ => {}
        }
    }

    pub(super) fn contains(&self, name: &str) -> bool {
        self.0.contains(name)
    }
}
