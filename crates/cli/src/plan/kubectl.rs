//! Runs `kubectl get`.

use std::io::Read;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread;
use std::time::Duration;

use rqchart_core::release::KubeVersion;
use serde_json::Value;

use crate::failure::Failure;
use crate::flags::{ContextArgs, helm_variables};

/// How long kubectl may print nothing.
const MAX_SILENCE: Duration = Duration::from_secs(30);

/// Start of kubectl's line about a kind that the user may not read. kubectl goes on with the other kinds.
pub(crate) const FORBIDDEN: &str = "Error from server (Forbidden): ";

/// The result of `kubectl get`.
pub(crate) enum Answer {
    Objects(String),
    /// The error about a kind that the cluster doesn't have.
    UnknownKind(String),
    /// The errors about kinds that the user may not read, one a line.
    Forbidden(String),
}

/// kubectl for one cluster.
#[derive(Clone, Copy)]
pub(crate) struct Kubectl<'a>(pub(crate) &'a ContextArgs);

impl Kubectl<'_> {
    /// Runs `kubectl get` with these arguments, and returns the objects as JSON.
    pub(crate) fn get(self, arguments: &[&str]) -> Result<Answer, Failure> {
        self.answer(arguments, &["--ignore-not-found", "--show-managed-fields"])
    }

    /// Returns all objects of a kind without namespaces. Unlike [`Self::get`], it returns an empty list if there are none.
    pub(crate) fn list(self, resource: &str) -> Result<Answer, Failure> {
        self.answer(&[resource], &["--show-managed-fields"])
    }

    fn answer(self, arguments: &[&str], flags: &[&str]) -> Result<Answer, Failure> {
        let Output { succeeded, stdout, stderr } = self.run(&[&["get"], arguments, &["-o", "json"], flags].concat())?;
        if succeeded {
            return Ok(Answer::Objects(stdout));
        }
        if stderr.contains("the server doesn't have a resource type") {
            Ok(Answer::UnknownKind(stderr))
        } else if stderr.contains(FORBIDDEN) {
            Ok(Answer::Forbidden(stderr))
        } else {
            Err(failed(arguments, &stderr))
        }
    }

    /// Returns the cluster's version of Kubernetes, if kubectl says it.
    pub(crate) fn server_version(self) -> Result<Option<KubeVersion>, Failure> {
        let output = self.run(&["version", "-o", "json"])?;
        let versions: Option<Value> = serde_json::from_str(&output.stdout).ok();
        let version = versions.as_ref().and_then(|versions| versions.pointer("/serverVersion/gitVersion")?.as_str());
        Ok(version.and_then(KubeVersion::parse))
    }

    /// Returns the namespace of the context, if it has one.
    pub(crate) fn namespace(self) -> Option<String> {
        let output = self.run(&["config", "view", "--minify", "-o", "json"]).ok()?;
        let config: Value = serde_json::from_str(&output.stdout).ok()?;
        config["contexts"][0]["context"]["namespace"].as_str().map(str::to_owned)
    }

    /// Fails if a variable of Helm names another context or namespace, and no flag decides.
    pub(crate) fn check_target(self, namespace_flag: Option<&str>, namespace: &str) -> Result<(), Failure> {
        let context = || {
            let output = self.run(&["config", "current-context"]).ok()?;
            output.succeeded.then(|| output.stdout.trim().to_owned())
        };
        helm_variables::check_target(self.0, context, namespace_flag, namespace)
    }

    fn run(self, arguments: &[&str]) -> Result<Output, Failure> {
        let mut command = Command::new("kubectl");
        command.args(arguments);
        if let Some(context) = &self.0.context {
            command.arg("--context").arg(context);
        }
        if let Some(file) = &self.0.kubeconfig {
            command.arg("--kubeconfig").arg(file);
        }
        output_of(&mut command, arguments, MAX_SILENCE)
    }
}

/// Returns the failure of `kubectl get` with these arguments.
pub(crate) fn failed(arguments: &[&str], errors: &str) -> Failure {
    Failure::new(format!("kubectl get {} failed: {}", arguments.join(" "), errors.trim()))
}

struct Output {
    succeeded: bool,
    stdout: String,
    stderr: String,
}

/// Runs kubectl to its end, and kills it if it prints nothing for too long. `arguments` are for the message.
fn output_of(command: &mut Command, arguments: &[&str], max_silence: Duration) -> Result<Output, Failure> {
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let failed = |error| Failure::io("run", Path::new("kubectl"), &error);
    let mut child = command.spawn().map_err(failed)?;
    let (sender, receiver) = mpsc::channel();
    read_in_background(0, child.stdout.take(), sender.clone());
    read_in_background(1, child.stderr.take(), sender);
    let mut texts = [Vec::new(), Vec::new()];
    loop {
        match receiver.recv_timeout(max_silence) {
            Ok((stream, bytes)) => texts[stream].extend(bytes),
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => {
                let _ = child.kill(); // it may have exited just now
                let (line, seconds) = (arguments.join(" "), max_silence.as_secs());
                let message = format!("kubectl {line} printed nothing for {seconds} seconds. Try it by itself");
                return Err(Failure::new(message));
            }
        }
    }
    let succeeded = child.wait().map_err(failed)?.success();
    let [stdout, stderr] = texts.map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
    Ok(Output { succeeded, stdout, stderr })
}

/// Sends what a stream contains. The thread ends with the stream.
fn read_in_background(number: usize, stream: Option<impl Read + Send + 'static>, sender: Sender<(usize, Vec<u8>)>) {
    let Some(mut stream) = stream else { return };
    thread::spawn(move || {
        let mut buffer = vec![0; 1 << 16];
        while let Ok(count @ 1..) = stream.read(&mut buffer) {
            if sender.send((number, buffer[..count].to_vec())).is_err() {
                break;
            }
        }
    });
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_program_that_prints_nothing_is_stopped() {
        let failure = output_of(Command::new("sleep").arg("100"), &["get"], Duration::from_secs(2)).err().unwrap();
        let message = failure.to_string();
        assert!(message.contains("kubectl get printed nothing for 2 seconds. Try it by itself"), "{message}");
    }
}
