//! Fetches all objects of a release, with its pods and claims. [`Ownership`] says which they are.

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::ConfigMap;
use rqchart::Manifest;
use rqchart::internal::ownership::{Ownership, Standing};
use rqchart::internal::parts::has_application_workload;
use rqchart::internal::plan::inventory::{self, is_claim_of, is_database};
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::kinds::is_cluster_scoped;

use crate::connect::cluster::Cluster;
use crate::connect::commands::Commands;
use crate::connect::gate::{self, Reason};
use crate::connect::guard::Guard;
use crate::connect::kubernetes::{Api, of_kind, runs_rqlite};
use crate::error::{Result, permitted};
use crate::observe::owner::Owner;
use crate::observe::scheduled::is_reader;

pub(crate) use rqchart::internal::ownership::is_same;

/// A release as the API server has it.
pub(crate) struct Inventory {
    /// What was applied, and the objects without an owner that the desired manifests name.
    pub(crate) objects: Vec<Manifest>,
    /// The pods of its StatefulSets.
    pub(crate) pods: Vec<Manifest>,
    /// The claims of its StatefulSets, also those without a pod.
    pub(crate) claims: Vec<Manifest>,
    /// The tool that manages its database, or one of the desired objects.
    pub(crate) owner: Option<Owner>,
    /// The applied objects that a tool manages now, and the PVCs of such StatefulSets. They are among the foreign ones, too.
    pub(crate) returned: Vec<Manifest>,
    /// Objects with its names or labels that aren't a part of it.
    pub(crate) foreign: Vec<(Manifest, Standing)>,
    /// Objects with its name and instance labels, which a person may have copied.
    pub(crate) similar: Vec<Manifest>,
    /// Objects with all of its labels, which a hook or a controller may have created.
    pub(crate) only_labelled: Vec<Manifest>,
    pub(crate) ownership: Ownership,
    /// Why Services are closed to clients. In `objects` they look open, because that is no part of any manifest.
    pub(crate) closed: Option<Reason>,
}

impl Inventory {
    /// Returns whether the release has a PVC, or a StatefulSet of rqlite.
    pub(crate) fn has_database(&self) -> bool {
        !self.claims.is_empty() || self.objects.iter().any(runs_rqlite)
    }

    /// Returns whether another tool runs the application that the release has applied, or a part of it.
    pub(crate) fn has_lost_application(&self) -> bool {
        has_application_workload(&self.returned)
            || !self.returned.is_empty() && !has_application_workload(&self.objects)
    }

    pub(crate) fn all(&self) -> Vec<Manifest> {
        [self.objects.as_slice(), &self.pods, &self.claims].concat()
    }

    /// Returns the object that a manifest would change.
    pub(crate) fn find(&self, manifest: &Manifest) -> Option<&Manifest> {
        self.objects.iter().find(|object| is_same(object, manifest))
    }

    /// Returns why some objects aren't deleted, with one sentence for each reason.
    pub(crate) fn explain_staying(&self, objects: &[(Manifest, Standing)]) -> Vec<String> {
        let mut groups: Vec<(&Standing, Vec<String>)> = Vec::new();
        for (object, standing) in objects {
            let name = self.ownership.describe(object);
            match groups.iter_mut().find(|(known, _)| *known == standing) {
                Some((_, names)) => names.push(name),
                None => groups.push((standing, vec![name])),
            }
        }
        let sentence = |(standing, names): (&Standing, Vec<String>)| {
            let rest =
                if names.len() > 1 { format!(". The same holds for {}", names[1..].join(", ")) } else { String::new() };
            format!("{} stays, because {standing}{rest}", names[0])
        };
        groups.into_iter().map(sentence).collect()
    }

    /// Returns a sentence for each object that stays because it has only the labels.
    pub(crate) fn explain_only_labelled(&self, commands: &Commands) -> Vec<String> {
        let sentence = |object: &Manifest| {
            let delete = commands.kubectl(&inventory::delete_arguments(object));
            format!("{} stays, because {} {delete}", object.reference(), inventory::ONLY_LABELLED)
        };
        self.only_labelled.iter().map(sentence).collect()
    }

    #[cfg(test)]
    pub(crate) fn example(objects: Vec<Manifest>, claims: Vec<Manifest>) -> Self {
        let ownership = Ownership::new(("default", "rqlite"), &objects, &[], Vec::new());
        Self {
            objects,
            pods: Vec::new(),
            claims,
            owner: None,
            returned: Vec::new(),
            foreign: Vec::new(),
            similar: Vec::new(),
            only_labelled: Vec::new(),
            ownership,
            closed: None,
        }
    }
}

