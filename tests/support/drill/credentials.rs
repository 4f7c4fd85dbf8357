//! Users, passwords and certificates of a secured release.
//!
//! A drill plays the operator and cert-manager: [`Credentials::secrets`] makes the Secrets that a release needs, anew each time.
//! Its own [`Client`] may do everything.

use std::collections::BTreeSet;
use std::fmt;

use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose,
};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};

use super::cluster::{Failure, Outcome};
use super::http::Client;
use super::tls::{Identity, Tls};
use super::variant::Access;

/// The Secret of users that `chart/examples/users-and-tls.yaml` names. Its keys are `users.json`, `probe-password`,
/// `member-password` and `backup-password`.
pub const AUTH_SECRET: &str = "rqlite-users";

/// The name that the drills' client expects in each pod's certificate. It connects to addresses, which no certificate can name.
pub const CLIENT_SERVICE: &str = "rqdb-client";

/// The chart's users, and the user of the drills.
const PROBE: User =
    User { name: "rqchart-probe", password: r#"probe/+= "it's" $HOME %41 \n"#, permissions: &["ready", "status"] };
const MEMBER: User = User {
    name: "rqchart-member",
    password: r#"member/+= 'it"s' $(ls) %41 \"#,
    permissions: &["join", "join-read-only", "remove", "cdc-hwm-update"],
};
const BACKUP: User =
    User { name: "rqchart-backup", password: r#"backup/+= "it's" $HOME %41 \n"#, permissions: &["backup"] };
const DRILL: User = User { name: "drill", password: "drill", permissions: &["all"] };

/// A user of rqlited.
///
/// Passwords have characters that a shell, a URL or JSON would treat specially, as generated passwords may. They have no colon,
/// because rqlite's shell can't take one.
struct User {
    name: &'static str,
    password: &'static str,
    permissions: &'static [&'static str],
}

/// The keys and certificates of one installation.
pub struct Credentials {
    issuer: Issuer<'static, KeyPair>,
    authority: String,
    namespace: String,
    identity: Identity,
    client: Client,
}

/// The supported part of a Certificate's `spec`. Other fields are an error.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[expect(dead_code, reason = "some fields are only accepted")]
struct CertificateSpec {
    secret_name: String,
    common_name: Option<String>,
    dns_names: Vec<String>,
    #[serde(default)]
    usages: Vec<String>,
    issuer_ref: IgnoredAny,
    private_key: IgnoredAny,
}

impl Credentials {
    /// Makes credentials if the release needs them.
    ///
    /// # Errors
    /// See [`Credentials::make`].
    pub fn for_access(access: Access, namespace: &str) -> Outcome<Option<Self>> {
        match access {
            Access::Open => Ok(None),
            Access::Secured => Self::make(namespace).map(Some),
        }
    }

    /// Makes credentials for the release `rqdb` in this namespace.
    ///
    /// # Errors
    /// When there is no randomness.
    pub fn make(namespace: &str) -> Outcome<Self> {
        let (issuer, authority) = make_authority().map_err(Failure::new)?;
        let usages = [ExtendedKeyUsagePurpose::ClientAuth];
        let identity =
            make_identity(&issuer, &authority, None, &BTreeSet::new(), &usages, false).map_err(Failure::new)?;
        let client = Client::with_tls(Tls::mutual(&identity, CLIENT_SERVICE)?).as_user(DRILL.name, DRILL.password);
        Ok(Self { issuer, authority, namespace: namespace.to_owned(), identity, client })
    }

    /// Returns the Secrets to apply before the release: one with users, and one for each rendered Certificate.
    ///
    /// # Errors
    /// When a Certificate has a field or usage that is not supported here.
    pub fn secrets(&self, certificates: &[Value]) -> Outcome<Vec<Value>> {
        let users = [PROBE, MEMBER, BACKUP, DRILL];
        let users =
            users.map(|user| json!({"username": user.name, "password": user.password, "perms": user.permissions}));
        let users = secret(
            AUTH_SECRET,
            &json!({
                "users.json": json!(users).to_string(),
                "probe-password": PROBE.password,
                "member-password": MEMBER.password,
                "backup-password": BACKUP.password,
            }),
        );
        [Ok(users)].into_iter().chain(certificates.iter().map(|certificate| self.issue(certificate, false))).collect()
    }

    /// Returns the Secret that cert-manager would make for a Certificate, with exactly its names and usages.
    ///
    /// # Errors
    /// As for [`Credentials::secrets`].
    pub fn issue(&self, certificate: &Value, is_expired: bool) -> Outcome<Value> {
        let spec = CertificateSpec::deserialize(&certificate["spec"])?;
        // The release is rendered for the namespace `default`, but may be applied to another one. Pods use both names.
        let elsewhere = format!(".{}", self.namespace);
        let names = spec.dns_names.iter().flat_map(|name| [name.clone(), name.replace(".default", &elsewhere)]);
        let usage = |usage: &String| match usage.as_str() {
            "server auth" => Ok(ExtendedKeyUsagePurpose::ServerAuth),
            "client auth" => Ok(ExtendedKeyUsagePurpose::ClientAuth),
            other => Err(Failure::new(format!("certificates for {other:?} are not supported here"))),
        };
        let usages = spec.usages.iter().map(usage).collect::<Outcome<Vec<_>>>()?;
        let common_name = spec.common_name.as_deref();
        let identity = make_identity(&self.issuer, &self.authority, common_name, &names.collect(), &usages, is_expired)
            .map_err(Failure::new)?;
        let Identity { certificate, key, authority } = identity;
        Ok(secret(&spec.secret_name, &json!({"tls.crt": certificate, "tls.key": key, "ca.crt": authority})))
    }

    /// Returns the user of the drills as `NAME:PASSWORD`, for rqlite's shell.
    pub fn user() -> String {
        format!("{}:{}", DRILL.name, DRILL.password)
    }

    /// Returns a client that may do everything.
    pub const fn client(&self) -> &Client {
        &self.client
    }

    /// Returns a client with a certificate, but without a user.
    ///
    /// # Errors
    /// When the certificate is malformed.
    pub fn client_without_user(&self) -> Outcome<Client> {
        Ok(Client::with_tls(Tls::mutual(&self.identity, CLIENT_SERVICE)?))
    }

    /// Returns the certificate and key of the drills' client.
    pub const fn identity(&self) -> &Identity {
        &self.identity
    }
}

impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credentials").field("namespace", &self.namespace).finish_non_exhaustive()
    }
}

