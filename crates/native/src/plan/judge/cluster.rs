//! Judges the state of the cluster, as far as the old objects show it: pods, PVCs, StorageClasses and partitions.
//!
//! Only objects from an API server count, so rendered manifests give none.

mod claims;
mod classes;
mod pods;

use std::collections::{BTreeMap, HashMap};

use rqchart_core::plan::{Concern, ConsequenceKind, Remedy, Set, SetRole};

use crate::Manifest;
use crate::objects::by_identity;
use crate::objects::views::{ClaimView, ObjectExt as _};
use crate::plan::read::Sides;
use crate::plan::read::members::Members;
use crate::plan::read::normalize::split_ordinal;

pub use classes::{needs_classes, needs_volumes};
pub use pods::unready_reason;

/// Pods or claims with the same name before their ordinal, by that ordinal.
type Series<'a> = BTreeMap<u32, &'a Manifest>;

/// The old objects that come from an API server.
struct Observation<'a> {
    objects: Vec<&'a Manifest>,
    /// The pods and claims that have a status, by kind, namespace, and name without the ordinal.
    series: HashMap<(&'a str, Option<&'a str>, String), Series<'a>>,
    members: Members<'a>,
}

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
    let observed = Observation::new(sides.given, namespace);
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
        let found =
            pods::concerns(&set, &observed).into_iter().chain(claims::concerns(&set, &observed)).chain(partition);
        concerns.extend(found.map(|concern| (new_object, concern)));
    }
    if has_all_classes || classes::were_listed(&observed, new) {
        concerns.extend(classes::concerns(&observed, &live, new));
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
    objects.iter().filter(|object| object.kind == "StatefulSet")
}

impl<'a> Observation<'a> {
    fn new(objects: &'a [Manifest], namespace: Option<&'a str>) -> Self {
        let members = Members::read(objects);
        let objects: Vec<_> = objects.iter().filter(|object| object.is_live()).collect();
        let mut series = HashMap::<_, Series<'_>>::new();
        for object in objects.iter().filter(|object| object.status().is_object()) {
            if let Some((prefix, ordinal)) = split_ordinal(&object.name) {
                let key = (object.kind.as_str(), object.namespace.as_deref().or(namespace), prefix.to_owned());
                series.entry(key).or_default().insert(ordinal, *object);
            }
        }
        Self { objects, series, members }
    }

    /// Returns the pods of a StatefulSet, if any were read.
    fn pods(&self, set: &'a Manifest) -> Option<&Series<'a>> {
        self.series.get(&("Pod", set.namespace.as_deref(), set.name.clone()))
    }

    /// Returns how many pods of a StatefulSet in the cluster have disks, also if they are stopped.
    fn disks(&self, set: &Manifest) -> u32 {
        self.members.count(set).unwrap_or(1)
    }

    /// Returns the claims that a StatefulSet has made from a template for its first pods, with their ordinals.
    fn claims(&self, set: &'a Manifest, template: ClaimView<'_>, pods: u32) -> Vec<(u32, &'a Manifest)> {
        let prefix = format!("{}-{}", template.name(), set.name);
        let claims = self.series.get(&("PersistentVolumeClaim", set.namespace.as_deref(), prefix));
        claims.into_iter().flat_map(|claims| claims.range(..pods)).map(|(ordinal, claim)| (*ordinal, *claim)).collect()
    }
}

impl RunningSet<'_> {
    /// Returns the number of pods after the change. An autoscaler keeps the present one.
    fn new_replicas(&self) -> u32 {
        self.new.replicas.unwrap_or_else(|| self.live.as_set().replicas())
    }
}

fn reference(object: &Manifest) -> String {
    format!("{}/{}", object.kind, object.name)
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

/// Returns the beginning of a text from the cluster, as one line.
fn shortened(text: &str) -> String {
    const MAX_CHARACTERS: usize = 160;
    let mut characters = text.trim().chars().map(|it| if it.is_control() { ' ' } else { it });
    let start: String = characters.by_ref().take(MAX_CHARACTERS).collect();
    if characters.next().is_some() { format!("{start}…") } else { start }
}

#[cfg(test)]
mod tests;
