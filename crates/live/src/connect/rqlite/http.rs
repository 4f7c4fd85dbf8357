//! HTTP to one rqlited, through a tunnel.

use std::io;
use std::iter::once;
use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::future::BoxFuture;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full, LengthLimitError, Limited, StreamBody};
use hyper::body::{Bytes, Frame, Incoming};
use hyper::client::conn::http1::{self, SendRequest};
use hyper::{Method, Request, StatusCode, header};
use hyper_util::rt::TokioIo;
use serde_json::Value;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, DuplexStream};
use tokio::time::{Instant, sleep, timeout};

use super::Node;
use crate::connect::kubernetes::Tunnel;
use crate::connect::request_log::RequestLog;
use crate::error::{Cause, Error, Result};
use crate::options::{Options, Progress};

/// How long a node may be silent, except in a backup or a load: these have the caller's time limit.
const SILENCE: Duration = Duration::from_mins(2);
/// The most bytes of an answer that isn't a backup.
const MAX_ANSWER: usize = 4 << 20;

pub(super) type Body = UnsyncBoxBody<Bytes, io::Error>;

/// The statements of a request, as a JSON array.
pub(crate) struct SqlBody(Body);

impl SqlBody {
    pub(crate) fn new(texts: &[String]) -> Self {
        let json = serde_json::to_vec(texts).expect("texts are JSON");
        Self(Full::from(json).map_err(|never| match never {}).boxed_unsync())
    }

    /// Takes each text only when it is sent. After an error the array has no end, so rqlited runs none of them.
    pub(crate) fn stream(texts: impl Iterator<Item = io::Result<String>> + Send + 'static) -> Self {
        let items = texts.enumerate().map(|(index, text)| {
            let mut item = if index == 0 { Vec::new() } else { b",".to_vec() };
            serde_json::to_writer(&mut item, &text?)?;
            Ok(item)
        });
        let pieces = once(Ok(b"[".to_vec())).chain(items).chain(once(Ok(b"]".to_vec())));
        let frames = pieces.map(|piece| piece.map(|bytes| Frame::data(Bytes::from(bytes))));
        Self(StreamBody::new(futures_util::stream::iter(frames)).boxed_unsync())
    }
}

/// An open connection, for one request at a time.
pub(crate) struct Connection<'a> {
    pub(super) node: &'a Node,
    sender: SendRequest<Body>,
    tunnel: Tunnel,
}

/// A connection between two requests.
pub(crate) struct IdleConnection(SendRequest<Body>, Tunnel, Instant);

impl IdleConnection {
    /// Returns `None` after a pause, in which it may have broken unnoticed.
    pub(crate) fn resume(self, node: &Node) -> Option<Connection<'_>> {
        let Self(sender, tunnel, since) = self;
        (since.elapsed() < Duration::from_secs(2) && !sender.is_closed()).then_some(Connection { node, sender, tunnel })
    }
}

impl<'a> Connection<'a> {
    pub(super) async fn start(node: &'a Node, (stream, tunnel): (DuplexStream, Tunnel)) -> Result<Self> {
        let sender = match &node.access.tls {
            Some(tls) => match timeout(SILENCE, tls.connect(stream)).await {
                Ok(Ok(stream)) => handshake(stream).await,
                Ok(Err(error)) if error.kind() == io::ErrorKind::InvalidData => return Err(node.broken(error)),
                _ => return Err(explain(node, &tunnel).unwrap_or_else(|| node.silent())),
            },
            None => handshake(stream).await,
        };
        Ok(Self { node, sender: sender.map_err(|error| node.broken(error))?, tunnel })
    }

    /// Sends a request, and returns the body of a successful answer.
    pub(super) async fn ask(&mut self, method: Method, path: &str, permission: &str, body: String) -> Result<Bytes> {
        let answer = self.send_text(method, path, permission, body).await?;
        self.read(answer).await
    }

    pub(crate) fn pause(self) -> IdleConnection {
        IdleConnection(self.sender, self.tunnel, Instant::now())
    }

    /// Sends the SQL of a user, whose answer may have any size. `limit` is how long the node may be silent.
    pub(crate) async fn post_sql(
        &mut self,
        url: &str,
        permission: &str,
        SqlBody(body): SqlBody,
        limit: Duration,
    ) -> Result<Value> {
        let node = self.node;
        let late =
            |_| node.silent().and(&format!("The time limit of {} s is over. Raise it with --timeout", limit.as_secs()));
        let mut body = timeout(limit, self.send(Method::POST, url, permission, body)).await.map_err(late)??;
        let mut bytes = Vec::new();
        while let Some(frame) = timeout(limit, body.frame()).await.map_err(late)? {
            bytes.extend_from_slice(&frame.map_err(|error| self.broken(error))?.into_data().unwrap_or_default());
        }
        serde_json::from_slice(&bytes).map_err(|error| self.broken(error))
    }

