//! TLS with a release's own certificates.

use std::io;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme};
use tokio::io::DuplexStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::connect::crypto::crypto_provider;
use crate::connect::pem;
use crate::error::{Error, Result};

/// A client's side of TLS.
#[derive(Clone)]
pub(crate) struct Tls(TlsConnector);

impl Tls {
    /// The arguments are PEM files. The key is needed for mutual TLS only.
    pub(super) fn new(ca: &[u8], certificate: &[u8], key: Option<&[u8]>) -> Result<Self> {
        let invalid = |error| Error::cannot("use the certificates of tls.client", error);
        let chain = pem::certificates(certificate);
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(pem::certificates(ca));
        let provider = Arc::new(crypto_provider());
        let algorithms = provider.signature_verification_algorithms;
        let verifier = Arc::new(AnyName { roots, own: chain.first().cloned(), algorithms });
        let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let config = config.map_err(invalid)?.dangerous().with_custom_certificate_verifier(verifier);
        let config = match key {
            Some(key) => {
                let identity = pem::identity(certificate, key);
                config.with_client_cert_resolver(
                    identity.ok_or_else(|| Error::failed("tls.crt and tls.key of tls.client must be PEM"))?,
                )
            }
            None => config.with_no_client_auth(),
        };
        Ok(Self(TlsConnector::from(Arc::new(config))))
    }

    pub(super) async fn connect(&self, stream: DuplexStream) -> io::Result<TlsStream<DuplexStream>> {
        self.0.connect(ServerName::try_from("localhost").expect("it is a valid name"), stream).await
    }
}

/// Accepts the certificate of the release's Secret, or another one of its CA.
///
/// The name isn't checked. The API server decides which pod answers, and the pod's full name has the cluster's domain, which
/// no object tells.
#[derive(Debug)]
struct AnyName {
    roots: RootCertStore,
    own: Option<CertificateDer<'static>>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for AnyName {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if self.own.as_ref() != Some(certificate) {
            let parsed = ParsedCertificate::try_from(certificate)?;
            verify_server_cert_signed_by_trust_anchor(&parsed, &self.roots, intermediates, now, self.algorithms.all)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
