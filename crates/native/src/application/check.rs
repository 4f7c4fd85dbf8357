//! Checks the objects of an application as finished manifests, beside those of its database.

use std::cell::LazyCell;
use std::collections::{BTreeSet, HashMap};

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::topology::Topology;

use super::Stream;
use super::read::name_template;
use crate::objects::rqlite_cluster::is_cluster;
use crate::objects::{self, duplicates};
use crate::releases::parts::is_hook_among_namesakes;
use crate::releases::roles::{Roles, is_workload};
use crate::releases::running::is_database;
use crate::render::check::{self, finished::Places};
use crate::{Manifest, Operation, Rendered};

/// `rendered` has the other objects of the release, unless its values are invalid.
pub(super) fn run(stream: &Stream<'_>, rendered: &Rendered, operation: Operation) -> Vec<Finding> {
    let mut manifests = stream.manifests.clone();
    let places = Places::new(&stream.files, &mut manifests, &stream.lines);
    let others = match objects::parse(&rendered.documents) {
        Ok(others) => others,
        Err(findings) => return findings,
    };
    let namespace = rendered.topology.as_deref().map(|topology| topology.namespace.as_str());
    let all = [others.as_slice(), &manifests].concat();
    let roles = LazyCell::new(|| Roles::read(&all));
    let duplicates = duplicates::find(&all, namespace, |object| is_hook_among_namesakes(object, &roles));
    let repeated: HashMap<_, _> = duplicates.iter().map(|it| (it.later, &all[it.earlier])).collect();
    let indexed = (others.len()..).zip(&manifests);
    let mut findings: Vec<_> = indexed.filter_map(|(index, it)| conflict(it, repeated.get(&index).copied())).collect();
    if let Some(topology) = rendered.topology.as_deref().filter(|_| findings.is_empty()) {
        findings.extend(other_namespace(&manifests, topology));
        findings.extend(check::application_findings(&all, topology, operation));
    }
    for finding in &mut findings {
        if let Some(index) = places.locate(finding) {
            name_template(finding, stream.templates[index]);
        }
    }
    findings
}

/// Returns the error about an object that can't be a part of this release. `repeated` is an earlier object that it repeats.
fn conflict(manifest: &Manifest, repeated: Option<&Manifest>) -> Option<Finding> {
    let (code, message, hint) = if is_cluster(&manifest.object) {
        let hint = "move its spec into a values file, and give that file with another -f";
        (Code::InvalidManifest, "manifests of -f are the application, so they can't describe a database", hint)
    } else if is_database(manifest) {
        let hint = "turn rqlite off in the application's chart, and give the database's settings in a values file. \
                    rqchart import converts them";
        (Code::InvalidManifest, "it runs rqlite, but the release's database comes from its values", hint)
    } else {
        let other = repeated?;
        if other.is_prerendered() {
            (Code::DuplicateObject, "it is there twice", "remove one of them")
        } else if other.is_from_built_in_template() {
            let hint = "give the application or the database another name: another release name, or fullnameOverride in its \
                        values. Don't rename a database that exists";
            (Code::DuplicateObject, "the database has an object with the same name", hint)
        } else {
            (Code::DuplicateObject, "extraObjects or the release's chart has the same object", "remove one of them")
        }
    };
    Some(about(manifest, Finding::error(code, &manifest.path, message).with_hint(hint)))
}

/// Warns if the renderer seems to have had another namespace than the release.
fn other_namespace(manifests: &[Manifest], topology: &Topology) -> Option<Finding> {
    let workloads: Vec<_> = manifests.iter().filter(|manifest| is_workload(manifest)).collect();
    let namespaces: BTreeSet<_> = workloads.iter().filter_map(|it| it.namespace.as_deref()).collect();
    let (first, own) = (workloads.first()?, topology.namespace.as_str());
    let other = first.namespace.as_deref().filter(|_| !namespaces.contains(own))?;
    let message = format!("it is in the namespace {other}, and the database is in {own}");
    let hint = format!("if that is a mistake, give the renderer the same namespace: helm template -n {own}");
    Some(about(first, Finding::warning(Code::Contradiction, &first.path, message).with_hint(hint)))
}

fn about(manifest: &Manifest, finding: Finding) -> Finding {
    finding.about(&manifest.kind, &manifest.name)
}
