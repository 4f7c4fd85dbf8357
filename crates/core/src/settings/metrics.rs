//! Metrics for Prometheus, alerts and a dashboard.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::pod::objects;
use super::{
    Annotations, DnsName, Duration, ExporterImage, ExporterResources, HostPort, Int, Labels, MetricLabel, NetworkPeer,
    Object, Port, Quantity, Url,
};

/// Metrics, alerts and a dashboard.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Metrics {
    /// A container in each pod that converts rqlited's JSON metrics (`/status`, `/debug/vars`) for Prometheus.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "roll" }))]
    pub exporter: Exporter,
    /// A PodMonitor, with which the Prometheus operator finds the exporters.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none", "also": ["ServiceMonitor"] }))]
    pub pod_monitor: PodMonitor,
    /// Sends metrics to an OpenTelemetry collector. It is built into rqlited from 10.3 on.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll" }))]
    pub otlp: Otlp,
    /// A PrometheusRule for the Prometheus operator, with alerts based on the exporter's metrics.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none" }))]
    pub alerts: Alerts,
    /// A Grafana dashboard in a ConfigMap.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none" }))]
    pub dashboard: Dashboard,
}

/// A container in each pod that converts rqlited's metrics for Prometheus.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Exporter {
    /// Adds the exporter to the pods.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "roll" }))]
    pub enabled: bool,
    /// The image: `json_exporter` of the Prometheus community.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll" }))]
    pub image: ExporterImage,
    /// The exporter's port.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll" }))]
    pub port: Port,
    /// CPU and memory of the exporter.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll" }))]
    pub resources: ExporterResources,
    /// Who can reach the exporter. Empty means everyone. It fetches any URL that it is asked for and, with `auth`, sends it the password of `rqchart-probe`. So with `auth`, this is required: allow only Prometheus.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none" }))]
    pub scrapers: Vec<NetworkPeer>,
    /// Accepts an exporter with a password and without `scrapers`. Whoever can reach it can get the password of `rqchart-probe`.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "monitoring", "effect": "none" }))]
    pub allow_any_scraper: bool,
    /// Adds the annotations `prometheus.io/…` to the pods, which many Prometheus setups without the operator use. They cover only the metrics of `/status`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll" }))]
    pub scrape_annotations: bool,
}

impl Default for Exporter {
    fn default() -> Self {
        Self {
            enabled: false,
            image: ExporterImage::default(),
            port: Port::known::<7979>(),
            resources: ExporterResources::default(),
            scrapers: Vec::new(),
            allow_any_scraper: false,
            scrape_annotations: false,
        }
    }
}

/// A PodMonitor for the Prometheus operator.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct PodMonitor {
    /// Renders the PodMonitor. The cluster needs the operator's CRDs.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none" }))]
    pub enabled: bool,
    /// How often Prometheus scrapes the pods.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none", "unit": "duration" }))]
    pub interval: Duration,
    /// How long Prometheus waits for an answer. At most the interval.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none", "unit": "duration" }))]
    pub scrape_timeout: Duration,
    /// Labels of the PodMonitor. Many Prometheus installations only use monitors with a certain label, often `release` with the name of their own release.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none" }))]
    pub labels: Labels,
    /// Annotations of the PodMonitor.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "monitoring", "effect": "none" }))]
    pub annotations: Annotations,
    /// Extra rules that change the labels of the pods before they are scraped. Alerts and dashboard need `namespace` and `pod`.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "monitoring", "effect": "none" }))]
    #[serde(deserialize_with = "objects")]
    pub relabelings: Vec<Object>,
    /// Rules for the scraped metrics, for example to drop some.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "monitoring", "effect": "none" }))]
    #[serde(deserialize_with = "objects")]
    pub metric_relabelings: Vec<Object>,
}

impl Default for PodMonitor {
    fn default() -> Self {
        Self {
            enabled: false,
            interval: Duration::known("30s"),
            scrape_timeout: Duration::known("10s"),
            labels: Labels::new(),
            annotations: Annotations::new(),
            relabelings: Vec::new(),
            metric_relabelings: Vec::new(),
        }
    }
}

/// Metrics for an OpenTelemetry collector.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Otlp {
    /// The collector's host and port for gRPC. null sends nothing.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll", "flag": "-otlp-endpoint", "since": "10.3.0" }))]
    pub endpoint: Option<HostPort>,
    /// How often metrics are sent. null means 30s.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll", "flag": "-otlp-interval", "unit": "duration", "since": "10.3.0" }))]
    pub interval: Option<Duration>,
    /// Sends without TLS.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll", "flag": "-otlp-insecure", "since": "10.3.0" }))]
    pub insecure: bool,
    /// A Secret with the CA certificate for the collector as `ca.crt`. null means the CAs in the image.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll", "flag": "-otlp-ca-cert", "since": "10.3.0" }))]
    pub ca_secret_name: Option<DnsName>,
    /// A Secret with a client certificate for the collector, as `tls.crt` and `tls.key`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "roll", "flag": "-otlp-cert", "since": "10.3.0" }))]
    pub secret_name: Option<DnsName>,
}

