//! A revision as a Secret. Later versions of rqchart must be able to read what this writes.

use std::io::{Read as _, Write as _};
use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::objects::ManifestExt as _;
use rqchart_core::plan::{Action, ObjectRef, Step};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::application::HookRecord;
use super::kind::{Revert, RunKind, RunPhase};
use super::{LABEL, Revision};
use crate::connect::kubernetes::manifest;
use crate::error::{Error, Result};

const TYPE: &str = "rqchart.github.io/revision.v1";
const KEY: &str = "revision.json.gz";
/// Kubernetes' limit for a Secret.
const MAX_STORED: usize = 1 << 20;
/// A run adds UIDs, an error and the steps back.
pub(super) const MAX_AT_START: usize = MAX_STORED - (8 << 10);
const MAX_UNPACKED: usize = 32 << 20;

/// What a run needs to go on, also in another process.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_excessive_bools, reason = "each is a stored fact of its own")]
pub(crate) struct Journal {
    pub(crate) steps: Vec<Task>,
    /// How many of them are done.
    pub(crate) done: usize,
    /// The UIDs of the StatefulSets, pods and claims when the next step began. Those with another one have been replaced by it.
    pub(crate) before: Option<Vec<String>>,
    #[serde(flatten)]
    pub(crate) kind: RunKind,
    /// The last working state. Empty if there is none.
    pub(crate) previous: Vec<Value>,
    /// The metadata and pod templates of StatefulSets that are replaced while their pods stay as they are.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) kept: Vec<Value>,
    /// The backup that a step has taken.
    pub(crate) backup: Option<PathBuf>,
    /// The leader's last log index at that backup, if a step loads it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) backup_index: Option<u64>,
    /// Whether the pods still have their data at that load. Otherwise the database may be empty until then.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) keeps_data: bool,
    /// Whether the backup must not be loaded any more: it has been, or the database has newer data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) skips_load: bool,
    /// The revision that a rollback returns to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) rollback_to: Option<u32>,
    /// Whether that rollback is for the application alone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) rolls_back_application: bool,
    /// The objects that going back has skipped, so that they don't hold the workloads back.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) left_out: Vec<LeftOut>,
    /// The numbers of pods that replaced workloads get again, because an autoscaler has set them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) replicas: Vec<(ObjectRef, u32)>,
    /// Why the application may not serve after it has gone back, each with a command.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) reminders: Vec<String>,
    /// The backup to load after the steps. Until it is loaded, each later revision inherits it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) first_backup: Option<FirstBackup>,
    /// The index of the first step of the application. Those steps follow the first backup, and don't undo the database's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) application_from: Option<usize>,
    /// Whether a failure after the first hooks reverts the change.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_atomic: bool,
    /// The temporary Deployments that its steps or those before a revert start.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) temporary: Vec<Value>,
    /// Only e726374 sets it: see [`released`](super::released).
    #[serde(rename = "hasStartedHook", default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) released_has_started_hook: bool,
}

/// An object that hasn't gone back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct LeftOut {
    pub(crate) object: ObjectRef,
    /// It follows "because", and says what to do.
    pub(crate) reason: String,
}

/// How far a deletion has come with its hooks.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct DeletionProgress {
    /// When this attempt began. It tells its hooks from those of earlier ones.
    pub(crate) time: Timestamp,
    /// How many hooks have succeeded, first those of `pre-delete`.
    pub(crate) done: usize,
}

impl DeletionProgress {
    /// See [`Revision::hook_run_id`].
    pub(crate) fn hook_run_id(&self, event: &str) -> String {
        format!("{event} at {}", self.time)
    }
}

/// The scheduled backup that a new release starts from.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct FirstBackup {
    /// Its exact name. The newest backup may be one of the empty database by now.
    pub(crate) name: String,
    /// Whether only the comparison with each node is left.
    pub(crate) is_loaded: bool,
    /// Whether clients were let in. Only the steps of the application are left then, which may change the data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_done: bool,
}

