//! Stores of rclone for scheduled backups, and their encryption.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Annotations, DnsLabel, DnsName, SecretKey, UploaderImage};

/// A folder in a store that rclone knows.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Remote {
    /// rclone's name for the kind of store, such as `azureblob`, `gcs`, `sftp`, `webdav` or `b2`.
    #[serde(rename = "type")]
    #[schemars(extend("examples" = ["azureblob"]))]
    pub kind: DnsLabel,
    /// The folder, which begins with the bucket or container if the store has those. The files in it are called `<fullname>.<namespace>-<UTC time>.sqlite.gz`.
    pub path: String,
    /// Options of the store, as in rclone's configuration file: `{host: files.example.com, user: rqlite}`.
    #[serde(default)]
    pub options: Annotations,
    /// A Secret whose keys are more options, such as `pass` or `key`. Write passwords as they are, not obscured. A key with a dot or a dash is only a file in /etc/rqlite-remote, for options such as `key_file`.
    #[serde(default)]
    pub secret_name: Option<DnsName>,
    /// Accepts an SFTP store without host keys among the options. Unless the Secret has them, the job trusts any server that answers.
    #[serde(default)]
    pub allow_any_host: bool,
    /// The image with rclone, which uploads the backups.
    #[serde(default)]
    pub image: UploaderImage,
}

/// The key with which backups are encrypted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Encryption {
    /// A Secret with one line of random text. Keep a copy outside of the cluster. For a new key, use a new Secret, so that the plan sees the change.
    pub secret_name: DnsName,
    /// The Secret's key with that line.
    #[serde(default = "default_key")]
    pub key: SecretKey,
    /// Accepts the uploads of backup.automatic beside the encrypted backups. rqlited can't encrypt them.
    #[serde(default)]
    pub allow_plain_uploads: bool,
}

fn default_key() -> SecretKey {
    SecretKey::known("key")
}

impl Remote {
    /// Returns a store without options.
    pub fn new(kind: DnsLabel, path: impl Into<String>) -> Self {
        let (options, image) = (Annotations::new(), UploaderImage::default());
        Self { kind, path: path.into(), options, secret_name: None, allow_any_host: false, image }
    }
}

impl Encryption {
    /// Returns the encryption with the key `key` of a Secret.
    pub fn new(secret_name: DnsName) -> Self {
        Self { secret_name, key: default_key(), allow_plain_uploads: false }
    }
}
