//! The probes of the rqlite container. docs/scripts.md says why each checks what it does.

use serde::Serialize;
use serde_json::{Value, json};

use super::Access;
use super::container::SCRIPTS;
use crate::settings::{self, Formation, Int, Object, Values};

/// The shortest timeout, in seconds, of the probes that run `alive.sh` and `ready.sh`. One run of `ready.sh` can linger for 20 s of it.
const MIN_SCRIPT_TIMEOUT: i64 = 30;
/// For how many seconds one run of `alive.sh` lingers, and one run of the startup probe waits for the log.
const LONG_RUN: i64 = 120;
/// The argument with which one run of a script repeats its check.
const LINGER: &str = "linger";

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

impl ChartProbe {
    /// A script that lingers needs a longer timeout, and ignores the period. So it does only if the values leave both alone.
    fn lingering(self, changes: Option<&settings::Probe>, name: &str, timeout: i64) -> Self {
        let allows_it = |it: &settings::Probe| {
            it.handler.is_none()
                && it.timeout_seconds.is_none_or(|seconds| seconds.get() >= timeout)
                && it.period_seconds.is_none_or(|seconds| seconds.get() == self.period)
        };
        if changes.is_some_and(allows_it) { Self { handler: script(name, &[LINGER]), timeout, ..self } } else { self }
    }
}

fn script(name: &str, arguments: &[&str]) -> Value {
    let path = format!("{SCRIPTS}/{name}");
    let command: Vec<_> = ["sh", &path].into_iter().chain(arguments.iter().copied()).collect();
    json!({ "exec": { "command": command } })
}

fn request(path: &str, access: &Access) -> Value {
    if access.https {
        json!({ "httpGet": { "path": path, "port": "http", "scheme": "HTTPS" } })
    } else {
        json!({ "httpGet": { "path": path, "port": "http" } })
    }
}

/// Returns the shortest timeout, in seconds, that one of the chart's handlers needs. `handler` is its command or its path.
pub fn needed_timeout(probe: &str, handler: &str) -> Option<i64> {
    let handler = handler.strip_prefix("sh ").and_then(|it| it.strip_prefix(SCRIPTS)).unwrap_or(handler);
    match (probe, handler) {
        ("startupProbe", "/readyz?noleader" | "/ready.sh answers")
        | ("readinessProbe", "/readyz?sync&timeout=3s" | "/ready.sh synced") => Some(5),
        ("livenessProbe", "/alive.sh") | ("readinessProbe", "/ready.sh" | "/ready.sh linger") => {
            Some(MIN_SCRIPT_TIMEOUT)
        }
        ("livenessProbe", "/alive.sh linger") | ("startupProbe", "/ready.sh answers caught-up") => {
            Some(LONG_RUN + MIN_SCRIPT_TIMEOUT)
        }
        _ => None,
    }
}

impl Probes {
    pub(super) fn resolve(values: &Values, access: &Access) -> Self {
        // The scripts ask their own pod three times, and once more briefly, and each pod that may vote once. ask.sh waits this long.
        // They must end before the kubelet kills them, because a killed script leaves dead processes behind.
        let patience = if access.authenticates || access.https { 4 } else { 2 };
        let timeout = ((3 + values.max_voters.get()) * patience + 2).max(MIN_SCRIPT_TIMEOUT);
        // An HTTP request by the kubelet costs no process in the pod. But it doesn't tell whether the log is applied, so the
        // startup probe must wait for that, without a limit from the values.
        let has_own_readiness = values.readiness_probe.as_ref().is_none_or(|probe| probe.handler.is_some());
        let kubelet_checks_readiness = values.formation == Formation::Parallel
            && access.lets_kubelet_ask()
            && values.startup_probe == Some(settings::Probe::default())
            && !has_own_readiness;
        let (handler, startup_timeout) = if kubelet_checks_readiness {
            (script("ready.sh", &["answers", "caught-up"]), LONG_RUN + 4 * timeout)
        } else if access.lets_kubelet_ask() {
            (request("/readyz?noleader", access), 5)
        } else {
            (script("ready.sh", &["answers"]), 5)
        };
        let startup = ChartProbe {
            check: ProbeCheck::Answers,
            handler,
            period: 1,
            timeout: startup_timeout,
            // rqlited opens its port before it restores its database from a snapshot, so the size doesn't matter. With older
            // scripts, pod 0 opens it only after it has downloaded the backup to start from.
            failures: 300 + values.restore.download_seconds().unwrap_or(0),
        };
        let liveness = ChartProbe {
            check: ProbeCheck::AliveScript,
            handler: script("alive.sh", &[]),
            period: 10,
            timeout,
            failures: 3,
        }
        .lingering(values.liveness_probe.as_ref(), "alive.sh", LONG_RUN + timeout);
        let readiness = |check, handler, timeout| ChartProbe { check, handler, period: 2, timeout, failures: 2 };
        let readiness = match values.formation {
            Formation::Ordered => readiness(ProbeCheck::ReadyScript, script("ready.sh", &[]), timeout).lingering(
                values.readiness_probe.as_ref(),
                "ready.sh",
                timeout,
            ),
            Formation::Parallel if kubelet_checks_readiness || has_own_readiness && access.lets_kubelet_ask() => {
                readiness(ProbeCheck::Synced, request("/readyz?sync&timeout=3s", access), 5)
            }
            // The script sends two requests, the first one for the version.
            Formation::Parallel => readiness(ProbeCheck::Synced, script("ready.sh", &["synced"]), 10),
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
        assert_eq!(timeout(&json!({})), 150);
        assert_eq!(timeout(&json!({ "maxVoters": 15 })), 158);
        assert_eq!(timeout(&json!({ "maxVoters": 15, "auth": { "existingSecret": "users" } })), 194);
    }

    /// Returns the ends of the commands of the startup, liveness and readiness probes. A request has none.
    fn commands(values: &Value) -> [String; 3] {
        let probes = resolved(values).voters.pod.probes.clone();
        [probes.startup, probes.liveness, probes.readiness].map(|probe| {
            let handler = Value::from(probe.map_or_default(|it| it.handler));
            let words = handler["exec"]["command"].as_array().into_iter().flatten().skip(1).filter_map(Value::as_str);
            words.collect::<Vec<_>>().join(" ").replace("/etc/rqlite/", "")
        })
    }

    #[test]
    fn a_script_lingers_only_with_the_time_and_period_of_the_chart() {
        assert_eq!(commands(&json!({})), ["", "alive.sh linger", "ready.sh linger"]);
        let changed = |probe: Value| commands(&json!({ "livenessProbe": probe, "readinessProbe": probe }));
        assert_eq!(
            changed(json!({ "timeoutSeconds": 30, "failureThreshold": 1 })),
            ["", "alive.sh", "ready.sh linger"]
        );
        assert_eq!(changed(json!({ "timeoutSeconds": 29 })), ["", "alive.sh", "ready.sh"]);
        assert_eq!(changed(json!({ "periodSeconds": 1 })), ["", "alive.sh", "ready.sh"]);
    }

    #[test]
    fn in_a_parallel_formation_one_probe_always_waits_for_the_log() {
        let parallel = |key: &str, value: Value| commands(&json!({ "formation": "parallel", key: value }));
        assert_eq!(parallel("replicas", json!(3)), ["ready.sh answers caught-up", "alive.sh linger", ""]);
        for startup in [Value::Null, json!({ "failureThreshold": 9 })] {
            assert_eq!(parallel("startupProbe", startup), ["", "alive.sh linger", "ready.sh synced"]);
        }
        assert_eq!(parallel("auth", json!({ "generate": true }))[2], "ready.sh synced");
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