impl Cluster {
    /// Finds the objects of a release by the names of its applied and desired manifests, and by its labels.
    pub(crate) async fn inventory(
        &self,
        release: &str,
        applied: &[Manifest],
        desired: &[Manifest],
    ) -> Result<Inventory> {
        self.inventory_with(release, applied, desired, |ownership| ownership).await
    }

    /// Like [`inventory`](Self::inventory), with a function that adapts the rules.
    pub(crate) async fn inventory_with(
        &self,
        release: &str,
        applied: &[Manifest],
        desired: &[Manifest],
        adapt: fn(Ownership) -> Ownership,
    ) -> Result<Inventory> {
        let expected = &[applied, desired].concat();
        let stage = self.stage();
        let (named, ownership) =
            tokio::try_join!(named(&stage.api, expected), Box::pin(stage.identify(release, applied, desired)))?;
        let ownership = adapt(ownership);
        let all = [named, stage.all_labelled(expected, &ownership.labels()).await?].concat();
        let (mut objects, mut similar) = candidates(&all, expected, &ownership);
        let is_only_labelled = inventory::only_labelled(&all);
        let lacks_proof = |object: &mut Manifest| {
            !(expected.iter().any(|it| is_same(it, object))
                || ownership.has_mark(object)
                || ownership.is_left_claim(object))
                && is_only_labelled(object)
                && ownership.judge(object).is_part()
        };
        let mut only_labelled: Vec<_> = objects.extract_if(.., lacks_proof).collect();

        let sets = [of_kind(&objects, "StatefulSet"), of_kind(expected, "StatefulSet")].concat();
        let mut claims: Vec<_> = of_kind(ownership.live(), "PersistentVolumeClaim").into_iter().cloned().collect();
        let is_disk =
            |claim: &Manifest| sets.iter().any(|set| is_claim_of(set, claim)) || ownership.is_left_claim(claim);
        let marked: Vec<_> =
            claims.extract_if(.., |claim| !is_disk(claim)).filter(|it| ownership.has_mark(it)).collect();
        objects.retain(|object| !claims.iter().chain(&marked).any(|claim| claim.uid() == object.uid()));
        objects.extend(marked);
        for list in [&mut similar, &mut only_labelled] {
            list.retain(|object| objects.iter().chain(&claims).all(|it| it.uid() != object.uid()));
        }

        let mut foreign = Vec::new();
        for list in [&mut objects, &mut claims] {
            list.retain(|object| {
                let standing = ownership.judge(object);
                let is_adopted = standing == Standing::Unowned && desired.iter().any(|new| is_same(new, object));
                let is_kept = standing.is_part() || is_adopted;
                foreign.extend((!standing.is_part()).then(|| (object.clone(), standing)));
                is_kept
            });
        }
        // Some charts render the annotations of Helm themselves.
        let is_expected = |object: &Manifest| !object.is_prerendered() && expected.iter().any(|it| is_same(it, object));
        let shows_owner = |object: &&Manifest| is_database(object) || is_expected(object);
        let of_tools = || foreign.iter().map(|(live, _)| live).filter(|live| ownership.belongs_to_tool(live));
        let is_desired = |live: &&Manifest| desired.iter().any(|new| is_same(new, live));
        let owner = objects.iter().filter(shows_owner).chain(of_tools().filter(is_desired)).find_map(Owner::of);
        let was_applied = |live: &&Manifest| applied.iter().any(|old| is_same(old, live));
        let returned = with_claims(of_tools().filter(was_applied).cloned().collect(), &ownership);
        let pods = stage.api.pods_of_sets(&objects).await?;
        let closed = objects.iter_mut().filter_map(gate::hide).max();
        Ok(Inventory { objects, pods, claims, owner, returned, foreign, similar, only_labelled, ownership, closed })
    }

    /// Sends the requests of an [inventory](Self::inventory) that some manifests predict, all at once. Call this on a stage,
    /// which keeps their answers and errors.
    pub(crate) async fn read_inventory_ahead(&self, release: &str, desired: &[Manifest]) {
        let labels = [release];
        _ = tokio::join!(
            named(&self.api, desired),
            Box::pin(self.read_guard_and_neighbours(release, &[], desired)),
            self.all_labelled(desired, &labels),
            self.api.pods_of_sets(desired)
        );
    }

