//! Reads all objects of a release, with its pods and claims.

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use rqchart::Manifest;
use rqchart_core::kinds;
use rqchart_core::topology::OPTIONAL_APIS;

use crate::cluster::Cluster;
use crate::error::Result;
use crate::kubernetes::{items, of_kind, ordinal, uid};
use crate::owner::Owner;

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
        let selector = format!("app.kubernetes.io/instance={release}");
        let labelled = try_join_all(chart_kinds().into_iter().map(|kind| self.labelled(kind, &selector)));
        let named = try_join_all(expected.iter().map(|object| async move {
            let Some(objects) = self.api.like(object).await? else { return Ok(None) };
            objects.get(&object.name).await
        }));
        let (labelled, named, mut claims) =
            tokio::try_join!(labelled, named, self.api.list::<PersistentVolumeClaim>(""))?;
        let (mut labelled, named) = (labelled.concat(), named.into_iter().flatten().collect::<Vec<_>>());
        let is_database =
            |object: &Manifest| object.kind == "StatefulSet" && (object.is_from_chart() || object.has_rqlite_label());
        let owner = named.iter().chain(labelled.iter().filter(|object| is_database(object))).find_map(Owner::of);
        // The user's application may have the same label, and must not count as something to delete. Helm overwrites ours.
        labelled.retain(|object| {
            object.is_from_chart() || is_database(object) || owner.is_some() && Owner::of(object) == owner
        });
        let mut objects: Vec<Manifest> = Vec::new();
        let all = [named, labelled].concat();
        let is_generated = rqchart::plan::generated(&all);
        for object in all.iter().filter(|object| !is_generated(object) || expected.iter().any(|it| is_same(it, object)))
        {
            if !objects.iter().any(|known| uid(known) == uid(object)) {
                objects.push(object.clone());
            }
        }
        let sets = of_kind(&objects, "StatefulSet");
        let pods = try_join_all(sets.iter().map(|set| self.api.pods_of(set))).await?.concat();
        let sets = [sets, of_kind(expected, "StatefulSet")].concat();
        claims.retain(|claim| sets.iter().any(|set| is_claim_of(set, claim)) || is_left_behind(claim, release));
        objects.retain(|object| !claims.iter().any(|claim| uid(claim) == uid(object)));
        Ok(Inventory { objects, pods, claims, owner })
    }

    /// Returns the Jobs that have bound the claim of backups. Their pods would keep it from being deleted.
    pub(crate) async fn binders(&self, release: &str) -> Result<Vec<Manifest>> {
        let mut jobs =
            self.labelled(("batch/v1".to_owned(), "Job"), &format!("app.kubernetes.io/instance={release}")).await?;
        jobs.retain(Manifest::is_binder);
        Ok(jobs)
    }

    /// A kind that the user may not list can't have been applied by that user.
    async fn labelled(&self, (api_version, kind): (String, &str), selector: &str) -> Result<Vec<Manifest>> {
        let Some(objects) = self.api.kind(&api_version, kind).await? else { return Ok(Vec::new()) };
        match objects.list(selector).await {
            Err(error) if error.is_missing_right() && kind != "StatefulSet" => Ok(Vec::new()),
            result => result,
        }
    }
}

/// Returns the kinds that the chart renders into a namespace. Outside of it, the label could mean another release.
fn chart_kinds() -> Vec<(String, &'static str)> {
    let built_in =
        kinds::all().filter(|kind| kind.in_chart && kind.is_namespaced).map(|kind| (api_version(kind), kind.name));
    built_in.chain(OPTIONAL_APIS.iter().map(|api| (api.api_version.to_owned(), api.kind))).collect()
}

pub(crate) fn api_version(kind: &kinds::ObjectKind) -> String {
    match kind.group {
        "" => "v1".to_owned(),
        "autoscaling" => "autoscaling/v2".to_owned(),
        group => format!("{group}/v1"),
    }
}

/// An object without a namespace is in that of the release, or needs none.
pub(crate) fn is_same(one: &Manifest, other: &Manifest) -> bool {
    let namespaces = one.namespace.as_ref().zip(other.namespace.as_ref());
    (&one.kind, &one.name) == (&other.kind, &other.name) && namespaces.is_none_or(|(one, other)| one == other)
}

pub(crate) fn is_claim_of(set: &Manifest, claim: &Manifest) -> bool {
    let mut templates =
        items(&set.object["spec"]["volumeClaimTemplates"]).filter_map(|it| it["metadata"]["name"].as_str());
    templates.any(|template| ordinal(&format!("{template}-{}", set.name), &claim.name).is_some())
}

/// Whether a claim comes from a StatefulSet of the release that is gone.
fn is_left_behind(claim: &Manifest, release: &str) -> bool {
    let has_ordinal = claim.name.rsplit_once('-').is_some_and(|(_, ordinal)| ordinal.parse::<u32>().is_ok());
    has_ordinal && claim.release() == Some(release) && claim.has_rqlite_label()
}
