//! A real Kubernetes API server for one test: `kube-apiserver` with `etcd`, on loopback.
//!
//! It has no controllers and no nodes. It validates and stores objects, but no pod starts and no namespace finishes its deletion.
//! With `RQCHART_CLUSTER_TESTS=1`, tests use the cluster of `$KUBECONFIG` instead.

use std::env;
use std::ffi::OsStr;
use std::fs::{self, File, Permissions};
use std::io::Write as _;
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rcgen::KeyPair;
use rqchart_core::release::KubeVersion;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::drill::kubernetes;
use crate::programs;
use crate::proxy::Proxy;
use crate::rqlited::{Process, reserve_port, wait};

/// The time between two requests to a server that is starting. More kubectl processes would only slow it down.
const PAUSE: Duration = Duration::from_millis(500);

/// A default storage class, as nearly every cluster has one. Without it, a claim's class stays empty and may still be set later.
const STORAGE_CLASS: &str = "
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: standard, annotations: { storageclass.kubernetes.io/is-default-class: 'true' } }
provisioner: example.com/none
";

/// An API server that a test may change.
#[derive(Debug)]
pub struct ApiServer {
    kubectl: PathBuf,
    /// `None` for the user's cluster.
    local: Option<Local>,
}

/// The processes and files of a server. They are dropped in this order.
#[derive(Debug)]
struct Local {
    _processes: [Process; 2],
    folder: TempDir,
}

impl ApiServer {
    /// Starts an empty server and waits until it is ready. It stops when it is dropped, or when the calling thread ends.
    ///
    /// # Errors
    /// When a program is missing, with the reason for skipping a test. A server that doesn't start is a panic.
    pub fn start() -> Result<Self, String> {
        if kubernetes::missing_cluster().is_none() {
            return Ok(Self { kubectl: "kubectl".into(), local: None });
        }
        Self::start_local()
    }

    /// Starts an empty server, also if there is a cluster.
    pub fn start_local() -> Result<Self, String> {
        let api_server = programs::find("KUBE_APISERVER", "kube-apiserver")?;
        let (etcd, kubectl) = (programs::find("ETCD", "etcd")?, programs::find("KUBECTL", "kubectl")?);
        let server = Self { kubectl, local: Some(Local::start(&api_server, &etcd)) };
        // The server creates this namespace shortly after it is ready.
        for path in ["/readyz", "/api/v1/namespaces/default"] {
            let ask = || server.kubectl(&format!("get --raw={path}"), "");
            wait("ready", || ask().inspect_err(|_| sleep(PAUSE)).is_ok(), || format!("{:?}", ask()));
        }
        server.kubectl("create -f -", STORAGE_CLASS).unwrap();
        Ok(server)
    }

    /// Makes a command for a client such as Helm. It knows only this server.
    pub fn client(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        if let Some(Local { folder, .. }) = &self.local {
            // Such variables override a kubeconfig: HELM_KUBEAPISERVER, HELM_DRIVER, KUBERNETES_MASTER.
            let is_setting = |name: &str| name.starts_with("HELM_") || name.starts_with("KUBE");
            for (name, _) in env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_setting)) {
                command.env_remove(name);
            }
            command.env("KUBECONFIG", folder.path().join("kubeconfig"));
            command.env("KUBECACHEDIR", folder.path().join("cache")).env("KUBERC", "off");
        }
        command
    }

    /// Starts a bad connection to this server.
    pub fn proxy(&self, namespace: &str) -> Proxy {
        Proxy::start(self.client(&self.kubectl), namespace)
    }

    /// Runs kubectl with arguments that spaces separate, and with standard input.
    ///
    /// # Errors
    /// When it fails, with its error message.
    pub fn kubectl(&self, arguments: &str, input: &str) -> Result<String, String> {
        let mut command = self.client(&self.kubectl);
        command.args(arguments.split(' ')).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().unwrap();
        child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
        let output = child.wait_with_output().unwrap();
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
        if output.status.success() { Ok(text(&output.stdout)) } else { Err(text(&output.stderr)) }
    }

    /// Returns the JSON answer for a path of the API.
    pub fn get(&self, path: &str) -> Value {
        self.kubectl(&format!("get --raw={path}"), "").unwrap().parse().unwrap()
    }

    /// Returns the server's version.
    pub fn version(&self) -> KubeVersion {
        KubeVersion::parse(self.get("/version")["gitVersion"].as_str().unwrap()).unwrap()
    }
}

impl Local {
    /// Starts both programs, and waits until the server's port is open.
    fn start(api_server: &Path, etcd: &Path) -> Self {
        let folder = tempfile::Builder::new().permissions(Permissions::from_mode(0o700)).tempdir().unwrap();
        let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
        let (address, store, peer) = (reserve_port(), reserve_port(), reserve_port());
        let key = KeyPair::generate().unwrap();
        // Another key serves as a random number.
        let token = BASE64_STANDARD.encode(KeyPair::generate().unwrap().public_key_raw());
        write("accounts.key", &key.serialize_pem());
        write("accounts.pub", &key.public_key_pem());
        write("tokens.csv", &format!("{token},admin,admin,system:masters\n"));
        let cluster = json!({ "server": format!("https://{address}"), "certificate-authority": "tls/apiserver.crt" });
        let kubeconfig = json!({
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{ "name": "test", "cluster": cluster }],
            "users": [{ "name": "admin", "user": { "token": token } }],
            "contexts": [{ "name": "test", "context": { "cluster": "test", "user": "admin" } }],
            "current-context": "test",
        });
        write("kubeconfig", &kubeconfig.to_string());
        let etcd_flags = format!(
            "--data-dir=etcd --unsafe-no-fsync --listen-client-urls=http://{store} --advertise-client-urls=http://{store} \
             --listen-peer-urls=http://{peer} --initial-advertise-peer-urls=http://{peer} --initial-cluster=default=http://{peer}"
        );
        // The Service `kubernetes` can't have an endpoint on loopback, so nothing may maintain one.
        let server_flags = format!(
            "--etcd-servers=http://{store} --bind-address=127.0.0.1 --secure-port={} --cert-dir=tls \
             --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/16 \
             --token-auth-file=tokens.csv --authorization-mode=RBAC --allow-privileged --service-account-issuer=test \
             --service-account-key-file=accounts.pub --service-account-signing-key-file=accounts.key",
            address.port()
        );
        let etcd = spawn(etcd, &etcd_flags, folder.path(), "etcd.log");
        let mut processes = [spawn(api_server, &server_flags, folder.path(), "server.log"), etcd];
        let logs =
            || ["etcd.log", "server.log"].map(|name| fs::read_to_string(folder.path().join(name)).unwrap()).concat();
        let is_listening = || {
            let is_running = processes.iter_mut().all(|process| process.0.try_wait().unwrap().is_none());
            assert!(is_running, "etcd or kube-apiserver has exited:\n{}", logs());
            TcpStream::connect(address).is_ok()
        };
        wait("listening", is_listening, logs);
        Self { _processes: processes, folder }
    }
}

/// Starts a program in a folder. With `setpriv`, the kernel also ends it if the test program is killed.
fn spawn(program: &Path, flags: &str, folder: &Path, log: &str) -> Process {
    let program = std::path::absolute(program).unwrap();
    let mut command = Command::new(&program);
    if let Some(setpriv) = programs::on_path("setpriv") {
        command = Command::new(setpriv);
        command.arg("--pdeathsig=KILL").arg(program);
    }
    command.args(flags.split(' ')).current_dir(folder).env_clear();
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(File::create(folder.join(log)).unwrap());
    Process(command.spawn().unwrap())
}
