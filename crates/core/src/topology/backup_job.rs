//! The CronJob that takes backups: its schedule, and the volumes that it shares with the pods of the database.

use serde_json::json;

use super::access::{BACKUP_USER, helper_mount};
use super::backup::{BackupClaim, ScheduleSpec, Scheduled};
use super::container::cpu_limit;
use super::uploader::connection_variables;
use super::{Mount, Names, Place, PodSet, Uploader};
use crate::release::Release;
use crate::settings::{
    BackupVolume, Int, JobResources, NamedObject, ObjectKey, S3, S3Folder, ScheduledBackup, Values, VolumeMount,
};

/// The folder of the job's volume for backups.
const BACKUPS_PATH: &str = "/backups";

/// Returns the job, if it has a schedule.
pub(super) fn resolve(values: &Values, release: &Release, names: &Names, voters: &PodSet) -> Option<Scheduled> {
    let settings = &values.backup.scheduled;
    let schedule = settings.schedule.as_ref()?;
    let BackupVolume { size, storage_class_name, access_modes, existing_claim } = &settings.volume;
    // The job loads each backup into an rqlited, which fails if the database needs an extension that is missing.
    let extensions = voters.arguments.iter().filter(|argument| argument.flag() == "extensions-path");
    let extension_paths = extensions.clone().flat_map(|argument| argument.value().unwrap_or_default().split(','));
    // Variables such as SSL_CERT_FILE name files that the upload needs.
    let variables = settings.store().into_iter().flat_map(|_| connection_variables(values));
    let files = variables.filter_map(|variable| variable.value.as_deref());
    let (extra_volumes, extra_mounts) = shared_volumes(extension_paths.chain(files), voters);
    let resources = resources(values);
    let mounts = mounts(settings, names, &voters.pod.mounts);
    Some(Scheduled {
        uploader: Uploader::resolve(values, &mounts, &extra_mounts),
        copies: settings.s3.as_ref().and_then(|store| place_in_bucket(store, release, names)),
        spec: ScheduleSpec {
            schedule: schedule.to_string(),
            time_zone: settings.time_zone.as_ref().map(ToString::to_string),
            suspend: settings.suspend || values.paused,
            starting_deadline_seconds: settings.starting_deadline_seconds.map(Int::get),
            successful_jobs_history_limit: settings.successful_jobs_history_limit.get(),
            failed_jobs_history_limit: settings.failed_jobs_history_limit.get(),
        },
        active_deadline_seconds: settings.active_deadline_seconds.get(),
        keep: settings.keep.get().to_string(),
        resources,
        arguments: extensions.map(|argument| argument.text.clone()).collect(),
        mounts,
        extra_volumes,
        extra_mounts,
        claim: (settings.store().is_none() && existing_claim.is_none()).then(|| BackupClaim {
            size: size.clone(),
            storage_class_name: storage_class_name.as_ref().map(ToString::to_string),
            access_modes: access_modes.clone(),
        }),
    })
}

/// Returns the place of all backups in a bucket: the path is the part that their names have in common.
fn place_in_bucket(store: &S3Folder, release: &Release, names: &Names) -> Option<Place> {
    let S3Folder { bucket, folder, region, endpoint, force_path_style, credentials_secret, image: _ } = store.clone();
    let folder = folder.map_or_else(String::new, |folder| format!("{folder}/"));
    let path = ObjectKey::new(format!("{folder}{}.{}-", names.fullname, release.namespace))?;
    Some(Place::S3(S3 { bucket, path, region, endpoint, force_path_style, credentials_secret }))
}

fn resources(values: &Values) -> JobResources {
    let mut resources = values.backup.scheduled.resources.clone();
    let JobResources { requests, limits } = &mut resources;
    // Kubernetes refuses a request above the limit, and the default request must fit any limit.
    let is_default = requests.ephemeral_storage == JobResources::default().requests.ephemeral_storage;
    if let Some((request, limit)) = requests.ephemeral_storage.as_mut().zip(limits.ephemeral_storage.as_ref())
        && is_default
        && limit.millis() < request.millis()
    {
        request.clone_from(limit);
    }
    if let Some(usual) = &values.resources.limits.cpu {
        limits.cpu = cpu_limit(values, limits.cpu.as_ref(), requests.cpu.as_ref(), usual);
    }
    resources
}

/// Returns the volumes of the pods, except those for rqlited alone, and the volume for backups. Before an upload, that is a
/// local one.
fn mounts(settings: &ScheduledBackup, names: &Names, pod_mounts: &[Mount]) -> Vec<Mount> {
    // The job tests backups in /tmp, so the size of /tmp is limited like the job's local disk.
    let tmp_source = match &settings.resources.limits.ephemeral_storage {
        Some(size) => json!({ "emptyDir": { "sizeLimit": size } }),
        None => json!({ "emptyDir": {} }),
    };
    let shared = pod_mounts.iter().filter(|mount| !mount.only_nodes).map(|mount| match &*mount.name {
        "tmp" => Mount { source: tmp_source.clone(), ..mount.clone() },
        _ => helper_mount(mount, BACKUP_USER),
    });
    let claim = settings.volume.existing_claim.as_ref().map_or_else(|| names.backup.clone(), ToString::to_string);
    let backups = match settings.store() {
        Some(_) => tmp_source.clone(),
        None => json!({ "persistentVolumeClaim": { "claimName": claim } }),
    };
    let backups = Mount { read_only: false, ..Mount::read_only("backups", BACKUPS_PATH, backups) };
    shared.chain([backups]).collect()
}

