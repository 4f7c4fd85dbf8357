//! Certificates for sending metrics to an OpenTelemetry collector.

use super::Mount;
use super::container::secret_source;
use crate::settings::{DnsName, Values};

/// The folder with the collector's CA in the rqlite container.
pub(super) const CA_PATH: &str = "/etc/rqlite-otlp-ca";
/// The folder with rqlited's client certificate.
pub(super) const CERTIFICATE_PATH: &str = "/etc/rqlite-otlp-tls";

/// Returns the mounts of the Secrets that `metrics.otlp` names.
pub(super) fn mounts(values: &Values) -> impl Iterator<Item = Mount> {
    let otlp = &values.metrics.otlp;
    let mount = |name, path, secret: &DnsName| Mount::for_rqlited(name, path, secret_source(secret.as_str()));
    let ca = otlp.ca_secret_name.as_ref().map(|secret| mount("otlp-ca", CA_PATH, secret));
    let certificate = otlp.secret_name.as_ref().map(|secret| mount("otlp-tls", CERTIFICATE_PATH, secret));
    ca.into_iter().chain(certificate)
}
