//! Edits some users in the Secret of `auth.generate` or `auth.existingSecret`, and keeps the others.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{ConfigMap, Pod, Secret, Service};
use rqchart::Manifest;
use rqchart::internal::connect;
use rqchart::internal::parts::reads_key;
use rqchart::internal::users::{ADDRESS_KEY, client_keys};
use rqchart::internal::views::{ObjectExt as _, entries, items};
use rqchart_core::internal::topology::{MEMBER_USER, PROBE_USER};
use rqchart_core::internal::{POD_USERS, password_key};
use rqchart_core::settings::{Password, Permission, Username};
use serde_json::{Map, Value, json};

use crate::connect::commands::Commands;
use crate::connect::release::Release;
use crate::connect::rqlite::{Mounted, UserEntry};
use crate::error::{Error, Result, permitted};
use crate::observe::owner::Owner;
use crate::options::Login;

/// A user of rqlite with the permissions.
type Account = (Login, Vec<String>);

/// A change of one user. `Debug` doesn't show it.
#[derive(Clone)]
pub enum UserEdit {
    /// Sets the permissions of a user. Only a new user gets the password.
    Grant(Username, Vec<Permission>, Password),
    /// Changes the password of a user who exists.
    SetPassword(Username, Password),
    /// Removes a user who exists.
    Remove(Username),
}

impl std::fmt::Debug for UserEdit {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("UserEdit").finish_non_exhaustive()
    }
}

/// A checked change of the users' Secret. Nothing has changed yet.
#[derive(Clone)]
pub struct UsersChange {
    /// The name of the Secret.
    pub secret: String,
    /// A sentence for each change of a user, or of the address.
    pub changes: Vec<String>,
    /// The keys that applications can read afterwards.
    pub client_keys: Vec<String>,
    /// The command that restarts the pods, because rqlited reads its users only at start. `None` if another tool manages the release.
    pub restart: Option<String>,
    /// Whether the release is paused. Then `restart` resumes it.
    pub is_paused: bool,
    /// The command that restarts the workloads that read a changed key. It must follow the restart of the database.
    pub restart_clients: Option<String>,
    patch: Value,
}

impl std::fmt::Debug for UsersChange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("UsersChange").field("changes", &self.changes).finish_non_exhaustive()
    }
}

impl Release {
    /// Checks edits of the users. Changes nothing.
    ///
    /// # Errors
    /// If the release has no Secret of its user's own, something else writes that Secret, or an edit doesn't fit its users.
    #[doc(hidden)]
    pub async fn prepare_users(&self, edits: &[UserEdit]) -> Result<UsersChange> {
        let set = self.api.require::<StatefulSet>(&self.voters().name).await?;
        let files = Mounted::new(set.as_set().template(), &self.voters().container);
        let (name, key) = files.source("auth").ok_or_else(|| {
            Error::refused(format!("{} has no users", self.name())).and(
                "Set auth.generate to true, or make a Secret with rqchart users and name it in auth.existingSecret",
            )
        })?;
        let secret = self.api.get::<Secret>(name).await?;
        let secret = secret.ok_or_else(|| Error::refused(format!("the Secret {name} doesn't exist")))?;
        check_writer(&secret)?;
        let file = files.read("auth", &BTreeMap::from([(name.to_owned(), secret.clone())]))?.unwrap_or_default();
        let before = read_accounts(&file)?;
        let pods = Pods {
            are_stopped: set.as_set().replicas() == 0 && set.as_set().existing_replicas().unwrap_or(0) == 0,
            has_claims: self.voters().has_claims(),
            has_owner: Owner::of(&set).is_some(),
            commands: self.commands(),
        };
        let after = edit(&before, edits, &pods)?;
        let address = self.address(&set).await?;
        let old_address = secret.object["data"][ADDRESS_KEY].as_str();
        let mut changes = describe(&before, &after);
        // The scheme changes with TLS, and another release can use the same Secret.
        let other_address = address.as_ref().filter(|new| old_address.is_some_and(|old| encoded(new) != old));
        changes.extend(other_address.map(|new| format!("the key {ADDRESS_KEY} becomes {new}")));
        let mut data = keys_for_clients(&secret, &after, address.as_deref());
        let client_keys = data.iter().filter(|(_, text)| !text.is_null()).map(|(key, _)| key.clone()).collect();
        // The scripts read the passwords of the pods' users from keys of their own.
        for (Login { name, password }, _) in after.iter().filter(|(login, _)| POD_USERS.contains(&login.name.as_str()))
        {
            let key = password_key(name);
            if secret.object["data"][&key] != encoded(password) {
                let is_unchanged = before.iter().any(|(login, _)| (&login.name, &login.password) == (name, password));
                changes.extend(is_unchanged.then(|| format!("the key {key} is put back")));
                data.insert(key, encoded(password));
            }
        }
        if after != before {
            data.insert(key.to_owned(), encoded(&write_accounts(&after)));
        }
        let version = secret.resource_version().unwrap_or_default();
        // `apply` restarts pods with older users by itself, unless that could cost their data.
        let flags = match (set.is_paused(), pods.has_claims) {
            (true, _) => " --set paused=false".to_owned(),
            (false, true) => String::new(),
            (false, false) => format!(" --set revision=users-{version}"),
        };
        let restart = self.commands().rqchart("apply", &format!("--reuse-values{flags}"));
        Ok(UsersChange {
            secret: name.to_owned(),
            changes,
            client_keys,
            restart: (!pods.has_owner).then_some(restart),
            is_paused: set.is_paused(),
            restart_clients: self.restart_clients(&secret, &data).await?,
            patch: json!({ "metadata": { "resourceVersion": version }, "data": data }),
        })
    }

