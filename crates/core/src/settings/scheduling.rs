//! Which nodes the pods run on, and how many can be evicted at once.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Int, LabelValue, QualifiedName, TaintKey};

/// Whether pods run on separate nodes and in separate zones.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct AntiAffinity {
    /// Whether to run pods on separate nodes.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "scheduling", "effect": "roll" }))]
    pub host: Spread,
    /// Whether to run pods in separate zones (`topology.kubernetes.io/zone`), at most one in each. topologySpreadConstraints already distributes them evenly.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "scheduling", "effect": "roll" }))]
    pub zone: Spread,
}

impl Default for AntiAffinity {
    fn default() -> Self {
        Self { host: Spread::Soft, zone: Spread::None }
    }
}

/// How strictly pods are kept apart.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Spread {
    /// They aren't.
    None,
    /// If possible.
    #[default]
    Soft,
    /// Always. A pod that finds no place of its own stays Pending.
    Hard,
}

/// Spreads the pods evenly over zones, nodes or another group of nodes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct TopologySpread {
    /// The node label that defines the groups, such as `topology.kubernetes.io/zone`.
    pub topology_key: QualifiedName,
    /// By how many pods two groups may differ.
    #[serde(default = "default_max_skew")]
    pub max_skew: Int<1, 999>,
    /// What happens to a pod that would break this rule.
    #[serde(default)]
    pub when_unsatisfiable: WhenUnsatisfiable,
    /// The minimum number of groups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_domains: Option<Int<1, 999>>,
    /// Whether to count only nodes that nodeSelector and affinity allow. Without it, Honor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node_affinity_policy: Option<NodePolicy>,
    /// Whether to count only nodes whose taints are tolerated. Without it, Ignore.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node_taints_policy: Option<NodePolicy>,
    /// Pod labels that must be equal too. With `controller-revision-hash`, each version of the pods is spread by itself.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub match_label_keys: Vec<QualifiedName>,
}

impl TopologySpread {
    /// Returns the default: evenly over zones, if possible.
    pub(super) fn over_zones() -> Vec<Self> {
        vec![Self {
            topology_key: QualifiedName::known("topology.kubernetes.io/zone"),
            max_skew: default_max_skew(),
            when_unsatisfiable: WhenUnsatisfiable::ScheduleAnyway,
            min_domains: None,
            node_affinity_policy: None,
            node_taints_policy: None,
            match_label_keys: Vec::new(),
        }]
    }
}

/// Whether to count only nodes on which the pods can run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum NodePolicy {
    /// Only these.
    Honor,
    /// All nodes.
    Ignore,
}

fn default_max_skew() -> Int<1, 999> {
    Int::known::<1>()
}

/// What happens to a pod that would break the rule.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum WhenUnsatisfiable {
    /// It stays Pending.
    DoNotSchedule,
    /// It runs where it breaks the rule least.
    #[default]
    ScheduleAnyway,
}

/// A taint that the pods tolerate.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Toleration {
    /// The taint's key. Without it and with operator Exists, all taints match.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<TaintKey>,
    /// How the taint's value is compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operator: Option<TolerationOperator>,
    /// The taint's value.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<LabelValue>,
    /// The taint's effect. Without it, all effects match.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub effect: Option<TaintEffect>,
    /// For NoExecute: how long a pod may stay on the node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub toleration_seconds: Option<Int<0, 2_147_483_647>>,
}

/// How the taint's value is compared.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum TolerationOperator {
    /// Any value matches.
    Exists,
    /// Only this value matches.
    #[default]
    Equal,
}

/// The effect of a taint.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum TaintEffect {
    /// No new pods run on the node.
    #[default]
    NoSchedule,
    /// New pods avoid the node.
    PreferNoSchedule,
    /// No new pods run on the node, and running ones are evicted.
    NoExecute,
}

/// How many pods can be evicted at once, for example by a node drain.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct DisruptionBudget {
    /// How many pods may be unavailable. null, with minAvailable null too, means one if enough voters remain, otherwise none.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "scheduling", "effect": "none", "unit": "pods" }))]
    pub max_unavailable: Option<Int<0, 999>>,
    /// How many pods must stay available. Use it instead of maxUnavailable.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "scheduling", "effect": "none", "unit": "pods" }))]
    pub min_available: Option<Int<0, 999>>,
    /// Whether pods that aren't Ready can be evicted at any time.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "scheduling", "effect": "none" }))]
    pub unhealthy_pod_eviction_policy: EvictionPolicy,
}

/// When pods that aren't Ready can be evicted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum EvictionPolicy {
    /// Only while enough others are Ready: a voter that is catching up still counts for the quorum.
    #[default]
    IfHealthyBudget,
    /// Always, so a drain never waits for a pod that is crash-looping.
    AlwaysAllow,
}
