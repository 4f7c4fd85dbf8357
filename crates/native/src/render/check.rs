//! Checks rendered objects against each other: selectors must match pods, and every object that is named must exist.
//!
//! The built-in chart with typed values can't make these mistakes. The checks are for edited charts, patches and objects
//! that users add.

mod cluster;
mod finished;
mod index;
mod issuers;
mod pods;
mod references;
mod renamed;
mod selectors;

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::diagnostic::{Code, Diagnostic, Severity};
use rqchart_core::settings::Text;
use rqchart_core::topology::Topology;
use serde_json::Value;

use crate::objects::Manifest;
use cluster::Cluster;
use index::Index;
use selectors::Workloads;

pub use finished::{Finished, check_files};

/// Checks the objects of a release. `topology` is what they were rendered from.
pub fn check(manifests: &[Manifest], topology: &Topology) -> Vec<Diagnostic> {
    let outside = Outside::Release { topology, names: ExternalNames::new(topology) };
    let mut checker = Checker::new(manifests, outside);
    checker.check_duplicates(manifests);
    for manifest in manifests {
        checker.check_namespace(manifest, &topology.namespace);
        checker.check_manifest(manifest);
    }
    checker.findings.extend(issuers::check(manifests));
    checker.findings
}

struct Checker<'a> {
    /// The objects by kind and name.
    objects: Index<'a>,
    /// The Secrets that controllers create for objects.
    created_secrets: BTreeSet<&'a str>,
    workloads: Workloads<'a>,
    outside: Outside<'a>,
    findings: Vec<Diagnostic>,
}

/// Objects that are not among the manifests.
enum Outside<'a> {
    /// The manifests are all objects of a release. Others exist only if the settings name them.
    Release { topology: &'a Topology, names: ExternalNames<'a> },
    /// The manifests are finished, and every other object may be in the cluster.
    Cluster(Cluster<'a>),
}

impl<'a> Checker<'a> {
    fn new(manifests: &'a [Manifest], outside: Outside<'a>) -> Self {
        let mut objects = Index::default();
        for manifest in manifests {
            objects.add(&manifest.kind, &manifest.name, manifest);
        }
        let created_secrets = manifests.iter().filter_map(created_secret).collect();
        Self { objects, created_secrets, workloads: Workloads::new(manifests), outside, findings: Vec::new() }
    }

    /// Returns whether an object is among the manifests, or is created for one of them.
    fn has(&self, kind: &str, name: &str) -> bool {
        !self.objects.get(kind, name).is_empty() || kind == "Secret" && self.created_secrets.contains(name)
    }

    /// Runs the checks that need no settings.
    fn check_manifest(&mut self, manifest: &'a Manifest) {
        self.check_size(manifest);
        if let Some(pod) = manifest.pod_template() {
            self.check_pod_template(manifest, pod);
        }
        match manifest.kind.as_str() {
            "Service" => self.check_service(manifest),
            "PodDisruptionBudget" => self.check_budget(manifest),
            "NetworkPolicy" => {
                self.selected_by(manifest, "/spec/podSelector");
            }
            "Ingress" => self.check_ingress(manifest),
            "HTTPRoute" | "TLSRoute" => self.check_route(manifest),
            "StatefulSet" => self.check_headless_service(manifest),
            "HorizontalPodAutoscaler" => self.check_scale_target(manifest),
            _ => {}
        }
    }

    fn error(&mut self, code: Code, manifest: &Manifest, message: &str) {
        let mut message = format!("{} {}: {message}", manifest.kind, manifest.name);
        if let Outside::Release { .. } = self.outside {
            message.push_str(&format!(" ({})", manifest.template));
        }
        self.findings.push(Diagnostic::error(code, manifest.path.clone(), message));
    }

    fn warning(&mut self, code: Code, manifest: &Manifest, message: &str) {
        self.error(code, manifest, message);
        self.findings.iter_mut().last().expect("it was just added").severity = Severity::Warning;
    }

    /// Returns whether an object that isn't among the manifests may be in the cluster, which only finished manifests leave
    /// open. Reports it if it is there under another name.
    fn may_exist(&mut self, manifest: &Manifest, kind: &str, name: &str) -> bool {
        if let Some(new_name) = self.new_name(kind, name) {
            let message = format!("uses the {kind} {name:?}, which has the name {new_name:?} here");
            self.error(Code::DanglingReference, manifest, &message);
            self.add_hint(renamed::HINT);
        } else if let Outside::Cluster(cluster) = &mut self.outside {
            cluster.needed.insert(format!("{kind}/{name}"));
        } else {
            return false;
        }
        true
    }

    /// Adds a hint to the last finding.
    fn add_hint(&mut self, hint: &str) {
        self.findings.iter_mut().last().expect("it was just added").hint = Some(hint.to_owned());
    }

    /// Adds an error, or a warning if the object may belong to others that are not among the manifests: it is finished, or it
    /// comes from `extraObjects`.
    fn error_unless_extra(&mut self, code: Code, manifest: &Manifest, message: &str) {
        if let Outside::Cluster(_) = self.outside {
            self.warning(code, manifest, message);
            if matches!(code, Code::DanglingReference | Code::SelectorMismatch) {
                self.add_hint("if another file has what is missing here, check the folder that contains both");
            }
        } else if manifest.is_extra() {
            self.warning(code, manifest, message);
        } else {
            self.error(code, manifest, message);
        }
    }

