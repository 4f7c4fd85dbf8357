//! Judges ConfigMaps and Secrets, and the users in them.

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::internal::POD_USERS;
use rqchart_core::plan::ConsequenceKind::{PasswordChange, StillUsed, WritePause};
use rqchart_core::topology::{BACKUP_USER, MEMBER_USER, PROBE_USER, checksum};
use serde_json::Value;

use super::{Effect, Field, harmless_if, rule, unprotected};
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, PodView, text};
use crate::uploads::file_text;

const USERS: &str = "users.json";

/// The name of the user whose permissions everybody has.
const ANONYMOUS: &str = "*";

/// A new object is harmless if no pod has used one of that name. Otherwise it replaces something that the plan can't see.
pub(super) fn added(field: &Field<'_>) -> Effect {
    let (manifest, scope) = (field.manifest, field.scope);
    if manifest.object["data"]["config.yml"].is_string() {
        return exporter_config(field);
    }
    // A Secret that couldn't be read is the same as before if the checksum in the pods is.
    let users_checksum = |set| PodView::template_of(set).annotation("rqchart/auth-checksum");
    let [old, new] = [&scope.old, &scope.new].map(|side| side.users(manifest).into_iter().find_map(users_checksum));
    let files = [USERS, "probe-password", "member-password"].map(|file| file_text(manifest, file).unwrap_or_default());
    let is_same = old == new && old == Some(checksum(files.iter().map(String::as_str)).as_str());
    harmless_if(scope.old.users(manifest).is_empty() || is_same)
}

pub(super) fn removed(field: &Field<'_>) -> Effect {
    let (manifest, scope) = (field.manifest, field.scope);
    if !scope.new.users(manifest).is_empty() {
        return rule![StillUsed];
    }
    // A Secret that no pod has used may be for an Ingress or an issuer.
    harmless_if(manifest.kind != "Secret" || !scope.old.users(manifest).is_empty())
}

/// A ConfigMap that no pod uses, such as the dashboard.
pub(super) fn unused_config(field: &Field<'_>) -> Effect {
    if let Some(effect) = super::backups::store::key_in_secret(field) {
        return effect;
    }
    harmless_if(field.manifest.kind == "ConfigMap" && field.scope.new.users(field.manifest).is_empty())
}

/// The exporter's file is as it was rendered if the pods have its checksum.
pub(super) fn exporter_config(field: &Field<'_>) -> Effect {
    let config = file_text(field.manifest, "config.yml").and_then(|text| serde_yaml::from_str::<Value>(&text).ok());
    let expected = config.map(|config| checksum([config["modules"].to_string().as_str()]));
    let is_rendered =
        |pod: PodView<'_>| expected.is_some() && pod.annotation("rqchart/metrics-checksum") == expected.as_deref();
    harmless_if(field.scope.new.users(field.manifest).into_iter().map(PodView::template_of).all(is_rendered))
}

/// Another checksum means other users. They are judged in their Secret, if both sides have it.
pub(super) fn users_are_visible(field: &Field<'_>) -> Effect {
    let secret = text(field.pod().volume("auth"), "/secret/secretName");
    let is_visible = |name| field.old_object("Secret", name).and(field.new_object("Secret", name)).is_some();
    harmless_if(field.is_whole() || secret.is_some_and(is_visible))
}

/// The password and the permissions of each user.
type Users = BTreeMap<String, (Value, BTreeSet<String>)>;

fn read_users(secret: &Manifest) -> Option<Users> {
    let entries: Vec<Value> = serde_json::from_str(&file_text(secret, USERS)?).ok()?;
    let user = |entry: &Value| {
        let permissions = entry["perms"].as_array()?.iter().map(|it| it.as_str().map(str::to_owned));
        let password = Some(&entry["password"]).filter(|password| password.is_string() || password.is_null())?;
        Some((text(entry, "/username")?.to_owned(), (password.clone(), permissions.collect::<Option<_>>()?)))
    };
    entries.iter().map(user).collect()
}

/// Users may come and get more permissions. Clients are locked out if one goes, or gets another password or fewer permissions.
pub(super) fn users(field: &Field<'_>) -> Effect {
    let Some((old, new)) = field.old_manifest().and_then(read_users).zip(read_users(field.manifest)) else {
        return Effect::Unknown;
    };
    let anonymous =
        |users: &Users| users.get(ANONYMOUS).map(|(_, permissions)| permissions.clone()).unwrap_or_default();
    if !anonymous(&new).is_subset(&anonymous(&old)) {
        return unprotected("more is allowed without a password");
    }
    let has_own_key = |name: &str| POD_USERS.contains(&name) && has_password_of(field.manifest, name);
    let removed =
        old.keys().filter(|name| !new.contains_key(*name) && *name != ANONYMOUS && !has_own_key(name)).count();
    if removed > 0 {
        let users = if removed == 1 { "a user is".to_owned() } else { format!("{removed} users are") };
        return unprotected(format!("{users} removed, so their clients can't log in any more"));
    }
    harmless_if(old.iter().all(|(name, (password, permissions))| match new.get(name) {
        Some((new, more)) => {
            (new == password || has_own_key(name)) && (permissions.is_subset(more) || more.contains("all"))
        }
        None => has_own_key(name),
    }))
}

/// Returns whether the key with the password of one of the chart's users agrees with the list of users.
fn has_password_of(secret: &Manifest, user: &str) -> bool {
    let key = format!("{}-password", user.trim_start_matches("rqchart-"));
    read_users(secret).is_some_and(|users| {
        let password = users.get(user).and_then(|(password, _)| password.as_str());
        password == file_text(secret, &key).as_deref() && (password.is_some() || user == BACKUP_USER)
    })
}

/// Scripts and jobs read their password each time.
pub(super) fn password(field: &Field<'_>) -> Effect {
    match field.key {
        "probe-password" if has_password_of(field.manifest, PROBE_USER) => rule![WritePause, PasswordChange],
        "member-password" if has_password_of(field.manifest, MEMBER_USER) => rule![WritePause, PasswordChange],
        key => harmless_if(key == "backup-password" && has_password_of(field.manifest, BACKUP_USER)),
    }
}
