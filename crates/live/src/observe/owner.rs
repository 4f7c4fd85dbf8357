//! The tools whose releases are left alone. The planner recognizes them, and has their steps.

use std::fmt;

use rqchart::Manifest;
use rqchart::internal::plan::{gitops, has_helm_mark};
use rqchart_core::internal::plan::GitOps;

/// Another tool that manages a release. It would undo changes, or lose track of them.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Owner {
    /// Helm.
    Helm,
    /// Argo CD, with the name of its Application if the objects have it.
    ArgoCd(Option<String>),
    /// Flux.
    #[non_exhaustive]
    Flux {
        /// `kustomization` or `helmrelease`.
        kind: &'static str,
        /// The name of that object.
        name: String,
        /// Its namespace.
        namespace: String,
    },
}

impl Owner {
    /// Flux can use Helm, so it comes first.
    pub(crate) fn of(object: &Manifest) -> Option<Self> {
        match gitops(object) {
            Some(GitOps::ArgoCd(name)) => Some(Self::ArgoCd(name)),
            Some(GitOps::Flux { kind, name, namespace }) => Some(Self::Flux { kind, name, namespace }),
            _ => has_helm_mark(object).then_some(Self::Helm),
        }
    }
}

impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Helm => "Helm",
            Self::ArgoCd(_) => "Argo CD",
            Self::Flux { .. } => "Flux",
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn each_tool_is_known_by_its_marks() {
        let owner = |metadata: Value| Owner::of(&manifest(json!({ "metadata": metadata })));
        let helm = json!({ "meta.helm.sh/release-name": "a" });
        let flux = json!({ "helm.toolkit.fluxcd.io/name": "a", "helm.toolkit.fluxcd.io/namespace": "b" });
        assert_eq!(owner(json!({ "annotations": helm })), Some(Owner::Helm));
        assert!(matches!(
            owner(json!({ "annotations": helm, "labels": flux })),
            Some(Owner::Flux { kind: "helmrelease", .. })
        ));
        let tracked = json!({ "annotations": { "argocd.argoproj.io/tracking-id": "shop:apps/StatefulSet:db/a" } });
        assert_eq!(owner(tracked), Some(Owner::ArgoCd(Some("shop".to_owned()))));
        assert_eq!(owner(json!({ "managedFields": [{ "manager": "argocd-controller" }] })), Some(Owner::ArgoCd(None)));
        // The chart's own manifests have this annotation.
        assert_eq!(owner(json!({ "annotations": { "argocd.argoproj.io/sync-options": "Prune=false" } })), None);
    }
}
