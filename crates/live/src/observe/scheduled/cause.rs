//! Reads from a pod of the backup job why it has failed. The scripts write that into the pod's status, without secrets.

use rqchart::Manifest;
use rqchart::plan::unready_reason;
use serde_json::Value;

use crate::connect::kubernetes::items;

/// A container that waits for one of these reasons needs a person.
const STUCK: [&str; 5] =
    ["CreateContainerConfigError", "ErrImagePull", "ErrImageNeverPull", "ImagePullBackOff", "InvalidImageName"];

fn states(pod: &Manifest) -> impl Iterator<Item = &Value> {
    let statuses = ["initContainerStatuses", "containerStatuses"].map(|key| &pod.object["status"][key]);
    statuses.into_iter().flat_map(items).map(|status| &status["state"])
}

/// Returns why a pod has failed, or can't start.
pub(crate) fn failure(pod: &Manifest) -> Option<String> {
    let is_stuck = states(pod).any(|state| STUCK.iter().any(|reason| state["waiting"]["reason"] == *reason));
    (is_stuck || pod.text("/status/phase") == Some("Failed")).then(|| explain(pod))
}

/// Returns the message of a script, or else that of Kubernetes.
pub(crate) fn explain(pod: &Manifest) -> String {
    // With a patch, the message can be the end of a log.
    let own = states(pod).find_map(|state| {
        let message = state["terminated"]["message"].as_str()?;
        let message = message.strip_prefix("backup.sh: ").or(message.strip_prefix("upload.sh: "))?;
        Some(message.split_whitespace().collect::<Vec<_>>().join(" "))
    });
    own.or_else(|| unready_reason(pod, "")).unwrap_or_else(|| format!("{} runs", pod.name))
}
