//! Installs or changes a release: runs the preflight checks, and then the steps of the plan.

mod actions;
mod backup_stores;
mod clients;
mod conditions;
mod current_values;
mod desired;
mod dropped_chart;
mod during_outage;
mod during_repair;
mod final_wait;
mod foreign_fields;
mod more_memory;
mod options;
mod others;
mod outdated_pods;
mod preflight;
mod put_back;
mod reinstall;
mod resume;
mod revert;
mod run;
mod stranded_pods;
mod takeover;
mod volume_sizes;

use std::path::Path;

use k8s_openapi::api::core::v1::{Namespace, PersistentVolume};
use k8s_openapi::api::storage::v1::StorageClass;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::plan::inventory::{needs_classes, needs_volumes};
use rqchart::plan::{Options, as_applied, plan_direct, plan_with};
use rqchart_core::plan::{Action, ConsequenceKind, Fate, ObjectChange, Plan, Source, Sources};
use rqchart_core::release::KubeVersion;
use serde_json::{Value, json};

use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::{of_kind, reference};
use crate::error::{Error, ErrorKind, Result};
use crate::observe::inventory::Inventory;
use crate::observe::owner::Owner;
use crate::observe::revision::{Journal, Revision, RevisionStatus, Task, applied_by, last_success};
use run::Run;

pub use backup_stores::StoreCheck;
pub use current_values::CurrentValues;
pub use desired::Desired;
pub use options::ApplyOptions;
pub use preflight::Obstacle;
pub use resume::Unfinished;

pub(crate) use conditions::service_answers;

/// Consequences that mean that the cluster is broken before the change.
const BROKEN: [ConsequenceKind; 4] = [
    ConsequenceKind::NoQuorum,
    ConsequenceKind::PodsNotReady,
    ConsequenceKind::UpdateStopped,
    ConsequenceKind::Recovery,
];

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
    desired: Desired,
    options: ApplyOptions,
    history: Vec<Revision>,
    found: Inventory,
    /// The objects to delete first: see [`reinstall`].
    leftovers: Vec<Manifest>,
    /// See [`Journal::kept`].
    kept: Vec<Value>,
    /// Whether the cluster is broken before the change.
    repairs: bool,
    /// Whether it needs no healthy cluster: see [`during_outage`].
    works_during_outage: bool,
}

impl std::fmt::Debug for Change {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Change").field("plan", &self.plan).field("obstacles", &self.obstacles).finish_non_exhaustive()
    }
}

impl Cluster {
    /// Plans a change, and runs the preflight checks. Changes nothing.
    ///
    /// # Errors
    /// If the release can't be read, another run is changing it, or an interrupted one must be [finished](Self::finish) first.
    #[doc(alias = "preflight", alias = "dry run")]
    pub async fn prepare_apply(&self, desired: &Desired, options: &ApplyOptions) -> Result<Change> {
        Obstacle::check_ids(&options.allow)?;
        self.lock(&desired.release).check().await?;
        let mut change = self.plan_change(desired, options).await?;
        if change.owner.is_none() {
            let target = rqchart::Target::new(&desired.release, self.namespace());
            change.warnings.extend(dropped_chart::warning(&change.history, desired, &target));
            Box::pin(self.run_preflight_checks(&mut change)).await?; // a large future
        }
        Ok(change)
    }

    /// Runs the steps of a change, and returns the revision that the release has then. All its pods are Ready members, unless
    /// [`ApplyOptions::accept_stranded_pods`] is set.
    ///
    /// If this is interrupted, [`unfinished`](Self::unfinished) and [`finish`](Self::finish) go on.
    ///
    /// # Errors
    /// If the change has an owner or an obstacle, or the release has changed since it was planned. If a step fails, the release
    /// returns to its last working state where that is safe; the message says whether it did.
    pub async fn apply(&self, change: &Change) -> Result<Revision> {
        self.apply_with(change, &change.options).await
    }

    /// Leaves the Services for clients closed.
    pub(crate) async fn apply_without_clients(&self, change: &Change) -> Result<Revision> {
        let mut options = change.options.clone();
        options.keep_clients_away = true;
        self.apply_with(change, &options).await
    }

    async fn apply_with(&self, change: &Change, options: &ApplyOptions) -> Result<Revision> {
        if let Some(owner) = &change.owner {
            return Err(Error::refused(format!("{owner} manages this release, so nothing was changed")));
        }
        if !change.obstacles.is_empty() {
            let lines: Vec<_> = change.obstacles.iter().map(ToString::to_string).collect();
            return Err(Error::refused(lines.join("\n")).and("Nothing was changed"));
        }
        if change.options.create_namespace && self.api.get::<Namespace>(self.namespace()).await?.is_none() {
            let namespace =
                json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": self.namespace() } });
            match self.api.create::<Namespace>(&namespace).await {
                Err(error) if error.kind() != ErrorKind::Conflict => return Err(error),
                _ => {}
            }
        }
        let (release, work) = (change.desired.release.as_str(), Box::pin(self.apply_locked(change, options)));
        self.lock(release).hold(self.with_clients((release, options), change.loads_backup(), work)).await
    }

