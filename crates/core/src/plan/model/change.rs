//! The objects that differ between two states.

use schemars::JsonSchema;
use serde::Serialize;

use super::field::ChangedField;
use super::identity::{GroupKind, HasKind};
use super::role::ObjectRole;
use super::target::ObjectRef;

/// What happens to an object.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ObjectFate")]
#[doc(alias = "ChangeType")]
pub enum Fate {
    /// The object is created.
    Added,
    /// Some of its fields change.
    Changed,
    /// Kubernetes refuses to change some of its fields, so the object must be deleted and created again.
    Replaced,
    /// The object is no longer rendered.
    Removed,
}

/// An object that differs between the two states.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ObjectChange {
    /// The object's kind.
    pub kind: String,
    /// The API group of a custom resource.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// The object's namespace, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The object's name.
    pub name: String,
    /// What happens to the object.
    pub change: Fate,
    /// The fields that change. Empty for objects that are created or no longer rendered.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub fields: Vec<FieldChange>,
    /// For a StatefulSet: the pod at which an earlier update has stopped.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped_at: Option<String>,
    /// What the change breaks, as far as the whole objects are needed to see it.
    #[serde(skip)]
    pub(crate) hazards: Vec<Hazard>,
    /// What the object is for.
    #[serde(skip)]
    pub(crate) role: Option<ObjectRole>,
}

/// A way in which a change that Kubernetes accepts harms a running cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hazard {
    /// The object is removed, but pods still use it.
    StillUsed,
    /// rqlited runs as another user, and Kubernetes doesn't make the files writable for it.
    OtherUser,
    /// An update may restart several pods at once.
    ParallelRestarts,
    /// The pods get other names or host names.
    PodNames,
    /// Another volume or folder is mounted where the database is.
    DataMount,
    /// The start script doesn't run, or arguments override its own.
    StartScript,
    /// The headless Service doesn't publish all pods.
    Addresses,
    /// Pods are Ready before they have joined the cluster, so an update doesn't wait for that.
    ReadyTooEarly,
    /// SQLite starts or stops to enforce foreign keys.
    ForeignKeys,
    /// SQLite no longer loads an extension.
    ExtensionRemoved,
    /// SQLite loads another extension.
    ExtensionAdded,
    /// The cluster uploads to the same object as another one.
    SharedBackup,
    /// The cluster uploads, and replaces another one whose place for uploads isn't among the manifests.
    UnknownBackup,
    /// Change data capture begins to log in, as a user in a Secret that the chart doesn't render.
    CdcPermission,
    /// The object is removed, but has the annotation `helm.sh/resource-policy: keep`.
    Kept,
}

/// A field that changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FieldChange {
    /// The path of the field: `spec.template.spec.containers[rqlite].image`.
    pub path: String,
    /// The old value; absent for new fields and for secrets.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The new value; absent for removed fields and for secrets.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// Whether Kubernetes refuses the change.
    pub refused: bool,
    /// `from` and `to` with `***` in place of free text, which may hold a password. Text and Markdown show these, if they are set.
    #[serde(skip)]
    pub masked: Option<[Option<String>; 2]>,
    /// For a field of a claim template: whether the existing PVCs have the new value already, so that none must be replaced.
    #[serde(skip)]
    pub(crate) fits_claims: bool,
    /// If only some of them have it: the ordinals of their pods.
    #[serde(skip)]
    pub(crate) fitting_pods: Vec<u32>,
    #[serde(skip)]
    field: ChangedField,
}

impl ObjectChange {
    /// Returns the kind and the name: `Service/rqdb`.
    pub fn reference(&self) -> String {
        format!("{}/{}", self.group_kind(), self.name)
    }

    /// Returns the object that it is about.
    pub fn object(&self) -> ObjectRef {
        ObjectRef { group: self.group.clone(), ..ObjectRef::new(&self.kind, self.namespace.as_deref(), &self.name) }
    }

    /// Whether it has this kind, and isn't a custom resource with the same name, as Knative's `Service` is.
    pub fn is_kind(&self, kind: &str) -> bool {
        self.known_kind() == kind
    }

