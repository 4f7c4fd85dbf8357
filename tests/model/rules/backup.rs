//! Backups and the backup job.

use serde_json::{Value, json};

use super::{Case, bucket};

/// An object in Google Cloud Storage.
fn gcs() -> Value {
    json!({ "bucket": "b", "name": "n", "credentialsSecret": { "name": "s" } })
}

/// An object in an S3 store that is not Amazon's, with access keys.
fn s3_store(endpoint: &str) -> Value {
    json!({ "bucket": "b", "path": "p", "endpoint": endpoint, "forcePathStyle": true, "credentialsSecret": { "name": "s" } })
}

/// The same without access keys.
fn s3_store_without_keys() -> Value {
    json!({ "bucket": "b", "path": "p", "endpoint": "minio:9000", "forcePathStyle": true })
}

/// A backup in a folder of the pod.
fn file_in(dir: &str) -> Value {
    json!({ "dir": dir, "name": "db.sqlite" })
}

/// A network policy that allows connections from the pods only to these ports.
fn egress_to(ports: &[u16]) -> Value {
    let ports: Vec<_> = ports.iter().map(|port| json!({ "port": port })).collect();
    json!({ "egress": { "allowAll": false, "rules": [{ "ports": ports }] } })
}

/// An extension on a volume of `extraVolumes`, and a backup job that needs it.
fn extension_on_volume(source: &Value, mount: &Value) -> Value {
    let (mut volume, mut at) = (json!({ "name": "ext" }), json!({ "name": "ext", "mountPath": "/ext" }));
    volume.as_object_mut().unwrap().extend(source.as_object().unwrap().clone());
    at.as_object_mut().unwrap().extend(mount.as_object().unwrap().clone());
    json!({
        "rqlite": { "extensions": [{ "path": "/ext/foo.so" }] }, "backup": { "scheduled": { "schedule": "@daily" } },
        "extraVolumes": [volume], "extraVolumeMounts": [at],
    })
}

/// A nightly backup to a bucket with these settings.
fn nightly(settings: &Value) -> Value {
    let mut s3 = json!({ "bucket": "b", "credentialsSecret": { "name": "s" } });
    s3.as_object_mut().unwrap().extend(settings.as_object().unwrap().clone());
    json!({ "schedule": "@daily", "s3": s3 })
}

