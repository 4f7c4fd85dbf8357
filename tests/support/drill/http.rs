//! A small HTTP client for rqlite nodes: no redirects, and one request for each connection, unless the caller keeps it.
//!
//! It speaks HTTP/1.0. Go then sends no chunks and closes the connection, so the body ends where the stream ends.

use std::io::{self, BufRead as _, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustls::{ClientConnection, StreamOwned};

use super::tls::Tls;

/// rqlited's default port for HTTP.
pub const RQLITE_PORT: u16 = 4001;
/// rqlited's default port for Raft.
pub const RAFT_PORT: u16 = 4002;

/// A request to send.
#[derive(Debug, Clone, Copy)]
pub struct Request<'a> {
    /// Path and query.
    pub path: &'a str,
    /// The JSON of a POST. `None`: a GET.
    pub body: Option<&'a str>,
    /// The limit for connecting, sending and reading together.
    pub timeout: Duration,
}

impl<'a> Request<'a> {
    /// Makes a GET request.
    pub const fn get(path: &'a str, timeout: Duration) -> Self {
        Self { path, body: None, timeout }
    }

    /// Makes a POST request with JSON.
    pub const fn post(path: &'a str, body: &'a str, timeout: Duration) -> Self {
        Self { path, body: Some(body), timeout }
    }
}

/// An answer.
#[derive(Debug, Clone)]
pub struct Response {
    /// The status code.
    pub status: u16,
    /// Everything after the headers.
    pub body: String,
}

/// An HTTP client with its certificates and user.
#[derive(Debug, Clone)]
pub struct Client {
    tls: Option<Tls>,
    /// The value of the header `Authorization`.
    authorization: Option<String>,
}

/// The connection that an application keeps open between its requests, if it has one.
#[derive(Debug, Default)]
pub struct KeptConnection(Option<(SocketAddr, Stream)>);

#[derive(Debug)]
enum Stream {
    Plain(TimedStream),
    Tls(Box<StreamOwned<ClientConnection, TimedStream>>),
}

impl Client {
    /// A client without TLS and without a user.
    pub const PLAIN: Self = Self { tls: None, authorization: None };

    /// Makes a client with TLS and without a user.
    pub const fn with_tls(tls: Tls) -> Self {
        Self { tls: Some(tls), authorization: None }
    }

    /// Adds a user (basic authentication).
    #[must_use]
    pub fn as_user(self, name: &str, password: &str) -> Self {
        let authorization = format!("Basic {}", STANDARD.encode(format!("{name}:{password}")));
        Self { authorization: Some(authorization), ..self }
    }

    /// Sends one request and reads the whole answer.
    ///
    /// # Errors
    /// When there is no connection, no answer in time, or an answer that is not HTTP.
    pub fn send(&self, to: SocketAddr, request: &Request<'_>) -> io::Result<Response> {
        let mut stream = TimedStream::connect(to, request.timeout)?;
        let text = self.request_text(to, request);
        match &self.tls {
            None => exchange(&mut stream, &text),
            Some(tls) => exchange(&mut tls.connect(stream)?, &text),
        }
    }

    /// Like [`send`](Self::send), over a connection that stays open until a request fails.
    ///
    /// # Errors
    /// The same.
    pub fn send_over(&self, kept: &mut KeptConnection, to: SocketAddr, request: &Request<'_>) -> io::Result<Response> {
        let mut stream = match (kept.0.take(), &self.tls) {
            (Some((address, stream)), _) if address == to => stream,
            (_, None) => Stream::Plain(TimedStream::connect(to, request.timeout)?),
            (_, Some(tls)) => Stream::Tls(Box::new(tls.connect(TimedStream::connect(to, request.timeout)?)?)),
        };
        let text = self.request_text(to, request).replacen("\r\n", "\r\nConnection: keep-alive\r\n", 1);
        let deadline = Instant::now() + request.timeout;
        let (response, stays_open) = match &mut stream {
            Stream::Plain(plain) => {
                plain.deadline = deadline;
                exchange_by_length(plain, &text)?
            }
            Stream::Tls(tls) => {
                tls.sock.deadline = deadline;
                exchange_by_length(tls, &text)?
            }
        };
        kept.0 = stays_open.then_some((to, stream));
        Ok(response)
    }

