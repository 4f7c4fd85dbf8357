//! Connects to a port of a pod.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use kube::api::AttachParams;
use tokio::io::DuplexStream;
use tokio::task::AbortHandle;

use super::calls::Tries;
use super::socket::{Peer, Socket};
use super::{Api, exec};
use crate::error::{Error, Result};

const BUFFER: usize = 1 << 18;

/// Carries the data of a stream until it is dropped.
pub(crate) struct Tunnel {
    task: AbortHandle,
    ending: Arc<OnceLock<Result<()>>>,
}

/// The kubelet's reason why it can't connect to a port.
#[derive(Debug)]
pub(crate) struct NotForwarded(String);

impl std::fmt::Display for NotForwarded {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for NotForwarded {}

impl Api {
    pub(crate) async fn forward(&self, pod: &str, port: u16) -> Result<(DuplexStream, Tunnel)> {
        let request = self.all::<Pod>().path().portforward(pod, &[port]);
        let stream = self.upgrade("pods/portforward", Tries::Two, request).await?;
        Ok(Tunnel::open(Socket::new(stream, pod, Peer::Port)))
    }

    /// Connects from inside a container. Sandboxes such as gVisor and Kata have their own network, where no port can be forwarded.
    pub(crate) async fn relay(&self, at: (&str, &str), port: u16) -> Result<(DuplexStream, Tunnel)> {
        let script = format!("exec nc 127.0.0.1 {port}");
        Ok(Tunnel::open(self.start_with_input(at, &script, &[], AttachParams::default()).await?))
    }
}

impl Tunnel {
    fn open(socket: Socket) -> (DuplexStream, Self) {
        let ((near, far), ending) = (tokio::io::duplex(BUFFER), Arc::new(OnceLock::new()));
        let (shared, pod, is_port) = (Arc::clone(&ending), socket.pod.clone(), socket.peer == Peer::Port);
        let task = tokio::spawn(async move {
            // The stream ends only after its reason is known.
            let (mut input, mut output) = tokio::io::split(far);
            let result = socket.exchange(&mut input, &mut output, Duration::MAX).await.and_then(|ending| {
                match String::from_utf8_lossy(&ending.status) {
                    _ if !is_port => exec::check(&pod, &ending),
                    reason if reason.is_empty() => Ok(()),
                    reason => {
                        Err(Error::cannot(&format!("forward a port to {pod}"), NotForwarded(reason.trim().to_owned())))
                    }
                }
            });
            _ = shared.set(result);
        });
        (near, Self { task: task.abort_handle(), ending })
    }

    /// Returns why it has broken, if it has.
    pub(crate) fn failure(&self) -> Option<Error> {
        self.ending.get()?.clone().err()
    }
}

impl Drop for Tunnel {
    fn drop(&mut self) {
        self.task.abort();
    }
}
