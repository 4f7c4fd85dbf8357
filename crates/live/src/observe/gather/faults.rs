//! Finds in events and logs why a pod doesn't run.

use k8s_openapi::api::core::v1::Event;
use kube::api::ListParams;
use rqchart::Manifest;

use super::PATIENCE;
use crate::connect::release::Release;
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

impl Release {
    /// Returns `None` also if the user may not read events or logs.
    pub(super) async fn find_fault(&self, seen: &Observation, pod: &SeenPod) -> Option<Fault> {
        let find = async {
            match pod.phase {
                Phase::Pending if pod.node.is_some() => {
                    let params = ListParams::default().fields(&format!("involvedObject.uid={}", pod.uid));
                    fault_in_events(&self.api.all::<Event>().list_with(&params).await.ok()?)
                }
                Phase::Failing => fault_in_log(&self.api.end_of_log(self.container_of(&pod.name)).await.ok()?),
                // Pod 0 itself is Ready for a while, so that Kubernetes creates the others.
                Phase::Running
                    if pod.name == format!("{}-0", self.voters().name)
                        && seen.pods.iter().any(|it| it.unready.is_some()) =>
                {
                    self.init_log().await.failure().map(Fault::InitSql)
                }
                _ => None,
            }
        };
        tokio::time::timeout(PATIENCE, find).await.ok()?
    }
}

/// Only the reasons count, because the texts differ between versions of Kubernetes.
fn fault_in_events(events: &[Manifest]) -> Option<Fault> {
    let last = |reason: &str| {
        let events = events.iter().filter(|event| event.text("/reason") == Some(reason));
        events.map(|event| (event.text("/lastTimestamp"), event.text("/message").unwrap_or_default())).max()
    };
    let (time, message) = last("FailedAttachVolume")?;
    last("SuccessfulAttachVolume")
        .is_none_or(|(success, _)| success < time)
        .then(|| Fault::NotAttached(message.to_owned()))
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
