//! Deletes a release, with or without its PersistentVolumeClaims.

mod hooks;
mod notes;
mod returned;

use futures_util::future::try_join_all;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Secret};
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::generated_secrets::GENERATED_FOR;
use rqchart::internal::ownership::Standing;
use rqchart::internal::parts::{Hook, ObjectRole, Roles, has_hook_annotation};
use rqchart::internal::plan::inventory::{application_selector, is_claim_of, named_by_scripts};
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Set, SetRole};
use serde_json::json;

use crate::act::let_go::returned_objects;
use crate::connect::cluster::Cluster;
use crate::connect::guard::{Guard, Owned, Removal};
use crate::connect::kubernetes::{of_kind, reference};
use crate::error::{Error, Result, permitted};
use crate::observe::inventory::Inventory;
use crate::observe::owner::Owner;
use crate::observe::revision::{Revision, applied_by, is_part, newest};
use hooks::{DeleteHooks, POST_DELETE, PRE_DELETE};

/// What deleting a release does. Nothing has changed yet.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Deletion {
    /// The objects that are deleted: `Service/rqdb-client`, or `ConfigMap/dashboard in monitoring` for another namespace.
    pub deleted: Vec<String>,
    /// Whether the database is stored in the pods, so that it is deleted whichever claims stay.
    pub is_ephemeral: bool,
    /// The objects that stay: claims and volumes with their generated Secrets, Secrets that are hooks, and those that others need or that contain objects of others.
    pub kept: Vec<String>,
    /// A sentence for the objects that stay because somebody else owns or uses them.
    pub shared: Vec<String>,
    /// The scheduled backup that the release has yet to start from. Its job may have backed up the empty database since.
    pub awaited_backup: Option<String>,
    /// The Helm hooks that run, in their order: `Job/export (pre-delete)`.
    pub hooks: Vec<String>,
    /// Why these hooks can't run. [`Cluster::prepare_delete_without_hooks`] is the way then.
    pub refusal: Option<String>,
    /// The tool that manages the database now. The database stays then, and only rqchart's marks and revisions are removed.
    pub owner: Option<Owner>,
    release: String,
    scope: Scope,
}

/// What a deletion includes.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Scope {
    pub(crate) with_volumes: bool,
    pub(crate) with_hooks: bool,
}

/// The objects of a release, sorted by what happens to them.
struct SortedObjects {
    deleted: Vec<Manifest>,
    kept: Vec<Manifest>,
    revisions: Vec<Manifest>,
    /// The objects that another tool manages now.
    returned: Vec<Manifest>,
    shared: Vec<String>,
    found: Inventory,
    hooks: DeleteHooks,
}

impl Cluster {
    /// Finds what deleting a release would delete, and what stays. Changes nothing.
    ///
    /// # Errors
    /// If there is no such release, or another tool manages it and it has no revision.
    pub async fn prepare_delete(&self, release: &str, with_volumes: bool) -> Result<Deletion> {
        Box::pin(self.plan_deletion(release, Scope { with_volumes, with_hooks: true })).await
    }

    /// Does the same as [`prepare_delete`](Self::prepare_delete), for a deletion that runs no hooks.
    ///
    /// # Errors
    /// As for that function.
    pub async fn prepare_delete_without_hooks(&self, release: &str, with_volumes: bool) -> Result<Deletion> {
        Box::pin(self.plan_deletion(release, Scope { with_volumes, with_hooks: false })).await
    }

    async fn plan_deletion(&self, release: &str, scope: Scope) -> Result<Deletion> {
        let SortedObjects { deleted, kept, revisions, shared, found, hooks, .. } =
            self.sort_objects(release, scope).await?;
        if deleted.is_empty() && revisions.is_empty() {
            let has_volumes = kept.iter().any(is_volume);
            let rest = if has_volumes { ", but only its volumes" } else { "" };
            let error = Error::refused(format!("the namespace {} has no release {release}{rest}", self.namespace()));
            return Err(shared.iter().fold(error, |error, sentence| error.and(sentence)));
        }
        let has_no_disk = |set: &Set| matches!(set.role, SetRole::Voters { .. }) && !set.has_claims();
        let is_ephemeral = rqchart::internal::plan::state(&deleted).sets.iter().any(has_no_disk);
        let awaited_backup = newest(&revisions).and_then(|it| it.awaited_backup().map(str::to_owned));
        let refusal = Box::pin(self.check_database_for(release, &hooks)).await?;
        let [deleted, kept] = [
            [deleted, revisions].concat(),
            [kept, hooks.staying(), found.similar.clone(), found.only_labelled.clone()].concat(),
        ]
        .map(|objects| objects.iter().map(|it| found.ownership.describe(it)).collect());
        let (hooks, release) = (hooks.titles(), release.to_owned());
        let owner = found.owner;
        Ok(Deletion { deleted, is_ephemeral, kept, shared, awaited_backup, hooks, refusal, owner, release, scope })
    }

