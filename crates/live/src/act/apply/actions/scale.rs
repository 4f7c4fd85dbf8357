//! Sets the number of pods, or leaves that to an autoscaler.

use rqchart::Manifest;
use rqchart::internal::plan::scripts_of;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::ObjectRef;
use serde_json::json;

use crate::act::apply::run::Run;
use crate::error::Result;
use crate::judge::quorum::check_stop;

impl Run<'_> {
    pub(in crate::act::apply) async fn scale(&self, name: &str, count: u32) -> Result<()> {
        if let Some(set) = self.set(name).await? {
            self.wait_before_scale_in(&set, count).await?;
        }
        let patch = json!({ "spec": { "replicas": count } });
        self.patch_set(name, &patch).await
    }

    /// Waits until the cluster can do without the pods from the ordinal `count` on. A stop of all pods needs no quorum.
    pub(super) async fn wait_before_scale_in(&self, set: &Manifest, count: u32) -> Result<()> {
        let leaving: Vec<_> =
            (count..set.as_set().replicas()).map(|ordinal| format!("{}-{ordinal}", set.name)).collect();
        let needs_no_quorum = count == 0 || leaving.is_empty() || scripts_of(set).is_none();
        if needs_no_quorum || self.has_lost_its_voters(set).await? {
            return Ok(());
        }
        self.wait_until(&set.name, |seen| {
            let has_voters = seen.pods.iter().any(|pod| pod.may_vote && leaving.contains(&pod.name));
            let has_data = seen.pods.iter().any(|pod| pod.has_data() || pod.state.is_none() && pod.has_volume);
            if has_voters && has_data { check_stop(seen, &leaving, false) } else { Ok(()) }
        })
        .await
    }

    /// Gives `spec.replicas` a second field manager. Otherwise the server would reset it when the next apply leaves it out.
    pub(super) async fn hand_over_replicas(&self, workload: &ObjectRef) -> Result<()> {
        let kind = self.kind_of(workload).await?;
        let guard = self.guard().await?;
        let hand_over = || async {
            let Some(live) = kind.get(&workload.name).await? else { return Ok(()) };
            let object = json!({
                "apiVersion": live.object["apiVersion"],
                "kind": live.kind,
                "metadata": { "name": live.name },
                "spec": { "replicas": live.as_set().replicas() },
            });
            guard.apply(&kind, "rqchart-for-autoscaler", &object).await.map(drop)
        };
        self.cluster.options.retry(hand_over).await
    }
}
