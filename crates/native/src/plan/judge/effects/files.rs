//! Judges ConfigMaps and Secrets, and the users in them.

use rqchart_core::internal::POD_USERS;
use rqchart_core::internal::topology::{BACKUP_USER, MEMBER_USER, PROBE_USER, checksum};
use rqchart_core::plan::ConsequenceKind::{PasswordChange, StillUsed, UsersRemoved, WritePause};

use super::{Effect, Field, harmless_if, rule, unprotected};
use crate::objects::views::{ObjectExt as _, PodView};
use crate::plan::read::exporter;
use crate::plan::read::users::{ANONYMOUS, USERS, anonymous_permissions, has_password_of, is_open, read_users};
use crate::uploads::file_text;

/// A new object is harmless if no pod has used one of that name. Otherwise it replaces something that the plan can't see.
pub(super) fn added(field: &Field<'_>) -> Effect {
    let (manifest, scope) = (field.manifest, field.scope);
    if manifest.data().contains_key(exporter::CONFIG_FILE) {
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
    harmless_if(!manifest.is_kind("Secret") || !scope.old.users(manifest).is_empty())
}

/// A ConfigMap that no pod uses, such as the dashboard.
pub(super) fn unused_config(field: &Field<'_>) -> Effect {
    if let Some(effect) = super::backups::store::key_in_secret(field) {
        return effect;
    }
    harmless_if(field.manifest.is_kind("ConfigMap") && field.scope.new.users(field.manifest).is_empty())
}

/// The exporter's file is as it was rendered if the pods have its checksum.
pub(super) fn exporter_config(field: &Field<'_>) -> Effect {
    let expected = exporter::config_checksum(field.manifest);
    let is_rendered =
        |pod: PodView<'_>| expected.is_some() && pod.annotation("rqchart/metrics-checksum") == expected.as_deref();
    harmless_if(field.scope.new.users(field.manifest).into_iter().map(PodView::template_of).all(is_rendered))
}

/// Another checksum means other users. They are judged in their Secret, if both sides have it.
pub(super) fn users_are_visible(field: &Field<'_>) -> Effect {
    let secret = field.pod().users_volume().secret_name();
    let is_visible = |name| field.old_object("Secret", name).and(field.new_object("Secret", name)).is_some();
    harmless_if(field.is_whole() || secret.is_some_and(is_visible))
}

/// Users may come and get more permissions. Clients are locked out if one goes, or gets another password or fewer permissions.
pub(super) fn users(field: &Field<'_>) -> Effect {
    let Some((old, new)) = field.old_manifest().and_then(read_users).zip(read_users(field.manifest)) else {
        return Effect::Unknown;
    };
    if is_open(&new) && !is_open(&old) {
        return Effect::Loss(UsersRemoved, "clients may read or change the data without a password".to_owned());
    }
    if !anonymous_permissions(&new).is_subset(&anonymous_permissions(&old)) {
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

/// Scripts and jobs read their password each time.
pub(super) fn password(field: &Field<'_>) -> Effect {
    match field.key {
        "probe-password" if has_password_of(field.manifest, PROBE_USER) => rule![WritePause, PasswordChange],
        "member-password" if has_password_of(field.manifest, MEMBER_USER) => rule![WritePause, PasswordChange],
        key => harmless_if(key == "backup-password" && has_password_of(field.manifest, BACKUP_USER)),
    }
}
