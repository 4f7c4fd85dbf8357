//! Reads certificates and keys, for the API server and for rqlited.

use std::sync::Arc;

use k8s_openapi::jiff::Timestamp;
use rustls::client::ResolvesClientCert;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use x509_cert::der::Decode as _;

pub(crate) fn certificates(file: &[u8]) -> Vec<CertificateDer<'static>> {
    CertificateDer::pem_slice_iter(file).flatten().collect()
}

/// Returns what a client shows to a server. It has no error, because that could quote the key.
///
/// The server checks the certificate. rustls would refuse one of X.509 version 1.
pub(crate) fn identity(certificate: &[u8], key: &[u8]) -> Option<Arc<dyn ResolvesClientCert>> {
    let key = rustls::crypto::ring::sign::any_supported_type(&PrivateKeyDer::from_pem_slice(key).ok()?).ok()?;
    let chain = Some(certificates(certificate)).filter(|chain| !chain.is_empty())?;
    Some(Arc::new(SingleCertAndKey::from(CertifiedKey::new(chain, key))))
}

/// Returns when each certificate expires.
pub(crate) fn expiry(file: &[u8]) -> impl Iterator<Item = Timestamp> {
    certificates(file).into_iter().filter_map(|der| {
        let end = x509_cert::Certificate::from_der(&der).ok()?.tbs_certificate().validity().not_after;
        Timestamp::from_second(end.to_unix_duration().as_secs().try_into().ok()?).ok()
    })
}