    /// Deletes a release and its revisions, and waits until they are gone. If this is interrupted, a second run finishes it.
    ///
    /// # Errors
    /// If another run is changing the release, a hook can't run or fails, or an object isn't gone within the time limit.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(cluster: rqchart_live::Cluster) -> Result<(), rqchart_live::Error> {
    /// let deletion = cluster.prepare_delete("rqdb", false).await?;
    /// println!("these stay: {}", deletion.kept.join(", "));
    /// cluster.delete(&deletion).await?;
    /// # Ok(())
    /// # }
    /// ```
    pub async fn delete(&self, deletion: &Deletion) -> Result<()> {
        if let Some(refusal) = &deletion.refusal {
            return Err(Error::refused(refusal));
        }
        self.lock(&deletion.release).hold(Box::pin(self.remove(&deletion.release, deletion.scope))).await
    }

    pub(crate) async fn remove(&self, release: &str, scope: Scope) -> Result<()> {
        if scope.with_hooks || !scope.with_volumes {
            Box::pin(self.end_upgrade(release)).await?;
        }
        let mut sorted = self.sort_objects(release, scope).await?;
        // An earlier deletion or another tool may have started a hook, too.
        for hook in sorted.deleted.iter().filter(|it| scope.with_hooks && has_hook_annotation(it) && Hook(it).runs()) {
            self.wait_until_ended(release, hook, self.options.timeout).await?;
        }
        if Box::pin(self.run_delete_hooks(release, &mut sorted.hooks, PRE_DELETE)).await? {
            sorted = self.sort_objects(release, scope).await?; // with the objects of these hooks
        }
        let SortedObjects { deleted, kept, mut revisions, returned, found, mut hooks, .. } = sorted;
        Box::pin(self.let_go(release, &returned)).await?;
        let known = (release, &[deleted.as_slice(), &kept].concat()[..]);
        // Once the StatefulSets are gone, only a mark shows whose these are.
        if found.owner.is_none() {
            self.mark_objects(&found, &of_kind(known.1, "PersistentVolumeClaim")).await?;
        }
        let (sets, mut others): (Vec<_>, Vec<_>) =
            deleted.into_iter().partition(|object| object.is_kind("StatefulSet"));
        others.sort_by_key(|it| !named_by_scripts(it).is_empty()); // the scripts identify the rest for a second run
        if !scope.with_volumes || kept.iter().any(is_volume) {
            self.keep_claims(release, &sets).await?;
            self.write_notes(&[sets.as_slice(), &others].concat(), &kept).await?;
        }
        // Pods need their scripts and addresses while they stop.
        if found.owner.is_none() {
            self.options.step("Stopping the pods");
        }
        self.delete_all(known, &sets, &DeleteParams::foreground()).await?;
        if found.owner.is_none() {
            self.options.step("Deleting the other objects");
        }
        self.delete_all(known, &others, &DeleteParams::background()).await?;
        for claim in of_kind(&kept, "PersistentVolumeClaim") {
            let found = self.api.get::<PersistentVolumeClaim>(&claim.name).await?;
            if found.is_none_or(|claim| claim.is_terminating()) {
                return Err(Error::failed(format!(
                    "{} was to stay, but something else has deleted it",
                    reference(claim)
                )));
            }
        }
        Box::pin(self.run_delete_hooks(release, &mut hooks, POST_DELETE)).await?;
        // The one with the progress of the hooks is the last revision. Without its parts, a revision couldn't be read.
        revisions.sort_by_key(|secret| (is_part(secret), hooks.is_stored_in(release, secret)));
        for revision in &revisions {
            self.delete_revision(release, &revision.name).await?;
        }
        Ok(())
    }

