//! Requests to the rqlited of one pod, through the API server.

mod access;
mod state;
mod tls;

use std::io;
use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::TryStreamExt as _;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full, Limited, StreamBody};
use hyper::body::{Bytes, Frame, Incoming};
use hyper::client::conn::http1::{self, SendRequest};
use hyper::{Method, Request, StatusCode, header};
use hyper_util::rt::TokioIo;
use rqchart_core::topology::HTTP_PORT;
use serde_json::{Value, json};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt as _, DuplexStream};
use tokio::time::{Instant, timeout};
use tokio_util::io::ReaderStream;

use crate::error::{Error, Result};
use crate::kubernetes::{Api, items};
use crate::options::Progress;

pub(crate) use access::{Access, Mounted};
#[cfg(test)]
pub(crate) use state::Member;
pub(crate) use state::NodeState;
pub(crate) use tls::expiry;

/// How long a node may be silent. A snapshot of a large database takes that long.
const SILENCE: Duration = Duration::from_mins(2);
/// The most bytes of an answer that isn't a backup.
const MAX_ANSWER: usize = 4 << 20;

type Body = UnsyncBoxBody<Bytes, io::Error>;

/// The rqlited of a pod.
#[derive(Clone)]
pub(crate) struct Node {
    pub(crate) api: Api,
    pub(crate) pod: String,
    pub(crate) access: Access,
}

/// An open connection, for one request at a time.
pub(crate) struct Connection<'a> {
    node: &'a Node,
    sender: SendRequest<Body>,
}

/// A backup that a node has begun to send.
pub(crate) struct Download<'a> {
    connection: Connection<'a>,
    body: Incoming,
}

impl Node {
    pub(crate) async fn connect(&self) -> Result<Connection<'_>> {
        self.start(self.api.forward(&self.pod, HTTP_PORT).await?).await
    }

    /// Returns the state, unless the API server or then the node takes longer than its limit.
    pub(crate) async fn state_within(&self, for_server: Duration, for_node: Duration) -> Result<NodeState> {
        self.state_through(self.forward_within(for_server).await?, for_node).await
    }

    /// Returns a forwarded port, and the time that the API server has taken for it.
    pub(crate) async fn forward_within(&self, limit: Duration) -> Result<(DuplexStream, Duration)> {
        let begin = Instant::now();
        let stream = timeout(limit, self.api.forward(&self.pod, HTTP_PORT)).await.map_err(|_| self.silent())??;
        Ok((stream, begin.elapsed()))
    }

    /// A slow way to the pod also delays its answer, so the limit grows with the time that the API server has taken.
    pub(crate) async fn state_through(
        &self,
        (stream, delay): (DuplexStream, Duration),
        limit: Duration,
    ) -> Result<NodeState> {
        let ask = async { self.start(stream).await?.state().await };
        timeout(limit + 5 * delay, ask).await.map_err(|_| self.silent())?
    }

    async fn start(&self, stream: DuplexStream) -> Result<Connection<'_>> {
        let sender = match &self.access.tls {
            Some(tls) => match timeout(SILENCE, tls.connect(stream)).await {
                Ok(stream) => start_http(stream.map_err(|error| self.tls_error(&error))?).await,
                Err(_) => return Err(self.silent()),
            },
            None => start_http(stream).await,
        };
        Ok(Connection { node: self, sender: sender.map_err(|error| self.broken(&error))? })
    }

    pub(crate) async fn state(&self) -> Result<NodeState> {
        self.connect().await?.state().await
    }

    /// Removes a member. That also succeeds if it is none.
    pub(crate) async fn remove(&self, member: &str) -> Result<()> {
        let body = text(json!({ "id": member }).to_string());
        self.connect().await?.ask(Method::DELETE, "/remove", "remove", body, SILENCE).await.map(drop)
    }

    /// Lets another voter lead.
    pub(crate) async fn step_down(&self) -> Result<()> {
        self.connect()
            .await?
            .ask(Method::POST, "/leader?wait", "leader-ops", text(String::new()), SILENCE)
            .await
            .map(drop)
    }

    /// Returns the members that answer this node.
    pub(crate) async fn reachable_members(&self) -> Result<Vec<String>> {
        let path = "/nodes?nonvoters&ver=2&timeout=1s";
        let answer = self.connect().await?.ask(Method::GET, path, "status", text(String::new()), SILENCE).await?;
        let answer: Value = serde_json::from_slice(&answer).map_err(|error| self.broken(&error))?;
        let reachable = items(&answer["nodes"]).filter(|member| member["reachable"] == true);
        Ok(reachable.filter_map(|member| member["id"].as_str().map(str::to_owned)).collect())
    }

    /// Adds an entry to the log that changes nothing. All nodes then count the same index as their last one.
    pub(crate) async fn align(&self) -> Result<()> {
        let path = "/db/query?level=strong&q=SELECT%201";
        self.connect().await?.ask(Method::GET, path, "query", text(String::new()), SILENCE).await.map(drop)
    }

    /// Replaces the database by a file. `path` is `/boot` or `/db/load`.
    pub(crate) async fn load(
        &self,
        path: &str,
        file: &Path,
        limit: Duration,
        progress: fn(Progress<'_>),
    ) -> Result<()> {
        let unreadable = |error| Error::file("read", file, &error);
        let file = tokio::fs::File::open(file).await.map_err(unreadable)?;
        let (mut bytes, total) = (0, file.metadata().await.map_err(unreadable)?.len());
        let frames = ReaderStream::with_capacity(file, 1 << 16).map_ok(move |part| {
            bytes += part.len() as u64;
            progress(Progress::Copied { bytes, total });
            Frame::data(part)
        });
        // The body is chunked, so rqlited notices if it is cut off.
        let body = StreamBody::new(frames).boxed_unsync();
        self.connect().await?.ask(Method::POST, path, "load", body, limit).await.map(drop)
    }

    fn silent(&self) -> Error {
        Error::no_answer(&self.pod)
    }

    fn broken(&self, error: &dyn std::error::Error) -> Error {
        Error::cannot(&format!("reach rqlited in {}", self.pod), error)
    }

    fn tls_error(&self, error: &io::Error) -> Error {
        if error.kind() == io::ErrorKind::InvalidData { self.broken(error) } else { self.silent() }
    }
}

