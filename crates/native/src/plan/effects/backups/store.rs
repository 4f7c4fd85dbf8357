//! Judges changes of the place that scheduled backups go to. The plan can see neither a bucket nor its keys.

use rqchart_core::plan::ConsequenceKind::{BackupStore, VolumeExpansion, VolumeReplaced};
use serde_json::Value;

use super::{copier, kept};
use crate::Manifest;
use crate::objects::{list, text};
use crate::plan::effects::pods::{self, amount};
use crate::plan::effects::sets::{runs, variable};
use crate::plan::effects::{Effect, Field, rule};
use crate::render::check::workloads::containers;

const TRY: &str = "Try it afterwards with rqchart backup --job";

fn uploader(job: &Manifest) -> Option<&Value> {
    containers(job.pod_template()?).find(|container| runs(container, "upload.sh"))
}

/// Names the place of the copies, if it is the chart's job.
fn place(job: &Manifest) -> Option<String> {
    copier(job)?;
    if let Some(container) = uploader(job) {
        return Some(format!("the bucket {}", variable(container, "FOLDER")?.trim_start_matches(":s3:")));
    }
    let volume = list(job.pod_template()?, "/spec/volumes").find(|volume| volume["name"] == "backups")?;
    Some(format!("the claim {}", text(volume, "/persistentVolumeClaim/claimName")?))
}

pub(super) fn change(field: &Field<'_>) -> Effect {
    let Some(new) = place(field.manifest) else { return Effect::Unknown };
    let message = match field.old_manifest().map(place) {
        None => format!("backups go to {new}, and the job deletes the release's oldest copies there. {TRY}"),
        Some(None) => return Effect::Unknown,
        Some(Some(old)) if old == new => format!("backups reach {new} with other settings or keys. {TRY}"),
        Some(Some(old)) => {
            format!(
                "backups go to {new}. Earlier copies stay in {old}, where restore --from-copy no longer looks. {TRY}"
            )
        }
    };
    Effect::Loss(BackupStore, message)
}

fn moves(field: &Field<'_>) -> bool {
    field.old_manifest().is_some_and(|old| place(old) != place(field.manifest))
}

pub(in crate::plan::effects) fn bucket(field: &Field<'_>) -> Effect {
    if uploader(field.manifest).is_some() { change(field) } else { Effect::Unknown }
}

pub(in crate::plan::effects) fn volume(field: &Field<'_>) -> Effect {
    let is_folder = field.values().iter().all(|volume| volume["emptyDir"].is_object());
    if moves(field) && !is_folder { change(field) } else { pods::volume(field) }
}

/// With a bucket, the container that copies the database runs before the one that uploads it.
pub(in crate::plan::effects) fn container(field: &Field<'_>) -> Effect {
    if !moves(field) {
        return Effect::Unknown;
    }
    let keep = |job| variable(copier(job)?, "KEEP");
    match kept([field.old_manifest().and_then(keep), keep(field.manifest)]) {
        fewer @ Effect::Loss(..) if field.new.is_some() => fewer,
        _ => change(field),
    }
}

/// Returns the old and the new amount at a JSON pointer, if nothing else differs in a field.
fn only_amount(field: &Field<'_>, pointer: &str) -> Option<[u128; 2]> {
    let [mut old, mut new] = field.values().map(Value::clone);
    let amounts = [amount(&old.pointer_mut(pointer)?.take())?, amount(&new.pointer_mut(pointer)?.take())?];
    (old == new).then_some(amounts)
}

/// A claim outside of a StatefulSet, such as that for backups, can grow in place.
pub(in crate::plan::effects) fn claim(field: &Field<'_>) -> Effect {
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
    let [old, new] = copier(field.manifest).and(only_amount(field, pointer))?;
    (new < old).then(|| Effect::Loss(BackupStore, format!("the job has less local disk for its copies. {TRY}")))
}

pub(in crate::plan::effects) fn resources(field: &Field<'_>) -> Effect {
    less_room(field, "/limits/ephemeral-storage").unwrap_or_else(|| pods::more_resources(field))
}

pub(in crate::plan::effects) fn folder(field: &Field<'_>) -> Effect {
    less_room(field, "/emptyDir/sizeLimit").unwrap_or_else(|| pods::volume(field))
}
