//! The problems of the application's workloads. They are warnings, because a release is healthy if its database is.

use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::quoted;

use super::{Problem, ProblemKind};
use crate::connect::commands::Commands;
use crate::judge::workloads::{State, failed_container};
use crate::observe::inventory::is_same;
use crate::observe::revision::{Revision, last_open_hook};
use crate::observe::workloads::SeenWorkload;

pub(crate) fn find(commands: &Commands, workloads: &[SeenWorkload]) -> Vec<Problem> {
    let problem = |workload: &SeenWorkload| {
        let message = match workload.state(false) {
            State::Done | State::Starting(_) => return None,
            State::Troubled(reason) => format!("{} doesn't come up: {reason}", workload.title()),
            State::Failed(reason) => format!("{} has failed: {reason}", workload.title()),
        };
        let object = workload.worst_pod().unwrap_or(&workload.object);
        let name = quoted(&format!("{}/{}", object.group_kind().resource(), object.name));
        let verb = if workload.worst_pod().and_then(failed_container).is_some() {
            "logs --all-containers"
        } else {
            "describe"
        };
        let next = commands.kubectl_in(object.namespace.as_deref(), &format!("{verb} {name}"));
        Some(Problem::warning(ProblemKind::ApplicationFailing, message, next))
    };
    workloads.iter().filter_map(problem).collect()
}

/// Returns the problem of a hook that runs, or can still start.
pub(crate) fn open_hook(commands: &Commands, history: &[Revision], workloads: &[SeenWorkload]) -> Option<Problem> {
    let (number, hook) = last_open_hook(history)?;
    let seen = workloads.iter().find(|seen| is_same(&seen.object, &hook) && !seen.has_ended())?;
    let state = if seen.running_pod().is_some() { "still runs" } else { "can still start" };
    let message = format!("the hook {} of revision {number} {state}", seen.title());
    let next = format!("if its command has ended, run that again to wait for it. {}", commands.way_to_stop(&hook));
    Some(Problem::warning(ProblemKind::UnfinishedRevision, message, next))
}
