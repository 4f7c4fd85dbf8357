//! The names of the release's objects, and the DNS names of its pods.

use serde::Serialize;

use crate::release::Release;
use crate::settings::Values;

/// The names of the release's objects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Names {
    /// The name of the StatefulSet; most other names begin with it.
    pub fullname: String,
    /// The Service for clients.
    pub client: String,
    /// The headless Service.
    pub headless: String,
    /// The StatefulSet of the reader pool.
    pub readers: String,
    /// The Service for clients of the reader pool.
    pub readers_client: String,
    /// The headless Service of the reader pool.
    pub readers_headless: String,
    /// The ConfigMap with the pods' scripts.
    pub scripts: String,
    /// The ServiceAccount.
    pub service_account: String,
    /// The Deployment that removes members after a scale-in.
    pub prune: String,
    /// The ConfigMap with rqlited's backup files, and the CronJob that takes backups.
    pub backup: String,
    /// The ConfigMap with the exporter's configuration.
    pub metrics: String,
    /// The exporter's container.
    pub exporter: String,
    /// The ConfigMap with the dashboard.
    pub dashboard: String,
    /// The ConfigMap with rqlited's configuration of change data capture.
    pub cdc: String,
    /// The database's volume in each pod; the names of its claims begin with it.
    pub volume: String,
    /// The rqlite container.
    pub container: String,
    /// The DNS domain of the Services in the release's namespace: `default.svc.cluster.local`.
    #[serde(skip)]
    pub(super) service_domain: String,
}

/// One of the release's StatefulSets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Component {
    /// The pods with the voters; those after the first `maxVoters` have no vote.
    Database,
    /// The pool of read-only pods.
    Reader,
}

impl Component {
    /// The value of the label `app.kubernetes.io/component`.
    pub(super) const fn label(self) -> &'static str {
        match self {
            Self::Database => "database",
            Self::Reader => "reader",
        }
    }
}

/// The names of a StatefulSet and of its headless Service.
pub(super) struct SetNames<'a> {
    pub(super) stateful_set: &'a str,
    pub(super) headless: &'a str,
}

impl Names {
    pub(super) fn resolve(values: &Values, release: &Release) -> Self {
        let fullname = values.fullname_override.as_ref().unwrap_or(&release.name).to_string();
        let derived = |suffix: &str| [&fullname, "-", suffix].concat();
        let or_derived = |name: Option<String>, suffix: &str| name.unwrap_or_else(|| derived(suffix));
        let services = &values.services;
        let account = &values.service_account;
        Self {
            client: or_derived(services.client.name.as_ref().map(ToString::to_string), "client"),
            headless: or_derived(services.headless.name.as_ref().map(ToString::to_string), "headless"),
            readers: derived("readers"),
            readers_client: or_derived(values.readers.service.name.as_ref().map(ToString::to_string), "readers"),
            readers_headless: derived("readers-headless"),
            scripts: derived("scripts"),
            service_account: match &account.name {
                Some(name) => name.to_string(),
                None if account.create => fullname.clone(),
                None => "default".to_owned(),
            },
            prune: derived("prune"),
            backup: derived("backup"),
            metrics: derived("metrics"),
            exporter: "metrics".to_owned(),
            dashboard: derived("dashboard"),
            cdc: derived("cdc"),
            volume: "data".to_owned(),
            container: "rqlite".to_owned(),
            service_domain: format!("{}.svc.{}", release.namespace, values.cluster_domain),
            fullname,
        }
    }

    pub(super) fn pod_set(&self, component: Component) -> SetNames<'_> {
        match component {
            Component::Database => SetNames { stateful_set: &self.fullname, headless: &self.headless },
            Component::Reader => SetNames { stateful_set: &self.readers, headless: &self.readers_headless },
        }
    }

    /// Returns the DNS name of the first voter's pod, which exists at every size of the cluster.
    pub(super) fn first_pod_address(&self) -> String {
        format!("{}-0.{}.{}", self.fullname, self.headless, self.service_domain)
    }
}
