//! Deletes a release, with or without its PersistentVolumeClaims.

mod notes;
mod shared;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Secret};
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::{Set, SetRole};
use serde_json::json;

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{of_kind, reference};
use crate::error::{Error, Result};
use crate::observe::revision::applied_by;

/// What deleting a release does. Nothing has changed yet.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Deletion {
    /// The objects that are deleted: `Service/rqdb-client`.
    pub deleted: Vec<String>,
    /// Whether the database is stored in the pods, so that it is deleted whichever claims stay.
    pub is_ephemeral: bool,
    /// The objects that stay: claims and volumes, and those that contain objects of others.
    pub kept: Vec<String>,
    /// A sentence for each claim that stays only because another release uses it.
    pub shared: Vec<String>,
    release: String,
    with_volumes: bool,
}

/// The objects of a release, sorted by what happens to them.
struct Parts {
    deleted: Vec<Manifest>,
    kept: Vec<Manifest>,
    revisions: Vec<Manifest>,
    shared: Vec<String>,
}

impl Cluster {
    /// Finds what deleting a release would delete, and what stays. Changes nothing.
    ///
    /// # Errors
    /// If there is no such release, or another tool manages it.
    pub async fn prepare_delete(&self, release: &str, with_volumes: bool) -> Result<Deletion> {
        let Parts { deleted, kept, revisions, shared } = self.parts(release, with_volumes).await?;
        if deleted.is_empty() && revisions.is_empty() {
            let rest = if kept.is_empty() { "" } else { ", but only its volumes" };
            let error = Error::refused(format!("the namespace {} has no release {release}{rest}", self.namespace()));
            return Err(shared.iter().fold(error, |error, sentence| error.and(sentence)));
        }
        let has_no_disk = |set: &Set| matches!(set.role, SetRole::Voters { .. }) && !set.has_claims();
        let is_ephemeral = rqchart::plan::state(&deleted).sets.iter().any(has_no_disk);
        let [deleted, kept] =
            [[deleted, revisions].concat(), kept].map(|objects| objects.iter().map(reference).collect());
        Ok(Deletion { deleted, is_ephemeral, kept, shared, release: release.to_owned(), with_volumes })
    }

    /// Deletes a release and its revisions, and waits until they are gone. If this is interrupted, a second run finishes it.
    ///
    /// # Errors
    /// If another run is changing the release, or an object isn't gone within the time limit.
    pub async fn delete(&self, deletion: &Deletion) -> Result<()> {
        self.lock(&deletion.release).hold(self.remove(&deletion.release, deletion.with_volumes)).await
    }

    pub(crate) async fn remove(&self, release: &str, with_volumes: bool) -> Result<()> {
        let Parts { deleted, kept, revisions, shared } = self.parts(release, with_volumes).await?;
        let (sets, others): (Vec<_>, Vec<_>) = deleted.into_iter().partition(|object| object.kind == "StatefulSet");
        if !with_volumes || !shared.is_empty() {
            self.keep_claims(release, &sets).await?;
            self.write_notes(&[sets.as_slice(), &others].concat(), &kept).await?;
        }
        // Pods need their scripts and addresses while they stop.
        self.options.step("Stopping the pods");
        self.delete_all(&sets, &DeleteParams::foreground()).await?;
        self.options.step("Deleting the other objects");
        self.delete_all(&others, &DeleteParams::background()).await?;
        for claim in of_kind(&kept, "PersistentVolumeClaim") {
            let found = self.api.get::<PersistentVolumeClaim>(&claim.name).await?;
            if found.is_none_or(|claim| claim.is_terminating()) {
                return Err(Error::failed(format!(
                    "{} was to stay, but something else has deleted it",
                    reference(claim)
                )));
            }
        }
        for revision in &revisions {
            self.api.delete::<Secret>(&revision.name).await?;
        }
        Ok(())
    }

    async fn parts(&self, release: &str, with_volumes: bool) -> Result<Parts> {
        let (revisions, history) = (self.revision_secrets(release).await?, self.history(release).await?);
        let found = self.inventory(release, &applied_by(&history)).await?;
        if let Some(owner) = found.owner {
            return Err(Error::refused(format!(
                "{owner} manages this release, so delete it there. If it no longer does, run rqchart apply with --take-over first"
            )));
        }
        let shared = if with_volumes { self.shared_claims(&found).await? } else { Vec::new() };
        let stays = |object: &Manifest| match object.kind.as_str() {
            "PersistentVolumeClaim" | "PersistentVolume" => {
                !with_volumes || shared.iter().any(|it| it.includes(object))
            }
            "Namespace" | "CustomResourceDefinition" => true,
            _ => false,
        };
        let binders = self.binders(release).await?;
        let (kept, deleted) = found.objects.into_iter().chain(binders).chain(found.claims).partition(stays);
        Ok(Parts { deleted, kept, revisions, shared: shared.iter().map(shared::SharedClaim::explain).collect() })
    }

    /// With `whenDeleted: Delete`, a StatefulSet owns its claims, and Kubernetes would delete them with it.
    pub(crate) async fn keep_claims(&self, release: &str, sets: &[Manifest]) -> Result<()> {
        let retain = json!({ "spec": { "persistentVolumeClaimRetentionPolicy": { "whenDeleted": "Retain", "whenScaled": "Retain" } } });
        for set in sets {
            let policy = &set.spec()["persistentVolumeClaimRetentionPolicy"];
            if policy["whenDeleted"] == "Delete" || policy["whenScaled"] == "Delete" {
                self.api.patch::<StatefulSet>(&set.name, retain.clone()).await?;
                let is_seen = |set: Manifest| set.as_set().is_observed();
                let check = || async {
                    let is_seen = self.api.get::<StatefulSet>(&set.name).await?.is_none_or(is_seen);
                    if is_seen { Ok(()) } else { Err(Error::failed("Kubernetes hasn't seen that the claims stay")) }
                };
                self.options.retry(check).await?;
            }
        }
        // The controller would remove these references only from the claims of pods that run.
        for claim in self.inventory(release, sets).await?.claims {
            let others: Vec<_> = claim
                .owner_references()
                .filter(|owner| owner["kind"] != "StatefulSet" && owner["kind"] != "Pod")
                .collect();
            if others.len() < claim.owner_references().len() {
                self.api
                    .patch::<PersistentVolumeClaim>(&claim.name, json!({ "metadata": { "ownerReferences": others } }))
                    .await?;
            }
        }
        Ok(())
    }

    pub(crate) async fn delete_all(&self, objects: &[Manifest], params: &DeleteParams) -> Result<()> {
        let mut deleted = Vec::new();
        for object in objects {
            if let Some(kind) = self.api.like(object).await? {
                self.options.retry(|| kind.delete_exactly(object, params.clone())).await?;
                deleted.push((kind, object));
            }
        }
        for (kind, object) in &deleted {
            self.options.retry(|| kind.check_gone(object)).await?;
        }
        Ok(())
    }
}
