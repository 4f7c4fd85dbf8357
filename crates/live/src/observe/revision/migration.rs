//! Turns a stored revision of any rqchart into today's [`Revision`], in memory. No other module knows the older formats.
//!
//! A revision doesn't say which rqchart has written it, so each step looks at the keys that it has. A step derives a missing fact
//! or marks it as unknown. If a run saves the revision again, the steps must leave the result as it is.
//!
//! To change the format or a default, write a new key in [`stored`](super::stored), and add a step to [`migrate`] for the
//! revisions without that key. Such a step can also add the values that keep an older default.

mod application;
#[cfg(test)]
mod tests;

use rqchart::Manifest;
use rqchart::internal::parts::take_hooks;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::{Storable, opt_outs};
use rqchart_core::plan::Action;

use super::application::ApplicationRecord;
use super::chart::RevisionChart;
use super::journal::{DeletionProgress, Journal};
use super::kind::{Repair, Revert, RunKind};
use super::stored::{StoredJournal, StoredKind, StoredRevision};
use super::{Presets, Revision};
use crate::connect::kubernetes::manifest;
use application::HookProgress;

/// Whether [`migrate`] reads the revisions before this one.
pub(super) fn needs_earlier(stored: &StoredRevision) -> bool {
    stored.application.is_none()
}

/// Migrates a revision. `earlier` are the migrated revisions before it, the oldest first.
pub(super) fn migrate(mut stored: StoredRevision, earlier: &[Revision]) -> Revision {
    let has_application_record = stored.application.is_some();
    let has_open_defaults = stored.defaults == 0;
    let hook_progress = HookProgress {
        pending: stored.pending_hooks.take(),
        has_started_hook: stored.journal.as_ref().is_some_and(|journal| journal.has_started_hook),
    };

    let mut revision = load(stored);
    read_description(&mut revision);
    separate_hooks(&mut revision);
    add_api_groups(&mut revision);
    add_path_prefix(&mut revision);
    if has_open_defaults {
        keep_open_defaults(&mut revision);
    }
    if !has_application_record {
        revision.application = application::derive(&revision, &hook_progress, earlier);
    }
    revision
}

/// Takes the facts that some revisions have only in their description: an install, and the target of a rollback.
fn read_description(revision: &mut Revision) {
    revision.is_install |= revision.description == "install";
    if let Some(journal) = revision.journal.as_mut().filter(|journal| journal.rollback_to.is_none()) {
        journal.rollback_to = revision.description.strip_prefix("rollback to ").and_then(|number| number.parse().ok());
    }
}

/// Adds the values with which it renders the same under the safe defaults. Its preset `production` had no users.
fn keep_open_defaults(revision: &mut Revision) {
    if revision.values.is_object() {
        opt_outs::add_all(&mut revision.values, &revision.objects.iter().chain(&revision.hooks).collect::<Vec<_>>());
    }
    if let Presets::Known(names) = &mut revision.presets {
        for name in names.iter_mut().filter(|name| name.trim_end_matches(".yaml") == "production") {
            "three-nodes".clone_into(name);
        }
    }
}

/// Names the folders of local volumes, if the values have left them to a default.
fn add_path_prefix(revision: &mut Revision) {
    let volumes = revision.values.pointer_mut("/storage/localVolumes");
    if let Some(volumes) = volumes.filter(|it| it.is_object() && it["pathPrefix"].is_null()) {
        volumes["pathPrefix"] = "/tmp/pv".into();
    }
}

/// Takes the hooks out of `objects`. They are there if the run has applied them like all other objects.
fn separate_hooks(revision: &mut Revision) {
    let mut objects: Vec<_> = revision.objects.drain(..).map(manifest).collect();
    revision.inert_hooks = take_hooks(&mut objects).into_iter().map(|hook| hook.object).collect();
    revision.objects = objects.into_iter().map(|manifest| manifest.object).collect();
}

/// Adds the API group to each custom resource that a journal deletes and names only by its kind. The new manifests may have
/// that kind from another group.
fn add_api_groups(revision: &mut Revision) {
    let Some(journal) = &mut revision.journal else { return };
    let previous: Vec<_> = journal.previous().iter().map(Manifest::reference).collect();
    for action in journal.steps.iter_mut().flat_map(|step| &mut step.actions) {
        let Action::Delete { objects, .. } = action else { continue };
        for object in objects.iter_mut().filter(|object| object.group.is_none()) {
            let known = previous.iter().find(|it| {
                (&it.kind, &it.name) == (&object.kind, &object.name) && it.group_kind().is(object.group_kind())
            });
            object.group = known.and_then(|it| it.group.clone());
        }
    }
}

/// Converts the keys that a revision has.
fn load(stored: StoredRevision) -> Revision {
    Revision {
        number: stored.number,
        time: stored.time,
        status: Storable::load(stored.status),
        description: stored.description,
        is_install: stored.is_install,
        failure: stored.failure,
        stranded_pods: stored.stranded_pods,
        values: stored.values,
        presets: stored.presets.map_or(Presets::Unknown, Presets::Known),
        objects: stored.objects,
        hooks: stored.hooks,
        inert_hooks: Vec::new(),
        application: stored.application.map_or_default(ApplicationRecord::load),
        deletion: stored.deletion.map(|it| DeletionProgress { time: it.time, done: it.done }),
        chart: RevisionChart::new(Storable::load(stored.chart)),
        inherited: Storable::load(stored.inherited),
        journal: stored.journal.map(load_journal),
        copied_from: None,
        reminders: Vec::new(),
    }
}

fn load_journal(stored: StoredJournal) -> Journal {
    Journal {
        steps: Storable::load(stored.steps),
        done: stored.done,
        before: stored.before,
        kind: load_kind(&stored.kind),
        previous: stored.previous,
        kept: stored.kept,
        backup: stored.backup,
        backup_index: stored.backup_index,
        keeps_data: stored.keeps_data,
        skips_load: stored.skips_load,
        rollback_to: stored.rollback_to,
        rolls_back_application: stored.rolls_back_application,
        left_out: Storable::load(stored.left_out),
        replicas: stored.replicas.into_iter().map(|(workload, count)| (Storable::load(workload), count)).collect(),
        reminders: stored.reminders,
        first_backup: Storable::load(stored.first_backup),
        application_from: stored.application_from,
        is_atomic: stored.is_atomic,
        temporary: stored.temporary,
        takes_over: stored.takes_over,
    }
}

fn load_kind(stored: &StoredKind) -> RunKind {
    match stored {
        StoredKind { goes_back: true, keeps_database: true, .. } => RunKind::Revert(Revert::Application),
        StoredKind { goes_back: true, rescues: true, .. } => RunKind::Revert(Revert::DuringOutage),
        StoredKind { goes_back: true, .. } => RunKind::Revert(Revert::Release),
        StoredKind { keeps_database: true, .. } => RunKind::Application,
        StoredKind { has_moved_volumes: true, .. } => RunKind::Repair(Repair::MovedVolumes),
        StoredKind { rescues: true, .. } => RunKind::Repair(Repair::DuringOutage),
        StoredKind { repairs: true, .. } => RunKind::Repair(Repair::Pods),
        StoredKind { .. } => RunKind::Change,
    }
}
