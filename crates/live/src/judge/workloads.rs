//! Decides how far a workload of the application has come, and why it gets no further.

mod custom_resources;

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::plan::{LAST_APPLIED, unready_reason};
use rqchart::internal::views::{ContainerStatus, ObjectExt as _, PodView};
use rqchart_core::internal::plan::HasKind as _;
use serde::Serialize;
use serde_json::Value;

use crate::connect::kubernetes::{ordinal, reference};
use crate::observe::workloads::SeenWorkload;

/// A container that waits for one of these reasons is only starting.
const STARTING: [&str; 2] = ["ContainerCreating", "PodInitializing"];
/// A container that waits for one of these reasons never starts.
const HOPELESS: [&str; 2] = ["InvalidImageName", "ErrImageNeverPull"];
/// After so many seconds, a pod that isn't Ready no longer counts as starting.
const START_SECONDS: i64 = 120;

/// The state of a workload of the application, such as a Deployment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct WorkloadStatus {
    /// Its kind.
    pub kind: String,
    /// Its name.
    pub name: String,
    /// How many of its pods are Ready. For a Job: how many have succeeded.
    pub ready: u64,
    /// How many it should have.
    pub wanted: u64,
    /// Why it isn't ready, or a Job hasn't completed. It names the pod.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// How far a workload has come. The texts name the pod and its cause.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum State {
    /// All its pods are new and Ready, or it has completed.
    Done,
    Starting(String),
    /// Something is wrong, which may still pass.
    Troubled(String),
    /// Waiting doesn't help.
    Failed(String),
}

impl State {
    pub(crate) fn reason(&self) -> Option<&str> {
        match self {
            Self::Done => None,
            Self::Starting(reason) | Self::Troubled(reason) | Self::Failed(reason) => Some(reason),
        }
    }
}

/// Whether it is of a kind whose status says when it is ready.
pub(crate) fn can_be_awaited(object: &Manifest) -> bool {
    object.is_kind("Pod") || object.pod_template().is_some() && !object.is_kind("CronJob")
}

/// The same with custom resources, whose conditions may say it.
pub(crate) fn has_readiness(object: &Manifest) -> bool {
    can_be_awaited(object) || object.is_custom_resource()
}

/// Whether a live Deployment is paused, as by `kubectl rollout pause`, although its manifest isn't.
pub(crate) fn is_paused_by_others(live: &Manifest, manifest: &Value) -> bool {
    live.is_kind("Deployment") && live.spec()["paused"] == true && manifest["spec"]["paused"] != true
}

impl SeenWorkload {
    pub(crate) fn status(&self) -> WorkloadStatus {
        let (Manifest { kind, name, .. }, (ready, wanted)) = (&self.object, self.counts());
        let reason = self.state(false).reason().map(str::to_owned);
        WorkloadStatus { kind: kind.clone(), name: name.clone(), ready, wanted, reason }
    }

    /// With `must_end`, a pod is done when it has succeeded, and not when it is Ready.
    pub(crate) fn state(&self, must_end: bool) -> State {
        let object = &self.object;
        if object.is_custom_resource() {
            return custom_resources::state(object);
        }
        let is_done = match object.known_kind() {
            "Job" => object.has_condition("Complete") || object.spec()["suspend"] == true && !must_end,
            "Pod" => object.phase() == Some("Succeeded") || !must_end && object.has_condition("Ready"),
            _ => self.is_rolled_out(),
        };
        if is_done {
            return State::Done;
        }
        if self.is_paused_by_others() && self.is_observed() {
            return State::Troubled(
                "somebody has paused its rollout, and kubectl rollout resume lets it go on".to_owned(),
            );
        }
        let pod = self.worst_pod();
        let cause = pod.map(|pod| format!("{}: {}", pod.name, unready_reason(pod, "").as_deref().unwrap_or("it runs")));
        let is_hopeless =
            pod.is_some_and(|pod| self.has_new_images(pod) && waiting_reasons(pod).any(|it| HOPELESS.contains(&it)));
        let failure = self.failure();
        let refusal = self.refusal();
        let (ready, wanted) = self.counts();
        let text = [failure.clone(), refusal.clone(), cause].into_iter().flatten().collect::<Vec<_>>().join(". ");
        let text =
            if text.is_empty() { format!("{ready} of {wanted} pods are ready, or not all are new") } else { text };
        if failure.is_some() || is_hopeless || object.phase() == Some("Failed") {
            State::Failed(text)
        } else if refusal.is_some() || pod.is_some_and(|pod| is_troubled(pod, self.time)) {
            State::Troubled(text)
        } else {
            State::Starting(text)
        }
    }

