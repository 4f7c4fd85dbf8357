//! The steps of a scenario, with indexes instead of names.

use super::pods::Pods;
use super::scenario::{Action, PARTS, Scenario};
use super::settings::Settings;

/// A step of a scenario, with indexes instead of names. Times are in milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ResolvedStep {
    pub(super) at: u64,
    pub(super) action: Action,
    /// The pods that it names.
    pub(super) pods: Pods,
    /// The roles that it names: one bit for each of [`PARTS`]. Which pods have them is known when the scenario begins.
    pub(super) roles: u8,
    pub(super) duration: Option<u64>,
    /// The StatefulSet to scale, and its new replicas.
    pub(super) scale: Option<(usize, usize)>,
}

impl ResolvedStep {
    /// Returns the pods that it names, also by their roles.
    pub(super) fn targets(&self, roles: &[Pods; PARTS.len()]) -> Pods {
        let with_role = roles.iter().enumerate().filter(|(role, _)| self.roles & (1 << role) != 0);
        with_role.fold(self.pods, |all, (_, pods)| all | *pods)
    }
}

/// Resolves the steps of a scenario and sorts them by their times.
pub(super) fn resolve(scenario: &Scenario, settings: &Settings) -> Vec<ResolvedStep> {
    let step = |step: &super::scenario::ScenarioStep| {
        let (mut pods, mut roles) = (Pods::NONE, 0);
        for name in &step.which {
            match PARTS.iter().position(|role| role == name) {
                Some(role) => roles |= 1 << role,
                None => pods |= settings.pods_named(name).unwrap_or_default(),
            }
        }
        ResolvedStep {
            at: step.at.as_millis(),
            action: step.what,
            pods: if step.which.is_empty() { Pods::below(settings.pods.len()) } else { pods },
            roles,
            duration: step.time.as_ref().map(crate::settings::Duration::as_millis),
            scale: step.replicas.map(|replicas| (settings.set_to_scale(&step.which), replicas as usize)),
        }
    };
    let mut steps: Vec<_> = scenario.steps.iter().map(step).collect();
    steps.sort_by_key(|step| step.at);
    steps
}