fn secret(name: &str, data: &Value) -> Value {
    json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data})
}

/// Makes a certificate authority. Returns what signs certificates, and the authority's own certificate.
fn make_authority() -> Result<(Issuer<'static, KeyPair>, String), rcgen::Error> {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, "drill authority");
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    let key = KeyPair::generate()?;
    let certificate = params.self_signed(&key)?.pem();
    Ok((Issuer::new(params, key), certificate))
}

/// Makes a certificate with these subject alternative names. Without usages it is valid for all, as with cert-manager.
fn make_identity(
    issuer: &Issuer<'_, KeyPair>,
    authority: &str,
    common_name: Option<&str>,
    names: &BTreeSet<String>,
    usages: &[ExtendedKeyUsagePurpose],
    is_expired: bool,
) -> Result<Identity, rcgen::Error> {
    let mut params = CertificateParams::new(names.iter().cloned().collect::<Vec<_>>())?;
    params.distinguished_name = DistinguishedName::new();
    if let Some(name) = common_name {
        params.distinguished_name.push(DnType::CommonName, name);
    }
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = usages.to_vec();
    params.use_authority_key_identifier_extension = true; // Python requires it
    if is_expired {
        params.not_after = rcgen::date_time_ymd(2020, 1, 2);
    }
    let key = KeyPair::generate()?;
    let certificate = params.signed_by(&key, issuer)?;
    Ok(Identity { certificate: certificate.pem(), key: key.serialize_pem(), authority: authority.to_owned() })
}
