//! The container that uploads a scheduled backup to S3 or another store. It runs after the one that makes and checks the backup.
//!
//! It has an image of its own, because rqlite's image has no client that can list and delete objects.

use serde::Serialize;
use serde_json::{Value, json};

use super::Mount;
use super::container::{SCRIPTS, image_reference, key_variables, secret_source, secret_variable};
use crate::rclone::SECRET_FOLDER;
use crate::settings::{Endpoint, EnvFrom, EnvName, EnvVar, PullPolicy, Remote, S3Folder, Values, VolumeMount};

/// The container that uploads each scheduled backup. The rest of it is as in the container that makes the backup.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Uploader {
    /// The full reference of its image.
    pub image: String,
    /// When nodes pull the image.
    pub pull_policy: PullPolicy,
    /// The path of its script.
    pub script: String,
    /// The variables with the settings of rclone, and the key for encryption.
    pub env: Vec<EnvVar>,
    /// The variables of `extraEnvFrom`.
    pub env_from: Vec<EnvFrom>,
    /// The mounts of the scripts, of the backup, and of files that the variables name.
    pub volume_mounts: Vec<Value>,
    /// The Secret with options of `remote`. No other container mounts it.
    #[serde(skip)] // templates get all volumes of a pod in one list
    pub secret: Option<Mount>,
}

impl Uploader {
    /// Returns `None` if the backups stay on a volume.
    pub(super) fn resolve(values: &Values, mounts: &[Mount], extra_mounts: &[VolumeMount]) -> Option<Self> {
        let settings = &values.backup.scheduled;
        let (_, image) = settings.store()?;
        let remote = settings.remote.as_ref().filter(|_| settings.s3.is_none());
        let secret = remote.and_then(|remote| remote.secret_name.as_ref());
        let secret = secret.map(|name| Mount::read_only("remote", SECRET_FOLDER, secret_source(name.as_str())));
        let own_mounts = mounts.iter().filter(|mount| ["scripts", "backups"].contains(&&*mount.name)).chain(&secret);
        let own_mounts = own_mounts.map(|mount| json!(mount.volume_mount()));
        let store = settings.s3.iter().flat_map(client_settings).chain(remote.into_iter().flat_map(remote_settings));
        let key = settings.encryption.iter().map(|encryption| {
            secret_variable(EnvName::known("ENCRYPTION_KEY"), encryption.secret_name.as_str(), encryption.key.as_str())
        });
        Some(Self {
            image: image_reference(&image.registry, &image.repository, image.tag.as_str(), image.digest.as_ref()),
            pull_policy: image.pull_policy,
            script: format!("{SCRIPTS}/upload.sh"),
            env: store.chain(key).chain(connection_variables(values).cloned()).collect(),
            env_from: values.extra_env_from.clone(),
            volume_mounts: own_mounts.chain(extra_mounts.iter().map(|mount| json!(mount))).collect(),
            secret,
        })
    }
}

/// Defines a remote of rclone with the name `store`. A rule reports options that can't be variables.
fn remote_settings(remote: &Remote) -> impl Iterator<Item = EnvVar> {
    let options = remote.options.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let options = [("type", remote.kind.as_str())].into_iter().chain(options);
    let options =
        options.map(|(name, value)| (format!("RCLONE_CONFIG_STORE_{}", name.to_ascii_uppercase()), value.to_owned()));
    let folder = ("FOLDER".to_owned(), format!("store:{}", remote.path.trim_end_matches('/')));
    [folder].into_iter().chain(options).filter_map(|(name, value)| {
        // Kubernetes would replace `$(NAME)`, and turns `$$` into `$`.
        Some(EnvVar { name: EnvName::new(name)?, value: Some(value.replace('$', "$$")), value_from: None })
    })
}

fn client_settings(store: &S3Folder) -> impl Iterator<Item = EnvVar> {
    let S3Folder { bucket, folder, region, endpoint, force_path_style, credentials_secret, image: _ } = store;
    let folder = folder.as_ref().map_or_else(String::new, |folder| format!("/{folder}"));
    let settings = [
        ("FOLDER", Some(format!(":s3:{bucket}{folder}"))),
        ("RCLONE_S3_PROVIDER", Some(provider(endpoint.as_ref()).to_owned())),
        ("RCLONE_S3_REGION", Some(region.to_string())),
        ("RCLONE_S3_ENDPOINT", endpoint.as_ref().map(ToString::to_string)),
        ("RCLONE_S3_FORCE_PATH_STYLE", Some(force_path_style.to_string())),
    ];
    let variable = |(name, value): (_, Option<String>)| {
        value.map(|value| EnvVar { name: EnvName::known(name), value: Some(value), value_from: None })
    };
    let names = ["RCLONE_S3_ACCESS_KEY_ID", "RCLONE_S3_SECRET_ACCESS_KEY"].map(EnvName::known);
    let keys = credentials_secret.iter().flat_map(move |secret| key_variables(names.clone(), secret));
    settings.into_iter().filter_map(variable).chain(keys)
}

/// Returns rclone's name for a store. Google changes a header that rclone signs for other stores (rclone#6670).
fn provider(endpoint: Option<&Endpoint>) -> &'static str {
    match endpoint {
        None => "AWS",
        Some(endpoint) if endpoint.is_google() => "GCS",
        Some(_) => "Other",
    }
}

/// Returns the variables of `extraEnv` that S3 clients read: credentials, proxies and certificates.
pub(super) fn connection_variables(values: &Values) -> impl Iterator<Item = &EnvVar> {
    let is_read = |variable: &&EnvVar| {
        let name = variable.name.as_str().to_ascii_uppercase();
        name.starts_with("AWS_") || name.starts_with("SSL_CERT_") || name.ends_with("_PROXY")
    };
    values.extra_env.iter().filter(is_read)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_google_has_a_provider_of_its_own() {
        let provider = |endpoint: &str| provider(Endpoint::new(endpoint).as_ref());
        assert_eq!(["storage.googleapis.com", "https://Storage.googleapis.com:443/"].map(provider), ["GCS"; 2]);
        assert_eq!(["https://example.com/storage.googleapis.com", "http://[::1]"].map(provider), ["Other"; 2]);
        assert_eq!(super::provider(None), "AWS");
    }
}
