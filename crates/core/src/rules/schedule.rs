//! Rules about the schedule of the backup job.

use crate::diagnostic::{Blocker, Code, Finding, Report};
use crate::schedule::{Schedule, ScheduleError};
use crate::settings::{BackupVolume, CronSchedule, Quantity, ScheduledBackup, TimeZone};
use crate::topology::Topology;

const GROUP: &str = "/backup/scheduled";
const SCHEDULE: &str = "/backup/scheduled/schedule";

/// Whether the job has its defaults, or those that an older copy of the chart repeats in its `values.yaml`.
fn is_default(job: &ScheduledBackup) -> bool {
    let with_disk_limit = |limit| {
        let mut job = ScheduledBackup::default();
        job.resources.requests.ephemeral_storage = Some(Quantity::known("64Mi"));
        job.resources.limits.ephemeral_storage = Some(Quantity::known(limit));
        job
    };
    [ScheduledBackup::default(), with_disk_limit("10Gi"), with_disk_limit("50Gi")].contains(job)
}

pub(super) fn job(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.backup.scheduled;
    if settings.schedule.is_none() {
        if !is_default(settings) {
            let message = "there are no backups without a schedule";
            findings.error(Code::MissingKey, GROUP, message).hint("set schedule, such as \"@daily\"");
        }
        return;
    }
    let volume = &settings.volume;
    let only_claim = BackupVolume { existing_claim: volume.existing_claim.clone(), ..BackupVolume::default() };
    if let Some((store, _)) = settings.store() {
        if *volume != BackupVolume::default() {
            let message = format!("backups go to the store of {store}, so there is no volume");
            let hint = format!("remove it, or remove {store}");
            findings.error(Code::UnusedValue, format!("{GROUP}/volume"), message).hint(hint);
        }
    } else if volume.existing_claim.is_some() && *volume != only_claim {
        let message = "with an existing PersistentVolumeClaim, the other settings of the volume have no effect";
        findings.error(Code::UnusedValue, format!("{GROUP}/volume/existingClaim"), message).hint("remove them");
    } else if volume.size.millis() == 0 {
        let message = "the size can't be 0";
        findings.error(Code::InvalidQuantity, format!("{GROUP}/volume/size"), message).hint("write it like \"10Gi\"");
    }
}

/// Finds schedules that match the schema's pattern but that the API server rejects.
pub(super) fn fields(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(Err(errors)) = schedule(topology).map(Schedule::parse) else { return };
    for error in errors {
        let (message, hint) = match error {
            ScheduleError::UnknownValue(field, value) => (
                format!("{value:?} is not a valid {}", field.name),
                format!("use a number, or one of {}", field.words.join(", ")),
            ),
            ScheduleError::ReversedRange(field, range) => (
                format!("the range {range} for the {} ends before it starts", field.name),
                "write two ranges, such as 22-23,0-3 for hours".to_owned(),
            ),
            ScheduleError::Syntax => continue, // the schema has checked the syntax, which also allows `@every`
        };
        findings.error(Code::InvalidValue, SCHEDULE, message).hint(hint);
    }
}

/// Finds schedules for days that never come, such as 30 February. Kubernetes accepts them.
pub(super) fn days(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(Ok(schedule)) = schedule(topology).map(Schedule::parse) else { return };
    if let Some(day) = schedule.impossible_day() {
        let message = format!("the job never runs, because no month of {} has a day {day}", schedule.months_text);
        findings.error(Code::InvalidValue, SCHEDULE, message);
    }
}

fn schedule(topology: &Topology) -> Option<&str> {
    topology.settings.backup.scheduled.schedule.as_ref().map(CronSchedule::as_str)
}

/// The names in the IANA time zone database, version 2025c, which is in the public domain.
const ZONES: &str = include_str!("time_zones.txt");

/// Checks the time zone. An unknown one is only a warning, because the API server may have a newer list.
pub(super) fn time_zone(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(zone) = topology.settings.backup.scheduled.time_zone.as_ref().map(TimeZone::as_str) else { return };
    let path = format!("{GROUP}/timeZone");
    let finding = if zone.eq_ignore_ascii_case("Local") {
        Finding::error(Code::InvalidValue, path, "Kubernetes rejects the time zone Local")
    } else if zone.split('/').any(|part| part.len() > 14 || part.starts_with('-')) {
        // Parts of names in the IANA database have at most 14 characters. Kubernetes rejects all other names.
        Finding::error(Code::InvalidValue, path, format!("{zone} is not a time zone of the IANA database"))
    } else if !ZONES.split_ascii_whitespace().any(|known| known == zone) {
        let message = format!("the IANA database probably has no time zone {zone}");
        Finding::warning(Code::InvalidValue, path, message).blocking(Blocker::Probable)
    } else {
        return;
    };
    findings.push(finding.with_hint("use a name such as Europe/Berlin or Etc/UTC"));
}
