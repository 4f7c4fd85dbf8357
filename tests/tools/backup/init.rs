//! Tests `init.sh` with a real rqlited.

use std::fs;
use std::path::Path;
use std::process::Command;

use rqchart::Chart;
use rqchart_tests::programs;
use rqchart_tests::rqlited::reserve_port;
use rqchart_tests::skip::or_skip;
use tempfile::TempDir;

/// Runs commands with the functions of `start.sh`, in the folder of a volume of `rqdb-0`. Returns the log.
pub fn run_script(folder: &Path, commands: &str) -> Option<String> {
    let (rqlited, busybox) = (or_skip(programs::rqlited())?, or_skip(programs::busybox())?);
    let ports = ["14001", "14002", "4001", "4002"].map(|port| (port, reserve_port().port().to_string()));
    let here = folder.display();
    fs::create_dir_all(folder.join("scripts")).unwrap();
    for (name, text) in Chart::embedded().scripts() {
        let text = match text.split_once("\nlimit_memory\n") {
            Some((functions, _)) => format!("{functions}\nfind_stores\n{commands}"),
            None => text.to_owned(),
        };
        // A reserved port can contain the number of another one.
        let text =
            ports.iter().zip(["@A@", "@B@", "@C@", "@D@"]).fold(text, |text, ((old, _), mark)| text.replace(old, mark));
        let text =
            ports.iter().zip(["@A@", "@B@", "@C@", "@D@"]).fold(text, |text, ((_, new), mark)| text.replace(mark, new));
        let text = text
            .replace("127.0.0.2", "127.0.0.1")
            .replace("0.0.0.0", "127.0.0.1")
            .replace("/tmp/", &format!("{here}/"))
            .replace("/rqlite/file/", &format!("{here}/"))
            .replace("$(hostname -s)", "rqdb-0")
            .replace("$(hostname -f)", "rqdb-0.rqdb-headless.shop.svc.invalid")
            .replace("/dev/termination-log", "message");
        fs::write(folder.join("scripts").join(name), text).unwrap();
    }
    let cluster = "SEEDS=1\nVOTERS=1\nMAX_VOTERS=1\nSET=rqdb\nHEADLESS=rqdb-headless\n";
    fs::write(folder.join("scripts/cluster.env"), cluster).unwrap();
    let (busybox, programs) = (busybox.canonicalize().unwrap(), folder.join("bin"));
    if fs::create_dir(&programs).is_ok() {
        assert!(Command::new(&busybox).args(["--install", "-s"]).arg(&programs).status().unwrap().success());
    }
    let path = format!("{}:{}", rqlited.canonicalize().unwrap().parent().unwrap().display(), programs.display());
    let mut shell = Command::new(busybox);
    shell.args(["sh", "scripts/start.sh"]).current_dir(folder).env_clear();
    let output = shell.env("PATH", path).env("HOME", folder).env("AWS_EC2_METADATA_DISABLED", "true").output().unwrap();
    eprint!("{}", String::from_utf8_lossy(&output.stderr));
    Some(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Runs SQL from a Secret. Returns the log, and whether the pod has got data.
fn run(sql: &str) -> Option<(String, bool)> {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("secret.sql"), sql).unwrap();
    let log = run_script(folder.path(), "init_file=secret.sql; run_init_sql")?;
    Some((log, folder.path().join("data").exists()))
}

#[test]
fn an_error_shows_no_text_of_a_secret() {
    for (sql, reason) in [
        ("SELECT 'sesame Error: sesame, restored successfully\nsesame", "unrecognized token"),
        ("CREATE TABLE a (b); INSERT INTO a VALUES (sesame)", "no such column"),
    ] {
        let Some((log, has_data)) = run(sql) else { return };
        assert!(log.ends_with(&format!("init.sh: failed: {reason}\n")) && !has_data, "{log}");
    }
}

#[test]
fn storage_pragmas_are_left_out_and_sql_without_a_table_gets_a_warning() {
    let sql = "PRAGMA journal_mode = WAL;\r\npragma synchronous=NORMAL; BEGIN; CREATE TABLE a (b); ROLLBACK";
    let Some((log, has_data)) = run(sql) else { return };
    assert!(log.contains("has left no table") && has_data, "{log}");
}
