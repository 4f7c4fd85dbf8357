//! Disruption budgets: how many pods a node drain may evict at once.

use schemars::JsonSchema;
use serde::Serialize;

use super::Cluster;
use crate::settings::{EvictionPolicy, ReaderBudget, Share, Values};

/// A PodDisruptionBudget.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Budget {
    /// `maxUnavailable` or `minAvailable`. It has both only if values set both, which a rule reports.
    pub limits: Vec<Limit>,
    /// Whether pods that aren't Ready may be evicted in any case.
    pub unhealthy_pod_eviction_policy: EvictionPolicy,
}

impl Budget {
    /// Resolves the budget of the voters' set; returns `None` if there is none.
    ///
    /// By default one pod may be evicted at a time, or none if the voters can't lose one. The limit counts all pods, not
    /// only voters. It is `maxUnavailable`, because a fixed `minAvailable` would be wrong after `kubectl scale`. A single
    /// pod has no default budget: that would only block drains forever, and restarting the pod is an outage anyway.
    pub(super) fn for_voters(values: &Values, cluster: &Cluster) -> Option<Self> {
        let settings = values.pod_disruption_budget.as_ref()?;
        let limits = [settings.max_unavailable, settings.min_available].map(|pods| Some(Amount::Pods(pods?.get())));
        if limits == [None, None] && cluster.replicas == 1 {
            return None;
        }
        Some(Self::new(limits, cluster.tolerated_losses.min(1), settings.unhealthy_pod_eviction_policy))
    }

    /// Resolves the budget of the reader pool. By default one reader may be evicted at a time: the quorum needs none of
    /// them, but clients need the others.
    pub(super) fn for_readers(settings: &ReaderBudget) -> Self {
        let limits = [&settings.max_unavailable, &settings.min_available].map(|it| it.as_ref().map(Amount::from_share));
        Self::new(limits, 1, settings.unhealthy_pod_eviction_policy)
    }

    /// Takes `maxUnavailable` and `minAvailable`. Without either, `default` pods may be unavailable.
    fn new(amounts: [Option<Amount>; 2], default: u32, unhealthy_pod_eviction_policy: EvictionPolicy) -> Self {
        let amounts = if amounts == [None, None] { [Some(Amount::Pods(default.into())), None] } else { amounts };
        let fields = [MAX_UNAVAILABLE, "minAvailable"].into_iter().zip(amounts);
        let limits = fields.filter_map(|(field, pods)| Some(Limit { field, pods: pods? })).collect();
        Self { limits, unhealthy_pod_eviction_policy }
    }
}

const MAX_UNAVAILABLE: &str = "maxUnavailable";

/// One limit of a disruption budget.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Limit {
    /// Kubernetes' name of the field: `maxUnavailable` or `minAvailable`.
    pub field: &'static str,
    /// The number or percentage of pods.
    pub pods: Amount,
}

impl Limit {
    /// Returns how many of `replicas` pods may be evicted at once, or `None` if the limit is a percentage.
    ///
    /// The result is negative if `minAvailable` is higher than `replicas`.
    pub fn away(&self, replicas: i64) -> Option<i64> {
        let Amount::Pods(pods) = self.pods else { return None };
        Some(if self.field == MAX_UNAVAILABLE { pods.min(replicas) } else { replicas - pods })
    }

    /// Whether no pod may ever be evicted. Of percentages, only 0% and 100% are recognized.
    pub fn keeps_all(&self, replicas: i64) -> bool {
        match &self.pods {
            Amount::Pods(_) => self.away(replicas).is_some_and(|evictable| evictable <= 0),
            Amount::Share(share) => share == if self.field == MAX_UNAVAILABLE { "0%" } else { "100%" },
        }
    }
}

/// A number or percentage of pods.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum Amount {
    /// A number of pods.
    Pods(i64),
    /// A percentage, such as `25%`.
    Share(String),
}

impl Amount {
    fn from_share(share: &Share) -> Self {
        share.as_str().parse().map_or_else(|_| Self::Share(share.to_string()), Self::Pods)
    }
}
