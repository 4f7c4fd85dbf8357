//! Judges changes of the place that scheduled backups go to. The plan can see neither a bucket nor its keys.

use rqchart_core::plan::ConsequenceKind::{
    BackupEncryptionRemoved, BackupKey, BackupStore, VolumeExpansion, VolumeReplaced,
};
use serde_json::Value;

use super::{backup_container, kept};
use crate::Manifest;
use crate::objects::views::{ContainerView, PodView, VariableView, VolumeView};
use crate::plan::compare::amounts::{Amount, only_amount};
use crate::plan::judge::effects::{Effect, Field, pods, rule};

const TRY: &str = "Try it afterwards with rqchart backup --job";

fn upload_container(job: &Manifest) -> Option<ContainerView<'_>> {
    PodView::template_of(job).all_containers().find(|container| container.runs("upload.sh"))
}

/// Returns where the backups go, if it is the chart's job.
fn destination(job: &Manifest) -> Option<String> {
    backup_container(job)?;
    if let Some(container) = upload_container(job) {
        let folder = container.variable("FOLDER").value()?;
        return Some(match (folder.strip_prefix("store:"), container.variable("RCLONE_CONFIG_STORE_TYPE").value()) {
            (Some(folder), Some(kind)) => format!("the folder {folder} of the {kind} store"),
            _ => format!("the bucket {}", folder.trim_start_matches(":s3:")),
        });
    }
    let volume = PodView::template_of(job).backups_volume();
    Some(format!("the claim {}", volume.claim_name()?))
}

pub(in crate::plan::judge::effects) fn change(field: &Field<'_>) -> Effect {
    let Some(new) = destination(field.manifest) else { return Effect::Unknown };
    let message = match field.old_manifest().map(destination) {
        None => format!("backups go to {new}, and the job deletes the release's oldest backups there. {TRY}"),
        Some(None) => return Effect::Unknown,
        Some(Some(old)) if old == new => format!("backups reach {new} with other settings or keys. {TRY}"),
        Some(Some(old)) => {
            format!(
                "backups go to {new}. Earlier backups stay in {old}, where restore --from-copy no longer looks. {TRY}"
            )
        }
    };
    Effect::Loss(BackupStore, message)
}

fn moves(field: &Field<'_>) -> bool {
    field.old_manifest().is_some_and(|old| destination(old) != destination(field.manifest))
}

pub(in crate::plan::judge::effects) fn bucket(field: &Field<'_>) -> Effect {
    if upload_container(field.manifest).is_some() { change(field) } else { Effect::Unknown }
}

/// The key with which backups are encrypted.
pub(in crate::plan::judge::effects) fn key(field: &Field<'_>) -> Effect {
    let Some(old) = field.old else { return bucket(field) };
    match field.new {
        Some(_) => Effect::Loss(BackupKey, format!("backups are encrypted with another key. {}", keep_key(old))),
        None => unencrypted(old),
    }
}

fn unencrypted(key: &Value) -> Effect {
    Effect::Loss(BackupEncryptionRemoved, format!("backups are no longer encrypted. {}", keep_key(key)))
}

fn keep_key(variable: &Value) -> String {
    let (secret, _) = VariableView(variable).secret_key().unwrap_or_default();
    format!("Earlier backups can only be read with the present key, so keep the Secret {secret}")
}

fn key_variable(job: &Manifest) -> Option<&Value> {
    Some(upload_container(job)?.variable("ENCRYPTION_KEY").0).filter(|variable| variable.is_object())
}

/// Returns the effect of a change in a Secret, if a job encrypts its backups with that entry.
pub(in crate::plan::judge::effects) fn key_in_secret(field: &Field<'_>) -> Option<Effect> {
    let key = Some((field.manifest.name.as_str(), field.key));
    let users = field.scope.old.users(field.manifest);
    let is_used = users.iter().filter_map(|job| key_variable(job)).any(|it| VariableView(it).secret_key() == key);
    let message = "backups are encrypted with another key. Earlier backups can only be read with the present one, so save it first";
    (is_used && field.manifest.is_kind("Secret")).then(|| Effect::Loss(BackupKey, message.to_owned()))
}

pub(in crate::plan::judge::effects) fn volume(field: &Field<'_>) -> Effect {
    let is_folder = field.values().iter().all(|volume| VolumeView(volume).is_empty_dir());
    if moves(field) && !is_folder { change(field) } else { pods::volume(field) }
}

/// With a bucket, the container that backs up the database runs before the one that uploads it.
pub(in crate::plan::judge::effects) fn container(field: &Field<'_>) -> Effect {
    if !moves(field) {
        return Effect::Unknown;
    }
    if field.key == "[upload]"
        && field.new.is_none()
        && let Some(key) = field.old_manifest().and_then(key_variable)
    {
        return unencrypted(key);
    }
    let keep = |job| backup_container(job)?.variable("KEEP").value();
    match kept([field.old_manifest().and_then(keep), keep(field.manifest)]) {
        fewer @ Effect::Loss(..) if field.new.is_some() => fewer,
        _ => change(field),
    }
}

/// A PVC outside of a StatefulSet, such as that for backups, can grow in place.
pub(in crate::plan::judge::effects) fn claim(field: &Field<'_>) -> Effect {
    if only_amount(field.values(), Amount::StorageRequest).is_some_and(|[old, new]| new > old) {
        Effect::Loss(
            VolumeExpansion,
            "the claim requests more storage. Its StorageClass must have allowVolumeExpansion: true".to_owned(),
        )
    } else {
        rule![VolumeReplaced]
    }
}

/// Returns the effect of a lower limit for the local disk of the chart's job.
fn less_room(field: &Field<'_>, amount: Amount) -> Option<Effect> {
    let [old, new] = backup_container(field.manifest).and(only_amount(field.values(), amount))?;
    (new < old).then(|| Effect::Loss(BackupStore, format!("the job has less local disk for its backups. {TRY}")))
}

pub(in crate::plan::judge::effects) fn resources(field: &Field<'_>) -> Effect {
    less_room(field, Amount::EphemeralStorageLimit).unwrap_or_else(|| pods::more_resources(field))
}

pub(in crate::plan::judge::effects) fn folder(field: &Field<'_>) -> Effect {
    less_room(field, Amount::SizeLimit).unwrap_or_else(|| pods::volume(field))
}
