//! Generates the passwords and the certificate that the values ask for, and creates their Secrets.

use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::jiff::tz::Offset;
use k8s_openapi::jiff::{Timestamp, ToSpan as _, civil};
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa,
    KeyPair, KeyUsagePurpose,
};
use rqchart::internal::generated_secrets::GeneratedSecret;
use rqchart::internal::users;
use rqchart_core::internal::plan::quoted;
use rqchart_core::internal::{Generated, NODE_SERVER_NAME};
use rqchart_core::settings::{Auth, Password, Permission, User, Username};
use serde_json::{Value, json};

use crate::connect::cluster::Cluster;
use crate::error::{Error, ErrorKind, Result};

/// How long a certificate and its CA are valid.
const YEARS: i16 = 10;

/// Returns the manifest of a Secret with new random content.
///
/// # Errors
/// If the system has no random numbers.
pub fn generate_secret(secret: &GeneratedSecret) -> Result<Value> {
    let texts = match secret.content {
        Generated::Users => generate_users(secret)?,
        Generated::NodeCertificate => {
            let today = Offset::UTC.to_datetime(Timestamp::now()).date();
            generate_certificate(today).map_err(|error| Error::cannot("generate a certificate", error))?
        }
    };
    Ok(secret.manifest(&texts))
}

fn generate_users(secret: &GeneratedSecret) -> Result<Value> {
    let user = |name, permissions: &[Permission]| {
        let name = Username::new(name).expect("it is a valid name");
        Ok::<_, Error>(User::new(name, random_password()?, permissions.to_vec()))
    };
    let mut auth = Auth::default();
    auth.users = vec![user("app", &users::APPLICATION_PERMISSIONS)?, user("admin", &[Permission::All])?];
    auth.probe_password = Some(random_password()?);
    auth.member_password = Some(random_password()?);
    auth.backup_password = Some(random_password()?);
    let mut manifest = users::secret(&secret.name, None, &auth);
    users::add_client_keys(&mut manifest, &auth, secret.address.as_deref());
    Ok(manifest["stringData"].take())
}

fn random_password() -> Result<Password> {
    let mut bytes = [0; 20];
    getrandom::fill(&mut bytes).map_err(|error| Error::failed(format!("the system has no random numbers: {error}")))?;
    Ok(users::password(bytes))
}

/// The CA's key is dropped, so nobody can sign a second certificate that opens the Raft port.
fn generate_certificate(today: civil::Date) -> Result<Value, rcgen::Error> {
    let start_of = |day: civil::Date| {
        rcgen::date_time_ymd(day.year().into(), day.month().unsigned_abs(), day.day().unsigned_abs())
    };
    let parameters = |common_name: &str, dns_names: &[String]| {
        let mut parameters = CertificateParams::new(dns_names)?;
        parameters.distinguished_name = DistinguishedName::new();
        parameters.distinguished_name.push(DnType::CommonName, common_name);
        parameters.not_before = start_of(today - 1.day()); // the clock of a node may be behind
        parameters.not_after = start_of(today + YEARS.years());
        Ok::<_, rcgen::Error>(parameters)
    };

    let mut ca = parameters("rqlite nodes CA", &[])?;
    ca.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    ca.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    let ca = CertifiedIssuer::self_signed(ca, KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?)?;

    let mut node = parameters(NODE_SERVER_NAME, &[NODE_SERVER_NAME.to_owned()])?;
    node.is_ca = IsCa::ExplicitNoCa;
    node.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    node.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    node.use_authority_key_identifier_extension = true; // two CAs with one name are trusted during a renewal
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let certificate = node.signed_by(&key, &ca)?;
    Ok(json!({ "ca.crt": ca.pem(), "tls.crt": certificate.pem(), "tls.key": key.serialize_pem() }))
}

impl Cluster {
    /// Creates generated Secrets. One that exists stays as it is.
    pub(super) async fn create_secrets(&self, secrets: &[GeneratedSecret]) -> Result<()> {
        for secret in secrets {
            let manifest = generate_secret(secret)?;
            let create = || async {
                match self.api.create::<Secret>(&manifest).await {
                    Err(error) if error.kind() != ErrorKind::Conflict => Err(error),
                    _ => Ok(()),
                }
            };
            self.options.retry(create).await?;
            self.options.step(&self.describe_secret(secret));
        }
        Ok(())
    }

    fn describe_secret(&self, GeneratedSecret { name, content, release, .. }: &GeneratedSecret) -> String {
        match content {
            Generated::Users => {
                let template = r#"'{{index .data "user.app.password" | base64decode}}'"#;
                let print =
                    self.commands(release).kubectl(&format!("get secret {} -o go-template={template}", quoted(name)));
                format!(
                    "Created Secret/{name}, with the users app and admin. This prints the password of app:\n  {print}"
                )
            }
            Generated::NodeCertificate => {
                format!(
                    "Created Secret/{name}, with a CA and a certificate for the pods. They are valid for {YEARS} years"
                )
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::judge::certificates::day;
    use crate::observe::certificates::x509::{Bundle, CLIENT_AUTH, SERVER_AUTH};

    #[test]
    fn a_certificate_lasts_ten_years_and_fits_only_its_own_ca() {
        let [one, other] = [(); 2].map(|()| generate_certificate(civil::date(2028, 2, 29)).unwrap());
        let read = |texts: &Value, key: &str| Bundle::parse(texts[key].as_str().unwrap().as_bytes());
        let chain = read(&one, "tls.crt");
        let leaf = chain.leaf().unwrap();
        assert_eq!([leaf.begins(), leaf.expires()].map(day), ["2028-02-28 00:00 UTC", "2038-02-28 00:00 UTC"]);
        assert!(leaf.has_usage(SERVER_AUTH) && leaf.has_usage(CLIENT_AUTH));
        assert_eq!(leaf.dns_names().unwrap(), [NODE_SERVER_NAME]);
        let anchors = [&one, &other].map(|texts| chain.anchors(&read(texts, "ca.crt")).unwrap().len());
        assert_eq!(anchors, [1, 0]);
    }
}
