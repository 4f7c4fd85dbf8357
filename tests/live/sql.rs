//! SQL for the first start, and `shell -c`.

use std::fs;
use std::hash::{BuildHasher as _, RandomState};
use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::advice::line_after;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::programs;
use serde_json::json;

use crate::old_upload::load_as_printed;
use crate::release::{Release, setting};
use crate::stores::serve_s3;

/// A second run would add 1000 more rows, and a node that ran it itself would have other ones. The count takes some time.
const SQL: &str =
    "CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY, content DEFAULT CURRENT_TIMESTAMP); -- the schema
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 500) INSERT INTO t (content) SELECT random() FROM n;
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 3000000) SELECT count(*) FROM n;
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 500) INSERT INTO t (content) SELECT random() FROM n";
const DELETE: &str = "rqchart delete rqdb --delete-volumes --yes";
const APPLY: &str = "rqchart apply rqdb -f values.yaml -f init.yaml --yes";

fn write_sql(release: &Release, sql: &str) -> Outcome {
    Ok(fs::write(release.path("init.yaml"), json!({ "initSql": { "text": sql } }).to_string())?)
}

/// Installs `$RQCHART_INSTALLS` times, and kills pod 0 within the seconds in which it runs the SQL.
pub fn runs_once_if_killed(release: &Release) -> Outcome {
    write_sql(release, SQL)?;
    for round in 0..setting("RQCHART_INSTALLS", 2) {
        release.ok(DELETE)?;
        release.ok("rqchart template rqdb -n $NAMESPACE -f values.yaml -f init.yaml | kubectl apply -f -")?;
        release.ok("until kubectl logs rqdb-0 | grep -q 'init.sh: running'; do sleep 0.2; done")?;
        let delay = Duration::from_millis(RandomState::new().hash_one(round) % 6000);
        sleep(delay);
        let log = release.ok("kubectl logs rqdb-0 | grep init.sh; kubectl delete pod rqdb-0 --now")?;
        eprintln!("     killed after {delay:?}, {} the end", if log.contains("has run") { "after" } else { "before" });
        release.wait_until_healthy()?;
        release.expect_rows(&[1000])?;
    }
    Ok(())
}

