//! Judges labels and annotations. Most are notes for people, but some make a controller inject, route or grant something.

use super::{Effect, Field, harmless_if};
use crate::objects::pattern::matches;
use crate::objects::views::ObjectExt as _;
use crate::releases::pruning::PROTECTION;

/// Keys of tools that only describe an object, collect logs and metrics, or order a deployment.
const INERT: &[&str] = &[
    "rqchart/revision|rqchart/auth-checksum|rqchart/backup-checksum|rqchart/cdc-checksum|rqchart/metrics-checksum",
    "app.kubernetes.io/*|helm.sh/chart|meta.helm.sh/*|kubernetes.io/description|kubernetes.io/change-cause",
    "kubectl.kubernetes.io/restartedAt|kubectl.kubernetes.io/default-container",
    "argocd.argoproj.io/sync-wave|argocd.argoproj.io/tracking-id|argocd.argoproj.io/instance|link.argocd.argoproj.io/*",
    "kustomize.toolkit.fluxcd.io/name|kustomize.toolkit.fluxcd.io/namespace|helm.toolkit.fluxcd.io/name|helm.toolkit.fluxcd.io/namespace",
    "config.kubernetes.io/origin|backstage.io/*|a8r.io/*|org.opencontainers.image.*",
    "prometheus.io/*|k8s.grafana.com/*|fluentbit.io/*|co.elastic.logs/*|ad.datadoghq.com/*|tags.datadoghq.com/*",
    "karpenter.sh/do-not-disrupt|cluster-autoscaler.kubernetes.io/safe-to-evict*",
];

/// Keys without a domain that tools act on.
const ACTIVE: &str = "rqchart/*|*inject*|*sidecar*|istio*|aadpodidbinding|controller-revision-hash|pod-template-hash";

/// Domains that are reserved for examples and tests, so that no tool has them.
const RESERVED_DOMAINS: &str =
    "example.com|example.org|example.net|*.example.com|*.example.org|*.example.net|*.example|*.test";

/// Words in the names of notes, such as `cost-center`.
const DESCRIPTIVE: &str = "app|application|build|business|by|center|centre|checksum|classification|commit|component|contact|cost|\
    costcenter|created|customer|data|department|description|docs|documentation|email|env|environment|git|id|managed|note|oncall|\
    owner|product|project|purpose|release|repo|repository|runbook|sha|slack|squad|stage|team|ticket|tier|unit|url";

/// Returns whether no tool is expected to act on a key. Kubernetes asks tools to put their domain in front of their keys.
pub(super) fn is_inert(key: &str) -> bool {
    if INERT.iter().any(|keys| matches(keys, key)) {
        return true;
    }
    match key.split_once('/').filter(|(prefix, _)| prefix.contains('.')) {
        _ if matches(ACTIVE, key) => false,
        // A dot without a slash is an older way to name a tool.
        None => key.contains('/') || !key.contains('.'),
        Some((domain, name)) => {
            let is_note = || name.split(['-', '_', '.']).all(|word| matches(DESCRIPTIVE, &word.to_ascii_lowercase()));
            matches(RESERVED_DOMAINS, domain)
                || is_note() && !matches("*kubernetes.io|*k8s.io|*istio.io|*cilium.io", domain)
        }
    }
}

pub(super) fn inert_key(field: &Field<'_>) -> Effect {
    // Without it, Flux replaces the variables in the scripts.
    let protects_scripts =
        field.key == "kustomize.toolkit.fluxcd.io/substitute" && field.new_text() == Some("disabled");
    let protects_volume = field.manifest.kind.starts_with("PersistentVolume")
        && field.old.is_none()
        && field.new_text().is_some_and(|value| PROTECTION.contains(&format!("`{}: {value}`", field.key)));
    // Kubernetes refuses any other type.
    harmless_if(
        (is_inert(field.key) || protects_scripts || protects_volume)
            && field.new.is_none_or(serde_json::Value::is_string),
    )
}

pub(super) fn inert_object(field: &Field<'_>) -> Effect {
    let mut keys = field.manifest.labels().keys().chain(field.manifest.annotations().keys());
    harmless_if(keys.all(|key| is_inert(key) || key == "kubernetes.io/metadata.name"))
}

/// The label of a pod also decides which Services, policies and budgets apply to it.
pub(super) fn pod_label(field: &Field<'_>) -> Effect {
    let is_selected = |value| field.scope.is_selected_label(field.manifest, field.key, value);
    if is_selected(field.old_text()) || is_selected(field.new_text()) {
        return super::rule![rqchart_core::plan::ConsequenceKind::SelectorChange];
    }
    inert_key(field)
}
