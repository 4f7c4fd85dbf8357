//! Finds or starts a container that can read the volume of a pod, also if that pod can't start or is scaled away.

use std::time::Duration;

use futures_util::FutureExt as _;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::jiff::{SignedDuration, Timestamp};
use rqchart::Manifest;
use rqchart::internal::views::{ContainerStatus, DATA_VOLUME, ObjectExt as _, items, named};
use serde_json::{Value, json};

use crate::act::templates::helper_pod;
use crate::connect::guard::Owned;
use crate::connect::kubernetes::ordinal;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::observe::folder::Folder;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::Phase;

/// How long a container may take to start. That is enough to attach a cloud's disk.
const STARTING: Duration = Duration::from_mins(2);
/// How long an ephemeral container is used again. It lives for at least three hours.
const REUSE: SignedDuration = SignedDuration::from_mins(30);
const HELPER: &str = "rqchart";

impl Release {
    /// Does some work with the files of a pod.
    pub(crate) async fn with_folder<T, F: Future<Output = Result<T>>>(
        &self,
        current: &LiveObservation,
        name: &str,
        work: impl FnOnce(Folder) -> F,
    ) -> Result<T> {
        let seen = current.seen.pod(name);
        if seen.is_some_and(|pod| pod.has_lost_its_kubelet || current.seen.dead_home_of(pod).is_some()) {
            return Err(Error::failed(format!("the node of {name} is down")));
        }
        let container = match seen.filter(|pod| pod.node.is_some() && !pod.has_ended) {
            Some(pod) if pod.phase == Phase::Running && !pod.is_crash_looping() => self.voters().container.clone(),
            Some(_) => self.add_container(current.pod(name)?).boxed().await?,
            None => return self.with_helper_pod(current, name, work).await,
        };
        work(Folder::new(&self.api, name, (name, &container))).await
    }

    /// Returns the name of an ephemeral container. Another pod couldn't mount an `emptyDir`, or a claim with `ReadWriteOncePod`.
    async fn add_container(&self, pod: &Manifest) -> Result<String> {
        let own = self.guard().await?.require::<Pod>(&pod.name).await?;
        let pod = &own.object;
        if let Some(name) = items(&pod.status()["ephemeralContainerStatuses"]).find_map(name_if_reusable) {
            return Ok(name.to_owned());
        }
        let name = format!("{HELPER}-{}", items(&pod.spec()["ephemeralContainers"]).len());
        self.options.step(&format!("Adding a container to {}, which reads its volume", pod.name));
        own.add_container(self.reader(&name, pod.as_pod().container(&self.voters().container).json())).await?;
        self.wait_for_container(&pod.name, "ephemeralContainerStatuses", &name).await.map(|()| name)
    }

    async fn with_helper_pod<T, F: Future<Output = Result<T>>>(
        &self,
        current: &LiveObservation,
        name: &str,
        work: impl FnOnce(Folder) -> F,
    ) -> Result<T> {
        let set =
            current.sets.iter().find(|set| ordinal(&set.name, name).is_some()).ok_or_else(Error::cluster_changed)?;
        if set.as_set().data_claim_template().is_none() {
            return Err(Error::failed(format!("{name} has no disk")));
        }
        let template = set.as_set().template();
        let rqlite = template.container(&self.voters().container).json();
        let mut container = self.reader(HELPER, rqlite);
        container["resources"] = rqlite["resources"].clone();
        let mut pod = helper_pod(set, &format!("{name}-disk-"), container);
        let claim = json!({ "claimName": format!("{DATA_VOLUME}-{name}") });
        pod["spec"]["volumes"] = json!([{ "name": DATA_VOLUME, "persistentVolumeClaim": claim }]);
        pod["spec"]["nodeSelector"] = template.spec()["nodeSelector"].clone();
        // A local volume can be on a node that is cordoned.
        let cordon = json!({ "key": "node.kubernetes.io/unschedulable", "operator": "Exists" });
        pod["spec"]["tolerations"] = items(&template.spec()["tolerations"]).cloned().chain([cordon]).collect();
        self.options.step(&format!("Starting a pod that reads the volume of {name}"));
        let pod = Owned::create_temporary(&self.api, self.api.all::<Pod>(), &pod).await?;
        let result = async {
            self.wait_for_container(&pod.object.name, "containerStatuses", HELPER).await?;
            work(Folder::new(&self.api, name, (&pod.object.name, HELPER))).await
        };
        let result = Box::pin(result).await;
        Owned::delete_temporary(&self.api, |it| it.uid() == pod.object.uid()).await?;
        self.options.retry(|| pod.check_gone()).await.and(result)
    }

    /// Returns a container that only waits. An ephemeral one can't be removed, so it ends by itself.
    fn reader(&self, name: &str, rqlite: &Value) -> Value {
        json!({
            "name": name,
            "image": rqlite["image"],
            "command": ["sh", "-c", "trap exit TERM; sleep $0 & wait", self.options.helper_seconds().to_string()],
            "securityContext": rqlite["securityContext"],
            "volumeMounts": [named(&rqlite["volumeMounts"], DATA_VOLUME)],
        })
    }

    async fn wait_for_container(&self, pod: &str, statuses: &str, name: &str) -> Result<()> {
        let check = || async {
            let is_running = |pod: Manifest| ContainerStatus(named(&pod.status()[statuses], name)).is_running();
            let runs = self.api.get::<Pod>(pod).await?.is_some_and(is_running);
            if runs { Ok(()) } else { Err(Error::failed(format!("the container {name} of {pod} hasn't started"))) }
        };
        self.options.retry_for(STARTING, check).await
    }
}

fn name_if_reusable(status: &Value) -> Option<&str> {
    let start: Timestamp = status["state"]["running"]["startedAt"].as_str()?.parse().ok()?;
    let name = status["name"].as_str().filter(|name| name.starts_with(&format!("{HELPER}-")))?;
    (Timestamp::now().duration_since(start) < REUSE).then_some(name)
}
