//! Rules about how pods start, stop and use resources.

use crate::diagnostic::{Blocker, Code, Finding, Report};
use crate::settings::{Object, Quantity, Strategy};
use crate::topology::{PAUSE_SECONDS, Topology, mentions_pre_stop};

/// How long rqlited may need to store its snapshot when it stops.
const MIN_STOP_SECONDS: i64 = 30;

fn sleep_seconds(handler: &Object) -> Option<i64> {
    handler.get("sleep")?.get("seconds")?.as_i64()
}

pub(super) fn termination(topology: &Topology, findings: &mut Vec<Finding>) {
    let pod = &topology.voters.pod;
    let grace = pod.termination_grace_period_seconds;
    let remaining = grace - pod.conduct.lifecycle.pre_stop.as_ref().and_then(sleep_seconds).unwrap_or(0);
    if grace < MIN_STOP_SECONDS {
        let message = "a pod that is killed before it has stored a snapshot must restore all data at the next start";
        findings.warning(Code::TerminationTooShort, "/terminationGracePeriodSeconds", message).hint("use 90");
    } else if remaining < MIN_STOP_SECONDS {
        let message = format!("of the {grace} s that a pod has to stop, this leaves rqlited {} s", remaining.max(0));
        let hint = "increase terminationGracePeriodSeconds";
        findings.warning(Code::TerminationTooShort, "/lifecycle/preStop", message).hint(hint);
    }
}

/// Finds `preStop` handlers that replace the chart's pause by a shorter one, or by none.
pub(super) fn pause(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(handler) = &topology.voters.pod.conduct.lifecycle.pre_stop else { return };
    let hint = match sleep_seconds(handler) {
        Some(0..PAUSE_SECONDS) => format!("sleep for {PAUSE_SECONDS} s or more, or remove the handler"),
        None if handler.len() == 1 && ["httpGet", "tcpSocket"].iter().any(|kind| handler.contains_key(*kind)) => {
            "use a command, which runs after the chart's pause: {exec: {command: [wget, -qO-, URL]}}".to_owned()
        }
        _ => return,
    };
    let message = "rqlited closes its port while Services still send to it, so requests fail at each restart";
    findings.warning(Code::TerminationTooShort, "/lifecycle/preStop", message).hint(hint);
}

/// The chart leaves its pause out if a patch mentions `preStop`, because a handler can have only one action.
pub(super) fn patched_pause(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.voters.pod.conduct.lifecycle.pre_stop.as_ref().and_then(sleep_seconds).is_some() {
        return;
    }
    if let Some(index) = topology.patches.iter().position(mentions_pre_stop) {
        let message = "this patch mentions preStop, so the chart leaves out its pause. Without one, requests fail at each restart";
        let hint = "set lifecycle.preStop instead, or put a sidecar's handler into extraContainers";
        findings.warning(Code::TerminationTooShort, format!("/patches/{index}"), message).hint(hint);
    }
}

pub(super) fn lifecycle(topology: &Topology, findings: &mut Vec<Finding>) {
    const HANDLERS: [&str; 4] = ["exec", "httpGet", "sleep", "tcpSocket"];
    let pod = &topology.voters.pod;
    let lifecycle = &pod.conduct.lifecycle;
    let grace = pod.termination_grace_period_seconds;
    for (name, handler) in [("postStart", &lifecycle.post_start), ("preStop", &lifecycle.pre_stop)] {
        let Some(handler) = handler else { continue };
        let path = format!("/lifecycle/{name}");
        if handler.len() != 1 || !handler.keys().all(|key| HANDLERS.contains(&key.as_str())) {
            let message = "a handler needs exactly one of exec, httpGet, sleep and tcpSocket";
            findings.error(Code::InvalidValue, &path, message).hint("write it like {sleep: {seconds: 5}}");
        }
        // The API server has this limit for both handlers.
        if sleep_seconds(handler).is_some_and(|seconds| !(0..=grace).contains(&seconds)) {
            let message = format!("the sleep must be between 0 and terminationGracePeriodSeconds, {grace} s");
            findings.error(Code::OutOfRange, path, message);
        }
    }
}

