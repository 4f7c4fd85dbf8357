//! Says what a change does with an unfinished restore or recovery.
//!
//! It gives up a restore that has loaded nothing. Otherwise only volumes may grow: the repair keeps its state, and a person runs it again.

use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, ObjectView};
use serde_json::Value;

use crate::connect::kubernetes::runs_rqlite;
use crate::judge::outage::{self, Outage};
use crate::observe::inventory::Inventory;
use crate::observe::observation::{Observation, RECOVERING, REPLICAS_BEFORE_RESTORE, SCALED_IN_FROM, has_begun_load};
use crate::observe::revision::RunKind;

pub(crate) fn is_under_repair(set: &Manifest) -> bool {
    set.annotation(RECOVERING).is_some() || has_begun_load(set)
}

/// Returns the StatefulSets with the annotation of a restore that a run gives up. That restore has loaded nothing.
pub(crate) fn given_up_sets(found: &Inventory, kind: RunKind) -> Vec<&Manifest> {
    if kind.leaves_database() || found.objects.iter().any(has_begun_load) {
        return Vec::new();
    }
    found.objects.iter().filter(|set| runs_rqlite(set) && set.annotation(SCALED_IN_FROM).is_some()).collect()
}

/// Whether a replaced StatefulSet gets the annotations of the old one. `kept` is that of the journal.
pub(crate) fn keeps_annotations(set: &Manifest, kept: &[Value]) -> bool {
    kept.iter().any(|old| ObjectView(old).name() == set.name)
}

/// Leaves a StatefulSet as small as an unfinished restore has made it: a pod that joined now could get the old rows.
pub(crate) fn keep_scaled_in(new: &mut Manifest, old: &Value) {
    if ObjectView(old).annotation(REPLICAS_BEFORE_RESTORE).is_some() {
        new.object["spec"]["replicas"] = old["spec"]["replicas"].clone();
    }
}

/// Returns a sentence about the repair that the release needs before its pods can be members.
pub(crate) fn next_repair(seen: &Observation) -> Option<String> {
    if seen.has_begun_load() {
        return Some(format!("the restore must run again: {}", seen.restore_command()));
    }
    let is_lost =
        seen.leaders().next().is_none() && matches!(outage::explain(seen), Outage::LostDisks(_) | Outage::Moved(_));
    (is_lost || seen.sets[0].recovering.is_some())
        .then(|| format!("it still needs a recovery: {}", seen.commands.rqchart("recover", "")))
}
