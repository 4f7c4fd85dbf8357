//! Applications that hold a cluster up: with a long read, an open transaction, a write that never ends, or too many queries.

use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::advice::line_after;
use rqchart_tests::drill::Outcome;
use rqchart_tests::manual::documented;
use rqchart_tests::workload::checks::{SETTLING, eventually, require};
use rqchart_tests::workload::client::ENDLESS;
use rqchart_tests::writer::repeat_during;

use crate::application::{application, beside};
use crate::release::Release;

pub const WITH_BACKUPS: &str = "{replicas: 1, backup: {scheduled: {schedule: '0 0 29 2 *'},
    automatic: {interval: 2s, file: {dir: /rqlite/file/uploads, name: db.sqlite}}}}";
pub const LIMITED: &str = "{resources: {limits: {cpu: 250m}}}";
const STATUS: &str = "rqchart status";

/// Runs something while a read of the table `t` is open, and a row has been written since it began.
fn during_a_read<T>(release: &Release, work: impl FnOnce() -> Outcome<T>) -> Outcome<T> {
    let (mut client, query) = (release.client()?, format!("{ENDLESS} SELECT count(*) FROM n, t"));
    client.timeout = Duration::from_secs(45);
    let service = client.service()?;
    let read = || _ = client.send(service, "/db/query?level=none", &query);
    let write = || _ = client.execute(service, "UPDATE t SET content = content + 1 WHERE id = 1");
    repeat_during([read], Duration::from_millis(1), || {
        sleep(Duration::from_secs(1));
        client.execute(service, "INSERT INTO t (content) VALUES (0)")?;
        repeat_during([write], Duration::from_secs(1), work)
    })
}

pub fn long_read(release: &Release) -> Outcome {
    let app = application(release)?;
    let advice = during_a_read(release, || {
        beside(&app, || {
            release.ok("rqchart backup -o copy.sqlite; sqlite3 copy.sqlite 'SELECT count(*) FROM t' | grep -x 1001")?;
            release.expect("rqchart backup --job", 0, &["can be restored"])?;
            release.wait_for_output(STATUS, 1, &["[upload-failed]", "a long read"])
        })
    })?;
    release.follow(line_after(&advice, "needs no snapshot\n  next: ")?)?;
    release.execute("SELECT 1")?;
    during_a_read(release, || {
        release.wait_for(
            "kubectl logs rqdb-0 --since 5s | grep -c 'completed auto upload' | grep -vx -e 0 -e 1",
            0,
            &[],
        )?;
        release.ok("! kubectl logs rqdb-0 | grep 'failed to upload'").map(drop)
    })
}

/// Lets a client begin a transaction and die. Another one then writes a row.
fn leave_transaction_open(release: &Release) -> Outcome {
    let client = release.client()?;
    release.execute("BEGIN")?;
    client.execute(client.service()?, "INSERT INTO t (content) VALUES (0)")
}

pub fn open_transaction(release: &Release) -> Outcome {
    release.ok("rqchart backup --job")?;
    // A request that runs for a while is no open transaction.
    let (client, slow) = (release.client()?, format!("{ENDLESS} INSERT INTO t SELECT i, i FROM n WHERE i < 0"));
    let service = client.service()?;
    let write = || _ = client.send(service, "/db/execute?transaction&db_timeout=1s", &slow);
    let output =
        repeat_during([write], Duration::from_millis(1200), || release.run(&format!("{STATUS} || :; {STATUS}")).1);
    require(!output.contains("transaction-open"), || output.clone())?;

    for (words, rows) in [("of other clients: ", 1000), ("work of that one: ", 1001)] {
        leave_transaction_open(release)?;
        let status = release.expect(STATUS, 1, &["error[transaction-open]"])?;
        release.expect("rm -f *.sqlite; rqchart backup -o copy.sqlite", 2, &["lacks all rows since"])?;
        release.expect("sqlite3 copy.sqlite 'SELECT count(*) FROM t'", 0, &["1000"])?;
        release.expect("rqchart backup --without-leader -o out.sqlite", 0, &["lacks all rows since", "1000 rows"])?;
        if rows == 1000 {
            release.expect("rqchart backup --job", 2, &["a client's transaction is open"])?;
            let list = release.expect("rqchart backup --list", 0, &["lacks acknowledged rows"])?;
            require(list.matches("Z.sqlite").count() == 3, || list.clone())?; // two rows and a warning
            release.expect("rqchart backup --from-copy latest -o last.sqlite", 0, &["it is skipped", "is good"])?;
            release.expect(&format!("{STATUS} | grep -m 1 '^error'"), 0, &["[transaction-open]"])?;
            let change = "rqchart apply rqdb -f values.yaml --set rqlite.foreignKeys=true --allow rows-diverge --yes";
            release.expect(change, 2, &["transaction is open", "Nothing was changed"])?;
        }
        release.follow(line_after(&status, words)?)?;
        release.ok("rqchart backup --job")?;
        release.wait_until_healthy()?;
        release.expect_rows(&[rows])?;
    }
    Ok(())
}

