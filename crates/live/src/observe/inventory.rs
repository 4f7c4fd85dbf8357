//! Fetches all objects of a release, with its pods and claims. [`rqchart::plan::inventory`] says which they are.

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart::plan::inventory::{self, is_claim_of, is_database, split_ordinal};
use rqchart::plan::left_claims::has_note;
use rqchart_core::kinds::is_cluster_scoped;

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::of_kind;
use crate::error::Result;
use crate::observe::owner::Owner;

/// A release as the API server has it.
pub(crate) struct Inventory {
    /// What was applied.
    pub(crate) objects: Vec<Manifest>,
    /// The pods of its StatefulSets.
    pub(crate) pods: Vec<Manifest>,
    /// The claims of its StatefulSets, also those without a pod.
    pub(crate) claims: Vec<Manifest>,
    pub(crate) owner: Option<Owner>,
}

impl Inventory {
    pub(crate) fn all(&self) -> Vec<Manifest> {
        [self.objects.as_slice(), &self.pods, &self.claims].concat()
    }

    /// Returns the object that a manifest would change.
    pub(crate) fn find(&self, manifest: &Manifest) -> Option<&Manifest> {
        self.objects.iter().find(|object| is_same(object, manifest))
    }
}

impl Cluster {
    /// Finds the objects that have the names of `expected`, and those that the chart has labelled for the release.
    pub(crate) async fn inventory(&self, release: &str, expected: &[Manifest]) -> Result<Inventory> {
        // Revisions name the objects outside of the namespace. There, the label could mean another release.
        let kinds = inventory::kinds(expected).into_iter().filter(|(_, kind)| !is_cluster_scoped(kind));
        let labelled = try_join_all(
            kinds.map(|(api_version, kind)| self.labelled(api_version, kind, release)).collect::<Vec<_>>(),
        );
        let named = try_join_all(expected.iter().map(|object| async move {
            let Some(objects) = self.api.like(object).await? else { return Ok(None) };
            objects.get(&object.name).await
        }));
        let (labelled, named, mut claims) =
            tokio::try_join!(labelled, named, self.api.list::<PersistentVolumeClaim>(""))?;
        let (named, labelled) = (named.into_iter().flatten().collect::<Vec<_>>(), labelled.concat());
        let owner = named.iter().chain(labelled.iter().filter(|object| is_database(object))).find_map(Owner::of);
        let mut objects = select(&[named, labelled].concat(), expected);
        let sets = of_kind(&objects, "StatefulSet");
        let pods = try_join_all(sets.iter().map(|set| self.api.pods_of(set))).await?.concat();
        let sets = [sets, of_kind(expected, "StatefulSet")].concat();
        claims.retain(|claim| sets.iter().any(|set| is_claim_of(set, claim)) || is_left_behind(claim, release));
        objects.retain(|object| !claims.iter().any(|claim| claim.uid() == object.uid()));
        Ok(Inventory { objects, pods, claims, owner })
    }

    /// Returns the Jobs that have bound the claim of backups. Their pods would keep it from being deleted.
    pub(crate) async fn binders(&self, release: &str) -> Result<Vec<Manifest>> {
        let mut jobs = self.labelled("batch/v1".to_owned(), "Job", release).await?;
        jobs.retain(Manifest::is_binder);
        Ok(jobs)
    }

    /// A kind that the user may not list can't have been applied by that user.
    async fn labelled(&self, api_version: String, kind: &str, release: &str) -> Result<Vec<Manifest>> {
        let Some(objects) = self.api.kind(&api_version, kind).await? else { return Ok(Vec::new()) };
        match objects.list(&inventory::selector(release)).await {
            Err(error) if error.is_missing_permission() && kind != "StatefulSet" => Ok(Vec::new()),
            result => result,
        }
    }
}

/// Returns the objects that were applied for the release, each once.
fn select(all: &[Manifest], expected: &[Manifest]) -> Vec<Manifest> {
    let (is_own, is_generated) = (inventory::ownership(all), inventory::generated(all));
    let mut objects: Vec<Manifest> = Vec::new();
    for object in all {
        // These objects may be deleted, so labels that a person can have copied aren't enough.
        let is_marked = object.is_from_chart() || is_database(object) || Owner::of(object).is_some();
        let is_applied = expected.iter().any(|it| is_same(it, object))
            || object.namespace.is_some() && is_marked && is_own(object) && !is_generated(object);
        if is_applied && !objects.iter().any(|known| known.uid() == object.uid()) {
            objects.push(object.clone());
        }
    }
    objects
}

/// An object without a namespace is in that of the release, or needs none.
pub(crate) fn is_same(one: &Manifest, other: &Manifest) -> bool {
    let namespaces = one.namespace.as_ref().zip(other.namespace.as_ref());
    (&one.kind, &one.name) == (&other.kind, &other.name) && namespaces.is_none_or(|(one, other)| one == other)
}

/// Whether a claim comes from a StatefulSet of the release that is gone.
fn is_left_behind(claim: &Manifest, release: &str) -> bool {
    split_ordinal(&claim.name).is_some()
        && claim.release() == Some(release)
        && (claim.has_rqlite_label() || has_note(claim))
}