    async fn apply_locked(&self, change: &Change, options: &ApplyOptions) -> Result<Revision> {
        let Change { desired, history, .. } = change;
        let now = self.plan_change(desired, options).await?;
        if (&now.plan.steps, &now.plan.objects, &now.history, &now.owner)
            != (&change.plan.steps, &change.plan.objects, history, &None)
        {
            return Err(Error::conflict(
                "the release has changed since this plan was made, so nothing was changed. Try again",
            ));
        }
        if options.take_over {
            let guard = Guard::with(&self.api, now.found.ownership.clone());
            for object in &now.found.objects {
                if let Some(objects) = self.api.like(object).await? {
                    self.options.retry(|| takeover::take(&guard, &objects, &object.name)).await?;
                }
            }
        }
        self.delete_leftovers(&desired.release, &now).await?;
        self.mark_objects(&now.found, &now.found.objects.iter().chain(&now.found.claims).collect::<Vec<_>>()).await?;
        if !change.repairs {
            self.remove_notes(&now.found).await?;
        }
        let revision = Change { repairs: change.repairs, ..now }.revision();
        let is_same = |last: &&Revision| {
            last.status == RevisionStatus::Succeeded
                && last.stranded_pods.is_empty()
                && last.copied_from.is_none()
                && (&last.values, &last.objects, &last.chart) == (&revision.values, &revision.objects, &revision.chart)
        };
        if let Some(last) = history.last().filter(is_same).filter(|_| change.plan.steps.is_empty()) {
            return Ok(last.clone());
        }
        Run::new(self, &desired.release, options, revision, history.last()).run().await
    }

    async fn plan_change(&self, desired: &Desired, options: &ApplyOptions) -> Result<Change> {
        let Desired { release, objects, .. } = desired;
        let (sets, namespace) = (of_kind(objects, "StatefulSet"), self.namespace());
        if let Some(other) = sets.iter().filter_map(|set| set.namespace.as_deref()).find(|it| *it != namespace) {
            return Err(Error::refused(format!(
                "the manifests are for the namespace {other}, and not for {namespace}"
            )));
        }
        let history = self.own_history(release).await?;
        if let Some(Unfinished { revision, .. }) = Unfinished::find(&history, desired) {
            return Err(Error::conflict(format!(
                "revision {revision} of {release} was interrupted, and must be finished first"
            )));
        }
        let mut found = self.inventory(release, &applied_by(&history), objects).await?;
        let (mut warnings, version) = (Vec::new(), self.version().await?);
        let planned = others::leave_alone(&mut found, desired, &applied_by(&history), &mut warnings);
        let objects = &planned.objects;
        if let Some(owner) = found.owner.as_ref().filter(|_| options.take_over) {
            warnings.push(format!(
                "this removes the marks of {owner}. If it still knows the release, it can change or delete it"
            ));
            takeover::forget_owner(&mut found, objects);
        }
        let is_ours = found.owner.is_none();
        let mut kept =
            if is_ours { self.hide_fields_of_others(&mut found.objects, objects, version).await? } else { Vec::new() };
        let changes = plan_direct(&found.objects, objects, version).objects;
        let (leftovers, reason) = Box::pin(self.take_leftovers(&mut found, &history, &changes)).await?;
        if !leftovers.is_empty() {
            let names = leftovers.iter().map(reference).collect::<Vec<_>>().join(", ");
            warnings.push(format!("{reason}, so there is no data. The install starts over, and first deletes {names}"));
            kept.clear();
        }
        // An install that starts over knows that its PVCs are empty. The plan would warn of their data.
        let claims = if leftovers.is_empty() { Vec::new() } else { std::mem::take(&mut found.claims) };
        let mut plan = self.plan_from(&found, &planned, version, &mut warnings).await?;
        found.claims.extend(claims);
        for other in plan.consequences.iter().filter(|it| is_ours && it.id == ConsequenceKind::OtherManager) {
            warnings.push(format!("{}: {}", other.object.as_deref().unwrap_or_default(), other.message));
        }
        let puts_back = leftovers.is_empty() && put_back::is_all(&plan, &found, &history, objects);
        if puts_back {
            put_back::simplify(&mut plan, objects, version);
        }
        let works_during_outage = puts_back || during_outage::is_possible(&plan, &found, &kept);
        if works_during_outage {
            during_outage::shorten(&mut plan);
        }
        let repairs =
            works_during_outage || plan.consequences.iter().any(|consequence| BROKEN.contains(&consequence.id));
        if is_ours && !repairs {
            Box::pin(self.restart_outdated_pods(&mut plan, &found, objects)).await?;
        }
        if let Some(reason) = found.closed.filter(|_| is_ours && !options.keep_clients_away) {
            warnings.push(clients::warning(reason, &self.commands(release).rqchart("restore", "--from FILE")));
        }
        let (owner, desired, options) = (found.owner.clone(), desired.clone(), options.clone());
        Ok(Change {
            plan,
            owner,
            obstacles: Vec::new(),
            warnings,
            desired,
            options,
            history,
            found,
            leftovers,
            kept,
            repairs,
            works_during_outage,
        })
    }

