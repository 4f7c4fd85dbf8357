//! Checks finished manifests: rendered earlier, changed by kustomize, or written by hand. Their values aren't known.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::schema;
use rqchart_core::internal::topology::OPTIONAL_APIS;
use rqchart_core::release::ApiVersions;

use super::checker::{Checker, ObjectFinding};
use super::outside::{Outside, TargetCluster};
use super::{hooks, images, issuers};
use crate::findings::{mark_in_manifest, show_names, sort_by_location};
use crate::objects::rqlite_cluster::is_cluster;
use crate::objects::{self, Manifest, release_namespace, text};
use crate::uploads::Upload;
use crate::values::free_text::{FreeText, Place};
use crate::values::yaml_text::ManifestFile;

/// The result of [`check_files`].
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct Finished {
    /// What is wrong, with the object's first line.
    pub findings: Vec<Finding>,
    /// Objects that the manifests use but don't contain, such as `Secret/users`. They must be in the cluster already.
    pub needed: BTreeSet<String>,
    /// How many objects were checked: none if a file can't be read.
    pub objects: usize,
    /// How many of them are an `RqliteCluster`. [`Clusters`](crate::cluster::Clusters) checks their settings.
    pub clusters: usize,
    /// Whether a release of this chart is among the manifests, with the ConfigMap of its scripts. Only then names inside of texts
    /// can be compared with those of the objects.
    pub has_release: bool,
    /// Where the releases among them upload their backups to.
    uploads: Vec<Upload>,
}

/// Takes the uploads of the releases that were checked.
pub fn take_uploads(finished: &mut Finished) -> Vec<Upload> {
    std::mem::take(&mut finished.uploads)
}

/// Checks finished manifests that are applied together. Each file has a name and a text.
///
/// These checks see Kubernetes objects, so they can't judge settings: even voters or the size of a volume are no mistake for them.
/// An error is something that can't work in any cluster. What other objects could explain is a warning.
///
/// # Example
///
/// ```
/// use rqchart::check::check_files;
/// use rqchart_core::release::ApiVersions;
///
/// let pod = "{ containers: [{ name: a, image: b, volumeMounts: [{ name: data, mountPath: /data }] }] }";
/// let text = format!(
///     "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{ name: web }}\n\
///      spec: {{ selector: {{ matchLabels: {{ app: web }} }}, template: {{ metadata: {{ labels: {{ app: web }} }}, spec: {pod} }} }}\n"
/// );
/// let checked = check_files(&[("web.yaml", &text)], &ApiVersions::default());
/// assert_eq!(checked.findings[0].message, "Deployment web: the container a mounts a volume \"data\" that doesn't exist");
/// ```
pub fn check_files(files: &[(&str, &str)], api_versions: &ApiVersions) -> Finished {
    let (mut manifests, lines) = match objects::read_files(files.iter().copied(), None) {
        Ok(found) => found,
        Err(findings) => {
            return Finished { findings: reading_findings(files, findings), ..Finished::default() };
        }
    };
    let clusters = manifests.iter().filter(|manifest| is_cluster(&manifest.object)).count();
    let mut result = Finished { objects: manifests.len(), clusters, ..Finished::default() };
    let common = release_namespace(&manifests).map(str::to_owned);
    for manifest in manifests.iter_mut().filter(|manifest| !manifest.is_cluster_scoped()) {
        manifest.namespace = manifest.namespace.take().or_else(|| common.clone());
    }
    let places = Places::new(files, &mut manifests, &lines);
    result.uploads = Upload::from_manifests(&manifests);
    result.findings = issuers::check(&manifests);
    result.findings.extend(images::check(&manifests));
    for manifests in by_namespace(manifests) {
        let findings = result.check(&manifests, api_versions);
        result.findings.extend(findings.into_iter().map(ObjectFinding::with_subject));
        result.findings.extend(hooks::manifest_findings(&manifests));
    }
    for finding in result.findings.iter_mut().chain(result.uploads.iter_mut().map(|upload| &mut upload.finding)) {
        places.locate(finding);
    }
    result.findings = sort_by_location(result.findings);
    result
}

pub(super) fn by_namespace(manifests: Vec<Manifest>) -> impl Iterator<Item = Vec<Manifest>> {
    let mut namespaces: BTreeMap<Option<String>, Vec<Manifest>> = BTreeMap::new();
    for manifest in manifests {
        namespaces.entry(manifest.namespace.clone()).or_default().push(manifest);
    }
    namespaces.into_values()
}

