//! An emulator of Google Cloud Storage, and a stand-in for Google's token service.

use std::fs;
use std::io::{self, Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::thread;

use rqchart_tests::programs;
use rqchart_tests::rqlited::{Process, reserve_port, wait};
use rqchart_tests::skip::or_skip;
use rustls::{ServerConnection, StreamOwned};
use serde_json::json;
use tempfile::TempDir;

use super::certificate::Certificate;

/// The emulator, with the bucket `backups`.
pub(crate) struct Emulator {
    pub(crate) address: SocketAddr,
    _process: Process,
    buckets: TempDir,
}

impl Emulator {
    /// Returns `None`, and skips the test, if it isn't installed.
    pub(crate) fn start(scheme: &str, certificate: &Certificate) -> Option<Self> {
        let (address, buckets) = (reserve_port(), TempDir::new().unwrap());
        fs::create_dir(buckets.path().join("backups")).unwrap();
        let mut command = Command::new(or_skip(programs::find("SETPRIV", "setpriv"))?);
        if rustix::process::geteuid().is_root() {
            command.arg("--bounding-set=-dac_override"); // root could write to read-only files
        }
        command.arg(or_skip(programs::find("GCS_SERVER", "fake-gcs-server"))?);
        command.args(["-host=127.0.0.1", "-scheme", scheme, "-port", &address.port().to_string()]);
        command.args(["-cert-location", &certificate.file, "-private-key-location", &certificate.key_file]);
        let process = command.arg("-filesystem-root").arg(buckets.path()).stderr(Stdio::null()).spawn().unwrap();
        let emulator = Self { address, _process: Process(process), buckets };
        wait("listening", || TcpStream::connect(address).is_ok(), String::new);
        Some(emulator)
    }

    /// Lets uploads fail while downloads work.
    pub(crate) fn set_full(&self, is_full: bool) {
        let mode = if is_full { "a-w" } else { "u+w" };
        assert!(Command::new("chmod").args(["-R", mode]).arg(self.buckets.path()).status().unwrap().success());
    }
}

/// Returns the key file of a service account. `None`, and skips the test, without openssl.
pub(crate) fn key_file() -> Option<String> {
    let mut openssl = Command::new(or_skip(programs::find("OPENSSL", "openssl"))?);
    let key = String::from_utf8(openssl.args(["genpkey", "-algorithm", "RSA"]).output().unwrap().stdout).unwrap();
    Some(json!({ "client_email": "backup@example.com", "private_key": key }).to_string())
}

/// Answers requests for tokens with this HTTP status. rqlited has a fixed address for them, so this acts as its proxy, and forwards
/// nothing. Returns the value for `HTTPS_PROXY`.
pub(crate) fn token_service(status: u16, certificate: &Certificate) -> String {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let (address, server) = (listener.local_addr().unwrap(), Arc::clone(&certificate.server));
    let answer = move |mut client: TcpStream| {
        _ = client.read(&mut [0; 4096])?; // CONNECT
        client.write_all(b"HTTP/1.1 200 OK\r\n\r\n")?;
        let mut client = StreamOwned::new(ServerConnection::new(Arc::clone(&server)).unwrap(), client);
        client.read_exact(&mut [0])?;
        let body = r#"{"access_token":"test","expires_in":3600}"#;
        write!(client, "HTTP/1.1 {status} \r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len())?;
        io::copy(&mut client, &mut io::sink())
    };
    thread::spawn(move || listener.incoming().flatten().for_each(|client| _ = answer(client)));
    format!("http://{address}")
}
