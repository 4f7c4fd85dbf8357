//! Preflight checks: the steps that check the manifests and the cluster before anything changes.

use crate::plan::draft::{Draft, Method, Phase};
use crate::plan::model::action::{Condition, DryRun};
use crate::plan::model::change::Fate;
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::state::Set;
use crate::quorum::majority;

pub(super) fn check_manifests(draft: &mut Draft<'_>) {
    if !draft.needs_apply() {
        return;
    }
    let needs_steps = draft.method != Method::Apply && !draft.actual.is_ever_stopped();
    let dry_run = if draft.objects.iter().any(|object| object.change == Fate::Added && object.holds_objects()) {
        DryRun::Parse
    } else if needs_steps || draft.objects.iter().any(|object| object.change == Fate::Replaced) {
        DryRun::Create
    } else {
        DryRun::Apply
    };
    let accepted = Condition::Accepted { manifests: draft.new_manifests(), dry_run };
    draft.step(Phase::Manifests, "Check that Kubernetes accepts the new manifests", vec![accepted.check()]);
    if let Some(release) = draft.helm().cloned() {
        let text = "Check that Helm's release is an exported chart. An upgrade would delete the other parts of an umbrella chart";
        draft.step(Phase::Manifests, text, vec![Condition::Exported { release }.check()]);
    }
}

/// Checks that the cluster is as the plan assumes: its size, and that its pods are Ready.
pub(super) fn check_pods(draft: &mut Draft<'_>) {
    // A recovery is for a cluster whose pods aren't Ready.
    if draft.has(ConsequenceKind::Recovery) || !draft.actual.runs_before() {
        return;
    }
    let restarts_all = draft.method == Method::StopPods || draft.backup.source.is_some();
    let (mut actions, mut text) = (Vec::new(), "Check that all pods are Ready");
    let mut sizes = String::new();
    for old in &draft.actual.old.sets {
        let Some(new) = draft.actual.new.find(old) else { continue };
        if draft.is_application(old) || draft.change_of(old).is_none() && !(restarts_all && old.is_rqlite()) {
            continue;
        }
        if let Some(count) = old.replicas.filter(|_| old.replicas != new.replicas) {
            sizes.push_str(&format!(
                ", and that {} still has {count} replica{}",
                old.name,
                if count == 1 { "" } else { "s" }
            ));
            actions.push(old.check_replicas(count));
        }
        let needed = old.with_replicas(needed_pods(old, new));
        if let Some(broken) = draft.broken_pods(old) {
            text = "Check that the other pods are Ready";
            actions.extend(needed.check_pods(broken).filter(|_| !broken.is_empty()));
        } else {
            actions.extend(needed.check_pods(&[]));
        }
    }
    if !actions.is_empty() {
        draft.step(Phase::Check, format!("{text}{sizes}"), actions);
    }
}

/// How many pods must be Ready. Those that a scale-in deletes needn't be, unless the quorum needs them meanwhile.
fn needed_pods(old: &Set, new: &Set) -> Option<u32> {
    let from = old.replicas?;
    Some(new.replicas.map_or(from, |to| from.min(to.max(majority(old.voting())))))
}