#[expect(clippy::too_many_lines, reason = "a table")]
pub(super) fn cases() -> Vec<Case> {
    const JOB_DISK: &str = "warning invalid-quantity /backup/scheduled/resources/limits/ephemeral-storage";
    let at = |endpoint: &str| json!({ "bucket": "b", "path": "p", "endpoint": endpoint, "credentialsSecret": { "name": "s" } });
    let job_disk = |limit: &str, s3: &Value| {
        let resources = json!({ "limits": { "ephemeral-storage": limit } });
        json!({ "backup": { "scheduled": { "schedule": "@daily", "s3": s3, "resources": resources } } })
    };
    vec![
        // Uploads and restoring
        (json!({ "backup": { "automatic": { "s3": bucket() } } }), vec![]),
        (
            json!({ "backup": { "automatic": { "interval": "1h" } }, "restore": { "timeout": "1m" } }),
            vec!["error missing-key /backup/automatic", "error missing-key /restore"],
        ),
        (
            json!({ "backup": { "automatic": { "s3": bucket(), "gcs": gcs(), "file": file_in("/rqlite/file/b") } } }),
            vec!["error contradiction /backup/automatic/gcs", "error contradiction /backup/automatic/file"],
        ),
        (
            json!({ "backup": { "automatic": { "s3": bucket(), "interval": "0s" } }, "restore": { "gcs": gcs(), "timeout": "0s" } }),
            vec!["error out-of-range /backup/automatic/interval", "error out-of-range /restore/timeout"],
        ),
        (
            json!({ "backup": { "automatic": { "s3": s3_store_without_keys() } } }),
            vec!["warning missing-key /backup/automatic/s3/credentialsSecret"],
        ),
        (
            json!({ "backup": { "automatic": { "s3": s3_store_without_keys() } }, "extraEnv": [{ "name": "AWS_PROFILE", "value": "x" }] }),
            vec![],
        ),
        (
            json!({ "backup": { "automatic": { "s3": s3_store_without_keys() } }, "serviceAccount": { "annotations": { "a": "b" } } }),
            vec![],
        ),
        (json!({ "backup": { "automatic": { "file": file_in("/rqlite/file/backups") } } }), vec![]),
        (
            json!({ "backup": { "automatic": { "file": file_in("/rqlite/file/data/backups") } } }),
            vec!["error reserved-name /backup/automatic/file/dir"],
        ),
        (
            json!({ "backup": { "automatic": { "file": file_in("/rqlite//file/./data/raft") } } }),
            vec!["error reserved-name /backup/automatic/file/dir"],
        ),
        (
            json!({ "backup": { "automatic": { "file": file_in("/rqlite/file/backups/../data") } } }),
            vec!["error invalid-value /backup/automatic/file/dir"],
        ),
        (
            json!({ "backup": { "automatic": { "file": file_in("/mnt/backups/here") } } }),
            vec!["error dangling-reference /backup/automatic/file/dir"],
        ),
        (
            json!({ "backup": { "automatic": { "file": file_in("/mnt/backups/here") } }, "extraVolumes": [{ "name": "b" }],
                "extraVolumeMounts": [{ "name": "b", "mountPath": "/mnt/backups" }] }),
            vec![],
        ),
        (
            json!({ "backup": { "automatic": { "s3": bucket() } }, "restore": { "s3": bucket() } }),
            vec!["warning restore-own-backup /restore/s3"],
        ),
        (
            json!({ "backup": { "automatic": { "s3": bucket(), "timestamp": true } }, "restore": { "s3": bucket() } }),
            vec!["error restore-own-backup /restore/s3"],
        ),
        (
            json!({ "backup": { "automatic": { "gcs": gcs() } }, "restore": { "gcs": gcs(), "continueOnFailure": true } }),
            vec!["error restore-own-backup /restore/continueOnFailure"],
        ),
        (
            json!({ "backup": { "automatic": { "s3": bucket() } }, "restore": { "s3": s3_store_without_keys(), "continueOnFailure": true } }),
            vec!["warning missing-key /restore/s3/credentialsSecret"],
        ),
        (
            json!({ "restore": { "s3": bucket(), "timeout": "10m" }, "startupProbe": { "failureThreshold": 599 } }),
            vec!["error contradiction /startupProbe"],
        ),
        (
            json!({ "restore": { "s3": bucket(), "timeout": "10m" }, "startupProbe": { "failureThreshold": 600 } }),
            vec![],
        ),
        (json!({ "startupProbe": { "failureThreshold": 1 } }), vec![]),
        (
            json!({ "restore": { "s3": bucket() }, "networkPolicy": { "egress": { "allowAll": false } } }),
            vec!["warning blocked-port /restore/s3"],
        ),
        (
            json!({ "restore": { "s3": bucket() }, "networkPolicy": { "egress": { "allowAll": false, "rules": [{ "ports": [{ "port": 443 }] }] } } }),
            vec![],
        ),
        (
            json!({ "backup": { "automatic": { "file": file_in("/rqlite/file/b") } }, "networkPolicy": { "egress": { "allowAll": false } } }),
            vec![],
        ),
        (
            json!({ "backup": { "automatic": { "s3": s3_store("http://minio:9000") } }, "networkPolicy": egress_to(&[443]) }),
            vec!["warning blocked-port /backup/automatic/s3"],
        ),
        (
            json!({ "backup": { "automatic": { "s3": s3_store("http://minio:9000") } }, "networkPolicy": egress_to(&[9000]) }),
            vec![],
        ),
        (
            json!({ "backup": { "automatic": { "s3": s3_store("minio") } }, "networkPolicy": egress_to(&[80]) }),
            vec!["warning blocked-port /backup/automatic/s3"],
        ),
        // An upload through a proxy needs the proxy's port.
        (
            json!({ "backup": { "automatic": { "s3": bucket() } }, "networkPolicy": egress_to(&[3128]),
                "extraEnv": [{ "name": "HTTPS_PROXY", "value": "http://proxy:3128/" }] }),
            vec![],
        ),
        (
            json!({ "backup": { "automatic": { "s3": bucket() } }, "networkPolicy": egress_to(&[80]),
                "extraEnv": [{ "name": "https_proxy", "value": "proxy" }] }),
            vec![],
        ),
        (
            json!({ "backup": { "automatic": { "s3": bucket() } }, "networkPolicy": egress_to(&[8080]),
                "extraEnv": [{ "name": "HTTPS_PROXY", "valueFrom": { "configMapKeyRef": { "name": "proxy", "key": "url" } } }] }),
            vec![],
        ),
        (
            json!({ "backup": { "automatic": { "s3": bucket() } }, "networkPolicy": egress_to(&[8080]),
                "extraEnv": [{ "name": "HTTPS_PROXY", "value": "http://proxy:3128" }] }),
            vec!["warning blocked-port /backup/automatic/s3"],
        ),
        // Stores without a name for each bucket
        (
            json!({ "backup": { "automatic": { "s3": {
                "bucket": "b", "path": "p", "endpoint": "http://minio.storage.svc:9000", "credentialsSecret": { "name": "s" },
            } } } }),
            vec!["warning missing-key /backup/automatic/s3/forcePathStyle"],
        ),
        (
            json!({ "restore": { "s3": {
                "bucket": "b", "path": "p", "endpoint": "https://10.0.0.1", "credentialsSecret": { "name": "s" },
            } } }),
            vec!["warning missing-key /restore/s3/forcePathStyle"],
        ),
        (
            json!({ "restore": { "s3": {
                "bucket": "b", "path": "p", "endpoint": "https://fra1.example.com", "credentialsSecret": { "name": "s" },
            } } }),
            vec![],
        ),
        // Room for copies
        (
            json!({ "storage": { "size": "300Gi" }, "backup": { "automatic": { "s3": bucket() }, "scheduled": { "schedule": "@daily" } } }),
            vec![
                "warning invalid-quantity /resources/limits/ephemeral-storage",
                "warning invalid-quantity /backup/scheduled/resources/limits/ephemeral-storage",
                "warning invalid-quantity /backup/scheduled/volume/size",
            ],
        ),
        (
            json!({
                "storage": { "size": "100Gi" }, "resources": { "limits": { "ephemeral-storage": "100Gi" } },
                "backup": {
                    "automatic": { "s3": bucket() },
                    "scheduled": { "schedule": "@daily", "volume": { "existingClaim": "copies" }, "resources": { "limits": { "ephemeral-storage": null } } },
                },
            }),
            vec![],
        ),
        (
            json!({ "storage": { "size": "100Gi" }, "backup": { "automatic": { "file": file_in("/rqlite/file/b") } } }),
            vec![],
        ),
        (
            json!({ "restore": { "s3": bucket() }, "networkPolicy": egress_to(&[9000]) }),
            vec!["warning blocked-port /restore/s3"],
        ),
        (
            json!({ "restore": { "gcs": { "bucket": "b", "name": "n", "endpoint": "http://gcs:4443", "credentialsSecret": { "name": "s" } } },
                "networkPolicy": egress_to(&[4443]) }),
            vec!["warning blocked-port /restore/gcs"],
        ),
        (
            json!({ "restore": { "gcs": { "bucket": "b", "name": "n", "endpoint": "http://gcs:4443", "credentialsSecret": { "name": "s" } } },
                "networkPolicy": egress_to(&[443, 4443]) }),
            vec![],
        ),
        // The backup job
        (json!({ "backup": { "scheduled": { "schedule": "@daily" } } }), vec![]),
        (json!({ "backup": { "scheduled": { "keep": 3 } } }), vec!["error missing-key /backup/scheduled"]),
        (extension_on_volume(&json!({ "configMap": { "name": "ext" } }), &json!({})), vec![]),
        (
            extension_on_volume(
                &json!({ "persistentVolumeClaim": { "claimName": "ext" } }),
                &json!({ "subPath": "a" }),
            ),
            vec![],
        ),
        (
            extension_on_volume(&json!({ "emptyDir": {} }), &json!({})),
            vec!["error dangling-reference /rqlite/extensions"],
        ),
        (extension_on_volume(&json!({}), &json!({})), vec!["error dangling-reference /rqlite/extensions"]),
        (
            extension_on_volume(&json!({ "configMap": { "name": "ext" } }), &json!({ "subPathExpr": "$(POD_NAME)" })),
            vec!["error dangling-reference /rqlite/extensions"],
        ),
        (
            json!({
                "rqlite": { "extensions": [{ "path": "/ext/foo.so" }] }, "backup": { "scheduled": { "schedule": "@daily" } },
                "extraVolumeClaimTemplates": [{ "name": "ext", "spec": {} }],
                "extraVolumeMounts": [{ "name": "ext", "mountPath": "/ext" }],
            }),
            vec!["error dangling-reference /rqlite/extensions"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "volume": { "existingClaim": "c", "size": "1Gi" } } } }),
            vec!["error unused-value /backup/scheduled/volume/existingClaim"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "volume": { "size": 0 } } } }),
            vec!["error invalid-quantity /backup/scheduled/volume/size"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily",
                "volume": { "accessModes": ["ReadWriteOnce", "ReadWriteOncePod"] },
                "resources": { "limits": { "memory": "1Mi" } } } } }),
            vec![
                "error invalid-value /backup/scheduled/volume/accessModes",
                "error invalid-quantity /backup/scheduled/resources/limits/memory",
            ],
        ),
        // The backup job with a bucket
        (json!({ "backup": { "scheduled": nightly(&json!({ "folder": "b", "region": "eu-west-1" })) } }), vec![]),
        (
            json!({ "backup": { "scheduled": { "s3": { "bucket": "b" } } } }),
            vec!["error missing-key /backup/scheduled"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "s3": { "bucket": "b" }, "volume": { "size": "20Gi" } } } }),
            vec!["error unused-value /backup/scheduled/volume"],
        ),
        (
            json!({ "backup": { "scheduled": nightly(&json!({ "endpoint": "http://minio:9000", "credentialsSecret": null })) },
                "networkPolicy": egress_to(&[443]) }),
            vec![
                "warning missing-key /backup/scheduled/s3/credentialsSecret",
                "warning missing-key /backup/scheduled/s3/forcePathStyle",
                "warning blocked-port /backup/scheduled/s3",
            ],
        ),
        (
            json!({ "backup": { "scheduled": nightly(&json!({ "image": { "repository": "ghcr.io/rclone/rclone" } })) } }),
            vec!["error invalid-value /backup/scheduled/s3/image/repository"],
        ),
        // A copy that the job deletes one day, and one of another release
        (
            json!({
                "backup": { "scheduled": nightly(&json!({ "folder": "f" })) },
                "restore": { "s3": { "bucket": "b", "path": "f/rqdb.default-20260102T020000Z.sqlite.gz" } },
            }),
            vec!["warning restore-own-backup /restore/s3/path"],
        ),
        (
            json!({
                "backup": { "scheduled": nightly(&json!({ "folder": "f" })) },
                "restore": { "s3": { "bucket": "b", "path": "f/rqdb.shop-20260102T020000Z.sqlite.gz" } },
            }),
            vec![],
        ),
        // An object with the name of the folder, and one in it
        (
            json!({ "backup": { "scheduled": nightly(&json!({ "folder": "a/b" })), "automatic": { "s3": { "bucket": "b", "path": "a" } } } }),
            vec!["warning name-clash /backup/automatic/s3/path"],
        ),
        (
            json!({ "backup": { "scheduled": nightly(&json!({ "folder": "a" })), "automatic": { "s3": { "bucket": "b", "path": "a/db" } } } }),
            vec![],
        ),
        // Schedules
        (
            json!({ "backup": { "scheduled": { "schedule": "5-3 23-10 31-1,2 NOV-FEB FRI-mon" } } }),
            vec!["error invalid-value /backup/scheduled/schedule"; 5],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "0 0 1 XYZ,mon JAN" } } }),
            vec!["error invalid-value /backup/scheduled/schedule"; 3],
        ),
        (json!({ "backup": { "scheduled": { "schedule": "3-5,*/2 8-10/2 7-7 jan-Dec,3 sun-SAT,5/2" } } }), vec![]),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "timeZone": "Local" } } }),
            vec!["error invalid-value /backup/scheduled/timeZone"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "timeZone": "Europe/-Berlin" } } }),
            vec!["error invalid-value /backup/scheduled/timeZone"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "timeZone": "Nowhere/Here" } } }),
            vec!["warning invalid-value /backup/scheduled/timeZone"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "timeZone": "Berlin" } } }),
            vec!["warning invalid-value /backup/scheduled/timeZone"],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "timeZone": "Europe/Munich" } } }),
            vec!["warning invalid-value /backup/scheduled/timeZone"],
        ),
        (json!({ "backup": { "scheduled": { "schedule": "@daily", "timeZone": "GB-Eire" } } }), vec![]),
        (
            json!({ "backup": { "scheduled": { "schedule": "@daily", "timeZone": "America/Argentina/Buenos_Aires" } } }),
            vec![],
        ),
        (
            json!({ "backup": { "scheduled": { "schedule": "0 0 31 FEB,4-4,6 *" } } }),
            vec!["error invalid-value /backup/scheduled/schedule"],
        ),
        (json!({ "backup": { "scheduled": { "schedule": "0 0 31 2 MON" } } }), vec![]),
        (json!({ "backup": { "scheduled": { "schedule": "0 0 29,31 2 *" } } }), vec![]),
        // Stores without a name for each bucket
        (
            json!({ "restore": { "s3": at("http://minio.storage:9000") } }),
            vec!["warning missing-key /restore/s3/forcePathStyle"],
        ),
        (json!({ "restore": { "s3": at("minio.storage") } }), vec!["warning missing-key /restore/s3/forcePathStyle"]),
        (
            json!({ "restore": { "s3": at("nas.example.com:9000") } }),
            vec!["warning missing-key /restore/s3/forcePathStyle"],
        ),
        (json!({ "restore": { "s3": at("https://s3.example.com:443") } }), vec![]),
        (
            json!({ "restore": { "s3": at("https://storage.googleapis.com") } }),
            vec!["warning invalid-value /restore/s3/endpoint"],
        ),
        // The job's local disk: three times the database, and five times with a bucket
        (job_disk("1Gi", &json!(null)), vec![JOB_DISK]),
        (job_disk("2Gi", &json!(null)), vec![]),
        (job_disk("3Gi", &json!({ "bucket": "b" })), vec![JOB_DISK]),
        (job_disk("4Gi", &json!({ "bucket": "b" })), vec![]),
    ]
}
