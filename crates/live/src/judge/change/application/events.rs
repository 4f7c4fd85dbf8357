//! Decides which events of Helm's hooks a run has. That follows from the applied application and the desired one.

use std::collections::BTreeSet;

use rqchart::Manifest;
use rqchart::internal::parts::{Hook, has_application_workload, is_workload, uses};
use rqchart::internal::plan::LAST_APPLIED;
use rqchart::internal::plan::inventory::is_database;
use rqchart::internal::views::{ObjectExt as _, entries};
use rqchart_core::plan::Plan;
use serde_json::Value;

use crate::connect::kubernetes::runs_rqlite;
use crate::connect::sent_object::for_server;
use crate::judge::change::Request;
use crate::observe::revision::application::{Applied, Event, applied_application};
use crate::observe::revision::{Revision, RevisionStatus};

#[derive(Default)]
pub(super) struct Events {
    /// Those of this run.
    pub(super) now: BTreeSet<Event>,
    /// Those that are still due after it.
    pub(super) later: BTreeSet<Event>,
}

/// Returns the version that a run starts from. `checksum` is that of the desired one.
pub(super) fn applied_version(request: &Request<'_>, whole: &Plan, checksum: &str) -> Applied {
    let has_database = request.planner.old.iter().any(runs_rqlite);
    let has_disks = !request.starts_over && !request.facts.found.claims.is_empty();
    let has_data = has_database || has_disks;
    let mut applied = match request.inherited.or(request.facts.history.last()) {
        Some(last) => last.application.applied.clone(),
        // Another tool has applied the release, or nobody.
        None if !has_database || request.sides().changes_application(&whole.objects) => Applied::unknown(),
        None => Applied { checksum: checksum.to_owned(), ..Applied::default() },
    };
    let is_new = !has_database && (!has_disks || request.facts.history.is_empty());
    if installs(request, is_new) {
        let checksum = if is_new { String::new() } else { applied.checksum };
        return Applied { revision: applied.revision, checksum, ..Applied::before_install() };
    }
    // Nothing shows that the migrations of this version have reached this database.
    if (request.inherited.is_some() || !has_data) && !applied.needs_install() {
        applied.due.extend(Event::UPGRADE);
    }
    applied
}

/// Whether a run brings the application's first workload. With a new database, an application of only hooks is installed, too.
fn installs(request: &Request<'_>, is_new_database: bool) -> bool {
    let Request { facts, inherited, .. } = request;
    let has_run_install = |it: &Revision| it.application.hooks.iter().any(|hook| Event::INSTALL.contains(&hook.event));
    let shows_application = |revision: &Revision| {
        let applied = &revision.application.applied;
        let has_workload = || has_application_workload(&[revision.objects(), revision.left_objects()].concat());
        applied.revision == Some(revision.number)
            && !applied.needs_install()
            && (has_run_install(revision) && !is_new_database || has_workload())
    };
    (is_new_database || has_application_workload(&facts.planned))
        && !has_application_workload(&facts.found.objects)
        && !facts.take_over.left.iter().any(|it| is_workload(it) && !is_database(it))
        && !inherited.iter().copied().chain(facts.history.iter().rev()).any(shows_application)
}

pub(super) fn find(request: &Request<'_>, applied: &Applied, is_changed: bool) -> Events {
    let desired = request.desired;
    let mut events = match desired.intent.rollback_to() {
        _ if desired.intent.rollback().is_some_and(|rollback| !rollback.runs_hooks) => Events::default(),
        _ if applied.needs_install() => Events { now: Event::INSTALL.into(), ..Events::default() },
        Some(target) => for_rollback(request, applied, target, is_changed),
        None if is_changed || desired.intent.forces_hooks() || !changed_hook_objects(request).is_empty() => {
            let unfinished_install = applied.due.get(&Event::PostInstall).copied();
            Events { now: Event::UPGRADE.into_iter().chain(unfinished_install).collect(), ..Events::default() }
        }
        None => Events { now: applied.due.clone(), ..Events::default() },
    };
    if request.options.no_hooks {
        events.later.extend(std::mem::take(&mut events.now).into_iter().filter_map(Event::after_skipping));
    }
    for set in [&mut events.now, &mut events.later] {
        set.retain(|event| !Hook::of_event(&desired.hooks, event.name()).is_empty());
    }
    events
}

fn for_rollback(request: &Request<'_>, applied: &Applied, target: u32, is_changed: bool) -> Events {
    let history = &request.facts.history;
    let is_current =
        history.last().is_some_and(|it| it.status == RevisionStatus::Succeeded && request.desired.is_stored_in(it));
    let is_repeated = applied_application(history).is_some_and(|it| it.rollback_to() == Some(target));
    let (left, mut later): (_, BTreeSet<_>) = applied.due.iter().partition(|event| Event::ROLLBACK.contains(event));
    if is_changed {
        // The target keeps the hooks that it has never had.
        let state = history.iter().find(|it| it.number == target).map(|it| &it.application.applied);
        let has_had = |event: &Event| state.is_some_and(|it| it.revision == Some(target) && !it.due.contains(event));
        later.retain(|event| *event == Event::PostInstall);
        later.extend(Event::UPGRADE.into_iter().filter(|event| !has_had(event)));
    }
    Events { now: if is_current || is_repeated { left } else { Event::ROLLBACK.into() }, later }
}

/// Returns the hooks of an upgrade whose objects aren't as their manifests say, as after a failed upgrade.
pub(super) fn changed_hook_objects<'a>(request: &Request<'a>) -> Vec<&'a Manifest> {
    let is_changed = |(hook, live): &&(Manifest, Option<Manifest>)| {
        let stays = !Hook(hook).has_policy("hook-succeeded");
        let is_used = || request.desired.objects.iter().any(|workload| uses(workload, hook));
        let has_upgrade = Event::UPGRADE.iter().any(|event| Hook(hook).has_event(event.name()));
        stays && has_upgrade && live.as_ref().map_or_else(is_used, |live| differs(live, hook))
    };
    request.facts.hook_objects.iter().filter(is_changed).map(|(hook, _)| hook).collect()
}

fn differs(live: &Manifest, hook: &Manifest) -> bool {
    let last_applied = live.annotation(LAST_APPLIED).and_then(|text| text.parse::<Value>().ok());
    let has_other_field =
        |old: Value| entries(&hook.object).iter().any(|(key, new)| key != "metadata" && old[key] != *new);
    // A Job may fill the empty keys, or add some.
    let has_other_value = |(key, value): (&String, &Value)| {
        value.as_str().is_some_and(|text| !text.is_empty() && live.object["data"][key] != text)
    };
    last_applied.is_some_and(has_other_field) || entries(&for_server(hook)["data"]).iter().any(has_other_value)
}
