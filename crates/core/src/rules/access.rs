//! Rules about users, passwords and certificates.

use std::collections::BTreeSet;

use super::services::services;
use crate::diagnostic::{Code, Finding, Report};
use crate::opt_outs::OPEN_TO_ALL;
use crate::settings::{Auth, Duration, Issuer, NodeTls, ServiceType};
use crate::topology::access::POD_USERS;
use crate::topology::{BACKUP_USER, MEMBER_USER, PROBE_USER, Topology};

/// Users must come from one place: the values, an existing Secret or a generated one.
pub(super) fn users(topology: &Topology, findings: &mut Vec<Finding>) {
    let auth = &topology.access.auth;
    let has_users = !auth.users.is_empty() || !auth.anonymous.is_empty();
    if auth.generate && auth.existing_secret.is_some() {
        let message = "generate can't be combined with existingSecret";
        findings.error(Code::Contradiction, "/auth/generate", message).hint("keep one of them");
    }
    if has_users && topology.access.external_users.is_some() {
        let setting = if auth.generate { "generate" } else { "existingSecret" };
        if auth.users.is_empty() {
            let message = format!("anonymous can't be combined with {setting}");
            let hint = "remove it, and add the user `*` to users.json in the Secret";
            findings.error(Code::Contradiction, "/auth/anonymous", message).hint(hint);
        } else {
            let message = format!("{setting} can't be combined with users");
            findings.error(Code::Contradiction, format!("/auth/{setting}"), message).hint("keep one of them");
        }
    } else {
        pod_passwords(auth, has_users, topology.backup.scheduled.is_some(), findings);
    }
    usernames(auth, findings);
    for (index, user) in auth.users.iter().enumerate().filter(|(_, user)| user.permissions.is_empty()) {
        let message = format!("the user {:?} has no permissions, so its password allows nothing", user.username);
        let hint = "add query to read, execute to write, or all for full access";
        findings.warning(Code::MissingKey, format!("/auth/users/{index}/permissions"), message).hint(hint);
    }
}

/// Returns whether a password looks like a bcrypt hash, as older versions of rqlite have accepted it.
pub fn is_bcrypt_hash(password: &str) -> bool {
    password.len() == 60 && ["$2a$", "$2b$", "$2x$", "$2y$"].iter().any(|start| password.starts_with(start))
}

pub(super) fn hashed_passwords(topology: &Topology, findings: &mut Vec<Finding>) {
    let users = topology.access.auth.users.iter().enumerate();
    for (index, _) in users.filter(|(_, user)| is_bcrypt_hash(user.password.as_str())) {
        let message =
            "this looks like a bcrypt hash, but rqlite takes it literally: clients would have to send the hash";
        let hint = "write the password itself, or keep it in auth.existingSecret";
        findings.warning(Code::InvalidValue, format!("/auth/users/{index}/password"), message).hint(hint);
    }
}

/// The pods' users need passwords, but only if the users come from values.
fn pod_passwords(auth: &Auth, has_users: bool, has_backup_job: bool, findings: &mut Vec<Finding>) {
    for (setting, user, password, is_needed) in [
        ("probePassword", PROBE_USER, &auth.probe_password, has_users),
        ("memberPassword", MEMBER_USER, &auth.member_password, has_users),
        ("backupPassword", BACKUP_USER, &auth.backup_password, has_users && has_backup_job),
    ] {
        let path = format!("/auth/{setting}");
        findings.push(match password {
            None if is_needed => {
                let message = format!("the pods log in as {user}, which has no password");
                Finding::error(Code::MissingKey, path, message).with_hint("set it to a long random text")
            }
            Some(_) if !has_users => {
                let message = "this password has no effect without auth.users";
                Finding::error(Code::UnusedValue, path, message).with_hint("add users, or remove the password")
            }
            Some(_) if !is_needed => {
                let message = "this password has no effect without backup.scheduled";
                Finding::error(Code::UnusedValue, path, message)
                    .with_hint("set backup.scheduled.schedule, or remove the password")
            }
            _ => continue,
        });
    }
}

fn usernames(auth: &Auth, findings: &mut Vec<Finding>) {
    let mut used: BTreeSet<_> = POD_USERS.into_iter().chain(["*"]).collect();
    for (index, user) in auth.users.iter().enumerate() {
        let name = user.username.as_str();
        if !used.insert(name) {
            let message = format!("the username {name:?} is already used");
            findings.error(Code::ReservedName, format!("/auth/users/{index}/username"), message).hint(match name {
                "*" => "set auth.anonymous to allow requests without a password",
                _ => "choose another name",
            });
        }
    }
}

/// Warns of a permission that opens the data to everybody, unless the values say that the database is open.
pub(super) fn anonymous(topology: &Topology, findings: &mut Vec<Finding>) {
    let access = &topology.access;
    if let Some(permission) = access.harmful_anonymous_permission().filter(|_| access.auth.open_to.is_none()) {
        let name = serde_json::to_value(permission).unwrap_or_default();
        let message = format!("{name} is allowed without a password");
        let hint = "remove it here, and add a user with this permission. If it is intended, set auth.openTo";
        findings.warning(Code::OpenAccess, "/auth/anonymous", message).hint(hint);
    }
}

