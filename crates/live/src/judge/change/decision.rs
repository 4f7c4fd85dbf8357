//! The result of [`decide`](super::decide): what a run does.

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::generated_secrets::GeneratedSecret;
use rqchart::internal::ownership::tool_title;
use rqchart::internal::parts::has_application_workload;
use rqchart::internal::plan::as_applied;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::{Action, ConsequenceKind, Fate, ObjectChange, Plan, Step};
use serde_json::Value;

use super::application::{ApplicationRun, with_application_of};
use super::application_only::is_settled;
use super::desired::Desired;
use super::differences::{change_of, changed_parts};
use super::facts::Facts;
use super::ids::{BACKUP_NOT_LOADED, UPLOAD_LOST};
use super::options::ApplyOptions;
use crate::connect::activity::Holder;
use crate::connect::kubernetes::{of_kind, ordinal};
use crate::connect::release::Release;
use crate::error::{Error, Obstacle, Result};
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::owner::Owner;
use crate::observe::revision::{
    FirstBackup, Journal, Repair, Revision, RevisionChart, RevisionStatus, RunKind, Task, last_working_database,
    next_number,
};

/// A planned and checked change. Nothing has changed yet.
#[non_exhaustive]
pub struct Change {
    /// Its consequences and steps. With an owner, the steps are for that tool.
    pub plan: Plan,
    /// The tool that manages the release. rqchart changes nothing then.
    pub owner: Option<Owner>,
    /// The preflight checks that have failed.
    pub obstacles: Vec<Obstacle>,
    /// Warnings, such as preflight checks that were skipped.
    pub warnings: Vec<String>,
    /// The preflight checks that have failed, and that the options allow.
    pub(super) allowed: Vec<Obstacle>,
    /// The generated Secrets to create first.
    pub(crate) new_secrets: Vec<GeneratedSecret>,
    pub(crate) desired: Desired,
    pub(crate) options: ApplyOptions,
    pub(crate) history: Vec<Revision>,
    /// The revision to store first: see [`inherited`](super::inherited).
    pub(crate) inherited: Option<Revision>,
    pub(crate) found: Inventory,
    /// The database, if none of its objects changes. Then nobody has to look for it again.
    pub(crate) unchanged_database: Option<Release>,
    /// Whether it takes objects from another tool.
    pub(super) takes_over: bool,
    /// The objects to delete first: see [`reinstall`](super::reinstall).
    pub(crate) leftovers: Vec<Manifest>,
    /// See [`Journal::kept`].
    pub(super) kept: Vec<Value>,
    pub(crate) time: Timestamp,
    pub(crate) kind: RunKind,
    /// The backup that the last step of the database loads.
    pub(super) first_backup: Option<FirstBackup>,
    pub(crate) application: ApplicationRun,
    /// The run that has the lock, and that this rollback asks to stop.
    pub(crate) waiting_run: Option<Holder>,
}

impl std::fmt::Debug for Change {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Change").field("plan", &self.plan).field("obstacles", &self.obstacles).finish_non_exhaustive()
    }
}

impl Change {
    /// Returns a change of a healthy release with only the steps of a plan.
    pub(super) fn new(plan: Plan, desired: &Desired, options: &ApplyOptions, facts: Facts) -> Self {
        Self {
            plan,
            owner: facts.found.owner.clone(),
            obstacles: Vec::new(),
            warnings: facts.warnings,
            allowed: Vec::new(),
            new_secrets: Vec::new(),
            desired: desired.clone(),
            options: options.clone(),
            history: facts.history,
            inherited: None,
            found: facts.found,
            unchanged_database: None,
            takes_over: !facts.take_over.taken.is_empty(),
            leftovers: Vec::new(),
            kept: facts.kept,
            time: facts.time,
            kind: RunKind::Change,
            first_backup: None,
            application: ApplicationRun::default(),
            waiting_run: None,
        }
    }

    /// Returns whether the release has no StatefulSet yet.
    pub fn is_install(&self) -> bool {
        of_kind(&self.found.objects, "StatefulSet").is_empty()
    }

