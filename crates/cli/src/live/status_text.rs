//! The screen of `rqchart status`: the headline, the pods, the application, backups and certificates, and the problems.

use rqchart_core::internal::diagnostic::printable;
use rqchart_live::{Backups, PodStatus, Problem, ProblemKind, Role, Status, Timestamp, WorkloadStatus};
use serde::Serialize;

use super::text::{cell, count, size, table};

pub(crate) fn screen(status: &Status) -> String {
    let head = ["POD", "ROLE", "READY", "LAG", "VERSION", "DISK", "RESTARTS", "NODE", "ZONE"];
    let mut text = format!("{}\n\n", printable(&headline(status)));
    if !status.pods.is_empty() {
        text.push_str(&format!("{}\n", table(head, status.pods.iter().map(row))));
    }
    if !status.workloads.is_empty() {
        text.push_str(&format!(
            "{}\n",
            table(["APPLICATION", "READY", "STATE"], status.workloads.iter().map(workload_row))
        ));
    }
    let mut fact =
        |name: &str, value: Option<String>| text.extend(value.map(|it| format!("{name:14}{}\n", printable(&it))));
    fact("Database:", database(status));
    fact("Last backup:", status.backups.as_ref().map(|backups| last_backup(backups, status)));
    let expiry = |it: &rqchart_live::Certificate| {
        format!("{} of Secret/{} expires first, {}", it.key, it.secret, relative(it.expires, status.time))
    };
    fact("Certificates:", status.certificates.first().map(expiry));
    fact("Schema:", status.time_in_schema.clone());
    // Nearly every version has known bugs, so they aren't worth a warning.
    let (bugs, problems): (Vec<_>, Vec<_>) = status.problems.iter().partition(|it| it.id == ProblemKind::KnownBugs);
    fact("Known bugs:", bugs.first().map(|bugs| format!("some in this version of rqlite: {}", bugs.next)));
    if !problems.is_empty() && !text.ends_with("\n\n") {
        text.push('\n');
    }
    text + &list(&problems)
}

/// Returns the lines of some problems, with their advice.
pub(crate) fn list(problems: &[&Problem]) -> String {
    let mut text = String::new();
    for (index, problem) in problems.iter().enumerate() {
        let severity = if problem.is_error { "error" } else { "warning" };
        text.push_str(&format!("{severity}[{}]: {}\n", json_name(&problem.id), printable(&problem.message)));
        // Effects have the advice of their cause.
        if problems[..index].iter().all(|earlier| earlier.next != problem.next) {
            let lines: Vec<_> = problem.next.lines().map(printable).collect();
            text.push_str(&format!("  next: {}\n", lines.join("\n        ")));
            text.extend(
                problem.if_lost.iter().map(|command| format!("  or, if it won't return: {}\n", printable(command))),
            );
        }
    }
    text
}

fn database(status: &Status) -> Option<String> {
    let fits = status.max_database_bytes.map_or_default(|bytes| format!(", and may grow to {}", size(bytes)));
    let reason = if status.shares_disk { ", because its StorageClass doesn't enforce storage.size" } else { "" };
    Some(format!("{}{fits}{reason}. Its Raft log has {}", size(status.database_bytes?), size(status.raft_log_bytes?)))
}

fn headline(status: &Status) -> String {
    let Status { release, namespace, .. } = status;
    if status.is_paused {
        return format!("{release} in {namespace} is paused. To start it again, set paused to false.");
    }
    let health = if status.is_healthy { "healthy" } else { "NOT healthy" };
    let leader = match (&status.leader, status.may_fail.zip(status.voters)) {
        (Some(leader), Some((_, 1))) => format!("{leader} leads, and is the only voter"),
        (Some(leader), Some((0, voters))) => format!("{leader} leads. It can't lose another of its {voters} voters"),
        (Some(leader), Some((losses, voters))) => {
            format!("{leader} leads. It survives the loss of {losses} of {voters} voters{}", margin(status))
        }
        (Some(leader), None) => format!("{leader} leads, but doesn't tell its state now"),
        _ if status.pods.iter().any(|pod| pod.role == Role::Leader) => "several pods lead (split brain)".to_owned(),
        _ if status.pods.iter().any(|pod| pod.role == Role::Unknown && pod.is_ready) => {
            "pods are Ready, but can't be asked, so the leader is unknown".to_owned()
        }
        _ if status.pods.iter().all(|pod| pod.role == Role::Down) => "no pod answers".to_owned(),
        _ if status.problems.iter().any(|problem| problem.id == ProblemKind::LeaderSilent) => {
            "the leader doesn't answer".to_owned()
        }
        _ if status.problems.iter().all(|it| it.id != ProblemKind::QuorumLost) && is_locked_out(status) => {
            "some pods can't be asked, so the leader is unknown".to_owned()
        }
        _ => "there is no leader, so writes fail".to_owned(),
    };
    format!("{release} in {namespace} is {health}: {leader}.")
}

