//! Decides whether a run changes only the application. Such a run is planned without the database, so its health stops nothing.

use rqchart::internal::parts::Parts;
use rqchart_core::plan::{Fate, ObjectChange, Plan};

use super::differences::BROKEN;
use super::during_repair::is_under_repair;
use super::{Request, backups};
use crate::error::{Error, Result};
use crate::observe::inventory::Inventory;
use crate::observe::revision::{Revision, RevisionStatus};

/// Returns the request that the run is planned from, with the plan for all of its objects.
pub(super) fn narrow(request: Request<'_>) -> Result<(Request<'_>, Plan)> {
    let Request { desired, facts, .. } = request;
    let whole = request.planner.plan_all(&facts.planned);
    let is_settled = is_settled(&facts.found, &facts.history);
    if desired.intent.is_only_for_application() && !is_settled {
        let reason = "a restore, a recovery or the load of a backup hasn't finished, so the application can't change";
        return Err(Error::refused(reason).and(&format!("This says what to do: {}", facts.commands.status())));
    }
    let is_database_broken = whole.consequences.iter().any(|it| BROKEN.contains(&it.id));
    let leaves_database = desired.intent.is_only_for_application()
        || is_settled
            && request.asks_only_for_application(&whole)
            && (is_database_broken || !request.has_database_steps(&whole));
    if !leaves_database {
        return Ok((request, whole));
    }
    let planner = request.planner.without_database(&facts.found, &facts.planned, is_database_broken);
    let request = Request { planner, starts_over: false, ..request };
    let whole = request.planner.plan_all(&facts.planned);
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
        let is_ordinary = !desired.is_paused() && options.first_copy.is_none();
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
        last.application.applied.needs_install() || has_failed && !self.desired.intent.is_rollback()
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
                && (desired.intent.forces_hooks()
                    || desired.intent.rollback().is_some_and(|it| it.keeps_sizes)
                    || facts.history.last().is_some_and(is_open))
    }

    /// Whether the unchanged database needs steps, such as restarts for a changed Secret.
    fn has_database_steps(&self, whole: &Plan) -> bool {
        let changes = whole.objects.iter().filter(|it| it.is_application());
        let application: Vec<_> = changes.map(ObjectChange::object).collect();
        !self.facts.outdated_files.is_empty() || !self.plan_database(&application).steps.is_empty()
    }
}
