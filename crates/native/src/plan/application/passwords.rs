//! Finds the application's copies of the database's passwords. They change together with the database, or hooks would get 401.

use std::collections::BTreeSet;

use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use rqchart_core::internal::url_passwords;

use crate::Manifest;
use crate::objects::views::entries;
use crate::plan::read::users::read_users;
use crate::releases::parts::Parts;
use crate::uploads::file_text;

/// Names of users, with their passwords.
type Logins = BTreeSet<(String, String)>;

/// What a change does to the passwords in the values.
pub struct PasswordChange {
    /// Those that stop working.
    revoked: Logins,
    /// Those of a database that needed none before.
    first: Logins,
}

impl std::fmt::Debug for PasswordChange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PasswordChange").finish_non_exhaustive()
    }
}

impl PasswordChange {
    /// Compares the old and the new objects of a release.
    pub fn read(old: &[Manifest], new: &[Manifest]) -> Self {
        let [old, new] =
            [old, new].map(|side| Parts::read(side).database.into_iter().flat_map(logins).collect::<Logins>());
        Self { revoked: &old - &new, first: if old.is_empty() { new } else { Logins::new() } }
    }

    /// Whether clients can log in only with the new version of a Secret or ConfigMap.
    pub fn needs(&self, old: &Manifest, new: &Manifest) -> bool {
        contains(old, &self.revoked) || contains(new, &self.first) && !contains(old, &self.first)
    }
}

/// Returns the texts in a Secret that no output may show: each line of its values, and the passwords of users and URLs in them.
pub fn secret_texts(secret: &Manifest) -> Vec<String> {
    let mut texts: Vec<_> = logins(secret).into_iter().map(|(_, password)| password).collect();
    for value in values(secret) {
        texts.extend(value.lines().map(str::trim).chain(url_passwords(&value)).map(str::to_owned));
    }
    texts
}

fn logins(secret: &Manifest) -> Logins {
    let users = read_users(secret).unwrap_or_default();
    users
        .into_iter()
        .filter_map(|(name, (password, _))| Some((name, password.as_str().filter(|it| !it.is_empty())?.to_owned())))
        .collect()
}

fn values(object: &Manifest) -> impl Iterator<Item = String> {
    let keys = ["data", "stringData"].into_iter().flat_map(|field| entries(&object.object[field]).keys());
    keys.filter_map(|key| file_text(object, key))
}

fn contains(object: &Manifest, logins: &Logins) -> bool {
    values(object).any(|text| {
        logins.iter().any(|(name, password)| {
            // URLs and JSON escape the other characters.
            let mut words = password.split(|it: char| !it.is_ascii_alphanumeric());
            words.all(|word| text.contains(word))
                || text.contains(&BASE64_STANDARD_NO_PAD.encode(format!("{name}:{password}")))
        })
    })
}