    /// Returns whether the settings name an object that isn't rendered.
    fn is_named_by_settings(&self, name: &str) -> bool {
        matches!(&self.outside, Outside::Release { names, .. } if names.contains(name))
    }

    fn check_duplicates(&mut self, manifests: &[Manifest]) {
        let mut seen = BTreeMap::new();
        for manifest in manifests {
            let id = (manifest.api_group(), &manifest.kind, &manifest.namespace, &manifest.name);
            match seen.insert(id, &manifest.template) {
                None => {}
                Some(other) if *other == manifest.template => {
                    self.error(Code::DuplicateObject, manifest, "is rendered twice");
                }
                Some(other) => {
                    self.error(Code::DuplicateObject, manifest, &format!("{other} renders the same object"));
                }
            }
        }
    }

    /// The API server has a limit for the data of a ConfigMap or Secret, and one for the annotations of an object.
    fn check_size(&mut self, manifest: &Manifest) {
        const MAX_DATA: usize = 1 << 20;
        const MAX_ANNOTATIONS: usize = 1 << 18;
        let texts = |field: &str| manifest.object.pointer(field).and_then(Value::as_object).into_iter().flatten();
        let length = |(_, text): (&String, &Value)| text.as_str().map_or(0, str::len);
        if ["ConfigMap", "Secret"].contains(&manifest.kind.as_str()) {
            let base64 = texts("/data").chain(texts("/binaryData")).map(length).sum::<usize>();
            // Only these are encoded in a manifest.
            let encoded = if manifest.kind == "Secret" { base64 } else { texts("/binaryData").map(length).sum() };
            let size = base64 - encoded / 4 + texts("/stringData").map(length).sum::<usize>();
            if size > MAX_DATA {
                let message = format!("has {} KiB of data, and Kubernetes allows 1024", size.div_ceil(1024));
                self.error(Code::InvalidManifest, manifest, &message);
            }
        }
        let size: usize = texts("/metadata/annotations").map(|(key, text)| key.len() + length((key, text))).sum();
        if size > MAX_ANNOTATIONS {
            let message = format!("has {} KiB of annotations, and Kubernetes allows 256", size.div_ceil(1024));
            self.error(Code::InvalidManifest, manifest, &message);
        }
    }

    /// `release` is the namespace of the release.
    fn check_namespace(&mut self, manifest: &Manifest, release: &str) {
        let message = match (manifest.is_cluster_scoped(), manifest.namespace.as_deref()) {
            (true, Some(_)) => "objects of this kind can't have a namespace",
            // Users can put their own objects anywhere.
            (false, _) if manifest.is_extra() => return,
            (false, None) => "metadata.namespace is missing",
            (false, Some(other)) if other != release => {
                &format!("is in the namespace {other:?}, not in that of the release, {release:?}")
            }
            (true, None) | (false, Some(_)) => return,
        };
        self.error(Code::InvalidManifest, manifest, message);
    }
}

/// Returns the name of the Secret that a controller creates for an object.
fn created_secret(manifest: &Manifest) -> Option<&str> {
    match manifest.kind.as_str() {
        "Certificate" => manifest.text("/spec/secretName"),
        "ExternalSecret" => manifest.text("/spec/target/name").or(Some(&manifest.name)),
        "SealedSecret" => Some(&manifest.name),
        _ => None,
    }
}

/// Names of objects that users refer to but don't render. They may exist in the cluster.
struct ExternalNames<'a>(BTreeSet<&'a str>);

impl<'a> ExternalNames<'a> {
    fn new(topology: &'a Topology) -> Self {
        let backup_claim = &topology.settings.backups.scheduled.volume.existing_claim;
        let mut names = Self(topology.access.existing_secrets().into_iter().collect());
        names.0.extend(backup_claim.iter().map(Text::as_str));
        topology.foreign_sources().into_iter().for_each(|source| names.collect("", source));
        topology.extra_objects.iter().for_each(|object| names.collect("", object));
        let volumes = topology.voters.pod.volumes.iter().map(|volume| &volume.fields);
        let merges = topology.patches.iter().filter_map(|patch| patch.merge.as_ref());
        for (key, value) in volumes.chain(merges).flatten() {
            names.collect(key, value);
        }
        for operation in topology.patches.iter().flat_map(|patch| patch.json.iter().flatten()) {
            let key = operation.path.as_str().rsplit('/').next().unwrap_or_default();
            operation.value.iter().for_each(|value| names.collect(key, value));
        }
        names
    }

    /// Collects the strings of all fields that are called `name` or end with `Name`.
    fn collect(&mut self, key: &str, value: &'a Value) {
        match value {
            Value::String(name) if key == "name" || key.ends_with("Name") => {
                self.0.insert(name);
            }
            Value::Array(list) => list.iter().for_each(|value| self.collect(key, value)),
            Value::Object(map) => map.iter().for_each(|(key, value)| self.collect(key, value)),
            _ => {}
        }
    }

    fn contains(&self, name: &str) -> bool {
        self.0.contains(name)
    }
}

#[cfg(test)]
mod tests;
