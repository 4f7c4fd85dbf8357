//! The SQL for the first start, and a pause.

use serde_json::json;

use super::{Case, bucket};

pub(crate) fn cases() -> Vec<Case> {
    let deep = json!({ "text": vec!["SELECT 1"; 200].join(" UNION ALL ") });
    vec![
        (json!({ "initSql": deep }), vec![]),
        (
            json!({ "initSql": deep, "extraEnv": [{ "name": "RQCHART_THREAD_STACKS", "value": "small" }] }),
            vec!["warning invalid-value /initSql/text"],
        ),
        (json!({ "initSql": { "secretName": "a", "key": "b" }, "paused": true }), vec![]),
        (json!({ "initSql": { "text": "", "secretName": "a" } }), vec!["error contradiction /initSql"]),
        (json!({ "initSql": { "text": "", "key": "a" } }), vec!["error unused-value /initSql/key"]),
        (json!({ "initSql": { "text": "a".repeat(100_001) } }), vec!["error out-of-range /initSql/text"]),
        (json!({ "initSql": { "text": "" }, "restore": { "s3": bucket() } }), vec!["warning unused-value /initSql"]),
        (
            json!({ "initSql": { "secretName": "a" }, "backup": { "automatic": { "s3": bucket() } } }),
            vec!["warning contradiction /initSql"],
        ),
        (
            json!({ "initSql": { "text": "" }, "backup": { "automatic": { "s3": bucket(), "timestamp": true } } }),
            vec![],
        ),
        (
            json!({ "initSql": { "text": "-- a; b\nPRAGMA foreign_keys = ON; pragma main.Synchronous=1;" } }),
            vec!["warning unused-value /initSql/text"],
        ),
        (json!({ "initSql": { "text": "PRAGMA foreign_keys = ON; CREATE TABLE a (synchronous)" } }), vec![]),
        (
            json!({ "initSql": { "text": "CREATE TABLE a (id PRIMARY KEY DEFAULT (random()))" } }),
            vec!["warning invalid-value /initSql/text"],
        ),
        (json!({ "initSql": { "text": "UPDATE a SET id = random()" } }), vec![]),
        (
            json!({ "paused": true, "storage": { "ephemeral": true } }),
            vec!["warning ephemeral-storage /storage/ephemeral", "warning ephemeral-storage /paused"],
        ),
        (
            json!({ "paused": true, "storage": { "retention": { "whenScaled": "Delete" } } }),
            vec!["error contradiction /paused"],
        ),
    ]
}
