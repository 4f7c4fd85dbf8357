//! Finds what the output of `kubectl get` leaves out: Secrets, and the owners of fields.

use serde_json::{Map, json};

use super::defaults::TOOL_MARKS;
use super::last_applied::LAST_APPLIED;
use super::owners::pruning_tool;
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, PodView, entries};
use crate::objects::{manifest, release_namespace, used_objects};

/// Returns an empty stand-in for each Secret of `auth.users` that running pods use and that neither side has.
///
/// The planner then sees that the change removes the Secret. One that stays unused has a stand-in only if a tool deletes it.
pub(in crate::plan) fn users_secrets(old: &[Manifest], new: &[Manifest]) -> Vec<Manifest> {
    let namespace = release_namespace(new).or(release_namespace(old));
    let mut secrets = Vec::new();
    for set in old.iter().filter(|set| set.is_kind("StatefulSet") && set.is_live()) {
        let Some(secret) = users_secret(set) else { continue };
        let is_known =
            old.iter().chain(new).chain(&secrets).any(|it| it.identity(namespace) == secret.identity(namespace));
        let is_used = || new.iter().any(|it| used_objects(it.pod()).contains(&("Secret", secret.name.as_str())));
        if !is_known && (pruning_tool(set).is_some() || is_used()) {
            secrets.push(secret);
        }
    }
    secrets
}

fn users_secret(set: &Manifest) -> Option<Manifest> {
    let pod = PodView::template_of(set);
    // Only a Secret that the chart renders has a checksum.
    pod.annotation("rqchart/auth-checksum")?;
    let marks = entries(&set.metadata()["annotations"]).iter().filter(|(key, _)| TOOL_MARKS.contains(&key.as_str()));
    let mut metadata = json!({
        "name": pod.users_volume().secret_name()?,
        "annotations": marks.map(|(key, value)| (key.clone(), value.clone())).collect::<Map<_, _>>(),
    });
    for field in ["namespace", "labels", "uid", "resourceVersion"] {
        if let Some(value) = set.metadata().get(field) {
            metadata[field] = value.clone();
        }
    }
    manifest(&set.template, json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata })).ok()
}

/// Returns a warning if saved objects of a cluster don't show which of their fields were applied.
pub fn unseen_fields(old: &[Manifest]) -> Option<String> {
    let is_unclear = |set: &&Manifest| {
        let has_run = !set.uid().is_empty() && set.status()["replicas"].is_number();
        has_run && set.annotation(LAST_APPLIED).is_none() && set.metadata()["managedFields"].is_null()
    };
    let Manifest { template, name, .. } = old.iter().filter(|object| object.is_kind("StatefulSet")).find(is_unclear)?;
    Some(format!(
        "the plan can't see which fields the change removes, because StatefulSet/{name} in {template} has no managedFields. \
         Save it with kubectl get --show-managed-fields"
    ))
}
