//! Finds the claims of a release that another release mounts, such as with `backup.scheduled.volume.existingClaim`.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::batch::v1::CronJob;
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, PodView};

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{of_kind, reference};
use crate::error::Result;
use crate::observe::inventory::Inventory;

/// A claim that must outlive its release.
pub(super) struct SharedClaim {
    claim: Manifest,
    /// The CronJob or StatefulSet that mounts it.
    user: Manifest,
}

impl SharedClaim {
    /// Whether an object is this claim, or its volume.
    pub(super) fn includes(&self, object: &Manifest) -> bool {
        object.uid() == self.claim.uid()
            || object.kind == "PersistentVolume" && self.claim.as_claim().volume_name() == Some(&object.name)
    }

    pub(super) fn explain(&self) -> String {
        let release = self.user.release().map_or_else(String::new, |name| format!(" of the release {name}"));
        format!("{} stays, because {}{release} uses it", reference(&self.claim), reference(&self.user))
    }
}

impl Cluster {
    pub(super) async fn shared_claims(&self, found: &Inventory) -> Result<Vec<SharedClaim>> {
        let rendered = of_kind(&found.objects, "PersistentVolumeClaim");
        let (sets, jobs) = tokio::join!(self.api.list::<StatefulSet>(""), self.api.list::<CronJob>(""));
        // A release without a claim for backups needs no permission for CronJobs.
        let jobs =
            jobs.or_else(
                |error| if error.is_missing_permission() && rendered.is_empty() { Ok(vec![]) } else { Err(error) },
            );
        let mut others = [sets?, jobs?].concat();
        others.retain(|other| !found.objects.iter().any(|own| own.uid() == other.uid()));
        let shared = |claim: &Manifest| {
            let user =
                others.iter().find(|other| PodView::template_of(other).claim_names().any(|name| name == claim.name))?;
            Some(SharedClaim { claim: claim.clone(), user: user.clone() })
        };
        Ok(rendered.into_iter().chain(&found.claims).filter_map(shared).collect())
    }
}