/// A PrometheusRule with alerts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Alerts {
    /// Renders the PrometheusRule. It needs the operator's CRDs in the cluster, and the exporter's metrics with the labels `namespace` and `pod`.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none" }))]
    pub enabled: bool,
    /// Labels of the PrometheusRule. Prometheus may select it by them.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none" }))]
    pub labels: Labels,
    /// Annotations of the PrometheusRule.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "monitoring", "effect": "none" }))]
    pub annotations: Annotations,
    /// Labels of each alert in addition to `severity`, for example to route it in Alertmanager.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none" }))]
    pub alert_labels: BTreeMap<MetricLabel, String>,
    /// The page with the runbooks. `#` and the alert's name are appended.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none" }))]
    pub runbook_url: Url,
    /// Alerts to leave out.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none" }))]
    pub disabled: Vec<AlertName>,
    /// Limits at which alerts fire.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none" }))]
    pub thresholds: Thresholds,
    /// Extra rules for the same group, in Prometheus' format.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "monitoring", "effect": "none" }))]
    #[serde(deserialize_with = "objects")]
    pub extra_rules: Vec<Object>,
}

impl Default for Alerts {
    fn default() -> Self {
        Self {
            enabled: false,
            labels: Labels::new(),
            annotations: Annotations::new(),
            alert_labels: BTreeMap::new(),
            runbook_url: Url::known("https://github.com/rqchart/rqchart/blob/main/docs/operations.md"),
            disabled: Vec::new(),
            thresholds: Thresholds::default(),
            extra_rules: Vec::new(),
        }
    }
}

/// Limits at which alerts fire.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Thresholds {
    /// `RqliteDiskFilling`: how full a volume may be.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none", "unit": "percent" }))]
    pub disk_used: Int<1, 99>,
    /// `RqliteFollowerLagging`: how many committed entries of the log a node may lack.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none", "unit": "entries" }))]
    pub lag: Int<1, 1_000_000_000>,
    /// `RqliteLeaderChanging`: how many changes of the leader in 15 minutes are normal.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none" }))]
    pub leader_changes: Int<1, 1000>,
    /// `RqliteRestarting`: how many restarts of a node in an hour are normal.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none" }))]
    pub restarts: Int<1, 100>,
    /// `RqliteWalLarge`: how large SQLite's write-ahead log (WAL) may be.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none", "unit": "bytes" }))]
    pub wal_size: Quantity,
    /// `RqliteBackupOld`: how old the last automatic backup may be, or the last one of a suspended schedule. Use more than the interval of automatic backups.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none", "unit": "duration" }))]
    pub backup_age: Duration,
    /// `RqliteCdcBacklog`: how many batches of changes may wait to be sent.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none", "unit": "batches" }))]
    pub cdc_backlog: Int<1, 1_000_000_000>,
}

impl Default for Thresholds {
    fn default() -> Self {
        Self {
            disk_used: Int::known::<80>(),
            lag: Int::known::<1000>(),
            leader_changes: Int::known::<3>(),
            restarts: Int::known::<2>(),
            wal_size: Quantity::known("256Mi"),
            backup_age: Duration::known("24h"),
            cdc_backlog: Int::known::<10_000>(),
        }
    }
}

/// An alert of the chart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum AlertName {
    /// There is no leader: no writes, and only reads with level none.
    RqliteNoLeader,
    /// Two nodes claim to be the leader, as in a split brain.
    RqliteTwoLeaders,
    /// If one more voter fails, writes stop. Only with three or more voters.
    RqliteNoMargin,
    /// Fewer nodes are ready than the values ask for.
    RqliteMemberMissing,
    /// A node is far behind the leader.
    RqliteFollowerLagging,
    /// The leader changes often.
    RqliteLeaderChanging,
    /// A node restarts often, as in a crash loop.
    RqliteRestarting,
    /// A volume is nearly full.
    RqliteDiskFilling,
    /// Snapshots fail, so the log grows.
    RqliteSnapshotFailing,
    /// SQLite's WAL grows.
    RqliteWalLarge,
    /// The last backup has failed, or is too old. Only with `backup`.
    RqliteBackupOld,
    /// Changes are waiting to be sent. Only with `cdc`.
    RqliteCdcBacklog,
    /// Changes were dropped, so their receiver lacks them. Only with `cdc`.
    RqliteCdcDropping,
    /// The database or the Raft log leaves too little room for repairs or backups. It warns earlier than `RqliteDiskFilling`.
    RqliteCapacityLow,
    /// cert-manager hasn't renewed a certificate in time. Only with an `issuer` in `tls`.
    RqliteCertificateExpiring,
}

/// A Grafana dashboard.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Dashboard {
    /// Renders the dashboard.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "none" }))]
    pub enabled: bool,
    /// Labels of the ConfigMap, by which Grafana's sidecar finds it. If empty, it gets `grafana_dashboard: "1"`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none" }))]
    pub labels: Labels,
    /// Annotations of the ConfigMap, such as `grafana_folder`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "monitoring", "effect": "none" }))]
    pub annotations: Annotations,
}
