//! Reads why a pod isn't Ready.

use serde_json::Value;

use crate::Manifest;
use crate::objects::views::{ContainerStatus, ObjectExt as _, text};
use crate::values::secrets::contains_secret;

/// Returns why a pod isn't Ready, or `None` if it is. `rqlite` is the name of the container that runs rqlited.
pub fn unready_reason(pod: &Manifest, rqlite: &str) -> Option<String> {
    if pod.is_terminating() {
        return Some("being deleted".to_owned());
    }
    if pod.has_condition("Ready") {
        return None;
    }
    let scheduling = Some(pod.condition("PodScheduled")).filter(|scheduled| scheduled["status"] == "False");
    let reason = reason_with_message(pod.status())
        .or_else(|| reason_with_message(scheduling?))
        .or_else(|| pod.as_pod().container_statuses().find_map(|status| container_reason(status, rqlite)))
        .or_else(|| reason_with_message(pod.condition("Ready")));
    Some(reason.unwrap_or_else(|| shortened(pod.phase().unwrap_or("no reason given"))))
}

/// Returns why a container keeps its pod from being Ready, if it does.
fn container_reason(status: ContainerStatus<'_>, rqlite: &str) -> Option<String> {
    let (name, state) = (status.name(), &status.json()["state"]);
    if status.is_ready() || status.waiting_reason() == Some("PodInitializing") {
        return None;
    }
    let mut reason = match status.waiting_reason() {
        // Its message only repeats the names.
        Some(reason @ "CrashLoopBackOff") => reason.to_owned(),
        Some(_) => reason_with_message(&state["waiting"])?,
        None if status.is_terminated() => format!("terminated with {}", exit_reason(&state["terminated"])?),
        None if name != rqlite => "runs, but isn't ready".to_owned(),
        None if status.json()["started"] == false => "runs, but doesn't answer yet, or hasn't caught up".to_owned(),
        None => "runs, but knows no leader or hasn't caught up".to_owned(),
    };
    if let Some(last) = exit_reason(&status.json()["lastState"]["terminated"]).filter(|_| !status.is_terminated()) {
        reason = format!("{reason}, last terminated with {last}");
    }
    Some(if name == rqlite { reason } else { format!("container {}: {reason}", shortened(name)) })
}

/// Returns why a container has terminated. Its message is left out: that can be the end of its log, with secrets.
fn exit_reason(terminated: &Value) -> Option<String> {
    match text(terminated, "/reason") {
        None | Some("Error" | "Completed") => Some(format!("exit code {}", terminated["exitCode"].as_i64()?)),
        Some(reason) => Some(shortened(reason)),
    }
}

fn reason_with_message(status: &Value) -> Option<String> {
    let reason = shortened(text(status, "/reason")?);
    Some(match text(status, "/message").filter(|message| !contains_secret(message)) {
        Some(message) => format!("{reason}: {}", shortened(message)),
        None => reason,
    })
}

pub(crate) fn has_ready_container(pod: &Manifest, name: &str) -> bool {
    // The statuses of containers stay as they were when a node stops answering. Then only the condition `Ready` changes.
    !pod.is_terminating()
        && pod.condition("ContainersReady")["status"] == "False"
        && pod.as_pod().container_status(name).is_ready()
}

/// Returns the beginning of a text from the cluster, as one line.
pub(crate) fn shortened(text: &str) -> String {
    const MAX_CHARACTERS: usize = 160;
    let mut characters = text.trim().chars().map(|it| if it.is_control() { ' ' } else { it });
    let start: String = characters.by_ref().take(MAX_CHARACTERS).collect();
    if characters.next().is_some() { format!("{start}…") } else { start }
}
