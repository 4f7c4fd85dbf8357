//! Kubernetes objects: the type [`Manifest`], and the reader that makes it from text.
//!
//! All manifests come through `objects/read.rs`: [`parse`] takes rendered documents, [`parse_files`] takes files and the output
//! of `kubectl get`, and reads them as kubectl does. What rqchart knows about each kind is in `rqchart_core::internal::kinds`.

pub(crate) mod command_line;
pub(crate) mod documents;
pub(crate) mod duplicates;
pub(crate) mod hook;
pub(crate) mod image;
pub(crate) mod index;
pub(crate) mod pattern;
mod read;
pub(crate) mod references;
pub(crate) mod rqlite_cluster;
pub(crate) mod views;
pub(crate) mod workloads;
mod yaml;

use std::collections::{HashMap, HashSet};

use rqchart_core::diagnostic::Findings;
use rqchart_core::internal::plan::HasKind;
use rqchart_core::internal::{GroupKind, kinds};
use rqchart_core::plan::{ObjectChange, ObjectRef};
use serde::de::DeserializeOwned;
use serde_json::Value;

pub use read::{is_manifests, parse, parse_files, parse_text};
pub(crate) use read::{list_items, manifest, read_files};
pub(crate) use references::{
    created_secret, has_host, named_objects, needed_by, needed_objects, reads_key, used_objects, visit,
};
use views::ObjectExt as _;
pub(crate) use views::{list, text};

/// The annotation of a StatefulSet whose values say `paused: true`.
pub(crate) const PAUSED: &str = "rqchart/paused";

pub(crate) const BINDER_LABEL: &str = "rqchart/binds-claim";

/// The label of the objects of an [`Application`](crate::Application), with the name of their release.
pub const APPLICATION_LABEL: &str = "rqchart/application-of";

/// A Kubernetes object, with its source.
#[derive(Debug, Clone, PartialEq)]
pub struct Manifest {
    /// Where it comes from: [`Document::template`](crate::Document::template), or the name of a file.
    pub template: String,
    /// The values that wrote it, as [`Document::path`](crate::Document::path). Empty for objects that were not rendered.
    pub path: String,
    /// `kind`.
    pub kind: String,
    /// `metadata.name`.
    pub name: String,
    /// `metadata.namespace`, if it is set.
    pub namespace: Option<String>,
    /// The whole object.
    pub object: Value,
}

/// What identifies an object in a cluster, in any version of its API.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Identity<'a> {
    group: &'a str,
    kind: &'a str,
    namespace: Option<&'a str>,
    name: &'a str,
}

impl<'a> Identity<'a> {
    /// Returns the identity of an object of the core API group in the same namespace.
    pub(crate) fn neighbor(self, kind: &'a str, name: &'a str) -> Self {
        Self { group: "", kind, name, ..self }
    }
}

impl Manifest {
    /// Reads the objects of a file, or of the output of `kubectl get`, as kubectl does. `name` is the text's name in findings.
    ///
    /// # Errors
    ///
    /// If the text isn't YAML or JSON, or has something that isn't a Kubernetes object.
    pub fn parse(name: &str, text: &str) -> Result<Vec<Self>, Findings> {
        Ok(parse_files([(name, text)])?)
    }

    /// Returns what identifies the object. `namespace` is that of objects without one.
    pub(crate) fn identity<'a>(&'a self, namespace: Option<&'a str>) -> Identity<'a> {
        let namespace = self.namespace.as_deref().or(namespace).filter(|_| !self.is_cluster_scoped());
        Identity { group: self.api_group(), kind: &self.kind, namespace, name: &self.name }
    }

    /// Converts the object to a type that you name, such as one of the crate `k8s-openapi`, or a struct with the few fields
    /// that you need.
    ///
    /// # Errors
    ///
    /// If the object doesn't have that type.
    ///
    /// # Example
    ///
    /// ```
    /// #[derive(serde::Deserialize)]
    /// struct StatefulSet {
    ///     spec: Spec,
    /// }
    ///
    /// #[derive(serde::Deserialize)]
    /// struct Spec {
    ///     replicas: u32,
    /// }
    ///
    /// let manifests = rqchart::render("replicas: 5", &rqchart::Target::default())?;
    /// let objects = manifests.objects();
    /// let set = objects.iter().find(|manifest| manifest.kind == "StatefulSet").unwrap();
    /// assert_eq!(set.deserialize::<StatefulSet>()?.spec.replicas, 5);
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn deserialize<T: DeserializeOwned>(&self) -> serde_json::Result<T> {
        T::deserialize(&self.object)
    }

