//! What all checks share: the objects, and the ways to report a finding.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use rqchart_core::diagnostic::{Code, Finding, Severity};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::ObjectRef;

use super::outside::Outside;
use crate::findings::with_field;
use crate::objects::index::Index;
use crate::objects::workloads::Workloads;
use crate::objects::{Manifest, are_neighbours, created_secret};
use crate::releases::roles::Roles;

/// What to do about an old name.
pub(super) const RENAMED_HINT: &str =
    "kustomize doesn't rename this: use fullnameOverride in the values instead of namePrefix or nameSuffix";

/// A finding about an object.
pub(super) struct ObjectFinding {
    /// The kind and name of the object, unless the message has them.
    subject: Option<ObjectRef>,
    /// The field that Kubernetes would refuse, with dots.
    pub(super) field: Option<String>,
    pub(super) finding: Finding,
}

impl ObjectFinding {
    pub(super) fn new(manifest: &Manifest, finding: Finding) -> Self {
        let finding = finding.with_path(&manifest.path);
        Self { subject: Some(manifest.reference()), field: None, finding }
    }

    /// Takes a finding whose path leads to a field of the object.
    pub(super) fn in_field(manifest: &Manifest, mut finding: Finding) -> Self {
        let field = finding.dotted_path();
        finding.message = with_field(&finding);
        Self { field: Some(field), ..Self::new(manifest, finding) }
    }

    /// Takes a finding whose message names its object.
    pub(super) fn complete(finding: Finding) -> Self {
        Self { subject: None, field: None, finding }
    }

    /// Returns the finding with the object at the start of its message.
    pub(super) fn with_subject(self) -> Finding {
        match self.subject {
            Some(object) => self.finding.about(&object.kind, &object.name),
            None => self.finding,
        }
    }
}

pub(super) struct Checker<'a> {
    /// The objects by kind and name.
    pub(super) objects: Index<'a>,
    /// The objects for which a controller creates a Secret, by the kind and name of that.
    creators: Index<'a>,
    pub(super) workloads: Workloads<'a>,
    manifests: &'a [Manifest],
    /// Few checks need them.
    roles: OnceCell<Roles<'a>>,
    pub(super) outside: Outside<'a>,
    pub(super) findings: Vec<ObjectFinding>,
}

impl<'a> Checker<'a> {
    pub(super) fn new(manifests: &'a [Manifest], outside: Outside<'a>) -> Self {
        let (mut objects, mut creators) = (Index::default(), Index::default());
        for manifest in manifests {
            objects.add(manifest.known_kind(), &manifest.name, manifest);
            if let Some(secret) = created_secret(manifest) {
                creators.add("Secret", secret, manifest);
            }
        }
        Self {
            objects,
            creators,
            workloads: Workloads::new(manifests),
            manifests,
            roles: OnceCell::new(),
            outside,
            findings: Vec::new(),
        }
    }

