//! Checks an application that another tool has rendered. Its objects are finished manifests, but the database's settings are known.

use std::collections::HashSet;

use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::schema::{self, Request};
use rqchart_core::release::ApiVersions;
use rqchart_core::topology::Topology;

use super::checker::{Checker, ObjectFinding};
use super::finished::{Finished, by_namespace};
use super::outside::{Outside, TargetCluster};
use super::{Operation, hooks, images, issuers};
use crate::Manifest;
use crate::objects::hook::{Hook, KNOWN_EVENTS};
use crate::releases::roles::has_hook_annotation;

/// Returns the findings that the application adds to all `manifests` of a release. The path of each of its objects is a number.
pub(crate) fn application_findings(manifests: &[Manifest], topology: &Topology, operation: Operation) -> Vec<Finding> {
    let mut findings = issuers::check(manifests);
    for manifests in by_namespace(manifests.to_vec()) {
        // The renderer has had its own list of APIs, and the manifests can define more.
        let mut found = Finished::default().check(&manifests, &ApiVersions::default());
        let refused: Vec<_> = manifests.iter().flat_map(|manifest| refused_fields(manifest, topology)).collect();
        // Each of these errors replaces the warning about the same field.
        let fields: HashSet<_> = refused.iter().map(|it| (&it.finding.path, it.field.as_ref())).collect();
        found.retain(|it| !fields.contains(&(&it.finding.path, it.field.as_ref())));
        findings.extend(refused.into_iter().chain(found).map(ObjectFinding::with_subject));
    }
    findings.extend(hooks::annotation_findings(manifests));
    if operation == Operation::Lint {
        findings.extend(images::check(manifests));
    }
    findings.retain(|finding| finding.path.parse::<usize>().is_ok());
    if operation == Operation::Lint {
        let mut checker = Checker::new(manifests, Outside::Cluster(TargetCluster::new(manifests)));
        for manifest in manifests.iter().filter(|manifest| manifest.is_prerendered()) {
            checker.check_exposure(manifest, topology);
        }
        checker.check_own_clients(manifests, topology);
        findings.extend(checker.findings.into_iter().map(ObjectFinding::with_subject));
    }
    findings
}

/// Returns the errors about fields for which the API server would refuse an object of the application.
fn refused_fields(manifest: &Manifest, topology: &Topology) -> Vec<ObjectFinding> {
    let (hook, is_hook) = (Hook(manifest), has_hook_annotation(manifest));
    let is_ever_due = KNOWN_EVENTS.iter().any(|event| !event.starts_with("test") && hook.has_event(event));
    if !manifest.is_prerendered() || is_hook && !is_ever_due {
        return Vec::new();
    }
    let request = if is_hook && hook.runs() { Request::Create } else { Request::Apply(topology.kube_version) };
    let errors = schema::refused_fields(manifest.known_kind(), &manifest.object, request);
    errors.into_iter().map(|error| ObjectFinding::in_field(manifest, error)).collect()
}
