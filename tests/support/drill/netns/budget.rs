//! Decides about evictions by a PodDisruptionBudget, as the eviction API does.

use serde_json::Value;

use crate::drill::cluster::{Eviction, Failure, Outcome};

/// How many pods a budget covers.
#[derive(Debug, Clone, Copy)]
pub(super) struct PodCounts {
    /// `spec.replicas` of their owner.
    pub(super) expected: u32,
    /// Ready pods that are not being deleted.
    pub(super) healthy: u32,
}

/// Decides whether a pod may be evicted. `healthy` says whether the pod itself is healthy.
///
/// An unhealthy pod may be evicted if enough others are healthy (`unhealthyPodEvictionPolicy: IfHealthyBudget`, the default).
pub(super) fn check_eviction(budget: &Value, census: PodCounts, healthy: bool) -> Outcome<Eviction> {
    let required = match (&budget["spec"]["minAvailable"], &budget["spec"]["maxUnavailable"]) {
        (Value::Null, Value::Null) => 0,
        (Value::Null, max) => census.expected.saturating_sub(resolve_count(max, census.expected)?),
        (min, _) => resolve_count(min, census.expected)?,
    };
    let always = budget["spec"]["unhealthyPodEvictionPolicy"] == "AlwaysAllow";
    let allowed = if healthy { census.healthy > required } else { always || census.healthy >= required };
    Ok(if allowed { Eviction::Accepted } else { Eviction::Refused })
}

/// Returns a number, or a percentage of the expected pods. Kubernetes rounds it up for both fields.
fn resolve_count(value: &Value, expected: u32) -> Outcome<u32> {
    let number = match value {
        Value::String(text) => {
            text.strip_suffix('%').and_then(|percent| percent.parse::<u32>().ok()).map(|p| (p * expected).div_ceil(100))
        }
        other => other.as_u64().and_then(|n| u32::try_from(n).ok()),
    };
    number.ok_or_else(|| Failure::new(format!("not a count or percentage: {value}")))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn allows(spec: &Value, expected: u32, healthy: u32) -> bool {
        let census = PodCounts { expected, healthy };
        check_eviction(&json!({ "spec": spec }), census, true).unwrap() == Eviction::Accepted
    }

    #[test]
    fn one_pod_may_go_if_the_others_are_healthy() {
        assert!(allows(&json!({"maxUnavailable": 1}), 3, 3));
        assert!(!allows(&json!({"maxUnavailable": 1}), 3, 2));
        assert!(!allows(&json!({"minAvailable": 3}), 3, 3));
    }

    #[test]
    fn percentages_are_rounded_up() {
        // 34 % of 3 is 1.02: two may be missing.
        assert!(allows(&json!({"maxUnavailable": "34%"}), 3, 2));
        assert!(!allows(&json!({"minAvailable": "67%"}), 3, 3));
    }

    #[test]
    fn an_unhealthy_pod_may_go_if_enough_others_are_healthy() {
        let budget = json!({"spec": {"minAvailable": 2}});
        assert_eq!(check_eviction(&budget, PodCounts { expected: 3, healthy: 2 }, false).unwrap(), Eviction::Accepted);
        assert_eq!(check_eviction(&budget, PodCounts { expected: 3, healthy: 1 }, false).unwrap(), Eviction::Refused);
    }
}
