//! Finds what others have done to the application that keeps a change from taking effect.

use rqchart::internal::parts::Parts;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::ChangedField;
use rqchart_core::plan::{Fate, Plan};

use super::awaited;
use crate::judge::change::differences::change_of;
use crate::judge::change::ids::NO_SAFE_STEPS;
use crate::judge::change::{Obstacle, Request};
use crate::judge::workloads::is_paused_by_others;

/// Warns of paused Deployments and of objects that are being deleted. Returns an obstacle for a wait that can't end.
pub(in crate::judge::change) fn check(request: &Request<'_>, plan: &Plan, warnings: &mut Vec<String>) -> Vec<Obstacle> {
    let Request { desired, options, facts, .. } = request;
    let mut obstacles = Vec::new();
    for new in Parts::read(&facts.planned).application {
        let Some(live) = facts.found.find(new) else { continue };
        let (name, fate) = (new.reference(), change_of(&plan.objects, new));
        if live.is_terminating() && fate != Some(Fate::Replaced) {
            let again = match desired.intent.rollback_to() {
                Some(number) => {
                    format!("this: {}", facts.commands.rollback(number, desired.intent.is_only_for_application()))
                }
                None => "this command again".to_owned(),
            };
            warnings.push(format!("{name} is being deleted. To create it again when it is gone, run {again}"));
        }
        let changes_pods = plan
            .objects
            .iter()
            .any(|it| it.object() == name && it.change == Fate::Changed && it.touches(ChangedField::is_in_pod));
        if !(changes_pods && is_paused_by_others(live, &new.object)) {
            continue;
        }
        if desired.intent.is_rollback() {
            warnings.push(format!("somebody has paused the rollout of {name}. This rollback resumes it"));
            continue;
        }
        let resume =
            facts.commands.kubectl_in(new.namespace.as_deref(), &format!("rollout resume deployment/{}", new.name));
        let message = format!("somebody has paused the rollout of {name}, so its pods don't change until: {resume}");
        if awaited(&desired.objects, options).is_empty() {
            warnings.push(message);
        } else {
            obstacles.push(Obstacle::new(NO_SAFE_STEPS, message));
        }
    }
    obstacles
}
