//! The stored parts of a revision that need no migration. The quoted names are the format, so never change one.

#![allow(unreachable_pub, reason = "`Storable` names these types, also for public ones")]

use std::collections::BTreeMap;
use std::ops::Not;
use std::path::PathBuf;

use rqchart_core::internal::{Storable, StoredAction, StoredRef, stored_as};
use serde_json::Value;

use crate::observe::revision::application::{ApplicationRecord, Applied, Event, HookRecord, HookState, KeptSize};
use crate::observe::revision::chart::OwnChart;
use crate::observe::revision::journal::{FirstBackup, LeftOut, Task};
use crate::observe::revision::versions::{Readiness, VersionRecord, Versions};
use crate::observe::revision::{Inherited, RevisionStatus};

stored_as! {
    struct StoredTask for Task {
        "text" => text: String,
        "actions" => actions: Vec<StoredAction>,
    }
}

stored_as! {
    struct StoredLeftOut for LeftOut {
        "object" => object: StoredRef,
        "reason" => reason: String,
    }
}

stored_as! {
    struct StoredFirstBackup for FirstBackup {
        "name" => name: String,
        "isLoaded" => is_loaded: bool,
        "isDone" => is_done: bool [omit "Not::not"],
    }
}

stored_as! {
    struct StoredChart for OwnChart {
        "name" => name: String,
        "version" => version: String,
        "files" => files: BTreeMap<String, String>,
        "defaults" => defaults: Vec<String>,
        "source" => source: Option<String> [omit "Option::is_none"],
    }
}

stored_as! {
    struct StoredInherited for Inherited {
        "namespace" => namespace: String,
        "left" => left: Vec<Value>,
    }
}

stored_as! {
    struct StoredApplication for ApplicationRecord {
        "applied" => applied: StoredApplied,
        "next" => next: Option<StoredApplied> [omit "Option::is_none"],
        "hooks" => hooks: Vec<StoredHook> [omit "Vec::is_empty"],
        "forcesHooks" => forces_hooks: bool [omit "Not::not"],
        "leavesDatabase" => leaves_database: bool [omit "Not::not"],
        "interrupted" => interrupted: Option<String> [omit "Option::is_none"],
        "continues" => continues: Option<u32> [omit "Option::is_none"],
        "earlierBackup" => earlier_backup: Option<PathBuf> [omit "Option::is_none"],
        "versions" => versions: BTreeMap<String, StoredVersion> [omit "BTreeMap::is_empty"],
        "keptSizes" => kept_sizes: Vec<StoredSize> [omit "Vec::is_empty"],
        "mainChart" => main_chart: Option<String> [omit "Option::is_none"],
    }
}

stored_as! {
    struct StoredApplied for Applied {
        "revision" => revision: Option<u32>,
        "checksum" => checksum: String,
        "due" => due: Vec<StoredEvent>,
    }
}

stored_as! {
    struct StoredHook for HookRecord {
        "event" => event: StoredEvent,
        "hook" => hook: StoredRef,
        "state" => state: StoredHookState,
    }
}

stored_as! {
    struct StoredVersion for VersionRecord {
        "wasReady" => readiness: Option<bool> [omit "Option::is_none"],
        "isGivenUp" => is_given_up: bool [omit "Not::not"],
    }
}

stored_as! {
    struct StoredSize for KeptSize {
        "object" => object: StoredRef,
        "earlier" => earlier: Value,
        "present" => present: Value,
    }
}

stored_as! {
    enum StoredStatus for RevisionStatus {
        "unfinished" => Unfinished,
        "succeeded" => Succeeded,
        "reverted" => Reverted,
        "failed" => Failed,
    }
}

stored_as! {
    enum StoredEvent for Event {
        "pre-install" => PreInstall,
        "pre-upgrade" => PreUpgrade,
        "pre-rollback" => PreRollback,
        "post-install" => PostInstall,
        "post-upgrade" => PostUpgrade,
        "post-rollback" => PostRollback,
    }
}

stored_as! {
    enum StoredHookState for HookState {
        "due" => Due,
        "starting" => Starting,
        "started" => Started,
        "succeeded" => Succeeded,
        "failed" => Failed,
        "removed" => Removed,
        "skipped" => Skipped,
    }
}

impl Storable for Versions {
    type Stored = BTreeMap<String, StoredVersion>;

    fn store(&self) -> Self::Stored {
        self.0.store()
    }

    fn load(stored: Self::Stored) -> Self {
        Self(Storable::load(stored))
    }
}

impl Storable for Readiness {
    type Stored = Option<bool>;

    fn store(&self) -> Option<bool> {
        (*self != Self::Unknown).then_some(*self == Self::WasReady)
    }

    fn load(was_ready: Option<bool>) -> Self {
        was_ready.map_or(Self::Unknown, Self::observed)
    }
}
