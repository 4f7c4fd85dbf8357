//! Actions as the journal of a revision stores them. Clusters keep journals, so never change a quoted name or a type here.
//!
//! The quoted names are the format. The Rust names beside them, and the JSON of a plan, can change freely.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::model::action::{Action, Condition, DryRun};
use super::model::source::Source;
use super::model::target::{Endpoint, HelmRelease, Manifests, ObjectRef, Pods};

/// A type that a revision stores as another type.
pub trait Storable {
    /// The type in the stored format.
    type Stored;

    /// Converts to the stored format.
    fn store(&self) -> Self::Stored;

    /// Converts from the stored format.
    fn load(stored: Self::Stored) -> Self;
}

/// Implements [`Storable`] for types that are stored as they are.
macro_rules! stored_as_is {
    ($($type:ty),*) => {$(
        impl Storable for $type {
            type Stored = Self;

            fn store(&self) -> Self {
                Clone::clone(self)
            }

            fn load(stored: Self) -> Self {
                stored
            }
        }
    )*};
}

stored_as_is!(bool, u32, u64, usize, String, PathBuf, Value);

impl<T: Storable> Storable for Option<T> {
    type Stored = Option<T::Stored>;

    fn store(&self) -> Self::Stored {
        self.as_ref().map(T::store)
    }

    fn load(stored: Self::Stored) -> Self {
        stored.map(T::load)
    }
}

impl<T: Storable> Storable for Vec<T> {
    type Stored = Vec<T::Stored>;

    fn store(&self) -> Self::Stored {
        self.iter().map(T::store).collect()
    }

    fn load(stored: Self::Stored) -> Self {
        stored.into_iter().map(T::load).collect()
    }
}

impl<T: Storable + Ord> Storable for BTreeSet<T> {
    type Stored = Vec<T::Stored>;

    fn store(&self) -> Self::Stored {
        self.iter().map(T::store).collect()
    }

    fn load(stored: Self::Stored) -> Self {
        stored.into_iter().map(T::load).collect()
    }
}

impl<T: Storable> Storable for BTreeMap<String, T> {
    type Stored = BTreeMap<String, T::Stored>;

    fn store(&self) -> Self::Stored {
        self.iter().map(|(key, value)| (key.clone(), value.store())).collect()
    }

    fn load(stored: Self::Stored) -> Self {
        stored.into_iter().map(|(key, value)| (key, T::load(value))).collect()
    }
}

