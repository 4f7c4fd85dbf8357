//! Judges the state of the cluster, as far as the old objects show it: pods, PVCs, StorageClasses and partitions.
//!
//! Only objects from an API server count, so rendered manifests give none.

mod claims;
mod classes;
mod fitting_claims;
mod pods;

use std::collections::HashMap;

use rqchart_core::internal::plan::{Concern, ConsequenceKind, Remedy, Set, SetRole};

use crate::Manifest;
use crate::objects::by_identity;
use crate::objects::views::ObjectExt as _;
use crate::plan::read::Sides;
use crate::plan::read::cluster::{Observation, Series};
use crate::plan::read::readiness::shortened;

pub use classes::{needs_classes, needs_volumes};
pub(super) use fitting_claims::mark_fitting_claims;

/// A StatefulSet of this chart that runs in the cluster, and is among the new objects.
struct RunningSet<'a> {
    /// The object as the server has it.
    live: &'a Manifest,
    old: &'a Set,
    new: &'a Set,
    new_object: &'a Manifest,
}

/// Returns the concerns, each with the new object that it is about.
pub(super) fn concerns<'a>(sides: &'a Sides<'_>) -> Vec<(&'a Manifest, Concern)> {
    let ([old, new], namespace, has_all_classes) = (sides.objects(), sides.namespace, sides.options.has_all_classes);
    let observed = &sides.cluster;
    if observed.objects.is_empty() && !has_all_classes {
        return Vec::new();
    }
    let live: HashMap<_, _> = observed.objects.iter().map(|object| (object.identity(namespace), *object)).collect();
    let old_objects = by_identity(old);
    let old_sets: HashMap<_, _> = sets(old).map(|set| set.identity(None)).zip(&sides.old.state.sets).collect();
    let mut concerns = Vec::new();
    for (new_object, new) in sets(new).zip(&sides.new.state.sets) {
        let identity = new_object.identity(None);
        let (Some(live), Some(old)) = (live.get(&identity), old_sets.get(&identity)) else { continue };
        if old.role == SetRole::Other {
            continue;
        }
        let set = RunningSet { live, old, new, new_object };
        let partition = old_objects.get(&identity).and_then(|old| partition_left(live, old, new_object));
        let found = pods::concerns(&set, observed).into_iter().chain(claims::concerns(&set, observed)).chain(partition);
        concerns.extend(found.map(|concern| (new_object, concern)));
    }
    if has_all_classes || classes::were_listed(observed, new) {
        // A manifest on the old side stands for an object that has its volumes.
        let is_unchanged = |object: &Manifest| {
            let identity = object.identity(None);
            !live.contains_key(&identity) && old_objects.get(&identity).is_some_and(|old| old.object == object.object)
        };
        concerns
            .extend(classes::concerns(observed, &live, new).into_iter().filter(|(object, _)| !is_unchanged(object)));
    }
    concerns
}

/// Returns a concern if a StatefulSet has a partition that applying the new one leaves in place.
///
/// `old` is `live` with only the fields that the new object or the last apply sets.
fn partition_left(live: &Manifest, old: &Manifest, new: &Manifest) -> Option<Concern> {
    let partition =
        live.as_set().partition().filter(|partition| *partition > 0 && old.as_set().partition().is_none())?;
    let effect = if new.as_set().is_rolling() {
        format!("Applying them leaves it in place, so pods below {}-{partition} get no update", live.name)
    } else {
        "Kubernetes refuses updateStrategy.type OnDelete while it is there".to_owned()
    };
    let message = format!("the partition {partition} was set in the cluster, and not by the manifests. {effect}");
    let object = format!("StatefulSet/{}", live.name);
    Some(Concern::new(ConsequenceKind::PartitionLeft, object, message, Remedy::RemovePartition))
}

fn sets(objects: &[Manifest]) -> impl Iterator<Item = &Manifest> {
    objects.iter().filter(|object| object.is_kind("StatefulSet"))
}

impl RunningSet<'_> {
    /// Returns the number of pods after the change. An autoscaler keeps the present one.
    fn new_replicas(&self) -> u32 {
        self.new.replicas.unwrap_or_else(|| self.live.as_set().replicas())
    }
}

fn reference(object: &Manifest) -> String {
    object.reference().to_string()
}

/// Returns one text for objects and their states, in which objects with the same state are listed together: `a, b (missing); c (…)`.
fn listed<'n>(states: impl IntoIterator<Item = (&'n str, &'n str)>) -> String {
    let (mut groups, mut positions) = (Vec::<(Vec<&str>, &str)>::new(), HashMap::new());
    for (name, state) in states {
        let at = *positions.entry(state).or_insert_with(|| {
            groups.push((Vec::new(), state));
            groups.len() - 1
        });
        groups[at].0.push(name);
    }
    groups.iter().map(|(names, state)| format!("{} ({state})", names.join(", "))).collect::<Vec<_>>().join("; ")
}

#[cfg(test)]
mod tests;
