//! Stores of rclone, encryption, and the job's image and disk.

use serde_json::{Value, json};

use super::Case;

fn scheduled(mut settings: Value) -> Value {
    settings["schedule"] = json!("@daily");
    json!({ "backup": { "scheduled": settings } })
}

pub(crate) fn cases() -> Vec<Case> {
    let remote = |options: Value| json!({ "type": "dropbox", "path": "a", "options": options });
    let store = |kind: &str, options: Value, secret: Option<&str>| {
        scheduled(json!({ "remote": { "type": kind, "path": "a", "options": options, "secretName": secret } }))
    };
    let (wrong_type, missing) =
        ("warning invalid-value /backup/scheduled/remote/type", "warning missing-key /backup/scheduled/remote/options");
    let key = json!({ "secretName": "key" });
    let mut mirrored = scheduled(json!({ "remote": remote(json!({})) }));
    mirrored["image"] = json!({ "registry": "mirror.example.com" });
    let mut with_exporter = mirrored.clone();
    with_exporter["backup"]["scheduled"]["remote"]["image"] = mirrored["image"].clone();
    with_exporter["metrics"] = json!({ "exporter": { "enabled": true } });
    with_exporter["auth"] = json!({});
    let disk = |requests: Value| json!({ "requests": requests, "limits": { "ephemeral-storage": "500Mi" } });
    let small = |requests| {
        let mut values = scheduled(json!({ "resources": disk(requests) }));
        values["storage"] = json!({ "size": "100Mi" });
        values
    };
    vec![
        (scheduled(json!({ "remote": remote(json!({ "host": "a", "key_file": "b" })), "encryption": key })), vec![]),
        (
            json!({ "backup": {
                "scheduled": { "schedule": "@daily", "s3": { "bucket": "copies" }, "encryption": key },
                "automatic": { "s3": { "bucket": "uploads", "path": "db" } },
            } }),
            vec!["error open-access /backup/automatic/s3"],
        ),
        (scheduled(json!({ "encryption": key })), vec!["error unused-value /backup/scheduled/encryption"]),
        (
            scheduled(json!({ "remote": remote(json!({ "pass": "a", "key-file": "b", "type": "c" })) })),
            vec![
                "error invalid-value /backup/scheduled/remote/options/key-file",
                "error invalid-value /backup/scheduled/remote/options/pass",
                "error invalid-value /backup/scheduled/remote/options/type",
            ],
        ),
        (
            scheduled(json!({ "remote": { "type": "local", "path": "/" }, "s3": { "bucket": "abc" } })),
            vec![
                "error contradiction /backup/scheduled/remote",
                "error invalid-value /backup/scheduled/remote/type",
                "error invalid-value /backup/scheduled/remote/path",
            ],
        ),
        (
            scheduled(json!({ "remote": remote(json!({})), "volume": { "size": "20Gi" } })),
            vec!["error unused-value /backup/scheduled/volume"],
        ),
        (store("azure", json!({}), None), vec![wrong_type]),
        (store("googlecloudstorage", json!({}), None), vec![]),
        (store("sftp", json!({ "host": "a", "known_hosts_file": "b" }), None), vec![]),
        (
            store("sftp", json!({ "host": "a" }), Some("store")),
            vec!["error missing-key /backup/scheduled/remote/options"],
        ),
        (store("sftp", json!({ "known_hosts_file": "b" }), Some("store")), vec![missing]),
        (store("sftp", json!({ "ssh": "ssh a" }), None), vec![]),
        (store("b2", json!({}), Some("store")), vec![]),
        (store("b2", json!({}), None), vec![missing, missing]),
        (
            store("storj", json!({ "access_grant": "a" }), None),
            vec!["warning invalid-value /backup/scheduled/remote/options/access_grant"],
        ),
        (store("box", json!({}), Some("store")), vec![wrong_type]),
        (store("box", json!({ "box_config_file": "a" }), Some("store")), vec![]),
        (mirrored, vec!["warning contradiction /backup/scheduled/remote/image/registry"]),
        (with_exporter, vec!["warning contradiction /metrics/exporter/image/registry"]),
        (small(json!({})), vec![]),
        (
            small(json!({ "ephemeral-storage": "2Gi" })),
            vec!["error invalid-quantity /backup/scheduled/resources/limits/ephemeral-storage"],
        ),
    ]
}