    /// Returns the pod that says most about why the workload isn't done.
    pub(crate) fn worst_pod(&self) -> Option<&Manifest> {
        let ends = matches!(self.object.known_kind(), "Job" | "Pod");
        let matters = |pod: &&Manifest| !pod.is_terminating() && (ends || !pod.has_condition("Ready"));
        // A Deployment keeps evicted pods, and their successors have the cause.
        let rank = |pod: &&Manifest| (ends || pod.phase() != Some("Failed"), is_troubled(pod, self.time));
        self.new_pods()
            .into_iter()
            .filter(matters)
            .max_by(|one, other| (rank(one), one.creation_timestamp()).cmp(&(rank(other), other.creation_timestamp())))
    }

    /// Returns the containers of the new pods that have exited with an error, the oldest first.
    pub(crate) fn failed_containers(&self) -> Vec<(&Manifest, ContainerStatus<'_>)> {
        let mut pods = self.new_pods();
        pods.sort_by_key(|pod| pod.creation_timestamp());
        pods.into_iter().filter_map(|pod| Some((pod, failed_container(pod)?))).collect()
    }

    /// Returns the pods of the newest template. Those of an earlier one say nothing about a correction.
    fn new_pods(&self) -> Vec<&Manifest> {
        let updated = self.count("updatedReplicas") + self.count("updatedNumberScheduled");
        let label = match self.object.known_kind() {
            "Deployment" => "pod-template-hash",
            "StatefulSet" | "DaemonSet" => "controller-revision-hash",
            _ => return self.pods.iter().collect(),
        };
        if !self.is_observed() {
            return Vec::new();
        }
        if self.keeps_old_pods() {
            return self.pods.iter().collect();
        }
        if updated == 0 {
            return Vec::new();
        }
        // Only a StatefulSet names its newest template.
        let pods = self.pods.iter().filter(|pod| !pod.is_terminating());
        let newest = pods.max_by_key(|pod| (self.has_new_images(pod), pod.creation_timestamp()));
        let hash = self.object.as_set().update_revision().or_else(|| newest?.label(label));
        self.pods.iter().filter(|pod| pod.label(label) == hash).collect()
    }

    fn keeps_old_pods(&self) -> bool {
        self.object.spec()["updateStrategy"]["type"] == "OnDelete"
            || self.object.spec()["paused"] == true && !self.is_paused_by_others()
    }

    fn is_paused_by_others(&self) -> bool {
        let applied = self.object.annotation(LAST_APPLIED).and_then(|text| text.parse::<Value>().ok());
        applied.is_some_and(|applied| is_paused_by_others(&self.object, &applied))
    }

    /// Whether a pod has the images of the template, and pulls them in the same way.
    fn has_new_images(&self, pod: &Manifest) -> bool {
        let is_same =
            |one: &Value, other: &Value| ["name", "image", "imagePullPolicy"].iter().all(|key| one[key] == other[key]);
        let mut wanted = PodView::template_of(&self.object).all_containers();
        wanted.all(|wanted| pod.as_pod().all_containers().any(|it| is_same(it.json(), wanted.json())))
    }

    /// Returns the pods of an earlier template that aren't Ready. A StatefulSet waits for them forever.
    pub(crate) fn stuck_pods(&self) -> Vec<&Manifest> {
        let set = self.object.as_set();
        let is_stuck = |pod: &&Manifest| {
            let is_outdated = pod.as_pod().revision() != set.update_revision()
                && ordinal(&self.object.name, &pod.name) >= set.partition();
            set.is_rolling() && is_outdated && !pod.has_condition("Ready") && !pod.is_terminating()
        };
        self.pods.iter().filter(is_stuck).collect()
    }

    /// Whether a Job or a pod has its final result, so that none of its containers starts any more.
    pub(crate) fn has_ended(&self) -> bool {
        self.object.has_condition("Complete")
            || self.object.has_condition("Failed")
            || matches!(self.object.phase(), Some("Succeeded" | "Failed"))
    }

    /// Whether the pods of a Job have done its work. Its status says that a moment later.
    pub(crate) fn have_pods_succeeded(&self) -> bool {
        let has_succeeded = |pod: &&Manifest| {
            let mut codes =
                pod.as_pod().container_statuses().map(|it| &it.json()["state"]["terminated"]["exitCode"]).peekable();
            pod.phase() == Some("Succeeded") || codes.peek().is_some() && codes.all(|code| code == 0)
        };
        self.pods.iter().filter(has_succeeded).count() as u64 >= self.counts().1
    }

    /// Returns why its controller can't create a pod.
    fn refusal(&self) -> Option<String> {
        let event = self.event.as_ref().filter(|event| event.text("/reason") == Some("FailedCreate"));
        message(self.object.condition("ReplicaFailure")).or_else(|| event?.text("/message").map(str::to_owned))
    }

    /// Returns a pod with a container that runs.
    pub(crate) fn running_pod(&self) -> Option<&Manifest> {
        let runs = |pod: &&Manifest| pod.as_pod().container_statuses().any(ContainerStatus::is_running);
        self.pods.iter().filter(|pod| !matches!(pod.phase(), Some("Succeeded" | "Failed"))).find(runs)
    }

    pub(crate) fn title(&self) -> String {
        reference(&self.object)
    }

