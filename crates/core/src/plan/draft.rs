//! A plan that the rules are writing.

use std::cmp::Reverse;

use super::model::action::Action;
use super::model::actual::Actual;
use super::model::change::{Fate, ObjectChange};
use super::model::concern::{Concern, Context, Remedy};
use super::model::consequence::{Consequence, ConsequenceKind, PlanVerdict};
use super::model::field::ChangedField;
use super::model::role::ObjectRole;
use super::model::source::Sources;
use super::model::state::{Set, State};
use super::model::step::Step;
use super::model::target::{HelmRelease, Manifests};

/// When a step is done. No data is lost in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Phase {
    /// Refuse a change that no steps make safe. This holds for every method.
    Refuse,
    /// Confirm the change, or protect objects from it. This holds for every method.
    Guard,
    /// Check the new manifests.
    Manifests,
    /// Check that the cluster is healthy, and has what the steps need.
    Check,
    /// Back up the data.
    Backup,
    /// Prepare clients and tools.
    Prepare,
    /// Remove pods, before anything else changes.
    ScaleIn,
    /// Add pods that could not join after the change.
    ScaleOut,
    /// Upgrade rqlite before anything else changes.
    Upgrade,
    /// Change existing claims.
    Claims,
    /// Keep Kubernetes from deleting claims in the next steps.
    KeepVolumes,
    /// Stop all pods.
    Stop,
    /// Delete what the new manifests can't change.
    Delete,
    /// Apply the new manifests.
    Apply,
    /// Replace pods that aren't Ready.
    Repair,
    /// Update one pod, the canary, before the others.
    Canary,
    /// Let Kubernetes update the other pods.
    RollOut,
    /// Update pods that Kubernetes doesn't update.
    ByHand,
    /// Wait until pods are updated.
    Wait,
    /// Remove the members whose pods are gone.
    Departed,
    /// Load the backup.
    Load,
    /// Try a change with an unknown effect.
    Verify,
    /// Switch clients to other Services.
    Switch,
    /// Restart pods that need it, or replace their disks.
    Restart,
    /// Let members join again.
    Members,
    /// Delete what is no longer needed.
    CleanUp,
    /// Remove the members of a StatefulSet that is deleted.
    Deleted,
    /// Remind the user of the remaining tasks.
    Reminder,
}

/// How the new manifests are applied. Each method includes what the ones before it do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Method {
    /// With `kubectl apply`.
    Apply,
    /// StatefulSets are replaced while their pods keep running.
    ReplaceSets,
    /// Everything happens while no pod runs.
    StopPods,
    /// The new manifests become a second cluster, and the data is copied.
    NewCluster,
}

/// The backup that the rules ask for.
#[derive(Default)]
pub(super) struct Backup<'a> {
    /// The voters whose data is backed up.
    pub(super) source: Option<&'a Set>,
    /// Whether the backup must have all rows, because it replaces the data.
    pub(super) is_final: bool,
    /// The voters that the steps load it into.
    pub(super) target: Option<&'a Set>,
}

/// A plan that the rules are writing. Rules read the states and their differences, and add consequences and steps.
pub(super) struct Draft<'a> {
    /// The old state, with the pods that it returns with if it has none.
    pub(super) old: &'a State,
    /// The new state, in the same way.
    pub(super) new: &'a State,
    pub(super) actual: Actual<'a>,
    pub(super) objects: &'a [ObjectChange],
    pub(super) sources: &'a Sources,
    pub(super) context: &'a Context,
    pub(super) method: Method,
    pub(super) backup: Backup<'a>,
    /// StatefulSets that get a partition together with the new manifests, each with the ordinal of its canary.
    pub(super) canaries: Vec<(&'a Set, u32)>,
    steps: Vec<(Phase, Step)>,
    consequences: Vec<Consequence>,
}

impl<'a> Draft<'a> {
    pub(super) fn new(
        (old, new): (&'a State, &'a State),
        actual: Actual<'a>,
        objects: &'a [ObjectChange],
        sources: &'a Sources,
        context: &'a Context,
    ) -> Self {
        let method = if actual.is_ever_stopped() { Method::StopPods } else { Method::Apply };
        let (backup, canaries, steps, consequences) = (Backup::default(), Vec::new(), Vec::new(), Vec::new());
        Self { old, new, actual, objects, sources, context, method, backup, canaries, steps, consequences }
    }

    /// Adds a consequence for the whole release.
    pub(super) fn add(&mut self, kind: ConsequenceKind, message: String) {
        self.add_about(kind, None, message);
    }

