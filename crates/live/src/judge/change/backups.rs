//! Decides about a backup that an earlier run hasn't loaded, and about the one that a new release starts from.
//!
//! No run may open an empty database unasked, or replace data that clients have written.

use std::path::Path;

use rqchart::Manifest;
use rqchart::internal::parts::is_backup_job;
use rqchart::internal::{restored_object, uploaders};
use rqchart_core::plan::{Action, Condition, Plan};

use super::differences::final_step;
use super::facts::{Data, Facts};
use super::ids::{BACKUP_NOT_LOADED, UPLOAD_LOST};
use super::options::ApplyOptions;
use crate::connect::commands::Commands;
use crate::connect::gate::Reason;
use crate::connect::kubernetes::of_kind;
use crate::error::Obstacle;
use crate::observe::inventory::Inventory;
use crate::observe::revision::{FirstBackup, Revision, recent_failures};

/// Returns the CronJob of `backup.scheduled`.
pub(crate) fn backup_job(objects: &[Manifest]) -> Option<&Manifest> {
    objects.iter().find(|object| is_backup_job(object))
}

/// Whether a run must know what the database contains before it loads a first backup, because clients could reach it.
pub(crate) fn may_have_writes(found: &Inventory) -> bool {
    let has_disks = !(found.claims.is_empty() && of_kind(&found.objects, "StatefulSet").is_empty());
    has_disks && found.closed != Some(Reason::AwaitingData)
}

/// Returns the backup that a run loads after its steps: that of its options, or else the `awaited` one of the last revision.
///
/// `data` is `None` unless the database [may have writes](may_have_writes).
pub(super) fn first_backup(
    (awaited, data): (Option<&str>, Option<Data>),
    objects: &[Manifest],
    options: &ApplyOptions,
    commands: &Commands,
) -> Result<Option<FirstBackup>, Obstacle> {
    let named = options.first_copy.as_ref().map(|copy| copy.name.as_str());
    let Some(name) = named.or(awaited.filter(|_| !options.allows(BACKUP_NOT_LOADED))) else { return Ok(None) };
    let problem = if !matches!(data, None | Some(Data::Empty | Data::InitialRows)) {
        let restore = commands.restore_copy(name);
        format!("clients may have written to it since. This saves their data, and loads the backup: {restore}")
    } else if backup_job(objects).is_none() {
        "the values don't name its store. Set backup.scheduled as before".to_owned()
    } else if objects.iter().any(Manifest::is_paused) {
        "a paused release can't load it. Set paused to false".to_owned()
    } else {
        return Ok(Some(FirstBackup { name: name.to_owned(), is_loaded: false, is_done: false }));
    };
    let message = format!("the release waits for the backup {name}, but {problem}");
    Err(Obstacle { can_be_allowed: named.is_none(), ..Obstacle::new(BACKUP_NOT_LOADED, message) })
}

/// Returns the backup that an install has loaded, if the application hasn't succeeded since.
pub(crate) fn loaded_first_backup(history: &[Revision]) -> Option<&str> {
    let mut backups = recent_failures(history).filter_map(|revision| revision.journal.as_ref()?.first_backup.as_ref());
    backups.next().filter(|backup| backup.is_done).map(|backup| backup.name.as_str())
}

/// Adds the load to a plan. Until then no data is worth a backup, and no Service answers.
pub(super) fn add_load(plan: &mut Plan, backup: &FirstBackup) {
    let is_useless = |action: &Action| match action {
        Action::Check { condition, .. } | Action::Wait { condition, .. } => {
            matches!(condition, Condition::Answers { .. } | Condition::NoNewerRows { .. } | Condition::DataFits { .. })
        }
        other => matches!(other, Action::BackUp { .. } | Action::Load { .. }),
    };
    plan.steps
        .retain_mut(|step| step.actions.extract_if(.., |it| is_useless(it)).count() == 0 || !step.actions.is_empty());
    plan.steps.push(final_step(&backup.step_text()));
}

/// A new cluster that starts from its own upload doesn't keep that. The first backup would then replace its rows.
pub(super) fn lost_upload(objects: &[Manifest], FirstBackup { name, .. }: &FirstBackup) -> Option<Obstacle> {
    let upload = restored_object(objects).filter(|object| uploaders(objects).iter().any(|it| it.object == *object))?;
    let message = format!(
        "restore loads the upload {upload}, and then {name} replaces its rows and overwrites it. To start from {name}, and keep \
         the upload under another name, add: --set restore.s3=null,restore.gcs=null\nTo start from the upload, leave out --from-copy"
    );
    Some(Obstacle::new(UPLOAD_LOST, message))
}

/// Returns the number of a revision that has failed before it loaded the backup of its own steps, and that backup.
pub(crate) fn unloaded_backup(history: &[Revision]) -> Option<(u32, &Path)> {
    recent_failures(history).find_map(|it| Some((it.number, it.journal.as_ref()?.unloaded_backup()?.as_path())))
}

/// Returns a warning about such a backup, or an obstacle if the database may be empty.
pub(super) fn check_unloaded(Facts { history, data, commands, .. }: &Facts) -> Result<Option<String>, Obstacle> {
    let Some(((number, file), data)) = unloaded_backup(history).zip(*data) else { return Ok(None) };
    let failure = format!("revision {number} has failed before it loaded its backup {}", file.display());
    let restore = commands.restore_file(file);
    let advice = match data {
        Data::Written => return Ok(Some(format!("{failure}. This change doesn't load it"))),
        Data::Empty => format!(", and the database is empty. This loads it: {restore}"),
        Data::InitialRows => {
            format!(", and the database has only the rows of initSql or restore. This loads it: {restore}")
        }
        Data::MaybeInitialRows => format!(
            ". If you have loaded it since, or clients have written, allow this change. If the database has only \
             the rows of initSql, this replaces them: {restore}"
        ),
        Data::Unknown => format!(", which may be the only copy.\n{}", commands.load_advice(file)),
    };
    Err(Obstacle::new(BACKUP_NOT_LOADED, failure + &advice))
}

/// Returns the warning about Services that an interrupted run has left closed.
pub(crate) fn opening_warning(reason: Reason, commands: &Commands) -> String {
    match reason {
        Reason::ReplacingData => "an interrupted run has locked the clients out. This lets them in again".to_owned(),
        Reason::AwaitingData => format!(
            "an interrupted run has locked the clients out, and hasn't loaded its backup. This lets them into a database that may \
             be empty. To load a backup first, run that command again, or: {}",
            commands.rqchart("restore", "--from FILE")
        ),
    }
}
