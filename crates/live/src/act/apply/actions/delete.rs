//! Deletes objects.

use std::time::Duration;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::parts::Parts;
use rqchart::internal::views::{ObjectExt as _, items};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::ObjectRef;
use serde_json::Value;

use crate::act::apply::run::Run;
use crate::connect::guard::{Guard, Owned, Removal};
use crate::error::{Result, answered};
use crate::observe::inventory::is_same;
use crate::observe::release_objects::needed_by;

/// How long a working controller may take to remove its finalizer.
const FINALIZERS: Duration = Duration::from_secs(3);
/// How long a running Job may hold the workloads back on the way to an earlier version.
const LAST_SECONDS: Duration = Duration::from_secs(5);

impl Run<'_> {
    pub(super) async fn delete(&mut self, objects: &[ObjectRef]) -> Result<()> {
        let (options, guard, mut deleted) = (&self.cluster.options, self.guard_with_neighbours().await?, Vec::new());
        for object in objects {
            let Some(found) = self.to_delete(&guard, object).await? else { continue };
            if found.object.is_kind("Job") && !found.object.is_binder() && !self.wait_for_job(&found.object).await? {
                continue;
            }
            let params = match found.object.known_kind() {
                "Pod" if !self.is_original(&found.object) => continue,
                "StatefulSet" => DeleteParams::foreground(), // it stays until its pods are gone
                _ => DeleteParams::background(),
            };
            options.retry(|| found.delete(params.clone())).await?;
            deleted.push(found);
        }
        for object in &deleted {
            self.wait_until_gone(object).await?;
        }
        Ok(())
    }

    /// Waits until no container of a Job runs. Going back waits only for a moment, and returns `false` if it leaves the Job out.
    async fn wait_for_job(&mut self, job: &Manifest) -> Result<bool> {
        let goes_back = self.journal.goes_back();
        let limit = if goes_back { LAST_SECONDS } else { self.cluster.options.timeout };
        match answered(self.cluster.wait_until_ended(self.release, job, limit).await)? {
            Ok(()) => Ok(true),
            Err(_) if goes_back => {
                let reason = format!("it still runs. {}", self.cluster.commands(self.release).way_to_stop(job));
                self.leave_out(job, reason);
                Ok(false)
            }
            Err(error) => Err(error),
        }
    }

    /// Nothing depends on the end of an object that the application no longer has, so its finalizers get only a moment.
    async fn wait_until_gone(&self, deleted: &Owned) -> Result<()> {
        let (options, object) = (&self.cluster.options, &deleted.object);
        let finalizers: Vec<_> = items(&object.metadata()["finalizers"]).filter_map(Value::as_str).collect();
        let is_needed = || {
            let all = self.all_manifests();
            self.objects().iter().chain(Parts::read(&all).database).any(|it| is_same(it, object))
        };
        if finalizers.is_empty() || is_needed() {
            return options.retry(|| deleted.check_gone()).await;
        }
        if answered(options.retry_for(FINALIZERS, || deleted.check_gone()).await)?.is_err() {
            let (name, finalizers) = (object.reference(), finalizers.join(", "));
            options
                .warn(&format!("{name} is deleted, but stays until a controller removes its finalizer {finalizers}"));
        }
        Ok(())
    }

    /// Returns `None` if an object is gone, or stays for somebody else.
    async fn to_delete(&self, guard: &Guard, object: &ObjectRef) -> Result<Option<Owned>> {
        let (options, kind) = (&self.cluster.options, self.kind_of(object).await?);
        let manifests = self.objects();
        if manifests.iter().any(|new| new.is_named_by(object) && kind.has_kind_of(new)) {
            return options.retry(|| guard.adopt(&kind, &object.name)).await;
        }
        // Somebody else can keep a volume in the pod template.
        let is_rendered = |set: &&Manifest| manifests.iter().any(|new| is_same(new, set));
        let sets: Vec<_> = guard.ownership.own_sets().filter(is_rendered).cloned().collect();
        let is_near = object.namespace.as_deref().is_none_or(|name| name == self.cluster.namespace());
        if is_near && needed_by(&sets).iter().any(|needed| needed.is_named_by(object)) {
            options.step(&format!("  {object} stays, because the pod template of the database still needs it"));
            return Ok(None);
        }
        Ok(match options.retry(|| guard.remove(&kind, &object.name)).await? {
            Removal::Allowed(owned) if self.is_applied_in_other_group(&owned.object, &manifests).await? => {
                options.step(&format!("  {object} stays, because two API groups serve it"));
                None
            }
            Removal::Allowed(owned) => Some(*owned),
            Removal::Gone => None,
            Removal::Refused(sentence) => {
                options.step(&format!("  {sentence}"));
                None
            }
        })
    }

    /// Whether one of the manifests has reached the same object through another API group.
    async fn is_applied_in_other_group(&self, live: &Manifest, manifests: &[Manifest]) -> Result<bool> {
        for new in manifests
            .iter()
            .filter(|new| new.name == live.name && (new.is_custom_resource() || live.is_custom_resource()))
        {
            let applied = self.cluster.options.retry(|| async {
                let Some(kind) = self.cluster.api.like(new).await? else { return Ok(None) };
                kind.get(&new.name).await
            });
            if applied.await?.is_some_and(|applied| applied.uid() == live.uid()) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub(super) async fn delete_claims(&self, claims: &[ObjectRef]) -> Result<()> {
        for claim in claims {
            self.delete_claim(&claim.name).await?;
        }
        Ok(())
    }

    /// Deletes a PVC, unless this step has replaced it already. It stays until its pod is gone.
    pub(super) async fn delete_claim(&self, name: &str) -> Result<()> {
        let claim = self.own::<PersistentVolumeClaim>(name).await?;
        let Some(claim) = claim.filter(|claim| self.is_original(&claim.object)) else { return Ok(()) };
        self.cluster.options.retry(|| claim.delete(DeleteParams::background())).await
    }

    pub(super) async fn orphan_pods(&self, name: &str) -> Result<()> {
        let owned = self.own::<StatefulSet>(name).await?.filter(|set| self.is_original(&set.object));
        let Some(owned) = owned else { return Ok(()) };
        let (options, set) = (&self.cluster.options, &owned.object);
        if !set.is_terminating() {
            let new = self.objects().into_iter().find(|new| new.is_kind("StatefulSet") && new.name == name);
            let count = new.and_then(|new| new.as_set().explicit_replicas());
            self.wait_before_scale_in(set, count.unwrap_or(u32::MAX)).await?;
            self.wait_before_restart(set, count).await?;
            options.retry(|| owned.delete(DeleteParams::orphan())).await?;
        }
        options.retry(|| owned.check_gone()).await
    }
}
