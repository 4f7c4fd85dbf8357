//! Decides what one run of `apply` does. [`decide`] is the only place where a plan is changed.

pub(crate) mod application;
pub(crate) mod backups;
mod decision;
mod desired;
pub(crate) mod differences;
mod dropped_chart;
mod during_outage;
pub(crate) mod during_repair;
pub(crate) mod facts;
pub(crate) mod ids;
pub(crate) mod more_memory;
mod obstacle;
mod options;
pub(crate) mod others;
mod outdated_pods;
mod put_back;
pub(crate) mod reinstall;
pub(crate) mod resume;
pub(crate) mod revert;
pub(crate) mod volume_sizes;

use rqchart::internal::parts::ApplicationChange;
use rqchart::plan::{Options, plan_direct, plan_with};
use rqchart::{Manifest, Target};
use rqchart_core::plan::{ConsequenceKind, Plan, Source, Sources};
use rqchart_core::release::KubeVersion;

use crate::connect::kubernetes::{of_kind, reference};
use crate::error::{Error, Result};
use crate::judge::problems::neighbours::foreign_address;
use crate::observe::inventory::Inventory;
use crate::observe::revision::{FirstBackup, Revision, RevisionStatus, last_success};
use application::DueHooks;
use differences::BROKEN;
use facts::{Facts, Start};

pub use decision::Change;
pub use desired::Desired;
pub use obstacle::Obstacle;
pub use options::ApplyOptions;
pub use resume::Unfinished;

/// Fails if the manifests are for another namespace, or an interrupted run must be finished first.
pub(crate) fn check_request(desired: &Desired, namespace: &str, history: &[Revision]) -> Result<()> {
    let sets = of_kind(&desired.objects, "StatefulSet");
    if let Some(other) = sets.iter().filter_map(|set| set.namespace.as_deref()).find(|it| *it != namespace) {
        return Err(Error::refused(format!("the manifests are for the namespace {other}, and not for {namespace}")));
    }
    let Some(Unfinished { revision, release, .. }) = Unfinished::find(history, desired) else { return Ok(()) };
    Err(Error::conflict(format!("revision {revision} of {release} was interrupted, and must be finished first")))
}

