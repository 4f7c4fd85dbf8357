//! The WebSocket of a forwarded port or a command. The first byte of each message is its channel.
//!
//! kube's own code sends no pings for a port, and one a minute for a command, so load balancers cut these connections.

use std::time::Duration;

use futures_util::{SinkExt as _, StreamExt as _};
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;

use crate::error::{Error, Result};

/// The time between two pings, as with kubectl.
const PING: Duration = Duration::from_secs(5);
/// An empty line on the channel of the input.
const HEARTBEAT: &[u8] = b"\0\n";
const MAX_MESSAGE: usize = 1 << 16;
/// The most bytes that are kept of a command's errors.
const MAX_ERRORS: usize = 4096;

pub(super) struct Socket {
    stream: WebSocketStream<TokioIo<Upgraded>>,
    pub(super) pod: String,
    pub(super) peer: Peer,
    /// The connection to the watchdog of a command with input.
    watchdog: Option<Box<Self>>,
}

/// What reads the data that a socket sends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Peer {
    Port,
    Command,
    /// It gets its [heartbeats](super::watchdog) in place of pings.
    Watchdog,
}

/// What has come besides the data.
#[derive(Default)]
pub(super) struct Ending {
    /// The standard error of a command.
    pub(super) errors: Vec<u8>,
    /// The `Status` of a command, or why a port can't be forwarded.
    pub(super) status: Vec<u8>,
}

impl Socket {
    pub(super) fn new(stream: WebSocketStream<TokioIo<Upgraded>>, pod: &str, peer: Peer) -> Self {
        Self { stream, pod: pod.to_owned(), peer, watchdog: None }
    }

    pub(super) fn with_watchdog(self, watchdog: Self) -> Self {
        Self { watchdog: Some(Box::new(watchdog)), ..self }
    }

    /// Passes data both ways until the other side ends, or until no data has passed for `silence`.
    pub(super) async fn exchange(
        mut self,
        input: impl AsyncRead + Unpin,
        output: impl AsyncWrite + Unpin,
        silence: Duration,
    ) -> Result<Ending> {
        let watchdog = self.watchdog.take();
        let heartbeats = async {
            if let Some(watchdog) = watchdog {
                // If this connection ends first, the watchdog stops the command, which then reports that.
                _ = Box::pin(watchdog.pass_data(tokio::io::empty(), tokio::io::sink(), Duration::MAX)).await;
            }
            std::future::pending().await
        };
        tokio::select! {
            ending = self.pass_data(input, output, silence) => ending,
            never = heartbeats => never,
        }
    }

    async fn pass_data(
        self,
        mut input: impl AsyncRead + Unpin,
        mut output: impl AsyncWrite + Unpin,
        silence: Duration,
    ) -> Result<Ending> {
        let Self { stream, pod, peer, .. } = self;
        let is_port = peer == Peer::Port;
        let ping = if peer == Peer::Watchdog { Message::binary(HEARTBEAT) } else { Message::Ping(Vec::new().into()) };
        let ((mut sink, mut stream), activity) = (stream.split(), Notify::new());
        let local = |error| Error::cannot(&format!("pass on the data of {pod}"), error);
        let send = async {
            let mut buffer = vec![0; MAX_MESSAGE];
            loop {
                let message = match timeout(PING, input.read(&mut buffer[1..])).await {
                    Ok(Ok(count @ 1..)) => {
                        activity.notify_one();
                        Message::binary(buffer[..=count].to_vec())
                    }
                    Ok(Err(error)) => return local(error),
                    Ok(Ok(0)) => {
                        sleep(PING).await;
                        ping.clone()
                    }
                    Err(_) => ping.clone(),
                };
                if sink.send(message).await.is_err() {
                    return std::future::pending().await; // the answer may still be on its way
                }
            }
        };
        let receive = async {
            // Both channels of a port begin with its number.
            let (mut ending, mut greetings) = (Ending::default(), if is_port { 2 } else { 0 });
            let (data, status) = if is_port { (0, 1) } else { (1, 3) };
            while let Some(message) = stream.next().await {
                let broken =
                    |error| Error::cannot(&format!("keep the connection to {pod}"), error).into_transport_error();
                let bytes = match message.map_err(broken)? {
                    Message::Binary(bytes) if bytes.len() > 1 => bytes,
                    Message::Close(_) => break,
                    _ => continue,
                };
                activity.notify_one();
                if greetings > 0 {
                    greetings -= 1;
                } else if bytes[0] == data {
                    output.write_all(&bytes[1..]).await.map_err(local)?;
                    output.flush().await.map_err(local)?;
                } else if bytes[0] == status {
                    ending.status = bytes[1..].to_vec();
                    break;
                } else {
                    ending.errors.extend(bytes[1..].iter().take(MAX_ERRORS - ending.errors.len()));
                }
            }
            Ok(ending)
        };
        let watch = async { while timeout(silence, activity.notified()).await.is_ok() {} };
        tokio::select! {
            biased;
            ending = receive => ending,
            error = send => Err(error),
            () = watch => Err(Error::failed(format!("{pod} was silent for {} s", silence.as_secs()))),
        }
    }
}
