//! Decides what one run of `apply` does. Only this module changes a plan, and [`decide`] is its table of contents.

pub(crate) mod application;
mod application_only;
pub(crate) mod backups;
mod chart;
mod course;
mod database;
mod decision;
mod desired;
pub(crate) mod differences;
mod during_outage;
pub(crate) mod during_repair;
pub(crate) mod facts;
mod first_sql;
mod going_back;
pub(crate) mod ids;
mod inherited;
pub(crate) mod intent;
mod kept_sizes;
mod losses;
pub(crate) mod more_memory;
mod new_secrets;
mod obstacle;
pub(crate) mod older_pods;
mod options;
pub(crate) mod others;
mod outdated_pods;
mod passwords;
mod planner;
mod prerendered;
mod put_back;
pub(crate) mod reinstall;
pub(crate) mod resume;
pub(crate) mod revert;
mod take_over;
pub(crate) mod volume_sizes;
mod warnings;

use rqchart::internal::parts::ApplicationChange;
use rqchart::internal::plan::{Options, plan_with};
use rqchart_core::plan::{ConsequenceKind, ObjectRef, Plan, Source, Sources};

use crate::connect::kubernetes::of_kind;
use crate::error::{Error, Result};
use crate::observe::revision::application::applied_application;
use crate::observe::revision::{FirstBackup, Revision, RevisionStatus, next_number};
use application::ApplicationPart;
use facts::Facts;
use planner::Planner;

pub use crate::error::Obstacle;
pub use decision::Change;
pub use desired::Desired;
pub(crate) use going_back::{revision_after_revert, values_with_application_of};
pub(crate) use kept_sizes::keep_sizes;
pub use options::ApplyOptions;
pub use resume::Unfinished;

/// Fails if the manifests are for another namespace, or an interrupted run must be finished first.
pub(crate) fn check_request(desired: &Desired, namespace: &str, history: &[Revision]) -> Result<()> {
    let mut sets = of_kind(&desired.objects, "StatefulSet");
    sets.retain(|set| !set.is_prerendered());
    if let Some(other) = sets.iter().filter_map(|set| set.namespace.as_deref()).find(|it| *it != namespace) {
        return Err(Error::refused(format!("the manifests are for the namespace {other}, and not for {namespace}")));
    }
    if history.last().is_some_and(Revision::is_at_application) {
        return Ok(());
    }
    let Some(Unfinished { revision, release, .. }) = Unfinished::find(history, desired) else { return Ok(()) };
    Err(Error::conflict(format!("revision {revision} of {release} was interrupted, and must be finished first")))
}

/// Returns the steps, warnings and refusals of a run. The preflight checks add only what the cluster says about these steps.
pub(crate) fn decide(desired: &Desired, options: &ApplyOptions, mut facts: Facts) -> Result<Change> {
    let leftovers = reinstall::start_over(&mut facts)?;
    let chart = chart::change(&facts.history, desired);
    if facts.found.owner.is_some() {
        let mut plan = plan_for_owner(desired, &facts);
        plan.chart = chart;
        return Ok(Change::new(plan, desired, options, facts));
    }
    let inherited = inherited::revision(desired, &facts);
    let request = Request::new(desired, options, &facts, inherited.as_ref(), !leftovers.is_empty());
    let (request, whole) = application_only::narrow(request)?;
    let mut warnings = take_over::warnings(&facts);
    warnings.extend(warnings::about_managers(&whole));
    warnings.extend(desired.kept_sizes.iter().map(ToString::to_string));

    let application = ApplicationPart::find(&request, &whole);
    let mut plan = if application.held.is_empty() { whole } else { request.plan_database(&application.held) };
    let course = course::classify(&request, &plan, &application.held);
    let kind = course.kind();
    let first_backup = database::add_steps(&request, course, &application.held, &mut plan);
    let mends_database = course.mends_database() && first_backup == Ok(None);
    let application = application.add_to(&mut plan, mends_database, &mut warnings);
    plan.chart = chart;

    warnings.extend(warnings::about_release(&request, kind, first_backup != Ok(None)));
    warnings.extend(warnings::about_rollback(&request, &plan, &application.record));
    let losses = losses::find(&request, &plan);
    let unloaded = backups::check_unloaded(&facts);
    warnings.extend(unloaded.clone().ok().flatten());

    let paused = application::others::check(&request, &plan, &mut warnings);

    let no_password = passwords::check_install(&request);
    let random_values = first_sql::check_install(&request);
    let incomplete_users = passwords::check_users(&request, kind, &mut warnings);
    let (new_secrets, lost_secrets) =
        if kind.leaves_database() { Default::default() } else { new_secrets::decide(&facts) };

    let pending = take_over::check_pending(&facts);

    let change = Change::new(plan, desired, options, facts);
    let mut change = Change { new_secrets, inherited, leftovers, kind, application, ..change };
    change.warnings.extend(warnings);
    change.refuse(pending);
    change.refuse(no_password.into_iter().chain(incomplete_users).chain(lost_secrets));
    change.refuse(paused);
    change.refuse(random_values);
    change.refuse(losses);
    add_refusals(&mut change, unloaded.err(), first_backup);
    Ok(change)
}

