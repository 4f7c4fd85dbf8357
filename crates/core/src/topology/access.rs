//! Access to the HTTP API: users, passwords and TLS.

use serde::Serialize;
use serde_json::{Value, json};

use super::certificates::{issued_secret, tls_mount};
use super::container::secret_source;
use super::generated::Generated;
use super::metadata::checksum;
use super::{Certificate, Member, Mount, Names, certificates};
use crate::release::Release;
use crate::settings::{Auth, OpenTo, Password, Permission, Text, Tls, User, Values};

/// The folder with the Secret of users. It is outside the scripts' folder, because that is a `ConfigMap` volume, in which
/// nothing else can be mounted.
pub(super) const USERS_PATH: &str = "/etc/rqlite-auth";
/// The user that probes and the metrics exporter log in as.
pub const PROBE_USER: &str = "rqchart-probe";
/// The user that the scheduled backup job logs in as.
pub const BACKUP_USER: &str = "rqchart-backup";
/// The user that pods log in as to join and leave the cluster, and to tell each other which changes were delivered.
pub const MEMBER_USER: &str = "rqchart-member";
/// The users that pods log in as.
pub const POD_USERS: [&str; 3] = [PROBE_USER, MEMBER_USER, BACKUP_USER];
/// The permission without which followers refuse to hear which changes were delivered. Only [`MEMBER_USER`] needs it.
pub const CDC_PERMISSION: &str = "cdc-hwm-update";

/// Who may use the HTTP API, and which connections are encrypted.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Access {
    /// Whether the HTTP API requires a user and password.
    #[serde(skip)]
    pub authenticates: bool,
    /// Whether the HTTP API uses TLS.
    #[serde(skip)]
    pub https: bool,
    /// Whether clients must present a certificate.
    #[serde(skip)]
    pub is_mutual: bool,
    /// The Secret of users that is rendered; `None` if there are no users, or an existing Secret has them.
    pub users: Option<UsersSecret>,
    /// The name of the Secret with the users, if it isn't rendered.
    #[serde(skip)]
    pub external_users: Option<String>,
    /// The names of the Secrets that rqchart generates.
    #[serde(skip)] // an annotation of the voters' StatefulSet
    pub generated: Vec<String>,
    /// The Secrets that pods mount for users and certificates.
    #[serde(skip)] // templates get all mounts of a pod in one list
    pub mounts: Vec<Mount>,
    /// The certificates that cert-manager issues.
    #[serde(skip)] // templates get them with their metadata
    pub certificates: Vec<Certificate>,
    /// The settings of `auth`. They contain passwords, so templates don't see them.
    #[serde(skip)]
    pub auth: Auth,
    /// The settings of `tls`.
    #[serde(skip)]
    pub tls: Tls,
}

/// A rendered Secret with rqlited's users.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct UsersSecret {
    /// The Secret's name.
    #[serde(skip)] // part of its metadata
    pub name: String,
    /// The file that rqlited reads with `-auth`.
    pub users_json: String,
    /// The password of [`PROBE_USER`].
    pub probe_password: String,
    /// The password of [`MEMBER_USER`].
    pub member_password: String,
    /// The password of [`BACKUP_USER`], if it is set.
    pub backup_password: Option<String>,
    /// A hash of the content. Pods restart when it changes, because rqlited reads its users only at start.
    #[serde(skip)] // an annotation of the pods
    pub checksum: String,
}

impl Access {
    pub(super) fn resolve(values: &Values, names: &Names, release: &Release, members: &[Member]) -> Self {
        let (auth, tls) = (&values.auth, &values.tls);
        let users = UsersSecret::resolve(auth, names);
        let rendered_secret = users.as_ref().map(|users| users.name.as_str());
        let generated_users = auth.generate.then(|| Generated::Users.secret_name(&names.fullname));
        let external_users = auth.existing_secret.as_ref().map(ToString::to_string).or(generated_users);
        let users_secret = external_users.as_deref().or(rendered_secret);
        let generated = Generated::ALL.into_iter().filter(|it| it.is_asked_for(values));
        Self {
            authenticates: users_secret.is_some(),
            https: tls.client.is_some(),
            is_mutual: tls.client.as_ref().is_some_and(|client| client.mutual),
            mounts: mounts(users_secret, tls, names),
            certificates: certificates::resolve(values, names, release, members),
            generated: generated.map(|it| it.secret_name(&names.fullname)).collect(),
            external_users,
            users,
            auth: auth.clone(),
            tls: tls.clone(),
        }
    }

    /// Returns the names of the Secrets that the manifests use, but don't contain.
    pub fn existing_secrets(&self) -> Vec<&str> {
        let tls = self.tls.sides().flat_map(|side| [side.secret_name, side.ca_secret_name]);
        let named = tls.chain([self.auth.existing_secret.as_ref()]).flatten().map(Text::as_str);
        named.chain(self.generated.iter().map(String::as_str)).collect()
    }

    /// Whether clients may log in with a password. With `auth.anonymous` alone, only the pods do.
    pub(crate) fn has_passwords(&self) -> bool {
        self.external_users.is_some() || !self.auth.users.is_empty()
    }

    /// Whether clients can read or change the data without a password, as far as the values show.
    pub(crate) fn is_open(&self) -> bool {
        !self.authenticates || self.harmful_anonymous_permission().is_some()
    }

