//! Runs one action of a plan. Each is idempotent, so an interrupted run can repeat it.

mod backup;
mod delete;
mod manifests;
mod members;
mod patch;
mod replace;
mod scale;
mod temporary;

use k8s_openapi::Resource;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Service;
use rqchart::Manifest;
use rqchart::internal::plan::inventory::api_version;
use rqchart::internal::plan::scripts_of;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::{GroupKind, kinds};
use rqchart_core::plan::{Action, Condition, ObjectRef, Pods};
use serde_json::Value;

use super::run::Run;
use crate::connect::guard::Owned;
use crate::connect::kubernetes::{Objects, is_readers, ordinal};
use crate::error::{Error, Result};
use crate::judge::quorum::check_pods;
use crate::observe::revision::{LeftOut, Revision};

pub(super) use manifests::{defines, missing_kind, preparing_patch};

const UNKNOWN_ACTION: &str = "this version of rqchart can't run the step";

impl Run<'_> {
    /// `text` describes the action's step.
    pub(super) async fn act(&mut self, action: &Action, text: &str) -> Result<()> {
        match action {
            Action::Confirm => self.confirm(text).await,
            Action::Check { condition: Condition::NoNewerRows { cluster, .. }, .. } => {
                self.check_before_load(&cluster.set.name).await
            }
            Action::Check { condition, .. } => self.check(condition).await,
            Action::Wait { condition, .. } => self.wait(condition).await,
            Action::Apply { manifests, helm: None, except, .. }
                if !manifests.is_old && manifests.settings.is_empty() =>
            {
                self.apply(except).await
            }
            Action::RunHook { event, hook, .. } => self.run_hook(event, hook).await,
            Action::CleanUpHooks { event, .. } => self.clean_up_hooks(event).await,
            Action::StartTemporary { deployment, temporary, .. } => self.start_temporary(deployment, temporary).await,
            Action::Scale { set, replicas, .. } => self.scale(&set.name, *replicas).await,
            Action::ForgetReplicas { set, .. } => self.hand_over_replicas(set).await,
            Action::SetImage { set, container, image, .. } => self.set_image(&set.name, container, image).await,
            Action::Patch { objects, patch, .. } => self.patch(objects, patch).await,
            Action::PatchClaims { pods, claim, patch, .. } => self.patch_claims(pods, claim, patch).await,
            Action::Delete { objects, .. } => self.delete(objects).await,
            Action::DeleteClaims { claims, .. } => self.delete_claims(claims).await,
            Action::OrphanPods { set, .. } => self.orphan_pods(&set.name).await,
            Action::ReplacePod { pod, .. } => self.replace_pod(&pod.name).await,
            Action::ReplacePods { pods, upwards, claim, except, .. } => {
                self.replace_pods(pods, *upwards, claim.as_deref(), except).await
            }
            Action::RemoveMembers { cluster, members, .. } => self.remove_members(&cluster.set.name, members).await,
            Action::BackUp { cluster, allows_writes, .. } => self.back_up(&cluster.set.name, *allows_writes).await,
            Action::Load { cluster, .. } => self.load(&cluster.set.name).await,
            Action::Stop => Err(Error::refused(format!("rqchart can't do this itself: {text}"))),
            _ => Err(Error::refused(format!("{UNKNOWN_ACTION}: {text}"))),
        }
    }

    async fn confirm(&self, text: &str) -> Result<()> {
        let (options, text) = (self.options.clone(), text.to_owned());
        let is_done = tokio::task::spawn_blocking(move || options.ask(&text)).await.unwrap_or(false);
        if is_done { Ok(()) } else { Err(Error::refused("it wasn't confirmed")) }
    }

    /// Returns the objects of a reference's kind. The manifests know the API of a custom resource.
    pub(super) async fn kind_of(&self, object: &ObjectRef) -> Result<Objects> {
        let earlier = self.earlier.iter().rev().flat_map(Revision::applied);
        let has_kind = |it: &&Value| {
            let group = it["apiVersion"].as_str().and_then(|version| version.split_once('/')).unwrap_or_default().0;
            GroupKind::new(group, it["kind"].as_str().unwrap_or_default()).is(object.group_kind())
        };
        let known = self.revision.applied().chain(&self.journal.previous).chain(earlier).find(has_kind);
        let version = known.and_then(|it| it["apiVersion"].as_str().map(str::to_owned));
        let version = version.or_else(|| kinds::find(object.known_kind()).map(api_version)).unwrap_or_default();
        let api = self.cluster.api.in_namespace(object.namespace.as_deref().or(Some(self.cluster.namespace())));
        let objects = self.cluster.options.retry(|| api.kind(&version, &object.kind)).await?;
        objects.ok_or_else(|| Error::refused(format!("the cluster has no kind {}", object.kind)))
    }

    /// Lets the run go back without an object. Its end names the object, with the reason.
    fn leave_out(&mut self, object: &Manifest, reason: String) {
        self.cluster.options.step(&format!("  Leaving {} out", object.reference()));
        self.journal.left_out.retain(|it| !object.is_named_by(&it.object));
        self.journal.left_out.push(LeftOut { object: object.reference(), reason });
    }

    async fn set(&self, name: &str) -> Result<Option<Manifest>> {
        self.get::<StatefulSet>(name).await
    }

    /// Gets an object, with retries.
    async fn get<K: Resource>(&self, name: &str) -> Result<Option<Manifest>> {
        self.cluster.options.retry(|| self.cluster.api.get::<K>(name)).await
    }

    /// Gets an object of the release in order to change it, with retries.
    async fn own<K: Resource>(&self, name: &str) -> Result<Option<Owned>> {
        let guard = self.guard().await?;
        self.cluster.options.retry(|| guard.own::<K>(name)).await
    }

    async fn patch_set(&self, name: &str, patch: &Value) -> Result<()> {
        let guard = self.guard().await?;
        self.cluster.options.retry(|| guard.patch::<StatefulSet>(name, patch)).await
    }

    async fn count(&self, pods: &Pods) -> Result<u32> {
        match pods.count {
            Some(count) => Ok(count),
            None => Ok(self.set(&pods.set.name).await?.map_or(0, |set| set.as_set().replicas())),
        }
    }

    /// Whether a StatefulSet has readers whose voters are being replaced. They can't be observed then, and no quorum depends on them.
    async fn has_lost_its_voters(&self, set: &Manifest) -> Result<bool> {
        // The new manifests may have no readers, so only the running StatefulSet can tell.
        Ok(is_readers(set) && self.cluster.options.retry(|| self.cluster.release_of(&set.name)).await?.is_none())
    }

    /// Waits until the pods of a running StatefulSet can take a restart. Those from the ordinal `end` on don't matter.
    async fn wait_before_restart(&self, set: &Manifest, end: Option<u32>) -> Result<()> {
        if !self.journal.kind.needs_healthy_cluster() || set.as_set().replicas() == 0 || scripts_of(set).is_none() {
            return Ok(());
        }
        // An earlier step may have deleted it, and pods can't be Ready until it is applied again.
        let service = set.as_set().service_name().unwrap_or_default();
        if self.get::<Service>(service).await?.is_none() || self.has_lost_its_voters(set).await? {
            return Ok(());
        }
        let stays = |pod: &str| ordinal(&set.name, pod).is_some_and(|ordinal| ordinal < end.unwrap_or(u32::MAX));
        self.wait_until(&set.name, |seen| check_pods(seen, |pod| stays(&pod.name))).await
    }
}

#[cfg(test)]
mod tests;
