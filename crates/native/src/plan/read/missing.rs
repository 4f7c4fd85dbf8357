//! Objects that a plan depends on, but that are not among those it was given.

use std::collections::{HashMap, HashSet};
use std::fmt;

use rqchart_core::internal::plan::quoted;

use crate::Manifest;
use crate::objects::release_namespace;
use crate::releases::rendered_release::RenderedRelease;
use crate::releases::running::scripts_of;

/// An object without which a plan would be wrong.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissingObject {
    /// The namespace, if it is known.
    pub namespace: Option<String>,
    /// The name of the ConfigMap.
    pub name: String,
    /// The StatefulSet that uses it.
    pub set: String,
    /// Where the StatefulSet comes from: [`Manifest::template`].
    pub source: String,
}

/// Returns the ConfigMaps with the scripts of this chart's StatefulSets, unless they are among the objects. They say which pods
/// vote. `kubectl get all` leaves them out.
pub fn missing_objects(objects: &[Manifest]) -> Vec<MissingObject> {
    let release = release_namespace(objects);
    let config_maps: HashSet<_> = objects
        .iter()
        .filter(|it| it.is_kind("ConfigMap"))
        .map(|it| (namespace_of(it, release), it.name.as_str()))
        .collect();
    let missing = |set: &Manifest| {
        let key = (namespace_of(set, release), scripts_of(set)?);
        (!config_maps.contains(&key)).then(|| MissingObject {
            namespace: key.0,
            name: key.1.to_owned(),
            set: set.name.clone(),
            source: set.template.clone(),
        })
    };
    objects.iter().filter(|object| object.is_kind("StatefulSet")).filter_map(missing).collect()
}

/// A StatefulSet that isn't among the objects, although the scripts of its pods are.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissingSet {
    /// The namespace, if it is known.
    pub namespace: Option<String>,
    /// The name of the StatefulSet.
    pub name: String,
    /// The ConfigMap with its scripts.
    pub config_map: String,
    /// Where the ConfigMap comes from: [`Manifest::template`].
    pub source: String,
}

/// Returns the StatefulSets whose scripts are among the objects of a running release, but not they themselves. Without them a plan
/// would take the running cluster for a new one.
pub fn missing_sets(objects: &[Manifest]) -> Vec<MissingSet> {
    let namespace = release_namespace(objects);
    let mut users = HashMap::<_, Vec<_>>::new();
    for set in objects.iter().filter(|object| object.is_kind("StatefulSet")) {
        if let Some(scripts) = scripts_of(set) {
            users.entry((namespace_of(set, namespace), scripts)).or_default().push(set.name.as_str());
        }
    }
    let missing = |map: &Manifest| {
        let release = RenderedRelease::find(map)?;
        let (namespace, readers) = (namespace_of(map, namespace), release.readers());
        // The readers use the same scripts.
        let is_used = |names: &Vec<&str>| names.iter().any(|name| Some(*name) != readers.as_deref());
        (!users.get(&(namespace.clone(), map.name.as_str())).is_some_and(is_used)).then(|| MissingSet {
            namespace,
            name: release.voters(),
            config_map: map.name.clone(),
            source: map.template.clone(),
        })
    };
    objects.iter().filter(|object| object.is_kind("ConfigMap")).filter_map(missing).collect()
}

/// Returns the namespace of an object. `release` is that of objects without one.
fn namespace_of(manifest: &Manifest, release: Option<&str>) -> Option<String> {
    manifest.namespace.as_deref().or(release).map(str::to_owned)
}

fn get_command(namespace: Option<&String>, object: &str) -> String {
    let flag = namespace.map_or_else(String::new, |namespace| format!(" -n {}", quoted(namespace)));
    format!("kubectl get{flag} {} -o yaml", quoted(object))
}

impl fmt::Display for MissingSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { namespace, name, config_map, source } = self;
        let command = get_command(namespace.as_ref(), &format!("statefulset/{name}"));
        write!(
            f,
            "{source} has ConfigMap/{config_map} but not its StatefulSet/{name}, which says which pods run. Add the output of: \
             {command}. If that StatefulSet was deleted, remove the ConfigMap from {source}"
        )
    }
}

impl fmt::Display for MissingObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { namespace, name, set, source } = self;
        let command = get_command(namespace.as_ref(), &format!("configmap/{name}"));
        write!(
            f,
            "{source} has StatefulSet/{set} but not its ConfigMap/{name}, which says which pods vote. Add the output of: {command}"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Target, render};

    #[test]
    fn scripts_without_the_voters_are_noticed_beside_readers_and_other_releases() {
        let rendered = |namespace| render("readers: {replicas: 2}", &Target::new("rqdb", namespace)).unwrap().objects();
        let (mut old, other) = (rendered("a"), rendered("b"));
        assert_eq!(missing_sets(&[old.clone(), other.clone()].concat()), []);
        old.retain(|object| object.kind != "StatefulSet" || object.name != "rqdb");
        let found = missing_sets(&[old, other].concat());
        assert_eq!(found.len(), 1);
        assert_eq!((found[0].namespace.as_deref(), found[0].name.as_str()), (Some("a"), "rqdb"));
    }
}
