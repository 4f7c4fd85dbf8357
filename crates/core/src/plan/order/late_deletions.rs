//! Moves the deletion of objects that old pods need behind the step that replaces these pods. An old pod can't start again without them.

use crate::plan::HasKind as _;
use crate::plan::{Action, Fate, KubeContext, ObjectChange, ObjectRef, Plan, Step};

/// Other kinds can be in the way of new pods, as a NetworkPolicy or a ResourceQuota can.
const USED_BY_PODS: [&str; 7] =
    ["ConfigMap", "Secret", "ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"];

impl Plan {
    /// Adds a last step that restarts pods or waits for that. The objects that pods may use are deleted after it, and so are
    /// the `renamed` workloads.
    #[doc(hidden)]
    pub fn add_rollout(&mut self, step: Step, renamed: &[ObjectRef]) {
        let deletions = take(&mut self.steps, &self.objects, renamed);
        self.steps.push(step);
        self.steps.extend(as_step(deletions));
    }
}

/// Takes the deletions of removed objects that pods may use, and those of the `renamed` workloads, out of some steps.
pub(super) fn take<'a>(
    steps: &mut Vec<Step>,
    changes: impl IntoIterator<Item = &'a ObjectChange>,
    renamed: &[ObjectRef],
) -> Vec<Action> {
    let removed =
        changes.into_iter().filter(|it| it.change == Fate::Removed && USED_BY_PODS.contains(&it.known_kind()));
    let late: Vec<ObjectRef> = removed.map(ObjectChange::object).chain(renamed.iter().cloned()).collect();
    let mut taken = Vec::new();
    steps.retain_mut(|step| {
        let count = taken.len();
        step.actions.retain_mut(|action| {
            let Action::Delete { objects } = action else { return true };
            let moved: Vec<_> = objects.extract_if(.., |object| late.contains(object)).collect();
            if !moved.is_empty() {
                taken.push(Action::Delete { objects: moved });
            }
            !objects.is_empty()
        });
        step.use_context(KubeContext::CURRENT);
        taken.len() == count || !step.actions.is_empty()
    });
    taken
}

pub(super) fn as_step(deletions: Vec<Action>) -> Option<Step> {
    if deletions.is_empty() {
        return None;
    }
    let has_workload = |action: &Action| matches!(action, Action::Delete { objects } if objects.iter().any(|it| !USED_BY_PODS.contains(&it.known_kind())));
    let text = if deletions.iter().any(has_workload) {
        "Delete the old workloads, and the objects that only their pods needed"
    } else {
        "Delete the objects that only the old pods needed"
    };
    let mut step = Step::new(text.to_owned(), deletions);
    step.use_context(KubeContext::CURRENT);
    Some(step)
}