/// Defines the stored form of an enum or a struct, and implements [`Storable`] for it.
///
/// `[omit TEST]` leaves a key out if it passes the test. The fields after `..` aren't stored, and get these values.
macro_rules! stored_as {
    ($(#[$attribute:meta])* enum $stored:ident for $type:ident {
        $($name:literal => $variant:ident $({ $($key:literal => $field:ident: $form:ty $([omit $test:literal])?),* $(,)? })?,)*
    }) => {
        #[derive(Debug, Serialize, Deserialize)]
        $(#[$attribute])*
        #[allow(missing_docs, reason = "the type in memory has the documentation")]
        pub enum $stored {$(
            #[serde(rename = $name)]
            $variant $({ $(#[serde(rename = $key $(, default, skip_serializing_if = $test)?)] $field: $form),* })?,
        )*}

        impl Storable for $type {
            type Stored = $stored;

            fn store(&self) -> $stored {
                match self {
                    $(Self::$variant $({ $($field),* })? => $stored::$variant $({ $($field: $field.store()),* })?,)*
                }
            }

            fn load(stored: $stored) -> Self {
                match stored {
                    $($stored::$variant $({ $($field),* })? => Self::$variant $({ $($field: Storable::load($field)),* })?,)*
                }
            }
        }
    };
    ($(#[$attribute:meta])* struct $stored:ident for $type:ident {
        $($key:literal => $field:ident: $form:ty $([omit $test:literal])?,)*
        $(.. $other:ident: $value:expr)?
    }) => {
        #[derive(Debug, Serialize, Deserialize)]
        $(#[$attribute])*
        pub struct $stored {
            $(#[serde(rename = $key $(, default, skip_serializing_if = $test)?)] $field: $form,)*
        }

        impl Storable for $type {
            type Stored = $stored;

            fn store(&self) -> $stored {
                $stored { $($field: self.$field.store(),)* }
            }

            fn load(stored: $stored) -> Self {
                Self { $($field: Storable::load(stored.$field),)* $($other: $value)? }
            }
        }
    };
}

stored_as! {
    /// An [`Action`] in a journal.
    #[serde(tag = "action")]
    enum StoredAction for Action {
        "confirm" => Confirm,
        "stop" => Stop,
        "check" => Check { "condition" => condition: StoredCondition },
        "wait" => Wait { "condition" => condition: StoredCondition },
        "apply" => Apply {
            "manifests" => manifests: StoredManifests,
            "helm" => helm: Option<StoredHelmRelease> [omit "Option::is_none"],
            "except" => except: Vec<StoredRef> [omit "Vec::is_empty"],
        },
        "scale" => Scale { "set" => set: StoredRef, "replicas" => replicas: u32 },
        "set-image" => SetImage { "set" => set: StoredRef, "container" => container: String, "image" => image: String },
        "patch" => Patch { "objects" => objects: Vec<StoredRef>, "patch" => patch: Value },
        "patch-claims" => PatchClaims { "pods" => pods: StoredPods, "claim" => claim: String, "patch" => patch: Value },
        "forget-replicas" => ForgetReplicas { "set" => set: StoredRef },
        "delete" => Delete { "objects" => objects: Vec<StoredRef> },
        "delete-claims" => DeleteClaims { "claims" => claims: Vec<StoredRef> },
        "orphan-pods" => OrphanPods { "set" => set: StoredRef },
        "replace-pod" => ReplacePod { "pod" => pod: StoredRef },
        "replace-pods" => ReplacePods {
            "pods" => pods: StoredPods,
            "upwards" => upwards: bool,
            "claim" => claim: Option<String> [omit "Option::is_none"],
            "except" => except: Vec<u32> [omit "Vec::is_empty"],
        },
        "remove-members" => RemoveMembers { "cluster" => cluster: StoredEndpoint, "members" => members: Vec<String> },
        "back-up" => BackUp { "cluster" => cluster: StoredEndpoint, "allowsWrites" => allows_writes: bool, "closesServices" => closes_services: bool [omit "std::ops::Not::not"] },
        "load" => Load {
            "cluster" => cluster: StoredEndpoint,
            "backup" => backup: StoredRef,
            "isSingleNode" => is_single_node: bool,
        },
        "run-hook" => RunHook { "event" => event: String, "hook" => hook: StoredRef },
        "clean-up-hooks" => CleanUpHooks { "event" => event: String },
        "start-temporary" => StartTemporary { "deployment" => deployment: StoredRef, "temporary" => temporary: StoredRef },
    }
}

stored_as! {
    #[serde(tag = "is")]
    enum StoredCondition for Condition {
        "accepted" => Accepted { "manifests" => manifests: StoredManifests, "dryRun" => dry_run: StoredDryRun },
        "exported" => Exported { "release" => release: StoredHelmRelease },
        "storage-class" => StorageClass { "name" => name: String },
        "field" => Field { "object" => object: StoredRef, "path" => path: String, "value" => value: String },
        "pods-ready" => PodsReady { "pods" => pods: Vec<StoredRef> },
        "set-ready" => SetReady { "pods" => pods: StoredPods },
        "rolled-out" => RolledOut { "set" => set: StoredRef },
        "stable" => Stable { "pod" => pod: StoredRef },
        "answers" => Answers { "cluster" => cluster: StoredEndpoint, "service" => service: StoredRef },
        "no-newer-rows" => NoNewerRows { "cluster" => cluster: StoredEndpoint, "backup" => backup: StoredRef },
        "data-fits" => DataFits { "backup" => backup: StoredRef, "bytes" => bytes: u64 },
        "workloads-ready" => WorkloadsReady { "workloads" => workloads: Vec<StoredRef> },
    }
}

stored_as! {
    enum StoredDryRun for DryRun { "apply" => Apply, "create" => Create, "parse" => Parse, }
}

stored_as! {
    /// An [`ObjectRef`] in a revision.
    struct StoredRef for ObjectRef {
        "kind" => kind: String,
        "group" => group: Option<String> [omit "Option::is_none"],
        "namespace" => namespace: Option<String> [omit "Option::is_none"],
        "name" => name: String,
    }
}

stored_as! {
    struct StoredPods for Pods { "set" => set: StoredRef, "count" => count: Option<u32> [omit "Option::is_none"], }
}

stored_as! {
    struct StoredEndpoint for Endpoint {
        "set" => set: StoredRef,
        "pod" => pod: String,
        "container" => container: String,
        "hasScripts" => has_scripts: bool,
        "tls" => tls: bool,
        "authenticates" => authenticates: bool,
        ..has_no_extensions: false
    }
}

stored_as! {
    struct StoredManifests for Manifests {
        "isOld" => is_old: bool,
        "settings" => settings: Vec<String> [omit "Vec::is_empty"],
        ..source: Source::Unknown
    }
}

stored_as! {
    struct StoredHelmRelease for HelmRelease { "name" => name: String, "namespace" => namespace: String, }
}