    async fn all_labelled(&self, manifests: &[Manifest], labels: &[&str]) -> Result<Vec<Manifest>> {
        // Revisions name the objects outside of the namespace. There, the label could mean another release.
        let mut kinds = inventory::kinds(manifests);
        kinds.retain(|(_, kind)| !is_cluster_scoped(kind));
        let lists: Vec<_> = kinds.iter().map(|(version, kind)| self.labelled(version, kind, labels)).collect();
        Ok(try_join_all(lists).await?.concat())
    }

    /// Finds out which database of the namespace is the release, and who its neighbours are.
    async fn identify(&self, release: &str, applied: &[Manifest], desired: &[Manifest]) -> Result<Ownership> {
        let (mut guard, neighbours) = self.read_guard_and_neighbours(release, applied, desired).await?;
        if !guard.ownership.exists() {
            // After an interrupted deletion, only the scripts tell a release from its twin.
            let scripts = permitted(self.api.list::<ConfigMap>("app.kubernetes.io/name=rqlite").await)?;
            let live = [guard.ownership.live(), &scripts.unwrap_or_default()].concat();
            guard = Guard::new(&self.api, release, (applied, desired), live);
        }
        neighbours.add_to(&mut guard, self.namespace(), release);
        Ok(guard.ownership.or_by_label())
    }

    /// Returns the Jobs that have bound the claim of backups, or read it. Their pods would keep it from being deleted.
    pub(crate) async fn helper_jobs(&self, ownership: &Ownership) -> Result<Vec<Manifest>> {
        let mut jobs = self.labelled("batch/v1", "Job", &ownership.labels()).await?;
        jobs.retain(|job| (job.is_binder() || is_reader(job)) && ownership.judge(job).is_part());
        Ok(jobs)
    }

    async fn labelled(&self, api_version: &str, kind: &str, labels: &[&str]) -> Result<Vec<Manifest>> {
        let mut found = Vec::new();
        for label in labels {
            found.extend(self.list_if_permitted(api_version, kind, &inventory::selector(label)).await?);
        }
        Ok(found)
    }

    /// A kind that the user may not list can't have been applied by that user.
    pub(super) async fn list_if_permitted(
        &self,
        api_version: &str,
        kind: &str,
        selector: &str,
    ) -> Result<Vec<Manifest>> {
        let Some(objects) = self.api.kind(api_version, kind).await? else { return Ok(Vec::new()) };
        Ok(permitted(objects.list(selector).await)?.unwrap_or_default())
    }
}

/// Adds the PVCs of the StatefulSets among some objects.
fn with_claims(objects: Vec<Manifest>, ownership: &Ownership) -> Vec<Manifest> {
    let sets = of_kind(&objects, "StatefulSet");
    let mut claims = of_kind(ownership.live(), "PersistentVolumeClaim");
    claims.retain(|claim| sets.iter().any(|set| is_claim_of(set, claim)));
    objects.into_iter().chain(claims.into_iter().cloned()).collect()
}

/// Returns the live objects of some manifests.
pub(crate) async fn named(api: &Api, manifests: &[Manifest]) -> Result<Vec<Manifest>> {
    let found = try_join_all(manifests.iter().map(|object| async move {
        let Some(objects) = api.like(object).await? else { return Ok(None) };
        objects.get(&object.name).await
    }));
    Ok(found.await?.into_iter().flatten().collect())
}

/// Returns the objects that may have been applied for the release, each once, and the [similar](Inventory::similar) ones.
fn candidates(all: &[Manifest], expected: &[Manifest], ownership: &Ownership) -> (Vec<Manifest>, Vec<Manifest>) {
    let is_generated = inventory::generated(all);
    let (mut objects, mut similar) = (Vec::<Manifest>::new(), Vec::new());
    for object in all {
        // These objects may be deleted, so labels that a person can have copied aren't enough.
        let is_marked = object.is_from_chart()
            || is_database(object)
            || Owner::of(object).is_some()
            || ownership.has_all_labels(object);
        let may_be_applied = object.namespace.is_some() && !is_generated(object);
        if expected.iter().any(|it| is_same(it, object)) || may_be_applied && is_marked {
            objects.extend(objects.iter().all(|known| known.uid() != object.uid()).then(|| object.clone()));
        } else if may_be_applied && ownership.has_name_label(object) {
            similar.push(object.clone());
        }
    }
    (objects, similar)
}
