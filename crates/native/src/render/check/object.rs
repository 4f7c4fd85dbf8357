//! Checks that every object gets, and the choice of further ones by its kind.

use rqchart_core::diagnostic::Code;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::rules::{exposes_database, open_entrance};
use rqchart_core::internal::schema;
use rqchart_core::topology::Topology;
use serde_json::Value;

use super::checker::{Checker, ObjectFinding};
use crate::findings::with_field;
use crate::objects::Manifest;
use crate::objects::duplicates::{self, Duplicate};
use crate::objects::views::{PodView, map};
use crate::releases::parts::is_hook_among_namesakes;

/// [`Finding::field`] of the error about an object's namespace.
pub(in crate::render) const NAMESPACE_FIELD: &str = "/metadata/namespace";

impl<'a> Checker<'a> {
    /// Runs the checks that need no settings.
    pub(super) fn check_manifest(&mut self, manifest: &'a Manifest) {
        self.check_size(manifest);
        if let Some(pod) = manifest.pod_template() {
            self.check_pod_template(manifest, PodView(pod));
        } else if manifest.is_kind("Pod") {
            self.check_unique_names(manifest, PodView(&manifest.object));
        }
        match manifest.known_kind() {
            "Service" => self.check_service(manifest),
            "PodDisruptionBudget" => self.check_budget(manifest),
            "NetworkPolicy" => _ = self.selected_by(manifest),
            "Ingress" => self.check_ingress(manifest),
            "HTTPRoute" | "TLSRoute" => self.check_route(manifest),
            "StatefulSet" => self.check_headless_service(manifest),
            "HorizontalPodAutoscaler" => self.check_scale_target(manifest),
            _ => {}
        }
    }

    /// A chart's own templates get the same check in another place, which knows their lines.
    pub(super) fn check_extra_fields(&mut self, manifest: &Manifest) {
        let warnings = manifest.is_extra().then(|| schema::lint_object(manifest.known_kind(), &manifest.object));
        for warning in warnings.into_iter().flatten() {
            let path = format!("{}{}", manifest.path, warning.path);
            self.findings.push(ObjectFinding::complete(warning.with_path(path)));
        }
    }

    /// Compares a patched object of the database with Kubernetes' schema.
    pub(super) fn check_patched_fields(&mut self, manifest: &Manifest) {
        for mut warning in schema::lint_object(manifest.known_kind(), &manifest.object) {
            warning.message = with_field(&warning);
            let warning = warning.with_path(&manifest.path);
            self.findings.push(ObjectFinding::complete(warning.about(&manifest.kind, &manifest.name)));
        }
    }

    /// Reports an object of a chart that opens a database without a password. A rule about values checks extra and patched objects.
    pub(super) fn check_exposure(&mut self, manifest: &Manifest, topology: &Topology) {
        let is_from_values = manifest.path.starts_with('/');
        if !is_from_values && topology.access.forbids_entrances() && exposes_database(&manifest.object, topology) {
            let error = open_entrance(String::new(), "it");
            self.error(error.code, manifest, &error.message);
            self.add_hint(&error.hint.unwrap_or_default());
        }
    }

    pub(super) fn check_duplicates(&mut self, manifests: &[Manifest], release_namespace: &str) {
        let is_hook = |object: &Manifest| is_hook_among_namesakes(object, self.roles());
        for Duplicate { earlier, later } in duplicates::find(manifests, Some(release_namespace), is_hook) {
            let (earlier, later) = (&manifests[earlier], &manifests[later]);
            if earlier.template == later.template {
                self.error(Code::DuplicateObject, later, "is rendered twice");
                continue;
            }
            self.error(Code::DuplicateObject, later, &format!("{} renders the same object", earlier.template));
            self.add_hint(&hint_for_same_name(earlier, later));
        }
    }

    /// The API server has a limit for the data of a ConfigMap or Secret, and one for the annotations of an object.
    fn check_size(&mut self, manifest: &Manifest) {
        const MAX_DATA: usize = 1 << 20;
        const MAX_ANNOTATIONS: usize = 1 << 18;
        let texts = |field: &str| map(&manifest.object, field).iter();
        let length = |(_, text): (&String, &Value)| text.as_str().map_or(0, str::len);
        if ["ConfigMap", "Secret"].contains(&manifest.known_kind()) {
            let base64 = texts("/data").chain(texts("/binaryData")).map(length).sum::<usize>();
            // Only these are encoded in a manifest.
            let encoded = if manifest.is_kind("Secret") { base64 } else { texts("/binaryData").map(length).sum() };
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

    pub(super) fn check_namespace(&mut self, manifest: &Manifest, release_namespace: &str) {
        let message = match (manifest.is_cluster_scoped(), manifest.namespace.as_deref()) {
            // Users can put their own objects anywhere.
            (false, _) if manifest.is_extra() => return,
            (false, None) => "metadata.namespace is missing",
            (false, Some(other)) if other != release_namespace && manifest.is_from_built_in_template() => {
                &format!("is in the namespace {other:?}, not in that of the release, {release_namespace:?}")
            }
            (true, _) | (false, Some(_)) => return,
        };
        self.error(Code::InvalidManifest, manifest, message);
        self.findings.last_mut().expect("it was just added").finding.notes_mut().field =
            Some(NAMESPACE_FIELD.to_owned());
    }
}

/// Says what to write if two templates render the same object.
fn hint_for_same_name(one: &Manifest, other: &Manifest) -> String {
    let own = match (one.is_from_built_in_template(), other.is_from_built_in_template()) {
        (true, false) => other,
        (false, true) => one,
        _ => return "rename or remove one of them".to_owned(),
    };
    let name = if own.is_extra() { format!("{}-app", own.name) } else { "{{ names.fullname }}-app".to_owned() };
    format!(
        "the database has this name. In {}, write another, such as `name: {name}`. To change the database's object, use the \
         setting patches",
        own.template
    )
}
