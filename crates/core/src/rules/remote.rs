//! Rules about stores of rclone, and about encrypted backups.

use crate::diagnostic::{Code, Finding, Report, closest, pointer};
use crate::opt_outs::{ANY_HOST, PLAIN_UPLOADS};
use crate::rclone::{Backend, HOST_KEY_OPTIONS};
use crate::settings::{Remote, Text};
use crate::topology::Topology;

const REMOTE: &str = "/backup/scheduled/remote";

/// The message and the hint for a secret among the options.
const VISIBLE_SECRET: (&str, &str) = (
    "this is a secret, and everyone who can read the CronJob would see it",
    "make it a key of the Secret in secretName",
);

/// The options of rclone's common stores that are secrets. `*` stands for any start.
const SECRETS: [&str; 12] = [
    "pass",
    "*_pass",
    "*password",
    "key",
    "*_key",
    "key_pem",
    "*token",
    "*secret",
    "sas_url",
    "connection_string",
    "service_account_credentials",
    "sse_customer_key_base64",
];

/// Whether an option is a secret in any store of rclone.
pub fn is_secret_option(name: &str) -> bool {
    is_common_secret(name) || Backend::all().flat_map(Backend::secrets).any(|secret| secret == name)
}

fn is_common_secret(name: &str) -> bool {
    let name = name.to_ascii_lowercase().replace('-', "_");
    let matches = |pattern: &&str| pattern.strip_prefix('*').map_or(name == *pattern, |end| name.ends_with(end));
    SECRETS.iter().any(matches) && name != "pin_host_key"
}

pub(super) fn store(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.backup.scheduled;
    let Some(remote) = &settings.remote else { return };
    if settings.s3.is_some() {
        let message = "the job uses only one store, and s3 is set, too";
        findings.error(Code::Contradiction, REMOTE, message).hint("keep one of them");
    }
    if ["local", "memory"].contains(&remote.kind.as_str()) {
        let message = "this store is in the job's pod, so each backup would be lost when the job ends";
        let hint = "use backup.scheduled.volume for a folder";
        findings.error(Code::InvalidValue, format!("{REMOTE}/type"), message).hint(hint);
    }
    if remote.path.trim_matches('/').is_empty() || remote.path.contains(char::is_control) {
        let message = "this isn't the name of a folder";
        findings.error(Code::InvalidValue, format!("{REMOTE}/path"), message).hint("write it like \"backups/rqlite\"");
    }
    for name in remote.options.keys().map(Text::as_str) {
        let (message, hint) = if !name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_')) {
            (
                "rclone has no option with such a name",
                "write it as in rclone's configuration file, such as known_hosts_file",
            )
        } else if name == "type" {
            ("the type is a setting of its own", "remove it here")
        } else if is_common_secret(name) {
            VISIBLE_SECRET
        } else {
            continue;
        };
        let path = pointer(&format!("{REMOTE}/options"), name);
        findings.error(Code::InvalidValue, path, message).hint(hint);
    }
}

/// Compares the type and the options with the table of rclone's stores.
pub(super) fn options(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(remote) = &topology.settings.backup.scheduled.remote else { return };
    let (kind, path) = (remote.kind.as_str(), format!("{REMOTE}/options"));
    let Some(backend) = Backend::find(kind) else { return findings.push(unknown_type(kind)) };
    for option in backend.missing(|option| has_option(remote, option)) {
        let (message, hint) = match remote.secret_name {
            None if backend.secrets().any(|it| it == option) => ("", "set secretName to a Secret with this key"),
            None => ("", "add it to the options"),
            // Other options, such as the user, are often beside the password.
            Some(_) if ["host", "url", "endpoint"].contains(&option) => {
                (", unless the Secret has this key", "add it to the options")
            }
            Some(_) => continue,
        };
        let message = format!("every backup fails without the option {option}{message}");
        findings.warning(Code::MissingKey, &path, message).hint(hint);
    }
    for option in backend.secrets().filter(|option| has_option(remote, option) && !is_common_secret(option)) {
        let (message, hint) = VISIBLE_SECRET;
        findings.warning(Code::InvalidValue, pointer(&path, option), message).hint(hint);
    }
}

fn has_option(remote: &Remote, option: &str) -> bool {
    remote.options.iter().any(|(name, value)| name.as_str() == option && !value.as_str().is_empty())
}

fn unknown_type(kind: &str) -> Finding {
    let names = || Backend::all().flat_map(Backend::names);
    let plain = kind.replace('-', "");
    let mut similar: Vec<_> = names().filter(|name| name.contains(&plain) || plain.starts_with(name)).collect();
    if similar.is_empty() {
        similar.extend(closest(kind, names()));
    }
    let hint = if similar.is_empty() {
        "take the type from the store's page at https://rclone.org/overview/".to_owned()
    } else {
        format!("did you mean {}?", similar.join(" or "))
    };
    let message = format!("rclone has no store of the type {kind}, unless a new version has added it");
    Finding::warning(Code::InvalidValue, format!("{REMOTE}/type"), message).with_hint(hint)
}

/// A rule can't see the keys of the Secret, so only an option proves that the server's key is checked.
pub(super) fn host_key(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(remote) = &topology.settings.backup.scheduled.remote else { return };
    let checks_host = HOST_KEY_OPTIONS.iter().any(|option| has_option(remote, option));
    if remote.kind.as_str() == "sftp" && !checks_host && !remote.allow_any_host {
        let hint = ANY_HOST.hint(ANY_HOST.remedy);
        findings.error(Code::MissingKey, format!("{REMOTE}/options"), ANY_HOST.risk).hint(hint);
    }
}

/// rclone would save a new refresh token in its configuration file, which ends with the job's pod.
pub(super) fn token(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(remote) = &topology.settings.backup.scheduled.remote else { return };
    let (effect, hint) = match remote.kind.as_str() {
        _ if ["box_config_file", "client_credentials"].iter().any(|it| has_option(remote, it)) => return,
        "box" => ("after the first use", "log in as a Box app with JWT, and set the option box_config_file"),
        "jottacloud" => ("after the first use", "use another store"),
        "onedrive" => ("after about 90 days", "log in as an application, and set the option client_credentials"),
        _ => return,
    };
    let message =
        format!("this store replaces its OAuth token, and the job can't save the new one, so backups fail {effect}");
    findings.warning(Code::InvalidValue, format!("{REMOTE}/type"), message).hint(hint);
}

pub(super) fn encryption(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.backup.scheduled;
    if settings.encryption.is_some() && settings.store().is_none() {
        let message = "backups on a volume aren't encrypted";
        let hint = "set s3 or remote, or remove it and use a StorageClass that encrypts";
        findings.error(Code::UnusedValue, "/backup/scheduled/encryption", message).hint(hint);
    }
}

/// rqlited can't encrypt its own uploads.
pub(super) fn plain_uploads(topology: &Topology, findings: &mut Vec<Finding>) {
    let is_allowed = topology.settings.backup.scheduled.encryption.as_ref().is_some_and(|it| it.allow_plain_uploads);
    if let Some(setting) = topology.plain_upload().filter(|_| !is_allowed) {
        findings.error(Code::OpenAccess, setting, PLAIN_UPLOADS.risk).hint(PLAIN_UPLOADS.hint(PLAIN_UPLOADS.remedy));
    }
}
