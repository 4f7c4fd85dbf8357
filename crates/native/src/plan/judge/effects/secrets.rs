//! Judges the volumes with users and certificates. The plan can't see what another Secret contains.

use rqchart_core::internal::password_key;
use rqchart_core::internal::topology::{BACKUP_USER, MEMBER_USER, PROBE_USER};
use rqchart_core::plan::ConsequenceKind::{
    AuthChange, CaChange, ClientTlsChange, NodeTlsChange, NodeTlsRemoved, ProtectionRemoved, UsersRemoved,
};
use serde_json::{Value, json};

use super::{Effect, Field, rule, unprotected};
use crate::Manifest;
use crate::objects::used_objects;
use crate::objects::views::{ObjectExt as _, VolumeView};

pub(super) fn users(field: &Field<'_>) -> Effect {
    let Some((old, new)) = other_secrets(field) else {
        return if keeps_passwords_of_helper(field) { Effect::Harmless } else { rule![AuthChange, UsersRemoved] };
    };
    let message = format!(
        "the users come from {new} instead of {old}. Clients can't log in any more, unless it has the same users and passwords"
    );
    // The pods' own users are in it, too.
    if follows_voters(field) { Effect::Harmless } else { Effect::Canary(ProtectionRemoved, message) }
}

/// Whether only the list of keys differs, and the backup job or the pruner still gets the passwords that it uses.
fn keeps_passwords_of_helper(field: &Field<'_>) -> bool {
    let runs = |script| field.pod().all_containers().any(|container| container.runs(script));
    let Some((_, user)) = [("backup.sh", BACKUP_USER), ("prune.sh", MEMBER_USER)].into_iter().find(|(it, _)| runs(it))
    else {
        return false;
    };
    let needed = json!([PROBE_USER, user].map(password_key).map(|key| json!({ "key": key, "path": key })));
    let [old, new] = field.values().map(|volume| {
        let mut volume = volume.clone();
        let keys = volume.get_mut("secret").and_then(Value::as_object_mut).and_then(|secret| secret.remove("items"));
        (volume, keys)
    });
    old.0 == new.0 && new.1.is_none_or(|keys| keys == needed)
}

pub(super) fn certificates(field: &Field<'_>) -> Effect {
    let is_client = field.key == "[client-tls]";
    let peers = if is_client { "clients" } else { "other nodes" };
    match other_secrets(field) {
        None if is_client => rule![ClientTlsChange, CaChange],
        None => rule![NodeTlsChange, NodeTlsRemoved, CaChange],
        Some(_) if follows_voters(field) => Effect::Harmless,
        Some((old, new)) => unprotected(format!(
            "the certificates for {peers} come from {new} instead of {old}. With another CA, {peers} no longer trust the pods"
        )),
    }
}

/// Returns the old and the new Secrets of a volume that stays, if they differ.
fn other_secrets(field: &Field<'_>) -> Option<(String, String)> {
    let [old, new] = field.values().map(sources);
    (old != new && !old.is_empty() && !new.is_empty()).then_some((old, new))
}

fn sources(volume: &Value) -> String {
    let pod = json!({ "spec": volume });
    used_objects(&pod).iter().map(|(kind, name)| format!("{kind}/{name}")).collect::<Vec<_>>().join(" and ")
}

/// Whether the pods of a job or of readers get the same change as the voters, for which it is reported.
fn follows_voters(field: &Field<'_>) -> bool {
    let has = |set: Option<&Manifest>, volume: &Value| {
        let mut volumes = set.into_iter().flat_map(|set| set.as_set().template().volumes());
        volumes.any(|other| VolumeView(other).name() == VolumeView(volume).name() && sources(other) == sources(volume))
    };
    let [old, new] = field.values();
    field.manifest.name.rsplit_once('-').is_some_and(|(voters, _)| {
        has(field.old_object("StatefulSet", voters), old) && has(field.new_object("StatefulSet", voters), new)
    })
}
