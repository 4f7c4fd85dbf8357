//! Finds what `lint` reports about the new manifests, but not about the old ones.

use std::collections::{BTreeMap, HashSet};

use rqchart_core::diagnostic::{Code, Diagnostic, Severity};
use rqchart_core::plan::{Concern, ConsequenceKind, Remedy};

use super::compare::Changed;
use super::live;
use super::scope::Scope;
use crate::Manifest;
use crate::objects::release_namespace;
use crate::render::check::check_objects;

/// Returns the new findings about objects that can reach a cluster. `old` has all of its fields, also those from a server.
pub(super) fn concerns<'a>(
    old: &[Manifest],
    new: &'a [Manifest],
    changes: &[Changed<'_>],
    scope: &Scope<'_>,
) -> Vec<(&'a Manifest, Concern)> {
    let relevant = changes.iter().map(|changed| changed.manifest).filter(|it| scope.includes(it) || scope.installs(it));
    let mut namespaces: BTreeMap<_, Vec<_>> = relevant.map(|it| (it.namespace.as_deref(), Vec::new())).collect();
    for manifest in new {
        if let Some(objects) = namespaces.get_mut(&manifest.namespace.as_deref()) {
            objects.push(manifest);
        }
    }
    let mut found = Vec::new();
    for objects in namespaces.values() {
        let findings = check_objects(objects.iter().copied().cloned().collect());
        let findings = findings.into_iter().map(|(index, finding)| (objects[index], finding));
        // Nothing runs before a first install, so only what keeps it from working counts.
        found.extend(findings.filter(|(it, finding)| scope.includes(it) || scope.installs(it) && stops(it, finding)));
    }
    if !found.is_empty() {
        let known = known_findings(live::normalize_new(old, release_namespace(old).or(release_namespace(new))));
        found.retain(|(manifest, finding)| !known.contains(&(manifest.namespace.clone(), finding.message.clone())));
    }
    found.into_iter().map(|(manifest, finding)| (manifest, concern(manifest, &finding))).collect()
}

/// Returns the namespace and the message of each finding.
fn known_findings(objects: Vec<Manifest>) -> HashSet<(Option<String>, String)> {
    let mut namespaces: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for manifest in objects {
        namespaces.entry(manifest.namespace.clone()).or_default().push(manifest);
    }
    let findings = namespaces.into_iter().flat_map(|(namespace, objects)| {
        check_objects(objects).into_iter().map(move |(_, finding)| (namespace.clone(), finding.message))
    });
    findings.collect()
}

/// Returns whether a finding means that the release can't work.
fn stops(manifest: &Manifest, finding: &Diagnostic) -> bool {
    let is_unreachable = matches!(finding.code, Code::SelectorMismatch | Code::DanglingReference)
        && matches!(manifest.kind.as_str(), "Service" | "StatefulSet");
    finding.severity == Severity::Error || finding.code == Code::BlockedPort || is_unreachable && !manifest.is_extra()
}

fn concern(manifest: &Manifest, finding: &Diagnostic) -> Concern {
    let object = format!("{}/{}", manifest.kind, manifest.name);
    let subject = format!("{} {}: ", manifest.kind, manifest.name);
    let mut message = finding.message.strip_prefix(&subject).unwrap_or(&finding.message).to_owned();
    // A finding about a field may quote its value.
    if let Some((field, _)) = message.split_once(": ").filter(|_| finding.code == Code::KubernetesField)
        && [".env", ".args", ".command", ".httpHeaders"].iter().any(|part| field.contains(part))
    {
        message = format!("{field} isn't valid");
    }
    let remedy = if stops(manifest, finding) {
        Remedy::Stop(format!("correct {object}"))
    } else {
        Remedy::confirm_intent(&object, &message)
    };
    let kind =
        if finding.severity == Severity::Error { ConsequenceKind::NewError } else { ConsequenceKind::NewWarning };
    Concern::new(kind, object, format!("{message} ({})", finding.code), remedy)
}
