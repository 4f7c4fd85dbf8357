//! What a step does, as data. [`shell`](crate::plan::shell) prints it as commands; `rqchart-live` runs it through the Kubernetes API,
//! and stores it in a cluster meanwhile, in the format of `plan::stored`.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::target::{Endpoint, HelmRelease, Manifests, ObjectRef, Pods};

/// One action of a step. Each says when it has succeeded; the next one must not start before that.
///
/// A step is idempotent: its actions can be run again from the first one, after any of them has failed or was interrupted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "action", rename_all = "kebab-case", rename_all_fields = "camelCase")]
#[schemars(rename = "PlanAction")]
#[non_exhaustive]
pub enum Action {
    /// A person does what the step's text says, and confirms it.
    Confirm,
    /// No later step may run. The step's text says what to do instead.
    Stop,
    /// Succeeds if a condition holds now.
    #[non_exhaustive]
    Check {
        /// What must hold.
        condition: Condition,
    },
    /// Succeeds when a condition holds, within a time limit.
    #[non_exhaustive]
    Wait {
        /// What must hold.
        condition: Condition,
    },
    /// Applies manifests. Succeeds when the API server has accepted all objects.
    #[non_exhaustive]
    Apply {
        /// The manifests.
        manifests: Manifests,
        /// The Helm release to upgrade, if Helm owns the objects.
        #[serde(skip_serializing_if = "Option::is_none")]
        helm: Option<HelmRelease>,
        /// The objects to leave out. No shell command can do that.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        except: Vec<ObjectRef>,
    },
    /// Sets the number of pods. Succeeds when the API server has accepted it.
    #[non_exhaustive]
    Scale {
        /// The StatefulSet.
        set: ObjectRef,
        /// The new number.
        replicas: u32,
    },
    /// Sets the image of a container. Succeeds when the API server has accepted it.
    #[non_exhaustive]
    SetImage {
        /// The StatefulSet.
        set: ObjectRef,
        /// The name of the container.
        container: String,
        /// The new image.
        image: String,
    },
    /// Changes objects of one namespace. Succeeds when the API server has accepted it for all of them.
    #[non_exhaustive]
    Patch {
        /// The objects.
        objects: Vec<ObjectRef>,
        /// A JSON merge patch.
        patch: Value,
    },
    /// Changes the PVC of each pod. Succeeds when the API server has accepted it for all of them.
    #[non_exhaustive]
    PatchClaims {
        /// The pods.
        pods: Pods,
        /// The name of the claim template.
        claim: String,
        /// A JSON merge patch.
        patch: Value,
    },
    /// Removes `spec.replicas` from the manifest that was applied last, so that the next apply leaves the number of pods alone.
    #[non_exhaustive]
    ForgetReplicas {
        /// The StatefulSet, or a workload of the application.
        set: ObjectRef,
    },
    /// Deletes objects of one namespace. Succeeds when they are gone, also if they were gone before.
    #[non_exhaustive]
    Delete {
        /// The objects.
        objects: Vec<ObjectRef>,
    },
    /// Deletes PVCs of one namespace without waiting: a PVC stays until its pod is deleted.
    #[non_exhaustive]
    DeleteClaims {
        /// The claims.
        claims: Vec<ObjectRef>,
    },
    /// Deletes a StatefulSet and keeps its pods. Succeeds when it is gone.
    #[non_exhaustive]
    OrphanPods {
        /// The StatefulSet.
        set: ObjectRef,
    },
    /// Deletes a pod. Succeeds when its successor is Ready.
    #[non_exhaustive]
    ReplacePod {
        /// The pod.
        pod: ObjectRef,
    },
    /// Replaces each pod in turn, and only while all of them are Ready. Succeeds when the last successor is Ready.
    #[non_exhaustive]
    ReplacePods {
        /// The pods.
        pods: Pods,
        /// Whether the lowest ordinal comes first, and not the highest.
        upwards: bool,
        /// The claim template whose claim is deleted with each pod.
        #[serde(skip_serializing_if = "Option::is_none")]
        claim: Option<String>,
        /// The ordinals of the pods that stay, because their claims need no change.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        except: Vec<u32>,
    },
    /// Removes members from the Raft cluster. Succeeds when the leader has committed each removal.
    #[non_exhaustive]
    RemoveMembers {
        /// The cluster.
        cluster: Endpoint,
        /// The names of the members' pods.
        members: Vec<String>,
    },
    /// Downloads a backup from the leader. Succeeds if SQLite finds it intact, and it has the tables and row counts of the
    /// cluster. Only then it gets its name, and it never replaces another file.
    #[non_exhaustive]
    BackUp {
        /// The cluster.
        cluster: Endpoint,
        /// Whether clients may be writing. Then each row count may lie between those before and after the download.
        allows_writes: bool,
        /// Whether the release's Services are closed until a later action has loaded this backup, unless Helm owns them.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        closes_services: bool,
    },
    /// Replaces all data of a cluster by a backup, unless clients have changed it since. Succeeds if each node has its rows then.
    #[non_exhaustive]
    Load {
        /// The cluster.
        cluster: Endpoint,
        /// The StatefulSet that was backed up.
        backup: ObjectRef,
        /// Whether the cluster has one node.
        is_single_node: bool,
    },
    /// Creates the object of a Helm hook. Succeeds when it exists, or, for a Job or a pod, when it has completed.
    #[non_exhaustive]
    RunHook {
        /// The event: `pre-upgrade`.
        event: String,
        /// The object.
        hook: ObjectRef,
    },
    /// Deletes the hooks of an event that have the policy `hook-succeeded`, and lets those with a time to live expire.
    #[non_exhaustive]
    CleanUpHooks {
        /// The event.
        event: String,
    },
    /// Creates a copy of a Deployment with its new manifest. Succeeds when the copy is ready, and deletes it otherwise.
    #[non_exhaustive]
    StartTemporary {
        /// The Deployment that is replaced.
        deployment: ObjectRef,
        /// The copy.
        temporary: ObjectRef,
    },
}

