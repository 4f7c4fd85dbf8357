//! What applications and other people's clusters do to a release: deep SQL, their own files, a proxy, a transaction left open.

use std::fs;

use rqchart_tests::drill::Outcome;
use rqchart_tests::version;
use rqchart_tests::workload::checks::require;
use serde_json::json;

use crate::release::Release;

pub const WITH_A_VARIABLE: &str =
    "{extraEnv: [{name: MINE, value: stays}, {name: RQCHART_THREAD_STACKS, value: small}]}";
pub const BEHIND_A_PROXY: &str = "{replicas: 1, resources: {limits: {memory: 64Mi}, requests: {memory: 64Mi}},
    patches: [{kind: StatefulSet, json: [{op: add, path: /spec/template/spec/containers/0, value: {
        name: proxy, image: '@IMAGE@', command: [sh, -c, 'trap exit TERM; sleep 9999 & wait'],
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}}]}]}";
/// While stacks are small, a wrapper also shrinks that of the main thread. Otherwise a pod would survive a deep write whenever Go
/// happens to run it on that thread.
pub const SMALL_STACKS: &str = r##"{readers: {replicas: 1},
    extraEnv: [{name: RQCHART_THREAD_STACKS, value: small}, {name: PATH, value: '/wrap/$(RQCHART_THREAD_STACKS):/usr/bin:/bin'}],
    extraVolumes: [{name: wrapper, configMap: {name: wrapper, defaultMode: 365}}],
    extraVolumeMounts: [{name: wrapper, mountPath: /wrap/small}],
    extraObjects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: wrapper},
        data: {rqlited: "#!/bin/sh\nulimit -s 128 && exec /bin/rqlited \"$@\"\n"}}]}"##;
pub const UNSCHEDULABLE_JOB: &str =
    "{replicas: 1, backup: {scheduled: {schedule: '0 0 29 2 *', activeDeadlineSeconds: 60,
    resources: {requests: {cpu: '999'}}}}}";
pub const ONE_SMALL_DISK: &str =
    "{replicas: 1, storage: {ephemeral: true}, patches: [{kind: StatefulSet, merge: {spec: {template: {spec: {
    volumes: [{name: data, emptyDir: {medium: Memory, sizeLimit: 100Mi}}]}}}}}]}";

const APPLY: &str = "rqchart apply rqdb -f values.yaml --yes";

fn select_of(terms: u32) -> String {
    (0..terms).map(|term| format!("SELECT NULL, {term}")).collect::<Vec<_>>().join(" UNION ALL ")
}

/// Sends a statement until rqlited dies of it. On its main thread, it survives.
fn crash(release: &Release, path: &str, statement: &str) -> Outcome {
    let client = release.client()?;
    let service = client.service()?;
    let has_crashed = (0..50).any(|_| client.send(service, path, statement).is_err());
    require(has_crashed, || "deep SQL doesn't crash this rqlited. Is it linked against musl?".to_owned())
}

fn enlarge_stacks(release: &Release, command: &str) -> Outcome {
    release.follow(command)?;
    release.wait_until_healthy()?;
    deep_sql_works(release)
}

pub fn deep_sql_works(release: &Release) -> Outcome {
    release.execute("DELETE FROM t WHERE id > 1000")?;
    fs::write(release.path("deep.sql"), format!("INSERT INTO t {};", select_of(500)).repeat(4))?;
    release.ok("rqchart shell --strict -f deep.sql")?;
    release.expect_rows(&[3000])?;
    release.expect("rqchart status | grep stack-overflow", 1, &[]).map(drop)
}

/// The write is in the Raft log, so it crashes the pods at each start.
pub fn deep_write(release: &Release) -> Outcome {
    release.ok(APPLY)?;
    let insert = format!("INSERT INTO t {}", select_of(300));
    release.expect(&format!("rqchart shell --strict -c '{insert}'"), 2, &["can crash rqlited"])?;
    release.expect("kubectl exec rqdb-0 -- grep stack /proc/1/limits", 0, &["131072"])?;
    crash(release, "/db/execute", &insert)?;
    release.wait_for("rqchart status", 1, &["error[stack-overflow]", "[quorum-lost]"])?;
    enlarge_stacks(release, &release.wait_for_advice("stack-overflow", false)?)
}

/// A read ends a pod only once. kubectl has installed this release.
pub fn deep_read(release: &Release) -> Outcome {
    crash(release, "/db/query", &select_of(300))?;
    enlarge_stacks(release, &release.wait_for_advice("stack-overflow", true)?)?;
    release.expect("kubectl exec rqdb-0 -- sh -c 'echo $MINE'", 0, &["stays"]).map(drop)
}

pub fn out_of_memory_behind_a_proxy(release: &Release) -> Outcome {
    release.ok(APPLY)?;
    let client = release.client()?;
    _ = client.send(client.service()?, "/db/query?level=strong", "SELECT hex(zeroblob(40000)) FROM t");
    release.wait_for("rqchart status", 1, &["[out-of-memory]", "CrashLoopBackOff"])?;
    release.follow(&release.wait_for_advice("out-of-memory", false)?)?;
    release.expect_rows(&[1000])
}

pub fn backup_pod_without_a_node(release: &Release) -> Outcome {
    release.expect("rqchart backup --job", 2, &["has failed"])?;
    let screen = release.expect("rqchart status", 1, &["[backup-failed]", "FailedScheduling", "Insufficient cpu"])?;
    require(!screen.contains("activeDeadlineSeconds"), || screen.clone())
}

