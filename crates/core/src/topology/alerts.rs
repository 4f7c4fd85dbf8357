//! The alerting rules: when each alert fires, and its text.
//!
//! `docs/operations.md` has a section for each alert, which its runbook URL points to.

use serde_json::{Map, Value, json};

use super::certificates::issued_secret;
use super::{Argument, Names};
use crate::capacity::{Capacity, WARNING_PERCENT, volume};
use crate::quorum::tolerated_losses;
use crate::settings::{AlertName, Duration, Values};

/// The parts of an alerting rule that depend on the alert.
struct Alert {
    /// Whether somebody must act at once, also at night.
    is_critical: bool,
    /// The `PromQL` expression that is true while something is wrong.
    expr: String,
    /// How long the expression must be true before the alert fires.
    pending_for: &'static str,
    summary: &'static str,
    description: String,
}

/// Returns the enabled alerts that make sense for these values, followed by the rules that users add.
pub(super) fn rules(
    values: &Values,
    names: &Names,
    namespace: &str,
    arguments: &[Argument],
    capacity: &Capacity,
) -> Vec<Value> {
    if values.paused {
        return Vec::new(); // the object stays, because `kubectl apply` wouldn't delete it
    }
    let settings = &values.metrics.alerts;
    let uploads = arguments.iter().any(|argument| argument.flag() == "auto-backup");
    let issued: Vec<_> =
        values.tls.sides().filter(|side| side.issuer.is_some()).map(|side| issued_secret(&side, names)).collect();
    let Names { fullname: set, volume, backup: job, .. } = names;
    let series = Series { values, namespace, set, volume, job, uploads, capacity, certificates: &issued };
    let alerts = ALERTS.iter().filter(|name| !settings.disabled.contains(name) && series.applies(**name));
    let rule = |name: &AlertName| {
        let Alert { is_critical, expr, pending_for, summary, description } = series.alert(*name);
        let name = format!("{name:?}");
        let mut labels: Map<_, _> =
            settings.alert_labels.iter().map(|(key, value)| (key.to_string(), value.clone().into())).collect();
        labels.entry("severity").or_insert(if is_critical { "critical" } else { "warning" }.into());
        // Aggregations drop labels, and Alertmanager merges alerts whose labels are equal.
        labels.entry("namespace").or_insert(namespace.into());
        labels.entry("rqlite_cluster").or_insert(series.set.to_owned().into());
        let runbook = format!("{}#{}", settings.runbook_url, name.to_lowercase());
        json!({
            "alert": name, "expr": expr, "for": pending_for, "labels": labels,
            "annotations": { "summary": summary, "description": description, "runbook_url": runbook },
        })
    };
    alerts.map(rule).chain(settings.extra_rules.iter().cloned().map(Value::from)).collect()
}

/// All alerts, in the order in which they are rendered.
pub const ALERTS: &[AlertName] = &[
    AlertName::RqliteNoLeader,
    AlertName::RqliteTwoLeaders,
    AlertName::RqliteNoMargin,
    AlertName::RqliteCdcDropping,
    AlertName::RqliteMemberMissing,
    AlertName::RqliteFollowerLagging,
    AlertName::RqliteLeaderChanging,
    AlertName::RqliteRestarting,
    AlertName::RqliteDiskFilling,
    AlertName::RqliteSnapshotFailing,
    AlertName::RqliteWalLarge,
    AlertName::RqliteBackupOld,
    AlertName::RqliteCdcBacklog,
    AlertName::RqliteCapacityLow,
    AlertName::RqliteCertificateExpiring,
];

/// Builds expressions over the metrics of one release.
struct Series<'a> {
    values: &'a Values,
    namespace: &'a str,
    set: &'a str,
    volume: &'a str,
    /// The CronJob that takes backups.
    job: &'a str,
    /// Whether rqlited uploads backups itself.
    uploads: bool,
    capacity: &'a Capacity,
    /// The names of the Certificates that cert-manager issues.
    certificates: &'a [String],
}

