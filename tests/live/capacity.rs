//! Compares the model of capacity with rqlited, on volumes that enforce their size.

use rqchart_core::internal::capacity::{Resource, gibibytes};
use rqchart_tests::advice::{line_from, way_on};
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::checks::require;
use serde_json::{Value, json};

use crate::others::growing_class;
use crate::release::{Release, setting};
use crate::stores::{serve_s3, upload};

const PATIENTLY: &str = "--yes --timeout 20m";
const VOLUME: Resource = Resource::Volume { has_backup: false };
/// With this, a row takes 25 pages.
const ROW_BYTES: u64 = 102_000;

/// Replaces the release by an empty one with such volumes.
fn reinstall(release: &Release, size: &str, more: &str) -> Outcome {
    let class = growing_class().map_err(Failure::new)?;
    release.ok("kubectl delete statefulset rqdb --cascade=foreground; kubectl delete pvc data-rqdb-0")?;
    release.ok("rqchart delete rqdb --yes")?;
    let settings =
        format!("auth.openTo=all,formation=parallel,storage.storageClassName={class},storage.size={size}{more}");
    release.expect(&format!("rqchart apply rqdb {PATIENTLY} --set {settings}"), 0, &["may grow to"]).map(drop)
}

/// Writes `big.sqlite`, whose rows don't compress, and returns their number.
fn make_backup(release: &Release, bytes: u64) -> Outcome<u64> {
    let rows = bytes / (25 * 4096);
    release.ok(&format!(
        "rm -f *.sqlite; sqlite3 big.sqlite 'CREATE TABLE t (id INTEGER PRIMARY KEY, content); CREATE TABLE big (content);
         INSERT INTO big SELECT randomblob({ROW_BYTES}) FROM generate_series(1, {rows}); INSERT INTO t SELECT rowid, 0 FROM big'"
    ))?;
    Ok(rows)
}

fn size_that_fits(release: &Release) -> Outcome<u64> {
    let status: Value = release.ok("rqchart status -o json 2>/dev/null")?.parse()?;
    status["maxDatabaseBytes"].as_u64().ok_or_else(|| Failure::new(status))
}

/// Runs the first `rqchart apply` that a text has after some words.
fn apply_as_advised(release: &Release, text: &str, after: &str) -> Outcome<String> {
    let (_, rest) = text.split_once(after).ok_or_else(|| Failure::new(text))?;
    release.follow(&format!("{} {PATIENTLY}", line_from(rest, "rqchart apply")?))
}

/// `RQCHART_MEGABYTES` sets the size of the database. The volumes then follow from it.
pub fn survives_with_the_size_that_fits(release: &Release, size: &str) -> Outcome {
    let wanted = setting("RQCHART_MEGABYTES", 0) * 1_000_000;
    let size = if wanted > 0 { gibibytes(VOLUME.size_for(wanted)) } else { size.to_owned() };
    reinstall(release, &size, ",backup.scheduled.schedule='0 0 29 2 *',backup.scheduled.keep=1")?;
    let rows = make_backup(release, if wanted > 0 { wanted } else { size_that_fits(release)? })?;
    let step = |command: &str| {
        eprintln!("{size}: {command}");
        release.ok(&format!("rqchart {command}; rm -f rqdb-*.sqlite"))?;
        release.wait_until_healthy()?;
        release.expect_rows(&[rows])
    };
    step(&format!("restore --from big.sqlite {PATIENTLY}"))?;
    release.expect("rqchart status", 0, &["warning[database-large]"])?;
    // No write comes between these, so that the snapshots pile up.
    release.lose_disks(&[1])?;
    release.wait_until_healthy()?;
    release.lose_disks(&[1, 2])?;
    release.wait_for("rqchart status", 1, &["disks-lost"])?;
    step(&format!("recover {PATIENTLY}"))?;
    step("shell -c VACUUM --timeout 20m")?;
    step(&format!("apply rqdb --reuse-values --set replicas=4 {PATIENTLY}"))?;
    step("backup --job --timeout 20m")?;
    // A restore compares each pod with its backup.
    step(&format!("restore --from-copy latest {PATIENTLY}"))?;
    let equal = release
        .ok("rqchart backup -o end.sqlite >/dev/null 2>&1; sqlite3 end.sqlite \"ATTACH 'big.sqlite' AS first;
         SELECT count(*) FROM big a JOIN first.big b ON a.rowid = b.rowid AND a.content = b.content\"; rm *.sqlite")?;
    require(equal.trim() == rows.to_string(), || format!("{equal} of {rows} rows are unchanged"))
}

