//! Rules about the schedule of the backup job.

use crate::compat;
use crate::diagnostic::{Code, Diagnostic, Report};
use crate::settings::latest::ScheduledBackup;
use crate::settings::{BackupVolume, CronSchedule, TimeZone};
use crate::topology::Topology;

const GROUP: &str = "/backup/scheduled";
const SCHEDULE: &str = "/backup/scheduled/schedule";

pub(super) fn job(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    let settings = &topology.settings.backup_values.scheduled;
    if settings.schedule.is_none() {
        if *settings != ScheduledBackup::default() && !compat::released_backup_jobs().contains(settings) {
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

/// The fields of a schedule, with the names that cron accepts instead of numbers.
const FIELDS: [(&str, &[&str]); 5] = [
    ("minute", &[]),
    ("hour", &[]),
    ("day of the month", &[]),
    ("month", MONTHS),
    ("day of the week", &["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"]),
];
/// Months start at 1, so the first entry is empty.
const MONTHS: &[&str] = &["", "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];

/// Finds schedules that match the schema's pattern but that the API server rejects.
pub(super) fn fields(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    let Some(schedule) = schedule(topology).filter(|schedule| !schedule.starts_with('@')) else { return };
    let fields = schedule.split_whitespace();
    for ((name, words), field) in FIELDS.into_iter().zip(fields) {
        let number = |text: &str| number(words, text);
        for range in ranges(field).filter(|range| *range != "*") {
            let (first, last) = ends(range);
            if let Some(unknown) = [first, last].into_iter().find(|text| number(text).is_none()) {
                let message = format!("{unknown:?} is not a valid {name}");
                let words: Vec<_> = words.iter().filter(|word| !word.is_empty()).copied().collect();
                let hint = format!("use a number, or one of {}", words.join(", "));
                findings.error(Code::InvalidValue, SCHEDULE, message).hint(hint);
            } else if number(first) > number(last) {
                let message = format!("the range {range} for the {name} ends before it starts");
                let hint = "write two ranges, such as 22-23,0-3 for hours";
                findings.error(Code::InvalidValue, SCHEDULE, message).hint(hint);
            }
        }
    }
}

fn schedule(topology: &Topology) -> Option<&str> {
    topology.settings.backup_values.scheduled.schedule.as_ref().map(CronSchedule::as_str)
}

/// Splits a field into its ranges, without their steps.
fn ranges(field: &str) -> impl Iterator<Item = &str> {
    field
        .split(',')
        .map(|item| item.split('/').next().unwrap_or(item))
        .map(|range| if range == "?" { "*" } else { range })
}

fn ends(range: &str) -> (&str, &str) {
    range.split_once('-').unwrap_or((range, range))
}

fn number(words: &[&str], text: &str) -> Option<usize> {
    text.parse().ok().or_else(|| words.iter().position(|word| word.eq_ignore_ascii_case(text)))
}

/// The highest number of days in each month.
const DAYS: [usize; 12] = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/// Finds schedules for days that never come, such as 30 February. Kubernetes accepts them.
pub(super) fn days(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    let fields: Vec<&str> = schedule(topology).unwrap_or_default().split_whitespace().collect();
    // With a day of the week, the job also runs on that day.
    let [_, _, days, months, "*" | "?"] = fields[..] else { return };
    let first_day = |range: &str| if range == "*" { Some(1) } else { number(&[], ends(range).0) };
    let Some(earliest) = ranges(days).filter_map(first_day).min() else { return };
    let has_day = |range: &str| {
        let (first, last) = ends(range);
        let months = number(MONTHS, first).zip(number(MONTHS, last));
        let lengths = months.and_then(|(first, last)| DAYS.get(first.checked_sub(1)?..last));
        lengths.is_none_or(|lengths| lengths.iter().any(|length| *length >= earliest))
    };
    if !ranges(months).any(has_day) && !months.contains('/') {
        let message = format!("the job never runs, because no month of {months} has a day {earliest}");
        findings.error(Code::InvalidValue, SCHEDULE, message);
    }
}

/// The names in the IANA time zone database, version 2025c, which is in the public domain.
const ZONES: &str = include_str!("time_zones.txt");

/// Checks the time zone. An unknown one is only a warning, because the API server may have a newer list.
pub(super) fn time_zone(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    let Some(zone) = topology.settings.backup_values.scheduled.time_zone.as_ref().map(TimeZone::as_str) else { return };
    let path = format!("{GROUP}/timeZone");
    let finding = if zone.eq_ignore_ascii_case("Local") {
        Diagnostic::error(Code::InvalidValue, path, "Kubernetes rejects the time zone Local")
    } else if zone.split('/').any(|part| part.len() > 14 || part.starts_with('-')) {
        // Parts of names in the IANA database have at most 14 characters. Kubernetes rejects all other names.
        Diagnostic::error(Code::InvalidValue, path, format!("{zone} is not a time zone of the IANA database"))
    } else if !ZONES.split_ascii_whitespace().any(|known| known == zone) {
        let message = format!("the IANA database probably has no time zone {zone}");
        Diagnostic::warning(Code::InvalidValue, path, message)
    } else {
        return;
    };
    findings.push(finding.with_hint("use a name such as Europe/Berlin or Etc/UTC"));
}
