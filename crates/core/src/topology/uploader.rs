//! The container that uploads a scheduled backup to S3. It runs after the one that makes and checks the backup.
//!
//! It has an image of its own, because rqlite's image has no client that can list and delete objects.

use serde::Serialize;
use serde_json::{Value, json};

use super::Mount;
use super::backup::key_variables;
use super::container::{SCRIPTS, image_reference};
use crate::settings::latest::Values;
use crate::settings::{Endpoint, EnvFrom, EnvName, EnvVar, PullPolicy, S3Folder, VolumeMount};

/// The container that uploads each scheduled backup. The rest of it is as in the container that makes the backup.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Uploader {
    /// The full reference of its image.
    pub image: String,
    /// When nodes pull the image.
    pub pull_policy: PullPolicy,
    /// The path of its script.
    pub script: String,
    /// The variables with the settings of rclone's S3 client.
    pub env: Vec<EnvVar>,
    /// The variables of `extraEnvFrom`.
    pub env_from: Vec<EnvFrom>,
    /// The mounts of the scripts, of the backup, and of files that the variables name.
    pub volume_mounts: Vec<Value>,
}

impl Uploader {
    pub(super) fn resolve(values: &Values, store: &S3Folder, mounts: &[Mount], extra_mounts: &[VolumeMount]) -> Self {
        let image = &store.image;
        let own_mounts = mounts.iter().filter(|mount| ["scripts", "backups"].contains(&&*mount.name));
        let own_mounts = own_mounts.map(|mount| json!(mount.volume_mount()));
        Self {
            image: image_reference(&image.registry, &image.repository, image.tag.as_str(), image.digest.as_ref()),
            pull_policy: image.pull_policy,
            script: format!("{SCRIPTS}/upload.sh"),
            env: client_settings(store).chain(connection_variables(values).cloned()).collect(),
            env_from: values.extra_env_from.clone(),
            volume_mounts: own_mounts.chain(extra_mounts.iter().map(|mount| json!(mount))).collect(),
        }
    }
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
