//! The probes of the rqlite container. docs/scripts.md says why each checks what it does.

use serde::Serialize;
use serde_json::{Value, json};

use super::Access;
use super::container::SCRIPTS;
use crate::settings::{self, Formation, Int, Object, Values};

/// The shortest timeout, in seconds, of the probes that run `alive.sh` and `ready.sh`. One run of `ready.sh` can linger for 20 s of it.
pub const MIN_SCRIPT_TIMEOUT: i64 = 30;

/// The probes of the rqlite container.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Probes {
    /// The other probes start when this one has succeeded once.
    #[serde(rename = "startupProbe", skip_serializing_if = "Option::is_none")]
    pub startup: Option<Probe>,
    /// Kubernetes restarts the container when this probe fails.
    #[serde(rename = "livenessProbe", skip_serializing_if = "Option::is_none")]
    pub liveness: Option<Probe>,
    /// Services send no requests to the pod while this probe fails.
    #[serde(rename = "readinessProbe", skip_serializing_if = "Option::is_none")]
    pub readiness: Option<Probe>,
}

/// One probe, with Kubernetes' names for its fields.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Probe {
    /// The Kubernetes probe handler: `httpGet`, `exec` and so on.
    #[serde(flatten)]
    pub handler: Object,
    /// Whether the handler comes from the values and not from the chart.
    #[serde(skip)]
    pub is_foreign: bool,
    /// What the handler checks.
    #[serde(skip)]
    pub(crate) check: ProbeCheck,
    /// Seconds before the first check.
    #[serde(skip_serializing_if = "is_zero")]
    pub initial_delay_seconds: i64,
    /// Seconds between two checks.
    pub period_seconds: i64,
    /// Seconds after which a check without an answer has failed.
    pub timeout_seconds: i64,
    /// How many checks in a row must fail before the probe has failed.
    pub failure_threshold: i64,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde calls it by reference")]
fn is_zero(seconds: &i64) -> bool {
    *seconds == 0
}

/// The condition under which a probe succeeds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ProbeCheck {
    /// rqlited answers requests.
    Answers,
    /// rqlited knows a leader.
    KnowsLeader,
    /// rqlited has everything that the leader has committed.
    Synced,
    /// `ready.sh` without an argument succeeds.
    ReadyScript,
    /// `alive.sh` succeeds.
    AliveScript,
}

impl ProbeCheck {
    /// Finds out what a handler from the values checks. It may call rqlite's `/readyz` or the chart's scripts, directly or
    /// within a shell command. Any other handler only shows that something answers.
    fn of_handler(handler: &Object) -> Self {
        let command = handler.get("exec").and_then(|exec| exec.get("command")?.as_array());
        let path = handler.get("httpGet").and_then(|request| request.get("path"));
        let mentions = |text: &str| {
            let mut words = command.into_iter().flatten().chain(path).filter_map(Value::as_str);
            words.any(|word| word.contains(text))
        };
        if mentions("alive.sh") {
            Self::AliveScript
        } else if mentions("noleader") || mentions("answers") {
            Self::Answers
        } else if mentions("ready.sh") && !mentions("synced") {
            Self::ReadyScript
        } else if mentions("sync") {
            Self::Synced
        } else if mentions("/readyz") {
            Self::KnowsLeader
        } else {
            Self::Answers
        }
    }
}

/// A probe of the chart, without what the values change about it. Times are in seconds.
struct ChartProbe {
    check: ProbeCheck,
    handler: Value,
    period: i64,
    timeout: i64,
    failures: i64,
}

impl Probes {
    pub(super) fn resolve(values: &Values, access: &Access) -> Self {
        let script = |name: &str, argument: Option<&str>| {
            let path = format!("{SCRIPTS}/{name}");
            let command: Vec<_> = ["sh", &path].into_iter().chain(argument).collect();
            json!({ "exec": { "command": command } })
        };
        // An HTTP request by the kubelet costs no process in the pod. Where it may not ask, ready.sh does.
        let request = |path: &str, argument: &str| match (access.lets_kubelet_ask(), access.https) {
            (true, true) => json!({ "httpGet": { "path": path, "port": "http", "scheme": "HTTPS" } }),
            (true, false) => json!({ "httpGet": { "path": path, "port": "http" } }),
            (false, _) => script("ready.sh", Some(argument)),
        };
        let startup = ChartProbe {
            check: ProbeCheck::Answers,
            handler: request("/readyz?noleader", "answers"),
            period: 1,
            timeout: 5,
            // rqlited opens its port before it restores its database from a snapshot, so the size doesn't matter. With older
            // scripts, pod 0 opens it only after it has downloaded the backup to start from.
            failures: 300 + values.restore.download_seconds().unwrap_or(0),
        };
        // The scripts ask their own pod three times, and once more briefly, and each pod that may vote once. ask.sh waits this long.
        // They must end before the kubelet kills them, because a killed script leaves dead processes behind.
        let patience = if access.authenticates || access.https { 4 } else { 2 };
        let timeout = ((3 + values.max_voters.get()) * patience + 2).max(MIN_SCRIPT_TIMEOUT);
        let liveness = ChartProbe {
            check: ProbeCheck::AliveScript,
            handler: script("alive.sh", None),
            period: 10,
            timeout,
            failures: 3,
        };
        let readiness = match values.formation {
            Formation::Ordered => ChartProbe {
                check: ProbeCheck::ReadyScript,
                handler: script("ready.sh", None),
                period: 2,
                timeout,
                failures: 2,
            },
            Formation::Parallel => ChartProbe {
                check: ProbeCheck::Synced,
                handler: request("/readyz?sync&timeout=3s", "synced"),
                period: 2,
                // The script sends two requests, the first one for the version.
                timeout: if access.lets_kubelet_ask() { 5 } else { 10 },
                failures: 2,
            },
        };
        Self {
            startup: values.startup_probe.as_ref().map(|changes| Probe::resolve(changes, &startup)),
            liveness: values.liveness_probe.as_ref().map(|changes| Probe::resolve(changes, &liveness)),
            readiness: values.readiness_probe.as_ref().map(|changes| Probe::resolve(changes, &readiness)),
        }
    }
}

