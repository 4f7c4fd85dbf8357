//! Decides what the StatefulSet controller does next, without doing it.
//!
//! The rules are those of `updateStatefulSet` in Kubernetes' `pkg/controller/statefulset/stateful_set_control.go`.

use std::collections::{BTreeMap, BTreeSet};

/// The part of a StatefulSet that decides which pods there are.
#[derive(Debug, Clone)]
pub(super) struct SetSpec {
    pub(super) replicas: u32,
    /// `OrderedReady` rather than `Parallel`.
    pub(super) ordered: bool,
    /// `RollingUpdate` rather than `OnDelete`.
    pub(super) rolling: bool,
    /// Pods that cannot start because their node is away.
    pub(super) nodes_down: BTreeSet<u32>,
}

/// A pod, as the controller sees it.
#[derive(Debug, Clone, Copy)]
pub(super) struct PodStatus {
    /// Whether it is running and Ready.
    pub(super) healthy: bool,
    pub(super) terminating: bool,
    /// Whether it was made from the present template.
    pub(super) current: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Action {
    Create(u32),
    Delete(u32),
}

/// Returns the actions of one round of the controller.
pub(super) fn decide(spec: &SetSpec, pods: &BTreeMap<u32, PodStatus>) -> Vec<Action> {
    let (mut actions, blocked) = create_missing(spec, pods);
    if blocked {
        return actions;
    }
    let (surplus, blocked) = delete_surplus(spec, pods);
    actions.extend(surplus);
    if !blocked && spec.rolling {
        actions.extend(replace_outdated(spec, pods));
    }
    actions
}

/// Creates missing pods. With `OrderedReady`, a pod that is not healthy blocks all that follow.
fn create_missing(spec: &SetSpec, pods: &BTreeMap<u32, PodStatus>) -> (Vec<Action>, bool) {
    let mut actions = Vec::new();
    for ordinal in 0..spec.replicas {
        let healthy = match pods.get(&ordinal) {
            None if spec.nodes_down.contains(&ordinal) => false,
            None => {
                actions.push(Action::Create(ordinal));
                false
            }
            Some(pod) => pod.healthy && !pod.terminating,
        };
        if spec.ordered && !healthy {
            return (actions, true);
        }
    }
    (actions, false)
}

/// Deletes pods beyond the replica count, from the highest. With `OrderedReady`, one at a time.
fn delete_surplus(spec: &SetSpec, pods: &BTreeMap<u32, PodStatus>) -> (Vec<Action>, bool) {
    let mut actions = Vec::new();
    for (ordinal, pod) in pods.range(spec.replicas..).rev() {
        if !pod.terminating {
            actions.push(Action::Delete(*ordinal));
        }
        if spec.ordered {
            return (actions, true);
        }
    }
    (actions, false)
}

/// Deletes the highest pod of an older template, if all pods above it are healthy.
fn replace_outdated(spec: &SetSpec, pods: &BTreeMap<u32, PodStatus>) -> Option<Action> {
    for ordinal in (0..spec.replicas).rev() {
        match pods.get(&ordinal) {
            Some(pod) if !pod.current && !pod.terminating => return Some(Action::Delete(ordinal)),
            Some(pod) if pod.healthy && !pod.terminating => {}
            _ => return None,
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEALTHY: PodStatus = PodStatus { healthy: true, terminating: false, current: true };
    const UNHEALTHY: PodStatus = PodStatus { healthy: false, ..HEALTHY };
    const OLD: PodStatus = PodStatus { current: false, ..HEALTHY };
    const LEAVING: PodStatus = PodStatus { terminating: true, healthy: false, current: true };

    fn spec(replicas: u32, ordered: bool) -> SetSpec {
        SetSpec { replicas, ordered, rolling: true, nodes_down: BTreeSet::new() }
    }

    fn pods(views: &[PodStatus]) -> BTreeMap<u32, PodStatus> {
        (0..).zip(views.iter().copied()).collect()
    }

    #[test]
    fn in_order_the_next_pod_waits_for_the_one_before() {
        assert_eq!(decide(&spec(3, true), &pods(&[])), [Action::Create(0)]);
        assert_eq!(decide(&spec(3, true), &pods(&[UNHEALTHY])), []);
        assert_eq!(decide(&spec(3, true), &pods(&[HEALTHY])), [Action::Create(1)]);
    }

    #[test]
    fn in_parallel_all_pods_are_created_at_once() {
        assert_eq!(decide(&spec(2, false), &pods(&[])), [Action::Create(0), Action::Create(1)]);
    }

    #[test]
    fn scaling_in_takes_the_highest_first() {
        assert_eq!(decide(&spec(1, true), &pods(&[HEALTHY, HEALTHY, HEALTHY])), [Action::Delete(2)]);
        assert_eq!(decide(&spec(1, true), &pods(&[HEALTHY, HEALTHY, LEAVING])), []);
        assert_eq!(
            decide(&spec(1, false), &pods(&[HEALTHY, HEALTHY, HEALTHY])),
            [Action::Delete(2), Action::Delete(1)]
        );
    }

    #[test]
    fn an_update_waits_for_each_pod_under_either_policy() {
        for ordered in [true, false] {
            assert_eq!(decide(&spec(3, ordered), &pods(&[OLD, OLD, HEALTHY])), [Action::Delete(1)]);
            assert_eq!(decide(&spec(3, ordered), &pods(&[OLD, UNHEALTHY, HEALTHY])), []);
        }
    }

    #[test]
    fn a_pod_whose_node_is_away_blocks_only_in_order() {
        let mut ordered = spec(3, true);
        ordered.nodes_down.insert(1);
        assert_eq!(decide(&ordered, &pods(&[HEALTHY])), []);
        let parallel = SetSpec { ordered: false, ..ordered };
        assert_eq!(decide(&parallel, &pods(&[HEALTHY])), [Action::Create(2)]);
    }
}
