//! Reads the users in a Secret.

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::internal::topology::BACKUP_USER;
use rqchart_core::internal::{names_harmful_permission, password_key};
use serde_json::Value;

use crate::Manifest;
use crate::objects::views::text;
use crate::uploads::file_text;

pub(crate) const USERS: &str = "users.json";
/// The name of the user whose permissions everybody has.
pub(crate) const ANONYMOUS: &str = "*";

/// The password and the permissions of each user.
pub(crate) type Users = BTreeMap<String, (Value, BTreeSet<String>)>;

pub(crate) fn read_users(secret: &Manifest) -> Option<Users> {
    let entries: Vec<Value> = serde_json::from_str(&file_text(secret, USERS)?).ok()?;
    let user = |entry: &Value| {
        let permissions = entry["perms"].as_array()?.iter().map(|it| it.as_str().map(str::to_owned));
        let password = Some(&entry["password"]).filter(|password| password.is_string() || password.is_null())?;
        Some((text(entry, "/username")?.to_owned(), (password.clone(), permissions.collect::<Option<_>>()?)))
    };
    entries.iter().map(user).collect()
}

pub(crate) fn anonymous_permissions(users: &Users) -> BTreeSet<String> {
    users.get(ANONYMOUS).map_or_default(|(_, permissions)| permissions.clone())
}

/// Whether clients can read or change the data without a password.
pub(crate) fn is_open(users: &Users) -> bool {
    anonymous_permissions(users).iter().any(|name| names_harmful_permission(name))
}

/// Returns whether the key with the password of one of the chart's users agrees with the list of users.
pub(crate) fn has_password_of(secret: &Manifest, user: &str) -> bool {
    let key = password_key(user);
    read_users(secret).is_some_and(|users| {
        let password = users.get(user).and_then(|(password, _)| password.as_str());
        password == file_text(secret, &key).as_deref() && (password.is_some() || user == BACKUP_USER)
    })
}
