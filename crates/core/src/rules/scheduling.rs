//! Rules about the nodes on which pods run.

use std::collections::BTreeSet;

use crate::diagnostic::{Code, Finding, Report};
use crate::settings::{Formation, TaintEffect, Toleration, TolerationOperator, WhenUnsatisfiable};
use crate::topology::{PodSet, Topology};

const HOSTNAME: &str = "kubernetes.io/hostname";

pub(super) fn own_nodes(topology: &Topology, findings: &mut Vec<Finding>) {
    for set in sets_of_several_pods(topology).filter(|set| set.pod.scheduling.required.contains(&HOSTNAME)) {
        let hint = "keep a spare node, so that a pod can move when its node fails";
        findings.push(pending(set, "/antiAffinity/host", "nodes").with_hint(hint));
    }
}

pub(super) fn own_zones(topology: &Topology, findings: &mut Vec<Finding>) {
    for set in
        sets_of_several_pods(topology).filter(|set| set.pod.scheduling.required.iter().any(|key| *key != HOSTNAME))
    {
        findings
            .push(pending(set, "/antiAffinity/zone", "zones").with_hint("use soft to spread pods only where possible"));
    }
}

/// Pods only keep away from the pods of their own set, so a single pod fits on any node.
fn sets_of_several_pods(topology: &Topology) -> impl Iterator<Item = &PodSet> {
    topology.sets().filter(|set| set.members.len() > 1)
}

fn pending(set: &PodSet, path: &str, places: &str) -> Finding {
    let count = set.members.len();
    let message = format!("{count} pods need {count} {places}; with fewer, some pods stay Pending");
    Finding::warning(Code::HardAntiAffinity, set.setting(path), message)
}

/// Returns the tolerations of all pod sets, with their JSON pointers.
fn all_tolerations(topology: &Topology) -> impl Iterator<Item = (&Toleration, String)> {
    topology.sets().flat_map(|set| {
        let tolerations = set.pod.scheduling.tolerations.iter().enumerate();
        tolerations.map(|(index, toleration)| (toleration, set.setting(&format!("/tolerations/{index}"))))
    })
}

/// Finds tolerations that the API server rejects.
pub(super) fn tolerations(topology: &Topology, findings: &mut Vec<Finding>) {
    for (toleration, path) in all_tolerations(topology) {
        let mut reject = |key: &str, message: &str, hint: &str| {
            findings.error(Code::InvalidValue, format!("{path}/{key}"), message).hint(hint);
        };
        let is_exists = toleration.operator == Some(TolerationOperator::Exists);
        if toleration.key.is_none() && !is_exists {
            let message = "a toleration without a key needs the operator Exists";
            reject("operator", message, "set operator: Exists, or add a key");
        }
        if is_exists && toleration.value.as_ref().is_some_and(|value| !value.as_str().is_empty()) {
            reject("value", "the operator Exists takes no value", "remove the value, or set operator: Equal");
        }
        if toleration.toleration_seconds.is_some() && toleration.effect != Some(TaintEffect::NoExecute) {
            reject("tolerationSeconds", "this needs the effect NoExecute", "set effect: NoExecute");
        }
    }
}

/// Finds spread constraints that the API server rejects.
pub(super) fn topology_spread(topology: &Topology, findings: &mut Vec<Finding>) {
    topology.sets().for_each(|set| spread_constraints(set, findings));
}

fn spread_constraints(set: &PodSet, findings: &mut Vec<Finding>) {
    let mut seen = BTreeSet::new();
    for (index, constraint) in set.pod.scheduling.topology_spread.iter().enumerate() {
        let path = set.setting(&format!("/topologySpreadConstraints/{index}"));
        let is_required = constraint.when_unsatisfiable == WhenUnsatisfiable::DoNotSchedule;
        if constraint.min_domains.is_some() && !is_required {
            let message = "minDomains needs whenUnsatisfiable: DoNotSchedule";
            findings.error(Code::UnusedValue, format!("{path}/minDomains"), message);
        }
        for (number, key) in constraint.match_label_keys.iter().enumerate() {
            if set.selector.contains_key(key.as_str()) {
                let message = format!("the constraint already selects pods by {key}");
                let hint = "remove it";
                findings.error(Code::ReservedName, format!("{path}/matchLabelKeys/{number}"), message).hint(hint);
            }
        }
        if !seen.insert((constraint.topology_key.as_str(), is_required)) {
            let message = format!("another constraint has the same whenUnsatisfiable for {}", constraint.topology_key);
            findings.error(Code::NameClash, format!("{path}/topologyKey"), message);
        }
    }
}

/// With ordered pods, one that can't be scheduled keeps all later ones from being created.
pub(super) fn strict_spread(topology: &Topology, findings: &mut Vec<Finding>) {
    let voters = &topology.voters;
    if voters.formation != Formation::Ordered || topology.cluster.replicas < 2 {
        return;
    }
    let mut constraints = voters.pod.scheduling.topology_spread.iter();
    if let Some(index) = constraints.position(|it| it.when_unsatisfiable == WhenUnsatisfiable::DoNotSchedule) {
        let path = format!("/topologySpreadConstraints/{index}/whenUnsatisfiable");
        let message = "a pod stays Pending while its zone or node is down, and no pod after it is replaced meanwhile";
        let hint = "set formation to parallel, or use ScheduleAnyway";
        findings.warning(Code::HardAntiAffinity, path, message).hint(hint);
    }
}

/// Whether a pod is never evicted because of the taints that a toleration matches.
fn prevents_eviction(toleration: &Toleration) -> bool {
    toleration.effect.is_none_or(|effect| effect == TaintEffect::NoExecute) && toleration.toleration_seconds.is_none()
}

/// Kubernetes evicts the pods of a dead node through taints, also through `out-of-service`, and cordons a node with one.
pub(super) fn all_taints(topology: &Topology, findings: &mut Vec<Finding>) {
    for (toleration, path) in all_tolerations(topology).filter(|(it, _)| prevents_eviction(it)) {
        if toleration.key.is_none() && toleration.operator == Some(TolerationOperator::Exists) {
            let message = "this tolerates every taint, so a pod stays on a dead node forever";
            findings.warning(Code::InvalidValue, path, message).hint("add the key of the taint that you mean");
        }
    }
}

/// Such a toleration replaces the default one, which ends after five minutes.
pub(super) fn unreachable_node(topology: &Topology, findings: &mut Vec<Finding>) {
    for (toleration, path) in all_tolerations(topology).filter(|(it, _)| prevents_eviction(it)) {
        if toleration.key.as_ref().is_some_and(|key| key.as_str() == "node.kubernetes.io/unreachable")
            && toleration.value.as_ref().is_none_or(|value| value.as_str().is_empty())
        {
            let message = "this toleration has no time limit, so a pod stays on a dead node forever";
            let hint = "set tolerationSeconds, with the effect NoExecute";
            findings.warning(Code::InvalidValue, path, message).hint(hint);
        }
    }
}
