//! Installs from a backup that are interrupted, and that meet `restore`.

use std::fs;

use rqchart_tests::advice::{line_after, line_from};
use rqchart_tests::drill::Outcome;
use rustix::process::Signal;
use serde_json::json;

use crate::release::Release;
use crate::stores::serve_s3;

const APPLY: &str = "apply rqdb -f values.yaml --set backup.scheduled.volume.existingClaim=rqdb-backup --yes";

/// Deletes the database, and keeps the volume with its backups.
fn lose_database(release: &Release) -> Outcome {
    release.ok("rqchart delete rqdb --yes; kubectl delete pvc -l app.kubernetes.io/component=database").map(drop)
}

pub fn interrupted_before_the_load(release: &Release) -> Outcome {
    release.ok("rqchart backup --job")?;
    lose_database(release)?;
    release.signal_at(&format!("{APPLY} --from-copy latest"), "Step 3", Signal::INT)?;
    release.wait_for("rqchart status", 1, &["[clients-locked-out]", "--from-copy rqdb-2"])?;
    release.expect(&format!("rqchart {APPLY}"), 0, &["Load the backup rqdb-2", "Done"])?;
    release.expect_rows(&[1000])?;

    // The job backs up the rows of initSql, so that backup is the newest.
    lose_database(release)?;
    fs::write(release.path("sql.yaml"), "initSql: {text: 'CREATE TABLE t (id INTEGER PRIMARY KEY, content)'}")?;
    let from_copy = format!("{APPLY} -f sql.yaml --from-copy latest");
    release.signal_at(&from_copy, "Step 3", Signal::INT)?;
    release.wait_for("rqchart status", 1, &["rqdb-0 leads"])?;
    release.ok("rqchart backup --job")?;
    let output = release.expect(&format!("rqchart {from_copy}"), 0, &["1000 rows", "Restored"])?;
    release.expect_rows(&[1000])?;
    release.follow(line_after(&output, "This makes a new one: ")?)?;
    release.wait_until_healthy()
}

/// The backup is too large for the Raft log, so the load scales the cluster in.
pub fn interrupted_during_the_load(release: &Release) -> Outcome {
    release.execute("CREATE TABLE large AS SELECT zeroblob(40000000) AS content")?;
    release.ok("rqchart backup --job")?;
    let from_copy = format!("{APPLY} --from-copy latest");
    for (step, signal) in [("Loading", Signal::INT), ("Comparing", Signal::KILL)] {
        lose_database(release)?;
        release.signal_at(&from_copy, step, signal)?;
        release.expect("rqchart status", 1, &["[clients-locked-out]", "run the same command again"])?;
        release.expect(&format!("rqchart {from_copy}"), 0, &["Restored"])?;
        release.expect("rqchart status", 0, &["the loss of 1 of 3 voters"])?;
        release.expect_rows(&[1000])?;
    }
    Ok(())
}

pub fn interrupted_while_a_job_reads(release: &Release) -> Outcome {
    release.ok("rqchart backup --job")?;
    let (restore, step) = ("restore --from-copy latest --yes", "Waiting for the pod");
    release.signal_at(restore, step, Signal::INT)?;
    release.ok("! kubectl get jobs -o name | grep -e -read-")?;
    release.kill_at(restore, step)?;
    release.wait_for("kubectl get pods | grep -e -read-", 0, &["Running"])?;
    release.expect("rqchart delete rqdb --delete-volumes --yes --timeout 90", 0, &["Job/rqdb-backup-read-"])?;
    release.expect("kubectl get pvc", 0, &["No resources"]).map(drop)
}

pub fn with_restore_in_the_values(release: &Release) -> Outcome {
    let object = serve_s3(release)?;
    let mut folder = object.clone();
    folder.as_object_mut().expect("it has the settings").remove("path");
    let backup = json!({ "automatic": { "interval": "2s", "s3": object }, "scheduled": { "schedule": "0 0 29 2 *", "s3": folder } });
    fs::write(release.path("backup.yaml"), json!({ "backup": backup, "restore": { "s3": object } }).to_string())?;
    let apply = "rqchart apply rqdb -f values.yaml -f backup.yaml --yes";
    release.ok(&format!("{apply}; rqchart backup --job"))?;
    release.execute("INSERT INTO t (content) VALUES ('only in the upload')")?;
    release.wait_for("kubectl exec store -- cat /store/copies/db.sqlite | gunzip | grep -acF 'only in the'", 0, &[])?;
    release.ok("rqchart delete rqdb --delete-volumes --yes")?;

    let refusal = release.expect(&format!("{apply} --from-copy latest"), 1, &["[upload-lost]"])?;
    release.ok(&format!("{apply} --from-copy latest {}", line_from(&refusal, "--set restore.")?))?;
    release.expect_rows(&[1000])?;
    release.follow(line_after(&release.expect("rqchart status", 0, &["[upload-kept]"])?, "by its rows: ")?)?;
    release.expect_rows(&[1001])
}
