//! The proxy's certificate, and those of its client, which an exec plugin prints.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rcgen::{BasicConstraints, Certificate, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use rustls::RootCertStore;
use rustls::pki_types::PrivateKeyDer;
use rustls::server::WebPkiClientVerifier;
use serde_json::json;
use tokio_rustls::TlsAcceptor;

use crate::drill::tls::{crypto_provider, server_builder};

const LIFE: Duration = Duration::from_secs(60);
const API: &str = "client.authentication.k8s.io/v1";

pub(super) struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificate: Certificate,
    credentials: PathBuf,
}

impl Authority {
    pub(super) fn new(folder: &Path) -> Self {
        let (mut params, key) = (CertificateParams::default(), KeyPair::generate().unwrap());
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.distinguished_name.push(DnType::CommonName, "proxy");
        let certificate = params.self_signed(&key).unwrap();
        let authority =
            Self { issuer: Issuer::new(params, key), certificate, credentials: folder.join("credentials.json") };
        authority.issue_credentials();
        authority
    }

    pub(super) fn acceptor(&self) -> TlsAcceptor {
        let (mut roots, (certificate, key)) = (RootCertStore::empty(), self.issue(1000 * LIFE));
        roots.add(self.certificate.der().clone()).unwrap();
        let provider = Arc::new(crypto_provider());
        let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), provider).build().unwrap();
        let config = server_builder().with_client_cert_verifier(verifier);
        let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        let mut config = config.with_single_cert(vec![certificate.der().clone()], key).unwrap();
        config.send_tls13_tickets = 0; // a resumed session would outlive its certificate
        Arc::new(config).into()
    }

    pub(super) fn issue_credentials(&self) {
        let ((certificate, key), next) = (self.issue(LIFE), self.credentials.with_extension("next"));
        let status = json!({ "clientCertificateData": certificate.pem(), "clientKeyData": key.serialize_pem() });
        let text = json!({ "apiVersion": API, "kind": "ExecCredential", "status": status }).to_string();
        _ = fs::write(&next, text).and_then(|()| fs::rename(next, &self.credentials)); // the test may have ended
    }

    pub(super) fn kubeconfig(&self, address: SocketAddr, namespace: &str) -> String {
        let authority = BASE64_STANDARD.encode(self.certificate.pem());
        let plugin =
            json!({ "apiVersion": API, "command": "cat", "args": [self.credentials], "interactiveMode": "Never" });
        let file = json!({
            "clusters": [{ "name": "a", "cluster": { "server": format!("https://{address}"), "certificate-authority-data": authority } }],
            "users": [{ "name": "a", "user": { "exec": plugin } }],
            "contexts": [{ "name": "proxy", "context": { "cluster": "a", "user": "a", "namespace": namespace } }],
            "current-context": "proxy",
        });
        file.to_string()
    }

    fn issue(&self, life: Duration) -> (Certificate, KeyPair) {
        let (mut params, key) =
            (CertificateParams::new(["127.0.0.1".to_owned()]).unwrap(), KeyPair::generate().unwrap());
        params.not_after = rcgen::date_time_ymd(1970, 1, 1) + UNIX_EPOCH.elapsed().unwrap() + life;
        (params.signed_by(&key, &self.issuer).unwrap(), key)
    }
}
