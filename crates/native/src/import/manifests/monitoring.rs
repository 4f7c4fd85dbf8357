//! Reads the exporter, and the objects for Prometheus and Grafana.

use rqchart_core::internal::schema::{Reference, Setting};
use rqchart_core::settings::Duration;
use serde_json::{Value, json};

use super::draft::{Draft, Source};
use crate::import::flags::quantity;
use crate::objects::views::{ObjectExt as _, items, list};

/// The alerts whose expression ends with a threshold.
const THRESHOLDS: [(&str, &str); 6] = [
    ("RqliteDiskFilling", "diskUsed"),
    ("RqliteFollowerLagging", "lag"),
    ("RqliteLeaderChanging", "leaderChanges"),
    ("RqliteRestarting", "restarts"),
    ("RqliteWalLarge", "walSize"),
    ("RqliteCdcBacklog", "cdcBacklog"),
];

pub(super) fn read(draft: &mut Draft, source: Source<'_>) {
    if source.find("ConfigMap", "-metrics").is_some() {
        let exporter = source.pod().container("metrics");
        draft.set("metrics.exporter.enabled", true);
        draft.set_image("metrics.exporter.image", exporter);
        draft.set("metrics.exporter.port", exporter.json()["ports"][0]["containerPort"].clone());
        draft.set_whole("metrics.exporter.resources", &exporter.json()["resources"]);
        if source.pod().annotation("prometheus.io/param_target").is_some() {
            draft.set("metrics.exporter.scrapeAnnotations", true);
            for key in ["scrape", "port", "path", "param_module", "param_target"] {
                super::draft::remove(&mut draft.0, &format!("/podAnnotations/prometheus.io~1{key}"));
            }
        }
    }
    let mut find = |kind: &str, ending: &str, group: &str| {
        let object = source.find(kind, ending)?;
        draft.set(&format!("{group}.enabled"), true);
        draft.set_metadata(group, object, source.voters);
        Some(object.spec())
    };
    find("ConfigMap", "-dashboard", "metrics.dashboard");
    let (monitor, alerts) =
        (find("PodMonitor", "", "metrics.podMonitor"), find("PrometheusRule", "", "metrics.alerts"));
    if let Some(endpoint) = monitor.map(|spec| &spec["podMetricsEndpoints"][0]) {
        for key in ["interval", "scrapeTimeout"] {
            draft.set(&format!("metrics.podMonitor.{key}"), endpoint[key].as_str().map(from_prometheus));
        }
        draft.copy("metrics.podMonitor", endpoint, "metricRelabelings");
        draft.set("metrics.podMonitor.relabelings", list(endpoint, "/relabelings").skip(1).cloned().collect::<Value>());
    }
    if let Some(spec) = alerts {
        read_alerts(draft, source, &spec["groups"][0]["rules"]);
    }
}

fn read_alerts(draft: &mut Draft, source: Source<'_>, rules: &Value) {
    let names = Reference::built_in().find("metrics.alerts.disabled").ok().and_then(|setting| setting.child("0"));
    let names: Vec<_> = names.iter().flat_map(Setting::options).map(|(name, _)| name).collect();
    let own: Vec<_> = items(rules).take_while(|rule| names.iter().any(|name| rule["alert"] == *name)).collect();
    let expression = |name: &str| own.iter().find(|rule| rule["alert"] == name).and_then(|rule| rule["expr"].as_str());
    let disabled = names.iter().copied().filter(|name| expression(name).is_none());
    draft.set("metrics.alerts.disabled", disabled.collect::<Value>());
    draft.set("metrics.alerts.extraRules", items(rules).skip(own.len()).cloned().collect::<Value>());
    for (name, setting) in THRESHOLDS {
        let Some((_, limit)) = expression(name).and_then(|text| text.rsplit_once("> ")) else { continue };
        let value = if setting == "walSize" { quantity(limit) } else { limit.parse::<i64>().ok().into() };
        draft.set(&format!("metrics.alerts.thresholds.{setting}"), value);
    }
    draft.set("metrics.alerts.thresholds.backupAge", expression("RqliteBackupOld").and_then(backup_age));
    if let Some(first) = own.first() {
        let mut labels = first["labels"].clone();
        if own.iter().any(|rule| rule["labels"]["severity"] != labels["severity"]) {
            labels = super::draft::except(&labels, |key| key == "severity");
        }
        labels = super::draft::except(&labels, |key| match key {
            "namespace" => source.voters.namespace.as_deref().is_none_or(|name| labels[key] == name),
            "rqlite_cluster" => labels[key] == source.voters.name,
            _ => false,
        });
        let url = first["annotations"]["runbook_url"].as_str().and_then(|url| url.rsplit_once('#')).map(|(url, _)| url);
        draft.copy("metrics.alerts", &json!({ "alertLabels": labels, "runbookUrl": url }), "alertLabels runbookUrl");
    }
}

/// Reads the setting from the part about automatic backups, or else from the part about a suspended CronJob.
fn backup_age(expression: &str) -> Option<String> {
    if let Some((_, rest)) = expression.split_once(" offset ") {
        return rest.split(')').next().map(from_prometheus);
    }
    let (_, seconds) = expression.split_once(" and kube_cronjob_spec_suspend")?.0.rsplit_once("> ")?;
    Some(from_prometheus(&format!("{seconds}s")))
}

/// The numbers of Prometheus can have more digits than those of a setting.
fn from_prometheus(text: &str) -> String {
    let millis = text
        .strip_suffix("ms")
        .and_then(|it| it.parse().ok())
        .or_else(|| text.strip_suffix('s')?.parse::<u64>().ok()?.checked_mul(1000));
    millis.map_or_else(|| text.to_owned(), duration)
}

/// Writes a duration with its largest units: `1h30m`.
pub(super) fn duration(millis: u64) -> String {
    let parts =
        [(millis / 3_600_000, "h"), (millis / 60_000 % 60, "m"), (millis / 1000 % 60, "s"), (millis % 1000, "ms")];
    let text: String =
        parts.iter().filter(|(number, _)| *number > 0).map(|(number, unit)| format!("{number}{unit}")).collect();
    Duration::new(text).map_or_else(|| "0s".to_owned(), |it| it.to_string())
}
