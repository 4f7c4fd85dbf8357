//! What templates see of backups.

use rqchart_core::internal::topology;
use rqchart_core::settings::JobResources;
use serde::Serialize;

#[derive(Debug, Serialize)]
pub(super) struct Backup<'a> {
    /// The CronJob that takes backups, if it has a schedule.
    scheduled: Option<Scheduled<'a>>,
}

#[derive(Debug, Serialize)]
struct Scheduled<'a> {
    #[serde(flatten)]
    job: &'a topology::Scheduled,
    /// The same as `copier.resources`. Copies of the first release's chart read it here.
    resources: &'a JobResources,
}

impl<'a> Backup<'a> {
    pub(super) fn new(backup: &'a topology::Backup) -> Self {
        Self { scheduled: backup.scheduled.as_ref().map(|job| Scheduled { job, resources: &job.resources }) }
    }
}
