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
    bytes: Vec<u8>,
    uploaded: Instant,
}

impl Store {
    /// Starts an empty store that waits for `delay` before each answer.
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
            Some(Object { bytes, uploaded: Instant::now() });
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
        let lengths = head.lines().filter_map(|line| line.split_once(": "));
        let length =
            lengths.filter(|(name, _)| name.eq_ignore_ascii_case("content-length")).find_map(|(_, n)| n.parse().ok());
        let mut body = vec![0; length.unwrap_or_default()];
        reader.read_exact(&mut body)?;
        sleep(delay);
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
                let (length, last) = (bytes.len(), bytes.len().saturating_sub(1));
                let head = format!(
                    "HTTP/1.1 206 Partial Content\r\nConnection: close\r\nContent-Length: {length}\r\n\
                     Content-Range: bytes 0-{last}/{length}\r\n\r\n"
                );
                stream.write_all(head.as_bytes())?;
                if method == "GET" { stream.write_all(&bytes) } else { Ok(()) }
            }
        }
    }
}