    pub(super) fn add_for(&mut self, kind: ConsequenceKind, object: &ObjectChange, message: String) {
        self.add_about(kind, Some(object.reference()), message);
    }

    pub(super) fn add_for_set(&mut self, kind: ConsequenceKind, set: &Set, message: String) {
        self.add_about(kind, Some(format!("StatefulSet/{}", set.name)), message);
    }

    pub(super) fn add_about(&mut self, kind: ConsequenceKind, object: Option<String>, message: String) {
        self.consequences.push(Consequence { id: kind, verdict: kind.verdict(), object, message });
    }

    pub(super) fn has(&self, kind: ConsequenceKind) -> bool {
        self.consequences.iter().any(|consequence| consequence.id == kind)
    }

    pub(super) fn is_major_upgrade(&self) -> bool {
        self.has(ConsequenceKind::MajorUpgrade) || self.has(ConsequenceKind::UpgradeSkips)
    }

    pub(super) fn remove_consequence(&mut self, kind: ConsequenceKind) {
        self.consequences.retain(|consequence| consequence.id != kind);
    }

    pub(super) fn is_safe(&self) -> bool {
        self.consequences.iter().all(|consequence| consequence.verdict == PlanVerdict::Safe)
    }

    /// Adds a step, unless it is there already.
    pub(super) fn step(&mut self, phase: Phase, text: impl Into<String>, actions: Vec<Action>) {
        let step = (phase, Step::new(text.into(), actions));
        if !self.steps.contains(&step) {
            self.steps.push(step);
        }
    }

    pub(super) fn has_steps(&self, phase: Phase) -> bool {
        self.steps.iter().any(|(other, _)| *other == phase)
    }

    pub(super) fn actions(&self) -> impl Iterator<Item = &Action> {
        self.steps.iter().flat_map(|(_, step)| &step.actions)
    }

    pub(super) fn remove_steps(&mut self, is_removed: impl Fn(Phase) -> bool) {
        self.steps.retain(|(phase, _)| !is_removed(*phase));
    }

    /// Adds a step that a person does.
    pub(super) fn confirm(&mut self, phase: Phase, text: &str) {
        self.step(phase, text, vec![Action::Confirm]);
    }

    /// Adds a first step for a change that no steps make safe.
    pub(super) fn stop(&mut self, action: &str) {
        self.step(Phase::Refuse, format!("Don't go on: {action}, and plan again"), vec![Action::Stop]);
    }

    /// Adds a step for an object that is no longer rendered, but must stay.
    pub(super) fn keep(&mut self, object: &ObjectChange) {
        if self.context.is_direct {
            return;
        }
        if self.helm().is_some() {
            return self.stop(&format!("keep {} among the manifests, or Helm deletes it", object.reference()));
        }
        self.confirm(
            Phase::Guard,
            &format!("Make sure that Helm, Argo CD or Flux doesn't delete {}", object.reference()),
        );
    }

    /// Whether a step asks a person about a kind of consequence. For a loss, `rqchart apply` needs `--allow` instead.
    pub(super) fn asks_about(&self, kind: ConsequenceKind) -> bool {
        !(self.context.is_direct && kind.is_loss())
    }

    /// Asks for a backup of the voters' data.
    pub(super) fn back_up(&mut self, set: &'a Set) {
        if set.voting() > 0 || set.is_foreign_rqlite() {
            self.backup.source.get_or_insert(set);
        }
    }

    /// Asks for the backup to be loaded after the change.
    pub(super) fn restore(&mut self, new: &'a Set) {
        (self.backup.is_final, self.backup.target) = (true, Some(new));
    }

    /// Removes the steps that change the old cluster.
    pub(super) fn remove_changes(&mut self) {
        self.remove_steps(|phase| phase > Phase::Guard);
        self.backup = Backup::default();
    }

