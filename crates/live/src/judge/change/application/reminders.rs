//! Finds why an application may not serve although it has gone back.

use rqchart::Manifest;
use rqchart::internal::parts::Parts;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{ConsequenceKind, Plan, quoted};

use crate::connect::commands::Commands;
use crate::observe::inventory::Inventory;

/// Returns a sentence with a command for each such workload among the `new` manifests.
pub(in crate::judge::change) fn find(
    plan: &Plan,
    found: &Inventory,
    new: &[Manifest],
    commands: &Commands,
) -> Vec<String> {
    if new.iter().any(Manifest::is_paused) {
        return Vec::new();
    }
    let reminder = |workload: &Manifest| {
        let name = workload.reference().to_string();
        let resource = quoted(&format!("{}/{}", workload.group_kind().resource(), workload.name));
        let kubectl = |arguments: String| commands.kubectl_in(workload.namespace.as_deref(), &arguments);
        let replicas =
            workload.as_set().explicit_replicas().or_else(|| Some(found.find(workload)?.as_set().replicas()));
        if replicas == Some(0) && matches!(workload.known_kind(), "Deployment" | "StatefulSet") {
            let scale = kubectl(format!("scale {resource} --replicas=1"));
            return Some(format!("{name} has no replicas, so it doesn't serve. This starts it: {scale}"));
        }
        let keeps_files = plan
            .consequences
            .iter()
            .any(|it| it.id == ConsequenceKind::ConfigNotReloaded && it.object.as_ref() == Some(&name));
        keeps_files.then(|| {
            let restart = kubectl(format!("rollout restart {resource}"));
            format!("The pods of {name} haven't restarted, and may still have the undone configuration. This restarts them: {restart}")
        })
    };
    Parts::read(new).application.into_iter().filter_map(reminder).collect()
}
