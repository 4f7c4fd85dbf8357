//! Backups: uploads by rqlited, a scheduled job, and restoring into a new cluster.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    AbsolutePath, AccessMode, Bucket, ClassName, CronSchedule, DnsName, Duration, Encryption, Endpoint, FileName, Int,
    JobResources, ObjectKey, Quantity, Region, Remote, SecretKey, TimeZone, UploaderImage,
};
use crate::url::UrlParts;

/// Backups of the database.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Backup {
    /// Uploads by rqlited itself: the leader writes the whole database to one place if it has changed. This is active if s3, gcs or file is set. The backup is made in /tmp, so resources.limits.ephemeral-storage must have room for it.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "roll", "docs": "https://rqlite.io/docs/guides/backup/#automatic-backups", "also": ["config.backup"] }))]
    pub automatic: AutomaticBackup,
    /// Turns the uploads of backup.automatic off, whatever it names. Set it in a clone, which would otherwise overwrite the backup of its original.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll", "also": ["clone", "staging"] }))]
    pub suspend_automatic: bool,
    /// A CronJob that downloads a backup, checks that it can be restored, and keeps the newest ones in an S3 bucket, in another store or on a volume. It is rendered if it has a schedule.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "none" }))]
    pub scheduled: ScheduledBackup,
}

/// Uploads by rqlited itself.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct AutomaticBackup {
    /// Uploads to a bucket of Amazon S3 or a compatible store.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "roll", "flag": "-auto-backup", "docs": "https://rqlite.io/docs/guides/backup/#amazon-s3" }))]
    pub s3: Option<S3>,
    /// Uploads to a bucket of Google Cloud Storage.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "roll", "flag": "-auto-backup", "docs": "https://rqlite.io/docs/guides/backup/#google-cloud-storage" }))]
    pub gcs: Option<Gcs>,
    /// Writes to a folder in the leader's pod. Each pod has its own folder, which is empty if the pod never led. On the database's own volume this helps against a mistaken DELETE, but not against a lost disk.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll", "flag": "-auto-backup", "docs": "https://rqlite.io/docs/guides/backup/#automatic-backups" }))]
    pub file: Option<FileStore>,
    /// How often the leader checks whether there are changes to upload. If the cluster is lost, so is everything written since the last upload.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "roll", "unit": "duration" }))]
    pub interval: Duration,
    /// Makes the backup smaller with VACUUM, which reads and writes the whole database.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll" }))]
    pub vacuum: bool,
    /// Compresses the backup with gzip. Restoring detects that by itself.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll" }))]
    pub compress: bool,
    /// Gives each backup its own name, with the time and `_` before the last part. Otherwise each backup overwrites the one before. rqlited never deletes old backups: use a lifecycle rule of the bucket.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "roll" }))]
    pub timestamp: bool,
}

impl Default for AutomaticBackup {
    fn default() -> Self {
        Self {
            s3: None,
            gcs: None,
            file: None,
            interval: Duration::known("15m"),
            vacuum: false,
            compress: true,
            timestamp: false,
        }
    }
}

/// An object in a bucket of Amazon S3 or a compatible store.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct S3 {
    /// The bucket. It must exist.
    pub bucket: Bucket,
    /// The object's name in the bucket, such as `rqdb/db.sqlite.gz`.
    pub path: ObjectKey,
    /// The bucket's region. Most stores other than Amazon's accept any.
    #[serde(default = "default_region")]
    pub region: Region,
    /// The address of a store other than Amazon's. Without `http://`, HTTPS is used.
    #[serde(default)]
    pub endpoint: Option<Endpoint>,
    /// Puts the bucket's name into the path of the URL instead of the host name. MinIO, Ceph and similar stores need this.
    #[serde(default)]
    pub force_path_style: bool,
    /// A Secret with the access keys. null lets the AWS SDK find them: from a workload identity (see serviceAccount.annotations), variables of extraEnv, or the node's role.
    #[serde(default)]
    pub credentials_secret: Option<S3Credentials>,
}

impl Endpoint {
    /// Splits the address. Without a scheme, clients use HTTPS.
    pub(crate) fn parts(&self) -> UrlParts<'_> {
        let parts = UrlParts::split(self.as_str());
        UrlParts { scheme: parts.scheme.or(Some("https")), ..parts }
    }

    /// Whether it is Google Cloud Storage, which also speaks S3.
    pub(crate) fn is_google(&self) -> bool {
        self.parts().host.to_ascii_lowercase().ends_with(".googleapis.com")
    }
}

