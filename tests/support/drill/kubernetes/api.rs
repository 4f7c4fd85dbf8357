//! The API server through `kubectl proxy`: plain HTTP on loopback, without addresses, keys and TLS.

use std::io::{self, BufRead, BufReader, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use serde_json::Value;

use crate::drill::cluster::{Failure, Outcome};
use crate::drill::http::{Client, Request, Response};

/// The limit for one request.
const TIMEOUT: Duration = Duration::from_secs(10);
/// The limit for silence on a stream. Watches end before that; logs may be silent for longer.
const STREAM_TIMEOUT: Duration = Duration::from_secs(90);

/// The process. When it ends, all streams end.
#[derive(Debug)]
pub struct Proxy(Child);

impl Proxy {
    pub fn start() -> Outcome<(Self, Api)> {
        let child = Command::new("kubectl")
            .args(["proxy", "--port=0"])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let mut proxy = Self(child);
        // "Starting to serve on 127.0.0.1:46185"
        let mut line = String::new();
        if let Some(stdout) = proxy.0.stdout.as_mut() {
            BufReader::new(stdout).read_line(&mut line)?;
        }
        let port = line.trim().rsplit(':').next().and_then(|port| port.parse().ok());
        let port: u16 = port.ok_or_else(|| Failure::new(format!("unexpected output of kubectl proxy: {line:?}")))?;
        Ok((proxy, Api { address: (Ipv4Addr::LOCALHOST, port).into() }))
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The address of the proxy. Copies can be used by threads.
#[derive(Debug, Clone, Copy)]
pub struct Api {
    address: SocketAddr,
}

impl Api {
    pub fn get(self, path: &str) -> Outcome<Value> {
        let response = Client::PLAIN.send(self.address, &Request::get(path, TIMEOUT))?;
        if response.status != 200 {
            return Err(Failure::new(format!("{path}: {} {}", response.status, response.body)));
        }
        Ok(serde_json::from_str(&response.body)?)
    }

    pub(super) fn post(self, path: &str, body: &Value) -> io::Result<Response> {
        Client::PLAIN.send(self.address, &Request::post(path, &body.to_string(), TIMEOUT))
    }

    /// Returns the lines of an answer that stays open.
    pub(super) fn stream(self, path: &str) -> io::Result<impl BufRead + use<>> {
        let mut stream = TcpStream::connect_timeout(&self.address, TIMEOUT)?;
        stream.set_read_timeout(Some(STREAM_TIMEOUT))?;
        // HTTP/1.0, as in http.rs: no chunks.
        write!(stream, "GET {path} HTTP/1.0\r\nHost: {}\r\n\r\n", self.address)?;
        let mut reader = BufReader::new(stream);
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if reader.read_line(&mut head)? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        match head.split(' ').nth(1) {
            Some("200") => Ok(reader),
            _ => Err(io::Error::other(head.lines().next().unwrap_or_default().to_owned())),
        }
    }
}
