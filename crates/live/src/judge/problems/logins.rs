//! Pods that refuse rqchart's login, or for which it has none. They aren't down, and a restart can make them so.

use super::{Problem, ProblemKind};
use crate::observe::observation::Observation;

/// Returns what Kubernetes knows about such pods, and the warning of a restart.
pub(crate) fn describe(seen: &Observation) -> Option<String> {
    let ready: Vec<_> = seen.pods.iter().filter(|pod| pod.is_ready_without_login()).map(|pod| &*pod.name).collect();
    (!ready.is_empty()).then(|| {
        format!(
            "Kubernetes reports {} as Ready, so this is no outage. Don't restart a pod without its Secret: it couldn't start again",
            ready.join(", ")
        )
    })
}

/// `others` are the other problems, among which may be the cause.
pub(crate) fn find(seen: &Observation, others: &[Problem]) -> Option<Problem> {
    let reason = seen.pods.iter().find(|pod| pod.is_ready_without_login())?.trouble();
    let message = format!("rqchart can't log in: {reason}. {}", describe(seen)?);
    let next = format!("pass a user that these pods know: {}", seen.commands.rqchart("status", "--user NAME"));
    let cause = others.iter().find(|problem| problem.secret.is_some() || problem.id == ProblemKind::RestartNeeded);
    Some(Problem::error(ProblemKind::LoginRefused, message, cause.map_or(next, |cause| cause.next.clone())))
}
