//! Updates of StatefulSets that have stopped or are held back, by what an API server shows.

use std::collections::HashMap;

use rqchart_core::plan::{Concern, ConsequenceKind, Remedy};
use serde_json::Value;

use crate::Manifest;
use crate::objects::Identity;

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
pub(super) fn stopped_at(set: &Manifest) -> Option<String> {
    let number = |pointer: &str| set.object.pointer(pointer).and_then(Value::as_u64);
    let replicas = number("/spec/replicas").unwrap_or(1);
    // A server leaves out numbers that are 0.
    let (ready, updated) =
        (number("/status/readyReplicas").unwrap_or(0), number("/status/updatedReplicas").unwrap_or(0));
    let (current, next) = (set.text("/status/currentRevision")?, set.text("/status/updateRevision")?);
    let has_stopped =
        is_ordered(set) && is_rolling(set) && current != next && ready < replicas && (1..=replicas).contains(&updated);
    has_stopped.then(|| format!("{}-{}", set.name, replicas - updated))
}

pub(super) fn is_ordered(set: &Manifest) -> bool {
    set.text("/spec/podManagementPolicy").unwrap_or("OrderedReady") == "OrderedReady"
}

fn is_rolling(set: &Manifest) -> bool {
    set.text("/spec/updateStrategy/type").unwrap_or("RollingUpdate") == "RollingUpdate"
}

/// Returns a concern if a StatefulSet has a partition that applying the new one leaves in place.
///
/// `old` is `live` with only the fields that the new object or the last apply sets.
pub(super) fn partition_left(live: &Manifest, old: &Manifest, new: &Manifest) -> Option<Concern> {
    const PARTITION: &str = "/spec/updateStrategy/rollingUpdate/partition";
    let partition = live.object.pointer(PARTITION)?.as_u64().filter(|partition| *partition > 0)?;
    if old.object.pointer(PARTITION).is_some() {
        return None;
    }
    let effect = if is_rolling(new) {
        format!("Applying them leaves it in place, so pods below {}-{partition} get no update", live.name)
    } else {
        "Kubernetes refuses updateStrategy.type OnDelete while it is there".to_owned()
    };
    let message = format!("the partition {partition} was set in the cluster, and not by the manifests. {effect}");
    let object = format!("StatefulSet/{}", live.name);
    Some(Concern::new(ConsequenceKind::PartitionLeft, object, message, Remedy::RemovePartition))
}