    /// Writes the Secret. The pods keep their users until they restart.
    ///
    /// # Errors
    /// If the Secret has changed since the change was prepared.
    #[doc(hidden)]
    pub async fn change_users(&self, change: &UsersChange) -> Result<()> {
        self.guard().await?.mounted::<Secret>(&change.secret).await?.patch(&change.patch).await
    }

    /// Finds the workloads by their pods, so that those of other releases count, too. `data` is the patch of the Secret.
    async fn restart_clients(&self, secret: &Manifest, data: &Map<String, Value>) -> Result<Option<String>> {
        let is_changed = |(key, new): &(&String, &Value)| secret.object["data"].get(key).is_some_and(|old| old != *new);
        let mut pods = permitted(self.api.list::<Pod>("").await)?.unwrap_or_default();
        pods.retain(|pod| !pod.as_pod().rqlite_container().runs_start_script());
        pods.retain(|pod| {
            data.iter().filter(is_changed).any(|(key, _)| reads_key(&pod.object, ("Secret", &secret.name), key))
        });
        let workloads = pods.iter().flat_map(|pod| {
            pod.owner_references().filter_map(move |owner| {
                let name = owner["name"].as_str()?;
                match owner["kind"].as_str()? {
                    "ReplicaSet" => {
                        Some(("Deployment", name.strip_suffix(pod.label("pod-template-hash")?)?.strip_suffix('-')?))
                    }
                    kind => Some((kind, name)),
                }
            })
        });
        Ok(self.commands().restart(workloads))
    }

    /// Returns the URL of the client Service, if there is one.
    async fn address(&self, set: &Manifest) -> Result<Option<String>> {
        let mut objects = self.api.list::<Service>("").await?;
        objects.extend(permitted(self.api.get::<ConfigMap>(&self.scripts).await)?.flatten());
        objects.push(set.clone());
        Ok(connect::address(&objects))
    }
}

/// The facts that decide whether the pods' own passwords can change now.
#[derive(Default)]
struct Pods {
    are_stopped: bool,
    has_claims: bool,
    has_owner: bool,
    commands: Commands,
}

impl Pods {
    /// Returns why the password of a user can't change while the pods run, and the way to change it.
    fn refusal(&self, user: &str) -> Option<String> {
        let reason = match user {
            _ if self.are_stopped => return None,
            PROBE_USER => {
                "probes would send the new one before rqlited knows it, and Kubernetes would restart the pods in any order"
            }
            MEMBER_USER if !self.has_claims => {
                "a restarted pod has no data, and couldn't join the others with the new one"
            }
            _ => return None,
        };
        let Commands { release, flags } = &self.commands;
        let set_paused = |value| {
            if self.has_owner {
                format!("set paused to {value}, and deploy that with your tool")
            } else {
                self.commands.rqchart("apply", &format!("--reuse-values --set paused={value}"))
            }
        };
        let edit = format!("rqchart users edit --new-password {user} -r {release} {flags}");
        let mut steps = vec![set_paused(true), edit, set_paused(false)];
        let mut advice = "Pause the release for that";
        if !self.has_claims {
            advice = "A pause deletes the data of storage.ephemeral, so stop the clients, and keep a backup";
            if !self.has_owner {
                steps[0].push_str(" --allow data-lost");
            }
            steps.insert(0, self.commands.rqchart("backup", "-o before-pause.sqlite"));
            steps.push(self.commands.rqchart("restore", "--from before-pause.sqlite"));
        }
        Some(format!(
            "the password of {user} can't change while pods run: {reason}. {advice}:\n  {}",
            steps.join("\n  ")
        ))
    }
}

