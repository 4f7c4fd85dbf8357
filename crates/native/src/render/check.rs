//! Checks rendered objects against each other: selectors must match pods, and every object that is named must exist.
//!
//! The built-in chart with typed values can't make these mistakes. The checks are for edited charts, patches and objects
//! that users add.

mod application;
mod checker;
mod clients;
pub(crate) mod finished;
mod flags;
pub(crate) mod hooks;
mod images;
mod issuers;
pub(super) mod object;
mod old_chart;
mod outside;
mod pods;
pub(crate) mod policies;
mod references;
mod renamed;
pub(crate) mod selectors;

use rqchart_core::diagnostic::Finding;
use rqchart_core::topology::Topology;
use serde_json::Value;

use super::Operation;
use crate::objects::Manifest;
use checker::{Checker, ObjectFinding};
use outside::{ExternalNames, Outside};

pub(crate) use application::application_findings;
pub use finished::{Finished, check_files, take_uploads};
pub(crate) use finished::{MaskedFinding, check_objects};

/// Checks the objects of a release. `topology` is what they were rendered from. Each text among a chart's own values may name an
/// object that exists.
pub(super) fn findings(
    manifests: &[Manifest],
    topology: &Topology,
    custom: &Value,
    operation: Operation,
) -> Vec<Finding> {
    let outside = Outside::Release { topology, names: ExternalNames::new(topology).with_texts(custom) };
    let mut checker = Checker::new(manifests, outside);
    checker.check_duplicates(manifests, &topology.namespace);
    for manifest in manifests {
        checker.check_namespace(manifest, &topology.namespace);
        checker.check_manifest(manifest);
    }
    for manifest in manifests.iter().filter(|it| !it.is_from_built_in_template()) {
        checker.check_exposure(manifest, topology);
    }
    // Pipelines that have pinned their values must keep working with `template --strict`.
    if operation == Operation::Lint {
        for manifest in manifests.iter().filter(|it| !it.is_from_built_in_template()) {
            checker.check_environment(manifest);
            checker.check_extra_fields(manifest);
        }
        for manifest in manifests.iter().filter(|it| it.is_from_built_in_template() && !it.path.is_empty()) {
            checker.check_patched_fields(manifest);
        }
        checker.check_own_clients(manifests, topology);
        let complete = hooks::annotation_findings(manifests).into_iter().chain(images::check(manifests));
        checker.findings.extend(complete.map(ObjectFinding::complete));
    }
    let findings = checker.findings.into_iter().map(ObjectFinding::with_subject);
    findings.chain(issuers::check(manifests)).chain(old_chart::check(manifests, topology)).collect()
}

#[cfg(test)]
mod tests;
