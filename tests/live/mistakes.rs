//! After a person's mistake: rows come back from a backup, the wrong restore is given up, and the backups stay true.

use std::fs;

use rqchart_tests::drill::Outcome;
use rqchart_tests::manual::documented;
use rqchart_tests::workload::checks::require;
use rustix::process::Signal;
use serde_json::json;

use crate::certificates::while_writing;
use crate::data::make_copy;
use crate::release::Release;
use crate::stores::serve_s3;

pub const SHOP: &str = "{rqlite: {foreignKeys: true}, backup: {scheduled: {schedule: '0 0 29 2 *', keep: 1}}}";

const SCHEMA: &str = "
CREATE TABLE orders (id INTEGER PRIMARY KEY, customer INTEGER, note TEXT, scan BLOB, total REAL);
CREATE TABLE items (id INTEGER PRIMARY KEY AUTOINCREMENT, order_id REFERENCES orders ON DELETE CASCADE, name TEXT);
CREATE INDEX by_order ON items (order_id);
CREATE TABLE bills (order_id);
CREATE TRIGGER bill_order AFTER INSERT ON orders BEGIN INSERT INTO bills VALUES (new.id); END;
INSERT INTO orders VALUES (1, 7, 'it''s; datetime(''now'')' || char(10) || 'é', x'00ff27', 0.1), (2, 7, NULL, x'', 1e300), (3, 8, '', NULL, 3);
INSERT INTO items (order_id, name) VALUES (1, 'a'), (2, 'b'), (3, 'c');
";

