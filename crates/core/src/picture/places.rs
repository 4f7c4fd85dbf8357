//! Nodes and zones for the drawing of a pod set.
//!
//! The drawing shows how the scheduler would place the pods on the fewest nodes and zones that the set's `antiAffinity`
//! and `topologySpreadConstraints` need:
//!
//! - Nodes: one for each pod, or one for all pods of a zone if nothing keeps them apart.
//! - Zones: three, as most regions have, or more if a constraint needs more; one if nothing spreads pods over zones.
//!
//! Each set is placed on its own, so a reader may be drawn on a voter's node. Constraints on other node labels, `affinity`,
//! node selectors, taints and full nodes aren't considered.

use super::Separation;
use crate::settings::{Spread, TopologySpread, WhenUnsatisfiable};
use crate::topology::PodSet;

/// The node label with the node's name.
pub(super) const HOST: &str = "kubernetes.io/hostname";
/// The node label with the zone.
pub(super) const ZONE: &str = "topology.kubernetes.io/zone";
/// The number of zones in most regions.
const DEFAULT_ZONES: usize = 3;

/// Where the pods of a set are drawn.
pub(super) struct Places {
    pub(super) separation: Separation,
    zones: usize,
}

impl Places {
    pub(super) fn of(set: &PodSet) -> Self {
        let separation = Separation { host: spread(set, HOST), zone: spread(set, ZONE) };
        let zones = if separation.zone == Spread::None {
            1
        } else if set.pod.scheduling.required.contains(&ZONE) {
            set.members.len().max(1)
        } else {
            let min_domains =
                constraints(set, ZONE).filter_map(|constraint| usize::try_from(constraint.min_domains?.get()).ok());
            min_domains.fold(DEFAULT_ZONES, usize::max)
        };
        Self { separation, zones }
    }

    /// Returns the names of a pod's zone and node. Nodes are numbered in each zone: `b2` is the second node of zone `b`.
    pub(super) fn zone_and_node(&self, index: usize) -> (String, String) {
        let zone = letters(index % self.zones);
        let number = if self.separation.host == Spread::None { 1 } else { index / self.zones + 1 };
        let node = format!("{zone}{number}");
        (zone, node)
    }
}

fn constraints<'a>(set: &'a PodSet, topology_key: &'a str) -> impl Iterator<Item = &'a TopologySpread> {
    let constraints = set.pod.scheduling.topology_spread.iter();
    constraints.filter(move |constraint| constraint.topology_key.as_str() == topology_key)
}

/// Returns how strongly the pods of a set keep apart in terms of a node label.
fn spread(set: &PodSet, topology_key: &str) -> Spread {
    let scheduling = &set.pod.scheduling;
    let is_required = |constraint: &TopologySpread| constraint.when_unsatisfiable == WhenUnsatisfiable::DoNotSchedule;
    if scheduling.required.contains(&topology_key) || constraints(set, topology_key).any(is_required) {
        Spread::Hard
    } else if scheduling.preferred.iter().any(|place| place.topology_key == topology_key)
        || constraints(set, topology_key).next().is_some()
    {
        Spread::Soft
    } else {
        Spread::None
    }
}

/// Returns `a` to `z`, then `aa`, `ab` and so on.
fn letters(index: usize) -> String {
    let last = char::from(b"abcdefghijklmnopqrstuvwxyz"[index % 26]);
    let prefix = if index < 26 { String::new() } else { letters(index / 26 - 1) };
    format!("{prefix}{last}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zones_are_named_like_columns_of_a_spreadsheet() {
        assert_eq!([0, 25, 26, 27, 701, 702].map(letters), ["a", "z", "aa", "ab", "zz", "aaa"]);
    }
}