    /// The fields that Kubernetes refuses to change.
    pub(crate) fn refused_fields(&self) -> impl Iterator<Item = &FieldChange> {
        self.fields.iter().filter(|field| field.refused)
    }

    /// Whether the object must be replaced, because Kubernetes refuses to change it.
    pub(crate) fn is_refused(&self) -> bool {
        self.refused_fields().next().is_some()
    }

    /// Whether deleting the object deletes all objects in it, or of its kind.
    pub(crate) fn holds_objects(&self) -> bool {
        matches!(self.known_kind(), "Namespace" | "CustomResourceDefinition")
    }

    /// Whether the object is a PersistentVolume or a PVC, which may hold data.
    pub(crate) fn holds_data(&self) -> bool {
        matches!(self.known_kind(), "PersistentVolumeClaim" | "PersistentVolume")
    }

    /// Whether the object belongs to the application.
    #[doc(hidden)]
    pub fn is_application(&self) -> bool {
        self.role.is_some_and(ObjectRole::is_application)
    }

    /// Returns what each of its [`fields`](ObjectChange::fields) is.
    #[doc(hidden)]
    pub fn changed_fields(&self) -> impl Iterator<Item = ChangedField> {
        self.fields.iter().map(FieldChange::field)
    }

    /// Whether a field changes that passes a test.
    #[doc(hidden)]
    pub fn touches(&self, test: impl Fn(&ChangedField) -> bool) -> bool {
        self.changed_fields().any(|field| test(&field))
    }

    /// Whether all fields that change pass a test.
    #[doc(hidden)]
    pub fn touches_only(&self, test: impl Fn(&ChangedField) -> bool) -> bool {
        self.changed_fields().all(|field| test(&field))
    }

    /// Whether the number of pods is all that changes.
    #[doc(hidden)]
    pub fn is_only_scaled(&self) -> bool {
        matches!(&self.fields[..], [change] if matches!(change.field(), ChangedField::Replicas { .. }))
    }

    /// Creates a change without fields.
    #[doc(hidden)]
    pub fn new(object: ObjectRef, role: Option<ObjectRole>, change: Fate) -> Self {
        let ObjectRef { kind, group, namespace, name } = object;
        Self { kind, group, namespace, name, change, fields: Vec::new(), stopped_at: None, hazards: Vec::new(), role }
    }

    /// Returns what the object is for.
    #[doc(hidden)]
    pub fn role(&self) -> Option<ObjectRole> {
        self.role
    }

    /// Returns what the change breaks.
    #[doc(hidden)]
    pub fn hazards(&self) -> &[Hazard] {
        &self.hazards
    }

    /// Adds to what the change breaks.
    #[doc(hidden)]
    pub fn add_hazards(&mut self, hazards: impl IntoIterator<Item = Hazard>) {
        self.hazards.extend(hazards);
    }
}

impl HasKind for ObjectChange {
    fn group_kind(&self) -> GroupKind<'_> {
        GroupKind { group: self.group.as_deref(), name: &self.kind }
    }
}

impl FieldChange {
    /// Creates a change that Kubernetes accepts.
    #[doc(hidden)]
    pub fn new(field: ChangedField, path: &str, from: Option<&str>, to: Option<&str>) -> Self {
        Self {
            path: path.to_owned(),
            from: from.map(str::to_owned),
            to: to.map(str::to_owned),
            refused: false,
            masked: None,
            fits_claims: false,
            fitting_pods: Vec::new(),
            field,
        }
    }

    /// Marks the change as refused by Kubernetes.
    #[must_use]
    #[doc(hidden)]
    pub fn refused(mut self) -> Self {
        self.refused = true;
        self
    }

    /// Returns what the field is.
    #[doc(hidden)]
    pub fn field(&self) -> ChangedField {
        self.field.clone()
    }

    /// Says which existing PVCs have the new value of a claim template: the ordinals of their pods, and whether that is all.
    #[doc(hidden)]
    pub fn set_fitting(&mut self, pods: Vec<u32>, are_all: bool) {
        self.fitting_pods = pods;
        self.fits_claims = are_all;
    }
}
