//! Finds the login for a registry: in Helm's file, then in Docker's, also through their credential helpers.
//!
//! No message has a part of these files or of a helper's output.

#![expect(clippy::disallowed_methods, reason = "variables and files of the user have the logins")]

use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;
use std::{env, fs, thread};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart::internal::decode_lossy;
use rqchart_core::internal::split_scheme;
use serde_json::Value;

use super::path_variable;

/// Long enough for a person to unlock a keychain.
const HELPER_TIME: Duration = Duration::from_secs(30);
const MAX_HELPER_OUTPUT: u64 = 1 << 20;

/// It has no `Debug`, so that nothing can log it.
pub(super) enum Login {
    /// The user, a colon and the password, in Base64.
    Password(String),
    /// The token service exchanges it for a token.
    IdentityToken(String),
    /// The registry takes it as it is.
    RegistryToken(String),
}

impl Login {
    /// Returns the texts that no message may have.
    pub(super) fn secrets(&self) -> Vec<String> {
        let (Self::Password(text) | Self::IdentityToken(text) | Self::RegistryToken(text)) = self;
        let pair = BASE64_STANDARD.decode(text).ok().and_then(|pair| String::from_utf8(pair).ok());
        let password = pair.and_then(|pair| Some(pair.split_once(':')?.1.to_owned()));
        [text.clone()].into_iter().chain(password).collect()
    }
}

/// The result of a search.
#[derive(Default)]
pub(super) struct Found {
    /// The login, and the file that has led to it.
    pub(super) login: Option<(Login, PathBuf)>,
    /// The files and helpers that have failed. A public chart doesn't need them.
    pub(super) problems: Vec<String>,
}

/// Searches for the login of a repository. It blocks while a helper runs.
pub(super) fn find(host: &str, repository: &str, helm_file: Option<PathBuf>) -> Found {
    let mut found = Found::default();
    for file in helm_file.or_else(usual_helm_file).into_iter().chain(docker_file()) {
        match read(&file).and_then(|config| find_in(&config, host, repository)) {
            Ok(Some(login)) => return Found { login: Some((login, file)), ..found },
            Ok(None) => {}
            Err(problem) => found.problems.push(format!("{}: {problem}", file.display())),
        }
    }
    found
}

fn usual_helm_file() -> Option<PathBuf> {
    let of_system = || match env::consts::OS {
        "windows" => path_variable("APPDATA"),
        "macos" => Some(env::home_dir()?.join("Library/Preferences")),
        _ => Some(env::home_dir()?.join(".config")),
    };
    let folder = || {
        path_variable("HELM_CONFIG_HOME")
            .or_else(|| Some(path_variable("XDG_CONFIG_HOME").or_else(of_system)?.join("helm")))
    };
    path_variable("HELM_REGISTRY_CONFIG").or_else(|| Some(folder()?.join("registry").join("config.json")))
}

fn docker_file() -> Option<PathBuf> {
    Some(path_variable("DOCKER_CONFIG").or_else(|| Some(env::home_dir()?.join(".docker")))?.join("config.json"))
}

fn read(file: &Path) -> Result<Value, String> {
    let bytes = match fs::read(file) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Value::Null),
        result => result.map_err(|error| format!("it can't be read: {}", error.kind()))?,
    };
    match decode_lossy(&bytes).trim() {
        "" => Ok(Value::Null),
        text => serde_json::from_str(text).map_err(|error| format!("line {} isn't valid JSON", error.line())),
    }
}

fn find_in(config: &Value, host: &str, repository: &str) -> Result<Option<Login>, String> {
    let server = if is_docker_hub(host) { "https://index.docker.io/v1/" } else { host };
    let entry = |section: &str| {
        let entries = config[section].as_object()?;
        let rank = |key: &str| Some((matching_path(key, host, repository)?.len(), key == server));
        let ranked = entries.iter().rev().filter_map(|(key, value)| Some((rank(key)?, value)));
        ranked.max_by_key(|(rank, _)| *rank).map(|(_, value)| value)
    };
    let stored = || entry("auths").and_then(stored_login);
    let Some(helper) = text(entry("credHelpers").unwrap_or(&config["credsStore"])) else { return Ok(stored()) };
    match ask_helper(&helper, server) {
        Ok(login) => Ok(login.or_else(stored)),
        Err(problem) => stored().map(Some).ok_or(format!("its helper docker-credential-{helper} {problem}")),
    }
}