pub(super) fn update_strategy(topology: &Topology, findings: &mut Vec<Finding>) {
    for set in topology.sets() {
        let strategy = &set.update_strategy;
        if strategy.kind == Strategy::OnDelete && strategy.partition.get() > 0 {
            let path = set.setting("/updateStrategy/partition");
            let message = "the partition has no effect with OnDelete";
            findings.error(Code::UnusedValue, path, message).hint("set type to RollingUpdate");
        }
    }
}

pub(super) fn resources(topology: &Topology, findings: &mut Vec<Finding>) {
    for set in topology.sets() {
        amounts(&set.setting("/resources"), set.pod.resources.amounts(), findings);
    }
    let settings = &topology.settings;
    if let Some(job) = &topology.backup.scheduled {
        // Only the resolved request for the disk fits every limit.
        let mut resources = settings.backup.scheduled.resources.clone();
        resources.requests.ephemeral_storage.clone_from(&job.resources.requests.ephemeral_storage);
        amounts("/backup/scheduled/resources", resources.amounts(), findings);
    }
    amounts("/metrics/exporter/resources", settings.metrics.exporter.resources.amounts(), findings);
}

/// The memory that rqlited 10.2.7 and its shell need with an empty database, in MiB. In a control group with 8 MiB, rqlited never
/// answered. With 16 to 32 MiB, the kernel had to drop and read their code thousands of times within seconds.
const MIN_MEMORY: u128 = 48;

/// Finds memory limits in which rqlited can stall or be killed.
pub(super) fn memory(topology: &Topology, findings: &mut Vec<Finding>) {
    let sets = topology.sets().map(|set| (set.setting("/resources/limits/memory"), set.pod.resources.amounts()));
    let job = topology.backup.scheduled.iter();
    let job = job.map(|job| ("/backup/scheduled/resources/limits/memory".to_owned(), job.resources.amounts()));
    for (path, [_, (_, request, limit), _]) in sets.chain(job) {
        // Limits without a unit or below their request have findings of their own.
        let too_small =
            super::bytes::MIN_SIZE_MILLIS.max(request.map_or(0, Quantity::millis))..(MIN_MEMORY << 20) * 1000;
        if let Some(limit) = limit.filter(|limit| too_small.contains(&limit.millis())) {
            let message = format!(
                "rqlited uses up to {MIN_MEMORY}Mi even without data, so it can stall or be killed with {limit}"
            );
            findings.warning(Code::InvalidQuantity, path, message).hint("use 256Mi or more");
        }
    }
}

/// An implausible number of CPUs, in thousandths: 10 000. It is the result of a unit for bytes, as in `512Mi`.
const IMPLAUSIBLE_CPU_MILLIS: u128 = 10_000_000;
/// More CPUs than rqlite can use, in thousandths: 100. Probably an `m` is missing.
const EXCESSIVE_CPU_MILLIS: u128 = 100_000;

fn amounts(path: &str, amounts: [(&str, Option<&Quantity>, Option<&Quantity>); 3], findings: &mut Vec<Finding>) {
    for (resource, request, limit) in amounts {
        for (list, amount) in [("requests", request), ("limits", limit)] {
            let Some(amount) = amount.filter(|_| resource == "cpu") else { continue };
            let path = format!("{path}/{list}/{resource}");
            if amount.millis() >= IMPLAUSIBLE_CPU_MILLIS {
                let message = format!("no node has {amount} CPUs");
                findings.error(Code::InvalidQuantity, path, message).hint("write it like 500m or 2");
            } else if amount.millis() >= EXCESSIVE_CPU_MILLIS {
                let hint = format!("for thousandths, write {amount}m");
                let warning =
                    findings.warning(Code::InvalidQuantity, path, format!("this asks for {amount} whole CPUs"));
                warning.hint(hint);
                // The scheduler looks for a node with the request. Without a request, it takes the limit.
                if list == "requests" || request.is_none() {
                    warning.blocks(Blocker::Probable);
                }
            }
        }
        let (Some(request), Some(limit)) = (request, limit) else { continue };
        // A limit without a unit has a finding of its own.
        let has_unit = resource == "cpu" || !(1..super::bytes::MIN_SIZE_MILLIS).contains(&limit.millis());
        if request.millis() > limit.millis() && has_unit {
            let message = format!("the limit {limit} is less than the request {request}");
            findings.error(Code::InvalidQuantity, format!("{path}/limits/{resource}"), message);
        }
    }
}
