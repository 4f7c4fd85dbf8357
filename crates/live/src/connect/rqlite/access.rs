//! The users and certificates that a pod's rqlited accepts. They are in the Secrets that the pod mounts.

use std::collections::BTreeMap;

use rqchart::Manifest;
use rqchart::internal::views::{ContainerView, ObjectExt as _, PodView, entries, items};
use serde_json::Value;

use super::tls::Tls;
use crate::error::{Error, Result};
use crate::options::Login;

/// The start of the names of the pods' own users.
const POD_USERS: &str = "rqchart-";
/// The user whose permissions everybody has.
const EVERYBODY: &str = "*";

/// The files that rqlited's flags name.
pub(crate) struct Mounted<'a> {
    pod: PodView<'a>,
    container: ContainerView<'a>,
}

impl<'a> Mounted<'a> {
    pub(crate) fn new(pod: PodView<'a>, container: &str) -> Self {
        Self { pod, container: pod.container(container) }
    }

    pub(crate) fn flag(&self, name: &str) -> Option<&'a str> {
        self.container.flag(name)
    }

    /// Returns the Secret and the key that the file of a flag comes from.
    pub(crate) fn source(&self, flag: &str) -> Option<(&'a str, &'a str)> {
        self.origin(self.flag(flag)?).filter(|(kind, ..)| *kind == "Secret").map(|(_, name, key)| (name, key))
    }

    /// Returns the kind and name of the Secret or ConfigMap that a file comes from, and its key.
    pub(crate) fn origin(&self, path: &'a str) -> Option<(&'static str, &'a str, &'a str)> {
        let below =
            |mount: &'a Value| Some((mount, path.strip_prefix(mount["mountPath"].as_str()?)?.strip_prefix('/')?));
        let (mount, file) = self.container.mounts().filter_map(below).min_by_key(|(_, file)| file.len())?;
        let volume = self.pod.volume(mount["name"].as_str()?).json();
        let secrets = items(&volume["projected"]["sources"]).chain([volume]).map(|it| ("Secret", &it["secret"]));
        secrets.chain([("ConfigMap", &volume["configMap"])]).find_map(|(kind, source)| {
            let name = source["secretName"].as_str().or(source["name"].as_str())?;
            if source["items"].is_null() {
                return Some((kind, name, file));
            }
            Some((kind, name, items(&source["items"]).find(|item| item["path"] == file)?["key"].as_str()?))
        })
    }

    /// Returns the content of a flag's file. `None` if the flag isn't set.
    pub(crate) fn read(&self, flag: &str, secrets: &BTreeMap<String, Manifest>) -> Result<Option<Vec<u8>>> {
        let Some(path) = self.flag(flag) else { return Ok(None) };
        let (name, key) = self.source(flag).ok_or_else(|| Error::failed(format!("{path} comes from no Secret")))?;
        let secret = secrets.get(name).ok_or_else(|| Error::failed(format!("the Secret {name} doesn't exist")))?;
        secret.data_entry(key).map(Some).ok_or_else(|| Error::failed(format!("the Secret {name} has no key {key}")))
    }
}

/// What a client needs for one pod.
#[derive(Clone)]
pub(crate) struct Access {
    pub(super) tls: Option<Tls>,
    users: Users,
}

#[derive(Clone)]
enum Users {
    /// rqlited asks for no password.
    Off,
    /// The caller has chosen one.
    Given(Login),
    /// Those of the Secret, with their permissions.
    Known(Vec<(Login, Vec<String>)>),
}

impl Access {
    /// Returns the flags whose files are read.
    pub(crate) fn flags(login: Option<&Login>) -> impl Iterator<Item = &'static str> {
        ["http-cert", "http-key", "http-ca-cert"].into_iter().chain(login.is_none().then_some("auth"))
    }

    pub(crate) fn new(
        files: &Mounted<'_>,
        secrets: &BTreeMap<String, Manifest>,
        login: Option<&Login>,
    ) -> Result<Self> {
        let plain = Self::without_tls(files, secrets, login)?;
        let Some(certificate) = files.read("http-cert", secrets)? else { return Ok(plain) };
        let is_mutual = files.flag("http-verify-client") == Some("true");
        let key = if is_mutual { files.read("http-key", secrets)? } else { None };
        let ca = files.read("http-ca-cert", secrets)?.unwrap_or_default();
        Ok(Self { tls: Some(Tls::new(&ca, &certificate, key.as_deref())?), ..plain })
    }

    pub(crate) fn without_tls(
        files: &Mounted<'_>,
        secrets: &BTreeMap<String, Manifest>,
        login: Option<&Login>,
    ) -> Result<Self> {
        let users = match (files.flag("auth"), login) {
            (None, _) => Users::Off,
            (Some(_), Some(login)) => Users::Given(login.clone()),
            (Some(_), None) => Users::Known(parse_users(&files.read("auth", secrets)?.unwrap_or_default())?),
        };
        Ok(Self { tls: None, users })
    }

    /// Returns the user for a request that needs a permission, or `None` if it needs no user. The pods' own users come first.
    pub(crate) fn login(&self, permission: &str) -> Result<Option<&Login>> {
        let users = match &self.users {
            Users::Off => return Ok(None),
            Users::Given(login) => return Ok(Some(login)),
            Users::Known(users) => users,
        };
        let allowed = users.iter().filter(|(_, granted)| granted.iter().any(|it| it == permission || it == "all"));
        match allowed
            .map(|(login, _)| login)
            .min_by_key(|login| (login.name != EVERYBODY, !login.name.starts_with(POD_USERS)))
        {
            Some(login) => Ok(Some(login).filter(|login| login.name != EVERYBODY)),
            None => Err(Error::forbidden(format!(
                "no user of rqlite has the permission {permission}: give it to one, and restart the pods"
            ))),
        }
    }

    /// Returns the user for a person: the one with the most permissions who isn't a pod's.
    pub(crate) fn personal_login(&self) -> Option<&Login> {
        match &self.users {
            Users::Off => None,
            Users::Given(login) => Some(login),
            Users::Known(users) => {
                let people =
                    users.iter().filter(|(login, _)| login.name != EVERYBODY && !login.name.starts_with(POD_USERS));
                let best =
                    people.rev().max_by_key(|(_, granted)| (granted.iter().any(|it| it == "all"), granted.len()));
                best.map(|(login, _)| login)
            }
        }
    }

    /// Returns the access in which all requests have the [user for a person](Self::personal_login).
    pub(crate) fn for_person(&self) -> Self {
        let users = self.personal_login().cloned().map_or_else(|| self.users.clone(), Users::Given);
        Self { tls: self.tls.clone(), users }
    }

    pub(crate) fn has_tls(&self) -> bool {
        self.tls.is_some()
    }

    /// Explains the status 401.
    pub(super) fn explain_refusal(&self, pod: &str, permission: &str) -> String {
        match &self.users {
            Users::Given(Login { name, .. }) => {
                format!(
                    "{pod} refuses the user {name}: the password is wrong, or the permission {permission} is missing"
                )
            }
            _ => {
                format!("{pod} refuses the users of its Secret. rqlited reads them only at its start: restart the pods")
            }
        }
    }
}