    /// Replaces the database by a file. `path` is `/boot` or `/db/load`. The time limit holds for each pause, not for the upload.
    ///
    /// `before_end` runs when the file is sent. rqlited changes nothing unless it succeeds.
    pub(crate) async fn load(
        mut self,
        path: &str,
        file: &Path,
        options: &Options,
        mut before_end: BoxFuture<'_, Result<()>>,
    ) -> Result<()> {
        let (node, unreadable) = (self.node, |error| Error::file("read", file, error));
        let mut file = tokio::fs::File::open(file).await.map_err(unreadable)?;
        let (mut bytes, total) = (0, file.metadata().await.map_err(unreadable)?.len());
        // The body is chunked, so rqlited notices if it is cut off. Only an empty part ends it properly.
        let (parts, mut queue) = tokio::sync::mpsc::channel::<Vec<u8>>(1);
        let frames = futures_util::stream::poll_fn(move |context| {
            queue.poll_recv(context).map(|part| match part {
                Some(part) => (!part.is_empty()).then(|| Ok(Frame::data(part.into()))),
                None => Some(Err(io::ErrorKind::Interrupted.into())),
            })
        });
        let feed = async {
            loop {
                let mut part = Vec::with_capacity(1 << 20);
                let count = file.read_buf(&mut part).await.map_err(unreadable)?;
                if count == 0 {
                    before_end.as_mut().await?;
                }
                let is_taken = timeout(options.timeout, parts.send(part)).await.map_err(|_| node.silent())?.is_ok();
                if count == 0 || !is_taken {
                    sleep(options.timeout).await;
                    return Err(node.silent());
                }
                bytes += count as u64;
                options.report(Progress::Copied { bytes, total });
            }
        };
        let answer = tokio::select! {
            biased;
            answer = self.send(Method::POST, path, "load", StreamBody::new(frames).boxed_unsync()) => answer,
            failure = feed => failure,
        };
        self.read(answer?).await.map(drop)
    }

    async fn send_text(&mut self, method: Method, path: &str, permission: &str, text: String) -> Result<Incoming> {
        let (node, body) = (self.node, Full::from(text).map_err(|never| match never {}).boxed_unsync());
        timeout(SILENCE, self.send(method, path, permission, body)).await.map_err(|_| node.silent())?
    }

    pub(super) async fn send(&mut self, method: Method, path: &str, permission: &str, body: Body) -> Result<Incoming> {
        let Node { pod, access, .. } = self.node;
        let mut request = Request::builder().method(method).uri(path).header(header::HOST, "localhost");
        if path.starts_with("/leader") {
            // Without this header, rqlited ignores the body that names the next leader.
            request = request.header(header::CONTENT_TYPE, "application/json");
        }
        if let Some(login) = access.login(permission)? {
            let encoded = STANDARD.encode(format!("{}:{}", login.name, login.password));
            request = request.header(header::AUTHORIZATION, format!("Basic {encoded}"));
        }
        let request = request.body(body).expect("paths are constants, and the header is base64");
        let log = RequestLog::begin(pod, &request);
        let exchange = async {
            self.sender.ready().await?;
            self.sender.send_request(request).await
        };
        let response = exchange.await;
        log.end(response.as_ref().map(hyper::Response::status).as_ref().map_or("failed", StatusCode::as_str));
        let response = match response {
            Ok(response) => response,
            Err(error) if std::error::Error::source(&error).is_some() && !error.is_canceled() => {
                return Err(self.broken(error));
            }
            Err(_) => return Err(explain(self.node, &self.tunnel).unwrap_or_else(|| self.node.silent())),
        };
        match response.status() {
            StatusCode::OK => Ok(response.into_body()),
            StatusCode::UNAUTHORIZED => Err(Error::forbidden(access.explain_refusal(pod, permission))),
            StatusCode::MOVED_PERMANENTLY => Err(Error::failed(format!("{pod} no longer leads"))),
            status => {
                let answer = self.read(response.into_body()).await?;
                let reason: String = String::from_utf8_lossy(&answer).trim().chars().take(300).collect();
                // rqlited has one lock for snapshots and backups.
                let is_busy = ["CAS conflict", "CAS lock"].iter().any(|text| reason.contains(text));
                let message = format!("{pod} answers {status}: {reason}");
                Err(if is_busy { Error::busy(message) } else { Error::failed(message) })
            }
        }
    }

    async fn read(&self, body: Incoming) -> Result<Bytes> {
        let read = timeout(SILENCE, Limited::new(body, MAX_ANSWER).collect()).await.map_err(|_| self.node.silent())?;
        match read {
            Err(error) if error.is::<LengthLimitError>() => {
                Err(Error::refused(format!("the answer of {} has more than {} MB", self.node.pod, MAX_ANSWER >> 20)))
            }
            read => Ok(read.map_err(|error| self.broken(error))?.to_bytes()),
        }
    }

    pub(super) fn broken(&self, error: impl Into<Cause>) -> Error {
        let error = error.into();
        // rqlited closes the connection after it has refused a certificate.
        let is_tls_error = error
            .source()
            .and_then(|it| it.downcast_ref::<io::Error>())
            .is_some_and(|it| it.kind() == io::ErrorKind::InvalidData);
        explain(self.node, &self.tunnel).filter(|_| !is_tls_error).unwrap_or_else(|| self.node.broken(error))
    }
}

/// Returns why a tunnel has ended. A port that is closed only means that rqlited doesn't answer.
fn explain(node: &Node, tunnel: &Tunnel) -> Option<Error> {
    let failure = tunnel.failure()?;
    let is_closed = ["refused", "reset by peer"].iter().any(|text| failure.to_string().contains(text));
    Some(if is_closed && !failure.is_transport_error() { node.silent().with_source(failure) } else { failure })
}

async fn handshake(stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static) -> hyper::Result<SendRequest<Body>> {
    let (sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
    tokio::spawn(connection); // the sender gets its errors
    Ok(sender)
}
