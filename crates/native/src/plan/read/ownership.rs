//! Decides whether an object in a cluster belongs to a release. A name or a label alone doesn't prove that.
//!
//! A release has twins (a copy of its namespace, or a copy that kustomize has renamed), predecessors and successors on the same
//! PersistentVolumeClaims (PVCs), and neighbours with the same instance label. docs/ownership.md lists the rules.

mod database;
mod rules;
mod tools;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::OnceLock;

use rqchart_core::plan::ObjectRef;

use super::left_claims::has_note;
use super::normalize::split_ordinal;
use crate::Manifest;
pub use crate::objects::is_same;
use crate::objects::views::ObjectExt as _;
use crate::releases::running::is_database;
use database::{Database, databases, selected_release};
pub use tools::{tool, tool_title};

/// The annotation that names the owner of an object whose labels can't: `RELEASE`, or `NAMESPACE/RELEASE` outside of that namespace.
pub const OWNER: &str = "rqchart/owner";
/// The label of a revision's Secret, with the name of its release. With the instance label, plans would take revisions for its objects.
pub const REVISION_OF: &str = "rqchart/revision-of";

/// What a release may do with an object. The texts are clauses such as "it belongs to the release shop".
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Standing {
    /// It may change and delete it.
    Own,
    /// It may change it, but somebody else needs it, or has asked to keep it.
    Shared(String),
    /// Nothing shows an owner. The release may adopt it.
    Unowned,
    /// It must leave it alone.
    Foreign(String),
}

impl Standing {
    /// Returns whether the object is a part of the release.
    pub fn is_part(&self) -> bool {
        matches!(self, Self::Own | Self::Shared(_))
    }
}

impl fmt::Display for Standing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Own => "it is a part of this release",
            Self::Unowned => "it isn't a part of this release",
            Self::Shared(reason) | Self::Foreign(reason) => reason,
        })
    }
}

/// Another release, with the objects that it has applied.
#[derive(Debug, Clone)]
struct Neighbour {
    /// Such as "the release shop in staging".
    title: String,
    /// `None` if it has no revision that would say.
    applied: Option<Vec<Manifest>>,
    /// Whether this release's namespace is a copy of its namespace.
    is_original: bool,
}

/// A release, and the facts about its surroundings that show which objects are its own.
#[derive(Debug, Clone)]
pub struct Ownership {
    namespace: String,
    release: String,
    applied: Vec<Manifest>,
    desired: Vec<Manifest>,
    /// StatefulSets, their scripts, PVCs, and other workloads of the namespace.
    live: Vec<Manifest>,
    own: Vec<Database>,
    others: Vec<Database>,
    neighbours: Vec<Neighbour>,
    /// Whether the release may take the desired objects from Helm, Argo CD or Flux.
    takes_over: bool,
    /// The desired objects that the chart renders for the database.
    built_in: OnceLock<Vec<ObjectRef>>,
    /// For each name that pods refer to, the indexes of their workloads in `live`.
    users: OnceLock<BTreeMap<String, BTreeSet<usize>>>,
}

impl Ownership {
    /// `applied` are the manifests that the release is known to have applied, and `desired` those that it is about to apply.
    /// `live` are objects of its namespace: at least the StatefulSets, and the ConfigMaps with their scripts.
    pub fn new(
        (namespace, release): (&str, &str),
        applied: &[Manifest],
        desired: &[Manifest],
        live: Vec<Manifest>,
    ) -> Self {
        let mut this = Self {
            namespace: namespace.to_owned(),
            release: release.to_owned(),
            applied: applied.to_vec(),
            desired: desired.to_vec(),
            live,
            own: Vec::new(),
            others: Vec::new(),
            neighbours: Vec::new(),
            takes_over: false,
            built_in: OnceLock::new(),
            users: OnceLock::new(),
        };
        let all = databases(&this.live);
        (this.own, this.others) = all.iter().cloned().partition(|it| this.is_expected(it) || this.is_named(it, &all));
        this
    }