impl Series<'_> {
    /// Whether an alert can tell something about a cluster with these values.
    fn applies(&self, alert: AlertName) -> bool {
        let values = self.values;
        match alert {
            // One or two voters can never lose one.
            AlertName::RqliteNoMargin => tolerated_losses(values.replicas.count().min(values.max_voters.count())) > 0,
            AlertName::RqliteBackupOld => self.uploads || values.backup.scheduled.schedule.is_some(),
            AlertName::RqliteCdcBacklog | AlertName::RqliteCdcDropping => values.cdc.is_on(),
            AlertName::RqliteCertificateExpiring => !self.certificates.is_empty(),
            _ => true,
        }
    }

    /// Selects a metric of the release's pods; `conditions` are more label matchers.
    fn metric(&self, metric: &str, conditions: &str) -> String {
        let comma = if conditions.is_empty() { "" } else { "," };
        format!(r#"{metric}{{namespace="{}",pod=~"{}-[0-9]+"{comma}{conditions}}}"#, self.namespace, self.set)
    }

    /// No automatic backup was stored or found unneeded for the allowed time.
    fn old_upload(&self) -> String {
        let age = prometheus_duration(&self.values.metrics.alerts.thresholds.backup_age);
        let [stored, unchanged, same] = [
            "rqlite_backup_uploads_total",
            "rqlite_backup_uploads_unchanged_total",
            "rqlite_backup_uploads_same_total",
        ]
        .map(|metric| format!("sum(increase({}[{age}]))", self.metric(metric, "")));
        // If there are no metrics from that long ago, there may have been a backup.
        let has_history = format!("count({} offset {age}) > 0", self.metric("rqlite_backup_uploads_total", ""));
        format!("{stored} + {unchanged} + {same} == 0 and {has_history}")
    }

    /// Selects a metric of kube-state-metrics about the CronJob for backups.
    fn cron_job_metric(&self, name: &str) -> String {
        format!(r#"kube_cronjob_{name}{{namespace="{}",cronjob="{}"}}"#, self.namespace, self.job)
    }

    /// The CronJob is gone, or it is suspended and its last backup is too old. It has no next time in both cases.
    fn ended_schedule(&self) -> String {
        let [suspended, succeeded, created] =
            ["spec_suspend", "status_last_successful_time", "created"].map(|name| self.cron_job_metric(name));
        let age = self.values.metrics.alerts.thresholds.backup_age.as_millis().div_ceil(1000);
        let is_suspended = format!("time() - ({succeeded} or {created}) > {age} and {suspended} == 1");
        // kube-state-metrics may be down, or may not watch this namespace, or CronJobs. This one may have been the only CronJob.
        let sees_release =
            format!(r#"kube_statefulset_replicas{{namespace="{}",statefulset="{}"}} > 0"#, self.namespace, self.set);
        let sees_cron_jobs = format!("(count(kube_cronjob_created) or count_over_time({created}[30d]))");
        format!("({is_suspended}) or (absent({created}) and on () {sees_release} and on () {sees_cron_jobs})")
    }

    /// The last scheduled backup has failed, or its job didn't start.
    fn missing_job(&self) -> String {
        let [scheduled, succeeded, created, next] =
            ["status_last_schedule_time", "status_last_successful_time", "created", "next_schedule_time"]
                .map(|name| self.cron_job_metric(name));
        let deadline = self.values.backup.scheduled.active_deadline_seconds.get();
        format!(
            "(({succeeded} or {created}) < {scheduled} and time() - {scheduled} > {deadline}) or time() - {next} > {deadline}"
        )
    }

    /// Selects the claims of the voters' pods.
    fn claims(&self) -> String {
        format!(r#"{{namespace="{}",persistentvolumeclaim=~"{}-{}-[0-9]+"}}"#, self.namespace, self.volume, self.set)
    }

    /// The database or the Raft log is outgrowing the release. If the kubelets measure the volumes, that replaces `storage.size`.
    fn low_capacity(&self) -> Alert {
        let (volumes, others) = self.capacity.limits.split_first().expect("voters have volumes");
        let [database, log, folder] = ["database", "raft_log", "data"]
            .map(|name| format!("max({})", self.metric(&format!("rqlite_{name}_bytes"), "")));
        let (claims, usable) = (self.claims(), volume::usable(self.values.storage.size.bytes()));
        let measured = format!("min(kubelet_volume_stats_available_bytes{claims}) + {folder}");
        let room = format!("(({measured} or vector({usable})) - {})", volume::RESERVE);
        let copies = volumes.resource.copies();
        let fits = [format!("{room} / {copies}"), format!("({room} - {log}) / {}", copies - 1)];
        let fits = fits.into_iter().chain(others.iter().map(|it| it.database_bytes).min().map(|it| it.to_string()));
        let is_large: String = fits.map(|fits| format!("{database} > {WARNING_PERCENT} / 100 * {fits} or ")).collect();
        Alert {
            is_critical: false,
            expr: format!("{is_large}{log} > {room} / 2"),
            pending_for: "10m",
            summary: "rqlite is running out of room for repairs or backups",
            description: format!(
                "The database of {} in {} has {WARNING_PERCENT} % of the size that fits, or its Raft log takes half of a volume. rqchart status prints the command that makes room.",
                self.set, self.namespace
            ),
        }
    }

    /// Half of the time between the planned renewal of a Certificate and its end has passed. The metrics are those of cert-manager.
    fn overdue_renewal(&self) -> Alert {
        let (namespace, names) = (self.namespace, self.certificates.join("|"));
        // Unless Prometheus honors the labels of a target, `namespace` is cert-manager's own, and the Certificate's is renamed.
        let [end, renewal] = ["expiration", "renewal"].map(|time| {
            let metric = format!(r#"certmanager_certificate_{time}_timestamp_seconds{{name=~"{names}""#);
            format!(
                r#"max by (name) ({metric},exported_namespace="{namespace}"}} or {metric},namespace="{namespace}",exported_namespace=""}})"#
            )
        });
        Alert {
            is_critical: false,
            // Both times are 0 until the first certificate is issued.
            expr: format!("{end} - time() < ({end} - ({renewal} > 0)) / 2"),
            pending_for: "1m",
            summary: "A certificate of rqlite is not renewed",
            description: format!(
                "cert-manager should have renewed {{{{ $labels.name }}}} in {namespace}. It expires in {{{{ $value | humanizeDuration }}}}, and then the pods of {} stop working.",
                self.set
            ),
        }
    }

    #[expect(clippy::too_many_lines, reason = "a table")]
    fn alert(&self, name: AlertName) -> Alert {
        let limits = &self.values.metrics.alerts.thresholds;
        let replicas = self.values.replicas.get();
        let (namespace, set) = (self.namespace, self.set);
        let leader = self.metric("rqlite_raft_state", r#"state="Leader""#);
        let critical = |expr, pending_for, summary, description: &str| Alert {
            is_critical: true,
            expr,
            pending_for,
            summary,
            description: description.to_owned(),
        };
        let warning = |expr, pending_for, summary, description: &str| Alert {
            is_critical: false,
            ..critical(expr, pending_for, summary, description)
        };
        match name {
            AlertName::RqliteNoLeader => critical(
                format!("absent({leader})"),
                "1m",
                "rqlite has no leader",
                &format!(
                    "No pod of {set} in {namespace} reports that it is the leader, so writes fail. If there are no metrics at all, check the scraping first."
                ),
            ),
            AlertName::RqliteTwoLeaders => critical(
                format!("count({leader}) > 1"),
                "2m",
                "rqlite has more than one leader",
                &format!(
                    "{{{{ $value }}}} pods of {set} in {namespace} report that they are the leader. One of them is cut off, or there are two clusters."
                ),
            ),
            AlertName::RqliteNoMargin => {
                // The leader's list of members counts the voters, so one whose metrics are missing counts as lost. The
                // leader removes voters that stay away; the alert still fires with two of them left, because neither of
                // these can be lost.
                let member = self.metric("rqlite_raft_member", r#"suffrage="voter""#);
                let voters = format!("count({member} and on (namespace, pod) {leader})");
                let ready = format!(
                    "sum({} * on (namespace, pod) {})",
                    self.metric("rqlite_ready", ""),
                    self.metric("rqlite_raft_voter", "")
                );
                critical(
                    format!("{ready} <= floor({voters} / 2) + 1"),
                    "5m",
                    "rqlite can't lose another voter",
                    &format!(
                        "Only {{{{ $value }}}} voters of {set} in {namespace} are ready. If one more fails, writes fail."
                    ),
                )
            }
            AlertName::RqliteMemberMissing => warning(
                format!("(sum({}) or vector(0)) < {replicas}", self.metric("rqlite_ready", "")),
                "5m",
                "rqlite has fewer nodes than it should",
                &format!("{{{{ $value }}}} of {replicas} pods of {set} in {namespace} are ready."),
            ),
            AlertName::RqliteFollowerLagging => warning(
                format!(
                    "max by (namespace) ({}) - on (namespace) group_right () {} > {}",
                    self.metric("rqlite_raft_commit_index", ""),
                    self.metric("rqlite_raft_applied_index", ""),
                    limits.lag
                ),
                "5m",
                "An rqlite node is behind",
                "{{ $labels.pod }} in {{ $labels.namespace }} is {{ $value }} committed log entries behind.",
            ),
            AlertName::RqliteLeaderChanging => warning(
                {
                    // Each new leader begins a new term.
                    let term = self.metric("rqlite_raft_term", "");
                    let limit = &limits.leader_changes;
                    format!("max(max_over_time({term}[15m]) - min_over_time({term}[15m])) > {limit}")
                },
                "1m",
                "rqlite elects leaders often",
                &format!("{set} in {namespace} had {{{{ $value }}}} elections in 15 minutes."),
            ),
            AlertName::RqliteRestarting => warning(
                {
                    // Prometheus may never see a process that is crash-looping, but Kubernetes counts its containers.
                    let containers = self.metric("kube_pod_container_status_restarts_total", r#"container="rqlite""#);
                    let seen = format!("resets({}[1h])", self.metric("rqlite_gc_cycles_total", ""));
                    let all = format!("{} or {seen}", increase(&containers, "1h"));
                    format!("max by (namespace, pod) ({all}) > {}", limits.restarts)
                },
                "1m",
                "An rqlite node keeps restarting",
                "rqlited in {{ $labels.pod }} in {{ $labels.namespace }} started {{ $value }} times in an hour.",
            ),
            AlertName::RqliteDiskFilling => {
                let claims = self.claims();
                warning(
                    format!(
                        "100 * kubelet_volume_stats_used_bytes{claims} / kubelet_volume_stats_capacity_bytes{claims} > {}",
                        limits.disk_used
                    ),
                    "10m",
                    "An rqlite volume is nearly full",
                    "{{ $labels.persistentvolumeclaim }} in {{ $labels.namespace }} is {{ $value | humanize }} % full. A node without room stops.",
                )
            }
            AlertName::RqliteCapacityLow => self.low_capacity(),
            AlertName::RqliteCertificateExpiring => self.overdue_renewal(),
            AlertName::RqliteSnapshotFailing => warning(
                format!(
                    "{} + on (namespace, pod) {} > 2",
                    increase(&self.metric("rqlite_snapshots_failed_total", ""), "1h"),
                    increase(&self.metric("rqlite_snapshot_persists_failed_total", ""), "1h")
                ),
                "10m",
                "rqlite snapshots fail",
                "{{ $labels.pod }} in {{ $labels.namespace }} failed to take {{ $value }} snapshots in an hour, so its log and its WAL keep growing.",
            ),
            AlertName::RqliteWalLarge => warning(
                format!("{} > {}", self.metric("rqlite_wal_bytes", ""), limits.wal_size.millis() / 1000),
                "30m",
                "SQLite's WAL is large",
                "The WAL of {{ $labels.pod }} in {{ $labels.namespace }} has {{ $value | humanize1024 }}B, because no snapshot empties it.",
            ),
            AlertName::RqliteBackupOld => {
                let uploads = self.uploads.then(|| self.old_upload());
                let is_scheduled = self.values.backup.scheduled.schedule.is_some();
                let job = is_scheduled.then(|| self.missing_job());
                let schedule = (is_scheduled && !self.values.paused).then(|| self.ended_schedule());
                warning(
                    uploads.into_iter().chain(job).chain(schedule).collect::<Vec<_>>().join(" or "),
                    "10m",
                    "rqlite was not backed up",
                    &format!(
                        "The last backup of {set} in {namespace} has failed or is too old, or its CronJob is gone."
                    ),
                )
            }
            AlertName::RqliteCdcBacklog => warning(
                format!("{} > {}", self.metric("rqlite_cdc_queue_events", ""), limits.cdc_backlog),
                "10m",
                "rqlite can't send its changes",
                "{{ $value }} batches of changes are waiting on {{ $labels.pod }} in {{ $labels.namespace }}, and take up its disk.",
            ),
            AlertName::RqliteCdcDropping => critical(
                format!("{} > 0", increase(&self.metric("rqlite_cdc_dropped_total", ""), "15m")),
                "0s",
                "rqlite has dropped changes",
                "{{ $labels.pod }} in {{ $labels.namespace }} has dropped {{ $value }} batches of changes. Their receiver will never get them.",
            ),
        }
    }
}

/// Returns an expression for how much a counter increased in a time range.
///
/// Prometheus extrapolates to the ends of the range, so an increase of 3 may become 3.2. That is rounded, because it would
/// otherwise exceed a threshold of 3.
fn increase(counter: &str, range: &str) -> String {
    format!("round(increase({counter}[{range}]))")
}

/// Formats a duration for Prometheus, which accepts no fractions.
pub(super) fn prometheus_duration(duration: &Duration) -> String {
    let millis = duration.as_millis();
    if millis.is_multiple_of(1000) { format!("{}s", millis / 1000) } else { format!("{millis}ms") }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::topology::resolved;

    #[test]
    fn the_alert_on_a_missing_margin_needs_at_least_three_voters() {
        let expression = |replicas: u32, max_voters: u32| {
            let metrics = json!({ "exporter": { "enabled": true }, "alerts": { "enabled": true } });
            let values = json!({ "replicas": replicas, "maxVoters": max_voters, "metrics": metrics });
            let rules = resolved(&values).monitoring.alerts.clone().unwrap().rules;
            let rule = rules.into_iter().find(|rule| rule["alert"] == "RqliteNoMargin")?;
            rule["expr"].as_str().map(str::to_owned)
        };
        let three = expression(3, 5).unwrap();
        assert!(three.ends_with("/ 2) + 1"), "it also fires with two voters left: {three}");
        assert_eq!(expression(2, 5), None);
        assert_eq!(expression(5, 2), None);
    }
}
