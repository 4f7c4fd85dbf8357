//! TLS for the drills' HTTP client, with rustls.
//!
//! [`Tls::mutual`] checks the server's certificate and shows one. [`Tls::blind`] does neither, like the kubelet's probes.

use std::io::{self, Read as _};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rustls::client::Resumption;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::{
    ClientConfig, ClientConnection, DigitallySignedStruct, Error, RootCertStore, SignatureScheme, StreamOwned,
};

use super::cluster::{Failure, Outcome};
use super::http::TimedStream;

/// A TLS configuration, and the name that the server's certificate must have.
#[derive(Debug, Clone)]
pub struct Tls {
    config: Arc<ClientConfig>,
    name: ServerName<'static>,
}

/// A certificate, its key, and the authority that signed it, all as PEM.
#[derive(Debug, Clone)]
pub struct Identity {
    /// `tls.crt`
    pub certificate: String,
    /// `tls.key`
    pub key: String,
    /// `ca.crt`
    pub authority: String,
}

impl Tls {
    /// Shows this certificate, and expects the server's to have this name, whatever its address.
    ///
    /// # Errors
    /// When a certificate or the name is malformed.
    pub fn mutual(identity: &Identity, name: &str) -> Outcome<Self> {
        let mut roots = RootCertStore::empty();
        roots.add(certificate(&identity.authority)?).map_err(Failure::new)?;
        let key = PrivateKeyDer::from_pem_slice(identity.key.as_bytes()).map_err(Failure::new)?;
        let config = ClientConfig::builder_with_provider(Arc::new(crypto_provider()))
            .with_safe_default_protocol_versions()
            .map_err(Failure::new)?
            .with_root_certificates(roots)
            .with_client_auth_cert(vec![certificate(&identity.certificate)?], key)
            .map_err(Failure::new)?;
        Self::new(config, name)
    }

    /// Accepts any certificate and shows none, as the kubelet does in probes with `scheme: HTTPS`.
    ///
    /// # Errors
    /// When rustls refuses the configuration.
    pub fn blind() -> Outcome<Self> {
        let provider = Arc::new(crypto_provider());
        let config = ClientConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()
            .map_err(Failure::new)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(AcceptAnyCertificate(provider)))
            .with_no_client_auth();
        Self::new(config, "anybody")
    }

    fn new(mut config: ClientConfig, name: &str) -> Outcome<Self> {
        // One name stands for many nodes, and no node can resume the session of another.
        config.resumption = Resumption::disabled();
        let name = ServerName::try_from(name.to_owned()).map_err(Failure::new)?;
        Ok(Self { config: Arc::new(config), name })
    }

    /// Whether the server at this address speaks TLS and refuses this client.
    ///
    /// # Errors
    /// When there is no connection.
    pub fn is_refused(&self, server: SocketAddr, timeout: Duration) -> io::Result<bool> {
        let mut stream = self.connect(TimedStream::connect(server, timeout)?)?;
        // In TLS 1.3 the server refuses a client after the client's handshake has ended.
        let error = stream.read(&mut [0]).err();
        let reason = error.as_ref().and_then(|error| error.get_ref()?.downcast_ref());
        Ok(matches!(reason, Some(Error::AlertReceived(_))))
    }

    pub(super) fn connect(&self, stream: TimedStream) -> io::Result<StreamOwned<ClientConnection, TimedStream>> {
        let connection = ClientConnection::new(Arc::clone(&self.config), self.name.clone());
        Ok(StreamOwned::new(connection.map_err(io::Error::other)?, stream))
    }
}

fn certificate(pem: &str) -> Outcome<CertificateDer<'static>> {
    CertificateDer::from_pem_slice(pem.as_bytes()).map_err(Failure::new)
}

/// Accepts any name and authority. It still checks that the server has the key of its certificate.
#[derive(Debug)]
struct AcceptAnyCertificate(Arc<CryptoProvider>);

impl ServerCertVerifier for AcceptAnyCertificate {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signed, &self.0.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signed, &self.0.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}

/// Returns the algorithms for TLS and certificates.
#[expect(deprecated, reason = "ring has no post-quantum algorithms, but needs only a C compiler")]
pub(crate) fn crypto_provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Starts the configuration of a test's TLS server.
pub fn server_builder() -> rustls::ConfigBuilder<rustls::ServerConfig, rustls::WantsVerifier> {
    rustls::ServerConfig::builder_with_provider(Arc::new(crypto_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
}
