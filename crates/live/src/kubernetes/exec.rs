//! Runs shell commands in pods.

use std::time::Duration;

use kube::api::{AttachParams, AttachedProcess};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite};

use super::{Api, Right};
use crate::error::{Error, Result};

/// The most bytes of a command's messages that are kept.
const MAX_MESSAGES: u64 = 4096;

impl Api {
    /// Starts a script, which can use the variables and functions of the chart's `env.sh` if it sources that.
    ///
    /// The script and its arguments are in the audit log of the API server, so secrets must come from its input.
    pub(crate) async fn start(
        &self,
        pod: &str,
        script: &str,
        arguments: &[&str],
        params: &AttachParams,
    ) -> Result<AttachedProcess> {
        // env.sh finds the other scripts by the name of the running one.
        let command = ["sh", "-c", script, "/etc/rqlite/x"].into_iter().chain(arguments.iter().copied());
        self.call(Right::stream("pods/exec"), self.pods().exec(pod, command.collect::<Vec<_>>(), params)).await
    }

    /// Runs a script without input, and returns its output.
    pub(crate) async fn run(
        &self,
        at: (&str, &str),
        script: &str,
        arguments: &[&str],
        limit: Duration,
    ) -> Result<String> {
        let mut output = Vec::new();
        let run = self.pipe(at, script, arguments, None, &mut output);
        let late = |_| Error::failed(format!("a command in {} didn't end within {} s", at.0, limit.as_secs()));
        tokio::time::timeout(limit, run).await.map_err(late)??;
        Ok(String::from_utf8_lossy(&output).into_owned())
    }

    /// Runs a script in a container of a pod. Fails unless it exits with 0.
    ///
    /// Older API servers can't pass on the end of the input, so the script must know how much to read.
    pub(crate) async fn pipe(
        &self,
        (pod, container): (&str, &str),
        script: &str,
        arguments: &[&str],
        input: Option<&mut (dyn AsyncRead + Unpin + Send)>,
        output: &mut (dyn AsyncWrite + Unpin + Send),
    ) -> Result<()> {
        let params = AttachParams::default().container(container).stdin(input.is_some());
        let params = params.max_stdin_buf_size(1 << 16).max_stdout_buf_size(1 << 16);
        let mut process = self.start(pod, script, arguments, &params).await?;
        let (mut stdin, status) = (process.stdin(), process.take_status().expect("it is taken once"));
        let (mut stdout, mut stderr) = process.stdout().zip(process.stderr()).expect("they are on by default");
        let mut messages = Vec::new();
        let write = async {
            if let Some((input, stdin)) = input.zip(stdin.as_mut()) {
                tokio::io::copy(input, stdin).await?;
            }
            std::future::pending().await
        };
        let read_messages = async {
            (&mut stderr).take(MAX_MESSAGES).read_to_end(&mut messages).await?;
            tokio::io::copy(&mut stderr, &mut tokio::io::sink()).await
        };
        let read = async { tokio::try_join!(tokio::io::copy(&mut stdout, output), read_messages) };
        let copied = tokio::select! { result = read => result, result = write => result };
        copied.map_err(|error| Error::cannot(&format!("run a command in {pod}"), &error))?;
        match status.await {
            Some(status) if status.status.as_deref() == Some("Success") => Ok(()),
            Some(status) if messages.is_empty() => {
                Err(Error::failed(format!("a command in {pod} has failed: {}", status.message.unwrap_or_default())))
            }
            Some(_) => Err(Error::failed(format!("{pod}: {}", String::from_utf8_lossy(&messages).trim()))),
            None => Err(Error::failed(format!("the connection to {pod} broke while a command ran"))),
        }
    }
}
