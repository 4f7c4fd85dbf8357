//! Tests `old-upload.sh` and `fetch.sh` with a real rqlited.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::thread;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::init::run_script;
use super::store;

/// Starts a cluster with `initSql`, as far as pod 0 does that alone.
const NEW_CLUSTER: &str = "find_stores -auto-backup=backup.json; echo 'CREATE TABLE first (a)' >sql; init_file=sql
    for round in 1 2; do [ -e data ] || { decision=bootstrap; prepare_new_cluster; }; done";

/// Returns a database with this text, and so many random bytes.
fn database(text: &str, bytes: u32) -> Option<Vec<u8>> {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("sql"), format!("CREATE TABLE a AS SELECT '{text}', randomblob({bytes})")).unwrap();
    run_script(folder.path(), "init_file=sql; run_init_sql")?;
    Some(fs::read(folder.path().join("data/db.sqlite")).unwrap())
}

fn s3(address: SocketAddr) -> Value {
    let sub = json!({
        "access_key_id": "d", "secret_access_key": "e", "endpoint": format!("http://{address}"), "region": "us-east-1",
        "bucket": "backups", "path": "a \"b\"/db&.gz", "force_path_style": true,
    });
    json!({ "version": 1, "type": "s3", "interval": "15m", "vacuum": true, "timestamp": false, "sub": sub })
}

fn put(address: SocketAddr, object: &[u8]) {
    let mut stream = TcpStream::connect(address).unwrap();
    let head = format!("Host: {address}\r\nContent-Type: application/octet-stream\r\nContent-Length: {}", object.len());
    // The server wants keys for an object that exists, and accepts any.
    let keys = "Authorization: AWS4-HMAC-SHA256 Credential=d/20260101/us-east-1/s3/aws4_request, SignedHeaders=host, Signature=0";
    write!(stream, "PUT /backups/a%20%22b%22/db%26.gz HTTP/1.0\r\n{head}\r\n{keys}\r\n\r\n").unwrap();
    stream.write_all(object).unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    assert!(answer.contains(" 200 "), "{answer}");
}

/// Starts a new cluster. Returns the result and the last line of its note, and whether its SQL has run.
fn start(uploads: &Value) -> (String, String, bool) {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("backup.json"), uploads.to_string()).unwrap();
    let log = run_script(folder.path(), NEW_CLUSTER).unwrap();
    eprint!("{log}");
    assert!(!folder.path().join("rqchart-draft").exists());
    let note = fs::read_to_string(folder.path().join("old-upload")).unwrap_or_default();
    let line = |number| note.lines().nth(number).unwrap_or_default().to_owned();
    (line(0), line(3), folder.path().join("data").exists())
}

/// Whether the object with this ending has a text.
fn has(uploads: &Value, ending: &str, text: &str) -> bool {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("backup.json"), uploads.to_string()).unwrap();
    run_script(folder.path(), &format!("sh scripts/fetch.sh '{ending}' backup.json")).unwrap().contains(text)
}

fn check_two_losses(uploads: &Value, upload: impl Fn(&[u8])) {
    // The first is larger than what the pod downloads to see whether there is an upload.
    let Some((first, second)) = database("first rows", 3_000_000).zip(database("second rows", 1)) else { return };
    assert_eq!(start(uploads), ("none".to_owned(), String::new(), true));
    upload(&first);
    let kept = start(uploads);
    assert_eq!((kept.0.as_str(), kept.2), ("kept", true));
    assert_eq!(start(uploads), kept, "a pod that was killed makes no second copy");
    upload(&second);
    let later = start(uploads);
    assert!(has(uploads, &kept.1, "first rows") && has(uploads, &later.1, "second rows"));
    assert!(has(uploads, "", "second rows"));
}

#[test]
fn each_loss_keeps_its_own_upload_in_a_bucket() {
    let Some((_server, address)) = store::start() else { return };
    check_two_losses(&s3(address), |object| put(address, object));
}

#[test]
fn each_loss_keeps_its_own_upload_in_a_folder() {
    let store = TempDir::new().unwrap();
    let mut uploads = json!({ "type": "file", "timestamp": false, "sub": { "dir": store.path(), "name": "db" } });
    check_two_losses(&uploads, |object| fs::write(store.path().join("db"), object).unwrap());
    if store.path().join("db").exists() {
        uploads["timestamp"] = json!(true);
        assert_eq!(start(&uploads), (String::new(), String::new(), true), "nothing gets overwritten");
    }
}

/// Serves this object, and refuses every other request.
fn serve_read_only(object: Option<Vec<u8>>) -> SocketAddr {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let address = listener.local_addr().unwrap();
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let mut request = [0; 8192];
            _ = stream.read(&mut request);
            let (status, body) = match &object {
                Some(object) if request.starts_with(b"GET ") => ("200 OK", object.as_slice()),
                _ => ("403 Forbidden", b"<Error><Code>AccessDenied</Code></Error>".as_slice()),
            };
            _ = write!(stream, "HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n", body.len());
            _ = stream.write_all(body).and_then(|()| std::io::copy(&mut stream, &mut std::io::sink()));
        }
    });
    address
}

#[test]
fn a_new_cluster_starts_with_held_uploads_if_the_upload_was_not_kept() {
    let Some(object) = database("rows", 1) else { return };
    for (object, step, cause) in [
        (None, "be read", "AccessDenied"),
        (Some(object), "be copied", "AccessDenied"),
        (Some(b"something else than a database".to_vec()), "be copied", "no SQLite file"),
    ] {
        let (result, detail, has_run) = start(&s3(serve_read_only(object)));
        assert!(
            result == "held" && detail.contains(step) && detail.contains(cause) && has_run,
            "{result} {detail} {has_run}"
        );
    }
}
