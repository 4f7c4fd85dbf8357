//! Checks the nodes of `storage.localVolumes`. Each node has its own folder at that path, so a pod must stay on its node.

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;

use super::Report;
use crate::act::apply::stranded_pods::location;
use crate::connect::kubernetes::{of_kind, runs_rqlite};
use crate::judge::change::Change;
use crate::judge::change::ids::{NO_NODE, UNPINNED_VOLUMES};
use crate::observe::scheduler::{HOSTNAME, misfit, reaches};

pub(super) fn check(change: &Change, nodes: &[Manifest], report: &mut Report) {
    let Some(voters) = change.desired.objects.iter().find(|it| runs_rqlite(it)) else { return };
    let fitting: Vec<_> = nodes.iter().filter(|node| misfit(voters.as_set().template(), node).is_none()).collect();
    let mut volumes = of_kind(&change.desired.objects, "PersistentVolume");
    volumes.retain(|it| it.has_rqlite_label() && it.spec()["hostPath"].is_object() && change.change_of(it).is_some());
    let (unpinned, pinned): (Vec<_>, Vec<_>) = volumes.into_iter().partition(|it| it.spec()["nodeAffinity"].is_null());
    if !unpinned.is_empty() && fitting.len() > 1 && change.is_install() && change.found.claims.is_empty() {
        let names: Vec<_> = fitting.iter().filter_map(|node| node.label(HOSTNAME)).collect();
        let example: Vec<_> = names.into_iter().cycle().take(unpinned.len()).collect();
        let message = format!(
            "the pods can run on {} nodes, and a pod that moves finds an empty folder. Pin the volumes, as with \
             storage.localVolumes.nodes: [{}]",
            fitting.len(),
            example.join(", ")
        );
        report.add(UNPINNED_VOLUMES, message);
    }
    for volume in pinned {
        let (name, place) = (volume.reference(), location(volume));
        if let Some(node) = present_node(change, volume, nodes).filter(|node| !reaches(node, volume)) {
            report.add(NO_NODE, format!("{name} would be pinned to {place}, but its data is on {}", node.name));
        } else if !fitting.iter().any(|node| reaches(node, volume)) {
            report.add(NO_NODE, format!("{name} would be pinned to {place}, where no node fits"));
        }
    }
}

/// Returns the node of the pod that mounts a volume.
fn present_node<'a>(change: &Change, volume: &Manifest, nodes: &'a [Manifest]) -> Option<&'a Manifest> {
    let claim = change.found.claims.iter().find(|claim| claim.spec()["volumeName"] == volume.name)?;
    let pod = change.found.pods.iter().find(|pod| pod.as_pod().claim_names().any(|name| name == claim.name))?;
    nodes.iter().find(|node| Some(node.name.as_str()) == pod.as_pod().node_name())
}
