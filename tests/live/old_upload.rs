//! A cluster keeps an upload of `backup.automatic` that it may not have started from.

use std::fs;

use rqchart_tests::advice::line_after;
use rqchart_tests::drill::Outcome;
use rqchart_tests::version;
use rqchart_tests::workload::checks::require;
use rqchart_tests::workload::store::S3;
use serde_json::{Value, json};

use crate::release::Release;
use crate::stores::serve;

/// The key ends with a line break, as in many Secrets.
const KEYS: &str = "echo test-secret >key; kubectl create secret generic keys --from-literal access-key-id=test-access --from-file secret-access-key=key";
const FROM_GIT: &str = "rqchart template rqdb -n $NAMESPACE -f values.yaml -f backup.yaml | kubectl apply -f -";
const APPLY: &str = "rqchart apply rqdb -f values.yaml -f backup.yaml --yes";
const DELETE: &str = "rqchart delete rqdb --delete-volumes --yes";

/// Runs the commands that `status` prints for a kept upload. They end the warning.
pub fn load_as_printed(release: &Release) -> Outcome {
    let status = release.wait_for_output("rqchart status", 0, &["[upload-kept]"])?;
    release.follow(line_after(&status, "by its rows: ")?)?;
    let status = release.ok("rqchart status")?;
    require(!status.contains("[upload-"), || status.clone())
}

/// Starts a store in a namespace that outlives the release's, and writes `backup.yaml`. Returns the store and its bucket.
fn prepare(release: &Release) -> Outcome<(Release, Value)> {
    let store = Release::new(&format!("{}-store", release.namespace), "{}", false)?;
    serve(&store, S3)?;
    let endpoint = format!("http://store.{}:9000", store.namespace);
    let bucket = json!({ "bucket": "copies", "endpoint": endpoint, "forcePathStyle": true, "credentialsSecret": { "name": "keys" } });
    let mut upload = bucket.clone();
    upload["path"] = json!("db.sqlite.gz");
    let backup = json!({ "automatic": { "s3": upload, "interval": "2s" }, "scheduled": { "schedule": "0 0 29 2 *", "s3": bucket } });
    fs::write(release.path("backup.yaml"), json!({ "backup": backup }).to_string())?;
    release.ok(KEYS)?;
    Ok((store, upload))
}

/// Waits until an object has so many rows.
fn expect_upload(store: &Release, name: &str, rows: u32) -> Outcome {
    let count = "sqlite3 upload.sqlite \"SELECT 'rows=' || count(*) || '.' FROM t\"";
    let fetch = format!("kubectl exec store -- sh -c 'gunzip </store/copies/{name}' >upload.sqlite; {count}");
    store.wait_for(&fetch, 0, &[&format!("rows={rows}.")])
}

/// Returns the name of the upload that `status` says was kept.
fn kept_name(release: &Release) -> Outcome<String> {
    let name = "rqchart status | grep -o 'db.sqlite.gz.kept-[0-9a-f]*'";
    Ok(release.wait_for_output(name, 0, &[])?.trim().to_owned())
}

/// The namespace is lost twice, and the same manifests are applied again. The first time, pod 0 is killed while it keeps the upload.
pub fn after_a_lost_namespace(release: &Release) -> Outcome {
    let (store, _) = prepare(release)?;
    release.ok(&format!("{FROM_GIT}; kubectl rollout status statefulset rqdb --timeout=5m"))?;
    expect_upload(&store, "db.sqlite.gz", 1000)?;
    let lose = format!(
        "kubectl delete namespace $NAMESPACE --timeout 5m; kubectl create namespace $NAMESPACE; {KEYS}; {FROM_GIT}"
    );
    release.ok(&lose)?;
    release.ok("timeout 240 sh -c \"until kubectl logs rqdb-0 | grep -q 'start.sh: keeping'; do sleep 0.2; done\"")?;
    release.ok("kubectl delete pod rqdb-0 --now")?;
    release.wait_until_healthy()?;
    let first = kept_name(release)?;
    release.execute("CREATE TABLE t AS SELECT 1 AS id, 1 AS content")?;
    expect_upload(&store, "db.sqlite.gz", 1)?;
    release.ok("kubectl delete pod rqdb-0")?;
    load_as_printed(release)?;
    release.expect_rows(&[1000])?;

    release.execute("DELETE FROM t WHERE id > 7")?;
    expect_upload(&store, "db.sqlite.gz", 7)?;
    release.ok(&lose)?;
    release.wait_until_healthy()?;
    expect_upload(&store, &kept_name(release)?, 7)?;
    expect_upload(&store, &first, 1000)
}

/// The cluster starts from a scheduled backup, from another object, from the upload itself, and with keys that don't work.
pub fn with_another_backup(release: &Release) -> Outcome {
    let (store, mut object) = prepare(release)?;
    release.ok(APPLY)?;
    release.execute("DELETE FROM t WHERE id > 7")?;
    release.ok("rqchart backup --job")?;
    release.execute("INSERT INTO t VALUES (8, 8)")?;
    expect_upload(&store, "db.sqlite.gz", 8)?;
    release.ok(&format!("{DELETE}; {APPLY} --from-copy latest"))?;
    expect_upload(&store, "db.sqlite.gz", 7)?;
    let kept = kept_name(release)?;
    expect_upload(&store, &kept, 8)?;

    let start_from = |object: &Value| {
        fs::write(release.path("restore.yaml"), json!({ "restore": { "s3": object } }).to_string())?;
        release.ok(&format!("{DELETE}; {APPLY} -f restore.yaml; rqchart status"))
    };
    let output = start_from(&object)?;
    require(!output.contains("[upload-"), || output.clone())?;
    object["path"] = json!(kept);
    start_from(&object)?;
    release.expect_rows(&[8])?;
    release.execute("UPDATE t SET content = 1")?; // rqlited skips an upload with the log index of the last one
    expect_upload(&store, "db.sqlite.gz", 8)?;
    expect_upload(&store, &kept_name(release)?, 7)?;

    release.ok(&format!("{DELETE}; kubectl delete secret keys; {}; {APPLY}", KEYS.replace("test-secret", "wrong")))?;
    let status = release.wait_for_output("rqchart status", 1, &["error[uploads-held]", "SignatureDoesNotMatch"])?;
    release.follow(line_after(&status, "overwrite it: ")?)?;
    release.ok("rqchart status >out || :; ! grep uploads-held out").map(drop)
}

