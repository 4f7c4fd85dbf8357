//! HTTP proxies between the pods and other servers.

use crate::settings::EnvVar;
use crate::topology::Topology;
use crate::url::UrlParts;

/// Returns the ports of the proxies that `extraEnv` names for uploads and downloads. `None` stands for an unknown port.
///
/// Go's HTTP client, and so rqlited's clients for backup stores, reads these variables in both cases.
pub(super) fn ports(topology: &Topology) -> impl Iterator<Item = Option<i64>> {
    let is_proxy =
        |variable: &&EnvVar| matches!(&*variable.name.as_str().to_ascii_lowercase(), "http_proxy" | "https_proxy");
    topology.voters.pod.extra_env().iter().filter(is_proxy).map(|variable| {
        let url = UrlParts::split(variable.value.as_ref()?.as_str());
        // The client itself refuses a port that is no number.
        Some(url.port_number().unwrap_or(url.default_port()))
    })
}