    /// Goes by the label if no name has led to a database, as after `kubectl apply` with `fullnameOverride`.
    ///
    /// Use it only to find a release. Once the StatefulSets of a release are deleted, it could take a twin for it.
    #[must_use]
    pub fn or_by_label(mut self) -> Self {
        let is_labelled = |it: &Database| it.label.as_ref() == Some(&self.release);
        // Revisions or PVCs of other StatefulSets show that the release itself has existed beside its renamed copy.
        let has_existed = |copy: &Database| {
            let is_trace = |claim: &Manifest| self.is_left_claim(claim) && !copy.has_claim(claim);
            !self.applied.is_empty() || self.live.iter().any(is_trace)
        };
        // Manifests with the rendered names install the release beside a renamed copy. They don't replace that.
        let is_plain = databases(&self.desired).iter().any(|it| !it.is_renamed());
        let is_candidate = |it: &Database| is_labelled(it) && !(it.is_renamed() && (is_plain || has_existed(it)));
        let mut found: Vec<_> = (0..self.others.len()).filter(|at| is_candidate(&self.others[*at])).collect();
        if found.len() > 1 {
            found.retain(|at| !self.others[*at].is_renamed() && !self.others[*at].is_relabelled());
        }
        if let (&[at], true) = (found.as_slice(), self.own.is_empty()) {
            self.own.push(self.others.remove(at));
        }
        self
    }

    /// Adds another release. Without `applied`, it may have applied any object outside of its namespace.
    pub fn add_neighbour(&mut self, (namespace, release): (&str, &str), applied: Option<Vec<Manifest>>) {
        let title = self.title(namespace, release);
        self.neighbours.push(Neighbour { title, applied, is_original: false });
    }

    /// Adds the release that this one's revisions were copied from, with the objects that they name.
    pub fn add_original(&mut self, namespace: &str, applied: Vec<Manifest>) {
        let title = self.title(namespace, &self.release);
        self.neighbours.push(Neighbour { title, applied: Some(applied), is_original: true });
    }

    /// Adds more objects of the namespace: PVCs, and workloads whose pods may use objects of the release.
    pub fn add_live(&mut self, objects: Vec<Manifest>) {
        self.live.extend(objects);
        self.users.take();
    }

    /// Returns the objects of the namespace that it was given.
    pub fn live(&self) -> &[Manifest] {
        &self.live
    }

    /// Returns whether the release has a database in the cluster, or at least its scripts.
    pub fn exists(&self) -> bool {
        !self.own.is_empty()
    }

    /// Returns the values of the instance label that its objects can have. Other tools overwrite that label.
    pub fn labels(&self) -> Vec<&str> {
        let expected = self.expected().filter(|it| is_database(it)).filter_map(Manifest::release);
        let own = self.own.iter().filter_map(|it| it.label.as_deref());
        let mut labels: Vec<_> = own.chain(expected).chain([&*self.release]).collect();
        labels.sort_unstable();
        labels.dedup();
        labels
    }

    /// Returns whether the release has applied an object, or has been installed without a revision that would say.
    pub fn may_have_applied(&self, object: &Manifest) -> bool {
        let was_copied = self.neighbours.iter().any(|it| it.is_original);
        self.applied.iter().any(|it| is_same(it, object)) || self.applied.is_empty() && self.exists() && !was_copied
    }

    /// Returns the value of [`OWNER`] that makes an object one of this release.
    pub fn mark(&self, object: &Manifest) -> String {
        if self.is_inside(object) { self.release.clone() } else { format!("{}/{}", self.namespace, self.release) }
    }

    /// Returns whether an object of this release should get its [`mark`](Self::mark), because nothing else shows its owner.
    pub fn lacks_mark(&self, object: &Manifest) -> bool {
        if object.annotation(OWNER).is_some() {
            return !self.has_mark(object);
        }
        // A PVC outlasts the revisions that name it, and is then found only by its mark.
        let application = object.application_of().filter(|_| !object.is_kind("PersistentVolumeClaim"));
        !self.is_inside(object) || ![object.release(), application].contains(&Some(&self.release))
    }