    /// Returns the verdict of Kubernetes, if it has given up.
    fn failure(&self) -> Option<String> {
        let progress = self.object.condition("Progressing");
        let is_late = self.is_observed() && progress["reason"] == "ProgressDeadlineExceeded";
        message(self.object.condition("Failed")).or(is_late.then(|| "its rollout has exceeded its deadline".to_owned()))
    }

    fn is_observed(&self) -> bool {
        self.object.status()["observedGeneration"].as_u64() >= self.object.metadata()["generation"].as_u64()
    }

    fn count(&self, field: &str) -> u64 {
        self.object.status()[field].as_u64().unwrap_or(0)
    }

    /// Returns how many pods are ready, and how many are wanted.
    fn counts(&self) -> (u64, u64) {
        let wanted = |field: &str| self.object.spec()[field].as_u64().unwrap_or(1);
        match self.object.known_kind() {
            "Job" => (self.count("succeeded"), wanted("completions")),
            "Pod" => (self.object.has_condition("Ready").into(), 1),
            "DaemonSet" => (self.count("numberReady"), self.count("desiredNumberScheduled")),
            _ => (self.count("readyReplicas"), wanted("replicas")),
        }
    }

    fn is_rolled_out(&self) -> bool {
        let (spec, (ready, wanted)) = (self.object.spec(), self.counts());
        let (strategy, updated) = (&spec["updateStrategy"], self.count("updatedReplicas"));
        let is_updated = match self.object.known_kind() {
            _ if self.keeps_old_pods() => true,
            "Deployment" => {
                updated >= wanted && self.count("replicas") == updated && self.count("availableReplicas") >= wanted
            }
            "StatefulSet" => {
                updated + strategy["rollingUpdate"]["partition"].as_u64().unwrap_or(0) >= wanted
                    && self.count("replicas") <= wanted
            }
            "DaemonSet" => self.count("updatedNumberScheduled") >= wanted,
            _ => true,
        };
        self.is_observed() && is_updated && ready >= wanted
    }
}

/// Returns the message of a condition that is true.
fn message(condition: &Value) -> Option<String> {
    let text = condition["message"].as_str().or(condition["reason"].as_str()).unwrap_or("it has failed");
    (condition["status"] == "True").then(|| text.trim_end_matches('.').to_owned())
}

fn waiting_reasons(pod: &Manifest) -> impl Iterator<Item = &str> {
    pod.as_pod().container_statuses().filter_map(ContainerStatus::waiting_reason)
}

pub(crate) fn failed_container(pod: &Manifest) -> Option<ContainerStatus<'_>> {
    pod.as_pod().container_statuses().find(|status| has_failed(*status))
}

/// Whether a container has exited with an error, now or before its last start.
fn has_failed(status: ContainerStatus<'_>) -> bool {
    let code = |state: &str| status.json()[state]["terminated"]["exitCode"].as_i64();
    code("state").or(code("lastState")).is_some_and(|code| code != 0)
}

fn is_troubled(pod: &Manifest, now: Timestamp) -> bool {
    let created = pod.creation_timestamp().and_then(|time| time.parse::<Timestamp>().ok());
    let is_late = created.is_some_and(|time| now.as_second() - time.as_second() > START_SECONDS);
    let is_unready = !pod.has_condition("Ready") && pod.phase() != Some("Succeeded");
    is_unready
        && (is_late
            || pod.phase() == Some("Failed")
            || pod.condition("PodScheduled")["status"] == "False"
            || waiting_reasons(pod).any(|reason| !STARTING.contains(&reason))
            || pod.as_pod().container_statuses().any(has_failed))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn an_old_pod_that_is_ready_hides_no_new_one() {
        let state = |(all, updated): (u32, u32), waiting: Option<&str>| {
            let status = json!({
                "observedGeneration": 2, "replicas": all, "updatedReplicas": updated, "readyReplicas": 1, "availableReplicas": 1,
            });
            let object = manifest(json!({ "kind": "Deployment", "metadata": { "generation": 2 }, "status": status }));
            let pod = waiting.map(|reason| {
                let containers = json!([{ "name": "app", "state": { "waiting": { "reason": reason } } }]);
                manifest(json!({ "metadata": { "name": "web-1" }, "status": { "containerStatuses": containers } }))
            });
            SeenWorkload { object, pods: pod.into_iter().collect(), event: None, time: Timestamp::UNIX_EPOCH }
                .state(false)
        };
        let cause = |reason: &str| format!("web-1: container app: {reason}");
        assert_eq!(state((1, 1), None), State::Done);
        assert!(matches!(state((1, 0), None), State::Starting(_)));
        assert_eq!(state((2, 1), Some("ContainerCreating")), State::Starting(cause("ContainerCreating")));
        assert_eq!(state((2, 1), Some("ImagePullBackOff")), State::Troubled(cause("ImagePullBackOff")));
        assert_eq!(state((2, 1), Some("InvalidImageName")), State::Failed(cause("InvalidImageName")));
    }
}
