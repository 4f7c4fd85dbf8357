//! Users and permissions of the HTTP API, and TLS.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{CommonName, DnsName, Duration, HostPattern, Ip, Kind, Password, Username};

/// Users of the HTTP API.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Auth {
    /// Generates the Secret `<fullname>-users`, with random passwords for `app` (execute, query, status), `admin` (all) and the users of the pods. `rqchart apply` creates it once, and keeps it as long as the volumes. For other tools, `rqchart secrets` writes it.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll", "docs": "https://rqlite.io/docs/guides/security/" }))]
    pub generate: bool,
    /// A Secret with all credentials, which `rqchart users` can make: `users.json` (rqlited's user file), `probe-password` and `member-password` (without colons). The file needs the users `rqchart-probe` (permissions ready, status) and `rqchart-member` (join, join-read-only, remove, cdc-hwm-update); with backup.scheduled also `rqchart-backup` (backup) and the key `backup-password`. rqlited reads the Secret only at start. After a change, `rqchart apply` restarts the pods; with other tools, change `revision`.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll", "flag": "-auth", "docs": "https://rqlite.io/docs/guides/security/" }))]
    pub existing_secret: Option<DnsName>,
    /// Users with their passwords, instead of existingSecret. They are rendered as a Secret, so keep your values secret too.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll", "docs": "https://rqlite.io/docs/guides/security/", "also": ["config.users", "login", "password", "accounts"] }))]
    pub users: Vec<User>,
    /// Password of the user `rqchart-probe`, with which probes check the nodes. Required with `users`.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll" }))]
    pub probe_password: Option<Password>,
    /// Password of the user `rqchart-member`, with which pods join and leave the cluster. Required with `users`.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll" }))]
    pub member_password: Option<Password>,
    /// Password of the user `rqchart-backup`, with which the job of backup.scheduled downloads backups. Required if both `users` and that job are set.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll" }))]
    pub backup_password: Option<Password>,
    /// What everyone may do without a password. It is only used with `users`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll" }))]
    pub anonymous: Vec<Permission>,
    /// Says that the database may run without a password, and who gets in. networkPolicy.clients outranks it. With null, such a database admits only its namespace, and `rqchart apply` doesn't install it unasked.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "none", "also": ["no password", "insecure"] }))]
    pub open_to: Option<OpenTo>,
}

/// Who can reach a database that asks for no password.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum OpenTo {
    /// Only the pods of the release's namespace. This limit stays if you add users.
    Namespace,
    /// Pods of all namespaces, and whoever reaches an Ingress, a route, a load balancer or a node port.
    All,
}

/// A user of the HTTP API.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct User {
    /// The name.
    pub username: Username,
    /// The password in plain text. rqlite doesn't support hashes.
    pub password: Password,
    /// What the user may do. An empty list allows nothing.
    pub permissions: Vec<Permission>,
}

impl User {
    /// Creates a user.
    pub fn new(username: Username, password: Password, permissions: Vec<Permission>) -> Self {
        Self { username, password, permissions }
    }
}

/// What a user may do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Permission {
    /// Full access.
    All,
    /// Add a voter to the cluster.
    Join,
    /// Add a read-only node to the cluster.
    JoinReadOnly,
    /// Remove a node from the cluster.
    Remove,
    /// Write data.
    Execute,
    /// Read data.
    Query,
    /// See a node's state and profiles.
    Status,
    /// Check whether a node is ready.
    Ready,
    /// Download a backup of the database.
    Backup,
    /// Replace the database.
    Load,
    /// Store a snapshot of the Raft log.
    Snapshot,
    /// Hand over leadership to another node.
    LeaderOps,
    /// Open the web console.
    Ui,
}

/// TLS settings.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Tls {
    /// TLS between clients and nodes (HTTPS). null means plain HTTP.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll", "docs": "https://rqlite.io/docs/guides/security/" }))]
    pub client: Option<ClientTls>,
    /// TLS between nodes (Raft). null means none. Nodes with and without TLS can't talk to each other, so `rqchart apply` stops all pods to turn it on or off. For other tools, `rqchart plan` prints the steps.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "data", "docs": "https://rqlite.io/docs/guides/security/" }))]
    pub node: Option<NodeTls>,
}

/// The certificate settings that client and node TLS have in common.
pub(crate) struct TlsSide<'a> {
    /// The name of the setting under `tls`.
    pub(crate) name: &'static str,
    pub(crate) secret_name: Option<&'a DnsName>,
    pub(crate) ca_secret_name: Option<&'a DnsName>,
    pub(crate) issuer: Option<&'a Issuer>,
    pub(crate) is_generated: bool,
    pub(crate) mutual: bool,
    pub(crate) common_name: Option<&'a CommonName>,
}

impl Tls {
    /// Returns the settings of each side that uses TLS.
    pub(crate) fn sides(&self) -> impl Iterator<Item = TlsSide<'_>> {
        let client = self.client.as_ref().map(|client| TlsSide {
            name: "client",
            secret_name: client.secret_name.as_ref(),
            ca_secret_name: client.ca_secret_name.as_ref(),
            issuer: client.issuer.as_ref(),
            is_generated: false,
            mutual: client.mutual,
            common_name: client.common_name.as_ref(),
        });
        let node = self.node.as_ref().map(|node| TlsSide {
            name: "node",
            secret_name: node.secret_name.as_ref(),
            ca_secret_name: node.ca_secret_name.as_ref(),
            issuer: node.issuer.as_ref(),
            is_generated: node.generate,
            mutual: node.mutual,
            common_name: node.common_name.as_ref(),
        });
        client.into_iter().chain(node)
    }
}

