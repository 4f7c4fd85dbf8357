//! Follows docs/disaster-recovery.md from a deleted namespace to the rows of the newest backup, and to a clone.

use std::fs;

use rqchart_tests::advice::{line_after, line_from, unattended};
use rqchart_tests::drill::Outcome;
use rqchart_tests::manual::documented;
use rqchart_tests::workload::checks::require;
use rqchart_tests::workload::store::S3;
use serde_json::{Value, json};

use crate::release::Release;
use crate::stores::serve;

const PAGE: &str = "disaster-recovery.md";
const UPLOAD: &str = "/store/rqlite-backups/rqdb/db.sqlite.gz";
/// The test has other users than the release's Secret.
const NO_LOGIN: &str = "unset RQLITE_LOGIN";

/// Runs the commands below a heading, with the namespaces of the test.
fn follow(release: &Release, heading: &str) -> Outcome<String> {
    let commands = documented(PAGE, heading, "sh").remove(0).replace(" staging", " $NAMESPACE-staging");
    let commands = commands.replace(".staging.", &format!(".{}-staging.", release.namespace));
    let commands = commands.replace(" db", " $NAMESPACE").replace("rqdb.db ", "rqdb.$NAMESPACE ");
    release.answer_yes(&format!("{NO_LOGIN}\n{commands}"))
}

fn run_sql(release: &Release, namespace: &str, statement: &str, expected: &str) -> Outcome {
    release
        .expect(&format!("{NO_LOGIN}; rqchart shell rqdb -n {namespace} -c \"{statement}\""), 0, &[expected])
        .map(drop)
}

fn expect_rows(release: &Release, namespace: &str, rows: u32) -> Outcome {
    run_sql(release, namespace, "SELECT count(*) || ' in all' FROM t", &format!("{rows} in all"))
}

/// Returns the store, after a scheduled backup with 1000 rows and an upload with 1001.
fn back_up(release: &Release) -> Outcome<Release> {
    let store = Release::new(&format!("{}-store", release.namespace), "{}", false)?;
    serve(&store, S3)?;
    store.ok("kubectl exec store -- mkdir /store/rqlite-backups")?;
    let mut values: Value = serde_yaml::from_str(&release.ok("rqchart show examples s3-backup")?).expect("it is YAML");
    let mut restore: Value =
        serde_yaml::from_str(&documented(PAGE, "## Start from the upload", "yaml")[0]).expect("it is YAML");
    let add_address = |bucket: &mut Value| {
        (bucket["endpoint"], bucket["forcePathStyle"]) =
            (json!(format!("http://store.{}:9000", store.namespace)), json!(true));
    };
    add_address(&mut restore["restore"]["s3"]);
    for kind in ["automatic", "scheduled"] {
        add_address(&mut values["backup"][kind]["s3"]);
    }
    values["backup"]["automatic"]["interval"] = json!("2s");
    (values["auth"], values["tls"]) = (json!({ "generate": true }), json!({ "node": { "generate": true } }));
    fs::write(release.path("backups.yaml"), values.to_string())?;
    fs::write(release.path("restore.yaml"), restore.to_string())?;
    release.ok(&format!(
        "{NO_LOGIN}
         kubectl create secret generic rqdb-s3 --from-literal access-key-id=test-access --from-literal secret-access-key=test-secret
         rqchart apply rqdb -f values.yaml -f backups.yaml --yes; rqchart backup --job; rm values.yaml backups.yaml"
    ))?;
    run_sql(release, "$NAMESPACE", "INSERT INTO t VALUES (NULL, 'only in the upload')", "")?;
    store.wait_for(&format!("kubectl exec store -- cat {UPLOAD} | gunzip | grep -acF 'only in the upload'"), 0, &[])?;
    Ok(store)
}

pub fn from_a_deleted_namespace(release: &Release) -> Outcome {
    let store = back_up(release)?;
    follow(release, "## What to keep")?;
    let lose_and_follow = |heading: &str| {
        release.ok("kubectl delete namespace $NAMESPACE --timeout 5m")?;
        follow(release, "## Prepare the namespace")?;
        follow(release, heading)
    };
    for heading in ["## Start from the upload", "## With Argo CD or Flux"] {
        lose_and_follow(heading)?;
        expect_rows(release, "$NAMESPACE", 1001)?;
    }

    // The older backup was the wrong choice.
    let output = lose_and_follow("## Start from a scheduled backup")?;
    require(output.contains("may be newer"), || output.clone())?;
    expect_rows(release, "$NAMESPACE", 1000)?;
    let status = release.expect(&format!("{NO_LOGIN}; rqchart status"), 0, &["[upload-kept]"])?;
    release.ok(&format!("{NO_LOGIN}; {}", unattended(line_after(&status, "by its rows: ")?)))?;
    expect_rows(release, "$NAMESPACE", 1001)?;

    let clone = || {
        let output = follow(release, "## Clone a release")?;
        require(!output.contains("another release"), || output.clone())?;
        // A copy of the users' Secret has this address, with which the clone's applications would reach the original.
        let status = format!("{NO_LOGIN}; rqchart status -n $NAMESPACE-staging");
        release.ok(
            r#"kubectl patch secret rqdb-users -n $NAMESPACE-staging -p "stringData: {address: 'http://rqdb-client.$NAMESPACE.svc:4001'}""#,
        )?;
        let dry_run = format!("{NO_LOGIN}; rqchart apply rqdb -n $NAMESPACE-staging --reuse-values --dry-run");
        release.expect(&dry_run, 0, &["which is another release"])?;
        let problem = release.expect(&status, 0, &["[foreign-address]"])?;
        release.ok(line_from(&problem, "kubectl patch secret")?)?;
        release.ok(&format!("{status} >status; ! grep foreign-address status"))?;
        expect_rows(release, "$NAMESPACE-staging", 1000)?;
        run_sql(release, "$NAMESPACE-staging", "UPDATE t SET content = 'from the clone'", "")?;
        release.ok("! kubectl get pods -n $NAMESPACE-staging -o yaml | grep -e -auto-backup")
    };
    let cloned = clone();
    release.ok("kubectl delete namespace $NAMESPACE-staging --ignore-not-found --wait=false")?;
    cloned?;
    store.expect(
        &format!("kubectl exec store -- cat {UPLOAD} | gunzip >upload; ! grep -aF 'from the clone' upload"),
        0,
        &[],
    )?;
    expect_rows(release, "$NAMESPACE", 1001)
}
