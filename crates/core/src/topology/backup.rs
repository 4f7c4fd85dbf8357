//! Backups by rqlited itself, and the backup that a new cluster starts from.
//!
//! rqlited reads a JSON file for each of the two. This module writes these files and lists what pods need to read them.
//! The scheduled backup job is described here too; `backup_job.rs` builds it from the pods.

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::{Value, json};

use super::container::{MountPoint, key_variables, secret_source};
use super::metadata::checksum;
use super::{Mount, Names, Uploader};
use crate::settings::{
    AccessMode, AutomaticBackup, EnvName, EnvVar, FileStore, Gcs, JobResources, NamedObject, Quantity, Restore, S3,
    Values, VolumeMount,
};

/// The folder with rqlited's backup files in each pod.
const CONFIG_PATH: &str = "/etc/rqlite-backup";
/// The version of the format of these files.
const FORMAT_VERSION: u32 = 1;

/// Where the database is backed up to, and what a new cluster restores.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Backup {
    /// rqlited's configuration files by name. They contain no secrets.
    #[serde(skip)] // templates get all files of a ConfigMap in one list
    pub files: BTreeMap<&'static str, String>,
    /// A hash of the file for uploads. Pods restart when it changes, because rqlited reads the file only at start. The
    /// file for restoring has no such hash, because only a new cluster reads it.
    #[serde(skip)] // an annotation of the pods
    pub checksum: Option<String>,
    /// Environment variables with the keys of S3 stores. rqlited replaces their names in its files.
    #[serde(skip)] // templates get all variables of the container in one list
    pub environment: Vec<EnvVar>,
    /// The volumes with rqlited's files and with key files.
    #[serde(skip)] // templates get all mounts of a pod in one list
    pub mounts: Vec<Mount>,
    /// Where the leader uploads the database to, by the JSON pointer of the setting. rqlited uses the first place; a rule
    /// reports the others.
    #[serde(skip)]
    pub uploads: Vec<(&'static str, Place)>,
    /// The backup that a new cluster restores, by the JSON pointer of the setting. Again only the first one counts.
    #[serde(skip)]
    pub begins_with: Vec<(&'static str, Place)>,
    /// The CronJob that takes backups, if it has a schedule.
    pub scheduled: Option<Scheduled>,
}

/// The place of a backup.
#[derive(Debug, Clone, PartialEq)]
pub enum Place {
    /// An object in an S3 bucket.
    S3(S3),
    /// An object in a bucket of Google Cloud Storage.
    Gcs(Gcs),
    /// A file in the pod.
    File(FileStore),
}

/// The CronJob that takes backups through the API and tests each of them.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Scheduled {
    /// The CronJob's schedule and history.
    pub spec: ScheduleSpec,
    /// How long a job may take, in seconds.
    pub active_deadline_seconds: i64,
    /// How many backups are kept.
    pub keep: String,
    /// CPU, memory and local disk.
    #[serde(skip)] // templates get them with the pod
    pub resources: JobResources,
    /// Arguments of the rqlited that loads each backup to test it.
    pub arguments: Vec<String>,
    /// The chart's volumes that the job mounts.
    #[serde(skip)] // templates get volumes and mounts in lists of their own
    pub mounts: Vec<Mount>,
    /// The volumes of `extraVolumes` that contain SQLite extensions.
    #[serde(skip)] // as above
    pub extra_volumes: Vec<NamedObject>,
    /// The mounts of these volumes.
    #[serde(skip)] // as above
    pub extra_mounts: Vec<VolumeMount>,
    /// The rendered PersistentVolumeClaim for backups; `None` if an existing claim or a bucket is used.
    pub claim: Option<BackupClaim>,
    /// The container that uploads each backup to a bucket; `None` if they stay on a volume.
    pub uploader: Option<Uploader>,
    /// The place of the backups in that bucket. Its path is the start of their names.
    #[serde(skip)]
    #[doc(alias = "backups")]
    pub copies: Option<Place>,
}

/// Fields of the CronJob's `spec`, with Kubernetes' names.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ScheduleSpec {
    /// When a job starts, in cron's syntax.
    pub schedule: String,
    /// The time zone of the schedule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// Whether no new jobs start.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub suspend: bool,
    /// How late a job may start.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub starting_deadline_seconds: Option<i64>,
    /// How many successful jobs are kept.
    pub successful_jobs_history_limit: i64,
    /// How many failed jobs are kept.
    pub failed_jobs_history_limit: i64,
}

/// The PersistentVolumeClaim for scheduled backups.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct BackupClaim {
    /// The volume's size.
    pub size: Quantity,
    /// The StorageClass; `None` means the cluster's default.
    pub storage_class_name: Option<String>,
    /// How nodes may mount the volume.
    pub access_modes: Vec<AccessMode>,
}

