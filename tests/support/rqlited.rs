//! A real `rqlited` on loopback, without a cluster.

use std::fs;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::drill::http::{Client, Request};
use crate::programs;
use crate::skip::or_skip;

/// The limit for one answer.
pub const TIMEOUT: Duration = Duration::from_secs(3);

/// The limit for anything that a process on a busy machine does in the end.
pub const PATIENCE: Duration = Duration::from_secs(60);

/// A process that is killed when this is dropped.
#[derive(Debug)]
pub struct Process(pub Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// One running `rqlited`, with a folder of files for it.
#[derive(Debug)]
pub struct Rqlited {
    process: Process,
    command: Command,
    /// Where it answers HTTP.
    pub address: SocketAddr,
    /// Where it speaks Raft.
    pub raft: SocketAddr,
    folder: TempDir,
}

impl Rqlited {
    /// Starts `rqlited` with the files of these Secrets and these options. `@` in an option stands for the folder of the files.
    /// Returns `None`, and skips the test, if there is no `rqlited`.
    pub fn start(secrets: &[Value], options: &[&str]) -> Option<Self> {
        Self::start_with(secrets, options, &[])
    }

    /// The same as [`Rqlited::start`], with environment variables. It gets no others.
    pub fn start_with(secrets: &[Value], options: &[&str], variables: &[(&str, &str)]) -> Option<Self> {
        let rqlited = or_skip(programs::find("RQLITED", "rqlited"))?;
        let folder = TempDir::new().unwrap();
        for secret in secrets {
            for (name, content) in secret["stringData"].as_object().unwrap() {
                fs::write(folder.path().join(name), content.as_str().unwrap()).unwrap();
            }
        }
        let (address, raft) = (reserve_port(), reserve_port());
        let mut command = Command::new(rqlited);
        let process = command
            .args([format!("-http-addr={address}"), format!("-raft-addr={raft}")])
            .args(options.iter().map(|option| option.replace('@', &folder.path().display().to_string())))
            .arg(folder.path().join("data"))
            .env_clear()
            .env("TMPDIR", folder.path())
            .env("AWS_EC2_METADATA_DISABLED", "true") // otherwise it looks for credentials on the network
            .envs(variables.iter().copied())
            .stdout(Stdio::null())
            .stderr(fs::File::create(folder.path().join("log")).unwrap())
            .spawn()
            .unwrap();
        Some(Self { process: Process(process), command, address, raft, folder })
    }

    /// Kills it, and starts it again with its data.
    pub fn restart(&mut self) {
        self.process.0.kill().unwrap();
        self.process.0.wait().unwrap();
        self.process = Process(self.command.spawn().unwrap());
    }

    /// Sends it a signal, for example to freeze it.
    pub fn signal(&self, signal: Signal) {
        kill_process(Pid::from_child(&self.process.0), signal).unwrap();
    }

    /// Returns the folder of its files.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Returns the HTTP status of an answer, or `None` if there is no answer.
    pub fn status(&self, client: &Client, request: &Request<'_>) -> Option<u16> {
        client.send(self.address, request).ok().map(|response| response.status)
    }

    /// Waits until `/readyz` tells this client that there is a leader.
    pub fn wait_ready(&self, client: &Client) {
        let is_ready = || self.status(client, &Request::get("/readyz", TIMEOUT)) == Some(200);
        wait("ready", is_ready, || self.log());
    }

    /// Waits until it exits by itself.
    pub fn wait_exit(&mut self) -> ExitStatus {
        wait("exited", || self.process.0.try_wait().unwrap().is_some(), String::new);
        self.process.0.wait().unwrap()
    }

    /// Executes a statement, without TLS and without a user.
    pub fn execute(&self, statement: &str) {
        let body = json!([statement]).to_string();
        let answer = Client::PLAIN.send(self.address, &Request::post("/db/execute", &body, TIMEOUT)).unwrap();
        assert!(answer.status == 200 && !answer.body.contains("error"), "{}", answer.body);
    }

    /// Counts the rows of table `t`. Returns `None` if there is no such table.
    pub fn count_rows(&self) -> Option<u64> {
        let count = Request::get("/db/query?q=SELECT%20count(*)%20FROM%20t", TIMEOUT);
        let answer: Value = serde_json::from_str(&Client::PLAIN.send(self.address, &count).ok()?.body).unwrap();
        answer["results"][0]["values"][0][0].as_u64()
    }

    /// Returns what it has logged so far.
    pub fn log(&self) -> String {
        fs::read_to_string(self.folder.path().join("log")).unwrap_or_default()
    }
}

/// Waits until a condition holds. Panics with the details after [`PATIENCE`].
pub fn wait(condition: &str, mut holds: impl FnMut() -> bool, details: impl Fn() -> String) {
    let deadline = Instant::now() + PATIENCE;
    while !holds() {
        assert!(Instant::now() < deadline, "not {condition} within {PATIENCE:?}: {}", details());
        sleep(Duration::from_millis(50));
    }
}

/// Returns an address on loopback that a program can listen on, and that no other program gets meanwhile.
///
/// The kernel gives a port to nobody for a minute after a connection to it was closed by this side (`TIME_WAIT`), except to a
/// program that names the port and sets `SO_REUSEADDR`, as servers in Go, Python and Rust do.
pub fn reserve_port() -> SocketAddr {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let address = listener.local_addr().unwrap();
    let client = TcpStream::connect(address).unwrap();
    let (server, _) = listener.accept().unwrap();
    drop(server); // first, so that this side waits
    drop(client);
    address
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reserved_port_is_not_given_to_others() {
        let reserved: Vec<_> = (0..20).map(|_| reserve_port()).collect();
        for _ in 0..20_000 {
            let other = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap();
            assert!(!reserved.contains(&other), "{other}");
        }
        for address in reserved {
            TcpListener::bind(address).unwrap();
        }
    }
}
