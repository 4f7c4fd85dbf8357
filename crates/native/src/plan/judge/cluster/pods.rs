//! Pods that aren't Ready, and the quorum that may be lost with them.

use rqchart_core::internal::plan::{Concern, ConsequenceKind, Remedy, SetRole};
use rqchart_core::internal::quorum::majority;

use super::{Observation, RunningSet, Series, listed, reference};
use crate::objects::views::ObjectExt as _;
use crate::plan::read::readiness::{has_ready_container, unready_reason};
use crate::plan::read::rollout::stopped_at;

/// A recovery is meant for a cluster whose pods aren't Ready.
const RECOVERY: &[ConsequenceKind] = &[ConsequenceKind::Recovery, ConsequenceKind::RecoveryWhileStopped];
/// The same, and the rule that replaces the pod at which an update has stopped.
const RECOVERY_OR_STOPPED: &[ConsequenceKind] =
    &[ConsequenceKind::Recovery, ConsequenceKind::RecoveryWhileStopped, ConsequenceKind::UpdateStopped];

/// The most pods of one StatefulSet that are checked. A file can claim billions.
const MAX_PODS: u32 = 1000;

/// A pod that isn't Ready, or is missing.
struct Unready {
    ordinal: u32,
    name: String,
    reason: String,
}

pub(super) fn concerns<'a>(set: &RunningSet<'a>, observed: &Observation<'a>) -> Vec<Concern> {
    if set.live.as_set().existing_replicas().is_none() || set.new_replicas() == 0 {
        return Vec::new();
    }
    match observed.pods(set.new_object) {
        Some(pods) => from_pods(set, pods),
        None => from_status(set).into_iter().collect(),
    }
}

fn from_pods(set: &RunningSet<'_>, pods: &Series<'_>) -> Vec<Concern> {
    let first = set.live.as_set().first_ordinal();
    let unready = (0..set.live.as_set().replicas().min(MAX_PODS)).filter_map(|ordinal| {
        let suffix = first.saturating_add(ordinal);
        let reason =
            pods.get(&suffix).map_or(Some("missing".to_owned()), |pod| unready_reason(pod, &set.old.container))?;
        Some(Unready { ordinal, name: format!("{}-{suffix}", set.live.name), reason })
    });
    let unready: Vec<_> = unready.collect();
    let stopped = stopped_at(set.live);
    let is_stopped = |pod: &&Unready| stopped.as_ref() == Some(&pod.name);
    let stays = |pod: &&Unready| pod.ordinal < set.new_replicas();
    let concern = |kind, message, pods: &[&Unready]| {
        let remedy = Remedy::RepairPods(pods.iter().copied().filter(stays).map(|pod| pod.name.clone()).collect());
        let explained_by = if pods.iter().all(is_stopped) { RECOVERY_OR_STOPPED } else { RECOVERY };
        Concern::new(kind, reference(set.live), message, remedy).unless(explained_by)
    };
    let names = |pods: &[&Unready]| listed(pods.iter().map(|pod| (pod.name.as_str(), pod.reason.as_str())));
    let voters = voters(set);
    // A pod that only has a broken sidecar still votes.
    let is_ready = |ordinal: &u32| {
        unready.binary_search_by_key(ordinal, |pod| pod.ordinal).is_err()
            || pods.get(&first.saturating_add(*ordinal)).is_some_and(|pod| has_ready_container(pod, &set.old.container))
    };
    let ready = (0..voters.min(MAX_PODS)).filter(is_ready).fold(0, |count, _| count + 1);
    if let Some(message) = no_quorum(set, ready) {
        let pods: Vec<_> = unready.iter().collect();
        return vec![concern(ConsequenceKind::NoQuorum, format!("{message}. Not Ready: {}", names(&pods)), &pods)];
    }
    // In an ordered formation, a pod is also Ready while it waits for a later voter.
    let may_wait = set.live.as_set().is_ordered() && voters > 0 && !is_ready(&(voters - 1));
    let note =
        if may_wait { ". With formation: ordered, the pods before it can be Ready without a leader" } else { "" };
    let (stopped, others): (Vec<_>, Vec<_>) = unready.iter().filter(stays).partition(is_stopped);
    let report = |pods: Vec<&Unready>| {
        let note = if pods.iter().any(|pod| pod.ordinal + 1 == voters) { note } else { "" };
        concern(ConsequenceKind::PodsNotReady, format!("not Ready: {}{note}", names(&pods)), &pods)
    };
    [others, stopped].into_iter().filter(|pods| !pods.is_empty()).map(report).collect()
}

/// Judges by the StatefulSet's numbers, which don't say which pods are Ready.
fn from_status(set: &RunningSet<'_>) -> Option<Concern> {
    let (pods, ready) = (set.live.as_set().replicas(), set.live.as_set().ready_replicas());
    let unready = pods.checked_sub(ready).filter(|count| *count > 0)?;
    let (kind, message) = match no_quorum(set, ready) {
        Some(message) => (ConsequenceKind::NoQuorum, message),
        None => (ConsequenceKind::PodsNotReady, format!("only {ready} of {pods} pods are Ready")),
    };
    let why = if set.live.as_set().existing_replicas() == Some(0) {
        "No pod exists; the events of the StatefulSet say why"
    } else {
        "The plan hasn't seen the pods, so it can't say why"
    };
    let is_stopped = unready == 1 && stopped_at(set.live).is_some();
    let concern = Concern::new(kind, reference(set.live), format!("{message}. {why}"), Remedy::RepairPods(Vec::new()));
    Some(concern.unless(if is_stopped { RECOVERY_OR_STOPPED } else { RECOVERY }))
}

/// Returns how many of the pods in the cluster vote.
fn voters(set: &RunningSet<'_>) -> u32 {
    match set.old.role {
        SetRole::Voters { max_voters } => set.live.as_set().replicas().min(max_voters),
        SetRole::Readers | SetRole::Other => 0,
    }
}

/// Returns a message if so many Ready voters are no quorum.
fn no_quorum(set: &RunningSet<'_>, ready: u32) -> Option<String> {
    let voters = voters(set);
    let needed = majority(voters);
    let recovery = set.old.recovery.as_ref().map_or_else(String::new, |recovery| {
        format!(". membership.recovery is set, and takes effect when {}-{} starts", set.live.name, recovery.survivor)
    });
    (voters > 0 && ready < needed)
        .then(|| format!("{ready} of {voters} voters are Ready, but a quorum needs {needed}{recovery}"))
}
