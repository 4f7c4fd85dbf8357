//! Actions as the journal of a revision stores them. Clusters keep journals, so never change a quoted name or a type here.
//!
//! The quoted names are the format. The Rust names beside them, and the JSON of a plan, can change freely.

use serde_json::Value;

use super::model::action::{Action, Condition, DryRun};
use super::model::source::Source;
use super::model::target::{Endpoint, HelmRelease, Manifests, ObjectRef, Pods};
use crate::storable::Storable;
use crate::stored_as;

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
