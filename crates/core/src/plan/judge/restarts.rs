//! Which pods restart, in which order, and whether writes continue meanwhile.

use schemars::JsonSchema;
use serde::Serialize;

use super::joining::pods_before_apply;
use crate::plan::draft::{Draft, Method, Phase};
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::state::{Set, Strategy};
use crate::quorum::majority;

/// A pod that restarts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Restart {
    /// The name of the pod.
    pub pod: String,
    /// Whether the pod votes.
    pub votes: bool,
    /// The state of the quorum while the pod is down; absent if it is unknown who votes, or voters are down already.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub standing: Option<Standing>,
}

/// The state of a quorum.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
#[doc(alias = "quorum")]
pub struct Standing {
    /// The number of voters.
    pub voters: u32,
    /// How many of them are up.
    pub up: u32,
    /// How many must be up.
    pub majority: u32,
    /// Whether the cluster accepts writes. Without its leader, it does so after about two seconds.
    pub writes: bool,
}

impl Standing {
    /// The state while so many voters are down. It assumes that all others are up.
    ///
    /// A plan can't ask the simulator, which needs a topology: a state may be manifests that were written by hand. A test compares
    /// the two for random topologies.
    fn without(voters: u32, down: u32) -> Self {
        let up = voters.saturating_sub(down);
        Self { voters, up, majority: majority(voters), writes: up >= majority(voters) }
    }
}

/// The pods of one StatefulSet that restart.
struct RestartingSet<'a> {
    old: &'a Set,
    new: &'a Set,
    /// Whether all pods stop before the first one starts again.
    stops: bool,
    /// How many pods exist before and after the change.
    pods: u32,
    /// The lowest ordinal that restarts.
    lowest: u32,
    restarts: Vec<Restart>,
}

/// Adds the consequences of restarts, and returns the pods that restart, in order.
pub(super) fn restarts(draft: &mut Draft<'_>) -> Vec<Restart> {
    if draft.makes_new_cluster() || draft.actual.is_ever_stopped() {
        return Vec::new();
    }
    let mut restarts = Vec::new();
    let is_degraded = is_degraded(draft);
    for (old, new) in draft.common_sets() {
        let stops = draft.method == Method::StopPods && old.is_rqlite();
        if stops || draft.changes_pods(old) {
            let mut set = RestartingSet::new(old, new, stops, draft.new.voters().map(Set::voting));
            for restart in &mut set.restarts {
                restart.standing.take_if(|standing| standing.writes && is_degraded);
            }
            set.add_consequence(draft);
            if !stops {
                stopped_update(draft, old);
            }
            restarts.extend(set.restarts);
        }
    }
    restarts
}

/// Whether pods of the voters aren't Ready before the change.
fn is_degraded(draft: &Draft<'_>) -> bool {
    let kinds = [ConsequenceKind::NoQuorum, ConsequenceKind::PodsNotReady];
    let mut concerns = draft.context.concerns.iter().filter(|concern| kinds.contains(&concern.kind));
    draft.old.voters().is_some_and(|voters| concerns.any(|concern| concern.is_about(voters)))
}

/// An earlier update that waits for a broken pod. Kubernetes would wait for it again, whatever the new manifests say.
fn stopped_update(draft: &mut Draft<'_>, set: &Set) {
    let Some(pod) = draft.change_of(set).and_then(|change| change.stopped_at.as_ref()) else { return };
    let message = format!(
        "the last update has stopped at {pod}, which isn't Ready. Kubernetes goes on only when that pod is deleted"
    );
    draft.add_for_set(ConsequenceKind::UpdateStopped, set, message);
}

impl<'a> RestartingSet<'a> {
    fn new(old: &'a Set, new: &'a Set, stops: bool, voters: Option<u32>) -> Self {
        let pods = old.replicas.zip(new.replicas).map_or(0, |(from, to)| from.min(to));
        let lowest = match new.strategy {
            Strategy::Rolling { partition } if !stops => partition.min(pods),
            Strategy::Rolling { .. } | Strategy::OnDelete => 0,
        };
        let restart = |ordinal| {
            let has_vote = new.votes(ordinal);
            let down = if stops { u32::MAX } else { u32::from(has_vote) };
            let voters = voters.filter(|_| new.is_rqlite());
            Restart {
                pod: new.pod(ordinal),
                votes: has_vote,
                standing: voters.map(|voters| Standing::without(voters, down)),
            }
        };
        let restarts = (lowest..pods).rev().map(restart).collect();
        Self { old, new, stops, pods, lowest, restarts }
    }

    fn add_consequence(&self, draft: &mut Draft<'_>) {
        let Self { old, new, stops, pods, lowest, ref restarts } = *self;
        let names = match restarts.as_slice() {
            [] => "its pods".to_owned(),
            [restart] => restart.pod.clone(),
            [first, .., last] => format!("{} to {}", first.pod, last.pod),
        };
        let verb = |one, many| if restarts.len() == 1 { one } else { many };
        if stops {
            let stop = verb("stops, and starts again", "stop, and start again together");
            let message = format!("{names} {stop}. Reads and writes fail meanwhile");
            return draft.add_for_set(ConsequenceKind::WritePause, new, message);
        }
        match new.strategy {
            Strategy::OnDelete => {
                let wait =
                    verb("isn't updated until somebody deletes it", "aren't updated until somebody deletes them");
                let message = format!("{names} {wait}");
                draft.add_for_set(ConsequenceKind::RestartByHand, new, message);
                // New pods start only when the existing ones have all their claims.
                let action = if new.has_more_claims(old) {
                    new.with_replicas(pods_before_apply(draft, old, new)).replace_pods_upwards()
                } else {
                    new.replace_pods()
                };
                let text = "Delete the pods one after the other, and wait after each until all are Ready";
                return draft.step(Phase::ByHand, text, vec![action]);
            }
            Strategy::Rolling { partition } if lowest > 0 => {
                let held =
                    if lowest < pods { format!("pods below {}", new.pod(lowest)) } else { "all pods".to_owned() };
                let message = format!("updateStrategy.partition is {partition}: {held} keep the old configuration");
                draft.add_for_set(ConsequenceKind::PartitionHolds, new, message);
            }
            Strategy::Rolling { .. } => {}
        }
        if lowest >= pods && pods > 0 {
            return; // no pod restarts
        }
        let restart = verb("restarts", "restart one after the other");
        if restarts.iter().any(|restart| restart.standing.is_some_and(|standing| !standing.writes)) {
            let message = format!("{names} {restart}. Too few voters stay up, so writes fail each time");
            draft.add_for_set(ConsequenceKind::WritePause, new, message);
        } else {
            let leader = match new.voting() {
                0 => "",
                _ if is_degraded(draft) => ". Some are down already, so writes can fail until all are Ready",
                _ => ". When the leader restarts, writes fail for about two seconds",
            };
            draft.add_for_set(ConsequenceKind::RollingRestart, new, format!("{names} {restart}{leader}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_continue_while_a_majority_is_up() {
        for (voters, down, writes) in
            [(1, 1, false), (2, 1, false), (3, 1, true), (3, 0, true), (5, 1, true), (3, u32::MAX, false)]
        {
            assert_eq!(Standing::without(voters, down).writes, writes, "{voters} voters, {down} down");
        }
    }
}