    async fn plan_from(
        &self,
        found: &Inventory,
        desired: &Desired,
        version: KubeVersion,
        warnings: &mut Vec<String>,
    ) -> Result<Plan> {
        let (mut old, new) = (found.all(), &desired.objects);
        let mut options = Options { is_direct: found.owner.is_none(), has_all_classes: false };
        if needs_classes(new)
            && let Some(classes) = optional("storage classes", self.api.list::<StorageClass>("").await, warnings)?
        {
            if needs_volumes(&classes, new) {
                let volumes = optional("volumes", self.api.list::<PersistentVolume>("").await, warnings)?;
                // The plan would take a volume with the label for one of this release.
                let is_other = |it: &Manifest| found.find(it).is_none() && it.release() != Some(&desired.release);
                old.extend(volumes.into_iter().flatten().filter(is_other));
            }
            old.extend(classes);
            options.has_all_classes = true;
        }
        let source = if options.is_direct { Source::Unknown } else { desired.source.clone() };
        Ok(plan_with(&old, new, version, options, |_| Sources { old: Source::Unknown, new: source.clone() }))
    }
}

impl Change {
    /// Returns whether the release has no StatefulSet yet.
    pub fn is_install(&self) -> bool {
        of_kind(&self.found.objects, "StatefulSet").is_empty()
    }

    pub(crate) fn backup_folder(&self) -> &Path {
        &self.options.backup_folder
    }

    fn loads_backup(&self) -> bool {
        self.plan.steps.iter().flat_map(|step| &step.actions).any(|action| matches!(action, Action::Load { .. }))
    }

    /// Returns the new revision, before its first step.
    fn revision(&self) -> Revision {
        let is_new = self.is_install();
        let previous = if self.repairs && !self.works_during_outage || is_new {
            let last = last_success(&self.history).filter(|revision| revision.copied_from.is_none());
            last.map(|revision| revision.objects.clone()).unwrap_or_default()
        } else {
            as_applied(&self.found.all(), &self.desired.objects).into_iter().map(|manifest| manifest.object).collect()
        };
        let steps = self.plan.steps.iter().map(Task::from).collect();
        let description = match self.desired.rollback_to {
            Some(number) => format!("rollback to {number}"),
            None if is_new => "install".to_owned(),
            None if self.history.is_empty() => "takeover".to_owned(),
            None => "change".to_owned(),
        };
        Revision {
            number: self.history.last().map_or(1, |last| last.number.saturating_add(1)),
            time: Timestamp::now(),
            status: RevisionStatus::Unfinished,
            description,
            failure: None,
            stranded_pods: Vec::new(),
            values: self.desired.values.clone(),
            objects: self.desired.objects.iter().map(|manifest| manifest.object.clone()).collect(),
            chart: self.desired.chart.clone(),
            journal: Some(Journal {
                steps,
                repairs: self.repairs,
                works_during_outage: self.works_during_outage,
                previous,
                keeps_data: clients::keeps_data(&self.plan),
                kept: self.kept.clone(),
                rollback_to: self.desired.rollback_to,
                ..Journal::default()
            }),
            copied_from: None,
        }
    }
}

/// Returns what happens to an object, unless it stays as it is.
fn fate(changes: &[ObjectChange], object: &Manifest) -> Option<Fate> {
    changes.iter().find(|it| it.kind == object.kind && it.name == object.name).map(|it| it.change)
}

/// Turns a missing RBAC permission into a warning, for checks that a change can do without.
fn optional<T>(subject: &str, result: Result<T>, warnings: &mut Vec<String>) -> Result<Option<T>> {
    match result {
        Err(error) if error.is_missing_permission() => {
            warnings.push(format!("{subject} weren't checked: {error}"));
            Ok(None)
        }
        result => result.map(Some),
    }
}
