//! The screen of `rqchart status`: the answer, the pods, backups and certificates, and the problems.

use rqchart_core::diagnostic::printable;
use rqchart_live::{Backups, PodStatus, ProblemKind, Role, Status, Timestamp};
use serde::Serialize;

use super::text::{count, size, table};

pub(crate) fn screen(status: &Status) -> String {
    let head = ["POD", "ROLE", "READY", "LAG", "VERSION", "DISK", "RESTARTS", "NODE", "ZONE"];
    let mut text = format!("{}\n\n", printable(&answer(status)));
    if !(status.is_paused && status.pods.is_empty()) {
        text.push_str(&format!("{}\n", table(head, status.pods.iter().map(row))));
    }
    let mut fact =
        |name: &str, value: Option<String>| text.extend(value.map(|it| format!("{name:14}{}\n", printable(&it))));
    fact("Database:", status.database_bytes.map(size));
    fact("Last backup:", status.backups.as_ref().map(|backups| last_backup(backups, status.time)));
    let expiry = |it: &rqchart_live::Certificate| {
        format!("{} of Secret/{} expires first, {}", it.key, it.secret, relative(it.expires, status.time))
    };
    fact("Certificates:", status.certificates.first().map(expiry));
    // Nearly every version has known bugs, so they aren't worth a warning.
    let (bugs, problems): (Vec<_>, Vec<_>) = status.problems.iter().partition(|it| it.id == ProblemKind::KnownBugs);
    fact("Known bugs:", bugs.first().map(|bugs| format!("some in this version of rqlite: {}", bugs.next)));
    if !problems.is_empty() {
        text.push('\n');
    }
    for (index, problem) in problems.iter().enumerate() {
        let severity = if problem.is_error { "error" } else { "warning" };
        text.push_str(&format!("{severity}[{}]: {}\n", word(&problem.id), printable(&problem.message)));
        // Effects have the advice of their cause.
        if problems[..index].iter().all(|earlier| earlier.next != problem.next) {
            text.push_str(&format!("  next: {}\n", printable(&problem.next)));
            text.extend(
                problem.if_lost.iter().map(|command| format!("  or, if it won't return: {}\n", printable(command))),
            );
        }
    }
    text
}

fn answer(status: &Status) -> String {
    if status.is_paused {
        return format!(
            "{} in {} is paused. To start it again, set paused to false.",
            status.release, status.namespace
        );
    }
    let health = if status.is_healthy { "healthy" } else { "NOT healthy" };
    let leader = match (&status.leader, status.may_fail.zip(status.voters)) {
        (Some(leader), Some((_, 1))) => format!("{leader} leads, and is the only voter"),
        (Some(leader), Some((may_fail, voters))) => {
            format!(
                "{leader} leads, and {may_fail} of {voters} voters may fail{}",
                if may_fail > 0 { margin(status) } else { String::new() }
            )
        }
        (Some(leader), None) => format!("{leader} leads, but doesn't tell its state now"),
        _ if status.pods.iter().any(|pod| pod.role == Role::Leader) => "several pods lead".to_owned(),
        _ if status.pods.iter().all(|pod| pod.role == Role::Down) => "no pod answers".to_owned(),
        _ if status.problems.iter().any(|problem| problem.id == ProblemKind::LeaderSilent) => {
            "the leader doesn't answer".to_owned()
        }
        _ => "there is no leader, so writes fail".to_owned(),
    };
    format!("{} in {} is {health}: {leader}.", status.release, status.namespace)
}

/// Says whether a whole node or zone may fail, too.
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
    let known = |value: Option<String>| value.unwrap_or_else(|| "-".to_owned());
    [
        pod.name.clone(),
        word(&pod.role),
        if pod.is_ready { "yes" } else { "no" }.to_owned(),
        known(pod.lag.map(|lag| lag.to_string())),
        known(pod.version.clone()),
        known(pod.disk.map(|disk| format!("{}% of {}", disk.used_percent(), size(disk.total_bytes)))),
        pod.restarts.to_string(),
        known(pod.node.clone()),
        known(pod.zone.clone()),
    ]
}

fn last_backup(backups: &Backups, now: Timestamp) -> String {
    let when = |time: Option<Timestamp>, otherwise: &str| time.map_or(otherwise.to_owned(), |time| relative(time, now));
    let uploaded =
        backups.uploads.then(|| format!("automatic: {}", when(backups.last_upload, "none since the pods started")));
    let copied = backups.cron_job.as_ref().map(|_| format!("scheduled: {}", when(backups.last_copy, "none")));
    let kinds: Vec<_> = uploaded.into_iter().chain(copied).collect();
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

/// Returns the name that a variant has in JSON.
fn word(variant: &impl Serialize) -> String {
    serde_json::json!(variant).as_str().unwrap_or_default().to_owned()
}