fn default_region() -> Region {
    Region::known("us-east-1")
}

/// A Secret with access keys for S3.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct S3Credentials {
    /// Its name.
    pub name: DnsName,
    /// The Secret's key with the ID of the access key.
    #[serde(default = "default_access_key_id_key")]
    pub access_key_id_key: SecretKey,
    /// The Secret's key with the secret access key. Neither of the two may contain a double quote or a backslash, because rqlited doesn't escape them.
    #[serde(default = "default_secret_access_key_key")]
    pub secret_access_key_key: SecretKey,
}

fn default_access_key_id_key() -> SecretKey {
    SecretKey::known("access-key-id")
}

fn default_secret_access_key_key() -> SecretKey {
    SecretKey::known("secret-access-key")
}

/// An object in a bucket of Google Cloud Storage.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Gcs {
    /// The bucket. It must exist.
    pub bucket: Bucket,
    /// The object's name in the bucket, such as `rqdb/db.sqlite.gz`.
    pub name: ObjectKey,
    /// The project. rqlited 10.2.7 needs none for an existing bucket.
    #[serde(default)]
    pub project_id: Option<Bucket>,
    /// The address of a store other than Google's, with `http://` or `https://`. rqlited 10.2.7 still gets its token from oauth2.googleapis.com.
    #[serde(default)]
    pub endpoint: Option<Endpoint>,
    /// A Secret with the key file of a service account. rqlited doesn't support workload identity for Google.
    pub credentials_secret: GcsCredentials,
}

/// A Secret with the key file of a service account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct GcsCredentials {
    /// Its name.
    pub name: DnsName,
    /// The Secret's key with the key file (JSON).
    #[serde(default = "default_key_file_key")]
    pub key: SecretKey,
}

fn default_key_file_key() -> SecretKey {
    SecretKey::known("key.json")
}

/// A file in the pods.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct FileStore {
    /// The folder: one of extraVolumeMounts, or `/rqlite/file/backups` on the database's own volume, which then needs room for it.
    pub dir: AbsolutePath,
    /// Its name.
    pub name: FileName,
}

/// A job that makes backups and checks them.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ScheduledBackup {
    /// When the job runs, in cron format: minute, hour, day of the month, month, day of the week.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "none", "docs": "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/#schedule-syntax", "also": ["nightly", "daily"] }))]
    pub schedule: Option<CronSchedule>,
    /// The time zone of the schedule. null means that of the kube-controller-manager.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none" }))]
    pub time_zone: Option<TimeZone>,
    /// Pauses the schedule.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none" }))]
    pub suspend: bool,
    /// How many backups to keep. Older ones are deleted only after a new one has passed its check.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "none", "unit": "backups" }))]
    pub keep: Int<1, 10000>,
    /// Keeps backups in a bucket of Amazon S3 or a compatible store, not on a volume.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "none" }))]
    pub s3: Option<S3Folder>,
    /// Keeps backups in another store that rclone knows, such as Azure Blob Storage, Google Cloud Storage, SFTP, WebDAV or B2.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none", "docs": "https://rclone.org/overview/", "also": ["rclone", "Azure", "SFTP", "WebDAV"] }))]
    pub remote: Option<Remote>,
    /// Encrypts each backup for s3 or remote before it leaves the pod, in the format of rclone crypt. Its name then ends with `.bin`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none", "docs": "https://rclone.org/crypt/" }))]
    pub encryption: Option<Encryption>,
    /// Where backups are kept without s3 or remote, as uncompressed files `<fullname>-<UTC time>.sqlite`.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "none" }))]
    pub volume: BackupVolume,
    /// CPU, memory and local disk of the job. It checks each backup in /tmp, so it needs ephemeral-storage for three times the database, and five times with s3 or remote.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none" }))]
    pub resources: JobResources,
    /// How late a job may still start. null means at any time.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "backup", "effect": "none", "unit": "s" }))]
    pub starting_deadline_seconds: Option<Int<10, 604_800>>,
    /// How long a job may take, including retries.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none", "unit": "s" }))]
    pub active_deadline_seconds: Int<60, 604_800>,
    /// How many successful jobs are kept, with their logs.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "backup", "effect": "none" }))]
    pub successful_jobs_history_limit: Int<0, 100>,
    /// How many failed jobs are kept, with their logs.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "backup", "effect": "none" }))]
    pub failed_jobs_history_limit: Int<0, 100>,
}

