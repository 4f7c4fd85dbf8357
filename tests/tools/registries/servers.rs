//! The registries, and the servers around them: a token service, a store behind redirects, and a proxy.

use std::fs;
use std::io::{self, BufRead as _, BufReader, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};
use std::thread;

use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine as _};
use rcgen::{BasicConstraints, Certificate, CertificateParams, DnType, IsCa, Issuer, KeyPair, SigningKey as _};
use rqchart_tests::drill::tls::server_builder;
use rqchart_tests::programs;
use rqchart_tests::rqlited::{Process, reserve_port, wait};
use rqchart_tests::skip::or_skip;
use rustls::{ServerConnection, StreamOwned};
use serde_json::json;

pub const PASSWORD: &str = "hunter22";
/// `ci:hunter22`.
pub const LOGIN_BASE64: &str = "Y2k6aHVudGVyMjI=";
/// The same for `htpasswd -B`.
const LOGIN_BCRYPT: &str = "ci:$2y$05$8PxoS1MoWXhXuxwAJORsmOq2ZN3TEtIIhBwzkRo3rHLaApC0.rZOG";

pub struct Registry {
    pub host: String,
    _process: Process,
}

impl Registry {
    /// It has neither TLS nor logins.
    pub fn crane() -> Option<Self> {
        let host = reserve_port().to_string();
        let mut crane = Command::new(or_skip(programs::find("CRANE", "crane"))?);
        Some(Self::start(crane.args(["registry", "serve", "--address", &host]), host.clone()))
    }

    fn start(command: &mut Command, host: String) -> Self {
        let process = Process(command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap());
        wait("listening", || TcpStream::connect(&host).is_ok(), String::new);
        Self { host, _process: process }
    }
}

#[derive(Clone, Copy)]
pub enum Access {
    Password,
    Tokens,
    /// The registry names its token service with `http://`.
    TokensOverHttp,
}

/// Debian's `docker-registry` with TLS. It redirects each download to the store.
pub struct Distribution {
    pub registry: Registry,
    pub store: Store,
}

impl Distribution {
    /// Writes its files into a folder, among them the authority `ca.pem`.
    pub fn start(folder: &Path, access: Access) -> Option<Self> {
        let program = or_skip(programs::find("DOCKER_REGISTRY", "docker-registry"))?;
        let (certificate, key) = write_certificates(folder);
        let (store, host) = (Store::start(folder, certificate, key), reserve_port().to_string());
        fs::write(folder.join("htpasswd"), LOGIN_BCRYPT).unwrap();
        let tokens = |scheme: &str| {
            let realm = format!("{scheme}://{}/token", store.host);
            json!({ "token": { "realm": realm, "service": "test", "issuer": "test", "rootcertbundle": "ca.pem" } })
        };
        let config = json!({
            "version": "0.1",
            "storage": { "filesystem": { "rootdirectory": folder.join("storage") } },
            "middleware": { "storage": [{ "name": "redirect", "options": { "baseurl": format!("https://{}", store.host) } }] },
            "http": { "addr": host, "tls": { "certificate": "server.pem", "key": "server.key" } },
            "auth": match access {
                Access::Password => json!({ "htpasswd": { "realm": "test", "path": "htpasswd" } }),
                Access::Tokens => tokens("https"),
                Access::TokensOverHttp => tokens("http"),
            },
        });
        fs::write(folder.join("registry.yml"), config.to_string()).unwrap();
        let registry = Registry::start(Command::new(program).args(["serve", "registry.yml"]).current_dir(folder), host);
        Some(Self { registry, store })
    }
}

/// Returns the certificate of the servers and its key, which also sign the tokens.
fn write_certificates(folder: &Path) -> (Certificate, KeyPair) {
    let [authority_key, key] = [(); 2].map(|()| KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap()); // for ES256
    let mut authority = CertificateParams::default();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    authority.distinguished_name.push(DnType::CommonName, "authority");
    fs::write(folder.join("ca.pem"), authority.self_signed(&authority_key).unwrap().pem()).unwrap();
    let server = CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
    let certificate = server.signed_by(&key, &Issuer::new(authority, authority_key)).unwrap();
    fs::write(folder.join("server.pem"), certificate.pem()).unwrap();
    fs::write(folder.join("server.key"), key.serialize_pem()).unwrap();
    (certificate, key)
}

