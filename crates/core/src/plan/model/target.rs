//! What actions act on: objects, pods, clusters and manifests.

use schemars::JsonSchema;
use serde::Serialize;

use super::identity::{GroupKind, HasKind};
use super::source::Source;

/// An object in the cluster. A reference without a group equals one with a group, unless that makes it another kind than Kubernetes' own.
#[derive(Debug, Clone, Eq, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ObjectRef {
    /// Its kind: `StatefulSet`.
    pub kind: String,
    /// The API group of a custom resource.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// Its namespace; absent for the namespace of kubectl's context, and for objects without one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// Its name.
    pub name: String,
}

impl ObjectRef {
    /// Creates a reference.
    pub fn new(kind: &str, namespace: Option<&str>, name: &str) -> Self {
        Self { kind: kind.to_owned(), group: None, namespace: namespace.map(str::to_owned), name: name.to_owned() }
    }

    /// Whether it has this kind, and isn't a custom resource with the same name, as Knative's `Service` is.
    pub fn is_kind(&self, kind: &str) -> bool {
        self.known_kind() == kind
    }

    /// Another object in the same namespace.
    pub(crate) fn neighbor(&self, kind: &str, name: String) -> Self {
        Self { kind: kind.to_owned(), group: None, namespace: self.namespace.clone(), name }
    }
}

impl HasKind for ObjectRef {
    fn group_kind(&self) -> GroupKind<'_> {
        GroupKind { group: self.group.as_deref(), name: &self.kind }
    }
}

impl PartialEq for ObjectRef {
    fn eq(&self, other: &Self) -> bool {
        (&self.name, &self.namespace) == (&other.name, &other.namespace) && self.group_kind().is(other.group_kind())
    }
}

/// Writes the kind and the name: `Service/rqdb`.
impl std::fmt::Display for ObjectRef {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{}", self.group_kind(), self.name)
    }
}

/// The first pods of a StatefulSet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "PlanPods")]
#[non_exhaustive]
pub struct Pods {
    /// The StatefulSet.
    pub set: ObjectRef,
    /// How many; absent for all that it has when the action runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
}

/// How to reach an rqlite cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "PlanEndpoint")]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub struct Endpoint {
    /// The StatefulSet of the voters.
    pub set: ObjectRef,
    /// The name of a pod that is running.
    pub pod: String,
    /// The name of the container that runs rqlited.
    pub container: String,
    /// Whether the container has the scripts, certificates and users of this chart.
    pub has_scripts: bool,
    /// Whether clients use HTTPS.
    pub tls: bool,
    /// Whether clients must log in.
    pub authenticates: bool,
    /// Whether it is known to load no extensions of SQLite. Only the script of a backup needs that.
    #[serde(skip)]
    pub(crate) has_no_extensions: bool,
}

/// The manifests of one state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "PlanManifests")]
#[non_exhaustive]
pub struct Manifests {
    /// Whether they are those of the old state, and not of the new one.
    pub is_old: bool,
    /// Settings that get other values, each as for `--set`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<String>,
    /// Where a shell gets them from.
    #[serde(skip)]
    pub source: Source,
}

/// A release that Helm has installed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct HelmRelease {
    /// Its name.
    pub name: String,
    /// Its namespace.
    pub namespace: String,
}

impl HelmRelease {
    /// Creates a reference to a release.
    pub fn new(name: &str, namespace: &str) -> Self {
        Self { name: name.to_owned(), namespace: namespace.to_owned() }
    }
}
