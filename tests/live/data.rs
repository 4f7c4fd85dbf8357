//! `backup` and `restore`, and the same work with kubectl alone.

use std::time::Instant;

use rqchart_tests::advice::line_after;
use rqchart_tests::drill::Outcome;
use rqchart_tests::manual::documented;

use crate::release::{Release, setting};

pub fn back_up_and_restore(release: &Release) -> Outcome {
    release.execute("CREATE TABLE \"a\"\"; \u{1b}[2J\n--\" (a)")?;
    let output = release.expect("rqchart backup -o copy.sqlite", 0, &["2 tables, 1000 rows"])?;
    assert!(!output.contains('\u{1b}'), "{output:?}");
    release.expect("rqchart backup -o copy.sqlite", 2, &["exists already"])?;
    release.execute("DELETE FROM t WHERE id > 10")?;
    release.ok(": >empty; head -c 5000 copy.sqlite >cut; gzip -k copy.sqlite; head -c 500 copy.sqlite.gz >cut.gz")?;
    for (file, cause) in
        [("empty", "is empty"), ("cut", "is cut off"), ("cut.gz", "is cut off"), ("values.yaml", "is no SQLite")]
    {
        release.expect(&format!("rqchart restore --from {file} --yes"), 2, &[cause])?;
    }
    release.expect("rqchart restore --from copy.sqlite", 2, &["replaces ALL data", "Add --yes"])?;
    release.expect_rows(&[10])?;
    release.expect(
        "rqchart restore --from copy.sqlite.gz --save-as before.sqlite --yes",
        0,
        &["Comparing rqdb-2", "Restored"],
    )?;
    release.expect_rows(&[1000])?;
    release.ok("sqlite3 before.sqlite 'SELECT count(*) FROM t' | grep -x 10")?;
    // Argo CD can give the objects of a release such a label.
    release.ok("kubectl label statefulset,service --all app.kubernetes.io/instance=apps_rqdb --overwrite")?;
    let restore = |name: &str| format!("rqchart restore --from copy.sqlite --save-as {name}.sqlite --yes >{name} 2>&1");
    let both = format!("{} & {} || :; wait; cat first second", restore("first"), restore("second"));
    release.expect(&both, 0, &["Restored"])?;
    // A run that is over before it renews its lock is waited for.
    release.ok("grep -e 'another run is changing rqdb' -e 'for the lock of an earlier run' first second")?;
    release.expect_rows(&[1000])
}

/// Makes a file whose table `t` has so many rows of 10 kB.
pub fn make_copy(release: &Release, file: &str, rows: u64) -> Outcome {
    let insert = format!(
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT {rows}) INSERT INTO t SELECT i, randomblob(10000) FROM n"
    );
    release.ok(&format!("sqlite3 {file} 'CREATE TABLE t (id INTEGER PRIMARY KEY, content); {insert}'")).map(drop)
}

/// The copy has `$RQCHART_MEGABYTES`. The program may have 100 MB of writable memory.
pub fn restore_large_copy(release: &Release) -> Outcome {
    let rows = setting("RQCHART_MEGABYTES", 20) * 100;
    make_copy(release, "large.sqlite", rows)?;
    let start = Instant::now();
    release.expect(
        "ulimit -d 97000; rqchart restore --from large.sqlite --yes",
        0,
        &["scaled to one pod", "Comparing rqdb-readers-0"],
    )?;
    let restored = start.elapsed();
    release.expect_rows(&[rows])?;
    release.expect("rm large.sqlite; ulimit -d 97000; rqchart backup -o copy.sqlite", 0, &[&format!("{rows} rows")])?;
    eprintln!("     restore: {restored:.0?}, backup: {:.0?}", start.elapsed().saturating_sub(restored));
    // No container has run out of memory, and the objects are as before.
    release.ok("! kubectl get pods -o jsonpath='{..lastState}' | grep OOMKilled")?;
    release
        .expect("rqchart plan --from-cluster values.yaml -r rqdb -n $NAMESPACE", 0, &["Nothing is different"])
        .map(drop)
}

pub fn kill_restore(release: &Release) -> Outcome {
    let mut before = 1000;
    for (step, rows) in ["Saving", "Making", "Loading", "Scaling", "Waiting"].into_iter().zip(2001..) {
        make_copy(release, &format!("{step}.sqlite"), rows)?;
        let restore = format!("restore --from {step}.sqlite --yes");
        release.kill_at(&restore, step)?;
        let status = release.expect("rqchart status", 1, &["[clients-locked-out]"])?;
        release.ok(line_after(&status, "or the backup: ")?)?;
        release.expect_rows(&[before, rows])?;
        if step == "Loading" {
            release.expect("rqchart status", 1, &["[unfinished-restore]"])?;
        }
        release.ok(&format!("rqchart {restore}"))?;
        release.expect_rows(&[rows])?;
        release.expect("rqchart status", 0, &["the loss of 1 of 3 voters"])?;
        before = rows;
    }
    Ok(())
}

pub fn scheduled_copies(release: &Release) -> Outcome {
    release.expect("rqchart restore --from-copy latest --yes", 2, &["no such backup"])?;
    release.expect("rqchart backup --job", 0, &["can be restored"])?;
    release.execute("DELETE FROM t WHERE id > 500")?;
    release.ok("rqchart backup --job")?;
    release.wait_for("rqchart status", 0, &["scheduled: ", " ago"])?;
    release.execute("DELETE FROM t")?;
    // Half of the rows were deleted, so the first backup is held.
    release.ok("rqchart restore --from-copy latest --yes --allow held-backup")?;
    release.expect_rows(&[500])?;
    release.expect("rqchart backup --from-copy latest -o fetched.sqlite", 0, &["fetched.sqlite is good", "500"])?;
    release.ok("rqchart restore --yes --from-copy $(rqchart backup --list | grep -m 1 -o '^rqdb[^ ]*')")?;
    release.expect_rows(&[1000])?;
    release.ok("! kubectl get jobs | grep rqdb-backup-read").map(drop)
}

/// The same with a bucket, which rclone serves in a pod.
pub fn copies_in_a_bucket(release: &Release) -> Outcome {
    scheduled_copies(release)?;
    // The log of a job that fails shows while Kubernetes tries again.
    release.ok(r#"kubectl patch secret keys -p '{"stringData": {"secret-access-key": "other-secret"}}'"#)?;
    release.expect("rqchart backup --job --timeout 30", 2, &["SignatureDoesNotMatch"])?;
    release.expect("rqchart restore --from-copy latest --yes", 2, &["SignatureDoesNotMatch"]).map(drop)
}

/// Runs the commands of docs/repairs.md as they are printed.
pub fn with_kubectl_alone(release: &Release) -> Outcome {
    let blocks = documented("repairs.md", "## With kubectl alone", "sh");
    let [functions, back_up, restore, recover] = &blocks[..] else { panic!("the section has {} blocks", blocks.len()) };
    let run = |block: &str| release.ok(&format!("{functions}{block}"));
    // More than the buffers between kubectl and the pod hold.
    release.execute("CREATE TABLE large AS SELECT zeroblob(3000000) AS bytes")?;
    run(back_up)?;
    release.execute("DELETE FROM t WHERE id > 10")?;
    run(restore)?;
    release.expect("rqchart status --rows", 0, &["the loss of 1 of 3 voters"])?;
    release.expect_rows(&[1000])?;
    release.lose_disks(&[0, 1])?;
    release.wait_for("rqchart status", 1, &["[disks-lost]"])?;
    run(recover)?;
    release.wait_until_healthy()?;
    release.expect_rows(&[1000])
}
