//! TLS certificates: where the pods find them, and which ones cert-manager issues.

use std::collections::BTreeSet;
use std::net::IpAddr;

use serde::Serialize;

use super::container::MountPoint;
use super::{Member, Names, placeholder};
use crate::release::Release;
use crate::settings::{TlsSide, Values};

/// A `Certificate` of cert-manager.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Certificate {
    /// The name of the Certificate and of its Secret.
    pub name: String,
    /// The name of the issuer.
    pub issuer: String,
    /// The API group of the issuer.
    pub issuer_group: String,
    /// The kind of the issuer, such as `ClusterIssuer`.
    pub issuer_kind: String,
    /// The common name, if peers check one.
    pub common_name: Option<String>,
    /// The DNS names that the certificate is valid for.
    pub dns_names: Vec<String>,
    /// The IP addresses that the certificate is valid for.
    pub ip_addresses: Vec<String>,
    /// How long the certificate is valid, if it isn't cert-manager's default.
    pub duration: Option<String>,
    /// How long before its end it is renewed, if it isn't cert-manager's default.
    pub renew_before: Option<String>,
}

/// Returns the certificates that the release requests from cert-manager.
pub(super) fn resolve(values: &Values, names: &Names, release: &Release, members: &[Member]) -> Vec<Certificate> {
    let certificate = |side: TlsSide<'_>| {
        let issuer = side.issuer?;
        let server_names = server_names(&side, values, names, release.namespace.as_str(), members);
        let (ip_addresses, dns_names) = server_names.into_iter().partition(|name| name.parse::<IpAddr>().is_ok());
        Some(Certificate {
            name: issued_secret(&side, names),
            issuer: issuer.name.to_string(),
            issuer_group: issuer.group.to_string(),
            issuer_kind: issuer.kind.to_string(),
            common_name: side.common_name.map(ToString::to_string),
            dns_names,
            ip_addresses,
            duration: issuer.duration.as_ref().map(ToString::to_string),
            renew_before: issuer.renew_before.as_ref().map(ToString::to_string),
        })
    };
    values.tls.sides().filter_map(certificate).collect()
}

/// Returns the volume with the certificate for client or node connections.
pub(super) fn tls_mount(side: &TlsSide<'_>) -> MountPoint {
    match side.name {
        "client" => MountPoint { volume: "client-tls", path: "/etc/rqlite-tls/client" },
        _ => MountPoint { volume: "node-tls", path: "/etc/rqlite-tls/node" },
    }
}

/// Returns the name of the Secret that cert-manager creates.
pub(super) fn issued_secret(side: &TlsSide<'_>, names: &Names) -> String {
    format!("{}-{}", names.fullname, tls_mount(side).volume)
}

/// Lists the DNS names and IP addresses that clients, or other nodes, connect to.
fn server_names(side: &TlsSide<'_>, values: &Values, names: &Names, namespace: &str, pods: &[Member]) -> Vec<String> {
    let domain = &names.service_domain;
    let pods_behind = |headless: &str| {
        [format!("*.{headless}.{domain}"), format!("*.{headless}.{namespace}.svc"), format!("{headless}.{domain}")]
    };
    let suffixes = [String::new(), format!(".{namespace}"), format!(".{namespace}.svc"), format!(".{domain}")];
    let service_names = |service: &str| suffixes.each_ref().map(|suffix| format!("{service}{suffix}"));
    let mut list = Vec::from(pods_behind(&names.headless));
    if values.services.client.enabled {
        list.extend(service_names(&names.client));
    }
    if values.readers.is_enabled() {
        list.extend(pods_behind(&names.readers_headless));
        if values.readers.service.enabled {
            list.extend(service_names(&names.readers_client));
        }
    }
    list.push("localhost".to_owned());
    if side.name == "node" {
        // With this setting, nodes check the certificate for this name instead of the pod's.
        let server_name = values.tls.node.as_ref().and_then(|node| node.server_name.as_ref());
        list.extend(server_name.map(ToString::to_string));
    } else {
        let per_pod = &values.services.per_pod;
        if per_pod.enabled {
            list.extend(pods.iter().flat_map(|member| service_names(&member.pod)));
        }
        if let Some(template) = &per_pod.advertise {
            let addresses = pods.iter().map(|member| placeholder::filled(template.as_str(), member));
            list.extend(addresses.filter_map(|address| Some(address.rsplit_once(':')?.0.to_owned())));
        }
        list.extend(values.gateway.tls_route.hostnames.iter().map(ToString::to_string));
    }
    if let Some(issuer) = side.issuer {
        list.extend(issuer.extra_dns_names.iter().map(ToString::to_string));
        list.extend(issuer.extra_ip_addresses.iter().map(ToString::to_string));
    }
    let mut seen = BTreeSet::new();
    list.retain(|name| seen.insert(name.clone()));
    list
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::topology::resolved;

    /// Returns all names and addresses in the certificate for `side`, with `tls` and other values set.
    fn certificate_names(side: &str, tls: &Value, other_values: &Value) -> Vec<String> {
        let mut values = json!({ "tls": { side: tls } });
        values.as_object_mut().unwrap().extend(other_values.as_object().unwrap().clone());
        let certificate = resolved(&values).access.certificates[0].clone();
        [certificate.dns_names, certificate.ip_addresses].concat()
    }

    #[test]
    fn the_node_certificate_contains_the_configured_server_name() {
        let names = |server_name: Value| {
            certificate_names("node", &json!({ "issuer": { "name": "ca" }, "serverName": server_name }), &json!({}))
        };
        assert!(names(json!("rqdb.example.com")).contains(&"rqdb.example.com".to_owned()));
        assert_eq!(names(json!("localhost")), names(json!(null)), "localhost is always there, and listed once");
    }

    #[test]
    fn the_client_certificate_contains_every_address_that_clients_connect_to() {
        let names = |values: &Value| certificate_names("client", &json!({ "issuer": { "name": "ca" } }), values);
        let default = names(&json!({}));
        let added =
            |values: &Value| names(values).into_iter().filter(|name| !default.contains(name)).collect::<Vec<_>>();
        let per_pod = added(&json!({ "replicas": 3, "services": { "perPod": { "enabled": true } } }));
        assert_eq!(per_pod.len(), 12);
        assert_eq!(
            per_pod[8..],
            ["rqdb-2", "rqdb-2.default", "rqdb-2.default.svc", "rqdb-2.default.svc.cluster.local"]
        );
        let advertised = |address: &str| added(&json!({ "services": { "perPod": { "advertise": address } } }));
        assert_eq!(advertised("db-{ordinal}.example.com:4001"), [0, 1, 2].map(|i| format!("db-{i}.example.com")));
        assert_eq!(advertised("10.0.0.{ordinal}:4001"), [0, 1, 2].map(|i| format!("10.0.0.{i}")));
        let gateway = json!({ "tlsRoute": { "parentRefs": [{ "name": "g" }], "hostnames": ["db.example.com"] } });
        assert_eq!(added(&json!({ "gateway": gateway })), ["db.example.com"]);
    }
}
