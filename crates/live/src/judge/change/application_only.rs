//! Decides whether a run changes only the application. Such a run is planned without the database, so its health stops nothing.

use rqchart::Manifest;
use rqchart::internal::parts::Parts;
use rqchart::plan::Scope;
use rqchart::plan::inventory::is_claim_of;
use rqchart_core::plan::{Action, Condition, Fate, ObjectChange, Plan};

use super::differences::BROKEN;
use super::during_repair::is_under_repair;
use super::{Request, backups};
use crate::error::{Error, Result};
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::revision::{Revision, RevisionStatus};

/// What a run may change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reach {
    Release,
    Application { is_database_broken: bool },
}

/// Returns the request that the run is planned from, with the plan for all of its objects.
pub(super) fn narrow(request: Request<'_>) -> Result<(Request<'_>, Plan)> {
    let Request { desired, facts, .. } = request;
    let whole = request.plan(&request.old, &facts.planned, Scope::Release);
    let is_settled = is_settled(&facts.found, &facts.history);
    if desired.leaves_database && !is_settled {
        let reason = "a restore, a recovery or the load of a backup hasn't finished, so the application can't change";
        return Err(Error::refused(reason).and(&format!("This says what to do: {}", facts.commands.status())));
    }
    let is_database_broken = whole.consequences.iter().any(|it| BROKEN.contains(&it.id));
    let leaves_database = desired.leaves_database
        || is_settled
            && request.asks_only_for_application(&whole)
            && (is_database_broken || !request.has_database_steps(&whole));
    if !leaves_database {
        return Ok((request, whole));
    }
    let old = with_planned_database(&request.old, &facts.found, &facts.planned);
    let request = Request { old, starts_over: false, reach: Reach::Application { is_database_broken }, ..request };
    let whole = request.plan(&request.old, &facts.planned, Scope::Release);
    Ok((request, whole))
}

/// Whether the database has its data, and no work on it keeps clients away.
pub(super) fn is_settled(found: &Inventory, history: &[Revision]) -> bool {
    found.closed.is_none()
        && !found.objects.iter().any(is_under_repair)
        && backups::unloaded_backup(history).is_none()
        && history.last().and_then(Revision::awaited_backup).is_none()
}

impl Request<'_> {
    fn asks_only_for_application(&self, whole: &Plan) -> bool {
        let Self { desired, options, facts, .. } = self;
        // A volume that is no longer rendered stays, so it is among the changes each time.
        let is_left_volume = |it: &ObjectChange| it.change == Fate::Removed && it.kind.starts_with("PersistentVolume");
        let changes_database = whole.objects.iter().any(|it| !it.is_application() && !is_left_volume(it));
        let is_ordinary = !desired.is_paused() && !options.keep_clients_away && options.first_copy.is_none();
        // Otherwise the library promises a healthy database at the end.
        options.accept_stranded_pods
            && is_ordinary
            && !changes_database
            && facts.start.is_none()
            && !self.starts_over
            && !self.retries_database()
            && self.has_work_for_application(whole)
    }

    /// The same manifests after a run whose database has failed ask to wait for that database again.
    fn retries_database(&self) -> bool {
        let Some(last) = self.facts.history.last() else { return false };
        let has_failed = !last.has_finished_database()
            && !last.application.leaves_database
            && last.status != RevisionStatus::Reverted;
        last.application.applied.needs_install() || has_failed && self.desired.rollback_to.is_none()
    }

    /// A run with nothing to do asks whether the release is healthy.
    fn has_work_for_application(&self, whole: &Plan) -> bool {
        let Self { desired, facts, .. } = self;
        let is_open = |last: &Revision| {
            let applied = &last.application.applied;
            last.status != RevisionStatus::Succeeded
                || !applied.due.is_empty()
                || applied.checksum != desired.application_checksum()
        };
        let has_application = !Parts::read(&facts.planned).application.is_empty() || !desired.hooks.is_empty();
        self.sides().changes_application(&whole.objects)
            || has_application
                && (desired.forces_hooks || desired.keeps_sizes || facts.history.last().is_some_and(is_open))
    }

    /// Whether the unchanged database needs steps, such as restarts for a changed Secret.
    fn has_database_steps(&self, whole: &Plan) -> bool {
        let changes = whole.objects.iter().filter(|it| it.is_application());
        let application: Vec<_> = changes.map(ObjectChange::object).collect();
        let plan = self.sides().plan_database(&application, &|old, new, scope| self.plan(old, new, scope));
        !plan.steps.is_empty() || !self.facts.outdated_files.is_empty()
    }

    /// Keeps the steps of a plan away from the database, if the run leaves it.
    pub(super) fn leave_database(&self, plan: &mut Plan) {
        let Reach::Application { is_database_broken } = self.reach else { return };
        let database: Vec<_> = Parts::read(&self.facts.planned).database.into_iter().map(Manifest::reference).collect();
        plan.leave_out(&database);
        if is_database_broken {
            plan.steps.retain(|step| !step.actions.iter().any(needs_database));
        }
    }
}

/// Returns the `old` objects of a plan, as if the database were as planned. Its pods and PVCs are left out.
pub(super) fn with_planned_database(old: &[Manifest], found: &Inventory, planned: &[Manifest]) -> Vec<Manifest> {
    let planned = Parts::read(planned).database;
    let database = [Parts::read(&found.objects).database, planned.clone()].concat();
    let is_of_database = |object: &Manifest| {
        let is_claim = object.is_kind("PersistentVolumeClaim");
        database.iter().any(|it| is_same(it, object) || is_claim && is_claim_of(it, object))
            || found.pods.iter().any(|pod| is_same(pod, object))
    };
    planned.into_iter().chain(old.iter().filter(|it| !is_of_database(it))).cloned().collect()
}

/// Whether it is a precaution for the database, as a change of the application with an unknown effect has.
pub(super) fn needs_database(action: &Action) -> bool {
    matches!(
        action,
        Action::BackUp { .. }
            | Action::Check { condition: Condition::PodsReady { .. } | Condition::SetReady { .. }, .. }
    )
}
