//! Deletes the objects of an install that [starts over](crate::judge::change::reinstall).

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;

use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::error::{Error, Result};
use crate::judge::change::Change;
use crate::judge::change::reinstall::is_unbound;

impl Cluster {
    pub(super) async fn delete_leftovers(&self, release: &str, change: &Change) -> Result<()> {
        let (sets, claims): (Vec<_>, Vec<_>) =
            change.leftovers.iter().cloned().partition(|object| object.is_kind("StatefulSet"));
        if !sets.is_empty() {
            self.keep_claims(release, &sets).await?;
        }
        self.delete_all((release, &sets), &sets, &DeleteParams::foreground()).await?;
        let guard = Guard::with(&self.api, change.found.ownership.clone());
        for claim @ Manifest { name, .. } in &claims {
            let delete = || async {
                let now = guard.own::<PersistentVolumeClaim>(name).await?;
                let Some(now) = now.filter(|now| now.object.uid() == claim.uid()) else { return Ok(()) };
                if !is_unbound(&now.object) {
                    return Err(Error::refused(format!("{name} has got a volume meanwhile, so it stays. Try again")));
                }
                now.delete_unchanged().await?;
                now.check_gone().await
            };
            self.options.retry(delete).await?;
        }
        Ok(())
    }
}