/// What each part of a decision starts from.
struct Request<'a> {
    desired: &'a Desired,
    options: &'a ApplyOptions,
    facts: &'a Facts,
    /// See [`inherited`].
    inherited: Option<&'a Revision>,
    planner: Planner,
    /// See [`reinstall`].
    starts_over: bool,
}

impl<'a> Request<'a> {
    fn new(
        desired: &'a Desired,
        options: &'a ApplyOptions,
        facts: &'a Facts,
        inherited: Option<&'a Revision>,
        starts_over: bool,
    ) -> Self {
        // An install that starts over knows that its PVCs are empty. The plan would warn of their data.
        let claims = if starts_over { &[] } else { facts.found.claims.as_slice() };
        let planner = Planner::new(&facts.found, claims, facts.storage.as_deref(), facts.version);
        Self { desired, options, facts, inherited, planner, starts_over }
    }

    /// Returns the number of the run's revision.
    fn number(&self) -> u32 {
        next_number(&self.facts.history) + u32::from(self.inherited.is_some())
    }

    /// Returns the revision with the application that runs now.
    fn present_application(&self) -> Option<&'a Revision> {
        self.inherited.or_else(|| applied_application(&self.facts.history))
    }

    fn sides(&self) -> ApplicationChange<'_> {
        ApplicationChange { old: &self.planner.old, new: &self.facts.planned, hooks: &self.desired.hooks }
    }

    /// Plans the change without the objects that wait for the database.
    fn plan_database(&self, held: &[ObjectRef]) -> Plan {
        self.sides().plan_database(held, &|old, new, scope| self.planner.plan(old, new, scope))
    }
}

/// Adds the obstacles of the plan and of its backups. `unloaded` is about a backup that a failed run has left.
fn add_refusals(change: &mut Change, unloaded: Option<Obstacle>, first_backup: Result<Option<FirstBackup>, Obstacle>) {
    // If the last run has left the release broken, it needs no extra consent to correct that.
    let follows_failure = change
        .history
        .last()
        .is_some_and(|it| matches!(it.status, RevisionStatus::Failed | RevisionStatus::Unfinished));
    let mut obstacles = obstacle::find(&change.plan, !change.kind.works_during_outage() && !follows_failure);
    // Going back restores the value and the clients that this version has worked with.
    let restored = [ConsequenceKind::GeneratedSecret, ConsequenceKind::LockedOut].map(ConsequenceKind::name);
    obstacles.retain(|it| !(change.desired.intent.is_rollback() && restored.contains(&it.id)));
    obstacles.extend(unloaded.into_iter().chain(first_backup.clone().err()));
    change.first_backup = first_backup.unwrap_or_default();
    let new_cluster = change.first_backup.as_ref().filter(|_| change.is_install());
    obstacles.extend(new_cluster.and_then(|backup| backups::lost_upload(&change.desired.objects, backup)));
    change.refuse(obstacles);
}

/// Returns the steps for another tool, which runs the hooks itself.
fn plan_for_owner(desired: &Desired, facts: &Facts) -> Plan {
    let options = Options { has_all_classes: facts.storage.is_some(), ..Options::default() };
    let old = [facts.found.all(), facts.storage.clone().unwrap_or_default()].concat();
    let new = [facts.planned.as_slice(), &desired.hooks].concat();
    plan_with(&old, &new, facts.version, options, |_| Sources { old: Source::Unknown, new: desired.source.clone() })
}
