//! The namespace of one release, with its Secrets and a folder for commands.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;
use std::{fmt, fs};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::drill::credentials::{CLIENT_SERVICE, Credentials};
use crate::drill::kubernetes::api::{Api, Proxy};
use crate::drill::kubernetes::program;
use crate::drill::{Failure, Outcome};
use crate::programs;

/// A namespace. It is deleted when it is dropped.
pub struct Namespace {
    pub name: String,
    pub credentials: Credentials,
    folder: TempDir,
    api: Api,
    _proxy: Proxy,
}

impl Namespace {
    /// Creates it with the Secrets that generated and listed values name: users, and `tls-one` and `tls-two` from two CAs.
    pub fn create(name: String) -> Outcome<Self> {
        // Whatever is generated, no pod gets the node's files or network.
        let namespace = Self::empty(name, "baseline")?;
        let mut secrets = namespace.credentials.secrets(&[certificate("tls-one")])?;
        secrets.push(Credentials::make(&namespace.name)?.issue(&certificate("tls-two"), false)?);
        namespace.send("create", &secrets)?;
        Ok(namespace)
    }

    /// Creates it without Secrets, and with a level of the Pod Security Standards.
    pub fn empty(name: String, level: &str) -> Outcome<Self> {
        let labels = json!({ "pod-security.kubernetes.io/enforce": level });
        let object = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name, "labels": labels } });
        let (credentials, folder, (proxy, api)) = (Credentials::make(&name)?, tempfile::tempdir()?, Proxy::start()?);
        program::run(&["kubectl", "create", "-f", "-"], &object.to_string(), LIMIT)?;
        Ok(Self { name, credentials, folder, api, _proxy: proxy })
    }

    /// Gives objects to a command of kubectl, such as `create`.
    pub fn send(&self, verb: &str, objects: &[Value]) -> Outcome {
        let list = json!({ "apiVersion": "v1", "kind": "List", "items": objects });
        program::run(&["kubectl", verb, "-n", &self.name, "-f", "-"], &list.to_string(), LIMIT).map(drop)
    }

    pub fn path(&self, file: &str) -> PathBuf {
        self.folder.path().join(file)
    }

    /// Writes values into a file of its folder, with a small CPU request: many releases share one node.
    pub fn write_values(&self, file: &str, mut values: Value) -> Outcome {
        values["resources"]["requests"]["cpu"] = json!("10m");
        fs::write(self.path(file), values.to_string()).map_err(Failure::from)
    }

    /// Returns a command that runs in its folder, finds `rqchart`, and has `$NAMESPACE` and the user of rqlite.
    pub fn command(&self, program: &str) -> Command {
        let mut command = programs::command(program, self.folder.path());
        command.env("NAMESPACE", &self.name).env("RQLITE_LOGIN", Credentials::user());
        command.env("TMPDIR", self.folder.path()).stdin(Stdio::null());
        command
    }

    pub fn kubectl(&self, arguments: &[&str]) -> Outcome<String> {
        program::run(&[&["kubectl", "-n", &self.name], arguments].concat(), "", LIMIT)
    }

    pub fn apply(&self, file: &Path) -> Outcome {
        self.kubectl(&["apply", "-f", &file.to_string_lossy()]).map(drop)
    }

    /// Returns all objects of a resource, such as `pods`. That costs much less than kubectl.
    pub fn list(&self, resource: &str) -> Outcome<Vec<Value>> {
        let group = if resource == "statefulsets" { "apis/apps" } else { "api" };
        let mut list = self.api.get(&format!("/{group}/v1/namespaces/{}/{resource}", self.name))?;
        Ok(serde_json::from_value(list["items"].take())?)
    }

    /// Returns the names of all pods and claims.
    pub fn pods_and_claims(&self) -> Outcome<BTreeSet<String>> {
        let objects = [self.list("pods")?, self.list("persistentvolumeclaims")?].concat();
        Ok(objects.iter().map(|object| text(object, "/metadata/name").to_owned()).collect())
    }

    /// Returns a text that changes when somebody creates, edits or deletes an object.
    pub fn versions(&self) -> Outcome<String> {
        let kinds = "all,configmaps,secrets,serviceaccounts,networkpolicies,poddisruptionbudgets";
        let fields = "{.metadata.uid}{.metadata.generation}{.metadata.labels}{.metadata.annotations}";
        self.kubectl(&["get", kinds, "-o", &format!("jsonpath={{range .items[*]}}{fields}{{end}}")])
    }
}

impl fmt::Display for Namespace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl Drop for Namespace {
    fn drop(&mut self) {
        if let Err(failure) = self.kubectl(&["delete", "namespace", &self.name, "--wait=false"]) {
            eprintln!("{failure}");
        }
    }
}

/// The limit for one kubectl command.
const LIMIT: Duration = Duration::from_secs(120);

/// Returns a Certificate for all names that generated values give to pods. [`Credentials`] adds them for the real namespace.
pub fn certificate(secret: &str) -> Value {
    let services = ["rqdb-headless", "rqdb-readers-headless", "other-headless", "other-readers-headless"];
    let mut names = services.map(|service| format!("*.{service}.default.svc.cluster.local")).to_vec();
    names.push(CLIENT_SERVICE.to_owned());
    json!({ "spec": { "secretName": secret, "dnsNames": names, "issuerRef": {}, "privateKey": {} } })
}

/// Returns the text at a JSON pointer, or an empty one.
pub fn text<'a>(object: &'a Value, pointer: &str) -> &'a str {
    object.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}