impl Default for ScheduledBackup {
    fn default() -> Self {
        Self {
            schedule: None,
            time_zone: None,
            suspend: false,
            keep: Int::known::<7>(),
            s3: None,
            remote: None,
            encryption: None,
            volume: BackupVolume::default(),
            resources: JobResources::default(),
            starting_deadline_seconds: None,
            active_deadline_seconds: Int::known::<3600>(),
            successful_jobs_history_limit: Int::known::<3>(),
            failed_jobs_history_limit: Int::known::<3>(),
        }
    }
}

impl ScheduledBackup {
    /// Returns the name of the setting with the store, and the image that uploads to it. `None` if backups stay on a volume.
    pub(crate) fn store(&self) -> Option<(&'static str, &UploaderImage)> {
        let s3 = self.s3.as_ref().map(|store| ("s3", &store.image));
        s3.or(self.remote.as_ref().map(|store| ("remote", &store.image)))
    }
}

/// A folder in a bucket of Amazon S3 or a compatible store.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct S3Folder {
    /// The bucket. It must exist.
    pub bucket: Bucket,
    /// The folder in the bucket, such as `rqlite`. null means the top of the bucket. The objects in it are called `<fullname>.<namespace>-<UTC time>.sqlite.gz`, so clusters with the same name and namespace need different folders.
    #[serde(default)]
    pub folder: Option<ObjectKey>,
    /// The bucket's region. Most stores other than Amazon's accept any.
    #[serde(default = "default_region")]
    pub region: Region,
    /// The address of a store other than Amazon's. Without `http://`, HTTPS is used.
    #[serde(default)]
    pub endpoint: Option<Endpoint>,
    /// Puts the bucket's name into the path of the URL instead of the host name. MinIO, Ceph and similar stores need this.
    #[serde(default)]
    pub force_path_style: bool,
    /// A Secret with the access keys. null lets the AWS SDK find them: from a workload identity (see serviceAccount.annotations), variables of extraEnv, or the node's role.
    #[serde(default)]
    pub credentials_secret: Option<S3Credentials>,
    /// The image with rclone, which uploads the backups.
    #[serde(default)]
    pub image: UploaderImage,
}

/// The volume for scheduled backups.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct BackupVolume {
    /// Size of the volume. Allow for `keep` + 2 backups of the database.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "none", "unit": "bytes" }))]
    pub size: Quantity,
    /// The StorageClass. null means the cluster's default. Kubernetes refuses to change it.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none" }))]
    pub storage_class_name: Option<ClassName>,
    /// How nodes may mount the volume. Kubernetes refuses to change this.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "backup", "effect": "none" }))]
    #[schemars(length(min = 1))]
    #[serde(deserialize_with = "super::storage::non_empty")]
    pub access_modes: Vec<AccessMode>,
    /// An existing PersistentVolumeClaim to use instead of a rendered one.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none" }))]
    pub existing_claim: Option<DnsName>,
}

impl Default for BackupVolume {
    fn default() -> Self {
        Self {
            size: Quantity::known("10Gi"),
            storage_class_name: None,
            access_modes: vec![AccessMode::ReadWriteOnce],
            existing_claim: None,
        }
    }
}

/// A backup to load into a new cluster.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Restore {
    /// Loads a backup from a bucket of Amazon S3 or a compatible store.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "roll", "flag": "-auto-restore", "docs": "https://rqlite.io/docs/guides/backup/#automatically-restoring" }))]
    pub s3: Option<S3>,
    /// Loads a backup from a bucket of Google Cloud Storage.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "roll", "flag": "-auto-restore", "docs": "https://rqlite.io/docs/guides/backup/#automatically-restoring" }))]
    pub gcs: Option<Gcs>,
    /// How long the download may take.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll", "unit": "duration" }))]
    pub timeout: Duration,
    /// Starts the cluster empty if the download fails for any reason, even if the store is only unreachable for a moment.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none" }))]
    pub continue_on_failure: bool,
}

impl Restore {
    /// Returns for how many seconds the first pod may be downloading the backup. `None` if there is nothing to restore.
    pub(crate) fn download_seconds(&self) -> Option<i64> {
        let is_set = self.s3.is_some() || self.gcs.is_some();
        is_set.then(|| i64::try_from(self.timeout.as_millis().div_ceil(1000)).unwrap_or(i64::MAX))
    }
}

impl Default for Restore {
    fn default() -> Self {
        Self { s3: None, gcs: None, timeout: Duration::known("5m"), continue_on_failure: false }
    }
}
