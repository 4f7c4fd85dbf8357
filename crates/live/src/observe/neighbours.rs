//! Finds who else may own or need the objects of a release: other releases, and other pods of its namespace.
//!
//! What the user may not list shows no other owner.

use std::collections::BTreeMap;

use k8s_openapi::Resource;
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod, Secret};
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;

use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::{Result, permitted};
use crate::observe::revision::{self, LABEL, applied_by};

/// The objects that show who else is there.
pub(super) struct Neighbours {
    /// The PVCs of the namespace, and its workloads other than StatefulSets.
    live: Vec<Manifest>,
    revisions: Vec<Manifest>,
    sets: Vec<Manifest>,
}

impl Cluster {
    /// Returns a guard that also knows the neighbours of a release. Applying and deleting manifests needs that.
    pub(crate) async fn guard(&self, release: &str, applied: &[Manifest], desired: &[Manifest]) -> Result<Guard> {
        let (mut guard, neighbours) = self.read_guard_and_neighbours(release, applied, desired).await?;
        neighbours.add_to(&mut guard, self.namespace(), release);
        Ok(guard)
    }

    /// Other namespaces are searched only if one of the manifests is outside of this one.
    pub(super) async fn read_guard_and_neighbours(
        &self,
        release: &str,
        applied: &[Manifest],
        desired: &[Manifest],
    ) -> Result<(Guard, Neighbours)> {
        let stage = self.stage();
        let looks_outside = applied.iter().chain(desired).any(|it| it.namespace.as_deref() != Some(self.namespace()));
        let (guard, claims, deployments, jobs, pods, revisions, sets) = tokio::try_join!(
            Box::pin(Guard::read(&stage.api, release, applied, desired)),
            stage.api.list::<PersistentVolumeClaim>(""),
            stage.visible::<Deployment>(false),
            stage.visible::<CronJob>(false),
            stage.visible::<Pod>(false),
            Box::pin(stage.visible_revisions(release, looks_outside)),
            stage.visible::<StatefulSet>(looks_outside),
        )?;
        let pods = pods.into_iter().filter(has_no_listed_workload).collect();
        let live = [claims, deployments, jobs, pods].into_iter().flatten().collect();
        Ok((guard, Neighbours { live, revisions, sets }))
    }

    /// Lists the objects of all namespaces if that is wanted and permitted, and otherwise those of this one.
    async fn visible<K: Resource>(&self, everywhere: bool) -> Result<Vec<Manifest>> {
        if everywhere && let Some(all) = permitted(self.api.in_namespace(None).list::<K>("").await)? {
            return Ok(all);
        }
        Ok(permitted(self.api.list::<K>("").await)?.unwrap_or_default())
    }

    /// The same for the Secrets of revisions.
    async fn visible_revisions(&self, release: &str, everywhere: bool) -> Result<Vec<Manifest>> {
        if everywhere && let Some(all) = permitted(self.api.in_namespace(None).all::<Secret>().list_large(LABEL).await)?
        {
            return Ok(all);
        }
        // The history needs the first list anyway.
        let secrets = self.api.all::<Secret>();
        let others = format!("{LABEL},{LABEL}!={release}");
        let lists = tokio::try_join!(revision::secrets_of(&self.api, release), secrets.list_large(&others));
        let (own, others) = permitted(lists)?.unwrap_or_default();
        Ok([own, others].concat())
    }
}

impl Neighbours {
    pub(super) fn add_to(self, guard: &mut Guard, namespace: &str, release: &str) {
        let Self { live, revisions: secrets, sets } = self;
        guard.ownership.add_live(live);
        let mut revisions = BTreeMap::<_, Vec<_>>::new();
        for secret in &secrets {
            revisions.entry((secret.namespace.as_deref(), secret.label(LABEL))).or_default().push(secret);
        }
        let own = (Some(namespace), Some(release));
        for (namespace, objects) in revisions.get(&own).map_or_default(|secrets| revision::originals(secrets)) {
            guard.ownership.add_original(&namespace, objects);
        }
        // The revisions of a release that kubectl has deleted stay, but it needs its objects no more.
        let mut running: Vec<_> =
            sets.iter().filter(|set| runs_rqlite(set)).map(|set| (set.namespace.as_deref(), set.release())).collect();
        running.sort_unstable();
        running.dedup();
        for key in running.into_iter().filter(|key| *key != own) {
            let Some(place) = key.0.zip(key.1) else { continue };
            let applied = revisions.get(&key).map(|secrets| applied_by(&revision::readable(secrets)));
            // Without revisions, only a release with the same name can be mistaken for this one.
            if applied.is_some() || place.1 == release {
                guard.ownership.add_neighbour(place, applied);
            }
        }
    }
}

/// Whether a pod runs, and no StatefulSet or Deployment stands for it.
fn has_no_listed_workload(pod: &Manifest) -> bool {
    !matches!(pod.phase(), Some("Succeeded" | "Failed"))
        && !pod.is_terminating()
        && pod.owner_references().all(|owner| owner["kind"] != "StatefulSet" && owner["kind"] != "ReplicaSet")
}
