//! Makes the first part of a run from its course: the steps of the database.

use rqchart_core::plan::{ObjectRef, Plan};

use super::course::Course;
use super::{Obstacle, Request, backups, during_outage, outdated_pods, put_back, revert};
use crate::observe::revision::{FirstBackup, Revision};

/// Edits the steps of a plan that lacks the `held` objects. Returns the backup that its last step loads.
pub(super) fn add_steps(
    request: &Request<'_>,
    course: Course,
    held: &[ObjectRef],
    plan: &mut Plan,
) -> Result<Option<FirstBackup>, Obstacle> {
    let facts = request.facts;
    match course {
        Course::LeaveDatabase => {
            request.planner.leave_database(plan);
            return Ok(None);
        }
        Course::Change => outdated_pods::add_restarts(plan, facts.outdated_files.clone(), &facts.planned),
        Course::PutBack { .. } => {
            put_back::simplify(plan, &facts.planned, facts.version);
            plan.leave_out(held);
            during_outage::shorten(plan, false);
        }
        Course::DuringOutage { .. } => during_outage::shorten(plan, false),
        Course::MovedVolumes => during_outage::shorten(plan, true),
        Course::Undo => revert::drop_precautions(plan),
        Course::ReplacePods => {}
    }
    let first_backup = first_backup(request)?;
    if let Some(backup) = &first_backup {
        backups::add_load(plan, backup);
    }
    Ok(first_backup)
}

fn first_backup(
    Request { desired, options, facts, starts_over, .. }: &Request<'_>,
) -> Result<Option<FirstBackup>, Obstacle> {
    let awaited = facts.history.last().and_then(Revision::awaited_backup);
    let may_have_writes = !starts_over && backups::may_have_writes(&facts.found);
    let data = if may_have_writes { facts.data } else { None };
    backups::first_backup((awaited, data), &desired.objects, options, &facts.commands)
}