/// Fails if something would undo an edit of the Secret.
fn check_writer(secret: &Manifest) -> Result<()> {
    let name = &secret.name;
    if secret.is_from_chart() {
        return Err(Error::refused(format!("the Secret {name} comes from the values: change auth.users there")));
    }
    let controller = secret.owner_references().find_map(|owner| owner["kind"].as_str());
    match controller.map(|kind| format!("its {kind}")).or_else(|| Some(Owner::of(secret)?.to_string())) {
        Some(writer) => {
            Err(Error::refused(format!("{writer} would undo a change of the Secret {name}: change the users there")))
        }
        None => Ok(()),
    }
}

/// rqlited also accepts keys in other cases, whose content would be lost.
fn read_accounts(file: &[u8]) -> Result<Vec<Account>> {
    let is_known = |key: &String| ["username", "password", "perms"].contains(&key.as_str());
    let entries: Option<Vec<Map<String, Value>>> = serde_json::from_slice(file).ok();
    if !entries.is_some_and(|entries| entries.iter().flat_map(Map::keys).all(is_known)) {
        return Err(Error::refused(
            "users.json must be a list of users with only the keys username, password and perms",
        ));
    }
    let account = |(index, entry): (usize, UserEntry)| {
        let problem = format!("user {} of users.json has no username or no password: add it in the Secret", index + 1);
        entry.account().ok_or_else(|| Error::refused(problem))
    };
    UserEntry::parse_all(file)?.into_iter().enumerate().map(account).collect()
}

fn write_accounts(accounts: &[Account]) -> String {
    let entry =
        |(login, perms): &Account| json!({ "username": login.name, "password": login.password, "perms": perms });
    accounts.iter().map(entry).collect::<Value>().to_string()
}

/// Returns the accounts after the edits, or all mistakes.
fn edit(before: &[Account], edits: &[UserEdit], pods: &Pods) -> Result<Vec<Account>> {
    let (mut accounts, mut mistakes) = (before.to_vec(), Vec::new());
    for edit in edits {
        let (UserEdit::Grant(name, ..) | UserEdit::SetPassword(name, _) | UserEdit::Remove(name)) = edit;
        let name = name.as_str();
        // As in rqlited, the last entry with a name counts.
        match (edit, accounts.iter_mut().rfind(|(login, _)| login.name == name)) {
            (UserEdit::Grant(..) | UserEdit::Remove(_), _) if POD_USERS.contains(&name) => {
                mistakes.push(format!("{name} belongs to the pods, so only its password can change"));
            }
            (UserEdit::SetPassword(..), _) if pods.refusal(name).is_some() => {
                mistakes.extend(pods.refusal(name).filter(|it| !mistakes.contains(it)));
            }
            (UserEdit::SetPassword(..), _) if name == "*" => mistakes.push("the user * has no password".to_owned()),
            (UserEdit::Grant(_, permissions, password), account) => {
                let granted = items(&json!(permissions)).filter_map(Value::as_str).map(str::to_owned).collect();
                match account {
                    Some(account) => account.1 = granted,
                    None => {
                        accounts.push((Login::new(name, if name == "*" { "" } else { password.as_str() }), granted));
                    }
                }
            }
            (_, None) => mistakes.push(format!("there is no user {name}")),
            (UserEdit::SetPassword(_, password), Some((login, _))) => *login = Login::new(name, password.as_str()),
            (UserEdit::Remove(_), Some(_)) => accounts.retain(|(login, _)| login.name != name),
        }
    }
    if mistakes.is_empty() { Ok(accounts) } else { Err(Error::refused(mistakes.join("\n"))) }
}