    /// Returns whether objects of this kind belong to no namespace.
    pub fn is_cluster_scoped(&self) -> bool {
        // A custom resource can have the kind of a built-in one, and a namespace.
        let is_built_in = || kinds::find(&self.kind).is_some_and(|kind| kind.group == self.api_group());
        kinds::is_cluster_scoped(&self.kind) && (self.namespace.is_none() || is_built_in())
    }

    /// Returns whether its template has the name of a built-in one, so that it is a part of the database.
    pub(crate) fn is_from_built_in_template(&self) -> bool {
        crate::chart::embedded_file(&format!("{}.tera", self.template)).is_some()
    }

    /// Returns the pod template, if it is one of Kubernetes' own kinds that create pods.
    pub fn pod_template(&self) -> Option<&Value> {
        let kind = kinds::find(&self.kind).filter(|kind| kind.group == self.api_group())?;
        self.object.pointer(kind.pod_template?)
    }

    /// Returns a pod itself, or the pod template of a workload of any kind. Null for other objects.
    pub(crate) fn pod(&self) -> &Value {
        let other = if self.is_kind("Pod") { &self.object } else { &self.object["spec"]["template"] };
        self.pod_template().unwrap_or(other)
    }

    /// Returns the release that the object belongs to, by its label `app.kubernetes.io/instance`.
    pub fn release(&self) -> Option<&str> {
        self.label("app.kubernetes.io/instance")
    }

    /// Returns whether it has the labels that the chart gives to the objects of the database.
    pub(crate) fn has_database_labels(&self) -> bool {
        // Helm overwrites the label `managed-by`, and `nameOverride` changes the name.
        let is_ours = |chart: &str| self.is_from_chart() || self.has_rqlite_label() || chart.starts_with("rqlite-");
        self.label("helm.sh/chart").is_some_and(is_ours) && !self.has_application_label()
    }

    /// Returns whether it has the component label of `chart.labels`.
    pub(crate) fn has_application_label(&self) -> bool {
        self.label("app.kubernetes.io/component") == Some("application")
    }

    /// Returns its kind, namespace and name.
    pub fn reference(&self) -> ObjectRef {
        let mut reference = ObjectRef::new(&self.kind, self.namespace.as_deref(), &self.name);
        reference.group = self.group_kind().group.map(str::to_owned);
        reference
    }

    /// Whether it has this kind, and isn't a custom resource with the same name, as Knative's `Service` is.
    pub fn is_kind(&self, kind: &str) -> bool {
        self.kind == kind && self.known_kind() == kind
    }

    /// A missing namespace is that of the release.
    fn has_identity(&self, kind: GroupKind<'_>, namespace: Option<&str>, name: &str) -> bool {
        self.name == name
            && self.kind == kind.name
            && self.group_kind().is(kind)
            && self.namespace.as_deref().zip(namespace).is_none_or(|(one, other)| one == other)
    }

    /// Returns the string at a JSON pointer.
    pub fn text(&self, pointer: &str) -> Option<&str> {
        text(&self.object, pointer)
    }

    /// Returns the group of its API, such as `apps` for `apps/v1`. Empty for the core group.
    pub(crate) fn api_group(&self) -> &str {
        self.object["apiVersion"].as_str().and_then(|version| version.split_once('/')).map_or("", |(group, _)| group)
    }

    /// Returns whether it is an entry of `extraObjects`.
    #[doc(hidden)]
    pub fn is_extra(&self) -> bool {
        self.path.starts_with("/extraObjects/")
    }

    /// Returns the release that has got it as a part of an [`Application`](crate::Application).
    #[doc(hidden)]
    pub fn application_of(&self) -> Option<&str> {
        self.label(APPLICATION_LABEL)
    }

    /// Returns the release whose application it belongs to, or else the release in its own label.
    #[doc(hidden)]
    pub fn owning_release(&self) -> Option<&str> {
        self.application_of().or(self.release())
    }

    /// Returns whether it is a part of an [`Application`](crate::Application), which another tool has rendered.
    #[doc(hidden)]
    pub fn is_prerendered(&self) -> bool {
        self.application_of().is_some()
    }

    /// Returns whether it is a StatefulSet that has no pods because of the setting `paused`.
    #[doc(hidden)]
    pub fn is_paused(&self) -> bool {
        self.annotation(PAUSED) == Some("true") && self.as_set().replicas() == 0
    }

    /// Returns whether it is the Job that binds the PVC of scheduled backups.
    #[doc(hidden)]
    pub fn is_binder(&self) -> bool {
        self.is_kind("Job") && self.label(BINDER_LABEL).is_some()
    }

