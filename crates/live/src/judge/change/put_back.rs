//! Recognizes a change that only puts back what somebody has deleted or edited.
//!
//! The pods have run with these manifests. So it needs no backup, no canary and no healthy cluster.

use rqchart::Manifest;
use rqchart::internal::plan::inventory::is_claim_of;
use rqchart::internal::plan::plan_direct;
use rqchart::internal::views::{ObjectExt as _, data_claim_name};
use rqchart_core::internal::ChangedField;
use rqchart_core::plan::{ConsequenceKind, Fate, ObjectChange, Plan, PlanVerdict};
use rqchart_core::release::KubeVersion;

use super::differences::is_harmless_drift;
use crate::connect::kubernetes::{is_readers, ordinal, runs_rqlite};
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::release_objects::{has_same_spec_and_data, needed_by, was_applied_as};
use crate::observe::revision::{Revision, last_working_database};

pub(super) fn only_puts_back(plan: &Plan, found: &Inventory, history: &[Revision], new: &[Manifest]) -> bool {
    let earlier = last_working_database(history).map_or_default(Revision::objects);
    let needed = needed_by(&found.objects.iter().filter(|it| runs_rqlite(it)).cloned().collect::<Vec<_>>());
    let manifest_of = |change: &ObjectChange| new.iter().find(|it| it.is_changed_by(change));
    let is_put_back = |change: &&ObjectChange| {
        let Some(new) = manifest_of(change) else { return false };
        let before = earlier.iter().find(|it| is_same(it, new));
        let is_as_before = before.is_some_and(|before| has_same_spec_and_data(&before.object, &new.object));
        match (change.change, found.find(new)) {
            (Fate::Added, _) if new.is_kind("StatefulSet") => {
                is_as_before && (is_readers(new) || has_its_data(new, found))
            }
            (Fate::Added, _) if new.kind.starts_with("PersistentVolume") => false,
            (Fate::Added, _) => {
                is_as_before
                    || needed.iter().any(|it| is_same(it, new)) && before.is_none_or(|it| has_same_members(it, new))
            }
            (Fate::Changed, Some(live)) => {
                !new.is_kind("StatefulSet")
                    && !change.touches(|field| *field == ChangedField::Metadata)
                    && !change.touches_only(ChangedField::is_metadata)
                    && ["spec", "data", "stringData"].iter().any(|key| new.object[key].is_object())
                    && was_applied_as(live, new).unwrap_or(is_as_before)
            }
            _ => false,
        }
    };
    // Those come with a newer chart, or follow `kubectl scale`.
    let is_harmless = |change: &&ObjectChange| {
        let is_drift =
            change.is_kind("PodDisruptionBudget") || change.touches_only(|field| is_harmless_drift(change, field));
        let is_risk =
            |object: &Option<String>, verdict| *object == Some(change.reference()) && verdict != PlanVerdict::Safe;
        change.change == Fate::Changed
            && is_drift
            && manifest_of(change).is_some_and(|new| found.find(new).is_some_and(|live| has_same_members(live, new)))
            && (change.is_kind("StatefulSet") || !plan.consequences.iter().any(|it| is_risk(&it.object, it.verdict)))
    };
    let (put_back, others): (Vec<_>, Vec<_>) = plan.objects.iter().partition(is_put_back);
    found.owner.is_none() && !put_back.is_empty() && others.iter().all(is_harmless)
}

/// Whether two versions of the scripts agree in what no StatefulSet shows: who votes, and a recovery.
fn has_same_members(old: &Manifest, new: &Manifest) -> bool {
    let [old, new] = [old, new].map(|object| {
        let lines = object.object["data"]["cluster.env"].as_str().unwrap_or_default().lines();
        lines.filter(|line| ["MAX_VOTERS=", "SURVIVOR=", "RECOVERY="].iter().any(|name| line.starts_with(name)))
    });
    old.eq(new)
}

/// Whether each pod of a deleted StatefulSet has left its claim.
fn has_its_data(set: &Manifest, found: &Inventory) -> bool {
    let claims = found.claims.iter().filter(|claim| is_claim_of(set, claim) && !claim.is_terminating());
    let ordinals: Vec<_> = claims.filter_map(|claim| ordinal(&data_claim_name(&set.name), &claim.name)).collect();
    // With more claims, `kubectl scale` may have added voters.
    ordinals.len() == set.as_set().replicas() as usize && ordinals.iter().all(|it| *it < set.as_set().replicas())
}

/// Gives a plan the steps of an install. The planner takes the damaged objects for the state that the pods know.
pub(super) fn simplify(plan: &mut Plan, new: &[Manifest], version: KubeVersion) {
    let still_holds = |kind| [ConsequenceKind::PortChange, ConsequenceKind::JobRuns].contains(&kind);
    plan.consequences.retain(|it| it.id.is_lost_protection() || still_holds(it.id));
    plan.verdict = plan.consequences.first().map_or(PlanVerdict::Safe, |worst| worst.verdict);
    plan.restarts.clear();
    plan.steps = plan_direct(&[], new, version).steps;
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::revision::{RevisionStatus, examples};

    #[test]
    fn no_new_value_passes_as_a_repair() {
        for (deleted, values, expected) in [
            ("Service/rqlite-headless", "", true),
            ("ConfigMap/rqlite-scripts", "", true),
            ("ConfigMap/rqlite-scripts", "maxVoters: 1", false),
            ("Service/rqlite-client", "maxVoters: 1", false),
            ("Service/rqlite-client", "revision: a", false),
            ("StatefulSet/rqlite", "", false), // it has left no claims
            ("", "services: {client: {port: 80}}", false),
            ("", "serviceAccount: {annotations: {a: b}}", false),
        ] {
            let [mut objects, new] =
                ["", values].map(|it| rqchart::render(it, &rqchart::Target::default()).unwrap().objects());
            let mut history = examples(&[RevisionStatus::Succeeded]);
            history[0].objects = objects.iter().map(|it| it.object.clone()).collect();
            objects.retain(|it| it.reference().to_string() != deleted);
            let plan = plan_direct(&objects, &new, KubeVersion::DEFAULT);
            let found = Inventory::example(objects, Vec::new());
            assert_eq!(only_puts_back(&plan, &found, &history, &new), expected, "{deleted} {values}");
        }
    }
}