fn describe(before: &[Account], after: &[Account]) -> Vec<String> {
    let by_name = |accounts: &[Account]| -> BTreeMap<_, _> {
        accounts.iter().map(|(login, perms)| (login.name.clone(), (login.password.clone(), perms.join(", ")))).collect()
    };
    let (mut before, mut changes) = (by_name(before), Vec::new());
    for (name, (password, perms)) in by_name(after) {
        let Some((old_password, old_perms)) = before.remove(&name) else {
            changes.push(format!("{name} is added, with the permissions {perms}"));
            continue;
        };
        changes.extend(
            (perms != old_perms).then(|| format!("{name} gets the permissions {perms} instead of {old_perms}")),
        );
        changes.extend((password != old_password).then(|| format!("{name} gets a new password")));
    }
    changes.extend(before.keys().map(|name| format!("{name} is removed")));
    changes
}

/// Returns the data of a merge patch: the keys of all users, and null for those of removed users.
fn keys_for_clients(secret: &Manifest, accounts: &[Account], address: Option<&str>) -> Map<String, Value> {
    let is_of_user =
        |key: &&String| key.starts_with("user.") && (key.ends_with(".username") || key.ends_with(".password"));
    let old_keys = entries(&secret.object["data"]).keys().filter(is_of_user);
    let mut data: Map<_, _> = old_keys.map(|key| (key.clone(), Value::Null)).collect();
    data.extend(address.map(|address| (ADDRESS_KEY.to_owned(), encoded(address))));
    for (Login { name, password }, _) in accounts {
        data.extend(client_keys(name).into_iter().flatten().zip([encoded(name), encoded(password)]));
    }
    data.sort_keys();
    data
}

fn encoded(text: &str) -> Value {
    STANDARD.encode(text).into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connect::kubernetes::manifest;

    /// `web` has no permissions.
    const FILE: &[u8] = br#"[{"username": "rqchart-probe", "password": "p", "perms": ["status"]},
        {"username": "app", "password": "a", "perms": ["query"]}, {"username": "web", "password": "a"}]"#;

    fn name(text: &str) -> Username {
        Username::new(text).unwrap()
    }

    fn password() -> Password {
        Password::new("new").unwrap()
    }

    #[test]
    fn other_users_keep_their_passwords_and_permissions() {
        let before = read_accounts(FILE).unwrap();
        let edits = [UserEdit::Remove(name("app")), UserEdit::Grant(name("backup"), vec![Permission::All], password())];
        let after = edit(&before, &edits, &Pods::default()).unwrap();
        assert_eq!(describe(&before, &after), ["backup is added, with the permissions all", "app is removed"]);
        assert!(write_accounts(&after).contains(r#"{"username":"web","password":"a","perms":[]}"#));
        let secret = manifest(json!({ "data": { "backup-password": "", "user.app.password": "" } }));
        let data = Value::from(keys_for_clients(&secret, &after, None));
        let expected = json!({
            "user.app.password": null,
            "user.backup.password": encoded("new"), "user.backup.username": encoded("backup"),
            "user.web.password": encoded("a"), "user.web.username": encoded("web"),
        });
        assert_eq!(data, expected);
        let after =
            edit(&before, &[UserEdit::Grant(name("app"), vec![Permission::Load], password())], &Pods::default())
                .unwrap();
        assert_eq!(describe(&before, &after), ["app gets the permissions load instead of query"]);
    }

    #[test]
    fn passwords_of_the_pods_change_only_when_the_pods_survive_it() {
        let refused = |are_stopped, has_claims| {
            let pods = Pods { are_stopped, has_claims, ..Pods::default() };
            POD_USERS.map(|user| pods.refusal(user).map(|text| text.lines().count() - 1))
        };
        assert_eq!(refused(false, true), [Some(3), None, None]);
        assert_eq!(refused(false, false), [Some(5), Some(5), None]);
        assert_eq!(refused(true, false), [None; 3]);
    }

    #[test]
    fn edits_that_would_lose_something_are_refused() {
        let edits = [UserEdit::Remove(name("rqchart-probe")), UserEdit::SetPassword(name("ap"), password())];
        let error = edit(&read_accounts(FILE).unwrap(), &edits, &Pods::default()).unwrap_err().to_string();
        assert!(error.contains("belongs to the pods") && error.contains("there is no user ap"), "{error}");
        assert!(read_accounts(br#"[{"Username": "app", "Password": "a"}]"#).is_err());
        assert!(read_accounts(br#"[{"username": "app", "perms": ["all"]}]"#).is_err());
        let sealed = manifest(json!({ "metadata": { "ownerReferences": [{ "kind": "SealedSecret" }] } }));
        assert!(check_writer(&sealed).unwrap_err().to_string().starts_with("its SealedSecret would undo"));
    }
}
