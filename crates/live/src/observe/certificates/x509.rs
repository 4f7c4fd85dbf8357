//! Reads the parts of certificates that rqlited checks.
//!
//! rustls can verify a chain, but it refuses certificates that Go accepts, such as one that may also sign others. So this answers
//! single questions, and in doubt says that a certificate is good.

use k8s_openapi::jiff::Timestamp;
use rustls::crypto::ring;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use x509_cert::Certificate;
use x509_cert::der::asn1::{AnyRef, ObjectIdentifier};
use x509_cert::der::{Decode as _, Encode as _, Reader as _, SliceReader};
use x509_cert::ext::pkix::name::GeneralName;
use x509_cert::ext::pkix::{AuthorityKeyIdentifier, ExtendedKeyUsage, SubjectAltName, SubjectKeyIdentifier};
use x509_cert::spki::AlgorithmIdentifierOwned;
use x509_cert::time::Time;

use crate::connect::crypto::crypto_provider;
use crate::connect::pem;

pub(crate) const SERVER_AUTH: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.6.1.5.5.7.3.1");
pub(crate) const CLIENT_AUTH: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.6.1.5.5.7.3.2");
const ANY_USAGE: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.5.29.37.0");
/// How many certificates of a chain are followed.
const MAX_CHAIN: usize = 10;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct X509 {
    der: CertificateDer<'static>,
    parsed: Certificate,
}

/// The certificates of a PEM file. In a chain, the pod's own is first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Bundle(Vec<Option<X509>>);

impl Bundle {
    pub(crate) fn parse(file: &[u8]) -> Self {
        let parse = |der: CertificateDer<'static>| Some(X509 { parsed: Certificate::from_der(&der).ok()?, der });
        Self(pem::certificates(file).into_iter().map(parse).collect())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn leaf(&self) -> Option<&X509> {
        self.0.first()?.as_ref()
    }

    /// Returns the certificates that could be parsed.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &X509> {
        self.0.iter().flatten()
    }

    /// Returns those of some CAs that vouch for this chain, whatever their dates. `None` if a certificate can't be parsed.
    pub(crate) fn anchors<'a>(&self, cas: &'a Self) -> Option<Vec<&'a X509>> {
        self.anchors_at(cas, Timestamp::MIN)
    }

    /// Returns when the chain and its CA expire. As in Go, one valid path is enough, so this takes the one that lasts longest.
    pub(crate) fn expiry(&self, cas: &Self) -> Option<(Timestamp, Option<Timestamp>)> {
        let leaf = self.leaf()?;
        let last = |certificates: Vec<&X509>| certificates.into_iter().map(X509::expires).max();
        let times = self.iter().take(MAX_CHAIN).map(|it| it.expires().min(leaf.expires()));
        let paths = times.filter_map(|time| Some((time, last(self.anchors_at(cas, time)?)?)));
        let longest = paths.max_by_key(|(chain, ca)| (*chain.min(ca), *chain));
        if let Some((chain, ca)) = longest {
            return Some((chain, Some(ca)));
        }
        // Clients have the CA, and may need only the certificate's issuer.
        let issuer = last(self.iter().take(MAX_CHAIN).filter(|it| leaf.is_signed_by(it)).collect());
        Some((issuer.map_or(leaf.expires(), |it| it.min(leaf.expires())), last(cas.iter().collect())))
    }

    /// Follows only the intermediate certificates that are valid until a time.
    fn anchors_at<'a>(&self, cas: &'a Self, time: Timestamp) -> Option<Vec<&'a X509>> {
        let mut path = vec![self.leaf()?];
        for _ in 0..MAX_CHAIN {
            let is_next = |it: &&X509| !path.contains(it) && path.iter().any(|known| known.is_signed_by(it));
            let Some(next) = self.iter().take(MAX_CHAIN).filter(|it| it.expires() >= time).find(is_next) else { break };
            path.push(next);
        }
        let anchors: Vec<_> = cas.iter().filter(|ca| path.iter().any(|it| it == ca || it.is_signed_by(ca))).collect();
        (!anchors.is_empty() || self.0.iter().chain(&cas.0).all(Option::is_some)).then_some(anchors)
    }
}

