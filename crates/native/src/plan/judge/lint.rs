//! Finds what `lint` reports about the new manifests, but not about the old ones.

use std::collections::{BTreeMap, HashSet};

use rqchart_core::diagnostic::{Code, Finding, Severity};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Concern, ConsequenceKind, Remedy};

use crate::Manifest;
use crate::plan::compare::Changes;
use crate::render::check::{MaskedFinding, check_objects};

/// Returns the new findings about objects that can reach a cluster.
pub(super) fn concerns<'a>(changes: &Changes<'a>) -> Vec<(&'a Manifest, Concern)> {
    let Changes { sides, objects, scope, .. } = changes;
    let relevant = objects.iter().map(|changed| changed.manifest).filter(|it| scope.includes(it) || scope.installs(it));
    let namespaces: HashSet<_> = relevant.map(|it| &it.namespace).collect();
    let mut found = findings(sides.new.objects.iter().filter(|it| namespaces.contains(&it.namespace)));
    // Nothing runs before a first install, so only what keeps it from working counts.
    found.retain(|(it, masked)| scope.includes(it) || scope.installs(it) && stops(it, &masked.finding));
    if !found.is_empty() {
        let old = sides.whole_old_objects();
        let key = |(it, masked): &(&Manifest, MaskedFinding)| {
            (it.namespace.clone(), it.kind.clone(), it.name.clone(), masked.finding.message.clone())
        };
        let known: HashSet<_> = findings(&old).iter().map(key).collect();
        found.retain(|finding| !known.contains(&key(finding)));
    }
    found.into_iter().map(|(manifest, finding)| (manifest, concern(manifest, &finding))).collect()
}

/// Checks the objects of each namespace by themselves.
fn findings<'a>(objects: impl IntoIterator<Item = &'a Manifest>) -> Vec<(&'a Manifest, MaskedFinding)> {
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
fn stops(manifest: &Manifest, finding: &Finding) -> bool {
    let is_unreachable = matches!(finding.code, Code::SelectorMismatch | Code::DanglingReference)
        && matches!(manifest.known_kind(), "Service" | "StatefulSet");
    let is_added = manifest.is_extra() || manifest.is_prerendered();
    finding.severity == Severity::Error || finding.code == Code::BlockedPort || is_unreachable && !is_added
}

fn concern(manifest: &Manifest, MaskedFinding { finding, summary }: &MaskedFinding) -> Concern {
    let object = manifest.reference().to_string();
    let remedy = if stops(manifest, finding) {
        Remedy::Stop(format!("correct {object}"))
    } else {
        Remedy::confirm_intent(&object, summary)
    };
    let kind =
        if finding.severity == Severity::Error { ConsequenceKind::NewError } else { ConsequenceKind::NewWarning };
    Concern::new(kind, object, format!("{summary} ({})", finding.code), remedy)
}