    /// Whether only the release's namespace gets in, unless the values list the clients.
    pub(crate) fn is_for_namespace(&self) -> bool {
        self.auth.open_to.map_or(self.is_open(), |open_to| open_to == OpenTo::Namespace)
    }

    /// Whether a way in from outside of Kubernetes is an error.
    pub fn forbids_entrances(&self) -> bool {
        self.is_open() && self.auth.open_to != Some(OpenTo::All)
    }

    /// Whether the kubelet's HTTP probes can reach rqlited. They have no password and no client certificate.
    pub fn lets_kubelet_ask(&self) -> bool {
        !self.authenticates && !self.is_mutual
    }

    /// Returns a permission with which clients without a password can read or change the cluster.
    pub(crate) fn harmful_anonymous_permission(&self) -> Option<&Permission> {
        self.auth.anonymous.iter().find(|it| is_harmful_without_password(it))
    }
}

/// Returns a mount of the database's pods for a helper that logs in as `user`. Of all passwords, it gets only that one, and the one
/// with which the scripts find the leader.
pub fn helper_mount(mount: &Mount, user: &str) -> Mount {
    let mut mount = mount.clone();
    if mount.path == USERS_PATH {
        let item = |user| json!({ "key": password_key(user), "path": password_key(user) });
        mount.source["secret"]["items"] = json!([item(PROBE_USER), item(user)]);
    }
    mount
}

/// Returns the key of the Secret from which the scripts read the password of one of the pods' users.
pub fn password_key(user: &str) -> String {
    format!("{}-password", user.trim_start_matches("rqchart-"))
}

/// Whether clients with this permission can read or change the cluster.
pub const fn is_harmful_without_password(permission: &Permission) -> bool {
    !matches!(permission, Permission::Ready | Permission::Status | Permission::Ui)
}

/// Like [`is_harmful_without_password`], for a name in a file of users. An unknown name is harmless.
pub fn names_harmful_permission(name: &str) -> bool {
    serde_json::from_value(name.into()).is_ok_and(|permission| is_harmful_without_password(&permission))
}

fn mounts(users_secret: Option<&str>, tls: &Tls, names: &Names) -> Vec<Mount> {
    let users = users_secret.map(|secret| Mount::read_only("auth", USERS_PATH, secret_source(secret)));
    let certificates = tls.sides().map(|side| {
        let mount = tls_mount(&side);
        let secret = match side.secret_name {
            Some(name) => name.to_string(),
            None if side.is_generated => Generated::NodeCertificate.secret_name(&names.fullname),
            None => issued_secret(&side, names),
        };
        let source = match side.ca_secret_name {
            Some(ca_secret) => certificate_with_other_ca(&secret, ca_secret.as_str()),
            None => secret_source(&secret),
        };
        Mount::read_only(mount.volume, mount.path, source)
    });
    users.into_iter().chain(certificates).collect()
}

/// Returns the source of a volume with the certificate and key of one Secret and the CA of another.
fn certificate_with_other_ca(secret: &str, ca_secret: &str) -> Value {
    let source = |secret: &str, keys: &[&str]| {
        let items: Vec<_> = keys.iter().map(|key| json!({ "key": key, "path": key })).collect();
        json!({ "secret": { "name": secret, "items": items } })
    };
    let sources = [source(secret, &["tls.crt", "tls.key"]), source(ca_secret, &["ca.crt"])];
    json!({ "projected": { "sources": sources } })
}

impl UsersSecret {
    fn resolve(auth: &Auth, names: &Names) -> Option<Self> {
        let has_users = !(auth.users.is_empty() && auth.anonymous.is_empty());
        has_users.then(|| Self::new(format!("{}-auth", names.fullname), auth))
    }

    /// Returns the Secret for users and passwords. It has the users of the pods, too.
    pub fn new(name: String, auth: &Auth) -> Self {
        // A rule reports missing passwords.
        let password = |password: &Option<Password>| password.as_ref().map(ToString::to_string);
        let probe_password = password(&auth.probe_password).unwrap_or_default();
        let member_password = password(&auth.member_password).unwrap_or_default();
        let backup_password = password(&auth.backup_password);
        let users_json = users_json(auth, &probe_password, &member_password, backup_password.as_deref());
        Self {
            name,
            checksum: checksum([&*users_json, &probe_password, &member_password]), // users_json has the backup password
            users_json,
            probe_password,
            member_password,
            backup_password,
        }
    }
}

fn users_json(auth: &Auth, probe_password: &str, member_password: &str, backup_password: Option<&str>) -> String {
    // Each entry has all three keys: if one is missing, rqlited uses the value of the entry before.
    let entry = |username: &str, password: &str, permissions: Value| json!({ "username": username, "password": password, "perms": permissions });
    let mut users = vec![
        entry(PROBE_USER, probe_password, json!([Permission::Ready, Permission::Status])),
        // Versions before 10.3.7 ignore the last permission.
        entry(
            MEMBER_USER,
            member_password,
            json!([Permission::Join, Permission::JoinReadOnly, Permission::Remove, CDC_PERMISSION]),
        ),
    ];
    users.extend(backup_password.map(|password| entry(BACKUP_USER, password, json!([Permission::Backup]))));
    users.extend(auth.users.iter().map(|User { username, password, permissions }| {
        entry(username.as_str(), password.as_str(), json!(permissions))
    }));
    if !auth.anonymous.is_empty() {
        users.push(entry("*", "", json!(auth.anonymous)));
    }
    Value::from(users).to_string()
}
