//! Keeps hooks, and the objects that others own or need, out of a plan.

use rqchart::Manifest;
use rqchart::internal::ownership::Standing;
use rqchart::internal::parts::{has_hook_annotation, take_old_hooks};
use rqchart::internal::plan::differences;
use rqchart_core::internal::ChangedField;

use super::desired::Desired;
use crate::observe::inventory::{Inventory, is_same};

/// Returns the manifests to plan for, and warns of each object that it leaves out. `applied` are the manifests of earlier revisions.
///
/// Objects of others that the manifests would overwrite stay in [`Inventory::foreign`], for the preflight checks.
pub(crate) fn leave_alone(
    found: &mut Inventory,
    desired: &Desired,
    applied: &[Manifest],
    warnings: &mut Vec<String>,
) -> Vec<Manifest> {
    take_old_hooks(&mut found.objects, (&desired.objects, &desired.hooks));
    found.only_labelled.retain(|object| !has_hook_annotation(object));
    let (ownership, mut planned) = (&found.ownership, desired.objects.clone());
    let is_rendered = |live: &Manifest| desired.objects.iter().any(|new| is_same(new, live));
    let mut staying = found.foreign.clone();
    staying.retain(|(live, _)| !is_rendered(live) && applied.iter().any(|old| is_same(old, live)));
    found.objects.retain(|live| match ownership.judge(live) {
        standing @ Standing::Shared(_) if !is_rendered(live) && !live.kind.starts_with("PersistentVolume") => {
            staying.push((live.clone(), standing));
            false
        }
        _ => true,
    });
    // Two releases that run already may have the same extra object. Neither takes it from the other.
    found.foreign.retain(|(live, standing)| {
        let is_shared = |new: &Manifest| is_same(new, live) && differs_only_in_metadata(live, new);
        let may_share = matches!(standing, Standing::Foreign(_))
            && ownership.may_have_applied(live)
            && !ownership.belongs_to_tool(live);
        let Some(at) = planned.iter().position(is_shared).filter(|_| may_share) else { return true };
        planned.remove(at);
        warnings.push(format!("{} is left as it is, because {standing}", ownership.describe(live)));
        false
    });
    warnings.extend(found.explain_staying(&staying));
    planned
}

/// Whether an object differs from a manifest only in its labels and annotations.
pub(crate) fn differs_only_in_metadata(live: &Manifest, new: &Manifest) -> bool {
    let changes = differences(std::slice::from_ref(live), std::slice::from_ref(new));
    changes.iter().all(|change| !change.fields.is_empty() && change.touches_only(ChangedField::is_metadata))
}