/// A survivor that has restarted doesn't show its transaction, and has the last committed row only in its log.
pub fn recovery_in_a_transaction(release: &Release, restarts: bool) -> Outcome {
    release.ok("rqchart status --rows")?; // each node takes a snapshot
    release.execute("INSERT INTO t (content) VALUES (0)")?;
    leave_transaction_open(release)?;
    release.expect(STATUS, 1, &["[transaction-open]"])?;
    release.lose_disks(&[1, 2])?;
    if restarts {
        release.ok("kubectl delete pod rqdb-0")?;
    }
    release.wait_for(STATUS, 1, &["[disks-lost]"])?;
    let refusal = release.expect("rqchart recover --yes", 2, &["ends inside a client's transaction"])?;
    // While a pod starts on its new volume, nothing shows that this is empty.
    release.wait_for(STATUS, 1, &["[disks-lost]"])?;
    release.follow(line_after(&refusal, "are lost: ")?)?;
    release.wait_until_healthy()?;
    release.expect_rows(&[1001])
}

pub fn endless_write(release: &Release) -> Outcome {
    let (mut client, write) = (release.client()?, format!("{ENDLESS} INSERT INTO t SELECT i, i FROM n WHERE i < 0"));
    client.timeout = Duration::from_secs(5);
    // The write gets no answer, so only the status shows that it has arrived.
    let status = eventually(SETTLING, || {
        _ = client.execute(client.service()?, &write);
        release.expect(STATUS, 1, &["error[busy]", "A restart won't end a write"])
    })?;
    let advice = line_after(&status, "from before it: ")?.replace(&format!(" -n {}", release.namespace), "");
    let recipe = documented("repairs.md", "## A write never ends", "sh").remove(0);
    require(advice == recipe.trim().replace("\n  ", " "), || format!("{advice}\n{recipe}"))?;
    release.answer_yes(&recipe)?;
    release.wait_until_healthy()?;
    release.expect_rows(&[1000])
}

pub fn overload(release: &Release) -> Outcome {
    let has_no_warning = || {
        let status = release.wait_for_output(STATUS, 0, &["is healthy"])?;
        require(!status.contains("cpu-throttled") && !status.contains("elections-repeated"), || status)
    };
    has_no_warning()?;
    let (client, query) = (release.client()?, format!("{ENDLESS} SELECT count(*) FROM n"));
    let service = client.service()?;
    let read = || _ = client.send(service, "/db/query?db_timeout=2s", &query);
    let status = repeat_during([read; 8], Duration::from_millis(100), || {
        release.wait_for_output(&format!("{STATUS} || :"), 0, &["warning[cpu-throttled]", "limit of 250m"])
    })?;
    // These restarts bring elections, too.
    release.follow(line_after(&status, "or remove it\n  next: ")?)?;
    has_no_warning()?;
    let step_down = "kubectl exec rqdb-0 -- wget -q -O - --post-data '' 'http://127.0.0.1:4001/leader?wait' || :";
    release.wait_for(&format!("{step_down}; {STATUS}"), 0, &["warning[elections-repeated]", "heartbeatTimeout"])
}
