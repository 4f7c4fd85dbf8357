//! Chooses the context that kubectl would use, or none.
//!
//! kubectl uses the cluster of its own pod if `$KUBECONFIG` names only missing or empty files. That is refused here: a CI job would
//! change the cluster that runs it.

#![expect(clippy::disallowed_methods, reason = "a kubeconfig names files")]

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hyper::Uri;
use kube::config::{Kubeconfig, KubeconfigError};
use rqchart::internal::decode;
use rqchart::internal::views::named;
use serde_json::{Value, json};

use crate::error::{Error, Result};

/// A cluster and a user, with the field names of a kubeconfig.
#[derive(Clone)]
pub(super) struct Context {
    /// `None` for the service account of this pod.
    pub(super) name: Option<String>,
    /// The file that the caller has named.
    pub(super) file: Option<PathBuf>,
    pub(super) server: Uri,
    pub(super) namespace: String,
    pub(super) cluster: Value,
    pub(super) user: Value,
}

impl Context {
    /// Reads the user again, because a login may have changed it. The server never changes during a run.
    pub(super) fn with_current_user(&self) -> Self {
        let now = self.name.as_deref().and_then(|name| choose(self.file.as_deref(), Some(name)).ok());
        let user = now.filter(|now| now.cluster == self.cluster).map_or_else(|| self.user.clone(), |now| now.user);
        Self { user, ..self.clone() }
    }
}

pub(super) fn choose(file: Option<&Path>, name: Option<&str>) -> Result<Context> {
    let (file, name) = (file.filter(|file| !file.as_os_str().is_empty()), name.filter(|name| !name.is_empty()));
    let variable = env::var_os("KUBECONFIG").filter(|paths| !paths.is_empty());
    let paths: Vec<_> = match (file, &variable) {
        (Some(file), _) => vec![file.to_owned()],
        (None, Some(paths)) => env::split_paths(paths).collect(),
        (None, None) => env::home_dir().map(|home| home.join(".kube").join("config")).into_iter().collect(),
    };
    let files = paths.iter().filter_map(|path| read(path).transpose()).collect::<Result<Vec<_>>>()?;
    if files.is_empty() {
        let paths: Vec<_> = paths.iter().map(|path| path.display().to_string()).collect();
        let hint = if variable.is_some() && file.is_none() {
            "Correct or unset $KUBECONFIG"
        } else {
            "Name one with --kubeconfig"
        };
        let is_default = file.is_none() && variable.is_none() && name.is_none();
        return is_default
            .then(in_cluster)
            .flatten()
            .ok_or_else(|| unusable(format!("there is no file {}. {hint}", paths.join(" or "))));
    }
    // The first file that has a name or a current context wins.
    let find = |kind: &str, name: &str| {
        let entry = files.iter().map(|file| named(&file[format!("{kind}s")], name)).find(|entry| entry.is_object());
        entry
            .map(|entry| without_empty(entry[kind].clone()))
            .ok_or_else(|| unusable(format!("it has no {kind} {name:?}")))
    };
    let name =
        name.or_else(|| files.iter().filter_map(|file| file["current-context"].as_str()).find(|name| !name.is_empty()));
    let name = name.ok_or_else(|| unusable("it has no current context. Name one with --context"))?;
    let context = find("context", name)?;
    let [cluster, user] = ["cluster", "user"].map(|kind| find(kind, context[kind].as_str().unwrap_or_default()));
    let cluster = cluster?;
    let server = cluster["server"].as_str().and_then(|url| url.parse::<Uri>().ok());
    let server = server.filter(|url| matches!(url.scheme_str(), Some("http" | "https")) && url.query().is_none());
    Ok(Context {
        name: Some(name.to_owned()),
        file: file.map(Path::to_owned),
        server: server.ok_or_else(|| {
            unusable(format!("the server of the context {name:?} must be a URL such as https://HOST:6443"))
        })?,
        namespace: context["namespace"].as_str().unwrap_or("default").to_owned(),
        cluster,
        user: user.unwrap_or_else(|_| json!({})),
    })
}

/// Returns `None` if the file doesn't exist.
fn read(path: &Path) -> Result<Option<Value>> {
    // kube panics for half a character of UTF-16. A pipe can be read only once.
    if path.is_file() && fs::read(path).is_ok_and(|bytes| decode(&bytes).is_err()) {
        return Err(unusable(format!("{} is not UTF-8 text. Save it as UTF-8", path.display())));
    }
    match Kubeconfig::read_from(path) {
        Ok(file) => Ok(Some(json!(file))),
        Err(KubeconfigError::ReadConfig(error, _)) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(KubeconfigError::ReadConfig(error, _)) => Err(Error::file("read the kubeconfig", path, error)),
        // The other lines and the causes of a syntax error can quote the file, with its keys.
        Err(error) => {
            Err(unusable(format!("{}: {}", path.display(), error.to_string().lines().next().unwrap_or_default())))
        }
    }
}

fn in_cluster() -> Option<Context> {
    let config = kube::Config::incluster().ok()?;
    Some(Context {
        name: None,
        file: None,
        server: config.cluster_url,
        namespace: config.default_namespace,
        cluster: json!({ "certificate-authority": config.root_cert_file }),
        user: json!({ "tokenFile": config.auth_info.token_file }),
    })
}

/// For kubectl, an empty text is the same as no field. kube has turned an empty path into the kubeconfig's folder.
fn without_empty(entry: Value) -> Value {
    const PATHS: [&str; 4] = ["certificate-authority", "client-certificate", "client-key", "tokenFile"];
    let is_empty =
        |key: &str, text: &str| text.is_empty() || PATHS.contains(&key) && text.ends_with(std::path::is_separator);
    let Value::Object(mut fields) = entry else { return json!({}) };
    fields.retain(|key, value| !value.as_str().is_some_and(|text| is_empty(key, text)));
    fields.into()
}

/// Returns the content of a field that names a file, or that has base64 in `NAME-data`.
pub(super) fn content(entry: &Value, name: &str) -> Result<Option<Vec<u8>>> {
    if let Some(data) = entry[format!("{name}-data")].as_str() {
        let decoded = STANDARD.decode(data.replace(char::is_whitespace, ""));
        return decoded.map(Some).map_err(|_| unusable(format!("{name}-data isn't base64")));
    }
    let read =
        |path: &str| fs::read(path).map_err(|error| Error::file(&format!("read the {name}"), path.as_ref(), error));
    entry[name].as_str().map(read).transpose()
}

pub(super) fn unusable(reason: impl std::fmt::Display) -> Error {
    Error::failed(format!("cannot use the kubeconfig: {reason}"))
}
