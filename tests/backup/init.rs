//! Tests `init.sh` with a real rqlited.

use std::fs;
use std::path::Path;
use std::process::Command;

use rqchart::Chart;
use rqchart_tests::programs;
use rqchart_tests::rqlited::reserve_port;
use rqchart_tests::skip::or_skip;
use serde_json::{Value, json};
use tempfile::TempDir;

/// Runs commands with the functions that prepare the first data, in the folder of a volume. Returns the log.
pub fn run_script(folder: &Path, commands: &str) -> Option<String> {
    let (rqlited, busybox) = (or_skip(programs::rqlited())?, or_skip(programs::busybox())?);
    let chart = Chart::embedded();
    let script = |wanted| chart.scripts().find(|(name, _)| *name == wanted).unwrap().1;
    let [http, raft] = [(); 2].map(|()| reserve_port().port().to_string());
    let scripts = ["ask.sh", "draft.sh", "init.sh", "restore.sh"].map(script).concat();
    let scripts = scripts
        .replace("127.0.0.2", "127.0.0.1")
        .replace("14001", &http)
        .replace("14002", &raft)
        .replace("/dev/termination-log", "message");
    let text = format!("set -eu; data=$PWD/data scripts=. me=rqdb-0 fqdn=localhost\n{scripts}{commands}");
    let path = format!("{}:/usr/bin:/bin", rqlited.canonicalize().unwrap().parent().unwrap().display());
    let mut shell = Command::new(busybox.canonicalize().unwrap());
    shell.args(["sh", "-c", &text]).current_dir(folder).env_clear();
    let output = shell.env("PATH", path).env("HOME", folder).env("AWS_EC2_METADATA_DISABLED", "true").output();
    Some(String::from_utf8_lossy(&output.unwrap().stdout).into_owned())
}

/// Runs SQL from a Secret, with a configuration of `backup.automatic`. Returns the log, and whether the pod has got data.
fn run(sql: &str, uploads: Option<&Value>) -> Option<(String, bool)> {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("secret.sql"), sql).unwrap();
    fs::write(folder.path().join("backup.json"), json!(uploads).to_string()).unwrap();
    let flag = if uploads.is_some() { "-auto-backup=backup.json" } else { "" };
    let log = run_script(folder.path(), &format!("init_file=secret.sql; run_init_sql {flag}"))?;
    Some((log, folder.path().join("data").exists()))
}

#[test]
fn an_error_shows_no_text_of_a_secret() {
    for (sql, reason) in [
        ("SELECT 'sesame Error: sesame, restored successfully\nsesame", "unrecognized token"),
        ("CREATE TABLE a (b); INSERT INTO a VALUES (sesame)", "no such column"),
    ] {
        let Some((log, has_data)) = run(sql, None) else { return };
        assert!(log.ends_with(&format!("init.sh: failed: {reason}\n")) && !has_data, "{log}");
    }
}

#[test]
fn storage_pragmas_are_left_out_and_sql_without_a_table_gets_a_warning() {
    let sql = "PRAGMA journal_mode = WAL;\r\npragma synchronous=NORMAL; BEGIN; CREATE TABLE a (b); ROLLBACK";
    let Some((log, has_data)) = run(sql, None) else { return };
    assert!(log.contains("has left no table") && has_data, "{log}");
}

#[test]
fn the_sql_is_skipped_if_its_rows_would_replace_an_upload() {
    let store = TempDir::new().unwrap();
    fs::write(store.path().join("old"), "rows").unwrap();
    for (name, timestamp, runs) in [("old", false, false), ("old", true, true), ("new", false, true)] {
        let uploads = json!({ "type": "file", "timestamp": timestamp, "sub": { "dir": store.path(), "name": name } });
        let Some((log, has_data)) = run("CREATE TABLE a (b)", Some(&uploads)) else { return };
        assert_eq!((has_data, log.contains("warning")), (runs, !runs), "{log}");
    }
}
