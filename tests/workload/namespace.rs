//! The namespace of one release, with the Secrets that generated values name.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};

use crate::drill::Outcome;
use crate::drill::credentials::{CLIENT_SERVICE, Credentials};
use crate::drill::kubernetes::api::Api;
use crate::drill::kubernetes::program;

/// A namespace. It is deleted when it is dropped.
pub struct Namespace {
    pub name: String,
    pub credentials: Credentials,
    api: Api,
}

impl Namespace {
    pub fn create(api: Api, name: String) -> Outcome<Self> {
        // Whatever is generated, no pod gets the node's files or network.
        let labels = json!({ "pod-security.kubernetes.io/enforce": "baseline" });
        let object = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name, "labels": labels } });
        let credentials = Credentials::make(&name)?;
        program::run(&["kubectl", "create", "-f", "-"], &object.to_string(), LIMIT)?;
        let namespace = Self { name, credentials, api };
        let mut secrets = namespace.credentials.secrets(&[certificate("tls-one")])?;
        secrets.extend(Credentials::make(&namespace.name)?.secrets(&[certificate("tls-two")])?.pop());
        let list = json!({ "apiVersion": "v1", "kind": "List", "items": secrets });
        program::run(&["kubectl", "create", "-n", &namespace.name, "-f", "-"], &list.to_string(), LIMIT)?;
        Ok(namespace)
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
fn certificate(secret: &str) -> Value {
    let services = ["rqdb-headless", "rqdb-readers-headless", "other-headless", "other-readers-headless"];
    let mut names = services.map(|service| format!("*.{service}.default.svc.cluster.local")).to_vec();
    names.push(CLIENT_SERVICE.to_owned());
    json!({ "spec": { "secretName": secret, "dnsNames": names, "issuerRef": {}, "privateKey": {} } })
}

/// Returns the text at a JSON pointer, or an empty one.
pub fn text<'a>(object: &'a Value, pointer: &str) -> &'a str {
    object.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}