/// The store accepts the connection, and never answers.
pub fn slow_download(release: &Release) -> Outcome {
    let store = json!({
        "name": "store", "image": version::image(),
        "command": ["sh", "-c", "trap exit TERM; sleep 9999 | nc -l -p 9000 >/dev/null & wait"],
        "securityContext": { "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } },
    });
    let s3 = json!({
        "bucket": "copies", "path": "db", "endpoint": "http://127.0.0.1:9000", "forcePathStyle": true,
        "credentialsSecret": { "name": "keys" },
    });
    fs::write(release.path("start.yaml"), json!({ "restore": { "s3": s3 }, "extraContainers": [store] }).to_string())?;
    release.ok("rqchart delete rqdb --yes --delete-volumes
        kubectl create secret generic keys --from-literal access-key-id=a --from-literal secret-access-key=b
        rqchart template rqdb -n $NAMESPACE -f values.yaml -f start.yaml | kubectl apply -f -")?;
    release.wait_for("rqchart status", 1, &["[downloading]: rqdb-0 is downloading the backup"])
}

/// The next container frees the room, and takes long to fill it again, as in a recovery. A line before the start script does that.
pub fn full_disk_before_this_start(release: &Release) -> Outcome {
    let script = release.ok(r"kubectl get configmap rqdb-scripts -o jsonpath='{.data.start\.sh}'")?;
    let slow = format!(
        "! rm /rqlite/file/filler 2>/dev/null || {{ echo slow start; trap exit TERM; sleep 9999 & wait; }}\n{script}"
    );
    fs::write(release.path("slow.json"), json!({ "data": { "start.sh": slow } }).to_string())?;
    release.ok("kubectl patch configmap rqdb-scripts --patch-file slow.json; kubectl delete pod rqdb-0")?;
    release.wait_until_healthy()?;
    release.ok("kubectl exec rqdb-0 -- sh -c 'cat /dev/zero >/rqlite/file/filler' || :")?;
    release.wait_for("kubectl logs rqdb-0", 0, &["slow start"])?;
    release.wait_for("rqchart status", 1, &["rqdb-0 has stopped because its disk is full"])
}

pub fn file_of_an_application(release: &Release) -> Outcome {
    release.ok(
        r#"sqlite3 app.sqlite "CREATE TABLE t (id INTEGER PRIMARY KEY, content COLLATE nocase UNIQUE); INSERT INTO t VALUES (1, 'a');
            CREATE VIRTUAL TABLE words USING fts4(a, tokenize=porter); INSERT INTO words VALUES ('a'); CREATE VIEW v AS SELECT auth_enabled();
            CREATE VIRTUAL TABLE texts USING fts5(a, tokenize=porter); INSERT INTO texts VALUES ('a'); CREATE TABLE u (a CHECK (abs(a)));
            PRAGMA writable_schema = ON;
            UPDATE sqlite_schema SET sql = replace(replace(replace(sql, 'nocase', 'french'), 'porter', 'stem'), 'abs', 'rhyme')""#,
    )?;
    let texts = [
        "needs an extension",
        "collation french is needed for t, but neither",
        "tokenizer stem is needed for texts, words",
        "function rhyme is needed for u",
    ];
    let output = release.expect("rqchart restore --from app.sqlite --yes", 0, &texts)?;
    // Only the release knows that it has this function.
    require(!output.contains("auth_enabled"), || output.clone())
}

pub fn failures_in_a_pipe(release: &Release) -> Outcome {
    let pipe =
        r"printf 'BEGIN;\nDELETE FROM t WHERE id > 10;\nINSERT INTO t VALUES (1, 1);\nCOMMIT;\n' | rqchart shell";
    for flag in ["", "--bail"] {
        release.expect(&format!("{pipe} {flag}"), 1, &["UNIQUE", "is undone", "stopped at its first failure"])?;
        release.expect_rows(&[1000])?;
    }
    release.expect(r"printf '.typo\nDELETE FROM t\n' | rqchart shell", 1, &["unknown command"])?;
    let random = "rqchart shell -c 'DELETE FROM t WHERE id > 10; CREATE TABLE card (code DEFAULT (random()))'";
    release.expect(random, 2, &["[random-values]", "card.code", "(random()))' --allow random-values"])?;
    release.expect_rows(&[1000])?;
    release.expect(&format!("{random} --allow random-values"), 0, &["warning"])?;
    release.expect_rows(&[10])?;
    release.expect("rqchart shell -c 'INSERT INTO t VALUES (0, randomblob(100000000))'", 2, &["randomblob"]).map(drop)
}

pub fn transaction_of_another_client(release: &Release) -> Outcome {
    for (end, rows) in [("ROLLBACK", 1000), ("COMMIT", 10)] {
        release.execute("BEGIN; DELETE FROM t WHERE id > 10")?;
        let warning = "another client has left a transaction open";
        release.expect(r"printf 'BEGIN\nDELETE FROM t\nCOMMIT\n' | rqchart shell", 1, &[warning, "is undone"])?;
        release.expect("rqchart shell --strict -c 'DELETE FROM t'", 2, &[warning])?;
        release.ok(&format!("rqchart shell rqdb -n $NAMESPACE -c {end}"))?;
        release.expect_rows(&[rows])?;
    }
    release.expect("rqchart shell -c COMMIT", 1, &["no transaction is active"]).map(drop)
}
