//! The revisions of a release, each in a Secret. docs/apply.md has the format.

pub(crate) mod application;
pub(crate) mod application_chart;
pub(crate) mod chart;
mod copied;
mod inherited;
mod journal;
mod kind;
mod migration;
mod secret;
mod storage;
mod stored;
pub(crate) mod versions;
pub(crate) mod way_back;

use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::parts::Hook;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::settings::DnsLabel;
use serde::Serialize;
use serde_json::Value;

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{Api, manifest, runs_rqlite};
use crate::connect::release::Release;
use crate::error::{Error, Result};
use application::{ApplicationRecord, applied_application};
pub(crate) use chart::{OwnChart, RevisionChart};
pub(crate) use inherited::{Inherited, began_with_install, recent_failures};
pub(crate) use journal::{DeletionProgress, FirstBackup, Journal, LeftOut, Task};
pub(crate) use kind::{Repair, Revert, RunKind, RunPhase};
pub(crate) use rqchart::internal::ownership::REVISION_OF as LABEL;
pub(crate) use secret::{is_part, secret_name};
pub(crate) use storage::{save, surplus};

pub(crate) const PRE_DELETE: &str = "pre-delete";

/// One run of `apply` or `rollback` that has changed a release. `Debug` doesn't show its values.
#[derive(Clone, PartialEq)]
#[non_exhaustive]
pub struct Revision {
    /// It counts from 1.
    pub number: u32,
    /// When it began.
    pub time: Timestamp,
    /// How it has ended.
    pub status: RevisionStatus,
    /// What it does: `install`, `change` or `rollback to 3`.
    pub description: String,
    /// Whether the release had no database before it.
    pub is_install: bool,
    /// Why it has failed.
    pub failure: Option<String>,
    /// A sentence for each problem of the database at its end: see [`accept_stranded_pods`](crate::ApplyOptions::accept_stranded_pods).
    pub stranded_pods: Vec<String>,
    /// The values that the user has given, with any passwords among them.
    pub values: Value,
    pub(crate) presets: Presets,
    /// Its manifests, without hooks.
    pub(crate) objects: Vec<Value>,
    /// The hooks that run at their events.
    pub(crate) hooks: Vec<Value>,
    /// The hooks that it has applied as ordinary objects. No event runs them.
    pub(crate) inert_hooks: Vec<Value>,
    pub(crate) application: ApplicationRecord,
    /// It is set while the release is being deleted.
    pub(crate) deletion: Option<DeletionProgress>,
    pub(crate) chart: RevisionChart,
    pub(crate) inherited: Option<Inherited>,
    /// The work that is left, unless it has succeeded.
    pub(crate) journal: Option<Journal>,
    /// The namespace that it was made in, if its Secret was copied from there: see [`copied`].
    pub(crate) copied_from: Option<String>,
    /// See [`Journal::reminders`]. Only the revision that a run returns has them.
    pub(crate) reminders: Vec<String>,
}

/// The examples that `--preset` has put into some values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Presets {
    /// Their names.
    Known(Vec<String>),
    /// The program hasn't recorded them, so the values may contain any.
    Unknown,
}

impl Presets {
    /// Whether both are known, and differ.
    pub(crate) fn contradicts(&self, other: &Self) -> bool {
        matches!((self, other), (Self::Known(one), Self::Known(other)) if one != other)
    }
}

/// A Job or a pod of a run or of a deletion that has no result yet.
pub(crate) struct OpenHook {
    pub(crate) manifest: Manifest,
    pub(crate) event: &'static str,
    pub(crate) run_id: String,
}

/// How a [`Revision`] has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum RevisionStatus {
    /// It is running, or was interrupted.
    Unfinished,
    /// All its steps have succeeded.
    Succeeded,
    /// It has failed, and the release is back in its earlier state.
    Reverted,
    /// It has failed, and the release is half changed.
    Failed,
}

impl std::fmt::Debug for Revision {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Revision").field("number", &self.number).field("status", &self.status).finish_non_exhaustive()
    }
}

impl Revision {
    /// Returns the manifests that it has applied.
    pub fn objects(&self) -> Vec<Manifest> {
        self.applied().cloned().map(manifest).collect()
    }

    /// Returns the same as JSON.
    pub(crate) fn applied(&self) -> impl Iterator<Item = &Value> {
        self.objects.iter().chain(&self.inert_hooks)
    }

    /// Returns the manifests of its Helm hooks.
    pub fn hooks(&self) -> Vec<Manifest> {
        self.hooks.iter().cloned().map(manifest).collect()
    }

