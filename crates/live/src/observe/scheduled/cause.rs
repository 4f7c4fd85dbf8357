//! Reads from a pod of the backup job why it has failed. The scripts write that into the pod's status, without secrets.

use rqchart::Manifest;
use rqchart::internal::plan::unready_reason;
use rqchart::internal::views::{ContainerStatus, ObjectExt as _};

/// A container that waits for one of these reasons needs a person.
const STUCK: [&str; 5] =
    ["CreateContainerConfigError", "ErrImagePull", "ErrImageNeverPull", "ImagePullBackOff", "InvalidImageName"];

/// Returns why a pod has failed, or can't start.
pub(crate) fn failure(pod: &Manifest) -> Option<String> {
    let is_stuck =
        pod.as_pod().container_statuses().filter_map(ContainerStatus::waiting_reason).any(|it| STUCK.contains(&it));
    (is_stuck || pod.phase() == Some("Failed")).then(|| explain(pod))
}

/// Returns the message of a script, or else that of Kubernetes.
pub(crate) fn explain(pod: &Manifest) -> String {
    // With a patch, the message can be the end of a log.
    let own = pod.as_pod().container_statuses().find_map(|status| {
        let message = status.json()["state"]["terminated"]["message"].as_str()?;
        let message = message.strip_prefix("backup.sh: ").or(message.strip_prefix("upload.sh: "))?;
        Some(message.split_whitespace().collect::<Vec<_>>().join(" "))
    });
    // The Job's condition follows its pod by a moment.
    let statuses = || pod.as_pod().container_statuses();
    let has_succeeded = |status: ContainerStatus<'_>| status.json()["state"]["terminated"]["exitCode"] == 0;
    if statuses().next().is_some() && statuses().all(has_succeeded) {
        return format!("{} has succeeded", pod.name);
    }
    own.or_else(|| unready_reason(pod, "")).unwrap_or_else(|| format!("{} runs", pod.name))
}