impl<'a> Connection<'a> {
    pub(crate) async fn state(&mut self) -> Result<NodeState> {
        let answer = self.ask(Method::GET, "/status", "status", text(String::new()), SILENCE).await?;
        NodeState::parse(&answer).map_err(|reason| Error::failed(format!("{} {reason}", self.node.pod)))
    }

    /// Runs a statement that writes. `Ok` means that the cluster has acknowledged it.
    pub(crate) async fn execute(&mut self, statement: &str) -> Result<()> {
        self.sql("/db/execute?timeout=3s", "execute", statement).await.map(drop)
    }

    /// Returns the rows of a query, from the node's own database.
    pub(crate) async fn query(&mut self, statement: &str) -> Result<Value> {
        Ok(self.sql("/db/query?level=none", "query", statement).await?["values"].take())
    }

    async fn sql(&mut self, path: &str, permission: &str, statement: &str) -> Result<Value> {
        let answer = self.ask(Method::POST, path, permission, text(json!([statement]).to_string()), SILENCE).await?;
        // Errors also come with the status 200.
        let answer: Value = serde_json::from_slice(&answer).unwrap_or_default();
        let result = &answer["results"][0];
        match answer["error"].as_str().or(result["error"].as_str()) {
            None if result.is_object() => Ok(result.clone()),
            error => Err(Error::failed(format!("{} answers: {}", self.node.pod, error.unwrap_or("no result")))),
        }
    }

    /// Asks for the node's own database. With `must_lead`, it refuses unless it is the leader.
    pub(crate) async fn back_up(mut self, must_lead: bool) -> Result<Download<'a>> {
        let path = if must_lead { "/db/backup?redirect" } else { "/db/backup?noleader" };
        let body = self.send(Method::GET, path, "backup", text(String::new()), SILENCE).await?;
        Ok(Download { connection: self, body })
    }

    async fn ask(
        &mut self,
        method: Method,
        path: &str,
        permission: &str,
        body: Body,
        limit: Duration,
    ) -> Result<Bytes> {
        let answer = self.send(method, path, permission, body, limit).await?;
        self.read(answer).await
    }

    /// Returns the body of a successful answer.
    async fn send(
        &mut self,
        method: Method,
        path: &str,
        permission: &str,
        body: Body,
        limit: Duration,
    ) -> Result<Incoming> {
        let Node { pod, access, .. } = self.node;
        let login = access.login(permission)?;
        let mut request = Request::builder().method(method).uri(path).header(header::HOST, "localhost");
        if let Some(login) = login {
            let encoded = STANDARD.encode(format!("{}:{}", login.name, login.password));
            request = request.header(header::AUTHORIZATION, format!("Basic {encoded}"));
        }
        let request = request.body(body).expect("paths are constants, and the header is base64");
        let exchange = async {
            self.sender.ready().await?;
            self.sender.send_request(request).await
        };
        let response = match timeout(limit, exchange).await {
            Ok(Ok(response)) => response,
            Ok(Err(error)) if std::error::Error::source(&error).is_some() && !error.is_canceled() => {
                return Err(self.node.broken(&error));
            }
            _ => return Err(self.node.silent()),
        };
        match response.status() {
            StatusCode::OK => Ok(response.into_body()),
            StatusCode::UNAUTHORIZED => Err(Error::forbidden(access.explain_refusal(pod, permission))),
            StatusCode::MOVED_PERMANENTLY => Err(Error::failed(format!("{pod} no longer leads"))),
            status => {
                let answer = self.read(response.into_body()).await?;
                let reason: String = String::from_utf8_lossy(&answer).trim().chars().take(300).collect();
                Err(Error::failed(format!("{pod} answers {status}: {reason}")))
            }
        }
    }

    async fn read(&self, body: Incoming) -> Result<Bytes> {
        let read = timeout(SILENCE, Limited::new(body, MAX_ANSWER).collect()).await.map_err(|_| self.node.silent())?;
        Ok(read.map_err(|error| self.node.broken(&*error))?.to_bytes())
    }
}

impl Download<'_> {
    /// Writes the backup into a file. `progress` gets the bytes so far.
    pub(crate) async fn save(mut self, path: &Path, progress: impl Fn(u64)) -> Result<()> {
        let node = self.connection.node;
        let unwritable = |error| Error::file("write", path, &error);
        let file = tokio::fs::File::create(path).await.map_err(unwritable)?;
        let (mut file, mut bytes) = (tokio::io::BufWriter::with_capacity(1 << 20, file), 0);
        while let Some(frame) = timeout(SILENCE, self.body.frame()).await.map_err(|_| node.silent())? {
            if let Some(data) = frame.map_err(|error| node.broken(&error))?.data_ref() {
                file.write_all(data).await.map_err(unwritable)?;
                bytes += data.len() as u64;
                progress(bytes);
            }
        }
        file.flush().await.map_err(unwritable)
    }
}

async fn start_http(stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static) -> hyper::Result<SendRequest<Body>> {
    let (sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
    tokio::spawn(connection); // the sender gets its errors
    Ok(sender)
}

fn text(text: String) -> Body {
    Full::from(text).map_err(|never| match never {}).boxed_unsync()
}