/// An entry of `users.json`. A field is `None` if it is missing or null.
#[derive(Clone)]
pub(crate) struct UserEntry {
    pub(crate) name: Option<String>,
    password: Option<String>,
    pub(crate) permissions: Option<Vec<String>>,
}

impl UserEntry {
    /// Reads a file. As in rqlited, the case of a key doesn't matter.
    pub(crate) fn parse_all(file: &[u8]) -> Result<Vec<Self>> {
        // The parser's error can quote a password.
        let list: Vec<Value> = serde_json::from_slice(file).map_err(|_| Error::failed("users.json is no JSON list"))?;
        Ok(list.iter().filter(|entry| entry.is_object()).map(Self::read).collect())
    }

    fn read(entry: &Value) -> Self {
        let field = |name: &str| entries(entry).iter().rfind(|(key, _)| key.eq_ignore_ascii_case(name)).map(|it| it.1);
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let name = field("username").and_then(text);
        let password =
            field("password").and_then(text).or_else(|| (name.as_deref() == Some(EVERYBODY)).then(String::new));
        let permissions = field("perms").and_then(Value::as_array).map(|list| list.iter().filter_map(text).collect());
        Self { name, password, permissions }
    }

    /// Returns the keys that it lacks.
    pub(crate) fn missing_keys(&self) -> Vec<&'static str> {
        let keys = [
            ("username", self.name.is_none()),
            ("password", self.password.is_none()),
            ("perms", self.permissions.is_none()),
        ];
        keys.into_iter().filter_map(|(key, is_missing)| is_missing.then_some(key)).collect()
    }

    pub(crate) fn is_everybody(&self) -> bool {
        self.name.as_deref() == Some(EVERYBODY)
    }

    /// Returns its login and permissions, unless it can't log in.
    pub(crate) fn account(self) -> Option<(Login, Vec<String>)> {
        Some((Login { name: self.name?, password: self.password? }, self.permissions.unwrap_or_default()))
    }
}

/// Returns the users who can log in, with their permissions.
pub(crate) fn parse_users(file: &[u8]) -> Result<Vec<(Login, Vec<String>)>> {
    Ok(UserEntry::parse_all(file)?.into_iter().filter_map(UserEntry::account).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn access(users: &str) -> Access {
        Access { tls: None, users: Users::Known(parse_users(users.as_bytes()).unwrap()) }
    }

    #[test]
    fn each_request_has_a_user_who_may_send_it() {
        let access = access(
            r#"[{"username": "app", "password": "a", "perms": ["query", "execute"]},
                {"username": "admin", "password": "b", "perms": ["all"]},
                {"username": "rqchart-probe", "password": "c", "perms": ["status"]},
                {"username": "*", "password": "", "perms": ["ready"]}]"#,
        );
        let name = |permission| access.login(permission).unwrap().map(|login| login.name.as_str());
        assert_eq!(
            ["status", "query", "load", "ready"].map(name),
            [Some("rqchart-probe"), Some("app"), Some("admin"), None]
        );
        assert_eq!(access.personal_login().unwrap().name, "admin");
    }

    #[test]
    fn a_permission_that_nobody_has_is_named() {
        let error = access(r#"[{"username": "app", "password": "a", "perms": ["query"]}]"#).login("load").unwrap_err();
        assert!(error.to_string().contains("the permission load"), "{error}");
    }

    #[test]
    fn no_message_has_a_password() {
        let error = parse_users(br#""hunter2""#).unwrap_err();
        assert!(!format!("{error} {:?}", Login::new("ada", "hunter2")).contains("hunter2"));
    }

    #[test]
    fn files_are_found_in_plain_and_projected_volumes() {
        let values = "{auth: {existingSecret: users}, tls: {client: {secretName: leaf, caSecretName: root}}}";
        let objects = rqchart::render(values, &rqchart::Target::default()).unwrap().objects();
        let set = objects.iter().find(|object| object.kind == "StatefulSet").unwrap();
        let files = Mounted::new(PodView::template_of(set), "rqlite");
        assert_eq!(
            ["auth", "http-key", "http-ca-cert", "node-cert"].map(|flag| files.source(flag)),
            [Some(("users", "users.json")), Some(("leaf", "tls.key")), Some(("root", "ca.crt")), None]
        );
    }
}
