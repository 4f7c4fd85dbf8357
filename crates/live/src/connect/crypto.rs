//! Chooses the cryptography for rustls.

/// Returns the algorithms for TLS and certificates.
#[expect(deprecated, reason = "ring has no post-quantum algorithms, but needs only a C compiler")]
pub(crate) fn crypto_provider() -> rustls::crypto::CryptoProvider {
    rustls::crypto::ring::default_provider()
}