    /// The Helm release that the steps upgrade. A second cluster is installed beside it.
    pub(super) fn helm(&self) -> Option<&'a HelmRelease> {
        self.context.helm.as_ref().filter(|_| !self.makes_new_cluster())
    }

    /// Whether there is something to apply. Helm also deletes objects that way.
    pub(super) fn needs_apply(&self) -> bool {
        self.objects.iter().any(|object| object.change != Fate::Removed || self.helm().is_some())
    }

    pub(super) fn new_manifests(&self) -> Manifests {
        Manifests { is_old: false, settings: Vec::new(), source: self.sources.new.clone() }
    }

    /// The action that applies the old or new manifests with other settings. `None` if they aren't rendered from values.
    pub(super) fn apply_with(&self, is_old: bool, settings: Vec<String>) -> Option<Action> {
        let source = if is_old { &self.sources.old } else { &self.sources.new };
        self.apply(Manifests { is_old, settings, source: source.clone() }).filter(|_| source.accepts_settings())
    }

    /// The action that applies manifests. `None` if Helm must apply them, and they are no chart.
    pub(super) fn apply(&self, manifests: Manifests) -> Option<Action> {
        let helm = self.helm().cloned();
        let is_possible = helm.is_none() || manifests.source.helm_can_apply();
        is_possible.then_some(Action::Apply { manifests, helm, except: Vec::new() })
    }

    /// The pods of a StatefulSet that aren't Ready, if it has any. The list is empty if their names are unknown.
    pub(super) fn broken_pods(&self, set: &Set) -> Option<&'a [String]> {
        let pods = |concern: &'a Concern| match &concern.remedy {
            Remedy::RepairPods(pods) if concern.is_about(set) => Some(pods.as_slice()),
            _ => None,
        };
        let stopped = self.change_of(set).filter(|_| self.changes_pods(set)).and_then(|it| it.stopped_at.as_ref());
        let reported = self.context.concerns.iter().filter_map(pods).max_by_key(|pods| pods.len());
        reported.filter(|pods| !pods.is_empty()).or(stopped.map(std::slice::from_ref)).or(reported)
    }

    /// Requires a method of applying, or a later one.
    pub(super) fn require(&mut self, method: Method) {
        self.method = self.method.max(method);
    }

    /// Whether the old cluster is not changed, because the new manifests become a second one.
    pub(super) fn makes_new_cluster(&self) -> bool {
        self.method == Method::NewCluster
    }

    /// The old and the new voters.
    pub(super) fn voters(&self) -> Option<(&'a Set, &'a Set)> {
        self.old.voters().zip(self.new.voters())
    }

    /// The StatefulSets that are in both states.
    pub(super) fn common_sets(&self) -> Vec<(&'a Set, &'a Set)> {
        self.old.sets.iter().filter_map(|set| Some((set, self.new.find(set)?))).collect()
    }

    /// The change of a StatefulSet that is in both states.
    pub(super) fn change_of(&self, set: &Set) -> Option<&'a ObjectChange> {
        let is_same = |object: &&ObjectChange| {
            object.is_kind("StatefulSet") && object.name == set.name && object.namespace == set.namespace
        };
        self.objects.iter().find(is_same).filter(|object| matches!(object.change, Fate::Changed | Fate::Replaced))
    }

    /// Whether a field of a StatefulSet changes that passes a test.
    pub(super) fn touches(&self, set: &Set, test: impl Fn(&ChangedField) -> bool) -> bool {
        self.change_of(set).is_some_and(|change| change.touches(test))
    }

    pub(super) fn changes_pods(&self, set: &Set) -> bool {
        self.touches(set, ChangedField::is_in_pod)
    }

    /// The first Secret of the database in which this key changes.
    pub(super) fn changed_secret(&self, name: &str) -> Option<&'a ObjectChange> {
        let mut secrets = self.objects.iter().filter(|it| it.is_kind("Secret") && !it.is_application());
        secrets.find(|it| it.touches(|field| matches!(field, ChangedField::Data { key } if key == name)))
    }

    /// The changed objects that have a role.
    pub(super) fn objects_with(&self, role: ObjectRole) -> Vec<&'a ObjectChange> {
        self.objects.iter().filter(|object| object.role == Some(role)).collect()
    }

    /// Whether a StatefulSet belongs to the application, so that its pods say nothing about the database.
    pub(super) fn is_application(&self, set: &Set) -> bool {
        self.context.application_sets.contains(&set.name)
    }

    /// The consequences, the most severe first, and the steps in the order of their phases.
    pub(super) fn finish(mut self) -> (Vec<Consequence>, Vec<Step>) {
        let unknown = self.consequences.iter().filter(|it| it.id == ConsequenceKind::UnknownStrategy);
        let unknown: Vec<_> = unknown.map(|it| it.object.clone()).collect();
        self.consequences.retain(|it| it.id != ConsequenceKind::RollingRestart || !unknown.contains(&it.object));
        self.consequences
            .sort_by_key(|consequence| Reverse((consequence.verdict, consequence.id.is_lost_protection())));
        self.steps.sort_by_key(|(phase, _)| *phase);
        (self.consequences, self.steps.into_iter().map(|(_, step)| step).collect())
    }
}
