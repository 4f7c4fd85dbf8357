//! Metrics, alerts and change data capture.

use serde_json::{Value, json};

use super::{Case, bucket};

/// Settings of `metrics` with the exporter and alerts.
fn alerts(backup_age: &str) -> Value {
    json!({
        "exporter": { "enabled": true, "scrapers": [{ "podSelector": {} }] },
        "alerts": { "enabled": true, "thresholds": { "backupAge": backup_age } },
    })
}

pub(super) fn cases() -> Vec<Case> {
    vec![
        // Metrics
        (
            json!({ "metrics": {
                "exporter": { "scrapers": [{ "podSelector": {} }], "scrapeAnnotations": true },
                "podMonitor": { "enabled": true }, "alerts": { "enabled": true }, "dashboard": { "enabled": true },
            } }),
            vec![
                "error unused-value /metrics/podMonitor/enabled",
                "error unused-value /metrics/alerts/enabled",
                "error unused-value /metrics/dashboard/enabled",
                "error unused-value /metrics/exporter/scrapeAnnotations",
                "error unused-value /metrics/exporter/scrapers",
            ],
        ),
        (
            json!({ "metrics": { "exporter": { "enabled": true } } }),
            vec!["error open-access /metrics/exporter/scrapers"],
        ),
        (json!({ "metrics": { "exporter": { "enabled": true, "scrapers": [{ "podSelector": {} }] } } }), vec![]),
        (
            json!({ "metrics": { "exporter": { "enabled": true, "scrapers": [{}] } } }),
            vec!["error invalid-value /metrics/exporter/scrapers/0"],
        ),
        (
            json!({
                "metrics": { "exporter": { "enabled": true, "scrapers": [{ "podSelector": {} }] } },
                "networkPolicy": { "enabled": false },
            }),
            vec!["error unused-value /metrics/exporter/scrapers", "error open-access /metrics/exporter/scrapers"],
        ),
        (
            json!({ "metrics": { "podMonitor": { "interval": "5s" } } }),
            vec!["error invalid-value /metrics/podMonitor/scrapeTimeout"],
        ),
        (
            json!({ "metrics": alerts("0s"), "backup": { "automatic": { "s3": bucket() } } }),
            vec!["error invalid-value /metrics/alerts/thresholds/backupAge"],
        ),
        (
            json!({ "metrics": alerts("59m"), "backup": { "automatic": { "s3": bucket(), "interval": "1h" } } }),
            vec!["error contradiction /metrics/alerts/thresholds/backupAge"],
        ),
        (json!({ "metrics": alerts("61m"), "backup": { "automatic": { "s3": bucket(), "interval": "1h" } } }), vec![]),
        (json!({ "metrics": alerts("0s") }), vec![]),
        (
            json!({ "metrics": { "otlp": { "endpoint": "collector:4317", "interval": "1m" } } }),
            vec!["error unknown-flag /metrics/otlp/endpoint", "error unknown-flag /metrics/otlp/interval"],
        ),
        (
            json!({
                "image": { "tag": "10.3.0" },
                "metrics": { "otlp": { "endpoint": "collector:4317", "insecure": true, "caSecretName": "ca" } },
            }),
            vec!["error contradiction /metrics/otlp/caSecretName"],
        ),
        (
            json!({ "image": { "tag": "10.3.0" }, "metrics": { "otlp": { "interval": "0s" } } }),
            vec!["error unused-value /metrics/otlp/interval", "error invalid-value /metrics/otlp/interval"],
        ),
    ]
}

/// Change data capture.
pub(super) fn cdc_cases() -> Vec<Case> {
    vec![
        (
            json!({ "cdc": { "endpoint": "https://a", "tableFilter": "a**", "transmitMaxRetries": 3 } }),
            vec!["error invalid-value /cdc/tableFilter"],
        ),
        (
            json!({ "cdc": { "endpoint": "https://a", "tableFilter": "(a)\\1", "transmitMaxRetries": 3 } }),
            vec!["error invalid-value /cdc/tableFilter"],
        ),
        (
            json!({ "cdc": { "endpoint": "https://example.com/" } }),
            vec!["warning unbounded-queue /cdc/transmitMaxRetries"],
        ),
        (json!({ "cdc": { "rowIdsOnly": true } }), vec!["error unused-value /cdc"]),
        (
            json!({ "cdc": {
                "endpoint": "http://me:secret@example.com/", "endpointSecret": { "name": "x" }, "transmitMaxRetries": 9,
                "tableFilter": "(", "maxBackoff": "1s", "minBackoff": "2s", "maxBatchDelay": "0s",
                "tls": { "insecureSkipVerify": true, "serverName": "example.com" },
            } }),
            vec![
                "error contradiction /cdc/endpointSecret",
                "error invalid-value /cdc/endpoint",
                "error unused-value /cdc/tls",
                "error contradiction /cdc/tls/insecureSkipVerify",
                "error invalid-value /cdc/tableFilter",
                "error unused-value /cdc/maxBackoff",
                "error invalid-value /cdc/maxBackoff",
                "error invalid-value /cdc/maxBatchDelay",
            ],
        ),
        (
            json!({
                "cdc": { "endpoint": "https://example.com/a:1", "transmitMaxRetries": 9, "tableFilter": "^\\pL$" },
                "networkPolicy": { "egress": { "allowAll": false, "rules": [{ "ports": [{ "port": 80 }] }] } },
            }),
            vec!["warning blocked-port /cdc/endpoint"],
        ),
        (
            json!({
                "cdc": { "endpoint": "https://example.com:8443", "transmitMaxRetries": 9 },
                "networkPolicy": { "egress": { "allowAll": false, "rules": [{ "ports": [{ "port": 8443 }] }] } },
            }),
            vec![],
        ),
    ]
}