/// Serves the registry's files and tokens with TLS, and keeps the head of each request.
pub struct Store {
    host: String,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Store {
    fn start(folder: &Path, certificate: Certificate, key: KeyPair) -> Self {
        let tls = server_builder().with_no_client_auth();
        let tls = Arc::new(
            tls.with_single_cert(vec![certificate.der().clone()], key.serialize_der().try_into().unwrap()).unwrap(),
        );
        let (storage, requests) = (folder.join("storage"), Arc::<Mutex<Vec<String>>>::default());
        let seen = Arc::clone(&requests);
        let host = listen(move |stream| {
            let mut stream = StreamOwned::new(ServerConnection::new(Arc::clone(&tls)).unwrap(), stream);
            let head = read_head(&mut stream);
            seen.lock().unwrap().push(head.clone());
            let path = head.split(' ').nth(1).unwrap_or_default();
            let (status, body) = match path.starts_with("/token") {
                true if head.contains(LOGIN_BASE64) => {
                    ("200 OK", json!({ "token": token(&certificate, &key) }).to_string().into())
                }
                true => ("401 Unauthorized", Vec::new()),
                false => ("200 OK", fs::read(storage.join(path.trim_start_matches('/')))?),
            };
            write!(stream, "HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n", body.len())?;
            stream.write_all(&body)?;
            stream.flush()
        });
        Self { host, requests }
    }

    pub fn take_requests(&self) -> Vec<String> {
        std::mem::take(&mut self.requests.lock().unwrap())
    }
}

/// Returns a JSON Web Token for the repository `charts/shop`.
fn token(certificate: &Certificate, key: &KeyPair) -> String {
    let header = json!({ "typ": "JWT", "alg": "ES256", "x5c": [BASE64_STANDARD.encode(certificate.der())] });
    let access = json!([{ "type": "repository", "name": "charts/shop", "actions": ["pull", "push"] }]);
    let claims = json!({ "iss": "test", "sub": "ci", "aud": "test", "exp": u32::MAX, "access": access });
    let signed = [header, claims].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
    // DER has the two numbers of a signature with their lengths. A token has each in 32 bytes.
    let der = key.sign(signed.as_bytes()).unwrap();
    let (first, rest) = der[4..].split_at(der[3].into());
    let padded = |number: &[u8]| [&[0; 32], number].concat().split_off(number.len());
    format!("{signed}.{}", BASE64_URL_SAFE_NO_PAD.encode([padded(first), padded(&rest[2..])].concat()))
}

/// An HTTP proxy that leads every tunnel to one server, whatever its name is.
pub struct Proxy {
    pub url: String,
    targets: Arc<Mutex<Vec<String>>>,
}

impl Proxy {
    pub fn to(server: &str) -> Self {
        let (server, targets) = (server.to_owned(), Arc::<Mutex<Vec<String>>>::default());
        let seen = Arc::clone(&targets);
        let host = listen(move |mut client| {
            let head = read_head(&mut client);
            seen.lock().unwrap().extend(head.split(' ').nth(1).map(str::to_owned));
            let server = TcpStream::connect(&server)?;
            client.write_all(b"HTTP/1.1 200 OK\r\n\r\n")?;
            let forward = |mut from: &TcpStream, mut to: &TcpStream| {
                io::copy(&mut from, &mut to).and(to.shutdown(Shutdown::Write))
            };
            thread::scope(|scope| {
                scope.spawn(|| forward(&client, &server));
                forward(&server, &client)
            })
        });
        Self { url: format!("http://{host}"), targets }
    }

    /// Returns the host and port of each tunnel so far.
    pub fn targets(&self) -> Vec<String> {
        self.targets.lock().unwrap().clone()
    }
}

/// Handles each connection in a thread, until the test ends. Returns the address.
fn listen(handle: impl Fn(TcpStream) -> io::Result<()> + Send + Sync + 'static) -> String {
    let (listener, handle) = (TcpListener::bind("127.0.0.1:0").unwrap(), Arc::new(handle));
    let address = listener.local_addr().unwrap().to_string();
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let handle = Arc::clone(&handle);
            thread::spawn(move || handle(stream));
        }
    });
    address
}

fn read_head(stream: &mut impl Read) -> String {
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    lines.take_while(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
}