impl Backup {
    /// Decides everything but the CronJob, which needs the resolved pods.
    pub(super) fn resolve(values: &Values, names: &Names) -> Self {
        let (automatic, restore) = (&values.backup.automatic, &values.restore);
        let uploads = [
            automatic.s3.clone().map(|s3| ("/backup/automatic/s3", Place::S3(s3))),
            automatic.gcs.clone().map(|gcs| ("/backup/automatic/gcs", Place::Gcs(gcs))),
            automatic.file.clone().map(|file| ("/backup/automatic/file", Place::File(file))),
        ];
        let uploads: Vec<_> = uploads.into_iter().flatten().collect();
        let from_s3 = restore.s3.clone().map(|s3| ("/restore/s3", Place::S3(s3)));
        let from_gcs = restore.gcs.clone().map(|gcs| ("/restore/gcs", Place::Gcs(gcs)));
        let begins_with: Vec<_> = from_s3.into_iter().chain(from_gcs).collect();
        let upload = uploads.first().map(|(_, place)| place);
        let restored = begins_with.first().map(|(_, place)| place);
        let upload_file = upload.map(|place| place.upload_config(automatic).to_string());
        let checksum = upload_file.as_ref().map(|file| checksum([file.as_str()]));
        let restore_file = restored.map(|place| place.restore_config(restore).to_string());
        let files = [(Purpose::Upload, upload_file), (Purpose::Restore, restore_file)];
        let files: BTreeMap<_, _> =
            files.into_iter().filter_map(|(purpose, file)| Some((purpose.file_name(), file?))).collect();
        let mut environment = Vec::new();
        let mut mounts = Vec::new();
        if !files.is_empty() {
            let source = json!({ "configMap": { "name": names.backup } });
            mounts.push(Mount::for_rqlited("backup", CONFIG_PATH, source));
        }
        for (purpose, place) in [(Purpose::Upload, upload), (Purpose::Restore, restored)] {
            let Some(place) = place else { continue };
            environment.extend(purpose.key_variables(place));
            mounts.extend(purpose.key_file(place));
        }
        Self { files, checksum, environment, mounts, scheduled: None, uploads, begins_with }
    }

    /// Returns all places that pods connect to or write to, by the JSON pointer of the setting.
    pub fn places(&self) -> impl Iterator<Item = (&'static str, &Place)> {
        let scheduled = self.scheduled.iter().filter_map(|job| Some(("/backup/scheduled/s3", job.copies.as_ref()?)));
        self.uploads.iter().chain(&self.begins_with).map(|(setting, place)| (*setting, place)).chain(scheduled)
    }
}

/// What rqlited uses a place for. Uploading and restoring may need different keys, so each has its own names for them.
#[derive(Clone, Copy)]
pub(super) enum Purpose {
    Upload,
    Restore,
}

impl Purpose {
    fn file_name(self) -> &'static str {
        match self {
            Self::Upload => "backup.json",
            Self::Restore => "restore.json",
        }
    }

    /// Returns the path of rqlited's file in the pods.
    pub(super) fn file_path(self) -> String {
        format!("{CONFIG_PATH}/{}", self.file_name())
    }

    /// Returns the names of the environment variables with the two keys of an S3 store.
    fn variable_names(self) -> [EnvName; 2] {
        match self {
            Self::Upload => ["RQCHART_BACKUP_ACCESS_KEY_ID", "RQCHART_BACKUP_SECRET_ACCESS_KEY"],
            Self::Restore => ["RQCHART_RESTORE_ACCESS_KEY_ID", "RQCHART_RESTORE_SECRET_ACCESS_KEY"],
        }
        .map(EnvName::known)
    }

    /// Returns the environment variables with the keys of an S3 store.
    fn key_variables(self, place: &Place) -> Vec<EnvVar> {
        let Place::S3(S3 { credentials_secret: Some(secret), .. }) = place else { return Vec::new() };
        key_variables(self.variable_names(), secret).into()
    }

    /// Returns the mount of the key file for Google Cloud Storage.
    fn key_file(self, place: &Place) -> Option<Mount> {
        let Place::Gcs(gcs) = place else { return None };
        let source = secret_source(gcs.credentials_secret.name.as_str());
        Some(Mount::for_rqlited(self.key_mount().volume, self.key_mount().path, source))
    }

    fn key_mount(self) -> MountPoint {
        match self {
            Self::Upload => MountPoint { volume: "backup-key", path: "/etc/rqlite-backup-key" },
            Self::Restore => MountPoint { volume: "restore-key", path: "/etc/rqlite-restore-key" },
        }
    }
}

impl Place {
    fn upload_config(&self, settings: &AutomaticBackup) -> Value {
        let AutomaticBackup { interval, vacuum, compress, timestamp, s3: _, gcs: _, file: _ } = settings;
        json!({
            "version": FORMAT_VERSION,
            "type": self.type_name(),
            "interval": interval,
            "vacuum": vacuum,
            "no_compress": !compress,
            "timestamp": timestamp,
            "sub": self.store_config(Purpose::Upload),
        })
    }

    fn restore_config(&self, settings: &Restore) -> Value {
        json!({
            "version": FORMAT_VERSION,
            "type": self.type_name(),
            "timeout": settings.timeout,
            "continue_on_failure": settings.continue_on_failure,
            "sub": self.store_config(Purpose::Restore),
        })
    }

