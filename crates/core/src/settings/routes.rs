//! Routes from outside to the client Service by host name: Ingress and Gateway API.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{AbsolutePath, Annotations, DnsLabel, DnsName, HostPattern, Labels, Port, UrlPath};

/// An Ingress to the client Service.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Ingress {
    /// The IngressClass, which selects the ingress controller. null means the cluster's default.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none", "also": ["ingress.ingressClassName"] }))]
    pub class_name: Option<DnsName>,
    /// The Ingress's host names. Empty renders no Ingress. Without `auth`, everyone who can reach a host can read and write everything.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none", "also": ["ingress.enabled", "ingress.path", "ingress.pathType"] }))]
    pub hosts: Vec<IngressHost>,
    /// TLS certificates of the Ingress.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none" }))]
    pub tls: Vec<IngressTls>,
    /// Labels of the Ingress.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none", "also": ["ingress.extraLabels"] }))]
    pub labels: Labels,
    /// Annotations of the Ingress, for its controller.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub annotations: Annotations,
}

/// A host of an Ingress.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct IngressHost {
    /// The host name.
    pub host: HostPattern,
    /// The paths that lead to rqlite. Empty means all.
    #[serde(default)]
    pub paths: Vec<IngressPath>,
}

/// A path of an Ingress.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct IngressPath {
    /// The path. rqlite gets it unchanged, unless the controller rewrites it.
    pub path: UrlPath,
    /// How the path is compared.
    #[serde(default)]
    pub path_type: PathType,
}

/// How a path of an Ingress is compared.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum PathType {
    /// The path and everything below it.
    #[default]
    Prefix,
    /// Only the path itself.
    Exact,
    /// As the controller defines it.
    ImplementationSpecific,
}

/// A certificate of an Ingress.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct IngressTls {
    /// The Secret with the certificate and its key. Without it, the controller uses its own certificate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_name: Option<DnsName>,
    /// The host names that it is for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<HostPattern>,
}

/// Gateway API routes to the client Service.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Gateway {
    /// A route for Gateways that speak HTTP, with or without TLS. It is rendered if it has parentRefs. With `tls.client`, the Gateway reaches rqlite only with a BackendTLSPolicy, which you can add to extraObjects.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub http_route: HttpRoute,
    /// A route for Gateways that choose the target by the host name in the TLS handshake (SNI). It is rendered if it has parentRefs. With `tls.client`, the listener must leave TLS to rqlite (mode Passthrough). Without it, the listener must end TLS (mode Terminate).
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub tls_route: TlsRoute,
}

/// An HTTPRoute.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct HttpRoute {
    /// The Gateways that use the route. Empty renders no HTTPRoute. Without `auth`, everyone who can reach one can read and write everything.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub parent_refs: Vec<ParentRef>,
    /// The route's host names, at most 16. Empty means all of the Gateway's.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub hostnames: Vec<HostPattern>,
    /// The paths that lead to rqlite. Empty means all.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub paths: Vec<RoutePath>,
    /// Labels of the route.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub labels: Labels,
    /// Annotations of the route.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub annotations: Annotations,
}

/// A TLSRoute. The Gateway API has it as v1 since 1.5.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct TlsRoute {
    /// The Gateways that use the route. Empty renders no TLSRoute. Without `auth`, everyone who can reach one can read and write everything.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub parent_refs: Vec<ParentRef>,
    /// The route's host names, at least one.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub hostnames: Vec<HostPattern>,
    /// Labels of the route.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub labels: Labels,
    /// Annotations of the route.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub annotations: Annotations,
}

/// A Gateway or ListenerSet that uses a route.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ParentRef {
    /// The kind. Without it, Gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<ParentKind>,
    /// Its name.
    pub name: DnsName,
    /// Its namespace. Without it, the release's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<DnsLabel>,
    /// The name of a listener. Without it, all listeners that accept the route.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub section_name: Option<DnsName>,
    /// The port of the listeners. Without it, all ports.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<Port>,
}

/// The kind of object that uses a route.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum ParentKind {
    /// A Gateway, which has an address.
    #[default]
    Gateway,
    /// Extra listeners of a Gateway.
    ListenerSet,
}

/// A path of an HTTPRoute.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct RoutePath {
    /// The path. rqlite gets it unchanged.
    pub path: AbsolutePath,
    /// How the path is compared.
    #[serde(default)]
    pub path_type: RoutePathType,
}

impl RoutePath {
    /// Returns the path that stands for all.
    pub(crate) fn all() -> Self {
        Self { path: AbsolutePath::known("/"), path_type: RoutePathType::default() }
    }
}

/// How a path of an HTTPRoute is compared.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum RoutePathType {
    /// The path and everything below it.
    #[default]
    PathPrefix,
    /// Only the path itself.
    Exact,
}
