//! Judges changes of automatic and scheduled backups.

pub(super) mod store;

use rqchart_core::internal::{DAY, longest_gap};
use rqchart_core::plan::ConsequenceKind::{AutomaticBackupsRemoved, FewerBackups, ScheduledBackupsRemoved};
use serde_json::Value;

use super::sets::helper;
use super::{Effect, Field, flags, harmless_if};
use crate::Manifest;
use crate::objects::views::{ContainerView, ObjectExt as _, PodView, VariableView};
use crate::uploads::UploadConfig;

fn fewer(message: impl Into<String>) -> Effect {
    Effect::Loss(FewerBackups, message.into())
}

/// Uploads that begin need credentials and a bucket, which the plan can't see.
pub(super) fn uploads_end(field: &Field<'_>) -> Effect {
    if field.new.is_none() {
        Effect::Loss(AutomaticBackupsRemoved, "automatic backups end".to_owned())
    } else {
        Effect::Unknown
    }
}

/// The file and the credentials of an upload or a restore may go together with their flag.
pub(super) fn no_longer_needed(field: &Field<'_>) -> Effect {
    let is_needed = |name: &str, other: &str| {
        !field.key.contains(other) && field.manifest.as_set().rqlite_container().flag(name).is_some()
    };
    harmless_if(field.new.is_none() && !is_needed("auto-backup", "RESTORE") && !is_needed("auto-restore", "BACKUP"))
}

/// Only a shorter interval is harmless in rqlited's file for uploads.
pub(super) fn uploads(field: &Field<'_>) -> Effect {
    let read = |manifest: &Manifest| {
        let config = UploadConfig::read(manifest, field.key)?;
        Some((flags::millis(&config.interval)?, config))
    };
    let Some(((from, old), (to, new))) = field.old_manifest().and_then(read).zip(read(field.manifest)) else {
        return Effect::Unknown;
    };
    if to > from {
        fewer("automatic backups are made less often")
    } else if old.has_timestamps() && !new.has_timestamps() {
        fewer("each upload overwrites the one before, so only one backup is kept")
    } else {
        harmless_if(old.others == new.others && to >= from.min(60_000))
    }
}

fn backup_container(job: &Manifest) -> Option<ContainerView<'_>> {
    PodView::template_of(job).all_containers().find(|container| container.runs("backup.sh"))
}

/// A job deletes the oldest backups that it finds, so it is harmless only with a new PVC.
pub(super) fn new_job(field: &Field<'_>) -> Effect {
    let mut claims = field.pod().claim_names();
    let is_new = |name| {
        field.old_object("PersistentVolumeClaim", name).is_none()
            && field.new_object("PersistentVolumeClaim", name).is_some()
    };
    if helper(field, "backup.sh").is_some() && claims.all(is_new) { Effect::Harmless } else { store::change(field) }
}

/// The pod that binds the claim does nothing else.
pub(super) fn binder(field: &Field<'_>) -> Effect {
    if field.manifest.is_binder() { Effect::Harmless } else { Effect::Parts }
}

pub(super) fn job_ends(field: &Field<'_>) -> Effect {
    if backup_container(field.manifest).is_some() {
        Effect::Loss(ScheduledBackupsRemoved, "scheduled backups end".to_owned())
    } else {
        Effect::Unknown
    }
}

pub(super) fn suspended(field: &Field<'_>) -> Effect {
    let voters = |container: ContainerView<'_>| field.new_object("StatefulSet", container.variable("NAME").value()?);
    match backup_container(field.manifest) {
        Some(container) if voters(container).is_some_and(Manifest::is_paused) => Effect::Harmless,
        Some(_) if field.values()[1] == true => fewer("scheduled backups are suspended"),
        container => harmless_if(container.is_some()),
    }
}

pub(super) fn schedule(field: &Field<'_>) -> Effect {
    // The longest time without a backup, and how far back the kept ones reach.
    let read = |job: &Manifest| {
        let gap = longest_gap(job.cron_schedule()?)?;
        Some((gap, gap.saturating_mul(backup_container(job)?.variable("KEEP").value()?.parse().ok()?)))
    };
    match field.old_manifest().and_then(read).zip(read(field.manifest)) {
        Some(((old, _), (new, _))) if new > old => fewer("scheduled backups are made less often"),
        Some(((_, old), (_, new))) if new < old.min(DAY) => {
            fewer("jobs run more often and delete the older backups, so those that are kept cover less than a day")
        }
        known => harmless_if(known.is_some()),
    }
}

pub(super) fn keeps_more(field: &Field<'_>) -> Effect {
    kept([field.old_text(), field.new_text()])
}

/// The job reads its own name to see whether a person has started it.
pub(super) fn job_name(field: &Field<'_>) -> Effect {
    let is_own_name = |variable: &&Value| VariableView(variable).field_path() == Some("metadata.labels['job-name']");
    harmless_if(backup_container(field.manifest).is_some() && field.old.iter().chain(&field.new).all(is_own_name))
}

fn kept(counts: [Option<&str>; 2]) -> Effect {
    match counts.map(|count| count?.parse::<u32>().ok()) {
        [Some(old), Some(new)] if new < old => {
            fewer(format!("the next job deletes all but {new} backups; so far {old} are kept"))
        }
        [old, new] => harmless_if(old.and(new).is_some()),
    }
}

pub(super) fn later_deadline(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(|seconds| seconds.as_u64().unwrap_or(u64::MAX));
    harmless_if(new >= old)
}
