//! Tests `restore.sh` with a real rqlited.

use std::fs;
use std::net::Ipv4Addr;
use std::time::Duration;

use rqchart_tests::drill::store::Store;
use serde_json::json;
use tempfile::TempDir;

use super::init::run_script;

/// Restores an object. Returns the log, and the pod's database.
fn restore(object: Option<&[u8]>, continues: bool) -> (String, Option<Vec<u8>>) {
    let (folder, store) = (TempDir::new().unwrap(), Store::start(Ipv4Addr::LOCALHOST.into(), Duration::ZERO).unwrap());
    if let Some(object) = object {
        store.put(object.to_vec());
    }
    let sub = json!({
        "endpoint": format!("http://{}", store.address()), "force_path_style": true, "region": "a", "bucket": "b", "path": "c",
        "access_key_id": "d", "secret_access_key": "e",
    });
    let config = json!({ "version": 1, "type": "s3", "continue_on_failure": continues, "sub": sub });
    fs::write(folder.path().join("restore.json"), config.to_string()).unwrap();
    let log =
        run_script(folder.path(), "survey_voters() { with_data=; }; restore=restore.json; restore_backup").unwrap();
    assert!(!folder.path().join("rqchart-draft").exists(), "{log}");
    (log, fs::read(folder.path().join("data/db.sqlite")).ok())
}

#[test]
fn a_pod_gets_the_whole_backup_or_no_data() {
    let folder = TempDir::new().unwrap();
    let make =
        "echo 'CREATE TABLE a AS SELECT randomblob(50000)' >sql; init_file=sql; run_init_sql; gzip <data/db.sqlite >gz";
    let Some(_) = run_script(folder.path(), make) else { return };
    let [plain, packed] = ["data/db.sqlite", "gz"].map(|name| fs::read(folder.path().join(name)).unwrap());
    let (log, database) = restore(Some(&packed), false);
    assert!(log.ends_with("start.sh: node auto-restored successfully\n"), "{log}");
    assert!(database.is_some_and(|bytes| bytes[100..] == plain[100..]), "only the header may differ");

    for (object, continues, expected) in [
        (None, false, "start.sh: restore failed: the download has failed"),
        (None, true, "start.sh: warning: the cluster starts empty"),
        (Some(&packed[..9000]), false, "start.sh: restore failed: the backup is damaged"),
        (Some(&plain[..8192]), true, "start.sh: restore failed: the backup is damaged"),
        (Some(&plain[1..]), true, "start.sh: restore failed: the object is no SQLite file"),
    ] {
        let (log, database) = restore(object, continues);
        assert!(log.lines().last().unwrap().starts_with(expected) && database.is_none(), "{expected}: {log}");
    }
}

#[test]
fn one_write_makes_raft_files_used() {
    let script = r#"non_voters=
        for sql in 'SELECT 1' 'CREATE TABLE a (b)'; do
            mkdir "$draft"; open_draft; tell '' "$sql"; kill -9 "$private"; wait; adopt_draft
            for decision in bootstrap resume; do is_unused && echo unused || echo used; done
        done"#;
    let Some(log) = run_script(TempDir::new().unwrap().path(), script) else { return };
    assert_eq!(log, "unused\nused\nused\nused\n");
}

#[test]
fn raft_files_without_members_are_unused() {
    let script = r#"non_voters= decision=resume
        open_disk "$me"; close_disk; test -s "$data/raft.db"; is_unused && echo unused"#;
    let Some(log) = run_script(TempDir::new().unwrap().path(), script) else { return };
    assert_eq!(log, "unused\n");
}