    /// Returns its ordinary objects and all its hooks, also the inert ones.
    pub(crate) fn objects_and_hooks(&self) -> (Vec<Manifest>, Vec<Manifest>) {
        let hooks = self.inert_hooks.iter().chain(&self.hooks);
        (self.objects.iter().cloned().map(manifest).collect(), hooks.cloned().map(manifest).collect())
    }

    /// Returns the objects and hooks that it has got as manifests.
    pub(crate) fn prerendered(&self) -> Vec<Manifest> {
        self.objects().into_iter().chain(self.hooks()).filter(Manifest::is_prerendered).collect()
    }

    /// Returns the name and the version of its chart, as Helm writes them: `shop-1.2.0`.
    pub fn chart_label(&self) -> Option<String> {
        let built_in = || self.objects().iter().find(|it| runs_rqlite(it))?.label("helm.sh/chart").map(str::to_owned);
        self.chart.own().map(|chart| format!("{}-{}", chart.name, chart.version)).or_else(built_in)
    }

    /// Returns where its own chart came from, if that was recorded: a path, or an address in a registry with its digest.
    pub fn chart_source(&self) -> Option<&str> {
        self.chart.own()?.source.as_deref()
    }

    /// Returns whether it has a chart other than the built-in one.
    pub fn has_own_chart(&self) -> bool {
        self.chart.own().is_some()
    }

    /// Returns its [`values`](Self::values) without those that only the `values.yaml` of its chart has set.
    pub fn given_values(&self) -> Value {
        self.chart.own().map_or_else(|| self.values.clone(), |chart| chart.without_defaults(&self.values, |_| true))
    }

    /// Returns the names of the presets among its values.
    #[doc(hidden)]
    pub fn presets(&self) -> &Presets {
        &self.presets
    }

    /// Returns why the application may not serve after a rollback, each with a command.
    #[doc(hidden)]
    pub fn reminders(&self) -> &[String] {
        &self.reminders
    }

    /// Returns the target of a rollback that hasn't succeeded.
    pub(crate) fn rollback_to(&self) -> Option<u32> {
        self.journal.as_ref()?.rollback_to
    }

    pub(crate) fn has_finished_database(&self) -> bool {
        let is_past = |journal: &Journal| journal.phase().is_application() || journal.kind.reverts_only_application();
        let has_succeeded = self.status == RevisionStatus::Succeeded && !self.is_inherited();
        has_succeeded || self.journal.as_ref().is_some_and(is_past)
    }

    /// Whether it is unfinished, and its remaining steps still lead to its manifests.
    pub(crate) fn will_resume(&self) -> bool {
        self.status == RevisionStatus::Unfinished && self.journal.iter().all(|it| !it.kind.is_revert())
    }

    /// Whether it is unfinished, and only steps of the application are left.
    pub(crate) fn is_at_application(&self) -> bool {
        self.status == RevisionStatus::Unfinished && self.journal.as_ref().is_some_and(|it| it.phase().is_application())
    }

    /// Returns the hook that may run, or may still start.
    pub(crate) fn open_hook(&self) -> Option<OpenHook> {
        let hooks = self.hooks();
        if let Some(index) = self.application.open_hook() {
            let record = &self.application.hooks[index];
            let manifest = record.find(&hooks).filter(|hook| Hook(hook).runs())?.clone();
            let event = record.event.name();
            return Some(OpenHook { manifest, event, run_id: self.hook_run_id(event) });
        }
        let progress = self.deletion.as_ref()?;
        let hook = Hook::of_event(&hooks, PRE_DELETE).into_iter().nth(progress.done).filter(|hook| hook.runs())?;
        Some(OpenHook { manifest: hook.0.clone(), event: PRE_DELETE, run_id: progress.hook_run_id(PRE_DELETE) })
    }

    /// Returns the value of the annotation that tells its hooks of an event from those of all other runs.
    pub(crate) fn hook_run_id(&self, event: &str) -> String {
        format!("{event} of revision {} at {}", self.number, self.time)
    }

    pub(crate) fn awaited_backup(&self) -> Option<&str> {
        self.journal.as_ref()?.awaited_backup()
    }
}

pub(crate) fn next_number(history: &[Revision]) -> u32 {
    history.last().map_or(1, |last| last.number.saturating_add(1))
}

/// Returns the newest revision that has succeeded.
pub(crate) fn last_success(history: &[Revision]) -> Option<&Revision> {
    history.iter().rfind(|revision| revision.status == RevisionStatus::Succeeded)
}

/// Returns the newest revision whose database has worked. Its application may have failed.
pub(crate) fn last_working_database(history: &[Revision]) -> Option<&Revision> {
    let has_found_it_broken = |it: &Revision| it.application.leaves_database && !it.stranded_pods.is_empty();
    history.iter().rfind(|revision| revision.has_finished_database() && !has_found_it_broken(revision))
}

