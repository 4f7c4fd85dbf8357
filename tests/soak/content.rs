//! The database of a soak, and the comparison of all nodes' content.

use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::drill::stage::until;
use rqchart_tests::drill::{Cluster, Failure, Outcome, rqlite};
use serde_json::{Value, json};

use crate::clients;

/// The rows of the table `ballast`: 250 MB.
const BALLAST: u32 = 61_000;
/// The limit for a comparison. Nodes may still be applying their logs.
const LIMIT: Duration = Duration::from_secs(90);

/// Creates the tables. Each write of a client also adds its value to a row of `ballast`, so snapshots change pages all over the file.
pub fn create(cluster: &dyn Cluster) -> Outcome {
    rqlite::add_ballast(cluster, 0, BALLAST)?;
    let trigger = format!(
        "CREATE TRIGGER spread AFTER INSERT ON soak BEGIN \
         UPDATE ballast SET total = total + new.value WHERE id = new.position * 7919 % {BALLAST}; END"
    );
    rqlite::execute(cluster, 0, &json!(["CREATE TABLE soak (position INTEGER PRIMARY KEY, value INTEGER)", trigger]))
}

/// Waits until all nodes have the same sums, while clients write. A later fault could hide a difference, by replacing a disk.
pub fn wait_for_equal_sums(cluster: &dyn Cluster) -> Outcome {
    until("the same sums on all pods", LIMIT, || {
        let position = clients::last_position(cluster)?;
        sleep(Duration::from_millis(500));
        // The last column is 0 at any position.
        let sums = format!(
            "SELECT count(*), total(value), (SELECT total(total) FROM ballast) - (SELECT total(value) FROM soak) \
             FROM soak WHERE position <= {position}"
        );
        equal_rows(cluster, &sums).map(drop)
    })
}

/// Compares every row of every table on all nodes, after the clients have stopped. Returns the number of rows.
pub fn compare(cluster: &dyn Cluster) -> Outcome<usize> {
    let rows = |statement: &str| {
        let mut rows = Vec::new();
        until(statement, LIMIT, || equal_rows(cluster, statement).map(|found| rows = found)).map(|()| rows)
    };
    let check = rows("PRAGMA integrity_check")?;
    if check != [json!(["ok"])] {
        return Err(Failure::new(format!("all databases are damaged: {check:?}")));
    }
    let mut count = 0;
    // Each node collects statistics for SQLite's query planner by itself, once a day by its own clock.
    let schema = rows("SELECT name, type, sql FROM sqlite_master WHERE name NOT LIKE 'sqlite_stat%'")?;
    for table in schema.iter().filter(|row| row[1] == "table") {
        let mut after = json!(-1);
        loop {
            let name = &table[0];
            let part = rows(&format!("SELECT rowid, * FROM {name} WHERE rowid > {after} ORDER BY rowid LIMIT 1000"))?;
            let Some(last) = part.last() else { break };
            (count, after) = (count + part.len(), last[0].clone());
        }
    }
    Ok(count)
}

/// Returns the rows of a query, if each node finds the same ones in its own database.
fn equal_rows(cluster: &dyn Cluster, statement: &str) -> Outcome<Vec<Value>> {
    let rows = rqlite::query(cluster, 0, "level=none", statement)?;
    for pod in 1..3 {
        let others = rqlite::query(cluster, pod, "level=none", statement)?;
        if let Some(at) = (0..rows.len().max(others.len())).find(|at| rows.get(*at) != others.get(*at)) {
            let [row, other] = [&rows, &others].map(|rows| json!(rows.get(at)).to_string());
            return Err(Failure::new(format!("pod 0 has {row:.200}, and pod {pod} has {other:.200}")));
        }
    }
    Ok(rows)
}
