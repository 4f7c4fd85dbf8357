//! Runs shell commands in pods. `at` has the names of a pod and of its container.
//!
//! A script can use the variables and functions of the chart's `env.sh` if it sources that. The script and its arguments are in the audit
//! log of the API server, so secrets must come from its input. Each script has a [watchdog](super::watchdog).

use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use kube::api::AttachParams;
use serde_json::Value;
use tokio::io::{AsyncRead, AsyncWrite};

use super::Api;
use super::calls::Tries;
use super::socket::{Ending, Peer, Socket};
use super::watchdog::Watchdog;
use crate::error::{Error, Result};

impl Api {
    /// Starts a script without input. See [`Watchdog::around`] for `end_marker`.
    pub(super) async fn start(
        &self,
        at: (&str, &str),
        script: &str,
        arguments: &[&str],
        end_marker: &str,
    ) -> Result<Socket> {
        let command = Watchdog::new().around(script, arguments, end_marker);
        self.exec(at, command, AttachParams::default(), Peer::Watchdog).await
    }

    /// Starts a script with input. Its watchdog needs an input of its own, and so is a second command.
    pub(super) async fn start_with_input(
        &self,
        at: (&str, &str),
        script: &str,
        arguments: &[&str],
        params: AttachParams,
    ) -> Result<Socket> {
        let watchdog = Watchdog::new();
        let (socket, beside) = tokio::try_join!(
            Box::pin(self.exec(at, watchdog.with_id(script, arguments), params, Peer::Command)),
            Box::pin(self.exec(at, watchdog.beside(), AttachParams::default(), Peer::Watchdog)),
        )?;
        Ok(socket.with_watchdog(beside))
    }

    async fn exec(&self, at: (&str, &str), command: Vec<String>, params: AttachParams, peer: Peer) -> Result<Socket> {
        let request = self.all::<Pod>().path().exec(at.0, command, &params.stdin(true).container(at.1));
        Ok(Socket::new(self.upgrade("pods/exec", Tries::One, request).await?, at.0, peer))
    }

    /// Runs a script without input, and returns its short output. See [`receive`](Self::receive) for a long one.
    pub(crate) async fn run(
        &self,
        at: (&str, &str),
        script: &str,
        arguments: &[&str],
        limit: Duration,
    ) -> Result<String> {
        let mut output = Vec::new();
        let run = async {
            let socket = self.start(at, script, arguments, "").await?;
            check(at.0, &socket.exchange(tokio::io::empty(), &mut output, Duration::MAX).await?)
        };
        let late = |_| Error::failed(format!("a command in {} didn't end within {} s", at.0, limit.as_secs()));
        tokio::time::timeout(limit, Box::pin(run)).await.map_err(late)??;
        Ok(String::from_utf8_lossy(&output).into_owned())
    }

    /// Runs a script with input and a short output, for as long as data flows. Fails unless it exits with 0.
    ///
    /// Older API servers can't pass on the end of the input, so the script must know how much to read.
    pub(crate) async fn pipe(
        &self,
        at: (&str, &str),
        script: &str,
        arguments: &[&str],
        input: &mut (dyn AsyncRead + Unpin + Send),
        output: &mut (dyn AsyncWrite + Unpin + Send),
    ) -> Result<()> {
        let socket = self.start_with_input(at, script, arguments, AttachParams::default()).await?;
        check(at.0, &Box::pin(socket.exchange(input, output, self.connection.timeout)).await?)
    }

    /// Runs a script for a person, without a time limit.
    pub(crate) async fn attach(
        &self,
        at: (&str, &str),
        script: &str,
        arguments: &[&str],
        input: impl AsyncRead + Unpin,
        output: impl AsyncWrite + Unpin,
    ) -> Result<()> {
        let socket = self.start_with_input(at, script, arguments, AttachParams::default().stderr(false)).await?;
        check(at.0, &socket.exchange(input, output, Duration::MAX).await?)
    }
}

/// Fails unless a command has exited with 0.
pub(super) fn check(pod: &str, Ending { errors, status }: &Ending) -> Result<()> {
    match serde_json::from_slice::<Value>(status) {
        Ok(status) if status["status"] == "Success" => Ok(()),
        Ok(status) if errors.is_empty() => Err(Error::failed(format!(
            "a command in {pod} has failed: {}",
            status["message"].as_str().unwrap_or_default()
        ))),
        Ok(_) => Err(Error::failed(format!("{pod}: {}", String::from_utf8_lossy(errors).trim()))),
        Err(_) => {
            Err(Error::failed(format!("the connection to {pod} broke while a command ran")).into_transport_error())
        }
    }
}