pub fn twice_the_size_needs_larger_volumes(release: &Release) -> Outcome {
    reinstall(release, "400Mi", "")?;
    let rows = make_backup(release, 2 * size_that_fits(release)?)?;
    let [restore, recover] = ["restore --from big.sqlite", "recover"].map(|it| format!("rqchart {it} {PATIENTLY}"));
    release.ok(&restore)?;
    release.expect("rqchart shell -c VACUUM", 2, &["a VACUUM needs", "storage.size=1Gi"])?;
    release.expect(&restore, 2, &["this backup needs", "storage.size=1Gi"])?;
    let reader = "readers.replicas=1,readers.storage.ephemeral=true,readers.storage.size=100Mi";
    release.expect(&format!("rqchart apply rqdb --reuse-values --yes --set {reader}"), 1, &["no-room", "to 1Gi"])?;
    release.lose_disks(&[1, 2])?;
    release.wait_for("rqchart status", 1, &["disks-lost"])?;
    apply_as_advised(release, &release.expect(&recover, 2, &["the recovery needs"])?, "Enlarge")?;
    release.ok(&recover)?;
    release.expect_rows(&[rows])
}

/// Another file takes the room after the check, so that both repairs stop half way.
pub fn recovery_without_room_for_its_trial(release: &Release) -> Outcome {
    reinstall(release, "400Mi", "")?;
    let rows = make_backup(release, 1_000_000)?;
    release.ok("rqchart restore --from big.sqlite --yes")?;
    release.execute("BEGIN; UPDATE t SET content = 1; COMMIT")?;
    release.lose_disks(&[1, 2])?;
    release.ok("kubectl exec rqdb-0 -- fallocate -l 150M /rqlite/file/data/ballast")?;
    // A crash takes no snapshot, so the write is only in the log.
    release.ok("kubectl exec rqdb-0 -- killall -ABRT rqlited || :")?;
    release.ok("kubectl wait pod/rqdb-0 --for=jsonpath='{.status.containerStatuses[0].restartCount}'=1")?;
    release.wait_for("rqchart status", 1, &["[disks-lost]"])?;
    let refusal = release.wait_for_output("rqchart recover --yes", 2, &["[log-not-checked]"])?;
    release.wait_for("rqchart status", 1, &["[disks-lost]"])?;
    release.expect(way_on(&refusal)?, 0, &["has no room"])?;
    release.wait_until_healthy()?;
    release.expect_rows(&[rows])
}

pub fn volumes_grow_during_a_repair(release: &Release) -> Outcome {
    reinstall(release, "400Mi", "")?;
    let rows = make_backup(release, 40_000_000)?;
    let fill = |name: &str| {
        let size = "$(($(stat -f -c %a*%S /rqlite/file) - 20000000))";
        release.ok(&format!("kubectl exec rqdb-0 -- sh -c 'fallocate -l {size} /rqlite/file/{name}'"))
    };
    let restore = "restore --from big.sqlite --yes";
    release.kill_at(restore, "Loading")?;
    // As if the kill had come a moment later, when the load has begun.
    release.ok(
        "kubectl annotate --overwrite statefulset rqdb rqchart/replicas-before-restore=3; kubectl delete lease --all",
    )?;
    fill("first")?;
    apply_as_advised(release, &release.expect(&format!("rqchart {restore}"), 2, &["this backup needs"])?, "Enlarge")?;
    release.expect("kubectl get statefulset rqdb", 0, &["1/1"])?;
    release.ok(&format!("rqchart {restore}"))?;
    release.expect("rqchart status | grep claims-too-small", 1, &[])?;

    release.lose_disks(&[1, 2])?;
    release.wait_for("rqchart status", 1, &["disks-lost"])?;
    fill("second")?;
    let peers = r#"[{"id":"rqdb-0","address":"rqdb-0.rqdb-headless.'$NAMESPACE'.svc.cluster.local:4002"}]"#;
    release.ok(&format!(
        "kubectl annotate statefulset rqdb rqchart/recovering=rqdb-0
         kubectl exec rqdb-0 -- sh -c 'cd /rqlite/file/data; mkdir -p raft; echo \"$0\" >raft/peers.json' '{peers}'
         kubectl delete pod rqdb-0"
    ))?;
    apply_as_advised(
        release,
        &release.wait_for_output("rqchart status", 1, &["its disk is full"])?,
        "disk-nearly-full",
    )?;
    release.ok(&format!("rqchart recover {PATIENTLY}"))?;
    release.expect_rows(&[rows])
}

/// The release uploads to the object that it starts from, and pod 0 is killed twice during its start.
pub fn starts_from_a_large_backup(release: &Release) -> Outcome {
    let s3 = serve_s3(release)?;
    let backup = json!({ "automatic": { "s3": s3, "interval": "5s", "compress": false } });
    std::fs::write(release.path("start.yaml"), json!({ "restore": { "s3": s3 }, "backup": backup }).to_string())?;
    let rows = make_backup(release, setting("RQCHART_MEGABYTES", 300) * 1_000_000)?;
    release.ok("rqchart delete rqdb --yes --delete-volumes")?;
    upload(release, "big.sqlite", "copies/db.sqlite")?;
    release.ok("rqchart template rqdb -n $NAMESPACE -f values.yaml -f start.yaml | kubectl apply -f -")?;
    for step in ["downloading the backup", "restore: loading"] {
        release.wait_for("kubectl logs rqdb-0", 0, &[step])?;
        release.ok("kubectl delete pod rqdb-0 --now")?;
    }
    release.wait_until_healthy()?;
    release.expect_rows(&[rows])?;
    release.execute("INSERT INTO t DEFAULT VALUES")?;
    let count = "kubectl exec store -- sh -c 'cat /store/copies/db.sqlite; sleep 2' >upload.sqlite
        sqlite3 upload.sqlite 'SELECT (SELECT count(*) FROM big), count(*) FROM t'";
    release.wait_for(count, 0, &[&format!("{rows}|{}", rows + 1)])
}

