//! Deletes objects.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::ObjectRef;

use crate::act::apply::run::Run;
use crate::error::Result;

impl Run<'_> {
    pub(super) async fn delete(&self, objects: &[ObjectRef]) -> Result<()> {
        let (options, mut deleted) = (&self.cluster.options, Vec::new());
        for object in objects {
            let kind = self.kind_of(object).await?;
            let found = options.retry(|| kind.get(&object.name)).await?;
            if let Some(found) = found.filter(|found| found.kind != "Pod" || self.is_original(found)) {
                // A StatefulSet stays until its pods are gone.
                let params =
                    if found.kind == "StatefulSet" { DeleteParams::foreground() } else { DeleteParams::background() };
                options.retry(|| kind.delete_exactly(&found, params.clone())).await?;
                deleted.push((kind, found));
            }
        }
        for (kind, object) in &deleted {
            options.retry(|| kind.check_gone(object)).await?;
        }
        Ok(())
    }

    pub(super) async fn delete_claims(&self, claims: &[ObjectRef]) -> Result<()> {
        for claim in claims {
            self.delete_claim(&claim.name).await?;
        }
        Ok(())
    }

    /// Deletes a PVC, unless this step has replaced it already. It stays until its pod is gone.
    pub(super) async fn delete_claim(&self, name: &str) -> Result<()> {
        let claim = self.get::<PersistentVolumeClaim>(name).await?;
        let Some(claim) = claim.filter(|claim| self.is_original(claim)) else { return Ok(()) };
        let claims = self.cluster.api.all::<PersistentVolumeClaim>();
        self.cluster.options.retry(|| claims.delete_exactly(&claim, DeleteParams::background())).await
    }

    pub(super) async fn orphan_pods(&self, name: &str) -> Result<()> {
        let Some(set) = self.set(name).await?.filter(|set| self.is_original(set)) else { return Ok(()) };
        let (options, sets) = (&self.cluster.options, self.cluster.api.all::<StatefulSet>());
        if !set.is_terminating() {
            let new = self.objects().into_iter().find(|new| new.kind == "StatefulSet" && new.name == name);
            let count = new.and_then(|new| new.as_set().explicit_replicas());
            self.wait_before_scale_in(&set, count.unwrap_or(u32::MAX)).await?;
            self.wait_before_restart(&set, count).await?;
            options.retry(|| sets.delete_exactly(&set, DeleteParams::orphan())).await?;
        }
        options.retry(|| sets.check_gone(&set)).await
    }
}
