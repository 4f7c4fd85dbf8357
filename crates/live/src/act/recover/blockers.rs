//! Keeps the scheduler from putting a pod on a node, without changing that node or the StatefulSet.
//!
//! The scheduler also obeys the anti-affinity of the pods that are on a node already. A blocker is such a pod, which only sleeps.

use k8s_openapi::api::core::v1::Pod;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use serde_json::{Value, json};

use crate::act::templates::{POD_NAME, helper_pod};
use crate::connect::release::Release;
use crate::error::Result;
use crate::judge::recovery::Blocker;
use crate::observe::gather::LiveObservation;
use crate::observe::scheduler::{HOSTNAME, REQUIRED, ZONE};

/// Its value is the voters' StatefulSet.
const LABEL: &str = "rqchart/blocker-for";
/// A blocker that an interrupted run has left ends after this time.
const SECONDS: u32 = 600;

impl Release {
    pub(super) async fn add_blockers(&self, current: &LiveObservation, blockers: &[Blocker]) -> Result<()> {
        for blocker in blockers {
            let set = current.set_of(current.seen.pod(&blocker.pod).expect("it was planned from this observation"));
            let mut pod = blocker_pod(blocker, set, &self.voters().container);
            pod["metadata"]["labels"][LABEL] = json!(self.voters().name);
            let purpose = format!("cannot create the pod that keeps {} off {}", blocker.pod, blocker.node);
            self.api.create::<Pod>(&pod).await.map_err(|error| error.after(&purpose))?;
        }
        Ok(())
    }

    pub(super) async fn remove_blockers(&self) -> Result<()> {
        for pod in self.api.list::<Pod>(&format!("{LABEL}={}", self.voters().name)).await? {
            self.guard().await?.delete::<Pod>(&pod.name, pod.uid(), DeleteParams::background().grace_period(0)).await?;
        }
        Ok(())
    }
}

fn blocker_pod(blocker: &Blocker, set: &Manifest, container: &str) -> Value {
    let rqlite = set.as_set().template().container(container).json();
    let size = json!({ "cpu": "10m", "memory": "32Mi" });
    let container = json!({
        "name": "sleep",
        "image": rqlite["image"],
        "command": ["sleep", SECONDS.to_string()],
        "securityContext": rqlite["securityContext"],
        "resources": { "requests": size, "limits": size },
    });
    let key = if blocker.covers_zone { ZONE } else { HOSTNAME };
    let term = json!({ "topologyKey": key, "labelSelector": { "matchLabels": { POD_NAME: blocker.pod } } });
    let mut pod = helper_pod(set, &format!("{}-blocker-", blocker.pod), container);
    pod["spec"]["nodeName"] = json!(blocker.node);
    pod["spec"]["affinity"] = json!({ "podAntiAffinity": { REQUIRED: [term] } });
    pod["spec"]["activeDeadlineSeconds"] = json!(SECONDS);
    pod
}