/// TLS between clients and nodes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ClientTls {
    /// A Secret with `tls.crt`, `tls.key` and, unless caSecretName is set, `ca.crt`. The certificate must be valid for the pods' names, such as `*.rqdb-headless.default.svc.cluster.local`, and for the names that clients use, such as `rqdb-client` and `localhost`: see docs/certificates.md. null uses the certificate of `issuer`. rqlited picks up a renewed certificate by itself; a new CA needs the steps on that page.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll", "flag": "-http-cert" }))]
    pub secret_name: Option<DnsName>,
    /// Another Secret with the CA certificate as `ca.crt`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll", "flag": "-http-ca-cert" }))]
    pub ca_secret_name: Option<DnsName>,
    /// Lets cert-manager create the certificate.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll" }))]
    pub issuer: Option<Issuer>,
    /// Requires a certificate of this CA from every client (mutual TLS), including probes and nodes.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll", "flag": "-http-verify-client" }))]
    pub mutual: bool,
    /// The common name that client certificates must have. The pods' own certificate needs it too, because pods call each other.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll", "flag": "-http-verify-common-name", "since": "10.2.0" }))]
    pub common_name: Option<CommonName>,
}

/// TLS between nodes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct NodeTls {
    /// Generates the Secret `<fullname>-node-cert`, with a CA and a certificate for this release alone. Both are valid for ten years. `rqchart apply` creates it once, and keeps it as long as the volumes. For other tools, `rqchart secrets` writes it.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll" }))]
    pub generate: bool,
    /// A Secret with `tls.crt`, `tls.key` and, unless caSecretName is set, `ca.crt`. The certificate must be valid for the pods' names in the headless Service, or for serverName. null uses the certificate of `issuer`.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll", "flag": "-node-cert" }))]
    pub secret_name: Option<DnsName>,
    /// Another Secret with the CA certificate as `ca.crt`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll", "flag": "-node-ca-cert" }))]
    pub ca_secret_name: Option<DnsName>,
    /// Lets cert-manager create the certificate.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll" }))]
    pub issuer: Option<Issuer>,
    /// Requires a certificate of this CA from every node that connects (mutual TLS), so the certificate needs the usage clientAuth. With false, anyone who can reach the Raft port can download the database.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll", "flag": "-node-verify-client" }))]
    pub mutual: bool,
    /// The common name that the nodes' certificates must have. Set it if the CA also signs other certificates, such as those of clients.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll", "flag": "-node-verify-common-name", "since": "10.2.0" }))]
    pub common_name: Option<CommonName>,
    /// A name that the certificates of all nodes have, instead of each pod's own name.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "roll", "flag": "-node-verify-server-name", "since": "8.13.0" }))]
    pub server_name: Option<DnsName>,
}

impl Default for NodeTls {
    fn default() -> Self {
        Self {
            generate: false,
            secret_name: None,
            ca_secret_name: None,
            issuer: None,
            mutual: true,
            common_name: None,
            server_name: None,
        }
    }
}

/// An issuer of cert-manager.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Issuer {
    /// Its name. It must sign with a CA that stays the same, so a self-signed or ACME issuer doesn't work: see docs/certificates.md.
    pub name: DnsName,
    /// `Issuer` for one of the release's namespace, or `ClusterIssuer`. External issuers have their own kinds, such as `AWSPCAClusterIssuer`.
    #[serde(default = "default_issuer_kind")]
    pub kind: Kind,
    /// The API group of an external issuer, such as `awspca.cert-manager.io`.
    #[serde(default = "default_issuer_group")]
    pub group: DnsName,
    /// Extra names that the certificate is valid for. It always has those of the pods and Services.
    #[serde(default)]
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "none" }))]
    pub extra_dns_names: Vec<HostPattern>,
    /// Extra IP addresses that the certificate is valid for, such as that of a load balancer.
    #[serde(default)]
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "none" }))]
    pub extra_ip_addresses: Vec<Ip>,
    /// How long the certificate is valid, at least 1h. null means cert-manager's default, 2160h (90 days). Issuers may choose another time.
    #[serde(default)]
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "none" }))]
    pub duration: Option<Duration>,
    /// How long before its end the certificate is renewed, at least 5m. null means a third of its duration.
    #[serde(default)]
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "access", "effect": "none" }))]
    pub renew_before: Option<Duration>,
}

impl Issuer {
    /// Returns an `Issuer` of cert-manager in the release's namespace.
    pub fn new(name: DnsName) -> Self {
        Self {
            name,
            kind: default_issuer_kind(),
            group: default_issuer_group(),
            extra_dns_names: Vec::new(),
            extra_ip_addresses: Vec::new(),
            duration: None,
            renew_before: None,
        }
    }

    /// Whether another program than cert-manager signs the certificates.
    pub(crate) fn is_external(&self) -> bool {
        self.group != default_issuer_group()
    }
}

fn default_issuer_kind() -> Kind {
    Kind::known("Issuer")
}

fn default_issuer_group() -> DnsName {
    DnsName::known("cert-manager.io")
}