fn kept_objects(store: &Release) -> Outcome<usize> {
    Ok(store.ok("kubectl exec store -- ls /store/copies")?.matches(".kept-").count())
}

/// Runs a command in the volume of each pod, while all are stopped.
fn on_each_disk(release: &Release, command: &str) -> Outcome {
    release.ok("kubectl scale statefulset rqdb --replicas 0; kubectl wait pod -l app.kubernetes.io/component=database --for=delete --timeout 5m")?;
    for ordinal in 0..3 {
        let container = json!({
            "name": "disk", "image": version::image(), "command": ["sh", "-ec", format!("cd /disk; {command}")],
            "volumeMounts": [{ "name": "disk", "mountPath": "/disk" }],
            "securityContext": { "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } },
        });
        let spec = json!({
            "restartPolicy": "Never", "containers": [container],
            "volumes": [{ "name": "disk", "persistentVolumeClaim": { "claimName": format!("data-rqdb-{ordinal}") } }],
            "securityContext": { "runAsNonRoot": true, "runAsUser": 10050, "runAsGroup": 10050, "seccompProfile": { "type": "RuntimeDefault" } },
        });
        release.namespace.send(
            "create",
            &[json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "disk" }, "spec": spec })],
        )?;
        release.ok(
            "kubectl wait pod/disk '--for=jsonpath={.status.phase}=Succeeded' --timeout 3m; kubectl delete pod disk",
        )?;
    }
    release
        .ok("kubectl scale statefulset rqdb --replicas 3; kubectl rollout status statefulset rqdb --timeout 5m")
        .map(drop)
}

/// All volumes return from an older snapshot while the store is down. The last pod starts after the election, and then leads.
pub fn after_older_disks(release: &Release) -> Outcome {
    let (store, _) = prepare(release)?;
    release.ok(APPLY)?;
    expect_upload(&store, "db.sqlite.gz", 1000)?;
    release.ok("kubectl rollout restart statefulset rqdb; kubectl rollout status statefulset rqdb --timeout 5m")?;
    release.execute("DELETE FROM t WHERE id > 10")?;
    expect_upload(&store, "db.sqlite.gz", 10)?;
    require(kept_objects(&store)? == 0, || "a rolling restart has kept an upload".to_owned())?;
    on_each_disk(release, "cp -a data monday")?;
    // rqlited skips its first upload if the object has its log index, so the two histories need different lengths.
    (0..10).try_for_each(|_| release.execute("UPDATE t SET content = content + 1"))?;
    release.execute("INSERT INTO t SELECT id + 10, 0 FROM t")?;
    expect_upload(&store, "db.sqlite.gz", 20)?;

    store.ok("kubectl set selector service store app=none")?;
    on_each_disk(release, "rm -r data; mv monday data")?;
    release.execute("DELETE FROM t WHERE id > 7")?;
    let has_sign = "kubectl exec rqdb-2 -- test -e /rqlite/file/data/extensions/rqchart-uploads-held";
    release.wait_for("rqchart status", 1, &["error[uploads-held]", "cannot be read"])?;
    release.ok(has_sign)?;
    store.ok("kubectl set selector service store app=store")?;
    expect_upload(&store, "db.sqlite.gz", 7)?;
    expect_upload(
        &store,
        store.ok("kubectl exec store -- sh -c 'cd /store/copies; ls -t *.kept-*' | head -n 1")?.trim(),
        20,
    )?;
    release.wait_for(has_sign, 1, &[])?;
    let status = release.ok("rqchart status")?;
    require(!status.contains("[upload"), || status.clone())
}

/// The store has a damaged upload with the index at which the pod starts again, so rqlited would skip the next one.
pub fn follows_a_repair(release: &Release) -> Outcome {
    let (store, _) = prepare(release)?;
    release.ok(APPLY)?;
    release.execute("CREATE TABLE p (code UNIQUE)")?;
    release.execute("INSERT INTO p VALUES ('CODE-1')")?;
    let check = "kubectl exec store -- sh -c 'gunzip </store/copies/db.sqlite.gz' >upload.sqlite
        sqlite3 upload.sqlite 'SELECT * FROM p' 'PRAGMA integrity_check'";
    store.wait_for(check, 0, &["CODE-1\nok"])?;
    let last = "$(($(wc -c <db.sqlite) - 1))"; // the end of the only entry of the index
    release.ok(&crate::damage::in_pod(0, &format!("printf 2 | dd of=db.sqlite bs=1 seek={last} conv=notrunc")))?;
    release.execute("INSERT INTO t VALUES (NULL, 0)")?;
    store.wait_for(&format!("{check} | grep missing || :"), 0, &["missing from index"])?;
    release.expect("rqchart recover --yes", 0, &["REINDEX"])?;
    store.wait_for(check, 0, &["CODE-1\nok"])
}