    async fn sort_objects(&self, release: &str, Scope { with_volumes, with_hooks }: Scope) -> Result<SortedObjects> {
        let (revisions, history) = (self.revision_secrets(release).await?, self.own_history(release).await?);
        let all_hooks: Vec<_> = history.iter().flat_map(Revision::hooks).collect();
        let mut found = self.inventory(release, &[applied_by(&history).as_slice(), &all_hooks].concat(), &[]).await?;
        if let Some(owner) = found.owner.as_ref().filter(|_| revisions.is_empty()) {
            return Err(Error::refused(format!(
                "{owner} manages this release, so delete it there. If it no longer does, run rqchart apply with --take-over first"
            )));
        }
        let of_owner = returned::take_out(&mut found, &all_hooks);
        let returned = returned_objects(&found, &history);
        let runs_hooks = with_hooks && !found.has_lost_application();
        let hooks = if runs_hooks { DeleteHooks::new(&history) } else { DeleteHooks::default() };
        if with_volumes && !of_kind(&found.objects, "PersistentVolumeClaim").is_empty() {
            self.api.list::<CronJob>("").await?; // it must be known whether another release keeps its backups there
        }
        let roles = Roles::read(&found.objects);
        let is_for_database = |object: &Manifest| roles.get(object).is_some_and(ObjectRole::is_built_in);
        let jobs = if found.owner.is_none() { self.helper_jobs(&found.ownership).await? } else { Vec::new() };
        let (mut deleted, mut kept, mut of_others) = (Vec::new(), of_owner, found.foreign.clone());
        let mut secrets = permitted(self.api.list::<Secret>(&application_selector(release)).await)?.unwrap_or_default();
        secrets
            .retain(|secret| is_hook_secret(secret) && found.find(secret).is_none() && !found.has_lost_application());
        let objects = found.objects.iter().chain(&jobs).chain(&secrets).chain(&found.claims);
        for object in objects.filter(|it| !hooks.runs_last(it)).cloned() {
            let contains_others = matches!(object.known_kind(), "Namespace" | "CustomResourceDefinition");
            let belongs_to_data = is_volume(&object) || is_hook_secret(&object) && !is_for_database(&object);
            match found.ownership.judge(&object) {
                _ if contains_others || belongs_to_data && !with_volumes => kept.push(object),
                Standing::Own => deleted.push(object),
                standing => {
                    of_others.push((object.clone(), standing));
                    kept.push(object);
                }
            }
        }
        // The data on the volumes needs its users, so their Secrets go last.
        let keeps_data = found.owner.is_some() || kept.iter().any(is_volume);
        for secret in Box::pin(self.generated_secrets(release, &found)).await? {
            match found.ownership.judge(&secret) {
                _ if keeps_data => kept.push(secret),
                Standing::Own => deleted.push(secret),
                standing => {
                    of_others.push((secret.clone(), standing));
                    kept.push(secret);
                }
            }
        }
        let unsure = Standing::Foreign(
            "it has only some of the release's labels. If it is the release's, delete it yourself".to_owned(),
        );
        of_others.extend(found.similar.iter().map(|object| (object.clone(), unsure.clone())));
        let shared = [found.explain_staying(&of_others), found.explain_only_labelled(&self.commands(release))].concat();
        Ok(SortedObjects { deleted, kept, revisions, returned, shared, found, hooks })
    }

    /// Returns the Secrets that were generated for a release, unless a controller writes them now.
    async fn generated_secrets(&self, release: &str, found: &Inventory) -> Result<Vec<Manifest>> {
        let labelled = self.api.list::<Secret>(&format!("{GENERATED_FOR}={release}")).await?;
        let is_free = |secret: &Manifest| found.find(secret).is_none() && secret.owner_references().len() == 0;
        Ok(labelled.into_iter().filter(is_free).collect())
    }

    /// Annotates those of a release's objects with their owner whose labels don't show it, if the user may.
    pub(crate) async fn mark_objects(&self, found: &Inventory, objects: &[&Manifest]) -> Result<()> {
        let ownership = &found.ownership;
        let unmarked: Vec<_> =
            objects.iter().filter(|it| ownership.lacks_mark(it) && ownership.judge(it) == Standing::Own).collect();
        if unmarked.is_empty() {
            return Ok(());
        }
        let guard = Guard::with(&self.api, ownership.clone());
        let mark = async |object: &Manifest| {
            let Some(kind) = self.api.like(object).await? else { return Ok(()) };
            let Some(owned) = guard.own_of(&kind, &object.name).await? else { return Ok(()) };
            permitted(guard.mark(&owned).await).map(drop)
        };
        try_join_all(unmarked.into_iter().map(|object| mark(object)).collect::<Vec<_>>()).await.map(drop)
    }

