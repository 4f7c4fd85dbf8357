//! What can give pods different rows without any damage: statistics, foreign keys, and a log that isn't applied yet.

use std::thread::sleep;
use std::time::{Duration, Instant};

use rqchart_tests::advice::{line_after, way_on};
use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::checks::require;

use crate::release::Release;

const APPLY: &str = "rqchart apply rqdb -f values.yaml --yes";
const FAMILY: [&str; 4] = [
    "CREATE TABLE parent (id INTEGER PRIMARY KEY)",
    "CREATE TABLE child (parent REFERENCES parent ON DELETE CASCADE)",
    "INSERT INTO parent VALUES (1), (2)",
    "INSERT INTO child VALUES (1), (1), (2)",
];

/// Lets the pods optimize at different times, between which a column changes.
fn make_statistics_differ(release: &Release) -> Outcome {
    release.ok(&format!("{APPLY} --set rqlite.database.autoOptimizeInterval=1s"))?;
    release.execute(
        "DROP TABLE IF EXISTS orders; CREATE TABLE orders AS SELECT id, 1000 - id AS day, 'open' AS state FROM t;
        CREATE INDEX by_day ON orders (day); CREATE INDEX by_state ON orders (state); CREATE INDEX IF NOT EXISTS by_content ON t (content)",
    )?;
    release.execute("UPDATE t SET content = id")?;
    release.ok("sleep 2; rm -f copy.sqlite; rqchart backup -o copy.sqlite")?; // only the leader takes a snapshot
    release.execute("UPDATE t SET content = 0")
}

/// Checks that the connection for writes has forgotten the statistics, too. Without any, SQLite prefers the index for equality.
fn check_plan_without_statistics(release: &Release) -> Outcome {
    let chosen = "CREATE TABLE chosen AS SELECT id FROM orders WHERE state = 'open' AND day BETWEEN 1 AND 2";
    release.execute(&format!("DROP TABLE IF EXISTS chosen; {chosen}"))?;
    release.expect("rqchart shell -c 'SELECT group_concat(id) FROM chosen'", 0, &["998,999"]).map(drop)
}

pub fn statistics(release: &Release) -> Outcome {
    make_statistics_differ(release)?;
    release.expect(APPLY, 0, &["Removed the statistics"])?;
    release.ok("rqchart status --rows")?;
    check_plan_without_statistics(release)?;

    make_statistics_differ(release)?;
    release.expect("rqchart status --rows", 1, &["[statistics-differ]", "still optimize"])?;
    release.ok(
        "rqchart template rqdb -n $NAMESPACE -f values.yaml | kubectl apply --server-side --force-conflicts -f -",
    )?;
    release.ok("kubectl rollout status statefulset rqdb --timeout 5m")?;
    let status = release.expect("rqchart status --rows", 1, &[])?;
    release.follow(line_after(&status, "different rows\n  next: ")?)?;
    check_plan_without_statistics(release)?;
    release.ok("rqchart status --rows; rqchart shell -c ANALYZE; rqchart status --rows").map(drop)
}

pub fn pragma_of_a_client(release: &Release) -> Outcome {
    release.execute("PRAGMA foreign_keys = ON")?;
    release.ok("kubectl delete pod rqdb-2")?;
    let status = release.wait_for_output("rqchart status", 1, &["[foreign-keys-differ]"])?;
    release.ok("kubectl wait pod rqdb-2 --for=condition=Ready --timeout 3m")?;
    release.follow(line_after(&status, "and run: ")?)?;
    release.wait_until_healthy()
}

/// A survivor that has crashed can't take a snapshot of its last entries, because it doesn't know that they are committed.
pub fn recovery_with_foreign_keys(release: &Release, crashes: bool) -> Outcome {
    FAMILY.into_iter().try_for_each(|statement| release.execute(statement))?;
    release.execute("DELETE FROM parent WHERE id = 1")?;
    release.ok("sleep 1")?; // the followers apply it
    release.lose_disks(&[1, 2])?;
    if crashes {
        release.ok("kubectl exec rqdb-0 -- kill -ABRT 1; kubectl wait pod rqdb-0 '--for=jsonpath={.status.containerStatuses[0].restartCount}=1'")?;
    }
    release.wait_for("rqchart status", 1, &["[disks-lost]"])?;
    let children = "rqchart shell -c \"SELECT 'children=' || count(*) FROM child\"";
    if !crashes {
        return release.expect(&format!("rqchart recover --yes; {children}"), 0, &["children=1"]).map(drop);
    }
    let refusal = release.expect("rqchart recover --yes", 2, &["[foreign-keys-ignored]"])?;
    let command = format!("rm -f *.sqlite; {}; {children}", way_on(&refusal)?);
    release.expect(&command, 0, &[r#"2 in "child", without a parent in "parent""#, "children=3"]).map(drop)
}

/// All pods crash with a log that takes long to apply. Reads with the default level see all rows, or fail.
pub fn no_clients_before_the_log_is_applied(release: &Release) -> Outcome {
    let slow = "INSERT INTO t (content) WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1500000) SELECT count(*) FROM n";
    (0..12).try_for_each(|_| release.execute(slow))?;
    release.expect_rows(&[1012])?;
    release.ok("for pod in $(kubectl get pods -o name); do kubectl exec $pod -- kill -ABRT 1 & done; wait
        kubectl wait pod --all '--for=jsonpath={.status.containerStatuses[0].restartCount}=1' --timeout 2m")?;
    let (client, start) = (release.client()?, Instant::now());
    let service = client.service()?;
    while start.elapsed() < Duration::from_mins(4) {
        if let Ok(answer) = client.send(service, "/db/query", "SELECT 'rows=' || count(*) FROM t") {
            return require(format!("{answer:?}").contains("rows=1012"), || format!("a Ready pod answers {answer:?}"));
        }
        sleep(Duration::from_millis(100));
    }
    require(false, || "no pod has become Ready".to_owned())
}