    /// Returns whether its label says that rqchart has rendered it. Helm overwrites that label.
    #[doc(hidden)]
    pub fn is_from_chart(&self) -> bool {
        self.label("app.kubernetes.io/managed-by") == Some("rqchart")
    }

    /// Returns whether it has the name label that this chart and the official one set by default.
    #[doc(hidden)]
    pub fn has_rqlite_label(&self) -> bool {
        self.label("app.kubernetes.io/name") == Some("rqlite")
    }

    /// Returns whether a change is about it.
    #[doc(hidden)]
    pub fn is_changed_by(&self, change: &ObjectChange) -> bool {
        self.has_identity(change.group_kind(), change.namespace.as_deref(), &change.name)
    }

    /// Returns whether a reference names it. A missing namespace is that of the release.
    #[doc(hidden)]
    pub fn is_named_by(&self, reference: &ObjectRef) -> bool {
        self.has_identity(reference.group_kind(), reference.namespace.as_deref(), &reference.name)
    }

    /// Returns whether its kind needs a CustomResourceDefinition.
    #[doc(hidden)]
    pub fn is_custom_resource(&self) -> bool {
        kinds::is_custom_group(self.api_group())
    }
}

impl HasKind for Manifest {
    fn group_kind(&self) -> GroupKind<'_> {
        GroupKind::new(self.api_group(), &self.kind)
    }
}

pub(crate) fn by_identity(objects: &[Manifest]) -> HashMap<Identity<'_>, &Manifest> {
    objects.iter().map(|object| (object.identity(None), object)).collect()
}

/// Returns the namespace of the database. Without one, guesses it from the objects that most likely are in the release's.
///
/// `helm get manifest` and many charts leave out the namespace of objects, which are then applied to that of their release.
pub(crate) fn release_namespace(objects: &[Manifest]) -> Option<&str> {
    let is_set = |object: &&Manifest| object.is_kind("StatefulSet");
    let mut databases = objects.iter().filter(is_set).filter(|set| set.has_database_labels());
    if let Some(namespace) = databases.find_map(|set| set.namespace.as_deref()) {
        return Some(namespace);
    }
    // A chart can give the same name to an object in the release's namespace, and to one in another.
    let unplaced: HashSet<_> = objects.iter().filter(|it| it.namespace.is_none()).map(|it| it.identity(None)).collect();
    let has_namesake = |object: &&Manifest| unplaced.contains(&Identity { namespace: None, ..object.identity(None) });
    let others: HashSet<_> = objects.iter().filter(has_namesake).filter_map(|it| it.namespace.as_deref()).collect();

    let workloads = objects.iter().filter(|object| object.pod_template().is_some() || object.is_kind("Service"));
    let candidates = objects.iter().filter(is_set).chain(workloads).chain(objects);
    candidates.filter_map(|object| object.namespace.as_deref()).find(|namespace| !others.contains(namespace))
}

/// Returns whether two objects can be in the same namespace. One without a namespace is in that of its release, which isn't known.
pub(crate) fn are_neighbours(one: &Manifest, other: &Manifest) -> bool {
    one.namespace.as_ref().zip(other.namespace.as_ref()).is_none_or(|(one, other)| one == other)
}

/// Returns a string as it is, and any other value as JSON.
pub(crate) fn as_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Returns whether two manifests name the same object. One without a namespace is in that of the release, or needs none.
pub fn is_same(one: &Manifest, other: &Manifest) -> bool {
    one.name == other.name && one.has_identity(other.group_kind(), other.namespace.as_deref(), &other.name)
}

/// Returns whether a workload has pods before and after a change.
pub(crate) fn keeps_running(old: &Manifest, new: &Manifest) -> bool {
    old.as_set().replicas() > 0 && new.as_set().replicas() > 0
}

/// Returns a manifest with another object, which gets a namespace if it has none.
pub(crate) fn with_object(manifest: &Manifest, mut object: Value, namespace: Option<&str>) -> Manifest {
    let Manifest { template, path, kind, name, .. } = manifest;
    let missing = namespace.filter(|_| manifest.namespace.is_none() && !manifest.is_cluster_scoped());
    if let Some(namespace) = missing {
        object["metadata"]["namespace"] = namespace.into();
    }
    Manifest {
        template: template.clone(),
        path: path.clone(),
        kind: kind.clone(),
        name: name.clone(),
        namespace: manifest.namespace.clone().or_else(|| missing.map(str::to_owned)),
        object,
    }
}

/// Whether the pods of a workload refer to an object.
pub fn uses(workload: &Manifest, object: &Manifest) -> bool {
    used_objects(workload.pod()).contains(&(object.known_kind(), &object.name))
}
