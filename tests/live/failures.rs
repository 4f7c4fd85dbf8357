//! Backups that break: `apply` and `status` name the cause, no good copy is lost, and no Secret is shown.

use std::fs;

use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::checks::require;
use rqchart_tests::workload::store::serve_with_room;
use serde_json::json;

use crate::release::Release;
use crate::stores::{serve, serve_s3};

const APPLY: &str = "rqchart apply rqdb -f values.yaml -f backup.yaml --yes";
const STATUS: &str = "rqchart status";
const RESTORE: &str = "rqchart restore --from-copy latest --yes";
/// Starts the job as its schedule would.
const JOB: &str = "kubectl create job run --from cronjob/rqdb-backup";
/// Each content of a Secret begins with this.
const MARK: &str = "canary";

fn put(release: &Release, kind: &str, name: &str, entries: &str) -> Outcome {
    let flags: String = entries.split(' ').flat_map(|entry| [" --from-literal ", entry]).collect();
    release.ok(&format!("kubectl create {kind} {name}{flags} --dry-run=client -o yaml | kubectl apply -f -")).map(drop)
}

/// Returns commands that print the status, and fail if it has some problem.
fn without(id: &str) -> String {
    format!("{STATUS} >out; cat out; ! grep {id} out")
}

fn check_no_mark(release: &Release, output: &str) -> Outcome {
    let logs = "kubectl logs -l app.kubernetes.io/instance=rqdb --all-containers --tail=-1 --ignore-errors || :";
    let all =
        release.run(&format!("{logs}; kubectl get pods,jobs,events -o yaml -l '!app'; {STATUS} -o json")).1 + output;
    all.lines()
        .find(|line| line.contains(MARK))
        .map_or(Ok(()), |line| Err(Failure::new(format!("a Secret is shown: {line}"))))
}

/// Starts the job with some commands, and waits until `status` names the cause of its failure.
fn job_fails(release: &Release, start: &str, texts: &[&str]) -> Outcome {
    release.ok(start)?;
    release.wait_for(STATUS, 1, &[&["error[backup-failed]"], texts].concat())?;
    check_no_mark(release, "")?;
    release.ok("kubectl delete job run --cascade=foreground").map(drop)
}

/// Deletes all rows, and gets them back from the last good copy.
fn check_restore(release: &Release) -> Outcome {
    release.execute("DELETE FROM t")?;
    check_no_mark(release, &release.expect(RESTORE, 0, &["Restored"])?)?;
    release.expect_rows(&[1000])
}

