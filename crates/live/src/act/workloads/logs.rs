//! Keeps the logs of a workload's first and last failure. The first has the cause, and later attempts often fail at what it has left.
//!
//! They are read during the wait. With `restartPolicy: OnFailure`, a kubelet keeps only one, and a failed Job deletes its pod.

use std::cmp::Reverse;

use k8s_openapi::api::core::v1::Secret;
use rqchart::Manifest;
use rqchart::internal::parts::{secret_texts, used_objects};
use rqchart::internal::views::ContainerStatus;

use crate::connect::kubernetes::{Api, of_kind};
use crate::error::{Error, Result};
use crate::observe::release_objects::users_secret;
use crate::observe::workloads::SeenWorkload;

const LINES: i64 = 10;
const MAX_LINE: usize = 300;
/// Hiding shorter values of Secrets, such as `1`, would make a log unreadable.
const MIN_SECRET: usize = 4;

#[derive(Default)]
pub(super) struct FailureLogs {
    first: Option<Log>,
    last: Option<Log>,
}

struct Log {
    pod: Manifest,
    container: String,
    /// How often the container had been restarted before.
    restarts: u64,
    text: Result<String>,
}

impl FailureLogs {
    pub(super) fn is_empty(&self) -> bool {
        self.first.is_none()
    }

    /// Reads the logs that it doesn't have yet.
    pub(super) async fn collect(&mut self, api: &Api, seen: &SeenWorkload) {
        let failed = seen.failed_containers();
        if self.first.is_none()
            && let Some(&(pod, status)) = failed.first()
        {
            let has_two = status.is_terminated() && status.json()["lastState"]["terminated"].is_object();
            self.first = Some(Log::read(api, pod, status, has_two || status.is_running()).await);
        }
        let Some(&(pod, status)) = failed.last() else { return };
        let is_known = |log: &Log| log.pod.name == pod.name && log.restarts == restarts(status, status.is_running());
        if self.first.iter().chain(&self.last).any(|log| is_known(log) && log.text.is_ok()) {
            return;
        }
        // A failed Job kills its last attempt, whose log is then empty or gone.
        let log = Log::read(api, pod, status, status.is_running()).await;
        if log.text.as_ref().is_ok_and(|text| !text.is_empty()) {
            self.last = Some(log);
        }
    }

    /// Returns their last lines, without the values of the Secrets among some manifests and of those that the pod uses.
    pub(super) async fn describe(&self, api: &Api, objects: &[Manifest]) -> String {
        let Some(first) = &self.first else { return String::new() };
        let secrets = match read_secrets(api, &first.pod, objects).await {
            Ok(secrets) => secrets,
            Err(reason) => {
                return format!(
                    "The log of {} isn't shown, because its Secrets can't be hidden: {reason}",
                    first.pod.name
                );
            }
        };
        match self.last.as_ref().filter(|last| last.text != first.text) {
            Some(last) => {
                format!("{}\n{}", first.describe("The first log", &secrets), last.describe("The last log", &secrets))
            }
            None => first.describe("The log", &secrets),
        }
    }
}

fn restarts(status: ContainerStatus<'_>, previous: bool) -> u64 {
    status.restart_count().saturating_sub(previous.into())
}

impl Log {
    async fn read(api: &Api, pod: &Manifest, status: ContainerStatus<'_>, previous: bool) -> Self {
        let text =
            api.in_namespace(pod.namespace.as_deref()).last_lines((&pod.name, status.name()), previous, LINES).await;
        // A kubelet that has just lost a log answers with this sentence.
        let text =
            text.and_then(
                |it| if it.starts_with("unable to retrieve") { Err(Error::failed("it is gone")) } else { Ok(it) },
            );
        Self { pod: pod.clone(), container: status.name().to_owned(), restarts: restarts(status, previous), text }
    }

    fn describe(&self, title: &str, secrets: &[String]) -> String {
        let restarts = if self.restarts > 0 { format!(", from attempt {},", self.restarts + 1) } else { String::new() };
        let title = format!("{title} of {}/{}{restarts}", self.pod.name, self.container);
        match &self.text {
            Err(reason) => format!("{title} can't be read: {reason}"),
            Ok(text) if text.trim().is_empty() => format!("{title} is empty"),
            Ok(text) => {
                let text = secrets.iter().fold(text.clone(), |text, secret| text.replace(secret, "***"));
                let lines: Vec<String> =
                    text.trim_end().lines().map(|line| line.chars().take(MAX_LINE).collect()).collect();
                format!("{title} ends with:\n  {}", lines.join("\n  "))
            }
        }
    }
}

/// Returns the texts to hide, the longest first.
async fn read_secrets(api: &Api, pod: &Manifest, objects: &[Manifest]) -> Result<Vec<String>> {
    let mut texts: Vec<_> = of_kind(objects, "Secret").into_iter().flat_map(secret_texts).collect();
    let used = used_objects(&pod.object).into_iter().filter(|(kind, _)| *kind == "Secret").map(|(_, name)| name);
    for name in used.chain(users_secret(objects)).collect::<Vec<_>>() {
        let secret = api.in_namespace(pod.namespace.as_deref()).get::<Secret>(name).await?;
        texts.extend(secret.iter().flat_map(secret_texts));
    }
    texts.retain(|text| text.len() >= MIN_SECRET);
    texts.sort_by_key(|text| Reverse(text.len()));
    Ok(texts)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::{manifest, tests::cluster};
    use crate::options::Options;

    #[tokio::test]
    async fn a_log_that_cannot_be_read_is_tried_again_and_replaces_no_other() {
        let cluster = cluster(Options::default(), |number, _, _| Some(([200, 400][number % 2], json!(number))));
        let mut logs = FailureLogs::default();
        for restarts in [0, 1, 1, 2] {
            let status = json!({ "name": "a", "restartCount": restarts, "state": { "terminated": { "exitCode": 1 } } });
            let pod =
                json!({ "kind": "Pod", "metadata": { "name": "a" }, "status": { "containerStatuses": [status] } });
            logs.collect(&cluster.api, &SeenWorkload::with_pods(&cluster.api, manifest(pod)).await.unwrap()).await;
        }
        assert_eq!([logs.first, logs.last].map(|log| log.unwrap().text.unwrap()), ["0", "2"]);
    }
}
