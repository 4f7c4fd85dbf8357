//! Decides the first part of a run: the steps of the database.

use rqchart_core::plan::{Fate, ObjectRef, Plan};

use super::differences::BROKEN;
use super::facts::Start;
use super::{Obstacle, Reach, Request, backups, during_outage, outdated_pods, put_back};
use crate::observe::revision::{FirstBackup, Repair, Revision, RunKind};

pub(super) struct DatabasePart {
    pub(super) plan: Plan,
    pub(super) kind: RunKind,
    pub(super) first_backup: Result<Option<FirstBackup>, Obstacle>,
    /// Whether something is wrong with the database. Volumes grow in the same way if nothing is.
    pub(super) is_repair: bool,
}

/// `whole` is the plan for all objects, and `held` are those that wait for the second part.
pub(super) fn decide(request: &Request<'_>, whole: Plan, held: &[ObjectRef]) -> DatabasePart {
    let facts = request.facts;
    let mut plan = if held.is_empty() {
        whole
    } else {
        request.sides().plan_database(held, &|old, new, scope| request.plan(old, new, scope))
    };
    if request.reach != Reach::Release {
        request.leave_database(&mut plan);
        return DatabasePart { plan, kind: RunKind::Application, first_backup: Ok(None), is_repair: false };
    }
    let own = without_application(&plan);
    let puts_back_database = request.only_puts_back(&own);
    let puts_back = puts_back_database || held.is_empty() && request.only_puts_back(&plan);
    if puts_back {
        put_back::simplify(&mut plan, &facts.planned, facts.version);
        plan.leave_out(held);
    }
    let is_broken = plan.consequences.iter().any(|it| BROKEN.contains(&it.id));
    let kind = if puts_back || during_outage::is_possible(&own, &facts.found, &facts.kept, facts.time) {
        RunKind::Repair(Repair::DuringOutage)
    } else if facts.start == Some(Start::MovedVolumes) && during_outage::only_restarts(&plan, &facts.found) {
        RunKind::Repair(Repair::MovedVolumes)
    } else if is_broken {
        RunKind::Repair(Repair::Pods)
    } else {
        RunKind::Change
    };
    if kind.works_during_outage() {
        during_outage::shorten(&mut plan, kind.has_moved_volumes());
    } else if kind.needs_healthy_cluster() {
        outdated_pods::add_restarts(&mut plan, facts.outdated_files.clone(), &facts.planned);
    }
    let first_backup = first_backup(request);
    if let Ok(Some(backup)) = &first_backup {
        backups::add_load(&mut plan, backup);
    }
    let is_repair = first_backup == Ok(None) && (is_broken || kind.has_moved_volumes() || puts_back_database);
    DatabasePart { plan, kind, first_backup, is_repair }
}

/// Leaves out the objects of the application that need nothing but an apply.
fn without_application(plan: &Plan) -> Plan {
    let mut plan = plan.clone();
    plan.objects.retain(|it| !(it.is_application() && matches!(it.change, Fate::Added | Fate::Changed)));
    plan
}

fn first_backup(
    Request { desired, options, facts, starts_over, .. }: &Request<'_>,
) -> Result<Option<FirstBackup>, Obstacle> {
    let awaited = facts.history.last().and_then(Revision::awaited_backup);
    let may_have_writes = !starts_over && backups::may_have_writes(&facts.found);
    let data = if may_have_writes { facts.data } else { None };
    backups::first_backup((awaited, data), &desired.objects, options, &facts.commands)
}

impl Request<'_> {
    pub(super) fn only_puts_back(&self, plan: &Plan) -> bool {
        self.reach == Reach::Release
            && !self.starts_over
            && put_back::only_puts_back(plan, &self.facts.found, &self.facts.history, &self.facts.planned)
    }
}
