//! Registries that misbehave, on loopback. `tests/tools/registries.rs` has real ones.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpListener;
use std::sync::{Arc, Mutex};
use std::thread;

use serde_json::json;

use super::*;
use crate::ErrorKind;

/// The status with further headers, and the body.
type Reply = (String, Vec<u8>);

/// An HTTP server that keeps its requests.
struct Server {
    host: String,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Server {
    /// `reply` gets the text of a request, in lowercase.
    fn start(mut reply: impl FnMut(&str) -> Reply + Send + 'static) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let server = Self { host: listener.local_addr().unwrap().to_string(), requests: Arc::default() };
        let requests = Arc::clone(&server.requests);
        thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let Some(request) = read_request(&stream) else { continue };
                let (head, body) = reply(&request);
                requests.lock().unwrap().push(request);
                let head = format!("HTTP/1.1 {head}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n", body.len());
                _ = stream.write_all(&[head.into_bytes(), body].concat());
            }
        });
        server
    }

    fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap().clone()
    }

    /// Pulls `shop`, with a version or a digest after it. The user's only login is for this server.
    async fn pull_with(&self, cache: &Cache, suffix: &str, login: serde_json::Value) -> Result<PulledChart> {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        write!(file, "{}", json!({ "auths": { &self.host: login } })).unwrap();
        let ChartReference::Registry(reference) = format!("oci://{}/shop{suffix}", self.host).parse().unwrap() else {
            panic!("it is an address")
        };
        Registries { config_file: Some(file.path().into()), ..Registries::default() }.pull_into(cache, &reference).await
    }

    async fn pull(&self, suffix: &str) -> Result<PulledChart> {
        self.pull_with(&Cache(None), suffix, json!({ "auth": SECRET })).await
    }

    async fn error(&self, suffix: &str) -> String {
        let message = self.pull(suffix).await.unwrap_err().to_string();
        assert!(!message.contains(SECRET), "{message}");
        message
    }
}

/// Returns `None` for the start of a TLS handshake.
fn read_request(stream: &std::net::TcpStream) -> Option<String> {
    let (mut reader, mut request) = (BufReader::new(stream), String::new());
    reader.fill_buf().ok()?.first().filter(|first| first.is_ascii_uppercase())?;
    while !request.ends_with("\r\n\r\n") {
        reader.read_line(&mut request).ok().filter(|length| *length > 0)?;
    }
    let length = request.split_once("content-length: ").and_then(|(_, rest)| rest.lines().next()?.parse().ok());
    reader.take(length.unwrap_or(0)).read_to_string(&mut request).ok()?;
    Some(request.to_lowercase())
}

const SECRET: &str = "hunter22";

fn status(head: impl Into<String>) -> Reply {
    (head.into(), Vec::new())
}

fn ok(body: impl Into<Vec<u8>>) -> Reply {
    ("200 OK".to_owned(), body.into())
}

fn package_with(values: &str) -> Vec<u8> {
    let files = [("Chart.yaml", "{name: shop, version: 1.0.0, extends: rqlite}"), ("values.yaml", values)];
    archive::pack(&Chart::from_files(files.map(|(path, text)| (path.to_owned(), text.to_owned()))).unwrap())
}

fn package() -> Vec<u8> {
    package_with("")
}

fn manifest() -> Vec<u8> {
    let signature =
        json!({ "mediaType": "application/vnd.cncf.helm.chart.provenance.v1.prov", "digest": digest_of(b"") });
    json!({ "layers": [signature, { "mediaType": CHART_LAYERS[0], "digest": digest_of(&package()) }] })
        .to_string()
        .into()
}

/// Has version 1.0.0 under every tag and digest.
fn registry(request: &str) -> Reply {
    ok(if request.contains("/manifests/") { manifest() } else { package() })
}

