//! Updates of StatefulSets that have stopped or are held back, by what an API server shows.

use std::collections::HashMap;

use rqchart_core::plan::{Concern, ConsequenceKind, Remedy};

use crate::Manifest;
use crate::objects::Identity;
use crate::objects::views::ObjectExt as _;

/// Returns for each StatefulSet whose update has stopped the pod at which it did. `namespace` is that of objects without one.
pub(super) fn stopped_updates<'a>(
    objects: &'a [Manifest],
    namespace: Option<&'a str>,
) -> HashMap<Identity<'a>, String> {
    let sets = objects.iter().filter(|object| object.kind == "StatefulSet");
    sets.filter_map(|set| Some((set.identity(namespace), stopped_at(set)?))).collect()
}

/// Returns the pod that was updated last, if it isn't Ready and others wait for it.
///
/// That is final with the policy `OrderedReady`, the default: the controller changes no pod before all of them are Ready, also
/// not the broken one.
pub(super) fn stopped_at(object: &Manifest) -> Option<String> {
    let set = object.as_set();
    let (replicas, updated) = (u64::from(set.replicas()), set.status()["updatedReplicas"].as_u64()?);
    let is_updating = set.status()["currentRevision"].as_str()? != set.update_revision()?;
    let is_blocked = set.is_ordered() && set.is_rolling() && set.ready_replicas() < set.replicas();
    let has_stopped = is_updating && is_blocked && (1..=replicas).contains(&updated);
    has_stopped.then(|| format!("{}-{}", object.name, replicas - updated))
}

/// Returns a concern if a StatefulSet has a partition that applying the new one leaves in place.
///
/// `old` is `live` with only the fields that the new object or the last apply sets.
pub(super) fn partition_left(live: &Manifest, old: &Manifest, new: &Manifest) -> Option<Concern> {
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