/// Returns the steps, warnings and refusals of a run. The preflight checks add only what the cluster says about these steps.
pub(crate) fn decide(desired: &Desired, options: &ApplyOptions, mut facts: Facts) -> Result<Change> {
    let changes = plan_direct(&facts.found.objects, &facts.planned, facts.version).objects;
    let (leftovers, reason) = reinstall::take_leftovers(&mut facts, &changes)?;
    let Facts { mut found, mut kept, mut warnings, planned, history, commands, version, .. } = facts;
    // An install that starts over knows that its PVCs are empty. The plan would warn of their data.
    let claims = if leftovers.is_empty() { Vec::new() } else { std::mem::take(&mut found.claims) };
    // Another tool runs the hooks itself.
    let hooks = if found.owner.is_some() { desired.hooks.as_slice() } else { &[] };
    let plan = plan(&found, facts.storage.clone(), (&[&planned, hooks].concat(), &desired.source), version);
    let old = [found.all(), facts.storage.clone().unwrap_or_default()].concat();
    found.claims.extend(claims);
    if !leftovers.is_empty() {
        let names = leftovers.iter().map(reference).collect::<Vec<_>>().join(", ");
        warnings.push(format!("{reason}, so there is no data. The install starts over, and first deletes {names}"));
        kept.clear();
    }
    let mut change = Change {
        plan,
        owner: found.owner.clone(),
        obstacles: Vec::new(),
        warnings,
        desired: desired.clone(),
        options: options.clone(),
        history,
        found,
        leftovers,
        kept,
        repairs: false,
        works_during_outage: false,
        has_moved_volumes: false,
        first_backup: None,
        application_steps: 0,
        pending_hooks: None,
    };
    if change.owner.is_some() {
        return Ok(change); // its steps are for that tool
    }
    let (plan, warnings, found, history) = (&mut change.plan, &mut change.warnings, &change.found, &change.history);
    for other in plan.consequences.iter().filter(|it| it.id == ConsequenceKind::OtherManager) {
        warnings.push(format!("{}: {}", other.object.as_deref().unwrap_or_default(), other.message));
    }

    // The objects that wait for hooks leave the plan, and return after the steps of the database.
    let sides = ApplicationChange { old: &old, new: &planned, hooks: &desired.hooks };
    let due = DueHooks::find(desired, history, sides, plan);
    warnings.extend(due.as_ref().filter(|_| !options.no_hooks).and_then(|due| due.pause_warning(sides, plan)));
    let mut later = due.as_ref().map(|due| due.steps(sides, options)).unwrap_or_default();
    later.awaited = application::awaited(&desired.objects, history, &plan.objects, options);
    let direct = Options { is_direct: true, has_all_classes: facts.storage.is_some() };
    let held =
        sides.hold_back(plan, &mut later, &|old, new| plan_with(old, new, version, direct, |_| Sources::default()));

    // The steps of the database.
    let puts_back = change.leftovers.is_empty() && put_back::only_puts_back(plan, found, history, &planned);
    if puts_back {
        put_back::simplify(plan, &planned, version);
        plan.leave_out(&held);
    }
    let helps = puts_back || during_outage::is_possible(plan, found, &change.kept);
    change.has_moved_volumes =
        !helps && facts.start == Some(Start::MovedVolumes) && during_outage::only_restarts(plan, found);
    change.works_during_outage = helps || change.has_moved_volumes;
    let is_broken = plan.consequences.iter().any(|it| BROKEN.contains(&it.id));
    change.repairs = change.works_during_outage || is_broken;
    if change.works_during_outage {
        during_outage::shorten(plan, change.has_moved_volumes);
    } else if !change.repairs {
        outdated_pods::add_restarts(plan, facts.outdated_files, &planned);
    }
    let awaited = history.last().and_then(Revision::awaited_backup);
    let data = facts.data.filter(|_| change.leftovers.is_empty() && backups::may_have_writes(found));
    let first_backup = backups::first_backup((awaited, data), &desired.objects, options, &commands);
    if let Ok(Some(backup)) = &first_backup {
        backups::add_load(plan, backup);
    }

    // The steps of the application. A repair has none.
    let has_hooks = application::has_hooks(&later);
    let is_repair = first_backup == Ok(None)
        && (is_broken || change.has_moved_volumes || puts_back && application::changes_database(&plan.objects));
    if !is_repair {
        change.application_steps = later.add_to(plan);
    } else if has_hooks {
        warnings.push(application::waiting_warning("this is a repair", &held));
    }
    let are_left = has_hooks || planned.iter().any(Manifest::is_paused);
    change.pending_hooks = due.and_then(|due| due.into_pending(are_left, options));
    if !desired.hooks.is_empty() {
        plan.objects
            .extend(sides.hook_changes(&last_success(history).map(|it| it.objects_and_hooks().1).unwrap_or_default()));
    }

    // The warnings.
    if let Some(reason) = found.closed.filter(|_| first_backup == Ok(None) && !options.keep_clients_away) {
        warnings.push(backups::opening_warning(reason, &commands));
    }
    if facts.start == Some(Start::MovedVolumes) && !change.works_during_outage {
        let recover = commands.rqchart("recover", "");
        warnings.push(format!("the volumes come from another release, so this change can't succeed before: {recover}"));
    }
    warnings.extend(dropped_chart::warning(history, desired, &Target::new(&desired.release, &facts.namespace)));
    let address = facts.foreign_address.map(|address| foreign_address(&commands, &address));
    warnings.extend(address.map(|problem| format!("{}. To correct it: {}", problem.message, problem.next)));
    let unloaded = backups::unloaded_backup(history).zip(facts.data);
    let unloaded = unloaded.map(|(backup, data)| backups::check_unloaded(backup, data, &commands)).transpose();
    warnings.extend(unloaded.clone().ok().flatten());

    add_refusals(&mut change, unloaded.err(), first_backup);
    Ok(change)
}

/// Adds the obstacles of the plan and of its backups. `unloaded` is about a backup that a failed run has left.
fn add_refusals(change: &mut Change, unloaded: Option<Obstacle>, first_backup: Result<Option<FirstBackup>, Obstacle>) {
    // If the last run has left the release broken, it needs no extra consent to correct that.
    let follows_failure = change
        .history
        .last()
        .is_some_and(|it| matches!(it.status, RevisionStatus::Failed | RevisionStatus::Unfinished));
    let mut obstacles = obstacle::find(&change.plan, !change.works_during_outage && !follows_failure);
    obstacles.extend(unloaded.into_iter().chain(first_backup.clone().err()));
    change.first_backup = first_backup.unwrap_or_default();
    let new_cluster = change.first_backup.as_ref().filter(|_| change.is_install());
    obstacles.extend(new_cluster.and_then(|backup| backups::lost_upload(&change.desired.objects, backup)));
    change.refuse(obstacles);
}

/// Plans the way from the live objects to new ones. `storage` is as in [`Facts`].
pub(crate) fn plan(
    found: &Inventory,
    storage: Option<Vec<Manifest>>,
    (new, source): (&[Manifest], &Source),
    version: KubeVersion,
) -> Plan {
    let options = Options { is_direct: found.owner.is_none(), has_all_classes: storage.is_some() };
    let old = [found.all(), storage.unwrap_or_default()].concat();
    let source = if options.is_direct { &Source::Unknown } else { source };
    plan_with(&old, new, version, options, |_| Sources { old: Source::Unknown, new: source.clone() })
}