    pub(crate) fn actions(&self) -> impl Iterator<Item = &Action> {
        self.plan.steps.iter().flat_map(|step| &step.actions)
    }

    /// Returns what happens to the object of a manifest, unless it stays as it is.
    pub(crate) fn change_of(&self, object: &Manifest) -> Option<Fate> {
        change_of(&self.plan.objects, object)
    }

    pub(crate) fn starts_pods(&self, set: &Manifest) -> bool {
        self.found.find(set).is_none_or(|live| set.as_set().explicit_replicas() > Some(live.as_set().replicas()))
            || self.plan.restarts.iter().any(|it| ordinal(&set.name, &it.pod).is_some())
    }

    pub(crate) fn loads_backup(&self) -> bool {
        self.first_backup.is_some() || self.actions().any(|action| matches!(action, Action::Load { .. }))
    }

    /// Whether the application could change by itself, and this run would change it.
    pub(crate) fn can_go_on_without_database(&self) -> bool {
        is_settled(&self.found, &self.history) && self.plan.objects.iter().any(ObjectChange::is_application)
    }

    /// Says where a rollback leads, and which parts change.
    pub(crate) fn describe_rollback(&self) -> Option<String> {
        let target = self.history.iter().find(|it| Some(it.number) == self.desired.intent.rollback_to())?;
        let chart = target.chart.own().map(|chart| format!(" ({}-{})", chart.name, chart.version));
        let parts = match changed_parts(&self.plan, &self.application.record) {
            [true, true] => "the database and the application change",
            [true, false] => "only the database changes",
            [false, true] => "only the application changes",
            [false, false] => "it is applied already, so no object changes",
        };
        Some(format!("Going back to revision {}{}: {parts}", target.number, chart.unwrap_or_default()))
    }

    /// Says whether the application is installed or upgraded, because that decides which hooks run.
    #[doc(hidden)]
    pub fn describe_application(&self) -> Option<String> {
        let Desired { objects, hooks, intent, .. } = &self.desired;
        let record = &self.application.record;
        let has_application = has_application_workload(objects) || !hooks.is_empty();
        if !has_application || intent.is_rollback() {
            return None;
        }
        if record.applied.needs_install() {
            return Some("This is the install of the application.".to_owned());
        }
        if let Some(Revision { description, number, .. }) = &self.inherited {
            return Some(format!(
                "This is an upgrade of the application from {description}. Revision {number} keeps that version, as the way back."
            ));
        }
        (record.is_upgrade() || !record.hooks.is_empty()).then(|| "This is an upgrade of the application.".to_owned())
    }

    /// Names the desired objects that belong to a tool which doesn't manage the database.
    #[doc(hidden)]
    pub fn describe_other_tool(&self) -> Option<String> {
        const MAX_NAMES: usize = 5;
        let is_desired = |live: &Manifest| self.desired.objects.iter().any(|new| is_same(new, live));
        let foreign = self.found.foreign.iter().map(|(live, _)| live);
        let objects: Vec<_> = foreign.filter(|it| self.found.ownership.belongs_to_tool(it) && is_desired(it)).collect();
        let title = tool_title(objects.first()?);
        let names: Vec<_> = objects.iter().take(MAX_NAMES).map(|it| self.found.ownership.describe(it)).collect();
        let others = objects.len() - names.len();
        let rest = if others > 0 { format!(" and {others} more objects") } else { String::new() };
        Some(format!("{}{rest} in {title}", names.join(", ")))
    }

    /// Returns the backup that the release has waited for before this change.
    pub(crate) fn awaited_backup(&self) -> Option<&str> {
        self.history.last()?.awaited_backup()
    }

    /// Makes a change a repair, because a preflight check has found that the cluster isn't healthy. It runs only if the options allow
    /// that. Nothing else changes the kind of a run before a revert.
    pub(crate) fn accept_unhealthy_cluster(&mut self) {
        if self.kind.needs_healthy_cluster() {
            self.kind = RunKind::Repair(Repair::Pods);
        }
    }