impl FirstBackup {
    pub(crate) fn step_text(&self) -> String {
        format!("Load the backup {}, compare each node with it, and let clients in", self.name)
    }
}

/// A step of a plan, without its shell commands.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Task {
    pub(crate) text: String,
    pub(crate) actions: Vec<Action>,
}

impl From<&Step> for Task {
    fn from(step: &Step) -> Self {
        Self { text: step.text.clone(), actions: step.actions.clone() }
    }
}

impl Journal {
    pub(crate) fn actions(&self) -> impl Iterator<Item = &Action> {
        self.steps.iter().flat_map(|step| &step.actions)
    }

    /// Whether it is a rollback or a revert.
    pub(crate) fn goes_back(&self) -> bool {
        self.kind.is_revert() || self.rollback_to.is_some()
    }

    pub(crate) fn has_left_out(&self, object: &Manifest) -> bool {
        self.left_out.iter().any(|it| object.is_named_by(&it.object))
    }

    /// Returns the actions of the steps that aren't done.
    pub(crate) fn remaining(&self) -> impl Iterator<Item = &Action> {
        self.steps.iter().skip(self.done).flat_map(|step| &step.actions)
    }

    /// Returns how many steps come before those of the application.
    pub(crate) fn database_steps(&self) -> usize {
        self.application_from.unwrap_or(self.steps.len())
    }

    /// Returns how many steps come before the final wait. During an outage, a step without actions stands for it, and deletions can follow.
    pub(crate) fn steps_before_final_wait(&self) -> usize {
        let all = self.database_steps();
        let placeholder = self.steps.iter().take(all).rposition(|step| step.actions.is_empty());
        match placeholder {
            Some(index) if self.kind.works_during_outage() => index + 1,
            _ => all,
        }
    }

    /// Returns the phase that the run has reached. The steps of the application count once the first one has begun.
    pub(crate) fn phase(&self) -> RunPhase {
        let has_begun = self.done > self.database_steps() || self.before.is_some();
        if has_begun { self.next_phase() } else { RunPhase::Database }
    }

    /// Returns the phase of the next step.
    pub(crate) fn next_phase(&self) -> RunPhase {
        if self.application_from.is_none_or(|first| self.done < first) {
            RunPhase::Database
        } else if self.keeps_old_application() {
            RunPhase::FirstHooks
        } else {
            RunPhase::Rollout
        }
    }

    /// Whether the next step leaves the old application as it is.
    pub(super) fn keeps_old_application(&self) -> bool {
        let applies = |step: &Task| step.actions.iter().any(|action| matches!(action, Action::Apply { .. }));
        let first_apply = self.steps.iter().skip(self.database_steps()).position(applies);
        self.has_first_hooks() || first_apply.is_some_and(|index| self.done < self.database_steps() + index)
    }

    /// Whether hooks are left that run before the application.
    pub(crate) fn has_first_hooks(&self) -> bool {
        self.remaining().filter_map(HookRecord::new).any(|hook| hook.event.is_before_application())
    }

    pub(crate) fn previous(&self) -> Vec<Manifest> {
        self.previous.iter().cloned().map(manifest).collect()
    }

    pub(crate) fn temporary(&self) -> Vec<Manifest> {
        self.temporary.iter().cloned().map(manifest).collect()
    }

    /// Skips the deletions that the database has left for its stranded pods.
    pub(crate) fn end_database(&mut self) {
        self.done = self.done.max(self.database_steps());
    }

    /// Records that the database is done, although no step of the application may have begun.
    pub(crate) fn enter_application(&mut self) {
        self.before.get_or_insert_default();
    }

    /// Keeps only those of the remaining steps that change the objects of the application.
    pub(crate) fn skip_hooks_and_waits(&mut self) {
        self.keep_remaining(|action| {
            action.changes_cluster() && !matches!(action, Action::RunHook { .. } | Action::CleanUpHooks { .. })
        });
    }

