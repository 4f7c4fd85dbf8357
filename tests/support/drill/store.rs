//! A small S3 server in the test program, for uploads of rqlited.
//!
//! It stores one object. Every upload replaces it and every download returns it, whatever the path.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::net::{IpAddr, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::cluster::Outcome;

/// The Secret with its keys, as named by `chart/examples/s3-backup.yaml`.
pub const SECRET: &str = "rqdb-s3";

/// The limit for each read and write: a drill may cut the client's power in the middle of a request.
const TIMEOUT: Duration = Duration::from_secs(10);

/// An S3 server that runs until the program ends.
#[derive(Debug, Clone)]
pub struct Store {
    address: SocketAddr,
    object: Arc<Mutex<Option<Object>>>,
}

#[derive(Debug, Clone)]
struct Object {
    bytes: Arc<[u8]>,
    uploaded: Instant,
}

impl Store {
    /// Starts an empty store that waits for `delay` before each answer, except for the later parts of a download.
    ///
    /// # Errors
    /// When this machine doesn't have the address.
    pub fn start(host: IpAddr, delay: Duration) -> Outcome<Self> {
        let listener = TcpListener::bind((host, 0))?;
        let store = Self { address: listener.local_addr()?, object: Arc::default() };
        let own = store.clone();
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let own = own.clone();
                // A failed connection is no problem: the client tries again.
                thread::spawn(move || own.answer(stream, delay));
            }
        });
        Ok(store)
    }

    /// Returns its address.
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Replaces the object.
    pub fn put(&self, bytes: Vec<u8>) {
        *self.object.lock().expect("no thread panics while it holds the lock") =
            Some(Object { bytes: bytes.into(), uploaded: Instant::now() });
    }

    /// Returns when the last upload ended.
    pub fn last_upload(&self) -> Option<Instant> {
        self.object.lock().expect("no thread panics while it holds the lock").as_ref().map(|object| object.uploaded)
    }

    /// Returns the Secret with its keys. Any keys are accepted.
    pub fn secret() -> Value {
        let keys = json!({ "access-key-id": "id", "secret-access-key": "key" });
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": SECRET }, "stringData": keys })
    }

    fn answer(&self, stream: TcpStream, delay: Duration) -> io::Result<()> {
        stream.set_read_timeout(Some(TIMEOUT))?;
        stream.set_write_timeout(Some(TIMEOUT))?;
        let mut reader = BufReader::new(stream);
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if reader.read_line(&mut head)? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        let header = |wanted: &str| {
            let mut headers = head.lines().filter_map(|line| line.split_once(": "));
            headers.find(|(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, value)| value)
        };
        let length = header("content-length").and_then(|length| length.parse().ok());
        let range = header("range").and_then(|range| range.strip_prefix("bytes=")?.split_once('-'));
        let (first, last) =
            range.and_then(|(first, last)| first.parse().ok().zip(last.parse().ok())).unwrap_or((0, usize::MAX));
        let mut body = vec![0; length.unwrap_or_default()];
        reader.read_exact(&mut body)?;
        if first == 0 {
            sleep(delay);
        }
        let mut stream = reader.into_inner();
        let method = head.split(' ').next().unwrap_or_default();
        let object = self.object.lock().expect("no thread panics while it holds the lock").clone();
        match (method, object) {
            ("PUT", _) => {
                self.put(body);
                stream
                    .write_all(b"HTTP/1.1 200 OK\r\nConnection: close\r\nETag: \"drill\"\r\nContent-Length: 0\r\n\r\n")
            }
            (_, None) => stream.write_all(b"HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"),
            (_, Some(Object { bytes, .. })) => {
                let (total, last) = (bytes.len(), last.min(bytes.len().saturating_sub(1)));
                let part = bytes.get(first..=last).unwrap_or_default();
                let length = part.len();
                let head = format!(
                    "HTTP/1.1 206 Partial Content\r\nConnection: close\r\nContent-Length: {length}\r\n\
                     Content-Range: bytes {first}-{last}/{total}\r\n\r\n"
                );
                stream.write_all(head.as_bytes())?;
                if method == "GET" { stream.write_all(part) } else { Ok(()) }
            }
        }
    }
}