/// Returns the volumes of `extraVolumes` that contain the given files, and their mounts.
///
/// Leaves out volumes whose content differs from pod to pod: an `emptyDir`, which a container of the pod fills, and a
/// mount whose path depends on a variable of the pod.
fn shared_volumes<'a>(paths: impl Iterator<Item = &'a str>, voters: &PodSet) -> (Vec<NamedObject>, Vec<VolumeMount>) {
    let (mut volumes, mut mounts) = (Vec::<NamedObject>::new(), Vec::<VolumeMount>::new());
    for mount in paths.filter_map(|path| voters.pod.extra_mount_with(path)) {
        let is_empty_dir = |volume: &NamedObject| volume.fields.keys().all(|source| source == "emptyDir");
        let volume = voters.pod.volumes.iter().find(|volume| volume.name == mount.name);
        let Some(volume) = volume.filter(|volume| !is_empty_dir(volume) && mount.sub_path_expr.is_none()) else {
            continue;
        };
        if !volumes.contains(volume) {
            volumes.push(volume.clone());
        }
        if !mounts.iter().any(|other| other.mount_path == mount.mount_path) {
            mounts.push(VolumeMount { read_only: true, ..mount.clone() });
        }
    }
    (volumes, mounts)
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;
    use crate::schema;
    use crate::topology::resolved;

    #[test]
    fn the_job_mounts_no_keys_of_backup_stores() {
        let gcs = json!({ "bucket": "b", "name": "n", "credentialsSecret": { "name": "gcs" } });
        let topology = resolved(&json!({
            "backup": { "automatic": { "gcs": gcs }, "scheduled": { "schedule": "@daily" } }, "restore": { "gcs": gcs },
        }));
        let names = |mounts: &[Mount]| mounts.iter().map(|mount| mount.name.to_string()).collect::<Vec<_>>();
        assert_eq!(names(&topology.voters.pod.mounts), ["scripts", "tmp", "backup", "backup-key", "restore-key"]);
        assert_eq!(names(&topology.backup.scheduled.as_ref().unwrap().mounts), ["scripts", "tmp", "backups"]);
    }

    #[test]
    fn the_job_gets_only_the_two_passwords_that_it_uses() {
        let topology = resolved(
            &json!({ "auth": { "existingSecret": "users" }, "backup": { "scheduled": { "schedule": "@daily" } } }),
        );
        let source = |mounts: &[Mount]| mounts.iter().find(|it| it.name == "auth").unwrap().source["secret"].clone();
        let items = ["probe-password", "backup-password"].map(|key| json!({ "key": key, "path": key }));
        assert_eq!(
            source(&topology.backup.scheduled.as_ref().unwrap().mounts),
            json!({ "secretName": "users", "items": items })
        );
        assert_eq!(source(&topology.voters.pod.mounts), json!({ "secretName": "users" }));
    }

    #[test]
    fn the_job_mounts_only_the_extra_volumes_with_extensions() {
        let topology = resolved(&json!({
            "backup": { "scheduled": { "schedule": "@daily" } },
            "rqlite": { "extensions": [{ "path": "/ext/in/foo.so" }, { "path": "/ext/bar.so" }, { "builtin": "icu" }] },
            "extraVolumes": [
                { "name": "ext", "configMap": { "name": "ext" } }, { "name": "other", "configMap": { "name": "other" } },
                { "name": "in", "persistentVolumeClaim": { "claimName": "in" } },
            ],
            "extraVolumeMounts": [
                { "name": "ext", "mountPath": "/ext/" }, { "name": "other", "mountPath": "/ex" },
                { "name": "in", "mountPath": "/ext/in", "subPath": "a" },
            ],
        }));
        let job = topology.backup.scheduled.as_ref().unwrap();
        assert_eq!(job.extra_volumes.iter().map(|volume| volume.name.as_str()).collect::<Vec<_>>(), ["in", "ext"]);
        assert_eq!(
            json!(job.extra_mounts),
            json!([
                { "name": "in", "mountPath": "/ext/in", "subPath": "a", "readOnly": true },
                { "name": "ext", "mountPath": "/ext/", "readOnly": true },
            ])
        );
    }

    #[test]
    fn the_size_of_tmp_is_the_jobs_limit_of_local_disk() {
        let tmp = |resources: Value| {
            let topology =
                resolved(&json!({ "backup": { "scheduled": { "schedule": "@daily", "resources": resources } } }));
            topology.backup.scheduled.as_ref().unwrap().mounts[1].source.clone()
        };
        let limits = json!({ "limits": { "ephemeral-storage": "30Gi" } });
        assert_eq!(tmp(limits), json!({ "emptyDir": { "sizeLimit": "30Gi" } }));
        assert_eq!(tmp(json!({ "limits": { "ephemeral-storage": null } })), json!({ "emptyDir": {} }));
    }

    #[test]
    fn the_schema_accepts_exactly_the_schedules_that_kubernetes_accepts() {
        let is_accepted =
            |schedule: &str| schema::read(&json!({ "backup": { "scheduled": { "schedule": schedule } } })).is_ok();
        for schedule in ["0 3 * * *", "*/15 0-6/2,22 1,15 jan-MAR mon-fri", "@daily", "5/20 * 31 12 0", "59 23 * * 6"] {
            assert!(is_accepted(schedule), "{schedule}");
        }
        for schedule in [
            "",
            "0 3 * *",
            "60 * * * *",
            "0 24 * * *",
            "0 0 0 * *",
            "0 0 * 13 *",
            "0 0 * * 7",
            "* * * * * *",
            "TZ=UTC 0 3 * * *",
            "@reboot",
            "daily",
            "*/0 * * * *",
            "1- * * * *",
        ] {
            assert!(!is_accepted(schedule), "{schedule}");
        }
    }
}
