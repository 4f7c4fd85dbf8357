//! Questions about the differences in a plan that several decisions ask.

use rqchart::Manifest;
use rqchart::internal::parts::ObjectRole;
use rqchart_core::internal::{ChangedField, PodField};
use rqchart_core::plan::{ConsequenceKind, Fate, ObjectChange, Plan, Step};

use crate::observe::revision::application::ApplicationRecord;

/// Consequences that mean that the cluster is broken before the change.
pub(super) const BROKEN: [ConsequenceKind; 4] = [
    ConsequenceKind::NoQuorum,
    ConsequenceKind::PodsNotReady,
    ConsequenceKind::UpdateStopped,
    ConsequenceKind::Recovery,
];

/// Returns what happens to an object, unless it stays as it is.
pub(crate) fn change_of(changes: &[ObjectChange], object: &Manifest) -> Option<Fate> {
    changes.iter().find(|it| object.is_changed_by(it)).map(|it| it.change)
}

/// Returns whether a run changes the database, and whether it changes the application.
pub(super) fn changed_parts(plan: &Plan, record: &ApplicationRecord) -> [bool; 2] {
    // A volume that is no longer rendered stays.
    let is_left_volume = |it: &&ObjectChange| it.change == Fate::Removed && it.kind.starts_with("PersistentVolume");
    let changes = || plan.objects.iter().filter(|it| !is_left_volume(it));
    let is_database = |it: &ObjectChange| it.role().is_some_and(ObjectRole::is_database);
    [changes().any(is_database), record.is_upgrade() || changes().any(ObjectChange::is_application)]
}

/// Whether a field can be outdated after `kubectl scale` or with a newer chart, and no pod restarts for it.
pub(crate) fn is_harmless_drift(object: &ObjectChange, field: &ChangedField) -> bool {
    match (object.role(), field) {
        (_, ChangedField::ChartLabel) => true,
        (Some(ObjectRole::Scripts), ChangedField::Data { key }) => field.is_script() || key == "cluster.env",
        (Some(ObjectRole::BackupJob | ObjectRole::Pruner), ChangedField::Pod(PodField::FewerSecretKeys { volume })) => {
            volume == "auth"
        }
        _ => false,
    }
}

/// Returns a step that only shows in the plan. The run does it after the actions.
pub(super) fn final_step(text: &str) -> Step {
    let mut step = Step::manual(text);
    step.actions.clear();
    step
}
