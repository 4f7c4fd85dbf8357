//! Applies the setting `patches` to rendered documents.
//!
//! In: [`Document`]s, and the [`Topology`] with the patches. Out: the same documents and findings. A document that a patch
//! changes is written anew, without its comments. All others keep their bytes.

mod identity;
mod merge;
mod operations;

use std::collections::HashMap;

use rqchart_core::internal::diagnostic::{Code, Correction, Finding, closest};
use rqchart_core::settings::Patch;
use rqchart_core::topology::Topology;
use rqchart_yaml::writer;
use serde_json::Value;

use crate::{Document, Manifest, objects};

/// Why a patch can't be applied.
#[derive(Debug, PartialEq)]
struct PatchError {
    /// JSON pointer, within the patch, to the part that is wrong.
    path: String,
    message: String,
}

pub(crate) fn apply(documents: &mut [Document], topology: &Topology) -> Vec<Finding> {
    let mut manifests = match objects::parse(documents) {
        Ok(manifests) => manifests,
        Err(findings) => return findings,
    };
    let findings = if apply_all(&mut manifests, topology) { Vec::new() } else { apply_each(&mut manifests, topology) };
    for (manifest, document) in manifests.iter().zip(documents).filter(|(manifest, _)| !manifest.path.is_empty()) {
        document.path.clone_from(&manifest.path);
        document.text = writer::document(&manifest.object);
    }
    findings
}

/// Applies all patches if nothing is wrong with them. Otherwise it changes nothing and returns false.
///
/// Objects are copied and checked once, and not for each of what may be thousands of patches.
fn apply_all(manifests: &mut Vec<Manifest>, topology: &Topology) -> bool {
    let mut patched = manifests.clone();
    let mut by_kind: HashMap<String, Vec<usize>> = HashMap::new();
    for (at, manifest) in manifests.iter().enumerate() {
        by_kind.entry(manifest.kind.clone()).or_default().push(at);
    }
    for (index, patch) in topology.patches.iter().enumerate() {
        let mut has_target = false;
        for at in by_kind.get(patch.kind.as_str()).into_iter().flatten() {
            let manifest = &mut patched[*at];
            if matches(manifest, patch) {
                has_target = true;
                manifest.path = format!("/patches/{index}");
                if change(&mut manifest.object, patch).is_err() {
                    return false;
                }
            }
        }
        if !has_target {
            return false;
        }
    }
    let mut changes = manifests.iter().zip(&patched).filter(|(_, patched)| !patched.path.is_empty());
    let Some(any_patch) = topology.patches.first() else { return true };
    let is_valid = |(before, after): (&Manifest, &Manifest)| {
        identity::check(&before.object, &after.object, any_patch, "", topology).is_empty()
    };
    if !changes.all(is_valid) {
        return false;
    }
    *manifests = patched;
    true
}

/// Applies patches one after the other, and returns what is wrong with each.
fn apply_each(manifests: &mut [Manifest], topology: &Topology) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (index, patch) in topology.patches.iter().enumerate() {
        let patch_path = format!("/patches/{index}");
        if !manifests.iter().any(|manifest| matches(manifest, patch)) {
            findings.push(missing_target(patch, manifests, &patch_path));
            continue;
        }
        for manifest in manifests.iter_mut().filter(|manifest| matches(manifest, patch)) {
            let mut object = manifest.object.clone();
            match change(&mut object, patch) {
                Ok(()) => {
                    findings.extend(identity::check(&manifest.object, &object, patch, &patch_path, topology));
                    manifest.object = object;
                    manifest.path.clone_from(&patch_path);
                }
                Err(PatchError { path, message }) => {
                    let error = Finding::error(Code::PatchFailed, format!("{patch_path}{path}"), message);
                    findings.push(error.about(&manifest.kind, &manifest.name));
                }
            }
        }
    }
    findings
}

/// Merges one mapping into another, as a patch does.
pub(super) fn overlay(object: &mut Value, patch: &Value) -> Option<()> {
    merge::merge(object.as_object_mut()?, patch.as_object()?, "").ok()
}

fn matches(manifest: &Manifest, patch: &Patch) -> bool {
    manifest.kind == patch.kind.as_str() && patch.name.as_ref().is_none_or(|name| name.as_str() == manifest.name)
}

/// Changes an object as a patch says. After an error, a part of the patch may be applied.
fn change(object: &mut Value, patch: &Patch) -> Result<(), PatchError> {
    if let (Some(patch), Value::Object(object)) = (&patch.merge, &mut *object) {
        merge::merge(object, patch, "/merge")?;
    }
    operations::apply(object, patch.json.as_deref().unwrap_or_default())
}

/// Returns the finding for a patch that matches no object. The hint names similar or possible targets.
fn missing_target(patch: &Patch, manifests: &[Manifest], patch_path: &str) -> Finding {
    /// The most names that a hint lists.
    const MAX_NAMES: usize = 20;
    let kind = patch.kind.as_str();
    let names: Vec<_> = manifests.iter().filter(|other| other.kind == kind).map(|other| other.name.as_str()).collect();
    let (key, message, wrong, mut possible) = match &patch.name {
        Some(name) if !names.is_empty() => {
            ("name", format!("no {kind} named {:?} is rendered", name.as_str()), name.as_str(), names)
        }
        _ => {
            let kinds = manifests.iter().map(|manifest| manifest.kind.as_str()).collect();
            ("kind", format!("no {kind} is rendered"), kind, kinds)
        }
    };
    possible.dedup();
    let finding = Finding::error(Code::PatchTarget, format!("{patch_path}/{key}"), message);
    let hint = match closest(wrong, possible.iter().copied()) {
        Some(similar) => return finding.with_correction(Correction::Value(similar.into())),
        None if possible.len() > MAX_NAMES => {
            format!("use one of {} and {} more", possible[..MAX_NAMES].join(", "), possible.len() - MAX_NAMES)
        }
        None => format!("use one of {}", possible.join(", ")),
    };
    finding.with_hint(hint)
}

#[cfg(test)]
mod tests;