/// Returns the newest hook that may run or may still start, with the number of its revision.
pub(crate) fn last_open_hook(history: &[Revision]) -> Option<(u32, Manifest)> {
    history.iter().rev().find_map(|revision| Some((revision.number, revision.open_hook()?.manifest)))
}

/// Returns the revision that a rollback has yet to reach.
pub(crate) fn rollback_target(history: &[Revision]) -> Option<u32> {
    recent_failures(history).find_map(Revision::rollback_to)
}

/// Returns the objects that the last success and the runs after it have applied. Some of them have no label.
pub(crate) fn applied_by(history: &[Revision]) -> Vec<Manifest> {
    let temporary = |revision: &Revision| revision.journal.as_ref().map_or_default(Journal::temporary);
    applied_revisions(history).flat_map(|revision| [revision.objects(), temporary(revision)]).flatten().collect()
}

/// Returns the last success, and the later revisions that weren't reverted.
pub(crate) fn applied_revisions(history: &[Revision]) -> impl DoubleEndedIterator<Item = &Revision> {
    let first = last_success(history).map_or(0, |revision| revision.number);
    let first = applied_application(history).map_or(first, |revision| first.min(revision.number));
    history.iter().filter(move |revision| revision.number >= first && revision.status != RevisionStatus::Reverted)
}

/// The migrated revisions of one release.
struct History {
    /// The oldest comes first.
    revisions: Vec<Revision>,
    /// Why some Secrets can't be read.
    unreadable: Vec<Error>,
}

impl History {
    /// Unpacks all revisions among the Secrets of one release.
    fn read<'a>(secrets: impl IntoIterator<Item = &'a Manifest>, adapt: fn(Revision, &Manifest) -> Revision) -> Self {
        let mut history = Self { revisions: Vec::new(), unreadable: Vec::new() };
        let (parts, secrets): (Vec<_>, Vec<_>) = secrets.into_iter().partition(|it| secret::is_part(it));
        let mut unpacked = Vec::new();
        for secret in secrets {
            match secret::read(secret, &parts) {
                Ok(stored) => unpacked.push((stored, secret)),
                Err(error) => history.unreadable.push(error),
            }
        }
        unpacked.sort_by_key(|(stored, _)| stored.number);
        for (stored, secret) in unpacked {
            let revision = migration::migrate(stored, &history.revisions);
            history.revisions.push(adapt(revision, secret));
        }
        history.revisions.pop_if(|newest| is_left_over(newest));
        history
    }

    /// Returns the revisions, unless one is unreadable.
    fn complete(self) -> Result<Vec<Revision>> {
        self.unreadable.into_iter().next().map_or(Ok(self.revisions), Err)
    }
}

/// Unpacks the revisions among the Secrets of one release on demand, the newest first. A damaged one is `None`.
pub(crate) fn newest_first<'a>(
    secrets: impl IntoIterator<Item = &'a Manifest>,
) -> impl Iterator<Item = Option<Revision>> {
    let (parts, mut secrets): (Vec<_>, Vec<_>) = secrets.into_iter().partition(|it| secret::is_part(it));
    secrets.sort_by_key(|it| secret::number(it));
    let count = secrets.len();
    let read = move |index: usize| {
        let stored = secret::read(secrets[index], &parts).ok()?;
        let needed = if migration::needs_earlier(&stored) { &secrets[..index] } else { &[] };
        let earlier = History::read(needed.iter().chain(&parts).copied(), copied::relocate).revisions;
        Some(copied::relocate(migration::migrate(stored, &earlier), secrets[index]))
    };
    let mut revisions = (0..count).rev().map(read).peekable();
    revisions.next_if(|newest| newest.as_ref().is_some_and(is_left_over));
    revisions
}

/// Whether the newest revision doesn't count, because the run that has stored it was interrupted before it changed anything.
fn is_left_over(newest: &Revision) -> bool {
    newest.is_inherited()
}

/// Returns the newest revision among the Secrets of one release, unless it is damaged.
pub(crate) fn newest<'a>(secrets: impl IntoIterator<Item = &'a Manifest>) -> Option<Revision> {
    newest_first(secrets).next().flatten()
}

/// Returns the revision that a release should be like, among its Secrets. `None` while it is half changed.
pub(crate) fn settled(secrets: &[Manifest]) -> Option<Revision> {
    let mut revisions = newest_first(secrets).map_while(std::convert::identity);
    revisions.find(|it| it.status != RevisionStatus::Reverted).filter(|it| it.status == RevisionStatus::Succeeded)
}

