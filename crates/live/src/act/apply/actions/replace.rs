//! Restarts pods by deleting them, with or without their disks.

use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::Pods;

use crate::act::apply::run::Run;
use crate::error::Result;
use crate::judge::quorum::check_stop;

impl Run<'_> {
    pub(super) async fn replace_pod(&self, name: &str) -> Result<()> {
        let (set, _) = name.rsplit_once('-').unwrap_or_default();
        // A recovery restarts its survivor because there is no leader.
        if self.journal.kind.needs_healthy_cluster() {
            self.wait_until(set, |seen| check_stop(seen, &[name.to_owned()], true)).await?;
        }
        self.restart(name).await
    }

    pub(super) async fn replace_pods(
        &self,
        pods: &Pods,
        upwards: bool,
        claim: Option<&str>,
        except: &[u32],
    ) -> Result<()> {
        let (set, count) = (&pods.set.name, self.count(pods).await?);
        for step in 0..count {
            let ordinal = if upwards { step } else { count - 1 - step };
            let name = format!("{set}-{ordinal}");
            if except.contains(&ordinal) || self.is_replaced(set, &name, claim).await? {
                continue;
            }
            self.wait_for_pods(set, Some(count), false).await?;
            if self.cluster.release_of(set).await?.is_some() {
                self.wait_until(set, |seen| check_stop(seen, std::slice::from_ref(&name), claim.is_none())).await?;
            }
            if let Some(template) = claim {
                self.delete_claim(&format!("{template}-{name}")).await?;
            }
            self.restart(&name).await?;
        }
        self.wait_for_pods(set, Some(count), false).await
    }

    /// Whether an earlier attempt at this step has replaced a pod, or has at least deleted it.
    async fn is_replaced(&self, set: &str, name: &str, claim: Option<&str>) -> Result<bool> {
        if let Some(template) = claim {
            let claim = self.get::<PersistentVolumeClaim>(&format!("{template}-{name}")).await?;
            return Ok(claim.is_none_or(|claim| !self.is_original(&claim)));
        }
        let set = self.set(set).await?;
        let newest = set.as_ref().and_then(|set| set.as_set().update_revision());
        let is_new = |pod: Manifest| !self.is_original(&pod) && pod.as_pod().revision() == newest;
        Ok(self.get::<Pod>(name).await?.is_some_and(is_new))
    }

    async fn restart(&self, name: &str) -> Result<()> {
        if let Some(pod) = self.own::<Pod>(name).await? {
            self.cluster.options.retry(|| pod.delete(DeleteParams::background())).await?;
            self.cluster.options.retry(|| pod.check_gone()).await?;
        }
        self.wait_for_pod(name).await
    }
}
