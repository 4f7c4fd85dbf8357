//! Finds in events and logs why a pod doesn't run.

use k8s_openapi::api::core::v1::Event;
use kube::api::ListParams;
use rqchart::Manifest;
use rqchart::internal::views::{ContainerStatus, ObjectExt as _};

use super::PATIENCE;
use crate::connect::release::Release;
use crate::observe::exits;
use crate::observe::init_sql::InitLog;
use crate::observe::observation::{Fault, Observation, Phase, SeenPod};

const FULL: [&str; 3] = ["the volume is full", "no space left on device", "database or disk is full"];
const DAMAGED: [&str; 5] = [
    "panic: log not found",
    "failed to open store: new log store",
    "failed to open store: failed to retrieve",
    "failed to open store: snapshot integrity check failed",
    "failed to load any existing snapshots",
];
/// With these, the same messages come from a setting, and the data may be intact.
const MISCONFIGURED: [&str; 2] = ["permission denied", "read-only file system"];

/// The reasons of events that say why a pod doesn't start.
const OBSTACLES: [&str; 4] = ["FailedCreate", "FailedMount", "FailedCreatePodSandBox", "ProvisioningFailed"];
/// The reasons of a waiting container that say nothing about a cause.
const USUAL_WAITS: [&str; 3] = ["ContainerCreating", "PodInitializing", "CrashLoopBackOff"];

#[derive(Default)]
pub(super) struct Diagnosis {
    pub(super) fault: Option<Fault>,
    /// Whether its container has exited, and [had no data](exits::has_no_data).
    pub(super) has_ended_empty: bool,
}

impl Release {
    /// Finds less if the user may not read events or logs.
    pub(super) async fn diagnose(&self, seen: &Observation, pod: &SeenPod, object: Option<&Manifest>) -> Diagnosis {
        let only = |fault| Diagnosis { fault, has_ended_empty: false };
        let Some(object) = object else {
            return only(
                self.fault_of(&format!("involvedObject.kind=StatefulSet,involvedObject.name={}", pod.set)).await,
            );
        };
        if pod.is_terminating || pod.has_lost_its_kubelet {
            return only(None);
        }
        let (view, rqlite) = (object.as_pod(), self.voters().container.as_str());
        if exits::lacks_memory(view.container_status(rqlite), seen.time) {
            let database_bytes = exits::database_bytes(&self.log_of(pod, rqlite).await);
            return only(Some(Fault::OutOfMemory { database_bytes }));
        }
        if has_failed(view.container_status(rqlite)) {
            let log = self.log_of(pod, rqlite).await;
            let (has_ended_empty, lines) = (exits::has_no_data(&log), exits::last_lines(&log));
            let fault = InitLog::new(log.clone()).restore_failure().map(Fault::Restore).or_else(|| fault_in_log(&log));
            return Diagnosis { fault: fault.or(Some(Fault::Exits { container: None, lines })), has_ended_empty };
        }
        if let Some(fault) = view.container_statuses().find_map(refusal) {
            return only(Some(fault));
        }
        if let Some(other) = view.container_statuses().find(|it| has_failed(*it)).filter(|_| pod.unready.is_some()) {
            let lines = exits::last_lines(&self.log_of(pod, other.name()).await);
            return only(Some(Fault::Exits { container: Some(other.name().to_owned()), lines }));
        }
        // Pod 0 itself is Ready for a while, so that Kubernetes creates the others.
        let may_found =
            pod.name == format!("{}-0", self.voters().name) && seen.pods.iter().any(|it| it.unready.is_some());
        only(match (pod.phase, &pod.node, &pod.claim) {
            (Phase::Pending, Some(_), _) => self.fault_of(&format!("involvedObject.uid={}", pod.uid)).await,
            (Phase::Pending, None, Some(claim)) if claim.volume.is_none() => {
                self.fault_of(&format!("involvedObject.uid={}", claim.uid)).await
            }
            (Phase::Running, ..) if may_found => {
                let log = self.log_of(pod, rqlite).await;
                // The last container's failure counts while this one tries again.
                let before = view.container_status(rqlite).json()["lastState"]["terminated"]["message"].as_str();
                let before = before.filter(|_| exits::has_no_data(&log)).unwrap_or_default();
                let log = InitLog::new(format!("{before}\n{log}"));
                log.failure().map(Fault::InitSql).or_else(|| log.restore_failure().map(Fault::Restore))
            }
            _ => None,
        })
    }