/// Something that holds in the cluster, or of a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "is", rename_all = "kebab-case", rename_all_fields = "camelCase")]
#[schemars(rename = "PlanCondition")]
#[non_exhaustive]
pub enum Condition {
    /// The manifests can be rendered, and pass a dry run.
    #[non_exhaustive]
    Accepted {
        /// The manifests.
        manifests: Manifests,
        /// The kind of dry run.
        dry_run: DryRun,
    },
    /// A Helm release was installed from a chart of `rqchart export helm`, so an upgrade deletes nothing else.
    #[non_exhaustive]
    Exported {
        /// The release.
        release: HelmRelease,
    },
    /// A StorageClass with this name exists, or a PersistentVolume of that class.
    #[non_exhaustive]
    StorageClass {
        /// The name of the StorageClass.
        name: String,
    },
    /// A field of an object has a value.
    #[non_exhaustive]
    Field {
        /// The object.
        object: ObjectRef,
        /// The field, as a JSONPath: `.status.replicas`.
        path: String,
        /// The value, as text.
        value: String,
    },
    /// These pods of one namespace exist and are Ready.
    #[non_exhaustive]
    PodsReady {
        /// The pods.
        pods: Vec<ObjectRef>,
    },
    /// A StatefulSet has all its pods, and they are Ready.
    #[non_exhaustive]
    SetReady {
        /// The pods.
        pods: Pods,
    },
    /// All pods of a StatefulSet with a rolling update are Ready, and updated down to its partition.
    #[non_exhaustive]
    RolledOut {
        /// The StatefulSet.
        set: ObjectRef,
    },
    /// None of a pod's containers restarts for a minute, and then it is Ready.
    #[non_exhaustive]
    Stable {
        /// The pod.
        pod: ObjectRef,
    },
    /// A pod of a cluster gets ten HTTP answers in a row, with any status, through the first port of a Service.
    #[non_exhaustive]
    Answers {
        /// The cluster.
        cluster: Endpoint,
        /// The Service.
        service: ObjectRef,
    },
    /// Clients haven't changed a cluster since a backup. That holds, too, if no pod has data. For another chart's cluster, only new
    /// rows count.
    #[non_exhaustive]
    NoNewerRows {
        /// The cluster.
        cluster: Endpoint,
        /// The StatefulSet that was backed up.
        backup: ObjectRef,
    },
    /// The database of a backup fits on a disk, together with its snapshots.
    #[non_exhaustive]
    DataFits {
        /// The StatefulSet that was backed up.
        backup: ObjectRef,
        /// The largest backup that fits.
        bytes: u64,
    },
    /// Workloads of the application have only new pods, which are Ready. Jobs have completed.
    #[non_exhaustive]
    WorkloadsReady {
        /// The workloads.
        workloads: Vec<ObjectRef>,
    },
}

/// How manifests are tried without changing anything.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum DryRun {
    /// The API server applies them.
    Apply,
    /// The API server creates them, and it doesn't count that they exist. This is for objects that must be replaced.
    Create,
    /// They are only parsed. This is for objects that need a Namespace or a CRD among them.
    Parse,
}

impl Action {
    /// Returns whether it changes the cluster.
    pub fn changes_cluster(&self) -> bool {
        match self {
            Self::BackUp { closes_services, .. } => *closes_services,
            other => !matches!(other, Self::Confirm | Self::Stop | Self::Check { .. } | Self::Wait { .. }),
        }
    }
}

impl Condition {
    pub(crate) fn field(object: ObjectRef, path: &str, value: &impl ToString) -> Self {
        Self::Field { object, path: path.to_owned(), value: value.to_string() }
    }

    pub(crate) fn check(self) -> Action {
        Action::Check { condition: self }
    }

    pub(crate) fn wait(self) -> Action {
        Action::Wait { condition: self }
    }
}
