//! Replaces Deployments without a gap: a temporary Deployment serves while the old one is deleted and the new one starts.

use super::application::step;
use crate::plan::{Action, Fate, KubeContext, ObjectRef, Plan, Step};

/// The objects that take part in such a replacement.
#[derive(Debug, Clone, Default)]
pub struct Handover {
    /// Each Deployment that Kubernetes refuses to change, with its temporary copy.
    pub deployments: Vec<(ObjectRef, ObjectRef)>,
    /// The changed Services and routes, which lead clients to the old pods until the new ones are ready.
    pub routes: Vec<ObjectRef>,
    /// All manifests of the plan.
    pub objects: Vec<ObjectRef>,
}

impl Handover {
    /// Puts its steps in the place of the plan's deletions of the Deployments.
    pub fn add_to(self, plan: &mut Plan) {
        let (deployments, _): (Vec<_>, Vec<_>) = self.deployments.iter().cloned().unzip();
        let is_apply = |action: &Action| matches!(action, Action::Apply { .. });
        let apply = plan.steps.iter().flat_map(|step| &step.actions).find(|action| is_apply(action)).cloned();
        let Some(apply) = apply.filter(|_| !deployments.is_empty()) else { return };
        plan.steps.retain(|step| !only_deletes(step, &deployments));
        plan.leave_out(&[deployments.as_slice(), &self.routes].concat());

        let removed = plan.objects.iter().filter(|it| it.change == Fate::Removed);
        let removed: Vec<_> = removed.map(crate::plan::ObjectChange::object).collect();
        let after_apply = plan.steps.iter().rposition(|step| step.actions.iter().any(is_apply)).map_or(0, |it| it + 1);
        // Clients may need a removed object until they have switched.
        let needs_switch = |step: &Step| only_deletes(step, &removed) || step.actions.contains(&Action::Confirm);
        let kept = plan.steps[after_apply..].iter().take_while(|step| !needs_switch(step)).count();
        let place = after_apply + kept;
        plan.steps.splice(place..place, self.steps(&apply));
    }

    fn steps(&self, apply: &Action) -> Vec<Step> {
        let (deployments, copies): (Vec<_>, Vec<_>) = self.deployments.iter().cloned().unzip();
        let start = |(deployment, temporary): (ObjectRef, ObjectRef)| {
            let text = format!("Start the new pods of {deployment} in {temporary}, and wait until they are ready");
            step(text, Action::StartTemporary { deployment, temporary })
        };
        let mut steps: Vec<_> = self.deployments.iter().cloned().map(start).collect();
        if !self.routes.is_empty() {
            let text = format!("Switch {} to the new pods", names(&self.routes));
            steps.push(step(text, self.apply_only(apply, &self.routes)));
        }
        steps.push(delete(format!("Delete the old {}", names(&deployments)), &deployments));
        steps.push(step(format!("Create {} again", names(&deployments)), self.apply_only(apply, &deployments)));
        steps.push(Step::wait_for_workloads(deployments));
        steps.push(delete(format!("Delete the temporary {}", names(&copies)), &copies));
        steps
    }

    fn apply_only(&self, apply: &Action, objects: &[ObjectRef]) -> Action {
        let mut apply = apply.clone();
        if let Action::Apply { except, .. } = &mut apply {
            *except = self.objects.iter().filter(|it| !objects.contains(it)).cloned().collect();
        }
        apply
    }
}

fn only_deletes(step: &Step, among: &[ObjectRef]) -> bool {
    let deletes = |action: &Action| match action {
        Action::Delete { objects } => objects.iter().all(|object| among.contains(object)),
        _ => false,
    };
    !step.actions.is_empty() && step.actions.iter().all(deletes)
}

/// The objects can be in several namespaces.
fn delete(text: String, objects: &[ObjectRef]) -> Step {
    let mut step = Step::new(text, objects.iter().map(|it| Action::Delete { objects: vec![it.clone()] }).collect());
    step.use_context(KubeContext::CURRENT);
    step
}

fn names(objects: &[ObjectRef]) -> String {
    objects.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}
