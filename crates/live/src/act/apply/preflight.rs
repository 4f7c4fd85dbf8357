//! The preflight checks: they find every reason to refuse a change, before anything is changed.

mod admission;
mod certificates;
mod dry_run;
mod health;
mod ids;
mod names;
mod nodes;
mod quota;
mod rbac;
mod requirements;
mod room;
mod spread;
mod uploads;

use std::fmt;

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::ids::is_obstacle;
use rqchart_core::manual::MANUAL;
use rqchart_core::plan::{Action, ConsequenceKind, Fate};
use serde::Serialize;

use super::Change;
use crate::connect::cluster::Cluster;
use crate::error::{Error, Result};
use crate::observe::revision::RevisionStatus;
use ids::{
    BACKUP_NOT_LOADED, CERTIFICATE_INVALID, FORBIDDEN, MISSING_NAMESPACE, MISSING_OBJECT, NAME_TAKEN, NO_NODE, NO_ROOM,
    NO_SAFE_STEPS, QUOTA, REJECTED, SHARED_UPLOAD, UNHEALTHY,
};

#[cfg(test)]
pub(super) use rbac::action_permissions;

/// A failed preflight check: a reason not to apply a change. `rqchart explain ID` explains each.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
#[doc(alias = "preflight")]
pub struct Obstacle {
    /// Its stable id.
    pub id: &'static str,
    /// What is wrong, and what to do.
    pub message: String,
    /// Whether [`ApplyOptions::allow`](super::ApplyOptions::allow) can accept it.
    pub can_be_allowed: bool,
}

impl Obstacle {
    /// The ids of the preflight checks. Some consequences of a plan are obstacles, too.
    #[doc(hidden)] // for the CLI's tests
    pub const CHECKS: &[&str] = ids::ALL;

    fn new(id: &'static str, message: String) -> Self {
        // A rejection can be allowed only for the pods and PVCs that controllers create.
        Self { id, message, can_be_allowed: id != REJECTED && Self::allowable().any(|other| other == id) }
    }

    /// Returns the ids that can be allowed.
    pub fn allowable() -> impl Iterator<Item = &'static str> {
        let kinds = ConsequenceKind::ALL.iter().filter(|kind| is_obstacle(**kind));
        // These checks can be wrong, such as with a cluster autoscaler.
        kinds.map(|kind| kind.name()).chain([
            MISSING_OBJECT,
            NO_NODE,
            NO_ROOM,
            UNHEALTHY,
            QUOTA,
            REJECTED,
            BACKUP_NOT_LOADED,
            SHARED_UPLOAD,
            CERTIFICATE_INVALID,
        ])
    }

    pub(super) fn check_ids(ids: &[String]) -> Result<()> {
        let Some(unknown) = ids.iter().find(|id| Self::allowable().all(|known| known != *id)) else { return Ok(()) };
        let known = Self::allowable().collect::<Vec<_>>().join(", ");
        Err(Error::refused(format!("{unknown:?} can't be allowed. These can: {known}")))
    }

    /// Returns whether it only says that the nodes have no room.
    pub(crate) fn is_lack_of_nodes(&self) -> bool {
        self.id == NO_NODE
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}] {}", self.id, self.message)
    }
}

/// The results of a check.
#[derive(Default)]
struct Report {
    obstacles: Vec<Obstacle>,
    warnings: Vec<String>,
    /// Dry runs that a quota has refused, with their messages. They become obstacles unless the quota is counted exactly.
    over_quota: Vec<(String, Error)>,
}

impl Report {
    fn add(&mut self, id: &'static str, message: String) {
        self.obstacles.push(Obstacle::new(id, message));
    }
}

impl Cluster {
    /// Adds the obstacles and warnings of a change.
    pub(super) async fn run_preflight_checks(&self, change: &mut Change) -> Result<()> {
        let found = tokio::try_join!(
            self.check_names(change),
            self.check_rbac(change),
            self.check_dry_run(change),
            self.check_admission(change),
            self.check_requirements(change),
            Box::pin(self.check_certificates(change)),
            self.check_nodes(change),
            self.check_health(change),
            self.check_room(change),
            self.check_unloaded_backup(change),
            self.check_uploads(change),
        )?;
        for Report { obstacles, warnings, .. } in [check_plan(change)].into_iter().chain(<[_; 11]>::from(found)) {
            change.repairs |= obstacles.iter().any(|obstacle| obstacle.id == UNHEALTHY);
            for obstacle in obstacles {
                let is_allowed = obstacle.can_be_allowed && change.options.allow.iter().any(|id| id == obstacle.id);
                if !is_allowed && !change.obstacles.contains(&obstacle) {
                    change.obstacles.push(obstacle);
                }
            }
            change.warnings.extend(warnings);
        }
        Ok(())
    }
}

impl Change {
    fn actions(&self) -> impl Iterator<Item = &Action> {
        self.plan.steps.iter().flat_map(|step| &step.actions)
    }

    /// Returns what happens to the object of a manifest, unless it stays as it is.
    fn fate(&self, object: &Manifest) -> Option<Fate> {
        super::fate(&self.plan.objects, object)
    }

    fn starts_pods(&self, set: &Manifest) -> bool {
        self.found.find(set).is_none_or(|live| set.as_set().explicit_replicas() > Some(live.as_set().replicas()))
            || self.plan.restarts.iter().any(|it| it.pod.starts_with(&set.name))
    }

    /// Whether the last run has left the release broken. Then it needs no extra consent to correct that.
    fn follows_failure(&self) -> bool {
        self.history
            .last()
            .is_some_and(|last| matches!(last.status, RevisionStatus::Failed | RevisionStatus::Unfinished))
    }
}

/// Finds the refusals of the plan, and the risks that a person must accept.
fn check_plan(change: &Change) -> Report {
    let mut found = Report::default();
    for step in change.plan.steps.iter().filter(|step| step.actions.contains(&Action::Stop)) {
        found.add(NO_SAFE_STEPS, step.text.clone());
    }
    if change.actions().any(|action| matches!(action, Action::BackUp { cluster, .. } if !cluster.has_scripts)) {
        found.add(
            NO_SAFE_STEPS,
            format!("rqchart can't copy the rows of another chart's release itself: follow {MANUAL}/migrating.md"),
        );
    }
    for consequence in &change.plan.consequences {
        if consequence.id.may_lose_data() {
            found.add(consequence.id.name(), format!("data can be lost or left behind: {}", consequence.message));
        } else if consequence.id == ConsequenceKind::NoBackup {
            found.add(consequence.id.name(), consequence.message.clone());
        } else if is_obstacle(consequence.id) && !change.works_during_outage && !change.follows_failure() {
            found.add(consequence.id.name(), format!("the cluster isn't healthy: {}", consequence.message));
        }
    }
    found
}