    fn type_name(&self) -> &'static str {
        match self {
            Self::S3(_) => "s3",
            Self::Gcs(_) => "gcs",
            Self::File(_) => "file",
        }
    }

    /// Returns the part of rqlited's file that depends on the kind of store.
    fn store_config(&self, purpose: Purpose) -> Value {
        match self {
            Self::S3(S3 { bucket, path, region, endpoint, force_path_style, credentials_secret }) => {
                // rqlited replaces `$NAME` by the variable's value. Without keys it uses the credentials of the AWS SDK.
                let [id, key] = purpose.variable_names().map(|name| match credentials_secret {
                    Some(_) => format!("${name}"),
                    None => String::new(),
                });
                json!({
                    "access_key_id": id,
                    "secret_access_key": key,
                    "endpoint": endpoint.as_ref().map_or("", |endpoint| endpoint.as_str()),
                    "region": region,
                    "bucket": bucket,
                    "path": path,
                    "force_path_style": force_path_style,
                })
            }
            Self::Gcs(Gcs { bucket, name, project_id, endpoint, credentials_secret }) => json!({
                "endpoint": endpoint.as_ref().map_or("", |endpoint| endpoint.as_str()),
                "project_id": project_id.as_ref().map_or("", |project| project.as_str()),
                "bucket": bucket,
                "name": name,
                "credentials_path": format!("{}/{}", purpose.key_mount().path, credentials_secret.key),
            }),
            Self::File(FileStore { dir, name }) => json!({ "dir": dir, "name": name }),
        }
    }

    /// Whether both are the same object in the same bucket. Files are never the same, because each pod has its own.
    pub fn is_same_as(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::S3(a), Self::S3(b)) => (&a.bucket, &a.path, &a.endpoint) == (&b.bucket, &b.path, &b.endpoint),
            (Self::Gcs(a), Self::Gcs(b)) => (&a.bucket, &a.name, &a.endpoint) == (&b.bucket, &b.name, &b.endpoint),
            (Self::S3(_) | Self::Gcs(_) | Self::File(_), _) => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema;
    use crate::topology::resolved;

    #[test]
    fn pods_restart_when_the_upload_settings_change_but_not_when_the_restore_settings_do() {
        let resolve = |upload_bucket: &str, restore_bucket: &str| {
            let topology = resolved(&json!({
                "backup": { "automatic": { "s3": { "bucket": upload_bucket, "path": "p" } } },
                "restore": { "s3": { "bucket": restore_bucket, "path": "p" } },
            }));
            let voters = topology.voters.clone();
            let pods = (voters.pod_annotations, voters.arguments, voters.pod);
            (pods, topology.backup.files.clone())
        };
        let (pods, files) = resolve("a", "b");
        let (pods_after_restore_change, files_after_restore_change) = resolve("a", "c");
        assert_eq!(pods, pods_after_restore_change);
        assert_ne!(files, files_after_restore_change);
        let (pods_after_upload_change, _) = resolve("b", "b");
        assert_ne!(pods.0, pods_after_upload_change.0);
    }

    #[test]
    fn suspended_uploads_leave_nothing_in_the_pods() {
        let automatic =
            json!({ "interval": "1m", "s3": { "bucket": "b", "path": "p", "credentialsSecret": { "name": "s3" } } });
        let suspended = resolved(&json!({ "backup": { "automatic": automatic, "suspendAutomatic": true } }));
        let without = resolved(&json!({}));
        assert_eq!((&suspended.backup, &suspended.voters), (&without.backup, &without.voters));
    }

    #[test]
    fn only_the_names_of_key_variables_have_a_dollar_in_rqliteds_files() {
        let credentials = json!({ "name": "s3", "accessKeyIdKey": "id" });
        let topology = resolved(&json!({ "backup": { "automatic": { "s3": {
            "bucket": "b", "path": "a \"quoted\"/name", "credentialsSecret": credentials,
        } } } }));
        let file: Value = serde_json::from_str(&topology.backup.files["backup.json"]).unwrap();
        assert_eq!(file["sub"]["path"], "a \"quoted\"/name");
        assert_eq!(file["sub"]["access_key_id"], "$RQCHART_BACKUP_ACCESS_KEY_ID");
        assert_eq!(topology.backup.files["backup.json"].matches('$').count(), 2);
        let key = &topology.voters.pod.env[0].value_from.as_ref().unwrap()["secretKeyRef"];
        assert_eq!(key, &json!({ "name": "s3", "key": "id" }));
        for (setting, value) in
            [("path", "a$b"), ("path", "$HOME"), ("bucket", "a$"), ("region", "$r"), ("endpoint", "$e")]
        {
            let mut s3 = json!({ "bucket": "b", "path": "p" });
            s3[setting] = value.into();
            assert!(schema::read(&json!({ "restore": { "s3": s3 } })).is_err(), "{setting}: {value}");
        }
    }
}
