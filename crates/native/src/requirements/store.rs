//! The Secrets of scheduled backups that need more than a list of keys: that of an rclone store, and the encryption key.

use rqchart_core::internal::plan::quoted;
use rqchart_core::internal::rclone::{Backend, SECRET_FOLDER};

use crate::objects::views::{ContainerView, text};

/// The credentials that a store most often gets, if it has several kinds.
const USUAL: [&str; 7] =
    ["pass", "key", "secret_access_key", "service_account_credentials", "access_grant", "token", "password"];
/// With one of these options, a store may need no other credentials.
const LOGINS: [&str; 6] =
    ["env_auth", "key_file", "service_account_file", "box_config_file", "client_certificate_path", "ssh"];

/// The Secret of `backup.scheduled.remote`.
pub(super) struct StoreSecret {
    pub(super) purpose: String,
    /// The keys without which every backup fails.
    pub(super) required: Vec<String>,
    /// The keys that the proposed command adds to these.
    pub(super) usual: Vec<&'static str>,
}

impl StoreSecret {
    /// Reads the options in the container that uploads.
    pub(super) fn find(container: ContainerView<'_>) -> Option<Self> {
        let option = |variable| {
            let name = text(variable, "/name")?.strip_prefix("RCLONE_CONFIG_STORE_")?;
            Some((name.to_ascii_lowercase(), text(variable, "/value").unwrap_or_default()))
        };
        let options: Vec<_> = container.env().filter_map(option).collect();
        let is_set = |option: &str| options.iter().any(|(name, _)| name == option);
        let kind = options.iter().find(|(name, _)| name == "type")?.1;
        let backend = Backend::find(kind);
        let secrets: Vec<_> = backend.into_iter().flat_map(Backend::secrets).collect();
        let missing = backend.map_or_default(|backend| backend.missing(is_set));
        let has_login = LOGINS.into_iter().any(is_set) || missing.iter().any(|option| secrets.contains(option));
        let login = USUAL.into_iter().find(|option| !has_login && secrets.contains(option));
        let id = (login == Some("secret_access_key") && !is_set("access_key_id")).then_some("access_key_id");
        // The variables of `extraEnvFrom` can set options, too.
        let (certain, likely) =
            if container.json()["envFrom"].is_null() { (missing, vec![]) } else { (vec![], missing) };
        let files = options.iter().filter_map(|(_, value)| value.strip_prefix(SECRET_FOLDER)?.strip_prefix('/'));
        let examples = if secrets.is_empty() { String::new() } else { format!(", such as {}", secrets.join(", ")) };
        let required: Vec<_> = certain.into_iter().chain(files).map(str::to_owned).collect();
        let usual: Vec<_> = likely.into_iter().chain(id).chain(login).collect();
        let value = |option: &str| options.iter().find(|(name, _)| name == option).map(|(_, value)| quoted(value));
        let content = |key: &str| match (kind, key) {
            ("sftp", "known_hosts") => {
                let port = value("port").map_or_else(String::new, |port| format!("-p {port} "));
                let host = value("host").unwrap_or_else(|| "HOST".to_owned());
                Some(format!("the server's public keys: `ssh-keyscan {port}{host} > known_hosts` writes it"))
            }
            ("sftp", "pass") => Some("the user's password. For a private key, use a file key_pem instead".to_owned()),
            ("azureblob", "key") => Some("an access key of the storage account".to_owned()),
            _ => None,
        };
        let keys = required.iter().map(String::as_str).chain(usual.iter().copied());
        let mut sentences: Vec<_> =
            keys.filter_map(|key| Some(format!("The file {key} has {}", content(key)?))).collect();
        sentences.push(format!("Each key is a file or an option of rclone{examples}"));
        Some(Self { purpose: format!("the {kind} store of backups. {}", sentences.join(". ")), required, usual })
    }
}

/// Returns the command that writes a random key, and the flag with which kubectl reads it. The command keeps an existing key.
pub(super) fn random_key(secret: &str, key: &str) -> (String, String) {
    let (key, file) = (quoted(key), quoted(&format!("./{secret}.key")));
    (format!("test -s {file} || (umask 077; openssl rand -hex 32 > {file})"), format!("--from-file={key}={file}"))
}
