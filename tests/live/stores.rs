//! Scheduled backups in stores of rclone, and new clusters that start from them.

use std::fs;

use rqchart_tests::drill::Outcome;
use rqchart_tests::manual::documented;
use rqchart_tests::workload::store::S3;
use serde_json::{Value, json};

use crate::data::scheduled_copies;
use crate::release::Release;

const APPLY: &str = "rqchart apply rqdb -f values.yaml -f backup.yaml --yes";
/// Runs the job under the name that its CronJob would give it now, and prints its log.
const SCHEDULED_JOB: &str = "job=rqdb-backup-$(($(date +%s) / 60)); kubectl create job $job --from cronjob/rqdb-backup
    kubectl wait job/$job --for condition=complete --timeout 3m; kubectl logs job/$job";
/// Lists the backups without their markers.
const LIST: &str = "ls | grep -v rqchart-";
/// A row that must not be readable in the store of encrypted copies.
const SECRET_ROW: &str = "a row that nobody may read";

#[derive(Clone, Copy)]
pub enum Kind {
    Sftp,
    WebDav,
}

/// Starts the store `store`. `serve` has rclone's arguments.
pub fn serve(release: &Release, serve: &str) -> Outcome {
    rqchart_tests::workload::store::serve(&release.namespace, "store", serve)
}

/// Starts an S3 store with the Secret `keys`, and returns the settings of an object in it.
pub fn serve_s3(release: &Release) -> Outcome<Value> {
    serve(release, S3)?;
    release.ok("kubectl create secret generic keys --from-literal access-key-id=test-access --from-literal secret-access-key=test-secret")?;
    Ok(json!({
        "bucket": "copies", "path": "db.sqlite", "endpoint": "http://store:9000", "forcePathStyle": true,
        "credentialsSecret": { "name": "keys" },
    }))
}

pub fn upload(release: &Release, file: &str, path: &str) -> Outcome {
    release.copy_into("store", file, &format!("/store/{path}"))
}

/// The store is in the namespace of `other`, which outlives that of the release.
pub fn copies_in_a_store(release: &Release, kind: Kind, is_encrypted: bool) -> Outcome {
    let other = Release::new(&format!("{}-other", release.namespace), "{replicas: 1}", false)?;
    let host = format!("store.{}", other.namespace);
    let (name, options) = match kind {
        Kind::Sftp => ("sftp", json!({ "host": host, "port": "9000", "user": "backups" })),
        Kind::WebDav => ("webdav", json!({ "url": format!("http://{host}:9000"), "user": "backups" })),
    };
    serve(&other, &format!("{name} --user backups --pass 'pa$s word'"))?;
    let remote =
        json!({ "type": name, "path": "copies/new", "options": options, "secretName": "store", "allowAnyHost": true });
    let encryption = is_encrypted.then(|| json!({ "secretName": "backup-key" }));
    let values = json!({ "backup": { "scheduled": { "schedule": "0 0 29 2 *", "keep": 2, "remote": remote, "encryption": encryption } } });
    prepare(release, &values)?;
    release.ok(APPLY)?;
    release.execute(&format!("CREATE TABLE secret AS SELECT '{SECRET_ROW}'"))?;
    scheduled_copies(release)?;

    let in_store = |lines: &str| other.ok(&format!("kubectl exec store -- sh -ec 'cd /store/copies/new; {lines}'"));
    let search = format!("(gunzip -c <$file 2>/dev/null || cat $file) | grep -q \"{SECRET_ROW}\"");
    let copies =
        in_store(&format!("for file in $({LIST}); do if {search}; then echo plain; else echo hidden; fi; done"))?;
    assert_eq!(copies, if is_encrypted { "hidden\nhidden\n" } else { "plain\nplain\n" });
    let old_copies = in_store(LIST)?;
    let (oldest, newest) = old_copies.trim().split_once('\n').expect("there are two copies");
    if is_encrypted {
        open_as_documented(&other, oldest)?;
        release.ok("kubectl create secret generic other-key --from-literal key=other")?;
        let change = format!("{APPLY} --set backup.scheduled.encryption.secretName=other-key");
        release.expect(&change, 0, &["backup-key]", "Earlier backups can only be read with the present key"])?;
        release.expect("rqchart restore --from-copy latest --yes", 2, &["doesn't name the key"])?;
    }

    // Another namespace, after that of the release is gone.
    release.ok("kubectl delete namespace $NAMESPACE --timeout 5m")?;
    prepare(&other, &values)?;
    let cut = oldest.replacen("rqdb.", "cut.", 1);
    in_store(&format!("head -c 900 {oldest} >{cut}; sleep 1"))?;
    other.expect(&format!("{APPLY} --from-copy {cut}"), 2, &["cut off"])?;
    other.expect(&format!("{APPLY} --from-copy latest"), 2, &["no such backup", newest])?;
    other.ok(
        "test -z \"$(kubectl get statefulsets,configmaps,serviceaccounts -l app.kubernetes.io/instance=rqdb -o name)\"",
    )?;
    // Half of the rows were deleted, so the first backup is held.
    let from_newest = format!("{APPLY} --from-copy rqdb.{}", release.namespace);
    other.expect(&from_newest, 2, &["[held-backup]", oldest])?;
    other.expect(&format!("{from_newest} --allow held-backup"), 0, &["Restored"])?;
    other.expect_rows(&[500])?;
    other.expect(&format!("{APPLY} --from-copy {oldest}"), 2, &["exists already"])?;

    // The same name and namespace, as in another Kubernetes cluster. Three jobs would delete both old copies.
    release.ok("kubectl create namespace $NAMESPACE")?;
    prepare(release, &values)?;
    release.expect(&format!("{APPLY} --from-copy {oldest}"), 0, &["Restored"])?;
    release.expect_rows(&[1000])?;
    release.ok("rqchart backup --job; rqchart backup --job")?;
    release.expect(SCHEDULED_JOB, 0, &["upload.sh: removed"])?;
    let copies = release.expect("rqchart backup --list", 0, &[oldest, newest])?;
    assert_eq!(copies.lines().filter(|line| line.starts_with("rqdb.")).count(), 4, "{copies}");
    Ok(())
}

