//! A release in a cluster. Its operations are in the modules that have their names.

use std::fmt;
use std::time::Duration;

use rqchart_core::plan::{Set, quoted};
use tokio::time::{Instant, sleep};

use crate::error::{Error, Result};
use crate::kubernetes::Api;
use crate::options::{Options, Progress};

/// The time between two looks at something that is awaited.
const PAUSE: Duration = Duration::from_millis(500);

/// A release of rqchart that runs in a cluster.
#[derive(Clone)]
pub struct Release {
    pub(crate) api: Api,
    name: String,
    /// The StatefulSets as they were found, the voters first.
    pub(crate) sets: Vec<Set>,
    /// The ConfigMap of its scripts.
    pub(crate) scripts: String,
    pub(crate) options: Options,
}

impl fmt::Debug for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Release")
            .field("name", &self.name)
            .field("namespace", &self.namespace())
            .finish_non_exhaustive()
    }
}

impl Release {
    pub(crate) fn new(api: Api, label: Option<String>, sets: Vec<Set>, scripts: &str, options: Options) -> Self {
        Self { api, name: label.unwrap_or_else(|| sets[0].name.clone()), sets, scripts: scripts.to_owned(), options }
    }

    /// Argo CD and kustomize can give several releases the same label.
    pub(crate) fn use_name_of_voters(&mut self) {
        self.name = self.voters().name.clone();
    }

    /// Returns its name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns its namespace.
    pub fn namespace(&self) -> &str {
        self.voters().namespace.as_deref().unwrap_or_default()
    }

    pub(crate) fn voters(&self) -> &Set {
        &self.sets[0]
    }

    /// Returns the names of a pod and of its container that runs rqlited.
    pub(crate) fn container_of<'a>(&'a self, pod: &'a str) -> (&'a str, &'a str) {
        (pod, &self.voters().container)
    }

    pub(crate) fn commands(&self) -> Commands {
        let mut flags = format!("-n {}", self.namespace());
        if let Some(context) = &self.options.context {
            flags.push_str(&format!(" --context {}", quoted(context)));
        }
        if let Some(file) = &self.options.kubeconfig {
            flags.push_str(&format!(" --kubeconfig {}", quoted(&file.to_string_lossy())));
        }
        Commands { release: self.name.clone(), flags }
    }

    pub(crate) fn step(&self, text: &str) {
        (self.options.progress)(Progress::Step(text));
    }

    /// Repeats something until it succeeds. After the time limit, returns its last error.
    pub(crate) async fn retry<T, F: Future<Output = Result<T>>>(&self, attempt: impl Fn() -> F) -> Result<T> {
        self.retry_for(self.options.timeout, attempt).await
    }

    /// The same with a shorter limit. A refusal ends it at once.
    pub(crate) async fn retry_for<T, F>(&self, limit: Duration, attempt: impl Fn() -> F) -> Result<T>
    where
        F: Future<Output = Result<T>>,
    {
        let (start, limit) = (Instant::now(), limit.min(self.options.timeout));
        loop {
            match attempt().await {
                Err(error) if !error.may_pass() => return Err(error),
                Err(_) if start.elapsed() < limit => sleep(PAUSE).await,
                Err(error) => return Err(Error::failed(format!("after {} s: {error}", start.elapsed().as_secs()))),
                Ok(result) => return Ok(result),
            }
        }
    }
}

/// Writes the commands that messages propose. They reach the same cluster as this program.
#[derive(Debug, Clone, Default)]
pub(crate) struct Commands {
    pub(crate) release: String,
    pub(crate) flags: String,
}

impl Commands {
    pub(crate) fn kubectl(&self, arguments: &str) -> String {
        format!("kubectl {arguments} {}", self.flags)
    }

    pub(crate) fn rqchart(&self, command: &str, arguments: &str) -> String {
        format!("rqchart {command} {} {} {arguments}", self.release, self.flags).trim_end().to_owned()
    }
}
