//! On which nodes pods run, and how strongly they keep apart.

use serde::Serialize;

use crate::settings::{Labels, Object, Spread, Toleration, TopologySpread, Values};

/// The fields of a pod template that decide on which nodes pods run.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Scheduling {
    /// The affinity from values, which replaces the anti-affinity below.
    #[serde(skip)] // templates get one affinity, made of these three fields
    pub affinity: Option<Object>,
    /// Node labels, such as the zone: pods never run on two nodes with the same value.
    #[serde(skip)]
    pub required: Vec<&'static str>,
    /// Node labels for which the scheduler avoids that where it can.
    #[serde(skip)]
    pub preferred: Vec<PreferredPlace>,
    /// Constraints that spread pods evenly over nodes or zones.
    pub topology_spread: Vec<TopologySpread>,
    /// Labels that a node must have.
    pub node_selector: Labels,
    /// Taints that the pods tolerate.
    pub tolerations: Vec<Toleration>,
    /// The pods' PriorityClass.
    pub priority_class_name: Option<String>,
}

/// A node label of which pods should have different values, if possible.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct PreferredPlace {
    /// The node label.
    pub topology_key: &'static str,
    /// The scheduler's weight for it, up to 100.
    pub weight: u32,
}

impl Scheduling {
    pub(super) fn resolve(values: &Values) -> Self {
        // Zones weigh more, because losing a zone means losing all of its nodes.
        let places = [
            (PreferredPlace { topology_key: "topology.kubernetes.io/zone", weight: 100 }, values.anti_affinity.zone),
            (PreferredPlace { topology_key: "kubernetes.io/hostname", weight: 50 }, values.anti_affinity.host),
        ];
        let places_with = |strength| {
            let is_replaced = values.affinity.is_some();
            let places = places.into_iter().filter(move |(_, spread)| !is_replaced && *spread == strength);
            places.map(|(place, _)| place)
        };
        Self {
            affinity: values.affinity.clone(),
            required: places_with(Spread::Hard).map(|place| place.topology_key).collect(),
            preferred: places_with(Spread::Soft).collect(),
            topology_spread: values.topology_spread_constraints.clone(),
            node_selector: values.node_selector.clone(),
            tolerations: values.tolerations.clone(),
            priority_class_name: values.priority_class_name.as_ref().map(ToString::to_string),
        }
    }
}
