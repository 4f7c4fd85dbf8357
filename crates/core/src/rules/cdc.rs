//! Rules about change data capture.

use super::{go_regex, policy};
use crate::diagnostic::{Code, Finding, Report};
use crate::rqlited::Version;
use crate::settings::{Cdc, CdcTls, Duration, RetryPolicy};
use crate::topology::{MEMBER_USER, Topology};
use crate::url::UrlParts;

pub(super) fn endpoint(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.cdc;
    if !settings.is_on() && *settings != Cdc::default() {
        let message = "these settings have no effect without an endpoint";
        findings.error(Code::UnusedValue, "/cdc", message).hint("set cdc.endpoint or cdc.endpointSecret");
    }
    if settings.endpoint.is_some() && settings.endpoint_secret.is_some() {
        let message = "endpointSecret can't be combined with endpoint";
        findings.error(Code::Contradiction, "/cdc/endpointSecret", message).hint("keep one of them");
    }
    if settings.endpoint.as_ref().is_some_and(|url| UrlParts::split(url.as_str()).login.is_some()) {
        let message = "the URL contains a user, which would be readable in a ConfigMap";
        let hint = "put the URL into a Secret, and set cdc.endpointSecret";
        findings.error(Code::InvalidValue, "/cdc/endpoint", message).hint(hint);
    }
}

pub(super) fn tls(topology: &Topology, findings: &mut Vec<Finding>) {
    let Cdc { endpoint, tls, .. } = &topology.settings.cdc;
    if endpoint.as_ref().is_some_and(|url| url.as_str().starts_with("http://")) && *tls != CdcTls::default() {
        let message = "these settings have no effect, because the endpoint doesn't use TLS";
        findings.error(Code::UnusedValue, "/cdc/tls", message).hint("use https:// in cdc.endpoint");
    }
    if tls.insecure_skip_verify && (tls.ca_secret_name.is_some() || tls.server_name.is_some()) {
        let message = "caSecretName and serverName have no effect if the certificate isn't verified";
        findings.error(Code::Contradiction, "/cdc/tls/insecureSkipVerify", message).hint("remove insecureSkipVerify");
    }
}

/// rqlited exits if it can't parse the regular expression.
pub(super) fn table_filter(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(filter) = &topology.settings.cdc.table_filter else { return };
    if let Err(mistake) = go_regex::check(filter) {
        let message = format!("rqlited can't parse this regular expression: {mistake}");
        findings.error(Code::InvalidValue, "/cdc/tableFilter", message).hint("write it like ^(orders|invoices)$");
    }
}

pub(super) fn retries(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.cdc;
    if !settings.is_on() {
        return;
    }
    if settings.transmit_max_retries.is_none() {
        let message = "while the endpoint is unreachable, changes are stored until the voters' disks are full";
        let hint = "set it to drop changes after some retries, or use the alert RqliteCdcBacklog";
        findings.warning(Code::UnboundedQueue, "/cdc/transmitMaxRetries", message).hint(hint);
    }
    let max = settings.max_backoff.as_ref();
    if max.is_some() && settings.retry_policy == RetryPolicy::Linear {
        let message = "maxBackoff has no effect with the linear retry policy";
        findings.error(Code::UnusedValue, "/cdc/maxBackoff", message).hint("set cdc.retryPolicy to exponential");
    }
    let min_millis = settings.min_backoff.as_ref().map_or(1000, Duration::as_millis);
    if max.is_some_and(|max| max.as_millis() < min_millis) {
        let message = format!("maxBackoff is shorter than minBackoff, which is {min_millis} ms");
        findings.error(Code::InvalidValue, "/cdc/maxBackoff", message);
    }
}

/// The first version with these fields in its configuration. Older ones ignore them.
const ALL_FIELDS: Version = Version { major: 9, minor: 0, patch: 0 };

pub(super) fn versions(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.cdc;
    let Some(version) = topology.rqlite_version.filter(|version| *version < ALL_FIELDS && settings.is_on()) else {
        return;
    };
    for (name, is_set) in [
        ("rowIdsOnly", settings.row_ids_only),
        ("tableFilter", settings.table_filter.is_some()),
        ("tls", settings.tls != CdcTls::default()),
    ] {
        if is_set {
            let message = format!("rqlited {version} ignores this; {ALL_FIELDS} doesn't");
            let hint = "remove it, or use a newer image.tag";
            findings.error(Code::UnknownFlag, format!("/cdc/{name}"), message).hint(hint);
        }
    }
}

/// Older versions exit with `-cdc-as`, so the chart sets it only if the tag tells the version.
pub(super) fn user(topology: &Topology, findings: &mut Vec<Finding>) {
    let is_set = topology.voters.arguments.iter().any(|argument| argument.flag() == "cdc-as");
    if topology.cdc.is_some() && topology.access.authenticates && topology.rqlite_version.is_none() && !is_set {
        let message =
            "if this is rqlite 10.3.7 or later, followers never empty their queue of changes, and their disks fill";
        let hint = format!("use a version as the tag, or add -cdc-as={MEMBER_USER} to extraArgs");
        findings.warning(Code::UnboundedQueue, "/image/tag", message).hint(hint);
    }
}

/// rqlited can't tell 0 from a missing duration.
pub(super) fn durations(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.cdc;
    for (name, duration) in [
        ("maxBatchDelay", &settings.max_batch_delay),
        ("highWatermarkInterval", &settings.high_watermark_interval),
        ("transmitTimeout", &settings.transmit_timeout),
        ("minBackoff", &settings.min_backoff),
        ("maxBackoff", &settings.max_backoff),
    ] {
        if settings.is_on() && duration.as_ref().map(Duration::as_millis) == Some(0) {
            let message = "rqlited uses its default instead of 0";
            findings.error(Code::InvalidValue, format!("/cdc/{name}"), message).hint("remove it, or use 1ms or more");
        }
    }
}

/// The network policy must allow connections to the endpoint.
pub(super) fn egress(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.cdc;
    if let Some(url) = &settings.endpoint {
        findings.extend(policy::blocked_egress(
            topology,
            "/cdc/endpoint",
            [UrlParts::split(url.as_str()).port_number()],
        ));
    } else if settings.is_on() {
        findings.extend(policy::blocked_egress(topology, "/cdc/endpointSecret", [None]));
    }
}