    async fn log_of(&self, pod: &SeenPod, container: &str) -> String {
        let log = tokio::time::timeout(PATIENCE, self.api.end_of_log((&pod.name, container))).await;
        // A kubelet that has just lost a log answers with this sentence.
        log.ok().and_then(Result::ok).filter(|log| !log.starts_with("unable to retrieve")).unwrap_or_default()
    }

    /// Reads the events that match a field selector.
    async fn fault_of(&self, selector: &str) -> Option<Fault> {
        let (events, params) = (self.api.all::<Event>(), ListParams::default().fields(selector));
        fault_in_events(&tokio::time::timeout(PATIENCE, events.list_with(&params)).await.ok()?.ok()?)
    }
}

fn has_failed(status: ContainerStatus<'_>) -> bool {
    status.waiting_reason() == Some("CrashLoopBackOff")
        || status.is_terminated() && status.json()["state"]["terminated"]["exitCode"] != 0
}

/// Returns why the kubelet doesn't start a container.
fn refusal(status: ContainerStatus<'_>) -> Option<Fault> {
    let reason = status.waiting_reason().filter(|reason| !USUAL_WAITS.contains(reason))?;
    Some(blocked(reason, status.json()["state"]["waiting"]["message"].as_str().unwrap_or_default()))
}

fn blocked(reason: &str, message: &str) -> Fault {
    Fault::Blocked(format!("{reason}: {}", exits::quote(message)))
}

/// Only the reasons count, because the texts differ between versions of Kubernetes.
fn fault_in_events(events: &[Manifest]) -> Option<Fault> {
    let last = |reason: &str| {
        let events = events.iter().filter(|event| event.text("/reason") == Some(reason));
        events.map(|event| (event.text("/lastTimestamp"), event.text("/message").unwrap_or_default())).max()
    };
    let unless = |failure: &str, successes: &[&str]| {
        last(failure).filter(|(time, _)| successes.iter().filter_map(|it| last(it)).all(|(success, _)| success < *time))
    };
    if let Some((_, message)) = unless("FailedAttachVolume", &["SuccessfulAttachVolume"]) {
        return Some(Fault::NotAttached(message.to_owned()));
    }
    let open =
        OBSTACLES.into_iter().filter_map(|it| Some((unless(it, &["SuccessfulCreate", "Pulling", "Pulled"])?, it)));
    open.max().map(|((_, message), reason)| blocked(reason, message))
}

fn fault_in_log(log: &str) -> Option<Fault> {
    let has = |texts: &[&str]| texts.iter().any(|text| log.contains(text));
    if has(&FULL) {
        Some(Fault::FullDisk)
    } else {
        (has(&DAMAGED) && !has(&MISCONFIGURED)).then_some(Fault::DamagedData)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn a_disk_is_awaited_until_it_is_attached() {
        let event = |reason: &str, minute: u32| {
            manifest(
                json!({ "reason": reason, "lastTimestamp": format!("2026-01-01T00:0{minute}:00Z"), "message": "any text" }),
            )
        };
        let events = [event("Scheduled", 0), event("FailedAttachVolume", 1), event("SuccessfulAttachVolume", 7)];
        let expected = [None, Some(Fault::NotAttached("any text".to_owned())), None];
        assert_eq!([1, 2, 3].map(|count| fault_in_events(&events[..count])), expected);
    }

    #[test]
    fn data_counts_as_damaged_only_if_nothing_else_explains_the_log() {
        for (log, expected) in [
            ("panic: log not found", Some(Fault::DamagedData)),
            ("failed to open store: new log store: invalid database", Some(Fault::DamagedData)),
            ("failed to open store: new log store: permission denied", None),
            ("failed to open store: new log store: no space left on device", Some(Fault::FullDisk)),
            ("start.sh: the volume is full: ending rqlited", Some(Fault::FullDisk)),
            ("flag provided but not defined", None),
        ] {
            assert_eq!(fault_in_log(log), expected, "{log}");
        }
    }
}
