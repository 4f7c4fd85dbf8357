//! What finished manifests need from the cluster: objects that they use but don't contain.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{Checker, Outside};
use crate::objects::{Manifest, text};
use crate::render::rendered_release::RenderedRelease;

/// The cluster that finished manifests are for. Nothing but these manifests is known about it.
pub(super) struct Cluster<'a> {
    /// The releases among the manifests, by the name that their voters' StatefulSet has here.
    pub(super) releases: BTreeMap<String, RenderedRelease<'a>>,
    /// The names that the voters' StatefulSets were rendered with, and whether kustomize has changed them.
    pub(super) rendered_names: BTreeSet<(String, bool)>,
    /// Objects that must exist already, such as `Secret/users`.
    pub(super) needed: BTreeSet<String>,
    _is_supported: Supported,
}

#[cfg(feature = "finished")]
type Supported = ();

/// Without the feature, this type has no values, so there can be no `Cluster`, and the compiler leaves out all code for it.
#[cfg(not(feature = "finished"))]
type Supported = std::convert::Infallible;

fn supported() -> Supported {
    #[cfg(not(feature = "finished"))]
    panic!("this needs the feature `finished` of the package rqchart");
}

/// Fields of pods that name another object: the field, the key of the name in it, and the kind.
const REFERENCES: &[(&str, &str, &str)] = &[
    ("configMap", "name", "ConfigMap"),
    ("configMapRef", "name", "ConfigMap"),
    ("configMapKeyRef", "name", "ConfigMap"),
    ("secret", "secretName", "Secret"), // in volumes
    ("secret", "name", "Secret"),       // in projected volumes
    ("secretRef", "name", "Secret"),
    ("secretKeyRef", "name", "Secret"),
    ("imagePullSecrets", "name", "Secret"),
    ("persistentVolumeClaim", "claimName", "PersistentVolumeClaim"),
];

impl<'a> Cluster<'a> {
    pub(super) fn new(manifests: &'a [Manifest]) -> Self {
        let config_maps = manifests.iter().filter(|manifest| manifest.kind == "ConfigMap");
        let releases: BTreeMap<_, _> =
            config_maps.filter_map(RenderedRelease::find).map(|release| (release.voters(), release)).collect();
        let rendered_names = releases.values().map(|it| (it.env.set.to_owned(), !it.affixes.is_empty())).collect();
        Self { releases, rendered_names, needed: BTreeSet::new(), _is_supported: supported() }
    }
}

impl Checker<'_> {
    /// Checks the objects that finished pods need to start.
    pub(super) fn check_needed_objects(&mut self, manifest: &Manifest, pod: &Value) {
        let mut references = Vec::new();
        collect_references("", &pod["spec"], &mut references);
        let account = text(pod, "/spec/serviceAccountName").filter(|name| *name != "default");
        references.extend(account.map(|name| ("ServiceAccount", name)));
        references.extend(text(pod, "/spec/subdomain").map(|name| ("Service", name)));
        for (kind, name) in references {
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

/// Collects the kinds and names of all objects that a part of a pod refers to. `key` is the field that contains it.
fn collect_references<'v>(key: &str, value: &'v Value, found: &mut Vec<(&'static str, &'v str)>) {
    match value {
        Value::Array(list) => list.iter().for_each(|entry| collect_references(key, entry, found)),
        Value::Object(fields) => {
            if fields.get("optional") != Some(&Value::Bool(true)) {
                let known = REFERENCES.iter().filter(|(field, ..)| *field == key);
                found.extend(known.filter_map(|(_, name, kind)| Some((*kind, fields.get(*name)?.as_str()?))));
            }
            fields.iter().for_each(|(key, value)| collect_references(key, value, found));
        }
        _ => {}
    }
}
