//! Which objects survive a tool that deletes what is no longer rendered.

use crate::Manifest;
use crate::objects::views::ObjectExt as _;
use crate::objects::{hook, parse_text};

/// The annotations that keep an object from Helm, Argo CD and Flux.
pub(crate) const PROTECTION: &str = "`helm.sh/resource-policy: keep`, `argocd.argoproj.io/sync-options: Prune=false,Delete=false` \
                                     and `kustomize.toolkit.fluxcd.io/prune: disabled`";
const RESOURCE_POLICY: &str = "helm.sh/resource-policy";

/// The labels or annotations with which Flux's kustomize-controller skips an object when it prunes.
const FLUX_EXCLUSIONS: [(&str, &str); 3] = [
    ("kustomize.toolkit.fluxcd.io/prune", "disabled"),
    ("kustomize.toolkit.fluxcd.io/reconcile", "disabled"),
    ("kustomize.toolkit.fluxcd.io/ssa", "ignore"),
];

/// Whether `helm uninstall` keeps an object, and so does rqchart. `helm upgrade` is stricter.
pub(super) fn has_keep_policy(object: &Manifest) -> bool {
    object.annotation(RESOURCE_POLICY).is_some_and(|policy| policy.trim().eq_ignore_ascii_case("keep"))
}

/// Returns the tools that delete an object when it is no longer rendered.
pub(crate) fn pruning_tools(object: &Manifest) -> Vec<&'static str> {
    let keeps = [("Argo CD", argo_cd_keeps(object)), ("Flux", flux_keeps(object)), ("Helm", helm_keeps(object))];
    keeps.into_iter().filter(|(_, keeps)| !keeps).map(|(tool, _)| tool).collect()
}

/// Argo CD deletes in two ways: a sync prunes, and a release goes together with its Application.
///
/// See `getSyncTasks` and `pruneObject` of gitops-engine, and `shouldBeDeleted` of the application controller.
fn argo_cd_keeps(object: &Manifest) -> bool {
    const OPTIONS: &str = "argocd.argoproj.io/sync-options";
    let has = |key, wanted| object.annotation(key).is_some_and(|list| list.split(',').any(|it| it.trim() == wanted));
    let is_hook = match object.annotation("argocd.argoproj.io/hook") {
        Some(phases) => phases.trim() != "Skip",
        None => object.annotation(hook::EVENTS).is_some_and(|events| events != "crd-install"),
    };
    let survives_sync = is_hook || has(OPTIONS, "Prune=false");
    survives_sync && (has(OPTIONS, "Delete=false") || has(RESOURCE_POLICY, "keep"))
}

/// Flux knows no hooks, and ignores the case of these values. See `AnyInMetadata` of `fluxcd/pkg/ssa`.
fn flux_keeps(object: &Manifest) -> bool {
    FLUX_EXCLUSIONS.iter().any(|(key, wanted)| {
        [object.annotation(key), object.label(key)].into_iter().flatten().any(|it| it.eq_ignore_ascii_case(wanted))
    })
}

/// A hook is no part of Helm's release. For other objects, `helm upgrade` compares the exact word, in `pkg/kube/client.go`.
fn helm_keeps(object: &Manifest) -> bool {
    object.annotation(hook::EVENTS).is_some() || object.annotation(RESOURCE_POLICY) == Some("keep")
}

/// Whether an object is a volume that takes its data along if it is deleted.
pub(crate) fn holds_data(object: &Manifest) -> bool {
    object.is_kind("PersistentVolumeClaim") || object.deletes_disk()
}

/// Returns a note for each PVC of an application that pruning would delete. The texts are manifests.
pub fn pruning_notes<'a>(texts: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    const CLAIM: &str = "PersistentVolumeClaim";
    let texts = texts.into_iter().filter(|text| text.contains(CLAIM));
    let objects = texts.flat_map(|text| parse_text("", text).unwrap_or_default());
    let claims = objects.filter(|it| it.is_kind(CLAIM) && !pruning_tools(it).is_empty());
    let note = |claim: Manifest| {
        let claim = claim.reference();
        format!(
            "if {claim} is ever no longer rendered, a tool that prunes deletes it. These annotations keep it: {PROTECTION}"
        )
    };
    claims.map(note).collect()
}
