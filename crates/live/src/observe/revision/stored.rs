//! A revision as its Secret stores it. Clusters keep revisions, so never change a key or a type here. A new key must be optional.
//!
//! Only [`migration`](super::migration) turns a [`StoredRevision`] into a [`Revision`]. The format of actions is in `rqchart-core`,
//! because only that crate can create them.

pub(super) mod records;

use std::ops::Not;
use std::path::PathBuf;

use k8s_openapi::jiff::Timestamp;
use rqchart_core::internal::{Storable, StoredRef};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::journal::Journal;
use super::kind::RunKind;
use super::{Presets, Revision};
use records::{
    StoredApplication, StoredChart, StoredFirstBackup, StoredInherited, StoredLeftOut, StoredStatus, StoredTask,
};

/// The version of today's defaults. In version 0, everybody gets in without a password.
const DEFAULTS: u32 = 1;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct StoredRevision {
    pub(super) number: u32,
    pub(super) time: Timestamp,
    pub(super) status: StoredStatus,
    pub(super) description: String,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) is_install: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) failure: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) stranded_pods: Vec<String>,
    pub(super) values: Value,
    /// The version of the defaults that its values rely on: see [`DEFAULTS`].
    #[serde(default)]
    pub(super) defaults: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) presets: Option<Vec<String>>,
    pub(super) objects: Vec<Value>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) hooks: Vec<Value>,
    pub(super) application: Option<StoredApplication>,
    /// It is only read. `application` replaces it.
    #[serde(skip_serializing)]
    pub(super) pending_hooks: Option<PendingHooks>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) deletion: Option<StoredDeletion>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) chart: Option<StoredChart>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) inherited: Option<StoredInherited>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) journal: Option<StoredJournal>,
}

/// Says that hooks were due, and haven't all succeeded.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct PendingHooks {
    pub(super) is_install: bool,
    /// The checksum of the last application whose hooks ran.
    pub(super) last_checksum: String,
}

#[derive(Serialize, Deserialize)]
pub(super) struct StoredDeletion {
    pub(super) time: Timestamp,
    pub(super) done: usize,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_excessive_bools, reason = "it is a stored format")]
pub(super) struct StoredJournal {
    pub(super) steps: Vec<StoredTask>,
    pub(super) done: usize,
    pub(super) before: Option<Vec<String>>,
    #[serde(flatten)]
    pub(super) kind: StoredKind,
    pub(super) previous: Vec<Value>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) kept: Vec<Value>,
    pub(super) backup: Option<PathBuf>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) backup_index: Option<u64>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) keeps_data: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) skips_load: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) rollback_to: Option<u32>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) rolls_back_application: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) left_out: Vec<StoredLeftOut>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) replicas: Vec<(StoredRef, u32)>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) reminders: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) first_backup: Option<StoredFirstBackup>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) application_from: Option<usize>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) is_atomic: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) temporary: Vec<Value>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) takes_over: bool,
    /// Whether the Job of the next step was created. It is only read: `application` has the state of each hook.
    #[serde(default, skip_serializing)]
    pub(super) has_started_hook: bool,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[expect(clippy::struct_excessive_bools, reason = "it is a stored format")]
pub(super) struct StoredKind {
    pub(super) repairs: bool,
    pub(super) goes_back: bool,
    #[serde(skip_serializing_if = "Not::not")]
    pub(super) rescues: bool,
    #[serde(skip_serializing_if = "Not::not")]
    pub(super) has_moved_volumes: bool,
    #[serde(skip_serializing_if = "Not::not")]
    pub(super) keeps_database: bool,
}

impl StoredRevision {
    pub(super) fn new(revision: &Revision) -> Self {
        Self {
            number: revision.number,
            time: revision.time,
            status: revision.status.store(),
            description: revision.description.clone(),
            is_install: revision.is_install,
            failure: revision.failure.clone(),
            stranded_pods: revision.stranded_pods.clone(),
            values: revision.values.clone(),
            defaults: DEFAULTS,
            presets: match &revision.presets {
                Presets::Known(names) => Some(names.clone()),
                Presets::Unknown => None,
            },
            objects: revision.applied().cloned().collect(),
            hooks: revision.hooks.clone(),
            application: Some(revision.application.store()),
            pending_hooks: None,
            deletion: revision.deletion.as_ref().map(|it| StoredDeletion { time: it.time, done: it.done }),
            chart: revision.chart.own().map(Storable::store),
            inherited: revision.inherited.store(),
            journal: revision.journal.as_ref().map(StoredJournal::new),
        }
    }
}

impl StoredJournal {
    fn new(journal: &Journal) -> Self {
        Self {
            steps: journal.steps.store(),
            done: journal.done,
            before: journal.before.clone(),
            kind: StoredKind::new(journal.kind),
            previous: journal.previous.clone(),
            kept: journal.kept.clone(),
            backup: journal.backup.clone(),
            backup_index: journal.backup_index,
            keeps_data: journal.keeps_data,
            skips_load: journal.skips_load,
            rollback_to: journal.rollback_to,
            rolls_back_application: journal.rolls_back_application,
            left_out: journal.left_out.store(),
            replicas: journal.replicas.iter().map(|(workload, count)| (workload.store(), *count)).collect(),
            reminders: journal.reminders.clone(),
            first_backup: journal.first_backup.store(),
            application_from: journal.application_from,
            is_atomic: journal.is_atomic,
            temporary: journal.temporary.clone(),
            takes_over: journal.takes_over,
            has_started_hook: false,
        }
    }
}

impl StoredKind {
    fn new(kind: RunKind) -> Self {
        Self {
            repairs: !kind.needs_healthy_cluster(),
            goes_back: kind.is_revert(),
            rescues: kind.works_during_outage(),
            has_moved_volumes: kind.has_moved_volumes(),
            keeps_database: kind.leaves_database(),
        }
    }
}
