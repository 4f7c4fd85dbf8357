//! Finds Secrets that lose a generated key or password, because their chart has made another one.

use rqchart_core::internal::plan::{Concern, ConsequenceKind, Fate, Remedy, quoted};

use crate::Manifest;
use crate::objects::by_identity;
use crate::objects::views::ObjectExt as _;
use crate::plan::compare::Changes;
use crate::plan::compare::generated::regenerated_keys;
use crate::releases::roles::ObjectRole;

pub(super) fn concerns<'a>(changes: &Changes<'a>) -> Vec<(&'a Manifest, Concern)> {
    let mut secrets = changes.objects.iter().filter(|it| it.manifest.is_kind("Secret")).collect::<Vec<_>>();
    secrets.retain(|it| matches!(it.change.change, Fate::Changed | Fate::Replaced));
    if secrets.is_empty() {
        return Vec::new();
    }
    let old = by_identity(changes.sides.objects()[0]);
    let secrets = secrets.into_iter().filter(|it| !it.change.role().is_some_and(ObjectRole::is_built_in));
    let found = |new: &'a Manifest| {
        let mut concern = concern(old.get(&new.identity(None))?, new)?;
        if concern.kind == ConsequenceKind::GeneratedSecret && !changes.sides.options.is_direct {
            concern.remedy = Remedy::confirm_intent(&concern.object, "a generated value is replaced");
        }
        Some((new, concern))
    };
    secrets.filter_map(|changed| found(changed.manifest)).collect()
}

/// Compares two versions of a Secret. The templates of rqchart generate nothing, so only those of other tools count.
pub(in crate::plan) fn concern(old: &Manifest, new: &Manifest) -> Option<Concern> {
    let kind = if new.is_prerendered() {
        ConsequenceKind::GeneratedSecret
    } else if new.is_extra() || new.label("app.kubernetes.io/managed-by") == Some("Helm") {
        ConsequenceKind::SecretLooksGenerated
    } else {
        return None;
    };
    let keys = regenerated_keys(old, new);
    let template = quoted(&format!("go-template={{{{index .data {:?} | base64decode}}}}", keys.first()?));
    let namespace = new.namespace.as_deref().map_or_else(String::new, |name| format!(" -n {}", quoted(name)));
    let message = format!(
        "{} gets another value for {}. The old and the new one look generated, so the application may be unable to read its data \
         or to log in. To keep the old value, add --dry-run=server to helm template if the chart uses lookup. Otherwise set it in \
         the chart's values. This prints it: kubectl get secret {}{namespace} -o {template}",
        new.reference(),
        keys.join(", "),
        quoted(&new.name)
    );
    Some(Concern::new(kind, new.reference().to_string(), message, Remedy::None))
}