/// Returns the findings about files that can't be read, with their free text.
pub(crate) fn reading_findings(files: &[(&str, &str)], mut findings: Vec<Finding>) -> Vec<Finding> {
    let places = Places::new(files, &mut [], &[]);
    for finding in &mut findings {
        places.mark(finding, &BTreeMap::new());
    }
    findings
}

/// Where some objects are in their files.
pub(crate) struct Places<'a> {
    /// Each file by its name, with its lines.
    files: HashMap<&'a str, (ManifestFile<'a>, Vec<&'a str>)>,
    /// The file, the first line and the free text of each object.
    objects: Vec<(String, usize, BTreeMap<String, FreeText>)>,
}

impl<'a> Places<'a> {
    /// Gives each object its index as its path. Findings have the path of their object, so it leads to the object's place.
    pub(crate) fn new(files: &[(&'a str, &'a str)], manifests: &mut [Manifest], lines: &[usize]) -> Self {
        let file = |(name, text): &(&'a str, &'a str)| (*name, (ManifestFile::new(name, text), text.lines().collect()));
        let mut objects = Vec::new();
        for (manifest, line) in manifests.iter_mut().zip(lines) {
            manifest.path = objects.len().to_string();
            objects.push((manifest.template.clone(), *line, Place::Other.find(&manifest.object)));
        }
        Self { files: files.iter().map(file).collect(), objects }
    }

    /// Gives a finding the place of its object, and returns the index of that. `None` if it is about none of them.
    pub(crate) fn locate(&self, finding: &mut Finding) -> Option<usize> {
        let index: usize = finding.path.parse().ok()?;
        let (file, line, free_text) = &self.objects[index];
        finding.location = self.files.get(file.as_str()).map(|(file, _)| file.line(*line));
        self.mark(finding, free_text);
        finding.path.clear(); // it is for settings
        Some(index)
    }

    fn mark(&self, finding: &mut Finding, free_text: &BTreeMap<String, FreeText>) {
        let file = finding.location.as_ref().and_then(|at| self.files.get(at.source.as_str()));
        mark_in_manifest(finding, free_text, file.map_or(&[], |(_, lines)| lines));
    }
}

/// A finding for a plan. It has none of the user's free text, and doesn't begin with the name of its object.
pub(crate) struct MaskedFinding {
    pub(crate) finding: Finding,
    /// The message to show. It doesn't quote the value of a field that can hold a secret.
    pub(crate) summary: String,
}

/// Returns the code and the rule of each finding that a plan can have about some objects.
pub fn reported_rules(manifests: &[Manifest]) -> Vec<(Code, Option<&'static str>)> {
    check_objects(manifests.to_vec())
        .into_iter()
        .map(|(_, it)| (it.finding.code, it.finding.rule.map(|rule| rule.id)))
        .collect()
}

/// Checks the finished objects of one namespace. Returns each finding with the index of its object.
pub(crate) fn check_objects(mut manifests: Vec<Manifest>) -> Vec<(usize, MaskedFinding)> {
    const SECRET_FIELDS: [&str; 4] = [".env", ".args", ".command", ".httpHeaders"];
    for (index, manifest) in manifests.iter_mut().enumerate() {
        manifest.path = index.to_string();
    }
    let findings = Finished::default().check(&manifests, &ApiVersions::default());
    let mut free_texts = BTreeMap::new();
    let masked = |ObjectFinding { mut finding, field, .. }| {
        let index: usize = finding.path.parse().expect("it was written above");
        let object = free_texts.entry(index).or_insert_with(|| Place::Other.find(&manifests[index].object));
        mark_in_manifest(&mut finding, object, &[]);
        show_names(&mut finding, &[&manifests[index].name]);
        let masked = finding.masked();
        if let Some(field) = field.filter(|field| SECRET_FIELDS.iter().any(|part| field.contains(part))) {
            finding.message = format!("{field} isn't valid");
        }
        (index, MaskedFinding { finding: masked, summary: finding.masked().message })
    };
    issuers::check(&manifests).into_iter().map(ObjectFinding::complete).chain(findings).map(masked).collect()
}