    /// Adds the obstacles that the options don't allow.
    pub(crate) fn refuse(&mut self, obstacles: impl IntoIterator<Item = Obstacle>) {
        for obstacle in obstacles {
            let is_allowed = obstacle.can_be_allowed && self.options.allows(obstacle.id);
            let list = if is_allowed { &mut self.allowed } else { &mut self.obstacles };
            if !list.contains(&obstacle) {
                list.push(obstacle);
            }
        }
    }

    /// Returns the failed preflight checks that the options allow.
    #[doc(hidden)]
    pub fn allowed_obstacles(&self) -> &[Obstacle] {
        &self.allowed
    }

    #[doc(hidden)]
    pub fn unchanged_database(&self) -> Option<&Release> {
        self.unchanged_database.as_ref()
    }

    /// Returns the generated Secrets that it creates.
    #[doc(hidden)]
    pub fn new_secrets(&self) -> &[GeneratedSecret] {
        &self.new_secrets
    }

    /// Fails if it has an owner or an obstacle.
    pub(crate) fn check_allowed(&self) -> Result<()> {
        if let Some(owner) = &self.owner {
            let objects = self.describe_other_tool().unwrap_or_else(|| "this release".to_owned());
            return Err(Error::refused(format!("{owner} manages {objects}, so nothing was changed")));
        }
        let lines: Vec<_> = self.obstacles.iter().map(ToString::to_string).collect();
        if lines.is_empty() {
            return Ok(());
        }
        Err(Error::refused(lines.join("\n")).with_obstacles(self.obstacles.clone()).and("Nothing was changed"))
    }

    /// Takes the decision that was made again under the lock. Fails unless it has the same steps.
    pub(crate) fn confirm(&self, mut now: Self) -> Result<Self> {
        if (now.steps(), &now.plan.objects, &now.history, &now.owner)
            != (self.steps(), &self.plan.objects, &self.history, &None)
        {
            return Err(Error::conflict(
                "the release has changed since this plan was made, so nothing was changed. Try again",
            ));
        }
        // The caller has seen the other obstacles. But clients can have written since the plan, which forbids a first backup.
        let is_new =
            now.first_backup != self.first_backup || now.options.first_copy.is_some() && now.first_backup.is_none();
        now.obstacles.retain(|it| is_new && [BACKUP_NOT_LOADED, UPLOAD_LOST].contains(&it.id));
        now.check_allowed().map(|()| Self { kind: self.kind, ..now })
    }

    /// Returns the steps without the load of the first backup.
    fn steps(&self) -> Vec<&Step> {
        let (database, application) = self.plan.steps.split_at(self.plan.steps.len() - self.application.steps);
        database[..database.len() - self.first_backup.iter().len()].iter().chain(application).collect()
    }

    /// Returns the hooks that its steps run, in their order.
    pub(crate) fn hooks(&self) -> Vec<&Manifest> {
        let records = self.application.record.hooks.iter();
        records.filter_map(|record| record.find(&self.desired.hooks)).collect()
    }

    /// Returns the newest revision, if this changes nothing about it.
    pub(crate) fn same_revision(&self) -> Option<&Revision> {
        self.history.last().filter(|last| {
            last.status == RevisionStatus::Succeeded
                && !self.takes_over
                && self.inherited.is_none()
                && last.stranded_pods.is_empty()
                && last.copied_from.is_none()
                && last.deletion.is_none()
                && self
                    .application
                    .record
                    .next
                    .as_ref()
                    .is_some_and(|next| next.has_same_hooks(&last.application.applied))
                && self.plan.steps.is_empty()
                && self.desired.is_stored_in(last)
                && !self.desired.presets.contradicts(&last.presets)
                && match (self.desired.chart.as_ref(), last.chart.own()) {
                    (Some(new), Some(old)) => new.is_recorded_by(old),
                    (new, old) => new == old,
                }
        })
    }