    /// Returns whether an object has the mark of this release.
    pub fn has_mark(&self, object: &Manifest) -> bool {
        let long = format!("{}/{}", self.namespace, self.release);
        object.annotation(OWNER).is_some_and(|mark| mark == long || mark == self.mark(object))
    }

    /// Returns whether an object has the name label of the release's database.
    pub fn has_name_label(&self, object: &Manifest) -> bool {
        object.has_rqlite_label() || self.database_objects().any(|own| has_same_labels(own, object, &[rules::NAME]))
    }

    /// Returns whether an object has all labels that the chart gives the release's database. Other tools overwrite some, but in all objects.
    pub fn has_all_labels(&self, object: &Manifest) -> bool {
        let keys = [rules::NAME, "app.kubernetes.io/instance", "helm.sh/chart"];
        self.database_objects().any(|own| {
            has_same_labels(own, object, &keys) && own.label(rules::MANAGED_BY) == object.label(rules::MANAGED_BY)
        })
    }

    /// Returns the StatefulSets and the scripts of the release's database.
    fn database_objects(&self) -> impl Iterator<Item = &Manifest> {
        self.own_sets().chain(self.own.iter().filter_map(|own| own.scripts.as_ref()))
    }

    /// Returns whether a PVC seems to come from a StatefulSet of the release that is gone.
    pub fn is_left_claim(&self, claim: &Manifest) -> bool {
        let is_labelled = claim.release() == Some(&self.release) && (claim.has_rqlite_label() || has_note(claim));
        claim.is_kind("PersistentVolumeClaim")
            && split_ordinal(&claim.name).is_some()
            && (is_labelled || self.has_mark(claim))
    }

    /// Returns `Kind/name`, with the namespace if that isn't the release's.
    pub fn describe(&self, object: &Manifest) -> String {
        let other = object.namespace.as_ref().filter(|it| **it != self.namespace);
        format!("{}{}", object.reference(), other.map_or_else(String::new, |it| format!(" in {it}")))
    }

    /// Whether the manifests have a StatefulSet of a database, and it was rendered for the same release.
    fn is_expected(&self, database: &Database) -> bool {
        self.expected().filter(|it| it.is_kind("StatefulSet") && self.is_inside(it)).any(|set| {
            database.has_set(&set.name)
                && (set.release() == database.label.as_deref()
                    || selected_release(set).is_some() && selected_release(set) == database.rendered_for.as_deref())
        })
    }

    /// Whether the release has the name of a database's voters. That is how one addresses a database whose label doesn't identify it.
    fn is_named(&self, database: &Database, all: &[Database]) -> bool {
        let has_shared_label = all.iter().filter(|it| it.label == database.label).count() > 1;
        let has_no_own_label = database.is_renamed() || database.is_relabelled() || has_shared_label;
        database.voters == self.release
            && (database.label.as_ref() == Some(&self.release) || has_no_own_label && self.desired.is_empty())
    }

    fn expected(&self) -> impl Iterator<Item = &Manifest> {
        self.applied.iter().chain(&self.desired)
    }

    fn live_sets(&self) -> impl Iterator<Item = &Manifest> {
        self.live.iter().filter(|it| it.is_kind("StatefulSet"))
    }

    /// Returns the StatefulSets of the release's database in the cluster.
    pub fn own_sets(&self) -> impl Iterator<Item = &Manifest> {
        self.live_sets().filter(|set| self.own.iter().any(|own| own.has_set(&set.name)))
    }

    /// A manifest may leave its namespace out. An object of a cluster has none only if its kind has none.
    fn is_inside(&self, object: &Manifest) -> bool {
        object.namespace.as_ref().map_or(!object.is_live() && !object.is_cluster_scoped(), |it| *it == self.namespace)
    }

    fn title(&self, namespace: &str, release: &str) -> String {
        let place =
            if [&*self.namespace, ""].contains(&namespace) { String::new() } else { format!(" in {namespace}") };
        format!("the release {release}{place}")
    }
}

fn has_same_labels(one: &Manifest, other: &Manifest, keys: &[&str]) -> bool {
    keys.iter().all(|key| one.label(key).is_some() && one.label(key) == other.label(key))
}

#[cfg(test)]
mod tests;
