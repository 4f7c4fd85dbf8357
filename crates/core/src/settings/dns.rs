//! How the pods resolve names.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{DnsName, Ip, ResolverOption, ResolverValue, SearchDomain};

/// Host names for an IP address, as in /etc/hosts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct HostAlias {
    /// The IP address.
    pub ip: Ip,
    /// The host names.
    pub hostnames: Vec<DnsName>,
}

/// How pods resolve DNS names. Kubernetes' `Default` isn't offered, because the cluster's members couldn't find each other.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum DnsPolicy {
    /// Through the cluster's DNS.
    #[default]
    ClusterFirst,
    /// Only through the servers in dnsConfig. They must know the cluster's names too.
    None,
}

/// Extra settings for the pods' DNS resolver, or all of them with `dnsPolicy: None`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct DnsConfig {
    /// IP addresses of DNS servers, at most three.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nameservers: Vec<Ip>,
    /// Domains to try for short names.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub searches: Vec<SearchDomain>,
    /// Resolver options, such as `ndots`.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<DnsOption>,
}

impl DnsConfig {
    /// Whether nothing is set.
    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// A resolver option.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct DnsOption {
    /// Its name.
    pub name: ResolverOption,
    /// Its number, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<ResolverValue>,
}
