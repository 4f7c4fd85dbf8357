//! Rules about metrics and alerts.

use super::policy;
use crate::diagnostic::{Code, Finding, Report};
use crate::opt_outs::ANY_SCRAPER;
use crate::settings::{Duration, Otlp};
use crate::topology::Topology;

/// The other objects for monitoring need the exporter.
pub(super) fn exporter(topology: &Topology, findings: &mut Vec<Finding>) {
    let monitoring = &topology.monitoring;
    let settings = &topology.settings.metrics;
    for (path, is_set) in [
        ("/metrics/podMonitor/enabled", monitoring.pod_monitor.is_some()),
        ("/metrics/alerts/enabled", monitoring.alerts.is_some()),
        ("/metrics/dashboard/enabled", monitoring.dashboard.is_some()),
        ("/metrics/exporter/scrapeAnnotations", settings.exporter.scrape_annotations),
        ("/metrics/exporter/scrapers", !settings.exporter.scrapers.is_empty()),
    ] {
        if is_set && monitoring.exporter.is_none() {
            let message = "there are no metrics without the exporter";
            findings.error(Code::UnusedValue, path, message).hint("set metrics.exporter.enabled to true");
        }
    }
    if topology.network_policy.is_none() && !settings.exporter.scrapers.is_empty() {
        let message = "this has no effect without a network policy";
        let hint = "set networkPolicy.enabled to true";
        findings.error(Code::UnusedValue, "/metrics/exporter/scrapers", message).hint(hint);
    }
}

/// The exporter sends its password to any address that a client names.
pub(super) fn exposed_password(topology: &Topology, findings: &mut Vec<Finding>) {
    let is_restricted = topology.network_policy.as_ref().is_some_and(|policy| !policy.scrapers.is_empty());
    let has_password = topology.monitoring.exporter.is_some() && topology.access.authenticates;
    if has_password && !is_restricted && !topology.settings.metrics.exporter.allow_any_scraper {
        let policy = if topology.network_policy.is_none() { ", and set networkPolicy.enabled to true" } else { "" };
        let hint = ANY_SCRAPER.hint(&format!("{}{policy}", ANY_SCRAPER.remedy));
        findings.error(Code::OpenAccess, "/metrics/exporter/scrapers", ANY_SCRAPER.risk).hint(hint);
    }
}

/// Finds durations that Prometheus rejects.
pub(super) fn scrape_durations(topology: &Topology, findings: &mut Vec<Finding>) {
    let monitor = &topology.settings.metrics.pod_monitor;
    let (interval, timeout) = (monitor.interval.as_millis(), monitor.scrape_timeout.as_millis());
    for (setting, millis) in [("interval", interval), ("scrapeTimeout", timeout)] {
        if millis == 0 {
            let path = format!("/metrics/podMonitor/{setting}");
            findings.error(Code::InvalidValue, path, "Prometheus rejects a duration of 0");
        }
    }
    if timeout > interval {
        let message = "the timeout can't be longer than metrics.podMonitor.interval";
        findings.error(Code::InvalidValue, "/metrics/podMonitor/scrapeTimeout", message);
    }
}

/// The alert on old backups must allow more time than there is between two backups.
pub(super) fn backup_age(topology: &Topology, findings: &mut Vec<Finding>) {
    const PATH: &str = "/metrics/alerts/thresholds/backupAge";
    let mut rules = topology.monitoring.alerts.iter().flat_map(|alerts| &alerts.rules);
    if !rules.any(|rule| rule["alert"] == "RqliteBackupOld") {
        return;
    }
    let age = &topology.settings.metrics.alerts.thresholds.backup_age;
    let interval = &topology.settings.backup.automatic.interval;
    if age.as_millis() == 0 {
        let hint = "remove it, or add RqliteBackupOld to metrics.alerts.disabled";
        findings.error(Code::InvalidValue, PATH, "Prometheus rejects a duration of 0").hint(hint);
    } else if !topology.backup.uploads.is_empty() && age.as_millis() <= interval.as_millis() {
        let message = format!("backups are {interval} apart, so the alert RqliteBackupOld would fire between them");
        findings.error(Code::Contradiction, PATH, message).hint("use several times backup.automatic.interval");
    }
}

/// Finds settings of OpenTelemetry that rqlited 10.3 rejects or ignores.
pub(super) fn otlp(topology: &Topology, findings: &mut Vec<Finding>) {
    let Otlp { endpoint, interval, insecure, ca_secret_name, secret_name } = &topology.settings.metrics.otlp;
    let path = |name: &str| format!("/metrics/otlp/{name}");
    for (name, is_set, needs_tls) in [
        ("caSecretName", ca_secret_name.is_some(), true),
        ("secretName", secret_name.is_some(), true),
        ("interval", interval.is_some(), false),
        ("insecure", *insecure, false),
    ] {
        if is_set && endpoint.is_none() {
            let message = "this has no effect without an endpoint";
            findings.error(Code::UnusedValue, path(name), message).hint("set metrics.otlp.endpoint");
        } else if is_set && needs_tls && *insecure {
            let message = "this has no effect, because insecure turns TLS off";
            findings.error(Code::Contradiction, path(name), message).hint("remove metrics.otlp.insecure");
        }
    }
    if interval.as_ref().map(Duration::as_millis) == Some(0) {
        findings.error(Code::InvalidValue, path("interval"), "the interval can't be 0");
    }
}

/// The network policy must allow connections to the OpenTelemetry collector.
pub(super) fn egress(topology: &Topology, findings: &mut Vec<Finding>) {
    if let Some(endpoint) = &topology.settings.metrics.otlp.endpoint {
        let port = endpoint.as_str().rsplit_once(':').and_then(|(_, port)| port.parse().ok());
        findings.extend(policy::blocked_egress(topology, "/metrics/otlp/endpoint", [port]));
    }
}
