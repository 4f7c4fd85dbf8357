//! Rules about stores of rclone, and about encrypted copies.

use crate::diagnostic::{Code, Diagnostic, pointer};
use crate::settings::Text;
use crate::topology::Topology;

const REMOTE: &str = "/backup/scheduled/remote";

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

/// Whether an option of rclone is a secret.
pub fn is_secret_option(name: &str) -> bool {
    let name = name.to_ascii_lowercase().replace('-', "_");
    let matches = |pattern: &&str| pattern.strip_prefix('*').map_or(name == *pattern, |end| name.ends_with(end));
    SECRETS.iter().any(matches) && name != "pin_host_key"
}

pub(super) fn store(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    let settings = &topology.settings.backup_values.scheduled;
    let Some(remote) = &settings.remote else { return };
    if settings.s3.is_some() {
        let finding = Diagnostic::error(Code::Contradiction, REMOTE, "the job uses only one store, and s3 is set, too");
        findings.push(finding.with_hint("keep one of them"));
    }
    if ["local", "memory"].contains(&remote.kind.as_str()) {
        let message = "this store is in the job's pod, so each copy would be lost when the job ends";
        let finding = Diagnostic::error(Code::InvalidValue, format!("{REMOTE}/type"), message);
        findings.push(finding.with_hint("use backup.scheduled.volume for a folder"));
    }
    if remote.path.trim_matches('/').is_empty() || remote.path.contains(char::is_control) {
        let finding =
            Diagnostic::error(Code::InvalidValue, format!("{REMOTE}/path"), "this isn't the name of a folder");
        findings.push(finding.with_hint("write it like \"backups/rqlite\""));
    }
    for name in remote.options.keys().map(Text::as_str) {
        let (message, hint) = if !name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_')) {
            (
                "rclone has no option with such a name",
                "write it as in rclone's configuration file, such as known_hosts_file",
            )
        } else if name == "type" {
            ("the type is a setting of its own", "remove it here")
        } else if is_secret_option(name) {
            (
                "this is a secret, and everyone who can read the CronJob would see it",
                "make it a key of the Secret in secretName",
            )
        } else {
            continue;
        };
        let path = pointer(&format!("{REMOTE}/options"), name);
        findings.push(Diagnostic::error(Code::InvalidValue, path, message).with_hint(hint));
    }
}

pub(super) fn encryption(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    let settings = &topology.settings.backup_values.scheduled;
    if settings.encryption.is_some() && settings.store().is_none() {
        let message = "copies on a volume aren't encrypted";
        let finding = Diagnostic::error(Code::UnusedValue, "/backup/scheduled/encryption", message);
        findings.push(finding.with_hint("set s3 or remote, or remove it and use a StorageClass that encrypts"));
    }
}
