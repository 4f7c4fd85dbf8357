//! Change data capture: rqlited's configuration file, and the Secrets that it refers to.

use serde::Serialize;
use serde_json::{Value, json};

use super::metadata::checksum;
use super::{Mount, Names};
use crate::settings::{self, DnsName, Duration, RetryPolicy, Values};

/// The folder with rqlited's configuration file in each pod.
const CONFIG_PATH: &str = "/etc/rqlite-cdc";
/// The folder with the file `endpoint`, if the endpoint comes from a Secret. `start.sh` adds it to the configuration.
const ENDPOINT_PATH: &str = "/etc/rqlite-cdc-endpoint";
/// The folder with the endpoint's CA.
const CA_PATH: &str = "/etc/rqlite-cdc-ca";
/// The folder with rqlited's client certificate.
const CERTIFICATE_PATH: &str = "/etc/rqlite-cdc-tls";

/// The configuration of change data capture.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Cdc {
    /// The content of rqlited's configuration file, without the endpoint if that comes from a Secret.
    pub config: String,
    /// The path of this file in the pods.
    #[serde(skip)]
    pub path: String,
    /// A hash of the file. Pods restart when it changes, because rqlited reads the file only at start.
    #[serde(skip)] // an annotation of the pods
    pub checksum: String,
    /// The volumes with the file and with Secrets.
    #[serde(skip)] // templates get all mounts of a pod in one list
    pub mounts: Vec<Mount>,
}

impl Cdc {
    /// Returns `None` if no endpoint is set.
    pub(super) fn resolve(values: &Values, names: &Names) -> Option<Self> {
        let cdc = &values.cdc;
        if !cdc.is_on() {
            return None;
        }
        let config = format!("{:#}\n", config(cdc));
        Some(Self {
            checksum: checksum([config.as_str()]),
            config,
            path: format!("{CONFIG_PATH}/cdc.json"),
            mounts: mounts(cdc, names),
        })
    }
}

fn mounts(cdc: &settings::Cdc, names: &Names) -> Vec<Mount> {
    // Each key of the Secret becomes a file of the given name.
    let secret = |name: &DnsName, keys: &[(&str, &str)]| {
        let items: Vec<_> = keys.iter().map(|(key, file)| json!({ "key": key, "path": file })).collect();
        json!({ "secret": { "secretName": name, "items": items } })
    };
    let (endpoint, tls) = (cdc.endpoint_secret.as_ref(), &cdc.tls);
    let endpoint = endpoint.map(|it| secret(&it.name, &[(it.key.as_str(), "endpoint")]));
    let ca = tls.ca_secret_name.as_ref().map(|name| secret(name, &[("ca.crt", "ca.crt")]));
    let pair = tls.secret_name.as_ref().map(|name| secret(name, &[("tls.crt", "tls.crt"), ("tls.key", "tls.key")]));
    let mounts = [
        ("cdc", CONFIG_PATH, Some(json!({ "configMap": { "name": names.cdc } }))),
        ("cdc-endpoint", ENDPOINT_PATH, endpoint),
        ("cdc-ca", CA_PATH, ca),
        ("cdc-tls", CERTIFICATE_PATH, pair),
    ];
    mounts.into_iter().filter_map(|(name, path, source)| Some(Mount::for_rqlited(name, path, source?))).collect()
}

/// Returns the content of rqlited's configuration file.
///
/// rqlite's documentation shows durations as text and the retry policy as a word. rqlited 10.2.7 reads numbers instead:
/// nanoseconds, and 0 or 1.
fn config(cdc: &settings::Cdc) -> Value {
    let settings::Cdc {
        endpoint,
        endpoint_secret: _,
        service_id,
        row_ids_only,
        table_filter,
        tls,
        max_batch_size,
        max_batch_delay,
        high_watermark_interval,
        transmit_timeout,
        transmit_max_retries,
        retry_policy,
        min_backoff,
        max_backoff,
    } = cdc;
    let nanos = |duration: &Option<Duration>| duration.as_ref().map(|duration| duration.as_millis() * 1_000_000);
    let policy = match retry_policy {
        RetryPolicy::Linear => 0,
        RetryPolicy::Exponential => 1,
    };
    let fields = json!({
        "endpoint": endpoint,
        "service_id": service_id,
        "row_ids_only": row_ids_only,
        "table_filter": table_filter,
        "tls": without_nulls(json!({
            "ca_cert_file": tls.ca_secret_name.as_ref().map(|_| format!("{CA_PATH}/ca.crt")),
            "cert_file": tls.secret_name.as_ref().map(|_| format!("{CERTIFICATE_PATH}/tls.crt")),
            "key_file": tls.secret_name.as_ref().map(|_| format!("{CERTIFICATE_PATH}/tls.key")),
            "server_name": tls.server_name,
            "insecure_skip_verify": tls.insecure_skip_verify.then_some(true),
        })),
        "max_batch_size": max_batch_size,
        "max_batch_delay": nanos(max_batch_delay),
        "high_watermark_interval": nanos(high_watermark_interval),
        "transmit_timeout": nanos(transmit_timeout),
        "transmit_max_retries": transmit_max_retries,
        "transmit_retry_policy": policy,
        "transmit_min_backoff": nanos(min_backoff),
        "transmit_max_backoff": nanos(max_backoff),
    });
    without_nulls(fields)
}

/// Removes `null` and empty objects, so that rqlited uses its defaults.
fn without_nulls(mut value: Value) -> Value {
    if let Some(map) = value.as_object_mut() {
        map.retain(|_, value| !value.is_null() && value.as_object().is_none_or(|map| !map.is_empty()));
    }
    value
}
