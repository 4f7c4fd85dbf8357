//! Stage 1: reads both sides, whether they are rendered, from files, or from a cluster.

pub(super) mod cluster;
pub(super) mod controller_fields;
pub(super) mod defaults;
pub(super) mod exporter;
pub(super) mod inventory;
pub(super) mod last_applied;
pub mod left_claims;
pub(super) mod missing;
pub(super) mod network;
pub(super) mod normalize;
pub(super) mod owners;
pub(crate) mod ownership;
pub(super) mod planned_sets;
pub(super) mod pods;
pub(super) mod readiness;
pub(super) mod rollout;
pub(super) mod scheduling;
pub(super) mod sets;
pub(super) mod unlisted;
pub(super) mod users;

use std::collections::HashMap;

use rqchart_core::internal::plan::State;
use rqchart_core::release::KubeVersion;

use super::Options;
use crate::Manifest;
use crate::objects::{Identity, release_namespace};
use cluster::Observation;
use inventory::Protected;
use left_claims::LeftClaims;
use owners::Owners;

/// The releases before and after a change.
pub(super) struct Sides<'a> {
    pub(super) old: Side,
    pub(super) new: Side,
    pub(super) cluster: Observation<'a>,
    /// The old objects as they were given. Later stages don't see them.
    given: &'a [Manifest],
    /// The namespace of those without one.
    pub(super) namespace: Option<&'a str>,
    pub(super) owners: Owners<'a>,
    pub(super) protected: Protected<'a>,
    /// The pod at which the update of a StatefulSet has stopped.
    pub(super) stopped_updates: HashMap<Identity<'a>, String>,
    pub(super) version: KubeVersion,
    pub(super) options: Options,
}

pub(super) struct Side {
    /// The objects with only the fields that their users wrote.
    pub(super) objects: Vec<Manifest>,
    pub(super) state: State,
}

pub(super) fn run<'a>(old: &'a [Manifest], new: &'a [Manifest], version: KubeVersion, options: Options) -> Sides<'a> {
    let side = |objects: Vec<Manifest>| Side { state: sets::read(&objects), objects };
    let namespace = release_namespace(old).or(release_namespace(new));
    let new = normalize::normalize_new(new, release_namespace(new).or(namespace));
    Sides {
        // rqchart-live has read only what belongs to the release.
        protected: if options.is_direct {
            Protected::default()
        } else {
            inventory::protected_objects(old, &new, namespace)
        },
        old: side(normalize::normalize_old(old, &new, namespace)),
        new: side(new),
        cluster: Observation::read(old, namespace),
        given: old,
        namespace,
        owners: Owners::new(old, namespace),
        stopped_updates: rollout::stopped_updates(old, namespace),
        version,
        options,
    }
}

impl Sides<'_> {
    /// Returns the old and the new objects.
    pub(super) fn objects(&self) -> [&[Manifest]; 2] {
        [&self.old.objects, &self.new.objects]
    }

    pub(super) fn left_claims(&self) -> LeftClaims<'_> {
        LeftClaims::read(self.given, self.namespace, &self.new.objects)
    }

    /// Returns the old objects with the fields that others have set.
    pub(super) fn whole_old_objects(&self) -> Vec<Manifest> {
        normalize::normalize_new(self.given, self.namespace)
    }
}
