//! Monitoring: the exporter, and the objects that the Prometheus operator and Grafana read.

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::{Value, json};

use super::alerts::{self, prometheus_duration};
use super::exporter::{PORT_NAME, target_url};
use super::{Access, Argument, Exporter, Metadata, Names};
use crate::capacity::Capacity;
use crate::metrics::Source;
use crate::release::Release;
use crate::settings::{Object, Values};

/// The objects for monitoring the cluster.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Monitoring {
    /// The metrics exporter, if it is enabled.
    pub exporter: Option<Exporter>,
    /// The PodMonitor, if it is enabled.
    pub pod_monitor: Option<PodMonitor>,
    /// The PrometheusRule with alerts, if they are enabled.
    pub alerts: Option<Alerts>,
    /// The Grafana dashboard, if it is enabled.
    pub dashboard: Option<Dashboard>,
}

/// A PodMonitor, which tells the Prometheus operator how to scrape the pods.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct PodMonitor {
    /// The endpoints that Prometheus scrapes in each pod.
    pub endpoints: Vec<Value>,
    /// All of its labels.
    #[serde(skip)] // part of its metadata
    pub labels: BTreeMap<String, String>,
    /// All of its annotations.
    #[serde(skip)] // part of its metadata
    pub annotations: BTreeMap<String, String>,
}

/// A PrometheusRule with alerts.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Alerts {
    /// The name of its only group.
    pub group: String,
    /// The alerting rules.
    pub rules: Vec<Value>,
    /// All of its labels.
    #[serde(skip)] // part of its metadata
    pub labels: BTreeMap<String, String>,
    /// All of its annotations.
    #[serde(skip)] // part of its metadata
    pub annotations: BTreeMap<String, String>,
}

/// A `ConfigMap` with a Grafana dashboard.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Dashboard {
    /// The file name of the dashboard. It contains the release's name, because Grafana's sidecar copies the dashboards of
    /// all releases into one folder.
    pub file: String,
    /// All of its labels.
    #[serde(skip)] // part of its metadata
    pub labels: BTreeMap<String, String>,
    /// All of its annotations.
    #[serde(skip)] // part of its metadata
    pub annotations: BTreeMap<String, String>,
}

impl Alerts {
    /// Returns `None` if alerts are disabled. `arguments` are those of rqlited in the voters' pods.
    pub(super) fn resolve(
        values: &Values,
        release: &Release,
        names: &Names,
        metadata: &Metadata,
        arguments: &[Argument],
        capacity: impl FnOnce() -> Capacity,
    ) -> Option<Self> {
        let settings = &values.metrics.alerts;
        settings.enabled.then(|| Self {
            group: names.fullname.clone(),
            rules: alerts::rules(values, names, release.namespace.as_str(), arguments, &capacity()),
            labels: metadata.labels_with(&settings.labels),
            annotations: metadata.annotations_with(&settings.annotations),
        })
    }
}

impl Dashboard {
    /// Returns `None` if the dashboard is disabled.
    pub(super) fn resolve(values: &Values, release: &Release, names: &Names, metadata: &Metadata) -> Option<Self> {
        let settings = &values.metrics.dashboard;
        settings.enabled.then(|| {
            let mut labels = metadata.labels_with(&settings.labels);
            // Grafana's sidecar looks for this label by default.
            labels.entry("grafana_dashboard".to_owned()).or_insert_with(|| "1".to_owned());
            Self {
                file: format!("{}-{}.json", release.namespace, names.fullname),
                labels,
                annotations: metadata.annotations_with(&settings.annotations),
            }
        })
    }
}

/// Writes out the API server's default. Otherwise, tools that compare objects see a change forever.
fn relabeling(own: &Object) -> Value {
    let mut relabeling = own.clone();
    relabeling.entry("action").or_insert_with(|| "replace".into());
    relabeling.into()
}

impl PodMonitor {
    /// Returns `None` if the PodMonitor is disabled.
    pub(super) fn resolve(values: &Values, metadata: &Metadata, access: &Access) -> Option<Self> {
        let settings = &values.metrics.pod_monitor;
        let endpoint = |source: Source| {
            // Both endpoints are on one port. The label `endpoint` keeps their `up` metrics apart.
            let endpoint_label =
                json!({ "targetLabel": "endpoint", "replacement": source.module(), "action": "replace" });
            let relabelings: Vec<_> =
                std::iter::once(endpoint_label).chain(settings.relabelings.iter().map(relabeling)).collect();
            let mut endpoint = json!({
                "port": PORT_NAME,
                "path": "/probe",
                "params": { "module": [source.module()], "target": [target_url(source, access)] },
                "interval": prometheus_duration(&settings.interval),
                "scrapeTimeout": prometheus_duration(&settings.scrape_timeout),
                "relabelings": relabelings,
            });
            if !settings.metric_relabelings.is_empty() {
                endpoint["metricRelabelings"] = settings.metric_relabelings.iter().map(relabeling).collect();
            }
            endpoint
        };
        settings.enabled.then(|| Self {
            endpoints: Source::ALL.map(endpoint).into(),
            labels: metadata.labels_with(&settings.labels),
            annotations: metadata.annotations_with(&settings.annotations),
        })
    }
}