    /// Removes the remaining steps that only wait. Those of a temporary Deployment stay, because it serves until they end.
    pub(crate) fn skip_waits(&mut self) {
        if !self.remaining().any(|action| matches!(action, Action::StartTemporary { .. })) {
            self.keep_remaining(Action::changes_cluster);
        }
    }

    fn keep_remaining(&mut self, is_needed: impl Fn(&Action) -> bool) {
        let remaining = self.steps.split_off(self.done);
        self.steps.extend(remaining.into_iter().filter(|step| step.actions.iter().any(&is_needed)));
    }

    pub(crate) fn end_step(&mut self) {
        self.done += 1;
        self.before = None;
    }

    /// Replaces the steps by those that lead back to some manifests.
    pub(crate) fn begin_revert(&mut self, kind: Revert, previous: Vec<Manifest>, steps: Vec<Task>) {
        self.kind = RunKind::Revert(kind);
        self.previous = previous.into_iter().map(|manifest| manifest.object).collect();
        self.steps = steps;
        self.done = 0;
        self.before = None;
        self.application_from = None;
        self.left_out.clear();
    }

    /// Returns the first backup, unless clients have it already.
    pub(crate) fn unfinished_first_backup(&self) -> Option<&FirstBackup> {
        self.first_backup.as_ref().filter(|it| !it.is_done)
    }

    /// Whether one of the steps that aren't done loads a backup.
    pub(crate) fn loads_backup(&self) -> bool {
        self.remaining().any(|action| matches!(action, Action::Load { .. }))
    }

    /// Returns the name of the scheduled backup that the release waits for.
    pub(crate) fn awaited_backup(&self) -> Option<&str> {
        self.first_backup.as_ref().filter(|it| !it.is_loaded).map(|it| it.name.as_str())
    }

    /// Returns the backup if a step has yet to load it. It may be the only copy of the data then.
    pub(crate) fn unloaded_backup(&self) -> Option<&PathBuf> {
        self.backup.as_ref().filter(|_| self.loads_backup() && !self.skips_load)
    }
}

pub(crate) fn secret_name(release: &str, number: u32) -> String {
    format!("rqchart.{release}.v{number}")
}

pub(super) fn write(release: &str, revision: &Revision) -> Result<Value> {
    write_within(release, revision, MAX_STORED)
}

pub(super) fn write_within(release: &str, revision: &Revision, limit: usize) -> Result<Value> {
    let text =
        serde_json::to_vec(revision).map_err(|error| Error::refused(format!("cannot store the revision: {error}")))?;
    let mut packer = GzEncoder::new(Vec::new(), Compression::fast());
    let packed = packer.write_all(&text).and_then(|()| packer.finish()).expect("it writes to memory");
    if packed.len() > limit || text.len() > MAX_UNPACKED {
        return Err(Error::refused(
            "the values and manifests don't fit into a Secret of 1 MiB: apply large objects, such as CRDs, by themselves",
        ));
    }
    Ok(json!({
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": { "name": secret_name(release, revision.number), "labels": { LABEL: release } },
        "type": TYPE,
        "data": { KEY: STANDARD.encode(packed) },
    }))
}

pub(super) fn read(secret: &Manifest) -> Result<Revision> {
    if secret.object["type"] != TYPE {
        return Err(Error::refused(format!("Secret/{} has a format that only a newer rqchart can read", secret.name)));
    }
    let unpack = || {
        let (packed, mut text) = (STANDARD.decode(secret.object["data"][KEY].as_str()?).ok()?, Vec::new());
        GzDecoder::new(packed.as_slice()).take(MAX_UNPACKED as u64).read_to_end(&mut text).ok()?;
        serde_json::from_slice(&text).ok().map(complete) // the parser's error can quote a password
    };
    unpack().ok_or_else(|| {
        Error::refused(format!(
            "Secret/{} is damaged, or from a newer rqchart. Without it, you lose only that revision",
            secret.name
        ))
    })
}