/// Returns the revisions among the Secrets of one release, the oldest first, without damaged ones.
pub(crate) fn readable(secrets: &[&Manifest]) -> Vec<Revision> {
    History::read(secrets.iter().copied(), copied::relocate).revisions
}

/// Returns for each copied revision among the Secrets of one release the namespace of its original, and the objects that it names.
pub(crate) fn originals(secrets: &[&Manifest]) -> Vec<(String, Vec<Manifest>)> {
    let with_origin =
        |revision, secret: &Manifest| Revision { copied_from: copied::origin(&revision, secret), ..revision };
    let revisions = History::read(secrets.iter().copied(), with_origin).revisions;
    revisions.iter().filter_map(|it| Some((it.copied_from.clone()?, it.objects()))).collect()
}

pub(super) async fn secrets_of(api: &Api, release: &str) -> Result<Vec<Manifest>> {
    api.all::<Secret>().list_large(&format!("{LABEL}={release}")).await
}

impl Release {
    pub(crate) async fn revision_secrets(&self) -> Result<Vec<Manifest>> {
        secrets_of(&self.api, self.name()).await
    }
}

impl Cluster {
    /// Returns the revisions of a release, the oldest first. A release that another tool has installed has none.
    ///
    /// # Errors
    /// If Secrets can't be listed, or a revision is damaged or comes from a newer rqchart.
    pub async fn history(&self, release: &str) -> Result<Vec<Revision>> {
        History::read(&self.revision_secrets(release).await?, |revision, _| revision).complete()
    }

    /// Returns the revisions to act on. Those that were copied from another namespace name only objects of this one.
    pub(crate) async fn own_history(&self, release: &str) -> Result<Vec<Revision>> {
        History::read(&self.revision_secrets(release).await?, copied::relocate).complete()
    }

    pub(crate) async fn revision_secrets(&self, release: &str) -> Result<Vec<Manifest>> {
        if DnsLabel::new(release).is_none() {
            return Err(Error::refused(format!("{release:?} can't be the name of a release")));
        }
        secrets_of(&self.api, release).await
    }
}

#[cfg(test)]
pub(crate) fn examples(statuses: &[RevisionStatus]) -> Vec<Revision> {
    let revision = |(number, status): (u32, &RevisionStatus)| Revision {
        reminders: Vec::new(),
        number,
        time: Timestamp::UNIX_EPOCH,
        status: *status,
        description: "change".to_owned(),
        is_install: false,
        failure: None,
        stranded_pods: Vec::new(),
        values: Value::Null,
        presets: Presets::Unknown,
        objects: Vec::new(),
        hooks: Vec::new(),
        application: ApplicationRecord::default(),
        inert_hooks: Vec::new(),
        deletion: None,
        chart: RevisionChart::BuiltInOrUnknown,
        inherited: None,
        journal: None,
        copied_from: None,
    };
    (1..).zip(statuses).map(revision).collect()
}

#[cfg(test)]
mod tests {
    use super::RevisionStatus::{Reverted, Succeeded};
    use super::*;

    fn secrets(revisions: &[Revision]) -> Vec<Manifest> {
        revisions.iter().map(|revision| manifest(secret::write("a", revision).unwrap().secret)).collect()
    }

    fn numbers(secrets: &[Manifest]) -> Vec<Option<u32>> {
        newest_first(secrets).map(|revision| Some(revision?.number)).collect()
    }

    #[test]
    fn the_newest_revision_has_the_highest_number_and_not_the_last_name() {
        let mut secrets = secrets(&examples(&[[Succeeded; 9].as_slice(), &[Reverted]].concat()));
        secrets.sort_by(|one, other| one.name.cmp(&other.name));
        assert_eq!((newest(&secrets).unwrap().number, settled(&secrets).unwrap().number), (10, 9));
    }

    #[test]
    fn an_older_revision_never_stands_in_for_a_damaged_one() {
        let mut secrets = secrets(&examples(&[Succeeded, Succeeded, Reverted]));
        secrets[1].object["data"] = Value::Null;
        assert_eq!(numbers(&secrets), [Some(3), None, Some(1)]);
        assert_eq!((settled(&secrets), newest(&secrets[..2])), (None, None));
    }

    #[test]
    fn an_inherited_revision_counts_only_if_another_follows_it() {
        let mut revisions = examples(&[Succeeded; 3]);
        revisions[1].inherited = Some(Inherited { namespace: "default".to_owned(), left: Vec::new() });
        let secrets = secrets(&revisions);
        assert_eq!(numbers(&secrets), [Some(3), Some(2), Some(1)]);
        assert_eq!(numbers(&secrets[..2]), [Some(1)]);
    }
}
