//! Recognizes the workloads of a database. The roles of all other objects follow from these.

use rqchart_core::internal::ObjectRole;
use rqchart_core::internal::plan::HasKind as _;

use super::running::{is_database, scripts_of};
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, PodView};

pub(super) const COMPONENT: &str = "app.kubernetes.io/component";
/// The label that all pods of a database have, also those of its jobs.
pub(super) const PODS_OF: &str = "rqchart/pods-of";

/// Returns the role of a workload of the database. The script that it runs shows that, so this needs no other object.
pub fn database_workload(object: &Manifest) -> Option<ObjectRole> {
    let pod = PodView::template_of(object);
    let is_job = |job: &str| {
        // A patch can change the command.
        let has_labels = pod.label(PODS_OF).is_some() && pod.label(COMPONENT) == Some(job);
        has_labels || pod.all_containers().any(|container| container.runs(&format!("{job}.sh")))
    };
    match object.known_kind() {
        "StatefulSet" if scripts_of(object).is_some() => {
            let is_readers = object.as_set().selector().match_labels().get(COMPONENT).is_some_and(|it| it == "reader");
            Some(if is_readers { ObjectRole::Readers } else { ObjectRole::Voters })
        }
        "StatefulSet" => is_database(object).then_some(ObjectRole::OtherDatabase),
        "CronJob" => is_job("backup").then_some(ObjectRole::BackupJob),
        "Deployment" => is_job("prune").then_some(ObjectRole::Pruner),
        _ => object.is_binder().then_some(ObjectRole::Binder),
    }
}

/// Whether an object is the CronJob of `backup.scheduled`.
pub fn is_backup_job(object: &Manifest) -> bool {
    database_workload(object) == Some(ObjectRole::BackupJob)
}
