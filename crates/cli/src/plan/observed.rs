//! Reads the objects that show the state of a release: its pods and PVCs, and the StorageClasses.
//!
//! A plan can do without each of them, so a failure is only a warning.

use std::collections::HashSet;

use rqchart::Manifest;
use rqchart::internal::plan::inventory::{claim_prefixes, needs_classes, needs_volumes, pod_selector};
use rqchart::internal::views::ObjectExt as _;

use super::kubectl::{Answer, FORBIDDEN};
use super::live::{LiveObjects, ReleaseQuery, parse};
use crate::failure::Failure;

/// The most claims of one template that are read by their names.
const MAX_CLAIMS: u32 = 100;

/// Adds the objects to those of a release. Returns a warning for each kind that can't be read.
pub(crate) fn add(live: &mut LiveObjects, release: &ReleaseQuery<'_>, new: &[Manifest]) -> Vec<String> {
    let namespace = release.namespace.as_str();
    let get = |arguments: &[&str]| objects(&text(release.kubectl.get(arguments))?);
    let mut warnings = Vec::new();
    let mut read = |live: &mut LiveObjects, kind: &str, loss: &str, get: &dyn Fn() -> Result<Vec<Manifest>, String>| {
        if live.forbidden.iter().any(|forbidden| forbidden.kind == kind) {
            return; // there is a warning already
        }
        match get() {
            Ok(found) => {
                let known = names(&live.objects, kind);
                live.objects.extend(found.into_iter().filter(|it| it.is_kind(kind) && !known.contains(&it.name)));
            }
            Err(reason) => warnings.push(format!("the plan can't {loss}: {reason}")),
        }
    };
    let sets: Vec<_> = live.objects.iter().filter(|object| object.is_kind("StatefulSet")).cloned().collect();
    let get_pods = || {
        let pods = sets
            .iter()
            .map(pod_selector)
            .filter(|it| !it.is_empty())
            .map(|selector| get(&["pods", "-n", namespace, "-l", &selector]));
        Ok(pods.collect::<Result<Vec<_>, String>>()?.concat())
    };
    read(live, "Pod", "say which pods aren't Ready", &get_pods);
    // Claims that were made by hand may lack the release's label.
    let claims = unread_claims(&sets, &names(&live.objects, "PersistentVolumeClaim"));
    if !claims.is_empty() {
        let arguments: Vec<_> = claims.iter().map(String::as_str).chain(["-n", namespace]).collect();
        read(live, "PersistentVolumeClaim", "check all PVCs", &|| get(&arguments));
    }
    if needs_classes(new) {
        // Without classes, kubectl still prints an empty list.
        let classes = text(release.kubectl.list("storageclasses"));
        let has_answer = classes.as_ref().is_ok_and(|text| !text.trim().is_empty());
        let classes = classes.and_then(|text| objects(&text));
        live.has_all_classes = has_answer && classes.is_ok();
        read(live, "StorageClass", "check StorageClasses", &|| classes.clone());
        if live.has_all_classes && needs_volumes(&live.objects, new) {
            read(live, "PersistentVolume", "see all volumes", &|| get(&["persistentvolumes"]));
        }
    }
    warnings
}

fn objects(text: &str) -> Result<Vec<Manifest>, String> {
    parse(text).map_err(|_| "kubectl's answer doesn't consist of objects".to_owned())
}

/// Returns the objects of an answer, or the first line of its errors.
fn text(answer: Result<Answer, Failure>) -> Result<String, String> {
    let errors = match answer {
        Ok(Answer::Objects(text)) => return Ok(text),
        Ok(Answer::UnknownKind(errors) | Answer::Forbidden(errors)) => errors,
        Err(failure) => failure.to_string(),
    };
    let mut refusals = errors.lines().filter_map(|line| line.strip_prefix(FORBIDDEN));
    Err(refusals.next().or(errors.lines().next()).unwrap_or_default().to_owned())
}

fn names(objects: &[Manifest], kind: &str) -> HashSet<String> {
    objects.iter().filter(|object| object.is_kind(kind)).map(|object| object.name.clone()).collect()
}

/// Returns the claims of the StatefulSets' pods that aren't among `known`, as kubectl takes them.
fn unread_claims(sets: &[Manifest], known: &HashSet<String>) -> Vec<String> {
    let mut claims = Vec::new();
    for set in sets {
        let pods = set.as_set().replicas().min(MAX_CLAIMS);
        for prefix in claim_prefixes(set) {
            let names = (0..pods).map(|ordinal| format!("{prefix}-{ordinal}"));
            claims.extend(
                names.filter(|name| !known.contains(name)).map(|name| format!("persistentvolumeclaims/{name}")),
            );
        }
    }
    claims
}
