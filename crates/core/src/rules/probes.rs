//! Rules about probes.

use serde_json::Value;

use crate::diagnostic::{Code, Finding, Report};
use crate::settings::Permission;
use crate::topology::{HTTP_PORT, Probe, Probes, Topology};

const DEFAULT_HANDLER: &str = "remove the handler to use the default";

fn probes(topology: &Topology) -> impl Iterator<Item = (&'static str, &Probe)> {
    let Probes { startup, liveness, readiness, .. } = &topology.voters.pod.probes;
    let probes = [("startupProbe", startup), ("livenessProbe", liveness), ("readinessProbe", readiness)];
    probes.into_iter().filter_map(|(name, probe)| Some((name, probe.as_ref()?)))
}

pub(super) fn handlers(topology: &Topology, findings: &mut Vec<Finding>) {
    const HANDLERS: [&str; 4] = ["exec", "grpc", "httpGet", "tcpSocket"];
    for (name, probe) in probes(topology) {
        if probe.handler.len() != 1 || !probe.handler.keys().all(|key| HANDLERS.contains(&key.as_str())) {
            let message = "a handler needs exactly one of exec, grpc, httpGet and tcpSocket";
            let hint = "write it like {tcpSocket: {port: http}}; set durations beside the handler";
            findings.error(Code::InvalidValue, format!("/{name}/handler"), message).hint(hint);
        }
    }
}

/// Finds a readiness probe that lets an update delete the last copies of the data.
pub(super) fn early_readiness(topology: &Topology, findings: &mut Vec<Finding>) {
    let voters = &topology.voters;
    let waits = |probe: &Probe| Probe::waits_for_cluster(&probe.handler);
    if voters.storage.ephemeral && voters.replicas > Some(1) && !voters.pod.probes.readiness.as_ref().is_some_and(waits)
    {
        let message = "an update deletes the next pod before the last one has its data again, so all data may be lost";
        let hint = "use the default probe, or set storage.ephemeral to false";
        findings.warning(Code::EphemeralStorage, "/readinessProbe", message).hint(hint);
    }
}

/// `/readyz` and `/status` need read-only connections. `is_deadlocked` in `env.sh` explains the deadlock.
pub(super) fn read_connections(topology: &Topology, findings: &mut Vec<Finding>) {
    /// The pools of a few clients can use up fewer connections.
    const ENOUGH: i64 = 32;
    if (1..ENOUGH).contains(&topology.settings.read_connections.unwrap_or_default()) {
        let message = "with so few, slow reads can fail an HTTP probe, and rqlited can deadlock until it is restarted";
        let hint = format!("remove it, or set at least {ENOUGH}");
        findings.warning(Code::ProbeFails, "/rqlite/database/maxReadOnlyConnections", message).hint(hint);
    }
}

/// Finds HTTP probes that rqlited answers with an error.
pub(super) fn http_requests(topology: &Topology, findings: &mut Vec<Finding>) {
    for (name, probe) in probes(topology).filter(|(_, probe)| probe.is_foreign) {
        let Some(request) = probe.handler.get("httpGet").filter(|request| is_for_rqlited(request)) else { continue };
        let setting = format!("/{name}/handler");
        let url = request.get("path").and_then(Value::as_str).unwrap_or_default();
        let (path, query) = url.split_once('?').unwrap_or((url, ""));
        tls(topology, &setting, request, findings);
        password(topology, &setting, request, path, findings);
        let mut parameters = query.split('&').filter_map(|parameter| parameter.split('=').next());
        let needs_leader = path.starts_with("/readyz") && !parameters.any(|parameter| parameter == "noleader");
        if name == "livenessProbe" && needs_leader {
            let message = "the probe fails while there is no leader, so healthy pods restart during an election";
            findings.warning(Code::ProbeFails, setting, message).hint("use /readyz?noleader");
        }
    }
}

/// Whether a probe's request goes to rqlited, and not to another container or host.
fn is_for_rqlited(request: &Value) -> bool {
    let port = request.get("port");
    let is_http_port = port.and_then(Value::as_str).is_some_and(|port| port == "http")
        || port.and_then(Value::as_u64) == Some(HTTP_PORT.into());
    is_http_port && request.get("host").is_none()
}

fn tls(topology: &Topology, setting: &str, request: &Value, findings: &mut Vec<Finding>) {
    let access = &topology.access;
    let uses_https = request.get("scheme").and_then(Value::as_str) == Some("HTTPS");
    let (message, hint) = match (access.https, uses_https) {
        (true, false) => ("the probe always fails, because rqlited only accepts HTTPS", "set scheme to HTTPS"),
        (false, true) => {
            ("the probe always fails, because rqlited doesn't use HTTPS", "remove scheme, or set tls.client")
        }
        (true, true) if access.is_mutual => (
            "the probe always fails, because rqlited requires a certificate, and the kubelet has none",
            DEFAULT_HANDLER,
        ),
        (true, true) | (false, false) => return,
    };
    findings.error(Code::ProbeFails, setting, message).hint(hint);
}

fn password(topology: &Topology, setting: &str, request: &Value, path: &str, findings: &mut Vec<Finding>) {
    let access = &topology.access;
    let permissions = [("/readyz", Permission::Ready), ("/status", Permission::Status), ("/nodes", Permission::Status)];
    let Some((_, needed)) = permissions.into_iter().find(|(prefix, _)| path.starts_with(prefix)) else { return };
    let mut headers = request.get("httpHeaders").and_then(Value::as_array).into_iter().flatten();
    let has_password =
        headers.any(|header| header["name"].as_str().is_some_and(|name| name.eq_ignore_ascii_case("Authorization")));
    let is_anonymous = access.auth.anonymous.iter().any(|allowed| [needed, Permission::All].contains(allowed));
    if !access.authenticates || has_password || is_anonymous {
        return;
    }
    let finding = if access.users.is_some() {
        let message = format!("the probe always fails, because {path} requires a password, and the kubelet has none");
        Finding::error(Code::ProbeFails, setting, message)
    } else {
        // The users are in an existing Secret, which may have the user `*`.
        let message = format!("the probe fails unless the Secret of users allows {path} without a password");
        Finding::warning(Code::ProbeFails, setting, message)
    };
    findings.push(finding.with_hint(DEFAULT_HANDLER));
}
