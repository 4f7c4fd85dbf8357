//! Starts an install over that has no data yet, so that any value can be corrected.
//!
//! - None of its PVCs has ever been bound. The PVCs are deleted too, because their StorageClass can't change.
//! - Its `initSql` fails. All PVCs stay. New pods get the present SQL at once; running ones would try the old one for a minute.
//! - Its `restore` fails, or rqlited has never started. All PVCs stay.

use rqchart::Manifest;
use rqchart::internal::plan::plan_direct;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::ClaimField;
use rqchart_core::plan::{Fate, ObjectChange};

use super::differences::change_of;
use super::facts::{Facts, Start};
use crate::connect::kubernetes::{of_kind, runs_rqlite};
use crate::error::{Error, Result};
use crate::judge::outage::{self, Outage};
use crate::observe::inventory::Inventory;
use crate::observe::observation::{Fault, Observation, Phase, SeenPod};
use crate::observe::revision::{Revision, last_working_database};

/// Takes the StatefulSets and their PVCs if no PVC has a volume.
fn take_without_volumes(found: &mut Inventory, history: &[Revision], changes: &[ObjectChange]) -> Vec<Manifest> {
    let sets = of_kind(&found.objects, "StatefulSet");
    let needs_claim = |set: &&Manifest| runs_rqlite(set) && !set.as_set().is_ephemeral();
    let has_never_run = last_working_database(history).is_none()
        && sets.iter().all(needs_claim)
        && found.claims.iter().all(is_unbound)
        && found.pods.iter().all(|pod| pod.phase() == Some("Pending"));
    // Without a StatefulSet, an earlier run was interrupted between the deletions.
    let is_corrected =
        if sets.is_empty() { !history.is_empty() } else { sets.iter().any(|set| change_of(changes, set).is_some()) };
    if !(has_never_run && is_corrected) {
        return Vec::new();
    }
    let is_leftover = |object: &mut Manifest| {
        object.is_kind("StatefulSet") || is_unbound(object) && change_of(changes, object) == Some(Fate::Replaced)
    };
    found.pods.clear();
    // Only Kubernetes gives a PVC this label. A person may have prepared others.
    let claims = found.claims.extract_if(.., |claim| found.ownership.has_name_label(claim));
    found.objects.extract_if(.., is_leftover).chain(claims).collect()
}

/// Whether a PVC has no volume, and asks for no data.
pub(crate) fn is_unbound(claim: &Manifest) -> bool {
    claim.is_kind("PersistentVolumeClaim") && claim.as_claim().awaits_new_volume()
}

/// Whether no data is lost with the pods. Every voter must be known to be empty, and so must a reader whose data would go with its pod.
pub(crate) fn is_empty(seen: &Observation) -> bool {
    let has_started = |pod: &SeenPod| !matches!(pod.phase, Phase::Missing | Phase::Pending);
    let must_answer = |pod: &SeenPod| pod.may_vote || !seen.set_of(pod).has_claims && has_started(pod);
    let is_unused = |pod: &SeenPod| pod.has_never_started || !pod.has_volume;
    !seen.pods.iter().any(|pod| pod.has_data() || pod.state.is_none() && must_answer(pod) && !is_unused(pod))
}

/// Takes the objects out of the inventory that are deleted before the install, and returns them.
pub(super) fn start_over(facts: &mut Facts) -> Result<Vec<Manifest>> {
    let changes = plan_direct(&facts.found.objects, &facts.planned, facts.version).objects;
    let (leftovers, reason) = take_leftovers(facts, &changes)?;
    if !leftovers.is_empty() {
        let names = leftovers.iter().map(|it| it.reference().to_string()).collect::<Vec<_>>().join(", ");
        facts
            .warnings
            .push(format!("{reason}, so there is no data. The install starts over, and first deletes {names}"));
        facts.kept.clear();
    }
    Ok(leftovers)
}