    /// Returns the state that a revert of the database leads to. It leaves the application as it is.
    fn previous(&self) -> Vec<Manifest> {
        let live = as_applied(&self.found.all(), &self.desired.objects);
        if self.kind.leaves_database() || self.kind != RunKind::Repair(Repair::Pods) && !self.is_install() {
            return live;
        }
        let working = last_working_database(&self.history).filter(|revision| revision.copied_from.is_none());
        working.map_or_default(|revision| with_application_of(&revision.objects_and_hooks().0, &live))
    }

    /// Returns the new revision, before its first step.
    pub(crate) fn revision(&self) -> Revision {
        let is_new = self.is_install() && !self.kind.leaves_database();
        let mut steps: Vec<_> = self.steps().into_iter().map(Task::from).collect();
        let database_steps = steps.len() - self.application.steps;
        if !self.application.awaited.is_empty() {
            steps.push(Task::from(&Step::wait_for_workloads(self.application.awaited.clone())));
        }
        let has_application = steps.len() > database_steps;
        let description = match self.desired.intent.rollback_to() {
            Some(number) if self.desired.intent.is_only_for_application() => {
                format!("rollback of the application to {number}")
            }
            Some(number) => format!("rollback to {number}"),
            None if is_new => "install".to_owned(),
            None if self.history.is_empty() || self.takes_over => "takeover".to_owned(),
            None => "change".to_owned(),
        };
        Revision {
            number: next_number(&self.history) + u32::from(self.inherited.is_some()),
            time: self.time,
            status: RevisionStatus::Unfinished,
            description,
            is_install: is_new,
            failure: None,
            stranded_pods: Vec::new(),
            values: self.desired.values.clone(),
            presets: self.desired.presets.clone(),
            objects: self.desired.objects.iter().map(|manifest| manifest.object.clone()).collect(),
            hooks: self.desired.hooks.iter().map(|manifest| manifest.object.clone()).collect(),
            application: self.application.record.clone(),
            inert_hooks: Vec::new(),
            deletion: None,
            chart: RevisionChart::new(self.desired.chart.clone()),
            inherited: None,
            journal: Some(Journal {
                takes_over: self.takes_over,
                application_from: has_application.then_some(database_steps),
                is_atomic: self.options.atomic && has_application,
                steps,
                kind: self.kind,
                previous: self.previous().into_iter().map(|manifest| manifest.object).collect(),
                keeps_data: keeps_data(&self.plan),
                kept: self.kept.clone(),
                rollback_to: self.desired.intent.rollback_to(),
                rolls_back_application: self.desired.intent.is_only_for_application(),
                replicas: self.application.replicas.clone(),
                reminders: self.application.reminders.clone(),
                temporary: self.application.temporary.iter().map(|manifest| manifest.object.clone()).collect(),
                first_backup: self.first_backup.clone(),
                ..Journal::default()
            }),
            copied_from: None,
            reminders: Vec::new(),
        }
    }
}

/// Whether a plan loads its backup into pods that still have their data. It then only makes them equal.
fn keeps_data(plan: &Plan) -> bool {
    let is_in_place =
        |action: &Action| matches!(action, Action::Load { cluster, backup, .. } if cluster.set == *backup);
    plan.steps.iter().flat_map(|step| &step.actions).any(is_in_place)
        && plan.consequences.iter().all(|consequence| consequence.id != ConsequenceKind::DataLost)
}

#[cfg(test)]
mod tests {
    use rqchart::internal::plan::plan_direct;
    use rqchart::{Target, render};
    use rqchart_core::release::KubeVersion;

    #[test]
    fn only_a_load_into_the_same_disks_keeps_the_data() {
        let single = "{replicas: 1, storage: {ephemeral: true}}";
        for (old, new, expected) in [
            ("", "rqlite: {foreignKeys: true}", true),
            (single, "{replicas: 1, storage: {ephemeral: true}, rqlite: {foreignKeys: true}}", false),
            ("replicas: 1", single, false),
            ("", "fullnameOverride: other", false),
            ("", "revision: a", false),
        ] {
            let [before, after] = [old, new].map(|values| render(values, &Target::default()).unwrap().objects());
            assert_eq!(super::keeps_data(&plan_direct(&before, &after, KubeVersion::DEFAULT)), expected, "{new}");
        }
    }
}
