//! Change data capture: rqlited sends every changed row to an HTTP endpoint.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ConfigKey, DnsName, Duration, HostPattern, Int, Url};

/// Change data capture.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Cdc {
    /// The URL that changes are sent to. null sends none, unless endpointSecret is set. Don't put credentials into it: it is rendered into a ConfigMap.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll", "flag": "-cdc-config", "since": "8.43.4", "docs": "https://rqlite.io/docs/guides/cdc/" }))]
    pub endpoint: Option<Url>,
    /// A Secret with the URL, if it contains a user, password or token. rqlited reads it only at start. After a change, `rqchart apply` restarts the pods; with other tools, change `revision`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub endpoint_secret: Option<EndpointSecret>,
    /// A name for this cluster in the sent changes, for receivers of several clusters.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub service_id: Option<String>,
    /// Sends only the IDs of changed rows, without their content.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub row_ids_only: bool,
    /// Sends only changes to tables whose names match this regular expression (RE2, as in Go). null sends all.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub table_filter: Option<String>,
    /// TLS settings for an HTTPS endpoint.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub tls: CdcTls,
    /// Maximum number of changes in a request. null means 10.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll", "unit": "changes" }))]
    pub max_batch_size: Option<Int<1, 1_000_000>>,
    /// How long to wait for more changes before a batch is sent that isn't full. null means 200ms.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll", "unit": "duration" }))]
    pub max_batch_delay: Option<Duration>,
    /// How often the leader tells the other nodes what it has sent, so that they can delete it. A new leader repeats what was sent since then. null means 1s.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "cdc", "effect": "roll", "unit": "duration" }))]
    pub high_watermark_interval: Option<Duration>,
    /// How long a request may take. null means 5s.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll", "unit": "duration" }))]
    pub transmit_timeout: Option<Duration>,
    /// After how many failures a batch is dropped, so that its changes are lost. null retries forever: while the endpoint is down, the queue grows until the voters' disks are full.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub transmit_max_retries: Option<Int<1, 1_000_000_000>>,
    /// How the pauses between retries grow.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub retry_policy: RetryPolicy,
    /// The first pause before a retry. null means 1s.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll", "unit": "duration" }))]
    pub min_backoff: Option<Duration>,
    /// The longest pause before a retry, for `exponential`. null means 30s.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll", "unit": "duration" }))]
    pub max_backoff: Option<Duration>,
}

impl Cdc {
    /// Whether changes are sent.
    pub(crate) fn is_on(&self) -> bool {
        self.endpoint.is_some() || self.endpoint_secret.is_some()
    }
}

/// A Secret with an endpoint's URL.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct EndpointSecret {
    /// Its name.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub name: DnsName,
    /// The Secret's key with the URL. The default is `endpoint`.
    #[serde(default = "default_endpoint_key")]
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub key: ConfigKey,
}

fn default_endpoint_key() -> ConfigKey {
    ConfigKey::known("endpoint")
}

/// TLS settings for an HTTPS endpoint.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct CdcTls {
    /// A Secret with the CA certificate for the endpoint as `ca.crt`. null means the CAs in the image.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub ca_secret_name: Option<DnsName>,
    /// A Secret with a client certificate for the endpoint, as `tls.crt` and `tls.key`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll" }))]
    pub secret_name: Option<DnsName>,
    /// The name in the endpoint's certificate, if it isn't the host in the URL.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "cdc", "effect": "roll" }))]
    pub server_name: Option<HostPattern>,
    /// Accepts any certificate. Someone between the pods and the endpoint can then read and change the data.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "cdc", "effect": "roll" }))]
    pub insecure_skip_verify: bool,
}

/// How the pauses between retries grow.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum RetryPolicy {
    /// All pauses are equally long.
    #[default]
    Linear,
    /// Each pause is twice as long as the one before.
    Exponential,
}
