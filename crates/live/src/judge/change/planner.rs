//! The one way from live objects to a plan, for a new run and for a revert.

use rqchart::Manifest;
use rqchart::internal::parts::Parts;
use rqchart::internal::plan::inventory::is_claim_of;
use rqchart::internal::plan::{Options, Scope, plan_with};
use rqchart_core::plan::{Action, Condition, ObjectRef, Plan, Sources};
use rqchart_core::release::KubeVersion;

use super::application::without_health;
use crate::observe::inventory::{Inventory, is_same};

pub(super) struct Planner {
    /// The live objects, as plans get them.
    pub(super) old: Vec<Manifest>,
    version: KubeVersion,
    has_all_classes: bool,
    left_database: Option<LeftDatabase>,
}

/// A database that no step may change.
struct LeftDatabase {
    objects: Vec<ObjectRef>,
    is_broken: bool,
}

impl Planner {
    /// `claims` are the PVCs that may have data. `storage` is as in [`Facts`](super::facts::Facts).
    pub(super) fn new(
        found: &Inventory,
        claims: &[Manifest],
        storage: Option<&[Manifest]>,
        version: KubeVersion,
    ) -> Self {
        let old = [&without_health(found), claims, storage.unwrap_or_default()].concat();
        Self { old, version, has_all_classes: storage.is_some(), left_database: None }
    }

    /// Returns a planner that takes the database for being as planned. Its pods and PVCs are left out, so its health stops nothing.
    pub(super) fn without_database(self, found: &Inventory, planned: &[Manifest], is_broken: bool) -> Self {
        let planned = Parts::read(planned).database;
        let database = [Parts::read(&found.objects).database, planned.clone()].concat();
        let is_of_database = |object: &Manifest| {
            let is_claim = object.is_kind("PersistentVolumeClaim");
            database.iter().any(|it| is_same(it, object) || is_claim && is_claim_of(it, object))
                || found.pods.iter().any(|pod| is_same(pod, object))
        };
        let left_database =
            Some(LeftDatabase { objects: planned.iter().map(|it| it.reference()).collect(), is_broken });
        let old = planned.into_iter().chain(self.old.iter().filter(|it| !is_of_database(it))).cloned().collect();
        Self { old, left_database, ..self }
    }

    pub(super) fn leaves_database(&self) -> bool {
        self.left_database.is_some()
    }

    /// Plans the change of all live objects.
    pub(super) fn plan_all(&self, new: &[Manifest]) -> Plan {
        self.plan(&self.old, new, Scope::Release)
    }

    pub(super) fn plan(&self, old: &[Manifest], new: &[Manifest], scope: Scope) -> Plan {
        let options = Options { is_direct: true, has_all_classes: self.has_all_classes, scope, ..Options::default() };
        plan_with(old, new, self.version, options, |_| Sources::default())
    }

    /// Keeps the steps of a plan away from the database, if the run leaves it.
    pub(super) fn leave_database(&self, plan: &mut Plan) {
        let Some(database) = &self.left_database else { return };
        plan.leave_out(&database.objects);
        if database.is_broken {
            plan.steps.retain(|step| !step.actions.iter().any(needs_database));
        }
    }
}

/// Whether it is a precaution for the database, as a change of the application with an unknown effect has.
fn needs_database(action: &Action) -> bool {
    matches!(
        action,
        Action::BackUp { .. }
            | Action::Check { condition: Condition::PodsReady { .. } | Condition::SetReady { .. }, .. }
    )
}
