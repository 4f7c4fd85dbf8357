//! What finished manifests need from the cluster: objects that they use but don't contain.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{Checker, Outside};
use crate::objects::{Manifest, needed_objects};
use crate::render::rendered_release::RenderedRelease;

/// The cluster that finished manifests are for. Nothing but these manifests is known about it.
pub(super) struct Cluster<'a> {
    /// The releases among the manifests, by the name that their voters' StatefulSet has here.
    pub(super) releases: BTreeMap<String, RenderedRelease<'a>>,
    /// The names that the voters' StatefulSets were rendered with, and whether kustomize has changed them.
    pub(super) rendered_names: BTreeSet<(String, bool)>,
    /// Objects that must exist already, such as `Secret/users`.
    pub(super) needed: BTreeSet<String>,
}

impl<'a> Cluster<'a> {
    pub(super) fn new(manifests: &'a [Manifest]) -> Self {
        let config_maps = manifests.iter().filter(|manifest| manifest.kind == "ConfigMap");
        let releases: BTreeMap<_, _> =
            config_maps.filter_map(RenderedRelease::find).map(|release| (release.voters(), release)).collect();
        let rendered_names = releases.values().map(|it| (it.env.set.to_owned(), !it.affixes.is_empty())).collect();
        Self { releases, rendered_names, needed: BTreeSet::new() }
    }
}

impl Checker<'_> {
    /// Checks the objects that finished pods need to start.
    pub(super) fn check_needed_objects(&mut self, manifest: &Manifest, pod: &Value) {
        for (kind, name) in needed_objects(pod) {
            if !self.has(kind, name) {
                self.may_exist(manifest, kind, name);
            }
        }
    }

    /// Returns the name that kustomize has given to an object, if it is among the manifests.
    pub(super) fn new_name(&self, kind: &str, name: &str) -> Option<String> {
        let Outside::Cluster(cluster) = &self.outside else { return None };
        let renamed = cluster.releases.values().filter(|release| !release.affixes.is_empty());
        let mut names = renamed.map(|release| release.affixes.added_to(name));
        names.find(|name| !self.objects.get(kind, name).is_empty())
    }

    /// Returns what finished manifests need from the cluster.
    pub(super) fn needed(self) -> BTreeSet<String> {
        match self.outside {
            Outside::Cluster(cluster) => cluster.needed,
            Outside::Release { .. } => BTreeSet::new(),
        }
    }
}