#[tokio::test]
async fn digests_and_the_version_are_verified() {
    let server = Server::start(registry);
    assert_eq!(server.pull(":1.0.0").await.unwrap().reference.digest().unwrap(), digest_of(&manifest()));
    assert!(server.error(":2.0.0").await.contains("has the version 1.0.0, not 2.0.0"));
    assert!(server.error(&format!(":1.0.0@{}", digest_of(b""))).await.contains("the manifest is damaged"));
    let other = || ok(package_with("replicas: 1"));
    let server = Server::start(move |request| if request.contains("/blobs/") { other() } else { registry(request) });
    assert!(server.error(":1.0.0").await.contains("the archive is damaged"));
    let server = Server::start(|_| (format!("200 OK\r\ndocker-content-digest: {}", digest_of(b"")), manifest()));
    assert!(server.error(":1.0.0").await.contains("the manifest is damaged"));
    assert!(Server::start(|_| ok(r#"{"manifests": []}"#)).error(":1.0.0").await.contains("it is an image"));
    assert!(Server::start(|_| ok("<html>")).error(":1.0.0").await.contains("isn't that of a registry"));
}

#[tokio::test]
#[expect(clippy::disallowed_methods, reason = "it damages the cache")]
async fn the_cache_serves_only_digests_and_only_if_it_is_intact() {
    let (server, folder) = (Server::start(registry), tempfile::tempdir().unwrap());
    let (cache, pinned) = (Cache(Some(folder.path().into())), format!(":1.0.0@{}", digest_of(&manifest())));
    let count = async |cache: &Cache, suffix: &str| {
        server.pull_with(cache, suffix, json!({})).await.unwrap();
        std::mem::take(&mut *server.requests.lock().unwrap()).len()
    };
    assert_eq!([count(&cache, ":1.0.0").await, count(&cache, ":1.0.0").await, count(&cache, &pinned).await], [2, 1, 0]);
    for file in std::fs::read_dir(folder.path()).unwrap() {
        std::fs::write(file.unwrap().path(), "cut").unwrap();
    }
    assert_eq!([count(&cache, &pinned).await, count(&cache, &pinned).await], [2, 0]);
    let file = tempfile::NamedTempFile::new().unwrap();
    assert_eq!(count(&Cache(Some(file.path().join("unwritable"))), &pinned).await, 2);
}

#[tokio::test]
async fn a_redirect_to_another_port_drops_the_login_and_cannot_ask_for_it() {
    for store_asks in [false, true] {
        let ask = || status("401 Unauthorized\r\nwww-authenticate: Basic");
        let store = Server::start(move |request| if store_asks { ask() } else { registry(request) });
        let elsewhere = format!("307 Moved\r\nlocation: http://{}/a?signature={SECRET}", store.host);
        let server = Server::start(move |request| match request {
            _ if !request.contains(SECRET) => ask(),
            _ if request.contains("/blobs/") => status("307 Moved\r\nlocation: /moved"),
            _ if request.contains("/moved") => status(&elsewhere),
            _ => registry(request),
        });
        if store_asks {
            assert!(server.error(":1.0.0").await.contains("401"));
        } else {
            server.pull(":1.0.0").await.unwrap();
        }
        assert!(matches!(&store.requests()[..], [request] if !request.contains("authorization")));
    }
}

#[tokio::test]
async fn an_identity_token_goes_only_into_the_form_of_the_token_service() {
    let tokens = Server::start(|_| ok(r#"{"access_token": "granted"}"#));
    let ask =
        format!("401 Unauthorized\r\nwww-authenticate: Bearer realm=\"http://{}/token\",service=\"a b\"", tokens.host);
    let server =
        Server::start(move |request| if request.contains("bearer granted") { registry(request) } else { status(&ask) });
    server.pull_with(&Cache(None), ":1.0.0", json!({ "identitytoken": SECRET })).await.unwrap();
    let form =
        "service=a+b&scope=repository%3ashop%3apull&grant_type=refresh_token&client_id=rqchart&refresh_token=hunter22";
    assert!(
        matches!(&tokens.requests()[..], [request] if request.starts_with("post /token") && request.ends_with(form))
    );
    assert!(!server.requests().concat().contains(SECRET));
}

#[tokio::test]
async fn a_busy_registry_is_asked_again() {
    let mut failures = vec!["503 Unavailable\r\nretry-after: 0", "429 Too Many\r\nretry-after: 0"];
    let server = Server::start(move |request| failures.pop().map_or_else(|| registry(request), status));
    server.pull(":1.0.0").await.unwrap();
    let server = Server::start(|_| ("500 Error\r\nretry-after: 0".to_owned(), SECRET.into()));
    assert!(server.error(":1.0.0").await.ends_with("answers with 500 Internal Server Error"));
    assert_eq!(server.requests().len(), 4);
}

#[tokio::test]
async fn sizes_and_redirects_have_limits() {
    let server = Server::start(|_| status("302 Found\r\nlocation: again"));
    assert!(server.error(":1.0.0").await.ends_with("more than 5 redirects"));
    assert!(Server::start(|_| ok(vec![b' '; 2 << 20])).error(":1.0.0").await.ends_with("more than 1 MiB"));
    let large =
        |request: &str| if request.contains("/blobs/") { ok(vec![0; MAX_ARCHIVE + 1]) } else { registry(request) };
    assert!(Server::start(large).error(":1.0.0").await.ends_with("more than 8 MiB"));
}

#[tokio::test(start_paused = true)]
async fn a_silent_registry_is_given_up() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let server = Server { host: listener.local_addr().unwrap().to_string(), requests: Arc::default() };
    assert!(server.error(":1.0.0").await.ends_with("gives no answer within 30 s"));
}

#[tokio::test]
async fn plain_http_is_refused_unless_it_is_allowed() {
    let server = Server::start(registry);
    let url = format!("http://{}/", server.host).parse().unwrap();
    let request = http::Request { url, authorization: None, accept: "*/*", form: None, limit: MAX_ARCHIVE };
    let error = http::Http::new(&Registries::default(), |_| false).unwrap().send(request).await.err().unwrap();
    assert!(error.to_string().contains("with plain HTTP") && server.requests().is_empty());
}

#[tokio::test]
async fn a_missing_version_lists_the_newest_ones_of_all_pages() {
    let server = Server::start(|request| match request {
        _ if request.contains("last=a") => ok(r#"{"tags": ["1.10.0_7", "latest"]}"#),
        _ if request.contains("/tags/") => {
            let tags: Vec<_> = (0..10).map(|minor| format!("1.{minor}.0")).collect();
            (
                "200 OK\r\nlink: </v2/shop/tags/list?last=a>; rel=next".to_owned(),
                json!({ "tags": tags }).to_string().into(),
            )
        }
        _ => status("404 Not Found"),
    });
    let error = server.pull(":2.0.0").await.unwrap_err();
    let list = error.to_string();
    assert!(list.contains("versions: 1.10.0+7, 1.9.0, ") && list.ends_with("1.1.0, and 1 older ones"), "{list}");
    assert_eq!(error.kind(), ErrorKind::Refused);
}

#[tokio::test]
async fn an_error_has_the_reason_of_the_registry_unless_that_repeats_the_login() {
    for (message, end) in
        [("not\nsigned\u{1b}", "Failed: POLICY: not signed\u{fffd}"), (SECRET, "412 Precondition Failed")]
    {
        let server = Server::start(move |request| {
            if !request.contains("authorization") {
                return status("401 Unauthorized\r\nwww-authenticate: Basic");
            }
            ("412 No".to_owned(), json!({ "errors": [{ "code": "POLICY", "message": message }] }).to_string().into())
        });
        let error = server.error(":1.0.0").await;
        assert!(error.ends_with(end), "{error}");
    }
}

#[tokio::test]
async fn no_login_is_advised_for_a_host_that_would_not_get_it() {
    let store = Server::start(|_| status("403 Forbidden"));
    let redirect = format!("307 Moved\r\nlocation: http://{}/blob", store.host);
    let server =
        Server::start(move |request| if request.contains("/blobs/") { status(&redirect) } else { registry(request) });
    let error = server.error(":1.0.0").await;
    assert!(error.contains(&store.host) && !error.contains("helm registry login"), "{error}");
}

#[tokio::test]
async fn a_tag_may_differ_from_the_version_by_a_v() {
    Server::start(registry).pull(":v1.0.0").await.unwrap();
}

#[tokio::test]
async fn an_index_names_the_digest_to_pin() {
    let digest = digest_of(&manifest());
    let index = json!({ "manifests": [{ "mediaType": "a", "digest": digest }] }).to_string();
    let server =
        Server::start(move |request| if request.contains("/1.0.0 ") { ok(index.clone()) } else { registry(request) });
    assert!(server.error(":1.0.0").await.ends_with(&digest));
    server.pull(&format!(":1.0.0@{digest}")).await.unwrap();
}

#[tokio::test]
async fn a_broken_answer_is_requested_again() {
    let mut count = 0;
    let server = Server::start(move |request| {
        count += 1;
        if count == 2 { status("broken") } else { registry(request) }
    });
    server.pull(":1.0.0").await.unwrap();
    assert_eq!(server.requests().len(), 3);
}

#[tokio::test]
async fn a_token_is_asked_for_the_scope_of_the_challenge_but_only_to_pull() {
    let server = Server::start(|request| match request {
        _ if request.contains("/token") => ok(r#"{"token": "a"}"#),
        _ if request.contains("bearer a") => registry(request),
        _ => status("401 No\r\nwww-authenticate: Bearer realm=\"/token\",scope=\"repository:other:pull,push\""),
    });
    server.pull(":1.0.0").await.unwrap();
    let asked = &server.requests()[1];
    assert!(asked.contains("?scope=repository%3aother%3apull&scope=repository%3ashop%3apull "), "{asked}");
}