    pub(super) fn roles(&self) -> &Roles<'a> {
        self.roles.get_or_init(|| Roles::read(self.manifests))
    }

    /// Returns the object that `user` means by a kind and name: the one in its own namespace.
    pub(super) fn find(&self, user: &Manifest, kind: &str, name: &str) -> Option<&'a Manifest> {
        self.objects.get(kind, name).iter().copied().find(|object| self.share_namespace(user, object))
    }

    /// Returns whether an object that `user` names is among the manifests, or is created for one of them.
    pub(super) fn has(&self, user: &Manifest, kind: &str, name: &str) -> bool {
        self.find(user, kind, name).is_some()
            || self.creators.get(kind, name).iter().any(|creator| self.share_namespace(user, creator))
    }

    /// An object without a namespace is in that of the release.
    pub(super) fn share_namespace(&self, one: &Manifest, other: &Manifest) -> bool {
        let Outside::Release { topology, .. } = &self.outside else { return are_neighbours(one, other) };
        let [one, other] = [one, other].map(|object| object.namespace.as_deref().unwrap_or(&topology.namespace));
        one == other
    }

    pub(super) fn error(&mut self, code: Code, manifest: &Manifest, message: &str) {
        let mut message = message.to_owned();
        if let Outside::Release { .. } = self.outside {
            message.push_str(&format!(" ({})", manifest.template));
        }
        // The API server accepts such an object, and users can't correct the chart of somebody else.
        let is_tolerated = code == Code::DanglingReference && manifest.is_prerendered();
        let finding = if is_tolerated { Finding::warning } else { Finding::error };
        self.findings.push(ObjectFinding::new(manifest, finding(code, "", message)));
    }

    pub(super) fn warning(&mut self, code: Code, manifest: &Manifest, message: &str) -> &mut Finding {
        self.error(code, manifest, message);
        let finding = &mut self.findings.last_mut().expect("it was just added").finding;
        finding.severity = Severity::Warning;
        finding
    }

    /// Returns whether an object that isn't among the manifests may be in the cluster, which only finished manifests leave
    /// open. Reports it if it is there under another name.
    pub(super) fn may_exist(&mut self, manifest: &Manifest, kind: &str, name: &str) -> bool {
        if let Some(new_name) = self.new_name(kind, name) {
            let message = format!("uses the {kind} {name:?}, which has the name {new_name:?} here");
            self.error(Code::DanglingReference, manifest, &message);
            self.add_hint(RENAMED_HINT);
        } else if let Outside::Cluster(cluster) = &mut self.outside {
            cluster.needed.insert(format!("{kind}/{name}"));
        } else {
            return false;
        }
        true
    }

    /// Adds a hint to the last finding.
    pub(super) fn add_hint(&mut self, hint: &str) {
        self.findings.last_mut().expect("it was just added").finding.hint = Some(hint.to_owned());
    }

    /// Adds an error, or a warning if the object may belong to others that are not among the manifests: it is finished, or it
    /// comes from `extraObjects`.
    pub(super) fn error_unless_extra(&mut self, code: Code, manifest: &Manifest, message: &str) {
        if let Outside::Cluster(_) = self.outside {
            self.warning(code, manifest, message);
            if manifest.is_prerendered() {
                self.add_hint(&format!("if the application's chart means this, hide the warning with --allow {code}"));
            } else if matches!(code, Code::DanglingReference | Code::SelectorMismatch) {
                self.add_hint("if another file has what is missing here, check the folder that contains both");
            }
        } else if manifest.is_extra() {
            self.warning(code, manifest, message);
        } else {
            self.error(code, manifest, message);
        }
    }

    /// Returns whether the settings name an object that isn't rendered.
    pub(super) fn is_named_by_settings(&self, name: &str) -> bool {
        matches!(&self.outside, Outside::Release { names, .. } if names.contains(name))
    }

    /// Returns whether an object of a chart's own template refers to one that somebody else may have created.
    pub(super) fn is_foreign(&self, manifest: &Manifest, name: &str) -> bool {
        let is_own = !(manifest.is_from_built_in_template() || manifest.is_extra());
        is_own && self.is_named_by_settings(name) || self.is_elsewhere(manifest)
    }

    /// Returns whether such an object is in another namespace than the release. Nothing is known about its neighbours there.
    pub(super) fn is_elsewhere(&self, manifest: &Manifest) -> bool {
        !(manifest.is_from_built_in_template() || manifest.is_extra()) && self.has_other_namespace(manifest)
    }

    /// Returns whether the release's namespace is known, and an object names another one.
    pub(super) fn has_other_namespace(&self, manifest: &Manifest) -> bool {
        let Outside::Release { topology, .. } = &self.outside else { return false };
        manifest.namespace.as_deref().is_some_and(|namespace| namespace != &*topology.namespace)
    }

    /// Returns the name that kustomize has given to an object, if it is among the manifests.
    pub(super) fn new_name(&self, kind: &str, name: &str) -> Option<String> {
        let Outside::Cluster(cluster) = &self.outside else { return None };
        let renamed = cluster.releases.values().filter(|release| !release.affixes.is_empty());
        let mut names = renamed.map(|release| release.affixes.added_to(name));
        names.find(|name| !self.objects.get(kind, name).is_empty())
    }

    /// Returns what finished manifests need from the cluster.
    pub(super) fn needed(self) -> BTreeSet<String> {
        match self.outside {
            Outside::Cluster(cluster) => cluster.needed,
            Outside::Release { .. } => BTreeSet::new(),
        }
    }
}
