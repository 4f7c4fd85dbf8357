//! Keeps a deletion away from the objects that Helm, Argo CD or Flux manages now.

use rqchart::Manifest;
use rqchart::internal::parts::{ObjectRole, Roles, has_hook_annotation};

use crate::observe::inventory::{Inventory, is_same};

/// Takes such objects out of an inventory, and returns them. `hooks` are the manifests of the hooks in all revisions.
pub(super) fn take_out(found: &mut Inventory, hooks: &[Manifest]) -> Vec<Manifest> {
    let mut kept = Vec::new();
    if found.owner.is_some() {
        let roles = Roles::read(&found.objects);
        let stays = |it: &&Manifest| found.ownership.has_tool(it) || roles.get(it).is_some_and(ObjectRole::is_database);
        kept.extend(found.objects.iter().filter(stays).cloned());
        found.objects.retain(|object| kept.iter().all(|it| !is_same(it, object)));
        found.returned.extend(kept.iter().filter(|it| found.ownership.has_tool(it)).cloned());
        kept.append(&mut found.claims);
    }
    // Helm puts no marks on the objects of its hooks. But those that rqchart creates from manifests have its label.
    let lacks_label =
        |live: &Manifest| !live.is_prerendered() && hooks.iter().any(|it| it.is_prerendered() && is_same(it, live));
    let has_lost_application = found.has_lost_application();
    let is_of_tool = |live: &mut Manifest| has_hook_annotation(live) && (has_lost_application || lacks_label(live));
    kept.extend(found.objects.extract_if(.., is_of_tool));
    kept
}