impl X509 {
    pub(crate) fn begins(&self) -> Timestamp {
        timestamp(self.parsed.tbs_certificate().validity().not_before)
    }

    pub(crate) fn expires(&self) -> Timestamp {
        timestamp(self.parsed.tbs_certificate().validity().not_after)
    }

    /// Returns its DNS names in lower case. Go ignores the common name. `None` if they can't be parsed.
    pub(crate) fn dns_names(&self) -> Option<Vec<String>> {
        let names = self.parsed.tbs_certificate().get_extension::<SubjectAltName>().ok()?;
        let dns_name = |name| match name {
            GeneralName::DnsName(name) => Some(name.as_str().to_ascii_lowercase()),
            _ => None,
        };
        Some(names.into_iter().flat_map(|(_, names)| names.0).filter_map(dns_name).collect())
    }

    pub(crate) fn common_name(&self) -> Option<String> {
        self.parsed.tbs_certificate().subject().common_name().ok()?.map(String::from)
    }

    pub(crate) fn issuer(&self) -> String {
        self.parsed.tbs_certificate().issuer().to_string()
    }

    /// A certificate without a list of usages has all of them.
    pub(crate) fn has_usage(&self, usage: ObjectIdentifier) -> bool {
        let usages = self.parsed.tbs_certificate().get_extension::<ExtendedKeyUsage>().ok().flatten();
        usages.is_none_or(|(_, usages)| usages.0.iter().any(|it| [usage, ANY_USAGE].contains(it)))
    }

    /// Whether a PEM file has a private key that is known not to belong to it.
    pub(crate) fn has_other_key(&self, file: &[u8]) -> bool {
        let key = PrivateKeyDer::from_pem_slice(file).ok().and_then(|key| ring::sign::any_supported_type(&key).ok());
        key.is_some_and(|key| {
            CertifiedKey::new(vec![self.der.clone()], key).keys_match()
                == Err(rustls::InconsistentKeys::KeyMismatch.into())
        })
    }

    fn is_signed_by(&self, ca: &Self) -> bool {
        let (own, other) = (self.parsed.tbs_certificate(), ca.parsed.tbs_certificate());
        let wanted = own.get_extension::<AuthorityKeyIdentifier>().ok().flatten().and_then(|(_, it)| it.key_identifier);
        let key_id = other.get_extension::<SubjectKeyIdentifier>().ok().flatten().map(|(_, it)| it.0);
        let has_same_id = wanted.zip(key_id).map(|(wanted, id)| wanted == id);
        own.issuer() == other.subject()
            && (has_same_id == Some(true) || self.has_signature_of(ca).or(has_same_id).unwrap_or(true))
    }

    /// `None` if ring lacks the algorithm.
    fn has_signature_of(&self, ca: &Self) -> Option<bool> {
        let content = |algorithm: &AlgorithmIdentifierOwned| {
            let der = algorithm.to_der().ok()?;
            Some(AnyRef::from_der(&der).ok()?.value().to_vec())
        };
        let key = ca.parsed.tbs_certificate().subject_public_key_info();
        let (signature_kind, key_kind) = (content(self.parsed.signature_algorithm())?, content(&key.algorithm)?);
        let algorithm = crypto_provider()
            .signature_verification_algorithms
            .all
            .iter()
            .find(|it| *it.signature_alg_id() == *signature_kind && *it.public_key_alg_id() == *key_kind)?;
        let signed = SliceReader::new(AnyRef::from_der(&self.der).ok()?.value()).ok()?.tlv_bytes().ok()?;
        Some(
            algorithm
                .verify_signature(key.subject_public_key.raw_bytes(), signed, self.parsed.signature().raw_bytes())
                .is_ok(),
        )
    }
}

fn timestamp(time: Time) -> Timestamp {
    Timestamp::UNIX_EPOCH.saturating_add(time.to_unix_duration()).unwrap_or(Timestamp::MAX)
}