/// Also returns why there is no data.
fn take_leftovers(facts: &mut Facts, changes: &[ObjectChange]) -> Result<(Vec<Manifest>, &'static str)> {
    let Facts { found, history, start, commands, .. } = facts;
    let is_stopped_by_sql = *start == Some(Start::InitSqlFails);
    if found.owner.is_some() {
        return Ok(Default::default());
    }
    if !is_stopped_by_sql {
        let unbound = take_without_volumes(found, history, changes);
        if !unbound.is_empty() || *start != Some(Start::NeverStarted) {
            return Ok((unbound, "no PVC has a volume"));
        }
        // The new pods would get the old volumes.
        let mut fields = changes.iter().flat_map(ObjectChange::changed_fields);
        if fields.any(|field| matches!(field.claim_field(), Some(ClaimField::StorageClass { .. }))) {
            let delete = commands.rqchart("delete", "--delete-volumes");
            return Err(Error::refused("rqlited has never started, but its PVCs can't get another StorageClass").and(
                &format!("This deletes all PVCs of the release, also one with backups: {delete}\nThen apply again"),
            ));
        }
    }
    found.pods.clear();
    let reason = if is_stopped_by_sql { "initSql hasn't succeeded yet" } else { "rqlited has never started" };
    Ok((found.objects.extract_if(.., |it| runs_rqlite(it)).collect(), reason))
}

/// Returns why the pods don't come up. `is_first` says that no volume can have data from earlier pods.
///
/// Fails while a container that has just started could still prove that it is empty.
pub(crate) fn explain_start(seen: &Observation, is_first: bool) -> Result<Option<Start>> {
    if seen.leaders().next().is_none() && matches!(outage::explain(seen), Outage::Moved(_)) {
        return Ok(Some(Start::MovedVolumes));
    }
    let fails = |pod: &SeenPod| match pod.fault {
        Some(Fault::Restore(_)) => true,
        None | Some(Fault::Transfer(_)) => is_first && pod.restarts > 0,
        Some(_) => is_first,
    };
    if !seen.pods.iter().any(fails) || seen.pods.iter().any(SeenPod::has_data) {
        return Ok(None);
    }
    let starting = seen.pods.iter().find(|pod| pod.phase == Phase::Running && pod.state.is_none());
    starting.map_or(Ok(is_empty(seen).then_some(Start::NeverStarted)), |pod| Err(Error::no_answer(&pod.name)))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::observe::observation::examples::healthy;
    use crate::observe::revision::{RevisionStatus, examples};

    #[test]
    fn failing_sql_starts_an_install_over_only_if_all_pods_are_empty() {
        let empty = || healthy(3, 0).with_state(&[0, 1, 2], |state| state.members.clear());
        assert!(is_empty(&empty()));
        assert!(!is_empty(&healthy(3, 0).with_state(&[0, 1], |state| state.members.clear())));
        assert!(!is_empty(&empty().with_down(&[2], Phase::Failing, "")));

        let with_reader = healthy(3, 1).with_state(&[0, 1, 2], |state| state.members.clear());
        assert!(!is_empty(&with_reader));
        let mut silent = with_reader.with_down(&[3], Phase::Failing, "");
        for has_claims in [true, false] {
            silent.sets.iter_mut().for_each(|set| set.has_claims = has_claims);
            assert_eq!(is_empty(&silent), has_claims);
        }
    }

    #[test]
    fn nothing_is_deleted_if_the_release_may_have_data() {
        let count = |values: &str, spec: Value, status| {
            let objects = rqchart::render(values, &rqchart::Target::default()).unwrap().objects();
            let metadata = json!({ "labels": { "app.kubernetes.io/name": "rqlite" } });
            let claim = json!({ "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": spec, "status": { "phase": "Pending" } });
            let mut found = Inventory::example(objects, vec![manifest(claim)]);
            let change = ObjectChange::new(
                rqchart_core::plan::ObjectRef::new("StatefulSet", None, "rqlite"),
                None,
                Fate::Replaced,
            );
            take_without_volumes(&mut found, &examples(&[status]), &[change]).len()
        };
        assert_eq!(count("", json!({}), RevisionStatus::Failed), 2);
        assert_eq!(count("", json!({}), RevisionStatus::Succeeded), 0);
        assert_eq!(count("", json!({ "volumeName": "a" }), RevisionStatus::Failed), 0);
        assert_eq!(count("", json!({ "dataSource": {} }), RevisionStatus::Failed), 0);
        assert_eq!(count("storage: {ephemeral: true}", json!({}), RevisionStatus::Failed), 0);
    }
}
