//! Finds in events and logs why a pod doesn't run.

use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::{ContainerStatus, ObjectExt as _};

use super::PATIENCE;
use crate::connect::release::Release;
use crate::error::Result;
use crate::observe::exits;
use crate::observe::init_sql::InitLog;
use crate::observe::observation::{Fault, Observation, Phase, SeenPod};

const FULL: [&str; 3] = ["the volume is full", "no space left on device", "database or disk is full"];
/// rqlited exits with these words when it first uses a damaged snapshot. That can be at its start, or much later.
const DAMAGED_SNAPSHOT: &str = "fatal snapshot integrity error";

/// The reasons of events that say why a pod doesn't start.
const OBSTACLES: [&str; 4] = ["FailedCreate", "FailedMount", "FailedCreatePodSandBox", "ProvisioningFailed"];
/// The reasons of a waiting container that say nothing about a cause.
const USUAL_WAITS: [&str; 3] = ["ContainerCreating", "PodInitializing", "CrashLoopBackOff"];
/// What `alive.sh` prints, and the kubelet puts into an event.
const DEADLOCK: &str = "rqlited is deadlocked";
/// What `space.sh` logs while the volume has no room at the start.
const WAITS_FOR_ROOM: &str = "the volume is full: waiting";

#[derive(Default)]
pub(super) struct PodFaults {
    fault: Option<Fault>,
    /// Why the container before the running one has ended.
    earlier: Option<Fault>,
    /// Whether its container has exited, and [left no data](exits::has_ended_empty).
    pub(super) has_ended_empty: bool,
}

impl PodFaults {
    /// Returns why a pod doesn't work, or has stopped lately. `is_full` says whether its disk is.
    pub(super) fn fault_of(self, pod: &SeenPod, is_full: bool) -> Option<Fault> {
        let remembered = self.remembered(pod);
        match self.fault.or(is_full.then_some(Fault::FullDisk)).or(remembered)? {
            Fault::DamagedSnapshot if !pod.has_data() && pod.leader_while_busy.is_none() => {
                Some(Fault::CannotOpenData(DAMAGED_SNAPSHOT.to_owned()))
            }
            fault => Some(fault),
        }
    }

    /// Returns why the last container has ended, unless the answer of the running one shows that the cause is gone.
    fn remembered(&self, pod: &SeenPod) -> Option<Fault> {
        self.earlier.clone().filter(|fault| match fault {
            // The next statement of its kind, or the next use of the snapshot, does it again.
            Fault::StackOverflow | Fault::Deadlock { .. } | Fault::DamagedSnapshot => true,
            // A busy pod may be applying the write that has filled its disk.
            Fault::FullDisk => !pod.has_data(),
            _ => !pod.has_data() && pod.leader_while_busy.is_none(),
        })
    }
}

impl Release {
    /// Finds less if the user may not read events or logs.
    pub(super) async fn diagnose(&self, seen: &Observation, pod: &SeenPod, object: Option<&Manifest>) -> PodFaults {
        let only = |fault| PodFaults { fault, ..PodFaults::default() };
        let Some(object) = object else {
            return only(
                self.fault_of(&format!("involvedObject.kind=StatefulSet,involvedObject.name={}", pod.set)).await,
            );
        };
        if pod.is_terminating || pod.has_lost_its_kubelet {
            return only(None);
        }
        let rqlite = self.voters().container.as_str();
        let status = object.as_pod().container_status(rqlite);
        if exits::lacks_memory(status, seen.time) {
            let database_bytes = exits::database_bytes(&self.log_of(pod, rqlite).await);
            return only(Some(Fault::OutOfMemory { database_bytes }));
        }
        if has_failed(status) {
            let mut log = self.log_of_exit(pod, false).await;
            if exits::has_failed_on_data(&log) && self.has_next_container(pod).await {
                log = self.log_of_exit(pod, true).await;
            }
            let deadlock = if exits::has_ended_itself(status) { None } else { self.deadlock(seen, pod, status).await };
            let fault = deadlock.unwrap_or_else(|| cause_of_exit(pod, status, &log));
            return PodFaults { has_ended_empty: exits::has_ended_empty(&log), ..only(Some(fault)) };
        }
        let (fault, earlier) = tokio::join!(
            Box::pin(self.present_fault(seen, pod, object)),
            Box::pin(self.earlier_fault(seen, pod, status))
        );
        PodFaults { earlier, ..only(fault) }
    }

