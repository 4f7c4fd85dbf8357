//! The drill for the rendered network policy: the cluster works while it is enforced, and strangers are kept out.

use std::time::Duration;

use serde_json::{Value, json};

use super::checks;
use super::cluster::{Cluster, Failure, Outcome};
use super::drills::backup::run_once;
use super::manifests::{Case, Formation, manifests_with};
use super::netns::Netns;
use super::stage::{all_ready, until};
use super::variant::Variant;

const LIMIT: Duration = Duration::from_secs(120);

/// Connections: from a pod, to a host and port, and whether they are allowed by the strict policy and by the default one.
const CONNECTIONS: &[(&str, &str, u16, [bool; 2])] = &[
    ("client-0", "rqdb-client", 4001, [true, true]),
    ("client-0", "rqdb-client", 4002, [false, false]),
    ("stranger-0", "rqdb-client", 4001, [false, true]),
    ("stranger-0", "rqdb-client", 4002, [false, false]),
    ("stranger-0", "rqdb-readers", 4001, [false, true]),
    ("stranger-0", "rqdb-readers", 4002, [false, false]),
    ("rqdb-readers-0", "rqdb-client", 4002, [true, true]),
    ("rqdb-0", "stranger", 8080, [false, true]),
];

/// Runs the drill on an empty cluster that enforces policies.
///
/// # Errors
/// When the policy stops the release's own traffic, or allows another connection than it should.
pub fn run(cluster: &Netns, formation: Formation) -> Outcome {
    let case = Case { replicas: 4, readers: 1, prune: true, ..Case::new(formation, Variant::Plain) };
    let strict = json!({ "networkPolicy": {
        "clients": [{ "podSelector": { "matchLabels": { "app": "client" } } }], "egress": { "allowAll": false },
    } });
    let wait_for_members = |step, replicas| {
        until(step, LIMIT, || all_ready(cluster, replicas).and_then(|()| checks::members(cluster, replicas, 1)))
    };
    cluster.apply(&[server("client"), server("stranger")].concat())?;
    cluster.apply(&manifests_with(&case, &strict)?)?;
    wait_for_members("the installation", 4)?;

    let case = Case { replicas: 3, ..case };
    let objects = manifests_with(&case, &strict)?;
    cluster.apply(&objects)?;
    wait_for_members("pruning a member", 3)?;
    cluster.lose_disk(0)?;
    wait_for_members("joining with an empty disk", 3)?;
    let job = objects.iter().find(|object| object["kind"] == "CronJob").expect("drills have scheduled backups");
    cluster.apply(&[run_once(job, "rqdb-backup")])?;
    until("a backup", LIMIT, || {
        let is_done = cluster.logs().iter().any(|log| log.text.contains(", and can be restored"));
        if is_done { Ok(()) } else { Err(Failure::new("the job has made no copy")) }
    })?;

    for (policy, values) in [strict, Value::Null].iter().enumerate() {
        cluster.apply(&manifests_with(&case, values)?)?;
        for &(from, host, port, allowed) in CONNECTIONS {
            until(&format!("{from} to {host}:{port} with {values}"), Duration::from_secs(20), || {
                expect_connection(cluster, from, (host, port), allowed[policy])
            })?;
        }
    }
    Ok(())
}

/// Tries to connect. Only a timeout counts as forbidden: other errors have other causes.
fn expect_connection(cluster: &Netns, from: &str, (host, port): (&str, u16), allowed: bool) -> Outcome {
    // Alpine's nc names the cause only with -v, which Debian's doesn't have.
    let connect = r#"nc --help 2>&1 | grep -q Verbose && v=-v; exec nc ${v-} -w 2 "$0" "$1" -e true"#;
    match cluster.exec_in(from, &["sh", "-c", connect, host, &port.to_string()]) {
        Ok(_) if !allowed => Err(Failure::new("it connects")),
        Err(failure) if allowed || !failure.to_string().contains("timed out") => Err(failure),
        _ => Ok(()),
    }
}

/// Returns a pod that doesn't belong to the release and listens on port 8080, and its Service.
fn server(name: &str) -> [Value; 2] {
    let (metadata, labels) = (json!({ "name": name }), json!({ "app": name }));
    let container = json!({ "name": name, "image": "rqlite:10", "command": ["httpd", "-f", "-p", "8080"] });
    let template = json!({ "metadata": { "labels": labels }, "spec": { "containers": [container] } });
    [
        json!({ "kind": "Deployment", "metadata": metadata, "spec": { "template": template } }),
        json!({ "kind": "Service", "metadata": metadata, "spec": { "selector": labels } }),
    ]
}
