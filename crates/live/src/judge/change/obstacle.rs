//! The reasons to refuse a change.

use rqchart_core::internal::ids::is_obstacle;
use rqchart_core::internal::manual::MANUAL;
use rqchart_core::plan::{Action, ConsequenceKind, Plan};

use super::differences::BROKEN;
use super::ids::{
    self, DROPPED_VALUES, FORBIDDEN, HELD_BACKUP, HOOKS_NEED_DATABASE, MISSING_NAMESPACE, MISSING_OBJECT, NAME_TAKEN,
    NO_NODE, NO_SAFE_STEPS, QUOTA, REJECTED, UNHEALTHY,
};
use crate::error::{Error, Obstacle, ReleaseState, Result};
use crate::observe::backup_file::Fetched;
use crate::options::Options;

impl Obstacle {
    pub(crate) fn new(id: &'static str, message: String) -> Self {
        // A rejection can be allowed only for the pods and PVCs that controllers create.
        Self { id, message, can_be_allowed: id != REJECTED && Self::allowable().any(|other| other == id) }
    }

    /// Returns the ids that can be allowed.
    pub fn allowable() -> impl Iterator<Item = &'static str> {
        let kinds = ConsequenceKind::ALL.iter().filter(|kind| is_obstacle(**kind));
        // The other checks can be wrong, such as with a cluster autoscaler, or are about a risk that a person may take.
        let never = [NO_SAFE_STEPS, NAME_TAKEN, MISSING_NAMESPACE, FORBIDDEN, HOOKS_NEED_DATABASE, DROPPED_VALUES];
        kinds.map(|kind| kind.name()).chain(ids::ALL.iter().copied().filter(move |id| !never.contains(id)))
    }

    pub(crate) fn check_ids(ids: &[String]) -> Result<()> {
        let Some(unknown) = ids.iter().find(|id| Self::allowable().all(|known| known != *id)) else { return Ok(()) };
        let known = Self::allowable().collect::<Vec<_>>().join(", ");
        Err(Error::refused(format!("{unknown:?} can't be allowed. These can: {known}")))
    }

    /// Returns whether it only says that the nodes have no room.
    pub(crate) fn is_lack_of_nodes(&self) -> bool {
        self.id == NO_NODE
    }
}

impl Error {
    /// Returns whether the same call can succeed later, without other values or options.
    ///
    /// That holds after a failure of the connection, for an unfinished change or a wait that has timed out, and for a refusal whose causes can end by themselves,
    /// such as a pod that is down. It doesn't hold for a change that was reverted.
    #[doc(alias = "retryable")]
    pub fn can_retry(&self) -> bool {
        let can_end = |obstacle: &Obstacle| {
            [UNHEALTHY, HOOKS_NEED_DATABASE, MISSING_OBJECT, NO_NODE, QUOTA].contains(&obstacle.id)
                || BROKEN.iter().any(|kind| kind.name() == obstacle.id)
        };
        // A plan for a broken cluster has no steps until that is repaired.
        let can_end = |obstacle: &Obstacle| {
            can_end(obstacle) || obstacle.id == NO_SAFE_STEPS && self.obstacles().iter().any(can_end)
        };
        match self.release_state() {
            Some(ReleaseState::Reverted) => false,
            _ if !self.obstacles().is_empty() => self.obstacles().iter().all(can_end),
            _ => self.is_transport_error() || self.is_retryable(),
        }
    }
}

impl Options {
    /// Fails with an obstacle, unless [`allow`](Self::allow) has its id.
    pub(crate) fn require_allowed(&self, id: &'static str, message: &str) -> Result<()> {
        if self.allows(id) { Ok(()) } else { Err(Obstacle::new(id, message.to_owned()).into()) }
    }

    /// Fails before the load of a backup that may lack the rows of a held one, unless that is allowed.
    pub(crate) fn check_held(&self, backup: &Fetched) -> Result<()> {
        if backup.held.is_empty() { Ok(()) } else { self.accept_risk(HELD_BACKUP, &backup.held.join("\n")) }
    }

    /// Like [`require_allowed`](Self::require_allowed), and warns if it is allowed.
    pub(crate) fn accept_risk(&self, id: &'static str, message: &str) -> Result<()> {
        self.require_allowed(id, message).map(|()| self.warn(message))
    }
}

impl From<Obstacle> for Error {
    fn from(obstacle: Obstacle) -> Self {
        Self::refused(obstacle.to_string()).with_obstacles(vec![obstacle])
    }
}

/// Returns the refusals of a plan, and the risks that a person must accept.
pub(super) fn find(plan: &Plan, needs_healthy_cluster: bool) -> Vec<Obstacle> {
    let stops = plan.steps.iter().filter(|step| step.actions.contains(&Action::Stop));
    let mut found: Vec<_> = stops.map(|step| Obstacle::new(NO_SAFE_STEPS, step.text.clone())).collect();
    let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
    if actions.any(|action| matches!(action, Action::BackUp { cluster, .. } if !cluster.has_scripts)) {
        let message =
            format!("rqchart can't copy the rows of another chart's release itself: follow {MANUAL}/migrating.md");
        found.push(Obstacle::new(NO_SAFE_STEPS, message));
    }
    for consequence in &plan.consequences {
        let prefix = match consequence.id {
            id if id.is_loss() => continue, // see `losses`
            id if id.may_lose_data() => "data can be lost or left behind: ",
            ConsequenceKind::NoBackup | ConsequenceKind::GeneratedSecret | ConsequenceKind::LockedOut => "",
            id if is_obstacle(id) && needs_healthy_cluster => "the cluster isn't healthy: ",
            _ => continue,
        };
        found.push(Obstacle::new(consequence.id.name(), format!("{prefix}{}", consequence.message)));
    }
    found
}
