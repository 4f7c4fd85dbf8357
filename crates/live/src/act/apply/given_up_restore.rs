//! Ends a restore that was interrupted before its load. The steps of the change have already scaled the cluster out.

use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::internal::views::ObjectExt as _;
use serde_json::json;

use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::error::Result;
use crate::judge::change::Change;
use crate::judge::change::during_repair::given_up_sets;
use crate::observe::inventory::is_same;
use crate::observe::observation::{SCALED_IN_FROM, scaled_in_from};

impl Cluster {
    pub(super) async fn end_given_up_restore(&self, change: &Change) -> Result<()> {
        let guard = Guard::with(&self.api, change.found.ownership.clone());
        for live in given_up_sets(&change.found, change.kind) {
            let Some(desired) = change.desired.objects.iter().find(|it| is_same(it, live)) else { continue };
            let mut patch = json!({ "metadata": { "annotations": { SCALED_IN_FROM: null } } });
            // The manifests have no count for readers with an autoscaler, and that never scales up from 0.
            let replicas = scaled_in_from(live).filter(|_| desired.as_set().explicit_replicas().is_none());
            if let Some(replicas) = replicas {
                self.options.step(&format!("Scaling {} back to {replicas}", live.name));
                patch["spec"]["replicas"] = replicas.into();
            }
            self.options.retry(|| guard.patch::<StatefulSet>(&live.name, &patch)).await?;
            if replicas.is_some() {
                self.release(Some(&change.desired.release)).await?.wait_for_all_pods().await?;
            }
        }
        Ok(())
    }
}
