//! A plan that the rules are writing.

use std::cmp::Reverse;

use super::change::{Fate, ObjectChange};
use super::consequence::{Consequence, ConsequenceKind};
use super::kubectl;
use super::state::{Set, State};
use super::step::{Sources, Step};
use crate::rqlited::Version;

/// When a step is done. No data is lost in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Phase {
    /// Correct the change, or protect objects from it. These steps hold for every method.
    Guard,
    /// Check that the cluster is healthy.
    Check,
    /// Back up the data.
    Backup,
    /// Prepare clients and values.
    Prepare,
    /// Remove pods, before anything else changes.
    ScaleIn,
    /// Add pods that could not join after the change.
    ScaleOut,
    /// Upgrade rqlite before anything else changes.
    Upgrade,
    /// Change existing claims.
    Claims,
    /// Stop all pods.
    Stop,
    /// Delete what the new manifests can't change.
    Delete,
    /// Apply the new manifests.
    Apply,
    /// Wait until pods are updated.
    Wait,
    /// Replace disks, or fill them.
    Disks,
    /// Change members.
    Members,
    /// Delete what is no longer needed.
    CleanUp,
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

/// A plan that the rules are writing. Rules read the states and their differences, and add consequences and steps.
pub(super) struct Draft<'a> {
    pub(super) old: &'a State,
    pub(super) new: &'a State,
    pub(super) objects: &'a [ObjectChange],
    pub(super) sources: &'a Sources,
    pub(super) method: Method,
    steps: Vec<(Phase, Step)>,
    consequences: Vec<Consequence>,
}

impl<'a> Draft<'a> {
    pub(super) fn new(old: &'a State, new: &'a State, objects: &'a [ObjectChange], sources: &'a Sources) -> Self {
        Self { old, new, objects, sources, method: Method::Apply, steps: Vec::new(), consequences: Vec::new() }
    }

    /// Adds a consequence for the whole release.
    pub(super) fn add(&mut self, kind: ConsequenceKind, message: String) {
        self.add_about(kind, None, message);
    }

    /// Adds a consequence for an object.
    pub(super) fn add_for(&mut self, kind: ConsequenceKind, object: &ObjectChange, message: String) {
        self.add_about(kind, Some(object.reference()), message);
    }

    /// Adds a consequence for a StatefulSet.
    pub(super) fn add_for_set(&mut self, kind: ConsequenceKind, set: &Set, message: String) {
        self.add_about(kind, Some(format!("StatefulSet/{}", set.name)), message);
    }

    pub(super) fn add_about(&mut self, kind: ConsequenceKind, object: Option<String>, message: String) {
        self.consequences.push(Consequence { id: kind, verdict: kind.verdict(), object, message });
    }

    pub(super) fn has(&self, kind: ConsequenceKind) -> bool {
        self.consequences.iter().any(|consequence| consequence.id == kind)
    }

    /// Adds a step, unless it is there already.
    pub(super) fn step(&mut self, phase: Phase, text: impl Into<String>, commands: Vec<String>) {
        let step = Step { text: text.into(), commands };
        if !self.steps.iter().any(|(_, other)| *other == step) {
            self.steps.push((phase, step));
        }
    }

    /// Adds a first step for a change that no steps make safe.
    pub(super) fn stop(&mut self, action: &str) {
        self.step(Phase::Guard, format!("Don't go on: {action}, and plan again"), Vec::new());
    }

    /// Adds a step for an object that is no longer rendered, but must stay.
    pub(super) fn keep(&mut self, object: &ObjectChange) {
        let text = format!("Make sure that Helm, Argo CD or Flux doesn't delete {}", object.reference());
        self.step(Phase::Guard, text, Vec::new());
    }

    /// Adds the step that comes before a backup which is loaded later.
    pub(super) fn stop_writers(&mut self) {
        let text = "Stop all clients that write: rows that they write after the backup aren't copied";
        self.step(Phase::Check, text, Vec::new());
    }

    /// Adds a step that backs up the data of the voters, unless there is one.
    pub(super) fn back_up(&mut self, set: &Set) {
        if (set.voting() > 0 || set.is_official()) && !self.steps.iter().any(|(phase, _)| *phase == Phase::Backup) {
            let user = if set.authenticates { " as a user with the permissions backup and status" } else { "" };
            let text = format!("Back up the data{user}. The check must print ok");
            self.step(Phase::Backup, text, kubectl::back_up(set));
        }
    }

    /// Adds steps that load the backup.
    pub(super) fn restore(&mut self, new: &Set) {
        self.stop_writers();
        let old = self.old.source().unwrap_or(new);
        let user = if new.authenticates { " as a user with the permissions load and status" } else { "" };
        let text =
            format!("Load the backup{user}, if it is smaller than 100 MB. The output must say restored successfully");
        self.step(Phase::Disks, text, vec![kubectl::restore(old, new)]);
        let text = "Load a larger backup into a release that has one replica, and add the other replicas afterwards. The output must say \
                    booted successfully";
        self.step(Phase::Disks, text, vec![kubectl::boot(old, new)]);
    }

    /// Adds a step that upgrades all pods to a version between the old and the new one.
    pub(super) fn upgrade_through(&mut self, version: Version) {
        let sets = self.old.sets.iter().filter(|set| set.is_rqlite());
        let commands = sets.flat_map(|set| kubectl::update_image(set, &set.image_with(version))).collect();
        self.step(Phase::Upgrade, format!("Upgrade to {version} first, and check that the cluster works"), commands);
    }

    /// Removes the steps that change the old cluster.
    pub(super) fn remove_changes(&mut self) {
        self.steps.retain(|(phase, _)| *phase == Phase::Guard);
    }

    /// Requires a method of applying, or a later one.
    pub(super) fn require(&mut self, method: Method) {
        self.method = self.method.max(method);
    }

    /// Whether the old cluster is not changed, because the new manifests become a second one.
    pub(super) fn makes_new_cluster(&self) -> bool {
        self.method == Method::NewCluster
    }

    /// The StatefulSets that are in both states.
    pub(super) fn common_sets(&self) -> Vec<(&'a Set, &'a Set)> {
        self.old.sets.iter().filter_map(|set| Some((set, self.new.find(set)?))).collect()
    }

    /// The change of a StatefulSet that is in both states.
    pub(super) fn change_of(&self, set: &Set) -> Option<&'a ObjectChange> {
        let is_same = |object: &&ObjectChange| {
            object.kind == "StatefulSet" && object.name == set.name && object.namespace == set.namespace
        };
        self.objects.iter().find(is_same).filter(|object| matches!(object.change, Fate::Changed | Fate::Replaced))
    }

    /// Whether the pod template of a StatefulSet changes.
    pub(super) fn changes_pods(&self, set: &Set) -> bool {
        self.change_of(set).is_some_and(|change| change.touches("spec.template"))
    }

    /// The consequences, the most severe first, and the steps in the order of their phases.
    pub(super) fn finish(mut self) -> (Vec<Consequence>, Vec<Step>) {
        self.consequences.sort_by_key(|consequence| Reverse(consequence.verdict));
        self.steps.sort_by_key(|(phase, _)| *phase);
        (self.consequences, self.steps.into_iter().map(|(_, step)| step).collect())
    }
}
