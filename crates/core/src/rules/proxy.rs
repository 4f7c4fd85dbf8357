//! HTTP proxies between the pods and other servers.

use crate::settings::EnvVar;
use crate::topology::Topology;

/// Returns the ports of the proxies that `extraEnv` names for uploads and downloads. `None` stands for an unknown port.
///
/// Go's HTTP client, and so rqlited's clients for backup stores, reads these variables in both cases.
pub(super) fn ports(topology: &Topology) -> impl Iterator<Item = Option<i64>> {
    let is_proxy =
        |variable: &&EnvVar| matches!(&*variable.name.as_str().to_ascii_lowercase(), "http_proxy" | "https_proxy");
    topology.voters.pod.extra_env().iter().filter(is_proxy).map(|variable| {
        let address = variable.value.as_ref()?.as_str();
        let authority = address.rsplit_once("://").map_or(address, |(_, rest)| rest);
        let authority = authority.split('/').next().unwrap_or_default();
        // Without a port, the proxy's scheme decides. Every other address is refused by the client itself.
        let default = if address.starts_with("https://") { 443 } else { 80 };
        Some(authority.rsplit_once(':').and_then(|(_, port)| port.parse().ok()).unwrap_or(default))
    })
}