    /// Returns what keeps a pod from working although the container of rqlited hasn't failed.
    async fn present_fault(&self, seen: &Observation, pod: &SeenPod, object: &Manifest) -> Option<Fault> {
        let (view, rqlite) = (object.as_pod(), self.voters().container.as_str());
        if let Some(fault) = view.container_statuses().find_map(refusal) {
            return Some(fault);
        }
        if let Some(other) = view.container_statuses().find(|it| has_failed(*it)).filter(|_| pod.unready.is_some()) {
            let lines = exits::last_lines(&self.log_of(pod, other.name()).await);
            return Some(Fault::Exits { container: Some(other.name().to_owned()), lines });
        }
        // Pod 0 itself is Ready for a while, so that Kubernetes creates the others.
        let may_found =
            pod.name == format!("{}-0", self.voters().name) && seen.pods.iter().any(|it| it.unready.is_some());
        match (pod.phase, &pod.node, &pod.claim) {
            (Phase::Pending, Some(_), _) => self.fault_of(&format!("involvedObject.uid={}", pod.uid)).await,
            (Phase::Pending, None, Some(claim)) if claim.volume.is_none() => {
                self.fault_of(&format!("involvedObject.uid={}", claim.uid)).await
            }
            (Phase::Running, ..) if may_found => {
                let log = self.log_of(pod, rqlite).await;
                // The last container's failure counts while this one tries again.
                let before = view.container_status(rqlite).json()["lastState"]["terminated"]["message"].as_str();
                let before = before.filter(|_| exits::has_started_empty(&log)).unwrap_or_default();
                let log = InitLog::new(format!("{before}\n{log}"));
                let failure = log.failure().map(Fault::InitSql).or_else(|| log.restore_failure().map(Fault::Restore));
                failure.or_else(|| log.transfer().map(Fault::Transfer))
            }
            _ => None,
        }
    }

    /// Returns why the predecessor of a running container has ended, or why the kubelet is about to end this one.
    async fn earlier_fault(&self, seen: &Observation, pod: &SeenPod, status: ContainerStatus<'_>) -> Option<Fault> {
        if !status.is_running() {
            return None;
        }
        let is_new = exits::has_just_restarted(status, seen.time);
        if (is_new || pod.unready.is_some())
            && let Some(deadlock) = self.deadlock(seen, pod, status).await
        {
            return Some(deadlock);
        }
        if !(is_new && exits::has_ended_itself(status) || exits::has_crashed(status)) {
            return None;
        }
        let mut log = self.log_of_exit(pod, true).await;
        if log.is_empty() {
            // A kubelet deletes that log when the next container exits, and updates the pod's status only later.
            log = Some(self.log_of_exit(pod, false).await).filter(|log| exits::shows_exit(log)).unwrap_or_default();
        }
        match cause_of_exit(pod, status, &log) {
            Fault::StackOverflow => Some(Fault::StackOverflow),
            _ if !is_new || log.is_empty() => None,
            Fault::FullDisk if self.has_got_room(pod).await => None,
            fault => Some(fault),
        }
    }

    /// Whether a container has started since the observation. The newest log is then of that one, and has no last words yet.
    async fn has_next_container(&self, seen: &SeenPod) -> bool {
        let Ok(Some(pod)) = self.api.get::<Pod>(&seen.name).await else { return false };
        pod.as_pod().container_status(&self.voters().container).restart_count() > seen.restarts
    }

    /// Whether the running container has waited for room on its volume, and has gone on.
    async fn has_got_room(&self, pod: &SeenPod) -> bool {
        self.log_of(pod, &self.voters().container).await.lines().rev().skip(1).any(|line| line.contains(WAITS_FOR_ROOM))
    }

    /// Returns the deadlock that the liveness probe has found lately.
    async fn deadlock(&self, seen: &Observation, pod: &SeenPod, status: ContainerStatus<'_>) -> Option<Fault> {
        let events = self.events(&format!("involvedObject.uid={},reason=Unhealthy", pod.uid)).await?;
        deadlock_in_events(&events, status, seen.time)
    }

    async fn log_of(&self, pod: &SeenPod, container: &str) -> String {
        readable(self.api.end_of_log((&pod.name, container))).await
    }

    /// Returns the end of the log of an rqlited that has exited. With `is_previous`, its successor runs.
    async fn log_of_exit(&self, pod: &SeenPod, is_previous: bool) -> String {
        let read = |lines| readable(self.api.last_lines(self.container_of(&pod.name), is_previous, lines));
        let log = read(5000).await;
        if exits::lacks_start_of_crash(&log) { read(100_000).await } else { log }
    }

    /// Reads the events that match a field selector.
    pub(in crate::observe) async fn events(&self, selector: &str) -> Option<Vec<Manifest>> {
        tokio::time::timeout(PATIENCE, self.api.events(selector)).await.ok()?.ok()
    }

    async fn fault_of(&self, selector: &str) -> Option<Fault> {
        fault_in_events(&self.events(selector).await?)
    }
}

/// Returns a log, or an empty text if it can't be read in time.
async fn readable(log: impl Future<Output = Result<String>>) -> String {
    let log = tokio::time::timeout(PATIENCE, log).await;
    // A kubelet that has just lost a log answers with this sentence.
    log.ok().and_then(Result::ok).filter(|log| !log.starts_with("unable to retrieve")).unwrap_or_default()
}

