//! Routes from outside the cluster to the Service for clients: an Ingress, and routes of the Gateway API.

use std::collections::BTreeMap;

use serde::Serialize;

use super::Metadata;
use super::metadata::to_text;
use crate::settings::{self, IngressPath, IngressTls, ParentRef, PathType, RoutePath, UrlPath, Values};

/// An Ingress for the Service for clients.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Ingress {
    /// The IngressClass, which decides on the controller.
    pub class_name: Option<String>,
    /// The host names, each with at least one path.
    pub hosts: Vec<IngressHost>,
    /// The certificates for these hosts.
    pub tls: Vec<IngressTls>,
    /// All of its labels.
    #[serde(skip)] // part of its metadata
    pub labels: BTreeMap<String, String>,
    /// All of its annotations.
    #[serde(skip)] // part of its metadata
    pub annotations: BTreeMap<String, String>,
}

/// A host of an Ingress.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct IngressHost {
    /// The host name.
    pub host: String,
    /// The paths that are routed to rqlite.
    pub paths: Vec<IngressPath>,
}

impl Ingress {
    /// Returns `None` if no hosts are set. `https` is whether rqlite's HTTP API uses TLS.
    pub(super) fn resolve(values: &Values, metadata: &Metadata, https: bool) -> Option<Self> {
        let ingress = &values.ingress;
        if ingress.hosts.is_empty() {
            return None;
        }
        let mut annotations = metadata.annotations.clone();
        if https {
            // Without this, nginx connects to rqlite with plain HTTP and answers every request with 400.
            annotations.insert("nginx.ingress.kubernetes.io/backend-protocol".to_owned(), "HTTPS".to_owned());
        }
        annotations.extend(to_text(&ingress.annotations));
        Some(Self {
            class_name: ingress.class_name.as_ref().map(ToString::to_string),
            hosts: ingress.hosts.iter().map(IngressHost::resolve).collect(),
            tls: ingress.tls.clone(),
            labels: metadata.labels_with(&ingress.labels),
            annotations,
        })
    }
}

impl IngressHost {
    fn resolve(host: &settings::IngressHost) -> Self {
        let mut paths = host.paths.clone();
        if paths.is_empty() {
            paths.push(IngressPath { path: UrlPath::known("/"), path_type: PathType::Prefix });
        }
        Self { host: host.host.to_string(), paths }
    }
}

/// The routes of the Gateway API.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Gateway {
    /// The HTTPRoute, for Gateways that terminate TLS or use plain HTTP.
    pub http_route: Option<Route>,
    /// The TLSRoute, for Gateways that pass TLS connections through to the pods.
    pub tls_route: Option<Route>,
}

/// An HTTPRoute or a TLSRoute.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Route {
    /// The Gateways, or their listeners, that the route is attached to.
    pub parent_refs: Vec<Parent>,
    /// The host names; an empty list means all.
    pub hostnames: Vec<String>,
    /// The paths that are routed to rqlite. A TLSRoute has none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub paths: Vec<RoutePath>,
    /// All of its labels.
    #[serde(skip)] // part of its metadata
    pub labels: BTreeMap<String, String>,
    /// All of its annotations.
    #[serde(skip)] // part of its metadata
    pub annotations: BTreeMap<String, String>,
}

/// An entry of a route's `parentRefs`.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Parent {
    /// The API group of the parent.
    pub group: &'static str,
    /// The other fields.
    #[serde(flatten)]
    pub reference: ParentRef,
}

impl Gateway {
    pub(super) fn resolve(values: &Values, metadata: &Metadata) -> Self {
        let (http, tls) = (&values.gateway.http_route, &values.gateway.tls_route);
        Self {
            http_route: (!http.parent_refs.is_empty()).then(|| Route {
                parent_refs: parents(&http.parent_refs),
                hostnames: http.hostnames.iter().map(ToString::to_string).collect(),
                paths: if http.paths.is_empty() { vec![RoutePath::all()] } else { http.paths.clone() },
                labels: metadata.labels_with(&http.labels),
                annotations: metadata.annotations_with(&http.annotations),
            }),
            tls_route: (!tls.parent_refs.is_empty()).then(|| Route {
                parent_refs: parents(&tls.parent_refs),
                hostnames: tls.hostnames.iter().map(ToString::to_string).collect(),
                paths: Vec::new(),
                labels: metadata.labels_with(&tls.labels),
                annotations: metadata.annotations_with(&tls.annotations),
            }),
        }
    }
}

/// Writes out the defaults of the API server. Otherwise, tools that compare objects see a change forever.
fn parents(references: &[ParentRef]) -> Vec<Parent> {
    let parent = |reference: &ParentRef| Parent {
        group: "gateway.networking.k8s.io",
        reference: ParentRef { kind: Some(reference.kind.unwrap_or_default()), ..reference.clone() },
    };
    references.iter().map(parent).collect()
}

/// Finds settings of routes that are not rendered. Returns each with the setting that would render the route.
pub(super) fn unused(values: &Values) -> Vec<(&'static str, &'static str)> {
    const INGRESS: &str = "/ingress/hosts";
    const HTTP_ROUTE: &str = "/gateway/httpRoute/parentRefs";
    const TLS_ROUTE: &str = "/gateway/tlsRoute/parentRefs";
    let (ingress, http, tls) = (&values.ingress, &values.gateway.http_route, &values.gateway.tls_route);
    let (no_ingress, no_http) = (ingress.hosts.is_empty(), http.parent_refs.is_empty());
    let settings = [
        ("/ingress/className", no_ingress && ingress.class_name.is_some(), INGRESS),
        ("/ingress/tls", no_ingress && !ingress.tls.is_empty(), INGRESS),
        ("/gateway/httpRoute/hostnames", no_http && !http.hostnames.is_empty(), HTTP_ROUTE),
        ("/gateway/httpRoute/paths", no_http && !http.paths.is_empty(), HTTP_ROUTE),
        ("/gateway/tlsRoute/hostnames", tls.parent_refs.is_empty() && !tls.hostnames.is_empty(), TLS_ROUTE),
    ];
    settings.into_iter().filter(|(_, is_unused, _)| *is_unused).map(|(setting, _, needed)| (setting, needed)).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::topology::resolved;

    #[test]
    fn nginx_is_told_to_use_https_unless_an_annotation_says_otherwise() {
        let annotations = |own: serde_json::Value, https: bool| {
            let ingress = json!({ "hosts": [{ "host": "db.example.com" }], "annotations": own });
            let tls = json!({ "client": https.then(|| json!({ "secretName": "tls" })) });
            resolved(&json!({ "ingress": ingress, "tls": tls })).ingress.clone().unwrap().annotations
        };
        let key = "nginx.ingress.kubernetes.io/backend-protocol";
        assert!(annotations(json!({}), false).is_empty());
        assert_eq!(annotations(json!({}), true)[key], "HTTPS");
        assert_eq!(annotations(json!({ "a": "b" }), true).len(), 2);
        assert_eq!(annotations(json!({ key: "GRPCS" }), true)[key], "GRPCS");
    }
}
