//! Moves from clusters that rqchart hasn't rendered, with the commands of docs/migrating.md.

use std::fs;

use rqchart_tests::drill::Outcome;
use rqchart_tests::manual::documented;
use rqchart_tests::version;
use rqchart_tests::workload::checks::require;
use serde_json::{Value, json};

use crate::release::{Release, setting};

const HAND_WRITTEN: &str = include_str!("hand-written.yaml");
const LOGIN: &str = "ada:old-password";
const PARENTS: &str = "CREATE TABLE parent (id INTEGER PRIMARY KEY); INSERT INTO parent VALUES (1); \
                       CREATE TABLE t (id INTEGER PRIMARY KEY, content, parent REFERENCES parent);";

/// Runs the first commands below a heading, in this test's namespace. Somebody answers each question with yes.
fn follow(release: &Release, heading: &str) -> Outcome<String> {
    let commands =
        documented("migrating.md", heading, "sh")[0].replace("-n db", "-n $NAMESPACE").replace("old-rqlite", "old");
    release.answer_yes(&format!("export RQLITE_LOGIN={LOGIN}\n{commands}"))
}

/// Runs statements in rqlite's shell in an old pod.
fn in_old(release: &Release, pod: &str, statement: &str) -> Outcome<String> {
    let output = release.ok(&format!("echo \"{statement}\" | kubectl exec -i {pod} -- rqlite -t 5m -u {LOGIN}"))?;
    require(!output.contains("ERR"), || output.clone()).map(|()| output)
}

/// Writes rows of 10 kB, and returns the SQL dump's checksum.
fn fill(release: &Release, pod: &str, rows: u64) -> Outcome<String> {
    in_old(release, pod, PARENTS)?;
    for _ in 0..rows / 1000 {
        let numbers = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1000)";
        in_old(
            release,
            pod,
            &format!("INSERT INTO t (content, parent) {numbers} SELECT i || hex(zeroblob(5000)), 1 FROM n"),
        )?;
    }
    let backup = format!("kubectl exec {pod} -- sh -c 'wget -qO- http://{LOGIN}@127.0.0.1:4001/db/backup && sleep 3'");
    release.ok(&format!("{backup} >before.sqlite; sqlite3 before.sqlite .dump | cksum"))
}

fn check_same_rows(release: &Release, before: &str) -> Outcome {
    release.expect("rqchart status --rows", 0, &["is healthy"])?;
    release.expect("rqchart backup -o after.sqlite; sqlite3 after.sqlite .dump | cksum", 0, &[before]).map(drop)
}

/// The old cluster has `$RQCHART_MEGABYTES`.
pub fn from_a_stateful_set(release: &Release) -> Outcome {
    fs::write(release.path("hand-written.yaml"), version::with_image(HAND_WRITTEN))?;
    release.ok("rqchart delete rqdb --yes --delete-volumes; kubectl create -f hand-written.yaml")?;
    release.ok("kubectl rollout status statefulset old --timeout=4m")?;
    let before = fill(release, "old-0", setting("RQCHART_MEGABYTES", 20) * 100)?;
    follow(release, "## Values from manifests")?;
    release.expect("cat values.yaml", 0, &["foreignKeys: true", "2Gi", "Secret/rqdb-users", "Service/old"])?;
    release.ok(&format!(
        "echo {LOGIN} | rqchart users ada=all --passwords - --secret rqdb-users -o - | kubectl create -f -"
    ))?;
    follow(release, "## Copy the rows")?;
    release.expect("rqchart status", 0, &["1 of 3 voters"])?;
    check_same_rows(release, &before)?;
    let orphan = "echo 'INSERT INTO t (parent) VALUES (2)' | kubectl exec -i rqdb-1 -- rqlite";
    release.expect(&format!("{orphan} -u {LOGIN}"), 0, &["FOREIGN KEY"])?;
    release.expect(&format!("{orphan} || :"), 0, &["401 Unauthorized"]).map(drop)
}

pub fn from_a_deployment(release: &Release) -> Outcome {
    let set: Value = serde_yaml::from_str(version::with_image(HAND_WRITTEN).rsplit("---").next().unwrap()).unwrap();
    let mut template = set["spec"]["template"].clone();
    let container = template["spec"]["containers"][0].as_object_mut().unwrap();
    container.retain(|key, _| !["args", "envFrom", "volumeMounts"].contains(&key.as_str()));
    container.insert("volumeMounts".to_owned(), json!([{ "name": "rows", "mountPath": "/rqlite/file" }]));
    container.insert("env".to_owned(), json!([{ "name": "RAFT_ADV_ADDR", "value": "localhost:4002" }]));
    template["spec"]["volumes"] = json!([{ "name": "rows", "persistentVolumeClaim": { "claimName": "old" } }]);
    let object = |version: &str, kind: &str, spec: Value| json!({ "apiVersion": version, "kind": kind, "metadata": { "name": "old" }, "spec": spec });
    let claim = object("v1", "PersistentVolumeClaim", set["spec"]["volumeClaimTemplates"][1]["spec"].clone());
    let deployment =
        object("apps/v1", "Deployment", json!({ "selector": set["spec"]["selector"], "template": template }));
    fs::write(release.path("old.json"), format!("{claim}\n{deployment}"))?;
    release.ok("rqchart delete rqdb --yes --delete-volumes; kubectl create -f old.json")?;
    release.ok("kubectl rollout status deployment old --timeout=4m")?;
    let before = fill(release, "deployment/old", 1000)?;
    follow(release, "## Values from manifests")?;
    release.expect("cat values.yaml", 0, &["replicas: 1", "2Gi"])?;
    release.ok("echo 'auth: { openTo: namespace }' >>values.yaml")?; // as the manual says
    follow(release, "## From a Deployment")?;
    check_same_rows(release, &before)
}
