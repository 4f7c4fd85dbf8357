//! PersistentVolumeClaims (PVCs) that differ from the template of their StatefulSet. Kubernetes uses a template only when it creates a claim.

use std::collections::BTreeSet;

use rqchart_core::internal::plan::{Concern, ConsequenceKind, Remedy};

use super::{Observation, RunningSet, listed, reference, shortened};
use crate::Manifest;
use crate::objects::views::{ClaimView, ObjectExt as _};

pub(super) fn concerns<'a>(set: &RunningSet<'a>, observed: &Observation<'a>) -> Vec<Concern> {
    let mut concerns = Vec::new();
    let mut add = |message, remedy| {
        concerns.push(Concern::new(ConsequenceKind::ClaimsDiffer, reference(set.live), message, remedy));
    };
    for template in set.new_object.as_set().claim_templates() {
        let old = set.live.as_set().claim_template(template.name());
        let claims = observed.claims(set.new_object, template, set.new_replicas());
        let found = |difference: &dyn Fn(u32, ClaimView<'_>) -> Option<String>| {
            let describe = |(ordinal, claim): &(u32, &Manifest)| {
                Some((claim.name.clone(), difference(*ordinal, claim.as_claim())?))
            };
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
        let smaller = |ordinal, claim: ClaimView<'_>| {
            let is_covered = grows && ordinal < observed.disks(set.live);
            claim.requested_size().filter(|_| is_smaller(claim, template) && !is_covered).map(|size| size.to_string())
        };
        if let (Some((claims, text)), Some(size)) = (found(&smaller), template.requested_size()) {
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

/// Returns whether a claim or a template requests less than another one.
pub(super) fn is_smaller(claim: ClaimView<'_>, other: ClaimView<'_>) -> bool {
    claim.requested_size().zip(other.requested_size()).is_some_and(|(size, other)| size.millis() < other.millis())
}

fn loss(claim: ClaimView<'_>) -> Option<&'static str> {
    if claim.is_terminating() {
        return Some("being deleted");
    }
    (claim.phase() == Some("Lost")).then_some("its volume is lost")
}

fn unfinished_expansion(claim: ClaimView<'_>) -> Option<String> {
    let (request, capacity) = (claim.requested_size()?, claim.capacity()?);
    let hint = if claim.has_condition("FileSystemResizePending") { ", may need a restart of its pod" } else { "" };
    (capacity.millis() < request.millis()).then(|| format!("{capacity} of {request}{hint}"))
}

/// Returns in which class or access modes a claim differs from its template. If the change sets them, a rule reports that.
fn other_volume(claim: ClaimView<'_>, old: Option<ClaimView<'_>>, template: ClaimView<'_>) -> Option<String> {
    let modes = |claim: ClaimView<'_>| {
        let modes: BTreeSet<_> = claim.access_modes().collect();
        shortened(&Vec::from_iter(modes).join(" and "))
    };
    let named = |class: &str| if class.is_empty() { "none".to_owned() } else { shortened(class) };
    let mut differences = Vec::new();
    // If the template names no class, the server fills in its default.
    let found = claim.storage_class().unwrap_or_default();
    if let Some(wanted) = template.storage_class().filter(|wanted| *wanted != found)
        && old.is_none_or(|old| old.storage_class() == Some(wanted))
    {
        differences.push(format!("StorageClass {} instead of {}", named(found), named(wanted)));
    }
    let (found, wanted) = (modes(claim), modes(template));
    if found != wanted && old.is_none_or(|old| modes(old) == wanted) {
        differences.push(format!("{found} instead of {wanted}"));
    }
    (!differences.is_empty()).then(|| differences.join(", "))
}