/// After a restart, rqlited copies the database for an upload again and again, and holds the lock that a load needs.
pub fn restores_between_uploads(release: &Release) -> Outcome {
    let automatic = json!({ "s3": serve_s3(release)?, "interval": "100ms" });
    std::fs::write(release.path("backup.yaml"), json!({ "backup": { "automatic": automatic } }).to_string())?;
    let rows = make_backup(release, 100_000_000)?;
    release.ok(&format!("rqchart restore --from big.sqlite {PATIENTLY}"))?;
    release.execute("INSERT INTO t DEFAULT VALUES")?;
    release.ok(&format!("rqchart apply rqdb -f values.yaml -f backup.yaml {PATIENTLY}"))?;
    release.wait_for("kubectl logs rqdb-0", 0, &["completed auto upload"])?;
    release.ok("kubectl delete pod rqdb-0")?;
    release.wait_until_healthy()?;
    let loads = release.ok(&format!("rqchart restore --from big.sqlite {PATIENTLY}"))?.matches("Loading ").count();
    eprintln!("the restore between uploads took {loads} loads");
    // A load can get the lock between two copies. After one that didn't, an upload must end the copying.
    if loads > 1 {
        release.wait_for("kubectl logs rqdb-0", 0, &["completed auto upload"])?;
    }
    release.expect_rows(&[rows])
}

/// By default, the liveness probe stops rqlited about when the pod would leave the Service. Here it waits longer.
pub const DEADLOCK: &str =
    "{replicas: 1, livenessProbe: {failureThreshold: 7}, rqlite: {database: {maxReadOnlyConnections: 1}}}";

/// Requests for the status pile up behind a long write, and then wait for each other's connections.
pub fn deadlock(release: &Release) -> Outcome {
    let in_pod = |lines: &str| format!("kubectl exec rqdb-0 -- sh -c '. /etc/rqlite/env.sh; {lines}' /etc/rqlite/sh");
    let long_write = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 20000000) \
                      UPDATE t SET content = (SELECT count(*) FROM n) WHERE id = 1";
    for _ in 0..8 {
        std::thread::scope(|scope| {
            scope.spawn(|| release.run(&in_pod("for i in $(seq 40); do ask $here status 1 & sleep 0.1; done; wait")));
            // The deadlock can begin before the write.
            _ = release.execute(long_write);
        });
        if release.run(&in_pod("ask $here status 5")).0 != 0 {
            break;
        }
    }
    // The pod leaves the Service while the deadlocked rqlited still answers, and not only because it is stopped.
    let state = "kubectl get pod rqdb-0 -o jsonpath='ready={.status.containerStatuses[0].ready}'";
    let is_deadlocked = in_pod(r#"is_deadlocked "$(goroutines "$here" 1)""#);
    release.wait_for(&format!("{state}; {is_deadlocked}"), 0, &["ready=false"])?;
    release.wait_for("kubectl get events", 0, &["rqlited is deadlocked"])?;
    release.wait_for("rqchart status", 1, &["error[deadlock]"])?;
    // The new rqlited is Ready while it replays the long write. Requests for its status could deadlock it again meanwhile.
    release.wait_for(state, 0, &["ready=true"])?;
    release.execute("UPDATE t SET content = 0 WHERE id = 1")?;
    release.wait_for("rqchart status -o json", 0, &[r#""restarts": 1"#])?;
    apply_as_advised(release, &release.expect("rqchart status", 0, &["warning[deadlock]"])?, "[deadlock]")?;
    release.execute("INSERT INTO t DEFAULT VALUES")?;
    release.expect_rows(&[1001])
}

/// The same 10 MB are written again and again, in pieces of 100 kB.
pub fn the_log_is_shortened_in_time(release: &Release) -> Outcome {
    reinstall(release, "400Mi", ",replicas=1")?;
    release.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, content)")?;
    let client = release.client()?;
    let service = client.service()?;
    let write = |count: u32| {
        (0..count).try_for_each(|number| {
            std::thread::sleep(std::time::Duration::from_millis(30));
            let statement = format!("REPLACE INTO t VALUES ({}, randomblob(100000))", number % 100);
            client.send(service, "/db/execute", &statement).map(drop)
        })
    };
    write(500)?;
    apply_as_advised(release, &release.expect("rqchart status", 0, &["snapshotThreshold=256"])?, "raft-log-large")?;
    write(3000)?;
    release.expect("rqchart status -o json", 0, &[r#""restarts": 0"#]).map(drop)
}
