//! A bad connection to an API server, on loopback.
//!
//! It always cuts connections that are idle for 15 s, and asks for a client certificate that lasts a minute. Each connection carries
//! one request. `kubectl proxy` passes that on, through a socket that only this user can open.

mod certificates;
pub mod controller;
mod mock;
mod requests;
pub mod sockets;

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use serde_json::Value;
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::rqlited::{Process, wait};
use certificates::Authority;
pub use mock::{DATABASE_FILE, MockCluster};

/// How a request fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    Status500,
    ResetBefore,
    /// The server has acted.
    ResetAfter,
    NoAnswer,
}

/// What the proxy does now.
#[derive(Debug, Default)]
pub struct Rules {
    /// Hits the first request of each kind. Except for `NoAnswer`, it hits again after each step that `apply` has stored.
    pub fault: Option<Fault>,
    /// The kinds that have failed so far.
    pub failed: BTreeSet<String>,
    /// How many requests that were.
    pub failures: usize,
    pub bytes_per_second: Option<u32>,
    /// How many bytes have passed, in both directions.
    pub bytes: usize,
    /// Whether open connections break, and new requests get the status 500.
    pub is_down: bool,
    /// From the next forwarded port on, all requests wait so long.
    pub stall: Option<Duration>,
    /// When that wait ends.
    pub stall_end: Option<Instant>,
    /// Whether forwarded ports lead nowhere, as with gVisor.
    pub is_sandboxed: bool,
    /// Whether the StatefulSet in the namespace `default` gets the pods of [`Proxy::pods`].
    pub has_mock_pods: bool,
}

/// It stops when it is dropped.
#[derive(Debug)]
pub struct Proxy {
    rules: Arc<Mutex<Rules>>,
    pods: Arc<Mutex<MockCluster>>,
    _stop: oneshot::Sender<()>,
    _upstream: Process,
    folder: TempDir,
}

impl Proxy {
    /// `kubectl` must know the real server.
    pub fn start(mut kubectl: Command, namespace: &str) -> Self {
        let folder = tempfile::Builder::new().permissions(Permissions::from_mode(0o700)).tempdir().unwrap();
        let socket = folder.path().join("socket");
        kubectl.args(["proxy", "--reject-paths=^$", "--unix-socket"]).arg(&socket);
        let upstream = Process(kubectl.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap());
        wait("kubectl proxy", || socket.exists(), String::new);
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
        let authority = Arc::new(Authority::new(folder.path()));
        fs::write(folder.path().join("kubeconfig"), authority.kubeconfig(listener.local_addr().unwrap(), namespace))
            .unwrap();
        let (rules, (stop, stopped)) = (Arc::default(), oneshot::channel());
        let pods = Arc::default();
        let (shared, mocks) = (Arc::clone(&rules), Arc::clone(&pods));
        std::thread::spawn(move || {
            runtime.block_on(async {
                tokio::select! {
                    () = serve(&listener, &authority, &socket, &shared, &mocks) => {}
                    () = control(&socket, &shared, &mocks) => {}
                    _ = stopped => {}
                }
            });
        });
        Self { rules, pods, _stop: stop, _upstream: upstream, folder }
    }

    pub fn kubeconfig(&self) -> PathBuf {
        self.folder.path().join("kubeconfig")
    }

    pub fn rules(&self) -> MutexGuard<'_, Rules> {
        self.rules.lock().unwrap()
    }

    pub fn pods(&self) -> MutexGuard<'_, MockCluster> {
        self.pods.lock().unwrap()
    }

    /// Lets each kind of request fail once from now on.
    pub fn fail(&self, fault: Fault) {
        *self.rules() = Rules { fault: Some(fault), ..Rules::default() };
    }
}

async fn control(socket: &Path, rules: &Mutex<Rules>, pods: &Mutex<MockCluster>) {
    loop {
        let is_on = rules.lock().unwrap().has_mock_pods;
        let send = async |method: &str, path: &str, body: Value| controller::request(socket, method, path, &body).await;
        if !is_on || controller::reconcile(send, pods).await.is_none() {
            tokio::time::sleep(Duration::from_millis(250)).await;
        }
    }
}

async fn serve(
    listener: &TcpListener,
    authority: &Arc<Authority>,
    socket: &Path,
    rules: &Arc<Mutex<Rules>>,
    pods: &Arc<Mutex<MockCluster>>,
) {
    let (acceptor, mut renewal) = (authority.acceptor(), tokio::time::interval(Duration::from_secs(10)));
    loop {
        tokio::select! {
            _ = renewal.tick() => {
                // On a busy disk, writing the file would hold up all requests.
                let authority = Arc::clone(authority);
                tokio::task::spawn_blocking(move || authority.issue_credentials());
            }
            Ok((stream, _)) = listener.accept() => {
                _ = stream.set_nodelay(true);
                let (handshake, socket, rules) = (acceptor.accept(stream), socket.to_owned(), Arc::clone(rules));
                let pods = Arc::clone(pods);
                tokio::spawn(async move { requests::handle(handshake.await?, &socket, &rules, &pods).await });
            }
        }
    }
}