/// Only the NetworkPolicy keeps other namespaces out.
pub(super) fn namespace_without_policy(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.network_policy.is_none() && topology.access.forbids_entrances() {
        let message = "without a password and a network policy, pods of all namespaces can read and change all data";
        let hint = OPEN_TO_ALL.hint("set auth.generate to true, or keep the policy");
        findings.warning(Code::OpenAccess, "/networkPolicy/enabled", message).hint(hint);
    }
}

/// Finds Services that carry passwords out of the cluster without TLS.
pub(super) fn plain_passwords(topology: &Topology, findings: &mut Vec<Finding>) {
    if !topology.access.has_passwords() || topology.access.https {
        return;
    }
    // Each cloud has its own annotations for a load balancer that ends TLS.
    let ends_tls = |key: &String| ["ssl", "tls", "cert"].iter().any(|word| key.contains(word));
    for (service, group) in services(topology) {
        let (setting, entry) = match service.spec.kind {
            ServiceType::LoadBalancer if service.annotations.keys().any(ends_tls) => continue,
            ServiceType::LoadBalancer => ("type", "the load balancer"),
            ServiceType::NodePort => ("type", "the node port"),
            ServiceType::ClusterIP if service.spec.external_ips.is_empty() => continue,
            ServiceType::ClusterIP => ("externalIPs", "the external IP address"),
        };
        let message = format!("clients send their passwords to {entry} without encryption");
        findings.warning(Code::PlainPasswords, format!("{group}/{setting}"), message).hint("set tls.client");
    }
}

pub(super) fn certificates(topology: &Topology, findings: &mut Vec<Finding>) {
    for side in topology.access.tls.sides() {
        let path = format!("/tls/{}", side.name);
        if let Some(node) = topology.access.tls.node.as_ref().filter(|_| side.is_generated) {
            generated_certificate(node, findings);
            continue;
        }
        if side.secret_name.is_none() && side.issuer.is_none() {
            let hint = match side.name {
                "node" => "set generate to true, set secretName, or set issuer to use cert-manager",
                _ => "set secretName, or set issuer to use cert-manager",
            };
            findings.error(Code::MissingKey, &path, "there is no certificate").hint(hint);
        } else if side.secret_name.is_some() && side.issuer.is_some() {
            let message = "issuer can't be combined with secretName";
            findings.error(Code::Contradiction, format!("{path}/issuer"), message).hint("keep one of them");
        }
        if let Some(issuer) = side.issuer {
            issuer_kind(&format!("{path}/issuer/kind"), issuer, findings);
            certificate_times(&format!("{path}/issuer"), issuer, findings);
        }
        // rqlited exits if it should check the common name of certificates that it doesn't require.
        if side.common_name.is_some() && !side.mutual {
            let message = "the common name can only be checked if certificates are required";
            findings.error(Code::UnusedValue, format!("{path}/commonName"), message).hint("set mutual to true");
        }
    }
}

fn generated_certificate(node: &NodeTls, findings: &mut Vec<Finding>) {
    let settings = [
        ("secretName", node.secret_name.is_some()),
        ("caSecretName", node.ca_secret_name.is_some()),
        ("issuer", node.issuer.is_some()),
        ("commonName", node.common_name.is_some()),
        ("serverName", node.server_name.is_some()),
    ];
    for (setting, _) in settings.into_iter().filter(|(_, is_set)| *is_set) {
        let message = format!("{setting} can't be combined with generate, whose certificate has its own CA and name");
        findings.error(Code::Contradiction, format!("/tls/node/{setting}"), message).hint("keep one of them");
    }
}

/// cert-manager refuses other kinds in its own group (`validateIssuerRef` in its webhook).
fn issuer_kind(path: &str, issuer: &Issuer, findings: &mut Vec<Finding>) {
    if !issuer.is_external() && !matches!(issuer.kind.as_str(), "Issuer" | "ClusterIssuer") {
        let hint = "write Issuer or ClusterIssuer; for an external issuer, also set group";
        findings.error(Code::InvalidValue, path, format!("cert-manager has no kind {}", issuer.kind)).hint(hint);
    }
}

/// cert-manager refuses Certificates with other times (`validateDuration` in its webhook).
fn certificate_times(path: &str, issuer: &Issuer, findings: &mut Vec<Finding>) {
    const MINUTE: u64 = 60_000;
    const DEFAULT_DURATION: u64 = 90 * 24 * 60 * MINUTE;
    let (duration_path, renew_path) = (format!("{path}/duration"), format!("{path}/renewBefore"));
    let duration = issuer.duration.as_ref().map_or(DEFAULT_DURATION, Duration::as_millis);
    if duration < 60 * MINUTE {
        let message = "cert-manager requests no certificates for less than 1h";
        findings.error(Code::OutOfRange, duration_path, message).hint("write 1h or more");
    }
    match issuer.renew_before.as_ref().map(Duration::as_millis) {
        Some(before) if before < 5 * MINUTE => {
            let message = "cert-manager renews certificates at least 5m before their end";
            findings.error(Code::OutOfRange, renew_path, message).hint("write 5m or more");
        }
        Some(before) if before >= duration => {
            let message = "the certificate would be renewed before it is valid";
            let hint = "write less than duration, which is 2160h by default";
            findings.error(Code::Contradiction, renew_path, message).hint(hint);
        }
        _ => {}
    }
}
