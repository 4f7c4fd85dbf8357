//! The command line of rqlited.

use serde_json::json;

use super::Case;

#[expect(clippy::too_many_lines, reason = "a table")]
pub(super) fn cases() -> Vec<Case> {
    let digest = |digit: char| format!("sha256:{}", digit.to_string().repeat(64));
    let cdc = json!({ "endpoint": "https://example.com", "transmitMaxRetries": 1 });
    let recovery = json!({ "recovery": { "survivor": 1, "attempt": "a" } });
    vec![
        // Changes outside of the Raft log
        (
            json!({ "rqlite": { "database": { "autoVacuumInterval": "24h", "autoOptimizeInterval": "24h" } } }),
            vec![
                "error invalid-value /rqlite/database/autoVacuumInterval",
                "warning invalid-value /rqlite/database/autoOptimizeInterval",
            ],
        ),
        (
            json!({ "extraArgs": ["-auto-vacuum-int=1h", "-auto-optimize-int=0"] }),
            vec!["error invalid-value /extraArgs/0"],
        ),
        (json!({ "rqlite": { "database": { "autoVacuumInterval": "0s", "autoOptimizeInterval": "0s" } } }), vec![]),
        (json!({ "replicas": 1, "extraArgs": ["-auto-vacuum-int=1h"] }), vec!["warning single-voter /replicas"]),
        // Versions
        (json!({ "image": { "tag": "10.7.3" } }), vec!["warning untried-version /image/tag"]),
        (
            json!({ "image": { "tag": "10.7.3" }, "extraArgs": ["-new-flag=1"] }),
            vec!["warning untried-version /image/tag", "warning untried-version /extraArgs/0"],
        ),
        (
            json!({ "image": { "tag": "8.43.4" }, "cdc": {
                "endpoint": "https://example.com", "transmitMaxRetries": 1, "rowIdsOnly": true, "tableFilter": "a", "tls": { "serverName": "a.b" },
            } }),
            vec![
                "warning untried-version /image/tag",
                "error unknown-flag /cdc/rowIdsOnly",
                "error unknown-flag /cdc/tableFilter",
                "error unknown-flag /cdc/tls",
            ],
        ),
        // Flags
        (
            json!({ "extraArgs": ["-fk=true", "-join=a:4002", "-raft-reap-node-timeout=1s", "-version"] }),
            vec![
                "error reserved-argument /extraArgs/1",
                "error reserved-argument /extraArgs/2",
                "error reserved-argument /extraArgs/3",
            ],
        ),
        (
            json!({
                "auth": { "existingSecret": "users" },
                "extraVolumes": [{ "name": "auth" }],
                "extraVolumeMounts": [{ "name": "auth", "mountPath": "/etc/rqlite-auth" }],
                "extraArgs": ["-auth=/x"],
            }),
            vec![
                "error reserved-argument /extraArgs/0",
                "error reserved-name /extraVolumes/0/name",
                "error reserved-name /extraVolumeMounts/0/mountPath",
            ],
        ),
        (
            json!({ "rqlite": { "foreignKeys": true }, "extraArgs": ["-fk=false", "-raft-log-levle=INFO", "-zzz"] }),
            vec![
                "error reserved-argument /extraArgs/0",
                "error unknown-flag /extraArgs/1",
                "error unknown-flag /extraArgs/2",
            ],
        ),
        (json!({ "extraArgs": ["-raft-timeout=1s"] }), vec!["error unknown-flag /extraArgs/0"]),
        (
            json!({ "image": { "tag": "8.43.4" }, "backup": { "automatic": { "file": { "dir": "/rqlite/file/b", "name": "b" } } } }),
            vec!["error unknown-flag /backup/automatic/file", "warning untried-version /image/tag"],
        ),
        (
            json!({ "image": { "tag": "9.4.1" }, "rqlite": { "database": { "maxReadOnlyConnections": 99 } }, "extraArgs": ["-raft-timeout=1s"] }),
            vec!["warning untried-version /image/tag", "error unknown-flag /rqlite/database/maxReadOnlyConnections"],
        ),
        (json!({ "image": { "tag": "7.21.4" } }), vec!["warning untried-version /image/tag"]),
        (json!({ "image": { "tag": "latest" }, "extraArgs": ["-raft-timeout=1s"] }), vec![]),
        (
            json!({ "extraArgs": [
                "-raft-log-level", "-raft-snap=abc", "-fk=maybe", "-raft-snap-int=10", "-write-queue-capacity=1.5", "-raft-snap-wal-size=-1",
            ] }),
            vec![
                "error invalid-value /extraArgs/0",
                "error invalid-value /extraArgs/1",
                "error invalid-value /extraArgs/2",
                "error invalid-value /extraArgs/3",
                "error invalid-value /extraArgs/4",
                "error invalid-value /extraArgs/5",
            ],
        ),
        (
            json!({ "extraArgs": ["-fk", "-write-queue-tx=T", "-raft-snap=0x_10", "-raft-snap-int=1m.5s", "-write-queue-capacity=1_000"] }),
            vec![],
        ),
        (
            json!({ "extraArgs": ["-http-cert=/x", "-http-key=/x", "-auth=/x", "-node-cert=/x", "-http-verify-client"] }),
            vec![
                "error reserved-argument /extraArgs/0",
                "error reserved-argument /extraArgs/1",
                "error reserved-argument /extraArgs/2",
                "error reserved-argument /extraArgs/3",
                "error reserved-argument /extraArgs/4",
            ],
        ),
        // Raft timeouts
        (
            json!({ "rqlite": { "raft": { "heartbeatTimeout": "2s" } } }),
            vec!["error invalid-value /rqlite/raft/heartbeatTimeout"],
        ),
        (
            json!({ "rqlite": { "raft": { "heartbeatTimeout": "2s", "electionTimeout": "1500ms" } } }),
            vec!["error invalid-value /rqlite/raft/electionTimeout"],
        ),
        (json!({ "rqlite": { "raft": { "heartbeatTimeout": "2s", "electionTimeout": "2s" } } }), vec![]),
        (
            json!({ "rqlite": { "raft": { "leaderLeaseTimeout": "1001ms" } } }),
            vec!["error invalid-value /rqlite/raft/leaderLeaseTimeout"],
        ),
        (
            json!({ "rqlite": { "raft": { "heartbeatTimeout": "400ms" } } }),
            vec!["error invalid-value /rqlite/raft/heartbeatTimeout"],
        ),
        (
            json!({ "rqlite": { "raft": { "snapshotInterval": "4ms", "commitTimeout": "0s" } } }),
            vec!["error invalid-value /rqlite/raft/snapshotInterval"],
        ),
        // Extensions and profiles
        (
            json!({ "rqlite": { "extensions": [{ "path": "/opt/extensions/sqlean.zip" }, { "builtin": "icu" }], "profiles": { "cpu": "/tmp/cpu" } } }),
            vec![],
        ),
        (
            json!({ "rqlite": { "profiles": { "cpu": "/tmp/../rqlite/file/data/raft.db" } } }),
            vec!["error dangling-reference /rqlite/profiles/cpu"],
        ),
        (
            json!({ "rqlite": { "extensions": [{ "path": "/opt/extensionsx/a.zip" }], "profiles": { "trace": "/tmp" } } }),
            vec!["error dangling-reference /rqlite/profiles/trace", "error dangling-reference /rqlite/extensions"],
        ),
        (
            json!({
                "rqlite": { "extensions": [{ "path": "/ext" }], "profiles": { "memory": "/ext/memory" } },
                "extraVolumes": [{ "name": "ext", "emptyDir": {} }],
                "extraVolumeMounts": [{ "name": "ext", "mountPath": "/ext" }],
            }),
            vec![],
        ),
        (
            json!({ "rqlite": { "extensions": [
                {}, { "builtin": "icu", "path": "/opt/extensions/misc.zip" }, { "configMap": { "name": "own", "key": "icu.zip" } },
                { "builtin": "icu" },
            ] } }),
            vec![
                "error invalid-value /rqlite/extensions/0",
                "error invalid-value /rqlite/extensions/1",
                "error name-clash /rqlite/extensions/3",
            ],
        ),
        (
            json!({ "rqlite": { "extensions": [{ "image": { "reference": "x:1", "path": "/a.so" } }] } }),
            vec!["warning kubernetes-too-old /rqlite/extensions/0/image"],
        ),
        // Tags with a digest
        (json!({ "image": { "tag": format!("9.4.5@{}", digest('a')) } }), vec!["warning untried-version /image/tag"]),
        (json!({ "image": { "tag": format!("10.2.7@{}", digest('a')), "digest": digest('a') } }), vec![]),
        (
            json!({ "image": { "tag": format!("10.2.7@{}", digest('a')), "digest": digest('b') } }),
            vec!["error contradiction /image/digest"],
        ),
        (json!({ "image": { "tag": "v10.2.7" } }), vec!["warning invalid-value /image/tag"]),
        (json!({ "image": { "tag": "v10.2.7", "repository": "ours/rqlite" } }), vec![]),
        (json!({ "image": { "tag": "v10.2.7", "digest": digest('a') } }), vec![]),
        // The user for change data capture
        (json!({ "image": { "tag": "10.3.7" }, "cdc": cdc }), vec![]),
        (json!({ "image": { "tag": "latest" }, "cdc": cdc }), vec!["warning unbounded-queue /image/tag"]),
        (json!({ "image": { "tag": "latest" }, "cdc": cdc, "extraArgs": ["-cdc-as=rqchart-member"] }), vec![]),
        // Known bugs
        (
            json!({ "membership": recovery, "rqlite": { "foreignKeys": true } }),
            vec!["warning recovery-asked /membership/recovery", "warning recovery-asked /membership/recovery"],
        ),
        (
            json!({ "membership": recovery, "rqlite": { "foreignKeys": true }, "image": { "tag": "10.3.3" } }),
            vec!["warning recovery-asked /membership/recovery"],
        ),
    ]
}
