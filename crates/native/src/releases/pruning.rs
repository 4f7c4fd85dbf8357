//! Which objects survive a tool that deletes what is no longer rendered.

use crate::Manifest;
use crate::objects::parse_text;
use crate::objects::views::ObjectExt as _;

/// The annotations that keep an object from Helm, Argo CD and Flux.
pub(crate) const PROTECTION: &str = "`helm.sh/resource-policy: keep`, `argocd.argoproj.io/sync-options: Prune=false,Delete=false` \
                                     and `kustomize.toolkit.fluxcd.io/prune: disabled`";
const FLUX: &str = "kustomize.toolkit.fluxcd.io/prune";

/// Whether Helm keeps an object.
pub(super) fn has_keep_policy(object: &Manifest) -> bool {
    object.annotation("helm.sh/resource-policy").is_some_and(|policy| policy.trim().eq_ignore_ascii_case("keep"))
}

/// Returns the tools that delete an object when it is no longer rendered.
pub(crate) fn pruning_tools(object: &Manifest) -> Vec<&'static str> {
    let options = object.annotation("argocd.argoproj.io/sync-options").unwrap_or_default();
    let has_option = |wanted| options.split(',').any(|option| option.trim() == wanted);
    let keeps = [
        // The second option counts when the release goes together with its Application.
        ("Argo CD", has_option("Prune=false") && has_option("Delete=false")),
        ("Flux", object.annotation(FLUX) == Some("disabled") || object.label(FLUX) == Some("disabled")),
        ("Helm", has_keep_policy(object)),
    ];
    keeps.into_iter().filter(|(_, keeps)| !keeps).map(|(tool, _)| tool).collect()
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