impl Finished {
    /// Checks the objects of one namespace, and notes what they need. They can only refer to each other.
    pub(super) fn check(&mut self, manifests: &[Manifest], api_versions: &ApiVersions) -> Vec<ObjectFinding> {
        let cluster = TargetCluster::new(manifests);
        self.has_release |= !cluster.releases.is_empty();
        let mut checker = Checker::new(manifests, Outside::Cluster(cluster));
        for manifest in manifests {
            let version = text(&manifest.object, "/apiVersion").unwrap_or_default();
            let is_optional = OPTIONAL_APIS.iter().any(|api| manifest.is_kind(api.kind));
            if is_optional && !api_versions.has(version, &manifest.kind) {
                checker.error(Code::ApiMissing, manifest, &format!("the cluster doesn't offer {version}"));
            }
            checker.check_manifest(manifest);
            checker.check_old_names(manifest);
            if manifest.is_kind("StatefulSet") {
                checker.check_flags(manifest);
                checker.check_policies(manifest);
            }
            let in_fields = schema::lint_object(manifest.known_kind(), &manifest.object);
            checker.findings.extend(in_fields.into_iter().map(|finding| ObjectFinding::in_field(manifest, finding)));
        }
        let findings = std::mem::take(&mut checker.findings);
        self.needed.append(&mut checker.needed());
        findings
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CORRECT: &str = "
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80, targetPort: http }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      serviceAccountName: web
      imagePullSecrets: [{ name: mirror }]
      containers:
        - name: web
          image: web
          ports: [{ name: http, containerPort: 80 }]
          envFrom: [{ configMapRef: { name: settings } }, { secretRef: { name: maybe, optional: true } }]
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: web }
spec: { rules: [{ backendRefs: [{ name: web, port: 80 }, { name: other, namespace: shop, port: 80 }] }] }
";

    fn findings(text: &str, api_versions: &ApiVersions) -> Vec<String> {
        let finding = |finding: Finding| format!("{}: {finding}", finding.location.as_ref().unwrap().line);
        check_files(&[("web.yaml", text)], api_versions).findings.into_iter().map(finding).collect()
    }

    #[test]
    fn objects_that_may_be_in_the_cluster_are_listed() {
        let checked = check_files(&[("web.yaml", CORRECT)], &ApiVersions::default());
        assert_eq!((checked.findings, checked.objects, checked.has_release), (Vec::new(), 3, false));
        let needed: Vec<_> = checked.needed.iter().map(String::as_str).collect();
        assert_eq!(needed, ["ConfigMap/settings", "PersistentVolumeClaim/data", "Secret/mirror", "ServiceAccount/web"]);
    }

    #[test]
    fn a_secret_that_a_controller_creates_is_not_needed() {
        for kind in ["ExternalSecret", "SealedSecret"] {
            let text =
                format!("{CORRECT}---\n{{apiVersion: example.com/v1, kind: {kind}, metadata: {{name: mirror}}}}");
            let needed = check_files(&[("web.yaml", &text)], &ApiVersions::default()).needed;
            assert_eq!((needed.len(), needed.contains("Secret/mirror")), (3, false), "{kind}");
        }
    }

    #[test]
    fn what_no_cluster_can_run_is_an_error() {
        for (from, to, expected) in [
            (
                "name: data, mount",
                "name: dat, mount",
                "7: error[dangling-reference]: Deployment web: the container web mounts",
            ),
            (
                "labels: { app: web }",
                "labels: { app: wab }",
                "7: error[selector-mismatch]: Deployment web: its selector",
            ),
            (
                "{ name: web, port: 80 }",
                "{ name: web, port: 81 }",
                "25: error[dangling-reference]: HTTPRoute web: routes to",
            ),
            (
                "targetPort: http",
                "targetPort: https",
                "2: warning[dangling-reference]: Service web: its pods have no port",
            ),
            (
                "image: web",
                "imag: web",
                "7: warning[kubernetes-field]: Deployment web: spec.template.spec.containers[0].imag:",
            ),
        ] {
            assert_eq!(CORRECT.matches(from).count(), 1, "{from}");
            let found = findings(&CORRECT.replace(from, to), &ApiVersions::default());
            assert!(found.iter().any(|finding| finding.starts_with(expected)), "{to}: {found:#?}");
        }
        let old: ApiVersions = rqchart_core::settings::ApiVersion::new("apps/v1").into_iter().collect();
        assert!(findings(CORRECT, &old)[0].starts_with("25: error[api-missing]: HTTPRoute web"));
    }

    /// The same names can exist once in each namespace, and objects only find those of their own.
    #[test]
    fn namespaces_are_checked_separately() {
        let [front, back] = ["front", "back"].map(|namespace| {
            CORRECT.replace("metadata: { name: web }", &format!("metadata: {{ name: web, namespace: {namespace} }}"))
        });
        let every = ApiVersions::default();
        assert_eq!(findings(&format!("{front}---{back}"), &every), [""; 0]);
        let (service, others) = front.split_once("---").unwrap();
        let service = service.replace("front", "back");
        assert!(
            findings(&format!("{service}---{others}"), &every)[0].contains("Service web: its selector matches no pods")
        );
    }
}
