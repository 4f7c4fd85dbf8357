//! Checks an application that another tool has rendered. Its objects are finished manifests, but the database's settings are known.

use rqchart_core::diagnostic::Finding;
use rqchart_core::release::ApiVersions;
use rqchart_core::topology::Topology;

use super::checker::{Checker, ObjectFinding};
use super::finished::{Finished, by_namespace};
use super::outside::{Outside, TargetCluster};
use super::{Operation, hooks, images, issuers};
use crate::Manifest;
use crate::objects::ManifestExt as _;

/// Returns the findings that the application adds to all `manifests` of a release. The path of each of its objects is a number.
pub(crate) fn application_findings(manifests: &[Manifest], topology: &Topology, operation: Operation) -> Vec<Finding> {
    let mut findings = issuers::check(manifests);
    for manifests in by_namespace(manifests.to_vec()) {
        // The renderer has had its own list of APIs, and the manifests can define more.
        let found = Finished::default().check(&manifests, &ApiVersions::default());
        findings.extend(found.into_iter().map(ObjectFinding::with_subject));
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