/// `kind` is `s3`, `sftp` or `webdav`, and `refusal` is that server's text for wrong credentials.
pub fn store(release: &Release, kind: &str, refusal: &str) -> Outcome {
    let s3 = json!({ "bucket": "copies", "folder": "new", "endpoint": "http://store:9000", "forcePathStyle": true, "credentialsSecret": { "name": "store" } });
    let options =
        if kind == "sftp" { json!({ "host": "store", "port": "9000" }) } else { json!({ "url": "http://store:9000" }) };
    let remote =
        json!({ "type": kind, "path": "copies/new", "options": options, "secretName": "store", "allowAnyHost": true });
    let (group, settings, login, keys, missing) = match kind {
        "s3" => {
            ("s3", s3, "--auth-key canaryuser,canarypass", ["access-key-id", "secret-access-key"], "s3.bucket=missing")
        }
        _ => ("remote", remote, "--user canaryuser --pass canarypass", ["user", "pass"], "remote.path=file/new"),
    };
    serve_with_room(&release.namespace, "store", &format!("{kind} {login}"), Some(2 << 20))?;
    let scheduled =
        json!({ "schedule": "0 0 29 2 *", "keep": 2, group: settings, "encryption": { "secretName": "key" } });
    let values =
        json!({ "backup": { "scheduled": scheduled }, "extraEnvFrom": [{ "configMapRef": { "name": "rclone" } }] });
    fs::write(release.path("backup.yaml"), values.to_string())?;
    let speed = |limit: &str| {
        put(
            release,
            "configmap",
            "rclone",
            &format!("RCLONE_RETRIES=1 RCLONE_LOW_LEVEL_RETRIES=1 RCLONE_BWLIMIT={limit}"),
        )
    };
    let password =
        |text: &str| put(release, "secret generic", "store", &format!("{}=canaryuser {}={text}", keys[0], keys[1]));
    speed("off")?;
    password("canarywrong")?;
    release.expect(APPLY, 1, &["Secret/key doesn't exist", "outside of the cluster", "openssl rand"])?;
    put(release, "secret generic", "key", "key=canarykey")?;
    check_no_mark(release, &release.expect(APPLY, 0, &["warning: the test backup has failed", refusal])?)?;
    release.expect(STATUS, 1, &["[backup-failed]", refusal])?;
    password("canarypass")?;
    release.ok("kubectl exec store -- touch /store/file")?;
    release.expect(
        &format!("{APPLY} --set backup.scheduled.{missing}"),
        0,
        &["the test backup has failed", "rclone says"],
    )?;
    release.expect(APPLY, 0, &["A test backup has arrived"])?;
    release.ok(&format!("{APPLY} >out 2>&1; if grep -i 'test.*backup' out; then exit 1; fi; rqchart backup --job"))?;
    release.wait_for(&without("backup-failed"), 0, &["scheduled: ", " ago"])?;

    password("canarywrong")?;
    job_fails(release, JOB, &[refusal])?;
    password("canarypass")?;
    check_restore(release)?;
    let grow = || release.execute("INSERT INTO t VALUES (0, randomblob(3000000))");
    grow()?;
    job_fails(release, JOB, &["cannot upload", "rclone says"])?;
    check_restore(release)?;
    grow()?;
    speed("20k")?;
    let kill = r#"until kubectl exec store -- find /store/copies/new -size +100 | grep -q .; do sleep 1; done
        kubectl patch job run -p '{"spec": {"activeDeadlineSeconds": 1}}'; kubectl delete pod -l job-name=run --now"#;
    job_fails(release, &format!("{JOB}\n{kill}"), &["deadline"])?;
    speed("off")?;
    check_restore(release)?;
    let select = |app: &str| release.ok(&format!("kubectl set selector service store app={app}"));
    select("none")?;
    job_fails(release, JOB, &["connection refused"])?;
    select("store")?;
    check_restore(release)?;
    release.ok("kubectl delete secret store key")?;
    release.expect(STATUS, 1, &["[backup-secret-missing]: Secret/store", "[backup-secret-missing]: Secret/key"])?;
    password("canarypass")?;
    put(release, "secret generic", "key", "key=canarykey")?;

    // An earlier version has left a copy that is cut off.
    release.ok("kubectl exec store -- sh -ec 'cd /store/copies/new; good=$(ls *.bin | head -n 1)
        head -c 900 $good >${good%-*}-$(date -u +%Y%m%dT%H%M%SZ).sqlite.gz.bin; sleep 1'")?;
    check_no_mark(release, &release.expect(RESTORE, 0, &["Trying the older backup", "Restored"])?)?;
    release.expect_rows(&[1000])
}

/// A second release starts from the claim of the first one, which is then deleted. Later the claim is deleted, too.
pub fn volume(release: &Release) -> Outcome {
    release.ok("rqchart backup --job")?;
    let second = "rqchart apply second -f values.yaml --set backup.scheduled.volume.existingClaim=rqdb-backup --yes";
    release.expect(&format!("{second} --from-copy rqdb.$NAMESPACE"), 0, &["Restored", "isn't tested yet", "--job"])?;
    release.expect("rqchart delete rqdb --delete-volumes --yes", 0, &["rqdb-backup stays", "of the release second"])?;
    release.ok("if kubectl get pvc data-rqdb-0; then exit 1; fi; rqchart backup --job")?;
    release.expect("rqchart backup --list >/dev/null", 0, &["also has backups of rqdb."])?;
    release.wait_for(STATUS, 0, &["scheduled: ", " ago"])?;
    release.ok("kubectl delete pvc rqdb-backup --wait=false")?;
    release.expect(STATUS, 1, &["[backup-claim-lost]"])?;
    release.ok("kubectl delete jobs --all")?;
    release.wait_for(STATUS, 1, &["rqdb-backup doesn't exist", "scheduled: none"])
}

fn back_up_to_a_small_volume(release: &Release, keep: u32) -> Outcome {
    let class = crate::others::growing_class().map_err(Failure::new)?;
    let volume = json!({ "storageClassName": class, "size": "300Mi" });
    let scheduled = json!({ "schedule": "0 0 29 2 *", "keep": keep, "volume": volume });
    fs::write(release.path("backup.yaml"), json!({ "backup": { "scheduled": scheduled } }).to_string())?;
    release.ok(APPLY).map(drop)
}

/// The volume of the copies is full, and then the job is killed while it writes a copy.
pub fn small_volume(release: &Release) -> Outcome {
    back_up_to_a_small_volume(release, 1)?;
    release.ok("rqchart backup --job")?;
    release.execute("INSERT INTO t VALUES (0, randomblob(3000000))")?;
    let fill = "head -c 400000000 /dev/zero >/backups/filler; sh /etc/rqlite/backup.sh";
    let kill = "rm -f /backups/filler; sh /etc/rqlite/backup.sh & until [ -s /backups/.*.part ]; do sleep 0.01; done; kill -9 $!; wait $!";
    for (script, cause) in [(fill, "o space left"), (kill, "137")] {
        let patch = json!([
            { "op": "replace", "path": "/spec/backoffLimit", "value": 0 },
            { "op": "replace", "path": "/spec/template/spec/containers/0/command", "value": ["sh", "-c", script] },
        ]);
        let change = format!("kubectl patch --local -f - -o json --type json -p '{patch}'");
        job_fails(release, &format!("{JOB} --dry-run=client -o json | {change} | kubectl create -f -"), &[cause])?;
        check_restore(release)?;
    }
    Ok(())
}

/// The backups themselves fill their volume.
pub fn full_volume(release: &Release) -> Outcome {
    back_up_to_a_small_volume(release, 7)?;
    release.execute("UPDATE t SET content = zeroblob(130000)")?;
    release.ok("rqchart backup --job")?;
    release.expect("rqchart backup --job", 2, &["o space left"])?;
    let advice = release.wait_for_advice("backup-volume-full", false)?;
    assert!(advice.starts_with("rqchart apply ") && advice.ends_with(" --job"), "{advice}");
    release.follow(&advice)?;
    release.wait_for(&without("backup-volume-full"), 0, &[])?;
    release.expect("rqchart backup --list | grep -c sqlite", 0, &["2"]).map(drop)
}

/// The only disk is lost, `initSql` makes a bare schema, and more than `keep` jobs back that up.
pub fn lost_data(release: &Release, has_store: bool) -> Outcome {
    let mut scheduled = json!({ "schedule": "0 0 29 2 *", "keep": 2 });
    if has_store {
        scheduled["s3"] = serve_s3(release)?;
        scheduled["s3"].as_object_mut().expect("an object").remove("path");
    }
    let schema = json!({ "text": "CREATE TABLE t (id INTEGER PRIMARY KEY, content)" });
    let values = json!({ "initSql": schema, "backup": { "scheduled": scheduled } });
    fs::write(release.path("backup.yaml"), values.to_string())?;
    release.ok(&format!("{APPLY}; rqchart backup --job"))?;
    let list = "rqchart backup --list 2>/dev/null | grep -o 'rqdb[^ ]*sqlite[^ ]*'";
    let good = release.ok(list)?.trim().to_owned();
    release.lose_disks(&[0])?;
    release.wait_until_healthy()?;
    release.expect_rows(&[0])?;
    release.ok("for _ in 1 2 3; do rqchart backup --job; done")?;
    let let_go = format!("--let-go {good}");
    release.expect("rqchart backup --list", 0, &["held beyond keep", &let_go])?;
    release.expect(STATUS, 0, &["warning[backup-held]", &let_go, &format!("--from-copy {good}")])?;
    let refusal = release.expect(RESTORE, 2, &["[held-backup]", "may lack its rows", &good])?;
    release.ok(rqchart_tests::advice::way_on(&refusal)?)?;
    release.expect_rows(&[0])?;
    release.ok(&format!("rqchart restore --from-copy {good} --yes"))?;
    release.expect_rows(&[1000])?;
    release.ok(&format!("rqchart backup {let_go} && rqchart backup --job"))?;
    release.ok(&without("backup-held"))?;
    let left = release.ok(list)?;
    require(left.lines().count() == 4 && !left.contains(&good), || left.clone())
}

pub fn automatic_uploads(release: &Release) -> Outcome {
    serve(release, "s3 --auth-key canaryuser,canarypass")?;
    put(release, "secret generic", "store", "access-key-id=canaryuser secret-access-key=canarypass")?;
    let s3 = json!({ "bucket": "missing", "path": "db", "endpoint": "http://store:9000", "forcePathStyle": true, "credentialsSecret": { "name": "store" } });
    fs::write(
        release.path("backup.yaml"),
        json!({ "backup": { "automatic": { "interval": "2s", "s3": s3 } } }).to_string(),
    )?;
    release.expect(APPLY, 0, &["backup.automatic isn't tested yet"])?;
    release.wait_for(STATUS, 1, &["error[upload-failed]", "NoSuchBucket"])?;
    check_no_mark(release, "")?;
    release.ok("kubectl exec store -- mkdir /store/missing")?;
    release.wait_for(&without("upload-failed"), 0, &["automatic: ", " ago"])?;
    release.ok("kubectl delete secret store")?;
    release.expect(STATUS, 1, &["[backup-secret-missing]: Secret/store"]).map(drop)
}

/// The first SQL fails, and then the job has a wrong password for the database.
pub fn secrets_of_the_database(release: &Release) -> Outcome {
    let apply = "rqchart apply rqdb -f values.yaml --set initSql.secretName=schema --yes";
    release.ok(r#"kubectl patch secret $(kubectl get cronjob rqdb-backup -o 'jsonpath={..volumes[?(@.name=="auth")].secret.secretName}') \
        -p '{"stringData": {"backup-password": "canarywrong"}}'"#)?;
    job_fails(release, JOB, &["no copy"])?;
    release.ok("rqchart delete rqdb --delete-volumes --yes")?;
    release.expect(apply, 1, &["Secret/schema doesn't exist", "initSql"])?;
    fs::write(release.path("init.sql"), "CREATE TABLE t (a CHECK (a != 'canary')); INSERT INTO t VALUES ('canary');")?;
    release.ok("kubectl create secret generic schema --from-file init.sql")?;
    check_no_mark(release, &release.expect(apply, 2, &["initSql"])?)
}
