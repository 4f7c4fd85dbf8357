//! Decides once what a run does to the database. All later decisions and the journal follow from that.

use rqchart_core::plan::{Fate, ObjectRef, Plan};

use super::differences::BROKEN;
use super::facts::Start;
use super::{Request, during_outage, put_back, revert};
use crate::observe::revision::{Repair, RunKind};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Course {
    /// No step changes the database or waits for it.
    LeaveDatabase,
    /// The cluster is healthy, and stays so.
    Change,
    /// Deleted or edited objects are only put back. `mends_database` is false if these are objects of the application.
    PutBack { mends_database: bool },
    /// Larger volumes, or a cure for an outage. Volumes grow in the same way in a healthy cluster.
    DuringOutage { is_broken: bool },
    /// The pods wait on volumes from another release, and only restart.
    MovedVolumes,
    /// A rollback of a change that keeps pods from starting. It has the steps of a revert.
    Undo,
    /// The steps replace broken pods.
    ReplacePods,
}

/// `plan` lacks the objects that are `held` for the second part.
pub(super) fn classify(request: &Request<'_>, plan: &Plan, held: &[ObjectRef]) -> Course {
    if request.planner.leaves_database() {
        return Course::LeaveDatabase;
    }
    let facts = request.facts;
    let own = without_application(plan);
    let is_broken = plan.consequences.iter().any(|it| BROKEN.contains(&it.id));
    if request.only_puts_back(&own) {
        Course::PutBack { mends_database: true }
    } else if held.is_empty() && request.only_puts_back(plan) {
        Course::PutBack { mends_database: is_broken }
    } else if during_outage::is_possible(&own, &facts.found, &facts.kept, facts.time) {
        Course::DuringOutage { is_broken }
    } else if facts.start == Some(Start::MovedVolumes) && during_outage::only_restarts(plan, &facts.found) {
        Course::MovedVolumes
    } else if is_broken && request.desired.undoes_failed_database(&facts.history) && revert::can_undo(plan) {
        Course::Undo
    } else if is_broken {
        Course::ReplacePods
    } else {
        Course::Change
    }
}

impl Course {
    /// Returns what the journal stores of it.
    pub(super) fn kind(self) -> RunKind {
        match self {
            Self::LeaveDatabase => RunKind::Application,
            Self::Change => RunKind::Change,
            Self::PutBack { .. } | Self::DuringOutage { .. } => RunKind::Repair(Repair::DuringOutage),
            Self::MovedVolumes => RunKind::Repair(Repair::MovedVolumes),
            Self::Undo | Self::ReplacePods => RunKind::Repair(Repair::Pods),
        }
    }

    /// Whether something is wrong with the database.
    pub(super) fn mends_database(self) -> bool {
        match self {
            Self::LeaveDatabase | Self::Change => false,
            Self::PutBack { mends_database } => mends_database,
            Self::DuringOutage { is_broken } => is_broken,
            Self::MovedVolumes | Self::Undo | Self::ReplacePods => true,
        }
    }
}

/// Leaves out the objects of the application that need nothing but an apply.
fn without_application(plan: &Plan) -> Plan {
    let mut plan = plan.clone();
    plan.objects.retain(|it| !(it.is_application() && matches!(it.change, Fate::Added | Fate::Changed)));
    plan
}

impl Request<'_> {
    pub(super) fn only_puts_back(&self, plan: &Plan) -> bool {
        !self.planner.leaves_database()
            && !self.starts_over
            && put_back::only_puts_back(plan, &self.facts.found, &self.facts.history, &self.facts.planned)
    }
}
