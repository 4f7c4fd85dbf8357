//! Finds what a change needs from Secrets that aren't among the manifests. `rqchart apply` reads those itself.

use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Concern, ConsequenceKind, Fate, Remedy};

use crate::objects::used_objects;
use crate::objects::views::ObjectExt as _;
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
    changed.filter_map(|new| Some((new, concern(new)?))).collect()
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
