//! What is known about a release before a change, as plain data.

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::generated_secrets::GeneratedSecret;
use rqchart_core::release::KubeVersion;
use serde_json::Value;

use crate::connect::commands::Commands;
use crate::observe::inventory::Inventory;
use crate::observe::release_objects::{ForeignAddress, UsersFile};
use crate::observe::revision::Revision;
use crate::observe::start_files::OutdatedFile;
use crate::observe::take_over::TakeOver;

pub(crate) struct Facts {
    pub(crate) time: Timestamp,
    pub(crate) namespace: String,
    pub(crate) commands: Commands,
    pub(crate) version: KubeVersion,
    pub(crate) history: Vec<Revision>,
    /// The live objects, without the differences that an apply wouldn't remove.
    pub(crate) found: Inventory,
    pub(crate) take_over: TakeOver,
    /// The desired manifests, without those that another release has applied too.
    pub(crate) planned: Vec<Manifest>,
    /// The desired hooks that run no pod and can be read, each with its live object.
    pub(crate) hook_objects: Vec<(Manifest, Option<Manifest>)>,
    /// See [`Journal::kept`](crate::observe::revision::Journal::kept).
    pub(crate) kept: Vec<Value>,
    /// The StorageClasses, and the volumes of others. `None` if the manifests need none, or they can't be read.
    pub(crate) storage: Option<Vec<Manifest>>,
    pub(crate) start: Option<Start>,
    /// It is read only if the database may lack a backup.
    pub(crate) data: Option<Data>,
    pub(crate) outdated_files: Vec<OutdatedFile>,
    pub(crate) secrets: SecretFacts,
    /// What was left out, or couldn't be read.
    pub(crate) warnings: Vec<String>,
}

/// What the Secrets of the desired manifests contain.
#[derive(Default)]
pub(crate) struct SecretFacts {
    /// The users, if their Secret is rendered or can be read.
    pub(crate) users: Option<UsersFile>,
    pub(crate) foreign_address: Option<ForeignAddress>,
    /// The generated Secrets that don't exist.
    pub(crate) missing: Vec<GeneratedSecret>,
}

/// Why the pods haven't formed a cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Start {
    /// All pods are empty, and `initSql` fails.
    InitSqlFails,
    /// All pods are empty, and fail at their start.
    NeverStarted,
    /// Their volumes come from another release, and wait for a recovery.
    MovedVolumes,
}

/// What the database contains.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Data {
    Empty,
    /// Only the rows of `initSql` or `restore`.
    InitialRows,
    /// The release has `initSql`, and no log says whether these are its rows.
    MaybeInitialRows,
    Written,
    /// No leader answers.
    Unknown,
}
