//! Updates of StatefulSets that have stopped, by what an API server shows.

use std::collections::HashMap;

use crate::Manifest;
use crate::objects::Identity;
use crate::objects::views::ObjectExt as _;

/// Returns for each StatefulSet whose update has stopped the pod at which it did. `namespace` is that of objects without one.
pub(crate) fn stopped_updates<'a>(
    objects: &'a [Manifest],
    namespace: Option<&'a str>,
) -> HashMap<Identity<'a>, String> {
    let sets = objects.iter().filter(|object| object.is_kind("StatefulSet"));
    sets.filter_map(|set| Some((set.identity(namespace), stopped_at(set)?))).collect()
}

/// Returns the pod that was updated last, if it isn't Ready and others wait for it.
///
/// That is final with the policy `OrderedReady`, the default: the controller changes no pod before all of them are Ready, also
/// not the broken one.
pub(crate) fn stopped_at(object: &Manifest) -> Option<String> {
    let set = object.as_set();
    let (replicas, updated) = (u64::from(set.replicas()), set.status()["updatedReplicas"].as_u64()?);
    let is_updating = set.status()["currentRevision"].as_str()? != set.update_revision()?;
    let is_blocked = set.is_ordered() && set.is_rolling() && set.ready_replicas() < set.replicas();
    let has_stopped = is_updating && is_blocked && (1..=replicas).contains(&updated);
    has_stopped.then(|| format!("{}-{}", object.name, replicas - updated))
}