pub(super) fn is_docker_hub(host: &str) -> bool {
    ["docker.io", "index.docker.io", "registry-1.docker.io"].contains(&host)
}

/// Returns the path of a key that is for a repository. That of a whole host is empty.
fn matching_path<'a>(key: &'a str, host: &str, repository: &str) -> Option<&'a str> {
    let (scheme, address) = split_scheme(key);
    let address = address.trim_end_matches('/');
    let (named, path) = address.split_once('/').unwrap_or((address, ""));
    if !(named.eq_ignore_ascii_case(host) || is_docker_hub(named) && is_docker_hub(host)) {
        return None;
    }
    // Older programs have written a URL of the API as the key.
    if scheme.is_some() || ["", "v1", "v2"].contains(&path) {
        return Some("");
    }
    format!("{repository}/").starts_with(&format!("{path}/")).then_some(path)
}

fn text(value: &Value) -> Option<String> {
    value.as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

fn password(user: &Value, password: &Value) -> Option<Login> {
    Some(Login::Password(BASE64_STANDARD.encode(format!("{}:{}", text(user)?, text(password)?))))
}

fn stored_login(entry: &Value) -> Option<Login> {
    (text(&entry["registrytoken"]).map(Login::RegistryToken))
        .or_else(|| text(&entry["identitytoken"]).map(Login::IdentityToken))
        .or_else(|| text(&entry["auth"]).map(|lines| Login::Password(lines.split_whitespace().collect())))
        .or_else(|| password(&entry["username"], &entry["password"]))
}

/// The error follows the helper's name in a sentence.
fn ask_helper(name: &str, server: &str) -> Result<Option<Login>, String> {
    let output = run_helper(name, server)?;
    if String::from_utf8_lossy(&output).contains("credentials not found") {
        return Ok(None);
    }
    let answer: Value = serde_json::from_slice(&output).map_err(|_| "has failed")?;
    if answer["Username"] == "<token>" {
        return Ok(text(&answer["Secret"]).map(Login::IdentityToken));
    }
    Ok(password(&answer["Username"], &answer["Secret"]))
}

fn run_helper(name: &str, server: &str) -> Result<Vec<u8>, String> {
    let mut command = Command::new(format!("docker-credential-{name}"));
    command.arg("get").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut helper = command.spawn().map_err(|error| format!("can't be started: {}", error.kind()))?;
    // A helper that has exited already is judged by its output.
    _ = helper.stdin.take().expect("it is a pipe").write_all(server.as_bytes());
    let (stdout, (sender, receiver)) = (helper.stdout.take().expect("it is a pipe"), mpsc::channel());
    thread::spawn(move || {
        let mut output = Vec::new();
        _ = stdout.take(MAX_HELPER_OUTPUT).read_to_end(&mut output);
        _ = sender.send(output);
    });
    let output = receiver.recv_timeout(HELPER_TIME);
    _ = helper.kill();
    _ = helper.wait();
    output.map_err(|_| format!("gives no answer within {} s", HELPER_TIME.as_secs()))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_login_is_only_for_its_own_host_port_and_path() {
        let config = json!({ "auths": {
            "a.example.com": { "auth": "a" },
            "https://b.example.com:5000/v2/": { "username": "b", "password": "c" },
            "https://index.docker.io/v1/": { "auth": "hub" },
            "c.example.com": { "auth": "host" },
            "c.example.com/charts": { "auth": "pa\nth\n" },
            "c.example.com/charts/shopping": { "auth": "other" },
            "d.example.com/blog": { "auth": "other" },
        } });
        for (host, expected) in [
            ("a.example.com", Some("a")),
            ("a.example.com:5000", None),
            ("a.example.com.example.org", None),
            ("b.example.com:5000", Some("Yjpj")),
            ("b.example.com", None),
            ("c.example.com", Some("path")),
            ("d.example.com", None),
            ("registry-1.docker.io", Some("hub")),
        ] {
            let found = find_in(&config, host, "charts/shop").unwrap().map(|login| match login {
                Login::Password(text) | Login::IdentityToken(text) | Login::RegistryToken(text) => text,
            });
            assert_eq!(found.as_deref(), expected, "{host}");
        }
    }
}
