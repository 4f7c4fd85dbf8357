//! Consequences that the caller of the planner has found, because they need whole objects or a cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::consequence::{Consequence, ConsequenceKind};
use super::state::Set;
use super::target::{HelmRelease, ObjectRef};

/// Facts about a release that its states don't contain.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Context {
    /// The consequences that the caller has found.
    pub concerns: Vec<Concern>,
    /// The Helm release that owns the old objects.
    pub helm: Option<HelmRelease>,
    /// The controller whose marks the old objects have.
    pub gitops: Option<GitOps>,
    /// Whether `rqchart apply` runs the steps. It knows that no other tool manages the release, and finds the users of rqlite itself.
    pub is_direct: bool,
    /// For each old StatefulSet without pods, by its name: how many pods it returns with. They are still members.
    pub old_members: BTreeMap<String, u32>,
    /// The same for the new StatefulSets.
    pub new_members: BTreeMap<String, u32>,
    /// If only the PVCs of the old release are left: its settings, as text for messages.
    pub earlier_settings: Option<String>,
    /// The names of the old StatefulSets that belong to the release's application.
    pub application_sets: BTreeSet<String>,
    /// The names of the old StatefulSets whose rqlited is known to load no extensions of SQLite.
    pub sets_without_extensions: BTreeSet<String>,
    /// Whether the plan is the second part of a change, with only the objects that wait for the database and the hooks.
    pub is_application: bool,
}

/// A controller that keeps a release equal to a repository.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum GitOps {
    /// Argo CD, with the name of its Application if the objects have it.
    ArgoCd(Option<String>),
    /// Flux.
    Flux {
        /// `kustomization` or `helmrelease`.
        kind: &'static str,
        /// The name of that object.
        name: String,
        /// Its namespace.
        namespace: String,
    },
}

impl fmt::Display for GitOps {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::ArgoCd(_) => "Argo CD",
            Self::Flux { .. } => "Flux",
        })
    }
}

/// A consequence that a [`State`](crate::plan::State) doesn't show, and what the steps do about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Concern {
    /// The kind of the consequence, which gives its verdict.
    pub kind: ConsequenceKind,
    /// The object that it is about: `StatefulSet/rqdb`.
    pub object: String,
    /// What happens, and why.
    pub message: String,
    /// What the steps do about it.
    pub remedy: Remedy,
    /// The concern is dropped if a rule reports one of these kinds, because that rule explains the change.
    pub explained_by: &'static [ConsequenceKind],
    /// Whether it is only about users, certificates or labels. A release without pods needs no backup for those.
    pub leaves_disks_alone: bool,
}

/// What the steps do about a [`Concern`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Remedy {
    /// Nothing: the message is enough.
    None,
    /// Back up, change one pod as a canary, check it, and go on.
    OnePodFirst,
    /// Stop before anything changes. The text says what to do instead: `remove the flag`.
    Stop(String),
    /// Ask a person before anything changes. The text is the whole step.
    Confirm(String),
    /// Restart the pods after the change, unless they restart anyway.
    RestartPods,
    /// Replace these pods of the StatefulSet, which aren't Ready, if the change can repair them. Otherwise stop.
    RepairPods(Vec<String>),
    /// Request another size for these PVCs of the StatefulSet.
    EnlargeClaims {
        /// The names of the claims.
        claims: Vec<String>,
        /// The size: `20Gi`.
        size: String,
    },
    /// Remove a partition of the StatefulSet that the new manifests would leave in place.
    RemovePartition,
    /// Remove an annotation from these PVCs of the StatefulSet, after its pods have started.
    RemoveAnnotation {
        /// The names of the claims.
        claims: Vec<String>,
        /// The key of the annotation.
        key: String,
    },
    /// Keep the number of pods of a workload whose new manifest leaves it to an autoscaler.
    KeepReplicas(ObjectRef),
    /// Let a person create Secrets before anything changes, and check that they exist.
    CreateSecrets {
        /// The StatefulSet that needs them.
        set: ObjectRef,
        /// Their names.
        names: Vec<String>,
        /// The command that creates them.
        command: String,
    },
}

impl Remedy {
    /// Asks a person whether a consequence for an object is intended.
    pub fn confirm_intent(object: &str, message: &str) -> Self {
        Self::Confirm(intent_question(object, message))
    }
}

pub(crate) fn intent_question(object: &str, message: &str) -> String {
    format!("Make sure that this is intended for {object}: {message}")
}

impl Concern {
    /// Creates a concern about an object such as `StatefulSet/rqdb`.
    pub fn new(kind: ConsequenceKind, object: String, message: String, remedy: Remedy) -> Self {
        Self { kind, object, message, remedy, explained_by: &[], leaves_disks_alone: false }
    }

    /// Drops the concern if a rule reports one of these kinds.
    #[must_use]
    pub fn unless(self, explained_by: &'static [ConsequenceKind]) -> Self {
        Self { explained_by, ..self }
    }

    /// Says whether it is only about users, certificates or labels.
    #[must_use]
    pub fn leaving_disks_alone(self, leaves_disks_alone: bool) -> Self {
        Self { leaves_disks_alone, ..self }
    }

    pub(crate) fn consequence(&self) -> Consequence {
        Consequence {
            id: self.kind,
            verdict: self.kind.verdict(),
            object: Some(self.object.clone()),
            message: self.message.clone(),
        }
    }

    pub(crate) fn is_about(&self, set: &Set) -> bool {
        self.object.strip_prefix("StatefulSet/") == Some(&set.name)
    }
}
