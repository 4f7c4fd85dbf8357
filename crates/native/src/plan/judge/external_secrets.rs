//! Finds what a change needs from Secrets that aren't among the manifests. `rqchart apply` reads those itself.

use std::collections::HashSet;

use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Concern, ConsequenceKind, Fate, Remedy, quoted};

use crate::objects::views::ObjectExt as _;
use crate::objects::{by_identity, created_secret, used_objects};
use crate::plan::Scope;
use crate::plan::compare::Changes;
use crate::releases::running::scripts_of;
use crate::{Manifest, generated_secrets};

pub(super) fn concerns<'a>(changes: &Changes<'a>) -> Vec<(&'a Manifest, Concern)> {
    if changes.sides.options.is_direct {
        return Vec::new();
    }
    let changed = changes.objects.iter().filter(|it| it.change.change != Fate::Removed).map(|it| it.manifest);
    let concern = |new| match Manifest::known_kind(new) {
        "StatefulSet" => missing_secrets(new, changes),
        "ConfigMap" => incomplete_users(new, changes),
        _ => None,
    };
    changed.filter_map(|new| Some((new, concern(new)?))).chain(unlisted_secrets(changes)).collect()
}

/// If nobody has listed the Secrets, each one that the pods keep using may have been among the old manifests.
fn unlisted_secrets<'a>(changes: &Changes<'a>) -> Vec<(&'a Manifest, Concern)> {
    let sides = changes.sides;
    if !sides.options.lacks_secrets || sides.options.scope == Scope::Application || changes.objects.is_empty() {
        return Vec::new();
    }
    let [old, new] = sides.objects();
    let mut known = HashSet::new();
    for object in old.iter().chain(new) {
        let generated = object.annotation(generated_secrets::ANNOTATION).into_iter().flat_map(|it| it.split(','));
        let names = generated.chain(created_secret(object)).chain(object.is_kind("Secret").then_some(&*object.name));
        known.extend(names.map(|name| object.identity(None).neighbor("Secret", name)));
    }
    let old = by_identity(old);
    let mut concerns = Vec::new();
    for workload in new {
        let id = workload.identity(None);
        let Some((before, tool)) = old.get(&id).zip(sides.owners.pruning_tool(workload)) else { continue };
        let used_before = used_objects(before.pod());
        for (kind, name) in used_objects(workload.pod()) {
            if kind == "Secret" && used_before.contains(&(kind, name)) && known.insert(id.neighbor(kind, name)) {
                concerns.push((workload, unlisted_secret(name, workload, &tool)));
            }
        }
    }
    concerns
}

fn unlisted_secret(name: &str, workload: &Manifest, tool: &str) -> Concern {
    let message = format!(
        "pods use it, and the new manifests don't have it. The old objects have no Secrets, so the plan can't see whether {tool} \
         has created it. If so, {tool} deletes it"
    );
    let namespace = workload.namespace.as_deref().map_or_else(String::new, |it| format!(" -n {}", quoted(it)));
    let question = format!(
        "Make sure that Secret/{name} isn't a part of this release in {tool}. If it is, add it to extraObjects. Its labels and \
         annotations show that: kubectl describe secret {}{namespace}",
        quoted(name)
    );
    Concern::new(ConsequenceKind::StillUsed, format!("Secret/{name}"), message, Remedy::Confirm(question))
}

/// The generated Secrets that the old pods don't use may not exist.
fn missing_secrets(set: &Manifest, changes: &Changes<'_>) -> Option<Concern> {
    let mut secrets = generated_secrets::for_set(set, changes.sides.objects()[1]);
    if let Some(old) = changes.scope.old.find(set.namespace.as_deref(), &set.kind, &set.name) {
        let used = used_objects(old.pod());
        secrets.retain(|secret| !used.iter().any(|(kind, name)| *kind == "Secret" && *name == secret.name));
    }
    let remedy = Remedy::CreateSecrets {
        set: set.reference(),
        names: secrets.iter().map(|secret| secret.name.clone()).collect(),
        command: generated_secrets::create_command(&secrets)?,
    };
    let names: Vec<_> = secrets.iter().map(|secret| format!("Secret/{}", secret.name)).collect();
    let message = format!("its pods can't start without {}, which the manifests don't contain", names.join(" and "));
    Some(Concern::new(ConsequenceKind::SecretsNeeded, set.reference().to_string(), message, remedy))
}

/// Without `users.sh`, rqlited gives a user the missing fields of the user before.
fn incomplete_users(scripts: &Manifest, changes: &Changes<'_>) -> Option<Concern> {
    let old = changes.scope.old.find(scripts.namespace.as_deref(), &scripts.kind, &scripts.name)?;
    if old.data().contains_key("users.sh") || !scripts.data().contains_key("users.sh") {
        return None;
    }
    let set = changes.scope.sets_that_used(scripts).find(|set| scripts_of(set) == Some(&scripts.name))?;
    let secret = set.as_set().template().users_volume().secret_name()?;
    let is_rendered = changes.scope.old.find(set.namespace.as_deref(), "Secret", secret).is_some();
    let message = format!(
        "if a user in Secret/{secret} lacks password or perms, it is locked out when the pods start next. To keep its access, write \
         both fields: {MANUAL}/users.md#write-usersjson-yourself-external-secrets-vault-sops"
    );
    (!is_rendered)
        .then(|| Concern::new(ConsequenceKind::ScriptsChange, scripts.reference().to_string(), message, Remedy::None))
}
