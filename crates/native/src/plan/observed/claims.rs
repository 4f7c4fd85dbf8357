//! PersistentVolumeClaims (PVCs) that differ from the template of their StatefulSet. Kubernetes uses a template only when it creates a claim.

use std::collections::{BTreeSet, HashMap};

use rqchart_core::plan::{Concern, ConsequenceKind, Remedy};
use rqchart_core::settings::Quantity;
use serde::Deserialize;
use serde_json::Value;

use super::{Observation, RunningSet, listed, reference, shortened};
use crate::Manifest;
use crate::objects::{list, text};

pub(super) fn concerns<'a>(set: &RunningSet<'a>, observed: &Observation<'a>) -> Vec<Concern> {
    let old_templates = templates_by_name(set.live);
    let mut concerns = Vec::new();
    let mut add = |message, remedy| {
        concerns.push(Concern::new(ConsequenceKind::ClaimsDiffer, reference(set.live), message, remedy));
    };
    for template in templates(set.new_object) {
        let old = old_templates.get(&text(template, "/metadata/name")).copied();
        let mut claims = observed.claims(set.new_object, template);
        claims.retain(|(ordinal, _)| *ordinal < set.new_replicas());
        let found = |difference: &dyn Fn(u32, &Value) -> Option<String>| {
            let describe =
                |(ordinal, claim): &(u32, &Manifest)| Some((claim.name.clone(), difference(*ordinal, &claim.object)?));
            let (names, states): (Vec<_>, Vec<_>) = claims.iter().filter_map(describe).unzip();
            let text = listed(names.iter().map(String::as_str).zip(states.iter().map(String::as_str)));
            (!names.is_empty()).then_some((names, text))
        };
        if let Some((names, text)) = found(&|_, claim| loss(claim).map(str::to_owned)) {
            let question = format!(
                "Check that you have a backup, and that most voters have a claim other than {}",
                names.join(", ")
            );
            add(
                format!("pods lose their data when they restart without these claims: {text}"),
                Remedy::Confirm(question),
            );
        }
        // If the template grows, the steps for that enlarge the claims of the present pods.
        let grows = old.is_some_and(|old| is_smaller(old, template));
        let smaller = |ordinal, claim: &Value| {
            let is_covered = grows && ordinal < observed.disks(set.live);
            request(claim).filter(|_| is_smaller(claim, template) && !is_covered).map(|size| size.to_string())
        };
        if let (Some((claims, text)), Some(size)) = (found(&smaller), request(template)) {
            let message = format!("the template requests {size}, but these claims are smaller: {text}");
            add(message, Remedy::EnlargeClaims { claims, size: size.to_string() });
        }
        if let Some((_, text)) = found(&|_, claim| unfinished_expansion(claim)) {
            add(format!("these volumes haven't grown to the size that their claims request: {text}"), Remedy::None);
        }
        if let Some((_, text)) = found(&|_, claim| other_volume(claim, old, template)) {
            add(format!("these claims differ from the template, and keep their volumes: {text}"), Remedy::None);
        }
    }
    concerns
}

pub(super) fn templates(set: &Manifest) -> impl Iterator<Item = &Value> {
    list(&set.object, "/spec/volumeClaimTemplates")
}

pub(super) fn templates_by_name(set: &Manifest) -> HashMap<Option<&str>, &Value> {
    templates(set).map(|template| (text(template, "/metadata/name"), template)).collect()
}

/// Returns the StorageClass that a claim or a template names.
pub(super) fn class(claim: &Value) -> Option<&str> {
    let annotation = || text(claim, "/metadata/annotations/volume.beta.kubernetes.io~1storage-class");
    annotation().or_else(|| text(claim, "/spec/storageClassName"))
}

/// Returns whether a claim or a template requests less than another one.
pub(super) fn is_smaller(claim: &Value, other: &Value) -> bool {
    request(claim).zip(request(other)).is_some_and(|(size, other)| size.millis() < other.millis())
}

fn request(claim: &Value) -> Option<Quantity> {
    Quantity::deserialize(claim.pointer("/spec/resources/requests/storage")?).ok()
}

fn loss(claim: &Value) -> Option<&'static str> {
    if text(claim, "/metadata/deletionTimestamp").is_some() {
        return Some("being deleted");
    }
    (text(claim, "/status/phase") == Some("Lost")).then_some("its volume is lost")
}

fn unfinished_expansion(claim: &Value) -> Option<String> {
    let (request, capacity) =
        (request(claim)?, Quantity::deserialize(claim.pointer("/status/capacity/storage")?).ok()?);
    let is_pending =
        |condition: &Value| condition["type"] == "FileSystemResizePending" && condition["status"] == "True";
    let hint = if list(claim, "/status/conditions").any(is_pending) { ", may need a restart of its pod" } else { "" };
    (capacity.millis() < request.millis()).then(|| format!("{capacity} of {request}{hint}"))
}

/// Returns in which class or access modes a claim differs from its template. If the change sets them, a rule reports that.
fn other_volume(claim: &Value, old: Option<&Value>, template: &Value) -> Option<String> {
    let modes = |claim: &Value| {
        let modes: BTreeSet<_> = list(claim, "/spec/accessModes").filter_map(Value::as_str).collect();
        shortened(&Vec::from_iter(modes).join(" and "))
    };
    let named = |class: &str| if class.is_empty() { "none".to_owned() } else { shortened(class) };
    let mut differences = Vec::new();
    // If the template names no class, the server fills in its default.
    if let Some(wanted) = class(template).filter(|_| old.is_none_or(|old| class(old) == class(template))) {
        let found = class(claim).unwrap_or_default();
        if found != wanted {
            differences.push(format!("StorageClass {} instead of {}", named(found), named(wanted)));
        }
    }
    let (found, wanted) = (modes(claim), modes(template));
    if found != wanted && old.is_none_or(|old| modes(old) == wanted) {
        differences.push(format!("{found} instead of {wanted}"));
    }
    (!differences.is_empty()).then(|| differences.join(", "))
}