    /// With `whenDeleted: Delete`, a StatefulSet owns its claims, and Kubernetes would delete them with it.
    pub(crate) async fn keep_claims(&self, release: &str, sets: &[Manifest]) -> Result<()> {
        let retain = json!({ "spec": { "persistentVolumeClaimRetentionPolicy": { "whenDeleted": "Retain", "whenScaled": "Retain" } } });
        let guard = Guard::read(&self.api, release, sets, &[]).await?;
        for set in sets {
            let policy = &set.spec()["persistentVolumeClaimRetentionPolicy"];
            if policy["whenDeleted"] == "Delete" || policy["whenScaled"] == "Delete" {
                guard.patch::<StatefulSet>(&set.name, &retain).await?;
                let is_seen = |set: Manifest| set.as_set().is_observed();
                let check = || async {
                    let is_seen = self.api.get::<StatefulSet>(&set.name).await?.is_none_or(is_seen);
                    if is_seen { Ok(()) } else { Err(Error::failed("Kubernetes hasn't seen that the claims stay")) }
                };
                self.options.retry(check).await?;
            }
        }
        // The controller would remove these references only from the claims of pods that run.
        let mut claims = self.api.list::<PersistentVolumeClaim>("").await?;
        claims.retain(|claim| sets.iter().any(|set| is_claim_of(set, claim)));
        for claim in claims {
            let others: Vec<_> = claim
                .owner_references()
                .filter(|owner| owner["kind"] != "StatefulSet" && owner["kind"] != "Pod")
                .collect();
            if others.len() < claim.owner_references().len() {
                guard
                    .patch::<PersistentVolumeClaim>(&claim.name, &json!({ "metadata": { "ownerReferences": others } }))
                    .await?;
            }
        }
        Ok(())
    }

    /// Deletes objects of a release, unless others own or need them by now. `applied` are all objects that it is known to have.
    pub(crate) async fn delete_all(
        &self,
        (release, applied): (&str, &[Manifest]),
        objects: &[Manifest],
        params: &DeleteParams,
    ) -> Result<()> {
        if objects.is_empty() {
            return Ok(());
        }
        let (guard, mut deleted) = (self.options.retry(|| self.guard(release, applied, &[])).await?, Vec::new());
        // The caller decides when the scripts go.
        let is_scripts = |object: &Manifest| !named_by_scripts(object).is_empty();
        for group in objects.chunk_by(|one, other| is_scripts(one) == is_scripts(other)) {
            let work: Vec<_> = group.iter().map(|object| self.delete_own(&guard, object, params)).collect();
            deleted.extend(try_join_all(work).await?.into_iter().flatten());
        }
        let checks: Vec<_> = deleted.iter().map(|object| self.options.retry(|| object.check_gone())).collect();
        try_join_all(checks).await.map(drop)
    }

    /// Returns the object if its deletion has begun.
    async fn delete_own(&self, guard: &Guard, object: &Manifest, params: &DeleteParams) -> Result<Option<Box<Owned>>> {
        let Some(kind) = self.api.like(object).await? else { return Ok(None) };
        match self.options.retry(|| guard.remove(&kind, &object.name)).await? {
            Removal::Allowed(owned) if owned.object.uid() == object.uid() => {
                self.options.retry(|| owned.delete(params.clone())).await?;
                return Ok(Some(owned));
            }
            Removal::Refused(sentence) => self.options.step(&format!("  {sentence}")),
            Removal::Allowed(_) | Removal::Gone => {}
        }
        Ok(None)
    }
}

fn is_volume(object: &Manifest) -> bool {
    matches!(object.known_kind(), "PersistentVolumeClaim" | "PersistentVolume")
}

/// Helm keeps such a Secret, so charts use it for the keys of their data.
fn is_hook_secret(object: &Manifest) -> bool {
    object.is_kind("Secret") && has_hook_annotation(object)
}