    fn request_text(&self, to: SocketAddr, request: &Request<'_>) -> String {
        let (method, body) = (if request.body.is_some() { "POST" } else { "GET" }, request.body.unwrap_or_default());
        let authorization = self.authorization.iter().map(|value| format!("Authorization: {value}\r\n"));
        format!(
            "{method} {} HTTP/1.0\r\nHost: {to}\r\n{}Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
            request.path,
            authorization.collect::<String>(),
            body.len()
        )
    }
}

fn exchange(stream: &mut (impl Read + Write), request: &str) -> io::Result<Response> {
    stream.write_all(request.as_bytes())?;
    stream.flush()?;
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer)?;
    parse(&answer)
}

/// Also returns whether the connection stays open. Go closes it after a long answer, which has no length.
fn exchange_by_length(stream: &mut (impl Read + Write), request: &str) -> io::Result<(Response, bool)> {
    stream.write_all(request.as_bytes())?;
    stream.flush()?;
    let (mut reader, mut head) = (BufReader::new(stream), String::new());
    while !head.ends_with("\r\n\r\n") && reader.read_line(&mut head)? > 0 {}
    let length = head.lines().find_map(|line| line.strip_prefix("Content-Length: ")?.parse::<u64>().ok());
    let mut answer = head.into_bytes();
    reader.take(length.unwrap_or(u64::MAX)).read_to_end(&mut answer)?;
    Ok((parse(&answer)?, length.is_some()))
}

/// A connection with one deadline for all reads and writes.
#[derive(Debug)]
pub(super) struct TimedStream {
    stream: TcpStream,
    deadline: Instant,
}

impl TimedStream {
    pub(super) fn connect(to: SocketAddr, timeout: Duration) -> io::Result<Self> {
        let deadline = Instant::now() + timeout;
        Ok(Self { stream: TcpStream::connect_timeout(&to, timeout)?, deadline })
    }

    fn remaining(&self) -> io::Result<Duration> {
        let remaining = self.deadline.saturating_duration_since(Instant::now());
        if remaining.is_zero() { Err(io::ErrorKind::TimedOut.into()) } else { Ok(remaining) }
    }
}

impl Read for TimedStream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.stream.set_read_timeout(Some(self.remaining()?))?;
        self.stream.read(buffer)
    }
}

impl Write for TimedStream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.stream.set_write_timeout(Some(self.remaining()?))?;
        self.stream.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.stream.flush()
    }
}

fn parse(answer: &[u8]) -> io::Result<Response> {
    let text = String::from_utf8_lossy(answer);
    let (head, body) = text.split_once("\r\n\r\n").ok_or(io::ErrorKind::UnexpectedEof)?;
    let status = head.split(' ').nth(1).and_then(|code| code.parse().ok()).ok_or(io::ErrorKind::InvalidData)?;
    Ok(Response { status, body: body.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_split_at_the_empty_line() {
        let answer = parse(b"HTTP/1.0 503 Service Unavailable\r\nX: y\r\n\r\nno leader").unwrap();
        assert_eq!((answer.status, answer.body.as_str()), (503, "no leader"));
    }

    #[test]
    fn each_request_names_the_user() {
        let to = SocketAddr::from(([127, 0, 0, 1], 1));
        let request = Request::get("/readyz", Duration::from_secs(1));
        // The example of RFC 7617.
        let text = Client::PLAIN.as_user("Aladdin", "open sesame").request_text(to, &request);
        assert!(text.contains("\r\nAuthorization: Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==\r\n"), "{text}");
        assert!(!Client::PLAIN.request_text(to, &request).contains("Authorization"));
    }

    #[test]
    fn an_answer_without_headers_is_an_error() {
        assert!(parse(b"nonsense").is_err());
    }
}
