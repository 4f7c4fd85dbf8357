//! What Kubernetes tells about all pods of a release: their states and their logs.

use std::time::Duration;

use futures_util::StreamExt as _;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::jiff::Timestamp;
use kube::api::LogParams;
use rqchart::Manifest;
use rqchart::internal::plan::inventory;
use rqchart::internal::plan::unready_reason;
use rqchart::internal::views::{ContainerStatus, ObjectExt as _};

use crate::connect::kubernetes::ordinal;
use crate::connect::release::Release;
use crate::error::{Error, Result};

/// How many logs are read at the same time.
const PARALLEL: usize = 8;

/// Which part of each log to read. The default is all of it.
#[derive(Debug, Clone, Default)]
pub struct LogOptions {
    /// Only so many of the last lines.
    pub tail: Option<u32>,
    /// Only lines that are newer.
    pub since: Option<Duration>,
    /// Whether to read the containers that ran before the last restart.
    pub previous: bool,
}

/// The logs of a release.
#[derive(Debug, Clone, Default)]
pub struct Logs {
    /// The lines of all containers, by the clocks of their nodes.
    pub lines: Vec<LogLine>,
    /// Why some logs are missing.
    pub errors: Vec<Error>,
}

/// A line of a container's log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogLine {
    /// When it was written.
    pub time: Timestamp,
    /// The pod. For another container than that of rqlited: `POD/CONTAINER`.
    pub source: String,
    /// The text.
    pub text: String,
}

impl Release {
    /// Returns the name of each pod that runs rqlited, and why it isn't Ready.
    ///
    /// # Errors
    /// If pods can't be listed.
    #[doc(hidden)]
    pub async fn pod_states(&self) -> Result<Vec<(String, Option<String>)>> {
        let pods = self.database_pods().await?.into_iter();
        Ok(pods.map(|pod| (pod.name.clone(), unready_reason(&pod, &self.voters().container))).collect())
    }

    /// Returns the logs of all containers that have started, also those of the backup jobs and the pruner.
    ///
    /// # Errors
    /// If pods can't be listed. A log that can't be read is in [`Logs::errors`].
    #[doc(hidden)]
    pub async fn logs(&self, options: &LogOptions) -> Result<Logs> {
        let mut pods = self.database_pods().await?;
        let mut helpers = self.api.list::<Pod>(&inventory::selector(self.name())).await?;
        // The pods of the database's jobs have the label that its NetworkPolicy selects.
        let is_of_database = |pod: &Manifest| pod.label("rqchart/pods-of").is_some() || pod.has_rqlite_label();
        helpers.retain(|pod| is_of_database(pod) && pods.iter().all(|known| known.name != pod.name));
        pods.append(&mut helpers);
        let containers = pods.iter().flat_map(|pod| started(pod, options.previous).map(|it| (&*pod.name, it)));
        let reads: Vec<_> = containers.map(|(pod, container)| self.log_lines(pod, container, options)).collect();
        let mut logs = Logs::default();
        for result in futures_util::stream::iter(reads).buffered(PARALLEL).collect::<Vec<_>>().await {
            match result {
                Ok(lines) => logs.lines.extend(lines),
                Err(error) => logs.errors.push(error),
            }
        }
        logs.lines.sort_by_key(|line| line.time);
        Ok(logs)
    }

    async fn database_pods(&self) -> Result<Vec<Manifest>> {
        let mut pods = Vec::new();
        for set in &self.sets {
            let mut found = self.selected_pods(set).await?;
            found.retain(|pod| ordinal(&set.name, &pod.name).is_some());
            found.sort_by_key(|pod| ordinal(&set.name, &pod.name));
            pods.append(&mut found);
        }
        Ok(pods)
    }

    async fn log_lines(&self, pod: &str, container: &str, options: &LogOptions) -> Result<Vec<LogLine>> {
        let params = LogParams {
            container: Some(container.to_owned()),
            previous: options.previous,
            since_seconds: options.since.map(|since| since.as_secs().try_into().unwrap_or(i64::MAX)),
            tail_lines: options.tail.map(i64::from),
            timestamps: true,
            ..LogParams::default()
        };
        let source = if container == self.voters().container { pod.to_owned() } else { format!("{pod}/{container}") };
        let text = self.api.log_with(pod, &params).await;
        parse(&source, &text.map_err(|error| error.after(&format!("cannot read the log of {source}")))?)
    }
}

/// Returns the containers of a pod that have a log.
fn started(pod: &Manifest, previous: bool) -> impl Iterator<Item = &str> {
    let has_log = move |it: &ContainerStatus<'_>| {
        it.json()["lastState"]["terminated"].is_object() || !previous && !it.is_waiting()
    };
    pod.as_pod().container_statuses().filter(has_log).map(ContainerStatus::name)
}

/// Splits the kubelet's times from the lines. A kubelet that has lost a log answers with a sentence instead, and with the status 200.
fn parse(source: &str, log: &str) -> Result<Vec<LogLine>> {
    let mut lines: Vec<LogLine> = Vec::new();
    for line in log.lines() {
        let (time, text) = line.split_once(' ').unwrap_or((line, ""));
        let (time, text) = match (time.parse(), lines.last()) {
            (Ok(time), _) => (time, text),
            (Err(_), Some(before)) => (before.time, line),
            (Err(_), None) => return Err(Error::failed(format!("cannot read the log of {source}: {line}"))),
        };
        lines.push(LogLine { time, source: source.to_owned(), text: text.to_owned() });
    }
    Ok(lines)
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn a_line_without_a_time_follows_the_one_before_or_is_an_error() {
        let lines = parse("a-0", "2026-01-02T03:04:05.1Z one two\nthree\n2026-01-02T03:04:06Z \n").unwrap();
        let found: Vec<_> = lines.iter().map(|line| (line.time.as_second() % 60, line.text.as_str())).collect();
        assert_eq!(found, [(5, "one two"), (5, "three"), (6, "")]);
        assert!(parse("a-0", "unable to retrieve container logs").is_err());
    }
}
