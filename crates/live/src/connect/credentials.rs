//! Gets the token or the certificate of a kubeconfig's user.

use std::io::{self, IsTerminal as _};
use std::process::{Command, Stdio};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use k8s_openapi::jiff::Timestamp;
use rqchart::internal::views::{items, named};
use serde_json::{Value, json};

use super::kubeconfig::{Context, content, unusable};
use crate::connect::pem;
use crate::error::{Error, Result};

/// How often kubectl reads a token file.
const TOKEN_FILE: Duration = Duration::from_mins(1);

pub(super) struct Credentials {
    pub(super) token: Option<String>,
    /// A certificate and its key, as PEM.
    pub(super) identity: Option<(Vec<u8>, Vec<u8>)>,
    /// When to get new ones.
    pub(super) expires: Option<Timestamp>,
}

pub(super) fn get(context: &Context) -> Result<Credentials> {
    let user = &context.user;
    let text = |value: &Value| value.as_str().filter(|text| !text.is_empty()).map(str::to_owned);
    let mut token = text(&user["token"]).or_else(|| text(&oidc(user)?["id-token"]));
    let mut identity = content(user, "client-certificate")?.zip(content(user, "client-key")?);
    let mut expires = None;
    match content(user, "tokenFile") {
        Ok(Some(file)) => {
            (token, expires) = (Some(String::from_utf8_lossy(&file).into_owned()), Some(Timestamp::now() + TOKEN_FILE));
        }
        Err(error) if token.is_none() => return Err(error),
        _ => {}
    }
    if user["exec"].is_object() && token.is_none() && user["username"].is_null() {
        let status = run_plugin(&user["exec"], &context.cluster)?;
        let [certificate, key] =
            ["clientCertificateData", "clientKeyData"].map(|key| text(&status[key]).map(String::into_bytes));
        (token, identity) = (text(&status["token"]), certificate.zip(key).or(identity));
        expires = text(&status["expirationTimestamp"]).and_then(|time| time.parse().ok());
    }
    let expires = identity.iter().flat_map(|(certificate, _)| pem::expiry(certificate).take(1)).chain(expires).min();
    Ok(Credentials { token, identity, expires })
}

/// Returns the `status` of the plugin's answer. No message has its output, which may contain a token.
fn run_plugin(plugin: &Value, cluster: &Value) -> Result<Value> {
    let program = plugin["command"].as_str().ok_or_else(|| unusable("exec has no command"))?;
    let is_interactive = plugin["interactiveMode"] != "Never" && io::stdin().is_terminal();
    let mut request = json!({ "apiVersion": plugin["apiVersion"], "kind": "ExecCredential", "spec": { "interactive": is_interactive } });
    if plugin["provideClusterInfo"] == true {
        request["spec"]["cluster"] = cluster_info(cluster)?;
    }
    let mut command = Command::new(program);
    command.args(items(&plugin["args"]).filter_map(Value::as_str));
    command.envs(items(&plugin["env"]).filter_map(|it| it["name"].as_str().zip(it["value"].as_str())));
    command.env("KUBERNETES_EXEC_INFO", request.to_string()).stderr(Stdio::inherit());
    let output =
        command.stdin(if is_interactive { Stdio::inherit() } else { Stdio::null() }).output().map_err(|error| {
            let hint = plugin["installHint"]
                .as_str()
                .filter(|hint| !hint.is_empty())
                .unwrap_or("Install it, or correct its path");
            Error::cannot(&format!("run {program}, the exec plugin of the kubeconfig"), error).and(hint.trim())
        })?;
    if !output.status.success() {
        return Err(unusable(format!("its exec plugin {program} has failed ({})", output.status)));
    }
    let answer: Value = serde_yaml::from_slice(&output.stdout).unwrap_or_default();
    answer
        .get("status")
        .cloned()
        .ok_or_else(|| unusable(format!("its exec plugin {program} has printed no ExecCredential")))
}

fn cluster_info(cluster: &Value) -> Result<Value> {
    let mut info = json!({ "config": named(&cluster["extensions"], "client.authentication.k8s.io/exec")["extension"] });
    for field in ["server", "tls-server-name", "insecure-skip-tls-verify", "proxy-url"] {
        if let Some(value) = cluster.get(field) {
            info[field] = value.clone();
        }
    }
    if let Some(authority) = content(cluster, "certificate-authority")? {
        info["certificate-authority-data"] = STANDARD.encode(authority).into();
    }
    Ok(info)
}

/// Returns the settings of the auth provider `oidc`, if the user has it.
pub(super) fn oidc(user: &Value) -> Option<&Value> {
    (user["auth-provider"]["name"] == "oidc").then(|| &user["auth-provider"]["config"])
}

/// Lets kubectl renew an OIDC token. A refresh token may work only once, and only kubectl writes the next one into the kubeconfig.
pub(super) fn refresh_oidc(context: &Context) -> Result<()> {
    let Some(name) = context.name.as_ref().filter(|_| oidc(&context.user).is_some()) else { return Ok(()) };
    let mut command = Command::new("kubectl");
    command.args(["get", "--raw=/version", "--request-timeout=20s", &format!("--context={name}")]);
    if let Some(file) = &context.file {
        command.arg("--kubeconfig").arg(file);
    }
    let advice = "the OIDC token of this context has expired: log in again, or install kubectl, which renews it";
    // The next request shows whether it has worked.
    command
        .stdin(Stdio::null())
        .output()
        .map(drop)
        .map_err(|error| Error::forbidden(advice).with_source(error).into_transport_error())
}
