//! Rules about disruption budgets.

use crate::diagnostic::{Code, Finding, Report};
use crate::topology::{Amount, Budget, Limit, Topology};

const VOTERS: &str = "/podDisruptionBudget";
const READERS: &str = "/readers/podDisruptionBudget";

/// Returns the only limit of a budget. A budget with two limits is reported by [`both_limits`].
fn only_limit(budget: Option<&Budget>) -> Option<&Limit> {
    match budget?.limits.as_slice() {
        [limit] => Some(limit),
        _ => None,
    }
}

pub(super) fn both_limits(topology: &Topology, findings: &mut Vec<Finding>) {
    let readers = topology.readers.as_ref().and_then(|set| set.budget.as_ref());
    for (budget, path) in [(topology.voters.budget.as_ref(), VOTERS), (readers, READERS)] {
        if budget.is_some_and(|budget| budget.limits.len() > 1) {
            let message = "minAvailable can't be combined with maxUnavailable";
            findings.error(Code::DisruptionUnsafe, format!("{path}/minAvailable"), message).hint("keep one of them");
        }
    }
}

/// Kubernetes keeps a number of pods in 32 bits. The schema already limits that of the voters.
pub(super) fn range(topology: &Topology, findings: &mut Vec<Finding>) {
    let budget = topology.readers.as_ref().and_then(|set| set.budget.as_ref());
    for limit in budget.iter().flat_map(|budget| &budget.limits) {
        if matches!(limit.pods, Amount::Pods(pods) if pods > i64::from(i32::MAX)) {
            let path = format!("{READERS}/{}", limit.field);
            findings
                .error(Code::OutOfRange, path, "Kubernetes refuses such a large number")
                .hint("write a number of pods, or a percentage");
        }
    }
}

/// A node drain must never stop the cluster.
pub(super) fn quorum(topology: &Topology, findings: &mut Vec<Finding>) {
    let (replicas, losses) = (i64::from(topology.cluster.replicas), i64::from(topology.cluster.tolerated_losses));
    let Some(limit) = only_limit(topology.voters.budget.as_ref()) else { return };
    let Some(evictable) = limit.away(replicas) else { return };
    if evictable > losses && replicas > 1 {
        let message =
            format!("a drain may evict {evictable} pods at once, but the cluster tolerates the loss of {losses}");
        let hint = "remove it to use a safe default";
        findings.error(Code::DisruptionUnsafe, format!("{VOTERS}/{}", limit.field), message).hint(hint);
    }
}

/// Warns if no pod may ever be evicted. Two voters are an exception: they can't lose one, so the default is the same.
pub(super) fn blocked_drains(topology: &Topology, findings: &mut Vec<Finding>) {
    let cluster = &topology.cluster;
    let voters = (&topology.voters, VOTERS, i64::from(cluster.replicas));
    let voters = (cluster.replicas == 1 || cluster.tolerated_losses > 0).then_some(voters);
    let readers = topology.readers.as_ref().map(|set| {
        let max_replicas = topology.autoscaler.as_ref().map(|autoscaler| autoscaler.max_replicas);
        (set, READERS, max_replicas.unwrap_or_else(|| set.replicas.unwrap_or_default().into()))
    });
    for (set, path, replicas) in voters.into_iter().chain(readers) {
        if let Some(limit) = only_limit(set.budget.as_ref()).filter(|limit| limit.keeps_all(replicas)) {
            let message = "no pod may be evicted, so draining its node blocks forever";
            let hint = "remove it to use a safe default";
            findings.warning(Code::DrainBlocked, format!("{path}/{}", limit.field), message).hint(hint);
        }
    }
}
