//! Finds what `lint` reports about the new manifests, but not about the old ones.

use std::collections::{BTreeMap, HashSet};

use rqchart_core::diagnostic::{Code, Diagnostic, Severity};
use rqchart_core::plan::{Concern, ConsequenceKind, Remedy};

use crate::Manifest;
use crate::plan::compare::Changes;
use crate::render::check::check_objects;

/// Returns the new findings about objects that can reach a cluster.
pub(super) fn concerns<'a>(changes: &Changes<'a>) -> Vec<(&'a Manifest, Concern)> {
    let Changes { sides, objects, scope } = changes;
    let relevant = objects.iter().map(|changed| changed.manifest).filter(|it| scope.includes(it) || scope.installs(it));
    let namespaces: HashSet<_> = relevant.map(|it| &it.namespace).collect();
    let mut found = findings(sides.new.objects.iter().filter(|it| namespaces.contains(&it.namespace)));
    // Nothing runs before a first install, so only what keeps it from working counts.
    found.retain(|(it, finding)| scope.includes(it) || scope.installs(it) && stops(it, finding));
    if !found.is_empty() {
        let old = sides.whole_old_objects();
        let known: HashSet<_> =
            findings(&old).into_iter().map(|(it, finding)| (&it.namespace, finding.message)).collect();
        found.retain(|(manifest, finding)| !known.contains(&(&manifest.namespace, finding.message.clone())));
    }
    found.into_iter().map(|(manifest, finding)| (manifest, concern(manifest, &finding))).collect()
}

/// Checks the objects of each namespace by themselves.
fn findings<'a>(objects: impl IntoIterator<Item = &'a Manifest>) -> Vec<(&'a Manifest, Diagnostic)> {
    let mut namespaces = BTreeMap::<_, Vec<_>>::new();
    for manifest in objects {
        namespaces.entry(&manifest.namespace).or_default().push(manifest);
    }
    let checked = namespaces.into_values().flat_map(|objects| {
        let findings = check_objects(objects.iter().copied().cloned().collect());
        findings.into_iter().map(move |(index, finding)| (objects[index], finding))
    });
    checked.collect()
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