/// Only the volume with the copies is left of a release, and one with the same name starts from it.
pub fn copies_on_a_volume(release: &Release) -> Outcome {
    release.ok("rqchart backup --job")?;
    let old = release.ok("rqchart backup --list | grep -o '^rqdb[^ ]*'")?;
    let old = old.lines().last().expect("there is a copy");
    release.ok("rqchart delete rqdb --yes")?;
    let apply = "rqchart apply rqdb -f values.yaml --set backup.scheduled.volume.existingClaim=rqdb-backup --from-copy latest --yes";
    release.expect(apply, 2, &["the PVC data-rqdb-0 may have data"])?;
    release.ok("kubectl delete pvc data-rqdb-0")?;
    release.expect(apply, 0, &["Restored"])?;
    release.expect_rows(&[1000])?;
    release.ok("rqchart backup --job")?;
    release.expect(SCHEDULED_JOB, 0, &["backup.sh: removed"])?;
    release.expect("rqchart backup --list", 0, &[old]).map(drop)
}

/// Creates the Secrets, whose files end with a line break, and `backup.yaml`.
fn prepare(release: &Release, values: &Value) -> Outcome {
    fs::write(release.path("backup.yaml"), values.to_string())?;
    release
        .ok("echo 'pa$s word' >pass; kubectl create secret generic store --from-file pass
             echo 0123456789abcdef >backup.key; kubectl create secret generic backup-key --from-file key=backup.key")
        .map(drop)
}

/// Opens a copy with the command of the manual, in the store's pod, which has rclone.
fn open_as_documented(store: &Release, copy: &str) -> Outcome {
    let block = documented("backups.md", "### Encrypt the backups", "sh").remove(1);
    let block = block.replace("rqdb.db-20260102T020000Z.sqlite.gz", copy.trim_end_matches(".bin"));
    let setup =
        format!("mkdir /store/try; cd /store/try; cp ../copies/new/{copy} .; echo 0123456789abcdef >backup.key");
    fs::write(store.path("open.sh"), format!("{setup}\n{block}\ngrep -c '{SECRET_ROW}' rqdb.sqlite\nexit\n"))?;
    store.ok("kubectl exec -i store -- sh -e <open.sh").map(drop)
}