/// Whether certificates keep some pods from answering.
fn is_locked_out(status: &Status) -> bool {
    use ProblemKind::{CaReplaced, CertificateExpired, CertificateInvalid, CertificatePending};
    let is_cause = |it: &Problem| {
        it.is_error && matches!(it.id, CaReplaced | CertificateExpired | CertificateInvalid | CertificatePending)
    };
    status.problems.iter().any(is_cause) && status.pods.iter().any(|pod| matches!(pod.role, Role::Down | Role::Unknown))
}

/// Says whether it also survives the loss of a whole node or zone.
fn margin(status: &Status) -> String {
    match (status.critical_nodes.as_deref(), status.critical_zones.as_deref()) {
        (None, _) => String::new(),
        (Some([]), None) => ": any pod or node".to_owned(),
        (Some([]), Some([])) => ": any pod, node or zone".to_owned(),
        (Some([]), Some(zones)) => format!(": any pod or node, but not the zone {}", zones.join(" or ")),
        (Some(nodes), _) => format!(": any pod, but not the node {}", nodes.join(" or ")),
    }
}

fn row(pod: &PodStatus) -> [String; 9] {
    [
        pod.name.clone(),
        json_name(&pod.role),
        if pod.is_ready { "yes" } else { "no" }.to_owned(),
        cell(pod.lag),
        cell(pod.version.as_ref()),
        cell(pod.disk.map(|disk| format!("{}% of {}", disk.used_percent(), size(disk.total_bytes)))),
        pod.restarts.to_string(),
        cell(pod.node.as_ref()),
        cell(pod.zone.as_ref()),
    ]
}

fn workload_row(WorkloadStatus { kind, name, ready, wanted, reason, .. }: &WorkloadStatus) -> [String; 3] {
    let done = if kind == "Job" { "completed" } else { "ready" };
    [format!("{kind}/{name}"), format!("{ready}/{wanted}"), reason.as_deref().unwrap_or(done).to_owned()]
}

fn last_backup(backups: &Backups, status: &Status) -> String {
    let now = status.time;
    let no_upload = if status.pods.iter().any(|pod| pod.version.is_some()) {
        "none since the pods started"
    } else {
        "unknown while no pod answers"
    };
    let when = |time: Option<Timestamp>, otherwise: &str| time.map_or(otherwise.to_owned(), |time| relative(time, now));
    let automatic = backups.uploads.then(|| format!("automatic: {}", when(backups.last_upload, no_upload)));
    let scheduled = backups.cron_job.as_ref().map(|_| format!("scheduled: {}", when(backups.last_copy, "none")));
    let kinds: Vec<_> = automatic.into_iter().chain(scheduled).collect();
    if kinds.is_empty() { "none are set up".to_owned() } else { kinds.join("; ") }
}

/// Returns `in 3 days` or `5 minutes ago`.
fn relative(time: Timestamp, now: Timestamp) -> String {
    let span = match time.as_second().abs_diff(now.as_second()) {
        seconds @ ..120 => count(seconds, "second"),
        seconds @ ..7200 => count(seconds / 60, "minute"),
        seconds @ ..172_800 => count(seconds / 3600, "hour"),
        seconds => count(seconds / 86_400, "day"),
    };
    if time > now { format!("in {span}") } else { format!("{span} ago") }
}

fn json_name(variant: &impl Serialize) -> String {
    serde_json::json!(variant).as_str().unwrap_or_default().to_owned()
}