/// Adds the facts that released commits have only in the description: an install up to e726374, and the target of a rollback in c343ead.
fn complete(mut revision: Revision) -> Revision {
    revision.is_install |= revision.description == "install";
    if let Some(journal) = revision.journal.as_mut().filter(|journal| journal.rollback_to.is_none()) {
        journal.rollback_to = revision.description.strip_prefix("rollback to ").and_then(|number| number.parse().ok());
    }
    revision
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::observe::revision::RevisionStatus;

    /// Never change this text: clusters have stored such revisions.
    const VERSION_1: &str = r#"{"number":2,"time":"2026-01-02T03:04:05Z","status":"unfinished","description":"change",
        "values":{"replicas":1},"objects":[{"apiVersion":"v1","kind":"Service","metadata":{"name":"a"}}],
        "journal":{"steps":[
            {"text":"Apply","actions":[{"action":"apply","manifests":{"isOld":false}},
                {"action":"wait","condition":{"is":"rolled-out","set":{"kind":"StatefulSet","name":"a"}}}]},
            {"text":"Load","actions":[{"action":"load","backup":{"kind":"StatefulSet","name":"a"},"isSingleNode":true,
                "cluster":{"set":{"kind":"StatefulSet","name":"a"},"pod":"a-0","container":"rqlite","hasScripts":true,"tls":false,
                "authenticates":false}}]}],
        "done":1,"before":["uid"],"repairs":false,"previous":[],"goesBack":false,"backup":"/a.sqlite"}}"#;

    #[test]
    fn version_1_is_read_and_written_unchanged() {
        let revision: Revision = serde_json::from_str(VERSION_1).unwrap();
        assert_eq!((revision.status, revision.objects()[0].name.as_str()), (RevisionStatus::Unfinished, "a"));
        assert_eq!(revision.journal.as_ref().unwrap().unloaded_backup().unwrap().as_os_str(), "/a.sqlite");
        assert_eq!(serde_json::to_value(&revision).unwrap(), VERSION_1.parse::<Value>().unwrap());
        assert_eq!(read(&manifest(write("a", &revision).unwrap())), Ok(revision));
    }

    /// `apply` of that commit was killed while it changed the replicas and the formation. Never change the file.
    #[test]
    fn a_secret_of_commit_c343ead_is_read() {
        let revision = read(&manifest(include_str!("c343ead.json").parse().unwrap())).unwrap();
        assert_eq!((revision.number, revision.status), (2, RevisionStatus::Unfinished));
        assert_eq!(revision.values, json!({ "replicas": 1, "formation": "parallel" }));
        assert_eq!(revision.objects().len(), 6);
        let journal = revision.journal.unwrap();
        assert_eq!((journal.done, journal.steps.len(), journal.previous.len()), (2, 7, 7));
    }

    /// Never change this text either.
    #[test]
    fn the_first_backup_is_read_by_its_name() {
        let text =
            VERSION_1.replace(r#""done":1"#, r#""firstBackup":{"name":"a.db-1.sqlite","isLoaded":false},"done":1"#);
        assert_eq!(serde_json::from_str::<Revision>(&text).unwrap().awaited_backup(), Some("a.db-1.sqlite"));
    }

    #[test]
    fn a_rollback_in_version_1_keeps_its_target() {
        let old = serde_json::from_str(&VERSION_1.replace("change", "rollback to 1")).unwrap();
        assert_eq!(read(&manifest(write("a", &old).unwrap())).unwrap().journal.unwrap().rollback_to, Some(1));
    }

    #[test]
    fn other_formats_and_damage_are_named() {
        let secret = write("a", &serde_json::from_str(VERSION_1).unwrap()).unwrap();
        for (pointer, value, expected) in [
            ("/type", "rqchart.github.io/revision.v2", "only a newer rqchart"),
            ("/data/revision.json.gz", "AAAA", "is damaged"),
        ] {
            let mut secret = secret.clone();
            *secret.pointer_mut(pointer).unwrap() = value.into();
            assert!(read(&manifest(secret)).unwrap_err().to_string().contains(expected));
        }
    }
}
