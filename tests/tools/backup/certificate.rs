//! A self-signed certificate for the stores of a test.

use std::fs;
use std::sync::Arc;

use rqchart_tests::drill::tls::server_builder;
use rustls::ServerConfig;
use rustls::pki_types::PrivatePkcs8KeyDer;
use tempfile::TempDir;

pub(crate) struct Certificate {
    /// The path of the certificate. Clients use it as their CA.
    pub(crate) file: String,
    pub(crate) key_file: String,
    pub(crate) server: Arc<ServerConfig>,
    _folder: TempDir,
}

impl Certificate {
    pub(crate) fn new() -> Self {
        let made =
            rcgen::generate_simple_self_signed(["127.0.0.1", "oauth2.googleapis.com"].map(String::from)).unwrap();
        let folder = TempDir::new().unwrap();
        let [file, key_file] = ["tls.crt", "tls.key"].map(|name| folder.path().join(name).display().to_string());
        fs::write(&file, made.cert.pem()).unwrap();
        fs::write(&key_file, made.signing_key.serialize_pem()).unwrap();
        let key = PrivatePkcs8KeyDer::from(made.signing_key.serialize_der()).into();
        let server = server_builder().with_no_client_auth().with_single_cert(vec![made.cert.der().clone()], key);
        Self { file, key_file, server: Arc::new(server.unwrap()), _folder: folder }
    }
}
