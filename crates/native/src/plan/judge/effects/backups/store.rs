//! Judges changes of the place that scheduled backups go to. The plan can see neither a bucket nor its keys.

use rqchart_core::plan::ConsequenceKind::{BackupKey, BackupStore, VolumeExpansion, VolumeReplaced};
use serde_json::Value;

use super::{backup_container, kept};
use crate::Manifest;
use crate::objects::views::{ContainerView, PodView, millis, text};
use crate::plan::judge::effects::sets::{runs, variable};
use crate::plan::judge::effects::{Effect, Field, pods, rule, unprotected};

const TRY: &str = "Try it afterwards with rqchart backup --job";

fn upload_container(job: &Manifest) -> Option<ContainerView<'_>> {
    PodView::template_of(job).all_containers().find(|container| runs(*container, "upload.sh"))
}

/// Returns where the backups go, if it is the chart's job.
fn destination(job: &Manifest) -> Option<String> {
    backup_container(job)?;
    if let Some(container) = upload_container(job) {
        let folder = variable(container, "FOLDER")?;
        return Some(match (folder.strip_prefix("store:"), variable(container, "RCLONE_CONFIG_STORE_TYPE")) {
            (Some(folder), Some(kind)) => format!("the folder {folder} of the {kind} store"),
            _ => format!("the bucket {}", folder.trim_start_matches(":s3:")),
        });
    }
    let volume = PodView::template_of(job).volume("backups");
    Some(format!("the claim {}", text(volume, "/persistentVolumeClaim/claimName")?))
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
    let secret = text(old, "/valueFrom/secretKeyRef/name").unwrap_or_default();
    let earlier = format!("Earlier backups can only be read with the present key, so keep the Secret {secret}");
    match field.new {
        Some(_) => Effect::Loss(BackupKey, format!("backups are encrypted with another key. {earlier}")),
        None => unprotected(format!("backups are no longer encrypted. {earlier}")),
    }
}

/// Returns the effect of a change in a Secret, if a job encrypts its backups with that entry.
pub(in crate::plan::judge::effects) fn key_in_secret(field: &Field<'_>) -> Option<Effect> {
    let is_key = |variable: &Value| {
        let source = &variable["valueFrom"]["secretKeyRef"];
        variable["name"] == "ENCRYPTION_KEY" && source["name"] == field.manifest.name && source["key"] == field.key
    };
    let users = field.scope.old.users(field.manifest);
    let is_used = users.iter().filter_map(|job| upload_container(job)).any(|container| container.env().any(is_key));
    let message = "backups are encrypted with another key. Earlier backups can only be read with the present one, so save it first";
    (is_used && field.manifest.kind == "Secret").then(|| Effect::Loss(BackupKey, message.to_owned()))
}

pub(in crate::plan::judge::effects) fn volume(field: &Field<'_>) -> Effect {
    let is_folder = field.values().iter().all(|volume| volume["emptyDir"].is_object());
    if moves(field) && !is_folder { change(field) } else { pods::volume(field) }
}

/// With a bucket, the container that backs up the database runs before the one that uploads it.
pub(in crate::plan::judge::effects) fn container(field: &Field<'_>) -> Effect {
    if !moves(field) {
        return Effect::Unknown;
    }
    let keep = |job| variable(backup_container(job)?, "KEEP");
    match kept([field.old_manifest().and_then(keep), keep(field.manifest)]) {
        fewer @ Effect::Loss(..) if field.new.is_some() => fewer,
        _ => change(field),
    }
}

/// Returns the old and the new amount at a JSON pointer, if nothing else differs in a field.
fn only_amount(field: &Field<'_>, pointer: &str) -> Option<[u128; 2]> {
    let [mut old, mut new] = field.values().map(Value::clone);
    let amounts = [millis(&old.pointer_mut(pointer)?.take())?, millis(&new.pointer_mut(pointer)?.take())?];
    (old == new).then_some(amounts)
}

/// A PVC outside of a StatefulSet, such as that for backups, can grow in place.
pub(in crate::plan::judge::effects) fn claim(field: &Field<'_>) -> Effect {
    if only_amount(field, "/resources/requests/storage").is_some_and(|[old, new]| new > old) {
        Effect::Loss(
            VolumeExpansion,
            "the claim requests more storage. Its StorageClass must have allowVolumeExpansion: true".to_owned(),
        )
    } else {
        rule![VolumeReplaced]
    }
}

/// Returns the effect of a lower limit for the local disk of the chart's job.
fn less_room(field: &Field<'_>, pointer: &str) -> Option<Effect> {
    let [old, new] = backup_container(field.manifest).and(only_amount(field, pointer))?;
    (new < old).then(|| Effect::Loss(BackupStore, format!("the job has less local disk for its backups. {TRY}")))
}

pub(in crate::plan::judge::effects) fn resources(field: &Field<'_>) -> Effect {
    less_room(field, "/limits/ephemeral-storage").unwrap_or_else(|| pods::more_resources(field))
}

pub(in crate::plan::judge::effects) fn folder(field: &Field<'_>) -> Effect {
    less_room(field, "/emptyDir/sizeLimit").unwrap_or_else(|| pods::volume(field))
}