impl Probe {
    /// Returns whether a handler is known to fail until the node has joined the cluster.
    pub fn waits_for_cluster(handler: &Object) -> bool {
        !matches!(ProbeCheck::of_handler(handler), ProbeCheck::Answers | ProbeCheck::AliveScript)
    }

    fn resolve(changes: &settings::Probe, default: &ChartProbe) -> Self {
        let own_handler = || default.handler.as_object().cloned().unwrap_or_default();
        Self {
            handler: changes.handler.clone().unwrap_or_else(own_handler),
            is_foreign: changes.handler.is_some(),
            check: changes.handler.as_ref().map_or(default.check, ProbeCheck::of_handler),
            initial_delay_seconds: changes.initial_delay_seconds.map_or(0, Int::get),
            period_seconds: changes.period_seconds.map_or(default.period, Int::get),
            timeout_seconds: changes.timeout_seconds.map_or(default.timeout, Int::get),
            failure_threshold: changes.failure_threshold.map_or(default.failures, Int::get),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::ProbeCheck;
    use crate::topology::resolved;

    #[test]
    fn what_a_handler_checks_follows_from_its_request_or_command() {
        let check = |handler: Value| {
            let values = json!({ "readinessProbe": { "handler": handler } });
            resolved(&values).voters.pod.probes.readiness.clone().unwrap().check
        };
        let request = |path: &str| json!({ "httpGet": { "path": path, "port": "http" } });
        let command = |words: &[&str]| json!({ "exec": { "command": words } });
        for (handler, expected) in [
            (request("/readyz"), ProbeCheck::KnowsLeader),
            (request("/readyz?noleader"), ProbeCheck::Answers),
            (request("/readyz?sync&timeout=5s"), ProbeCheck::Synced),
            (request("/status"), ProbeCheck::Answers),
            (command(&["sh", "-c", "wget -O- localhost:4001/readyz?sync"]), ProbeCheck::Synced),
            (command(&["sh", "/scripts/ready.sh"]), ProbeCheck::ReadyScript),
            (command(&["sh", "/scripts/ready.sh", "synced"]), ProbeCheck::Synced),
            (command(&["sh", "/scripts/ready.sh", "answers"]), ProbeCheck::Answers),
            (command(&["sh", "/scripts/alive.sh"]), ProbeCheck::AliveScript),
            (json!({ "tcpSocket": { "port": "sync" } }), ProbeCheck::Answers),
        ] {
            assert_eq!(check(handler.clone()), expected, "{handler}");
        }
    }

    #[test]
    fn a_liveness_check_may_wait_for_each_silent_voter_before_it_fails() {
        let timeout = |values: &Value| resolved(values).voters.pod.probes.liveness.clone().unwrap().timeout_seconds;
        assert_eq!(timeout(&json!({})), 30);
        assert_eq!(timeout(&json!({ "maxVoters": 15 })), 38);
        assert_eq!(timeout(&json!({ "maxVoters": 15, "auth": { "existingSecret": "users" } })), 74);
    }

    #[test]
    fn the_startup_probe_leaves_time_to_download_a_backup() {
        let failures = |restore: Value| {
            let probe = resolved(&json!({ "restore": restore })).voters.pod.probes.startup.clone().unwrap();
            (probe.period_seconds, probe.failure_threshold)
        };
        assert_eq!(failures(json!({ "timeout": "1h" })), (1, 300), "nothing is restored");
        let s3 = json!({ "bucket": "b", "path": "p" });
        assert_eq!(failures(json!({ "s3": s3 })), (1, 600));
        assert_eq!(failures(json!({ "s3": s3, "timeout": "1h0.5s" })), (1, 3901));
    }
}