pub fn runs_only_in_a_new_cluster(release: &Release) -> Outcome {
    write_sql(release, SQL)?;
    release.execute("DELETE FROM t WHERE id > 10")?;
    release.expect(&format!("{APPLY} --set revision=b"), 0, &["init-sql-ignored"])?;
    release.expect_rows(&[10])?;
    release.ok("rqchart backup -o copy.sqlite")?;

    release.ok(DELETE)?;
    release.ok(APPLY)?;
    release.expect_rows(&[1000])?;

    release.ok("rqchart restore --from copy.sqlite --yes")?;
    release.lose_disks(&[0, 1])?;
    release.wait_for("rqchart status", 1, &["[disks-lost]"])?;
    release.ok("rqchart recover --yes")?;
    release.wait_until_healthy()?;
    release.expect_rows(&[10])?;

    // From a Secret, which a cluster that has started doesn't need.
    release.ok(DELETE)?;
    fs::write(release.path("schema.sql"), format!("\u{feff}{}", SQL.replace('\n', "\r\n")))?;
    release.ok("kubectl create secret generic schema --from-file init.sql=schema.sql
         rqchart apply rqdb -f values.yaml --set initSql.secretName=schema --yes
         kubectl delete secret schema; kubectl delete pod rqdb-0")?;
    release.wait_until_healthy()?;
    release.expect_rows(&[1000])
}

/// Each `apply` reports the mistake in its own SQL without waiting for its timeout, wherever that SQL is.
pub fn mistakes_can_be_corrected(release: &Release) -> Outcome {
    let from_secret = "rqchart apply rqdb -f values.yaml --set initSql.secretName=schema --yes";
    let write = |apply: &str, sql: &str| {
        if apply == APPLY {
            return write_sql(release, sql);
        }
        fs::write(release.path("init.sql"), sql)?;
        release.ok("kubectl create secret generic schema --from-file init.sql --dry-run=client -o yaml | kubectl apply -f -").map(drop)
    };
    for (applies, last) in
        [([APPLY, APPLY], APPLY), ([from_secret, from_secret], from_secret), ([APPLY, from_secret], APPLY)]
    {
        release.ok(DELETE)?;
        for (apply, table) in applies.into_iter().zip(["first", "second"]) {
            write(apply, &format!("{SQL}; INSERT INTO {table} VALUES (1)"))?;
            let message = format!("no such table: {table}");
            let output = release.expect(&format!("{apply} --timeout 180"), 2, &[&message])?;
            assert!(!output.contains("after 18"), "it has waited for its timeout: {output}");
            release.expect("rqchart status", 1, &["[init-sql-failed]", &message])?;
        }
        write(last, SQL)?;
        let output = release.expect(last, 0, &["starts over"])?;
        assert!(!output.contains("starts with their data"), "{output}");
        release.expect_rows(&[1000])?;
    }
    Ok(())
}

pub fn spares_an_upload(release: &Release) -> Outcome {
    let s3 = serve_s3(release)?;
    let backup = json!({ "automatic": { "s3": s3, "interval": "2s", "compress": false } });
    fs::write(release.path("init.yaml"), json!({ "initSql": { "text": SQL }, "backup": backup }).to_string())?;
    release.ok(DELETE)?;
    let output = release.expect(APPLY, 0, &["loads the kept upload"])?;
    assert!(!output.contains("cannot be read"), "{output}");
    release.execute("DELETE FROM t WHERE id > 10")?;
    let count = "kubectl exec store -- cat /store/copies/db.sqlite >upload.sqlite; sqlite3 upload.sqlite 'SELECT count(*) + 7000 FROM t'";
    release.wait_for(count, 0, &["7010"])?;

    release.ok(DELETE)?;
    release.expect(APPLY, 0, &["was kept as"])?;
    release.wait_for(count, 0, &["8000"])?;
    load_as_printed(release)?;
    release.expect_rows(&[10])
}

/// The release has ephemeral storage and one pod, so each restart runs the SQL again, and must be followed by a load.
pub fn first_rows_are_no_writes(release: &Release) -> Outcome {
    write_sql(release, SQL)?;
    release.ok(&format!("{DELETE}; {APPLY}"))?;
    release.execute("DELETE FROM t WHERE id > 10")?;
    let change = format!("{APPLY} --allow data-lost --set revision=b");
    release.ok(&change)?;
    release.expect_rows(&[10])?;

    // The pod comes up only after the run has failed.
    let late = format!("{change},readinessProbe.initialDelaySeconds=30");
    release.expect(&format!("{late} --timeout 15"), 2, &["may be only there"])?;
    release.ok("kubectl rollout status statefulset rqdb")?;
    let output = release.expect(&late, 1, &["[backup-not-loaded]", "has only the rows of initSql"])?;
    release.follow(line_after(&output, "This loads it: ")?)?;
    release.execute("INSERT INTO t DEFAULT VALUES")?;
    release.ok(&late)?;
    release.expect_rows(&[11])
}

/// The same with `restore`, whose backup has more rows than the cluster.
pub fn restored_rows_are_no_writes(release: &Release) -> Outcome {
    let s3 = serve_s3(release)?;
    fs::write(release.path("init.yaml"), json!({ "restore": { "s3": s3 } }).to_string())?;
    release.ok(r#"rqchart backup -o first.sqlite
        kubectl exec store -- sh -c 'echo "$0" | base64 -d | gunzip >/store/copies/db.sqlite' "$(gzip <first.sqlite | base64)""#)?;
    release.execute("DELETE FROM t WHERE id > 10")?;
    let change = format!("{APPLY} --allow data-lost");
    release.ok(&change)?;
    release.expect_rows(&[10])?;

    let late = format!("{change} --set readinessProbe.initialDelaySeconds=30");
    release.expect(&format!("{late} --timeout 15"), 2, &["may be only there"])?;
    release.ok("kubectl rollout status statefulset rqdb")?;
    release.expect(&late, 1, &["[backup-not-loaded]", "has only the rows of initSql or restore"])?;
    // The Service stays closed until a backup is loaded, but the shell reaches the pod.
    release.expect("rqchart status", 1, &["[clients-locked-out]"])?;
    release.ok("rqchart shell -c 'INSERT INTO t DEFAULT VALUES'")?;
    release.expect(&format!("{late} --dry-run"), 0, &["This change doesn't load it"]).map(drop)
}

/// The release deletes its claims with its StatefulSet, and has a second claim.
pub fn starting_over_keeps_claims(release: &Release) -> Outcome {
    let apply = |sql: &str, code, text| {
        fs::write(release.path("init.sql"), sql)?;
        release.ok(
            "kubectl create secret generic schema --from-file init.sql --dry-run=client -o yaml | kubectl apply -f -",
        )?;
        release.expect("rqchart apply rqdb -f values.yaml --set initSql.secretName=schema --yes", code, &[text])
    };
    release.ok(DELETE)?;
    let output = apply("SELECT 'open-sesame);\nSELECT 1", 2, "unrecognized token")?;
    assert!(!(output + &release.ok("kubectl logs rqdb-0")?).contains("sesame"));
    let claims = "kubectl get pvc -o jsonpath='{.items[*].metadata.uid}'";
    let before = release.ok(claims)?;
    apply("PRAGMA journal_mode=WAL;\nBEGIN; CREATE TABLE t (id); ROLLBACK;", 0, "has left no table")?;
    assert_eq!((before.split(' ').count(), &before), (2, &release.ok(claims)?));
    Ok(())
}

pub fn runs_with_helm(release: &Release) -> Outcome {
    let helm = programs::find("HELM", "helm").map_err(Failure::new)?;
    write_sql(release, SQL)?;
    release.ok(DELETE)?;
    for revision in ["a", "b"] {
        release.ok(&format!(
            "rqchart export helm rqdb -n $NAMESPACE -f values.yaml -f init.yaml --set revision={revision} -d chart-{revision}
            {} upgrade --install rqdb chart-{revision} --wait --timeout 5m; kubectl rollout status statefulset rqdb --timeout 5m",
            helm.display()
        ))?;
        release.expect_rows(&[1000])?;
    }
    Ok(())
}

pub fn one_command(release: &Release) -> Outcome {
    let run = |sql: &str, flags: &str, code| release.expect(&format!("rqchart shell -c \"{sql}\" {flags}"), code, &[]);
    assert_eq!(run("SELECT count(*), NULL, 'a;' || char(9, 10, 27) FROM t", "", 0)?, "1000\t\ta;\\t\\n\\u{1b}\n");
    let output = run("DELETE FROM t WHERE id > 10; SELECT max(id) AS last FROM t;", "-o json", 0)?;
    let results = json!([{ "columns": [], "rows": [], "rowsAffected": 990 }, { "columns": ["last"], "rows": [[10]] }]);
    assert_eq!(serde_json::from_str::<serde_json::Value>(&output)?, json!({ "results": results }));
    assert_eq!(
        run("DELETE FROM t; DELETE FROM missing; SELECT 1", "", 1)?,
        "error: statement 2: no such table: missing\n"
    );
    assert_eq!(run("VACUUM", "", 0)?, "");
    assert_eq!(run("SELECT * FROM missing; DELETE FROM t", "", 1)?, "error: statement 1: no such table: missing\n");
    run("-- nothing", "", 2)?;
    run("BEGIN; DELETE FROM t", "", 2)?;
    release.expect_rows(&[10])
}

/// The release checks foreign keys, and has the user `app`, who lacks the permission `status`.
pub fn scripts_and_stored_values(release: &Release) -> Outcome {
    let shell = "RQLITE_PASSWORD=secret rqchart shell --user app";
    let run = |sql: &str, code| {
        fs::write(release.path("script.sql"), sql)?;
        release.expect(&format!("{shell} -f script.sql"), code, &[])
    };
    let users = "{foreignKeys: true}, auth: {probePassword: probe-secret, memberPassword: member-secret, users: [
        {username: app, password: secret, permissions: [execute, query]}, {username: admin, password: other, permissions: [all]}]}";
    fs::write(release.path("more.yaml"), format!("{{rqlite: {users}}}"))?;
    release.ok(&format!("{DELETE}; rqchart apply rqdb -f values.yaml -f more.yaml --yes"))?;
    release.expect(&format!("echo 'SELECT 7000 + 7' | {shell}"), 0, &["7007"])?;
    release.expect("echo 'SELECT 1' | RQLITE_PASSWORD=wrong rqchart shell --user app", 2, &["refuses the user app"])?;

    // A dump can have a child before its parent, and a migration can drop a parent without its children.
    let dump = "sqlite3 new.sqlite 'CREATE TABLE child (id REFERENCES parent ON DELETE CASCADE); CREATE TABLE parent (id PRIMARY KEY);
        INSERT INTO parent VALUES (1); INSERT INTO child VALUES (1)' .dump";
    release.ok(&format!("{dump} | {shell} -f -"))?;
    let migration = "PRAGMA foreign_keys = OFF; BEGIN; CREATE TABLE next (id PRIMARY KEY, a); INSERT INTO next (id) SELECT id FROM parent;
        DROP TABLE parent; ALTER TABLE next RENAME TO parent; COMMIT; SELECT count(*) FROM child";
    assert_eq!(run(migration, 0)?, "1\n");
    assert!(run("INSERT INTO child VALUES (2)", 1)?.contains("FOREIGN KEY"));
    let failing = "PRAGMA foreign_keys = OFF; BEGIN; DELETE FROM child; DELETE FROM missing; COMMIT";
    assert_eq!(run(failing, 1)?, "error: statement 4: no such table: missing\n");
    assert!(run("INSERT INTO child VALUES (2)", 1)?.contains("FOREIGN KEY"));
    run("BEGIN; DELETE FROM child", 2)?;
    assert_eq!(run("SELECT count(*) FROM child", 0)?, "1\n");

    let values =
        "CREATE TABLE v (a, b DATETIME, c BOOLEAN); INSERT INTO v VALUES (x'ff', 'soon', 2), (x'fe', '2026-01-02', 1);
        SELECT * FROM v ORDER BY a -- all";
    assert_eq!(run(values, 0)?, "/g==\t2026-01-02T00:00:00Z\ttrue\n/w==\tsoon\t2\n");
    assert!(run("DELETE FROM v RETURNING a", 0)?.contains("warning: statement 1: "));
    Ok(())
}

pub fn from_a_pipe(release: &Release) -> Outcome {
    let run = |sql: &str, code, text| release.expect(&format!("printf '{sql}' | rqchart shell"), code, &[text]);
    run(r"DELETE FROM t\nWHERE id = 1;\nSELECT count(*)\nFROM t", 0, "999\n")?;
    run(r"DELETE FROM t\nWHRE id = 2;\n", 1, "syntax error")?;
    run(r"DELETE FROM t;\nSELECT * FROM t\nVACUUM\n", 2, "line 2 ")?;
    run(r".mode csv\nDELETE FROM missing\nDELETE FROM t WHERE id = 2\n", 1, "no such table")?;
    let output = release.ok(r"printf '.mode csv\nSELECT 7 AS a\nSELECT 8 AS b\n' | rqchart shell 2>/dev/null")?;
    assert_eq!(output.trim_end(), "a\n7\nb\n8");
    release.expect_rows(&[999])
}
