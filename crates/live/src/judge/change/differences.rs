//! Questions about the differences in a plan that several decisions ask.

use rqchart::Manifest;
use rqchart::internal::parts::ObjectRole;
use rqchart_core::internal::{ChangedField, PodField};
use rqchart_core::plan::{ConsequenceKind, Fate, ObjectChange, Step};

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

/// Whether a field can be outdated after `kubectl scale` or with a newer chart, and no pod restarts for it.
pub(crate) fn is_harmless_drift(object: &ObjectChange, field: &ChangedField) -> bool {
    match (object.role, field) {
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