/// Runs the commands of "Undo a mistake" as they are printed.
pub fn undo(release: &Release) -> Outcome {
    let blocks = documented("backups.md", "## Undo a mistake", "sh");
    let [fetch, restores] = &blocks[..] else { panic!("the section has {} blocks", blocks.len()) };
    let restores: Vec<_> = restores.lines().map(|line| line.split('#').next().unwrap().trim()).collect();
    let [deleted, updated, dropped] = restores[..] else { panic!("the section has {} commands", restores.len()) };
    fs::write(release.path("schema.sql"), SCHEMA)?;
    release.ok("rqchart shell -f schema.sql; rqchart backup --job")?;
    let good = release.ok("rqchart backup --list 2>/dev/null | grep -o '^rqdb[^ ]*'")?;
    release.execute("DELETE FROM orders WHERE customer = 7")?;
    release.execute("INSERT INTO orders (id, customer) VALUES (4, 9)")?;
    // A worried person runs the job again, in both ways.
    release.expect("rqchart backup --job", 0, &[&format!("the next scheduled job will delete {good}")])?;
    release.ok("kubectl create job again --from cronjob/rqdb-backup; kubectl wait job/again --for condition=complete --timeout 3m")?;
    release.expect(&fetch.replace("NAME", good.trim()), 0, &["old.sqlite is good", "orders  2        0        1"])?;
    let from_copy = format!("rqchart restore-rows --from-copy {} -o json", good.trim());
    release.expect(&from_copy, 0, &[r#""missing": 2"#])?;

    // A newer row has taken a key.
    release.execute("INSERT INTO orders (id, customer) VALUES (2, 10)")?;
    release.expect(&format!("{deleted} --dry-run"), 0, &["SQLite reuses rowids", "will run: bill_order"])?;
    release.expect(
        "rqchart restore-rows --from old.sqlite --table items --yes",
        1,
        &["parent in orders has changed"],
    )?;
    release.execute("DELETE FROM orders WHERE id = 2")?;
    release.expect(deleted, 2, &["Add --yes"])?;
    let output = release.answer_yes(&format!("{deleted} --skip-trigger bill_order"))?;
    require(output.contains("deleted by a foreign key") && output.contains("4 rows inserted"), || output.clone())?;
    expect_old_rows(release, 5)?;
    release.execute("UPDATE orders SET note = 'wrong' WHERE customer = 7")?;
    release.ok(&format!("{updated} -o sql >undo.sql; rqchart shell -f undo.sql"))?;
    expect_old_rows(release, 5)?;
    release.execute("DROP TABLE items")?;
    release.expect(&format!("{dropped} --yes -o json"), 0, &[r#""isCreated": true"#])?;
    expect_old_rows(release, 5)?;

    let trial = documented("backups.md", "### See whether backups work", "sh");
    release.expect(&trial[0], 0, &["Restored", "\n2\n"])?;
    release.ok("kubectl scale statefulset rqdb --replicas 0; kubectl wait pod/rqdb-0 --for delete --timeout 3m")?;
    release.expect("rqchart backup rqdb --from-copy latest -o down.sqlite", 0, &["is good"])?;
    release.expect("rqchart backup rqdb --from-copy latest -o down.sqlite", 2, &["exists already"])?;
    release.ok(r#"kubectl scale statefulset rqdb --replicas 3; kubectl patch cronjob rqdb-backup -p '{"spec": {"suspend": true}}'"#)?;
    release.wait_until_healthy()?;
    release.expect("rqchart backup --job", 0, &[&format!("removed {good}")]).map(drop)
}

/// Checks that the rows and the schema of `old.sqlite` are back, that the newer order has stayed, and that nothing was billed twice.
fn expect_old_rows(release: &Release, bills: u32) -> Outcome {
    let missing = ["orders", "items", "(SELECT sql FROM DB.sqlite_master)"].map(|table| {
        let [old, now] = ["main", "now"]
            .map(|name| if table.contains("DB") { table.replace("DB", name) } else { format!("{name}.{table}") });
        format!("(SELECT count(*) FROM (SELECT * FROM {old} EXCEPT SELECT * FROM {now}))")
    });
    let query =
        format!("SELECT {}, (SELECT count(*) FROM now.orders), (SELECT count(*) FROM now.bills)", missing.join(" + "));
    let compare = format!(r#"sqlite3 old.sqlite "ATTACH 'now.sqlite' AS now; {query}""#);
    release
        .expect(
            &format!("rm -f now.sqlite*; rqchart backup -o now.sqlite; {compare}"),
            0,
            &[&format!("\n0|4|{bills}\n")],
        )
        .map(drop)
}

/// With this little memory, 40 MB of rows take several transactions.
pub const SMALL_SHOP: &str = "{resources: {requests: {memory: 128Mi}, limits: {memory: 256Mi}}}";

/// The rows are children of one parent, so the second run can't find them without the journal.
pub fn rows_return_in_parts(release: &Release) -> Outcome {
    const RESTORE: &str = "restore-rows --from old.sqlite --table orders --skip-trigger bill_order --yes";
    fs::write(release.path("schema.sql"), SCHEMA)?;
    release.ok("rqchart shell -f schema.sql")?;
    release.execute(
        "INSERT INTO items (order_id, name) SELECT 1, format('%.1000c', 'x') FROM t, t AS other LIMIT 40000",
    )?;
    release.ok("rqchart backup -o old.sqlite")?;
    // The writing client needs a release that doesn't enforce foreign keys.
    release.ok("rqchart shell -c 'PRAGMA foreign_keys = ON; DELETE FROM orders WHERE customer = 7'")?;
    release.execute("INSERT INTO orders (id, customer) VALUES (4, 9)")?;
    while_writing(release, || {
        let has_begun = "rqchart shell -c 'SELECT * FROM rqchart_unfinished_restore' >/dev/null 2>&1";
        release.ok(&format!(
            "mkdir tmp; TMPDIR=$PWD/tmp rqchart {RESTORE} >log 2>&1 & until {has_begun}; do kill -0 $!; done; kill $!; ! wait $!; rmdir tmp"
        ))?;
        release.expect("cat log; rqchart restore-rows --from old.sqlite", 0, &["interrupted", "hasn't finished"])?;
        release.ok("kubectl delete pod rqdb-0 --wait=false")?;
        release.wait_for(&format!("rqchart {RESTORE}"), 0, &[])
    })?;
    expect_old_rows(release, 4)?;
    release.expect("rqchart shell -c 'SELECT * FROM rqchart_unfinished_restore'", 1, &["no such table"])?;
    release.wait_for("rqchart status --rows", 0, &["rqdb-0, rqdb-1, rqdb-2 have the same rows"])
}

/// Lets the release upload its database every two seconds.
fn start_uploads(release: &Release) -> Outcome {
    let backup =
        json!({ "backup": { "automatic": { "s3": serve_s3(release)?, "interval": "2s", "compress": false } } });
    fs::write(release.path("backup.yaml"), backup.to_string())?;
    release.ok("rqchart apply rqdb -f values.yaml -f backup.yaml --yes").map(drop)
}

fn expect_upload(release: &Release, rows: u64) -> Outcome {
    let fetch = "rm -f upload.sqlite*; kubectl exec store -- cat /store/copies/db.sqlite >upload.sqlite";
    let count = r#"sqlite3 upload.sqlite "SELECT 'rows=' || count(*) || '.' FROM t""#;
    release.wait_for(&format!("{fetch}; {count}"), 0, &[&format!("rows={rows}.")])
}

/// Interrupts a restore at each step. Then gives it up if that is possible and `gives_up` says so, or repeats it.
pub fn interrupt_each_step(release: &Release, signal: Signal, gives_up: bool) -> Outcome {
    start_uploads(release)?;
    let mut before = 1000;
    for (step, rows) in
        ["Closing", "Saving", "Making", "Loading", "Scaling", "Waiting"].into_iter().zip((2000..).step_by(10))
    {
        make_copy(release, &format!("{step}.sqlite"), rows)?;
        let restore = format!("restore --from {step}.sqlite --yes");
        release.signal_at(&restore, step, signal)?;
        let status = release.run("rqchart status").1;
        require(status.contains("[clients-locked-out]") == (signal == Signal::KILL), || format!("{step}: {status}"))?;
        // Clients can write again, also to the only voter.
        let write = format!("rqchart shell -c \"INSERT INTO t VALUES (-{rows}, 'later')\"");
        release.wait_for(&write.replace("INSERT", "INSERT OR IGNORE"), 0, &[])?;
        let has_begun = status.contains("has begun to replace");
        let has_loaded = ["Scaling", "Waiting"].contains(&step);
        require(!has_begun || has_loaded || step == "Loading", || format!("{step}: {status}"))?;
        if has_begun {
            release.expect("rqchart apply rqdb --reuse-values --yes", 1, &["hasn't finished"])?;
        }
        if gives_up && !has_begun {
            // A removed member needs a moment until it has joined again.
            release.wait_for("rqchart apply rqdb --reuse-values --yes", 0, &[])?;
            before = if has_loaded { rows } else { before } + 1;
        } else {
            release.ok(&format!("rqchart {restore} --save-as before-{step}.sqlite"))?;
            release
                .ok(&format!("sqlite3 before-{step}.sqlite 'SELECT content FROM t WHERE id = -{rows}' | grep later"))?;
            before = rows;
        }
        release.wait_for("rqchart status", 0, &["is healthy", "of 3 voters"])?;
        release.expect_rows(&[before])?;
        expect_upload(release, before)?;
        release.ok("! kubectl get statefulsets -o yaml | grep -e scaled-in-from -e replicas-before-restore")?;
    }
    Ok(())
}

/// The restore is interrupted while the cluster has one pod. The readers have an autoscaler, so no manifest has their count.
pub fn give_up_with_readers(release: &Release) -> Outcome {
    release.ok("rqchart apply rqdb -f values.yaml --yes")?;
    make_copy(release, "wrong.sqlite", 5000)?;
    let wait = "kubectl wait statefulset/rqdb-readers --for=jsonpath={.spec.replicas}=0 --timeout=2m";
    release.ok(&format!("rqchart restore --from wrong.sqlite --yes & {wait}; kill $!; wait"))?;
    release.expect("rqchart status", 1, &["has loaded nothing yet", "--replicas=3"])?;
    release.wait_for(
        "rqchart apply rqdb --reuse-values --yes",
        0,
        &["This gives it up", "Scaling rqdb-readers back to 2"],
    )?;
    release.expect("rqchart status", 0, &["of 3 voters", "rqdb-readers-1"])?;
    release.expect_rows(&[1000])?;
    // An earlier version of rqchart doesn't say whether it has loaded.
    release.ok("kubectl annotate statefulset rqdb rqchart/replicas-before-restore=3")?;
    release.expect("rqchart apply rqdb --reuse-values --set revision=a --yes", 1, &["hasn't finished"]).map(drop)
}

/// Loads a backup in each way that bypasses the Raft log.
pub fn uploads_follow_each_load(release: &Release) -> Outcome {
    start_uploads(release)?;
    make_copy(release, "a.sqlite", 11)?;
    let restore = "nohup rqchart restore --from a.sqlite --yes >log 2>&1 &";
    release.ok(&format!("{restore} until grep -q Closing log; do sleep 0.1; done; kill -HUP $!; wait $!"))?;
    expect_upload(release, 11)?;

    // Each of these changes empties the only pod, and loads its backup again.
    let forget = "kubectl exec store -- rm /store/copies/db.sqlite; sleep 2";
    let files = "-f values.yaml -f backup.yaml --set storage.ephemeral=true";
    release.ok(&format!("{forget}; rqchart apply rqdb {files} --yes --allow becomes-ephemeral,data-lost"))?;
    expect_upload(release, 11)?;
    release.ok(&format!("rqchart template rqdb -n $NAMESPACE {files} --set revision=a >new.yaml"))?;
    release.ok("rqchart plan --from-cluster new.yaml -r rqdb -n $NAMESPACE -o script --fail-on never >plan.sh")?;
    release.ok(&format!("grep -e --if-unchanged plan.sh; {forget}; sh plan.sh --yes"))?;
    expect_upload(release, 11)
}

/// A backup right after a change of the members leaves a WAL behind, which must not reach a snapshot of the restored database.
pub fn staged_wal(release: &Release) -> Outcome {
    let staged = "kubectl exec rqdb-0 -- find /rqlite/file/data -path '*/wal-staging/*.wal' | wc -l";
    for (rows, replicas) in [(20, 2), (2000, 3)] {
        release.execute("UPDATE t SET content = 0")?;
        release.ok(&format!("rqchart backup -o before-{rows}.sqlite"))?; // the first snapshot is a full one, without a WAL
        release.execute("UPDATE t SET content = id + 1")?;
        release.ok(&format!(
            "kubectl scale statefulset rqdb --replicas {replicas}; kubectl rollout status statefulset rqdb"
        ))?;
        let snapshot = "kubectl exec rqdb-0 -- wget -qO /dev/null http://127.0.0.1:4001/db/backup";
        release.ok(&format!("{snapshot}; test $({staged}) = 1"))?;
        make_copy(release, &format!("{rows}.sqlite"), rows)?;
        release.ok(&format!(
            "rqchart restore --from {rows}.sqlite --yes >log 2>&1; test $({staged}) = 0; ! grep warning log"
        ))?;
        release.expect_rows(&[rows])?;
    }
    release.expect("rqchart status --rows", 0, &["is healthy"]).map(drop)
}
