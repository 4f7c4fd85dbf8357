//! Reads which StatefulSets a cluster had when a plan was made from its objects.

use rqchart_core::internal::PlannedSet;

use super::sets;
use crate::Manifest;
use crate::objects::release_namespace;
use crate::objects::views::ObjectExt as _;
use crate::releases::running::is_database;

/// Returns the databases among the old objects, and the new StatefulSets that the cluster lacks.
///
/// Rendered manifests say nothing about a cluster, so they give none. `is_from_cluster` is for a cluster without any old object.
pub(in crate::plan) fn planned_sets(old: &[Manifest], new: &[Manifest], is_from_cluster: bool) -> Vec<PlannedSet> {
    let is_set = |object: &&Manifest| object.is_kind("StatefulSet");
    let exists = |set: &Manifest| !set.uid().is_empty();
    if !(is_from_cluster || old.iter().filter(is_set).any(exists)) {
        return Vec::new();
    }
    let namespace = release_namespace(new).or(release_namespace(old));
    let has = |objects: &[Manifest], set: &Manifest| {
        objects.iter().filter(is_set).any(|other| other.identity(namespace) == set.identity(namespace))
    };
    let planned = |set: &Manifest, uid, generation| PlannedSet {
        namespace: set.namespace.clone(),
        name: set.name.clone(),
        uid,
        generation,
    };
    let found = old.iter().filter(is_set).zip(sets::read(old).sets);
    let found = found.filter(|(set, _)| exists(set) && (is_database(set) || has(new, set))).map(|(set, facts)| {
        // An autoscaler changes the generation at any time.
        let generation = facts.replicas.and(set.metadata()["generation"].as_u64());
        planned(set, Some(set.uid().to_owned()), generation)
    });
    let missing = new.iter().filter(is_set).filter(|set| !has(old, set)).map(|set| planned(set, None, None));
    found.chain(missing).collect()
}