/// Reads from its log why the container of rqlited has exited.
fn cause_of_exit(pod: &SeenPod, status: ContainerStatus<'_>, log: &str) -> Fault {
    if !pod.has_large_stacks && exits::has_overflowed_stack(log) {
        return Fault::StackOverflow;
    }
    let known = InitLog::new(log.to_owned())
        .restore_failure()
        .map(Fault::Restore)
        .or_else(|| fault_in_log(log, exits::explains_exit(log, status)));
    known.unwrap_or_else(|| Fault::Exits { container: None, lines: exits::last_lines(log) })
}

fn deadlock_in_events(events: &[Manifest], status: ContainerStatus<'_>, now: Timestamp) -> Option<Fault> {
    let is_report = |event: &&Manifest| {
        event.text("/message").is_some_and(|it| it.contains(DEADLOCK))
            && exits::is_recent(&event.object["lastTimestamp"], now)
    };
    let last = events.iter().filter(is_report).filter_map(|event| event.text("/lastTimestamp")).max()?;
    let start = status.json()["state"]["running"]["startedAt"].as_str();
    Some(Fault::Deadlock { is_over: start.is_some_and(|start| start >= last) })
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

/// `explains_exit` says whether the last words of the log are the reason for the exit.
fn fault_in_log(log: &str, explains_exit: bool) -> Option<Fault> {
    if FULL.iter().any(|text| log.contains(text)) {
        return Some(Fault::FullDisk);
    }
    let last_words = exits::last_lines(log).pop().unwrap_or_default();
    if log.contains(DAMAGED_SNAPSHOT) && !last_words.contains("permission denied") {
        return Some(Fault::DamagedSnapshot);
    }
    (explains_exit && exits::has_failed_on_data(log)).then_some(Fault::CannotOpenData(last_words))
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
    fn the_end_of_the_last_container_counts_until_the_next_one_has_opened_its_data() {
        let seen = crate::observe::observation::examples::healthy(3, 0).with_down(&[1, 2], Phase::Running, "");
        let seen = seen.with(&[2], |pod| pod.leader_while_busy = Some("a-0".to_owned()));
        for (fault, expected) in [
            (Fault::FullDisk, [false, true, true]),
            (Fault::CannotOpenData(String::new()), [false, true, false]),
            (Fault::StackOverflow, [true; 3]),
            (Fault::DamagedSnapshot, [true; 3]),
        ] {
            let diagnosis = PodFaults { earlier: Some(fault), ..PodFaults::default() };
            assert_eq!([0, 1, 2].map(|at| diagnosis.remembered(&seen.pods[at]).is_some()), expected);
        }
    }

    #[test]
    fn a_deadlock_is_over_with_the_next_container_and_forgotten_later() {
        let minute = |minute: i64| Timestamp::from_second(60 * minute).unwrap();
        let events = [manifest(
            json!({ "lastTimestamp": minute(5), "message": "Liveness probe failed: rqlited is deadlocked" }),
        )];
        for (start, now, expected) in [(0, 6, Some(false)), (7, 8, Some(true)), (7, 16, None)] {
            let status = json!({ "state": { "running": { "startedAt": minute(start) } } });
            let found = deadlock_in_events(&events, ContainerStatus(&status), minute(now));
            assert_eq!(found, expected.map(|is_over| Fault::Deadlock { is_over }));
        }
    }

    #[test]
    fn each_exit_while_the_data_is_opened_counts_unless_something_else_explains_it() {
        let opened = "start.sh: bootstrap\n[store] opening store with node ID a-0, listening on a:4002\n";
        for (last_words, expected) in [
            ("panic: log not found\n\ngoroutine 1", "CannotOpenData(\"panic: log not found\")"),
            ("panic: assertion failed: Page expected to be: 9", "CannotOpenData"),
            ("unexpected fault address 0x7f\nfatal error: fault\n[signal SIGBUS", "CannotOpenData"),
            ("failed to open store: list snapshots: unexpected end of JSON input", "CannotOpenData"),
            ("the words of another version", "CannotOpenData"),
            ("failed to open store: new log store: permission denied", "None"),
            ("clustering failure: failed to join cluster", "None"),
            ("failed to start auto-backups: no bucket", "None"),
            ("SIGABRT: abort\nPC=0x1", "None"),
            ("failed to open store: new log store: no space left on device", "FullDisk"),
            ("start.sh: the volume is full: ending rqlited", "FullDisk"),
            ("fatal snapshot integrity error, exiting process: CRC32 mismatch", "DamagedSnapshot"),
        ] {
            let found = format!("{:?}", fault_in_log(&format!("{opened}{last_words}"), true));
            assert!(found.contains(expected), "{last_words}: {found}");
        }
        assert!(fault_in_log("start.sh: this disk has rows, but no Raft log", true).is_some());
        assert_eq!([fault_in_log("flag provided but not defined", true), fault_in_log(opened, false)], [None, None]);
    }
}
